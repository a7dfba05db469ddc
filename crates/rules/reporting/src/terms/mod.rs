//! Compares what was agreed with what happened.
//!
//! A [`TermMeter`] takes visits in any order and adds them up by local day. Each visit is judged by the version of the term that was
//! in force at the instant in which it counts, so that a new version changes nothing that came before it; before the first version,
//! the first. Ratios are formed last.

mod contribution;
mod hours;

use std::collections::BTreeMap;
use std::ops::Range;

use self::hours::Hours;
use crate::agreements::TermVersion;
use crate::definition::short;
use crate::definitions::Definitions;
use crate::intervals::INTERVAL;
use crate::measured::Measured;
use crate::periods::{Period, PeriodError, Step, StepSpan};
use crate::planning::forecast::{DAY_COUNT_MAX, ForecastInput, forecast};
use crate::planning::service_level::Share;
use crate::scope::Scope;
use crate::visits::CountedVisit;
use trunkline_model::vocabulary::{CompanyId, CountedWhen, Millis, Term, TermMetric, TermPeriod, Timestamp};

/// Measures visits by one term of a company, as of an instant.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TermMeter {
    at: Timestamp,
    /// Every version until then, the last in force.
    versions: Vec<TermVersion>,
    threshold_ms: Millis,
    running: Period,
    previous: Period,
    /// The time range that the verdict covers.
    judged: Range<Timestamp>,
    /// The term's own periods that overlap it and have begun.
    periods: Vec<Period>,
    /// Local days without a gap, from the first that is needed to the last of the running period.
    days: Vec<StepSpan>,
    /// By index in `days`.
    tallies: BTreeMap<usize, TermTally>,
    hours: Hours,
}

/// What was counted for a term on one day. Adding is commutative.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct TermTally {
    /// Numerator (visits or milliseconds) and denominator (visits).
    pub sum: (u64, u64),
    pub wait_ms_max: Option<Millis>,
    /// By quarter-hour: visits that were served in time, and all that count.
    pub quarters: BTreeMap<Timestamp, (u64, u64)>,
    /// The callers that the term leaves out as short abandons.
    pub short_abandon_count: u64,
}

/// A measured value with its underlying counts.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct TermValue {
    /// In visits, quarter-hours or milliseconds.
    pub numerator: u64,
    /// In visits or quarter-hours.
    pub denominator: u64,
    /// The ratio, rounded half-up: of shares in hundredths of a percent, else in milliseconds.
    pub value: u64,
}

/// A term's forecast for the end of its period, in the unit of [`TermValue::value`]. The actual value lies from `low` to `high`
/// in about four of five periods.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct TermExpected {
    pub low: u64,
    pub middle: u64,
    pub high: u64,
}

/// Whether a term is kept. The exact ratio is compared, not the rounded one.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Verdict {
    /// The target is met so far.
    Kept,
    /// The target is missed so far.
    Missed,
    /// Nothing was measured yet.
    Open,
}

impl Verdict {
    /// The word used in reports.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Kept => "kept",
            Self::Missed => "missed",
            Self::Open => "open",
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TermState {
    pub version: TermVersion,
    /// The longest wait that is in time; zero where the metric has no threshold.
    pub threshold_ms: Millis,
    pub period: Period,
    /// Today until now.
    pub today: Option<TermValue>,
    /// The running period until now.
    pub so_far: Option<TermValue>,
    /// At the end of the running period. Absent for a longest wait, and without enough days of calls.
    pub expected: Option<TermExpected>,
    /// The period before.
    pub previous: Option<TermValue>,
    pub previous_verdict: Verdict,
    /// The whole judged time.
    pub overall: Option<TermValue>,
    /// The term's own periods in the judged time that had something to measure.
    pub periods: Vec<JudgedPeriod>,
    /// How many of the term's periods have begun in the judged time.
    pub period_count: usize,
    /// The days of the judged time that had something to measure.
    pub days: Vec<TermDay>,
    /// The callers in `periods` that the term leaves out as short abandons.
    pub short_abandon_count: u64,
    /// Missed when any of `periods` is, open when there is none.
    pub verdict: Verdict,
}

/// One day, week, month or quarter of a term, judged by the version in force at its end.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct JudgedPeriod {
    pub period: Period,
    pub value: TermValue,
    /// Kept or missed.
    pub verdict: Verdict,
}

