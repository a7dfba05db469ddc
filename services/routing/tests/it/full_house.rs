//! The owner dies while two thousand contacts wait. The next owner serves them in the same order.
//!
//! `crates/rules/routing/src/tests/recovery.rs` checks that the whole state and the complete order are the same. This
//! test goes through the log, the lease and the standby.
use crate::support;

use std::time::{Duration, Instant};

use support::apart::ServiceProcess;
use support::*;
use trunkline_model::facts::*;
use trunkline_model::samples::{Call, id};
use trunkline_model::vocabulary::*;
use trunkline_routing_api::v1::{ListQueuesRequest, QueueView};

const WAITING_COUNT: usize = 2_000;
/// The number of contacts listed per queue.
const SERVED_COUNT: usize = 100;
/// What remains of the three-second take-over target after the dead owner's lease has expired.
const TAKE_OVER_MAX: Duration = Duration::from_secs(1);

/// Contacts of five priorities that have waited for different times, and came in another order.
fn waits(nth: usize, now: Timestamp) -> Call {
    Call {
        queue_id: id("que_rest"),
        priority: i32::try_from(nth % 5).unwrap(),
        enqueued_at: now - Millis(i64::try_from(nth * 7_919 % WAITING_COUNT).unwrap()),
        ..call(&format!("{nth:04}"))
    }
}

/// The queue as the owner lists it; `None` if this process does not own the partition.
async fn listed(process: &ServiceProcess) -> Option<QueueView> {
    let queues = process.client.clone().list_queues(ListQueuesRequest::default()).await.ok()?.into_inner();
    queues.queues.into_iter().find(|queue| queue.queue_id == "que_rest")
}

#[tokio::test]
async fn two_thousand_who_wait_are_served_in_their_order_by_who_takes_over() {
    let mut floor = Floor::live().await;
    let first = floor.start_apart("first");
    timely(first.health.became_ready()).await;
    let second = floor.start_apart("second");
    remarks(&second.health, "stands by: nod_first has routing/0").await;
    let now = floor.clock.now();
    let all: Vec<ContactFact> = (0..WAITING_COUNT).map(|nth| waits(nth, now).requested()).collect();
    for some in all.chunks(50) {
        floor.tell(some.to_vec()).await;
    }
    let last = contact(&format!("{:04}", WAITING_COUNT - 1));
    floor
        .facts_until(
            |fact| matches!(fact, RoutingFact::ContactQueued { contact_id, .. } if *contact_id == last),
        )
        .await;
    // On a busy machine the second process may have taken over already.
    let (owner, before, next, next_name) = timely(async {
        loop {
            if let Some(before) = listed(&first).await {
                return (first, before, second, "second");
            }
            if let Some(before) = listed(&second).await {
                return (second, before, first, "first");
            }
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
    })
    .await;
    assert_eq!((before.waiting_count as usize, before.waiting.len()), (WAITING_COUNT, SERVED_COUNT));

    owner.kill().await;
    floor.agent_state.comes("anna").await;
    let next_id = node(next_name).to_string();
    timely(async {
        while floor.agent_state.state().owner.as_ref().is_none_or(|(holder, _)| *holder != next_id) {
            tokio::time::sleep(Duration::from_millis(1)).await;
        }
    })
    .await;
    let owned_at = Instant::now();
    let mut served = Vec::new();
    for nth in 0..SERVED_COUNT {
        let offer = floor.next_offer().await;
        if nth == 0 {
            let took = owned_at.elapsed();
            println!("the first offer came {} ms after the lease was granted", took.as_millis());
            assert!(took < TAKE_OVER_MAX, "{took:?}");
        }
        let call = Call { queue_id: id("que_rest"), ..offered(&offer) };
        floor.tell(vec![call.connected()]).await;
        floor.agent_state.release(&offer, ReleaseOutcome::Completed).await;
        served.push(offer.contact_id);
    }
    let order: Vec<String> = before.waiting.into_iter().map(|it| it.contact_id).collect();
    assert_eq!(served, order);
    next.stop().await;
    floor.close().await;
}
