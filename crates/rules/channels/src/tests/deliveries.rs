//! Replies that wait, fail, or are sent again.

use std::collections::BTreeSet;

use trunkline_model::facts::DeliveryStatus::{self, Delivered, Failed, Queued, Sending, Sent, Unconfirmed};
use trunkline_model::facts::{CompletionResult, InboxKind, OPTED_OUT_REASON};
use trunkline_model::kernel::Rng;

use super::crashes::Step;
use super::*;
use crate::{NewMessage, Phase, TransferTarget, split_sending_id};

const RETURN: &str = "Arrived Described ThreadAssigned QueueRequested";

/// Anna has written reply 2, and still has the contact.
fn replied() -> (World, ThreadId, ContactId) {
    let mut world = World::new();
    let thread_id = world.write("inb_api", "tom").thread_id;
    let contact_id = world.serve(&thread_id).contact_id;
    world.reply(&contact_id, 1).unwrap();
    world.new_facts();
    (world, thread_id, contact_id)
}

impl World {
    /// Returns the contact facts that follow.
    fn report(&mut self, thread_id: &ThreadId, number: u64, status: DeliveryStatus) -> String {
        self.decide(|it| it.report_status(thread_id, number, status, "", Vec::new())).unwrap();
        self.new_facts()
    }

    /// Anna completes the thread's contact. Returns whether the thread has come back.
    fn complete(&mut self, thread_id: &ThreadId, chosen: Option<CompletionResult>) -> bool {
        let contact_id = self.contact_of(thread_id);
        self.decide(|it| it.complete(&anna(), &contact_id, 0, chosen)).unwrap();
        self.new_facts().ends_with(RETURN)
    }

    /// What the contacts log says last about a reply: its status, and after how many minutes the customer was answered.
    fn update_of(&self, number: u64) -> Option<(DeliveryStatus, Option<i64>)> {
        self.contacts.iter().flatten().rev().find_map(|it| match it.fact {
            ContactFact::ContactReplyUpdated { message_number, status, written_at, answered_at, .. }
                if message_number == number =>
            {
                Some((status, answered_at.map(|at| at.since(written_at).0 / MINUTE)))
            }
            _ => None,
        })
    }
}

#[test]
fn a_reply_that_leaves_within_a_minute_needs_no_further_fact_and_a_later_one_does() {
    for (wait_ms, update) in [(MINUTE, None), (5 * HOUR, Some((Sent, Some(300))))] {
        let (mut world, thread_id, _) = replied();
        world.complete(&thread_id, None);
        world.wait(wait_ms);
        for status in [Sending, Sent, Delivered] {
            world.report(&thread_id, 2, status);
            world.wait(if status == Sent { HOUR } else { 0 });
        }
        assert_eq!((world.update_of(2), world.index().live_of(&thread_id)), (update, None));
    }
}

#[test]
fn a_reply_that_fails_after_the_end_returns_once_to_the_queue_in_which_it_was_written() {
    let (mut world, thread_id, contact_id) = replied();
    let experts = TransferTarget::Queue(id("que_billing"));
    world.decide(|it| it.transfer(&anna(), &contact_id, experts, "", None)).unwrap();
    world.serve(&thread_id);
    world.reply(&contact_id, 1).unwrap();
    assert!(!world.complete(&thread_id, None));
    assert_eq!(world.report(&thread_id, 3, Failed), format!("ReplyUpdated {RETURN}"));
    let returned = world.index().live_of(&thread_id).unwrap();
    assert_ne!(returned.contact_id, contact_id);
    assert_eq!(returned.visit.map(|it| (it.queue_id, it.keeps_place)), Some((id("que_billing"), true)));
    assert_eq!(world.report(&thread_id, 3, Failed), "");
    // The thread's earlier messages are not counted again.
    world.take_over(1_000);
    assert_eq!(world.new_facts(), "");
    world.serve(&thread_id);
    assert!(!world.complete(&thread_id, None));
    assert_eq!((world.update_of(2), world.update_of(3)), (None, Some((Failed, None))));
}

