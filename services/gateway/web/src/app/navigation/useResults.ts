import { matcher, searchKey } from '../../format/text';
import { useText } from '../../i18n/text';
import { useClient } from '../client';
import { may, useSession } from '../session';
import { addressOf, placesOf } from './places';
import type { SearchResult } from './setupIndex';
import { usePlace } from './usePlace';

export const CONTACT_ID = /^ctc_[\w-]+$/;
/** The list of a number's calls. It comes after the hits, because digits are as often an order's or a case's number. */
export const NUMBER_PAGE = 'pages-number';

/** Whether a text is a number or a part of one. E.164 allows 15 digits. Address books copy invisible marks with it. */
export const isPhoneNumber = (text: string): boolean => /^[+(\p{Cf}]*(\d[\s()./\p{Pd}\p{Cf}]*){1,15}$/u.test(text);

/** Calls are stored in international form and found by a part of it, so a whole number loses its dialling prefix. */
export const callerDigits = (text: string): string =>
  text.replaceAll(/\(0\)(?=.*\d)|\D/g, '').replace(/^(0{1,2}(?=\d{8})|8(?=\d{10}$))/, '');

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
    const address = addressOf('/$company/calls', client, { caller: callerDigits(text) });
    results.push({ id: NUMBER_PAGE, title: text, detail: t('find.number'), address });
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
