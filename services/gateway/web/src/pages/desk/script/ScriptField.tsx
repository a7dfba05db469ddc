import { useId, type ReactNode } from 'react';

import type { components } from '../../../api/schema';
import type { MessageId } from '../../../i18n/languages';
import { useFormats, useText } from '../../../i18n/text';

type Field = components['schemas']['trunkline.directory.v1.ScriptField'];

/** A choice with more options is a list that drops down. */
const RADIO_COUNT_MAX = 8;
const SEPARATOR = '; ';

const TYPED: Partial<Record<Field['kind'], [object, MessageId]>> = {
  SCRIPT_FIELD_KIND_INTEGER: [{ inputMode: 'numeric' }, 'script.problem.integer'],
  SCRIPT_FIELD_KIND_NUMBER: [{ inputMode: 'decimal' }, 'script.problem.number'],
  SCRIPT_FIELD_KIND_DATE: [{ type: 'date' }, 'script.problem.date'],
  SCRIPT_FIELD_KIND_PHONE: [{ type: 'tel' }, 'script.problem.phone'],
  SCRIPT_FIELD_KIND_EMAIL: [{ inputMode: 'email' }, 'script.problem.email'],
};

/** An answer as it is read aloud. */
export function useAnswerText(): (of: Field, value: string) => string {
  const t = useText();
  const { calendarDay } = useFormats();
  return ({ kind }, value) => {
    if (kind === 'SCRIPT_FIELD_KIND_YES_NO' && (value === 'yes' || value === 'no')) return t(`script.${value}`);
    return kind === 'SCRIPT_FIELD_KIND_DATE' && !Number.isNaN(Date.parse(value)) ? calendarDay(value) : value;
  };
}

interface Props {
  of: Field;
  label: string;
  value: string;
  /** The code of the server's problem with it. */
  problem: string | undefined;
  change: (value: string) => void;
  leave: () => void;
}

/** One input of a script's form. */
export function ScriptField({ of, label, value, problem, change, leave }: Props): ReactNode {
  const t = useText();
  const id = useId();
  const answerText = useAnswerText();
  const [attributes, malformed] = TYPED[of.kind] ?? [{}, 'script.problem.other'];
  const range = [
    of.atLeast && t('script.problem.least', { bound: of.atLeast }),
    of.atMost && t('script.problem.most', { bound: of.atMost }),
  ];
  const reasons: Record<string, string> = {
    missing: t('script.problem.missing'),
    too_long: t('script.problem.tooLong'),
    out_of_range: range.join(' '),
  };
  const caption = (
    <>
      {label} {!of.required && <span className="small quiet">{t('script.optional')}</span>}
    </>
  );
  const why = problem && (
    <span id={`${id}-why`} className="small missed" role="alert">
      {reasons[problem] ?? t(malformed)}
    </span>
  );
  const className = `script-field ${problem ? 'invalid' : ''}`;
  const several = of.kind === 'SCRIPT_FIELD_KIND_MULTIPLE_CHOICE';
  const options = of.kind === 'SCRIPT_FIELD_KIND_YES_NO' ? ['yes', 'no'] : of.options;
  if (several || (options.length > 0 && options.length <= RADIO_COUNT_MAX)) {
    const chosen = value.split(SEPARATOR);
    const toggled = (option: string) => options.filter((it) => chosen.includes(it) !== (it === option)).join(SEPARATOR);
    return (
      <fieldset className={className}>
        <legend>{caption}</legend>
        <div className="codes">
          {options.map((it) => (
            <label key={it}>
              <input
                type={several ? 'checkbox' : 'radio'}
                name={id}
                checked={chosen.includes(it)}
                onBlur={leave}
                onChange={() => change(several ? toggled(it) : it)}
              />
              {answerText(of, it)}
            </label>
          ))}
        </div>
        {why}
      </fieldset>
    );
  }
  const control = {
    id,
    value,
    'aria-invalid': Boolean(problem),
    onBlur: leave,
    'aria-describedby': problem && `${id}-why`,
    onChange: ({ target }: { target: { value: string } }) => change(target.value),
  };
  return (
    <div className={className}>
      <label htmlFor={id}>{caption}</label>
      {options.length > 0 ? (
        <select {...control}>
          {['', ...options].map((it) => (
            <option key={it} value={it}>
              {it}
            </option>
          ))}
        </select>
      ) : of.kind === 'SCRIPT_FIELD_KIND_LONG_TEXT' ? (
        <textarea {...control} rows={3} maxLength={4000} />
      ) : (
        <input {...control} {...attributes} autoComplete="off" maxLength={500} />
      )}
      {why}
    </div>
  );
}
