import '../staff/staff.css';
import './settings.css';

import type { FormEvent, ReactNode } from 'react';

import { useText } from '../../i18n/text';
import { Failed } from '../../parts/Why';
import { FieldSourceContext } from '../admin/changes/context';
import type { Fields, Item, Json } from '../admin/changes/edits';
import { useWords } from '../admin/changes/words';
import { Problems } from '../admin/fields/Fields';
import { Form } from '../admin/fields/scope';
import type { Draft } from './useDraft';

/** The server takes 500 bytes, and a Cyrillic letter has two. */
const COMMENT_LEN_MAX = 250;

interface Props {
  draft: Draft;
  /** The keys that have fields. Problems elsewhere stand above the buttons. */
  keys: string[];
  name: (id: string) => string;
  savedText: string;
  /** Whether the change can have a comment. */
  commented?: boolean;
  needsApproval?: boolean;
  /** Stands beside the form. */
  aside?: ReactNode;
  children: ReactNode;
}

/** The set-up's fields on a draft, with the buttons that save it and the server's verdict. */
export function SettingsForm(props: Props): ReactNode {
  const { draft, keys, name, savedText, commented, needsApproval, aside, children } = props;
  const t = useText();
  const { item, saving, conflicts, problems } = draft;
  const idle = !item.change || saving.isPending;
  const elsewhere = problems.filter((it) => !keys.includes(it.field.split(/[.[]/)[0] ?? ''));
  const submit = (event: FormEvent) => {
    event.preventDefault();
    draft.submit();
  };
  const update = (_: Item, patch: Fields) => draft.update(patch);
  return (
    // oxlint-disable-next-line react/jsx-no-constructed-context-values -- it changes with every edit
    <FieldSourceContext value={{ name, update, problems: () => problems }}>
      <div className="settings-page">
        <form className="campaign-form" onSubmit={submit}>
          <fieldset disabled={saving.isPending}>
            <Form item={item}>{children}</Form>
          </fieldset>
          <footer>
            <Failed of={saving} />
            {conflicts.length > 0 && (
              // oxlint-disable-next-line jsx-a11y/no-noninteractive-tabindex -- a long list scrolls
              <section className="conflicts" tabIndex={0} aria-label={t('settings.present')}>
                <b>{t('settings.present')}</b>
                <Values of={draft.saved} keys={conflicts} />
              </section>
            )}
            <Problems of={elsewhere.map((it) => it.reason)} />
            <div className="acts">
              <button type="submit" className="main" disabled={idle}>
                {t(needsApproval ? 'settings.propose' : 'settings.save')}
              </button>
              <button type="button" disabled={idle} onClick={draft.discard}>
                {t('settings.discard')}
              </button>
              {commented && item.change && (
                <input
                  aria-label={t('settings.comment')}
                  placeholder={t('settings.comment')}
                  maxLength={COMMENT_LEN_MAX}
                  value={draft.comment}
                  onChange={({ target }) => draft.setComment(target.value)}
                />
              )}
              <p role="status" className={problems.length > 0 ? 'missed' : 'quiet'}>
                {problems.length > 0 && t('settings.refused', { count: problems.length })}
                {saving.isSuccess && !item.change && (saving.data.waiting ? t('settings.proposed') : savedText)}
              </p>
            </div>
          </footer>
        </form>
        {aside}
      </div>
    </FieldSourceContext>
  );
}

/** The ids of a list's rows are generated, and say nothing to the reader. */
const withoutIds = (value: Json = null) =>
  JSON.parse(JSON.stringify(value, (key, it: Json) => (key === 'id' ? undefined : it))) as Json;

export function Values({ of, keys }: { of: Fields; keys: string[] }): ReactNode {
  const words = useWords();
  return (
    <dl className="pairs">
      {keys.map((key) => (
        <div key={key}>
          <dt>{words.label(key)}</dt>
          <dd className="token">{words.value(key, withoutIds(of[key]))}</dd>
        </div>
      ))}
    </dl>
  );
}
