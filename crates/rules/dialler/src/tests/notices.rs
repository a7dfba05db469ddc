//! The outcome of a notice follows its message.

use trunkline_model::facts::DeliveryStatus::{self, Delivered, Failed, Sending, Sent, Unconfirmed};
use trunkline_model::facts::{MessageKind, ThreadFact};
use trunkline_model::vocabulary::ThreadId;

use super::*;
use crate::{Constraint, DialAnswer};

const START: &str = "2027-01-12T10:00Z";

fn world() -> World {
    let notices = campaign(CampaignPurpose::Notice, DialMode::Agentless);
    World::new(START, &[], vec![Campaign { inbox_id: Some(id("inb_sms")), ..notices }])
}

fn thread_of(permit: &Permit) -> ThreadId {
    id(&permit.attempt.attempt_id.as_str().replace("att_", "thr_"))
}

impl World {
    /// The inbox takes the notices of one tick.
    pub(super) fn queue_notices(&mut self) -> Vec<Permit> {
        let permits = self.tick(0);
        for permit in &permits {
            self.thread(ThreadFact::MessageAdded {
                thread_id: thread_of(permit),
                company_id: aurora(),
                inbox_id: id("inb_sms"),
                number: 1,
                message_id: id("msg_1"),
                kind: MessageKind::Receipt,
                agent_id: None,
                sent_at: self.now,
                byte_count: 1,
                file_count: 0,
                dedup_digest: String::new(),
                reference_digests: Vec::new(),
                canned_reply: String::new(),
                other_customer_ids: Vec::new(),
                attempt_id: Some(permit.attempt.attempt_id.clone()),
            });
        }
        permits
    }

    fn thread(&mut self, fact: ThreadFact) {
        self.dialler.handle(self.now, Input::Thread(self.recorder.write(self.now.0, fact)));
    }

    pub(super) fn report(&mut self, permit: &Permit, status: DeliveryStatus, reason: &str) {
        self.thread(ThreadFact::MessageStatusChanged {
            thread_id: thread_of(permit),
            company_id: aurora(),
            number: 1,
            status,
            reason: reason.to_owned(),
            provider_digests: Vec::new(),
            message: None,
        });
    }
}

#[test]
fn a_notice_is_settled_by_its_status() {
    for (status, reason, wait_s, settled, next) in [
        (Sending, "", 86_400, None, "not now"),
        (Sent, "", 0, Some((AttemptOutcome::Sent, true)), "delivered"),
        (Delivered, "", 0, Some((AttemptOutcome::Sent, true)), "delivered"),
        (Failed, "smpp_0x0b", 0, Some((AttemptOutcome::Undelivered, false)), "undelivered"),
        (Failed, "opted_out", 0, Some((AttemptOutcome::NotPlaced, false)), "suppressed"),
        (Failed, "expired", 0, Some((AttemptOutcome::Failed, false)), "2027-01-12T10:05Z"),
        (Unconfirmed, "no_answer", 59, None, "not now"),
        (Unconfirmed, "no_answer", 60, Some((AttemptOutcome::Unknown, true)), "out_of_attempts"),
        (Unconfirmed, "recovery", 86_400, None, "not now"),
        (Unconfirmed, "recovery", 90_000, Some((AttemptOutcome::Unknown, true)), "out_of_attempts"),
    ] {
        let mut world = world();
        let lead_id = world.import(lead("+4915123456701"));
        let permit = world.queue_notices().remove(0);
        world.report(&permit, status, reason);
        world.wait(wait_s);
        assert_eq!(world.tick(0), []);
        assert_eq!(world.settled().pop(), settled, "{status:?} {reason}");
        world.check(&lead_id, &[(&world.now.to_string(), next)]);
    }
}

#[test]
fn a_notice_that_fails_after_it_was_sent_no_longer_reaches_and_the_next_number_gets_one() {
    let mut world = world();
    let numbers = ["+4915123456701", "+4915123456702"].map(samples::phone).to_vec();
    let lead_id = world.import(ListedLead { numbers: numbers.clone(), ..lead("+4915123456701") });
    let mut permits = world.queue_notices();
    for number in &numbers {
        let permit = permits.remove(0);
        assert_eq!(
            (permit.sealed_number.as_str(), permit.attempt.evidence.attempt_number),
            (number.reveal(), 1)
        );
        world.report(&permit, Sent, "");
        world.tick(0);
        assert!(world.dialler.index().lead(&lead_id).unwrap().state().reached);
        world.wait(600);
        world.report(&permit, Failed, "undeliverable");
        permits = world.queue_notices();
        // The threads log is read again.
        world.report(&permit, Failed, "undeliverable");
        let settlement = world.dialler.index().attempt(&permit.attempt.attempt_id).unwrap().settlement;
        assert_eq!(settlement.map(|it| it.outcome), Some(AttemptOutcome::Undelivered));
    }
    world.tick(0);
    let count = world.log.iter().filter(|it| matches!(it.fact, CampaignFact::NoticeFailed { .. })).count();
    assert_eq!((count, permits.len()), (2, 0));
    world.take_over();
    world.check(&lead_id, &[(&world.now.to_string(), "undelivered")]);
    assert!(!world.dialler.index().lead(&lead_id).unwrap().state().reached);
}

