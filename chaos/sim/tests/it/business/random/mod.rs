//! Half an hour of calls by people that act at random, with latency between the services. No oracle says what they did, so the
//! outputs are compared with each other: agent time in reports = timesheets = time measured for billing, and contacts invoiced =
//! contacts served.
//!
//! `TRUNKLINE_CALLS_SEEDS=2000` runs that many seeds, `TRUNKLINE_CALLS_SEED=17` one.

pub mod centre;
mod kinds;
mod parties;

use std::collections::{BTreeMap, BTreeSet};

use trunkline_invariants::checks::{agent_time_agrees, served_are_invoiced};
use trunkline_invariants::{History, check_all};
use trunkline_model::facts::campaigns::CampaignFact;
use trunkline_model::facts::{Activity, BillingFact, Delivered, LogFact};
use trunkline_model::kernel::Rng;
use trunkline_model::vocabulary::{AgentId, Cell, Millis, Timestamp};
use trunkline_reporting_rules::{Reporting, WorkTotals, stays};
use trunkline_work::WorkActivity;

use super::cluster::setup::MONTH_END;
use super::cluster::{Cluster, Event, campaign};
use super::outputs::billing::BillingLog;
use super::spans::RandomSpans;
use crate::seeds::number;

const SEED_COUNT: u64 = 24;
const CAMPAIGN_SEED_COUNT: u64 = 3;
pub const OPENS_AT: Timestamp = Timestamp(MONTH_END.0 - 15 * 60_000);
/// The last call arrives before this.
const CLOSES_AT: Timestamp = Timestamp(MONTH_END.0 + 15 * 60_000);
/// Every call and callback is over by then.
const ENDS_AT: Timestamp = Timestamp(CLOSES_AT.0 + 45 * 60_000);

pub enum CrowdEvent {
    NewCall,
    NodeCrashes,
    NodeStarts,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Traffic {
    Calls,
    CallsAndCampaign,
}

impl Cluster {
    /// Plays the calls until all are over, and bills them.
    fn run(seed: u64, traffic: Traffic) -> Self {
        let mut definitions = centre::definitions();
        if traffic == Traffic::CallsAndCampaign {
            definitions.iter_mut().for_each(campaign::define);
        }
        let mut cluster = Self::start(seed, OPENS_AT, latency_max(seed), definitions);
        for agent_id in centre::agents() {
            cluster.sign_in(&agent_id, Millis::ZERO);
        }
        if traffic == Traffic::CallsAndCampaign {
            cluster.start_campaign(seed);
        }
        cluster.schedule(Millis(1_000), Event::Crowd(CrowdEvent::NewCall));
        for (from, to) in [(120, 800), (900, 1_700)] {
            let after = cluster.random.secs(from, to);
            cluster.schedule(after, Event::Crowd(CrowdEvent::NodeCrashes));
        }
        while cluster.step(ENDS_AT) {}
        assert!(cluster.node.calls.is_empty(), "seed {seed}: calls go on: {:?}", cluster.node.calls.keys());
        cluster.history.billing = BillingLog::measure(&cluster.history, &mut Rng(seed), None).records;
        cluster
    }

