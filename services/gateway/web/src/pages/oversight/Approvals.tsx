import './oversight.css';

import { useQuery, useQueryClient } from '@tanstack/react-query';
import { useParams } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { useNames } from '../../api/names';
import { decideProposal, isPending, proposalsQuery, type Proposal, type ProposalVerb } from '../../api/oversight';
import { absent } from '../../api/problem';
import { Missing } from '../../app/routes/Missing';
import { useMay } from '../../app/session';
import { useTitle } from '../../app/title';
import { useFormats, useText } from '../../i18n/text';
import { Action } from '../../parts/Action';
import { Late } from '../../parts/Late';

/** The changes that wait for the client, old and new side by side, and those that were decided. */
export function Approvals(): ReactNode {
  const t = useText();
  const { list } = useFormats();
  const { company } = useParams({ from: '/$company/agreement/approvals' });
  useTitle(t('approvals.title'));
  const read = useQuery(proposalsQuery(company));
  if (absent(read.error)) return <Missing />;
  const { proposals = [], scopes } = read.data ?? {};
  const [pending, decided] = [proposals.filter(isPending), proposals.filter((it) => !isPending(it))];
  const asked = list(scopes?.map((scope) => t('approvals.scope', { scope }).toLowerCase()) ?? []);
  return (
    <main id="main" className="page oversight">
      <h1>{read.data ? t('approvals.waiting', { count: pending.length }) : t('approvals.title')}</h1>
      <Late of={read} />
      {scopes && (
        <p className="lead quiet">{asked ? t('approvals.asked', { scopes: asked }) : t('approvals.notAsked')}</p>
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
  const { dayTime, list } = useFormats();
  const pending = isPending(of);
  const [Heading, title] = [
    pending ? 'h2' : 'h3',
    list(of.scopes.map((scope) => t('approvals.scope', { scope }))),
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
        {t('approvals.proposed', { author: of.author, at: dayTime(of.proposedAtMs) })}{' '}
        {pending &&
          (of.plannedAtMs === '0' ? t('approvals.atOnce') : t('approvals.planned', { at: dayTime(of.plannedAtMs) }))}
      </p>
      {of.comment && <p className="said">{of.comment}</p>}
      {!pending && (
        <p className={`outcome ${tone}`}>
          {t('approvals.outcome', { outcome: of.outcome, author: of.decidedBy, at: dayTime(of.decidedAtMs) })}{' '}
          {of.effectiveAtMs !== '0' && t('approvals.inForce', { at: dayTime(of.effectiveAtMs) })}
        </p>
      )}
      {of.reason && <p className="said">{of.reason}</p>}
      {pending ? (
        <Changes company={company} of={of} />
      ) : (
        <details>
          <summary>{t('approvals.show')}</summary>
          <Changes company={company} of={of} />
        </details>
      )}
      {(pending || of.outcome === 'PROPOSAL_OUTCOME_REJECTED') && <Decisions company={company} of={of} about={title} />}
    </article>
  );
}

function Changes({ company, of }: { company: string; of: Proposal }): ReactNode {
  const t = useText();
  const name = useNames(company);
  const { list } = useFormats();
  const others = of.otherChanges.map(
    (it) => `${name(it.subjectKey)} (${t('change.subject', { kind: it.subjectKind })})`,
  );
  return (
    <>
      {of.texts.map(({ scope, key, before, after }) => {
        const none = t(scope === 'APPROVAL_SCOPE_HOURS' ? 'approvals.always' : 'approvals.none');
        // The flows that share a calendar have the same texts, which are shown once. A flow may have no name.
        const alike = of.texts.filter((it) => it.scope === scope && it.before === before && it.after === after);
        if (alike[0]?.key !== key) return null;
        const places =
          scope === 'APPROVAL_SCOPE_HOURS' ? [list(alike.map((it) => name(it.key).replace(/^[a-z]{3}_/, '')))] : [];
        const about = [t('approvals.scope', { scope }), ...places].join(' · ');
        return (
          <div key={`${scope} ${key}`} className="sides">
            <Side title={t('approvals.before', { about })} text={before || none} other={after} Mark="del" />
            <Side title={t('approvals.after', { about })} text={after || none} other={before} Mark="ins" />
          </div>
        );
      })}
      {others.length > 0 && <p className="small quiet">{t('approvals.others', { changes: list(others) })}</p>}
    </>
  );
}

/** One side's text. The lines that the other side lacks are marked. */
function Side({
  title,
  text,
  other,
  Mark,
}: {
  title: string;
  text: string;
  other: string;
  Mark: 'del' | 'ins';
}): ReactNode {
  const shared = new Set(other.split('\n'));
  const lines = text.trimEnd().split('\n');
  return (
    <div>
      <p className="small quiet">{title}</p>
      <pre>
        {[...lines.entries()].map(([at, line]) =>
          shared.has(line) ? <span key={at}>{line}</span> : <Mark key={at}>{line}</Mark>,
        )}
      </pre>
    </div>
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
