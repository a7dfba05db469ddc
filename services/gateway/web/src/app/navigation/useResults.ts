import { matcher, searchKey } from '../../format/text';
import { useText } from '../../i18n/text';
import { useClient } from '../client';
import { may, useSession } from '../session';
import { addressOf, placesOf } from './places';
import type { SearchResult } from './setupIndex';
import { usePlace } from './usePlace';

export const CONTACT_ID = /^ctc_[\w-]+$/;

/** Whether a text is a number or a part of one. E.164 allows 15 digits. */
export const isPhoneNumber = (text: string): boolean => /^[+(]*(\d[\s()-]*){1,15}$/.test(text);

/** The results that need no request: pages by name, and the page of a contact id or a number. */
export function usePageResults(text: string): SearchResult[] {
  const t = useText();
  const [who, client] = [useSession(), useClient()];
  const { groups, linkTo } = usePlace();
  const contacts = may(who, 'contacts');
  const numbers = contacts && !who.callersMasked;
  const results: SearchResult[] = [];
  if (!searchKey(text).trim()) return results;
  if (contacts && CONTACT_ID.test(text)) {
    results.push({
      id: 'pages-contact',
      title: text,
      detail: t('find.contact'),
      address: addressOf(`/$company/calls/${text}`, client),
    });
  } else if (numbers && isPhoneNumber(text)) {
    const address = addressOf('/$company/calls', client, { caller: text });
    results.push({ id: 'pages-number', title: text, detail: t('find.number'), address });
  }
  const matches = matcher(text);
  const pages = placesOf(groups)
    .map(({ group, page }) => ({
      id: `pages-${page.to}`,
      title: t(page.name),
      detail: group.flat ? '' : t(group.name),
      address: linkTo(page),
    }))
    .filter((it) => matches(`${it.title} ${it.detail}`))
    .toSorted((one, other) => Number(matches(other.title)) - Number(matches(one.title)));
  return results.concat(pages);
}
