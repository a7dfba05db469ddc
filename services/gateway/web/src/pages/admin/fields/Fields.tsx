/** The plain fields of forms. Each edits the key `k` of the document, and has that key's label unless it is given another. */

import './fields.css';

import { useId, useMemo, useState, type InputHTMLAttributes, type ReactNode } from 'react';

import { zoneChoices } from '../../../format/time';
import { useFormats, useText } from '../../../i18n/text';
import { Options, type Option } from '../../../parts/Options';
import { useSetup } from '../changes/context';
import { Reason } from '../changes/Differences';
import { textOf, textsOf, titleOf, type Item, type Json, type Kind } from '../changes/edits';
import { useWords } from '../changes/words';
import { useBound, usePlace, type Bound } from './scope';
import { msOfSpan, spanOf } from './spans';

export { Options, type Option };

export interface FieldProps {
  k: string;
  label?: string;
  /** Stands beside the label while the field is not edited. */
  hint?: ReactNode;
  wide?: boolean;
}

interface Control {
  id: string;
  'aria-invalid': boolean;
  'aria-describedby': string;
}

export function Problems({ of, id }: { of: string[]; id?: string }): ReactNode {
  return (
    <div id={id} className="problems">
      {[...new Set(of)].map((it) => (
        <p key={it} className="small missed">
          <Reason of={it} />
        </p>
      ))}
    </div>
  );
}

/** The label, the former value and the problems around a control. */
export function Labelled(
  props: FieldProps & { bound: Bound; action?: ReactNode; children: (control: Control) => ReactNode },
): ReactNode {
  const { k, label, hint, wide, bound, action, children } = props;
  const t = useText();
  const words = useWords();
  const id = useId();
  const short = bound.edited && bound.saved !== undefined && typeof bound.saved !== 'object' && k !== 'text';
  return (
    <div className={`entry ${wide ? 'whole' : ''} ${bound.edited ? 'edited' : ''}`}>
      <div className="caption small quiet">
        <label htmlFor={id}>{label ?? words.label(k)}</label>
        <span className="cut">{short ? t('setup.was', { value: words.value(k, bound.saved) }) : hint}</span>
        {action}
      </div>
      {children({ id, 'aria-invalid': bound.all.length > 0, 'aria-describedby': `${id}-problems` })}
      <Problems of={bound.all} id={`${id}-problems`} />
    </div>
  );
}

type InputProps = Omit<InputHTMLAttributes<HTMLInputElement>, 'value' | 'onChange'>;

/** An input that shows what is typed while it has the focus, although the stored form differs: `1.` on the way to `1.5`. */
export function DraftInput({
  value,
  change,
  ...rest
}: InputProps & { value: string; change: (text: string) => void }): ReactNode {
  const [draft, setDraft] = useState<string | null>(null);
  return (
    <input
      autoComplete="off"
      {...rest}
      value={draft ?? value}
      onChange={({ target }) => {
        setDraft(target === document.activeElement ? target.value : null);
        change(target.value.trim());
      }}
      onBlur={() => setDraft(null)}
    />
  );
}

interface TypedProps extends FieldProps, Pick<InputProps, 'type' | 'placeholder' | 'inputMode'> {
  unit?: string;
  suggestions?: string[];
  show?: (value: Json | undefined) => string;
  read?: (text: string) => Json | undefined;
  /** Whether an empty field is an empty text, which the server then refuses at this field. */
  required?: boolean;
}

export function TextField(props: TypedProps): ReactNode {
  const { unit, suggestions, show = textOf, read = (it) => it, required, type, placeholder, inputMode } = props;
  const bound = useBound(props.k);
  const change = (text: string) => bound.set(text ? read(text) : required ? '' : undefined);
  return (
    <Labelled {...props} bound={bound}>
      {(control) => (
        <div className="with-unit">
          <DraftInput
            {...control}
            {...{ type, placeholder, inputMode, change }}
            value={show(bound.value)}
            list={suggestions && `${control.id}-list`}
            autoComplete={type === 'password' ? 'new-password' : 'off'}
          />
          {unit && <span className="quiet">{unit}</span>}
          {suggestions && (
            <datalist id={`${control.id}-list`}>
              {suggestions.map((it) => (
                <option key={it} value={it} />
              ))}
            </datalist>
          )}
        </div>
      )}
    </Labelled>
  );
}

export function LongText({ rows = 16, ...props }: FieldProps & { rows?: number }): ReactNode {
  const bound = useBound(props.k);
  return (
    <Labelled {...props} wide bound={bound}>
      {(control) => (
        <textarea
          {...control}
          rows={rows}
          value={textOf(bound.value)}
          onChange={({ target }) => bound.set(target.value)}
        />
      )}
    </Labelled>
  );
}

/** The default shows while the field is empty. */
type NumberProps = FieldProps & Pick<TypedProps, 'required'> & { fallback?: number };

const readCount = (text: string) => (/^-?\d+$/.test(text) ? Number(text) : text);

