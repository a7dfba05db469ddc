//! The figures of a period: sums and counts that can be added. Ratios are formed when they are shown.

use std::collections::BTreeMap;

use crate::agreements::TermVersion;
use crate::definition::served_in_time;
use crate::intervals::VisitCounts;
use crate::measured::VisitExit;
use crate::planning::service_level::{Formula, Tally};
use crate::planning::today::ServiceTarget;
use crate::responses::ResponseTotals;
use crate::scope::{Counted, Scope, WaitKind};
use crate::visits::CountedVisit;
use crate::work::WorkTotals;
use trunkline_model::facts::FlowOutReason;
use trunkline_model::vocabulary::{Channel, Millis, ResponseKind, ServiceLevel};

/// Callers who abandon sooner than this are short abandons, unless a definition has its own limit.
pub const SHORT_ABANDON: Millis = Millis::from_secs(5);

/// Upper bounds of the wait histogram, in seconds; longer waits go into one more bucket.
pub const WAIT_BOUNDS_SECS: [u32; 12] = [5, 10, 15, 20, 30, 45, 60, 90, 120, 180, 300, 600];

/// Contact counts; a contact counts at most once in each. Adding is commutative.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Figures {
    /// The contacts that were offered.
    pub visits: VisitCounts,
    /// The contacts that waited again, as after a transfer.
    pub requeued: VisitCounts,
    pub callbacks: VisitCounts,
    /// The calls that agents placed.
    pub outbound: VisitCounts,
    /// Why visits left without an agent.
    pub left: BTreeMap<FlowOutReason, u64>,
    /// The visits that ended, split at their thresholds.
    pub tally: Tally,
    /// The service level by the agreed definitions: contacts served in time, and contacts that count. Only
    /// [`Figures::add_under`] counts it.
    pub service_level: (u64, u64),
    /// The name of its definition: `mixed` for several, and `None` before the first offered contact.
    pub definition: Option<&'static str>,
    pub answered_wait_ms: Millis,
    pub abandoned_wait_ms: Millis,
    /// Sum of the waits of all others that ended.
    pub other_wait_ms: Millis,
    /// The longest wait that ended.
    pub wait_ms_max: Millis,
    pub work: WorkTotals,
    /// The part of it that belongs to callbacks.
    pub called_back: WorkTotals,
    /// The part of it that belongs to finished contacts. Averages are taken from it: a call in progress has no handle time yet.
    pub finished: WorkTotals,
    /// The offered contacts, in the order of [`Channel::ALL`].
    pub channels: [VisitCounts; Channel::ALL.len()],
    /// The response times, in the order of `ResponseKind::ALL`.
    pub responses: [ResponseTotals; 3],
    answered_waits: Vec<u32>,
    abandoned_waits: Vec<u32>,
}

/// A metric that has not been divided yet.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Metric {
    pub name: &'static str,
    pub variant: &'static str,
    /// Whether it is a share; else milliseconds.
    pub share: bool,
    pub numerator: u64,
    /// The ratio's denominator; zero when there was nothing to measure.
    pub denominator: u64,
}

fn count(counts: &mut VisitCounts, leaving: VisitExit) {
    counts.entered += 1;
    match leaving {
        VisitExit::Waiting => counts.waiting += 1,
        VisitExit::Answered => counts.answered += 1,
        VisitExit::Abandoned => counts.abandoned += 1,
        VisitExit::CalledBack | VisitExit::FlowedOut => counts.flowed_out += 1,
    }
}

fn positive(span: Millis) -> u64 {
    u64::try_from(span.0).unwrap_or(0)
}

impl Figures {
    /// Counts one contact for a scope, whenever its visits began. Their thresholds are set.
    pub fn add_contact(&mut self, stays: &[CountedVisit], scope: Scope<'_>) {
        scope.count(stays).for_each(|it| self.add(&it));
    }

    /// [`Figures::add`], with the service level that the company's terms define.
    pub fn add_under(&mut self, terms: &[Vec<TermVersion>], counted: &Counted) {
        self.add(counted);
        let Some(wait) = counted.offered() else { return };
        let definition = ServiceTarget::definition_for(terms, wait);
        let in_time = served_in_time(&definition, wait);
        let level = (u64::from(in_time == Some(true)), u64::from(in_time.is_some()));
        self.add_service_level(level, definition.name());
    }