/// One day, measured by a term's own definition.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TermDay {
    pub span: Range<Timestamp>,
    pub value: TermValue,
    /// The value of the term's period up to the end of the day.
    pub so_far: TermValue,
}

/// Selects a subset of a term's contacts.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TermPart {
    Numerator,
    /// All that count.
    Denominator,
    /// Those that count against the term: not in time, abandoned, or longer than the agreed time.
    Missed,
    ShortAbandons,
}

impl TermPart {
    pub const NAMES: [(&str, Self); 4] = [
        ("numerator", Self::Numerator),
        ("denominator", Self::Denominator),
        ("missed", Self::Missed),
        ("abandoned_short", Self::ShortAbandons),
    ];
}

/// Only shares have a rule for short abandons.
fn left_out_as_short(term: &Term, visit: &Measured) -> bool {
    term.metric.share() && short(&term.service_level, visit)
}

impl TermTally {
    fn add(&mut self, term: &Term, visit: &Measured, when: Timestamp, contribution: Option<(u64, u64)>) {
        self.short_abandon_count += u64::from(left_out_as_short(term, visit));
        let Some(contribution) = contribution else { return };
        let sum = match term.metric {
            TermMetric::LongestWait => {
                self.wait_ms_max = self.wait_ms_max.max(Some(visit.waited_ms()));
                return;
            }
            TermMetric::IntervalsKept => self.quarters.entry(when.floor_to(INTERVAL)).or_default(),
            _ => &mut self.sum,
        };
        *sum = plus(*sum, contribution);
    }

    pub fn merge(&mut self, other: &TermTally) {
        self.sum = plus(self.sum, other.sum);
        self.short_abandon_count += other.short_abandon_count;
        self.wait_ms_max = self.wait_ms_max.max(other.wait_ms_max);
        for (quarter, counted) in &other.quarters {
            let sum = self.quarters.entry(*quarter).or_default();
            *sum = plus(*sum, *counted);
        }
    }
}

impl TermMeter {
    /// How long before the period to search for visits that count by their end.
    pub const BEGAN_BEFORE_MAX: Millis = Millis::from_secs(24 * 3600);

    /// A meter for each term that a company has in force at an instant, in the order of the contract. The verdicts are
    /// about the month of that instant.
    ///
    /// # Errors
    /// When the instant is outside the calendar.
    pub fn all(
        definitions: &Definitions,
        company_id: &CompanyId,
        at: Timestamp,
    ) -> Result<Vec<Self>, PeriodError> {
        let month = Period::holding(TermPeriod::Month, at, definitions.agreements.time_zone(at))?;
        Self::judging(definitions, company_id, &month, at)
    }

    /// [`TermMeter::all`] with verdicts about another period.
    ///
    /// # Errors
    /// When the instant is outside the calendar, or the period has too many days.
    pub fn judging(
        definitions: &Definitions,
        company_id: &CompanyId,
        judged: &Period,
        at: Timestamp,
    ) -> Result<Vec<Self>, PeriodError> {
        let terms = definitions.agreements.terms(company_id, at).into_iter();
        terms
            .map(|versions| Self::new(definitions, company_id, versions, judged.from..judged.to, at))
            .collect()
    }

