//! Contacts on hold: the agent stays with the contact and does not talk.

use expect_test::expect;

use crate::tests::*;

#[test]
fn a_hold_is_a_fact_once_and_so_is_its_end() {
    check(
        &talking(),
        (5_000, hold("anna", "c", 6144, true)),
        expect![[r#"
            HoldKnown
            @5000 ReservationHeld: agent_id: agt_anna, offer_id: ofr_c-anna, contact_id: ctc_c, token: 6144, consulting: false
        "#]],
    );
    check(
        &on_hold(),
        (6_000, hold("anna", "c", 6144, true)),
        expect![[r#"
            HoldKnown
        "#]],
    );
    check(
        &on_hold(),
        (6_000, hold("anna", "c", 6144, false)),
        expect![[r#"
            HoldKnown
            @6000 ReservationRetrieved: agent_id: agt_anna, offer_id: ofr_c-anna, contact_id: ctc_c, token: 6144
        "#]],
    );
    check(
        &talking(),
        (6_000, hold("anna", "c", 6144, false)),
        expect![[r#"
            HoldKnown
        "#]],
    );
}

#[test]
fn who_may_put_a_contact_on_hold_and_when() {
    let lapsed = [talking(), vec![(301_000, Action::Expire)]].concat();
    let again = [talking(), vec![(4_000, acquire("media/nod_m", "nod_m"))]].concat();
    let by = |node_id: &str, media_epoch: u64| {
        let Action::HoldReservation { agent_id, offer_id, token, on_hold, .. } =
            hold("anna", "c", 6144, true)
        else {
            unreachable!()
        };
        let (node_id, media_epoch) = (node(node_id), Epoch(media_epoch));
        let consulting = false;
        Action::HoldReservation { agent_id, offer_id, token, on_hold, consulting, node_id, media_epoch }
    };
    for (why, given, when, code) in [
        ("the phone still rings", offered(), hold("anna", "c", 6144, true), "NOT_ACCEPTED"),
        ("it is over", wrapping_up(), hold("anna", "c", 6144, true), "NO_SUCH_RESERVATION"),
        ("the token is another's", talking(), hold("anna", "c", 6145, true), "NO_SUCH_RESERVATION"),
        ("nobody knows the agent", talking(), hold("nobody", "c", 6144, true), "NO_SUCH_RESERVATION"),
        ("the contact is on another node", talking(), by("nod_k", 3), "WRONG_NODE"),
        ("its node is not the owner of itself", lapsed, by("nod_m", 3), "STALE_EPOCH"),
        ("its node was started anew", again.clone(), by("nod_m", 3), "STALE_EPOCH"),
        ("nobody knows whether it lives", again, by("nod_m", 8), "UNCONFIRMED"),
    ] {
        let mut world = World::after(&given);
        let before = world.machine.state().agents.clone();
        assert_eq!(world.apply(when).map_err(|rejection| rejection.code()), Err(code), "{why}");
        assert_eq!(world.machine.state().agents, before, "{why}");
    }
}

/// An agent with a caller on hold is still handling the contact: what ends or follows a conversation does so on hold as well.
#[test]
fn a_contact_on_hold_is_a_conversation_in_every_other_respect() {
    check(
        &on_hold(),
        (6_000, release("anna", "c", 6144, ReleaseOutcome::Completed)),
        expect![[r#"
            Released { released: true }
            @6000 ReservationReleased: agent_id: agt_anna, offer_id: ofr_c-anna, contact_id: ctc_c, token: 6144, outcome: Completed
            @6000 WrapUpStarted: agent_id: agt_anna, offer_id: ofr_c-anna, contact_id: ctc_c, company_id: cmp_acme, queue_id: que_main, ends_at: Some(@11000), channel: Voice
        "#]],
    );
    check(
        &on_hold(),
        (6_000, request_wrap_up("anna")),
        expect![[r#"
            WrapUpRequested
        "#]],
    );
    check(
        &on_hold(),
        (6_000, force("anna", ForcedState::SignedOut)),
        expect![[r#"
            Forced
            @6000 AgentForced: agent_id: agt_anna, presence: SignedOut, author: "Ines Ortega", reason: "left without a word", not_ready_reason: "", duration_ms: 0ms
        "#]],
    );
    check(
        &on_hold(),
        (6_000, accept("anna", "c", 6144)),
        expect![[r#"
            Accepted
        "#]],
    );
}

#[test]
fn who_talks_in_one_contact_and_has_another_on_hold_talks() {
    let chat = |contact| Wish { channel: Channel::Chat, ..wish("ben", contact, "main", 20_000) };
    let mut world = World::after(&[
        (100, sign_in("ben")),
        (200, go_ready("ben")),
        (1_000, reserve(&[chat("a"), wish("ben", "b", "main", 20_000)])),
        (2_000, accept("ben", "a", 6144)),
        (3_000, accept("ben", "b", 6145)),
        (4_000, hold("ben", "b", 6145, true)),
    ]);
    let does = |world: &World| world.machine.state().agents[&agent("ben")].activity();
    assert_eq!(does(&world), Activity::Talking, "in the chat");
    world.apply(release("ben", "a", 6144, ReleaseOutcome::Failed)).unwrap();
    assert_eq!(does(&world), Activity::OnHold);
}
