//! The machine behaves as the tables of `LIFECYCLE.md` say: the tests give each command in each state.

use std::collections::BTreeSet;
use std::fmt::Write;

use super::*;

const PAGE: &str = include_str!("../LIFECYCLE.md");

/// When the commands are applied: after the steps that set up the state, before any of its deadlines.
const THEN: i64 = 11_500;

/// The states an agent can be in, and how one gets there.
fn states() -> Vec<(&'static str, Vec<Step>)> {
    vec![
        ("signed out", vec![]),
        ("not ready", vec![(100, sign_in("anna"))]),
        ("ready", ready()),
        ("reserved", offered()),
        ("talking", talking()),
        ("on hold", on_hold()),
        ("wrap-up", wrapping_up()),
    ]
}

fn commands() -> Vec<(&'static str, Action)> {
    let other = SessionId::from_name("other").unwrap();
    vec![
        ("SignIn", sign_in("anna")),
        (
            "SignIn, another session",
            Action::SignIn { agent_id: agent("anna"), session_id: other, site_id: None, lease: Millis::ZERO },
        ),
        ("KeepSession", keep_session("anna")),
        ("GoReady", go_ready("anna")),
        ("GoNotReady", go_not_ready("anna", 60_000)),
        ("Force: ready", force("anna", ForcedState::Ready)),
        ("Force: not ready", force("anna", away(60_000))),
        ("Force: signed out", force("anna", ForcedState::SignedOut)),
        ("RequestWrapUp", request_wrap_up("anna")),
        ("ExtendWrapUp", extend_wrap_up("anna", 1_000)),
        ("FinishWrapUp", finish_wrap_up("anna")),
        ("NoteContact", note_contact("anna")),
        ("SaveWrapUpDraft", save_draft("anna", "sold", "Calls again")),
        ("SignOut", sign_out("anna")),
        ("ReserveAgents, the same wish", reserve(&[wish("anna", "c", "main", 20_000)])),
        ("ReserveAgents, another wish", reserve(&[wish("anna", "d", "main", 40_000)])),
        ("AcceptReservation", accept("anna", "c", 6144)),
        ("HoldReservation: on hold", hold("anna", "c", 6144, true)),
        ("HoldReservation: retrieved", hold("anna", "c", 6144, false)),
        ("Release: completed", release("anna", "c", 6144, ReleaseOutcome::Completed)),
        ("Release: declined", release("anna", "c", 6144, ReleaseOutcome::Declined)),
        ("Release: rescinded", release("anna", "c", 6144, ReleaseOutcome::Rescinded)),
        ("Release: caller_gone", release("anna", "c", 6144, ReleaseOutcome::CallerGone)),
        ("Release: media_lost", release("anna", "c", 6144, ReleaseOutcome::MediaLost)),
        ("UnregisterDevice, the last", unregister("anna", "phone")),
    ]
}

fn word(activity: Activity) -> &'static str {
    match activity {
        Activity::SignedOut => "signed out",
        Activity::NotReady => "not ready",
        Activity::Ready => "ready",
        Activity::Reserved => "reserved",
        Activity::Talking => "talking",
        Activity::OnHold => "on hold",
        Activity::WrapUp => "wrap-up",
    }
}

/// The outcome of a command in a state, or its rejection code.
fn outcome(state: &str, given: &[Step], when: &Action) -> Result<String, &'static str> {
    let mut world = World::after(given);
    let before = world.machine.state().agents[&agent("anna")].clone();
    assert_eq!(word(before.activity()), state);
    match world.at(THEN, when.clone()) {
        Err(rejection) => return Err(rejection.code()),
        Ok(CommandResult::Reserved { answers }) => {
            answers[0].granted.as_ref().map_err(Rejection::code)?;
        }
        Ok(_) => {}
    }
    let after = &world.machine.state().agents[&agent("anna")];
    let mut cell =
        if after.activity() == before.activity() { "=" } else { word(after.activity()) }.to_owned();
    if after.next.is_some() {
        cell += ", `next`";
    }
    Ok(cell + &told(&world))
}

/// The facts of the last command, in brackets, without the prefix common to their kind.
fn told(world: &World) -> String {
    let made = world.machine.state().outbox.iter().filter(|(key, _)| key.index == world.index);
    let short = |name: &'static str| {
        let kinds = ["Agent", "Reservation", "Lease"];
        kinds.into_iter().find_map(|kind| name.strip_prefix(kind)).unwrap_or(name)
    };
    let facts: Vec<&str> = made.map(|(_, posted)| short(posted.fact.name())).collect();
    if facts.is_empty() { String::new() } else { format!(" [{}]", facts.join(", ")) }
}

