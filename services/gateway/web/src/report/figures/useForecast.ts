import type { CalendarDate } from '@internationalized/date';
import { useQueries } from '@tanstack/react-query';

import { intervalsQuery } from '../../api/queries';
import { startOfDay } from '../../format/time';
import { forecast, WEEKS, type Forecast } from './forecast';

/** The same weekday in each of the past weeks, as its first and last instant. */
const pastDays = (day: CalendarDate, zone: string) =>
  Array.from({ length: WEEKS }, (_, index) => {
    const past = day.subtract({ weeks: index + 1 });
    return [startOfDay(past, zone), startOfDay(past.add({ days: 1 }), zone)] as const;
  });

const pastQuery = (company: string, from: number, to: number) => ({
  ...intervalsQuery(company, from, to),
  placeholderData: undefined,
  staleTime: Infinity,
});

export const pastDayQueries = (company: string, day: CalendarDate, zone: string) =>
  pastDays(day, zone).map(([from, to]) => pastQuery(company, from, to));

/** What a day will probably bring a client; `null` before enough is known. The past is asked for once. */
export function useForecast(company: string, day: CalendarDate, zone: string, queue?: string): Forecast | null {
  const days = pastDays(day, zone);
  return useQueries({
    queries: pastDayQueries(company, day, zone),
    combine: (reads) => {
      const past = reads.flatMap(({ data }, index) => {
        const cells = data?.cells.filter((cell) => !queue || cell.queueId === queue);
        return cells ? [{ begun: days[index]?.[0] ?? 0, cells }] : [];
      });
      return past.length === WEEKS ? forecast(past) : null;
    },
  });
}
