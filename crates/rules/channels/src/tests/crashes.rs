//! The owner is killed at each step of each message, and the senders repeat what was not acknowledged.

use std::collections::BTreeSet;

use trunkline_model::kernel::Rng;

use super::*;
use crate::{Order, Rows, RowsMut};

/// The rows of a process that is killed: its changes are never committed.
struct Uncommitted<'a> {
    rows: &'a mut BTreeMap<String, Vec<u8>>,
    undo: Vec<(String, Option<Vec<u8>>)>,
}

impl Rows for Uncommitted<'_> {
    fn get(&self, key: &str) -> Option<Vec<u8>> {
        Rows::get(&*self.rows, key)
    }

    fn range(&self, from: &str, to: &str, order: Order, count_max: usize) -> Vec<Vec<u8>> {
        Rows::range(&*self.rows, from, to, order, count_max)
    }
}

impl RowsMut for Uncommitted<'_> {
    fn put(&mut self, key: &str, row: Vec<u8>) {
        self.undo.push((key.to_owned(), self.rows.insert(key.to_owned(), row)));
    }

    fn remove(&mut self, key: &str) {
        self.undo.push((key.to_owned(), BTreeMap::remove(self.rows, key)));
    }
}

/// The steps of a decision after which its owner can be killed.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Step {
    Decided,
    ThreadsAppended,
    ContactsAppended,
}

impl World {
    /// The owner is killed during a decision. The next one folds what reached the logs, and resumes.
    pub(super) fn killed<T>(&mut self, after: Step, command: impl FnOnce(&mut Decision<'_>) -> T) {
        let mut rows = Uncommitted { rows: &mut self.rows, undo: Vec::new() };
        let mut decision = Decision {
            state: &mut self.state,
            rows: &mut rows,
            directory: &self.directory,
            now: self.now,
            seal: &|_, _| {},
            traceparent: "",
            outputs: Outputs::default(),
        };
        command(&mut decision);
        let Outputs { threads, contacts, .. } = decision.outputs;
        for (key, row) in rows.undo.into_iter().rev() {
            match row {
                Some(row) => self.rows.insert(key, row),
                None => BTreeMap::remove(&mut self.rows, &key),
            };
        }
        if after != Step::Decided {
            threads.iter().for_each(|fact| fold_threads(&mut self.rows, fact));
            self.threads.extend(threads);
        }
        if after == Step::ContactsAppended {
            fold_contacts(&mut self.rows, &contacts);
            self.contacts.push(contacts);
        }
        self.resume(self.now);
    }
}

#[test]
fn killed_at_each_step_no_message_is_lost_or_doubled_and_a_thread_has_one_live_contact() {
    kill_at_each_step(1_000);
}

#[test]
#[ignore = "needs --long: it takes 30 s"]
fn the_same_holds_for_ten_thousand_messages() {
    kill_at_each_step(10_000);
}

fn kill_at_each_step(message_count: u64) {
    let (mut world, mut rng) = (World::new(), Rng(40));
    let inbox = world.inbox("inb_api");
    for nth in 0..message_count {
        world.now = world.now + Millis(10);
        let signs = signs(&(nth / 8).to_string());
        // Each message meets the kill before any append, and then one at a later step, which ends its attempts.
        let steps = [Step::Decided, rng.one_of(&[Step::ThreadsAppended, Step::ContactsAppended])];
        let new_id = |world: &mut World| id(&format!("thr_{}", world.name()));
        if nth % 8 == 0 {
            for step in steps {
                let thread_id = new_id(&mut world);
                world.killed(step, |it| it.open_thread(&inbox, &signs, thread_id));
            }
        }
        let thread_id = new_id(&mut world);
        let thread_id = world.decide(|it| it.open_thread(&inbox, &signs, thread_id));
        let (live, dedup) = (world.index().live_of(&thread_id), format!("d{nth}"));
        let by_agent = live.filter(|_| rng.one_in(3)).map(|contact| match contact.agent_id() {
            Some(_) => contact.contact_id,
            None => world.serve(&thread_id).contact_id,
        });
        let attempt = |world: &mut World, step: Option<Step>| {
            let incoming = world.incoming(&dedup, MessageKind::Customer);
            let command = |it: &mut Decision<'_>| match &by_agent {
                Some(contact_id) => {
                    it.reply(&anna(), contact_id, u64::MAX, false, (MessageKind::Agent, incoming.message))
                }
                None => it.receive(&inbox, &thread_id, incoming),
            };
            match step {
                Some(step) => world.killed(step, command),
                None => assert!(world.decide(command).unwrap().duplicate, "message {nth} was lost"),
            }
        };
        [Some(steps[0]), Some(steps[1]), None].into_iter().for_each(|step| attempt(&mut world, step));
        if nth % 8 == 7 || rng.one_in(5) {
            steps.into_iter().for_each(|step| world.killed(step, |it| it.end_chat(&thread_id)));
            world.decide(|it| it.end_chat(&thread_id));
        }
    }
    check(&world, message_count);
}

fn check(world: &World, message_count: u64) {
    let (mut digests, mut added) = (BTreeSet::new(), BTreeSet::new());
    for recorded in &world.threads {
        if let ThreadFact::MessageAdded { thread_id, number, dedup_digest, .. } = &recorded.fact {
            assert!(digests.insert(dedup_digest), "{dedup_digest} is there twice");
            assert!(
                *number == 1 || added.contains(&(thread_id.to_string(), number - 1)),
                "a gap in {thread_id}"
            );
            assert!(added.insert((thread_id.to_string(), *number)));
        }
    }
    assert_eq!(digests.len() as u64, message_count);
    let (mut live, mut counted) = (BTreeMap::new(), BTreeSet::new());
    for recorded in world.contacts.iter().flatten() {
        match &recorded.fact {
            ContactFact::ContactThreadAssigned { contact_id, thread_id, .. } => {
                assert_eq!(live.insert(thread_id, contact_id), None, "{thread_id} has two live contacts");
            }
            ContactFact::ContactEnded { contact_id, .. } => live.retain(|_, it| *it != contact_id),
            ContactFact::ContactMessageAdded { thread_id, message_number, .. } => {
                assert!(counted.insert((thread_id.clone(), *message_number)), "a message is billed twice");
            }
            _ => {}
        }
    }
    assert!(counted == added, "{} of {} messages are in a contact", counted.len(), added.len());
    let mut rows = BTreeMap::new();
    world.fold_into(&mut rows);
    assert!(rows == world.rows, "the logs give other rows than the decisions did");
}

#[test]
fn facts_that_are_read_again_change_nothing() {
    let mut world = World::new();
    let thread_id = world.write("inb_site", "tom").thread_id;
    let contact_id = world.serve(&thread_id).contact_id;
    world.reply(&contact_id, 1).unwrap();
    world.decide(|it| it.complete(&anna(), &contact_id, 2, None)).unwrap();
    world.write("inb_site", "tom");
    let mut rows = world.rows.clone();
    world.fold_into(&mut rows);
    assert!(rows == world.rows);
}
