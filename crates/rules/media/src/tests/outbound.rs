//! Calls that agents make to customers.

use crate::tests::callbacks::reached;
use crate::tests::scheduled::{folded, opened, tell};
use crate::tests::{answered, granted, id, offer, offer_id};
use crate::*;
use trunkline_model::facts::{CallFailure, ContactFact, FlowOutReason};
use trunkline_model::kernel::Engine;
use trunkline_model::samples;
use trunkline_model::vocabulary::*;

/// Anna calls a customer at the time 0.
pub(crate) fn placed() -> Input {
    let (terms, owner) = placed_terms(id("agt_anna"), Timestamp(0));
    let (number, time_zone) = (samples::phone("+4930111111"), "UTC".to_owned());
    let promise = Promise { number, time_zone, terms, due_at: None, owner: Some(owner) };
    let Input::Opened(opened) = opened(promise) else { panic!() };
    Input::Placed(opened)
}

#[test]
fn a_placed_call_is_tried_once_and_by_its_agent_alone() {
    use ContactEndCause::{CalledOff, Completed, Drained, NotReached};

    let offered = |then: (i64, Input)| vec![(10, offer(1, 15_000)), then];
    let rings = |then: &[(i64, Input)]| [&offered((20, answered(1)))[..], &[(30, granted(1))], then].concat();
    let failed = |why| Input::Called { leg_id: id("leg_1-1"), signal: CallSignal::Failed(why) };
    let Input::Offer(to_anna) = offer(1, 15_000) else { panic!() };
    let to_ben = Input::Offer(Box::new(Offer { agent_id: id("agt_ben"), ..*to_anna }));
    let to = NextDestination::Queue(Box::new(crate::tests::service().queue));
    let overflows = Input::Leave { visit: 1, reason: FlowOutReason::Overflowed, to };
    for (case, script, call_count, cause) in [
        ("they talk", rings(&[(40, reached(1)), (200_000, Input::CallerBye)]), 1, Completed),
        ("the node stops while they talk", rings(&[(40, reached(1)), (50, Input::Drain)]), 1, Drained),
        ("busy", rings(&[(40, failed(CallFailure::Busy))]), 1, NotReached),
        ("no trunk answers", rings(&[(40, failed(CallFailure::Unreachable))]), 1, NotReached),
        ("no answer", rings(&[(60_030, Input::Tick)]), 1, NotReached),
        ("the agent hangs up", rings(&[(40, Input::AgentBye { offer_id: offer_id(1) })]), 1, NotReached),
        ("the node stops", rings(&[(40, Input::Drain)]), 1, CalledOff),
        ("declined", offered((20, Input::AgentRefused { offer_id: offer_id(1), status: 603 })), 0, CalledOff),
        ("the agent lets it ring", offered((15_000, Input::Tick)), 0, CalledOff),
        ("the agent is not ready in time", vec![(60_000, Input::Tick)], 0, CalledOff),
        ("pushed to another agent", vec![(10, to_ben)], 0, CalledOff),
        ("the queue overflows", vec![(10, overflows)], 0, CalledOff),
        (
            "the gate refuses",
            vec![
                (10, offer(1, 15_000)),
                (20, answered(1)),
                (25, Input::CallRefused { retry_at: Some(Timestamp(9_000)) }),
                (30, granted(1)),
            ],
            0,
            CalledOff,
        ),
    ] {
        let mut contact = Contact::default();
        let (text, outputs) = tell(&mut contact, &[vec![(0, placed())], script].concat());
        let calls = outputs.iter().filter(|it| matches!(it, Output::Dial { leg: LegRef::Caller, .. }));
        let ended = outputs.iter().find_map(|output| match output {
            Output::Record { facts, .. } => match facts.last()? {
                ContactFact::ContactEnded { cause, .. } => Some(*cause),
                _ => None,
            },
            _ => None,
        });
        assert_eq!(
            (calls.count(), ended, contact.next_timeout()),
            (call_count, Some(cause), None),
            "{case}:\n{text}"
        );
    }
}

#[test]
fn no_later_node_calls_the_customer() {
    let mut contact = Contact::default();
    let (_, outputs) = tell(&mut contact, &[(0, placed())]);
    assert!(!contact.survives_failover());
    assert_eq!(folded(&outputs).take().next().unwrap().1.kept(), None);
}
