import { useMutation } from '@tanstack/react-query';
import { useState, type ReactNode } from 'react';

import { useMay } from '../../../app/session';
import { useText } from '../../../i18n/text';
import { FilePicker } from '../../../parts/FilePicker';
import { Failed } from '../../../parts/Why';
import { useSetup } from '../changes/context';
import type { Fields } from '../changes/edits';
import { Problems, TextField, TickField } from '../fields/Fields';
import { Section } from '../fields/Groups';
import { useBound, usePlace } from '../fields/scope';
import { AUDIO_FILES, hasText, Player, useAudioStore } from './PromptField';
import { TextDraft, TextFields } from './TextPrompt';

/** A prompt has either audio or a text with its settings. */
const BLANK = { audio: undefined, text: undefined, language: undefined, voice: undefined };

export function PromptForm(): ReactNode {
  const t = useText();
  const [audio, name] = [useBound('audio'), useBound('name')];
  const { item } = usePlace();
  const { update } = useSetup();
  const mayEdit = useMay('editPrompts');
  const [drafting, setDrafting] = useState(false);
  const replace = (fields: Fields) => {
    update(item, { ...BLANK, ...fields });
    setDrafting(false);
  };
  const replacing = useMutation({ mutationFn: useAudioStore(), onSuccess: (digests) => replace({ audio: digests }) });
  const spoken = hasText(item);
  const action = mayEdit && !spoken && !drafting && !item.value.music && (
    <button type="button" className="link small" onClick={() => setDrafting(true)}>
      {t('tts.replace')}
    </button>
  );
  return (
    <Section title={t('setup.audio.heard')} action={action}>
      <TextField k="title" label={t('setup.key.name')} placeholder={item.key} wide />
      {spoken ? <TextFields /> : <Player of={item} />}
      {drafting && <TextDraft name={item.key} accept={replace} cancel={() => setDrafting(false)} />}
      {!drafting && (!spoken || item.value.music) && <TickField k="music" label={t('setup.audio.music')} />}
      {mayEdit && (
        <FilePicker className="drop whole" accept={AUDIO_FILES} pick={replacing.mutate}>
          {t(replacing.isPending ? 'setup.audio.uploading' : 'setup.audio.replace')}
        </FilePicker>
      )}
      <Failed of={replacing} />
      <Problems of={[...(spoken ? [] : audio.all), ...name.all]} />
    </Section>
  );
}
