//! Agents that stand by for a campaign.

use crate::tests::*;

/// Anna stands by until 200 000: index 6, token 6144.
fn standing_by() -> Vec<Step> {
    let (campaign_id, wishes) = ("cpg_a".parse().unwrap(), vec![wish("anna", "s", "main", 200_000)]);
    let stand_by = Action::ReserveStandBys { cell: Cell(0), routing_epoch: Epoch(2), campaign_id, wishes };
    [ready(), vec![(1_000, stand_by)]].concat()
}

fn connect(contact: &str) -> Action {
    Action::ConnectStandBy {
        agent_id: agent("anna"),
        offer_id: "ofr_s-anna".parse().unwrap(),
        token: 6144,
        contact_id: ContactId::from_name(contact).unwrap(),
        node_id: node("nod_m"),
        media_epoch: Epoch(3),
    }
}

#[test]
fn a_stand_by_ends_by_a_call_or_by_its_node_and_a_pause_or_a_sign_out_only_recalls_it() {
    use Activity::{NotReady, Ready, Reserved, SignedOut, Talking, WrapUp};
    use ReleaseOutcome::{CallerGone, Completed, Rescinded};
    let end = |outcome| release("anna", "s", 6144, outcome);
    let lease_ends =
        Action::ReleaseLease { resource: "media/nod_m".to_owned(), holder: node("nod_m"), epoch: Epoch(3) };
    let connected = "StandByEnded AgentReserved ReservationAccepted";
    for (before, (at, action), granted, facts, activity) in [
        (vec![], (2_000, connect("c")), true, connected, Talking),
        (vec![connect("c")], (2_000, connect("c")), true, "", Talking),
        (vec![connect("c")], (2_000, connect("d")), false, "", Talking),
        (vec![connect("c")], (2_000, end(Completed)), true, "ReservationReleased WrapUpStarted", WrapUp),
        (vec![], (2_000, accept("anna", "s", 6144)), false, "", Reserved),
        (vec![], (2_000, go_not_ready("anna", 0)), true, "StandByRecalled", Reserved),
        (vec![], (2_000, end(Rescinded)), true, "StandByRecalled", Reserved),
        (vec![end(Rescinded)], (2_000, go_not_ready("anna", 0)), true, "", Reserved),
        (vec![go_not_ready("anna", 0)], (2_000, connect("c")), true, connected, Talking),
        (
            vec![go_not_ready("anna", 0)],
            (2_000, end(CallerGone)),
            true,
            "StandByEnded AgentBecameNotReady",
            NotReady,
        ),
        (vec![], (2_000, sign_out("anna")), true, "StandByRecalled", Reserved),
        (
            vec![],
            (2_000, force("anna", ForcedState::SignedOut)),
            true,
            "AgentForced StandByRecalled",
            Reserved,
        ),
        (vec![sign_out("anna")], (2_000, connect("c")), true, connected, Talking),
        (vec![sign_out("anna")], (2_000, end(CallerGone)), true, "StandByEnded AgentSignedOut", SignedOut),
        (vec![], (2_000, lease_ends), true, "LeaseReleased ReservationInterrupted StandByEnded", Ready),
        (vec![], (200_000, Action::Expire), true, "StandByEnded", Ready),
    ] {
        let mut world = World::after(&standing_by());
        world.go(&before.into_iter().map(|it| (1_500, it)).collect::<Vec<_>>());
        let reply = world.at(at, action.clone());
        let written = world.machine.state().outbox.iter().filter(|(key, _)| key.index == world.index);
        let written = written.map(|(_, it)| it.fact.name()).collect::<Vec<_>>().join(" ");
        assert_eq!(
            (reply.is_ok(), written.as_str(), world.does("anna")),
            (granted, facts, activity),
            "{action:?}"
        );
        assert_eq!(world.machine.state().agents[&agent("anna")].missed_count, 0);
    }
}

#[test]
fn a_reservation_without_a_stand_by_hashes_as_in_earlier_releases() {
    let world = World::after(&talking());
    let text = trunkline_model::kernel::canonical_v1(
        world.machine.state().agents[&agent("anna")].held().next().unwrap(),
    );
    let fields = "token: 6144, cell: Cell(0), routing_epoch: Epoch(2), stage: Connected, unconfirmed_until: None, taken_over_by: None, \
        wrap_up_requested: false, traceparent: \"\", draft: WrapUpDraft(\"\", 0 bytes) }";
    assert!(text.starts_with("Reservation { wish: Wish {") && text.ends_with(fields), "{text}");
}
