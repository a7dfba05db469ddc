import { useQueryClient } from '@tanstack/react-query';
import { useState, type ReactNode } from 'react';

import { useText } from '../../../i18n/text';
import { Action } from '../../../parts/Action';
import { roleOf, useSession } from '../../session';
import { deleteView, saveView, viewsQuery, type View, type ViewFilters } from './views';

interface Props {
  page: string;
  /** Absent for a new view. */
  view?: View;
  /** The filters on screen; absent on another page. */
  open: ViewFilters | undefined;
}

/** Saves the filters on screen as a view, or renames, replaces or deletes one. */
export function ViewDialog({ page, view, open }: Props): ReactNode {
  const t = useText();
  const client = useQueryClient();
  const act = async (fields: FormData) => {
    const [viewId, change] = [view?.viewId ?? '', fields.get('change')];
    const { companyId = '', query = '' } = (change === 'keep' ? view : open) ?? {};
    const [title, shared] = [String(fields.get('title')), fields.has('shared')];
    await (change === 'delete' ? deleteView(viewId) : saveView({ viewId, page, title, shared, companyId, query }));
    await client.invalidateQueries(viewsQuery);
  };
  return (
    <Action
      {...(view ? { title: t('views.change'), about: view.title } : { title: t('views.save'), shortcut: 'V' })}
      effect={t('views.effect')}
      signed={false}
      act={(_, fields) => act(fields)}
    >
      <Fields view={view} open={open} />
    </Action>
  );
}

function Fields({ view, open }: Omit<Props, 'page'>): ReactNode {
  const t = useText();
  const who = useSession();
  const [change, setChange] = useState(view ? 'keep' : 'replace');
  const filters = change === 'replace' ? open : view;
  const changes = (['keep', 'replace', 'delete'] as const).filter((it) => view && (open || it !== 'replace'));
  const audience = who.scope !== 'operator' ? 'company' : filters?.companyId ? 'client' : 'all';
  const disabled = change === 'delete';
  return (
    <>
      <label>
        {t('views.name')}
        <input
          name="title"
          required
          maxLength={60}
          autoComplete="off"
          // oxlint-disable-next-line jsx-a11y/no-autofocus -- the dialog opens by a key, and the name is typed next
          autoFocus
          defaultValue={view?.title}
          disabled={disabled}
        />
      </label>
      {roleOf(who) !== 'reader' && (
        <label className="choice">
          <input type="checkbox" name="shared" defaultChecked={view?.shared} disabled={disabled} />
          {t('views.share', { audience })}
        </label>
      )}
      {changes.map((it) => (
        <label key={it} className="choice">
          <input type="radio" name="change" value={it} checked={change === it} onChange={() => setChange(it)} />
          {t(`views.${it}`)}
        </label>
      ))}
      {new URLSearchParams(filters?.query).has('from') && <p className="small quiet">{t('views.fixed')}</p>}
    </>
  );
}
