//! Heartbeats in the leader's memory.

use proptest::prelude::*;
use trunkline_model::facts::{AgentFact, OutageCause};

use crate::tests::*;

const TTL: i64 = 12_000;

impl World {
    fn hear(&mut self, name: &str, now: i64) -> Option<Timestamp> {
        self.machine.hear(self.term, &agent(name), &SessionId::from_name(name).unwrap(), Timestamp(now))
    }

    /// A heartbeat at a leader that ticks. Returns the promised end of the session.
    fn beat(&mut self, name: &str, now: i64) -> Reply {
        self.go(&[(now, Action::Expire)]);
        match self.hear(name, now) {
            None => self.at(now, keep_session(name)),
            expires_at => Ok(CommandResult::SessionKept { expires_at }),
        }
    }

    /// Lets every session run out. Returns when each outage of a desktop began, and when it was noticed.
    fn outages(&mut self) -> Vec<(i64, i64)> {
        self.go(&[(self.now + 10 * TTL, Action::Expire)]);
        let outage = |it: &OutboxFact| match it.fact {
            AgentFact::OutageBegan { cause: OutageCause::Desktop, since, .. } => {
                Some((since.0, it.occurred_at.0))
            }
            _ => None,
        };
        self.machine.state().outbox.values().filter_map(outage).collect()
    }
}

/// Anna's last heartbeat was at 20 000, and the log has only that of 4 000.
fn delegated() -> World {
    let mut world = World::after(&[(100, sign_in_for("anna", TTL)), (4_000, keep_session("anna"))]);
    for now in [8_000, 12_000, 16_000, 20_000] {
        world.go(&[(now, Action::Expire)]);
        let before = world.machine.state_hash();
        assert_eq!(world.hear("anna", now), Some(Timestamp(now + TTL)));
        assert_eq!(world.machine.state_hash(), before);
    }
    world
}

fn resume(paused: i64, started: bool) -> Action {
    Action::Resume { paused: Millis(paused), restarted: None, started }
}

#[test]
fn memory_takes_no_heartbeat_that_it_could_not_honour() {
    assert_eq!(delegated().hear("anna", 25_000), Some(Timestamp(37_000)));
    assert_eq!(delegated().hear("anna", 25_001), None, "the leader commits nothing");
    let mut world = delegated();
    assert_eq!(world.machine.hear(1, &agent("anna"), &"ses_other".parse().unwrap(), Timestamp(21_000)), None);
    world.go(&[(25_000, Action::Expire)]);
    assert_eq!(world.hear("anna", 26_000), None, "overdue");
    world.term = 2;
    assert_eq!(world.hear("anna", 25_000), None, "the new leader has applied no command");
}

#[test]
fn a_new_leader_assumes_the_latest_heartbeat_for_the_loss_and_the_earliest_for_the_outage() {
    let recovery = Action::BeginHistory { history_id: "his_new".to_owned(), index_floor: 99, restored: None };
    for (what, last_command_at, term, at, action, expected) in [
        ("nothing happens", 22_000, 1, 23_000, Action::Expire, (20_000, 32_000)),
        ("a pause", 22_000, 1, 52_000, resume(29_500, false), (20_000, 62_000)),
        ("an election", 22_000, 2, 23_000, Action::Expire, (16_000, 35_000)),
        ("an election after the expiry was logged", 27_000, 2, 28_000, Action::Expire, (20_000, 33_000)),
        ("a restart", 22_000, 1, 23_000, resume(0, true), (16_000, 35_000)),
        ("a restart after more than a lease", 22_000, 1, 99_000, resume(0, true), (16_000, 116_000)),
        ("a restart after an hour", 22_000, 1, 3_622_000, resume(0, true), (16_000, 39_000)),
        ("the quorum returns", 22_000, 1, 99_000, resume(0, false), (20_000, 109_000)),
        ("a recovery", 22_000, 1, 23_000, recovery, (16_000, 35_000)),
    ] {
        let mut world = delegated();
        world.go(&[(last_command_at, Action::Expire)]);
        world.term = term;
        world.go(&[(at, action)]);
        if world.machine.next_overdue().is_none() {
            let mut reopened = World { machine: Machine::from_state(world.machine.state().clone()), ..world };
            assert_eq!(reopened.outages(), [expected], "{what}, at a replica from a snapshot");
        }
        assert_eq!(world.outages(), [expected], "{what}");
    }
}

