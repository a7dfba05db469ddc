import { useState, type ReactNode } from 'react';

import { useText } from '../../i18n/text';
import { partsOf } from '../admin/changes/edits';
import { TextField } from '../admin/fields/Fields';
import { Rows } from '../admin/fields/Groups';
import { LinesField } from '../admin/fields/Lines';
import { useBound } from '../admin/fields/scope';
import { withLines } from './pastedReasons';
import { SettingsPage } from './SettingsPage';

export function ContactReasons(): ReactNode {
  const t = useText();
  return (
    <SettingsPage section="quality" keys={['contact_reasons']} title="nav.reasons" lead="settings.reasons.lead">
      <Rows
        k="contact_reasons"
        title={t('settings.reasons.topics')}
        note={t('settings.reasons.note')}
        empty={t('settings.reasons.none')}
        add={t('settings.reasons.add')}
        blank={{ topic: '' }}
        movable
      >
        {() => (
          <>
            <TextField k="topic" required />
            <LinesField k="reasons" hint={t('settings.lines')} />
          </>
        )}
      </Rows>
      <PastedList />
    </SettingsPage>
  );
}

function PastedList(): ReactNode {
  const t = useText();
  const topics = useBound('contact_reasons');
  const [text, setText] = useState('');
  const add = () => {
    topics.set(withLines(partsOf(topics.value), text));
    setText('');
  };
  return (
    <details className="block pasted">
      <summary>{t('settings.reasons.paste')}</summary>
      <label className="entry">
        <span className="small quiet">{t('settings.reasons.pasteHow')}</span>
        <textarea rows={6} value={text} onChange={({ target }) => setText(target.value)} />
      </label>
      <button type="button" disabled={!text.trim()} onClick={add}>
        {t('settings.reasons.take')}
      </button>
    </details>
  );
}
