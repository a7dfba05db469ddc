//! A property test over random call stories: agent time in reports = timesheets = time measured for billing, and contacts
//! invoiced = contacts served.
//!
//! The facts come from the real contact, router and agent-state machine; only people and phones are made up.
//! `TRUNKLINE_STORY_SEEDS=2000` runs that many seeds, `TRUNKLINE_STORY_SEED=17` one.

mod campaign;
mod cluster;
mod kinds;
mod media;
mod parties;
mod random;
mod setup;

use std::collections::{BTreeMap, BTreeSet};

use trunkline_invariants::checks::agent_time_agrees::{self, Time};
use trunkline_invariants::checks::served_are_invoiced;
use trunkline_invariants::{History, check_all};
use trunkline_model::facts::campaigns::CampaignFact;
use trunkline_model::facts::{Activity, BillingFact, Delivered, LogFact};
use trunkline_model::kernel::Projection;
use trunkline_model::vocabulary::{Cell, Millis, Timestamp};
use trunkline_reporting_rules::{self as reporting, Agents};

use self::campaign::Campaigning;
use self::cluster::Cluster;

const SEED_COUNT: u64 = 24;
const CAMPAIGN_SEED_COUNT: u64 = 3;
/// The lease of a crashed node, and the time for which agent-state keeps its reservations after that.
const OUTAGE_MAX: Millis = Millis(13_000);

/// Even seeds run without latency between the services, so that all figures must be equal to the millisecond.
fn latency_max(seed: u64) -> Millis {
    Millis(if seed.is_multiple_of(2) { 0 } else { 15 })
}

fn seeds(default_count: u64) -> std::ops::Range<u64> {
    let number = |name| std::env::var(name).ok().map(|it| it.parse::<u64>().unwrap());
    number("TRUNKLINE_STORY_SEED")
        .map_or(0..number("TRUNKLINE_STORY_SEEDS").unwrap_or(default_count), |it| it..it + 1)
}

#[test]
fn a_campaign_calls_no_person_twice_at_once_whatever_dies() {
    let (seeds, mut seen) = (seeds(CAMPAIGN_SEED_COUNT), BTreeSet::new());
    for seed in seeds.clone() {
        let cluster = Cluster::run_with(seed, latency_max(seed), Some(Campaigning::new(seed)));
        let (history, campaign) = (&cluster.history, cluster.campaign.as_ref().unwrap());
        let mut wrong: Vec<String> = check_all(history).iter().map(ToString::to_string).collect();
        wrong.extend(campaign.complaints.iter().cloned().chain(miscounted(&cluster)));
        assert!(wrong.is_empty(), "seed {seed}: {:#?}", &wrong[..wrong.len().min(10)]);
        let count = |name| history.campaign_facts().filter(|it| it.fact.name() == name).count();
        assert_eq!(count("AttemptSettled"), count("AttemptPermitted"), "seed {seed}");
        seen.extend(campaign.faults.iter().copied().chain(history.agent_facts().map(|it| it.fact.name())));
        seen.extend(history.campaign_facts().filter_map(|it| match it.fact {
            CampaignFact::AttemptSettled { outcome, .. } => Some(outcome.as_str()),
            CampaignFact::AttemptPermitted { evidence, .. } if evidence.uncovered_count > 0 => {
                Some("uncovered")
            }
            _ => None,
        }));
    }
    let faults = ["dialler", "dialler after a permit", "node", "trunk", "leader"];
    let stories =
        ["connected", "abandoned", "failed", "not_placed", "unknown", "uncovered", "StandByRecalled"];
    let missing: Vec<_> = faults.into_iter().chain(stories).filter(|it| !seen.contains(it)).collect();
    assert!(seeds.count() == 1 || missing.is_empty(), "did not occur: {missing:?}");
}

#[test]
fn reports_timesheets_and_invoices_agree_on_random_call_stories() {
    let seeds = seeds(SEED_COUNT);
    let single = seeds.end - seeds.start == 1;
    let (mut kinds, mut failures) = (BTreeMap::<_, usize>::new(), Vec::new());
    for seed in seeds {
        let cluster = Cluster::run(seed, latency_max(seed));
        let mut wrong: Vec<String> = check_all(&cluster.history).iter().map(ToString::to_string).collect();
        wrong.extend(unequal_times(&cluster.history, latency_max(seed)));
        wrong.extend(miscounted(&cluster));
        failures.extend(wrong.into_iter().map(|it| format!("seed {seed}: {it}")));
        kinds::count(&cluster.history)
            .into_iter()
            .for_each(|(kind, count)| *kinds.entry(kind).or_default() += count);
    }
    println!("{kinds:#?}");
    assert!(
        failures.is_empty(),
        "{} failures, first:\n{}",
        failures.len(),
        failures[..failures.len().min(20)].join("\n")
    );
    assert!(single || kinds.values().all(|count| *count > 0), "a kind of story did not occur: {kinds:#?}");
}

