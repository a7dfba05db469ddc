/** How a script reads. The defaults are those of crates/document/src/schema/script.rs. */

import type { MessageId } from '../../i18n/languages';
import { partsOf, textOf, type Fields } from '../../report/changes/json';
import type { Key, Place, Shape, Wording } from '../../report/changes/shape';

const FIELD_KINDS = /^(text|long_text|integer|number|yes_no|choice|multiple_choice|date|phone|email)$/;
const PLACEHOLDER = /\{\{\s*([^{}]*?)\s*\}\}/g;

const pagesIn = (place: Place): Fields[] => partsOf(place.find((it) => it.pages)?.pages);

const fieldIn = (place: Place, name: string): Fields | undefined =>
  pagesIn(place)
    .flatMap((it) => partsOf(it.fields))
    .find((it) => it.name === name);

export function scriptShape({ t, name, label }: Wording): Shape {
  /** Says what an agent will see in the place of each placeholder. One that the script cannot have stays as it is typed. */
  const filled = (text: string, place: Place) =>
    text.replaceAll(PLACEHOLDER, (whole, inner: string) => {
      if (inner.startsWith('lead.')) return t('approvals.placeholder', { kind: 'lead', name: inner.slice(5) });
      if (/^(agent|company|caller)$/.test(inner)) return t('approvals.placeholder', { kind: inner, name: '' });
      const field = fieldIn(place, inner);
      const question = textOf(field?.label).replaceAll(PLACEHOLDER, '…') || inner;
      return field ? t('approvals.placeholder', { kind: 'field', name: question }) : whole;
    });
  const pageTitle = (to: string, place: Place) => {
    if (to === 'end') return t('script.edit.end');
    const at = pagesIn(place).findIndex((it) => it.name === to);
    return at < 0 ? to : filled(textOf(pagesIn(place)[at]?.title), place) || `${t('approvals.page')} ${at + 1}`;
  };
  const following = (place: Place) => {
    if (partsOf(place[0]?.branches).length > 0) return t('script.edit.noDefault');
    return t(place[0] === pagesIn(place).at(-1) ? 'script.edit.end' : 'script.edit.following');
  };
  const answer = (it: string, place: Place) =>
    fieldIn(place, textOf(place[0]?.field))?.kind === 'yes_no' && (it === 'yes' || it === 'no')
      ? t(`script.${it}`)
      : it;
  const text: Key = { label: label('text'), text: 'markdown', show: filled };
  const bounds = { at_least: { label: t('script.edit.atLeast') }, at_most: { label: t('script.edit.atMost') } };
  const field: Shape = {
    identity: 'name',
    title: 'label',
    keys: {
      label: { label: t('script.edit.label'), text: 'plain', show: filled, fallback: ([it]) => it?.name },
      name: { label: t('approvals.exportName'), technical: true },
      kind: {
        label: t('script.edit.kind'),
        fallback: 'text',
        show: (it) => (FIELD_KINDS.test(it) ? t(`script.kind.${it}` as MessageId) : it),
      },
      required: { label: t('script.edit.required'), fallback: false },
      options: { label: t('script.edit.options') },
      ...bounds,
      initial: { label: t('script.edit.initial'), text: 'plain', show: filled },
    },
  };
  const branch: Shape = {
    unfolded: true,
    keys: {
      field: {
        label: t('script.edit.field'),
        show: (it, place) => filled(textOf(fieldIn(place, it)?.label), place) || it,
      },
      is: {
        label: t('script.edit.is'),
        show: answer,
        none: ([it]) => (textOf(it?.at_least) || textOf(it?.at_most) ? '' : t('script.edit.anyAnswer')),
      },
      ...bounds,
      to: { label: t('approvals.nextPage'), show: pageTitle },
    },
  };
  const page: Shape = {
    identity: 'name',
    title: 'title',
    keys: {
      name: { label: '', replaced: t('changes.replaced') },
      title: { label: label('title'), text: 'plain', show: filled },
      text,
      fields: { label: t('approvals.field'), part: field },
      branches: { label: t('approvals.branch'), part: branch },
      next: { label: t('approvals.otherwise'), show: pageTitle, none: following },
    },
  };
  const script: Shape = {
    title: 'title',
    keys: {
      id: { label: '', replaced: t('changes.replaced') },
      title: { label: label('name'), text: 'plain' },
      queues: { label: t('changes.queues'), none: t('approvals.all'), show: name },
      text,
      pages: { label: t('approvals.page'), part: page },
    },
  };
  return { keys: { script: { label: t('setup.kind.script'), part: script } } };
}
