import type { ReactNode } from 'react';

export interface Clause {
  name: string;
  /** What it costs or changes. */
  value: ReactNode;
  /** The conditions, one sentence each. False entries are left out. */
  rules: (string | false)[];
}

/** One part of a contract as a table. Nothing when the contract has no such clause. */
export function Clauses({ title, of, note }: { title: string; of: Clause[]; note?: string | false }): ReactNode {
  if (of.length === 0) return null;
  return (
    <>
      <h3>{title}</h3>
      <table className="agreed clauses" aria-label={title}>
        <tbody>
          {of.map(({ name, value, rules }) => (
            <tr key={name}>
              <th scope="row">
                <b>{name}</b>
                <span className="quiet">{rules.filter(Boolean).join(' ')}</span>
              </th>
              <td>{value}</td>
            </tr>
          ))}
        </tbody>
      </table>
      {note && <p className="small quiet note">{note}</p>}
    </>
  );
}
