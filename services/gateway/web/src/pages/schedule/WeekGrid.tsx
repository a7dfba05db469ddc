import { parseDate } from '@internationalized/date';
import { useMutation } from '@tanstack/react-query';
import { useEffect, useState, type FormEvent, type ReactNode } from 'react';
import { Button, Dialog, Heading, Modal, ModalOverlay } from 'react-aria-components';

import { useNames } from '../../api/names';
import {
  changeShifts,
  useRosterChange,
  type Activity,
  type AgentWeek,
  type Roster,
  type Shift,
  type Week,
} from '../../api/rosters';
import { matcher, compareNames } from '../../format/text';
import { useFormats, useText } from '../../i18n/text';
import { Failed } from '../../parts/Why';
import { HoursCells, HoursHeadings } from './hours/HoursColumns';
import { CellNotes, dayFitOf, DayFitText, type DayFit } from './patterns/CellNotes';
import { useDayText } from './patterns/dayText';
import { PatternEditor } from './patterns/PatternEditor';
import { ShareAverages, ShareCells, ShareHeadings, type Share } from './patterns/ShareColumns';
import { AgentSkills } from './skills/AgentSkills';
import { dayAt, DAYS, groupShifts, midnight, onLeave } from './figures';
import { useShiftText } from './shiftParts';
import { clockText, readShift, SPANS, spansText, TYPED_ACTIVITIES } from './typedShift';

const ROW_COUNT = 100;
const FIRST_ROW_COUNT = 10;
const USUAL_TIMES = { start: '09:00', end: '17:30' };
const NOTED_KINDS = new Set<Activity['kind']>(['PLANNED_KIND_MEETING', 'PLANNED_KIND_COACHING', 'PLANNED_KIND_LEAVE']);

interface Cell {
  agentId: string;
  day: number;
  shift: Shift | undefined;
  fit: DayFit;
}

interface Props {
  week: Week;
  roster: Roster;
  /** All agents of the staff group, also when `roster` has only those of one skill. */
  groupAgents: AgentWeek[];
}

