/** A company's settings for speech analytics, text-to-speech and voice bots. */

import type { ReactNode } from 'react';

import { useText } from '../../../i18n/text';
import { optionsOf, TextField, TickField, useChoices, type Option } from '../fields/Fields';
import { ChipsField, More, Rows } from '../fields/Groups';
import { LinesField } from '../fields/Lines';
import { Part } from '../fields/scope';

export function SpeechFields(): ReactNode {
  const t = useText();
  return (
    <More title={t('setup.key.speech')} keys="speech">
      <Part at="speech">
        <div className="whole">
          <TickField k="synthesize_values" />
          <TickField k="allow_bots" />
          <TickField k="transcribe" />
        </div>
        <TextField k="language" placeholder="en" />
        <PhraseRows queues={optionsOf(useChoices('queue'))} />
      </Part>
    </More>
  );
}

export function PhraseRows({ queues }: { queues: Option[] }): ReactNode {
  const t = useText();
  return (
    <Rows
      k="phrases"
      title={t('speech.phrases')}
      empty={t('speech.noPhrases')}
      add={t('speech.addPhrase')}
      blank={{ name: '', texts: [] }}
    >
      {() => (
        <>
          <TextField k="name" required />
          <TickField k="forbidden" />
          <LinesField k="texts" hint={t('speech.wordings')} wide required />
          <ChipsField k="queues" options={queues} empty={t('setup.allQueues')} />
        </>
      )}
    </Rows>
  );
}
