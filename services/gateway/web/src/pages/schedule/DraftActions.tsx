import { useMutation, useQuery } from '@tanstack/react-query';
import { useState, type ReactNode } from 'react';

import { base64 } from '../../api/admin/configuration';
import { fileLanguage, save } from '../../api/files';
import { useNames } from '../../api/names';
import {
  discardDraft,
  importRoster,
  publishRoster,
  startSolver,
  stopSolver,
  useRosterChange,
  type Roster,
  type SolverPriority,
  type Week,
} from '../../api/rosters';
import { staffGroupsQuery } from '../../api/reports/forecast';
import { ServerText, useFormats, useText } from '../../i18n/text';
import { Action } from '../../parts/Action';
import { Failed, Refusal } from '../../parts/Why';
import { useHoursText, wordOf } from './figures';
import { RecordAbsence } from './leave/RecordAbsence';
import { PlanActivity, PlannedTimes, type Planned } from './PlanActivity';

const VIOLATION_COUNT = 10;
/** In Base64 it fits the body of a request. */
const FILE_BYTES_MAX = 750_000;
const PRIORITIES: SolverPriority[] = ['SOLVER_PRIORITY_BALANCED', 'SOLVER_PRIORITY_COVER', 'SOLVER_PRIORITY_AGENTS'];

/** What a planner does with the whole week, and the rules that it breaks. Publishing repeats `misses`. */
export function DraftActions({ week, roster, misses }: { week: Week; roster: Roster; misses: string }): ReactNode {
  const t = useText();
  const name = useNames();
  const { weekday, list } = useFormats();
  const [planned, setPlanned] = useState<Planned>();
  const rosterChange = useRosterChange();
  const [imported, setImported] = useState<Awaited<ReturnType<typeof importRoster>>>();
  // The times that were found no longer hold once the draft is replaced.
  async function change<T>(request: Promise<T>): Promise<T> {
    const answer = await rosterChange(request);
    setPlanned(undefined);
    setImported(undefined);
    return answer;
  }
  const run = useMutation({ mutationFn: (act: () => Promise<unknown>) => act() });
  const { solver, violations } = roster;
  const overtime = useHoursText().total(roster.agents);
  const solve = (fields: FormData) =>
    startSolver(week, {
      seedNumber: String(fields.get('seed')),
      overtimeAllowed: fields.has('overtime'),
      priority: fields.get('priority') as SolverPriority,
    });
  const upload = async (fields: FormData) => {
    const chosen = fields.get('file') as File;
    if (chosen.size > FILE_BYTES_MAX) throw new Refusal(t('roster.importTooLarge'));
    setImported(await change(importRoster(week, base64(new Uint8Array(await chosen.arrayBuffer())))));
  };
  const group = useQuery(staffGroupsQuery).data?.staffGroups.find((it) => it.staffGroupId === week.staff_group_id);
  const fileTitle = [t('nav.schedule'), group?.name, week.week].filter(Boolean).join('-');
  const file = `/v1/staff-groups/${encodeURIComponent(week.staff_group_id)}/rosters/${week.week}/file`;
  return (
    <section aria-label={t('roster.draft')}>
      {solver?.running ? (
        <div className="acts">
          <label>
            {t('roster.solving')} <progress max={10_000} value={solver.doneBasisPoints} />
          </label>
          <button type="button" onClick={() => run.mutate(() => change(stopSolver(week)))}>
            {t('roster.stop')}
          </button>
        </div>
      ) : (
        <div className="acts">
          <Action
            title={t('roster.solve')}
            effect={t('roster.solveEffect')}
            signed={false}
            act={(_, fields) => change(solve(fields))}
          >
            <div>
              <label>
                {t('roster.priority')}
                <select name="priority">
                  {PRIORITIES.map((it) => (
                    <option key={it} value={it}>
                      {t('roster.priorityName', { priority: wordOf(it, 'SOLVER_PRIORITY') })}
                    </option>
                  ))}
                </select>
              </label>
              <p className="quiet small">{t('roster.priorityNote')}</p>
            </div>
            <div>
              <label className="choice">
                <input name="overtime" type="checkbox" />
                {t('roster.allowOvertime')}
              </label>
              <p className="quiet small">{t('roster.allowOvertimeNote')}</p>
            </div>
            <label>
              {t('roster.seed')}
              <input
                name="seed"
                type="number"
                min={0}
                max={1e9}
                required
                defaultValue={Number(roster.seedNumber) + 1}
              />
            </label>
          </Action>
          <Action
            title={t('roster.import')}
            effect={t('roster.importEffect')}
            signed={false}
            act={(_, fields) => upload(fields)}
          >
            <label>
              {t('roster.file')}
              <input name="file" type="file" accept=".csv,.txt,.xlsx,.xls,.ods" required />
            </label>
          </Action>
          <button
            type="button"
            onClick={() => run.mutate(() => save(`${file}?language=${fileLanguage()}`, 'roster.csv', fileTitle))}
          >
            {t('roster.download')}
          </button>
          <PlanActivity week={week} roster={roster} done={setPlanned} />
          <RecordAbsence among={roster.agents.map((it) => it.agentId)} />
          {roster.drafted && (
            <>
              <Action
                title={t('roster.discard')}
                effect={t('roster.discardEffect')}
                signed={false}
                act={() => change(discardDraft(week))}
              />
              <Action
                main
                title={t('roster.publish')}
                effect={t('roster.publishEffect')}
                reasoned={false}
                act={({ author }) => change(publishRoster(week, author))}
              >
                {overtime && <p>{overtime}</p>}
                {misses && <p>{misses}</p>}
              </Action>
            </>
          )}
        </div>
      )}
      <Failed of={run} />
      <div aria-live="polite">
        {planned && <PlannedTimes of={planned} />}
        {imported && (
          <p>
            {t('roster.imported', {
              shifts: imported.shiftCount,
              agents: imported.agentCount,
              days: imported.dates.length,
            })}
          </p>
        )}
        {imported && imported.otherAgentIds.length > 0 && (
          <p className="missed">{t('roster.importedOthers', { names: list(imported.otherAgentIds.map(name)) })}</p>
        )}
      </div>
      {solver?.problem && (
        <p className="missed">
          <ServerText of={solver.problem} />
        </p>
      )}
      <ul>
        {violations.slice(0, VIOLATION_COUNT).map((it) => (
          <li key={`${it.agentId} ${it.fromMs} ${it.detail}`} className="outcome lost">
            {name(it.agentId)}, {weekday(it.fromMs)}: {t('roster.rule', { rule: wordOf(it.rule, 'ROSTER_RULE') })}{' '}
            <span className="quiet">
              (<ServerText of={it.detail} />)
            </span>
          </li>
        ))}
      </ul>
      {violations.length > VIOLATION_COUNT && (
        <p className="quiet">{t('roster.more', { count: violations.length - VIOLATION_COUNT })}</p>
      )}
    </section>
  );
}
