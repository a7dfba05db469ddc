/** Uploads, playback, and the field that names a prompt. */

import { useMutation, useQuery } from '@tanstack/react-query';
import { lazy, Suspense, useEffect, useRef, useState, type ReactNode } from 'react';

import { audioOf, storeAudio } from '../../../api/admin/configuration';
import { useMay } from '../../../app/session';
import { useText } from '../../../i18n/text';
import { FilePicker } from '../../../parts/FilePicker';
import { Failed, Refusal } from '../../../parts/Why';
import { useSetup } from '../changes/context';
import { add, slug, textOf, textsOf, titleOf, unused, type Fields, type Item } from '../changes/edits';
import { DraftInput, Labelled, Problems, type FieldProps } from '../fields/Fields';
import { useBound } from '../fields/scope';
import { decode, partsOfChannels, SECONDS_MAX, wav } from './audio';

const TextPlayer = lazy(() => import('./TextPrompt').then((it) => ({ default: it.TextPlayer })));
const TextEditor = lazy(() => import('./TextPrompt').then((it) => ({ default: it.TextEditor })));

const FILE_BYTES_MAX = 120_000_000;
const TITLE_LENGTH_MAX = 90;
export const AUDIO_FILES = '.wav,.mp3,.ogg,.m4a,.flac,audio/*';

/** Whether text-to-speech speaks the prompt. Its text is empty while the user retypes it. */
export const hasText = (prompt: Item | undefined): boolean => prompt?.value.text !== undefined;

/** Stores the audio of a file, and returns the digests of its parts. */
export function useAudioStore(): (file: File) => Promise<string[]> {
  const t = useText();
  return async (file) => {
    const tooLong = new Refusal(t('setup.audio.tooLong', { name: file.name }));
    if (file.size > FILE_BYTES_MAX) throw tooLong;
    const audio = await decode(file).catch(() => null);
    if (!audio?.seconds) throw new Refusal(t('setup.audio.unreadable', { name: file.name }));
    if (audio.seconds > SECONDS_MAX) throw tooLong;
    const digests = [];
    for (const part of partsOfChannels(audio.channels)) digests.push(await storeAudio(part));
    return digests;
  };
}

/** Adds a prompt to the change set, and returns its name. The name comes from the title, and is none that is `reserved`. */
export function useAddPrompt(): (title: string, fields: Fields, reserved?: (name: string) => boolean) => string {
  const { change, item, items } = useSetup();
  return (wanted, fields, reserved) => {
    const text = wanted.trim().slice(0, TITLE_LENGTH_MAX);
    const name = unused(slug(text) || 'prompt', (key) => Boolean(item('prompt', key) ?? reserved?.(key)));
    const title = text ? unused(text, (it) => items('prompt').some((other) => titleOf(other) === it)) : undefined;
    change((edits) => add(edits, { kind: 'prompt', key: name }, { ...fields, name, title }));
    return name;
  };
}

/** Uploads a file as a new prompt with the typed title, or else the file's name. */
export function useNewPrompt(music: boolean | undefined, done: (name: string) => void, typed = '') {
  const [store, addPrompt] = [useAudioStore(), useAddPrompt()];
  return useMutation({
    mutationFn: async (file: File) =>
      addPrompt(typed || file.name.replace(/\.\w+$/, ''), { audio: await store(file), music: music || undefined }),
    onSuccess: done,
  });
}

/** The browser's player. */
export function Sound({ file, label, autoPlay }: { file?: Blob; label: string; autoPlay?: boolean }): ReactNode {
  const element = useRef<HTMLAudioElement>(null);
  useEffect(() => {
    if (!file || !element.current) return undefined;
    const address = URL.createObjectURL(file);
    element.current.src = address;
    return () => URL.revokeObjectURL(address);
  }, [file]);
  // oxlint-disable-next-line jsx-a11y/media-has-caption -- an upload has no text, and a text is shown beside its player
  return <audio ref={element} controls autoPlay={autoPlay} aria-label={label} />;
}

export interface PlayerProps {
  of: Item;
  autoPlay?: boolean;
}