/** Each agent's week. A cell opens its shift, and a name the agent's work pattern. */
export function WeekGrid({ week, roster, groupAgents }: Props): ReactNode {
  const t = useText();
  const name = useNames();
  const { shortDay, weekday } = useFormats();
  const { times, activity } = useShiftText();
  const { span: daySpan } = useDayText();
  const [cell, setCell] = useState<Cell>();
  const [sought, setSought] = useState('');
  const [patternAgent, setPatternAgent] = useState<string>();
  const [sharesShown, setSharesShown] = useState(false);
  const [sorted, setSorted] = useState<Share>();
  // React restarts the first render of a lazy component at each tick of a live figure, so a long one would never end.
  const [rowCount, setRowCount] = useState(FIRST_ROW_COUNT);
  // oxlint-disable-next-line react/set-state-in-effect -- this second render cannot be interrupted
  useEffect(() => setRowCount(ROW_COUNT), []);
  const fits = new Map(roster.fits.map((it) => [it.agentId, it]));
  const dates = DAYS.map((days) => parseDate(week.week).add({ days }).toString());
  const fitOn = (agentId: string, day: number) => dayFitOf(fits.get(agentId), day, dates[day] ?? '');
  const rank = ({ agentId }: AgentWeek) => (sharesShown && sorted ? (fits.get(agentId)?.[sorted] ?? 0) : 0);
  const shifts = groupShifts(roster.shifts, (it) => `${it.agentId} ${dayAt(roster, it.fromMs)}`);
  const broken = new Set(roster.violations.map((it) => `${it.agentId} ${it.fromMs}`));
  const agents = roster.agents
    .filter((it) => matcher(sought)(name(it.agentId)))
    .toSorted((one, other) => rank(other) - rank(one) || compareNames(name(one.agentId), name(other.agentId)));
  const leave = t('roster.kind', { kind: 'leave' });
  // A day without a shift shows its part-day leave too, so that the planner can plan around it.
  const noted = (agentId: string, day: number): Activity[] =>
    shifts.get(`${agentId} ${day}`)?.flatMap((shift) => shift.activities.filter((it) => NOTED_KINDS.has(it.kind))) ??
    roster.leave
      .filter((it) => it.partDay && it.agentId === agentId && dayAt(roster, it.fromMs) === day)
      .map(({ fromMs, toMs }) => ({ fromMs, toMs, kind: 'PLANNED_KIND_LEAVE' }));
  const button = (agentId: string, day: number, shift: Shift | undefined) => {
    const text = shift ? times(shift) : onLeave(roster, agentId, day) ? leave : '+';
    return (
      <button
        key={shift ? `${shift.fromMs} ${shift.toMs}` : ''}
        type="button"
        className={[
          'bare',
          shift && 'planned',
          shift?.pinned && 'pinned',
          broken.has(`${agentId} ${shift?.fromMs}`) && 'broken',
        ]
          .filter(Boolean)
          .join(' ')}
        aria-label={`${name(agentId)}, ${weekday(midnight(roster, day))}: ${text}`}
        onClick={() => setCell({ agentId, day, shift, fit: fitOn(agentId, day) })}
      >
        {text}
      </button>
    );
  };
  return (
    <section>
      <div className="heading">
        <h2>{t('roster.shiftCount', { count: roster.shifts.length })}</h2>
        <div className="acts">
          <label>
            <input type="checkbox" checked={sharesShown} onChange={({ target }) => setSharesShown(target.checked)} />{' '}
            {t('roster.showShares')}
          </label>
          <input
            type="search"
            aria-label={t('roster.find')}
            placeholder={t('roster.find')}
            value={sought}
            onChange={(event) => setSought(event.target.value)}
          />
        </div>
      </div>
      <p className="quiet small">{t(sharesShown ? 'roster.sharesNote' : 'roster.gridNote')}</p>
      <div className="week-grid">
        <table className="roster-table">
          <thead>
            <tr>
              <th scope="col">{t('column.agent')}</th>
              {DAYS.map((day) => (
                <th key={day} scope="col">
                  {shortDay(midnight(roster, day))}
                </th>
              ))}
              {sharesShown ? (
                <ShareHeadings sorted={sorted} sort={setSorted} />
              ) : (
                <HoursHeadings among={roster.agents} />
              )}
            </tr>
          </thead>
          <tbody>
            {sharesShown && <ShareAverages among={agents.flatMap((it) => fits.get(it.agentId) ?? [])} />}
            {agents.slice(0, rowCount).map((agent) => (
              <tr key={agent.agentId}>
                <th scope="row">
                  <button
                    type="button"
                    className="link"
                    aria-haspopup="dialog"
                    title={t('roster.pattern')}
                    onClick={() => setPatternAgent(agent.agentId)}
                  >
                    {name(agent.agentId)}
                  </button>
                  <AgentSkills roster={roster} agentId={agent.agentId} />
                </th>
                {DAYS.map((day) => (
                  <td key={day}>
                    {(shifts.get(`${agent.agentId} ${day}`) ?? [undefined]).map((it) => button(agent.agentId, day, it))}
                    {shifts.has(`${agent.agentId} ${day}`) && onLeave(roster, agent.agentId, day) && (
                      <span className="cell-note quiet">{leave}</span>
                    )}
                    {noted(agent.agentId, day).map((it) => (
                      <span key={`${it.fromMs} ${it.kind}`} className="cell-note quiet">
                        {activity(it)}
                      </span>
                    ))}
                    <CellNotes
                      of={fitOn(agent.agentId, day)}
                      shift={shifts.get(`${agent.agentId} ${day}`)?.[0]}
                      span={daySpan}
                      shiftSpan={times}
                    />
                  </td>
                ))}
                {sharesShown ? (
                  <ShareCells of={fits.get(agent.agentId)} />
                ) : (
                  <HoursCells of={agent} among={roster.agents} />
                )}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      {agents.length > ROW_COUNT && <p className="quiet">{t('roster.more', { count: agents.length - ROW_COUNT })}</p>}
      <ModalOverlay className="overlay" isDismissable isOpen={Boolean(cell)} onOpenChange={() => setCell(undefined)}>
        <Modal className="modal">
          {cell && (
            <Dialog>
              <Heading slot="title">
                {name(cell.agentId)}, {weekday(midnight(roster, cell.day))}
              </Heading>
              <DayFitText of={cell.fit} />
              <ShiftForm {...{ week, cell }} zone={roster.timeZone} done={() => setCell(undefined)} />
            </Dialog>
          )}
        </Modal>
      </ModalOverlay>
      {/* A click beside it would lose weeks of typing, so only its buttons and Escape close it. */}
      <ModalOverlay className="overlay" isOpen={Boolean(patternAgent)} onOpenChange={() => setPatternAgent(undefined)}>
        <Modal className="modal pattern-editor">
          {patternAgent && (
            <Dialog>
              <Heading slot="title">
                {t('roster.pattern')}: {name(patternAgent)}
              </Heading>
              <PatternEditor
                agentId={patternAgent}
                agentIds={groupAgents.map((it) => it.agentId)}
                monday={week.week}
                zone={roster.timeZone}
                done={() => setPatternAgent(undefined)}
              />
            </Dialog>
          )}
        </Modal>
      </ModalOverlay>
    </section>
  );
}

function ShiftForm({ week, cell, zone, done }: { week: Week; cell: Cell; zone: string; done: () => void }): ReactNode {
  const t = useText();
  const { city } = useFormats();
  const change = useRosterChange();
  const { shift } = cell;
  const usual = cell.fit.pattern.kind === 'fixed' ? cell.fit.pattern : USUAL_TIMES;
  const write = useMutation({
    mutationFn: (added: Shift[]) => change(changeShifts(week, shift ? [shift] : [], added)),
    onSuccess: done,
  });
  const submit = (event: FormEvent<HTMLFormElement>) => {
    event.preventDefault();
    write.mutate([
      readShift(cell.agentId, parseDate(week.week).add({ days: cell.day }), zone, new FormData(event.currentTarget)),
    ]);
  };
  return (
    <form className="fields" onSubmit={submit}>
      <div className="field-pair">
        <label>
          {t('roster.start', { zone: city(zone) })}
          <input name="start" type="time" required defaultValue={shift ? clockText(shift.fromMs, zone) : usual.start} />
        </label>
        <label>
          {t('roster.end')}
          <input name="end" type="time" required defaultValue={shift ? clockText(shift.toMs, zone) : usual.end} />
        </label>
      </div>
      {TYPED_ACTIVITIES.map(({ kind, label, example }) => (
        <label key={kind}>
          {t(label)}
          <input name={kind} pattern={SPANS} placeholder={example} defaultValue={spansText(shift, kind, zone)} />
        </label>
      ))}
      <label className="choice">
        <input name="pinned" type="checkbox" defaultChecked={shift?.pinned ?? true} />
        {t('roster.pinned')}
      </label>
      <Failed of={write} />
      <div className="acts">
        <Button type="submit" className="main" isDisabled={write.isPending}>
          {t('roster.save')}
        </Button>
        {shift && <Button onPress={() => write.mutate([])}>{t('roster.remove')}</Button>}
        <Button slot="close">{t('action.cancel')}</Button>
      </div>
    </form>
  );
}