#[test]
fn the_customer_is_answered_when_the_reply_or_a_later_one_leaves() {
    let (mut world, thread_id, _) = replied();
    world.complete(&thread_id, None);
    world.report(&thread_id, 2, Failed);
    world.wait(30 * MINUTE);
    let contact_id = world.serve(&thread_id).contact_id;
    world.reply(&contact_id, 1).unwrap();
    assert_eq!(world.update_of(2), Some((Failed, Some(30))));
    world.report(&thread_id, 3, Failed);
    assert_eq!(world.update_of(2), Some((Failed, None)));
    world.decide(|it| it.resend(&anna(), &contact_id, 2)).unwrap();
    assert_eq!(world.update_of(2), Some((Queued, None)));
    world.wait(MINUTE);
    world.report(&thread_id, 2, Sent);
    assert_eq!((world.update_of(2), world.update_of(3)), (Some((Sent, Some(31))), Some((Failed, None))));
}

#[test]
fn a_failure_just_before_the_end_returns_unless_the_agent_has_dealt_with_it() {
    type Action = fn(&mut World, &ContactId);
    let nothing: Action = |_, _| {};
    let resend: Action = |world, contact_id| world.decide(|it| it.resend(&anna(), contact_id, 2)).unwrap();
    let write: Action = |world, contact_id| assert_eq!(world.reply(contact_id, 1), Ok(3));
    for (status, action, chosen, returns) in [
        (Failed, nothing, None, true),
        (Unconfirmed, nothing, None, true),
        (Failed, nothing, Some(CompletionResult::NoAnswerNeeded), false),
        (Failed, resend, None, false),
        (Failed, write, None, false),
    ] {
        let (mut world, thread_id, contact_id) = replied();
        assert_eq!(world.report(&thread_id, 2, status), "ReplyUpdated");
        action(&mut world, &contact_id);
        assert_eq!(world.complete(&thread_id, chosen), returns, "{status:?} {chosen:?}");
    }
    let (mut world, thread_id, _) = replied();
    world.report(&thread_id, 2, Unconfirmed);
    world.report(&thread_id, 2, Delivered);
    assert!(!world.complete(&thread_id, None));
}

#[test]
fn neither_an_opt_out_nor_an_erasure_nor_a_receipt_brings_a_thread_back() {
    let (mut world, thread_id, _) = replied();
    world.complete(&thread_id, None);
    world.decide(|it| it.report_status(&thread_id, 2, Failed, OPTED_OUT_REASON, Vec::new())).unwrap();
    assert_eq!((world.new_facts().as_str(), world.update_of(2)), ("ReplyUpdated", Some((Failed, None))));

    let (mut world, thread_id, _) = replied();
    world.report(&thread_id, 2, Failed);
    assert!(world.decide(|it| it.erase(&id("cmp_aurora"), &thread_id)));
    assert_eq!(world.new_facts(), "Disconnected Ended");

    let thread_id = world.write("inb_mail", "ann").thread_id;
    world.decide(|it| it.end_chat(&thread_id));
    world.new_facts();
    assert_eq!(world.report(&thread_id, 2, Failed), "");
}

#[test]
fn a_bot_whose_reply_fails_hands_its_contact_over() {
    let mut world = World::new();
    let (thread_id, message) = (world.write("inb_bot", "tom").thread_id, world.message(""));
    world.decide(|it| it.bot_reply(&thread_id, message)).unwrap();
    world.new_facts();
    assert_eq!(world.report(&thread_id, 2, Failed), "ReplyUpdated QueueRequested");
    assert!(matches!(world.index().live_of(&thread_id).unwrap().phase, Phase::Waiting { .. }));
}

