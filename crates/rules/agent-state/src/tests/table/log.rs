//! Retries, the outbox and the feature level.

use crate::tests::*;

/// A log is replayed under the rules that decided it; otherwise a replica that restarts with a newer version would diverge from
/// the others.
#[test]
fn before_its_feature_level_is_raised_a_rule_does_not_hold() {
    let mut world = World { machine: Machine::default(), index: 0, term: 1, now: 0 };
    let before =
        [define_roster(1, &["anna"]), acquire("routing/0", "nod_r"), acquire("media/nod_m", "nod_m")];
    for action in before.into_iter().chain([sign_in("anna"), go_ready("anna")]) {
        world.apply(action).unwrap();
    }
    let mut raised = World { machine: world.machine.clone(), ..world };
    let reserved = |world: &mut World| match world.apply(reserve(&[wish("anna", "c", "main", 20_000)])) {
        Ok(CommandResult::Reserved { answers }) => answers[0].granted.clone(),
        other => panic!("refused as a whole: {other:?}"),
    };
    assert_eq!(reserved(&mut world), Ok(6144));
    assert_eq!(
        raised.apply(Action::RaiseFeatureLevel { level: FEATURE_LEVEL }),
        Ok(CommandResult::FeatureLevelRaised)
    );
    assert_eq!(reserved(&mut raised), Err(Rejection::Unreachable));
    raised.apply(Action::RaiseFeatureLevel { level: 0 }).unwrap();
    assert_eq!(raised.machine.state().feature_level, FEATURE_LEVEL, "a level is never lowered");
}

#[test]
fn a_retry_gets_the_first_answer_and_changes_nothing() {
    let mut world = World::after(&ready());
    let command = world.command("mine", reserve(&[wish("anna", "c", "main", 20_000)]));
    let first = world.machine.apply(10, 1, command.clone());
    let before = world.machine.state_hash();
    world.now = 30_000;
    let late = world.command("mine", reserve(&[wish("anna", "c", "main", 20_000)]));
    assert_eq!(world.machine.apply(11, 1, command), first);
    assert_eq!(world.machine.apply(12, 2, late), first);
    assert_eq!(world.machine.state_hash(), before);
    let other = world.command("mine", go_ready("anna"));
    assert_eq!(world.machine.apply(13, 2, other), Err(Rejection::CommandIdReused));
}

#[test]
fn answers_are_forgotten_by_index_so_that_the_table_is_bounded() {
    let mut world = World::new();
    world.machine.apply(10, 1, world.command("old", sign_in("anna"))).unwrap();
    world.machine.apply(10 + ANSWER_INDEX_SPAN, 1, world.command("x", go_ready("anna"))).unwrap();
    assert!(world.machine.state().answers.keys().any(|id| id.as_str() == "cmd_old"));
    world.machine.apply(11 + ANSWER_INDEX_SPAN, 1, world.command("y", go_ready("anna"))).unwrap();
    assert!(!world.machine.state().answers.keys().any(|id| id.as_str() == "cmd_old"));
}

#[test]
fn a_full_outbox_refuses_what_starts_work_and_takes_what_ends_it() {
    let mut world = World::after(&offered());
    let mut state = world.machine.state().clone();
    let (key, fact) = state.outbox.iter().next().map(|(key, fact)| (*key, fact.clone())).unwrap();
    state.outbox =
        (0..OUTBOX_COUNT_MAX as u32).map(|ordinal| (OutboxKey { ordinal, ..key }, fact.clone())).collect();
    world.machine = Machine::from_state(state);
    assert_eq!(world.apply(sign_in("ben")), Err(Rejection::OutboxFull));
    let ended = world.apply(release("anna", "c", 6144, ReleaseOutcome::Declined));
    assert_eq!(ended, Ok(CommandResult::Released { released: true }));
    let advance = |term| Action::AdvancePublished { through: 1_000, term };
    assert_eq!(world.apply(advance(0)), Ok(CommandResult::Advanced));
    assert!(!world.machine.state().outbox.is_empty(), "published under another term");
    assert_eq!(world.apply(advance(1)), Ok(CommandResult::Advanced));
    assert!(world.machine.state().outbox.is_empty());
    assert!(world.apply(sign_in("ben")).is_ok());
}

/// Takes the facts of the outbox into a log's fold; returns them.
fn publish(world: &mut World, logged: &mut LoggedState) -> Vec<(u64, OutboxFact)> {
    let facts: Vec<_> = world.machine.state().outbox.clone().into_iter().collect();
    facts.iter().for_each(|(key, waiting)| logged.fold(&waiting.recorded(*key, Timestamp(0))));
    let through = facts.last().map_or(0, |(key, _)| key.index);
    world.apply(Action::AdvancePublished { through, term: world.term }).unwrap();
    facts.into_iter().map(|(key, waiting)| (key.index, waiting)).collect()
}

