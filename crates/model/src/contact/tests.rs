use super::*;
use crate::facts::{ContactFact, FlowOutReason};
use crate::kernel::{restored, saved};
use crate::samples::{Call, call, id};
use crate::vocabulary::{ContactEndCause, Millis, Timestamp};

/// The facts happen one second apart.
fn history(facts: impl IntoIterator<Item = ContactFact>) -> ContactHistory {
    let mut history = ContactHistory::default();
    for (second, fact) in (0..).zip(facts) {
        history.apply(Timestamp(second * 1_000), &fact);
    }
    assert_eq!(restored(&saved(&history)).as_ref(), Some(&history));
    history
}

fn roles(history: &ContactHistory) -> Vec<(AgentRole, bool)> {
    history.agents.iter().map(|it| (it.role, it.transferred)).collect()
}

fn entries(history: &ContactHistory) -> Vec<QueueEntry> {
    history.queues.iter().map(|it| it.entry).collect()
}

/// The same contact as Anna's and as Ben's.
fn anna_and_ben() -> (Call, Call) {
    let anna = call("one");
    (anna.clone(), Call { visit: 2, offer_id: id("ofr_ben"), agent_id: id("agt_ben"), ..anna })
}

#[test]
fn an_overflow_continues_a_wait_and_a_transfer_begins_one() {
    let (first, anna) = (call("one"), Call { visit: 2, ..call("one") });
    let (third, ben) = (Call { visit: 3, ..call("one") }, Call { visit: 4, ..anna_and_ben().1 });
    let it = history([
        first.requested(),
        first.flowed_out(FlowOutReason::Overflowed),
        anna.requested(),
        anna.connected(),
        anna.disconnected(),
        anna.transferred(None),
        third.requested(),
        third.flowed_out(FlowOutReason::QueueFull),
        ben.requested(),
        ben.connected(),
    ]);
    use QueueEntry::{First, Overflow, Transfer};
    assert_eq!((it.origin, entries(&it)), (Origin::Inbound, vec![First, Overflow, Transfer, Overflow]));
    assert_eq!(roles(&it), [(AgentRole::FirstHandler, true), (AgentRole::BlindTransfer, false)]);
}

#[test]
fn a_colleague_is_consulted_then_in_a_conference_then_the_target_of_a_warm_transfer() {
    let (anna, ben) = anna_and_ben();
    let facts = [
        anna.requested(),
        anna.connected(),
        anna.consults(&ben, false),
        ben.consultation_began(),
        ben.joined(),
        anna.disconnected(),
        anna.transferred(Some(&ben)),
        ben.ended(ContactEndCause::Completed),
    ];
    let after = |count: usize| history(facts[..count].to_vec());
    assert_eq!(roles(&after(4))[1], (AgentRole::Consulted, false));
    assert_eq!(roles(&after(5))[1], (AgentRole::Conference, false));
    let it = after(8);
    assert_eq!(roles(&it), [(AgentRole::FirstHandler, true), (AgentRole::WarmTransfer, false)]);
    assert_eq!((it.agents[1].visit, it.agents[1].connected_ms()), (1, Some(Millis(4_000))));
}

#[test]
fn a_consulted_colleague_handles_no_contact() {
    let (anna, ben) = anna_and_ben();
    let it = history([
        anna.requested(),
        anna.connected(),
        anna.consults(&ben, false),
        ben.consultation_began(),
        ben.consultation_ended(),
    ]);
    assert_eq!(it.handlers().count(), 1);
    assert_eq!((it.agents[1].joined_at, it.agents[1].connected_ms()), (None, Some(Millis(1_000))));
    assert_eq!(it.final_result(|segment| (segment.agent_id == ben.agent_id).then_some("sale")), None);
}

#[test]
fn a_takeover_is_no_transfer() {
    let (anna, ben) = anna_and_ben();
    let it = history([
        anna.requested(),
        anna.connected(),
        anna.consults(&ben, true),
        ben.consultation_began(),
        ben.joined(),
        anna.disconnected(),
        anna.transferred(Some(&ben)),
    ]);
    assert_eq!(roles(&it), [(AgentRole::FirstHandler, false), (AgentRole::Takeover, false)]);
}

#[test]
fn an_outbound_call_is_no_callback() {
    let (first, second) = anna_and_ben();
    let placed = history([first.placed(), first.requested(), first.connected()]);
    assert_eq!((placed.origin, entries(&placed)), (Origin::ManualOutbound, vec![QueueEntry::Outbound]));
    let promised = history([
        first.requested(),
        first.flowed_out(FlowOutReason::CallbackPromised),
        first.promised(),
        second.requested(),
        second.flowed_out(FlowOutReason::CallbackFailed),
        Call { visit: 3, ..second.clone() }.requested(),
    ]);
    use QueueEntry::{Callback, First};
    assert_eq!((promised.origin, entries(&promised)), (Origin::Callback, vec![First, Callback, Callback]));
    assert!(placed.served() && !promised.served());
}

