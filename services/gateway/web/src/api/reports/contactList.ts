/** The list of contacts: its rows, and their customers and costs from other services. */

import { infiniteQueryOptions, queryOptions } from '@tanstack/react-query';

import { api, body } from '../client';
import { requestLimiter } from '../limiter';
import { notInstalled, passing } from '../problem';
import type { Contact } from '../queries';
import { firstPage, nextPage, remaining, type Cursor, type ReadPage } from './mergedContacts';
import type { ContactFilter } from './reporting';

const AGAIN_MS = 5000;
/** A closed list keeps no names: a customer may be erased before it opens again. */
const CACHING = { staleTime: 60_000, gcTime: 0 };

// A slow service holds up only its own requests.
const [limitRows, limitSubjects, limitCosts] = [requestLimiter(), requestLimiter(2), requestLimiter(2)];

export const contactsQuery = (companies: string[], filter: ContactFilter) =>
  infiniteQueryOptions({
    queryKey: ['contacts', companies, filter],
    queryFn: ({ signal, pageParam }) => {
      const read: ReadPage<Contact> = (company_id, pageSize, pageToken) => {
        const params = { path: { company_id }, query: { ...filter, pageSize, pageToken } };
        return limitRows(signal, () => body(api.GET('/v1/companies/{company_id}/contacts', { params, signal })));
      };
      return pageParam ? nextPage(pageParam, read) : firstPage(companies, read);
    },
    initialPageParam: null as Cursor<Contact>[] | null,
    getNextPageParam: (page) => remaining(page),
  });

const again = (error: unknown, lacking = false) =>
  (error ? passing(error) && !notInstalled(error) : lacking) && AGAIN_MS;

export const subjectsQuery = (company_id: string, contactIds: string[]) =>
  queryOptions({
    queryKey: ['contact-subjects', company_id, contactIds],
    queryFn: ({ signal }) => {
      const request = { params: { path: { company_id }, query: { contactIds } }, signal };
      return limitSubjects(signal, () => body(api.GET('/v1/companies/{company_id}/contact-subjects', request)));
    },
    refetchInterval: ({ state }) => again(state.error, state.data?.incomplete),
    ...CACHING,
  });

export const costsQuery = (company_id: string, contactIds: string[]) =>
  queryOptions({
    queryKey: ['contact-costs', company_id, contactIds],
    queryFn: ({ signal }) => {
      const request = { params: { path: { company_id }, query: { contactIds } }, signal };
      return limitCosts(signal, () => body(api.GET('/v1/companies/{company_id}/contact-costs', request)));
    },
    refetchInterval: ({ state }) => again(state.error, state.data?.incomplete || state.data?.pending),
    ...CACHING,
  });
