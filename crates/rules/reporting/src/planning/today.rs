//! The figures that the floor shows: service level by the agreed definition, abandons, ASA and AHT, and their recent trend.

use std::ops::Range;

use crate::definition::served_in_time;
use crate::intervals::INTERVAL;
use crate::measured::{Measured, VisitExit};
use crate::scope::{Counted, WaitKind};
use trunkline_model::vocabulary::{Millis, QueueId, ServiceLevel, Term, TermMetric, Timestamp};

const TREND_INTERVAL_COUNT: usize = 8;
/// How far the trend of a queue looks back, at most.
pub const TREND_SPAN: Millis = Millis(INTERVAL.0 * TREND_INTERVAL_COUNT as i64);
const RECENT_SPAN: Millis = Millis::from_secs(30 * 60);

/// The service level that is agreed for a queue or a company.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ServiceTarget {
    /// Which contacts count, and which are in time.
    pub definition: ServiceLevel,
    /// In hundredths of a percent; `None` when no term applies.
    pub basis_points: Option<u32>,
}

impl ServiceTarget {
    pub fn of_term(term: &Term) -> Option<Self> {
        let basis_points = match term.metric {
            TermMetric::ServiceLevel => term.target_basis_points,
            TermMetric::IntervalsKept => term.interval_basis_points,
            _ => return None,
        };
        Some(Self { definition: term.service_level, basis_points: Some(basis_points) })
    }

    /// The target of a queue: a term that names it takes precedence over one for all queues. Without a queue, the company's
    /// target.
    pub fn of(terms: &[Term], queue_id: Option<&QueueId>) -> Self {
        let naming = terms.iter().filter(|term| queue_id.is_some_and(|it| term.queues.contains(it)));
        let general = terms.iter().filter(|term| term.queues.is_empty());
        let none = Self { definition: ServiceLevel::DEFAULT, basis_points: None };
        naming.chain(general).find_map(Self::of_term).unwrap_or(none)
    }
}

/// Counts and sums of contacts. Ratios are formed when they are shown.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct ServiceCounts {
    pub offered_count: u64,
    /// Of these, those that were answered.
    pub answered_count: u64,
    /// Of these, those whose caller gave up.
    pub abandoned_count: u64,
    /// Contacts served in time, and contacts that count.
    pub service_level: (u64, u64),
    pub answered_wait_ms: Millis,
    /// Contacts that an agent was in charge of.
    pub handled_count: u64,
    /// Talk, hold and wrap-up.
    pub handle_ms: Millis,
}

fn count(ratio: &mut (u64, u64), in_time: Option<bool>) {
    ratio.0 += u64::from(in_time == Some(true));
    ratio.1 += u64::from(in_time.is_some());
}

fn offered(counted: &Counted) -> Option<&Measured> {
    (counted.kind == WaitKind::Offered && counted.wait_in_scope).then_some(&counted.wait)
}

impl ServiceCounts {
    /// Counts one wait of a contact, with the work that followed it.
    pub fn add(&mut self, counted: &Counted, definition: &ServiceLevel) {
        self.handled_count += counted.finished_work().handled_count;
        self.handle_ms = self.handle_ms + counted.finished_work().total_ms();
        let Some(wait) = offered(counted) else { return };
        self.offered_count += 1;
        self.abandoned_count += u64::from(wait.leaving == VisitExit::Abandoned);
        if wait.leaving == VisitExit::Answered {
            self.answered_count += 1;
            self.answered_wait_ms = self.answered_wait_ms + wait.waited_ms();
        }
        count(&mut self.service_level, served_in_time(definition, wait));
    }