/// Bounds the signalling gap, which the invariant only accounts for, and compares the sums with the whole timesheets.
fn unequal_times(history: &History, latency_max: Millis) -> Vec<String> {
    let (mut wrong, mut sums) = (Vec::new(), BTreeMap::<_, Time>::new());
    for ((contact_id, agent_id), it) in agent_time_agrees::agent_times(history) {
        // An agent may have a contact several times, with some messages each time.
        let gap_max = Millis(latency_max.0 * 10) + if it.node_lost { OUTAGE_MAX } else { Millis::ZERO };
        let near = |other: Time| {
            let sheet = it.timesheet;
            [other.talk - sheet.talk, other.hold - sheet.hold].iter().all(|gap| gap.0.abs() <= gap_max.0)
        };
        if !near(it.report) || !near(it.billing) {
            wrong.push(format!(
                "{contact_id} {agent_id}: report {:?}, timesheet {:?}, billing {:?}",
                it.report, it.timesheet, it.billing
            ));
        }
        let sum = sums.entry(agent_id).or_default();
        let Time { talk, hold, wrap_up } = it.timesheet;
        *sum = Time { talk: sum.talk + talk, hold: sum.hold + hold, wrap_up: sum.wrap_up + wrap_up };
    }
    let mut agents = Agents::default();
    history.agents.iter().flat_map(|(_, it)| &it.outcome.facts).for_each(|it| agents.fold(it));
    for (agent_id, sheet) in agents.sheets() {
        let booked =
            |activity| sheet.booked.iter().filter(|(it, _)| it.activity == activity).map(|(_, it)| *it).sum();
        let [talk, hold, wrap_up] =
            [reporting::Activity::Talk, reporting::Activity::Hold, reporting::Activity::WrapUp].map(booked);
        let (booked, sum) = (Time { talk, hold, wrap_up }, sums.get(agent_id).copied().unwrap_or_default());
        if booked != sum {
            wrong.push(format!("{agent_id}: {booked:?} in the timesheet, {sum:?} for its contacts"));
        }
    }
    wrong
}

/// Compares the invoices of both months with the calls whose audio reached an agent.
fn miscounted(cluster: &Cluster) -> Vec<String> {
    let mut counts = served_are_invoiced::invoice_counts(&cluster.history);
    for contact_id in &cluster.bridged {
        counts.entry(contact_id.clone()).or_default();
    }
    let wrong = counts.iter().filter(|(id, count)| **count != usize::from(cluster.bridged.contains(*id)));
    wrong
        .map(|(id, count)| format!("{id}: bridged {}, invoiced {count} times", cluster.bridged.contains(id)))
        .collect()
}

#[test]
fn the_equalities_hold_while_calls_go_on_and_logs_are_read_at_different_times() {
    let whole = Cluster::run(1, latency_max(1)).history;
    for (minutes, lags) in [(7, [0, 0, 0]), (13, [40, 0, 90]), (16, [0, 40, 0]), (24, [90, 40, 0])] {
        let until = |log: usize| setup::OPENS_AT + Millis::from_secs(minutes * 60 - lags[log]);
        let mut history = whole.clone();
        cut(&mut history.contacts, until(0));
        cut(&mut history.agents, until(1));
        history.billing.retain(|(_, it)| it.outcome.facts.iter().all(|it| it.meta.occurred_at <= until(2)));
        assert!(!agent_time_agrees::agent_times(&history).is_empty());
        assert_eq!(agent_time_agrees::check(&history), [], "after {minutes} min");
        assert_eq!(served_are_invoiced::check(&history), [], "after {minutes} min");
    }
}

fn cut<F>(log: &mut Vec<(Cell, Delivered<F>)>, until: Timestamp) {
    let later = log.iter().position(|(_, it)| it.outcome.facts.iter().any(|it| it.meta.occurred_at > until));
    log.truncate(later.unwrap_or(log.len()));
}

#[test]
fn a_consultation_that_billing_leaves_out_is_found() {
    let mut history = Cluster::run(0, Millis::ZERO).history;
    for it in history.billing.iter_mut().flat_map(|(_, it)| &mut it.outcome.facts) {
        if let BillingFact::WorkMeasured { spans, .. } = &mut it.fact {
            spans.retain(|span| span.activity != Activity::Consultation);
        }
    }
    let found = agent_time_agrees::check(&history);
    assert!(found.iter().any(|it| it.message.starts_with("hold: ")), "{found:?}");
}