fn begin_history(history_id: &str, index_floor: u64, restored: Option<State>) -> Action {
    Action::BeginHistory { history_id: history_id.to_owned(), index_floor, restored: restored.map(Box::new) }
}

#[test]
fn voters_continue_only_the_log_that_they_published_however_far_their_index_rises() {
    let mut world = World::after(&ready());
    world.apply(begin_history("his_a", 0, None)).unwrap();
    world.apply(begin_history("his_ignored", 0, None)).unwrap();
    let end = |facts: &[(u64, OutboxFact)], history_id: &str| LogEnd {
        history_id: history_id.to_owned(),
        last: facts.last().map(|(index, waiting)| (*index, waiting.fact.clone())),
    };
    let early = publish(&mut world, &mut LoggedState::default());
    let mut older = World { machine: world.machine.clone(), ..world };
    world.apply(sign_in("ben")).unwrap();
    let under_way = world.machine.state().clone();
    let late = publish(&mut world, &mut LoggedState::default());
    // The copy decides something else at the same index, and goes on beyond it.
    older.apply(sign_out("anna")).unwrap();
    (0..100).for_each(|_| drop(older.apply(Action::Expire)));
    let (first, second) = (early.last().unwrap().0, late.last().unwrap().0);
    let other = Mismatch::OtherHistory { voters: "his_a".to_owned(), log: "his_b".to_owned() };
    for (state, log, expected) in [
        (world.machine.state(), end(&late, "his_a"), Ok(())),
        (world.machine.state(), end(&late, ""), Ok(())),
        (&under_way, end(&early, "his_a"), Ok(())),
        (&under_way, end(&late, "his_a"), Ok(())),
        (&State::default(), end(&[], ""), Ok(())),
        (&State::default(), end(&late, ""), Err(Mismatch::NewVoters)),
        (&State::default(), end(&[], "his_a"), Err(Mismatch::NewVoters)),
        (world.machine.state(), end(&late, "his_b"), Err(other)),
        (world.machine.state(), end(&early, "his_a"), Err(Mismatch::OlderLog { voters: second, log: first })),
        (world.machine.state(), end(&[], ""), Err(Mismatch::OlderLog { voters: second, log: 0 })),
        (
            older.machine.state(),
            end(&late, "his_a"),
            Err(Mismatch::OlderVoters { voters: first, log: second }),
        ),
    ] {
        assert_eq!(log.compare(state.published, state), expected, "{log:?}");
    }
}

#[test]
fn new_voters_end_what_the_log_has_open_and_go_on_above_every_old_index() {
    const FLOOR: u64 = 1_000_000;
    let (mut lost, mut logged) = (World::after(&talking()), LoggedState::default());
    let old = publish(&mut lost, &mut logged);
    assert!(logged.continued_by(lost.machine.state()));
    let mut new = World { machine: Machine::default(), index: 0, term: 1, now: 90_000 };
    assert!(!logged.continued_by(new.machine.state()));

    let state = logged.clone().into_state(FLOOR, Timestamp(50_000), Timestamp(90_000), FEATURE_LEVEL);
    // The backup may be hours younger than the crash. Calls that were lost in it must not last until then.
    let renewals: Vec<_> = state.leases.values().map(|it| it.renewed_at).collect();
    assert_eq!(renewals, [Some(Timestamp(2_000)); 2], "media's and routing's");
    for _ in 0..2 {
        new.apply(begin_history("his_b", FLOOR, Some(state.clone()))).unwrap();
    }
    let ends = publish(&mut new, &mut logged);
    let said: Vec<_> =
        ends.iter().map(|(_, it)| (it.fact.name(), it.fact.stream(), it.occurred_at.0)).collect();
    assert!(
        matches!(
            ends[0].1.fact,
            trunkline_model::facts::AgentFact::OutageBegan { since: Timestamp(2_000), .. }
        ),
        "the log's last fact"
    );
    let expected = [
        ("OutageBegan", "agt_anna"),
        ("ReservationReleased", "agt_anna"),
        ("AgentSignedOut", "agt_anna"),
        ("LeaseLapsed", "lease:routing/0"),
    ];
    assert_eq!(said, expected.map(|(name, stream)| (name, stream.to_owned(), 50_000)));
    let last_old = old.iter().rfind(|(_, it)| it.fact.stream() == "agt_anna").unwrap();
    assert!(ends[0].0 > FLOOR && ends[0].1.sequence == last_old.1.sequence + 1);
    assert!(
        logged.continued_by(new.machine.state()) && new.machine.state().agents[&agent("anna")].reachable()
    );
    let Ok(CommandResult::LeaseAcquired { epoch, .. }) = new.apply(acquire("routing/0", "nod_other")) else {
        panic!("refused")
    };
    assert!(epoch.0 > ends[3].0, "{epoch}");

    // Voters whose state continues the log keep their sessions.
    lost.apply(begin_history("his_b", FLOOR, None)).unwrap();
    assert_eq!((lost.does("anna"), lost.machine.state().last_index), (Activity::Talking, FLOOR));
}
