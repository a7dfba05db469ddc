/** The fields of a text prompt, and its preview. */

import './textPrompt.css';

import { useMutation } from '@tanstack/react-query';
import { useEffect, useRef, useState, type ReactNode } from 'react';

import { previewPrompt, type PreviewRequest } from '../../../api/admin/prompts';
import { useMay } from '../../../app/session';
import { ServerText, Text, useLanguageName, useText } from '../../../i18n/text';
import { Failed } from '../../../parts/Why';
import { useSetup } from '../changes/context';
import { textOf, type Fields, type Item } from '../changes/edits';
import { Labelled, TextField } from '../fields/Fields';
import { Form, useBound, usePlace } from '../fields/scope';
import { wav } from './audio';
import { firstWords, useAddText } from './newText';
import { hasText, Sound, type PlayerProps } from './PromptField';

const FORMATS = 'date, dmy, mdy, time, number, spell, text, EUR';

/** Speaks a prompt when `listen` is called, and never by itself: a preview may cost money. */
function usePreview({ key, value }: Item) {
  const [typed, setTyped] = useState<ReadonlyMap<string, string>>(new Map());
  // The samples of the last answer stay while the user edits, and after a refusal.
  const [used, setUsed] = useState<{ placeholder: string; text: string }[]>([]);
  const request: PreviewRequest = {
    prompt: key,
    text: textOf(value.text),
    language: textOf(value.language),
    voice: textOf(value.voice),
    samples: [...typed].map(([placeholder, text]) => ({ placeholder, text })),
  };
  const speaking = useMutation({
    mutationFn: async (sent: PreviewRequest) => {
      const { audio, ...rest } = await previewPrompt(sent);
      return { ...rest, file: wav([audio]) };
    },
    onSuccess: ({ samples }) => setUsed(samples),
  });
  const current = JSON.stringify(speaking.variables) === JSON.stringify(request);
  // Otherwise an undone edit would bring back the player, which starts by itself.
  const { isIdle, reset } = speaking;
  useEffect(() => {
    if (!current && !isIdle) reset();
  }, [current, isIdle, reset]);
  return {
    listen: () => speaking.isPending || speaking.mutate(request),
    empty: !request.text?.trim(),
    pending: speaking.isPending,
    answer: speaking.data,
    error: speaking.error,
    samples: used.map(({ placeholder, text }) => ({ placeholder, text: typed.get(placeholder) ?? text })),
    setSample: (placeholder: string, text: string) => setTyped(new Map(typed).set(placeholder, text)),
  };
}

/** The sample values, the Listen button with `children` beside it, and what the engine said. */
function Preview({ of, children }: { of: ReturnType<typeof usePreview>; children?: ReactNode }): ReactNode {
  const t = useText();
  const languageName = useLanguageName();
  const { answer, samples } = of;
  if (!useMay('editPrompts')) return null;
  return (
    <div className="text-preview whole">
      {samples.length > 0 && (
        <fieldset>
          <legend className="small quiet">{t('tts.samples')}</legend>
          {samples.map(({ placeholder, text }) => (
            <label key={placeholder}>
              <code className="cut">{placeholder}</code>
              <input
                value={text}
                autoComplete="off"
                onChange={({ target }) => of.setSample(placeholder, target.value)}
              />
            </label>
          ))}
        </fieldset>
      )}
      <div className="acts">
        <button type="button" disabled={of.empty} aria-busy={of.pending} onClick={of.listen}>
          {t(of.pending ? 'tts.speaking' : 'tts.listen')}
        </button>
        {children}
      </div>
      <div aria-live="polite">
        {answer && (
          <>
            <Sound file={answer.file} label={t('setup.audio.heard')} autoPlay />
            {answer.fallbackReason && (
              <p className="small fallback">
                <Text id="tts.fallback" values={{ reason: <ServerText of={answer.fallbackReason} /> }} />
              </p>
            )}
            <blockquote lang={answer.language.replace('_', '-')}>{answer.spokenText}</blockquote>
            <p className="small quiet">
              <Text
                id="tts.engine"
                values={{
                  engine: <code>{answer.engine}</code>,
                  language: languageName(answer.language.replace('_', '-')),
                }}
              />
            </p>
          </>
        )}
      </div>
    </div>
  );
}

