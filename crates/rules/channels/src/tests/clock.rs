//! A customer's wait counts from the provider's receipt of the message.

use super::*;
use crate::FolderClock;

/// How long before now each fact of the last record occurred.
fn ages(world: &World) -> Vec<i64> {
    world.contacts.last().unwrap().iter().map(|it| world.now.since(it.meta.occurred_at).0).collect()
}

#[test]
fn a_contact_arrives_when_its_message_was_received_but_not_in_the_future_or_beyond_30_days() {
    for (age_ms, counted_ms) in [(5 * HOUR, 5 * HOUR), (30 * DAY, 30 * DAY), (30 * DAY + 1, 0), (-HOUR, 0)] {
        let mut world = World::new();
        let thread_id = world.write_late("inb_mail", "tom", age_ms);
        assert_eq!(world.new_facts(), "Arrived Described ThreadAssigned QueueRequested MessageAdded");
        assert_eq!(ages(&world), [counted_ms; 5]);
        assert!(world.contacts.iter().flatten().all(|it| it.meta.recorded_at == world.now));
        let visit = world.index().live_of(&thread_id).unwrap().visit.unwrap();
        assert_eq!(visit.enqueued_at, world.now - Millis(counted_ms));
    }
}

#[test]
fn the_wait_includes_the_time_in_the_mailbox_and_the_agents_time_does_not() {
    let mut world = World::new();
    let thread_id = world.write_late("inb_mail", "tom", 5 * HOUR);
    let contact_id = world.serve(&thread_id).contact_id;
    let ContactFact::ContactConnected { waited_ms, .. } = world.last_fact() else { panic!("not connected") };
    assert_eq!(*waited_ms, Millis(5 * HOUR));
    world.wait(MINUTE);
    world.reply(&contact_id, 1).unwrap();
    world.decide(|it| it.complete(&anna(), &contact_id, 0, None)).unwrap();
    let disconnected = &world.contacts.last().unwrap()[0].fact;
    assert!(matches!(disconnected, ContactFact::ContactDisconnected { talked_ms: Millis(MINUTE), .. }));
}

#[test]
fn a_follow_up_in_a_live_contact_has_its_own_time() {
    let mut world = World::new();
    let thread_id = world.write("inb_api", "tom").thread_id;
    world.wait(HOUR);
    let contact_id = world.serve(&thread_id).contact_id;
    world.reply(&contact_id, 1).unwrap();
    world.write_late("inb_api", "tom", 10 * MINUTE);
    assert_eq!(ages(&world), [10 * MINUTE]);
    world.reply(&contact_id, 3).unwrap();
    assert_eq!(ages(&world), [0]);
}

#[test]
fn a_queues_longest_wait_counts_from_the_intake_also_after_a_takeover() {
    let mut world = World::new();
    world.write_late("inb_billing", "tom", 5 * HOUR);
    world.new_facts();
    world.take_over(MINUTE);
    world.wait(4 * MINUTE - 1);
    assert_eq!(world.new_facts(), "");
    world.wait(1);
    assert_eq!(world.new_facts(), "FlowedOut Ended");
}

#[test]
fn a_contact_that_the_next_owner_opens_keeps_the_time_of_its_message() {
    let mut world = World::new();
    world.write_late("inb_mail", "tom", 5 * HOUR);
    world.contacts.clear();
    world.take_over(HOUR);
    assert_eq!(ages(&world), [6 * HOUR; 5]);
}

#[test]
fn a_backlog_keeps_its_times_and_old_mail_that_is_moved_in_waits_from_now() {
    let (day, now) = (|number: i64| Timestamp(number * DAY), Timestamp(110 * DAY));
    let mut clock = FolderClock { read_until: day(100) };
    for (received_at, expected) in [
        (Some(day(90)), now),
        (Some(day(101)), day(101)),
        (Some(day(105)), day(105)),
        // From the junk folder, within a day and after it.
        (Some(day(104)), day(104)),
        (Some(day(104) - Millis(1)), now),
        // A wrong or missing date says nothing about the mail behind it.
        (Some(day(300)), now),
        (None, now),
        (Some(day(106)), day(106)),
    ] {
        assert_eq!(clock.next_mail(received_at, now), expected, "{received_at:?}");
    }
    clock.caught_up(now);
    assert_eq!(clock.next_mail(Some(day(107)), now), now);
}
