/** Uploads, playback, and the field that names a prompt. */

import { useMutation, useQuery } from '@tanstack/react-query';
import { useEffect, useRef, useState, type ReactNode } from 'react';

import { audioOf, storeAudio } from '../../../api/admin/configuration';
import { useText } from '../../../i18n/text';
import { Failed, Refusal } from '../../../parts/Why';
import { useSetup } from '../changes/context';
import { add, slug, textOf, textsOf, titleOf, unused, type Item } from '../changes/edits';
import { DraftInput, Labelled, type FieldProps } from '../fields/Fields';
import { useBound } from '../fields/scope';
import { decode, partsOfChannels, SECONDS_MAX, wav } from './audio';

const FILE_BYTES_MAX = 120_000_000;
const TITLE_LENGTH_MAX = 90;
export const AUDIO_FILES = '.wav,.mp3,.ogg,.m4a,.flac,audio/*';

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

/** Uploads a file as a new prompt with the typed title, or else the file's name. */
export function useNewPrompt(music: boolean | undefined, done: (name: string) => void, typed = '') {
  const store = useAudioStore();
  const { change, item, items } = useSetup();
  return useMutation({
    mutationFn: async (file: File) => {
      const audio = await store(file);
      const text = (typed || file.name.replace(/\.\w+$/, '')).trim().slice(0, TITLE_LENGTH_MAX);
      const name = unused(slug(text) || 'prompt', (key) => Boolean(item('prompt', key)));
      const title = text ? unused(text, (it) => items('prompt').some((other) => titleOf(other) === it)) : undefined;
      change((edits) => add(edits, { kind: 'prompt', key: name }, { name, title, audio, music: music || undefined }));
      return name;
    },
    onSuccess: done,
  });
}

interface PickerProps {
  accept: string;
  pick: (file: File) => void;
  className: string;
  label?: string;
  children: ReactNode;
}

/** A label that opens the file dialog, and takes a dropped file. */
export function FilePicker({ accept, pick, className, label, children }: PickerProps): ReactNode {
  return (
    <label className={`picker ${className}`}>
      {children}
      <input
        type="file"
        accept={accept}
        aria-label={label}
        onChange={({ target }) => {
          const file = target.files?.[0];
          if (file) pick(file);
          // So that the same file can be chosen again.
          target.value = '';
        }}
      />
    </label>
  );
}

/** The browser's player, with what callers will hear. */
export function Player({ of, autoPlay }: { of: Item; autoPlay?: boolean }): ReactNode {
  const element = useRef<HTMLAudioElement>(null);
  const digests = textsOf(of.value.audio);
  const read = useQuery({
    queryKey: ['audio', ...digests],
    queryFn: async () => wav(await Promise.all(digests.map(audioOf))),
    staleTime: Infinity,
  });
  useEffect(() => {
    if (!read.data || !element.current) return undefined;
    const address = URL.createObjectURL(read.data);
    element.current.src = address;
    return () => URL.revokeObjectURL(address);
  }, [read.data]);
  return (
    <div className="whole">
      {/* oxlint-disable-next-line jsx-a11y/media-has-caption -- a prompt has no text */}
      <audio ref={element} controls autoPlay={autoPlay} aria-label={titleOf(of)} />
      <Failed of={read} />
    </div>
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

/** The title of an uploaded prompt, or the name of a file on the media nodes. */
export function PromptField({
  music,
  keepEmpty,
  ...props
}: FieldProps & { music?: boolean; keepEmpty?: boolean }): ReactNode {
  const t = useText();
  const bound = useBound(props.k);
  const { items, item } = useSetup();
  const [playing, setPlaying] = useState(false);
  const [typed, setTyped] = useState('');
  // The form may change while a file is uploaded.
  const latest = useRef(bound);
  useEffect(() => {
    latest.current = bound;
  });
  const value = textOf(bound.value);
  const uploaded = item('prompt', value);
  const upload = useNewPrompt(music, (name) => latest.current.set(name), !uploaded && typed === value ? typed : '');
  const titles = titlesOf(items('prompt').filter((it) => Boolean(it.value.music) === Boolean(music)));
  const shown = titles.get(value) ?? (uploaded ? titleOf(uploaded) : value);
  const type = (text: string) => {
    setTyped(text);
    bound.set([...titles].find(([, title]) => title === text)?.[0] ?? (text || (keepEmpty ? '' : undefined)));
  };
  const action = (
    <FilePicker className="link" accept={AUDIO_FILES} pick={upload.mutate}>
      {t(upload.isPending ? 'setup.audio.uploading' : 'setup.audio.upload')}
    </FilePicker>
  );
  return (
    <Labelled {...props} bound={bound} action={action}>
      {(control) => (
        <>
          <div className="with-unit">
            <DraftInput {...control} list={`${control.id}-list`} value={shown} change={type} />
            {uploaded && (
              <button
                type="button"
                className="bare"
                aria-expanded={playing}
                aria-label={t('setup.audio.play', { name: shown })}
                onClick={() => setPlaying(!playing)}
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
          {value && !uploaded && <p className="small quiet">{t('setup.audio.file')}</p>}
          {playing && uploaded && <Player of={uploaded} autoPlay />}
          <Failed of={upload} />
        </>
      )}
    </Labelled>
  );
}
