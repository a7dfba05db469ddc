//! Checks the promises after every round.

use std::time::Instant;

use serde_json::{Value, json};
use trunkline_loadtest::facts::{Contact, Conversation, History};
use trunkline_loadtest::plan::AGENTS;
use trunkline_model::facts::UNCONFIRMED_GRACE;
use trunkline_rig::Failure;
use trunkline_rig::http::text;

use crate::faults::{Fault, FaultAction, FaultTarget};
use crate::repeat::repeatable;
use crate::scene::Scene;
use crate::wave::Call;

/// The longest allowed silence, from the fault on, in a call that the fault should not affect, in ms. Meanwhile both cores start
/// brokers and sipp plays forty parties. An affected call is silent until it ends.
pub const SILENCE_MS_MAX: i64 = 1_500;
/// The same when a site returns: five processes and a broker start at once, on the two cores of all the others.
const SILENCE_OF_SITES_MS_MAX: i64 = 4_000;
/// The same for a caller whose agent's phone is on the other side of a cut. The caller is back in the queue before agent-state frees
/// that agent: 3 s of lease and 10 s of grace.
const SILENCE_ACROSS_MS_MAX: i64 = 13_000;
/// How long before a media node's death a caller may have left without the log recording it, in ms. A fact waits half a second
/// for the log before it is spooled, and both cores are busy. No service is told that the fact is written before then.
const UNWRITTEN_MS_MAX: i64 = 2_000;
/// How long a cell may be without an owner, in ms.
const TAKE_OVER_MS_MAX: i64 = 3_000;

/// How long after the loss of a site the next caller of the other one may wait for an agent, in ms.
const SERVED_MS_MAX: i64 = 15_000;
/// How long a site may accept new calls after it is cut off, in ms: until its media node's lease expires.
const ALONE_MS: i64 = 11_000;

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

impl RoundRecord {
    /// Whether the fault came between the call's node and the phone of this conversation. Agents are at the two sites in turns.
    fn cuts_through(&self, call: &Call, conversation: &Conversation) -> bool {
        let site = AGENTS.iter().position(|it| it.id == conversation.agent_id).map(|nth| nth % 2);
        matches!(self.fault.deed, FaultAction::CutOff | FaultAction::CutOffOneWay)
            && site.is_some_and(|it| it != call.node)
            && conversation.from < self.healed_at
            && conversation.to > self.hit_at
    }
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

    /// The overshoot of a round that may be repeated.
    pub fn repeatable(&self) -> Option<i64> {
        repeatable(self.failed.len(), &self.overshoots_ms)
    }

