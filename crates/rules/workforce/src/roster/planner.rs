//! Judges and changes the roster of a week.

use std::collections::{BTreeMap, BTreeSet};

use jiff::civil::Date;
use jiff::tz::TimeZone;
use trunkline_directory_rules::Directory;
use trunkline_model::facts::calendar::{parse_date, time_zone};
use trunkline_model::facts::workforce::{PlannedActivity, PlannedKind, RequestStatus, Shift, WorkforceFact};
use trunkline_model::facts::{Agent, Queue, WorkRules};
use trunkline_model::kernel::rows::Rows;
use trunkline_model::vocabulary::{AgentId, Millis, StaffGroupId, Timestamp, WorkRuleId};

use super::check::{AgentLimits, Rule, Violation};
use super::hours::WeekTarget;
use super::leave::{LeaveCache, with_leave};
use super::records::{SHIFT_LENGTH_MAX, ShiftVersion, WeekRoster};
use super::rosters::{Rosters, RowCache};
use super::week::{MARGIN_DAY_COUNT, Week, instant, local, weekday};
use super::{Rejection, breaks};
use crate::skills::Eligibility;

/// The most shifts of a week. A draft is one record of the log.
pub(super) const SHIFT_COUNT_MAX: usize = 10_000;
/// The most activities of a shift, without leave.
pub(super) const ACTIVITY_COUNT_MAX: usize = 16;

/// The rosters and the configuration at one instant.
pub struct Planner<'a> {
    pub rosters: Rosters<'a>,
    pub directory: &'a Directory,
    pub now: Timestamp,
    pub zone: TimeZone,
    /// By agent and week. A balance reads up to a year of shifts, and one query judges an agent many times.
    pub(super) targets: RowCache<WeekTarget>,
    /// Likewise.
    pub(super) usual_days: RowCache<[Millis; 7]>,
    pub(super) leave_cache: LeaveCache,
}

impl<'a> Planner<'a> {
    pub fn new(rows: &'a dyn Rows, directory: &'a Directory, now: Timestamp) -> Self {
        let zone =
            directory.operator(now).and_then(|it| time_zone(&it.time_zone).ok()).unwrap_or(TimeZone::UTC);
        Self {
            rosters: Rosters::new(rows),
            directory,
            now,
            zone,
            targets: RowCache::default(),
            usual_days: RowCache::default(),
            leave_cache: LeaveCache::default(),
        }
    }

    pub fn zone_name(&self) -> String {
        self.zone.iana_name().unwrap_or("UTC").to_owned()
    }

    pub fn today(&self) -> Date {
        local(&self.zone, self.now).date()
    }

    pub fn today_and_month(&self) -> (Timestamp, Timestamp) {
        let today = self.today();
        (instant(&self.zone, today, 0), instant(&self.zone, today.first_of_month(), 0))
    }

    /// The week of a date, written as `2027-03-24`.
    ///
    /// # Errors
    /// When the date is malformed or the staff group is unknown.
    pub fn week(&self, staff_group_id: &StaffGroupId, date: &str) -> Result<Week, Rejection> {
        let date = parse_date(date).map_err(|error| Rejection::Malformed(error.to_string()))?;
        let week = Week::new(staff_group_id.clone(), date, self.zone.clone())?;
        let defined = [self.now, self.now.max(week.midnight(6))]
            .iter()
            .any(|at| self.directory.staff_group(staff_group_id, *at).is_some());
        if defined { Ok(week) } else { Err(Rejection::UnknownStaffGroup(staff_group_id.clone())) }
    }

    /// The week of an instant.
    pub fn week_at(&self, staff_group_id: &StaffGroupId, at: Timestamp) -> Result<Week, Rejection> {
        self.week(staff_group_id, &local(&self.zone, at).date().to_string())
    }

    /// As [`Planner::week_at`], also for a staff group that has been removed and still has published shifts.
    pub fn any_week_at(&self, staff_group_id: &StaffGroupId, at: Timestamp) -> Option<Week> {
        Week::new(staff_group_id.clone(), local(&self.zone, at).date(), self.zone.clone()).ok()
    }

    pub fn roster(&self, week: &Week) -> &WeekRoster {
        self.rosters.week(&week.staff_group_id, &week.monday.to_string())
    }

