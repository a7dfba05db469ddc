mod digests;
mod periods;
mod publish;
mod responses;
mod scope;
mod terms;
mod timesheets;

use proptest::prelude::*;

use crate::*;
use trunkline_model::contact::{QueueExit, QueueOutcome};
use trunkline_model::facts::{
    AgentFact, Company, ContactFact, DirectoryFact, FlowOutReason, LogFact, Recorded, ReleaseOutcome,
};
use trunkline_model::kernel::{Projection, SetHash};
use trunkline_model::samples::{
    self, Call, FactRecorder, id, registered, revision, signed_in, signed_out, unregistered,
};
use trunkline_model::vocabulary::{AgentId, ContactEndCause, Millis};

fn company() -> CompanyId {
    id("cmp_aurora")
}

fn agent(n: u8) -> AgentId {
    id(&format!("agt_a{n}"))
}

/// A visit of a contact to a queue, and the offer that may end it.
fn call(n: u8, visit: u32, o: u8) -> Call {
    Call { visit, offer_id: id(&format!("ofr_o{o}")), agent_id: agent(0), ..samples::call(&format!("c{n}")) }
}

fn agent_fact(op: u8, a: u8, o: u8) -> AgentFact {
    let agent_id = agent(a);
    let call = Call { agent_id: agent_id.clone(), ..call(o, 1, o) };
    match op {
        0 => signed_in(&agent_id),
        1 => signed_out(&agent_id),
        2 => AgentFact::AgentBecameReady { agent_id },
        3 => AgentFact::AgentBecameNotReady { agent_id, reason: "lunch".into(), until: None },
        4 => call.reserved(),
        5 => call.accepted(),
        6 => call.released(ReleaseOutcome::Completed),
        7 => call.wrapping_up(1),
        8 => call.wrapped_up(),
        _ => call.held(op == 9),
    }
}

fn contact_fact(op: u8, n: u8, visit: u32, o: u8) -> ContactFact {
    let call = call(n, visit, o);
    match op {
        0 => call.arrived(),
        1 | 2 => call.requested(),
        3 => call.connected(),
        4 => call.disconnected(),
        5 => call.abandoned(),
        6 => call.flowed_out(FlowOutReason::WaitedTooLong),
        _ => call.ended(ContactEndCause::MediaLost),
    }
}

fn company_defined(threshold_ms: i64) -> DirectoryFact {
    let service_level_threshold_ms = Millis(threshold_ms);
    DirectoryFact::CompanyDefined(Company { service_level_threshold_ms, ..samples::company("aurora") })
}

fn report(
    contacts: &[(i64, ContactFact)],
    agents: &[(i64, AgentFact)],
    directory: &[(i64, DirectoryFact)],
) -> Reporting {
    let mut pen = FactRecorder::default();
    let mut reporting = Reporting::default();
    for (at, fact) in contacts {
        reporting.fold_contact(&pen.write(*at, fact.clone()));
    }
    // The facts of one moment are one record, as a release and its wrap-up are.
    for record in agents.chunk_by(|left, right| left.0 == right.0) {
        reporting.fold_agents(&pen.outcome(record[0].0, record.iter().map(|(_, fact)| fact.clone())));
    }
    for (at, fact) in directory {
        reporting.definitions.fold(&pen.write(*at, fact.clone()));
    }
    reporting
}

fn all_cells(reporting: &Reporting) -> Vec<IntervalCell> {
    reporting.interval_cells(&company(), Timestamp(i64::MIN), Timestamp(i64::MAX))
}

/// 09:59:50 of the research vector, as milliseconds of that day.
const ENTERED: i64 = ((9 * 60 + 59) * 60 + 50) * 1000;

