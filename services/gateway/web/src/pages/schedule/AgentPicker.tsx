import type { ReactNode } from 'react';

import { useNames } from '../../api/names';
import { compareNames } from '../../format/text';
import { useText } from '../../i18n/text';

/** The most agents that the server accepts in one request. */
export const AGENT_COUNT_MAX = 200;

interface Props {
  among: string[];
  chosen: string[];
  onChange: (chosen: string[]) => void;
  countMax: number;
  required?: boolean;
  /** Stands beside the name of the chosen agent at this index. */
  note?: (nth: number) => string;
}

/** Some agents, in the order in which they were added. */
export function AgentPicker({ among, chosen, onChange, countMax, required, note }: Props): ReactNode {
  const t = useText();
  const name = useNames();
  const left = among.filter((it) => !chosen.includes(it)).toSorted((a, b) => compareNames(name(a), name(b)));
  const fitting = left.slice(0, countMax - chosen.length);
  return (
    <>
      <ol className="chosen-agents">
        {chosen.map((id, nth) => (
          <li key={id} className="heading">
            <span>
              {name(id)} {note && <span className="quiet small">{note(nth)}</span>}
            </span>
            <button
              type="button"
              className="link small"
              aria-label={`${t('roster.removeAgent')}: ${name(id)}`}
              onClick={() => onChange(chosen.filter((it) => it !== id))}
            >
              {t('roster.removeAgent')}
            </button>
          </li>
        ))}
      </ol>
      {fitting.length > 0 && (
        <div className="acts">
          <select
            aria-label={t('roster.addAgent')}
            required={required && chosen.length === 0}
            value=""
            onChange={({ target }) => onChange([...chosen, target.value])}
          >
            <option value="">{t('roster.addAgent')}</option>
            {left.map((id) => (
              <option key={id} value={id}>
                {name(id)}
              </option>
            ))}
          </select>
          {fitting.length > 1 && (
            <button type="button" onClick={() => onChange([...chosen, ...fitting])}>
              {t(fitting.length < left.length ? 'roster.addFirstAgents' : 'roster.addAllAgents', {
                count: fitting.length,
              })}
            </button>
          )}
        </div>
      )}
      {fitting.length < left.length && (
        <p className="quiet small">{t('roster.agentLimit', { count: AGENT_COUNT_MAX })}</p>
      )}
    </>
  );
}
