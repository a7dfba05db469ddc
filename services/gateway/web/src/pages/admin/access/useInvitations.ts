import { useMutation } from '@tanstack/react-query';
import { useRouter } from '@tanstack/react-router';
import { useEffect, useRef, useState } from 'react';

import type { Person } from '../../../api/admin/access';
import { createInvitation, sendInvitation } from '../../../api/admin/invitations';
import { useFormats, useText } from '../../../i18n/text';
import { csv, download } from '../lists/download';
import { inviteEach } from './inviteEach';

/** Mails invitations or saves them as a file. Both leave out the people whose e-mail has been sent. */
export function useInvitations(people: Pick<Person, 'login' | 'name'>[], portalAddress: string) {
  const t = useText();
  const { locale, date, time } = useFormats();
  const [sent, setSent] = useState<ReadonlySet<string>>(new Set());
  /** By login, the oldest first. */
  const [failures, setFailures] = useState<ReadonlyMap<string, unknown>>(new Map());
  const [linkCount, setLinkCount] = useState(0);
  const [stopping, setStopping] = useState(false);
  const links = useRef(new Map<string, string[]>());
  const controller = useRef<AbortController>(null);
  const unsent = people.filter((it) => !sent.has(it.login));
  const logins = unsent.map((it) => it.login);

  const report = (login: string, error?: unknown) =>
    setFailures((old) => {
      const next = new Map(old);
      next.delete(login);
      return error ? next.set(login, error) : next;
    });
  const send = async (login: string) => {
    await sendInvitation(login, locale.slice(0, 2));
    setSent((old) => new Set(old).add(login));
  };
  const mail = (signal: AbortSignal) => {
    // Failed ones come last, so that a mailbox that is always deferred does not hold up the others.
    return inviteEach([...logins.filter((it) => !failures.has(it)), ...failures.keys()], send, report, signal);
  };
  const save = async (signal: AbortSignal) => {
    const create = async (login: string) => {
      if (!links.current.has(login)) {
        const { path, expiresAtMs } = await createInvitation(login);
        links.current.set(login, [portalAddress + path, `${date(expiresAtMs)} ${time(expiresAtMs)}`]);
      }
      setLinkCount((old) => old + 1);
    };
    setLinkCount(0);
    await inviteEach(logins, create, report, signal);
    const rows = unsent.flatMap(({ name, login }) => {
      const link = links.current.get(login);
      return link ? [[name, login, ...link]] : [];
    });
    const headings = [t('people.name'), t('signin.login'), t('invite.link'), t('invite.validUntil')];
    if (!signal.aborted && rows.length > 0) download('invitations.csv', csv([headings, ...rows]));
  };
  const run = useMutation({
    mutationFn: (way: 'mail' | 'file') => {
      controller.current = new AbortController();
      setStopping(false);
      return (way === 'mail' ? mail : save)(controller.current.signal);
    },
    networkMode: 'always',
    gcTime: 0,
  });
  const stop = () => {
    controller.current?.abort();
    setStopping(true);
  };

  const { history } = useRouter();
  useEffect(
    () => (run.isPending ? history.block({ blockerFn: () => !confirm(t('invite.leave')) }) : undefined),
    [run.isPending, history, t],
  );
  useEffect(() => () => controller.current?.abort(), []);
  return { run, stop, stopping, sentCount: sent.size, unsent, linkCount, failures };
}
