/** Binds the set-up's fields to the parts of a form, and has the controls of a row. */

import { useEffect, type ReactNode } from 'react';

import type { FieldProblem } from '../../../api/admin/configuration';
import type { FormProblem } from '../../../api/quality/forms';
import { useText } from '../../../i18n/text';
import { FieldSourceContext, useFieldSource } from '../../admin/changes/context';
import { textOf, type Fields } from '../../admin/changes/edits';
import { DraftInput } from '../../admin/fields/Fields';
import { Cross } from '../../admin/fields/Groups';
import { Form, useBound } from '../../admin/fields/scope';
import type { Direction } from './edits';

interface ScopeProps<T> {
  value: T;
  saved: T | undefined;
  /** Shown for the keys that the part leaves out. */
  defaults: Fields;
  problems: FormProblem[];
  write: (patch: Partial<T>) => void;
  children: ReactNode;
}

/** The fields inside edit one part. Each part has its own scope, so that a moved question is compared with itself. */
export function Scope<T extends Fields>({
  value,
  saved,
  defaults,
  problems,
  write,
  children,
}: ScopeProps<T>): ReactNode {
  const source = useFieldSource();
  const filled = (it: T) => ({
    ...it,
    ...Object.fromEntries(Object.entries(defaults).map(([k, or]) => [k, it[k] ?? or])),
  });
  return (
    // oxlint-disable-next-line react/jsx-no-constructed-context-values -- it changes with every edit
    <FieldSourceContext value={{ ...source, problems: () => problems as FieldProblem[] }}>
      <Form
        item={{ kind: 'company', key: '', companyId: '', value: filled(value), saved: saved && filled(saved) }}
        write={(patch) => write(patch as Partial<T>)}
      >
        {children}
      </Form>
    </FieldSourceContext>
  );
}

/** A field without a caption. Its row shows its problems, in the element `problemsId`. */
export function Cell(props: { k: string; label: string; count?: boolean; problemsId: string }): ReactNode {
  const { k, label, count, problemsId } = props;
  const bound = useBound(k);
  // The server reports text in the place of a nested number for all sections at once, so none is sent.
  const setCount = (text: string) => /^\d{0,3}$/.test(text) && bound.set(text ? Number(text) : undefined);
  return (
    <DraftInput
      name={k}
      className={count ? 'count' : undefined}
      inputMode={count ? 'numeric' : 'text'}
      placeholder={count ? undefined : label}
      aria-label={label}
      aria-invalid={bound.all.length > 0}
      aria-describedby={problemsId}
      value={textOf(bound.value)}
      change={count ? setCount : bound.set}
    />
  );
}

export function Tag({ of }: { of: 'new' | 'edited' | 'draft' | 'waiting' | undefined }): ReactNode {
  const t = useText();
  return of && <span className="form-tag">{t(`forms.tag.${of}`)}</span>;
}

export interface RowActions {
  /** The move in a direction; undefined at the end of the form. */
  move: (step: Direction) => (() => void) | undefined;
  remove: () => void;
}

export function RowButtons({ about, move, remove }: RowActions & { about: string }): ReactNode {
  const t = useText();
  return (
    <div className="row-buttons">
      {(['ArrowUp', 'ArrowDown'] as const).map((key) => {
        const [up, run] = [key === 'ArrowUp', move(key === 'ArrowUp' ? -1 : 1)];
        const label = t(up ? 'settings.moveUp' : 'settings.moveDown');
        return (
          <button
            key={key}
            type="button"
            name={key}
            className="bare"
            aria-label={`${label}: ${about}`}
            title={`${label} (Alt ${up ? '↑' : '↓'})`}
            disabled={!run}
            onClick={run}
          >
            {up ? '↑' : '↓'}
          </button>
        );
      })}
      <Cross label={about} onClick={remove} />
    </div>
  );
}

function moveByKey(event: KeyboardEvent): void {
  // In a select these keys open the list.
  if (!event.altKey || !/^Arrow(Up|Down)$/.test(event.key) || event.target instanceof HTMLSelectElement) return;
  const button = document.activeElement?.closest('[data-part]')?.querySelector<HTMLElement>(`[name=${event.key}]`);
  if (button) event.preventDefault();
  button?.click();
}

/** Alt+↑ and Alt+↓ move the row that has the focus. */
export function useMoveKeys(): void {
  useEffect(() => {
    document.addEventListener('keydown', moveByKey);
    return () => document.removeEventListener('keydown', moveByKey);
  }, []);
}
