//! Cases that return, and cases that an agent asks for.

use trunkline_model::facts::{CaseWorkReason, DeliveryStatus, FlowOutReason};
use trunkline_model::vocabulary::Destination;

use super::crashes::Step;
use super::*;
use crate::FieldChange::{Remove, Set};
use crate::{LiveContact, TransferTarget, check_meant_case, tags};

const BEGUN: &str = "Arrived Described ThreadAssigned CaseWorkBegun QueueRequested";

fn ben() -> AgentId {
    id("agt_ben")
}

/// Tom's answered thread, whose case is due in an hour.
fn due_case(inbox_id: &str) -> (World, ThreadId) {
    let mut world = World::new();
    let thread_id = world.answered(inbox_id, "tom");
    let due_at = world.now + Millis(HOUR);
    world.change_case(&thread_id, |it| it.due_at = Set(due_at)).unwrap();
    world.new_facts();
    (world, thread_id)
}

impl World {
    /// Waits, returns what is due, and gives the thread's live contact.
    fn returned(&mut self, thread_id: &ThreadId, ms: i64) -> Option<LiveContact> {
        self.wait(ms);
        self.decide(|it| it.return_cases());
        self.index().live_of(thread_id)
    }

    fn serve_and_complete(&mut self, thread_id: &ThreadId) {
        let contact_id = self.serve(thread_id).contact_id;
        self.decide(|it| it.complete(&anna(), &contact_id, 0, None)).unwrap();
    }
}

fn owner_of(contact: LiveContact) -> Option<AgentId> {
    contact.visit.unwrap().owner.map(|it| it.agent_id)
}

#[test]
fn a_due_case_returns_to_its_owner_once_and_its_work_is_not_free_without_a_reply() {
    let (mut world, thread_id) = due_case("inb_api");
    assert_eq!(world.returned(&thread_id, HOUR - 1), None);
    let contact = world.returned(&thread_id, 1).unwrap();
    assert_eq!((contact.case_work, owner_of(contact)), (Some(CaseWorkReason::Due), Some(anna())));
    assert_eq!(world.new_facts(), BEGUN);
    world.serve_and_complete(&thread_id);
    assert_eq!(world.new_facts(), "OfferAlerting LegAnswered Connected Disconnected Ended");
    assert_eq!(world.returned(&thread_id, DAY), None);
    world.check_rows();
}

#[test]
fn what_returns_after_two_hours_depends_on_status_and_snooze() {
    use CaseStatus::{Closed, Open, Solved, Waiting};
    use CaseWorkReason::{Due, SnoozeEnded};
    for (status, snooze_ms, expected) in [
        (Open, None, Some(Due)),
        (Open, Some(DAY), Some(Due)),
        (Open, Some(MINUTE), Some(SnoozeEnded)),
        (Waiting, None, None),
        (Waiting, Some(DAY), None),
        (Waiting, Some(90 * MINUTE), Some(SnoozeEnded)),
        (Solved, None, None),
        (Closed, None, None),
    ] {
        let (mut world, thread_id) = due_case("inb_api");
        let until = snooze_ms.map_or(Remove, |ms| Set(world.now + Millis(ms)));
        world.change_case(&thread_id, |it| (it.status, it.snoozed_until) = (Some(status), until)).unwrap();
        let reason = world.returned(&thread_id, 2 * HOUR).and_then(|it| it.case_work);
        assert_eq!(reason, expected, "{status:?}, snoozed for {snooze_ms:?}");
    }
}

#[test]
fn a_case_goes_to_the_queue_if_it_has_no_owner_or_one_without_its_channel() {
    for (owner_id, expected) in [(Remove, None), (Set(id("agt_vera")), None), (Set(ben()), Some(ben()))] {
        let (mut world, thread_id) = due_case("inb_api");
        world.change_case(&thread_id, |it| it.owner_id = owner_id).unwrap();
        assert_eq!(owner_of(world.returned(&thread_id, HOUR).unwrap()), expected);
    }
}

