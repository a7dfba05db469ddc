//! The result of a case: one line of JSON for programs, a table for people.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use serde::Serialize;
use trunkline_rig::Bar;

use super::hops::{Calls, HOPS, OfferTimeline, Spread, spread};
use super::usage::Appended;
use super::{Case, Kind, LatencyTarget, STOLEN_PERCENT_MAX};

const FAILED_PERCENT_MAX: usize = 1;

/// A case as a line of JSON: the median quiet round by p99, and a summary of each round.
#[derive(Debug, Serialize)]
pub(super) struct ResultLine<'a> {
    #[serde(skip)]
    pub case: String,
    #[serde(skip)]
    bar: Option<LatencyTarget>,
    /// The most failed calls of any round that counts.
    failed_max: usize,
    /// A summary of each round, ordered by p99; empty if there was only one.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    rounds: Vec<Round>,
    stolen_percent: f64,
    ours: Ours,
    calls: usize,
    /// Of them, those no agent spoke with.
    failed: usize,
    /// Of them, those that were offered more than once; of these only the first offer counts.
    offered_again: usize,
    /// Calls with a complete timeline, on which the figures are based.
    measured: usize,
    hops: Vec<Hop>,
    answer_to_ack: Spread,
    appends: Vec<Appended>,
    cpu_ms_per_call: BTreeMap<String, f64>,
    cpu_ms_per_s_idle: &'a BTreeMap<String, f64>,
}

#[derive(Debug, Clone, Copy, PartialEq, Serialize)]
struct Round {
    p50_us: u64,
    p99_us: u64,
    /// The CPU steal time during the round.
    stolen_percent: f64,
}

/// From the fact that queued the contact to the INVITE at the agent's phone.
#[derive(Debug, Serialize)]
struct Ours {
    per_s: f64,
    #[serde(flatten)]
    spread: Spread,
}

#[derive(Debug, Serialize)]
struct Hop {
    hop: &'static str,
    #[serde(skip)]
    words: &'static str,
    #[serde(flatten)]
    spread: Spread,
}

/// The resource usage measured during a case.
#[derive(Debug)]
pub(super) struct Around {
    pub cpu_ms_per_call: BTreeMap<String, f64>,
    pub appends: Vec<Appended>,
    /// The CPU steal time, as a share of all CPU time.
    pub stolen_percent: f64,
}

impl Around {
    /// Whether the steal time was low enough.
    pub fn quiet(&self) -> bool {
        quiet(self.stolen_percent)
    }
}

/// Whether the steal time is low enough for a round to measure the program.
fn quiet(stolen_percent: f64) -> bool {
    stolen_percent <= STOLEN_PERCENT_MAX
}

impl<'a> ResultLine<'a> {
    pub fn new(
        kind: Kind,
        case: Case,
        calls: &Calls,
        around: Around,
        idle: &'a BTreeMap<String, f64>,
    ) -> Self {
        let failed = case.call_count.saturating_sub(calls.answered_count);
        let hop = |(nth, (hop, words))| Hop {
            hop,
            words,
            spread: spread(calls.ways.iter().map(|way| way.hop(nth))),
        };
        let whole = spread(calls.ways.iter().map(OfferTimeline::whole));
        Self {
            case: format!("kafka/voters=3/agents={}/calls_per_s={}", kind.agent_count(), case.calls_per_s),
            bar: case.bar,
            failed_max: failed,
            rounds: Vec::new(),
            stolen_percent: around.stolen_percent,
            ours: Ours { per_s: rate(&calls.ways), spread: whole },
            calls: case.call_count,
            failed,
            offered_again: calls.offered_again_count,
            measured: calls.ways.len(),
            hops: HOPS.into_iter().enumerate().map(hop).collect(),
            answer_to_ack: spread(calls.bridgings.iter().copied()),
            appends: around.appends,
            cpu_ms_per_call: around.cpu_ms_per_call,
            cpu_ms_per_s_idle: idle,
        }
    }

