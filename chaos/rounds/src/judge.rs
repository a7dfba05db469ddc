//! Checks the promises after every round.

use std::time::Instant;

use serde_json::{Value, json};
use trunkline_loadtest::facts::{Contact, History};
use trunkline_model::facts::UNCONFIRMED_GRACE;
use trunkline_rig::Failure;
use trunkline_rig::http::text;

use crate::faults::{Fault, FaultAction, FaultTarget};
use crate::repeat::{repeatable, too_slow};
use crate::scene::Scene;
use crate::wave::Call;

/// The longest allowed silence, from the fault on, in a call that the fault should not affect, in ms. Meanwhile both cores start
/// brokers and sipp plays forty parties. An affected call is silent until it ends.
pub const SILENCE_MS_MAX: i64 = 1_500;
/// The same when a site returns: five processes and a broker start at once, on the two cores of all the others.
const SILENCE_OF_SITES_MS_MAX: i64 = 4_000;
/// How long before a media node's death a caller may have left without the log recording it, in ms. A fact waits half a second
/// for the log before it is spooled, and both cores are busy. No service is told that the fact is written before then.
const UNWRITTEN_MS_MAX: i64 = 2_000;
/// How long a cell may be without an owner, in ms.
const TAKE_OVER_MS_MAX: i64 = 3_000;

/// How long after the loss of a site the next caller of the other one may wait for an agent, in ms.
const SERVED_MS_MAX: i64 = 15_000;
/// How long a site may accept new calls after it is cut off, in ms: until its media node's lease expires.
const ALONE_MS: i64 = 11_000;

const BUSY: &str = "the cluster is busy before the fault";
const AUDIO: &str = "audio goes on";
const SERVED: &str = "callers are served after the fault";
const SERVED_THERE: &str = "callers get agents at the other site within 15 s";
const TAKEN_OVER: &str = "the standby takes over within 3 s";
/// The promises that a correct cluster misses when it lacks processor time.
const ON_TIME: [&str; 5] = [BUSY, AUDIO, SERVED, SERVED_THERE, TAKEN_OVER];

/// The counts before the round.
pub struct Baseline {
    /// Contacts in the log.
    contact_count: usize,
    /// `PartitionTaken` facts in the log.
    taken_count: usize,
}

pub struct RoundRecord {
    pub fault: &'static Fault,
    pub named: Vec<String>,
    /// Unix times, in ms.
    pub hit_at: i64,
    pub healed_at: i64,
    /// The number of calls that were up when the fault struck.
    pub up_count: usize,
    pub talking_count: usize,
    /// Why the fault struck fewer calls than it should.
    pub not_busy: Option<String>,
    /// The idle share of the machine's processors before the fault, or during all calls if that is less.
    pub idle_percent: u64,
    pub calls: Vec<Call>,
    /// The failures to recover.
    pub troubles: Vec<String>,
}

/// The head of the table: calls placed, calls up when the fault came, the longest silence from then on in a call
/// that it could not harm, and how often the round was repeated.
pub const HEAD: &str = "round                        seconds  calls     up  silence ms repeats  verdict";

pub struct Outcome {
    told: RoundRecord,
    seconds: u64,
    /// Promises that did not hold, with what was found.
    failed: Vec<(&'static str, String)>,
    /// By how much each measured time exceeded its limit; negative where the limit held.
    overshoots_ms: Vec<i64>,
    figures: Value,
}

impl Outcome {
    pub fn json(&self) -> Value {
        let failed: Vec<_> =
            self.failed.iter().map(|(promise, found)| json!({"promise": promise, "found": found})).collect();
        json!({
            "round": self.told.fault.name, "pass": self.failed.is_empty(), "seconds": self.seconds,
            "hit": self.told.named, "calls_up": self.told.up_count, "talking": self.told.talking_count,
            "calls": self.told.calls.len(), "figures": self.figures, "failed": failed,
        })
    }