#[test]
fn a_returned_case_follows_a_new_owner_and_leaves_the_queue_when_it_is_snoozed_or_solved() {
    let (mut world, thread_id) = due_case("inb_api");
    let first = world.returned(&thread_id, HOUR).unwrap().contact_id;
    world.change_case(&thread_id, |it| it.content.tag_digests = vec!["vip".to_owned()]).unwrap();
    assert_eq!(world.returned(&thread_id, 0).unwrap().contact_id, first);
    world.change_case(&thread_id, |it| it.owner_id = Set(ben())).unwrap();
    assert_eq!(owner_of(world.returned(&thread_id, 0).unwrap()), Some(ben()));
    let until = world.now + Millis(DAY);
    world.change_case(&thread_id, |it| it.snoozed_until = Set(until)).unwrap();
    assert_eq!(world.returned(&thread_id, HOUR), None);
    world.change_case(&thread_id, |it| it.content.tag_digests.clear()).unwrap();
    assert_eq!(world.returned(&thread_id, DAY).unwrap().case_work, Some(CaseWorkReason::SnoozeEnded));
    world.change_case(&thread_id, |it| it.status = Some(CaseStatus::Solved)).unwrap();
    assert_eq!(world.returned(&thread_id, DAY), None);
    world.check_rows();
}

#[test]
fn a_case_that_falls_due_at_a_desk_returns_after_the_completion() {
    let (mut world, thread_id) = due_case("inb_api");
    world.wait(HOUR - MINUTE);
    world.write("inb_api", "tom");
    let contact_id = world.serve(&thread_id).contact_id;
    assert_eq!(world.returned(&thread_id, MINUTE).unwrap().contact_id, contact_id);
    world.decide(|it| it.complete(&anna(), &contact_id, 0, None)).unwrap();
    assert_eq!(world.returned(&thread_id, 0).unwrap().case_work, Some(CaseWorkReason::Due));
}

#[test]
fn a_returned_case_outlasts_the_longest_wait_and_its_visitor_and_comes_again_if_it_is_turned_away() {
    for inbox_id in ["inb_billing", "inb_site"] {
        let (mut world, thread_id) = due_case(inbox_id);
        let contact_id = world.returned(&thread_id, HOUR).unwrap().contact_id;
        world.decide(|it| it.end_chat(&thread_id));
        assert_eq!(world.returned(&thread_id, DAY).unwrap().contact_id, contact_id);
        world.decide(|it| it.turn_away(&contact_id, 1, FlowOutReason::QueueFull, &Destination::end()));
        assert_eq!(world.returned(&thread_id, 15 * MINUTE - 1), None);
        assert!(world.returned(&thread_id, 1).is_some());
        world.check_rows();
    }
}

#[test]
fn a_case_that_has_overflowed_or_was_snoozed_before_still_follows_a_new_owner() {
    let (mut world, thread_id) = due_case("inb_api");
    let until = world.now + Millis(MINUTE);
    world.change_case(&thread_id, |it| it.snoozed_until = Set(until)).unwrap();
    world.returned(&thread_id, MINUTE).unwrap();
    world.serve_and_complete(&thread_id);
    let contact_id = world.returned(&thread_id, HOUR).unwrap().contact_id;
    let backup = Destination::Queue(id("que_billing"));
    world.decide(|it| it.turn_away(&contact_id, 1, FlowOutReason::Overflowed, &backup));
    assert_eq!(owner_of(world.returned(&thread_id, MINUTE).unwrap()), None);
    world.change_case(&thread_id, |it| it.owner_id = Set(ben())).unwrap();
    assert_eq!(owner_of(world.returned(&thread_id, 0).unwrap()), Some(ben()));
}

#[test]
fn returned_cases_take_half_of_a_queues_places_or_ten_in_a_chat_and_the_others_follow() {
    for (inbox_id, waiting_count) in [("inb_billing", 2), ("inb_api", 10)] {
        let mut world = World::new();
        let due_at = world.now + Millis(HOUR);
        let threads: Vec<ThreadId> = (0..12).map(|nth| world.answered(inbox_id, &nth.to_string())).collect();
        for thread_id in &threads {
            world.change_case(thread_id, |it| it.due_at = Set(due_at)).unwrap();
        }
        let next = &threads[waiting_count];
        assert_eq!((world.returned(next, HOUR), world.state.live_count()), (None, waiting_count));
        world.serve(&threads[0]);
        assert!(world.returned(next, 0).is_some());
    }
}

