//! Looks up in the directory which flow a contact goes through and where each exit of its queue leads.

use trunkline_directory_rules::Directory;
use trunkline_media_rules::{ExternalNumber, NextDestination, QueueTerms, Service};
use trunkline_model::vocabulary::{Destination, FlowId, LegId, PhoneNumber, Promise, QueueId, Timestamp};

use crate::rng::Rng;

/// A flow that leads to a queue, as far as one contact needs it.
pub(super) fn service(directory: &Directory, flow_id: &FlowId, now: Timestamp) -> Service {
    let flow = directory.flow(flow_id, now).expect("flows are defined from the beginning on");
    Service {
        flow_id: Some(flow.flow_id.clone()),
        greeting_prompt: flow.greeting_prompt.clone(),
        closed_prompt: flow.closed_prompt.clone(),
        music: flow.music.clone(),
        ..Service::straight(flow.company_id.clone(), terms(directory, &flow.queue_id, now))
    }
}

/// A queue, as far as one contact needs it.
pub(super) fn terms(directory: &Directory, queue_id: &QueueId, now: Timestamp) -> QueueTerms {
    QueueTerms::of(directory.queue(queue_id, now).expect("queues are defined from the beginning on"))
}

/// The way on to where a caller is sent.
pub(super) fn onward(
    directory: &Directory,
    to: Destination,
    caller: &PhoneNumber,
    now: Timestamp,
    rng: &mut Rng,
) -> NextDestination {
    match to {
        Destination::Queue(queue_id) => NextDestination::Queue(Box::new(terms(directory, &queue_id, now))),
        Destination::Flow(flow_id) => NextDestination::Flow(Box::new(service(directory, &flow_id, now))),
        Destination::Number(it) => NextDestination::External(Box::new(ExternalNumber {
            agent_id: None,
            leg_id: LegId::from_name(&format!("x{:016x}", rng.next_u64())).expect("letters and digits"),
            number: it.number,
            trunk_id: it.trunk_id,
            ring_ms: it.ring_ms,
            otherwise: onward(directory, it.otherwise, caller, now, rng),
        })),
        Destination::Callback(terms) => {
            let (number, time_zone) = (caller.clone(), "UTC".to_owned());
            NextDestination::Callback(Box::new(Promise {
                number,
                time_zone,
                terms: *terms,
                due_at: None,
                owner: None,
            }))
        }
        Destination::Voicemail(terms) => NextDestination::Voicemail(terms),
        Destination::End { prompt } => NextDestination::End { prompt },
    }
}
