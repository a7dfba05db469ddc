//! The life of a contact: offers, transfers, timers, bots and takeovers.

use trunkline_model::facts::{About, FlowOutReason, ReleaseOutcome};
use trunkline_model::vocabulary::{ContactEndCause, Destination, Owner, Party};

use super::*;
use crate::{Phase, TransferTarget};

/// A web chat that Anna serves.
fn active() -> (World, ThreadId, Reservation) {
    let mut world = World::new();
    let thread_id = world.write("inb_site", "tom").thread_id;
    world.decide(|it| it.visitor_online(&thread_id, true));
    let reservation = world.serve(&thread_id);
    world.new_facts();
    (world, thread_id, reservation)
}

fn ticket(world: &mut World, queue_id: &str, reference: &str) -> Result<(ContactId, bool), Rejection> {
    let about = About {
        reference: reference.to_owned(),
        link: "https://tickets.example/1".to_owned(),
        ..About::default()
    };
    let contact_id = id(&format!("ctc_{}", world.name()));
    world.decide(|it| it.open_contact(contact_id, &id("cmp_aurora"), &id(queue_id), about))
}

#[test]
fn a_chat_is_queued_offered_answered_and_completed_and_the_next_message_opens_the_next_contact() {
    let mut world = World::new();
    let thread_id = world.write("inb_site", "tom").thread_id;
    assert_eq!(world.new_facts(), "Arrived Described ThreadAssigned QueueRequested MessageAdded");
    let reservation = world.serve(&thread_id);
    let contact_id = reservation.contact_id.clone();
    assert_eq!(world.new_facts(), "OfferAlerting LegAnswered Connected");
    assert_eq!(world.reply(&contact_id, 1), Ok(2));
    assert!(matches!(world.last_fact(), ContactFact::ContactMessageAdded { first_reply: true, .. }));
    world.decide(|it| it.complete(&anna(), &contact_id, 2, None)).unwrap();
    assert_eq!(world.new_facts(), "MessageAdded Disconnected Ended");
    assert_eq!(world.effects, [Effect::Release(reservation, ReleaseOutcome::Completed)]);
    assert_eq!((world.index().desk(&anna()).len(), world.state.live_count()), (0, 0));

    assert_eq!(world.write("inb_site", "tom").thread_id, thread_id);
    let next = world.serve(&thread_id).contact_id;
    assert_ne!(next, contact_id);
    world.reply(&next, 3).unwrap();
    assert!(matches!(world.last_fact(), ContactFact::ContactMessageAdded { first_reply: false, .. }));
}

#[test]
fn a_reply_or_a_completion_that_missed_a_message_is_refused() {
    let (mut world, _, Reservation { contact_id, .. }) = active();
    world.write("inb_site", "tom");
    assert_eq!(world.reply(&contact_id, 1), Err(Rejection::NewerMessage { number: 2 }));
    assert_eq!(
        world.decide(|it| it.complete(&anna(), &contact_id, 1, None)),
        Err(Rejection::NewerMessage { number: 2 })
    );
    assert_eq!(world.reply(&contact_id, 2), Ok(3));
    assert_eq!(world.reply(&contact_id, 2), Ok(4), "the agent's own reply makes nothing stale");
}

#[test]
fn an_offer_that_is_declined_expires_or_was_cancelled_first_leaves_the_contact_waiting() {
    let mut world = World::new();
    let thread_id = world.write("inb_api", "tom").thread_id;
    let contact_id = world.contact_of(&thread_id);
    world.new_facts();
    let declined = world.offer(&contact_id, &anna());
    world.decide(|it| it.decline(&anna(), &contact_id)).unwrap();
    let missed = world.offer(&contact_id, &anna());
    world.wait(15_000);
    assert_eq!(world.new_facts(), "OfferAlerting OfferDeclined OfferAlerting OfferUnanswered");
    let released = [(declined, ReleaseOutcome::Declined), (missed.clone(), ReleaseOutcome::Unanswered)];
    assert_eq!(world.effects, released.map(|(reservation, outcome)| Effect::Release(reservation, outcome)));
    assert_eq!(world.decide(|it| it.take(&anna(), &contact_id)), Err(Rejection::NotTheirs));

    let overtaken = Reservation { offer_id: id("ofr_late"), ..missed };
    world.decide(|it| it.cancel_offer(&contact_id, &overtaken.offer_id));
    let offer = Offer { reservation: overtaken, visit: 1, expires_at: world.now + Millis(15_000) };
    world.decide(|it| it.offer(offer)).unwrap();
    assert_eq!((world.new_facts(), world.index().desk(&anna()).len()), (String::new(), 0));
}

