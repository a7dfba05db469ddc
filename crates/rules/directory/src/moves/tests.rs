use std::collections::BTreeMap;

use trunkline_model::facts::DirectoryFact;
use trunkline_model::kernel::Decider;
use trunkline_model::samples::id;
use trunkline_model::vocabulary::{Epoch, Position};

use super::*;
use crate::fixture::good;
use crate::{ApplyRevision, Rejection};

const LOG: LogName = LogName::Campaigns;

fn minute(count: i64) -> Timestamp {
    Timestamp(count * 60_000)
}

/// The revision that has everything in `cell` from the minute `at` on.
fn revision(
    directory: &Directory,
    now: Timestamp,
    at: i64,
    cell: u32,
) -> Result<Vec<DirectoryFact>, Rejection> {
    let mut wanted = good();
    wanted.companies.iter_mut().for_each(|it| it.wanted.cell = Cell(cell));
    wanted.agents.iter_mut().for_each(|it| it.wanted.cell = Cell(cell));
    let order = ApplyRevision {
        wanted: Some(wanted),
        withdraws: None,
        author: "ada".to_owned(),
        effective_at: Some(minute(at)),
        base_revision: directory.revision(),
        source_sha256: String::new(),
        cell_count: 3,
    };
    directory.decide(now, order)
}

/// One cell for each ten minutes. Of the two facts that mark a move, each revision keeps as many as its release wrote.
fn through(cells: &[u32], mark_count: impl Fn(i64) -> u8) -> Directory {
    let mut directory = Directory::default();
    for (nth, cell) in (0..).zip(cells) {
        let mut facts = revision(&directory, minute(10 * nth), 10 * nth, *cell).unwrap();
        facts.retain(|it| match it {
            DirectoryFact::CompanyMoved { .. } => mark_count(nth) >= 1,
            DirectoryFact::ArticlesMoved { .. } => mark_count(nth) >= 2,
            _ => true,
        });
        facts.iter().for_each(|it| directory.evolve(it));
    }
    directory
}

fn company() -> CompanyId {
    good().companies.remove(0).wanted.company_id
}

#[test]
fn a_move_of_a_company_without_an_inbox_takes_along_what_its_release_took() {
    let directory = through(&[0, 1, 2, 0], |nth| [0, 0, 1, 2][nth as usize]);
    let moved =
        |at, from, to| CompanyMove { company_id: company(), at: minute(at), from: Cell(from), to: Cell(to) };
    assert_eq!(
        [LOG, LogName::Threads].map(|log| directory.moves(log, &company(), minute(40))),
        [vec![moved(20, 1, 2), moved(30, 2, 0)], vec![moved(30, 2, 0)]]
    );
}

#[test]
fn a_planned_move_can_be_undone_until_a_minute_before_it() {
    let mut directory = through(&[0, 1], |_| 2);
    let Err(Rejection::Problems(problems)) = revision(&directory, Timestamp(minute(9).0 + 1), 10, 0) else {
        panic!("accepted")
    };
    assert!(problems[0].reason.contains("within a minute"), "{problems:?}");
    revision(&directory, minute(9), 10, 0).unwrap().iter().for_each(|it| directory.evolve(it));
    assert_eq!(directory.moves(LOG, &company(), minute(30)), []);
}

#[test]
fn a_cell_that_is_two_moves_behind_gives_the_company_away_before_it_takes_it_back() {
    let (directory, mut rows) = (through(&[0, 1, 0], |_| 2), BTreeMap::new());
    let other =
        CellMoves { rows: &BTreeMap::new(), directory: &directory, log: LOG, cell: Cell(1), now: minute(5) };
    assert_eq!((other.holds(&company()), other.next_task(&company()).unwrap().0), (false, MoveTask::Copy));
    assert_eq!(CellMoves { cell: Cell(0), ..other }.next_task(&company()), None);
    for (holds, task, at, stage) in [
        (true, MoveTask::Leave, 10, MoveStage::Left),
        (false, MoveTask::Copy, 20, MoveStage::Copying),
        (false, MoveTask::Copy, 20, MoveStage::Arrived),
        (true, MoveTask::Follow, 20, MoveStage::Finished),
    ] {
        let moves = CellMoves { rows: &rows, cell: Cell(0), now: minute(30), ..other };
        let (next, moved) = moves.next_task(&company()).unwrap();
        assert_eq!((moves.holds(&company()), next, moved.at), (holds, task, minute(at)));
        let step = moves.step(&moved, stage);
        fold_step(&mut rows, LOG, &company(), &step);
    }
    assert_eq!(
        CellMoves { rows: &rows, cell: Cell(0), now: minute(30), ..other }.next_task(&company()),
        None
    );
}

#[test]
fn a_record_is_copied_once_also_when_a_recovery_uses_its_position_again() {
    let record = |(cell, epoch, position, fact_number)| CopiedRecord {
        log: LOG,
        cell: Cell(cell),
        recovery_epoch: Epoch(epoch),
        position: Position(position),
        fact_number,
        facts: Vec::new(),
    };
    let (mut rows, records) = (BTreeMap::new(), vec![record((0, 0, 7, 1))]);
    let step = MoveStep {
        moved_at: minute(1),
        stage: MoveStage::Copying,
        released_at: minute(0),
        cursor: Vec::new(),
        records,
    };
    fold_step(&mut rows, LOG, &company(), &step);
    let moves =
        CellMoves { rows: &rows, directory: &Directory::default(), log: LOG, cell: Cell(1), now: minute(1) };
    let lacks = |it| moves.lacks(&company(), &record(it));
    assert_eq!([(0, 0, 6, 5), (0, 0, 7, 1), (1, 0, 9, 0)].map(lacks), [false; 3]);
    assert_eq!([(0, 0, 7, 2), (0, 1, 3, 0), (2, 0, 0, 0)].map(lacks), [true; 3]);
    assert!(moves.lacks(&id("cmp_other"), &record((0, 0, 7, 1))));
}

#[test]
fn the_cell_with_the_companys_data_restores_its_suppressions_whichever_cell_wrote_them() {
    // Cell 1 wrote them. The recovery has lost the arrival, the move, or the company.
    for (cells, expected) in [(&[0, 1][..], [true, false]), (&[0], [true, false]), (&[], [false, true])] {
        let (rows, directory) = (&BTreeMap::new(), &through(cells, |_| 2));
        let restores = |cell| {
            CellMoves { rows, directory, log: LOG, cell: Cell(cell), now: minute(30) }
                .restores(&company(), cell == 1)
        };
        assert_eq!([0, 1].map(restores), expected, "{cells:?}");
    }
}
