import { matcher, searchKey } from '../../format/text';
import { useText } from '../../i18n/text';
import { useClient } from '../client';
import { may, useSession } from '../session';
import { addressOf, placesOf } from './places';
import { useSetupIndex, type SearchResult } from './setupIndex';
import { usePlace } from './usePlace';

const RESULT_COUNT_MAX = 20;
const CONTACT_ID = /^ctc_[\w-]+$/;
const PHONE_NUMBER = /^[+(]*\d[\d\s()-]*$/;

/** Finds contacts by number or id, pages by name, and in the set-up its items. `scope` says which of these apply. */
export function useResults(text: string): { scope: string; results: SearchResult[] } {
  const t = useText();
  const [who, client, setup] = [useSession(), useClient(), useSetupIndex()];
  const { groups, linkTo } = usePlace();
  const contacts = may(who, 'contacts');
  const numbers = contacts && !who.callersMasked;
  const scope = setup ? 'setup' : numbers ? 'numbers' : contacts ? 'ids' : 'pages';
  const results: SearchResult[] = [];
  if (!searchKey(text).trim()) return { scope, results };
  if (contacts && CONTACT_ID.test(text)) {
    results.push({ title: text, detail: t('find.contact'), address: addressOf(`/$company/calls/${text}`, client) });
  } else if (numbers && PHONE_NUMBER.test(text)) {
    const address = addressOf('/$company/calls', client, { caller: text });
    results.push({ title: text, detail: t('find.number'), address });
  }
  const matches = matcher(text);
  const pages = placesOf(groups)
    .map(({ group, page }) => ({ title: t(page.name), detail: group.flat ? '' : t(group.name), address: linkTo(page) }))
    .filter((it) => matches(`${it.title} ${it.detail}`))
    .toSorted((one, other) => Number(matches(other.title)) - Number(matches(one.title)));
  return { scope, results: results.concat(pages, setup?.find(matches) ?? []).slice(0, RESULT_COUNT_MAX) };
}
