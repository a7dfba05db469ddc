//! No offer goes to an agent without the certification that the contact's company requires.
//!
//! An offer is judged by the directory records that its routing record says it had read: routing cannot know a later revocation.
//! An expiry needs no record, and counts at once.

use trunkline_directory_rules::Directory;
use trunkline_model::facts::RoutingFact;
use trunkline_model::kernel::Projection;
use trunkline_model::vocabulary::LogName;

use crate::checks::{Invariant, Violation};
use crate::history::{History, RecordLocation};

pub const INVARIANT: Invariant = Invariant {
    name: "offers_are_certified",
    promise: "no offer goes to an agent without the certification that its company requires",
    check,
};

pub fn check(history: &History) -> Vec<Violation> {
    let mut records = Vec::new();
    for (cell, record) in &history.routing {
        let read = record.outcome.consumed.iter().find(|it| it.log == LogName::Directory);
        records.push((read.map(|it| it.position), *cell, record));
    }
    records.sort_by_key(|(read, _, _)| *read);
    let (mut directory, mut unread, mut found) =
        (Directory::default(), history.directory.iter().peekable(), Vec::new());
    for (read, cell, record) in records {
        while let Some((_, next)) = unread.next_if(|(_, it)| Some(it.position) <= read) {
            next.outcome.facts.iter().for_each(|fact| directory.fold(fact));
        }
        for it in &record.outcome.facts {
            if let RoutingFact::OfferMade { contact_id, company_id, agent_id, .. } = &it.fact
                && !directory.certified(agent_id, company_id, it.meta.occurred_at)
            {
                let place = RecordLocation { log: LogName::Routing, cell, position: record.position };
                let message = format!("was offered to {agent_id} without a certification for {company_id}");
                found.push(Violation::at(INVARIANT.name, place, contact_id, message));
            }
        }
    }
    found
}