/** A whole number. */
export function CountField({ fallback, ...props }: NumberProps & { unit?: string }): ReactNode {
  return <TextField {...props} read={readCount} inputMode="numeric" placeholder={fallback?.toString()} />;
}

const UNITS = {
  seconds: [1000, 'setup.unit.seconds'],
  minutes: [60_000, 'setup.unit.minutes'],
  hours: [3_600_000, 'setup.unit.hours'],
  days: [86_400_000, 'setup.unit.days'],
} as const;

/** A span of time, typed as a number of one unit. */
export function SpanField({
  unit = 'seconds',
  fallback,
  ...props
}: NumberProps & { unit?: keyof typeof UNITS }): ReactNode {
  const t = useText();
  const { mark } = useFormats();
  const [width, name] = UNITS[unit];
  const show = (value: Json | undefined) => {
    const ms = msOfSpan(textOf(value));
    return ms === undefined ? textOf(value) : String(Number((ms / width).toFixed(3))).replace('.', mark);
  };
  const read = (text: string) => {
    const number = text.replace(mark, '.');
    return /^\d+\.?\d*$/.test(number) ? spanOf(Number(number) * width) : text;
  };
  return (
    <TextField {...props} {...{ show, read }} unit={t(name)} inputMode="decimal" placeholder={fallback?.toString()} />
  );
}

export function PercentField({ fallback, ...props }: NumberProps): ReactNode {
  const { mark } = useFormats();
  const show = (value: Json | undefined) => textOf(value).replace(/ ?%$/, '').replace('.', mark);
  const read = (text: string) => `${text.replace(/ ?%$/, '').replace(mark, '.').replace(/\.$/, '')} %`;
  return <TextField {...props} {...{ show, read }} unit="%" inputMode="decimal" placeholder={fallback?.toString()} />;
}

export const readTexts = (text: string) =>
  text
    .split(',')
    .map((it) => it.trim())
    .filter(Boolean);

/** Texts with commas between them. */
export function TextsField(props: FieldProps & { placeholder?: string }): ReactNode {
  return <TextField {...props} show={(value) => textsOf(value).join(', ')} read={readTexts} />;
}

export function ZoneField(props: FieldProps): ReactNode {
  const { locale } = useFormats();
  const zones = useMemo(() => zoneChoices(locale), [locale]);
  return <SelectField {...props} options={[['', '–'], ...zones]} />;
}

/** One of some values; the empty one leaves the key out. */
export function SelectField({
  options,
  action,
  ...props
}: FieldProps & { options: Option[]; action?: ReactNode }): ReactNode {
  const bound = useBound(props.k);
  const words = useWords();
  const value = textOf(bound.value);
  const all = options.some(([it]) => it === value)
    ? options
    : [[value, words.value(props.k, value)] as const, ...options];
  return (
    <Labelled {...props} bound={bound} action={action}>
      {(control) => (
        <select {...control} value={value} onChange={({ target }) => bound.set(target.value || undefined)}>
          <Options of={all} />
        </select>
      )}
    </Labelled>
  );
}

/** One of the document's words. Unless `required`, the first is the default. */
export function WordField({ of, required, ...props }: FieldProps & { of: string; required?: boolean }): ReactNode {
  const { option } = useWords();
  return (
    <SelectField {...props} options={of.split(' ').map((it, at) => [at === 0 && !required ? '' : it, option(it)])} />
  );
}

export const optionsOf = (items: Item[]): Option[] =>
  items.filter((it) => it.change !== 'removed').map((it) => [it.key, titleOf(it)]);

/** The definitions of a kind that the present one may name: those of its own client. */
export function useChoices(kind: Kind): Item[] {
  const { item } = usePlace();
  const company = item.kind === 'company' ? item.key : item.companyId;
  return useSetup()
    .items(kind)
    .filter((it) => !it.companyId || it.companyId === company);
}

/** The queues to which this definition can send a contact: those of its own channel, which is voice unless it names one. */
export function useTargetQueues(): Item[] {
  const { channel = 'voice' } = usePlace().item.value;
  return useChoices('queue').filter((it) => (it.value.channel ?? 'voice') === channel);
}

/** Another definition. `none` is the text of the choice that names none. */
export function ReferenceField({
  to,
  none,
  ...props
}: FieldProps & { to: Kind; none?: string; action?: ReactNode }): ReactNode {
  const [all, queues] = [useChoices(to), useTargetQueues()];
  const options = optionsOf(to === 'queue' ? queues : all);
  return <SelectField {...props} options={none ? [['', none], ...options] : options} />;
}

/** A key that is either left out or has the value `on`. */
export function TickField({ k, label, on = true }: FieldProps & { on?: Json }): ReactNode {
  const bound = useBound(k);
  const words = useWords();
  return (
    <div className={bound.edited ? 'edited' : ''}>
      <label className="tick">
        <input
          type="checkbox"
          checked={bound.value !== undefined}
          onChange={({ target }) => bound.set(target.checked ? on : undefined)}
        />
        {label ?? words.label(k)}
      </label>
      <Problems of={bound.own} />
    </div>
  );
}