#[test]
fn a_returned_case_that_the_client_closes_is_not_abandoned() {
    let (mut world, thread_id) = due_case("inb_api");
    let contact_id = world.returned(&thread_id, HOUR).unwrap().contact_id;
    world.new_facts();
    world.decide(|it| it.close(&id("cmp_aurora"), &contact_id)).unwrap();
    assert_eq!((world.new_facts().as_str(), world.returned(&thread_id, MINUTE)), ("FlowedOut Ended", None));
}

#[test]
fn a_request_that_routing_offers_to_a_colleague_ends() {
    let (mut world, thread_id) = due_case("inb_api");
    let (contact_id, _) = world.decide(|it| it.work_on_case(&anna(), &thread_id)).unwrap();
    world.new_facts();
    world.offer(&contact_id, &ben());
    assert_eq!(world.new_facts(), "OfferFailed FlowedOut Ended");
}

#[test]
fn a_due_case_waits_while_its_customer_talks_with_the_bot() {
    let mut world = World::new();
    let (thread_id, now) = (world.write("inb_bot", "tom").thread_id, world.now);
    let answer = world.message("");
    world.decide(|it| it.bot_reply(&thread_id, answer)).unwrap();
    world.change_case(&thread_id, |it| it.due_at = Set(now)).unwrap();
    assert!(world.returned(&thread_id, 5 * MINUTE - 1).unwrap().is_with_bot());
    assert_eq!(owner_of(world.returned(&thread_id, 1).unwrap()), Some(anna()));
    world.check_rows();
}

#[test]
fn a_returned_case_leaves_the_queue_when_it_is_solved_in_wrap_up_or_before_a_crash_or_expires() {
    for way in ["wrap-up", "crash", "retention"] {
        let (mut world, thread_id) = due_case("inb_api");
        let first = world.contact_of(&thread_id);
        world.returned(&thread_id, HOUR).unwrap();
        let (solved, now) =
            (CaseChange { status: Some(CaseStatus::Solved), ..world.case_change(&thread_id) }, world.now);
        match way {
            "wrap-up" => drop(world.decide(|it| it.save_case(&anna(), &first, solved)).unwrap()),
            "crash" => world.killed(Step::ThreadsAppended, |it| it.change_case(&anna(), &thread_id, solved)),
            _ => assert!(world.decide(|it| it.expire(&id("cmp_aurora"), &thread_id, now))),
        }
        assert_eq!(world.returned(&thread_id, DAY), None, "{way}");
    }
}

#[test]
fn a_customers_message_ends_the_snooze_and_gets_a_contact_of_its_own_also_after_a_crash() {
    for step in [Step::ThreadsAppended, Step::ContactsAppended] {
        let (mut world, thread_id) = due_case("inb_api");
        let until = world.now + Millis(DAY);
        world.change_case(&thread_id, |it| it.snoozed_until = Set(until)).unwrap();
        world.returned(&thread_id, HOUR).unwrap();
        let (inbox, incoming) = (world.inbox("inb_api"), world.incoming("", MessageKind::Customer));
        world.killed(step, |it| it.receive(&inbox, &thread_id, incoming));
        let contact = world.index().live_of(&thread_id).unwrap();
        assert_eq!((contact.case_work, contact.reply_owed), (None, true));
        world.serve_and_complete(&thread_id);
        assert_eq!(world.returned(&thread_id, 2 * DAY), None);
        world.check_rows();
    }
}

#[test]
fn a_crash_neither_loses_nor_doubles_a_return() {
    for step in [Step::Decided, Step::ThreadsAppended, Step::ContactsAppended] {
        let (mut world, thread_id) = due_case("inb_api");
        world.wait(HOUR);
        world.killed(step, |it| it.return_cases());
        world.take_over(MINUTE);
        world.returned(&thread_id, 0).unwrap();
        assert_eq!(world.new_facts(), BEGUN);
    }
}

#[test]
fn many_cases_return_a_hundred_at_a_time() {
    let mut world = World::new();
    let due_at = world.now + Millis(HOUR);
    for nth in 0..250 {
        let thread_id = world.answered("inb_sales", &nth.to_string());
        world.change_case(&thread_id, |it| it.due_at = Set(due_at)).unwrap();
    }
    world.wait(HOUR);
    let rounds = [(); 3].map(|()| (world.decide(|it| it.return_cases()), world.state.live_count()));
    assert_eq!(rounds, [(true, 100), (true, 200), (false, 250)]);
}

