//! The figures that the floor shows: service level by the agreed definition, abandons, ASA and AHT, and their recent trend.

use std::ops::Range;

use crate::agreements::TermVersion;
use crate::definition::served_in_time;
use crate::intervals::INTERVAL;
use crate::measured::{Measured, VisitExit};
use crate::scope::Counted;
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
        Self::among(terms.iter(), queue_id)
    }

    /// The definition that judges a wait on the floor and in reports: that of its queue's target. Each term has the version
    /// that was in force when the wait began; before its first version, the first.
    pub fn definition_for(terms: &[Vec<TermVersion>], wait: &Measured) -> ServiceLevel {
        let in_force = terms.iter().filter_map(|versions| {
            let version = versions.iter().rfind(|it| it.since <= wait.entered_at).or(versions.first());
            version.map(|it| &it.term)
        });
        Self::among(in_force, Some(&wait.queue_id)).definition
    }

    fn among<'a>(terms: impl Iterator<Item = &'a Term> + Clone, queue_id: Option<&QueueId>) -> Self {
        let naming = terms.clone().filter(|term| queue_id.is_some_and(|it| term.queues.contains(it)));
        let general = terms.filter(|term| term.queues.is_empty());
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

impl ServiceCounts {
    /// Counts one wait of a contact, with the work that followed it.
    pub fn add(&mut self, counted: &Counted, definition: &ServiceLevel) {
        self.handled_count += counted.finished_work().handled_count;
        self.handle_ms = self.handle_ms + counted.finished_work().total_ms();
        let Some(wait) = counted.offered() else { return };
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

    /// The expected wait of a contact that enters a queue with these counts now, behind `waiting_count` others of which the
    /// first has waited for `longest`. The `serving_count` agents that are not on a break serve them in turn, each for the
    /// AHT. `None` without such an agent or an AHT.
    pub fn expected_wait(&self, waiting_count: u32, longest: Millis, serving_count: u32) -> Option<Millis> {
        let in_turn = (self.aht()?.0 * (i64::from(waiting_count) + 1)).checked_div(serving_count.into())?;
        Some(Millis(in_turn).max(longest))
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct QueueToday {
    pub target: ServiceTarget,
    /// Since midnight.
    pub counts: ServiceCounts,
    /// The service level of the contacts that left the queue in the last 30 minutes.
    pub recent: (u64, u64),
    /// The service level of the last quarter-hours, the present one last.
    pub trend: [(u64, u64); TREND_INTERVAL_COUNT],
}

impl QueueToday {
    pub fn new(target: ServiceTarget) -> Self {
        Self { target, counts: ServiceCounts::default(), recent: (0, 0), trend: Default::default() }
    }

    /// Counts one wait in the queue. The recent figures reach back beyond midnight.
    pub fn add(
        &mut self,
        terms: &[Vec<TermVersion>],
        counted: &Counted,
        today: &Range<Timestamp>,
        now: Timestamp,
    ) {
        let definition = &ServiceTarget::definition_for(terms, &counted.wait);
        if today.contains(&counted.wait.entered_at) {
            self.counts.add(counted, definition);
        }
        let Some(wait) = counted.offered() else { return };
        let in_time = served_in_time(definition, wait);
        let age = now.floor_to(INTERVAL).since(wait.entered_at.floor_to(INTERVAL)).0 / INTERVAL.0;
        if let Some(interval) = usize::try_from(age).ok().and_then(|age| self.trend.iter_mut().rev().nth(age))
        {
            count(interval, in_time);
        }
        if now.since(wait.left_at) <= RECENT_SPAN {
            count(&mut self.recent, in_time);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::figures::Figures;
    use crate::scope::WaitKind;
    use crate::work::WorkTotals;
    use trunkline_model::samples::id;
    use trunkline_model::vocabulary::TermPeriod;

    fn wait(entered_minute: i64, waited_secs: i64, leaving: VisitExit) -> Counted {
        let entered_at = Timestamp(entered_minute * 60_000);
        let (left_at, threshold_ms) = (entered_at + Millis::from_secs(waited_secs), Millis::from_secs(20));
        let wait = Measured { left_at, leaving, threshold_ms, ..Measured::begun(id("que_a"), entered_at) };
        Counted {
            kind: WaitKind::Offered,
            wait,
            reason: None,
            wait_in_scope: true,
            work: WorkTotals::default(),
        }
    }

    #[test]
    fn a_caller_that_still_waits_is_in_the_service_level_of_no_period() {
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
            queue.add(&[], &counted, &today, now);
        }
        assert_eq!(
            (queue.counts.offered_count, queue.counts.service_level, queue.recent),
            (4, (1, 2), (1, 1))
        );
        assert_eq!(queue.trend, [(0, 0), (0, 0), (1, 1), (0, 1), (0, 0), (0, 0), (1, 1), (0, 0)]);
    }

    #[test]
    fn the_floor_and_the_report_judge_each_wait_by_the_version_of_the_term_that_was_in_force() {
        let version = |number, since_minute: i64, service_level| TermVersion {
            number,
            since: Timestamp(since_minute * 60_000),
            until: None,
            term: Term { service_level, ..Term::new("term", TermMetric::ServiceLevel, TermPeriod::Month) },
        };
        let preset = |name| ServiceLevel::PRESETS.into_iter().find(|it| it.0 == name).unwrap().1;
        let lenient = ServiceLevel { threshold_ms: Millis::from_secs(60), ..preset("asterisk_perf") };
        let terms = [vec![version(1, 5, lenient), version(2, 20, preset("of_entered"))]];
        let (today, now) = (Timestamp(0)..Timestamp(86_400_000), Timestamp(25 * 60_000));
        let (mut floor, mut report) = (QueueToday::new(ServiceTarget::of(&[], None)), Figures::default());
        for (counted, level, definition) in [
            (wait(0, 45, VisitExit::Answered), (1, 1), "asterisk_perf"),
            (wait(10, 45, VisitExit::Abandoned), (1, 1), "asterisk_perf"),
            (wait(20, 45, VisitExit::Answered), (1, 2), "mixed"),
            (wait(21, 1, VisitExit::FlowedOut), (1, 3), "mixed"),
            (wait(22, 180, VisitExit::Waiting), (1, 3), "mixed"),
        ] {
            floor.add(&terms, &counted, &today, now);
            report.add_under(&terms, &counted);
            assert_eq!([floor.counts.service_level, floor.recent, report.service_level], [level; 3]);
            assert_eq!(report.definition, Some(definition));
        }
    }

    #[test]
    fn an_expected_wait_is_at_least_the_longest_wait_and_needs_an_agent_and_a_handle_time() {
        let secs = Millis::from_secs;
        let today = ServiceCounts { handled_count: 2, handle_ms: secs(14), ..ServiceCounts::default() };
        assert_eq!(today.expected_wait(9, secs(20), 2), Some(secs(35)));
        assert_eq!(today.expected_wait(9, secs(93), 10), Some(secs(93)));
        assert_eq!(today.expected_wait(9, secs(93), 0), None);
        assert_eq!(ServiceCounts::default().expected_wait(9, secs(93), 2), None);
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
