//! Threading, receipts, statuses, cases, links and erasure.

use trunkline_model::facts::DeliveryStatus;

use super::*;

/// An e-mail with the Message-ID `own` that refers to `references`.
fn mail(world: &mut World, inbox_id: &str, signs: ThreadSigns, kind: MessageKind, own: &str) -> Added {
    let mut incoming = world.incoming(&format!("{inbox_id}-{own}"), kind);
    incoming.message.reference_digests = [vec![own.to_owned()], signs.reference_digests.clone()].concat();
    world.deliver(inbox_id, &signs, incoming)
}

fn referring(customer: &str, references: &[&str]) -> ThreadSigns {
    ThreadSigns {
        reference_digests: references.iter().map(|it| (*it).to_owned()).collect(),
        ..signs(customer)
    }
}

fn save_case(world: &mut World, contact_id: &ContactId, status: CaseStatus) -> CaseRecord {
    let thread = world.index().readable_thread((&world.directory, world.now), &anna(), contact_id).unwrap();
    let change = CaseChange { status: Some(status), ..world.case_change(&thread.thread_id) };
    world.decide(|it| it.save_case(&anna(), contact_id, change)).unwrap()
}

/// Tom's mail, which Anna has left with a case in this status.
fn mail_with_case(status: CaseStatus) -> (World, ThreadId) {
    let mut world = World::new();
    let thread_id = mail(&mut world, "inb_sales", signs("tom"), MessageKind::Customer, "a").thread_id;
    let contact_id = world.serve(&thread_id).contact_id;
    world.decide(|it| it.complete(&anna(), &contact_id, 1, None)).unwrap();
    assert_eq!(save_case(&mut world, &contact_id, status).case_number, 1);
    world.new_facts();
    (world, thread_id)
}

#[test]
fn a_finished_thread_goes_on_for_72_hours() {
    for (pause, same) in [(3 * DAY, true), (3 * DAY + 1, false)] {
        let mut world = World::new();
        let first = world.write("inb_api", "tom").thread_id;
        world.decide(|it| it.end_chat(&first));
        world.wait(pause);
        assert_eq!(world.write("inb_api", "tom").thread_id == first, same);
    }
}

#[test]
fn mail_joins_by_any_known_reference_and_never_by_its_sender_or_at_another_inbox() {
    let mut world = World::new();
    let mut send =
        |inbox_id, signs, own| mail(&mut world, inbox_id, signs, MessageKind::Customer, own).thread_id;
    let first = send("inb_sales", referring("tom", &["seen"]), "a");
    assert_eq!(
        send("inb_sales", referring("tom", &["outlook", "a"]), "b"),
        first,
        "an answer from elsewhere in between"
    );
    assert_eq!(send("inb_sales", referring("ida", &["seen"]), "c"), first, "an id that was only referred to");
    assert_ne!(send("inb_sales", signs("tom"), "d"), first);
    assert_ne!(send("inb_mail", referring("tom", &["seen"]), "a"), first, "one mail to two inboxes");
}

#[test]
fn a_case_number_in_the_subject_joins_only_the_customers_own_case() {
    let (mut world, thread_id) = mail_with_case(CaseStatus::Waiting);
    let mut send = |customer, own| {
        let signs = ThreadSigns { case_number: Some(1), ..signs(customer) };
        mail(&mut world, "inb_sales", signs, MessageKind::Customer, own).thread_id
    };
    assert_ne!(send("stranger", "b"), thread_id);
    assert_eq!(send("tom", "c"), thread_id);
}

#[test]
fn two_robots_exchange_at_most_one_receipt_a_day() {
    let mut world = World::new();
    let mut receipts_after = |pause, kind, own| {
        world.wait(pause);
        mail(&mut world, "inb_mail", signs("robot"), kind, own);
        world.index().outgoing(&id("inb_mail")).len()
    };
    assert_eq!(receipts_after(0, MessageKind::Bulk, "a"), 0);
    assert_eq!(receipts_after(0, MessageKind::Customer, "b"), 1);
    assert_eq!(receipts_after(DAY - 1, MessageKind::Customer, "c"), 1);
    assert_eq!(receipts_after(1, MessageKind::Customer, "d"), 2);
}

#[test]
fn an_absence_note_is_filed_and_reopens_nothing_but_a_persons_reply_does() {
    let (mut world, thread_id) = mail_with_case(CaseStatus::Waiting);
    let status = |world: &World| world.index().case(&id("cmp_aurora"), 1).unwrap().status;
    let automatic = ThreadSigns { automatic: true, ..referring("tom", &["a"]) };
    let filed = mail(&mut world, "inb_sales", automatic, MessageKind::Automatic, "b");
    assert_eq!(
        (filed.thread_id, world.new_facts(), status(&world)),
        (thread_id, String::new(), CaseStatus::Waiting)
    );
    mail(&mut world, "inb_sales", referring("tom", &["a"]), MessageKind::Customer, "c");
    assert_eq!((world.state.live_count(), status(&world)), (1, CaseStatus::Open));
}