#[test]
fn an_overdue_case_of_an_earlier_release_returns_only_after_an_agent_has_saved_it() {
    let (mut world, thread_id) = due_case("inb_api");
    for recorded in &mut world.threads {
        if let ThreadFact::CaseChanged { handling, .. } = &mut recorded.fact {
            *handling = None;
        }
    }
    world.take_over(DAY);
    assert_eq!(world.returned(&thread_id, 0), None);
    world.change_case(&thread_id, |_| {}).unwrap();
    assert_eq!(owner_of(world.returned(&thread_id, 0).unwrap()), Some(anna()));
}

#[test]
fn a_failed_reply_or_a_customer_reopens_a_solved_case_without_the_due_time_that_has_passed() {
    for bounced in [true, false] {
        let (mut world, thread_id) = due_case("inb_api");
        world.change_case(&thread_id, |it| it.status = Some(CaseStatus::Solved)).unwrap();
        world.wait(DAY);
        if bounced {
            world
                .decide(|it| it.report_status(&thread_id, 2, DeliveryStatus::Failed, "bounced", Vec::new()))
                .unwrap();
        } else {
            world.write("inb_api", "tom");
        }
        let case = world.case(&thread_id).unwrap();
        assert_eq!((case.status, case.due_at, case.owner_id()), (CaseStatus::Open, None, Some(&anna())));
    }
}

#[test]
fn an_agent_asks_for_a_case_and_replies_in_its_contact() {
    let (mut world, thread_id) = due_case("inb_api");
    let asked = world.decide(|it| it.work_on_case(&anna(), &thread_id)).unwrap();
    assert_eq!(asked.1, Some(world.now + Millis(10 * MINUTE)));
    world.wait(MINUTE);
    assert_eq!(world.decide(|it| it.work_on_case(&anna(), &thread_id)).as_ref(), Ok(&asked));
    assert_eq!(world.new_facts(), BEGUN);
    world.serve(&thread_id);
    assert_eq!(world.decide(|it| it.work_on_case(&anna(), &thread_id)), Ok((asked.0.clone(), None)));
    assert_eq!(world.decide(|it| it.work_on_case(&ben(), &thread_id)), Err(Rejection::CaseBusy));
    assert_eq!(world.reply(&asked.0, 1), Ok(3));
    world.check_rows();
}

#[test]
fn a_request_that_is_declined_or_not_accepted_ends_and_the_case_still_returns() {
    for declined in [true, false] {
        let (mut world, thread_id) = due_case("inb_api");
        let (contact_id, _) = world.decide(|it| it.work_on_case(&anna(), &thread_id)).unwrap();
        if declined {
            world.offer(&contact_id, &anna());
            world.decide(|it| it.decline(&anna(), &contact_id)).unwrap();
        } else {
            assert!(world.returned(&thread_id, 10 * MINUTE - 1).is_some());
            world.wait(1);
        }
        assert_eq!(world.index().live_of(&thread_id), None);
        assert_eq!(world.returned(&thread_id, HOUR).unwrap().case_work, Some(CaseWorkReason::Due));
    }
}

#[test]
fn a_waiting_customer_keeps_contact_and_place_and_waits_a_minute_for_the_agent_that_asks() {
    let mut world = World::new();
    let (thread_id, arrived_at) = (world.write("inb_api", "tom").thread_id, world.now);
    let contact_id = world.contact_of(&thread_id);
    world.wait(MINUTE);
    let asked = world.decide(|it| it.work_on_case(&ben(), &thread_id));
    assert_eq!(asked, Ok((contact_id.clone(), Some(world.now + Millis(MINUTE)))));
    let contact = world.returned(&thread_id, HOUR).unwrap();
    assert_eq!((&contact.contact_id, contact.visit.as_ref().unwrap().enqueued_at), (&contact_id, arrived_at));
    assert_eq!(owner_of(contact), Some(ben()));
}