    /// Its row of the table under [`HEAD`]. `repeated_ms` are the overshoots of earlier attempts.
    pub fn row(&self, repeated_ms: &[i64]) -> String {
        let failed = self.failed.iter().map(|(promise, found)| format!("{promise}: {found}"));
        let repeated = repeated_ms.iter().map(|ms| format!("repeated after an overshoot of {ms} ms"));
        // The figure helps to find the cause. It excuses nothing: the product's own load counts too.
        let idle = (!self.passed()).then(|| format!("the processors were {} % idle", self.told.idle_percent));
        let remarks: Vec<String> = failed.chain(repeated).chain(idle).collect();
        let verdict = if self.passed() { "ok" } else { "FAILED" };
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
    check("the cluster is busy before the fault", told.not_busy.iter().cloned().collect());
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
    let mut silence_overshoot_ms = i64::MIN;
    for call in &told.calls {
        let name = &call.call_id_prefix;
        let of_call = contacts(call);
        if of_call.len() > 1 {
            doubled.push(format!("{name} is {} contacts", of_call.len()));
        }
        let refused = call.final_status() == Some(503);
        refused_count += usize::from(refused);
        let Some(contact) = of_call.first() else {
            match call.final_status() {
                Some(200) if unwritten(call) => {}
                Some(200) => left.push(format!("{name} was answered and is no contact")),
                Some(503) if !harmed(call) => left.push(format!("{name} was refused and is no contact")),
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
        let causes: &[&str] = if refused { &["overloaded"] } else { &["completed", "abandoned"] };
        if !causes.contains(&contact.cause.as_str()) {
            let (cause, after) = (&contact.cause, call.over_at - told.hit_at);
            wrong.push(format!("{name} ended as {cause}, its caller {after} ms after the fault"));
        }
        if contact.outage_ms() > 0 && !contact.reconnected && !told.fault.needs_sites() {
            wrong.push(format!("{name} has {} ms of outage, and its audio went on", contact.outage_ms()));
        }
        if call.code != 0 && !refused {
            left.push(format!("{name}: sipp ended with {}", call.code));
        }
        let (gap, since) = call.longest_gap(told.hit_at);
        let across = contact.conversations.iter().any(|it| told.cuts_through(call, it));
        gap_ms_max = gap_ms_max.max(if across { 0 } else { gap });
        let overshoot_ms = gap - if across { SILENCE_ACROSS_MS_MAX } else { silence_ms_max };
        silence_overshoot_ms = silence_overshoot_ms.max(overshoot_ms);
        if overshoot_ms > 0 {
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
    let mut overshoots_ms = vec![silence_overshoot_ms];
    check("audio goes on", silent);
    check(
        "callers are served after the fault",
        if served_after > 0 { vec![] } else { vec!["none was".into()] },
    );
    check("no agent has two calls at once", overlaps(&history));
    let mut served_there_after_ms = None;
    if told.fault.needs_sites() {
        let there = || told.calls.iter().filter(|call| call.node != 0);
        let new = there().filter(|call| call.placed_at >= told.hit_at && call.final_status() != Some(200));
        let refused = new.map(|call| format!("{} ended with {:?}", call.call_id_prefix, call.final_status()));
        check("the other site answers new calls", refused.collect());
        let conversations = there().flat_map(&contacts).flat_map(|it| &it.conversations);
        let connected = conversations.map(|it| it.from).filter(|at| *at > told.hit_at);
        served_there_after_ms = connected.min().map(|at| at - told.hit_at);
        let late = match served_there_after_ms {
            Some(ms) if ms <= SERVED_MS_MAX => vec![],
            Some(ms) => vec![format!("the first one after {ms} ms")],
            None => vec!["none was".to_owned()],
        };
        check("callers get agents at the other site within 15 s", late);
        let lost = told.calls.iter().filter(|call| call.node == 0).flat_map(&contacts);
        let lost = lost.flat_map(|it| &it.conversations).filter(|it| it.from < told.hit_at);
        let held = lost.filter(|it| {
            // The agent's engagement that had begun with this conversation.
            let own = history.engagements.values().filter(|own| own.agent_id == it.agent_id);
            let own = own.filter(|own| own.accepted_at <= it.from).max_by_key(|own| own.accepted_at);
            // An engagement has no talk time until it is released.
            own.is_none_or(|own| own.talk_ms == 0 || own.accepted_at + own.talk_ms > told.healed_at)
        });
        let held = held.map(|it| format!("{} was not", it.agent_id));
        check("the agents of the site's calls are released before it returns", held.collect());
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
                "the standby takes over within 3 s",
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
    let mut talks: Vec<(&str, i64, i64, &str)> = Vec::new();
    for contact in history.contacts.values() {
        for Conversation { agent_id, from, to } in &contact.conversations {
            let long = |(since, until): &&(i64, Option<i64>)| {
                (from..to).contains(&since) && until.is_none_or(|it| it - since >= UNCONFIRMED_GRACE.0)
            };
            let until = contact.interruptions.iter().find(long).map_or(*to, |(since, _)| *since);
            talks.push((agent_id, *from, until, &contact.contact_id));
        }
    }
    talks.sort_unstable();
    talks
        .windows(2)
        .filter(|pair| pair[0].0 == pair[1].0 && pair[1].1 < pair[0].2)
        .map(|pair| format!("{} talks to {} and {}", pair[0].0, pair[0].3, pair[1].3))
        .collect()
}
