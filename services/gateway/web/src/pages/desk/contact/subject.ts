import type { Contact } from '../../../api/queries';

/** The reference that the desk gives a call or a callback, so that a repeated request makes one: an id or a number, and a time. */
const DESK_REFERENCE = / \d{13}$/;

/** What a contact is about: its subject, or else its reference in another system. */
export function subjectOf({ subject, reference }: NonNullable<Contact['about']>): string {
  return subject || (DESK_REFERENCE.test(reference) ? '' : reference);
}
