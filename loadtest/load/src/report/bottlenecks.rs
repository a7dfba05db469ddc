//! Finds what was exhausted or out of order during a run, and which of it coincided with the missed thresholds.

use super::figures::{overlap, round};
use super::processes::{WINDOW_SECONDS_MIN, Window, restarted};
use super::{Bottleneck, Period, Process, ProcessInterval};
use crate::caller::CallRecord;
use crate::metrics::ScrapedProcess;
use crate::thresholds::Breach;
use crate::workload::Workload;

/// A resource counts as exhausted from this share on.
const FULL_SHARE: f64 = 0.9;
/// Threads that wait for a processor, on average. Wake-ups alone cause some waiting, so they must also wait longer than they run.
const WAITING_THREADS_MIN: f64 = 0.5;
/// Of a mean append or Raft command, and of a late start of a contact.
pub(super) const SLOW_MS: f64 = 100.0;
/// The share of the breaches with which a bottleneck must coincide to be named as the limit.
pub(super) const LIMIT_PERCENT_MIN: f64 = 50.0;

/// A cause stands before its effects: a process without processor time also has slow appends, and refuses calls.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Cause {
    Agents,
    Unreachable,
    Descriptors,
    Processor,
    Thread,
    LogFailure,
    Election,
    SlowLog,
    SlowRaft,
    OwnerRestart,
    Unready,
    Refusals,
    Generator,
}

impl Cause {
    /// Its code, and what follows the subject in a sentence.
    const fn words(self) -> (&'static str, &'static str) {
        match self {
            Self::Agents => ("agents", "were at least 90 % occupied"),
            Self::Unreachable => ("unreachable", "did not answer, or restarted"),
            Self::Descriptors => ("descriptors", "used 90 % of its file descriptors"),
            Self::Processor => ("processor", "waited for a processor"),
            Self::Thread => ("thread", "had a thread that used a whole core"),
            Self::LogFailure => ("log_failure", "could not write to the event log"),
            Self::Election => ("election", "saw a Raft election"),
            Self::SlowLog => ("slow_log", "took over 100 ms for an append to the event log"),
            Self::SlowRaft => ("slow_raft", "took over 100 ms for a Raft command"),
            Self::OwnerRestart => ("owner_restart", "had to take a lease again"),
            Self::Unready => ("unready", "was not ready"),
            Self::Refusals => ("refusals", "refused SIP requests with 503"),
            Self::Generator => ("generator", "began contacts over 100 ms late"),
        }
    }

    fn within(window: &Window) -> impl Iterator<Item = Self> {
        let figures = ProcessInterval::of(std::slice::from_ref(window), window.period);
        let measurable = window.seconds() >= WINDOW_SECONDS_MIN;
        let waiting_min = WAITING_THREADS_MIN.max(figures.cpu_cores.unwrap_or(0.0));
        [
            (Self::Descriptors, window.after.descriptor_share >= FULL_SHARE),
            (Self::Processor, figures.cpu_wait_threads >= Some(waiting_min)),
            (Self::Thread, measurable && window.rate(|it| it.busiest_thread_seconds) >= Some(FULL_SHARE)),
            (
                Self::LogFailure,
                window.increase(|it| it.append_failure_count) + window.after.spooled_count > 0.0,
            ),
            (Self::Election, window.increase(|it| it.raft_term) > 0.0),
            (Self::SlowLog, figures.append_ms > Some(SLOW_MS)),
            (Self::SlowRaft, figures.raft_ms > Some(SLOW_MS)),
            (Self::OwnerRestart, window.increase(|it| it.owner_restart_count) > 0.0),
            (Self::Unready, window.before.unready || window.after.unready),
            (Self::Refusals, window.increase(|it| it.sip_refusal_count) > 0.0),
        ]
        .into_iter()
        .filter_map(|(cause, found)| found.then_some(cause))
    }
}

