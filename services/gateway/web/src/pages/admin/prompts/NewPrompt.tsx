import type { ReactNode } from 'react';

import { useMay } from '../../../app/session';
import { useText } from '../../../i18n/text';
import { FilePicker } from '../../../parts/FilePicker';
import { Action } from '../../../parts/Action';
import { Failed, Refusal } from '../../../parts/Why';
import { useAddText } from './newText';
import { AUDIO_FILES, useNewPrompt } from './PromptField';

/** Adds a prompt from a text or from a file. */
export function NewPrompt({ done }: { done: (name: string) => void }): ReactNode {
  const t = useText();
  const [upload, addText] = [useNewPrompt(false, done), useAddText()];
  const create = async (form: FormData) => {
    const text = String(form.get('text')).trim();
    if (!text) throw new Refusal(t('tts.empty'));
    done(addText({ text }));
  };
  if (!useMay('editPrompts')) return null;
  return (
    <>
      <div className="acts">
        <Action
          title={t('setup.new')}
          about={t('setup.kind.prompt')}
          confirm={t('tts.add')}
          signed={false}
          shortcut="N"
          act={(_, form) => create(form)}
        >
          <label>
            {t('setup.key.text')}
            <textarea name="text" rows={4} required />
          </label>
        </Action>
        <FilePicker className="file" accept={AUDIO_FILES} pick={upload.mutate}>
          {t(upload.isPending ? 'setup.audio.uploading' : 'setup.audio.upload')}
        </FilePicker>
      </div>
      <Failed of={upload} />
    </>
  );
}