    pub fn handle_crowd(&mut self, event: CrowdEvent) {
        match event {
            CrowdEvent::NewCall if self.now >= CLOSES_AT => {}
            CrowdEvent::NewCall => {
                if self.campaign.is_none() || self.random.percent(30) {
                    self.begin_call();
                }
                // Bursts fill the queues; lulls leave colleagues free for consultations.
                let gap =
                    if self.random.percent(45) { self.random.secs(0, 4) } else { self.random.secs(20, 90) };
                self.schedule(gap, Event::Crowd(CrowdEvent::NewCall));
            }
            CrowdEvent::NodeCrashes if self.node.epoch.is_none() => {}
            // The node is back either while agent-state still keeps its reservations, or after that.
            CrowdEvent::NodeCrashes => {
                self.crash_node();
                let down =
                    if self.random.percent(65) { self.random.secs(4, 12) } else { self.random.secs(15, 40) };
                self.schedule(down, Event::Crowd(CrowdEvent::NodeStarts));
            }
            CrowdEvent::NodeStarts => self.start_node(),
        }
    }
}

pub fn with_campaign(seed: u64) -> History {
    Cluster::run(seed, Traffic::CallsAndCampaign).history
}

/// Even seeds run without latency between the services.
pub fn latency_max(seed: u64) -> Millis {
    Millis(if seed.is_multiple_of(2) { 0 } else { 15 })
}

pub fn seeds(default_count: u64) -> std::ops::Range<u64> {
    number("TRUNKLINE_CALLS_SEED")
        .map_or(0..number("TRUNKLINE_CALLS_SEEDS").unwrap_or(default_count), |it| it..it + 1)
}

#[test]
fn a_campaign_calls_no_person_twice_at_once_whatever_dies() {
    let (seeds, mut seen) = (seeds(CAMPAIGN_SEED_COUNT), BTreeSet::new());
    for seed in seeds.clone() {
        let cluster = Cluster::run(seed, Traffic::CallsAndCampaign);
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
        let cluster = Cluster::run(seed, Traffic::Calls);
        let mut wrong: Vec<String> = check_all(&cluster.history).iter().map(ToString::to_string).collect();
        wrong.extend(unequal_times(&cluster.history));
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

/// Compares each agent's timesheet with the sum of the reports. Both add up the same slices, so latency makes no difference.
fn unequal_times(history: &History) -> Vec<String> {
    let mut reporting = Reporting::default();
    history
        .contacts
        .iter()
        .flat_map(|(_, it)| &it.outcome.facts)
        .for_each(|it| drop(reporting.fold_contact(it)));
    history.agents.iter().for_each(|(_, it)| drop(reporting.fold_agents(&it.outcome)));
    let mut reported = BTreeMap::<AgentId, WorkTotals>::new();
    for visit in reporting.contacts.records().flat_map(|it| stays(it, &reporting.agents, ENDS_AT)) {
        visit
            .work
            .into_iter()
            .for_each(|(agent_id, work)| reported.entry(agent_id).or_default().merge(&work));
    }
    let mut wrong = Vec::new();
    for (agent_id, sheet) in reporting.agents.sheets() {
        let sum = |activities: &[WorkActivity]| -> Millis {
            sheet
                .contact_time
                .iter()
                .filter(|(it, _)| activities.contains(&it.activity))
                .map(|(_, it)| *it)
                .sum()
        };
        let booked = [
            &[WorkActivity::Talk][..],
            &[WorkActivity::Hold, WorkActivity::Consult],
            &[WorkActivity::WrapUp],
        ]
        .map(sum);
        let it = reported.get(agent_id).copied().unwrap_or_default();
        if booked != [it.talk_ms, it.hold_ms, it.wrap_up_ms] {
            wrong.push(format!("{agent_id}: {booked:?} in the timesheet, {it:?} in reports"));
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
    let whole = Cluster::run(1, Traffic::Calls).history;
    for (minutes, lags) in [(7, [0, 0, 0]), (13, [40, 0, 90]), (16, [0, 40, 0]), (24, [90, 40, 0])] {
        let until = |log: usize| OPENS_AT + Millis::from_secs(minutes * 60 - lags[log]);
        let mut history = whole.clone();
        cut(&mut history.contacts, until(0));
        cut(&mut history.agents, until(1));
        let mut read = whole.clone();
        cut(&mut read.contacts, until(0).min(until(2)));
        cut(&mut read.agents, until(1).min(until(2)));
        history.billing = BillingLog::measure(&read, &mut Rng(1), None).records;
        assert!(!history.billing.is_empty());
        assert_eq!(agent_time_agrees::INVARIANT.check(&history), [], "after {minutes} min");
        assert_eq!(served_are_invoiced::INVARIANT.check(&history), [], "after {minutes} min");
    }
}

fn cut<F>(log: &mut Vec<(Cell, Delivered<F>)>, until: Timestamp) {
    let later = log.iter().position(|(_, it)| it.outcome.facts.iter().any(|it| it.meta.occurred_at > until));
    log.truncate(later.unwrap_or(log.len()));
}

#[test]
fn a_consultation_that_billing_leaves_out_is_found() {
    let mut history = Cluster::run(0, Traffic::Calls).history;
    for it in history.billing.iter_mut().flat_map(|(_, it)| &mut it.outcome.facts) {
        if let BillingFact::WorkMeasured { spans, .. } = &mut it.fact {
            spans.retain(|span| span.activity != Activity::Consultation);
        }
    }
    let found = agent_time_agrees::INVARIANT.check(&history);
    assert!(found.iter().any(|it| it.message.starts_with("the ledger has ")), "{found:?}");
}
