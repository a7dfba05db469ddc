//! The reports: interval cells, contact records, timesheets, live counts.
//!
//! The state consists of [`Contacts`], [`Agents`] and [`Definitions`], and does not depend on how the logs were interleaved.
//! Agents' time comes from `trunkline_work` alone. Other numbers that need several logs are joined when a report asks for them.

mod agreements;
mod audio_quality;
mod caller_time;
mod contacts;
mod definition;
mod definitions;
mod drill_down;
mod figures;
mod intervals;
mod live;
mod measured;
mod moves;
mod periods;
mod planning;
mod publish;
mod report;
mod responses;
mod scope;
mod terms;
#[cfg(test)]
mod tests;
mod thresholds;
mod visits;
mod work;

pub use agreements::{Agreements, TermVersion};
pub use audio_quality::{AudioPeer, AudioRating, AudioTotals, Mos, Quotient, WorstLeg};
pub use caller_time::{CallerTimes, InterpreterCall};
pub use contacts::{ContactEnd, ContactRecord, Contacts, LeftVoicemail, PromisedCallback};
pub use definition::{served_in_time, short};
pub use definitions::{Definitions, Threshold};
pub use drill_down::{DrillDown, DrillTarget, FIGURE_COUNTS, FigureCount};
pub use figures::{Figures, Metric, SHORT_ABANDON, WAIT_BOUNDS_SECS};
pub use intervals::{INTERVAL, IntervalCell, VisitCounts, interval_cells};
pub use live::{LiveBoard, live_board};
pub use measured::{Measured, VisitExit};
pub use moves::signs_in_early;
pub use periods::{Period, PeriodError, STEP_COUNT_MAX, Step, StepSpan};
pub use planning::erlang::{ErlangA, ErlangC, ServedWithin, agents_needed, blocking, lines_needed};
pub use planning::forecast::{COVERAGE, DAY_COUNT_MAX, DAY_COUNT_MIN, Forecast, ForecastInput, forecast};
pub use planning::intraday::{IntervalLoad, time_on_duty};
pub use planning::service_level::{Formula, Share, Tally};
pub use planning::staffing::{Demand, Goal, Service, Staffing, StaffingError, staffing};
pub use planning::today::{QueueToday, ServiceCounts, ServiceTarget, TREND_SPAN};
pub use publish::{LATE_MS, Measurement, OPEN_MS_MAX, Outline, Published, RULES_VERSION, Span};
pub use report::{ReportGroup, ReportQuery, ReportTotals};
pub use responses::{DelayedReply, MessageHistory, ResponseTime, ResponseTotals, response_times};
pub use scope::{Counted, Scope, WaitKind};
pub use terms::{
    JudgedPeriod, TermDay, TermExpected, TermMeter, TermPart, TermState, TermTally, TermValue, Verdict,
};
pub use thresholds::Thresholds;
pub use visits::{CountedVisit, LISTED, contact_totals, stays, stays_with};
pub use work::{
    Account, ActivitySpan, Agents, Annotations, ContactWork, OfferWork, Quarter, Quarters, REPORTED_MARGIN,
    SavedAnswers, SpanActivity, Timesheet, WorkIndex, WorkTotals, handled_totals, reported_agent,
    reported_contact,
};

use trunkline_model::facts::{AgentFact, ContactFact, Outcome, Recorded};
use trunkline_model::kernel::{Projection as _, StateHash, StateHasher};
use trunkline_model::vocabulary::{AgentId, CompanyId, Timestamp};
use trunkline_work::Finished;

/// Everything that is counted of one or several cells.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Reporting {
    pub contacts: Contacts,
    pub agents: Agents,
    pub definitions: Definitions,
}

impl Reporting {
    /// Applies a fact of the contacts log, unless it is a duplicate. Returns what it has finished.
    pub fn fold_contact(&mut self, event: &Recorded<ContactFact>) -> Vec<Finished> {
        // The fold of work drops an ended contact. It would take a later fact for a new contact that never ends.
        let ended = self.contacts.get(event.fact.contact_id()).is_some_and(|it| it.end.is_some());
        let duplicate = self.contacts.has_folded(event);
        self.contacts.fold(event);
        if duplicate || ended { Vec::new() } else { self.agents.fold_contact(event) }
    }

    /// Applies a record of the agents log, without its duplicates. Returns what it has finished.
    pub fn fold_agents(&mut self, outcome: &Outcome<AgentFact>) -> Vec<Finished> {
        self.agents.fold_agents(outcome)
    }

    /// The interval cells of one company that start in `from..to`.
    pub fn interval_cells(
        &self,
        company_id: &CompanyId,
        from: Timestamp,
        to: Timestamp,
    ) -> Vec<IntervalCell> {
        interval_cells(&self.contacts, &self.agents, &self.definitions, company_id, from, to)
    }

    /// The live counts of one company; `serves` says whether an agent can serve it.
    pub fn live_board(&self, company_id: &CompanyId, serves: impl Fn(&AgentId) -> bool) -> LiveBoard {
        live_board(&self.contacts, &self.agents, company_id, serves)
    }

    /// The digest of the state: equal for equal facts, however they were interleaved or repeated.
    pub fn state_hash(&self) -> StateHash {
        self.state_hash_with(&self.definitions)
    }

    /// The same for a cell that shares its definitions with the others.
    pub fn state_hash_with(&self, definitions: &Definitions) -> StateHash {
        let mut hasher = StateHasher::new();
        self.contacts.hash_into(&mut hasher);
        self.agents.hash_into(&mut hasher);
        definitions.hash_into(&mut hasher);
        hasher.finish()
    }
}

/// The digest of a cluster, from those of its cells in their order. That of a single cell is its own.
pub fn hash_of_cells(hashes: impl IntoIterator<Item = StateHash>) -> Option<StateHash> {
    hashes.into_iter().reduce(|earlier, next| {
        let mut hasher = StateHasher::new();
        hasher.bytes(&earlier.0).bytes(&next.0);
        hasher.finish()
    })
}
