use std::collections::BTreeMap;

use proptest::prelude::*;
use trunkline_billing_rules::{Ledger, Month, Unpriced, state_hash_of};
use trunkline_invariants::{History, Scratch, recount};
use trunkline_model::facts::{Activity, BillingFact, Delivered, Outcome, Recorded, UsageUnit, WorkSpan};
use trunkline_model::kernel::{Projection, StateHash, StateHasher};
use trunkline_model::samples::{FactRecorder, euros, id};
use trunkline_model::vocabulary::{Cell, Channel, CompanyId, Epoch, LogName, Millis, Position, Timestamp};
use trunkline_runtime::health::Health;
use trunkline_runtime_host::database::admin::{DatabaseSummary, DayDifference};
use trunkline_runtime_host::sources::Mark;
use trunkline_runtime_log::FenceState;

use super::enter::Totals;
use super::*;
use crate::query::CompanyLedger;
use crate::view::{LedgerRole, SharedView};

/// 2026-03-01T00:00Z.
const MARCH: i64 = 1_772_323_200_000;
const HOUR: i64 = 3_600_000;

fn company(n: u8) -> CompanyId {
    id(&format!("cmp_{}", n % 3))
}

/// One fact of each kind, about so few items that they collide.
fn fact(kind: u8, n: u8, hours: i64) -> (i64, BillingFact) {
    let at = MARCH + hours * HOUR;
    let (item_id, company_id) = (id(&format!("itm_{n}")), company(n));
    let (from, to) = (Timestamp(at), Timestamp(at + 30 * HOUR));
    let fact = match kind % 4 {
        0 => BillingFact::UsageRated {
            item_id,
            company_id,
            contract_id: id("ctr_one"),
            contract_version: 1,
            unit: UsageUnit::TalkTime,
            contact_id: None,
            agent_id: None,
            session_id: None,
            measured_ms: Millis(hours),
            billed_ms: Millis(hours),
            outage_ms: Millis::ZERO,
            price: euros("1"),
            price_per_ms: Millis(60_000),
            occurred_at: from,
            sliced: true,
            causes: Vec::new(),
        },
        1 => BillingFact::WorkMeasured {
            item_id,
            company_id,
            contact_id: None,
            agent_id: None,
            session_id: None,
            queue_id: None,
            wrap_up_code: String::new(),
            spans: vec![WorkSpan::new(Activity::Talk, from, to)],
            began_at: from,
            ended_at: to,
            sliced: true,
            causes: Vec::new(),
            channel: Channel::Voice,
            language: String::new(),
        },
        2 => BillingFact::UsageUnrated { item_id, company_id, reason: "why".to_owned(), causes: Vec::new() },
        _ => BillingFact::WorkReleased {
            item_id,
            company_id,
            charged: hours % 2 == 0,
            measured_ms: Millis(hours),
            occurred_at: from,
            reason: "so".to_owned(),
            causes: Vec::new(),
        },
    };
    (at, fact)
}

fn record(position: u64, recorded: &Recorded<BillingFact>) -> Delivered<BillingFact> {
    let outcome = Outcome { epoch: Epoch(1), consumed: Vec::new(), facts: vec![recorded.clone()] };
    Delivered { position: Position(position), lane: "billing/0".to_owned(), outcome }
}

fn read(position: u64) -> ReadPosition {
    ReadPosition { mark: Mark { position: Position(position), fence: FenceState::new() }, proof: None }
}

impl Store {
    pub fn state_hash(&self) -> Result<StateHash, DatabaseError> {
        self.totals_and_sequences().map(|(totals, sequences)| state_hash_of(&totals.entries, &sequences))
    }

    pub fn unpriced(&self, only: Option<&CompanyId>) -> Result<Unpriced, DatabaseError> {
        self.unpriced_rows(only).map(unpriced_of)
    }

    fn summary(&self, cell_count: u32) -> Result<DatabaseSummary, DatabaseError> {
        summarise(std::slice::from_ref(self), cell_count)
    }

    fn company_ledger(&self, company_id: &CompanyId) -> CompanyLedger {
        let view = SharedView::of_one_cell(self.clone(), Health::new().component("billing"));
        view.lock().sessions.insert(Cell(0), self.clone());
        view.lock().caught_up(Cell(0), LedgerRole::Owner);
        let runtime = tokio::runtime::Builder::new_current_thread().build().unwrap();
        runtime.block_on(CompanyLedger::open(&view, company_id, Timestamp(0))).unwrap()
    }
}

