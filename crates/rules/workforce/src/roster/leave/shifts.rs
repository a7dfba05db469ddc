//! The changes of rosters that follow from approved leave. None of them changes what is past.

use trunkline_model::facts::workforce::{PlannedActivity, PlannedKind, Shift, WorkforceFact};
use trunkline_model::vocabulary::{AbsenceId, AgentId, Millis, Timestamp};

use crate::roster::planner::shifts_changed;
use crate::roster::{Absence, DAY, Leave, Planner, Week};

type Span = (Timestamp, Timestamp);

impl Planner<'_> {
    /// The spans in which leave for parts of days frees an agent, for the shifts of a week.
    pub(in crate::roster) fn part_leave_around(&self, week: &Week, agent_id: &AgentId) -> Vec<Span> {
        let all =
            self.rosters.leave_after(agent_id, week.midnight(-7)).iter().filter_map(|it| freed(it, None));
        all.filter(|it| week.midnight(0) < it.1 && it.0 < week.midnight(8)).collect()
    }

    pub(super) fn take_from_shifts(&self, absence: &Absence, author: &str) -> Vec<WorkforceFact> {
        let now = whole_minute(self.now);
        let rest = |shift: &Shift| match absence.part_day {
            true => Some(cut_out(shift.clone(), (absence.from.max(now), absence.to))),
            false => part_before(shift, now),
        };
        self.revise(absence, rest, author)
    }

    /// Cancels leave for a part of a day. The shift is still there, so the agent is back on queue.
    pub(super) fn return_to_shifts(
        &self,
        absence_id: &AbsenceId,
        absence: &Absence,
        author: &str,
    ) -> Vec<WorkforceFact> {
        let all = self.rosters.leave_after(&absence.agent_id, absence.from - DAY).iter();
        let spans: Vec<Span> =
            all.filter_map(|it| freed(it, (it.absence_id == *absence_id).then_some(self.now))).collect();
        self.revise(absence, |shift| Some(with_leave(shift, &spans)), author)
    }

    /// Replaces or removes the shifts that an absence concerns and that are not over, published or drafted.
    fn revise(
        &self,
        absence: &Absence,
        revised: impl Fn(&Shift) -> Option<Shift>,
        author: &str,
    ) -> Vec<WorkforceFact> {
        let mut facts = Vec::new();
        for week in self.weeks_of(absence) {
            let roster = self.roster(&week);
            let changes = |draft: bool| {
                let concerned = roster
                    .shifts_of(&absence.agent_id, draft)
                    .filter(|it| absence.concerns(it) && self.now < it.to);
                concerned.map(|it| (it.clone(), revised(it))).filter(|(old, new)| new.as_ref() != Some(old))
            };
            let (mut removed, mut added) = (Vec::new(), Vec::new());
            for (old, new) in changes(false) {
                // The fold adds a published shift to the draft too, also when the planner has moved or removed the old one.
                removed.extend(new.clone().filter(|_| !roster.shifts(true).contains(&old)));
                facts.push(shifts_changed(&week, true, vec![old], Vec::from_iter(new), author));
            }
            for (old, new) in changes(true).filter(|it| !roster.published.contains(&it.0)) {
                removed.push(old);
                added.extend(new);
            }
            facts.extend((!removed.is_empty()).then(|| shifts_changed(&week, false, removed, added, author)));
        }
        facts
    }

    /// The weeks of the agent's published shifts in an absence, and those of its staff group that may have a draft.
    fn weeks_of(&self, absence: &Absence) -> Vec<Week> {
        let first = absence.from.max(self.now) - DAY;
        let days = (first.0..absence.to.0 + DAY.0).step_by(DAY.0 as usize).map(Timestamp);
        let drafted = days.filter_map(|at| Some((self.group_at(&absence.agent_id, at.max(self.now))?, at)));
        let published = self.rosters.shifts_in(absence).map(|it| (&it.staff_group_id, it.shift.from));
        let mut weeks: Vec<Week> = Vec::new();
        for (group, at) in published.chain(drafted) {
            if !weeks.iter().any(|it| it.contains(at) && it.staff_group_id == *group) {
                weeks.extend(self.any_week_at(group, at));
            }
        }
        weeks
    }
}

/// The shift with exactly this leave.
pub(in crate::roster) fn with_leave(shift: &Shift, spans: &[Span]) -> Shift {
    let mut bare = shift.clone();
    bare.activities.retain(|it| it.kind != PlannedKind::Leave);
    spans.iter().copied().fold(bare, cut_out)
}

/// Turns a shift's work in a span into leave. Breaks stay, so the leave is exactly the work that it takes away.
pub(in crate::roster) fn cut_out(mut shift: Shift, (from, to): Span) -> Shift {
    let remains = |it: PlannedActivity| match it.kind.is_work() && from < to {
        true => vec![
            PlannedActivity { to: it.to.min(from), ..it },
            PlannedActivity { from: it.from.max(to), ..it },
        ],
        false => vec![it],
    };
    shift.activities = shift.activities.into_iter().flat_map(remains).filter(|it| it.from < it.to).collect();
    let leave = |(start, end): Span| PlannedActivity {
        from: start.max(from),
        to: end.min(to),
        kind: PlannedKind::Leave,
    };
    let leave: Vec<PlannedActivity> = shift.on_queue().map(leave).filter(|it| it.from < it.to).collect();
    shift.activities.extend(leave);
    shift.activities.sort();
    shift
}

/// What leave for a part of a day frees: its time between the approval and a cancellation.
fn freed(leave: &Leave, cancelled_at: Option<Timestamp>) -> Option<Span> {
    let (absence, approval) = (&leave.absence, leave.approval.as_ref().filter(|_| leave.absence.part_day)?);
    let end =
        approval.cancelled_at.or(cancelled_at).map_or(absence.to, |at| whole_minute(at).min(absence.to));
    Some((absence.from.max(whole_minute(approval.approved_at)), end)).filter(|it| it.0 < it.1)
}

fn whole_minute(at: Timestamp) -> Timestamp {
    at.floor_to(Millis::from_secs(60))
}

/// A shift up to an instant; `None` when it has not begun by then.
fn part_before(shift: &Shift, at: Timestamp) -> Option<Shift> {
    let gap =
        shift.activities.iter().find(|it| it.kind == PlannedKind::Gap && (it.from..=it.to).contains(&at));
    let to = gap.map_or(at, |it| it.from);
    let begun = shift.activities.iter().filter(|it| it.from < to);
    let activities = begun.map(|it| PlannedActivity { to: it.to.min(to), ..*it }).collect();
    (shift.from < to).then(|| Shift { to, activities, ..shift.clone() })
}
