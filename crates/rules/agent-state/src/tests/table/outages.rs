//! The time in which agent-state or a desktop was away.

use expect_test::expect;

use crate::tests::*;

const RESTART: Action = Action::Resume { paused: Millis::ZERO, restarted: None, started: true };

#[test]
fn the_deadlines_of_a_gap_fire_inside_the_outage_of_each_agent_that_is_signed_in() {
    check(
        &[wrapping_up(), vec![(11_000, sign_in("ben"))]].concat(),
        (41_000, RESTART),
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
        let reply = world.at(at, RESTART);
        assert_eq!(story(&world, &reply).matches("Outage").count(), fact_count, "at {at}");
    }
}

#[test]
fn a_command_may_visit_every_agent_after_an_election_a_gap_or_a_deadline() {
    let mut world = World::after(&[(100, sign_in_for("anna", 5_000)), (200, sign_in("ben"))]);
    let (term, fact_count) = (world.term, world.machine.state().outbox.len());
    for (term, at, action, expected) in [
        (term, 5_099, go_ready("ben"), 0),
        (term, 5_100, go_ready("ben"), 3),
        (term + 1, 300, go_ready("ben"), 3),
        (term, 300, RESTART, 3),
        (term, 300, Action::AdvancePublished { through: 2, term }, fact_count),
    ] {
        world.now = at;
        let command = world.command("next", action);
        assert_eq!(world.machine.may_visit(term, &command), expected, "{command:?}");
    }
}

