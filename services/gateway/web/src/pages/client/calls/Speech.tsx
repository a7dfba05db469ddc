import '../reports/reports.css';

import { useInfiniteQuery, useQuery } from '@tanstack/react-query';
import { Link, useNavigate, useParams, useSearch } from '@tanstack/react-router';
import { useMemo, useState, type FormEvent, type ReactNode } from 'react';

import { useNames } from '../../../api/names';
import { useNow } from '../../../app/now';
import { SettingsLink } from '../../../app/routes/SettingsLink';
import { useTitle } from '../../../app/title';
import { duration } from '../../../format/duration';
import { sortedByName } from '../../../format/text';
import { dayOf } from '../../../format/time';
import { useFormats, useText } from '../../../i18n/text';
import { DataTable, type Column } from '../../../parts/DataTable';
import { Late } from '../../../parts/Late';
import { boundsOf } from '../../../report/contacts/calls';
import { searchQuery, speechReportQuery, type SpeechReport } from '../../../report/speech/api';
import { Said } from '../../../report/speech/Transcript';
import { Period } from './CallFilters';

const DAY_COUNT = 30;
/** The last search of each company. It may name a customer, so it stays out of the address. */
const lastQueries = new Map<string, string>();

/** The search in a company's transcripts, and its agents' speech figures and phrases. */
export function Speech(): ReactNode {
  const t = useText();
  const { zone, dayTime, number } = useFormats();
  const { company } = useParams({ from: '/$company/calls/speech' });
  const navigate = useNavigate({ from: '/$company/calls/speech' });
  const name = useNames(company);
  useTitle(t('speech.title'));
  const today = dayOf(useNow(60_000), zone);
  const { from = today.subtract({ days: DAY_COUNT - 1 }).toString(), to = today.toString() } = useSearch({
    from: '/$company/calls/speech',
  });
  const bounds = boundsOf({ from, to }, zone);
  const period = { fromMs: String(bounds.fromMs ?? 0), toMs: String(bounds.toMs ?? 0) };
  const [query, setQuery] = useState(lastQueries.get(company) ?? '');
  const found = useInfiniteQuery(searchQuery(company, query, period));
  const read = useQuery(speechReportQuery(company, period));
  const hits = found.data?.pages.flatMap((page) => page.hits);
  const submit = (event: FormEvent<HTMLFormElement>) => {
    event.preventDefault();
    const typed = String(new FormData(event.currentTarget).get('query')).trim();
    if (typed && typed === query) void found.refetch();
    lastQueries.set(company, typed);
    setQuery(typed);
  };
  const report = read.data;
  return (
    <main id="main" className="page">
      <div className="heading">
        <h1>{t('speech.title')}</h1>
        <SettingsLink to="phrases" company={company}>
          {t('speech.phrases')}
        </SettingsLink>
      </div>
      <form className="controls" role="search" onSubmit={submit}>
        <Period
          search={{ from, to }}
          change={(next) =>
            void navigate({ search: (old) => ({ ...old, from: next.from, to: next.to }), replace: true })
          }
        />
        <label>
          {t('speech.query')}
          <input name="query" type="search" size={32} maxLength={100} defaultValue={query} />
        </label>
        <button type="submit" className="main">
          {t('speech.search')}
        </button>
      </form>
      <Late of={found} />
      <div role="status">
        {found.data?.pages[0]?.incomplete && <p className="quiet">{t('speech.incomplete')}</p>}
        {hits?.length === 0 && !found.hasNextPage && <p>{t('speech.noHits')}</p>}
      </div>
      {hits?.map((hit) => (
        <article key={`${hit.contactId} ${hit.recording}`} className="speech">
          <p>
            <Link to="/$company/calls/$contact" params={{ company, contact: hit.contactId }}>
              {dayTime(hit.arrivedAtMs)}, {name(hit.agentId)}
            </Link>
          </p>
          <ol className="speech-lines">
            {hit.lines.map((it) => (
              <Said
                key={`${it.fromMs} ${it.text}`}
                companyId={company}
                of={it}
                words={query.split(/[^\p{L}\p{N}]+/u)}
              />
            ))}
          </ol>
        </article>
      ))}
      {found.hasNextPage && (
        <button type="button" disabled={found.isFetchingNextPage} onClick={() => void found.fetchNextPage()}>
          {t('speech.more')}
        </button>
      )}
      <section>
        <h2>{t('speech.byAgent')}</h2>
        <Late of={read} />
        {report && (
          <p className="quiet">
            {t('speech.counts', {
              analysed: number(report.analysedCount),
              transcribed: number(report.transcribedCount),
            })}{' '}
            {report.waitingCount > 0 &&
              t('speech.backlog', { count: number(report.waitingCount), time: dayTime(report.waitingSinceMs) })}{' '}
            {!report.transcribing && t('speech.notTranscribing')}
          </p>
        )}
        {report && report.agents.length > 0 && <Agents company={company} of={report.agents} />}
      </section>
      {report && report.phrases.length > 0 && <Phrases company={company} of={report.phrases} />}
    </main>
  );
}

