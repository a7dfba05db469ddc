/** A list's filter and order: in words, and as the form has them. */

import type { LeadCondition, ListSupply } from '../../../api/campaigns/steering';
import type { useText } from '../../../i18n/text';

const NAMED_VALUE_COUNT_MAX = 4;

/** A condition while it is edited. `text` has one value a line, and `empty` stands for the empty cell. */
export interface ConditionDraft extends Omit<LeadCondition, 'values'> {
  key: number;
  text: string;
  empty: boolean;
}

export const isBound = ({ comparison }: ConditionDraft): boolean => comparison.startsWith('COMPARISON_AT_');
export const isEquality = ({ comparison }: ConditionDraft): boolean => comparison.startsWith('COMPARISON_IS');

export function draftOf({ values, ...rest }: LeadCondition, key: number): ConditionDraft {
  return { ...rest, key, text: values.filter(Boolean).join('\n'), empty: values.includes('') };
}

export function conditionOf(draft: ConditionDraft): LeadCondition {
  const values = draft.text.split('\n').flatMap((it) => it.trim() || []);
  if (draft.empty && isEquality(draft)) values.push('');
  return { column: draft.column, comparison: draft.comparison, values };
}

/** As “Tariff is Plus or Max, last row first”. */
export function selectionText(of: ListSupply['selection'], t: ReturnType<typeof useText>, locale: string): string {
  const { conditions = [], orderColumn = '', descending = false } = of ?? {};
  const either = new Intl.ListFormat(locale, { type: 'disjunction' });
  const filter = conditions
    .map(({ column, comparison, values }) => {
      const named = values.slice(0, NAMED_VALUE_COUNT_MAX).map((it) => it || t('campaign.filter.empty'));
      if (values.length > named.length) named.push(t('campaign.filter.more', { count: values.length - named.length }));
      return `${column} ${t('campaign.filter.comparison', { comparison })} ${either.format(named)}`;
    })
    .join('; ');
  if (filter && !orderColumn && !descending) return filter;
  const order = t(orderColumn ? 'campaign.filter.byColumn' : 'campaign.filter.byRow', {
    column: orderColumn,
    descending,
  });
  return `${filter || t('campaign.filter.all')}, ${order}`;
}
