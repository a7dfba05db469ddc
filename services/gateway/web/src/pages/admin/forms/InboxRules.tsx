import type { ReactNode } from 'react';

import { useText } from '../../../i18n/text';
import { partOf } from '../changes/edits';
import { useWords } from '../changes/words';
import { CountField, optionsOf, Problems, SelectField, TextField, TextsField, useChoices } from '../fields/Fields';
import { Rows } from '../fields/Groups';
import { LinesField } from '../fields/Lines';
import { useBound, usePlace } from '../fields/scope';
import { kindOf } from './inboxKinds';

const RULE_COUNT_MAX = 100;

/** The rules that choose the queue, the priority and the tags of an inbox's threads. */
export function InboxRules(): ReactNode {
  const t = useText();
  return (
    <Rows
      k="rules"
      note={t('setup.rule.note')}
      add={t('setup.rule.add')}
      blank={{ name: '' }}
      movable
      countMax={RULE_COUNT_MAX}
    >
      {() => (
        <>
          <TextField k="name" required wide />
          <Conditions />
          <Actions />
        </>
      )}
    </Rows>
  );
}

function Conditions(): ReactNode {
  const t = useText();
  const { label } = useWords();
  const kind = kindOf(usePlace().item.value);
  const mail = kind === 'email';
  const labelled = (k: string) => ({ k, label: label(`rule_${k}`) });
  return (
    <>
      <h4 className="whole">{t('setup.rule.conditions')}</h4>
      <TextsField {...labelled('from')} wide placeholder={mail ? 'anna@example.com, @example.org' : undefined} />
      {mail && <TextsField {...labelled('to')} wide placeholder="sales@shop.example" />}
      {(mail || kind === 'api') && <LinesField {...labelled('subject')} wide hint={t('setup.rule.lines')} />}
      <LinesField {...labelled('text')} wide hint={t('setup.rule.lines')} />
      <TextsField {...labelled('language')} wide hint={t('setup.rule.codes')} placeholder="de, fr" />
    </>
  );
}

function Actions(): ReactNode {
  const t = useText();
  const { label } = useWords();
  const [rule, spam, queues] = [useBound(), useBound('spam'), useChoices('queue')];
  const { queue } = usePlace().item.value;
  const channel = queues.find((it) => it.key === queue)?.value.channel;
  const targets = optionsOf(queues.filter((it) => it.value.channel === channel));
  const setSpam = (checked: boolean) => {
    // Spam excludes the other actions, whose fields are hidden then.
    const kept = Object.entries(partOf(rule.value)).filter(([key]) => !/^(queue|priority|tags|spam)$/.test(key));
    rule.set({ ...Object.fromEntries(kept), ...(checked && { spam: true }) });
  };
  return (
    <>
      <h4 className="whole">{t('setup.rule.actions')}</h4>
      {!spam.value && (
        <>
          <SelectField k="queue" options={[['', '–'], ...targets]} />
          <CountField k="priority" hint="−1000…1000" />
          <TextsField k="tags" label={label('rule_tags')} wide />
        </>
      )}
      <div className={spam.edited ? 'whole edited' : 'whole'}>
        <label className="tick">
          <input type="checkbox" checked={Boolean(spam.value)} onChange={({ target }) => setSpam(target.checked)} />
          {t('setup.rule.spam')}
        </label>
        <Problems of={spam.own} />
      </div>
    </>
  );
}
