import {
  useEffect,
  useImperativeHandle,
  useLayoutEffect,
  useRef,
  type ClipboardEvent,
  type KeyboardEvent,
  type ReactNode,
  type RefObject,
} from 'react';

import { parseRichText } from '../../../report/threads/richText';
import type { Editor } from '../thread/useEditor';
import { searchBefore, variablesIn } from '../thread/variables';
import { htmlOfText, isFormatted, toHtml, toText } from './markup';
import { rangeIn, rangesOf, refocus, rememberSelection, select, textBeforeCaret } from './selection';

interface Props {
  editor: Editor;
  field: RefObject<HTMLDivElement | null>;
  label: string;
  attach: (files: FileList) => void;
}

/** The text of an e-mail. It is changed with `execCommand`, because nothing else keeps the browser's undo history. */
export function RichField({ editor, field, label, attach }: Props): ReactNode {
  const { draft, edit, richField, search, setSearch, unfilled } = editor;
  const html = draft.html || htmlOfText(draft.reply);
  const shown = useRef('');
  useLayoutEffect(() => {
    // Writing back what was just typed would move the caret.
    if (field.current && html !== shown.current) fill(field.current, html);
    shown.current = html;
  }, [field, html]);
  useEffect(() => {
    if (!field.current || unfilled.length === 0 || !CSS.highlights) return undefined;
    CSS.highlights.set('variable', new Highlight(...rangesOf(field.current, unfilled)));
    return () => void CSS.highlights.delete('variable');
  });
  useImperativeHandle(richField, () => ({ write: (text) => field.current && write(field.current, text) }));

  const read = (element: HTMLElement) => {
    const nodes = parseRichText(element.innerHTML);
    const reply = toText(nodes);
    shown.current = toHtml(nodes);
    edit({ reply, html: shown.current, ...(!reply && { cannedReplyId: '', variables: [] }) });
    const word = searchBefore(textBeforeCaret(element), Infinity);
    if (word !== undefined || search.inline) setSearch({ text: word ?? '', inline: word !== undefined, index: 0 });
  };
  const onKey = (event: KeyboardEvent<HTMLElement>) => {
    const { key, currentTarget } = event;
    if (event.nativeEvent.isComposing || event.shiftKey || event.ctrlKey || event.metaKey) return;
    const caret = key === 'Tab' && rangeIn(currentTarget);
    const next =
      caret && rangesOf(currentTarget, unfilled).find((it) => it.compareBoundaryPoints(Range.END_TO_START, caret) >= 0);
    if (search.inline && key === 'Escape') setSearch({ text: '', inline: false, index: 0 });
    else if (next) select(next);
    else if (!search.inline || !editor.choose(key)) return;
    event.preventDefault();
  };
  const paste = (event: ClipboardEvent) => {
    event.preventDefault();
    const text = event.clipboardData.getData('text/plain');
    const nodes = parseRichText(event.clipboardData.getData('text/html'));
    if (isFormatted(nodes)) document.execCommand('insertHTML', false, toHtml(nodes).trim());
    else if (text) document.execCommand('insertHTML', false, htmlOfText(text));
    else attach(event.clipboardData.files);
  };
  return (
    <div
      ref={field}
      className="rich-text"
      contentEditable
      role="textbox"
      tabIndex={0}
      dir="auto"
      aria-multiline="true"
      aria-label={label}
      aria-describedby="reply-obstacle"
      data-key="Alt+E"
      onInput={({ currentTarget }) => read(currentTarget)}
      onBlur={({ currentTarget }) => rememberSelection(currentTarget)}
      onKeyDown={onKey}
      onPaste={paste}
      onDrop={(event) => {
        // The browser would insert dropped HTML as it is.
        event.preventDefault();
        attach(event.dataTransfer.files);
      }}
    />
  );
}

function fill(field: HTMLElement, html: string): void {
  field.innerHTML = toHtml(parseRichText(html));
}

/** Puts a text at the caret, in the place of a `#word`, and selects its first variable. */
function write(field: HTMLElement, text: string): void {
  refocus(field);
  const word = searchBefore(textBeforeCaret(field), Infinity);
  const range = rangeIn(field)?.cloneRange();
  if (range && word !== undefined) {
    range.setStart(range.endContainer, range.endOffset - word.length - 1);
    select(range);
  }
  document.execCommand('insertText', false, text);
  const [variable] = rangesOf(field, variablesIn(text));
  if (variable) select(variable);
}
