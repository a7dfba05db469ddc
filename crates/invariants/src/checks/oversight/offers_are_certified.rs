//! No offer goes to an agent without the certification that the contact's company requires.
//!
//! An offer is judged by the directory records that its routing record says it had read: routing cannot know a later revocation.
//! An expiry needs no record, and counts at once.

use trunkline_directory_rules::Directory;
use trunkline_model::facts::{Delivered, DirectoryFact, RoutingFact};
use trunkline_model::kernel::Projection;
use trunkline_model::vocabulary::{Cell, LogName, Position};

use crate::checks::{Invariant, Violation};
use crate::history::RecordLocation;
use crate::verifier::Check;

pub const INVARIANT: Invariant = Invariant {
    name: "offers_are_certified",
    promise: "no offer goes to an agent without the certification that its company requires",
    start: |context| {
        Box::new(Offers {
            log: &context.directory.directory,
            directory: Directory::default(),
            folded_count: 0,
        })
    },
};

struct Offers<'a> {
    log: &'a [(Cell, Delivered<DirectoryFact>)],
    /// The fold of the first records of `log`.
    directory: Directory,
    folded_count: usize,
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
            if let RoutingFact::OfferMade { contact_id, company_id, agent_id, .. } = &it.fact
                && !self.at(read.position).certified(agent_id, company_id, it.meta.occurred_at)
            {
                let message = format!("was offered to {agent_id} without a certification for {company_id}");
                found.push(Violation::at(INVARIANT.name, place, contact_id, message));
            }
        }
    }
}