#[test]
fn the_lease_of_channels_outlasts_an_outage_by_the_time_that_it_had_left() {
    for term in [1, 2] {
        let mut world = World::after(&[(1_000, acquire("channels/0", "nod_c")), (2_000, Action::Expire)]);
        world.term = term;
        world.go(&[(502_000, RESTART)]);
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
    assert_eq!(after(RESTART), after(Action::Expire));
}

/// Anna has a desk until 5 100 and an offer until 20 000, `billing/0` lasts until 4 000, and the last command was at 1 000.
fn before_a_pause() -> World {
    let (resource, ttl) = ("billing/0".to_owned(), Millis(3_000));
    World::after(&[
        (100, sign_in_for("anna", 5_000)),
        (200, go_ready("anna")),
        (1_000, reserve(&[wish("anna", "c", "main", 20_000)])),
        (1_000, Action::AcquireLease { resource, holder: node("nod_b"), ttl, address: String::new() }),
    ])
}

/// The deadlines of the lease, the desk and the offer.
fn deadlines(world: &World) -> [Option<i64>; 3] {
    let (state, anna) = (world.machine.state(), &world.machine.state().agents[&agent("anna")]);
    let lease = state.leases["billing/0"].holding.as_ref().map(|it| it.expires_at);
    let desk = anna.session.as_ref().filter(|it| !it.lost()).and_then(|it| it.deadline());
    [lease, desk, anna.held().next().and_then(|it| it.deadline())].map(|at| at.map(|it| it.0))
}

#[test]
fn a_pause_extends_leases_desks_and_offers_once_and_only_by_time_without_commands() {
    for (at, paused, term, expected) in [
        (4_500, 3_000, 1, [Some(7_000), Some(8_100), Some(23_000)]),
        (31_000, 29_500, 1, [Some(33_500), Some(35_100), Some(49_500)]),
        // The leader ran for long enough to have heard of the holder.
        (5_000, 500, 1, [None, Some(5_600), Some(20_500)]),
        // Another leader served during most of the pause.
        (1_400, 60_000, 1, [Some(4_400), Some(5_500), Some(20_400)]),
        // An election followed the pause.
        (5_000, 3_000, 2, [Some(8_000), Some(9_100), Some(23_000)]),
        // A restart.
        (31_000, 0, 1, [None, Some(35_100), None]),
        (1_801_001, 0, 1, [None, None, None]),
    ] {
        let mut world = before_a_pause();
        world.term = term;
        world.go(&[(at, Action::Resume { paused: Millis(paused), restarted: None, started: false })]);
        assert_eq!(deadlines(&world), expected, "{paused} ms until {at}");
    }
}

#[test]
fn below_the_feature_level_of_heartbeats_only_a_pause_or_an_election_extends_a_desk() {
    for (paused, expected) in [(29_500, Some(34_600)), (0, None)] {
        let mut world = before_a_pause();
        let feature_level = FEATURE_LEVEL_HEARTBEATS - 1;
        world.machine = Machine::from_state(State { feature_level, ..world.machine.state().clone() });
        world.go(&[(31_000, Action::Resume { paused: Millis(paused), restarted: None, started: false })]);
        assert_eq!(deadlines(&world)[1], expected);
    }
}

#[test]
fn an_answer_after_a_pause_is_accepted_and_the_log_has_the_new_deadline() {
    let mut world = before_a_pause();
    let reply = world.at(31_000, Action::Resume { paused: Millis(29_500), restarted: None, started: false });
    expect![[r#"
        Expired
        @1000 ReservationExtended: agent_id: agt_anna, offer_id: ofr_c-anna, expires_at: @49500
        @1000 OutageBegan: agent_id: agt_anna, cause: Cluster, since: @1000
        @31000 OutageEnded: agent_id: agt_anna, cause: Cluster
    "#]]
    .assert_eq(&story(&world, &reply));
    world.go(&[(31_001, accept("anna", "c", 6144))]);
}

#[test]
fn a_repeated_request_gets_its_token_after_a_pause_from_its_feature_level_on() {
    let repeated = |feature_level, contact| {
        let mut world = before_a_pause();
        world.machine = Machine::from_state(State { feature_level, ..world.machine.state().clone() });
        world.go(&[(4_000, Action::Resume { paused: Millis(2_500), restarted: None, started: false })]);
        let reply = world.at(4_001, reserve(&[wish("anna", contact, "main", 20_000)]));
        story(&world, &reply)
    };
    let level = crate::FEATURE_LEVEL_PAUSED_RETRIES;
    expect![[r#"
        Reserved { answers: [WishAnswer { offer_id: ofr_c-anna, granted: Ok(6144) }] }
        Reserved { answers: [WishAnswer { offer_id: ofr_d-anna, granted: Err(AlreadyReserved { offer_id: ofr_c-anna }) }] }
        Reserved { answers: [WishAnswer { offer_id: ofr_c-anna, granted: Err(AlreadyReserved { offer_id: ofr_c-anna }) }] }
    "#]].assert_eq(&[repeated(level, "c"), repeated(level, "d"), repeated(level - 1, "c")].concat());
}

#[test]
fn a_wrap_up_lasts_longer_by_a_pause_from_its_feature_level_on() {
    let after_a_pause = |feature_level| {
        let mut world = World::after(&[wrapping_up(), vec![(14_000, Action::Expire)]].concat());
        world.machine = Machine::from_state(State { feature_level, ..world.machine.state().clone() });
        let reply =
            world.at(17_500, Action::Resume { paused: Millis(3_000), restarted: None, started: false });
        let told = story(&world, &reply);
        let reply = world.at(18_000, Action::Expire);
        told + &story(&world, &reply)
    };
    expect![[r#"
        Expired
        @14000 WrapUpExtended: agent_id: agt_anna, offer_id: ofr_c-anna, contact_id: ctc_c, ends_at: @18000
        Expired
        @18000 WrapUpEnded: agent_id: agt_anna, offer_id: ofr_c-anna, contact_id: ctc_c, finished_by_agent: false, wrap_up_code: ""
    "#]].assert_eq(&after_a_pause(FEATURE_LEVEL_PAUSED_WRAP_UPS));
    expect![[r#"
        Expired
        @15000 WrapUpEnded: agent_id: agt_anna, offer_id: ofr_c-anna, contact_id: ctc_c, finished_by_agent: false, wrap_up_code: ""
        Expired
    "#]].assert_eq(&after_a_pause(FEATURE_LEVEL_PAUSED_WRAP_UPS - 1));
}

#[test]
fn below_its_feature_level_a_pause_extends_nothing_and_older_voters_agree() {
    let after = |tick: Action| {
        let mut world = before_a_pause();
        let feature_level = FEATURE_LEVEL_PAUSES - 1;
        world.machine = Machine::from_state(State { feature_level, ..world.machine.state().clone() });
        world.go(&[(31_000, tick)]);
        world.machine.state_hash()
    };
    assert_eq!(
        after(Action::Resume { paused: Millis(29_500), restarted: None, started: false }),
        after(RESTART)
    );
}

#[test]
fn the_leases_of_a_process_that_has_restarted_lose_their_margin() {
    for (holder, margin, expires_at) in
        [("nod_b", 1_000, Some(3_000)), ("nod_b", 9_000, None), ("nod_m", 1_000, Some(4_000))]
    {
        let mut world = before_a_pause();
        let restarted = Some((node(holder), Millis(margin)));
        world.go(&[(2_000, Action::Resume { paused: Millis::ZERO, restarted, started: true })]);
        assert_eq!(deadlines(&world)[0], expires_at, "{holder}, {margin}");
    }
}

#[test]
fn the_new_term_of_a_process_that_has_restarted_extends_no_lease() {
    for (restarted, expires_at) in [(Some((node("nod_b"), Millis::ZERO)), None), (None, Some(19_000))] {
        let mut world = before_a_pause();
        world.term += 1;
        world.go(&[(16_000, Action::Resume { paused: Millis::ZERO, restarted, started: true })]);
        assert_eq!(deadlines(&world)[0], expires_at);
    }
}
