//! Adherence and conformance: the published roster, laid over the spans of an agent's timesheet.

use std::collections::BTreeMap;

use trunkline_model::facts::AdherenceRules;
use trunkline_model::facts::workforce::PlannedKind;
use trunkline_model::vocabulary::{Millis, Timestamp};

use super::week::overlap;
use super::{Excuse, ShiftVersion};

/// Time on queue is set against the roster when it is at most this far from a shift.
pub const NEAR_SHIFT: Millis = Millis::from_secs(12 * 3_600);

/// What a signed-in agent does.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum Actual {
    Engaged,
    Idle,
    /// Is not ready, for a reason.
    Paused(String),
}

/// A span of a timesheet. Time outside all spans is signed out.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ActualSpan {
    pub from: Timestamp,
    pub to: Timestamp,
    pub actual: Actual,
}

/// What the roster says of an instant.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Planned {
    OnQueue,
    /// A break, training, a meeting or coaching.
    Activity(PlannedKind),
    /// A contact runs past the end of the shift, or of one of its parts.
    Overrun,
    Off,
}

/// A span in which an agent did not do what was planned.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Exception {
    pub from: Timestamp,
    pub to: Timestamp,
    /// In order and without gaps; at least one.
    pub parts: Vec<ExceptionPart>,
    /// The excused part of it.
    pub excused: Millis,
}

impl Exception {
    /// A part that names it: what the agent did longest, and what was planned for most of that time.
    pub fn longest(&self) -> Option<&ExceptionPart> {
        let mut totals: BTreeMap<_, Millis> = BTreeMap::new();
        for (part, planned) in self.parts.iter().flat_map(|it| [(it, None), (it, Some(it.planned))]) {
            let total = totals.entry((&part.actual, planned)).or_default();
            *total = *total + part.to.since(part.from);
        }
        self.parts
            .iter()
            .rev()
            .max_by_key(|it| [None, Some(it.planned)].map(|planned| totals[&(&it.actual, planned)]))
    }
}

/// A part of an exception in which neither the plan nor the agent's state changed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ExceptionPart {
    pub from: Timestamp,
    pub to: Timestamp,
    pub planned: Planned,
    /// `None` is signed out, and all time on queue is [`Actual::Idle`].
    pub actual: Option<Actual>,
}

/// An agent's figures for a period.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Adherence {
    /// The time in shifts, and time on queue outside them if that counts.
    pub planned: Millis,
    pub on_queue: Millis,
    pub planned_on_queue: Millis,
    /// The exceptions above the tolerance.
    pub exceptions: Vec<Exception>,
    /// What was planned and done at the end of the period.
    pub last: Option<(Planned, Option<Actual>)>,
}

#[derive(Debug, Clone, Default)]
pub struct AgentPlan {
    pub versions: Vec<ShiftVersion>,
    pub excuses: Vec<Excuse>,
}

type PlannedSpan = (Timestamp, Timestamp, Planned);

