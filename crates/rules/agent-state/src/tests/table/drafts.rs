//! A saved wrap-up code and note reach the log once, however the work ends.

use crate::tests::*;
use trunkline_model::facts::AgentFact;

/// Saves a draft in the state that `given` leads to, takes the steps `then`, and returns the notes and codes in the log.
#[track_caller]
fn logged(given: Vec<Step>, then: &[Step]) -> Vec<String> {
    let mut world = World::after(&given);
    world.apply(save_draft("anna", "lost", "Wants")).unwrap();
    world.apply(save_draft("anna", "sold", "Wants a red one ")).unwrap();
    world.go(then);
    let entered = |it: &OutboxFact| match &it.fact {
        AgentFact::ContactNoted { note, .. } => Some(note.clone()),
        AgentFact::WrapUpEnded { wrap_up_code, .. } => Some(wrap_up_code.clone()),
        _ => None,
    };
    world.machine.state().outbox.values().filter_map(entered).collect()
}

fn hang_up() -> Step {
    (10_000, release("anna", "c", 6144, ReleaseOutcome::Completed))
}

#[test]
fn a_draft_is_kept_however_the_work_ends() {
    let ends = [
        ("wrap-up runs out", wrapping_up_in("coded"), vec![(15_000, Action::Expire)]),
        ("saved while talking", talking(), vec![hang_up(), (15_000, Action::Expire)]),
        (
            "finished without the required code",
            wrapping_up_in("coded"),
            vec![(11_000, finish_wrap_up("anna"))],
        ),
        ("a queue without wrap-up", talking_in("none"), vec![hang_up()]),
        ("signed out while talking", talking(), vec![(11_000, sign_out("anna"))]),
        ("signed out in wrap-up", wrapping_up(), vec![(11_000, sign_out("anna"))]),
        ("forced ready", wrapping_up_in("open"), vec![(11_000, force("anna", ForcedState::Ready))]),
    ];
    for (end, given, then) in ends {
        assert_eq!(logged(given, &then), ["Wants a red one", "sold"], "{end}");
    }
    assert_eq!(logged(talking(), &[hang_up()]), [""; 0], "a draft makes no fact while the work goes on");
}

#[test]
fn what_the_agent_submits_replaces_the_draft() {
    let submitted = [(11_000, note_contact("anna")), (12_000, finish_with("anna", "returned"))];
    assert_eq!(logged(wrapping_up(), &submitted), ["Calls again", "returned"]);
}

#[test]
fn a_queue_without_wrap_up_frees_the_agent_at_once() {
    for (code, facts) in [
        ("", &["ReservationReleased", "ContactNoted"][..]),
        ("sold", &["ReservationReleased", "WrapUpStarted", "ContactNoted", "WrapUpEnded"]),
    ] {
        let mut world = World::after(&talking_in("none"));
        world.go(&[(3_000, save_draft("anna", code, "Paid")), hang_up()]);
        let last = world.machine.state().outbox.iter().filter(|(key, _)| key.index == world.index);
        assert_eq!(last.map(|(_, it)| it.fact.name()).collect::<Vec<_>>(), facts);
        assert_eq!(world.does("anna"), Activity::Ready);
    }
}

#[test]
fn answers_to_a_script_are_recorded_only_for_a_contact_in_hand() {
    for (given, contact, recorded) in
        [(talking(), "c", true), (wrapping_up(), "c", true), (talking(), "other", false)]
    {
        let mut world = World::after(&given);
        let result = world.apply(Action::RecordScriptAnswers {
            agent_id: agent("anna"),
            contact_id: ContactId::from_name(contact).unwrap(),
            script_id: "scr_order".parse().unwrap(),
            answers: "sealed".to_owned(),
            page: String::new(),
        });
        let completed =
            |it: &OutboxFact| matches!(it.fact, AgentFact::ScriptAnswered { completed: true, .. });
        assert_eq!(
            (result.is_ok(), world.machine.state().outbox.values().any(completed)),
            (recorded, recorded)
        );
    }
}