    fn add_service_level(&mut self, (in_time, count): (u64, u64), definition: &'static str) {
        self.service_level = (self.service_level.0 + in_time, self.service_level.1 + count);
        let same = self.definition.is_none_or(|it| it == definition);
        self.definition = Some(if same { definition } else { "mixed" });
    }

    /// Counts one wait of a contact, with the work that followed it.
    pub fn add(&mut self, counted: &Counted) {
        let it = &counted.wait;
        self.work.merge(&counted.work);
        self.finished.merge(&counted.finished_work());
        it.responses.iter().for_each(|time| self.responses[time.kind as usize].add(time));
        if counted.kind == WaitKind::Callback {
            self.called_back.merge(&counted.work);
        }
        match counted.kind {
            _ if !counted.wait_in_scope => return,
            WaitKind::Consulted | WaitKind::Exempt => return,
            WaitKind::Requeued => return count(&mut self.requeued, it.leaving),
            WaitKind::Callback => return count(&mut self.callbacks, it.leaving),
            WaitKind::Outbound => return count(&mut self.outbound, it.leaving),
            WaitKind::Offered => count(&mut self.visits, it.leaving),
        }
        count(&mut self.channels[it.channel as usize], it.leaving);
        if let Some(reason) = counted.reason {
            *self.left.entry(reason).or_default() += 1;
        }
        if it.leaving == VisitExit::Waiting {
            return;
        }
        let waited = it.waited_ms();
        let within = waited <= it.threshold_ms;
        let short = u32::try_from(waited.0.max(0)).unwrap_or(u32::MAX);
        self.wait_ms_max = self.wait_ms_max.max(waited);
        let tally = &mut self.tally;
        match it.leaving {
            VisitExit::Waiting => {}
            VisitExit::Answered => {
                self.answered_wait_ms = self.answered_wait_ms + waited;
                self.answered_waits.push(short);
                *(if within { &mut tally.answered_within } else { &mut tally.answered_after }) += 1;
            }
            VisitExit::Abandoned => {
                self.abandoned_wait_ms = self.abandoned_wait_ms + waited;
                self.abandoned_waits.push(short);
                *(if within { &mut tally.abandoned_within } else { &mut tally.abandoned_after }) += 1;
                tally.abandoned_short += u64::from(waited < SHORT_ABANDON);
            }
            VisitExit::CalledBack => {
                self.other_wait_ms = self.other_wait_ms + waited;
                *(if within { &mut tally.callback_within } else { &mut tally.callback_after }) += 1;
            }
            VisitExit::FlowedOut => {
                self.other_wait_ms = self.other_wait_ms + waited;
                *(if within { &mut tally.flowed_out_within } else { &mut tally.flowed_out_after }) += 1;
            }
        }
    }

    /// The contacts that needed no answer and got none. They are not among the offered ones.
    pub fn no_answer_needed_count(&self) -> u64 {
        self.responses[ResponseKind::Resolution as usize].no_answer_needed_count
    }

    /// The same for spam.
    pub fn spam_count(&self) -> u64 {
        self.responses[ResponseKind::Resolution as usize].spam_count
    }

    pub fn merge(&mut self, other: &Figures) {
        self.visits.merge(&other.visits);
        self.requeued.merge(&other.requeued);
        self.callbacks.merge(&other.callbacks);
        self.outbound.merge(&other.outbound);
        other.left.iter().for_each(|(reason, count)| *self.left.entry(*reason).or_default() += count);
        self.tally.merge(&other.tally);
        if let Some(definition) = other.definition {
            self.add_service_level(other.service_level, definition);
        }
        self.answered_wait_ms = self.answered_wait_ms + other.answered_wait_ms;
        self.abandoned_wait_ms = self.abandoned_wait_ms + other.abandoned_wait_ms;
        self.other_wait_ms = self.other_wait_ms + other.other_wait_ms;
        self.wait_ms_max = self.wait_ms_max.max(other.wait_ms_max);
        self.work.merge(&other.work);
        self.called_back.merge(&other.called_back);
        self.finished.merge(&other.finished);
        self.channels.iter_mut().zip(&other.channels).for_each(|(own, other)| own.merge(other));
        self.responses.iter_mut().zip(&other.responses).for_each(|(own, other)| own.merge(other));
        self.answered_waits.extend(&other.answered_waits);
        self.abandoned_waits.extend(&other.abandoned_waits);
    }

