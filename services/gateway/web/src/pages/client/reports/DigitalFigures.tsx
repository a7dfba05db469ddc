/** The sections of a report that only a period with digital contacts has. */

import type { ReactNode } from 'react';

import type { Figures } from '../../../api/reports/reporting';
import { duration } from '../../../format/duration';
import { useFormats, useText } from '../../../i18n/text';
import { Figures as FigureList } from '../../../parts/Figures';
import type { CallSearch } from '../../../report/contacts/calls';
import { CallsLink } from '../../../report/contacts/CallsLink';
import { CHANNELS } from './reported';

const KINDS = [
  ['first_response', 'def.firstResponse'],
  ['next_response', 'def.nextResponse'],
  ['resolution', 'def.resolution'],
] as const;

export function ChannelMix({ company, of, calls }: { company: string; of: Figures; calls: CallSearch }): ReactNode {
  const t = useText();
  const { number, percent } = useFormats();
  const rows = CHANNELS.flatMap((channel) => {
    const counts = of.channels.find((it) => it.channel === channel && it.enteredCount !== '0');
    return counts ? [{ ...counts, channel }] : [];
  });
  if (rows.every((it) => it.channel === 'voice')) return null;
  const all = rows.reduce((sum, it) => sum + Number(it.enteredCount), 0);
  const link = (channel: string, figure: string, count: string) => (
    <CallsLink company={company} of={count === '0' ? null : { ...calls, channel, figure }}>
      {number(count)}
    </CallsLink>
  );
  return (
    <section>
      <h2>{t('mix.title')}</h2>
      <table className="agreed">
        <thead>
          <tr>
            <th scope="col">{t('column.channel')}</th>
            <th scope="col">{t('column.calls')}</th>
            <th scope="col">{t('mix.share')}</th>
            <th scope="col" className="wide">
              {t('column.answered')}
            </th>
          </tr>
        </thead>
        <tbody>
          {rows.map((it) => (
            <tr key={it.channel}>
              <th scope="row">
                <b>{t(`mix.${it.channel}`)}</b>
              </th>
              <td>{link(it.channel, 'entered', it.enteredCount)}</td>
              <td>{percent(Number(it.enteredCount) / all)}</td>
              <td className="wide">{link(it.channel, 'answered', it.answeredCount)}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
}

export function ResponseTimes({ of }: { of: Figures }): ReactNode {
  const t = useText();
  const { number } = useFormats();
  const rows = KINDS.flatMap(([kind, definition]) => {
    const times = of.responses.find((it) => it.kind === kind);
    const count = Number(times?.answeredCount);
    const all = count + Number(times?.unansweredCount);
    return times && all > 0 ? [{ ...times, kind, definition, count, all }] : [];
  });
  if (rows.length === 0) return null;
  return (
    <section>
      <h2>{t('responses.title')}</h2>
      <table className="agreed">
        <thead>
          <tr>
            <th scope="col">{t('metrics.metric')}</th>
            <th scope="col">{t('responses.average')}</th>
            <th scope="col">{t('responses.median')}</th>
            <th scope="col" className="wide">
              {t('responses.longest')}
            </th>
            <th scope="col" className="wide">
              {t('metrics.of')}
            </th>
          </tr>
        </thead>
        <tbody>
          {rows.map((it) => (
            <tr key={it.kind}>
              <th scope="row">
                <b>{t(`responses.${it.kind}`)}</b>
                <span className="small quiet">{t(it.definition)}</span>
              </th>
              <td>{it.count > 0 ? duration(Number(it.totalMs) / it.count) : '–'}</td>
              <td>{it.count > 0 ? duration(Number(it.medianMs)) : '–'}</td>
              <td className="wide">{it.count > 0 ? duration(Number(it.longestMs)) : '–'}</td>
              <td className="wide quiet">{t('metrics.share', { part: number(it.count), whole: number(it.all) })}</td>
            </tr>
          ))}
        </tbody>
      </table>
      <p className="foot small quiet">{t('responses.note')}</p>
    </section>
  );
}

/** The contacts that agents completed without a reply, by result. */
export function Completions({ company, of, calls }: { company: string; of: Figures; calls: CallSearch }): ReactNode {
  const t = useText();
  const { number } = useFormats();
  const times = (kind: string) => of.responses.find((it) => it.kind === kind);
  const counts = [
    ['no_answer_needed', Number(of.noAnswerNeededCount)],
    ['spam', Number(of.spamCount)],
    ['closed_unanswered', Number(times('resolution')?.closedUnansweredCount)],
    ['last_message_no_answer_needed', Number(times('next_response')?.noAnswerNeededCount)],
  ] as const;
  const figures = counts
    .filter(([, count]) => count > 0)
    .map(([figure, count]) => ({
      word: t(`figure.${figure}`),
      figure: (
        <CallsLink company={company} of={{ ...calls, figure }}>
          {number(count)}
        </CallsLink>
      ),
    }));
  if (figures.length === 0) return null;
  return (
    <section>
      <h2>{t('completion.title')}</h2>
      <FigureList of={figures} />
      <p className="foot small quiet">{t('completion.note')}</p>
    </section>
  );
}
