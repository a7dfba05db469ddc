import { useQuery } from '@tanstack/react-query';

import { namesQuery, useNamed, useNames } from '../../api/names';
import { wordsOf } from '../../format/ids';
import type { Option } from '../admin/fields/Fields';

/** The queues, teams or calendars that settings can name: those of one company, or else all. */
export function useOptions(prefix: 'que' | 'tem' | 'cal', company = ''): Option[] {
  const name = useNames(company);
  const present = useNamed(company, prefix).filter((it) => !it.removed);
  // Two clients may each have a queue "Support".
  const ambiguous = (text: string) => present.filter((it) => it.name === text).length > 1;
  return present.map((it) => [
    it.id,
    ambiguous(it.name) && it.companyId ? `${it.name}, ${name(it.companyId)}` : it.name || wordsOf(it.id),
  ]);
}

/** The wrap-up codes of all companies. A code that several have is one option, with each of its meanings. */
export function useWrapUpCodes(): Option[] {
  const codes = useQuery(namesQuery()).data?.wrapUpCodes.filter((it) => !it.removed) ?? [];
  const meanings = (code: string) => new Set(codes.filter((it) => it.code === code).map((it) => it.meaning || code));
  return [...new Set(codes.map((it) => it.code))].map((code) => [code, [...meanings(code)].join(' / ')]);
}
