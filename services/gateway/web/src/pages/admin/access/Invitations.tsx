import '../../../parts/action.css';
import './access.css';

import { useQuery } from '@tanstack/react-query';
import { useState, type ReactNode } from 'react';
import { Dialog, Heading, Modal, ModalOverlay } from 'react-aria-components';

import { needsInvitation, peopleQuery, type Person } from '../../../api/admin/access';
import { installationQuery, usePublicAddress } from '../../../api/admin/installation';
import { Problem } from '../../../api/problem';
import { ServerText, useText } from '../../../i18n/text';
import { Late } from '../../../parts/Late';
import { Why } from '../../../parts/Why';
import { useInvitations } from './useInvitations';

interface Props {
  /** By default, all people with neither a password nor an identity provider. */
  logins?: string[];
  onClose: () => void;
  /** Leaves out those of `logins` that can already sign in. */
  newOnly?: boolean;
  /** Notes on the selection. */
  children?: ReactNode;
}

/** A dialog that invites people by e-mail, or downloads their links as one file. */
export default function Invitations({ logins, onClose, newOnly = !logins, children }: Props): ReactNode {
  const t = useText();
  const setup = useQuery(installationQuery);
  const { read, people = [], known } = useInvitees(logins, newOnly);
  const address = usePublicAddress();
  const { run, stop, stopping, sentCount, unsent, linkCount, failures } = useInvitations(people, address);
  const noMail = setup.data?.mailConfigured === false;
  const [count, total] = run.variables === 'file' ? [linkCount, unsent.length] : [sentCount, people.length];
  const ready = !setup.isPending && !run.isPending && unsent.length > 0;
  const leftOutCount = known && logins ? logins.length - people.length : 0;
  return (
    <ModalOverlay className="overlay" isOpen onOpenChange={onClose} isKeyboardDismissDisabled={run.isPending}>
      <Modal className="modal invitations">
        <Dialog>
          <Heading slot="title">{t('invite.title')}</Heading>
          {known ? (
            <p>{t('invite.lead', { count: people.length, name: people[0]?.name ?? '' })}</p>
          ) : (
            <Late of={read} />
          )}
          {leftOutCount > 0 && <p className="quiet">{t('invite.leftOut', { count: leftOutCount })}</p>}
          {children}
          {!setup.data && <Late of={setup} />}
          {noMail && people.length > 0 && <b>{t('refusal.NO_MAIL_SERVER')}</b>}
          {run.isPending && <progress aria-label={t('invite.title')} max={total} value={count} />}
          <p role="status" aria-busy={run.isPending}>
            {run.variables && t(`invite.progress.${run.variables}`, { count, total })}{' '}
            {!run.isPending && (run.isError || stopping) && <b>{t('invite.stopped')}</b>}
          </p>
          {run.variables === 'file' && <p className="small quiet">{t('invite.fileWarning')}</p>}
          {failures.size > 0 && (
            // oxlint-disable-next-line jsx-a11y/no-noninteractive-tabindex -- the list scrolls
            <ul className="small" aria-label={t('invite.failures')} tabIndex={0}>
              {unsent
                .filter((it) => failures.has(it.login))
                .map(({ login, name }) => (
                  <li key={login}>
                    <b>{name}</b> <code>{login}</code>
                    <Failure of={failures.get(login)} />
                  </li>
                ))}
            </ul>
          )}
          <div className="acts">
            {ready && !noMail && (
              <button type="button" className="main" onClick={() => run.mutate('mail')}>
                {sentCount + failures.size > 0 ? t('invite.retry', { count: unsent.length }) : t('invite.send')}
              </button>
            )}
            {ready && (
              <button type="button" className={noMail ? 'main' : ''} onClick={() => run.mutate('file')}>
                {t(sentCount > 0 ? 'invite.downloadUnsent' : 'invite.download')}
              </button>
            )}
            <button type="button" onClick={run.isPending ? stop : onClose}>
              {t(run.isPending ? (stopping ? 'invite.stopping' : 'invite.stop') : 'setup.close')}
            </button>
          </div>
        </Dialog>
      </Modal>
    </ModalOverlay>
  );
}

/** The people to invite, fixed at the first fresh answer: some choose a password while others still wait. */
function useInvitees(logins: string[] | undefined, newOnly: boolean) {
  const read = useQuery({ ...peopleQuery, refetchOnMount: 'always' });
  const [people, setPeople] = useState<Pick<Person, 'login' | 'name'>[]>();
  if (!people && read.isSuccess && read.isFetchedAfterMount) {
    const all = new Map(read.data.map((it) => [it.login, it]));
    setPeople(
      (logins ?? [...all.keys()]).flatMap((login) => {
        const person = all.get(login);
        return newOnly && person && !needsInvitation(person) ? [] : { login, name: person?.name ?? login };
      }),
    );
  }
  return { read, people, known: people !== undefined };
}

function Failure({ of }: { of: unknown }): ReactNode {
  return (
    <p className="missed">
      <Why of={of} />{' '}
      {of instanceof Problem && of.reason.startsWith('MAIL_') && <ServerText of={of.message} className="quiet" />}
    </p>
  );
}
