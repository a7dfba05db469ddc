/** The words for a shortfall of skills. */

import type { Shortfall } from '../../api/rosters';
import { useFormats, useText, type Formats } from '../../i18n/text';
import { HOUR_MS } from './figures';

const NAME_COUNT_MAX = 3;
/** A longer span can end on the weekday on which it starts. */
const DATELESS_MS_MAX = 5 * 24 * HOUR_MS;

type Span = Pick<Shortfall, 'fromMs' | 'toMs'>;

export const whollyUnstaffed = (it: Span & Pick<Shortfall, 'unstaffedMs'>): boolean =>
  Number(it.unstaffedMs) >= Number(it.toMs) - Number(it.fromMs);

/** The start with its day, and the end with its day if that is another. `dated` adds dates to the weekdays. */
export function spanEnds(
  it: Span,
  { locale, zone, time, weekday }: Formats,
  dated = false,
): { from: string; to: string } {
  const [from, to] = [Number(it.fromMs), Number(it.toMs)];
  const dayName = new Intl.DateTimeFormat(locale, { weekday: 'short', timeZone: zone });
  const day = (ms: number) => (dated || to - from > DATELESS_MS_MAX ? weekday(ms) : dayName.format(ms));
  return { from: `${day(from)} ${time(from)}`, to: day(from) === day(to) ? time(to) : `${day(to)} ${time(to)}` };
}

export function useShortfallText() {
  const t = useText();
  const formats = useFormats();
  /** “English or German”: an agent with any of them helps. */
  const skills = ({ skillNames }: Shortfall) => {
    const count = skillNames.length > NAME_COUNT_MAX ? NAME_COUNT_MAX - 1 : skillNames.length;
    const names = skillNames.slice(0, count).map((name) => t('roster.skillName', { name }));
    if (count < skillNames.length) names.push(t('roster.otherSkills', { count: skillNames.length - count }));
    return new Intl.ListFormat(formats.locale, { type: 'disjunction' }).format(names);
  };
  const values = (it: Shortfall, dated = false) => ({
    named: it.skillNames.length > 0,
    skills: skills(it),
    count: it.agentCount,
    ...spanEnds(it, formats, dated),
  });
  return {
    skills,
    title: (it: Shortfall) => t(whollyUnstaffed(it) ? 'roster.unstaffed' : 'roster.skillShort', values(it)),
    /** What a request would cause. It can be in any week, so it has dates. */
    effect: (it: Shortfall) =>
      t(whollyUnstaffed(it) ? 'roster.wouldUnstaff' : 'roster.wouldLeaveSkill', values(it, true)),
    /** The time without an agent, unless the title has said it. */
    unstaffedPart: (it: Shortfall) =>
      Number(it.unstaffedMs) > 0 && !whollyUnstaffed(it)
        ? t('roster.unstaffedPart', { hours: formats.number(Number(it.unstaffedMs) / HOUR_MS) })
        : '',
  };
}
