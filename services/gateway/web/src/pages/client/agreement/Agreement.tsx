import '../reports/reports.css';
import './agreement.css';

import { useQuery } from '@tanstack/react-query';
import { Link, useNavigate, useParams, useSearch } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { contractsQuery, type Contracts } from '../../../api/billing/contracts';
import { termsQuery, type Terms } from '../../../api/reports/reporting';
import { useNow } from '../../../app/now';
import { useTitle } from '../../../app/title';
import { dayOf } from '../../../format/time';
import { useFormats, useText } from '../../../i18n/text';
import { DayField } from '../../../parts/DateField';
import { Late } from '../../../parts/Late';
import { useTermText } from '../../../report/figures/useTermText';
import { asOfMs } from '../reports/period';
import { Contract } from './Contract';

/** The whole contract as it stood on a day: the service terms, and everything that is charged. */
export function Agreement(): ReactNode {
  const t = useText();
  const { zone } = useFormats();
  const { company } = useParams({ from: '/$company/agreement' });
  const { on } = useSearch({ from: '/$company/agreement' });
  const navigate = useNavigate({ from: '/$company/agreement' });
  useTitle(t('agreement.title'));
  const now = useNow(60_000);
  const atMs = asOfMs(on, zone);
  const terms = useQuery(termsQuery(company, atMs));
  const contracts = useQuery(contractsQuery(company));
  const change = (day: string | undefined) => void navigate({ search: (old) => ({ ...old, on: day }), replace: true });
  return (
    <main id="main" className="page agreement">
      <h1>{t('agreement.title')}</h1>
      <div className="controls">
        <DayField label={t('agreement.on')} value={on ?? dayOf(now, zone).toString()} onChange={change} />
      </div>
      <section>
        <h2>{t('terms.title')}</h2>
        <Late of={terms} />
        {terms.data?.terms.length === 0 && <p className="quiet">{t('agreement.none')}</p>}
        {terms.data && terms.data.terms.length > 0 && (
          <ServiceTerms company={company} of={terms.data} before={change} />
        )}
      </section>
      {contracts.error && (
        <section>
          <h2>{t('prices.title')}</h2>
          <Late of={contracts} />
        </section>
      )}
      {contracts.data && <Versions company={company} of={contracts.data} atMs={atMs ?? now} />}
    </main>
  );
}

/** The versions in force at an instant, and links to the others. */
function Versions({ company, of, atMs }: { company: string; of: Contracts; atMs: number }): ReactNode {
  const t = useText();
  const { date, zone } = useFormats();
  const inForce = of.versions.filter((it) => Number(it.fromMs) <= atMs && (it.toMs === '0' || atMs < Number(it.toMs)));
  const others = of.versions.filter((it) => !inForce.includes(it));
  return (
    <>
      {inForce.length === 0 && (
        <section>
          <h2>{t('prices.title')}</h2>
          <p className="quiet">{t('prices.none')}</p>
        </section>
      )}
      {inForce.map((it) => (
        <Contract key={`${it.contractId} ${it.version}`} company={company} of={it} all={of} />
      ))}
      {others.length > 0 && (
        <section>
          <h2>{t('contract.others')}</h2>
          <ul className="notes">
            {others.map((it) => (
              <li key={`${it.contractId} ${it.version}`}>
                <Link to="." search={(old) => ({ ...old, on: dayOf(Number(it.fromMs), zone).toString() })}>
                  {t('contract.since', { version: it.version, from: date(it.fromMs) })}
                </Link>
              </li>
            ))}
          </ul>
        </section>
      )}
    </>
  );
}

function ServiceTerms({
  company,
  of,
  before,
}: {
  company: string;
  of: Terms;
  before: (day: string) => void;
}): ReactNode {
  const t = useText();
  const text = useTermText(company);
  const { date } = useFormats();
  return (
    <table className="agreed">
      <thead>
        <tr>
          <th scope="col">{t('agreement.term')}</th>
          <th scope="col">{t('term.agreed')}</th>
          <th scope="col" className="wide">
            {t('agreement.measured')}
          </th>
          <th scope="col">{t('agreement.version')}</th>
        </tr>
      </thead>
      <tbody>
        {of.terms.map((term) => (
          <tr key={term.term}>
            <th scope="row">
              <b>{term.term}</b>
              <span className="small quiet">
                {text.title(term) !== term.term && `${text.title(term)}. `}
                {text.definition(term)}
              </span>
            </th>
            <td>{text.agreed(term)}</td>
            <td className="wide">{t('term.each', { period: term.period })}</td>
            <td>
              {term.version > 1
                ? t('agreement.since', { version: term.version, day: date(term.sinceMs) })
                : term.version}
              {term.version > 1 && (
                <button
                  type="button"
                  className="link small"
                  onClick={() => before(dayOf(Number(term.sinceMs) - 1, of.timeZone).toString())}
                >
                  {t('agreement.before')}
                </button>
              )}
            </td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}
