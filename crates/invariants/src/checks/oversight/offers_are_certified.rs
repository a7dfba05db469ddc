//! No offer goes to an agent without the certification that the contact's company requires, or to an agent that it holds for
//! unread news. A take-over, which routing sees as a consultation, ignores holds.
//!
//! An offer is judged by the directory records that its routing record says it had read: routing cannot know a later revocation.
//! An expiry needs no record, and counts at once.

use std::collections::BTreeSet;

use trunkline_directory_rules::Directory;
use trunkline_model::facts::{Delivered, DirectoryFact, RoutingFact};
use trunkline_model::kernel::Projection;
use trunkline_model::vocabulary::{Cell, ContactId, LogName, Position, WantedBecause};

use crate::checks::{Invariant, Violation};
use crate::history::RecordLocation;
use crate::verifier::Check;

pub const INVARIANT: Invariant = Invariant {
    name: "offers_are_certified",
    promise: "no offer goes to an agent without the certification that its company requires, or with overdue news",
    start: |context| {
        Box::new(Offers {
            log: &context.directory.directory,
            directory: Directory::default(),
            folded_count: 0,
            consulting: BTreeSet::new(),
        })
    },
};

struct Offers<'a> {
    log: &'a [(Cell, Delivered<DirectoryFact>)],
    /// The fold of the first records of `log`.
    directory: Directory,
    folded_count: usize,
    /// The contacts that wait for a consulted colleague.
    consulting: BTreeSet<ContactId>,
}

impl Offers<'_> {
    /// The directory up to a position. Only a new cell or a new owner goes back.
    fn at(&mut self, read: Position) -> &Directory {
        if self.log[..self.folded_count].last().is_some_and(|(_, it)| it.position > read) {
            (self.directory, self.folded_count) = (Directory::default(), 0);
        }
        while let Some((_, next)) = self.log.get(self.folded_count).filter(|(_, it)| it.position <= read) {
            next.outcome.facts.iter().for_each(|fact| self.directory.fold(fact));
            self.folded_count += 1;
        }
        &self.directory
    }
}

impl Check for Offers<'_> {
    fn routing(
        &mut self,
        place: RecordLocation,
        record: &Delivered<RoutingFact>,
        found: &mut Vec<Violation>,
    ) {
        // Without any record of the directory, no company requires anything.
        let Some(read) = record.outcome.consumed.iter().find(|it| it.log == LogName::Directory) else {
            return;
        };
        for it in &record.outcome.facts {
            match &it.fact {
                RoutingFact::ContactQueued { contact_id, wanted: Some(wanted), .. }
                    if wanted.because == WantedBecause::Consulted =>
                {
                    self.consulting.insert(contact_id.clone());
                }
                RoutingFact::ContactDequeued { contact_id, .. } => drop(self.consulting.remove(contact_id)),
                RoutingFact::OfferMade { contact_id, company_id, agent_id, .. } => {
                    let (consults, at) = (self.consulting.contains(contact_id), it.meta.occurred_at);
                    let directory = self.at(read.position);
                    let message = if !directory.certified(agent_id, company_id, at) {
                        format!("was offered to {agent_id} without a certification for {company_id}")
                    } else if directory.held_for_news(agent_id, company_id, at) && !consults {
                        format!("was offered to {agent_id} in spite of unread news of {company_id}")
                    } else {
                        continue;
                    };
                    found.push(Violation::at(INVARIANT.name, place, contact_id, message));
                }
                // No other fact makes an offer, or begins a consultation.
                _ => {}
            }
        }
    }
}
