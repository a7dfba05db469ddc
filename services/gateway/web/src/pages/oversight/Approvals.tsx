import './oversight.css';

import { useQuery, useQueryClient } from '@tanstack/react-query';
import { Link, useParams } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { summaryQuery } from '../../api/knowledge/articles';
import { useNames } from '../../api/names';
import { decideProposal, isPending, proposalsQuery, type Proposal, type ProposalVerb } from '../../api/oversight';
import { absent } from '../../api/problem';
import { Missing } from '../../app/routes/Missing';
import { useMay } from '../../app/session';
import { useTitle } from '../../app/title';
import { useFormats, useText } from '../../i18n/text';
import { Action } from '../../parts/Action';
import { Late } from '../../parts/Late';
import { Fold } from '../../report/changes/Sides';
import { ProposedChanges } from './ProposedChanges';

/** The changes that wait for the client, old and new side by side, and those that were decided. */
export function Approvals(): ReactNode {
  const t = useText();
  const { list } = useFormats();
  const { company } = useParams({ from: '/$company/agreement/approvals' });
  useTitle(t('approvals.title'));
  const read = useQuery(proposalsQuery(company));
  // A cluster need not run channels, so its failure is not this page's.
  const articleCount = useQuery({ ...summaryQuery(company), enabled: useMay('knowledge') }).data?.pendingCount ?? 0;
  if (absent(read.error)) return <Missing />;
  const { proposals = [], scopes } = read.data ?? {};
  const [pending, decided] = [proposals.filter(isPending), proposals.filter((it) => !isPending(it))];
  const asked = list(scopes?.map((scope) => t('approvals.scope', { scope }).toLowerCase()) ?? []);
  return (
    <main id="main" className="page oversight">
      <h1>{read.data ? t('approvals.waiting', { count: pending.length + articleCount }) : t('approvals.title')}</h1>
      <Late of={read} />
      {scopes && (
        <p className="lead quiet">{asked ? t('approvals.asked', { scopes: asked }) : t('approvals.notAsked')}</p>
      )}
      {articleCount > 0 && (
        <p className="lead">
          <Link to="/$company/knowledge" params={{ company }} search={{ view: 'pending' }}>
            {t('knowledge.waiting', { count: articleCount })}
          </Link>
        </p>
      )}
      {pending.map((it) => (
        <ProposalArticle key={it.proposalId} company={company} of={it} />
      ))}
      {decided.length > 0 && (
        <section>
          <h2>{t('approvals.earlier')}</h2>
          {decided.map((it) => (
            <ProposalArticle key={it.proposalId} company={company} of={it} />
          ))}
        </section>
      )}
    </main>
  );
}

function ProposalArticle({ company, of }: { company: string; of: Proposal }): ReactNode {
  const t = useText();
  const name = useNames(company);
  const { dayTime } = useFormats();
  const pending = isPending(of);
  const [Heading, title] = [
    pending ? 'h2' : 'h3',
    of.scopes.map((scope) => t('approvals.scope', { scope })).join(' · '),
  ] as const;
  const tone =
    of.outcome === 'PROPOSAL_OUTCOME_OVERRIDDEN'
      ? 'lost'
      : of.outcome === 'PROPOSAL_OUTCOME_APPROVED'
        ? 'kept'
        : 'live';
  return (
    <article>
      <Heading>{title}</Heading>
      <p className="small quiet">
        {t('approvals.proposed', { author: of.authorName || of.author, at: dayTime(of.proposedAtMs) })}{' '}
        {pending &&
          (of.plannedAtMs === '0' ? t('approvals.atOnce') : t('approvals.planned', { at: dayTime(of.plannedAtMs) }))}
      </p>
      {of.comment && <p className="said">{of.comment}</p>}
      {!pending && (
        <p className={`outcome ${tone}`}>
          {t('approvals.outcome', {
            outcome: of.outcome,
            author: of.decidedByName || of.decidedBy,
            at: dayTime(of.decidedAtMs),
          })}{' '}
          {of.effectiveAtMs !== '0' && t('approvals.inForce', { at: dayTime(of.effectiveAtMs) })}
        </p>
      )}
      {of.reason && <p className="said">{of.reason}</p>}
      {pending ? (
        <ProposedChanges of={of} name={name} />
      ) : (
        <Fold title={t('approvals.show')}>
          <ProposedChanges of={of} name={name} />
        </Fold>
      )}
      {(pending || of.outcome === 'PROPOSAL_OUTCOME_REJECTED') && <Decisions company={company} of={of} about={title} />}
    </article>
  );
}

function Decisions({ company, of, about }: { company: string; of: Proposal; about: string }): ReactNode {
  const t = useText();
  const queries = useQueryClient();
  const [approves, configures] = [useMay('approve'), useMay('configure')];
  const verbs: ProposalVerb[] = approves
    ? isPending(of)
      ? ['approve', 'reject']
      : ['approve']
    : configures
      ? ['override', 'withdraw']
      : [];
  return (
    <div className="acts">
      {verbs.map((verb) => (
        <Action
          key={verb}
          title={t(`approvals.${verb}`)}
          about={about}
          effect={t(`approvals.${verb}Effect`)}
          reasoned={verb === 'reject' || verb === 'override'}
          main={verb === 'approve'}
          act={async (why) => {
            await decideProposal(company, of, verb, why);
            await queries.invalidateQueries(proposalsQuery(company));
          }}
        />
      ))}
    </div>
  );
}