/// A table with one cell per state and command.
fn table<S, C>(
    states: &[(&'static str, S)],
    commands: &[(&str, C)],
    cell: impl Fn(&'static str, &S, &C) -> String,
) -> String {
    let mut table = "| command |".to_owned();
    for (state, _) in states {
        write!(table, " {state} |").unwrap();
    }
    table += &format!("\n|---|{}\n", "---|".repeat(states.len()));
    for (name, command) in commands {
        write!(table, "| {name} |").unwrap();
        for (state, given) in states {
            let text = cell(state, given, command);
            write!(table, "{}|", if text.is_empty() { " ".to_owned() } else { format!(" {text} ") }).unwrap();
        }
        table.push('\n');
    }
    table
}

fn code(code: &'static str) -> String {
    format!("`{code}`")
}

/// The table under a heading of `LIFECYCLE.md`.
fn page(heading: &str) -> &'static str {
    let section = PAGE.split_once(&format!("## {heading}\n")).expect("the page has the heading").1;
    let from = section.find("| command |").expect("the section has the table");
    let table = &section[from..];
    &table[..table.find("\n\n").map_or(table.len(), |end| end + 1)]
}

#[track_caller]
fn same(heading: &str, expected: &str) {
    assert!(page(heading) == expected, "the table of LIFECYCLE.md, {heading}, must be:\n\n{expected}");
}

#[test]
fn the_table_of_states_and_commands_is_what_the_machine_does() {
    let cell = |state, given: &Vec<Step>, when: &Action| outcome(state, given, when).unwrap_or_default();
    same("Agent: state × command", &table(&states(), &commands(), cell));
}

#[test]
fn the_table_of_rejections_is_what_the_machine_says() {
    let cell = |state, given: &Vec<Step>, when: &Action| {
        outcome(state, given, when).err().map_or_else(String::new, code)
    };
    same("Agent: why not", &table(&states(), &commands(), cell));
}

const RESOURCE: &str = "billing/0";

/// The states a lease can be in for the requesting node, `nod_x`; its epoch is 4, and its deadline before all others.
fn lease_states() -> Vec<(&'static str, Vec<Step>)> {
    let held_by = |holder| {
        let (resource, ttl, address) = (RESOURCE.to_owned(), Millis(60_000), String::new());
        vec![(100, Action::AcquireLease { resource, holder: node(holder), ttl, address })]
    };
    vec![("free", vec![]), ("held by the asker", held_by("nod_x")), ("held by another", held_by("nod_y"))]
}

fn lease_commands() -> Vec<(&'static str, Step)> {
    let (resource, holder) = (RESOURCE.to_owned(), node("nod_x"));
    let renew = |epoch| {
        let (resource, holder) = (resource.clone(), holder.clone());
        (THEN, Action::RenewLease { resource, holder, epoch: Epoch(epoch), ttl: Millis(300_000) })
    };
    let release = |epoch| {
        let (resource, holder) = (resource.clone(), holder.clone());
        (THEN, Action::ReleaseLease { resource, holder, epoch: Epoch(epoch) })
    };
    vec![
        ("Acquire", (THEN, acquire(RESOURCE, "nod_x"))),
        ("Renew", renew(4)),
        ("Renew, an older epoch", renew(3)),
        ("Release", release(4)),
        ("Release, an older epoch", release(3)),
        ("its deadline passes", (60_100, Action::Expire)),
    ]
}

/// The outcome of a lease command, or its rejection code.
fn lease_outcome(state: &str, given: &[Step], (now, when): &Step) -> Result<String, &'static str> {
    let mut world = World::after(given);
    let holding =
        |world: &World| world.machine.state().leases.get(RESOURCE).and_then(|lease| lease.holding.clone());
    let word = |holding: &Option<Holding>| match holding {
        None => "free",
        Some(it) if it.holder == node("nod_x") => "held by the asker",
        Some(_) => "held by another",
    };
    let before = holding(&world);
    assert_eq!(word(&before), state);
    world.at(*now, when.clone()).map_err(|rejection| rejection.code())?;
    let after = holding(&world);
    let mut cell = if word(&after) == state { "=" } else { word(&after) }.to_owned();
    if let Some(after) = after {
        let (epoch, expires_at) = before.map(|it| (it.epoch, it.expires_at)).unwrap_or_default();
        cell += match after.epoch > epoch {
            true => ", new epoch",
            false if after.expires_at > expires_at => ", later deadline",
            false => "",
        };
    }
    Ok(cell + &told(&world))
}

#[test]
fn the_table_of_leases_is_what_the_machine_does() {
    let table = |cell: fn(Result<String, &'static str>) -> String| {
        table(&lease_states(), &lease_commands(), |state, given, when| {
            cell(lease_outcome(state, given, when))
        })
    };
    same("Lease: state × command", &table(Result::unwrap_or_default));
    same("Lease: why not", &table(|outcome| outcome.err().map_or_else(String::new, code)));
}

#[test]
fn the_page_names_every_code_and_none_that_is_not() {
    let source = include_str!("../reply.rs");
    let codes: BTreeSet<&str> = source.split('"').filter(|it| shouts(it)).collect();
    for quoted in PAGE.split('`').skip(1).step_by(2).filter(|it| shouts(it)) {
        assert!(codes.contains(quoted), "{quoted} is no code of a rejection");
    }
    for code in codes {
        assert!(PAGE.contains(&format!("`{code}`")), "the page does not name {code}");
    }
}

fn shouts(text: &str) -> bool {
    text.len() > 3 && text.bytes().all(|byte| byte.is_ascii_uppercase() || byte == b'_')
}
