//! The ledger of an earlier release keeps its items, and gets those that the release missed.

use trunkline_model::vocabulary::{InputPosition, Position};
use trunkline_runtime_host::database::host::DatabaseService;

use super::*;
use crate::hosting::HostedLedger;

fn payer() -> CompanyId {
    company(UsageUnit::WorkTime)
}

impl World {
    /// Three calls in which the customer's phone rings for 50 s and the conversation takes 30 s, with the items of an owner that
    /// counted both and missed the third call.
    async fn of_an_earlier_release(dir: &Path) -> Self {
        let mut world = World::new(dir).await;
        world.define(-1_000).await;
        let mut items = Vec::new();
        for n in 1..=3 {
            let (call, at) = (Call { company_id: payer(), ..call(n) }, i64::from(n) * 100_000);
            world.contacts.write(at, [call.arrived(), call.placed()]).await;
            world.agents.write(at, [call.reserved(), call.accepted()]).await;
            world.contacts.write(at + 50_000, [call.connected()]).await;
            world.leave(at + 80_000, &call).await;
            items.push(BillingFact::UsageRated {
                item_id: id(&format!("itm_w-c{n}")),
                company_id: payer(),
                contract_id: id("ctr_work-time"),
                contract_version: 1,
                unit: UsageUnit::WorkTime,
                contact_id: Some(call.contact_id),
                agent_id: Some(call.agent_id),
                session_id: None,
                measured_ms: Millis(80_000),
                billed_ms: Millis(120_000),
                outage_ms: Millis::ZERO,
                sliced: false,
                price: euros("0.62"),
                price_per_ms: Millis(60_000),
                occurred_at: Timestamp(START + at + 80_000),
                causes: vec![id("evt_accepted"), id("evt_released")],
            });
        }
        items.pop();
        let mut consumed = Vec::new();
        for log in [LogName::Contacts, LogName::Agents] {
            let position: Position = world.platform.log.end(log, Cell(0)).await.unwrap().unwrap();
            consumed.push(InputPosition { log, cell: Cell(0), position });
        }
        let mut ledger = LogWriter::open(&world.platform.log, "billing/0").await;
        let outcome = Outcome { consumed, ..ledger.pen.outcome(START + 400_000, items) };
        ledger.writer.append(&outcome).unwrap().await.unwrap();
        world
    }

    async fn assert_only_the_missed_call_is_added(&self, owned: Owned) {
        owned.until_items(3).await;
        let bills = BillingApi::new(owned.view.clone(), self.platform.clock.clone());
        let line = bills.get_running_invoice(ask(&payer(), "")).await.unwrap().into_inner().lines.remove(0);
        assert_eq!((line.item_count, line.measured_ms, line.billed_ms), (3, 190_000, 300_000));
        assert!(
            line.explanation.ends_with("Simultaneous contacts are each charged their full time."),
            "{line:?}"
        );
        owned.kill().await;
        assert_eq!(self.billed().await.len(), 3);
    }
}

#[tokio::test]
async fn earlier_items_keep_their_measure_wherever_an_owner_is_killed() {
    let dir = tempfile::tempdir().unwrap();
    let world = World::of_an_earlier_release(dir.path()).await;
    for epoch in 2..12 {
        let owned = world.own(epoch);
        for _ in 0..epoch * epoch * 3 {
            tokio::task::yield_now().await;
        }
        owned.kill().await;
    }
    world.assert_only_the_missed_call_is_added(world.own(20)).await;
}

#[tokio::test]
async fn a_store_that_is_rebuilt_before_the_first_tenure_skips_no_item() {
    let dir = tempfile::tempdir().unwrap();
    let world = World::of_an_earlier_release(dir.path()).await;
    let health = world.platform.health.component("billing");
    let old = world.store("old");
    let view = SharedView::of_one_cell(old.clone(), health.clone());
    let path = dir.path().join("rebuilt.redb");
    HostedLedger::new(&world.platform, &view, Cell(0), &old).rebuild(&path, &health).await.unwrap();
    world.assert_only_the_missed_call_is_added(world.own_with(2, &Store::open(&path).unwrap())).await;
}

#[tokio::test]
async fn the_logs_are_read_in_step() {
    let dir = tempfile::tempdir().unwrap();
    let mut world = World::new(dir.path()).await;
    for n in 0..20 {
        world.call(n, i64::from(n) * 86_400_000, UsageUnit::TalkTime).await;
    }
    let log = &world.platform.log;
    let mut inputs = crate::inputs::Inputs::open(log, Cell(0), Default::default()).await.unwrap();
    let (mut ends, mut work_count) = (crate::inputs::Ends::of(log, Cell(0)).await.unwrap(), 0);
    while let Some((work, ..)) = inputs.next_in_step(&mut ends).await.unwrap() {
        work_count += work.len();
        let clocks = inputs.meter.lock().clocks(Cell(0));
        let (contacts, agents) = (clocks.contacts.0.max(START), clocks.agents.0.max(START));
        assert!((contacts - agents).abs() <= 86_400_000, "{clocks:?}");
    }
    assert_eq!(work_count, 40);
}
