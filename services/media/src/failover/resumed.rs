//! Contacts that an earlier ownership of this node had, and that go on: callers who wait for a callback.

use trunkline_media_rules::{
    DestinationResolver, Input, LiveContact, PendingCallback, ResumedCallback, Service, shown_as,
};
use trunkline_model::facts::{ContactFact, Recorded};
use trunkline_model::vocabulary::{ContactId, FlowId, PhoneNumber, QueueId, Timestamp};

use crate::call::fact_stream::FactStream;
use crate::call::trace::Trace;
use crate::call::{CallStart, CallerId};
use crate::node::Node;
use crate::node::directory::{number_of, service_without_flow};

/// Resumes a contact after its last fact. Its flow and queue may be retired: it entered through them, and the promise still
/// holds. `None` when the contact was a call, see `lost_calls.rs`.
pub(crate) fn resume(
    node: &Node,
    contact_id: &ContactId,
    live: &LiveContact,
    at: Timestamp,
) -> Option<CallStart> {
    let kept = live.kept().cloned()?;
    let (service, shown_as) = service_of(node, kept.flow_id.as_ref(), &kept.queue_id, at)?;
    // A scheduled callback has no dialled number to show.
    let own_number = live.dialled.clone().or_else(|| number_of_queue(node, &kept.queue_id, at));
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
    let mut start = behind(node, contact_id, live, first, (caller_number, shown_as));
    start.caller_id.dialled = own_number;
    Some(start)
}

fn number_of_queue(node: &Node, queue_id: &QueueId, at: Timestamp) -> Option<PhoneNumber> {
    let directory = node.directory.read();
    let queue = directory.last_queue(queue_id, at)?;
    number_of(&directory, directory.last_company(&queue.company_id, at)?, queue, at)
}

/// The last definitions of the flow and the queue that a contact came through, and the name that agents' phones show.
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

/// The facts that hand a digital contact of an earlier release to channels. `at` is when its node was lost. `None` for a call.
pub(crate) fn handed_to_channels(
    node: &Node,
    contact_id: &ContactId,
    live: &LiveContact,
    at: Timestamp,
) -> Option<Vec<Recorded<ContactFact>>> {
    let now = node.now().max(at);
    let requested = live.handed_to_channels(contact_id, &node.directory.read(), now)?;
    let mut stream = FactStream::behind(contact_id, live);
    let facts = live.closed(contact_id, at).into_iter().map(|fact| (at, fact)).chain([(now, requested)]);
    Some(facts.map(|(at, fact)| stream.next(node, at, live.traceparent.clone(), fact)).collect())
}

/// Continues a contact after its last fact, with the caller's number and the name that agents' phones show.
pub(crate) fn behind(
    node: &Node,
    contact_id: &ContactId,
    live: &LiveContact,
    first: Input,
    (number, name): (Option<PhoneNumber>, String),
) -> CallStart {
    if let (Some(about), Some(company_id)) = (live.about(), &live.company_id) {
        node.references.lock().name(company_id, &about.reference, contact_id);
    }
    // What the IVR or an agent noted about a caller goes on with the call.
    let note =
        live.about().filter(|_| matches!(first, Input::TakenOver(_))).map_or("", |it| it.subject.as_str());
    let note = note.chars().filter(|it| !it.is_control()).collect();
    let caller_id = CallerId { number, dialled: live.dialled.clone(), name, note };
    let trace = Trace::begin(&node.platform.telemetry, contact_id, &live.traceparent);
    CallStart::new(FactStream::behind(contact_id, live), first, node.now(), trace, caller_id)
}
