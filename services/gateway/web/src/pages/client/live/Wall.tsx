import './wall.css';

import { Link, useParams } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { useLive } from '../../../api/reports/live';
import { useNow } from '../../../app/now';
import { useSession } from '../../../app/session';
import { useTitle } from '../../../app/title';
import { useFormats, useText } from '../../../i18n/text';
import { Figures } from '../../../parts/Figures';
import { Late } from '../../../parts/Late';
import { LiveAge } from '../../../parts/LiveAge';
import { Since } from '../../../parts/Since';
import { tallyOf } from '../../../report/figures/tally';

/** The wallboard: at most six figures, readable from five metres. */
export function Wall(): ReactNode {
  const t = useText();
  const { percent, clock } = useFormats();
  const { company } = useParams({ from: '/$company/wall' });
  const name = useSession().companies.find((it) => it.companyId === company)?.companyName ?? '';
  useTitle(name);
  const now = useNow(1000);
  const read = useLive(company);
  const { board, moment } = read;
  const today = moment?.today && tallyOf(moment.today);
  const level = today?.serviceLevel ?? null;
  const figures = [
    { word: t('live.waiting'), figure: board?.waitingCount ?? '–' },
    { word: t('live.longest'), figure: board ? <Since at={board.longestWaitingSinceMs} /> : '–' },
    { word: t('live.talking'), figure: board?.talkingCount ?? '–' },
    { word: t('live.free'), figure: board?.readyAgentCount ?? '–' },
  ];
  if (today && level !== null) {
    figures.push({ word: t('wall.level'), figure: percent(level) }, { word: t('wall.calls'), figure: today.entered });
  }
  return (
    <main id="main" className="wall">
      <div className="heading">
        <h1>{name}</h1>
        <LiveAge at={read.dataUpdatedAt} />
        <b>{clock(now)}</b>
      </div>
      <Figures of={figures} />
      <Late of={read} />
      <Link to="/$company/live" params={{ company }}>
        {t('wall.leave')}
      </Link>
    </main>
  );
}
