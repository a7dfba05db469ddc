//! Notices and opt-outs after a recovery.

use trunkline_model::facts::DeliveryStatus::{self, Failed, Queued, Unconfirmed};

use super::*;
use crate::OptOut;

/// Queues a notice whose dedup digest is `name`.
fn notice(world: &mut World, name: &str) -> ThreadId {
    let (inbox, signs) = (world.inbox("inb_mail"), signs(name));
    let message = NewMessage { dedup_digest: name.to_owned(), ..world.message("") };
    let thread_id = world.decide(|it| it.open_thread(&inbox, &signs, id(&format!("thr_{name}"))));
    world.decide(|it| it.notice(&thread_id, message)).unwrap();
    thread_id
}

fn status(world: &World, thread_id: &ThreadId) -> DeliveryStatus {
    world.index().message(thread_id, 1).unwrap().status.unwrap()
}

#[test]
fn queued_notices_are_held_once_and_leave_when_released_unless_their_customer_opted_out() {
    let mut world = World::new();
    let threads = ["a", "b", "c"].map(|name| notice(&mut world, name));
    // Its receipt is no notice.
    world.write("inb_mail", "writer");
    let (added_at, inbox_id) = (world.now, world.inbox("inb_mail").inbox_id);
    world.wait(1_000);
    let recovered_at = world.now;
    let queued = world.index().notices_queued_before(recovered_at);
    assert_eq!(queued, threads.clone().map(|it| (it, 1)));
    queued.iter().for_each(|(thread_id, number)| world.decide(|it| it.hold_notice(thread_id, *number)));
    assert_eq!(
        (world.index().outgoing_count(|_| true), world.index().oldest_held_at(&inbox_id)),
        (1, Some(added_at))
    );

    let opt_out = |customer: &str| OptOut {
        company_id: id("cmp_aurora"),
        inbox_id: inbox_id.clone(),
        customer_id: id(customer),
        recorded_at: added_at,
    };
    world.decide(|it| it.restore_opt_out(opt_out("cus_b")));
    ["a", "b"].into_iter().for_each(|name| world.decide(|it| it.release_notice(name)));
    assert_eq!(threads.each_ref().map(|it| status(&world, it)), [Queued, Failed, Unconfirmed]);
    world.decide(|it| it.release_notice("c"));
    assert!(world.index().notices_queued_before(recovered_at).is_empty());
    assert_eq!(world.index().oldest_held_at(&inbox_id), None);
    world.decide(|it| it.restore_opt_out(opt_out("cus_c")));
    assert_eq!(status(&world, &threads[2]), Failed);
}

#[test]
fn a_stop_is_noted_for_the_journal_and_a_later_start_in_the_log_wins_over_it() {
    let mut world = World::new();
    for opted_out in [true, false] {
        let incoming = Incoming { opt_out: Some(opted_out), ..world.incoming("", MessageKind::Customer) };
        world.deliver("inb_api", &signs("a"), incoming);
        world.wait(1_000);
    }
    let [(key, stop)] = <[_; 1]>::try_from(world.index().unjournaled(9)).unwrap();
    assert!(!world.index().lacks_opt_out(&stop));
    assert!(world.index().lacks_opt_out(&OptOut { recorded_at: world.now, ..stop }));
    world.decide(|it| it.mark_journaled(&[key]));
    assert!(world.index().unjournaled(9).is_empty());
}
