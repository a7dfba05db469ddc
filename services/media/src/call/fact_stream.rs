//! The facts of one contact, numbered without gaps.

use trunkline_media_rules::LiveContact;
use trunkline_model::facts::{ContactFact, Meta, Recorded};
use trunkline_model::vocabulary::{Cell, CompanyId, ContactId, EventId, Timestamp};

use crate::node::Node;

/// Gives each fact of a contact its number, its id and its place in time, and seals its personal fields.
pub(crate) struct FactStream {
    pub contact_id: ContactId,
    pub cell: Cell,
    /// Selects the keys. Known from the first fact on.
    company_id: Option<CompanyId>,
    /// How many facts the contact has.
    pub(super) sequence: u64,
    last_event_id: Option<EventId>,
}

impl FactStream {
    pub fn new(contact_id: ContactId, cell: Cell) -> Self {
        Self { contact_id, cell, company_id: None, sequence: 0, last_event_id: None }
    }

    /// The stream of a contact that has facts in the log. The next fact follows the last of them.
    pub fn behind(contact_id: &ContactId, live: &LiveContact) -> Self {
        Self {
            contact_id: contact_id.clone(),
            cell: live.cell,
            company_id: live.company_id.clone(),
            sequence: live.last_sequence,
            last_event_id: Some(live.last_event_id.clone()),
        }
    }

    /// Makes a fact the contact's next. `at` is when it happened, `traceparent` the span that decided it.
    pub fn next(
        &mut self,
        node: &Node,
        at: Timestamp,
        traceparent: String,
        fact: ContactFact,
    ) -> Recorded<ContactFact> {
        node.meter(&fact);
        self.sequence += 1;
        let event_id = event_id(&self.contact_id, self.sequence);
        let meta = Meta {
            event_id: event_id.clone(),
            cell: self.cell,
            stream: self.contact_id.to_string(),
            sequence: self.sequence,
            occurred_at: at,
            recorded_at: node.now(),
            correlation_id: Some(self.contact_id.clone()),
            causation_id: self.last_event_id.replace(event_id),
            traceparent,
        };
        if let ContactFact::ContactArrived { company_id, .. } = &fact {
            self.company_id.clone_from(company_id);
        }
        let mut recorded = Recorded { meta, fact };
        node.platform.keys.seal_fact(self.company_id.as_ref(), &mut recorded);
        recorded
    }
}

/// The id of a contact's fact. It is a function of the contact and the number, so a replay gives the same id.
fn event_id(contact_id: &ContactId, sequence: u64) -> EventId {
    let name = contact_id.as_str().trim_start_matches(ContactId::PREFIX).trim_start_matches('_');
    // An id may have 60 characters after its prefix. `c-`, a generated name of 26 characters and the number stay below that.
    EventId::from_name(&format!("c-{name}-{sequence}"))
        .expect("a minted contact's name and a number are of the alphabet of ids, 50 characters at most")
}
