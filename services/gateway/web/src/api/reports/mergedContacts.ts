/** Merges the pages of several clients' contacts into pages of one list, newest first. */

export const PAGE_SIZE = 100;
const FIRST_SIZE_MIN = 20;
/** A team's supervisor gets short and empty pages, so a merged page may end early. */
const REFILL_COUNT_MAX = 5;

interface Arrival {
  arrivedAtMs: string;
}

export type ReadPage<T> = (
  company: string,
  pageSize: number,
  pageToken: string,
) => Promise<{ contacts: T[]; nextPageToken: string; totalCount: string }>;

/** How far one client's list has been read. */
export interface Cursor<T> {
  company: string;
  /** Read, but on no page yet. */
  contacts: T[];
  nextPageToken: string;
  /** These two are as of the first page. */
  total: number;
  newestAtMs: number;
}

export interface MergedPage<T> {
  contacts: T[];
  cursors: Cursor<T>[];
  /** On the first page: the clients that the whole list lacks. */
  failed?: { company: string; error: unknown }[];
}

const headOf = ({ contacts }: { contacts: Arrival[] }) => Number(contacts[0]?.arrivedAtMs ?? 0);

export async function firstPage<T extends Arrival>(companies: string[], read: ReadPage<T>): Promise<MergedPage<T>> {
  const size = Math.max(FIRST_SIZE_MIN, Math.ceil(PAGE_SIZE / companies.length));
  const answers = await Promise.all(
    companies.map((company) =>
      read(company, size, '').then(
        (page): Cursor<T> => ({ ...page, company, total: Number(page.totalCount), newestAtMs: headOf(page) }),
        (error: unknown) => ({ company, error }),
      ),
    ),
  );
  const [cursors, failed] = [answers.filter((it) => 'total' in it), answers.filter((it) => 'error' in it)];
  if (cursors.length === 0 && failed[0]) throw failed[0].error;
  return { ...(await nextPage(cursors, read)), failed };
}

/** Fails as a whole and leaves `from` unchanged, so that a retry skips nothing. */
export async function nextPage<T extends Arrival>(from: Cursor<T>[], read: ReadPage<T>): Promise<MergedPage<T>> {
  const cursors = from.map((it) => ({ ...it, contacts: [...it.contacts] }));
  const contacts: T[] = [];
  for (let refills = 0; contacts.length < PAGE_SIZE;) {
    // Its next page may begin with the newest contact of all.
    const drained = cursors.find((it) => it.contacts.length === 0 && it.nextPageToken);
    if (drained) {
      if (refills++ === REFILL_COUNT_MAX) break;
      Object.assign(drained, await read(drained.company, PAGE_SIZE, drained.nextPageToken));
      continue;
    }
    const newest = cursors.toSorted((one, other) => headOf(other) - headOf(one))[0]?.contacts.shift();
    if (!newest) break;
    contacts.push(newest);
  }
  return { contacts, cursors };
}

export const remaining = <T>({ cursors }: MergedPage<T>): Cursor<T>[] | undefined =>
  cursors.some((it) => it.contacts.length > 0 || it.nextPageToken) ? cursors : undefined;