    pub fn passed(&self) -> bool {
        self.failed.is_empty()
    }

    /// Why the round counts as skipped.
    pub fn skipped(&self) -> Option<String> {
        let late_count = self.failed.iter().filter(|(promise, _)| ON_TIME.contains(promise)).count();
        let (name, idle) = (self.told.fault.name, self.told.idle_percent);
        too_slow(idle, self.failed.len(), late_count).then(|| {
            format!("{name}: its time limits need a faster machine: the processors were {idle} % idle")
        })
    }

    /// The overshoot of a round that may be repeated.
    pub fn repeatable(&self) -> Option<i64> {
        repeatable(self.failed.len(), &self.overshoots_ms).filter(|_| self.skipped().is_none())
    }

    /// Its row of the table under [`HEAD`]. `repeated_ms` are the overshoots of earlier attempts.
    pub fn row(&self, repeated_ms: &[i64]) -> String {
        let failed = self.failed.iter().map(|(promise, found)| format!("{promise}: {found}"));
        let repeated = repeated_ms.iter().map(|ms| format!("repeated after an overshoot of {ms} ms"));
        let remarks: Vec<String> = failed.chain(repeated).collect();
        let verdict = match self.skipped() {
            Some(_) => "skipped",
            None if self.passed() => "ok",
            None => "FAILED",
        };
        let (name, calls) = (self.told.fault.name, self.told.calls.len());
        // A JSON value's `Display` ignores the width.
        let gap = self.figures["gap_ms_max"].to_string();
        let row = format!(
            "{name:<28} {:>7} {calls:>6} {:>6} {gap:>11} {:>7} {verdict:>8}  {}",
            self.seconds,
            self.told.up_count,
            repeated_ms.len(),
            remarks.join("; ")
        );
        row.trim_end().to_owned()
    }
}

/// Takes the baseline before a round.
pub async fn before(scene: &Scene) -> Result<Baseline, Failure> {
    let history = History::read(&scene.cluster.dir).await?;
    let taken_count = takings(scene).await?.len();
    Ok(Baseline { contact_count: history.contacts.len(), taken_count })
}

/// Unix times, in ms, at which the cell got an owner.
async fn takings(scene: &Scene) -> Result<Vec<i64>, Failure> {
    let tail = scene.trunkline.demand(&["tail", "routing", "--json", "--name", "PartitionTaken"]).await?;
    let facts = tail.lines().filter_map(|line| serde_json::from_str::<Value>(line).ok());
    Ok(facts.filter_map(|fact| fact["occurred_at_ms"].as_i64()).collect())
}

pub async fn judge(
    scene: &Scene,
    before: &Baseline,
    told: RoundRecord,
    began: Instant,
) -> Result<Outcome, Failure> {
    let mut failed: Vec<(&'static str, String)> = Vec::new();
    let mut check = |promise: &'static str, found: Vec<String>| {
        if !found.is_empty() {
            failed.push((promise, found.join("; ")));
        }
    };
    check(BUSY, told.not_busy.iter().cloned().collect());
    check("everything is as before", told.troubles.clone());
    let caught_up = scene.cluster.caught_up(&scene.operator).await;
    check("live equals replayed", caught_up.err().map(|it| it.to_string()).into_iter().collect());

    let history = History::read(&scene.cluster.dir).await?;
    let contacts = |call: &Call| -> Vec<&Contact> {
        history.contacts.values().filter(|it| it.sip_call_id.starts_with(&call.call_id_prefix)).collect()
    };
    let hit = |node| match (told.fault.whom, told.fault.deed) {
        (FaultTarget::Site, FaultAction::Kill) => node == 0,
        (FaultTarget::Media, FaultAction::Kill | FaultAction::Pause | FaultAction::WrongClock) => node == 0,
        (whom, _) => whom == FaultTarget::Everybody,
    };
    // A resumed process still has its unwritten facts.
    let unwritten_ms = if matches!(told.fault.deed, FaultAction::Pause) { 0 } else { UNWRITTEN_MS_MAX };
    // Whether the fault could affect this call.
    let harmed = |call: &Call| {
        hit(call.node)
            && call.placed_at <= told.healed_at + 5_000
            && call.over_at >= told.hit_at - unwritten_ms
    };
    // Whether the log may lack this call because its node died before writing the first facts.
    let unwritten =
        |call: &Call| hit(call.node) && (told.hit_at - unwritten_ms..told.hit_at).contains(&call.placed_at);
    let silence_ms_max = if told.fault.needs_sites() { SILENCE_OF_SITES_MS_MAX } else { SILENCE_MS_MAX };
    let (mut doubled, mut open, mut wrong, mut left, mut silent) = (vec![], vec![], vec![], vec![], vec![]);
    let (mut gap_ms_max, mut refused_count, mut talk_count, mut served_after) = (0, 0, 0, 0);
    for call in &told.calls {
        let name = &call.call_id_prefix;
        let of_call = contacts(call);
        if of_call.len() > 1 {
            doubled.push(format!("{name} is {} contacts", of_call.len()));
        }
        let Some(contact) = of_call.first() else {
            // A call that was refused on arrival is no contact; an answered one is.
            match call.final_status() {
                Some(200) if unwritten(call) => {}
                Some(200) => left.push(format!("{name} was answered and is no contact")),
                Some(503) => refused_count += 1,
                status if !harmed(call) => {
                    let (code, words) = (call.code, &call.last_words);
                    left.push(format!("{name} ended with {status:?}; sipp ended with {code}: {words}"));
                }
                _ => {}
            }
            continue;
        };
        match contact.ended_count {
            1 => {}
            0 => open.push(format!("{} has not ended", contact.contact_id)),
            count => doubled.push(format!("{} ended {count} times", contact.contact_id)),
        }
        if contact.connected_at > 0 {
            talk_count += 1;
            served_after += usize::from(contact.connected_at > told.healed_at);
        }
        if harmed(call) {
            continue;
        }
        if !matches!(contact.cause.as_str(), "completed" | "abandoned") {
            let (cause, after) = (&contact.cause, call.over_at - told.hit_at);
            wrong.push(format!("{name} ended as {cause}, its caller {after} ms after the fault"));
        }
        if contact.outage_ms() > 0 && !contact.reconnected && !told.fault.needs_sites() {
            wrong.push(format!("{name} has {} ms of outage, and its audio went on", contact.outage_ms()));
        }
        if call.code != 0 {
            left.push(format!("{name}: sipp ended with {}", call.code));
        }
        let (gap, since) = call.longest_gap(told.hit_at);
        gap_ms_max = gap_ms_max.max(gap);
        if gap > silence_ms_max {
            silent.push(format!(
                "{name} heard nothing for {gap} ms, {} ms after the fault",
                since - told.hit_at
            ));
        }
    }
    let new = history.contacts.len() - before.contact_count;
    let expected: usize = told.calls.iter().map(|call| contacts(call).len()).sum();
    if new != expected {
        doubled.push(format!("{new} new contacts of {expected} calls"));
    }
    check("no contact is doubled", doubled);
    check("every contact ended", open);
    check("contacts ended as their callers did", wrong);
    check("every caller was heard and answered", left);
    let mut overshoots_ms = vec![gap_ms_max - silence_ms_max];
    check(AUDIO, silent);
    check(SERVED, if served_after > 0 { vec![] } else { vec!["none was".into()] });
    check("no agent has two calls at once", overlaps(&history));
    let mut served_there_after_ms = None;
    if told.fault.needs_sites() {
        let there = || told.calls.iter().filter(|call| call.node != 0);
        let new = there().filter(|call| call.placed_at >= told.hit_at && call.final_status() != Some(200));
        let refused = new.map(|call| format!("{} ended with {:?}", call.call_id_prefix, call.final_status()));
        check("the other site answers new calls", refused.collect());
        let connected = there().flat_map(&contacts).map(|it| it.connected_at).filter(|at| *at > told.hit_at);
        served_there_after_ms = connected.min().map(|at| at - told.hit_at);
        let late = match served_there_after_ms {
            Some(ms) if ms <= SERVED_MS_MAX => vec![],
            Some(ms) => vec![format!("the first one after {ms} ms")],
            None => vec!["none was".to_owned()],
        };
        check(SERVED_THERE, late);
        let alone = |call: &&Call| {
            let after = call.placed_at - told.hit_at;
            call.node == 0 && after >= ALONE_MS && call.placed_at < told.healed_at
        };
        let taken = told.calls.iter().filter(alone).filter(|call| call.final_status() != Some(503));
        let taken = taken.map(|call| format!("{} ended with {:?}", call.call_id_prefix, call.final_status()));
        if told.fault.deed != FaultAction::Kill {
            check("a site that is cut off refuses new calls", taken.collect());
        }
    }

    let takings = takings(scene).await?;
    let taken_at = takings.iter().skip(before.taken_count).find(|at| **at >= told.hit_at);
    let take_over_ms = taken_at.map(|at| at - told.hit_at);
    let withheld_ms = taken_at.map_or(0, |at| scene.withheld.between(told.hit_at, *at));
    if matches!(told.fault.whom, FaultTarget::RoutingOwner) {
        match take_over_ms {
            Some(ms) if ms <= TAKE_OVER_MS_MAX + withheld_ms => {}
            Some(ms) => check(
                TAKEN_OVER,
                vec![format!("after {ms} ms, of which the machine stood still for {withheld_ms}")],
            ),
            None => check("the standby takes over", vec!["never".to_owned()]),
        }
        overshoots_ms.extend(take_over_ms.map(|ms| ms - TAKE_OVER_MS_MAX - withheld_ms));
    }
    let verified = scene.trunkline.run(&["verify", "--json"]).await?;
    if verified.code != 0 {
        let checks: Value = serde_json::from_str(&verified.stdout).unwrap_or_default();
        let found = checks["checks"].as_array().into_iter().flatten().flat_map(|it| {
            it["violations"].as_array().into_iter().flatten().filter_map(Value::as_str).map(str::to_owned)
        });
        let mut found: Vec<String> = found.take(5).collect();
        found.push(text(&checks, "violation_count").to_owned());
        found.push(verified.stderr.trim().to_owned());
        check("trunkline verify finds nothing", found);
    }
    let figures = json!({
        "gap_ms_max": gap_ms_max, "talks": talk_count, "refused_503": refused_count,
        "take_over_ms": take_over_ms, "withheld_ms": withheld_ms, "served_there_after_ms": served_there_after_ms,
        "idle_percent": told.idle_percent,
    });
    Ok(Outcome { told, seconds: began.elapsed().as_secs(), failed, overshoots_ms, figures })
}

/// Overlapping conversations of one agent, by the facts' own times. An agent that is cut off from a call for longer than
/// agent-state waits gets other calls, so the log must show that outage.
fn overlaps(history: &History) -> Vec<String> {
    let mut talks: Vec<(&str, i64, i64, &str)> = history
        .contacts
        .values()
        .filter(|it| it.connected_at > 0)
        .map(|it| {
            let long =
                |(from, to): &&(i64, Option<i64>)| to.is_none_or(|to| to - from >= UNCONFIRMED_GRACE.0);
            let until =
                it.interruptions.iter().find(long).map_or(it.connected_at + it.talked_ms, |(from, _)| *from);
            (it.agent_id.as_str(), it.connected_at, until, it.contact_id.as_str())
        })
        .collect();
    talks.sort_unstable();
    talks
        .windows(2)
        .filter(|pair| pair[0].0 == pair[1].0 && pair[1].1 < pair[0].2)
        .map(|pair| format!("{} talks to {} and {}", pair[0].0, pair[0].3, pair[1].3))
        .collect()
}
