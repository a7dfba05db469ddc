//! Routing in the routed cell makes one offer a contact, serves contacts in order and ends every contact. A router that
//! ran without interruption equals one that was rebuilt from the logs.
//!
//! Otherwise two owners offer one caller to two agents, or a caller waits for an owner that is gone.

use std::collections::BTreeMap;

use trunkline_agent_state_rules::Action;
use trunkline_invariants::checks::{
    Invariant, contacts_end_once, one_offer_per_contact, served_in_order, visits_end_once,
};
use trunkline_invariants::{History, Violation};
use trunkline_model::facts::{Delivered, DirectoryFact, Outcome, RoutingFact};
use trunkline_model::kernel::Engine;
use trunkline_model::vocabulary::{Cell, CommandId, ContactId, LogName, Millis, Timestamp};
use trunkline_routing_rules::{Input, Router};

use super::Verdict;
use crate::clients::routed::{CELL, Reader};
use crate::event_log::EventLog;
use crate::message::Outcomes;
use crate::world::CELLS;

pub(crate) const NAME: &str = "routing_goes_on";

/// The promises of the chaos suite that need the contacts and routing logs.
const OF_THE_LOGS: [Invariant; 3] =
    [one_offer_per_contact::INVARIANT, contacts_end_once::INVARIANT, visits_end_once::INVARIANT];

/// How far a router's clock may be off.
const SKEW_MAX: Millis = Millis(500);

/// When a reservation for each contact was asked for, and when that was answered.
///
/// The service-order invariant tolerates a turn that waits for agent-state for only five seconds. Here a turn may wait longer,
/// so the pending requests are tracked exactly.
#[derive(Debug, Default)]
pub(crate) struct RoutingGoesOn {
    asked: BTreeMap<CommandId, (Timestamp, Vec<ContactId>)>,
    planned: BTreeMap<ContactId, Vec<(Timestamp, Timestamp)>>,
}

impl RoutingGoesOn {
    pub(crate) fn issued(&mut self, now: Timestamp, command_id: &CommandId, action: &Action) {
        if let Action::ReserveAgents { wishes, .. } = action {
            let contacts = wishes.iter().map(|wish| wish.contact_id.clone()).collect();
            self.asked.insert(command_id.clone(), (now, contacts));
        }
    }

    pub(crate) fn acknowledged(&mut self, now: Timestamp, command_id: &CommandId) {
        if let Some((asked_at, contacts)) = self.asked.remove(command_id) {
            for contact_id in contacts {
                self.planned.entry(contact_id).or_default().push((asked_at, now));
            }
        }
    }

    /// In the end nothing is open.
    pub(crate) fn end(&self, history: &History) -> Verdict {
        let invariants = [&OF_THE_LOGS[..], &[served_in_order::INVARIANT]].concat();
        let excused =
            |it: &Violation| it.invariant == served_in_order::INVARIANT.name && self.under_way(it, history);
        if let Some(violation) =
            trunkline_invariants::check(&invariants, history).iter().find(|it| !excused(it))
        {
            return Err(violation.to_string());
        }
        match contacts_end_once::live(history).first() {
            Some(contact_id) => Err(format!("{contact_id} has not ended")),
            None => Ok(()),
        }
    }

    /// Whether a reservation request for the skipped contact was pending.
    fn under_way(&self, violation: &Violation, history: &History) -> bool {
        let Ok(contact_id) = ContactId::parse(&violation.subject) else { return false };
        let of = |it: &&(Cell, Delivered<RoutingFact>)| {
            violation.place.is_some_and(|place| place.cell == it.0 && place.position == it.1.position)
        };
        let record = history.routing.iter().find(of);
        let Some(at) = record.and_then(|(_, it)| it.outcome.facts.first()).map(|it| it.meta.occurred_at)
        else {
            return false;
        };
        let around = |from: Timestamp, to: Timestamp| from <= at + SKEW_MAX && at <= to + SKEW_MAX;
        let answered = self.planned.get(&contact_id).into_iter().flatten();
        let waiting = self.asked.values().filter(|(_, contacts)| contacts.contains(&contact_id));
        answered.into_iter().any(|(from, to)| around(*from, *to))
            || waiting.into_iter().any(|(from, _)| *from <= at + SKEW_MAX)
    }
}

/// Checks that a router that ran throughout has the same state as one replayed from the logs.
pub(crate) fn replayed(live: &Router, logs: &EventLog, directory: &Outcome<DirectoryFact>) -> Verdict {
    let now = Timestamp(i64::MIN);
    let mut router = Router::new(CELL);
    let mut own = Reader::new(LogName::Routing, CELL);
    while let Some((_, kept)) = own.next(logs, None) {
        if let Outcomes::Routing(outcome) = &kept.outcome {
            router.handle(now, Input::Own((**outcome).clone()));
        }
    }
    for cell in CELLS {
        let mut agents = Reader::new(LogName::Agents, cell);
        let through = live.position(LogName::Agents, cell);
        while let Some((position, kept)) = through.and_then(|_| agents.next(logs, through)) {
            if let Outcomes::Agents(outcome) = &kept.outcome {
                router.handle(now, Input::Agents { cell, position, outcome: (**outcome).clone() });
            }
        }
    }
    router.handle(now, Input::directory([directory]));
    if router.state_hash() == live.state_hash() {
        return Ok(());
    }
    Err(format!("the router that lived is {}, replayed it is {}", live.state_hash(), router.state_hash()))
}