fn differences(store: &Store, history: &History) -> Vec<DayDifference> {
    let (stored, mut logged) = (store.summary(1).unwrap(), DatabaseSummary::default());
    recount::ledger(history.logs(), &stored.read, &Scratch::default(), |company, at, sums| {
        logged.add(company, at, sums)
    })
    .unwrap();
    stored.differences(&logged)
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 16, ..ProptestConfig::default() })]

    /// A ledger on disk is the ledger in memory: for any facts, in any order, repeated, and cut into records in any way.
    #[test]
    fn a_ledger_on_disk_has_what_one_in_memory_has(
        facts in proptest::collection::vec((any::<u8>(), 0_u8..9, 0_i64..1_400), 1..40),
        again in proptest::collection::vec(any::<proptest::sample::Index>(), 0..10),
        step in 1_usize..7,
    ) {
        let dir = tempfile::tempdir().unwrap();
        let store = Store::open(&dir.path().join("ledger.redb")).unwrap();
        let (mut pen, mut memory) = (FactRecorder::default(), Ledger::default());
        let facts: Vec<_> = facts.into_iter().map(|(kind, n, hours)| {
            let (at, fact) = fact(kind, n, hours);
            pen.write(at, fact)
        }).collect();
        let all: Vec<_> = facts.iter().chain(again.iter().map(|it| it.get(&facts))).collect();
        for (nth, facts) in all.chunks(step).enumerate() {
            facts.iter().for_each(|it| memory.fold(it));
            let records: Vec<_> = facts.iter().map(|it| record(nth as u64, it)).collect();
            store.enter("ledger", Cell(0), &records, &[], &read(nth as u64)).unwrap();
        }
        let billing = all.iter().map(|it| (Cell(0), record(0, it))).collect();
        prop_assert_eq!(differences(&store, &History { billing, ..History::default() }), []);
        prop_assert_eq!(store.state_hash().unwrap(), memory.state_hash());
        prop_assert_eq!(store.totals().unwrap().item_count as usize, memory.item_count());
        for (month, company_id) in ["2026-03", "2026-04"].into_iter().flat_map(|it| (0..3).map(move |n| (it, company(n)))) {
            let month = Month::parse(month).unwrap();
            let (from, to) = month.bounds("UTC").unwrap();
            let part = store.company_ledger(&company_id).within(month, (from, to)).unwrap();
            let shown = |ledger: &Ledger| {
                let items: Vec<_> = ledger.items_of(&company_id, from, to).cloned().collect();
                let measured: Vec<_> = ledger.measured_in(&company_id, from, to).cloned().collect();
                (items, measured, ledger.next_sequence(company_id.as_str()))
            };
            prop_assert_eq!(shown(&part), shown(&memory));
        }
    }
}

#[test]
fn a_write_that_arrives_again_after_later_ones_changes_nothing() {
    let dir = tempfile::tempdir().unwrap();
    let store = Store::open(&dir.path().join("ledger.redb")).unwrap();
    let mut pen = FactRecorder::default();
    // The last one releases the unrated work of the third.
    let records = [(0, 1), (1, 2), (2, 3), (3, 3)].map(|(kind, n)| {
        let (at, fact) = fact(kind, n, 10);
        record(kind.into(), &pen.write(at, fact))
    });
    let enter = |it: &Delivered<BillingFact>| {
        store.enter("ledger", Cell(0), std::slice::from_ref(it), &[], &read(it.position.0)).unwrap();
    };
    let state = || {
        let read = store.read_to("ledger", LogName::Billing, Cell(0)).unwrap().unwrap();
        (store.state_hash().unwrap(), store.totals().unwrap(), read.mark)
    };
    records.iter().for_each(enter);
    let once = state();
    assert_eq!((once.1.item_count, once.1.unrated_count, once.2.position), (2, 0, Position(3)));
    for it in &records {
        enter(it);
        assert_eq!(state(), once);
    }
}

