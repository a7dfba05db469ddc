//! Lookups in this node's copy of the directory, for a contact that enters a queue or moves on.

use trunkline_media_rules::{DestinationResolver, NextDestination, QueueTerms, Service, shown_as};
use trunkline_model::facts::{Company, Queue};
use trunkline_model::vocabulary::Destination;

use crate::node::Node;

impl Node {
    pub fn resolve_destination(
        &self,
        to: &Destination,
        caller: Option<&str>,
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
