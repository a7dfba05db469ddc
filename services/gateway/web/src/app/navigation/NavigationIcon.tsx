import type { ReactNode } from 'react';

const PATHS = {
  headset: 'M3 11V9a6 6 0 0 1 12 0v2M3 10.5h3V15H3zM12 10.5h3V15h-3z',
  pulse: 'M1.5 9.5H5L7 3l4 12 2-5.5h3.5',
  bubble: 'M2.5 3.5h13v9H8l-3.5 3v-3h-2z',
  outbound:
    'M2.5 3h3L7 6.5 5.5 8a10 10 0 0 0 4.5 4.5l1.5-1.5 3.5 1.5v3A12.5 12.5 0 0 1 2.5 3M11 7l4.5-4.5M12 2.5h3.5V6',
  handset: 'M2.5 3h3L7 6.5 5.5 8a10 10 0 0 0 4.5 4.5l1.5-1.5 3.5 1.5v3A12.5 12.5 0 0 1 2.5 3',
  envelope: 'M2.5 4h13v10h-13zM2.5 4.5 9 10l6.5-5.5',
  briefcase: 'M2.5 6h13v8.5h-13zM6.5 6V3.5h5V6',
  calendar: 'M3 4h12v11H3zM3 8h12M6 2v3.5M12 2v3.5',
  tick: 'M3 3h12v12H3zM6 9l2.2 2.2L12 7',
  bars: 'M3 2.5V15h12.5M6.5 12V9M10 12V5M13.5 12V7.5',
  building: 'M2 15.5h14M3.5 15.5v-13h7v13M10.5 7h4v8.5M6 6h2M6 9h2M6 12h2',
  receipt: 'M4 2.5h10v13L11.5 14 9 15.5 6.5 14 4 15.5zM7 6h4M7 9.5h4',
  sliders: 'M2 5.5h3m4 0h7M2 12.5h7m4 0h3M5 5.5a2 2 0 1 0 4 0 2 2 0 0 0-4 0M9 12.5a2 2 0 1 0 4 0 2 2 0 0 0-4 0',
  clock: 'M2.5 9a6.5 6.5 0 1 0 13 0 6.5 6.5 0 0 0-13 0M9 5.5V9l2.5 2',
  book: 'M9 5 2 3.5v10L9 15l7-1.5v-10zv10',
  cap: 'M1.5 7 9 3.5 16.5 7 9 10.5zM5 9v4q4 3 8 0V9',
  search: 'M3 8a5 5 0 1 0 10 0A5 5 0 0 0 3 8M11.7 11.7l3.8 3.8',
  fold: 'M8.5 5l-4 4 4 4M13.5 5l-4 4 4 4',
  down: 'M5 7l4 4 4-4',
  menu: 'M2.5 4.5h13M2.5 9h13M2.5 13.5h13',
};
export type IconName = keyof typeof PATHS;

export function NavigationIcon({ of }: { of: IconName }): ReactNode {
  return (
    <svg className="navigation-icon" viewBox="0 0 18 18" aria-hidden="true">
      <path d={PATHS[of]} />
    </svg>
  );
}
