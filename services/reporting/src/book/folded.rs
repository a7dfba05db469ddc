//! What the records of each log change in the book.

use trunkline_model::facts::{AgentFact, BillingFact, ContactFact, LogFact as _, Outcome, RoutingFact};
use trunkline_proto::convert::WireFact;
use trunkline_reporting_rules::{AudioTotals, INTERVAL, signs_in_early};
use trunkline_work::Finished;

use super::{Changed, ReportState};

/// A log whose facts reporting folds, or only indexes.
pub trait Folded: WireFact {
    /// Whether a fact may concern an evicted contact, which must then be reloaded.
    const RECALLS: bool = false;
    fn fold(_: &mut ReportState, _: &Outcome<Self>) {}
    /// Whether a record continues a stream of another partition, which has not been folded that far.
    fn is_early(_: &ReportState, _: &Outcome<Self>) -> bool {
        false
    }
}

impl Folded for ContactFact {
    const RECALLS: bool = true;

    fn fold(book: &mut ReportState, outcome: &Outcome<Self>) {
        for event in &outcome.facts {
            let measured = AudioTotals::of_fact(&event.fact);
            // A repeated fact counts once, as in the contact's record.
            if let Some((peer, totals)) = measured.filter(|_| !book.reporting.contacts.has_folded(event)) {
                let quarter = event.meta.occurred_at.floor_to(INTERVAL);
                book.audio.entry((quarter, peer)).or_default().merge(&totals);
            }
            book.changed.open_work.insert(event.fact.contact_id().clone());
            book.changed.note(book.reporting.fold_contact(event));
            if let ContactFact::ContactEnded { contact_id, .. } = &event.fact {
                book.ended.insert((event.meta.occurred_at, contact_id.clone()));
            }
        }
    }
}

impl Folded for AgentFact {
    const RECALLS: bool = true;

    fn is_early(book: &ReportState, outcome: &Outcome<Self>) -> bool {
        signs_in_early(outcome, |agent_id| book.reporting.agents.sequence(agent_id))
    }

    fn fold(book: &mut ReportState, outcome: &Outcome<Self>) {
        for event in &outcome.facts {
            if let AgentFact::AgentSignedOut { agent_id, .. } = &event.fact {
                // It ends all work of the agent, and names no contact.
                book.changed.open_work.extend(book.reporting.agents.contacts_of(agent_id).cloned());
            }
            book.changed.open_work.extend(event.fact.contact().cloned());
            book.changed.agents.extend(event.fact.agent_id().cloned());
            book.desks.fold(&event.fact, event.meta.occurred_at);
        }
        book.changed.note(book.reporting.fold_agents(outcome));
    }
}

impl Folded for RoutingFact {}
impl Folded for BillingFact {}

impl Changed {
    /// A fact may finish the work of agents and contacts that it does not name.
    fn note(&mut self, finished: Vec<Finished>) {
        for it in finished {
            if let Finished::Conversation(work) | Finished::Work(work) = it {
                self.agents.insert(work.subject.agent_id);
                self.open_work.extend(work.subject.contact_id.clone());
                self.contacts.extend(work.subject.contact_id);
            }
        }
    }
}
