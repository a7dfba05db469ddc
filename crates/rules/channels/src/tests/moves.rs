use std::collections::BTreeSet;

use trunkline_directory_rules::moves::CompanyMove;
use trunkline_model::facts::{AnyFact, CaseWorkReason, CopiedRecord, DeliveryStatus, MoveStage, MoveStep};
use trunkline_model::vocabulary::{LogName, Position};

use super::*;
use crate::is_copied;

pub(super) fn two_cells() -> [World; 2] {
    [0, 1].map(|cell| {
        let world = World::new();
        World { state: OwnerState::new(Cell(cell), world.now), name_count: 1_000 * u64::from(cell), ..world }
    })
}

/// Moves the company as the host does, but opens no contact yet.
pub(super) fn hand_over(from: &mut World, to: &mut World) {
    let [former, cell] = [&mut *from, &mut *to].map(|world| world.decide(|it| it.moves().cell));
    let moved = CompanyMove { company_id: id("cmp_aurora"), at: from.now, from: former, to: cell };
    for contact_id in from.index().thread_contacts_of(&moved.company_id) {
        assert!(from.attempt(|it| it.release_company(&moved)).1.threads.is_empty());
        from.decide(|it| it.interrupt_thread(&contact_id));
    }
    from.decide(|it| it.release_company(&moved));
    to.now = from.now + Millis(1_000);
    let threads = from.threads.iter().filter(|it| !matches!(it.fact, ThreadFact::MoveAdvanced { .. }));
    let threads = threads.map(|it| (LogName::Threads, it.meta.clone(), AnyFact::Threads(it.fact.clone())));
    let contacts = from
        .contacts
        .iter()
        .flatten()
        .map(|it| (LogName::Contacts, it.meta.clone(), AnyFact::Contacts(it.fact.clone())));
    for (position, (log, meta, fact)) in (0..).map(Position).zip(threads.chain(contacts)) {
        if is_copied(to.index(), &moved.company_id, &mut BTreeSet::new(), &fact) {
            let records = vec![CopiedRecord {
                log,
                cell: former,
                recovery_epoch: Epoch(0),
                position,
                fact_number: 0,
                facts: vec![Recorded { meta, fact }],
            }];
            to.decide(|it| {
                it.record_move(
                    &moved.company_id,
                    MoveStep { records, ..it.moves().step(&moved, MoveStage::Copying) },
                )
            });
        }
    }
    to.decide(|it| it.adopt_company(&moved, None));
}

#[test]
fn open_threads_go_on_with_their_place_their_agent_or_their_bot() {
    let [mut first, mut second] = two_cells();
    let [waiting, active, with_bot] = [("inb_mail", "a"), ("inb_api", "b"), ("inb_bot", "c")]
        .map(|(inbox, of)| first.write(inbox, of).thread_id);
    let written_at = first.now;
    first.serve(&active);
    first.wait(5_000);
    hand_over(&mut first, &mut second);
    // A message that comes first joins the next contact.
    second.write("inb_api", "b");
    assert!(!second.decide(|it| it.resume_threads(&id("cmp_aurora"))));
    let visit = |thread_id| second.index().live_of(thread_id).unwrap().visit;
    assert_eq!(visit(&waiting).unwrap().enqueued_at, written_at);
    assert_eq!(visit(&active).unwrap().owner.unwrap().agent_id, anna());
    assert_eq!(visit(&with_bot), None);
    assert_eq!(second.new_facts().matches("MessageAdded").count(), 1, "only the new message is charged");

    second.decide(|it| it.end_chat(&waiting));
    second.take_over(0);
    second.decide(|it| it.resume_threads(&id("cmp_aurora")));
    assert_eq!([&first, &second].map(|it| it.index().held_contacts().len()), [0, 2]);
}

