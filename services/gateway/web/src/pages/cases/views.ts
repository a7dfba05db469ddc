/** The lists of the page, by their names in its address. */

import type { CaseCount } from '../../api/desk/caseCounts';

const COUNTS = {
  CASE_OWNERSHIP_OWN: 'ownCount',
  CASE_OWNERSHIP_UNOWNED: 'unownedCount',
  CASE_OWNERSHIP_UNSPECIFIED: 'totalCount',
} as const;

const viewOf = <Name extends string>(name: Name, list: CaseCount['list'], ownership: keyof typeof COUNTS) => ({
  name,
  list,
  ownership,
});

const MINE = viewOf('mine', 'CASE_LIST_OPEN', 'CASE_OWNERSHIP_OWN');

export const OWN_VIEWS = [
  MINE,
  viewOf('waiting', 'CASE_LIST_WAITING', 'CASE_OWNERSHIP_OWN'),
  viewOf('snoozed', 'CASE_LIST_SNOOZED', 'CASE_OWNERSHIP_OWN'),
  viewOf('overdue', 'CASE_LIST_OVERDUE', 'CASE_OWNERSHIP_OWN'),
  viewOf('undelivered', 'CASE_LIST_UNDELIVERED', 'CASE_OWNERSHIP_OWN'),
  viewOf('solved', 'CASE_LIST_SOLVED', 'CASE_OWNERSHIP_OWN'),
];

export const SHARED_VIEWS = [
  viewOf('unowned', 'CASE_LIST_OPEN', 'CASE_OWNERSHIP_UNOWNED'),
  viewOf('all-open', 'CASE_LIST_OPEN', 'CASE_OWNERSHIP_UNSPECIFIED'),
  viewOf('all-waiting', 'CASE_LIST_WAITING', 'CASE_OWNERSHIP_UNSPECIFIED'),
  viewOf('all-snoozed', 'CASE_LIST_SNOOZED', 'CASE_OWNERSHIP_UNSPECIFIED'),
  viewOf('all-overdue', 'CASE_LIST_OVERDUE', 'CASE_OWNERSHIP_UNSPECIFIED'),
  viewOf('all-undelivered', 'CASE_LIST_UNDELIVERED', 'CASE_OWNERSHIP_UNSPECIFIED'),
  viewOf('all-solved', 'CASE_LIST_SOLVED', 'CASE_OWNERSHIP_UNSPECIFIED'),
  viewOf('filed', 'CASE_LIST_FILED', 'CASE_OWNERSHIP_UNSPECIFIED'),
  viewOf('spam', 'CASE_LIST_SPAM', 'CASE_OWNERSHIP_UNSPECIFIED'),
  viewOf('blocked', 'CASE_LIST_BLOCKED', 'CASE_OWNERSHIP_UNSPECIFIED'),
];

export type CaseView = (typeof OWN_VIEWS | typeof SHARED_VIEWS)[number];

export const caseView = (name: string | undefined): CaseView =>
  [...OWN_VIEWS, ...SHARED_VIEWS].find((it) => it.name === name) ?? MINE;

/** The length of a list at one client, or at all. */
export const countOf = (counts: CaseCount[], { list, ownership }: CaseView, client: string | undefined): number =>
  counts
    .filter((it) => it.list === list && (!client || it.companyId === client))
    .reduce((sum, it) => sum + it[COUNTS[ownership]], 0);

/** Fires `chosen` for each click on a list's link. That of the open list changes no address, and still ends a search. */
export const listLinks = new EventTarget();
