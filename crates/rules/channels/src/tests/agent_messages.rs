//! Supervisors' messages to agents.

use trunkline_model::facts::{DirectoryFact, Person, Role};
use trunkline_model::kernel::replay;
use trunkline_model::samples::{self, id};

use super::{DAY, World, anna};
use crate::Rejection;
use crate::agent_messages::{checked_text, retain_readable};

fn send(world: &mut World, command: u64, author: &str) -> Result<u64, Rejection> {
    let command_id = id(&format!("cmd_{command}"));
    world.decide(|it| it.send_agent_message(anna(), command_id, "text".to_owned(), author.to_owned()))
}

/// Of the unread messages, and of all.
fn counts(world: &World) -> (usize, usize) {
    let index = world.index();
    (index.unread_agent_messages(&anna(), world.now).len(), index.agent_messages(&anna(), world.now).len())
}

#[test]
fn a_text_has_1_to_500_characters() {
    for (typed, expected) in [
        (" Hello\n".to_owned(), Ok("Hello".to_owned())),
        ("я".repeat(500), Ok("я".repeat(500))),
        ("я".repeat(501), Err(Rejection::TextTooLong { length: 501, length_max: 500 })),
        ("\u{fdd0} \n".to_owned(), Err(Rejection::EmptyAgentMessage)),
    ] {
        assert_eq!(checked_text(&typed), expected);
    }
}

#[test]
fn an_agent_has_at_most_20_unread_and_20_read_messages_for_7_days() {
    let mut world = World::new();
    for command in 0..25 {
        let number = send(&mut world, command, "sven").unwrap();
        for _ in 0..2 {
            world.decide(|it| it.confirm_agent_message(anna(), number, "")).unwrap();
        }
        assert_eq!(send(&mut world, command, "sven"), Ok(number));
    }
    assert_eq!((counts(&world), world.threads.len()), ((0, 20), 50));
    for command in 25..45 {
        send(&mut world, command, "sven").unwrap();
    }
    world.take_over(7 * DAY - 1);
    assert_eq!(send(&mut world, 45, "sven"), Err(Rejection::TooManyUnread { count_max: 20 }));
    assert_eq!((send(&mut world, 44, "sven").is_ok(), counts(&world)), (true, (20, 40)));
    world.wait(1);
    assert_eq!((send(&mut world, 45, "sven").is_ok(), counts(&world)), (true, (1, 1)));
}

#[test]
fn a_limited_supervisor_reads_only_its_own_messages_and_only_the_recipient_confirms() {
    let mut world = World::new();
    let supervisor = |login| samples::person(login, Role::Supervisor);
    world.directory = replay(&[
        samples::revision(1, 0),
        DirectoryFact::AgentDefined(samples::agent("anna")),
        DirectoryFact::PersonDefined(supervisor("sven")),
        DirectoryFact::PersonDefined(Person { teams: vec![id("tem_early")], ..supervisor("tara") }),
        DirectoryFact::PersonDefined(Person { companies: vec![id("cmp_aurora")], ..supervisor("cleo") }),
        DirectoryFact::PersonDefined(Person {
            agent_id: Some(anna()),
            teams: vec![id("tem_late")],
            ..supervisor("anna")
        }),
    ]);
    for author in ["sven", "tara", "cleo"] {
        send(&mut world, 1, author).unwrap();
    }
    for (login, senders, confirms) in [
        ("sven", "sven tara cleo", false),
        ("tara", "tara", false),
        ("cleo", "cleo", false),
        ("unknown", "", false),
        ("anna", "sven tara cleo", true),
        ("", "sven tara cleo", true),
    ] {
        let mut messages = world.index().agent_messages(&anna(), world.now);
        retain_readable(&mut messages, &world.directory, world.now, login, &anna());
        assert_eq!(
            messages.into_iter().map(|it| it.author).collect::<Vec<_>>().join(" "),
            senders,
            "{login}"
        );
        assert_eq!(
            world.decide(|it| it.confirm_agent_message(anna(), 1, login)).is_ok(),
            confirms,
            "{login}"
        );
    }
}
