//! Imported calls as facts of the contacts log.

use trunkline_domain::facts::{ContactFact, FlowOutReason};
use trunkline_domain::vocabulary::{
    AgentId, CompanyId, ContactEndCause, ContactId, LegId, NodeId, OfferId, Party, Timestamp,
};

use super::id;
use super::past::{Past, PastCall, PastEnd, Service};

/// How the ids of imported contacts begin.
pub(super) const CONTACT: &str = "ctc_import-";

pub(super) fn contact_id(past: &Past, nth: usize) -> ContactId {
    id(&format!("{CONTACT}{}-{nth:08}", past.name))
}

pub(super) fn offer_id(past: &Past, nth: usize) -> OfferId {
    id(&format!("ofr_import-{}-{nth:08}", past.name))
}

pub(super) fn node_id(past: &Past) -> NodeId {
    id(&format!("nod_import-{}", past.name))
}

/// The facts of a call, as a media node would have written them.
pub(super) fn facts(company_id: &CompanyId, past: &Past, nth: usize) -> Vec<(Timestamp, ContactFact)> {
    let Some(PastCall { came, queue_id, end }) = past.calls.get(nth) else { return Vec::new() };
    let (contact_id, node_id, came) = (contact_id(past, nth), node_id(past), *came);
    let mut facts = vec![
        (
            came,
            ContactFact::ContactArrived {
                contact_id: contact_id.clone(),
                company_id: Some(company_id.clone()),
                caller: None,
                dialled: None,
                node_id: node_id.clone(),
                sip_call_id: String::new(),
                flow_id: None,
                directory_revision: 0,
                forwarded_by: None,
            },
        ),
        (
            came,
            ContactFact::ContactQueueRequested {
                contact_id: contact_id.clone(),
                company_id: company_id.clone(),
                queue_id: queue_id.clone(),
                visit: 1,
                priority: 0,
                enqueued_at: came,
                required_skills: Vec::new(),
                caller_digest: None,
                node_id,
                owner: None,
                keeps_place: false,
            },
        ),
    ];
    let (at, cause) = match end {
        PastEnd::Served(service) => served(company_id, past, nth, service, &mut facts),
        PastEnd::Answered { agent, waited } => {
            let service = Service { agent: *agent, waited: *waited, ..Service::default() };
            served(company_id, past, nth, &service, &mut facts)
        }
        PastEnd::Abandoned { waited } => {
            let left = ContactFact::ContactAbandoned {
                contact_id: contact_id.clone(),
                company_id: company_id.clone(),
                queue_id: queue_id.clone(),
                visit: 1,
                waited_ms: *waited,
            };
            facts.push((came + *waited, left));
            (came + *waited, ContactEndCause::Abandoned)
        }
        PastEnd::FlowedOut { waited } => {
            let left = ContactFact::ContactFlowedOut {
                contact_id: contact_id.clone(),
                company_id: company_id.clone(),
                queue_id: queue_id.clone(),
                visit: 1,
                waited_ms: *waited,
                reason: FlowOutReason::WaitedTooLong,
            };
            facts.push((came + *waited, left));
            (came + *waited, ContactEndCause::Completed)
        }
        PastEnd::Left => (came, ContactEndCause::MediaLost),
    };
    let ended = ContactFact::ContactEnded {
        contact_id,
        company_id: Some(company_id.clone()),
        cause,
        by: Party::Caller,
        sip_status: None,
        rtp_received_count: 0,
        rtp_sent_count: 0,
    };
    facts.push((at, ended));
    facts
}

fn served(
    company_id: &CompanyId,
    past: &Past,
    nth: usize,
    service: &Service,
    facts: &mut Vec<(Timestamp, ContactFact)>,
) -> (Timestamp, ContactEndCause) {
    let call = &past.calls[nth];
    let (contact_id, offer_id) = (contact_id(past, nth), offer_id(past, nth));
    let agent_id: AgentId =
        past.agents.get(service.agent).map_or_else(|| id("agt_unknown"), |it| it.agent_id.clone());
    let (answered, talked_ms) = (call.came + service.waited, service.talk + service.hold);
    facts.push((
        answered,
        ContactFact::ContactConnected {
            contact_id: contact_id.clone(),
            company_id: company_id.clone(),
            queue_id: call.queue_id.clone(),
            visit: 1,
            offer_id: offer_id.clone(),
            agent_id: agent_id.clone(),
            leg_id: id::<LegId>(&format!("leg_import-{}-{nth:08}", past.name)),
            waited_ms: service.waited,
        },
    ));
    facts.push((
        answered + talked_ms,
        ContactFact::ContactDisconnected {
            contact_id,
            company_id: company_id.clone(),
            queue_id: call.queue_id.clone(),
            offer_id,
            agent_id,
            talked_ms,
            by: Party::Caller,
        },
    ));
    (answered + talked_ms, ContactEndCause::Completed)
}