    /// Whether a planner has decided a day's shifts, so that a day without any is a gap. With `draft`, an open draft counts as published now.
    pub fn is_rostered(&self, staff_group_id: &StaffGroupId, date: Date, draft: bool) -> bool {
        let Ok(week) = Week::new(staff_group_id.clone(), date, self.zone.clone()) else { return false };
        let (roster, day) = (self.roster(&week), weekday(date).1 as i32);
        let drafted_at = (draft && roster.draft.is_some()).then_some(self.now);
        // The solver drafts no shift in the past, but an import may have one.
        self.rosters.first_published_at(staff_group_id, week.monday).or(drafted_at).is_some_and(|at| {
            at <= week.midnight(day) || roster.shifts(draft).iter().any(|it| week.day_of(it.from) == day)
        })
    }

    /// The agents that are in the staff group at the start or the end of the week.
    pub fn members(&self, week: &Week) -> BTreeSet<&'a AgentId> {
        let instants = [0, 6].map(|day| self.now.max(week.midnight(day)));
        instants
            .iter()
            .flat_map(|at| self.directory.staff_group_agents(&week.staff_group_id, *at))
            .map(|it| &it.agent_id)
            .collect()
    }

    /// An agent's whole days of leave with a status that overlap a span.
    pub(super) fn leave(
        &self,
        agent_id: &AgentId,
        status: RequestStatus,
        from: Timestamp,
        to: Timestamp,
    ) -> Vec<(Timestamp, Timestamp)> {
        let all = self.rosters.leave_after(agent_id, from).iter().map(|it| &it.absence);
        all.filter(|it| it.status == status && it.from < to && !it.part_day)
            .map(|it| (it.from, it.to))
            .collect()
    }

    /// The rules that the draft or the published roster breaks.
    pub fn violations(&self, week: &Week, draft: bool) -> Vec<Violation> {
        let agents: BTreeSet<&AgentId> =
            self.roster(week).shifts(draft).iter().map(|it| &it.agent_id).collect();
        let of = |agent_id| {
            let mut found =
                self.limits(week, agent_id).violations(week, &self.shifts_around(week, agent_id, draft));
            // After a move, some of the shifts belong to another staff group, which judges them.
            let own = |from| self.roster(week).shifts_of(agent_id, draft).any(|it| it.from == from);
            found.retain(|it| {
                !matches!(it.rule, Rule::Membership | Rule::Certification | Rule::Pattern | Rule::Absence)
                    || own(it.from)
            });
            found
        };
        agents.into_iter().flat_map(of).collect()
    }

    /// Removes shifts from the draft, by agent and start, and adds others. The draft may break rules.
    ///
    /// # Errors
    /// When a shift is malformed, or one to remove is gone or has changed.
    pub fn change(
        &self,
        week: &Week,
        removed: &[Shift],
        added: Vec<Shift>,
        author: String,
    ) -> Result<WorkforceFact, Rejection> {
        let roster = self.roster(week);
        if roster.shifts(true).len() + added.len() > SHIFT_COUNT_MAX + removed.len() {
            return Err(Rejection::NotPossible("a week has at most 10,000 shifts: divide the staff group"));
        }
        let present = |it: &Shift| {
            let found = roster.shifts_of(&it.agent_id, true).find(|shift| shift.from == it.from);
            // A copy with activities is what the planner saw. Another planner may have changed the shift since.
            let seen = |shift: &&Shift| {
                it.activities.is_empty() || (it.to, &it.activities) == (shift.to, &shift.activities)
            };
            found.filter(seen).cloned().ok_or_else(|| Rejection::ShiftGone(it.agent_id.clone()))
        };
        let mut removed: Vec<Shift> = removed.iter().map(present).collect::<Result<_, _>>()?;
        let added: Vec<Shift> =
            added.into_iter().map(|it| self.completed(week, it)).collect::<Result<_, _>>()?;
        let same_day = |new: &Shift| {
            let day = week.day_of(new.from);
            roster.shifts_of(&new.agent_id, true).filter(move |it| week.day_of(it.from) == day)
        };
        let gone = BTreeSet::from_iter(&removed);
        let others: BTreeSet<&Shift> =
            added.iter().flat_map(same_day).filter(|it| !gone.contains(it)).collect();
        let mut added = self.joined(week, others.iter().copied().cloned().chain(added).collect());
        removed.extend(others.iter().filter(|it| !added.contains(it)).copied().cloned());
        added.retain(|it| !others.contains(it));
        Ok(shifts_changed(week, false, removed, added, &author))
    }

    /// Makes one split shift of an agent's shifts of a day, unless they overlap or would be no well-formed shift.
    pub(super) fn joined(&self, week: &Week, mut shifts: Vec<Shift>) -> Vec<Shift> {
        shifts.sort();
        shifts.dedup_by(|next, first| {
            let same_day =
                next.agent_id == first.agent_id && week.day_of(next.from) == week.day_of(first.from);
            if !same_day || next.from < first.to {
                return false;
            }
            let gap = PlannedActivity { from: first.to, to: next.from, kind: PlannedKind::Gap };
            let mut activities = [&first.activities[..], &next.activities[..]].concat();
            activities.extend((gap.from < gap.to).then_some(gap));
            let whole =
                Shift { to: next.to, activities, pinned: first.pinned || next.pinned, ..first.clone() };
            self.completed(week, whole).map(|whole| *first = whole).is_ok()
        });
        shifts
    }

    /// Publishes the draft. A broken rule prevents that, unless its shift is published and has begun, or the published
    /// roster breaks it alike because of a later pattern, contract or overtime in another week.
    ///
    /// # Errors
    /// When there is no draft, or it breaks a rule.
    pub fn publish(&self, week: &Week, author: String) -> Result<Vec<WorkforceFact>, Rejection> {
        let roster = self.roster(week);
        roster.draft.as_ref().ok_or(Rejection::NoDraft)?;
        let (mut violations, before) = (self.violations(week, true), self.violations(week, false));
        violations.retain(|it| {
            !matches!(it.rule, Rule::Overtime | Rule::Balance | Rule::Pattern) || !before.contains(it)
        });
        violations.retain(|it| {
            let kept = roster
                .shifts_of(&it.agent_id, true)
                .filter(|shift| shift.from == it.from)
                .all(|shift| roster.published.contains(shift));
            it.from > self.now || !kept
        });
        if !violations.is_empty() {
            return Err(Rejection::RulesBroken(violations));
        }
        let mut replaced: BTreeMap<&StaffGroupId, Vec<Shift>> = BTreeMap::new();
        for agent_id in self.members(week) {
            let published = self.rosters.shifts_of(agent_id, week.midnight(0), week.midnight(7));
            for it in published.filter(|it| self.replaces(week, it)) {
                replaced.entry(&it.staff_group_id).or_default().push(it.shift.clone());
            }
        }
        let removal = |(staff_group_id, shifts): (&StaffGroupId, _)| {
            shifts_changed(&week.of_group(staff_group_id), true, shifts, Vec::new(), &author)
        };
        let mut facts = Vec::from_iter(replaced.into_iter().map(removal));
        let (staff_group_id, week) = (week.staff_group_id.clone(), week.monday.to_string());
        facts.push(WorkforceFact::RosterPublished { staff_group_id, week, author });
        Ok(facts)
    }

    /// Whether publishing a week removes a coming shift of a removed staff group, whose roster can no longer be edited.
    fn replaces(&self, week: &Week, ShiftVersion { staff_group_id, shift, .. }: &ShiftVersion) -> bool {
        week.contains(shift.from)
            && self.now < shift.from
            && self.directory.staff_group(staff_group_id, shift.from).is_none()
            && *staff_group_id != week.staff_group_id
    }

    /// Checks the form of a new shift, gives one without a break the breaks that it needs, and adds its agent's leave.
    pub(super) fn completed(&self, week: &Week, mut shift: Shift) -> Result<Shift, Rejection> {
        self.agent(week, &shift.agent_id).ok_or_else(|| Rejection::UnknownAgent(shift.agent_id.clone()))?;
        shift.activities.retain(|it| it.kind != PlannedKind::Leave);
        shift.activities.sort();
        let at_edge = |it: &PlannedActivity| {
            it.kind == PlannedKind::Gap && (it.from == shift.from || it.to == shift.to)
        };
        let inside =
            shift.activities.iter().all(|it| shift.from <= it.from && it.from < it.to && it.to <= shift.to);
        let problem = if !week.contains(shift.from) {
            "does not start in this week"
        } else if shift.to <= shift.from || shift.to > shift.from + SHIFT_LENGTH_MAX {
            "must end after its start, and within 24 hours"
        } else if !inside || shift.activities.windows(2).any(|it| it[1].from < it[0].to) {
            "has activities that overlap or lie outside it"
        } else if shift.activities.iter().any(at_edge) {
            "begins or ends with a gap"
        } else if shift.activities.len() > ACTIVITY_COUNT_MAX {
            "has more than 16 activities"
        } else {
            if !shift.has(PlannedKind::Break) {
                let rules = self.work_rules(week, &shift.agent_id);
                breaks::place_needed(&mut shift, &rules);
            }
            return Ok(with_leave(&shift, &self.part_leave_around(week, &shift.agent_id)));
        };
        Err(Rejection::Malformed(format!("the shift of {} {problem}", shift.agent_id)))
    }

    /// The definition in force at the start of the week, or else at its end.
    fn agent(&self, week: &Week, agent_id: &AgentId) -> Option<&'a Agent> {
        [0, 6].iter().find_map(|day| self.directory.agent(agent_id, self.now.max(week.midnight(*day))))
    }

    pub(super) fn work_rules(&self, week: &Week, agent_id: &AgentId) -> WorkRules {
        self.rules_at(self.agent(week, agent_id), self.now.max(week.midnight(0)))
    }

    pub(super) fn rules_at(&self, agent: Option<&Agent>, at: Timestamp) -> WorkRules {
        let own = agent.and_then(|it| it.work_rule_id.as_ref());
        let rules = self.directory.operator(at).and_then(|it| it.rostering.rules(own));
        rules
            .cloned()
            .unwrap_or_else(|| WorkRules::unlimited(WorkRuleId::from_name("none").expect("a word is an id")))
    }

    pub(super) fn limits(&self, week: &Week, agent_id: &AgentId) -> AgentLimits {
        let barred = |day: usize| {
            let [at, end] = [day, day + 1].map(|day| self.now.max(week.midnight(day as i32)));
            let group =
                self.directory.agent(agent_id, at).and_then(|it| self.directory.staff_group_of(it, at));
            let Some(group) = group.filter(|it| it.staff_group_id == week.staff_group_id) else {
                return Some(Rule::Membership);
            };
            let certified = |queue: &Queue| {
                [at, end].iter().all(|at| self.directory.certified(agent_id, &queue.company_id, *at))
            };
            let queues = || group.queues.iter().filter_map(|it| self.directory.queue(it, at));
            // A company without an exam does not help an agent who lacks the skills for it.
            let serves_none = || {
                let eligibility = Eligibility::new(self.directory, at, &week.staff_group_id, at..end);
                eligibility.skilled(agent_id).any(|it| it) && !eligibility.served(agent_id).contains(&true)
            };
            let barred = !queues().any(certified) || !queues().all(certified) && serves_none();
            barred.then_some(Rule::Certification)
        };
        AgentLimits {
            rules: self.work_rules(week, agent_id),
            target: self.target(week, agent_id),
            pattern: self.pattern(week, agent_id),
            leave: self.leave_around(week, agent_id),
            part_leave: self.part_leave_around(week, agent_id),
            begun: self
                .roster(week)
                .shifts_of(agent_id, false)
                .filter(|it| it.from <= self.now)
                .map(|it| (it.from, it.to))
                .collect(),
            barred: std::array::from_fn(barred),
        }
    }

    pub(super) fn leave_around(&self, week: &Week, agent_id: &AgentId) -> Vec<(Timestamp, Timestamp)> {
        self.leave(agent_id, RequestStatus::Approved, week.midnight(-7), week.midnight(14))
    }

    /// An agent's shifts in the week, and its published ones in the margins and in other staff groups; in order.
    pub(super) fn shifts_around(&self, week: &Week, agent_id: &AgentId, draft: bool) -> Vec<&Shift> {
        let (from, to) = (week.midnight(-MARGIN_DAY_COUNT), week.midnight(7 + MARGIN_DAY_COUNT));
        let published = self.rosters.shifts_of(agent_id, from, to);
        let others =
            published.filter(|it| it.staff_group_id != week.staff_group_id || !week.contains(it.shift.from));
        let others = others.filter(|it| !(draft && self.replaces(week, it)));
        let mut shifts: Vec<&Shift> =
            others.map(|it| &it.shift).chain(self.roster(week).shifts_of(agent_id, draft)).collect();
        shifts.sort_by_key(|it| it.from);
        shifts
    }

    /// The rules that an agent would newly break with one more shift, and perhaps one less.
    pub(super) fn new_violations(
        &self,
        week: &Week,
        draft: bool,
        agent_id: &AgentId,
        removed: Option<&Shift>,
        added: Option<&Shift>,
    ) -> Vec<Violation> {
        let (limits, before) = (self.limits(week, agent_id), self.shifts_around(week, agent_id, draft));
        let mut after: Vec<&Shift> =
            before.iter().copied().filter(|it| Some(*it) != removed).chain(added).collect();
        after.sort_by_key(|it| it.from);
        let (before, mut after) = (limits.violations(week, &before), limits.violations(week, &after));
        after.retain(|it| !before.contains(it));
        after
    }
}

pub(super) fn shifts_changed(
    week: &Week,
    published: bool,
    removed: Vec<Shift>,
    added: Vec<Shift>,
    author: &str,
) -> WorkforceFact {
    let (staff_group_id, week) = (week.staff_group_id.clone(), week.monday.to_string());
    WorkforceFact::ShiftsChanged {
        staff_group_id,
        week,
        published,
        removed,
        added,
        author: author.to_owned(),
    }
}
