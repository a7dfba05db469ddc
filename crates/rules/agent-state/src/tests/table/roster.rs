//! Changes of the roster, compared with its replacement.

use proptest::prelude::*;

use crate::tests::*;

/// For each of four agents: absent, or a cell and whether the agent has chats.
fn rosters() -> impl Strategy<Value = Roster> {
    (0..4_u64, prop::array::uniform4(prop::option::of((0..2_u32, any::<bool>()))), 0..3_usize).prop_map(
        |(revision, agents, by)| {
            let Action::DefineRoster(base) = change_modes(revision, by) else { unreachable!() };
            let mut roster = Roster { revision, queues: base.queues, ..Roster::default() };
            for (name, listed) in ["anna", "ben", "carl", "zoe"].into_iter().zip(agents) {
                let Some((cell, chats)) = listed else { continue };
                roster.agents.insert(agent(name), Cell(cell));
                roster.channels.extend(chats.then(|| (agent(name), served_by("ben"))));
            }
            roster
        },
    )
}

proptest! {
    #[test]
    fn changes_in_steps_end_as_one_replacement(rosters in prop::collection::vec(rosters(), 1..5), count_max in 1..5_usize) {
        let begin = || World::after(&[(100, sign_in_for("anna", 0)), (100, sign_in_for("ben", 0))]);
        let (mut replaced, mut changed) = (begin(), begin());
        for wanted in rosters {
            replaced.apply(Action::DefineRoster(wanted.clone())).unwrap();
            let mut step_count = 0;
            while let Some(change) = RosterChange::towards(&wanted, changed.machine.state(), count_max) {
                step_count += 1;
                prop_assert!(step_count <= 4 && change.listed.agents.len() + change.removed.len() <= count_max);
                changed.apply(Action::ChangeRoster(change)).unwrap();
            }
            let [one, other] = [&replaced, &changed].map(|it| (&it.machine.state().roster, &it.machine.state().agents));
            prop_assert_eq!(one, other);
        }
    }
}

#[test]
fn a_change_names_only_the_agents_that_differ_and_a_late_one_is_ignored() {
    let mut world = World::after(&[]);
    let mut wanted = Roster { revision: 2, ..world.machine.state().roster.clone() };
    wanted.agents.remove(&agent("anna"));
    wanted.agents.insert(agent("carl"), Cell(0));
    let change = RosterChange::towards(&wanted, world.machine.state(), 100).unwrap();
    assert_eq!(
        change.listed.agents.keys().chain(&change.removed).collect::<Vec<_>>(),
        [&agent("carl"), &agent("anna")]
    );
    world.apply(define_roster(3, &["anna", "ben"])).unwrap();
    let newer = world.machine.state().roster.clone();
    world.apply(Action::ChangeRoster(change)).unwrap();
    assert_eq!(world.machine.state().roster, newer);
}

#[test]
fn an_agent_that_gets_a_call_before_its_removal_is_applied_stays() {
    for (steps, stays) in [(ready(), false), (offered(), true), (talking(), true)] {
        let mut world = World::after(&steps);
        let listed = Roster { revision: 2, ..Roster::default() };
        world.apply(Action::ChangeRoster(RosterChange { listed, removed: vec![agent("anna")] })).unwrap();
        let (state, anna) = (world.machine.state(), &agent("anna"));
        assert_eq!(
            [state.roster.agents.contains_key(anna), state.agents[anna].session.is_some()],
            [stays; 2]
        );
    }
}