#[test]
fn an_offer_whose_reservation_was_released_leaves_the_desk_or_never_reaches_it() {
    let mut world = World::new();
    let thread_id = world.write("inb_api", "tom").thread_id;
    let contact_id = world.contact_of(&thread_id);
    world.new_facts();
    let shown = world.offer(&contact_id, &anna());
    let late = Reservation { offer_id: id("ofr_late"), ..shown.clone() };
    let now = world.now;
    for it in [&shown, &late] {
        world.decide(|desk| desk.reservation_lost(&contact_id, &it.offer_id, ReleaseOutcome::MediaLost, now));
    }
    let offer = Offer { reservation: late, visit: 1, expires_at: now + Millis(15_000) };
    world.decide(|it| it.offer(offer)).unwrap();
    assert_eq!(world.new_facts(), "OfferAlerting OfferWithdrawn");
    let next = world.offer(&contact_id, &anna());
    assert_eq!(world.decide(|it| it.take(&anna(), &contact_id)), Ok(Some(next)));
}

#[test]
fn of_two_agents_that_accept_at_once_one_gets_the_contact() {
    let mut world = World::new();
    let thread_id = world.write("inb_api", "tom").thread_id;
    let (contact_id, ben) = (world.contact_of(&thread_id), id("agt_ben"));
    let (first, second) = (world.offer(&contact_id, &anna()), world.offer(&contact_id, &ben));
    for agent_id in [anna(), ben.clone()] {
        world.decide(|it| it.take(&agent_id, &contact_id)).unwrap();
    }
    assert_eq!(world.decide(|it| it.acceptance_decided(&second, true)), Ok(()));
    assert_eq!(world.decide(|it| it.acceptance_decided(&first, false)), Err(Rejection::TooLate));
    assert_eq!([anna(), ben].map(|agent_id| world.index().desk(&agent_id).len()), [0, 1]);
}

#[test]
fn a_contact_is_not_transferred_to_an_uncertified_colleague() {
    use trunkline_model::facts::{Company, DirectoryFact};
    let (mut world, _, Reservation { contact_id, .. }) = active();
    let exam = Some(Box::new(trunkline_model::samples::exam("aurora")));
    let company =
        DirectoryFact::CompanyDefined(Company { exam, ..trunkline_model::samples::company("aurora") });
    trunkline_model::kernel::Decider::evolve(&mut world.directory, &company);
    let ben = TransferTarget::Agent(id("agt_ben"));
    assert_eq!(
        world.decide(|it| it.transfer(&anna(), &contact_id, ben, "", None)),
        Err(Rejection::NotCertified)
    );
}

#[test]
fn a_contact_is_not_transferred_to_a_colleague_with_overdue_news() {
    let (mut world, _, Reservation { contact_id, .. }) = active();
    let hold =
        world.directory.change_news_holds(world.now, id("cmp_aurora"), [id("agt_ben")].into(), [].into());
    trunkline_model::kernel::Decider::evolve(&mut world.directory, &hold.unwrap());
    let ben = TransferTarget::Agent(id("agt_ben"));
    assert_eq!(
        world.decide(|it| it.transfer(&anna(), &contact_id, ben, "", None)),
        Err(Rejection::UnreadNews)
    );
}

#[test]
fn without_the_companys_skills_an_agent_gets_no_transfer_and_reads_only_the_present_contact() {
    use trunkline_model::facts::{DirectoryFact, Queue};
    let (mut world, _, Reservation { contact_id, .. }) = active();
    let required_skills = vec![trunkline_model::vocabulary::Clause::has(id("skl_new"))];
    for queue in world.directory.queues(world.now).cloned().collect::<Vec<_>>() {
        let queue = DirectoryFact::QueueDefined(Queue { required_skills: required_skills.clone(), ..queue });
        trunkline_model::kernel::Decider::evolve(&mut world.directory, &queue);
    }
    let ben = TransferTarget::Agent(id("agt_ben"));
    assert_eq!(
        world.decide(|it| it.transfer(&anna(), &contact_id, ben, "", None)),
        Err(Rejection::NotSkilled)
    );
    let read = |world: &World| {
        world.index().readable_thread((&world.directory, world.now), &anna(), &contact_id).map(drop)
    };
    assert_eq!(read(&world), Ok(()));
    world.decide(|it| it.close(&id("cmp_aurora"), &contact_id)).unwrap();
    assert_eq!(read(&world), Err(Rejection::UnknownThread));
}

