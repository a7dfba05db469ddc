/** Uploads, playback, and the field that names a prompt. */

import { useMutation, useQuery } from '@tanstack/react-query';
import { useEffect, useRef, useState, type ReactNode } from 'react';

import { audioOf, storeAudio } from '../../../api/admin/configuration';
import { useText } from '../../../i18n/text';
import { Failed, Refusal } from '../../../parts/Why';
import { useSetup } from '../changes/context';
import { add, slug, textOf, textsOf, unused, type Item } from '../changes/edits';
import { DraftInput, Labelled, type FieldProps } from '../fields/Fields';
import { useBound } from '../fields/scope';
import { decode, partsOfChannels, SECONDS_MAX, wav } from './audio';

const FILE_BYTES_MAX = 120_000_000;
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

/** Uploads a file as a new prompt that is named after it. */
export function useNewPrompt(music: boolean | undefined, done: (name: string) => void) {
  const store = useAudioStore();
  const { change, item } = useSetup();
  return useMutation({
    mutationFn: async (file: File) => {
      const audio = await store(file);
      const name = unused(slug(file.name.replace(/\.\w+$/, '')) || 'prompt', (key) => Boolean(item('prompt', key)));
      change((edits) => add(edits, { kind: 'prompt', key: name }, { name, audio, music: music || undefined }));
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
      <audio ref={element} controls autoPlay={autoPlay} aria-label={of.key} />
      <Failed of={read} />
    </div>
  );
}

/** The name of an uploaded prompt, or of a file on the media nodes. */
export function PromptField({
  music,
  keepEmpty,
  ...props
}: FieldProps & { music?: boolean; keepEmpty?: boolean }): ReactNode {
  const t = useText();
  const bound = useBound(props.k);
  const { items, item } = useSetup();
  const [playing, setPlaying] = useState(false);
  // The form may change while a file is uploaded.
  const latest = useRef(bound);
  useEffect(() => {
    latest.current = bound;
  });
  const upload = useNewPrompt(music, (name) => latest.current.set(name));
  const value = textOf(bound.value);
  const uploaded = item('prompt', value);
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
            <DraftInput
              {...control}
              list={`${control.id}-list`}
              value={value}
              change={(it) => bound.set(it || (keepEmpty ? '' : undefined))}
            />
            {uploaded && (
              <button
                type="button"
                className="bare"
                aria-expanded={playing}
                aria-label={t('setup.audio.play', { name: value })}
                onClick={() => setPlaying(!playing)}
              >
                {playing ? '■' : '▶'}
              </button>
            )}
          </div>
          <datalist id={`${control.id}-list`}>
            {items('prompt')
              .filter((it) => Boolean(it.value.music) === Boolean(music))
              .map((it) => (
                <option key={it.key} value={it.key} />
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