    fn new(
        definitions: &Definitions,
        company_id: &CompanyId,
        versions: Vec<TermVersion>,
        judged: Range<Timestamp>,
        at: Timestamp,
    ) -> Result<Self, PeriodError> {
        let zone = definitions.agreements.time_zone(at);
        let kind = last(&versions).term.period;
        let running = Period::holding(kind, at, zone)?;
        let previous = Period::holding(kind, running.from - Millis(1), zone)?;
        let known = Millis::from_secs(86_400 * DAY_COUNT_MAX as i64);
        let mut next = Period::holding(kind, judged.start, zone)?;
        let begin = Period::holding(TermPeriod::Day, previous.from.min(at - known).min(next.from), zone)?;
        let days = begin.through(&running).steps(Step::Day)?;
        let mut periods = Vec::new();
        while next.from < judged.end && next.from <= at {
            let following = Period::holding(kind, next.to, zone)?;
            periods.push(std::mem::replace(&mut next, following));
        }
        let threshold_ms = threshold(definitions, company_id, &last(&versions).term, at);
        let hours = Hours::of(definitions, &versions);
        let tallies = BTreeMap::new();
        Ok(Self { at, versions, threshold_ms, running, previous, judged, periods, days, tallies, hours })
    }

    pub fn version(&self) -> &TermVersion {
        last(&self.versions)
    }

    /// Visits that count before this instant are not needed.
    pub fn needed_from(&self) -> Timestamp {
        self.days.first().map_or(self.running.from, |day| day.from)
    }

    /// Adds one contact of the company, whose thresholds are set.
    pub fn add_contact(&mut self, stays: &[CountedVisit]) {
        if let Some(wait) = self.wait_of(stays) {
            self.add(&wait);
        }
    }

    /// The wait by which the term judges a contact: its first in the term's queues.
    pub(super) fn wait_of(&self, stays: &[CountedVisit]) -> Option<Measured> {
        let term = &self.versions[self.version_at(stays.first()?.measured.entered_at)].term;
        Scope { queues: &term.queues, agent_id: None }.offered(stays)
    }

    /// Adds the wait of a contact that was offered.
    pub fn add(&mut self, visit: &Measured) {
        let Some((version, when)) = self.place(visit) else { return };
        if let Some(day) = self.days.partition_point(|day| day.from <= when).checked_sub(1) {
            let contribution = self.contribution(version, visit);
            self.tallies.entry(day).or_default().add(&self.versions[version].term, visit, when, contribution);
        }
    }

    fn contribution(&self, version: usize, visit: &Measured) -> Option<(u64, u64)> {
        let term = &self.versions[version].term;
        contribution::contribution(term, visit, |it| self.hours.between(version, it.from, it.to))
    }

    /// Whether a wait is in one part of the term's value for a period.
    pub(super) fn counts(&mut self, visit: &Measured, period: &Range<Timestamp>, part: TermPart) -> bool {
        let Some((version, _)) = self.place(visit).filter(|(_, when)| period.contains(when)) else {
            return false;
        };
        let term = &self.versions[version].term;
        match (part, self.contribution(version, visit)) {
            (TermPart::ShortAbandons, _) => left_out_as_short(term, visit),
            (_, None) => false,
            (TermPart::Denominator, Some(_)) => true,
            (TermPart::Numerator, Some((above, _))) => above > 0 || !term.metric.share(),
            (TermPart::Missed, Some((above, count))) if term.metric.more_is_better() => above < count,
            (TermPart::Missed, Some((above, _))) if term.metric.share() => above > 0,
            (TermPart::Missed, Some((above, count))) => above > positive(term.target_ms) * count,
        }
    }

    /// The version that judges a wait, and the instant at which the wait counts. `None` outside the term's queues or hours.
    fn place(&mut self, visit: &Measured) -> Option<(usize, Timestamp)> {
        let when = match self.version().term.counted_when {
            CountedWhen::Entered => visit.entered_at,
            CountedWhen::Left => visit.left_at,
            CountedWhen::Ended => visit.ended_at,
        };
        let version = self.version_at(when);
        let term = &self.versions[version].term;
        let counts = when <= self.at
            && term.metric == self.version().term.metric
            && (term.queues.is_empty() || term.queues.contains(&visit.queue_id))
            // Business hours stop the clock of a response time; they leave no contact out.
            && (term.metric.response().is_some() || self.hours.open(version, visit.entered_at));
        counts.then_some((version, when))
    }

    /// The bounds of the days that have begun, for a term that quality measures.
    pub fn day_bounds(&self) -> Vec<Timestamp> {
        let ends =
            self.days.iter().filter(|day| day.from <= self.at).map(|day| day.to.min(self.at + Millis(1)));
        [self.needed_from()].into_iter().chain(ends).collect()
    }