/// Collects the bottlenecks of a run.
pub(super) struct Diagnosis {
    /// The breaches of the missed thresholds.
    breaches: Vec<Breach>,
    found: Vec<(Cause, Bottleneck)>,
}

impl Diagnosis {
    pub(super) const fn new(breaches: Vec<Breach>) -> Self {
        Self { breaches, found: Vec::new() }
    }

    pub(super) fn add_process(&mut self, process: &Process, scraped: &ScrapedProcess) {
        let mut periods = std::collections::BTreeMap::<Cause, Vec<Period>>::new();
        // A pod that joins during the run has its address before it answers.
        let samples = || scraped.samples.iter().skip_while(|it| it.1.is_none());
        for ((from, before), (to, after)) in samples().zip(samples().skip(1)) {
            if before.zip(*after).is_none_or(|(before, after)| restarted(&before, &after)) {
                periods.entry(Cause::Unreachable).or_default().push([*from, *to]);
            }
        }
        for window in Window::all(scraped) {
            Cause::within(&window).for_each(|cause| periods.entry(cause).or_default().push(window.period));
        }
        let on_path = |breach: &Breach| {
            let needed = |service: &String| breach.workload.services().contains(&service.as_str());
            process.services.is_empty() || process.services.iter().any(needed)
        };
        for (cause, periods) in periods {
            self.add(cause, (&process.label(), Some(&process.address)), periods, on_path);
        }
    }

    /// `records` are of the contacts that share `slot_count` slots of the agents of `workload`.
    pub(super) fn add_agents<'a>(
        &mut self,
        workload: Workload,
        slot_count: u32,
        records: impl Iterator<Item = &'a CallRecord>,
    ) {
        let changes = records.filter_map(CallRecord::with_agent).flat_map(|[from, to]| [(from, 1), (to, -1)]);
        let mut changes: Vec<_> = changes.collect();
        changes.sort_unstable();
        let (mut periods, mut count) = (Vec::new(), 0);
        for ((from, change), (to, _)) in changes.iter().zip(changes.iter().skip(1)) {
            count += change;
            if f64::from(count) >= FULL_SHARE * f64::from(slot_count) {
                periods.push([from.as_secs_f64(), to.as_secs_f64()]);
            }
        }
        let subject = if workload == Workload::Chats { "the chat agents" } else { "the agents" };
        self.add(Cause::Agents, (subject, None), periods, |it| it.queued && it.workload == workload);
    }

    pub(super) fn add_generator<'a>(&mut self, records: impl Iterator<Item = &'a CallRecord>) {
        let late = records.filter(|it| 1000.0 * it.lag.as_secs_f64() > SLOW_MS);
        let periods = late.map(|it| [it.began.saturating_sub(it.lag).as_secs_f64(), it.began.as_secs_f64()]);
        self.add(Cause::Generator, ("the load generator", None), periods.collect(), |_| true);
    }

    fn add(
        &mut self,
        cause: Cause,
        (subject, address): (&str, Option<&String>),
        periods: Vec<Period>,
        concerns: impl Fn(&Breach) -> bool,
    ) {
        let periods = merged(periods, 0.0);
        let Some([_, end]) = periods.last().copied() else { return };
        let coincides = |breach: &&Breach| {
            let later = &periods[periods.partition_point(|it| it[1] <= breach.period[0])..];
            let shared = later.iter().take_while(|it| it[0] < breach.period[1]);
            // It must have lasted for half of the delay, or every short peak would explain a long wait.
            shared.map(|it| overlap(*it, breach.period)).sum::<f64>() > breach.delay_seconds / 2.0
        };
        let count = self.breaches.iter().filter(|it| concerns(it)).filter(coincides).count();
        let (code, predicate) = cause.words();
        let bottleneck = Bottleneck {
            cause: code.to_owned(),
            process: address.cloned(),
            description: format!("{subject} {predicate}"),
            seconds: round(periods.iter().map(|[from, to]| to - from).sum()),
            breaches_percent: (!self.breaches.is_empty())
                .then(|| round(100.0 * count as f64 / self.breaches.len() as f64)),
            limiting: false,
            // No chart shows a shorter gap, and this keeps the list to 200 entries.
            periods: merged(periods, end / 200.0).into_iter().map(|it| it.map(round)).collect(),
        };
        self.found.push((cause, bottleneck));
    }

    /// The likely limit, if there is one, and then the others by their share of the breaches and by their length.
    pub(super) fn conclude(mut self) -> Vec<Bottleneck> {
        let share = |it: &Bottleneck| it.breaches_percent.unwrap_or(0.0);
        self.found
            .sort_by(|(_, a), (_, b)| share(b).total_cmp(&share(a)).then(b.seconds.total_cmp(&a.seconds)));
        // A standby or a follower that stays down coincides with everything. It comes last if contacts were mostly fine meanwhile.
        let troubled = merged(self.breaches.iter().map(|it| it.period).collect(), 0.0);
        let tolerated = |it: &Bottleneck| {
            let shared = it.periods.iter().flat_map(|own| troubled.iter().map(|other| overlap(*own, *other)));
            shared.sum::<f64>() < it.seconds / 2.0
        };
        let rank = |cause, it: &Bottleneck| (cause == Cause::Unreachable && tolerated(it), cause);
        let candidates = self.found.iter_mut().filter(|(_, it)| share(it) >= LIMIT_PERCENT_MIN);
        if let Some((_, limit)) = candidates.min_by_key(|(cause, it)| rank(*cause, it)) {
            limit.limiting = true;
        }
        self.found.sort_by_key(|(_, it)| !it.limiting);
        self.found.into_iter().map(|(_, it)| it).collect()
    }
}

