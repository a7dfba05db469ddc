//! Contacts that an earlier ownership of this node had, and that go on: callers who wait for a callback, and digital contacts.

use trunkline_media_rules::{
    DestinationResolver, DigitalContactState, HAD_BEFORE, Input, LiveContact, PendingCallback,
    ReopenedContact, ResumedCallback, Service, shown_as,
};
use trunkline_model::vocabulary::{ContactId, FlowId, Owner, QueueId, Timestamp};

use crate::call::fact_stream::FactStream;
use crate::call::trace::Trace;
use crate::intake::arrival::{Arrival, OtherLeg};
use crate::leg::legs::CallerLeg;
use crate::node::Node;
use crate::node::directory::service_without_flow;

/// Goes on with a contact behind its last fact. Its flow and queue may be retired: it came by them, and what was
/// promised is kept. `None` when the contact was a call, see `lost_calls.rs`.
pub(crate) fn resume(
    node: &Node,
    contact_id: &ContactId,
    live: &LiveContact,
    at: Timestamp,
) -> Option<Arrival> {
    let Some(kept) = live.kept().cloned() else { return reopen(node, contact_id, live, at) };
    let (service, shown_as) = service_of(node, kept.flow_id.as_ref(), &kept.queue_id, at)?;
    let PendingCallback { visit, enqueued_at, promise, promised_at, called_count, missed_count, .. } = kept;
    let caller_number = Some(promise.number.clone());
    let resumed = ResumedCallback {
        contact_id: contact_id.clone(),
        node_id: node.platform.node_id.clone(),
        service: Box::new(service),
        visit,
        enqueued_at,
        promise,
        promised_at,
        called_count,
        missed_count,
    };
    let first = Input::Resumed(Box::new(resumed));
    Some(Arrival { first, caller_number, shown_as, ..behind(node, contact_id, live, at) })
}

/// What the directory said last about the flow and the queue that a contact came through, and what agents' phones show.
pub(crate) fn service_of(
    node: &Node,
    flow_id: Option<&FlowId>,
    queue_id: &QueueId,
    at: Timestamp,
) -> Option<(Service, String)> {
    let directory = node.directory.read();
    let queue = directory.last_queue(queue_id, at)?;
    Some(match flow_id {
        None => service_without_flow(directory.last_company(&queue.company_id, at)?, queue),
        Some(flow_id) => {
            let flow = directory.last_flow(flow_id, at)?;
            let company = directory.last_company(&flow.company_id, at)?;
            let leg = || node.platform.mint.leg();
            (
                DestinationResolver::new(&directory, at, &leg).service(company, flow, queue),
                shown_as(company, queue),
            )
        }
    })
}

/// Goes on with a digital contact. For [`HAD_BEFORE`] it waits for the agent that had it.
fn reopen(node: &Node, contact_id: &ContactId, live: &LiveContact, at: Timestamp) -> Option<Arrival> {
    let DigitalContactState { queue_id, visit, enqueued_at, agent_id } = live.written()?;
    let (service, shown_as) = {
        let directory = node.directory.read();
        let queue = directory.last_queue(&queue_id, at)?;
        service_without_flow(directory.last_company(&queue.company_id, at)?, queue)
    };
    let reopened = ReopenedContact {
        contact_id: contact_id.clone(),
        node_id: node.platform.node_id.clone(),
        service: Box::new(service),
        visit,
        enqueued_at,
        owner: agent_id.map(|agent_id| Owner { agent_id, until: at + HAD_BEFORE }),
    };
    Some(Arrival {
        first: Input::Reopened(Box::new(reopened)),
        shown_as,
        ..behind(node, contact_id, live, at)
    })
}

/// What both kinds have in common. The caller of this function sets the first input.
fn behind(node: &Node, contact_id: &ContactId, live: &LiveContact, at: Timestamp) -> Arrival {
    if let (Some(about), Some(company_id)) = (live.about(), &live.company_id) {
        node.references.lock().name(company_id, &about.reference, contact_id);
    }
    Arrival {
        stream: FactStream::behind(contact_id, live),
        company_id: None,
        first: Input::Tick,
        caller: CallerLeg::away(),
        caller_number: None,
        withheld: false,
        withheld_numbers: Default::default(),
        dialled: live.dialled.clone(),
        trace: Trace::begin(&node.platform.telemetry, contact_id, &live.traceparent),
        at,
        shown_as: String::new(),
        begun: None,
        other: OtherLeg::default(),
    }
}