    /// The median round, which represents the case, so that all figures come from one round and are consistent. Only quiet
    /// rounds count, unless there was none.
    pub fn median(mut rounds: Vec<Self>) -> Option<Self> {
        let of = |line: &Self| Round {
            p50_us: line.ours.spread.p50_us,
            p99_us: line.ours.spread.p99_us,
            stolen_percent: line.stolen_percent,
        };
        rounds.sort_by_key(|line| of(line).p99_us);
        let all: Vec<_> = rounds.iter().map(of).collect();
        if rounds.iter().any(|line| quiet(line.stolen_percent)) {
            rounds.retain(|line| quiet(line.stolen_percent));
        }
        let failed_max = rounds.iter().map(|line| line.failed).max()?;
        // Of two middle rounds, takes the slower.
        let mut line = rounds.swap_remove(rounds.len() / 2);
        line.failed_max = failed_max;
        if all.len() > 1 {
            line.rounds = all;
        }
        Some(line)
    }

    pub fn bars(&self) -> Vec<Bar> {
        let mut bars =
            vec![Bar::at_most("failed_max", self.failed_max, self.calls * FAILED_PERCENT_MAX / 100)];
        if let Some(target) = self.bar {
            // Without a timeline the percentiles are zero.
            bars.push(Bar::above("measured", self.measured, 0));
            bars.push(Bar::at_most("p50_us", self.ours.spread.p50_us, target.p50_us));
            bars.push(Bar::at_most("p99_us", self.ours.spread.p99_us, target.p99_us));
        }
        bars
    }

    /// A table that shows where the time goes.
    pub fn table(&self) -> String {
        let mut text = String::new();
        let whole = self.ours.spread;
        // Writing to a String cannot fail.
        let _ = writeln!(
            text,
            "\n{}: {} calls, {} failed, {} offered again, {} measured at {}/s",
            self.case, self.calls, self.failed, self.offered_again, self.measured, self.ours.per_s
        );
        let _ =
            writeln!(text, "{:<74}{:>8}{:>8}{:>8}{:>8}{:>7}", "in ms", "mean", "p50", "p99", "max", "share");
        let mut row = |name: &str, spread: Spread, share: Option<i64>| {
            let ms = |us: f64| format!("{:.2}", us / 1_000.0);
            let share = share.map(|share| format!("{share} %")).unwrap_or_default();
            let [mean, p50] = [ms(spread.mean_us as f64), ms(spread.p50_us as f64)];
            let [p99, max] = [ms(spread.p99_us as f64), ms(spread.max_us as f64)];
            let _ = writeln!(text, "{name:<74}{mean:>8}{p50:>8}{p99:>8}{max:>8}{share:>7}");
        };
        for hop in &self.hops {
            row(
                &format!("{:<17}{}", hop.hop, hop.words),
                hop.spread,
                Some(hop.spread.mean_us * 100 / whole.mean_us.max(1)),
            );
        }
        row("queued to INVITE at the phone", whole, Some(100));
        row("beyond: the phone answers, agent-state accepts, ACK at the phone", self.answer_to_ack, None);
        for Round { p50_us, p99_us, stolen_percent } in &self.rounds {
            let [p50, p99] = [p50_us, p99_us].map(|us| format!("{:.2}", *us as f64 / 1_000.0));
            let words = format!("of a round; {stolen_percent} % of the machine were withheld from it");
            let _ = writeln!(text, "{words:<82}{p50:>8}{p99:>8}");
        }
        let _ =
            writeln!(text, "facts and the broker have whole ms: a hop is right within 1 ms, its mean better");
        let _ = writeln!(
            text,
            "\n{:<16}{:<12}{:>16}{:>24}",
            "service", "log", "records/call", "mean append in ms"
        );
        for it in &self.appends {
            let ms = format!("{:.2}", it.mean_us as f64 / 1_000.0);
            let _ = writeln!(text, "{:<16}{:<12}{:>16}{ms:>24}", it.service, it.log, it.per_call);
        }
        let _ = writeln!(text, "\n{:<16}{:>16}{:>24}", "service", "CPU ms/call", "CPU ms/s when idle");
        for (service, ms) in &self.cpu_ms_per_call {
            let idle = self.cpu_ms_per_s_idle.get(service).copied().unwrap_or(0.0);
            let _ = writeln!(text, "{service:<16}{ms:>16.2}{idle:>24.2}");
        }
        text
    }
}

/// Calls queued per second, to one decimal.
fn rate(ways: &[OfferTimeline]) -> f64 {
    let began = ways.iter().map(OfferTimeline::began_at);
    let (Some(first), Some(last)) = (began.clone().min(), began.max()) else { return 0.0 };
    let seconds = (last - first).max(1) as f64 / 1e6;
    ((ways.len() - 1) as f64 / seconds * 10.0).round() / 10.0
}
