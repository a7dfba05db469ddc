//! The contacts that were abandoned in the last hour, and whether their callers have been served since.

use tonic::Status;
use trunkline_model::vocabulary::Millis;
use trunkline_reporting_api::v1::{AbandonedContact, ListAbandonedContactsResponse, ListContactsRequest};

use crate::service::ReportingApi;

const HOUR: Millis = Millis::from_secs(3_600);

pub(super) fn answer(
    reports: &ReportingApi,
    company_id: &str,
) -> Result<ListAbandonedContactsResponse, Status> {
    let since = reports.clock.now() - HOUR;
    let page = ListContactsRequest { company_id: company_id.to_owned(), ..ListContactsRequest::default() };
    // Contacts are found by their arrival, and a caller may have waited long before giving up.
    let abandoned =
        ListContactsRequest { from_ms: (since - HOUR).0, outcome: "abandoned".to_owned(), ..page.clone() };
    let mut contacts = Vec::new();
    for contact in reports.contacts(&abandoned)?.contacts {
        if contact.ended_at_ms < since.0 {
            continue;
        }
        let (identified, mut served_contact_id) = (!contact.caller.is_empty(), String::new());
        if identified {
            let recent = ListContactsRequest { from_ms: contact.arrived_at_ms - HOUR.0, ..page.clone() };
            let others = reports.contacts_from(&recent, &contact.caller)?.contacts.into_iter();
            let served = others.filter(|it| it.connected_at_ms > contact.ended_at_ms);
            served_contact_id =
                served.min_by_key(|it| it.connected_at_ms).map(|it| it.contact_id).unwrap_or_default();
        }
        contacts.push(AbandonedContact { contact: Some(contact), identified, served_contact_id });
    }
    Ok(ListAbandonedContactsResponse { contacts })
}
