//! The ledger on disk: whatever happens to the process or the file, every item is there once, and costs the same.

use std::path::PathBuf;

use trunkline_model::vocabulary::Position;
use trunkline_runtime::shutdown::Shutdown;

use super::*;
use crate::hosting::{self, HostedLedger};
use crate::store::DatabaseError;

impl World {
    /// A copy of the store as a process killed now would leave it: without the non-durable changes.
    fn killed(&self, store: &Store, name: &str) -> Store {
        let path: PathBuf = self.platform.data_dir.join(format!("{name}.redb"));
        std::fs::copy(store.path(), &path).unwrap();
        Store::open(&path).unwrap()
    }

    /// The state hash of an owner that has read all logs from the start.
    async fn hash_from_the_beginning(&self, epoch: u64, item_count: usize) -> String {
        let owned = self.own(epoch);
        owned.until_items(item_count).await;
        let hash = owned.hash();
        owned.kill().await;
        hash
    }
}

#[tokio::test]
async fn work_that_goes_on_over_a_restart_is_measured_from_its_beginning() {
    let dir = tempfile::tempdir().unwrap();
    let mut world = World::new(dir.path()).await;
    world.define(-1_000).await;
    let store = world.store("kept");
    let owned = world.own_with(1, &store);
    world.call(1, 0, UsageUnit::TalkTime).await;
    let call = Call { company_id: company(UsageUnit::TalkTime), ..call(2) };
    world.answer(100_000, &call).await;
    owned.until_items(1).await;
    owned.kill().await;
    // The next owner starts from the state saved at the start of the last one.
    let again = world.own_with(2, &store);
    again.until_items(1).await;
    again.kill().await;
    let open_work = store.open_work(Cell(0)).unwrap().unwrap();
    let contacts = open_work.marks.0.get(&(LogName::Contacts, Cell(0))).map(|it| it.position);
    assert!(contacts > Some(Position(1)), "{contacts:?}");

    world.leave(160_000, &call).await;
    let last = world.own_with(3, &store);
    last.until_items(2).await;
    let bills = BillingApi::new(last.view.clone(), world.platform.clock.clone());
    let invoice = bills.get_running_invoice(ask(&call.company_id, "")).await.unwrap().into_inner();
    assert_eq!(invoice.lines[0].measured_ms, 31_000 + 60_000);
    last.kill().await;
}

#[tokio::test]
async fn an_owner_killed_at_any_moment_goes_on_from_its_store_and_leaves_every_item_once() {
    let dir = tempfile::tempdir().unwrap();
    let mut world = World::new(dir.path()).await;
    world.define(-1_000).await;
    let mut store = world.store("kept-0");
    let mut at = 0;
    for round in 1..=24_u32 {
        let owned = world.own_with(u64::from(round), &store);
        for n in 0..3 {
            at += 60_000;
            world.call(round * 10 + n, at, UsageUnit::ALL[(n % 2) as usize]).await;
            if (round + n) % 4 == 0 {
                store.sync().unwrap();
            }
            // Each round is interrupted at a different point: while it folds, prices, or waits for the log or the store.
            for _ in 0..(round * 7 + n * 3) % 23 {
                tokio::task::yield_now().await;
            }
        }
        owned.kill().await;
        store = world.killed(&store, &format!("kept-{round}"));
    }
    let owned = world.own_with(100, &store);
    owned.until_items(72).await;
    assert_eq!(world.items_once().await.len(), 72);
    let hash = owned.hash();
    owned.kill().await;
    assert_eq!(world.hash_from_the_beginning(101, 72).await, hash);
}

#[tokio::test]
async fn a_store_of_other_logs_is_built_anew() {
    let (dir, other) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
    let mut elsewhere = World::new(other.path()).await;
    elsewhere.define(-1_000).await;
    let owned = elsewhere.own(1);
    elsewhere.call(7, 0, UsageUnit::TalkTime).await;
    owned.until_items(1).await;
    let store = owned.view.lock().stores[&Cell(0)].clone();
    owned.kill().await;

    let mut world = World::new(dir.path()).await;
    world.define(-1_000).await;
    for n in 1..4 {
        world.call(n, i64::from(n) * 100_000, UsageUnit::WorkTime).await;
    }
    let hash = world.hash_from_the_beginning(1, 3).await;
    // The first tenure finds out, the next one folds the logs.
    let refused = world.own_with(2, &store);
    assert!(matches!(refused.task.await.unwrap(), Stopped::Store(_)));
    let owned = world.own_with(3, &store);
    owned.until_items(3).await;
    assert_eq!(owned.hash(), hash);
    owned.kill().await;
}

