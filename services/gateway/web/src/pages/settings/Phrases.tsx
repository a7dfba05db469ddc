import type { ReactNode } from 'react';

import { PhraseRows } from '../admin/clients/SpeechFields';
import { SettingsPage, useCompany } from './SettingsPage';
import { useOptions } from './useOptions';

export function Phrases(): ReactNode {
  return (
    <SettingsPage section="quality" keys={['phrases']} title="nav.phrases" lead="settings.phrases.lead">
      <PhraseRows queues={useOptions('que', useCompany())} />
    </SettingsPage>
  );
}