type Part = SpeechReport['agents'][number];

const SHARES = [
  ['speech.agentShare', (it: Part) => Number(it.agentMs) / (Number(it.agentMs) + Number(it.customerMs))],
  ['speech.overtalk', (it: Part) => Number(it.overtalkMs) / Number(it.measuredMs)],
  ['speech.silence', (it: Part) => Number(it.silenceMs) / Number(it.measuredMs)],
] as const;

function Agents({ company, of }: { company: string; of: Part[] }): ReactNode {
  const t = useText();
  const { percent } = useFormats();
  const name = useNames(company);
  const columns = useMemo(
    (): Column<Part>[] => [
      { id: 'agent', title: t('column.agent'), cell: (it) => name(it.agentId), by: (it) => name(it.agentId) },
      {
        id: 'measured',
        title: t('speech.measured'),
        cell: (it) => duration(Number(it.measuredMs)),
        by: (it) => Number(it.measuredMs),
        figure: true,
        wide: true,
      },
      ...SHARES.map(([id, share]) => ({
        id,
        title: t(id),
        cell: (it: Part) => (Number.isNaN(share(it)) ? '–' : percent(share(it))),
        by: (it: Part) => share(it) || 0,
        figure: true,
      })),
    ],
    [t, name, percent],
  );
  return (
    <DataTable
      label={t('speech.byAgent')}
      columns={columns}
      rows={sortedByName(of, (it) => name(it.agentId))}
      id={(it) => it.agentId}
    />
  );
}

function Phrases({ company, of }: { company: string; of: SpeechReport['phrases'] }): ReactNode {
  const t = useText();
  const columns = useMemo(
    (): Column<SpeechReport['phrases'][number]>[] => [
      { id: 'phrase', title: t('speech.phrase'), cell: (it) => it.phrase },
      { id: 'kind', title: t('speech.rule'), cell: (it) => t(it.forbidden ? 'speech.forbidden' : 'speech.required') },
      {
        id: 'found',
        title: t('speech.found'),
        cell: (it) => t('speech.saidIn', { found: it.foundCount, checked: it.checkedCount }),
        figure: true,
      },
      {
        id: 'review',
        title: t('speech.review'),
        cell: (it) => (
          <span className="speech-review">
            {it.reviewContactIds.map((contact, index) => (
              <Link key={contact} to="/$company/calls/$contact" params={{ company, contact }}>
                {t('speech.reviewNumber', { number: index + 1 })}
              </Link>
            ))}
          </span>
        ),
        wide: true,
      },
    ],
    [t, company],
  );
  return (
    <section>
      <h2>{t('setup.key.phrases')}</h2>
      <DataTable
        label={t('setup.key.phrases')}
        columns={columns}
        rows={of}
        id={(it) => `${it.phrase} ${it.forbidden}`}
      />
    </section>
  );
}
