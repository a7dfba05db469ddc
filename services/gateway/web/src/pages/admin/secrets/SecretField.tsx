import '../access/access.css';
import './secrets.css';

import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query';
import { useId, useState, type ReactNode } from 'react';

import { usePersonNames } from '../../../api/admin/personNames';
import { removeSecret, secretsQuery, storeSecret } from '../../../api/admin/secrets';
import { useFormats, useText } from '../../../i18n/text';
import { Action } from '../../../parts/Action';
import { Late } from '../../../parts/Late';
import { Failed, Refusal } from '../../../parts/Why';
import { Once } from '../access/Once';
import { setDraft, useDraft, useLeaveWarning } from './drafts';
import { canGenerate, faultOf, generate, secretName, signs, type SecretKind } from './kinds';

/** A secret of an inbox, a trunk, a webhook or an interpreter line. It is stored at once, outside the change set, and never read back. */
export function SecretField({ ownerId, kind }: { ownerId: string; kind: SecretKind }): ReactNode {
  const name = secretName(ownerId, kind);
  return <NamedSecret key={name} name={name} kind={kind} />;
}

function NamedSecret({ name, kind }: { name: string; kind: SecretKind }): ReactNode {
  const t = useText();
  const id = useId();
  const person = usePersonNames();
  const { date } = useFormats();
  const read = useQuery(secretsQuery);
  const { draft, type, saving, remove, replacing, setReplacing, generated, setGenerated } = useSecretEditor(name, kind);
  const stored = read.data?.find((it) => it.name === name);
  const label = t(`secret.kind.${kind}`);
  const savable = draft.trim() !== '' && !saving.isPending;
  const propose = () => {
    const value = generate(kind);
    type(value);
    setGenerated(value);
  };
  const cancel = () => {
    type('');
    setReplacing(false);
  };
  const editor = (
    <>
      <div className="acts">
        <input
          id={id}
          type="password"
          autoComplete="new-password"
          data-1p-ignore
          data-lpignore="true"
          // oxlint-disable-next-line jsx-a11y/no-autofocus -- it takes the place of the pressed button
          autoFocus={replacing}
          aria-describedby={`${id}-hint`}
          readOnly={saving.isPending}
          value={draft}
          onChange={({ target }) => type(target.value)}
          onKeyDown={({ key }) => key === 'Enter' && savable && saving.mutate()}
        />
        {canGenerate(kind) && !draft && (
          <button type="button" onClick={propose}>
            {t('secret.generate')}
          </button>
        )}
        <button type="button" className={draft ? 'main' : ''} disabled={!savable} onClick={() => saving.mutate()}>
          {t('secret.save')}
        </button>
        {(replacing || draft) && (
          <button type="button" disabled={saving.isPending} onClick={cancel}>
            {t('action.cancel')}
          </button>
        )}
      </div>
      <p id={`${id}-hint`} className="small quiet">
        {draft ? <span className="missed">{t('secret.unsaved')}</span> : read.data && !stored && t('secret.none')}{' '}
        {stored && signs(kind) && t('secret.rotation')}
      </p>
    </>
  );
  return (
    <div className="secret whole" role="group" aria-label={label}>
      <label className="small quiet" htmlFor={id}>
        {label}
      </label>
      {stored && !replacing && !draft ? (
        <div className="acts">
          <span role="status">
            {t('secret.stored', { date: date(stored.storedAtMs), author: person(stored.author) })}
          </span>
          <button type="button" onClick={() => setReplacing(true)}>
            {t('secret.replace')}
          </button>
          <Action
            title={t('setup.remove')}
            about={label}
            effect={t('secret.removeEffect')}
            act={remove}
            signed={false}
          />
        </div>
      ) : (
        !read.isPending && editor
      )}
      <Late of={read} />
      <Failed of={saving} />
      {generated && <Once of={{ title: t('secret.generated'), text: generated }} done={() => setGenerated('')} />}
    </div>
  );
}

function useSecretEditor(name: string, kind: SecretKind) {
  const t = useText();
  const queries = useQueryClient();
  const draft = useDraft(name);
  const [replacing, setReplacing] = useState(false);
  const [generated, setGenerated] = useState('');
  useLeaveWarning(draft !== '');
  const saving = useMutation({
    mutationFn: async () => {
      const fault = faultOf(kind, draft.trim());
      if (fault) throw new Refusal(t(fault));
      // Signing keys are stored as in a file, one a line.
      await storeSecret(name, signs(kind) ? draft.trim().replaceAll(/\s+/g, '\n') : draft);
      await queries.invalidateQueries(secretsQuery);
      setDraft(name, '');
      setReplacing(false);
    },
    networkMode: 'always',
    gcTime: 0,
  });
  const type = (value: string) => {
    setDraft(name, value);
    saving.reset();
    if (!value.includes(generated)) setGenerated('');
  };
  const remove = async () => {
    await removeSecret(name);
    setGenerated('');
    await queries.invalidateQueries(secretsQuery);
  };
  return { draft, type, saving, remove, replacing, setReplacing, generated, setGenerated };
}
