//! Overflow to and from a client's own contact centre.

use crate::tests::bench::*;
use trunkline_model::facts::OverflowDirection::{FromClient, ToClient};
use trunkline_model::facts::{ClientCentre, DirectoryFact, FlowOutReason, OverflowDirection, Queue};
use trunkline_model::samples;
use trunkline_model::vocabulary::{Millis, PhoneNumber, Timestamp};

fn centre(direction: OverflowDirection, share_basis_points: u32, wait_secs: i64) -> ClientCentre {
    ClientCentre {
        direction,
        number: Some(PhoneNumber::parse("+49305550900").unwrap()),
        trunk_id: None,
        ring_ms: Millis::from_secs(20),
        share_basis_points,
        expected_wait_ms_max: Millis::from_secs(wait_secs),
        first_date: String::new(),
        last_date: "1970-01-01".to_owned(),
    }
}

fn bench(centre: ClientCentre) -> RouterFixture {
    let queue = Queue { client_centre: Some(Box::new(centre)), ..samples::queue(QUEUE) };
    let operator = DirectoryFact::OperatorDefined(samples::operator());
    RouterFixture::new(1, vec![operator, DirectoryFact::QueueDefined(queue), agent("anna", &[])])
}

fn sent(bench: &mut RouterFixture, name: &str) -> bool {
    bench.queues(name, &[]);
    bench.told().contains(": client_centre")
}

#[test]
fn a_share_of_the_calls_overflows_until_the_season_ends_at_the_operators_midnight() {
    // The operator is in Berlin, where 2 January 1970 began at 23:00 UTC.
    let midnight = 23 * 3_600_000;
    for (direction, now, expected) in [
        (ToClient, midnight - 1, 40..80),
        (ToClient, midnight, 0..1),
        (FromClient, midnight - 1, 120..160),
        (FromClient, midnight, 200..201),
    ] {
        let mut bench = bench(centre(direction, 3_000, 0));
        bench.now = Timestamp(now);
        let count = (0..200).filter(|nth| sent(&mut bench, &format!("c{nth}"))).count();
        assert!(expected.contains(&count), "{direction:?} at {now}: {count}");
    }
}

#[test]
fn a_call_overflows_while_no_agent_serves_the_queue_or_the_wait_is_too_long() {
    for direction in [ToClient, FromClient] {
        let mut bench = bench(centre(direction, 0, 10));
        assert!(sent(&mut bench, "unserved"));
        bench.comes("anna");
        assert!(!sent(&mut bench, "first") && !sent(&mut bench, "second"));
        bench.wait(Millis::from_secs(11));
        assert!(sent(&mut bench, "third"));
    }
}

#[test]
fn a_call_that_the_centre_does_not_answer_waits_in_its_queue() {
    let mut bench = bench(centre(ToClient, 10_000, 0));
    bench.queues("one", &[]);
    assert!(bench.told().contains("→ send ctc_one to +…00, otherwise to que_aurora"));
    bench.tell_contacts(vec![call("one").flowed_out(FlowOutReason::ClientCentre)]);
    bench.tell_contacts(vec![again("one", 2, QUEUE, Timestamp(0))]);
    assert!(bench.told().ends_with("queued ctc_one at 1\n"));
}
