//! Finds the contacts behind a figure, with the code that computes the figure.

use std::ops::{Range, RangeInclusive};

use crate::definitions::Definitions;
use crate::figures::Figures;
use crate::scope::Scope;
use crate::terms::{TermMeter, TermPart};
use crate::visits::CountedVisit;
use trunkline_model::facts::FlowOutReason;
use trunkline_model::vocabulary::{AgentId, Millis, QueueId, ResponseKind, Timestamp};

pub type FigureCount = fn(&Figures) -> u64;

/// The counts of a report, by their names in requests.
pub const FIGURE_COUNTS: [(&str, FigureCount); 23] = [
    ("entered", |it| it.visits.entered),
    ("answered", |it| it.visits.answered),
    ("answered_in_time", |it| it.tally.answered_within),
    ("answered_late", |it| it.tally.answered_after),
    ("abandoned", |it| it.visits.abandoned),
    ("abandoned_short", |it| it.tally.abandoned_short),
    ("abandoned_long", |it| it.visits.abandoned - it.tally.abandoned_short),
    ("flowed_out", |it| it.visits.flowed_out),
    ("waiting", |it| it.visits.waiting),
    ("callback", |it| it.callbacks.entered),
    ("callback_answered", |it| it.callbacks.answered),
    ("outbound", |it| it.outbound.entered),
    ("outbound_answered", |it| it.outbound.answered),
    ("handled", |it| it.work.handled_count),
    ("transferred", |it| it.work.transferred_count),
    ("consulted", |it| it.work.consulted_count),
    ("held", |it| it.work.held_count),
    ("requeued", |it| it.requeued.entered),
    ("requeued_abandoned", |it| it.requeued.abandoned),
    ("no_answer_needed", Figures::no_answer_needed_count),
    ("spam", Figures::spam_count),
    ("closed_unanswered", |it| it.responses[ResponseKind::Resolution as usize].closed_unanswered_count),
    ("last_message_no_answer_needed", |it| it.responses[ResponseKind::Next as usize].no_answer_needed_count),
];

/// The figure whose contacts are requested.
#[derive(Debug, Clone)]
pub enum DrillTarget {
    /// A count of a report; with a reason, only the contacts that flowed out for it.
    Report(FigureCount, Option<FlowOutReason>),
    Term(Box<TermMeter>, TermPart),
}

/// Selects the contacts that one figure counts.
#[derive(Debug, Clone)]
pub struct DrillDown {
    pub target: DrillTarget,
    pub definitions: Definitions,
    /// The time that the figure covers.
    pub period: Range<Timestamp>,
    /// The figure's queue. With a term: a queue that the contact was in.
    pub queue_id: Option<QueueId>,
    /// The figure's agent. With a term: an agent that took part.
    pub agent_id: Option<AgentId>,
    /// The requested range of the counted wait.
    pub waited: RangeInclusive<Millis>,
}

impl DrillDown {
    /// Contacts whose visits all began before this time are excluded.
    pub fn visits_from(&self) -> Timestamp {
        match self.target {
            DrillTarget::Report(..) => self.period.start,
            DrillTarget::Term(..) => self.period.start - TermMeter::BEGAN_BEFORE_MAX,
        }
    }

    /// Whether the figure counts the contact with these visits. Sets their thresholds.
    pub fn counts(&mut self, stays: &mut [CountedVisit]) -> bool {
        stays.iter_mut().for_each(|stay| self.definitions.set_threshold(stay));
        let scope = Scope { queues: self.queue_id.as_slice(), agent_id: self.agent_id.as_ref() };
        let mut in_scope = scope.count(stays);
        match &mut self.target {
            DrillTarget::Report(count, reason) => in_scope.any(|it| {
                let mut figures = Figures::default();
                figures.add(&it);
                count(&figures) > 0
                    && self.period.contains(&it.wait.entered_at)
                    && self.waited.contains(&it.wait.waited_ms())
                    && reason.is_none_or(|reason| it.reason == Some(reason))
            }),
            DrillTarget::Term(meter, part) => {
                let wait = meter.wait_of(stays).filter(|it| self.waited.contains(&it.waited_ms()));
                in_scope.next().is_some() && wait.is_some_and(|it| meter.counts(&it, &self.period, *part))
            }
        }
    }
}
