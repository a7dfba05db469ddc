import { useState, type ReactNode } from 'react';

import { suppress } from '../../../api/campaigns/doNotCall';
import { useText } from '../../../i18n/text';
import { Action } from '../../../parts/Action';
import { useRefresh, type Scope } from './scopes';

/** A dialog for typed numbers, followed by its result. `children` stand above its field. */
export function AddNumbers(props: { scope: Scope; title: string; about?: string; children?: ReactNode }): ReactNode {
  const { scope, children, ...names } = props;
  const t = useText();
  const refresh = useRefresh();
  const [result, setResult] = useState<Awaited<ReturnType<typeof suppress>>>();
  const add = async (fields: FormData) => {
    const typed = String(fields.get('numbers')).split(/[\n,;]/);
    setResult(await suppress(scope, typed.map((it) => it.trim()).filter(Boolean)));
    await refresh();
  };
  const doubtful = result?.doubtfulNumbers.join(', ');
  const effect = t('campaign.doNotCall.effect', { scope: scope.id });
  return (
    <>
      <Action {...names} effect={effect} signed={false} act={(_, fields) => add(fields)}>
        {children}
        <label>
          {t('campaign.doNotCall.numbers')}
          <textarea name="numbers" rows={6} required />
        </label>
      </Action>{' '}
      <span role="status">
        {result && t('campaign.doNotCall.added', { count: result.addedCount })}
        {doubtful && <span className="missed"> {t('campaign.doNotCall.doubtful', { numbers: doubtful })}</span>}
      </span>
    </>
  );
}