#[test]
fn a_reply_to_a_closed_case_opens_a_linked_one() {
    let (mut world, thread_id) = mail_with_case(CaseStatus::Closed);
    mail(&mut world, "inb_sales", referring("tom", &["a"]), MessageKind::Customer, "b");
    let case = world.index().case_of(&world.index().thread(&thread_id).unwrap()).unwrap();
    assert_eq!((case.case_number, case.previous_case_number, case.status), (2, 1, CaseStatus::Open));
    assert_eq!(world.index().case_by_token("token").unwrap().status, CaseStatus::Closed);
}

#[test]
fn a_web_form_is_not_billed_and_is_not_opened_again_by_a_takeover() {
    let mut world = World::new();
    let thread_id = mail(&mut world, "inb_sales", signs("form"), MessageKind::Bulk, "a").thread_id;
    mail(&mut world, "inb_sales", referring("form", &["a"]), MessageKind::Bulk, "b");
    assert_eq!(world.new_facts(), "Arrived Described ThreadAssigned QueueRequested ThreadAssigned");
    world.decide(|it| it.end_chat(&thread_id));
    world.take_over(1_000);
    assert_eq!(world.new_facts(), "Abandoned Ended");
}

#[test]
fn statuses_in_any_order_end_in_read_and_replies_leave_in_order() {
    use DeliveryStatus::{Delivered, Read, Sent};
    let orders = [
        [Sent, Delivered, Read],
        [Sent, Read, Delivered],
        [Delivered, Sent, Read],
        [Read, Delivered, Sent],
        [Read, Sent, Delivered],
    ];
    for order in orders {
        let mut world = World::new();
        let thread_id = world.write("inb_api", "tom").thread_id;
        let contact_id = world.serve(&thread_id).contact_id;
        assert_eq!([(); 2].map(|()| world.reply(&contact_id, 1)), [Ok(2), Ok(3)]);
        assert_eq!(world.index().outgoing(&id("inb_api")), [(thread_id.clone(), 2)]);
        for status in order {
            world.decide(|it| it.report_status(&thread_id, 2, status, "", Vec::new())).unwrap();
        }
        assert_eq!(world.index().message(&thread_id, 2).unwrap().status, Some(Read));
        assert_eq!(world.index().outgoing(&id("inb_api")), [(thread_id, 3)]);
    }
}

#[test]
fn only_a_failed_reply_is_sent_again_and_it_is_not_billed_again() {
    let mut world = World::new();
    let thread_id = world.write("inb_api", "tom").thread_id;
    let contact_id = world.serve(&thread_id).contact_id;
    world.reply(&contact_id, 1).unwrap();
    world.new_facts();
    assert_eq!(world.decide(|it| it.resend(&anna(), &contact_id, 2)), Err(Rejection::NotResendable));
    world
        .decide(|it| it.report_status(&thread_id, 2, DeliveryStatus::Failed, "http_400", Vec::new()))
        .unwrap();
    world.decide(|it| it.resend(&anna(), &contact_id, 2)).unwrap();
    assert_eq!(
        (world.new_facts(), world.index().outgoing(&id("inb_api"))),
        ("ReplyUpdated ReplyUpdated".to_owned(), vec![(thread_id, 2)])
    );
}

#[test]
fn the_window_counts_from_the_customers_sending_and_stop_blocks_every_reply() {
    let mut world = World::new();
    let late =
        Incoming { sent_at: Some(world.now - Millis(3 * HOUR)), ..world.incoming("", MessageKind::Customer) };
    let thread_id = world.deliver("inb_whatsapp", &signs("tom"), late).thread_id;
    world.wait(21 * HOUR - 1);
    let contact_id = world.serve(&thread_id).contact_id;
    assert_eq!(world.reply(&contact_id, 1), Ok(2));
    world.wait(1);
    assert_eq!(world.reply(&contact_id, 1), Err(Rejection::WindowClosed));
    let template = world.message("");
    assert!(
        world.decide(|it| it.reply(&anna(), &contact_id, 1, true, (MessageKind::Agent, template))).is_ok()
    );

    let stop = Incoming { opt_out: Some(true), ..world.incoming("", MessageKind::Customer) };
    let number = world.deliver("inb_whatsapp", &signs("tom"), stop).number;
    assert_eq!(world.reply(&contact_id, number), Err(Rejection::OptedOut));
}

#[test]
fn an_agent_reads_another_thread_only_while_its_customer_is_linked() {
    let mut world = World::new();
    let other = world.write("inb_api", "ida").thread_id;
    let own = world.write("inb_site", "tom").thread_id;
    let contact_id = world.serve(&own).contact_id;
    assert_eq!(
        world.index().readable_thread((&world.directory, world.now), &id("agt_ben"), &contact_id),
        Err(Rejection::UnknownThread)
    );
    for linked in [false, true, false] {
        world.decide(|it| it.link(&anna(), &contact_id, &id("cus_ida"), linked)).unwrap();
        assert_eq!(world.index().timeline_thread(&[id("cus_tom")], &other).is_ok(), linked);
    }
}