#[test]
fn a_visit_counts_in_the_interval_of_its_entry_with_its_talk_and_wrap_up() {
    let answered = ENTERED + 25_000;
    let hung_up = answered + 2_025_000;
    let reporting = report(
        &[
            (ENTERED - 1, call(1, 1, 0).arrived()),
            (ENTERED, call(1, 1, 0).requested()),
            (answered, call(1, 1, 1).connected()),
            (hung_up, call(1, 1, 1).disconnected()),
            (hung_up, call(1, 1, 0).ended(ContactEndCause::Completed)),
        ],
        &[
            (0, agent_fact(0, 0, 1)),
            (ENTERED, agent_fact(4, 0, 1)),
            (answered, agent_fact(5, 0, 1)),
            (hung_up, agent_fact(6, 0, 1)),
            (hung_up, agent_fact(7, 0, 1)),
            (hung_up + 60_000, agent_fact(8, 0, 1)),
        ],
        &[(0, revision(1, 0)), (0, company_defined(20_000))],
    );
    let cells = all_cells(&reporting);
    assert_eq!(cells.len(), 1);
    let cell = &cells[0];
    assert_eq!(cell.from, Timestamp((9 * 60 + 45) * 60 * 1000));
    assert_eq!((cell.counts.entered, cell.counts.answered, cell.answered_within_threshold), (1, 1, 0));
    assert_eq!((cell.answered_wait_ms, cell.wait_ms_max), (Millis(25_000), Millis(25_000)));
    assert_eq!((cell.work.talk_ms, cell.work.wrap_up_ms), (Millis(2_025_000), Millis(60_000)));
    let record = reporting.contacts.get(&call(1, 1, 0).contact_id).unwrap();
    assert_eq!(
        (record.waited_ms(), reporting.agents.work_of(record).talked_ms()),
        (Millis(25_000), Millis(2_025_000))
    );
}

#[test]
fn a_wait_of_exactly_the_threshold_in_force_at_entry_is_within_it() {
    let story = |entered: i64, waited: i64| {
        let contacts = [
            (entered, call(1, 1, 0).arrived()),
            (entered, call(1, 1, 0).requested()),
            (entered + waited, call(1, 1, 1).connected()),
            (entered, call(2, 1, 0).arrived()),
            (entered, call(2, 1, 0).requested()),
            (entered + waited, call(2, 1, 0).abandoned()),
        ];
        let directory = [
            (0, revision(1, 10_000)),
            (0, company_defined(5_000)),
            (0, revision(1, 20_000)),
            (0, company_defined(8_000)),
        ];
        let cell = all_cells(&report(&contacts, &[], &directory)).remove(0);
        (cell.answered_within_threshold, cell.abandoned_within_threshold)
    };
    // (entry, wait, within): before the first definition the first one counts.
    let cases = [
        (0, 5_000, 1),
        (0, 5_001, 0),
        (15_000, 5_000, 1),
        (15_000, 5_001, 0),
        (20_000, 8_000, 1),
        (20_000, 8_001, 0),
    ];
    for (entered, waited, within) in cases {
        assert_eq!(story(entered, waited), (within, within), "entered {entered}, waited {waited}");
    }
}

#[test]
fn a_contact_that_ends_while_it_waits_or_talks_leaves_nothing_open() {
    let cases = [
        (ContactEndCause::Abandoned, QueueOutcome::Abandoned),
        (ContactEndCause::MediaLost, QueueOutcome::FlowedOut(FlowOutReason::MediaLost)),
        (ContactEndCause::Drained, QueueOutcome::FlowedOut(FlowOutReason::Drained)),
    ];
    for (cause, outcome) in cases {
        let reporting = report(
            &[(0, call(1, 1, 0).arrived()), (5, call(1, 1, 0).requested()), (30, call(1, 1, 0).ended(cause))],
            &[],
            &[],
        );
        let record = reporting.contacts.get(&call(1, 1, 0).contact_id).unwrap();
        assert_eq!(record.history.queues[0].exit, Some(QueueExit { at: Timestamp(30), outcome }));
        assert_eq!(all_cells(&reporting)[0].counts.waiting, 0);
    }
    let talking = [
        (0, call(1, 1, 0).arrived()),
        (5, call(1, 1, 0).requested()),
        (9, call(1, 1, 1).connected()),
        (30, call(1, 1, 0).ended(ContactEndCause::MediaLost)),
    ];
    let reporting = report(&talking, &[], &[]);
    let record = reporting.contacts.get(&call(1, 1, 0).contact_id).unwrap();
    assert_eq!(reporting.agents.work_of(record).talked_ms(), Millis(21));
    assert_eq!(reporting.live_board(&company(), |_| true), LiveBoard::default());
}