function UploadPlayer({ of, autoPlay }: PlayerProps): ReactNode {
  const digests = textsOf(of.value.audio);
  const read = useQuery({
    queryKey: ['audio', ...digests],
    queryFn: async () => wav(await Promise.all(digests.map(audioOf))),
    staleTime: Infinity,
  });
  return (
    <div className="whole">
      <Sound file={read.data} label={titleOf(of)} autoPlay={autoPlay} />
      <Failed of={read} />
    </div>
  );
}

/** Plays what callers will hear. */
export function Player(props: PlayerProps): ReactNode {
  if (!hasText(props.of)) return <UploadPlayer {...props} />;
  return (
    <Suspense>
      <TextPlayer key={props.of.key} {...props} />
    </Suspense>
  );
}

/** The titles of prompts by their names. Namesakes get a number, so that each can be chosen. */
function titlesOf(prompts: Item[]): Map<string, string> {
  const [titles, taken] = [new Map<string, string>(), new Set<string>()];
  for (const it of prompts) {
    const title = unused(titleOf(it), (text) => taken.has(text));
    titles.set(it.key, title);
    taken.add(title);
  }
  return titles;
}

/** The title of an upload or a text prompt, or the name of a file on the media nodes. */
export function PromptField({
  music,
  keepEmpty,
  ...props
}: FieldProps & { music?: boolean; keepEmpty?: boolean }): ReactNode {
  const t = useText();
  const bound = useBound(props.k);
  const { items, item, problems } = useSetup();
  const mayEdit = useMay('editPrompts');
  const [open, setOpen] = useState<'player' | 'editor'>();
  const toggle = useRef<HTMLButtonElement>(null);
  const [typed, setTyped] = useState('');
  // The form may change while a file is uploaded.
  const latest = useRef(bound);
  useEffect(() => {
    latest.current = bound;
  });
  const value = textOf(bound.value);
  const prompt = item('prompt', value);
  const [playing, editing] = [open === 'player', open === 'editor'];
  const newTitle = !prompt && typed === value ? typed : '';
  const uploaded = (name: string) => {
    latest.current.set(name);
    setOpen(undefined);
  };
  const upload = useNewPrompt(music, uploaded, newTitle);
  const titles = titlesOf(items('prompt').filter((it) => Boolean(it.value.music) === Boolean(music)));
  const shown = titles.get(value) ?? (prompt ? titleOf(prompt) : value);
  const type = (text: string) => {
    setTyped(text);
    if (playing) setOpen(undefined);
    bound.set([...titles].find(([, title]) => title === text)?.[0] ?? (text || (keepEmpty ? '' : undefined)));
  };
  const close = () => {
    setOpen(undefined);
    toggle.current?.focus();
  };
  const action = mayEdit && (
    <>
      {!music && (
        <button
          ref={toggle}
          type="button"
          className="link"
          aria-expanded={editing}
          onClick={() => setOpen(editing ? undefined : 'editor')}
        >
          {t(hasText(prompt) ? 'tts.edit' : 'tts.type')}
        </button>
      )}
      <FilePicker className="link" accept={AUDIO_FILES} pick={upload.mutate}>
        {t(upload.isPending ? 'setup.audio.uploading' : 'setup.audio.upload')}
      </FilePicker>
    </>
  );
  return (
    <Labelled {...props} wide={props.wide ?? !music} bound={bound} action={action}>
      {(control) => (
        <>
          <div className="with-unit">
            <DraftInput {...control} list={`${control.id}-list`} value={shown} change={type} />
            {prompt && !editing && (mayEdit || !hasText(prompt)) && (
              <button
                type="button"
                className="bare"
                aria-expanded={playing}
                aria-label={t('setup.audio.play', { name: shown })}
                onClick={() => setOpen(playing ? undefined : 'player')}
              >
                {playing ? '■' : '▶'}
              </button>
            )}
          </div>
          <datalist id={`${control.id}-list`}>
            {[...titles].map(([key, title]) => (
              <option key={key} value={title} />
            ))}
          </datalist>
          {value && !prompt && !editing && <p className="small quiet">{t('setup.audio.file')}</p>}
          {playing && prompt && <Player of={prompt} autoPlay />}
          {editing && (
            <Suspense>
              <TextEditor prompt={prompt} title={newTitle} choose={bound.set} close={close} />
            </Suspense>
          )}
          {prompt && !editing && <Problems of={problems(prompt).map((it) => it.reason)} />}
          <Failed of={upload} />
        </>
      )}
    </Labelled>
  );
}
