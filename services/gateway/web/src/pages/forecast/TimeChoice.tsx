import type { ReactNode } from 'react';

const pad = (value: number) => String(value).padStart(2, '0');
const TIMES = Array.from({ length: 97 }, (_, nth) => `${pad(Math.floor(nth / 4))}:${pad((nth % 4) * 15)}`);

/** A quarter-hour of the day. An `end` may be 24:00, and a start 00:00. */
export function TimeChoice({
  name,
  title,
  first,
  end,
}: {
  name: string;
  title: string;
  first: string;
  end?: boolean;
}): ReactNode {
  return (
    <label>
      {title}
      <select name={name} defaultValue={first}>
        {(end ? TIMES.slice(1) : TIMES.slice(0, -1)).map((it) => (
          <option key={it}>{it}</option>
        ))}
      </select>
    </label>
  );
}
