//! What one contact adds to the value of a term.

use super::{plus, positive};
use crate::definition::{served_in_time, short};
use crate::measured::{Measured, VisitExit};
use crate::responses::ResponseTime;
use trunkline_model::vocabulary::{Channel, Millis, Term, TermMetric};

/// A visit's contribution to numerator and denominator; `None` when the visit doesn't count. The numerator is a count for a share,
/// else milliseconds. `elapsed` gives the duration of a response time on the term's clock.
pub(super) fn contribution(
    term: &Term,
    visit: &Measured,
    elapsed: impl Fn(&ResponseTime) -> Millis,
) -> Option<(u64, u64)> {
    let (definition, answered) = (&term.service_level, visit.leaving == VisitExit::Answered);
    let above = match term.metric {
        TermMetric::ServiceLevel | TermMetric::IntervalsKept => {
            served_in_time(definition, visit).map(u64::from)
        }
        TermMetric::Abandonment if visit.leaving == VisitExit::Waiting || short(definition, visit) => None,
        TermMetric::Abandonment => Some(u64::from(visit.leaving == VisitExit::Abandoned)),
        TermMetric::AverageSpeedOfAnswer => answered.then(|| positive(visit.waited_ms())),
        TermMetric::AverageHandlingTime => (answered && !visit.in_progress)
            .then(|| positive(visit.talk_ms + visit.hold_ms + visit.wrap_up_ms)),
        // A caller that still waits has waited that long already.
        TermMetric::LongestWait => Some(positive(visit.waited_ms())),
        TermMetric::DigitalShare => {
            (visit.channel != Channel::Task).then_some(u64::from(visit.channel != Channel::Voice))
        }
        // Quality measures these: see `TermMeter::add_quality`.
        TermMetric::QualityScore
        | TermMetric::CustomerAccuracy
        | TermMetric::BusinessAccuracy
        | TermMetric::ComplianceAccuracy
        | TermMetric::Csat
        | TermMetric::Nps
        | TermMetric::FirstContactResolution => None,
        TermMetric::FirstResponseInTime
        | TermMetric::NextResponseInTime
        | TermMetric::ResolutionInTime
        | TermMetric::AverageFirstResponseTime
        | TermMetric::AverageNextResponseTime
        | TermMetric::AverageResolutionTime => {
            let times = visit.responses.iter().filter(|it| Some(it.kind) == term.metric.response());
            return times.filter_map(|it| of_response(term, it, elapsed(it))).map(|it| (it, 1)).reduce(plus);
        }
    };
    Some((above?, 1))
}

/// A wait that an agent has closed without a reason is missed. Any other wait without an answer is missed once it is longer than
/// the threshold, and doesn't count until then.
fn of_response(term: &Term, time: &ResponseTime, elapsed: Millis) -> Option<u64> {
    let in_time = elapsed <= term.service_level.threshold_ms;
    match (term.metric.share(), time.closed) {
        (true, Some(result)) => (!result.excuses()).then_some(0),
        (true, None) => (time.answered || !in_time).then_some(u64::from(in_time)),
        (false, _) => time.answered.then(|| positive(elapsed)),
    }
}