    /// An estimate of its size in memory.
    pub(crate) fn byte_count(&self) -> usize {
        let response_count: u64 = self.responses.iter().map(ResponseTotals::answered_count).sum();
        let wait_count = self.answered_waits.capacity() + self.abandoned_waits.capacity();
        size_of::<Self>() + wait_count * size_of::<u32>() + response_count as usize * size_of::<Millis>()
    }

    /// The waits of answered visits at these percentiles, by nearest rank: the smallest wait that this share of them did not
    /// exceed.
    pub fn percentiles<const N: usize>(&self, percents: [u32; N]) -> [Option<Millis>; N] {
        let mut waits = self.answered_waits.clone();
        // No wait before this index is longer than any from it on.
        let mut split = 0;
        percents.map(|percent| {
            let rank = (waits.len() as u64 * u64::from(percent)).div_ceil(100).max(1);
            let index = Some(rank as usize - 1).filter(|it| *it < waits.len())?;
            let from = if split <= index { split } else { 0 };
            split = index;
            Some(Millis(i64::from(*waits[from..].select_nth_unstable(index - from).1)))
        })
    }

    /// The histogram of answered and abandoned visits by wait: one bucket for each inclusive bound of [`WAIT_BOUNDS_SECS`], and
    /// one for longer waits.
    pub fn waits(&self) -> [(u64, u64); WAIT_BOUNDS_SECS.len() + 1] {
        let mut buckets = [(0, 0); WAIT_BOUNDS_SECS.len() + 1];
        let place = |wait: u32| WAIT_BOUNDS_SECS.partition_point(|bound| bound * 1_000 < wait);
        for wait in &self.answered_waits {
            buckets[place(*wait)].0 += 1;
        }
        for wait in &self.abandoned_waits {
            buckets[place(*wait)].1 += 1;
        }
        buckets
    }

    /// Every metric in each of its usual definitions.
    pub fn metrics(&self) -> Vec<Metric> {
        let share = |name, variant, numerator, denominator| Metric {
            name,
            variant,
            share: true,
            numerator,
            denominator,
        };
        let time = |name, variant, sum: Millis, denominator| Metric {
            name,
            variant,
            share: false,
            numerator: positive(sum),
            denominator,
        };
        let VisitCounts { entered, answered, abandoned, flowed_out, .. } = self.visits;
        let short = self.tally.abandoned_short;
        let (work, handled, held) = (self.finished, self.finished.handled_count, self.finished.held_count);
        let all_waits = self.answered_wait_ms + self.abandoned_wait_ms + self.other_wait_ms;
        let presets = Formula::ALL.into_iter().zip(ServiceLevel::PRESETS);
        let mut metrics: Vec<Metric> = presets
            .map(|(formula, (name, _))| {
                let it = formula.share(&self.tally);
                share("service_level", name, it.numerator, it.denominator)
            })
            .collect();
        metrics.extend([
            share("abandonment", "of_entered", abandoned, entered),
            share("abandonment", "of_answered_and_abandoned", abandoned, answered + abandoned),
            share("abandonment", "without_short", abandoned - short, entered - short),
            time("average_speed_of_answer", "answered", self.answered_wait_ms, answered),
            time("average_wait", "all_that_left", all_waits, answered + abandoned + flowed_out),
            time("average_time_to_abandon", "abandoned", self.abandoned_wait_ms, abandoned),
            time("patience", "censored", self.answered_wait_ms + self.abandoned_wait_ms, abandoned),
            time("average_handling_time", "talk_hold_wrap_up", work.total_ms(), handled),
            time("average_talk_time", "without_hold", work.talk_ms, handled),
            time("average_hold_time", "of_held", work.hold_ms, held),
            time("average_hold_time", "of_handled", work.hold_ms, handled),
            time("average_wrap_up_time", "of_handled", work.wrap_up_ms, handled),
            share("transfer_rate", "of_handled", self.work.transferred_count, self.work.handled_count),
        ]);
        let names = ["average_first_response_time", "average_next_response_time", "average_resolution_time"];
        let responses = names.into_iter().zip(&self.responses);
        metrics
            .extend(responses.map(|(name, it)| time(name, "answered", it.total_ms(), it.answered_count())));
        let [voice, chat, email, _] = self.channels.map(|it| it.entered);
        metrics.push(share("digital_share", "without_tasks", chat + email, voice + chat + email));
        metrics
    }
}