#[test]
fn what_an_agent_may_not_do_is_refused_and_records_nothing() {
    let (mut world, thread_id) = due_case("inb_api");
    let with_bot = world.write("inb_bot", "ida").thread_id;
    let (fact_counts, until) = ((world.threads.len(), world.contacts.len()), world.now + Millis(HOUR));
    for (agent_id, thread_id, expected) in [
        ("agt_vera", &thread_id, Rejection::ChannelNotServed),
        ("agt_stranger", &thread_id, Rejection::UnknownThread),
        ("agt_anna", &with_bot, Rejection::CaseBusy),
    ] {
        assert_eq!(world.decide(|it| it.work_on_case(&id(agent_id), thread_id)), Err(expected));
    }
    assert_eq!(
        world.change_case(&thread_id, |it| it.owner_id = Set(id("agt_stranger"))),
        Err(Rejection::CannotOwn)
    );
    let solved = |it: &mut CaseChange| (it.status, it.snoozed_until) = (Some(CaseStatus::Solved), Set(until));
    assert_eq!(world.change_case(&thread_id, solved), Err(Rejection::NotSnoozable));
    assert_eq!((world.threads.len(), world.contacts.len()), fact_counts);
}

#[test]
fn transferred_work_waits_for_any_agent_and_the_case_next_returns_in_that_queue() {
    let (mut world, thread_id) = due_case("inb_api");
    world.decide(|it| it.work_on_case(&anna(), &thread_id)).unwrap();
    let contact_id = world.serve(&thread_id).contact_id;
    let target = TransferTarget::Queue(id("que_billing"));
    world.decide(|it| it.transfer(&anna(), &contact_id, target, "", None)).unwrap();
    world.wait(30 * MINUTE);
    let reservation = world.offer(&contact_id, &ben());
    world.decide(|it| it.take(&ben(), &contact_id)).unwrap();
    world.decide(|it| it.acceptance_decided(&reservation, true)).unwrap();
    world.decide(|it| it.complete(&ben(), &contact_id, 0, None)).unwrap();
    let returned = world.returned(&thread_id, HOUR).unwrap();
    assert_eq!(returned.visit.as_ref().unwrap().queue_id.as_str(), "que_billing");
    assert_eq!(owner_of(returned), Some(anna()));
}

#[test]
fn a_change_applies_only_to_the_case_that_it_means() {
    use CaseStatus::{Closed, Open};
    let (world, thread_id) = due_case("inb_api");
    for (latest, meant_number, status, expected) in [
        (None, None, Open, "applies"),
        (None, Some(1), Open, "refused"),
        (Some(Open), Some(1), Closed, "applies"),
        (Some(Open), Some(0), Open, "refused"),
        (Some(Closed), None, Open, "refused"),
        (Some(Closed), Some(1), Open, "refused"),
        (Some(Closed), Some(2), Closed, "refused"),
        (Some(Closed), None, Closed, "repeats"),
        (Some(Closed), Some(0), Open, "applies"),
    ] {
        let case = latest.map(|status| CaseRecord { status, ..world.case(&thread_id).unwrap() });
        let verdict = match check_meant_case(case.as_ref(), meant_number, Some(status)) {
            Ok(None) => "applies",
            Ok(Some(_)) => "repeats",
            Err(_) => "refused",
        };
        assert_eq!(verdict, expected, "{latest:?}, meant {meant_number:?}, set to {status:?}");
    }
}

#[test]
fn tags_are_compared_without_case_and_spacing_and_are_bounded() {
    let texts = |texts: &[&str]| -> Vec<String> { texts.iter().map(|it| (*it).to_owned()).collect() };
    let changed =
        |added: &[&str], removed: &[&str]| tags::changed(&texts(&["vip"]), &texts(added), &texts(removed));
    assert_eq!(changed(&[" VIP ", "Возврат\t денег", " "], &[]), Ok(texts(&["vip", "возврат денег"])));
    assert_eq!(changed(&["4111111111111111"], &["Vip"]), Ok(texts(&["************1111"])));
    assert_eq!(changed(&[&"я".repeat(41)], &[]), Err(Rejection::TextTooLong { length: 41, length_max: 40 }));
    assert_eq!(changed(&["Café", "\u{200b}"], &["vip"]), Ok(texts(&["café"])));
    assert_eq!(changed(&[&"İ".repeat(40)], &[]), Err(Rejection::TextTooLong { length: 80, length_max: 40 }));
    let ten = ["0", "1", "2", "3", "4", "5", "6", "7", "8", "9"];
    assert_eq!(changed(&ten, &["vip"]), Ok(texts(&ten)));
    assert_eq!(changed(&ten, &[]), Err(Rejection::TooManyTags { count_max: 10 }));
}
