//! The reservations of a lost media node end in one of three ways, whichever happens first: another node takes them
//! over, the node returns, or the grace period ends.

use expect_test::expect;

use crate::tests::*;

/// Anna talks, and the node that carries her contact gives its lease back at 3 000: index 10. The epochs of two others are 8
/// and 9.
fn lost() -> Vec<Step> {
    let (resource, holder) = ("media/nod_m".to_owned(), node("nod_m"));
    let gone = vec![
        (2_100, acquire("media/nod_k", "nod_k")),
        (2_200, acquire("media/nod_l", "nod_l")),
        (3_000, Action::ReleaseLease { resource, holder, epoch: Epoch(3) }),
    ];
    [talking(), gone].concat()
}

fn take_over(from: &str, by: &str, media_epoch: u64) -> Action {
    Action::TakeOverReservation {
        agent_id: agent("anna"),
        offer_id: "ofr_c-anna".parse().unwrap(),
        token: 6144,
        from_node_id: node(from),
        node_id: node(by),
        media_epoch: Epoch(media_epoch),
    }
}

fn completed(by: &str, epoch: u64) -> Action {
    Action::ReleaseReservation {
        wrap_up_skipped: false,
        agent_id: agent("anna"),
        offer_id: "ofr_c-anna".parse().unwrap(),
        token: 6144,
        outcome: ReleaseOutcome::Completed,
        node_id: node(by),
        epoch: Epoch(epoch),
    }
}

#[test]
fn what_is_taken_over_goes_on_and_the_grace_of_the_lost_node_ends_nothing() {
    check(
        &lost(),
        (5_000, take_over("nod_m", "nod_k", 8)),
        expect![[r#"
            TakenOver
            @5000 ReservationTakenOver: agent_id: agt_anna, offer_id: ofr_c-anna, contact_id: ctc_c, token: 6144, node_id: nod_k
        "#]],
    );
    let taken = [lost(), vec![(5_000, take_over("nod_m", "nod_k", 8))]].concat();
    check(
        &taken,
        (60_000, Action::Expire),
        expect![[r#"
            Expired
        "#]],
    );
    check(
        &taken,
        (60_000, completed("nod_k", 8)),
        expect![[r#"
            Released { released: true }
            @60000 ReservationReleased: agent_id: agt_anna, offer_id: ofr_c-anna, contact_id: ctc_c, token: 6144, outcome: Completed
            @60000 WrapUpStarted: agent_id: agt_anna, offer_id: ofr_c-anna, contact_id: ctc_c, company_id: cmp_acme, queue_id: que_main, ends_at: Some(@65000), channel: Voice
        "#]],
    );
}

#[test]
fn an_unconfirmed_reservation_is_resolved_once_whoever_comes_first() {
    use Activity::{Talking, WrapUp};
    let taken = (5_000, take_over("nod_m", "nod_k", 8));
    let back = (4_000, acquire("media/nod_m", "nod_m"));
    let gone = |name: &str, epoch| {
        let (resource, holder) = (format!("media/{name}"), node(name));
        Action::ReleaseLease { resource, holder, epoch: Epoch(epoch) }
    };
    let over = Ok(CommandResult::TakenOver);
    let none = Err("NO_SUCH_RESERVATION");
    // (description, steps after the loss, command, expected reply, Anna's activity)
    type Case = (&'static str, Vec<Step>, Step, Result<CommandResult, &'static str>, Activity);
    let cases: [Case; 14] = [
        ("just in time", vec![], (12_999, take_over("nod_m", "nod_k", 8)), over.clone(), Talking),
        ("the grace ends first", vec![], (13_000, take_over("nod_m", "nod_k", 8)), none.clone(), WrapUp),
        ("asked again", vec![taken.clone()], (5_001, take_over("nod_m", "nod_k", 8)), over.clone(), Talking),
        (
            "another was first",
            vec![taken.clone()],
            (5_001, take_over("nod_m", "nod_l", 9)),
            Err("WRONG_NODE"),
            Talking,
        ),
        (
            "its node is back and says how it ended",
            vec![back.clone(), (4_500, completed("nod_m", 11))],
            (5_000, take_over("nod_m", "nod_k", 8)),
            none.clone(),
            WrapUp,
        ),
        (
            "its node is back too late to say how it ended",
            vec![back.clone(), taken.clone()],
            (5_500, completed("nod_m", 11)),
            Err("WRONG_NODE"),
            Talking,
        ),
        (
            "its node is back and has it still",
            vec![back.clone()],
            (4_500, take_over("nod_m", "nod_m", 11)),
            over.clone(),
            Talking,
        ),
        (
            "its node had it still",
            vec![back.clone(), (4_500, take_over("nod_m", "nod_m", 11))],
            (5_000, take_over("nod_m", "nod_k", 8)),
            Err("CONFIRMED"),
            Talking,
        ),
        (
            "who took it over is lost as well, and a third has it",
            vec![taken.clone(), (6_000, gone("nod_k", 8))],
            (15_999, take_over("nod_k", "nod_l", 9)),
            over,
            Talking,
        ),
        (
            "who took it over is lost as well, and nobody has it",
            vec![taken.clone(), (6_000, gone("nod_k", 8))],
            (16_000, take_over("nod_k", "nod_l", 9)),
            none,
            WrapUp,
        ),
        (
            "the first loss is no word on the second",
            vec![taken.clone(), (6_000, gone("nod_k", 8))],
            (7_000, take_over("nod_m", "nod_l", 9)),
            Err("WRONG_NODE"),
            Talking,
        ),
        (
            "who asks lost its own lease",
            vec![(4_000, gone("nod_k", 8))],
            (5_000, take_over("nod_m", "nod_k", 8)),
            Err("STALE_EPOCH"),
            Talking,
        ),
        (
            "the node that is lost asks",
            vec![],
            (5_000, take_over("nod_m", "nod_m", 3)),
            Err("STALE_EPOCH"),
            Talking,
        ),
        (
            "the contact goes on where it is",
            vec![taken],
            (5_500, hold("anna", "c", 6144, true)),
            Err("WRONG_NODE"),
            Talking,
        ),
    ];
    for (why, steps, (now, asked), answer, does) in cases {
        let mut world = World::after(&[lost(), steps].concat());
        let said = world.at(now, asked).map_err(|rejection| rejection.code());
        assert_eq!((said, world.does("anna")), (answer, does), "{why}");
    }
}

#[test]
fn nobody_takes_over_what_nobody_lost() {
    check(
        &[talking(), vec![(2_100, acquire("media/nod_k", "nod_k"))]].concat(),
        (5_000, take_over("nod_m", "nod_k", 8)),
        expect![[r#"
            rejected: reservation is not unconfirmed: its media node has its lease
        "#]],
    );
}

/// The phone may ring on, but not for longer than the offer lasts.
#[test]
fn an_offer_that_is_taken_over_keeps_its_deadline() {
    let ringing = [
        offered(),
        vec![
            (2_000, acquire("media/nod_k", "nod_k")),
            (15_000, acquire("media/nod_m", "nod_m")),
            (16_000, take_over("nod_m", "nod_k", 7)),
        ],
    ];
    check(
        &ringing.concat(),
        (30_000, Action::Expire),
        expect![[r#"
            Expired
            @20000 ReservationReleased: agent_id: agt_anna, offer_id: ofr_c-anna, contact_id: ctc_c, token: 6144, outcome: Expired
        "#]],
    );
}