#[test]
fn a_deferred_message_ignores_the_answer_that_it_overtook_and_expires_by_its_first_wait() {
    let (mut world, thread_id, _) = replied();
    world.complete(&thread_id, None);
    let status = |world: &World| world.index().message(&thread_id, 2).unwrap().status.unwrap();
    let pause_s = |world: &World| {
        let window = world.index().send_window(&thread_id, &world.index().message(&thread_id, 2).unwrap());
        window.not_before.unwrap().since(world.now).0 / 1_000
    };
    for (wait_ms, expected_s) in [(0, 5), (MINUTE, 60), (DAY, 900)] {
        world.wait(wait_ms);
        world.report(&thread_id, 2, Sending);
        world.decide(|it| it.defer(&thread_id, 2, "whatsapp_131042"));
        world.report(&thread_id, 2, Sent);
        assert_eq!((status(&world), pause_s(&world)), (Queued, expected_s));
    }
    assert_eq!((world.update_of(2), world.index().live_of(&thread_id)), (Some((Queued, None)), None));
    let expire = |world: &mut World, account_fault, busy: &[ThreadId]| {
        let busy = BTreeSet::from_iter(busy.iter().cloned());
        world.decide(|it| it.review_outbox(&id("inb_api"), account_fault, &busy));
        status(world)
    };
    assert_eq!(expire(&mut world, true, &[]), Queued);
    assert_eq!(expire(&mut world, false, std::slice::from_ref(&thread_id)), Queued);
    world.wait(2 * DAY);
    assert_eq!(expire(&mut world, true, &[]), Failed);
    // An agent's request starts a new wait.
    let contact_id = world.serve(&thread_id).contact_id;
    world.decide(|it| it.resend(&anna(), &contact_id, 2)).unwrap();
    assert_eq!(expire(&mut world, false, &[]), Queued);
}

#[test]
fn the_failures_of_an_earlier_release_stay_closed_when_the_rows_are_rebuilt() {
    let (mut world, thread_id, _) = replied();
    world.complete(&thread_id, None);
    let (_, mut outputs) = world.attempt(|it| it.report_status(&thread_id, 2, Failed, "", Vec::new()));
    let ThreadFact::MessageStatusChanged { message, .. } = &mut outputs.threads[0].fact else { panic!() };
    *message = None;
    world.threads.extend(outputs.threads);
    world.take_over(1_000);
    assert_eq!(world.index().message(&thread_id, 2).unwrap().status, Some(Failed));
    assert_eq!(world.new_facts(), "");
}

#[test]
fn killed_at_any_step_the_contacts_log_learns_each_status_and_no_failure_goes_unseen() {
    for seed in 0..200 {
        let ((mut world, thread_id, _), mut rng) = (replied(), Rng(seed));
        for _ in 0..30 {
            world.wait(rng.one_of(&[0, 1_000, 2 * MINUTE]));
            let last_number = world.index().thread(&thread_id).unwrap().last_number;
            let number = rng.one_of(&Vec::from_iter(2..=last_number));
            let before = world.index().message(&thread_id, number).unwrap().status;
            let status = rng.one_of(&[Sending, Unconfirmed, Sent, Failed, Failed, Delivered]);
            let step = rng.one_of(&[Step::Decided, Step::ThreadsAppended, Step::ContactsAppended]);
            let live = world.index().live_of(&thread_id).filter(|_| rng.one_in(2));
            let Some(contact) = live else {
                world.killed(step, |it| it.report_status(&thread_id, number, status, "", Vec::new()));
                let now = world.index().message(&thread_id, number).unwrap().status;
                if now != before && matches!(now, Some(Failed | Unconfirmed)) {
                    assert!(world.index().live_of(&thread_id).is_some(), "seed {seed}");
                    assert_eq!(world.update_of(number).map(|it| it.0), now, "seed {seed}");
                }
                continue;
            };
            if contact.agent_id().is_none() {
                world.serve(&thread_id);
            }
            let (contact_id, message) = (&contact.contact_id, world.message(""));
            match rng.one_of(&[0, 1, 2]) {
                0 => world.killed(step, |it| it.resend(&anna(), contact_id, number)),
                1 => world.killed(step, |it| {
                    it.reply(&anna(), contact_id, 1, false, (MessageKind::Agent, message))
                }),
                _ => world.killed(step, |it| it.complete(&anna(), contact_id, 0, None)),
            }
        }
        assert_eq!(world.index().uncounted(), [], "seed {seed}");
        let mut rows = BTreeMap::new();
        world.fold_into(&mut rows);
        assert!(rows == world.rows, "seed {seed}: the logs give other rows than the decisions did");
        let arrivals = world.contacts.iter().flatten().filter(|it| it.fact.name() == "ContactArrived");
        assert!(arrivals.into_iter().all(|it| it.meta.sequence == 1), "seed {seed}: a contact arrived twice");
    }
}

