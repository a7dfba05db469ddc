/** Fields that hold several values, and the sections of a form. */

import type { ReactNode } from 'react';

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
    <section className="block">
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
  note?: string;
  /** The text of the button that adds a row, and the row's first values. */
  add: string;
  blank: Fields;
  children: (row: Fields) => ReactNode;
}

/** A list of parts, each with the same fields. */
export function Rows({ k, title, note, add, blank, children }: RowsProps): ReactNode {
  const bound = useBound(k);
  const { label } = useWords();
  const rows = partsOf(bound.value);
  const store = (next: Fields[]) => bound.set(next.length > 0 ? next : undefined);
  const name = title ?? label(k);
  return (
    <section className="block whole">
      <div className="spread">
        <h3>{name}</h3>
        <button type="button" className="link small" onClick={() => store([...rows, blank])}>
          {add}
        </button>
      </div>
      {note && <p className="small quiet">{note}</p>}
      {rows.map((row, index) => (
        // A row has no other identity than its place.
        // oxlint-disable-next-line react/no-array-index-key
        <Part key={index} at={[k, index]}>
          <div className="listed" role="group" aria-label={`${name} ${index + 1}`}>
            <div className="pair">
              {children(row)}
              <OwnProblems />
            </div>
            <Cross label={`${name} ${index + 1}`} onClick={() => store(rows.toSpliced(index, 1))} />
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
  ...props
}: FieldProps & { options: Option[]; empty?: string }): ReactNode {
  const t = useText();
  const bound = useBound(props.k);
  const words = useWords();
  const chosen = textsOf(bound.value);
  const store = (next: string[]) => bound.set(next.length > 0 ? next : undefined);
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