#[test]
fn frequent_elections_do_not_keep_a_silent_session_alive() {
    let mut world = delegated();
    for now in (21_000..60_000).step_by(1_000) {
        world.go(&[(now, Action::Expire)]);
        world.term += 1;
        world.go(&[(now, Action::Expire)]);
    }
    assert_eq!(world.outages(), [(15_000, 33_000)]);
}

#[test]
fn an_expiry_on_its_way_yields_to_a_later_heartbeat_and_to_a_pause() {
    for (at, overtakes, expected) in
        [(26_001, keep_session("anna"), (26_001, 38_001)), (56_000, resume(29_500, false), (20_000, 62_000))]
    {
        let mut world = delegated();
        world.now = 26_000;
        world.apply(Action::Expire).unwrap();
        let overdue = world.machine.overdue_sessions();
        assert_eq!(world.machine.overdue_sessions(), overdue, "until it is applied");
        world.now = at;
        world.apply(overtakes).unwrap();
        world.apply(Action::ExpireSessions(overdue)).unwrap();
        assert_eq!(world.outages(), [expected]);
    }
}

proptest! {
    #![proptest_config(ProptestConfig { failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn across_leaders_a_session_lasts_as_promised_and_is_lost_in_the_end(
        steps in prop::collection::vec((0..TTL * 3 / 4, 0..12_u8), 0..60),
    ) {
        let (mut world, mut promised) = (delegated(), Timestamp(20_000 + TTL));
        let mut now = world.now;
        for (elapsed, kind) in steps {
            now += elapsed;
            match kind {
                0 | 1 => {
                    world.machine = Machine::from_state(world.machine.state().clone());
                    world.term += u64::from(kind);
                    world.go(&[(now, resume(0, kind == 0))]);
                }
                2 => world.go(&[(now, resume(elapsed, false))]),
                3 => world.go(&[(now, Action::Expire)]),
                4..8 => promised = world.hear("anna", now).unwrap_or(promised),
                _ => {
                    promised = Timestamp(now + TTL);
                    prop_assert_eq!(world.beat("anna", now), Ok(CommandResult::SessionKept { expires_at: Some(promised) }));
                }
            }
            let state = world.machine.state();
            let session = state.agents[&agent("anna")].session.as_ref().unwrap();
            let ends_at = if session.lost() { Some(state.now) } else { session.deadline() };
            prop_assert!(ends_at.is_none_or(|at| at >= promised), "{session:?} before {promised:?}");
        }
        world.outages();
        prop_assert!(world.machine.state().agents[&agent("anna")].lost());
    }

    #[test]
    fn under_one_leader_the_facts_are_those_of_logged_heartbeats(
        steps in prop::collection::vec((0..TTL * 3 / 4, 0..12_u8), 0..60),
    ) {
        let play = |feature_level| {
            let mut world = World::after(&[(0, sign_in_for("anna", TTL)), (0, sign_in_for("ben", 2 * TTL + 1))]);
            world.machine = Machine::from_state(State { feature_level, ..world.machine.state().clone() });
            let mut replies = Vec::new();
            for (elapsed, kind) in &steps {
                let now = world.now + elapsed;
                replies.push(match kind {
                    0 => world.at(now, sign_in_for("anna", TTL)),
                    1 => world.at(now, go_ready("anna")),
                    2 => world.at(now, force("anna", ForcedState::SignedOut)),
                    3..6 => world.beat("ben", now),
                    _ => world.beat("anna", now),
                });
            }
            world.outages();
            (replies, world.machine.state().outbox.values().cloned().collect::<Vec<_>>())
        };
        prop_assert_eq!(play(FEATURE_LEVEL_HEARTBEATS), play(FEATURE_LEVEL_HEARTBEATS - 1));
    }
}