    /// Adds quality's numerator and denominator for each day of [`TermMeter::day_bounds`].
    pub fn add_quality(&mut self, days: impl IntoIterator<Item = (u64, u64)>) {
        self.tallies
            .extend(days.into_iter().map(|sum| TermTally { sum, ..TermTally::default() }).enumerate());
    }

    pub fn merge(&mut self, other: &TermMeter) {
        for (day, tally) in &other.tallies {
            self.tallies.entry(*day).or_default().merge(tally);
        }
    }

    /// The index of the version in force at an instant; during a gap in which the term was not agreed, the previous version.
    fn version_at(&self, at: Timestamp) -> usize {
        self.versions.partition_point(|version| version.since <= at).saturating_sub(1)
    }

    /// What was measured from one instant to another, both of which are bounds of days.
    pub fn measured(&self, from: Timestamp, to: Timestamp) -> Share {
        let (mut sum, mut wait_ms_max) = ((0, 0), None);
        for tally in self.tallies_of(from, to) {
            wait_ms_max = wait_ms_max.max(tally.wait_ms_max);
            let kept = tally.quarters.iter().filter(|(quarter, (in_time, counted))| {
                let term = &self.versions[self.version_at(**quarter)].term;
                reaches(*in_time, *counted, 10_000, u64::from(term.interval_basis_points))
            });
            sum = plus(sum, tally.sum);
            sum = plus(sum, (kept.count() as u64, tally.quarters.len() as u64));
        }
        // Its days have the denominator added to their numerators, since a day may be negative.
        if self.version().term.metric == TermMetric::Nps {
            sum.0 = sum.0.saturating_sub(sum.1);
        }
        match wait_ms_max {
            Some(longest) => Share { numerator: positive(longest), denominator: 1 },
            None => Share { numerator: sum.0, denominator: sum.1 },
        }
    }

    fn tallies_of(&self, from: Timestamp, to: Timestamp) -> impl Iterator<Item = &TermTally> {
        let place = |at: Timestamp| self.days.partition_point(|day| day.from < at);
        self.tallies.range(place(from)..place(to)).map(|(_, tally)| tally)
    }

    fn value(&self, from: Timestamp, to: Timestamp) -> Option<TermValue> {
        let it = self.measured(from, to);
        (it.denominator > 0).then(|| value(self.version().term.metric, it))
    }

    pub fn state(&self) -> TermState {
        let (today, tomorrow) = self.today();
        let periods: Vec<JudgedPeriod> = self.periods.iter().filter_map(|it| self.judge(it)).collect();
        let tallies = self.periods.iter().flat_map(|it| self.tallies_of(it.from, it.to));
        TermState {
            version: self.version().clone(),
            threshold_ms: self.threshold_ms,
            period: self.running.clone(),
            today: self.value(today, tomorrow),
            so_far: self.value(self.running.from, self.running.to),
            expected: self.expected(self.measured(self.running.from, self.running.to)),
            previous: self.value(self.previous.from, self.previous.to),
            previous_verdict: self.judge(&self.previous).map_or(Verdict::Open, |it| it.verdict),
            overall: self.value(self.judged.start, self.judged.end),
            period_count: self.periods.len(),
            days: self.days.iter().filter_map(|day| self.day(day)).collect(),
            short_abandon_count: tallies.map(|it| it.short_abandon_count).sum(),
            verdict: periods.iter().map(|it| it.verdict).max().unwrap_or(Verdict::Open),
            periods,
        }
    }

    fn judge(&self, period: &Period) -> Option<JudgedPeriod> {
        let value = self.value(period.from, period.to)?;
        let current = &self.version().term;
        let at_end = &self.versions[self.version_at(period.to - Millis(1))].term;
        // Only contacts under the current metric are measured, so no other metric's target applies.
        let term = if at_end.metric == current.metric { at_end } else { current };
        let verdict = verdict(term, self.measured(period.from, period.to));
        Some(JudgedPeriod { period: period.clone(), value, verdict })
    }

