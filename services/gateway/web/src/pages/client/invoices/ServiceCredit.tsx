import { parseDate } from '@internationalized/date';
import { Link } from '@tanstack/react-router';
import { Fragment, type ReactNode } from 'react';

import type { InvoiceLine } from '../../../api/queries';
import type { MessageId } from '../../../i18n/languages';
import { useFormats, useText } from '../../../i18n/text';

interface Props {
  company: string;
  /** The month whose service level was measured, `YYYY-MM`. */
  month: string;
  line: InvoiceLine;
  currency: string;
}

/** How a service credit or bonus follows from the measured level. Nothing for other lines. */
export function ServiceCredit({ company, month, line, currency }: Props): ReactNode {
  const t = useText();
  const { shortPercent, money } = useFormats();
  const credit = line.details?.serviceCredit;
  if (!line.details || !credit) return null;
  const share = (basisPoints: number) => shortPercent(basisPoints / 10_000);
  const rows: [MessageId, string | false][] = [
    ['credit.measured', share(credit.measuredBasisPoints)],
    ['credit.target', share(credit.targetBasisPoints)],
    [credit.wholePoints ? 'credit.perWholePoint' : 'credit.perPoint', share(credit.pointBasisPoints)],
    ['credit.cap', credit.limitBasisPoints > 0 ? share(credit.limitBasisPoints) : t('credit.noCap')],
    ['credit.totalCap', credit.totalLimitBasisPoints > 0 && share(credit.totalLimitBasisPoints)],
    ['credit.base', money(line.details.baseMicros, currency)],
  ];
  const first = parseDate(`${month}-01`);
  const days = { from: String(first), to: String(first.add({ months: 1 }).subtract({ days: 1 })) };
  return (
    <>
      <dl className="sums credit">
        {rows
          .filter(([, value]) => value)
          .map(([word, value]) => (
            <Fragment key={word}>
              <dt>{t(word)}</dt>
              <dd>{value}</dd>
            </Fragment>
          ))}
      </dl>
      <p className="foot">
        <Link to="/$company/reports" params={{ company }} search={days}>
          {t('credit.days')}
        </Link>
      </p>
    </>
  );
}
