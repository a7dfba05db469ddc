//! A client that watches the queues receives all of them once and then the changes, also after a reconnection and from
//! the next owner. The changes include decisions about a queue.
use crate::support;

use std::collections::BTreeMap;

use support::*;
use tonic::{Code, Streaming};
use trunkline_model::facts::*;
use trunkline_proto::contacts::v1::FlowOutReason as Reason;
use trunkline_routing_api::v1 as api;
use trunkline_runtime::grpc::reason_of;

#[derive(Default)]
struct Board {
    queues: BTreeMap<String, api::QueueView>,
    position: String,
    whole_count: usize,
    /// The queues in each message since the last full snapshot.
    told: Vec<Vec<String>>,
}

impl Board {
    async fn open(&self, process: &Process) -> Streaming<api::WatchQueuesResponse> {
        let after_position = self.position.clone();
        let request = api::WatchQueuesRequest { company_id: String::new(), after_position };
        process.client.clone().watch_queues(request).await.unwrap().into_inner()
    }

    fn take(&mut self, message: api::WatchQueuesResponse) {
        if message.whole {
            self.queues.clear();
            self.told.clear();
            self.whole_count += 1;
        }
        self.told.push(message.queues.iter().map(|queue| queue.queue_id.clone()).collect());
        message.gone_queue_ids.iter().for_each(|queue_id| drop(self.queues.remove(queue_id)));
        self.queues.extend(message.queues.into_iter().map(|queue| (queue.queue_id.clone(), queue)));
        self.position = message.position;
    }

    /// Reads messages until the test queue has this many waiting contacts.
    async fn until(&mut self, stream: &mut Streaming<api::WatchQueuesResponse>, waiting_count: u32) {
        timely(async {
            while self.queues.get("que_aurora").is_none_or(|queue| queue.waiting_count != waiting_count) {
                self.take(stream.message().await.unwrap().expect("a stream goes on"));
            }
        })
        .await;
    }
}

#[tokio::test]
async fn a_board_hears_everything_once_then_changes_and_goes_on_behind_what_it_saw() {
    let mut floor = Floor::new().await;
    let process = floor.start("routing").await;
    let mut board = Board::default();
    let mut stream = board.open(&process).await;
    board.until(&mut stream, 0).await;
    assert_eq!((board.told.len(), board.queues.len()), (1, 2), "both queues in the first message");
    floor.queues("one").await;
    board.until(&mut stream, 1).await;
    assert_eq!(board.told[1..], [["que_aurora"]], "the other has not changed");
    assert_eq!(board.queues["que_aurora"].longest_waiting_since_ms, NOW.0);

    // It is cut off and misses something.
    drop(stream);
    floor.queues("two").await;
    let mut stream = board.open(&process).await;
    board.until(&mut stream, 2).await;
    assert_eq!(
        (board.whole_count, board.told.last().unwrap().as_slice()),
        (1, &["que_aurora".to_owned()][..])
    );

    // The owner stops: the stream reports that, and the next owner sends a full snapshot.
    process.stop().await;
    let ended = timely(async {
        loop {
            match stream.message().await {
                Ok(message) => assert!(message.is_some(), "it says why it ends"),
                Err(status) => return status,
            }
        }
    });
    assert_eq!(ended.await.code(), Code::Unavailable);
    let process = floor.start("routing").await;
    board.queues.clear();
    let mut stream = board.open(&process).await;
    board.until(&mut stream, 2).await;
    assert_eq!(board.whole_count, 2);
    let request = api::WatchQueuesRequest { after_position: "yesterday".to_owned(), ..Default::default() };
    let refused = process.client.clone().watch_queues(request).await.unwrap_err();
    assert_eq!(reason_of(&refused), Some("MALFORMED_POSITION"));
    drop(stream);
    process.stop().await;
    floor.close().await;
}

#[tokio::test]
async fn a_queue_is_paused_drained_and_resumed_and_everybody_is_told_by_whom() {
    let mut floor = Floor::new().await;
    let process = floor.start("routing").await;
    let mut client = process.client.clone();
    let mut board = Board::default();
    let mut stream = board.open(&process).await;
    let (queue_id, author, reason) = ("que_aurora".to_owned(), "ada".to_owned(), "a storm".to_owned());
    let pause = api::PauseQueueRequest { queue_id, author, reason };
    client.pause_queue(pause.clone()).await.unwrap();
    floor.agent_state.comes("anna").await;
    floor.queues("one").await;
    board.until(&mut stream, 1).await;
    let switched = board.queues["que_aurora"].switched.clone().unwrap();
    assert_eq!((switched.mode(), switched.author.as_str()), (api::QueueMode::Paused, "ada"));
    let explain = api::ExplainContactRequest { contact_id: "ctc_one".to_owned() };
    let why = client.explain_contact(explain).await.unwrap().into_inner();
    assert_eq!((why.reason.as_str(), why.switched), ("queue_paused", Some(switched)));

    let api::PauseQueueRequest { queue_id, author, reason } = pause;
    let drain = api::DrainQueueRequest { queue_id, author, reason };
    client.drain_queue(drain.clone()).await.unwrap();
    assert_eq!(floor.next_offer().await.contact_id, "ctc_one", "who waits is served");
    floor.queues("two").await;
    let two = ("ctc_two".to_owned(), 1, i32::from(Reason::QueueDrained));
    until(|| floor.media.state().turned_away.first() == Some(&two)).await;

    let api::DrainQueueRequest { queue_id, author, reason } = drain;
    client.resume_queue(api::ResumeQueueRequest { queue_id, author, reason }).await.unwrap();
    floor.queues("three").await;
    board.until(&mut stream, 2).await;
    assert_eq!(board.queues["que_aurora"].switched, None);
    let facts = floor.facts_until(|fact| fact.contact() == Some(&contact("three"))).await;
    let modes = facts.iter().filter_map(|(_, it)| match &it.fact {
        RoutingFact::QueueSwitched { mode, .. } => Some(*mode),
        _ => None,
    });
    assert_eq!(modes.collect::<Vec<_>>(), [QueueMode::Paused, QueueMode::Drained, QueueMode::Open]);
    drop(stream);
    process.stop().await;
    floor.close().await;
}
