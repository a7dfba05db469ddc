/** The pages of a script. */

import type { ReactNode } from 'react';

import { Text, useText } from '../../../i18n/text';
import { partsOf, textOf, textsOf, unused, type Fields } from '../changes/edits';
import { LongText, SelectField, TextField, TickField, type FieldProps, type Option } from '../fields/Fields';
import { Rows } from '../fields/Groups';
import { useBound } from '../fields/scope';

const KINDS = [
  'text',
  'long_text',
  'integer',
  'number',
  'yes_no',
  'choice',
  'multiple_choice',
  'date',
  'phone',
  'email',
] as const;
const PLACEHOLDERS = '{{agent}}, {{company}}, {{caller}}, {{lead.city}}, {{FIELD}}';

const numeric = (field: Fields | undefined) => field?.kind === 'integer' || field?.kind === 'number';
const names = (of: Fields[]) => of.map((it): Option => [textOf(it.name), textOf(it.name)]);
const newName = (stem: string, of: Fields[]) =>
  unused(stem, (name) => of.some((it) => it.name === name.replaceAll('-', '_'))).replaceAll('-', '_');
const readList = (text: string) =>
  text
    .split(';')
    .map((it) => it.trim())
    .filter(Boolean);

export function ScriptPages(): ReactNode {
  const t = useText();
  const pages = partsOf(useBound('pages').value);
  const fields = pages.flatMap((it) => partsOf(it.fields));
  const targets: Option[] = [...names(pages), ['end', t('script.edit.end')]];
  return (
    <Rows
      k="pages"
      note={<Text id="script.edit.placeholders" values={{ examples: <code>{PLACEHOLDERS}</code> }} />}
      add={t('script.edit.addPage')}
      blank={{ name: newName('page', pages) }}
    >
      {(page) => (
        <>
          <TextField k="name" required />
          <TextField k="title" />
          <LongText k="text" rows={3} />
          <Rows
            k="fields"
            title={t('script.edit.fields')}
            add={t('script.edit.addField')}
            blank={{ name: newName('answer', fields) }}
          >
            {(field) => <Field of={field} />}
          </Rows>
          <Rows
            k="branches"
            title={t('script.edit.branches')}
            add={t('script.edit.addBranch')}
            blank={{ field: textOf(partsOf(page.fields)[0]?.name), to: 'end' }}
          >
            {(branch) => (
              <>
                <SelectField k="field" label={t('script.edit.field')} options={names(fields)} />
                <ListField k="is" label={t('script.edit.is')} placeholder={t('script.edit.anyAnswer')} />
                <Bounds of={branch} shown={numeric(fields.find((it) => it.name === branch.field))} />
                <SelectField k="to" options={targets} />
              </>
            )}
          </Rows>
          <SelectField
            k="next"
            label={t('script.edit.next')}
            options={[['', t(page.branches ? 'script.edit.noDefault' : 'script.edit.following')], ...targets]}
          />
        </>
      )}
    </Rows>
  );
}

function Field({ of }: { of: Fields }): ReactNode {
  const t = useText();
  const kinds = KINDS.map((it): Option => [it === 'text' ? '' : it, t(`script.kind.${it}`)]);
  return (
    <>
      <TextField k="name" required />
      <TextField k="label" label={t('script.edit.label')} />
      <SelectField k="kind" label={t('script.edit.kind')} options={kinds} />
      <TextField k="initial" label={t('script.edit.initial')} />
      {(of.options || textOf(of.kind).endsWith('choice')) && (
        <ListField k="options" label={t('script.edit.options')} wide />
      )}
      <Bounds of={of} shown={numeric(of)} />
      <TickField k="required" label={t('script.edit.required')} />
    </>
  );
}

function Bounds({ of, shown }: { of: Fields; shown: boolean }): ReactNode {
  const t = useText();
  if (!shown && !of.at_least && !of.at_most) return null;
  return (
    <>
      <TextField k="at_least" label={t('script.edit.atLeast')} inputMode="decimal" />
      <TextField k="at_most" label={t('script.edit.atMost')} inputMode="decimal" />
    </>
  );
}

/** Texts that may have commas. */
function ListField(props: FieldProps & { placeholder?: string }): ReactNode {
  const t = useText();
  return (
    <TextField {...props} hint={t('script.edit.semicolons')} show={(it) => textsOf(it).join('; ')} read={readList} />
  );
}