#[test]
fn no_reply_counts_as_sent_behind_a_deferred_one_in_a_stopped_outbox_or_after_an_erasure() {
    let (mut world, thread_id, contact_id) = replied();
    world.reply(&contact_id, 1).unwrap();
    world.decide(|it| it.defer(&thread_id, 2, "smtp_550"));
    world.reply(&contact_id, 1).unwrap();
    assert_eq!([2, 3, 4].map(|it| world.update_of(it)), [Some((Queued, None)); 3]);

    let (mut world, _, _) = replied();
    for (wait_ms, update) in [(MINUTE, None), (1, Some((Queued, None)))] {
        world.wait(wait_ms);
        world.decide(|it| it.review_outbox(&id("inb_api"), false, &BTreeSet::new()));
        assert_eq!(world.update_of(2), update);
    }

    let (mut world, thread_id, _) = replied();
    world.complete(&thread_id, None);
    assert!(world.decide(|it| it.erase(&id("cmp_aurora"), &thread_id)));
    assert_eq!((world.new_facts().as_str(), world.update_of(2)), ("ReplyUpdated", Some((Failed, None))));
}

#[test]
fn a_message_has_a_new_id_when_it_is_sent_again_and_a_mail_keeps_its_id_through_a_deferral() {
    let (mut world, thread_id, contact_id) = replied();
    let rounds = |world: &World| {
        let message = world.index().message(&thread_id, 2).unwrap();
        [InboxKind::Email, InboxKind::WhatsApp].map(|kind| {
            let id = world.index().sending_id(kind, &thread_id, &message);
            split_sending_id(&id).filter(|it| it.0 == message.message_id.as_str()).unwrap().1
        })
    };
    assert_eq!(rounds(&world), [0, 0]);
    world.decide(|it| it.defer(&thread_id, 2, "unavailable"));
    assert_eq!(rounds(&world), [0, 1]);
    world.report(&thread_id, 2, Failed);
    world.decide(|it| it.resend(&anna(), &contact_id, 2)).unwrap();
    assert_eq!((rounds(&world), split_sending_id("a7-r1")), ([1, 2], None));
}

#[test]
fn while_the_provider_drops_messages_a_new_notice_waits_and_neither_a_receipt_nor_a_new_reply_does() {
    let mut world = World::new();
    let thread_id = world.write("inb_mail", "ann").thread_id;
    let contact_id = world.serve(&thread_id).contact_id;
    world.reply(&contact_id, 1).unwrap();
    let notice = NewMessage { attempt_id: Some(id("att_1")), ..world.message("notice") };
    world.decide(|it| it.notice(&thread_id, notice)).unwrap();
    let waiting = |world: &World| {
        let window =
            |it| world.index().send_window(&thread_id, &world.index().message(&thread_id, it).unwrap());
        [2, 3, 4].map(|number| window(number).waits_during_fault(world.now))
    };
    assert_eq!(waiting(&world), [false, false, true]);
    world.decide(|it| it.defer(&thread_id, 3, "sms_30002"));
    assert_eq!(waiting(&world), [false, true, true]);
    world.wait(5_000);
    assert_eq!(waiting(&world), [false; 3]);
}