#[test]
fn the_live_board_counts_who_waits_who_talks_and_who_is_ready_and_can_be_called() {
    let phone = registered(&agent(0), &id("nod_one"));
    let gone = unregistered(&agent(0));
    let reporting = report(
        &[
            (0, call(1, 1, 0).arrived()),
            (5, call(1, 1, 0).requested()),
            (1, call(2, 1, 0).arrived()),
            (3, call(2, 1, 0).requested()),
            (2, call(3, 1, 0).arrived()),
            (3, call(3, 1, 0).requested()),
            (9, call(3, 1, 1).connected()),
        ],
        &[
            (0, agent_fact(0, 0, 0)),
            (1, agent_fact(2, 0, 0)),
            (1, phone.clone()),
            (0, agent_fact(0, 1, 0)),
            (1, agent_fact(2, 1, 0)),
        ],
        &[],
    );
    let expected = LiveBoard {
        live_contact_count: 3,
        waiting_count: 2,
        talking_count: 1,
        longest_waiting_since: Some(Timestamp(3)),
        ready_agent_count: 1,
        signed_in_agent_count: 2,
    };
    assert_eq!(reporting.live_board(&company(), |_| true), expected);
    let ready = [(0, agent_fact(0, 0, 0)), (1, agent_fact(2, 0, 0)), (1, phone), (2, gone)];
    assert_eq!(report(&[], &ready, &[]).live_board(&company(), |_| true).ready_agent_count, 0);
}

#[test]
fn a_contact_that_is_taken_out_and_put_back_changes_no_digest() {
    let whole = report(
        &[
            (10, call(1, 1, 0).arrived()),
            (20, call(1, 1, 0).requested()),
            (30, call(1, 1, 1).connected()),
            (50, call(1, 1, 1).disconnected()),
            (50, call(1, 1, 0).ended(ContactEndCause::Completed)),
            (60, call(2, 1, 0).arrived()),
        ],
        &[
            (0, agent_fact(0, 0, 1)),
            (25, agent_fact(4, 0, 1)),
            (30, agent_fact(5, 0, 1)),
            (50, agent_fact(6, 0, 1)),
        ],
        &[],
    );
    let mut less = whole.clone();
    let contact_id = call(1, 1, 0).contact_id;
    let work = less.agents.work.of_contact(&contact_id).clone();
    assert!(!work.is_empty() && less.agents.finished()(&contact_id));
    less.agents.work.take_out(&contact_id, &work.digest(&contact_id));
    let mut digest = SetHash::default();
    digest.add(&less.contacts.get(&contact_id).unwrap().state_hash());
    let record = less.contacts.take_out(&contact_id, &digest).unwrap();
    assert_eq!((less.contacts.len(), less.state_hash()), (1, whole.state_hash()));
    less.contacts.put_back(record);
    less.agents.work.put_back(&contact_id, work);
    assert_eq!(less, whole);
}

#[test]
fn a_fact_after_the_end_of_a_contact_opens_no_work() {
    let call = call(1, 1, 0);
    let facts = [(0, call.arrived()), (5, call.ended(ContactEndCause::Abandoned)), (9, call.requested())];
    assert!(report(&facts, &[], &[]).agents.finished()(&call.contact_id));
}