#[tokio::test]
async fn a_store_with_a_flaw_answers_until_a_new_one_is_there() {
    let dir = tempfile::tempdir().unwrap();
    let mut world = World::new(dir.path()).await;
    let company_only = DirectoryFact::CompanyDefined(samples::company("free"));
    world.define(-2_000).await;
    world.directory.write(-1_000, [revision(2, START - 1_000), company_only]).await;
    let store = world.store("kept");
    let owned = world.own_with(1, &store);
    world.call(1, 0, UsageUnit::TalkTime).await;
    let free = Call { company_id: id("cmp_free"), ..call(2) };
    world.answer(60_000, &free).await;
    world.leave(61_000, &free).await;
    owned.until_items(1).await;
    while store.unpriced(None).unwrap().all().count() < 2 {
        tokio::time::sleep(Duration::from_millis(1)).await;
    }
    let suspended = || {
        let unpriced = store.unpriced(None).unwrap();
        unpriced
            .all()
            .map(|(whose, month, unit, count)| (whose.clone(), month, unit, count))
            .collect::<Vec<_>>()
    };
    let before = suspended();

    let shutdown = Shutdown::new();
    let health = world.platform.health.component("billing/store");
    let host = hosting::host(&world.platform, &shutdown, Cell(0), store.path().to_owned(), health).await;
    let ledger = HostedLedger::new(&world.platform, &owned.view, Cell(0), &store);
    let stop = shutdown.clone();
    let hosted = tokio::spawn(async move { host.run(ledger, stop.begun()).await });
    let old = store.session();
    store.rebuild().request();
    // It answers and prices until its store is replaced. The new one lacks the newest calls, and waits for the next owner.
    let mut call_count = 1;
    let bills = BillingApi::new(owned.view.clone(), world.platform.clock.clone());
    while !owned.task.is_finished() {
        let answer = bills.get_running_invoice(ask(&company(UsageUnit::TalkTime), "")).await;
        if old.check_session().await.is_ok() {
            assert_eq!(answer.unwrap().into_inner().lines.len(), 1);
        }
        call_count += 1;
        world.call(10 + call_count, i64::from(call_count) * 100_000, UsageUnit::TalkTime).await;
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
    assert!(matches!(owned.task.await.unwrap(), Stopped::Store(DatabaseError::Replaced)));
    let refused = bills.get_running_invoice(ask(&company(UsageUnit::TalkTime), "")).await.unwrap_err();
    assert_eq!(trunkline_runtime::grpc::reason_of(&refused), Some("NOT_CAUGHT_UP"));
    let again = world.own_with(2, &store);
    again.until_items(call_count as usize).await;
    assert_eq!(suspended(), before);
    let hash = again.hash();
    again.kill().await;
    assert_eq!(world.hash_from_the_beginning(3, call_count as usize).await, hash);
    shutdown.begin();
    hosted.await.unwrap().unwrap();
}

#[tokio::test]
async fn a_contact_transferred_over_the_end_of_a_month_and_a_restart_is_rounded_once() {
    // Midnight before 1 February in Berlin.
    const MONTH_END: i64 = 30 * 86_400_000 + 14 * 3_600_000;
    let dir = tempfile::tempdir().unwrap();
    let mut world = World::new(dir.path()).await;
    world.define(-1_000).await;
    let store = world.store("kept");
    let first = Call { company_id: company(UsageUnit::TalkTime), ..call(1) };
    let second = Call { offer_id: id("ofr_second"), agent_id: id("agt_ben"), visit: 2, ..first.clone() };
    let owned = world.own_with(1, &store);
    world.answer(MONTH_END - 20_000, &first).await;
    world.leave(MONTH_END - 13_000, &first).await;
    owned.until_items(1).await;
    owned.kill().await;

    world.answer(MONTH_END + 5_000, &second).await;
    world.leave(MONTH_END + 13_000, &second).await;
    let again = world.own_with(2, &store);
    again.until_items(2).await;
    let bills = BillingApi::new(again.view.clone(), world.platform.clock.clone());
    // 7 s and 8 s are 18 s in steps of 6 s, not 12 s twice.
    for (month, billed_ms) in [("2026-01", 7_000), ("2026-02", 11_000)] {
        let invoice = bills.get_running_invoice(ask(&first.company_id, month)).await.unwrap().into_inner();
        let company_id = first.company_id.to_string();
        let request = ListRatedItemsRequest { company_id, month: month.into(), ..Default::default() };
        let items = bills.list_rated_items(Request::new(request)).await.unwrap().into_inner().items;
        assert_eq!((invoice.lines[0].billed_ms, items[0].billed_ms), (billed_ms, billed_ms), "{month}");
    }
    again.kill().await;
}
