import { useMutation } from '@tanstack/react-query';
import type { ReactNode } from 'react';

import { useText } from '../../../i18n/text';
import { Failed } from '../../../parts/Why';
import { Problems, TextField, TickField } from '../fields/Fields';
import { Section } from '../fields/Groups';
import { useBound, usePlace } from '../fields/scope';
import { AUDIO_FILES, FilePicker, Player, useAudioStore } from './PromptField';

export function PromptForm(): ReactNode {
  const t = useText();
  const [audio, name] = [useBound('audio'), useBound('name')];
  const { item } = usePlace();
  const replacing = useMutation({ mutationFn: useAudioStore(), onSuccess: (digests) => audio.set(digests) });
  return (
    <Section title={t('setup.audio.heard')}>
      <TextField k="title" label={t('setup.key.name')} placeholder={item.key} wide />
      <Player of={item} />
      <TickField k="music" label={t('setup.audio.music')} />
      <FilePicker className="drop whole" accept={AUDIO_FILES} pick={replacing.mutate}>
        {t(replacing.isPending ? 'setup.audio.uploading' : 'setup.audio.replace')}
      </FilePicker>
      <Failed of={replacing} />
      <Problems of={[...audio.all, ...name.all]} />
    </Section>
  );
}
