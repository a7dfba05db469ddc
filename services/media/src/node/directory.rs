//! Lookups in this node's copy of the directory, for a contact that enters a queue or moves on.

use trunkline_directory_rules::Directory;
use trunkline_media_rules::{DestinationResolver, NextDestination, QueueTerms, Service, shown_as};
use trunkline_model::facts::{Company, Queue};
use trunkline_model::vocabulary::{CompanyId, Destination, PhoneNumber, Timestamp};

use crate::node::Node;

impl Node {
    pub fn resolve_destination(
        &self,
        to: &Destination,
        caller: Option<(&CompanyId, &PhoneNumber)>,
    ) -> Result<NextDestination, String> {
        let directory = self.directory.read();
        DestinationResolver::new(&directory, self.now(), &|| self.platform.mint.leg())
            .resolve_destination(to, caller)
    }
}

/// The service for a contact that no inbound call began, and the name that agents' phones show. There is no flow: the contact
/// goes straight to its queue.
pub(crate) fn service_without_flow(company: &Company, queue: &Queue) -> (Service, String) {
    (Service::straight(company.company_id.clone(), QueueTerms::of(queue)), shown_as(company, queue))
}

/// The number that a called person sees: the company's first number that leads to the queue, else its first number.
pub(crate) fn number_of(
    directory: &Directory,
    company: &Company,
    queue: &Queue,
    at: Timestamp,
) -> Option<PhoneNumber> {
    let mut ours: Vec<_> = directory.numbers(at).filter(|it| it.company_id == company.company_id).collect();
    ours.sort_by_key(|it| directory.flow(&it.flow_id, at).is_none_or(|flow| flow.queue_id != queue.queue_id));
    ours.first().map(|it| it.number.clone())
}
