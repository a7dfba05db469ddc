//! What the services take from the directory.

use trunkline_agent_state_rules::{QueuePolicy, Roster};
use trunkline_directory_rules::Directory;
use trunkline_media_rules::{NextDestination, QueueTerms, Service};
use trunkline_model::facts::Queue;
use trunkline_model::samples::phone;
use trunkline_model::vocabulary::{
    CallbackTerms, CalledFirst, CallingHours, Channels, Destination, Exit, ExitCause, Key, Millis, Promise,
    QueueId, Timestamp,
};

/// Midnight at the end of March 2026 in Berlin, the operator's time zone.
pub const MONTH_END: Timestamp = Timestamp(1_774_994_400_000);

pub fn callback_exit(digit: u8, first: CalledFirst) -> Exit {
    let terms = CallbackTerms {
        prompt: String::new(),
        first,
        attempts_max: 2,
        retry_ms: Millis::from_secs(60),
        ring_ms: Millis::from_secs(20),
        within_ms: Millis::from_secs(600),
        hours: CallingHours::ALWAYS,
        trunk_id: None,
    };
    let when = ExitCause::Key(Key::of_event(digit).unwrap());
    Exit { when, after_ms: Millis::ZERO, to: Destination::Callback(Box::new(terms)) }
}

pub fn roster(directory: &Directory, now: Timestamp) -> Roster {
    let policy = |queue: &Queue| {
        (queue.queue_id.clone(), QueuePolicy { wrap_up: queue.wrap_up_ms, ..QueuePolicy::default() })
    };
    let writers = directory.agents(now).filter(|it| !it.channels.is_empty());
    Roster {
        revision: 1,
        agents: directory.agents(now).map(|it| (it.agent_id.clone(), it.cell)).collect(),
        queues: directory.last_queues(now).map(policy).collect(),
        channels: writers
            .map(|it| (it.agent_id.clone(), Channels::new(it.channels.clone()).unwrap()))
            .collect(),
        ..Roster::default()
    }
}

pub fn service(directory: &Directory, queue_id: &QueueId) -> Box<Service> {
    let queue = directory.queue(queue_id, MONTH_END).unwrap();
    Box::new(Service::straight(queue.company_id.clone(), QueueTerms::of(queue)))
}

pub fn promise(terms: CallbackTerms) -> Promise {
    Promise { number: phone("+4930111222"), time_zone: "UTC".to_owned(), terms, due_at: None, owner: None }
}

pub fn onward(directory: &Directory, to: Destination) -> NextDestination {
    match to {
        Destination::Queue(queue_id) => NextDestination::Queue(Box::new(service(directory, &queue_id).queue)),
        Destination::Callback(terms) => NextDestination::Callback(Box::new(promise(*terms))),
        Destination::End { prompt } => NextDestination::End { prompt },
        other => panic!("no queue here leads to {other:?}"),
    }
}