export function TextPlayer({ of, autoPlay }: PlayerProps): ReactNode {
  const preview = usePreview(of);
  const due = useRef(autoPlay);
  useEffect(() => {
    if (due.current) preview.listen();
    due.current = false;
  });
  return (
    <div className="text-player whole">
      {!preview.answer && <blockquote>{textOf(of.value.text)}</blockquote>}
      <Failed of={preview} />
      <Preview of={preview} />
    </div>
  );
}

/** The text, language and voice of the form's prompt, with the preview. */
export function TextFields({ focused, children }: { focused?: boolean; children?: ReactNode }): ReactNode {
  const t = useText();
  const { item } = usePlace();
  const [text, audio] = [useBound('text'), useBound('audio')];
  const preview = usePreview(item);
  // The server reports an empty text at `audio`.
  const problems = [...text.all, ...audio.all];
  // The check of the change set and the preview find the same faults.
  const error = problems.includes(preview.error?.message ?? '') ? null : preview.error;
  const hint = { example: <code>{'{due:date}'}</code>, formats: <code>{FORMATS}</code> };
  return (
    <>
      <div className="whole">
        <Labelled k="text" bound={{ ...text, all: problems }}>
          {(control) => (
            <textarea
              {...control}
              // oxlint-disable-next-line jsx-a11y/no-autofocus -- the user has just asked to type
              autoFocus={focused}
              rows={4}
              value={textOf(text.value)}
              onChange={({ target }) => text.set(target.value)}
            />
          )}
        </Labelled>
        <Failed of={{ error }} />
        <p className="small quiet text-hint">
          <Text id="tts.hint" values={hint} />
        </p>
      </div>
      <TextField k="language" placeholder={t('tts.automatic')} suggestions={['de', 'en', 'en-us', 'ru']} />
      <TextField k="voice" placeholder={t('tts.automatic')} />
      <Preview of={preview}>{children}</Preview>
    </>
  );
}

interface DraftProps {
  /** The name of the prompt that the text will replace. */
  name?: string;
  accept: (fields: Fields) => void;
  cancel: () => void;
}

/** A text that is not in the change set yet. */
export function TextDraft({ name = '', accept, cancel }: DraftProps): ReactNode {
  const t = useText();
  const [value, setValue] = useState<Fields>({ text: '' });
  const text = textOf(value.text).trim();
  return (
    <Form
      item={{ kind: 'prompt', key: name, companyId: '', value }}
      write={(patch) => setValue({ ...value, ...patch })}
    >
      <div className="text-editor pair whole">
        <TextFields focused>
          <button type="button" className="main" disabled={!text} onClick={() => accept({ ...value, text })}>
            {t('tts.use')}
          </button>
          <button type="button" onClick={cancel}>
            {t('action.cancel')}
          </button>
        </TextFields>
      </div>
    </Form>
  );
}

interface EditorProps {
  /** The prompt that the field names. */
  prompt: Item | undefined;
  /** The title for a new prompt; empty for its first words. */
  title: string;
  choose: (name: string) => void;
  close: () => void;
}

/** Edits the text prompt of a field, or makes a new one for it. */
export function TextEditor({ prompt, title, choose, close }: EditorProps): ReactNode {
  const t = useText();
  const { update } = useSetup();
  const addText = useAddText();
  if (!prompt || !hasText(prompt)) {
    const accept = (fields: Fields) => {
      choose(addText(fields, title));
      close();
    };
    return <TextDraft accept={accept} cancel={close} />;
  }
  // A title that the user did not choose follows the text.
  const follows = textOf(prompt.value.title) === firstWords(textOf(prompt.value.text));
  const write = (patch: Fields) =>
    update(
      prompt,
      follows && 'text' in patch ? { ...patch, title: firstWords(textOf(patch.text)) || undefined } : patch,
    );
  return (
    <Form key={prompt.key} item={prompt} write={write}>
      <div className="text-editor pair">
        <TextFields>
          <button type="button" onClick={close}>
            {t('tts.done')}
          </button>
        </TextFields>
        {prompt.saved && <p className="small quiet whole">{t('tts.shared')}</p>}
      </div>
    </Form>
  );
}