#[test]
fn a_transferred_contact_keeps_its_wait_and_only_goes_where_its_channel_is_served() {
    let (mut world, thread_id, Reservation { contact_id, .. }) = active();
    let enqueued_at = world.now;
    world.wait(MINUTE);
    let mut transfer = |target| {
        let note = world.message("");
        world.decide(|it| it.transfer(&anna(), &contact_id, target, "see the bill", Some(note)))
    };
    let voice = Rejection::OtherChannel { queue_id: id("que_calls"), channel: Channel::Voice };
    assert_eq!(transfer(TransferTarget::Queue(id("que_calls"))), Err(voice));
    assert_eq!(transfer(TransferTarget::Agent(id("agt_vera"))), Err(Rejection::UnknownAgent));
    assert_eq!(transfer(TransferTarget::Agent(anna())), Err(Rejection::SameAgent));
    assert_eq!(transfer(TransferTarget::Agent(id("agt_ben"))), Ok(()));
    assert_eq!(world.new_facts(), "Disconnected Transferred QueueRequested");
    let visit = world.index().live(&contact_id).unwrap().visit.unwrap();
    assert_eq!(
        (visit.number, visit.enqueued_at, visit.owner.unwrap().agent_id),
        (2, enqueued_at, id("agt_ben"))
    );
    assert_eq!(world.index().message(&thread_id, 2).unwrap().kind, MessageKind::Note);
    assert_eq!(world.index().thread(&thread_id).unwrap().last_number, 2, "a refused transfer leaves no note");
    assert_eq!(world.reply(&contact_id, 2), Err(Rejection::NotTheirs));
}

#[test]
fn a_silent_agent_returns_the_chat_and_a_silent_customer_frees_the_agent() {
    let (mut world, thread_id, _) = active();
    world.wait(3 * MINUTE - 1);
    assert_eq!(world.new_facts(), "");
    world.wait(1);
    assert_eq!(world.new_facts(), "Disconnected QueueRequested");

    let contact_id = world.serve(&thread_id).contact_id;
    world.reply(&contact_id, 1).unwrap();
    world.new_facts();
    world.wait(10 * MINUTE - 1);
    assert_eq!(world.new_facts(), "");
    world.wait(1);
    assert!(matches!(
        world.last_fact(),
        ContactFact::ContactEnded { cause: ContactEndCause::Completed, by: Party::System, .. }
    ));
}

#[test]
fn a_waiting_visitor_abandons_two_minutes_after_closing_the_chat_and_keeps_the_thread() {
    let mut world = World::new();
    let thread_id = world.write("inb_site", "tom").thread_id;
    world.decide(|it| it.visitor_online(&thread_id, true));
    world.wait(HOUR);
    world.decide(|it| it.visitor_online(&thread_id, false));
    world.new_facts();
    world.wait(2 * MINUTE - 1);
    assert_eq!(world.new_facts(), "");
    world.wait(1);
    assert_eq!(world.new_facts(), "Abandoned Ended");
    assert_eq!(world.write("inb_site", "tom").thread_id, thread_id);
}

#[test]
fn a_dead_bot_loses_its_customer_to_the_queue_after_15_seconds() {
    let mut world = World::new();
    let thread_id = world.write("inb_bot", "tom").thread_id;
    assert_eq!(world.index().bot_pending(&id("inb_bot")), [(thread_id.clone(), 1)]);
    let bot_reply = |world: &mut World| {
        let message = world.message("");
        world.decide(|it| it.bot_reply(&thread_id, message)).map(|added| added.number)
    };
    assert_eq!(bot_reply(&mut world), Ok(2));
    world.wait(MINUTE);
    world.write("inb_bot", "tom");
    world.new_facts();
    world.wait(14_999);
    assert_eq!(world.new_facts(), "");
    world.wait(1);
    assert!(
        matches!(world.last_fact(), ContactFact::ContactQueueRequested { enqueued_at, .. } if *enqueued_at == world.now)
    );
    assert_eq!(bot_reply(&mut world), Err(Rejection::NotWithBot));
    assert_eq!(world.index().bot_pending(&id("inb_bot")), []);
}

