//! The time in which agent-state or a desktop was away.

use expect_test::expect;

use crate::tests::*;

#[test]
fn the_deadlines_of_a_gap_fire_inside_the_outage_of_each_agent_that_is_signed_in() {
    check(
        &[wrapping_up(), vec![(11_000, sign_in("ben"))]].concat(),
        (41_000, Action::Resume),
        expect![[r#"
            Expired
            @11000 OutageBegan: agent_id: agt_anna, cause: Cluster, since: @11000
            @11000 OutageBegan: agent_id: agt_ben, cause: Cluster, since: @11000
            @15000 WrapUpEnded: agent_id: agt_anna, offer_id: ofr_c-anna, contact_id: ctc_c, finished_by_agent: false, wrap_up_code: ""
            @41000 OutageEnded: agent_id: agt_anna, cause: Cluster
            @41000 OutageEnded: agent_id: agt_ben, cause: Cluster
        "#]],
    );
}

#[test]
fn an_election_is_no_outage_and_a_long_time_without_a_leader_is_one() {
    for (at, fact_count) in [(5_200, 0), (5_201, 2)] {
        let mut world = World::after(&ready());
        world.term += 1;
        let reply = world.at(at, Action::Resume);
        assert_eq!(story(&world, &reply).matches("Outage").count(), fact_count, "at {at}");
    }
}

#[test]
fn the_lease_of_channels_outlasts_an_outage_by_the_time_that_it_had_left() {
    for term in [1, 2] {
        let mut world = World::after(&[(1_000, acquire("channels/0", "nod_c")), (2_000, Action::Expire)]);
        world.term = term;
        world.go(&[(502_000, Action::Resume)]);
        let holding = world.machine.state().leases["channels/0"].holding.clone();
        assert_eq!(holding.map(|it| it.expires_at), Some(Timestamp(801_000)), "in term {term}");
    }
}

#[test]
fn a_desktop_is_out_from_its_last_heartbeat_until_its_next() {
    let given = [(100, sign_in_for("anna", 5_000)), (3_000, keep_session("anna"))];
    for returns in [keep_session("anna"), sign_in_for("anna", 5_000)] {
        let mut world = World::after(&given);
        let reply = world.at(20_000, returns.clone());
        let said = story(&world, &reply);
        let facts: Vec<&str> = said.lines().skip(1).collect();
        assert_eq!(
            facts,
            [
                "@8000 OutageBegan: agent_id: agt_anna, cause: Desktop, since: @3000",
                "@8000 SessionLost: agent_id: agt_anna, session_id: ses_anna",
                "@20000 OutageEnded: agent_id: agt_anna, cause: Desktop",
            ]
        );
        let reply = world.at(21_000, returns);
        assert_eq!(story(&world, &reply).lines().count(), 1, "a later heartbeat records nothing");
    }
}

#[test]
fn below_its_feature_level_no_outage_is_recorded_and_older_voters_agree() {
    let after = |tick: Action| {
        let mut world = World::after(&[(100, sign_in_for("anna", 5_000))]);
        let feature_level = FEATURE_LEVEL_OUTAGES - 1;
        world.machine = Machine::from_state(State { feature_level, ..world.machine.state().clone() });
        world.go(&[(60_000, tick), (61_000, keep_session("anna"))]);
        assert!(world.machine.state().outbox.values().all(|it| !it.fact.name().starts_with("Outage")));
        world.machine.state_hash()
    };
    assert_eq!(after(Action::Resume), after(Action::Expire));
}