#[test]
fn the_final_result_is_that_of_the_last_handler_that_chose_one() {
    let (anna, ben) = anna_and_ben();
    let it = history([
        anna.requested(),
        anna.connected(),
        anna.disconnected(),
        anna.transferred(None),
        ben.requested(),
        ben.connected(),
    ]);
    let result = |annas, bens| it.final_result(|it| Some(if it.visit == 1 { annas } else { bens }));
    assert_eq!(result("sale", "cancelled"), Some("cancelled"));
    assert_eq!(result("sale", ""), Some("sale"));
    assert_eq!(result("", ""), None);
}

/// Ben as an agent of the experts' queue.
fn expert(visit: u32) -> Call {
    Call { visit, queue_id: id("que_experts"), ..anna_and_ben().1 }
}

/// The queue of each agent segment.
fn agents_queues(history: &ContactHistory) -> Vec<&str> {
    history.agents.iter().map(|it| history.visit(it.visit).unwrap().queue_id.as_str()).collect()
}

#[test]
fn a_consultation_of_a_queue_becomes_a_transfer_to_it_with_the_hand_over() {
    let (anna, ben) = (call("one"), expert(2));
    let facts = [
        anna.requested(),
        anna.connected(),
        anna.consults_queue(&ben),
        ben.consultation_began(),
        ben.joined(),
        anna.disconnected(),
        anna.transferred(Some(&ben)),
    ];
    let after = |count: usize| history(facts[..count].to_vec());
    assert_eq!((after(3).waiting(), after(3).waiting_since()), (None, None));
    let conference = after(5);
    assert_eq!(entries(&conference), [QueueEntry::First, QueueEntry::Consultation]);
    assert_eq!(conference.last_visit().unwrap().queue_id, anna.queue_id);
    assert_eq!(agents_queues(&conference), [anna.queue_id.as_str(), "que_experts"]);
    let it = after(7);
    assert_eq!(entries(&it), [QueueEntry::First, QueueEntry::Transfer]);
    let last = it.last_visit().unwrap();
    assert_eq!((&last.queue_id, last.waited_ms()), (&ben.queue_id, Some(Millis(1_000))));
    assert!(last.answered_by(&ben.offer_id));
}

#[test]
fn a_colleague_that_is_called_by_name_works_for_the_queue_that_has_the_caller() {
    let (anna, ben) = (call("one"), expert(2));
    let cleo =
        |like: &Call| Call { visit: 3, offer_id: id("ofr_cleo"), agent_id: id("agt_cleo"), ..like.clone() };
    let consulted = [anna.requested(), anna.connected(), anna.consults_queue(&ben), ben.consultation_began()];
    let back =
        [ben.consultation_ended(), anna.consults(&cleo(&anna), false), cleo(&anna).consultation_began()];
    let it = history(consulted.iter().cloned().chain(back));
    assert_eq!(agents_queues(&it), [anna.queue_id.as_str(), "que_experts", anna.queue_id.as_str()]);
    let handed_over = [
        ben.joined(),
        anna.disconnected(),
        anna.transferred(Some(&ben)),
        ben.consults(&cleo(&ben), true),
        cleo(&ben).consultation_began(),
    ];
    let it = history(consulted.into_iter().chain(handed_over));
    assert_eq!(agents_queues(&it), [anna.queue_id.as_str(), "que_experts", "que_experts"]);
    assert_eq!(it.queues.len(), 2);
}

#[test]
fn an_unanswered_consultation_is_called_off_even_when_the_caller_hangs_up() {
    let (anna, ben) = (call("one"), expert(2));
    for end in [ben.consultation_ended(), anna.ended(ContactEndCause::Abandoned)] {
        let it = history([anna.requested(), anna.connected(), anna.consults_queue(&ben), end]);
        assert_eq!(it.queues[1].flow_out_reason(), Some(FlowOutReason::CalledOff));
        assert_eq!(it.last_visit().unwrap().outcome_name(), "answered");
    }
}

#[test]
fn a_hand_over_before_the_answer_is_a_visit_of_its_own() {
    let (anna, asked, ben) = (call("one"), expert(2), expert(3));
    let it = history([
        anna.requested(),
        anna.connected(),
        anna.consults_queue(&asked),
        asked.consultation_ended(),
        anna.disconnected(),
        anna.transferred(None),
        ben.requested(),
    ]);
    assert_eq!(entries(&it), [QueueEntry::First, QueueEntry::Consultation, QueueEntry::Transfer]);
    assert_eq!(it.waiting_since(), Some(Timestamp(6_000)));
}

#[test]
fn a_history_that_was_saved_without_the_visit_of_a_request_gets_it_with_the_answer() {
    let (anna, ben) = (call("one"), expert(2));
    let it = history([anna.requested(), anna.connected(), ben.consultation_began()]);
    assert_eq!(agents_queues(&it), [anna.queue_id.as_str(), "que_experts"]);
}