#[test]
fn a_request_that_reaches_the_former_cell_late_records_nothing() {
    let [mut first, mut second] = two_cells();
    let thread_id = first.write("inb_mail", "a").thread_id;
    hand_over(&mut first, &mut second);
    let (inbox, incoming, rows) =
        (first.inbox("inb_mail"), first.incoming("", MessageKind::Customer), first.rows.clone());
    let (_, outputs) = first.attempt(|it| it.receive(&inbox, &thread_id, incoming));
    assert!(
        outputs.met_moving_company
            && outputs.threads.is_empty()
            && outputs.contacts.is_empty()
            && first.rows == rows
    );
}

#[test]
fn a_reply_fails_in_the_next_cell_and_the_rows_agree_in_any_order_of_the_logs() {
    let [mut first, mut second] = two_cells();
    let thread_id = first.write("inb_api", "a").thread_id;
    let contact_id = first.serve(&thread_id).contact_id;
    let number = first.reply(&contact_id, 1).unwrap();
    first.decide(|it| it.complete(&anna(), &contact_id, 0, None)).unwrap();
    let sequence = first.index().sequence(contact_id.as_str());
    hand_over(&mut first, &mut second);
    second
        .decide(|it| it.report_status(&thread_id, number, DeliveryStatus::Failed, "bounced", Vec::new()))
        .unwrap();
    assert_eq!(second.new_facts(), "ReplyUpdated Arrived Described ThreadAssigned QueueRequested");
    assert_eq!(second.contacts[0][0].meta.sequence, sequence + 1);
    second.write("inb_api", "a");
    hand_over(&mut second, &mut first);
    assert_eq!(first.contact_of(&thread_id), second.contact_of(&thread_id));
    for world in [first, second] {
        let (mut contacts_first, mut threads_first) = (BTreeMap::new(), BTreeMap::new());
        world.threads.iter().for_each(|fact| fold_threads(&mut threads_first, fact));
        for rows in [&mut contacts_first, &mut threads_first] {
            world.fold_into(rows);
            let differing: Vec<_> = rows
                .keys()
                .chain(world.rows.keys())
                .filter(|key| rows.get(*key) != world.rows.get(*key))
                .collect();
            assert_eq!(differing, [] as [&String; 0]);
        }
    }
}

#[test]
fn cases_keep_their_lists_and_their_returns_through_a_move() {
    let [mut first, mut second] = two_cells();
    let [served, returned, later] = [("a", 1), ("b", 1), ("c", HOUR)].map(|(customer, due_in_ms)| {
        let (thread_id, due_at) = (first.answered("inb_api", customer), first.now + Millis(due_in_ms));
        first.change_case(&thread_id, |it| it.due_at = FieldChange::Set(due_at)).unwrap();
        thread_id
    });
    first.wait(MINUTE);
    first.decide(|it| it.return_cases());
    let contact_id = first.serve(&served).contact_id;
    first.decide(|it| it.complete(&anna(), &contact_id, 0, None)).unwrap();
    hand_over(&mut first, &mut second);
    let rows = |world: &World| {
        world.index().returning_threads(&id("cmp_aurora"), world.now + Millis(DAY)).collect::<Vec<_>>()
    };
    second.decide(|it| it.resume_threads(&id("cmp_aurora")));
    assert_eq!(second.index().live_of(&returned).unwrap().case_work, Some(CaseWorkReason::Due));
    assert_eq!(rows(&second), [later]);
    first.wait(DAY);
    let (more, outputs) = first.attempt(|it| it.return_cases());
    assert!(!more && outputs.contacts.is_empty() && !outputs.met_moving_company);
}

#[test]
fn a_customer_that_wrote_during_requested_work_still_waits_after_a_move() {
    let [mut first, mut second] = two_cells();
    let thread_id = first.answered("inb_api", "a");
    first.decide(|it| it.work_on_case(&anna(), &thread_id)).unwrap();
    first.serve(&thread_id);
    first.write("inb_api", "a");
    hand_over(&mut first, &mut second);
    second.decide(|it| it.resume_threads(&id("cmp_aurora")));
    second.wait(HOUR);
    assert_eq!(second.index().live_of(&thread_id).unwrap().case_work, None);
}