#[test]
fn a_callback_counts_beside_the_visits_of_callers_who_held_the_line() {
    let callback = |n| {
        let call = call(n, 1, 0);
        [(5, call.arrived()), (10, call.requested()), (20, call.promised())]
    };
    let again = call(1, 2, 1);
    let mut facts = callback(1).to_vec();
    facts.extend([(30, again.requested()), (40, again.connected()), (90, again.disconnected())]);
    facts.push((90, again.ended(ContactEndCause::Completed)));
    let cells = all_cells(&report(&facts, &[], &[(0, revision(1, 0)), (0, company_defined(20_000))]));
    assert_eq!(cells.len(), 1);
    let IntervalCell { counts, callbacks, work, callback_work, .. } = &cells[0];
    assert!(counts.law_holds() && callbacks.law_holds(), "{cells:?}");
    assert_eq!((counts.entered, callbacks.entered, callbacks.answered), (1, 1, 1));
    assert_eq!((work.talk_ms, callback_work.talk_ms), (Millis(50), Millis(50)));
}

/// Puts the streams of several logs together in another order that keeps each stream's own, and repeats some facts.
fn interleave<F: LogFact>(facts: &[Recorded<F>], choices: &[(u8, bool)]) -> Vec<Recorded<F>> {
    let mut streams: std::collections::BTreeMap<String, std::collections::VecDeque<Recorded<F>>> =
        Default::default();
    for fact in facts {
        streams.entry(fact.meta.stream.clone()).or_default().push_back(fact.clone());
    }
    let mut out: Vec<Recorded<F>> = Vec::new();
    let mut choices = choices.iter().cycle();
    while !streams.is_empty() {
        let (choice, repeat) = choices.next().copied().unwrap_or((0, false));
        let key = streams.keys().nth(usize::from(choice) % streams.len()).unwrap().clone();
        let rest = streams.get_mut(&key).unwrap();
        out.push(rest.pop_front().unwrap());
        if rest.is_empty() {
            streams.remove(&key);
        }
        if repeat {
            let again = out[usize::from(choice) % out.len()].clone();
            out.push(again);
        }
    }
    out
}

proptest! {
    #[test]
    fn repeated_facts_and_another_interleaving_of_contacts_give_the_same_state(
        contact_ops in proptest::collection::vec((0_u8..8, 0_u8..4, 1_u32..3, 0_u8..4, 0_i64..600_000), 1..50),
        choices in proptest::collection::vec((any::<u8>(), any::<bool>()), 1..40),
    ) {
        let mut pen = FactRecorder::default();
        let mut now = 0;
        let mut contacts = Vec::new();
        for (op, n, visit, o, step) in contact_ops {
            now += step;
            contacts.push(pen.write(now, contact_fact(op, n, visit, o)));
        }
        let mut left = Reporting::default();
        contacts.iter().for_each(|it| _ = left.fold_contact(it));
        let mut right = Reporting::default();
        interleave(&contacts, &choices).iter().for_each(|it| _ = right.fold_contact(it));
        prop_assert_eq!(left.state_hash(), right.state_hash());

        let mut restored = Contacts::default();
        left.contacts.records().for_each(|it| restored.restore(it.clone()));
        restored.restore_newest_at(left.contacts.newest_at());
        for record in left.contacts.records() {
            prop_assert_eq!(restored.get(&record.contact_id), Some(record));
        }
        let hash = |contacts: &Contacts| {
            let mut hasher = StateHasher::new();
            contacts.hash_into(&mut hasher);
            hasher.finish()
        };
        prop_assert_eq!(hash(&restored), hash(&left.contacts));
        for cell in all_cells(&left) {
            let first_visits = left.contacts.records().filter_map(|it| it.history.queues.first());
            let offered = first_visits.filter(|it| it.entered_at.floor_to(INTERVAL) == cell.from).count();
            prop_assert_eq!(cell.counts.entered, offered as u64);
            prop_assert!(cell.counts.law_holds());
        }
    }
}