#[test]
fn a_caller_is_linkable_only_if_one_side_leads_to_a_thread() {
    let mut world = World::new();
    let thread_id = world.write("inb_api", "ida").thread_id;
    let company_id = world.index().thread(&thread_id).unwrap().company_id;
    world
        .decide(|it| {
            it.link_customers(&anna(), company_id, &[id("cus_mobile")], &id("cus_ida"), true);
            it.index().check_linkable(&[id("cus_mobile")])
        })
        .unwrap();
    for (sides, expected) in [
        (["cus_landline", "cus_ida"], Ok(())),
        (["cus_mobile", "cus_landline"], Ok(())),
        (["cus_landline", "cus_office"], Err(Rejection::NothingToLink)),
    ] {
        let customer_ids = sides.map(id);
        assert_eq!(world.index().check_linkable(&customer_ids), expected, "{sides:?}");
        assert_eq!(world.index().timeline_thread(&customer_ids, &thread_id).is_ok(), expected.is_ok());
    }
}

#[test]
fn an_erased_thread_stays_erased_when_its_mailbox_is_read_again() {
    let (mut world, thread_id) = mail_with_case(CaseStatus::Open);
    let company_id = id("cmp_aurora");
    assert!(!world.decide(|it| it.erase(&id("cmp_other"), &thread_id)));
    assert_eq!([(); 2].map(|()| world.decide(|it| it.erase(&company_id, &thread_id))), [true, false]);
    world.decide(|it| it.purged(&thread_id));
    world.take_over(1_000);
    assert_eq!(world.index().unpurged(9), std::slice::from_ref(&thread_id), "a rebuilt index deletes again");
    assert!(mail(&mut world, "inb_sales", signs("tom"), MessageKind::Customer, "a").duplicate);
    assert_eq!((world.state.live_count(), world.index().case_by_token("token")), (0, None));
    assert_ne!(
        mail(&mut world, "inb_sales", referring("tom", &["a"]), MessageKind::Customer, "b").thread_id,
        thread_id
    );
}

#[test]
fn retention_erases_idle_threads_and_leaves_those_with_a_live_contact() {
    let mut world = World::new();
    let [finished, live] = ["tom", "ida"].map(|customer| world.write("inb_api", customer).thread_id);
    world.decide(|it| it.end_chat(&finished));
    world.wait(DAY);
    world.write("inb_api", "recent");
    let (company_id, before) = (id("cmp_aurora"), world.now - Millis(HOUR));
    assert_eq!(world.index().threads_idle_since(&company_id, before, 9), [finished.clone(), live.clone()]);
    assert_eq!(
        [finished, live].map(|thread_id| world.decide(|it| it.expire(&company_id, &thread_id, before))),
        [true, false]
    );
}

#[test]
fn a_hit_names_the_contact_of_its_message_and_the_newest_of_each_agent() {
    let (mut world, mut contact_ids) = (World::new(), Vec::new());
    let thread_id = world.write("inb_api", "ann").thread_id;
    for _ in 0..2 {
        let contact_id = world.serve(&thread_id).contact_id;
        world.decide(|it| it.complete(&anna(), &contact_id, 0, None)).unwrap();
        world.write("inb_api", "ann");
        contact_ids.push(contact_id);
    }
    let (index, waiting) = (world.index(), world.contact_of(&thread_id));
    let named = |number| {
        let own = index.contact_of_message(&thread_id, &index.message(&thread_id, number).unwrap());
        Vec::from_iter(index.contacts_by_agent(&thread_id, own).into_iter().map(|it| it.0))
    };
    assert_eq!(named(1), contact_ids[..1]);
    assert_eq!(named(index.thread(&thread_id).unwrap().last_number), [waiting, contact_ids[1].clone()]);
}

#[test]
fn a_message_names_the_contact_that_it_opens_or_joins() {
    let mut world = World::new();
    let thread_id = world.write("inb_api", "tom").thread_id;
    let first = world.serve(&thread_id).contact_id;
    world.reply(&first, 1).unwrap();
    world.decide(|it| it.complete(&anna(), &first, 0, None)).unwrap();
    let filed = world.incoming("", MessageKind::Automatic);
    world.deliver("inb_api", &signs("tom"), filed);
    world.write("inb_api", "tom");
    let added = world.threads.iter().filter(|it| matches!(it.fact, ThreadFact::MessageAdded { .. }));
    let named: Vec<_> = added.map(|it| it.meta.correlation_id.clone()).collect();
    assert_eq!(named, [Some(first.clone()), Some(first), None, Some(world.contact_of(&thread_id))]);
}
