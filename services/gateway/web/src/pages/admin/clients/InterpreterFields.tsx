import type { ReactNode } from 'react';

import { Text, useLanguageName, useText } from '../../../i18n/text';
import { useSetup } from '../changes/context';
import { slug, textOf, titleOf, type Fields } from '../changes/edits';
import { TextField, TickField } from '../fields/Fields';
import { Rows } from '../fields/Groups';
import { usePlace } from '../fields/scope';
import { TrunkField } from '../fields/Trunk';
import { useDraft } from '../secrets/drafts';
import { secretName } from '../secrets/kinds';
import { SecretField } from '../secrets/SecretField';
import { useOwnerId } from '../secrets/useOwnerId';

const LINE_COUNT_MAX = 10;
const LANGUAGE_COUNT_MAX = 300;
const SECRETS = ['account', 'code'] as const;

/** The interpreter lines of the present company. */
export function InterpreterFields(): ReactNode {
  const t = useText();
  const { item } = usePlace();
  const id = useOwnerId(`itp_${slug(titleOf(item)) || 'line'}`, useSetup().items('company'), 'interpreter_lines');
  return (
    <Rows
      k="interpreter_lines"
      note={t('setup.interpreter.note')}
      add={t('setup.interpreter.add')}
      blank={{ id, name: '', number: '', languages: [{ language: '' }] }}
      countMax={LINE_COUNT_MAX}
    >
      {(line) => <InterpreterLine of={line} />}
    </Rows>
  );
}

/** What is typed the same in every language. */
const SYNTAX = {
  language: <code>{'{language}'}</code>,
  account: <code>{'{account}'}</code>,
  code: <code>{'{code}'}</code>,
  example: <code>{',,{account}#,,{language}#,,{code}#'}</code>,
};

function InterpreterLine({ of }: { of: Fields }): ReactNode {
  const t = useText();
  const languageName = useLanguageName();
  const id = textOf(of.id);
  const drafts = { account: useDraft(secretName(id, 'account')), code: useDraft(secretName(id, 'code')) };
  const uses = (placeholder: string) => textOf(of.digits).includes(`{${placeholder}}`);
  return (
    <>
      <TextField k="name" required />
      {/* The secrets are named after the id, so a new id would hide what is typed. */}
      <fieldset disabled={Boolean(drafts.account || drafts.code)}>
        <TextField k="id" required hint={SECRETS.some(uses) && t('setup.webhook.secret')} />
      </fieldset>
      <TextField k="number" type="tel" placeholder="+493090012345" required />
      <TrunkField none={t('setup.interpreter.firstTrunk')} />
      <TextField k="digits" wide />
      <p className="whole small quiet">
        <Text id="setup.interpreter.digits" values={SYNTAX} />
      </p>
      {SECRETS.filter((it) => id && (uses(it) || drafts[it])).map((it) => (
        <SecretField key={it} ownerId={id} kind={it} />
      ))}
      <div className="whole">
        <TickField k="passed_on" />
      </div>
      <Rows
        k="languages"
        note={t('setup.interpreter.tags')}
        add={t('setup.interpreter.addLanguage')}
        blank={{ language: '' }}
        countMax={LANGUAGE_COUNT_MAX}
        required
      >
        {({ language, digits }) => (
          <>
            <TextField k="language" hint={languageName(textOf(language))} required />
            {(uses('language') || digits) && <TextField k="digits" />}
          </>
        )}
      </Rows>
    </>
  );
}