/// In order, and joined where at most `gap` seconds lie between them.
fn merged(mut periods: Vec<Period>, gap: f64) -> Vec<Period> {
    periods.sort_by(|a, b| a[0].total_cmp(&b[0]));
    periods.dedup_by(|next, kept| {
        let joins = next[0] <= kept[1] + gap;
        if joins {
            kept[1] = kept[1].max(next[1]);
        }
        joins
    });
    periods
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;
    use crate::metrics::Sample;

    const SLOW_CALL: Breach =
        Breach { workload: Workload::Calls, period: [4.0, 7.0], delay_seconds: 3.0, queued: true };

    /// The causes in a run of 10 s, with a star at the limit. `fault` changes the process in each of the given seconds.
    fn diagnose(service: &str, seconds: std::ops::Range<u8>, fault: fn(&mut Sample) -> bool) -> String {
        let zero = Some(0.0);
        let mut sample = Sample {
            cpu_seconds: 50.0,
            cpu_wait_seconds: zero,
            busiest_thread_seconds: zero,
            ..Sample::default()
        };
        let mut scraped = ScrapedProcess { samples: vec![(0.0, Some(sample))], ..ScrapedProcess::default() };
        for second in 0..10 {
            sample = Sample {
                cpu_seconds: sample.cpu_seconds + 0.6,
                unready: false,
                descriptor_share: 0.0,
                ..sample
            };
            let answers = !seconds.contains(&second) || fault(&mut sample);
            scraped.samples.push((f64::from(second + 1), answers.then_some(sample)));
        }
        let mut diagnosis = Diagnosis::new(vec![SLOW_CALL]);
        diagnosis
            .add_process(&Process { services: vec![service.to_owned()], ..Process::default() }, &scraped);
        causes(diagnosis)
    }

    fn causes(diagnosis: Diagnosis) -> String {
        let text = |it: Bottleneck| it.cause + if it.limiting { "*" } else { "" };
        diagnosis.conclude().into_iter().map(text).collect::<Vec<_>>().join(" ")
    }

    fn add(counter: &mut f64, amount: f64) -> bool {
        *counter += amount;
        true
    }

    fn starved(it: &mut Sample) -> bool {
        add(it.cpu_wait_seconds.as_mut().unwrap(), 2.0)
    }

    fn slow_log(it: &mut Sample) -> bool {
        add(&mut it.append_count, 2.0) && add(&mut it.append_seconds, 0.5)
    }

    #[test]
    fn each_fault_is_named_and_a_cause_wins_over_its_effect() {
        let check = |fault, expected| assert_eq!(diagnose("media", 4..7, fault), expected);
        check(|_| true, "");
        check(|_| false, "unreachable*");
        check(|it| add(&mut it.cpu_seconds, -10.0), "unreachable*");
        check(starved, "processor*");
        check(|it| add(it.cpu_wait_seconds.as_mut().unwrap(), 0.55), "");
        check(|it| add(it.busiest_thread_seconds.as_mut().unwrap(), 0.95), "thread*");
        check(|it| add(&mut it.descriptor_share, 0.95), "descriptors*");
        check(|it| add(&mut it.append_failure_count, 1.0), "log_failure*");
        check(|it| add(&mut it.raft_term, 1.0), "election*");
        check(slow_log, "slow_log*");
        check(|it| add(&mut it.append_count, 20.0) && add(&mut it.append_seconds, 0.5), "");
        check(|it| add(&mut it.command_count, 1.0) && add(&mut it.command_seconds, 0.2), "slow_raft*");
        check(|it| add(&mut it.owner_restart_count, 1.0), "owner_restart*");
        check(|it| !std::mem::replace(&mut it.unready, true), "unready*");
        check(|it| add(&mut it.sip_refusal_count, 1.0), "refusals*");
        check(|it| slow_log(it) && starved(it), "processor* slow_log");
    }

    #[test]
    fn a_fault_at_another_time_or_off_the_call_path_or_too_short_is_not_the_limit() {
        for (service, seconds) in [("media", 0..4), ("billing", 4..7), ("media", 5..6)] {
            assert_eq!(diagnose(service, seconds, starved), "processor");
        }
    }

    #[test]
    fn a_process_that_stays_down_does_not_hide_a_later_fault() {
        for (down, expected) in
            [([0.0, 10.0], "slow_log* unreachable"), ([3.0, 8.0], "unreachable* slow_log")]
        {
            let mut diagnosis = Diagnosis::new(vec![SLOW_CALL]);
            diagnosis.add(Cause::Unreachable, ("", None), vec![down], |_| true);
            diagnosis.add(Cause::SlowLog, ("", None), vec![[4.0, 7.0]], |_| true);
            assert_eq!(causes(diagnosis), expected);
        }
    }

    #[test]
    fn occupied_agents_explain_only_their_own_queue() {
        let zero = Duration::ZERO;
        let call = CallRecord {
            setup: Some(zero),
            ring: Some(zero),
            length: Duration::from_secs(9),
            ..CallRecord::new(zero, zero)
        };
        for (breach, agent_count, expected) in [
            (SLOW_CALL, 2, "agents*"),
            (SLOW_CALL, 3, ""),
            (Breach { queued: false, ..SLOW_CALL }, 2, "agents"),
            (Breach { workload: Workload::Chats, ..SLOW_CALL }, 2, "agents"),
        ] {
            let mut diagnosis = Diagnosis::new(vec![breach]);
            diagnosis.add_agents(Workload::Calls, agent_count, [call; 2].iter());
            assert_eq!(causes(diagnosis), expected);
        }
        let stalled = CallRecord { planned_work: Some(Duration::from_secs(2)), ..call };
        let mut diagnosis = Diagnosis::new(vec![SLOW_CALL]);
        diagnosis.add_agents(Workload::Calls, 1, [stalled].iter());
        assert_eq!(causes(diagnosis), "agents");
    }
}
