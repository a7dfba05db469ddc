//! The reports: interval cells, contact records, timesheets, live counts.
//!
//! The state consists of one independent fold for each log: [`Contacts`], [`Agents`], [`Definitions`]. No fold reads
//! another, so the state does not depend on how the logs were interleaved. Numbers that need several logs are joined
//! when a report asks for them.

mod agreements;
mod audio_quality;
mod contacts;
mod definition;
mod definitions;
mod drill_down;
mod figures;
mod handling;
mod intervals;
mod live;
mod measured;
mod moves;
mod periods;
mod planning;
mod publish;
mod responses;
mod scope;
mod terms;
#[cfg(test)]
mod tests;
mod thresholds;
mod timesheet;
mod visits;
mod work;

pub use agreements::{Agreements, TermVersion};
pub use audio_quality::{AudioPeer, AudioRating, AudioTotals, Mos, Quotient, WorstLeg};
pub use contacts::{ContactEnd, ContactRecord, Contacts, LeftVoicemail, PromisedCallback};
pub use definition::{served_in_time, short};
pub use definitions::{Definitions, Threshold};
pub use drill_down::{DrillDown, DrillTarget, FIGURE_COUNTS, FigureCount};
pub use figures::{Figures, Metric, SHORT_ABANDON, WAIT_BOUNDS_SECS};
pub use handling::{ContactHandlings, Handling, HandlingIndex, SavedAnswers, WrapUp};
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
pub use responses::{MessageHistory, ResponseTime, ResponseTotals, response_times};
pub use scope::{Counted, Scope, WaitKind};
pub use terms::{
    JudgedPeriod, TermDay, TermExpected, TermMeter, TermPart, TermState, TermTally, TermValue, Verdict,
};
pub use thresholds::Thresholds;
pub use timesheet::{
    Account, Activity, ActivitySpan, Agents, Engagement, Presence, Quarter, SIGNED_IN, Session, Timesheet,
};
pub use visits::{CountedVisit, LISTED, contact_totals, stays, stays_with};
pub use work::Work;

use trunkline_model::kernel::{StateHash, StateHasher};
use trunkline_model::vocabulary::{AgentId, CompanyId, Timestamp};

/// Everything that is counted in one process.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Reporting {
    pub contacts: Contacts,
    pub agents: Agents,
    pub definitions: Definitions,
}

impl Reporting {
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
        let mut hasher = StateHasher::new();
        self.contacts.hash_into(&mut hasher);
        self.agents.hash_into(&mut hasher);
        self.definitions.hash_into(&mut hasher);
        hasher.finish()
    }
}