#[test]
fn a_lost_item_differs_from_the_log_and_an_unread_one_does_not() {
    let dir = tempfile::tempdir().unwrap();
    let store = Store::open(&dir.path().join("ledger.redb")).unwrap();
    let mut pen = FactRecorder::default();
    let records = [0, 1, 2].map(|n| {
        let (at, fact) = fact(0, n * 3, 6);
        record(n.into(), &pen.write(at, fact))
    });
    let history = History { billing: records.clone().map(|it| (Cell(0), it)).into(), ..History::default() };
    store.enter("ledger", Cell(0), &records[..1], &[], &read(0)).unwrap();
    assert_eq!(differences(&store, &history), []);
    store.enter("documents", Cell(0), &records[2..], &[], &read(2)).unwrap();
    let is_determined =
        |read| recount::ledger(history.logs(), &read, &Scratch::default(), |_, _, _| {}).unwrap();
    assert!(!is_determined(store.summary(1).unwrap().read));
    store.enter("ledger", Cell(0), &[], &[], &read(2)).unwrap();
    assert!(is_determined(store.summary(1).unwrap().read));
    let figures = [("amount_micros", 200, 300), ("billed_ms", 12, 18), ("items", 2, 3)];
    let figures = figures.map(|(name, stored, logged)| (name.to_owned(), stored, logged)).into();
    assert_eq!(
        differences(&store, &history),
        [DayDifference { company_id: "cmp_0".to_owned(), day: Timestamp(MARCH), figures }]
    );
}

#[test]
fn a_month_that_changed_is_not_settled_any_more() {
    let dir = tempfile::tempdir().unwrap();
    let store = Store::open(&dir.path().join("ledger.redb")).unwrap();
    let (mut pen, company_id) = (FactRecorder::default(), company(0));
    let definitions = StateHasher::new().finish();
    let months: BTreeMap<&str, (Timestamp, Timestamp)> = ["2026-03", "2026-04"]
        .into_iter()
        .map(|it| (it, Month::parse(it).unwrap().bounds("UTC").unwrap()))
        .collect();
    let settled = |month: &str| store.settled(&company_id, month, &definitions).unwrap().is_some();
    let mut enter = |position: u64, hours: i64| {
        let (at, fact) = fact(0, position as u8 * 3, hours);
        store
            .enter("ledger", Cell(0), &[record(position, &pen.write(at, fact))], &[], &read(position))
            .unwrap();
    };
    for (month, reach) in &months {
        let settling = store.begin_settling(&company_id, month, *reach, &definitions).unwrap();
        store.settle(&settling, Vec::new()).unwrap();
    }
    enter(1, 2_000);
    assert!(settled("2026-03") && settled("2026-04"), "work of May changes neither");
    enter(2, 10);
    assert!(!settled("2026-03") && settled("2026-04"), "late work of March");

    // A fact that arrives while a month is added up is not missed.
    let settling = store.begin_settling(&company_id, "2026-03", months["2026-03"], &definitions).unwrap();
    enter(3, 20);
    store.settle(&settling, Vec::new()).unwrap();
    assert!(!settled("2026-03"));
}

#[test]
fn a_store_of_version_1_keeps_its_items_and_forgets_its_settled_months_and_open_work() {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("ledger.redb");
    let store = Store::open(&path).unwrap();
    let (at, fact) = fact(0, 0, 10);
    store
        .enter("ledger", Cell(0), &[record(1, &FactRecorder::default().write(at, fact))], &[], &read(1))
        .unwrap();
    let definitions = StateHasher::new().finish();
    let settling =
        store.begin_settling(&company(0), "2026-03", (Timestamp(0), Timestamp(at)), &definitions).unwrap();
    store.settle(&settling, Vec::new()).unwrap();
    let as_version_1 = store.write(|write| {
        write.delete_table(tables::FILES).unwrap();
        write.open_table(tables::OPEN_WORK).unwrap().insert("0", b"of another form".as_slice()).unwrap();
        write
            .open_table(tables::META)
            .unwrap()
            .insert(trunkline_runtime_host::database::VERSION_KEY, [1].as_slice())
            .unwrap();
        Ok(())
    });
    as_version_1.and_then(|()| store.sync()).unwrap();
    drop(store);

    let store = Store::open(&path).unwrap();
    assert_eq!(store.totals().unwrap().item_count, 1);
    assert_eq!(store.settled(&company(0), "2026-03", &definitions).unwrap(), None);
    assert!(store.open_work(Cell(0)).unwrap().is_none());
    store.summary(1).unwrap();
}

#[test]
fn a_file_that_is_no_store_is_put_aside() {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("ledger.redb");
    std::fs::write(&path, vec![7; 100_000]).unwrap();
    let store = Store::open_or_quarantine(&path).unwrap();
    assert_eq!(store.totals().unwrap(), Totals::default());
    assert!(dir.path().join("ledger.redb.quarantined-1").is_file());
}