    /// The average handling time; `None` before the first contact has taken any time.
    pub fn aht(&self) -> Option<Millis> {
        let aht = self.handle_ms.0.checked_div(i64::try_from(self.handled_count).ok()?)?;
        (aht > 0).then_some(Millis(aht))
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct QueueToday {
    pub target: ServiceTarget,
    /// Since midnight.
    pub counts: ServiceCounts,
    /// The service level of the last 30 minutes. A caller who still waits is late once the threshold has passed, so that a
    /// backlog shows before its callers are answered.
    pub recent: (u64, u64),
    /// The service level of the last quarter-hours, the present one last.
    pub trend: [(u64, u64); TREND_INTERVAL_COUNT],
}

impl QueueToday {
    pub fn new(target: ServiceTarget) -> Self {
        Self { target, counts: ServiceCounts::default(), recent: (0, 0), trend: Default::default() }
    }

    /// Counts one wait in the queue. The recent figures reach back beyond midnight.
    pub fn add(&mut self, counted: &Counted, today: &Range<Timestamp>, now: Timestamp) {
        let definition = &self.target.definition;
        if today.contains(&counted.wait.entered_at) {
            self.counts.add(counted, definition);
        }
        let Some(wait) = offered(counted) else { return };
        let in_time = served_in_time(definition, wait);
        let age = now.floor_to(INTERVAL).since(wait.entered_at.floor_to(INTERVAL)).0 / INTERVAL.0;
        if let Some(interval) = usize::try_from(age).ok().and_then(|age| self.trend.iter_mut().rev().nth(age))
        {
            count(interval, in_time);
        }
        if wait.leaving == VisitExit::Waiting {
            let answered_now = Measured { leaving: VisitExit::Answered, ..wait.clone() };
            count(&mut self.recent, served_in_time(definition, &answered_now).filter(|in_time| !in_time));
        } else if now.since(wait.left_at) <= RECENT_SPAN {
            count(&mut self.recent, in_time);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::work::Work;
    use trunkline_model::samples::id;
    use trunkline_model::vocabulary::TermPeriod;

    fn wait(entered_minute: i64, waited_secs: i64, leaving: VisitExit) -> Counted {
        let entered_at = Timestamp(entered_minute * 60_000);
        let (left_at, threshold_ms) = (entered_at + Millis::from_secs(waited_secs), Millis::from_secs(20));
        let wait = Measured { left_at, leaving, threshold_ms, ..Measured::begun(id("que_a"), entered_at) };
        Counted { kind: WaitKind::Offered, wait, reason: None, wait_in_scope: true, work: Work::default() }
    }

    #[test]
    fn a_backlog_lowers_the_recent_service_level_before_its_callers_are_answered() {
        let mut queue = QueueToday::new(ServiceTarget::of(&[], None));
        // Midnight is at minute 60, and it is minute 125.
        let (today, now) = (Timestamp(3_600_000)..Timestamp(90_000_000), Timestamp(125 * 60_000));
        for counted in [
            wait(50, 5, VisitExit::Answered),
            wait(70, 30, VisitExit::Abandoned),
            wait(110, 20, VisitExit::Answered),
            wait(124, 60, VisitExit::Waiting),
            wait(125, 0, VisitExit::Waiting),
        ] {
            queue.add(&counted, &today, now);
        }
        assert_eq!(
            (queue.counts.offered_count, queue.counts.service_level, queue.recent),
            (4, (1, 2), (1, 2))
        );
        assert_eq!(queue.trend, [(0, 0), (0, 0), (1, 1), (0, 1), (0, 0), (0, 0), (1, 1), (0, 0)]);
    }

    #[test]
    fn a_term_that_names_the_queue_goes_before_one_about_all_queues() {
        let term = |metric, target_basis_points, queues: &[&str]| Term {
            target_basis_points,
            queues: queues.iter().map(|it| id(it)).collect(),
            ..Term::new("term", metric, TermPeriod::Month)
        };
        let terms = [
            term(TermMetric::Abandonment, 500, &[]),
            term(TermMetric::ServiceLevel, 8_000, &[]),
            term(TermMetric::ServiceLevel, 9_000, &["que_vip"]),
        ];
        let target = |terms: &[Term], queue: &str| ServiceTarget::of(terms, Some(&id(queue))).basis_points;
        assert_eq!(target(&terms, "que_vip"), Some(9_000));
        assert_eq!(target(&terms, "que_other"), Some(8_000));
        assert_eq!(target(&terms[2..], "que_other"), None);
    }
}