#[test]
fn an_inbox_that_cannot_send_holds_its_campaign_at_its_lines() {
    let mut world = world();
    world.import_many(100);
    let permits = world.queue_notices();
    world.wait(3_600);
    assert_eq!((permits.len(), world.tick(0).len(), world.settled().len()), (60, 0, 0));
    let status = world.status();
    assert_eq!(
        (status.constraint, status.detail.as_str()),
        (Constraint::Failures, "notices that wait at the inbox: 60")
    );
    permits.iter().for_each(|it| world.report(it, Sent, ""));
    assert_eq!(world.tick(0).len(), 40);
}

#[test]
fn a_list_whose_notices_are_refused_at_once_or_later_pauses_its_campaign() {
    for late in [false, true] {
        let mut world = world();
        world.import_many(50);
        let permits = world.queue_notices();
        if late {
            permits.iter().for_each(|it| world.report(it, Sent, ""));
            world.tick(0);
        }
        permits.iter().for_each(|it| world.report(it, Failed, "sms_30007"));
        world.tick(0);
        assert_eq!(
            (world.status().constraint, world.status().detail.as_str()),
            (Constraint::Alarm, "undelivered")
        );
    }
}

#[test]
fn a_notice_that_its_inbox_has_confirmed_is_not_lost_while_the_threads_log_is_behind() {
    for (answer, settled) in [
        (Some(DialAnswer::Queued), None),
        (Some(DialAnswer::Untracked), Some((AttemptOutcome::Sent, true))),
        (None, Some((AttemptOutcome::Unknown, true))),
    ] {
        let mut world = world();
        world.import_many(1);
        let attempt_id = world.tick(0).remove(0).attempt.attempt_id;
        answer.into_iter().for_each(|answer| world.decide(|it| it.answer(&attempt_id, answer)));
        world.wait(600);
        world.tick(0);
        assert_eq!(world.settled().pop(), settled);
    }
}

#[test]
fn an_erased_thread_frees_the_line_of_its_waiting_notice() {
    let mut world = world();
    world.import_many(1);
    let thread_id = thread_of(&world.queue_notices()[0]);
    world.thread(ThreadFact::ThreadErased { thread_id, company_id: aurora() });
    world.tick(0);
    assert_eq!(world.settled(), [(AttemptOutcome::Undelivered, false)]);
}

#[test]
fn a_stop_after_a_notice_bars_the_number_and_a_start_lifts_no_other_objection() {
    const NUMBER: &str = "+4915123456701";
    for (story, barred) in [
        ("sent stop", true),
        ("sent stop start", false),
        ("sent stop start stop", true),
        ("sent stop start stop-read-late", true),
        ("stop cancelled start", false),
        ("sent stop objects start", true),
        ("sent objects stop start", true),
        ("sent stop lifted", false),
    ] {
        let (mut world, list, digest) = (world(), aurora_list(), PlainKeys.digest(NUMBER));
        world.import(lead(NUMBER));
        let permit = world.queue_notices().remove(0);
        let (inbox_id, customer_id, mut last) = (|| id("inb_sms"), || id("cus_one"), None);
        world.thread(ThreadFact::ThreadOpened {
            thread_id: thread_of(&permit),
            company_id: aurora(),
            inbox_id: inbox_id(),
            customer_id: customer_id(),
        });
        for word in story.split(' ') {
            world.wait(5);
            match word {
                "sent" => world.report(&permit, Sent, ""),
                "cancelled" => world.report(&permit, Failed, "opted_out"),
                "objects" => _ = world.decide(|it| it.suppress(&aurora(), NUMBER, &PlainKeys)),
                "lifted" => assert!(world.decide(|it| it.lift_entry(&list, &digest))),
                _ => {
                    let fact = ThreadFact::OptOutChanged {
                        customer_id: customer_id(),
                        company_id: aurora(),
                        inbox_id: inbox_id(),
                        opted_out: word != "start",
                    };
                    let lag_ms = if word == "stop-read-late" { 5_000 } else { 0 };
                    last = Some(Input::Thread(world.recorder.write(world.now.0 - lag_ms, fact)));
                }
            }
            // Again after each step, as by a new owner.
            last.iter().for_each(|it| world.dialler.handle(world.now, it.clone()));
            world.tick(0);
        }
        assert_eq!(world.dialler.index().entry(&list, &digest).is_some(), barred, "{story}");
    }
}

#[test]
fn the_gate_obeys_a_stop_that_no_tick_has_looked_at() {
    let mut world = world();
    world.import(lead("+4915123456701"));
    let permit = world.queue_notices().remove(0);
    let (inbox_id, customer_id) = (|| id("inb_sms"), || id("cus_one"));
    world.thread(ThreadFact::ThreadOpened {
        thread_id: thread_of(&permit),
        company_id: aurora(),
        inbox_id: inbox_id(),
        customer_id: customer_id(),
    });
    world.thread(ThreadFact::OptOutChanged {
        customer_id: customer_id(),
        company_id: aurora(),
        inbox_id: inbox_id(),
        opted_out: true,
    });
    let checked = world.decide(|it| it.check_permit(&aurora(), &permit.attempt.attempt_id));
    assert_eq!(checked.unwrap_err().rule, crate::Rule::Suppression);
}
