import type { ReactNode } from 'react';

import type { Proposal } from '../../api/oversight';
import { phone } from '../../format/names';
import { useText } from '../../i18n/text';
import { Changes } from '../../report/changes/Changes';
import { formsShape } from '../../report/changes/forms';
import type { Fields } from '../../report/changes/json';
import { useWording, type Shape } from '../../report/changes/shape';
import { useHolidayText } from '../../report/holidayText';
import { scriptShape } from './scriptShape';
import { ALWAYS_OPEN, codesShape, hoursShape, oversightShape } from './shapes';

type Text = Proposal['texts'][number];

const SHAPES: Partial<Record<Text['scope'], typeof hoursShape>> = {
  APPROVAL_SCOPE_SCRIPTS: scriptShape,
  APPROVAL_SCOPE_HOURS: hoursShape,
  APPROVAL_SCOPE_WRAP_UP_CODES: codesShape,
  APPROVAL_SCOPE_FORMS: formsShape,
  APPROVAL_SCOPE_APPROVALS: oversightShape,
};

function sideOf(scope: Text['scope'], json: string): Fields {
  if (!json) return scope === 'APPROVAL_SCOPE_HOURS' ? ALWAYS_OPEN : {};
  const fields = JSON.parse(json) as Fields;
  return scope === 'APPROVAL_SCOPE_SCRIPTS' ? { script: fields } : fields;
}

interface Props {
  of: Pick<Proposal, 'texts' | 'names' | 'otherChanges'>;
  /** The client's names, as from `useNames`. The proposal has only those of the definitions that it changes. */
  name: (id: string) => string;
}

/** What a proposal changes, part by part. */
export function ProposedChanges({ of, name }: Props): ReactNode {
  const t = useText();
  const names = new Map(of.names.map((it) => [it.id, it.name]));
  const named = (key: string) => {
    if (key.startsWith('+')) return phone(key);
    return names.get(key) || (name(key) === key ? '' : name(key));
  };
  const words = useWording(named);
  const holiday = useHolidayText();
  const { list } = words.formats;
  const others = of.otherChanges.map(({ subjectKey, subjectKind, detail }) => {
    const keys = detail && `: ${detail.split(', ').map(words.label).join(', ')}`;
    const what = t('change.subject', { kind: subjectKind }) + keys;
    return named(subjectKey) ? `${named(subjectKey)} (${what})` : what;
  });
  const scopes = [...new Set(of.texts.map((it) => it.scope))];
  const texts = scopes.flatMap((scope) => of.texts.filter((it) => it.scope === scope));
  return (
    <>
      {texts.map(({ scope, key, beforeJson, afterJson }, at) => {
        // The flows that share a calendar have the same texts, which are shown once.
        const alike = of.texts.filter(
          (it) => it.scope === scope && it.beforeJson === beforeJson && it.afterJson === afterJson,
        );
        if (alike[0]?.key !== key) return null;
        const shape: Shape = SHAPES[scope]?.(words, holiday) ?? { keys: {} };
        return (
          <div key={`${scope} ${key}`} className="proposed">
            {scopes.length > 1 && texts[at - 1]?.scope !== scope && <h3>{t('approvals.scope', { scope })}</h3>}
            {scope === 'APPROVAL_SCOPE_HOURS' && (
              <p>
                <span className="quiet">{t('approvals.hoursOf')}:</span>{' '}
                <b>{list(alike.map((it) => named(it.key) || t('approvals.unnamedFlow')))}</b>
              </p>
            )}
            <Changes {...{ words, shape }} before={sideOf(scope, beforeJson)} after={sideOf(scope, afterJson)} />
          </div>
        );
      })}
      {others.length > 0 && <p className="small quiet">{t('approvals.others', { changes: list(others) })}</p>}
    </>
  );
}
