/** Fields that hold several values, and the sections of a form. */

import { useRef, type ReactNode } from 'react';
import { flushSync } from 'react-dom';

import { useText } from '../../../i18n/text';
import { useFieldSource } from '../changes/context';
import { partsOf, textsOf, type Fields } from '../changes/edits';
import { useWords } from '../changes/words';
import { Labelled, Options, Problems, type FieldProps, type Option } from './Fields';
import { Part, useBound, usePlace } from './scope';

export function Cross({ label, onClick }: { label: string; onClick: () => void }): ReactNode {
  const t = useText();
  return (
    <button type="button" className="bare cross" aria-label={`${t('setup.remove')}: ${label}`} onClick={onClick}>
      ×
    </button>
  );
}

export function Section({
  title,
  action,
  children,
}: {
  title: string;
  action?: ReactNode;
  children: ReactNode;
}): ReactNode {
  return (
    <section className="block whole">
      <div className="spread">
        <h3>{title}</h3>
        {action}
      </div>
      <div className="pair">{children}</div>
    </section>
  );
}

/** Rarely needed fields. They unfold when the server finds a problem with one of `keys`. */
export function More({ title, keys, children }: { title?: string; keys: string; children: ReactNode }): ReactNode {
  const t = useText();
  const { problems } = useFieldSource();
  const names = keys.split(' ');
  const faulty = problems(usePlace().item).some((it) => it.field.split(/[.[]/).some((key) => names.includes(key)));
  const unfold = (details: HTMLDetailsElement | null) => {
    if (details && faulty) details.open = true;
  };
  return (
    <details className="block whole" ref={unfold}>
      <summary>{title ?? t('setup.moreSettings')}</summary>
      <div className="pair">{children}</div>
    </details>
  );
}

interface RowsProps {
  k: string;
  title?: string;
  note?: ReactNode;
  /** Stands in the place of the rows while there are none. */
  empty?: string;
  /** The text of the button that adds a row, and the row's first values. */
  add: string;
  blank: Fields | (() => Fields);
  heading?: (row: Fields, index: number) => string;
  /** Whether the order of the rows matters. */
  movable?: boolean;
  countMax?: number;
  /** Whether no rows are an empty list, which the server then refuses at this field. */
  required?: boolean;
  children: (row: Fields, index: number) => ReactNode;
}

const MOVES = [
  [-1, '↑', 'settings.moveUp'],
  [1, '↓', 'settings.moveDown'],
] as const;

/** A list of parts, each with the same fields. */
export function Rows(props: RowsProps): ReactNode {
  const { k, title, note, empty, add, blank, heading, movable, countMax = Infinity, required, children } = props;
  const t = useText();
  const bound = useBound(k);
  const { label } = useWords();
  const section = useRef<HTMLElement>(null);
  const rows = partsOf(bound.value);
  const store = (next: Fields[]) => bound.set(next.length > 0 || required ? next : undefined);
  /** The focus follows a new or moved row, which may be out of sight. */
  const storeAndFocus = (next: Fields[], index: number, selector: string) => {
    flushSync(() => store(next));
    section.current?.querySelectorAll(':scope > .listed')[index]?.querySelector<HTMLElement>(selector)?.focus();
  };
  const append = () =>
    storeAndFocus([...rows, typeof blank === 'function' ? blank() : blank], rows.length, 'input, select, textarea');
  const move = (row: Fields, from: number, by: number) => {
    const button = rows[from + 2 * by] ? `[value='${by}']` : `[value='${-by}']`;
    storeAndFocus(rows.toSpliced(from, 1).toSpliced(from + by, 0, row), from + by, `:scope > .row-acts > ${button}`);
  };
  const name = title ?? label(k);
  return (
    <section className="block whole" ref={section}>
      <div className="spread">
        <h3>{name}</h3>
        <button type="button" className="link small" disabled={rows.length >= countMax} onClick={append}>
          {add}
        </button>
      </div>
      {note && <p className="small quiet">{note}</p>}
      {empty && rows.length === 0 && <p className="no-rows">{empty}</p>}
      {rows.map((row, index) => (
        // A row has no other identity than its place.
        // oxlint-disable-next-line react/no-array-index-key
        <Part key={index} at={[k, index]}>
          <div className="listed" role="group" aria-label={`${name} ${index + 1}`}>
            <div className="pair">
              {heading && <h4 className="whole">{heading(row, index)}</h4>}
              {children(row, index)}
              <OwnProblems />
            </div>
            <div className="row-acts">
              {movable &&
                MOVES.map(([by, arrow, text]) => (
                  <button
                    key={by}
                    type="button"
                    className="bare cross"
                    value={by}
                    aria-label={`${t(text)}: ${name} ${index + 1}`}
                    disabled={!rows[index + by]}
                    onClick={() => move(row, index, by)}
                  >
                    {arrow}
                  </button>
                ))}
              <Cross label={`${name} ${index + 1}`} onClick={() => store(rows.toSpliced(index, 1))} />
            </div>
          </div>
        </Part>
      ))}
      <Problems of={bound.own} />
    </section>
  );
}

/** The problems of the present place itself, which belong to none of its fields. */
export function OwnProblems(): ReactNode {
  return <Problems of={useBound().own} />;
}

/** Some of the options, as chips. */
export function ChipsField({
  options,
  empty,
  required,
  ...props
}: FieldProps & { options: Option[]; empty?: string; required?: boolean }): ReactNode {
  const t = useText();
  const bound = useBound(props.k);
  const words = useWords();
  const chosen = textsOf(bound.value);
  const store = (next: string[]) => bound.set(next.length > 0 || required ? next : undefined);
  return (
    <Labelled {...props} wide bound={bound}>
      {(control) => (
        <div className="chips">
          {chosen.map((it) => {
            const text = options.find(([value]) => value === it)?.[1] ?? words.value(props.k, it);
            return (
              <span key={it}>
                {text}
                <Cross label={text} onClick={() => store(chosen.filter((other) => other !== it))} />
              </span>
            );
          })}
          <select {...control} value="" onChange={({ target }) => store([...chosen, target.value])}>
            <option value="">{(chosen.length === 0 && empty) || t('setup.add')}</option>
            <Options of={options.filter(([it]) => !chosen.includes(it))} />
          </select>
        </div>
      )}
    </Labelled>
  );
}
