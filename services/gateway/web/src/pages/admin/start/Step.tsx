/** A row of the checklist, and the parts that the steps share. */

import { useMutation } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import type { FormEvent, ReactNode } from 'react';

import { useText } from '../../../i18n/text';
import { Failed } from '../../../parts/Why';
import { useSetup } from '../changes/context';
import { add, textOf, type Fields, type Kind } from '../changes/edits';
import { SECTIONS } from '../changes/words';
import { STEPS, type Inventory, type StepName, type StepState } from './checklist';

/** The definitions include the pending changes. */
export type StepProps = Inventory & { state: StepState };

export function Step(props: { name: StepName; state: StepState; current: boolean; children: ReactNode }): ReactNode {
  const t = useText();
  const { name, state, current, children } = props;
  return (
    <li aria-labelledby={`step-${name}`} aria-current={current ? 'step' : undefined}>
      {state === 'done' ? (
        <svg viewBox="0 0 16 16" role="img" aria-label={t('start.done')}>
          <path d="M3 8.5l3.2 3.2L13 4.5" />
        </svg>
      ) : (
        <span>{STEPS.indexOf(name) + 1}</span>
      )}
      <h2 id={`step-${name}`}>
        {t(`start.${name}`)} {state === 'pending' && <span className="pending">{t('start.pending')}</span>}
      </h2>
      {children}
    </li>
  );
}

export function SectionLink(props: { kind: Kind; id?: string; className?: string; children: ReactNode }): ReactNode {
  const { kind, id, ...rest } = props;
  return <Link to="/setup/$section" params={{ section: SECTIONS[kind] }} search={{ id }} {...rest} />;
}

interface FormProps {
  button: string;
  /** Gets a reader of the fields, and may throw a `Refusal`. */
  act: (text: (field: string) => string) => void;
  children: ReactNode;
}

/** A step's few fields in one row. */
export function StepForm({ button, act, children }: FormProps): ReactNode {
  const acting = useMutation({
    mutationFn: async (form: FormData) => act((field) => String(form.get(field) ?? '').trim()),
  });
  const submit = (event: FormEvent<HTMLFormElement>) => {
    event.preventDefault();
    acting.mutate(new FormData(event.currentTarget));
  };
  return (
    <form onSubmit={submit}>
      {children}
      <button type="submit">{button}</button>
      <Failed of={acting} />
    </form>
  );
}

export function StepField({
  label,
  ...input
}: {
  label: string;
  name: string;
  defaultValue?: string;
  placeholder?: string;
}): ReactNode {
  return (
    <label className="entry">
      <span className="small quiet">{label}</span>
      <input key={input.defaultValue} required pattern=".*\S.*" maxLength={100} autoComplete="off" {...input} />
    </label>
  );
}

/** Adds a definition to the change set. */
export function useAdd(): (kind: Kind, fields: Fields, clientId?: string) => void {
  const { change } = useSetup();
  return (kind, fields, clientId) => {
    const key = textOf(fields.id) + (kind === 'contract' ? '/1' : '');
    change((edits) => add(edits, { kind, key }, fields, clientId));
  };
}