    fn day(&self, day: &StepSpan) -> Option<TermDay> {
        let value = self.value(day.from, day.to).filter(|_| self.judged.contains(&day.from))?;
        let period = self.periods.get(self.periods.partition_point(|it| it.to <= day.from))?;
        Some(TermDay { span: day.from..day.to, value, so_far: self.value(period.from, day.to)? })
    }

    fn today(&self) -> (Timestamp, Timestamp) {
        let today = self.days.iter().rfind(|day| day.from <= self.at);
        today.map_or((self.at, self.at), |day| (day.from, day.to))
    }

    /// Uses only the days since the current version took effect: an earlier one may have measured something else.
    fn expected(&self, so_far: Share) -> Option<TermExpected> {
        let metric = self.version().term.metric;
        if metric == TermMetric::LongestWait {
            return None;
        }
        let (today, tomorrow) = self.today();
        let since = if self.versions.len() > 1 { self.version().since } else { Timestamp(i64::MIN) };
        let before = self.days.iter().filter(|day| day.from >= since && day.to <= today);
        let days: Vec<Share> = before.map(|day| self.measured(day.from, day.to)).collect();
        let days_to_come = self.days.iter().filter(|day| day.from >= tomorrow).count();
        let today = self.measured(today, tomorrow);
        let found = forecast(&ForecastInput { days: &days, today, so_far, days_to_come })?;
        // A share is at most the whole.
        let (unit, most) = if metric.share() { (10_000.0, 1.0) } else { (1.0, f64::MAX) };
        #[allow(
            clippy::cast_possible_truncation,
            clippy::cast_sign_loss,
            reason = "not negative, and `as` saturates"
        )]
        let rounded = |ratio: f64| (ratio.min(most) * unit).round() as u64;
        Some(TermExpected {
            low: rounded(found.low),
            middle: rounded(found.middle),
            high: rounded(found.high),
        })
    }
}

fn last(versions: &[TermVersion]) -> &TermVersion {
    versions.last().expect("a term that is in force has a version")
}

/// The threshold that is shown: the contract's own, or that of the one queue it is about, or the company's.
fn threshold(definitions: &Definitions, company_id: &CompanyId, term: &Term, at: Timestamp) -> Millis {
    if !term.metric.has_threshold() {
        return Millis::ZERO;
    }
    if term.service_level.threshold_ms > Millis::ZERO {
        return term.service_level.threshold_ms;
    }
    let known = match term.queues.as_slice() {
        [queue_id] => definitions.service_level_threshold(company_id, queue_id, at),
        _ => definitions.company_threshold(company_id, at),
    };
    known.unwrap_or_default()
}

fn plus(one: (u64, u64), other: (u64, u64)) -> (u64, u64) {
    (one.0.saturating_add(other.0), one.1.saturating_add(other.1))
}

fn positive(span: Millis) -> u64 {
    u64::try_from(span.0).unwrap_or(0)
}

/// Whether `above / below` is at least `target / unit`.
fn reaches(above: u64, below: u64, unit: u64, target: u64) -> bool {
    u128::from(above) * u128::from(unit) >= u128::from(below) * u128::from(target)
}

fn value(metric: TermMetric, it: Share) -> TermValue {
    let Share { numerator, denominator } = it;
    let mean = || (numerator + denominator / 2) / denominator.max(1);
    let value = if metric.share() { it.basis_points().unwrap_or(0) } else { mean() };
    TermValue { numerator, denominator, value }
}

fn verdict(term: &Term, it: Share) -> Verdict {
    let (unit, target) = match term.metric.share() {
        true => (10_000, u64::from(term.target_basis_points)),
        false => (1, positive(term.target_ms)),
    };
    let (above, below) = (it.numerator, it.denominator);
    let kept = match term.metric.more_is_better() {
        true => reaches(above, below, unit, target),
        false => u128::from(above) * u128::from(unit) <= u128::from(below) * u128::from(target),
    };
    match (below, kept) {
        (0, _) => Verdict::Open,
        (_, true) => Verdict::Kept,
        (_, false) => Verdict::Missed,
    }
}