#[test]
fn a_contact_without_a_thread_is_opened_once_for_its_reference_while_it_lives() {
    let mut world = World::new();
    let (contact_id, _) = ticket(&mut world, "que_billing", "T-1").unwrap();
    assert_eq!(ticket(&mut world, "que_billing", "T-1"), Ok((contact_id.clone(), true)));
    assert!(matches!(ticket(&mut world, "que_calls", "T-2"), Err(Rejection::OtherChannel { .. })));
    assert_eq!(ticket(&mut world, "que_none", "T-2"), Err(Rejection::UnknownQueue(id("que_none"))));
    assert_eq!(world.decide(|it| it.close(&id("cmp_other"), &contact_id)), Err(Rejection::UnknownContact));
    world.new_facts();
    world.wait(5 * MINUTE);
    assert_eq!(world.new_facts(), "FlowedOut Ended", "the queue's longest wait");
    assert!(!ticket(&mut world, "que_billing", "T-1").unwrap().1);
    assert_eq!([(); 2].map(|()| ticket(&mut world, "que_chat", "").unwrap().1), [false; 2]);
}

#[test]
fn routing_moves_a_contact_only_in_the_visit_that_it_names() {
    let mut world = World::new();
    let (contact_id, _) = ticket(&mut world, "que_chat", "").unwrap();
    world.new_facts();
    let to = Destination::Queue(id("que_billing"));
    for expected in ["FlowedOut QueueRequested", ""] {
        world.decide(|it| it.turn_away(&contact_id, 1, FlowOutReason::Overflowed, &to));
        assert_eq!(world.new_facts(), expected);
    }
    world.decide(|it| it.admit_routing(Epoch(9))).unwrap();
    assert_eq!(world.decide(|it| it.admit_routing(Epoch(8))), Err(Rejection::StaleEpoch(Epoch(9))));
}

#[test]
fn after_a_takeover_agents_keep_their_contacts_and_waiting_ones_keep_their_visit() {
    let (mut world, _, held) = active();
    let waiting = world.write("inb_api", "ida").thread_id;
    let waiting = world.contact_of(&waiting);
    let offered = world.offer(&waiting, &id("agt_ben"));
    world.new_facts();
    let lost_at = world.now;
    world.take_over(3_000);
    assert_eq!(world.new_facts(), "OfferFailed");
    assert_eq!(
        world.effects,
        [Effect::Confirm(held.clone(), lost_at), Effect::Release(offered, ReleaseOutcome::MediaLost)]
    );
    assert_eq!(world.index().live(&waiting).unwrap().visit.unwrap().number, 1);
    assert_eq!(world.reply(&held.contact_id, 1), Ok(2));
}

#[test]
fn a_conversation_is_interrupted_from_the_loss_of_its_owner_until_its_reservation_is_confirmed() {
    for confirmed in [true, false] {
        let (mut world, _, held) = active();
        world.wait(MINUTE);
        world.new_facts();
        let (lost_at, contact_id) = (world.now, held.contact_id.clone());
        world.take_over(30_000);
        world.decide(|it| it.interrupt_conversation(&contact_id, lost_at));
        assert!(
            matches!(world.last_fact(), ContactFact::ConversationInterrupted { since, .. } if *since == lost_at)
        );
        if !confirmed {
            world.decide(|it| {
                it.reservation_lost(&contact_id, &held.offer_id, ReleaseOutcome::MediaLost, lost_at)
            });
        }
        world.decide(|it| it.resume_conversation(&held));
        let last = |name: &str| {
            world.contacts.iter().flatten().rfind(|it| it.fact.name() == name).map(|it| it.meta.occurred_at)
        };
        let expected = if confirmed { (Some(world.now), None) } else { (None, Some(lost_at)) };
        assert_eq!((last("ConversationResumed"), last("ContactDisconnected")), expected);
    }
}

#[test]
fn after_a_long_outage_the_talk_ends_where_the_owner_did_and_the_same_agent_is_asked_first() {
    let (mut world, _, Reservation { offer_id, agent_id, contact_id, token }) = active();
    world.wait(MINUTE);
    let outcome = ReleaseOutcome::MediaLost;
    world.agent_fact(AgentFact::ReservationReleased {
        agent_id,
        offer_id,
        contact_id: contact_id.clone(),
        token,
        outcome,
    });
    world.take_over(HOUR);
    let talked = world.contacts.iter().flatten().find_map(|it| match it.fact {
        ContactFact::ContactDisconnected { talked_ms, .. } => Some(talked_ms),
        _ => None,
    });
    assert_eq!(talked, Some(Millis(MINUTE)));
    let contact = world.index().live(&contact_id).unwrap();
    assert_eq!(contact.phase, Phase::Waiting { since: world.now });
    assert_eq!(
        contact.visit.unwrap().owner,
        Some(Owner { agent_id: anna(), until: world.now + Millis(10 * MINUTE) })
    );
}