impl AgentPlan {
    /// Adds the figures of `period` to `sum`. `spans` are in order and complete within `known`, which should reach a little
    /// further, so that a call or an exception at the edge is seen whole.
    pub fn judge(
        &self,
        rules: &AdherenceRules,
        spans: &[ActualSpan],
        known: (Timestamp, Timestamp),
        period: (Timestamp, Timestamp),
        sum: &mut Adherence,
    ) {
        let plan = self.planned(spans);
        let edges =
            plan.iter().flat_map(|it| [it.0, it.1]).chain(spans.iter().flat_map(|it| [it.from, it.to]));
        let mut edges: Vec<Timestamp> = edges
            .chain([known.0, known.1, period.0, period.1])
            .filter(|it| (known.0..=known.1).contains(it))
            .collect();
        edges.sort_unstable();
        edges.dedup();
        let mut parts: Vec<ExceptionPart> = Vec::new();
        for (from, to) in edges.windows(2).map(|it| (it[0], it[1])) {
            let Some(planned) = plan.iter().find(|it| it.0 <= from && from < it.1).map(|it| it.2) else {
                continue;
            };
            let actual = span_at(spans, from).map(|it| &it.actual);
            let on_queue = matches!(actual, Some(Actual::Engaged | Actual::Idle));
            let counted = overlap((from, to), period);
            let share = |applies: bool| if applies { counted } else { Millis::ZERO };
            sum.planned = sum.planned + share(matches!(planned, Planned::OnQueue | Planned::Activity(_)));
            sum.planned_on_queue = sum.planned_on_queue + share(planned == Planned::OnQueue);
            sum.on_queue = sum.on_queue + share(on_queue);
            if to == period.1 {
                sum.last = Some((planned, actual.cloned()));
            }
            let adheres = match planned {
                Planned::OnQueue => on_queue,
                Planned::Activity(kind) => matches_activity(rules, kind, actual),
                Planned::Overrun => true,
                Planned::Off => !(on_queue && rules.outside_counted),
            };
            if !adheres {
                let actual = if on_queue { Some(Actual::Idle) } else { actual.cloned() };
                let before = parts.pop_if(|it| it.to == from && it.planned == planned && it.actual == actual);
                parts.push(ExceptionPart { from: before.map_or(from, |it| it.from), to, planned, actual });
            }
        }
        for run in parts.chunk_by(|one, next| one.to == next.from) {
            let (from, to) = (run[0].from, run[run.len() - 1].to);
            if to.since(from) <= rules.tolerance_ms || overlap((from, to), period) == Millis::ZERO {
                continue;
            }
            let clipped = |it: &ExceptionPart| ExceptionPart {
                from: it.from.max(period.0),
                to: it.to.min(period.1),
                ..it.clone()
            };
            let parts: Vec<ExceptionPart> = run.iter().map(clipped).filter(|it| it.from < it.to).collect();
            let outside = parts.iter().filter(|it| it.planned == Planned::Off).map(|it| it.to.since(it.from));
            sum.planned = sum.planned + outside.sum();
            let (from, to) = (from.max(period.0), to.min(period.1));
            sum.exceptions.push(Exception { from, to, parts, excused: self.excused(from, to) });
        }
    }

    /// What was planned, by the roster as it stood at each instant. Of overlapping spans the first counts.
    fn planned(&self, spans: &[ActualSpan]) -> Vec<PlannedSpan> {
        // The end of a contact that began before an instant and runs over it.
        let free_at = |at: Timestamp| {
            span_at(spans, at)
                .filter(|it| it.actual == Actual::Engaged && it.from < at)
                .map_or(at, |it| it.to)
        };
        let mut plan = Vec::new();
        for ShiftVersion { shift, since, until, .. } in &self.versions {
            let mut add = |from: Timestamp, to: Timestamp, planned| {
                plan.push((from.max(*since), until.map_or(to, |it| it.min(to)), planned))
            };
            for (start, end) in shift.spans_outside(PlannedKind::is_off_duty) {
                let mut earliest = start;
                for activity in shift.activities.iter().filter(|it| (start..end).contains(&it.from)) {
                    // A break follows the call, and keeps its length.
                    let from = free_at(activity.from.max(earliest));
                    earliest = (from + activity.to.since(activity.from)).min(end);
                    add(from, earliest, Planned::Activity(activity.kind));
                }
                add(start, end, Planned::OnQueue);
                add(end, free_at(end), Planned::Overrun);
            }
            add(shift.from - NEAR_SHIFT, shift.to + NEAR_SHIFT, Planned::Off);
        }
        plan.retain(|it| it.0 < it.1);
        plan.sort_by_key(|it| (it.2 == Planned::Off, it.2 == Planned::Overrun));
        plan
    }

    /// Excuses may overlap.
    fn excused(&self, from: Timestamp, to: Timestamp) -> Millis {
        let mut excuses: Vec<&Excuse> = self.excuses.iter().collect();
        excuses.sort_by_key(|it| it.from);
        let add = |(from, sum): (Timestamp, Millis), it: &&Excuse| {
            (from.max(it.to), sum + overlap((from, to), (it.from, it.to)))
        };
        excuses.iter().fold((from, Millis::ZERO), add).1
    }
}

fn span_at(spans: &[ActualSpan], at: Timestamp) -> Option<&ActualSpan> {
    spans.get(spans.partition_point(|it| it.to <= at)).filter(|it| it.from <= at)
}

/// An agent may sign out for a break, which is no working time.
fn matches_activity(rules: &AdherenceRules, kind: PlannedKind, actual: Option<&Actual>) -> bool {
    let (work, rest) = (&rules.training_reasons, &rules.break_reasons);
    let (own, others) = if kind.is_work() { (work, rest) } else { (rest, work) };
    match actual {
        None => kind == PlannedKind::Break,
        Some(Actual::Paused(reason)) => own.contains(reason) || (own.is_empty() && !others.contains(reason)),
        Some(Actual::Engaged | Actual::Idle) => false,
    }
}
