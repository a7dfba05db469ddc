//! A second process follows the owner of a cell, and takes the cell over from its own store.

use std::sync::atomic::AtomicBool;

use trunkline_billing_rules::{Ledger, going_on};
use trunkline_runtime_host::owner::Standby;

use super::*;
use crate::standby::LedgerStandby;

/// Steps the standby until it has caught up with `item_count` items and `unpriced_count` kinds of unpriced work.
async fn follow(
    standby: &mut Box<LedgerStandby>,
    (view, bills): (&SharedView, &BillingApi),
    item_count: u64,
    unpriced_count: usize,
) {
    loop {
        standby.step().await.unwrap();
        let items = view.lock().stores[&Cell(0)].totals().unwrap().item_count;
        let unpriced = bills.list_unpriced_work(Request::new(ListUnpricedWorkRequest::default())).await;
        if items == item_count && unpriced.is_ok_and(|it| it.get_ref().work.len() == unpriced_count) {
            return;
        }
    }
}

#[tokio::test]
async fn a_standby_has_the_owners_ledger_and_bills_a_call_that_spans_the_hand_over_once() {
    let dir = tempfile::tempdir().unwrap();
    let mut world = World::new(dir.path()).await;
    let company_only = DirectoryFact::CompanyDefined(samples::company(&name(UsageUnit::TalkTime)));
    world.directory.write(-1_000, [revision(1, START - 1_000), company_only]).await;
    let owner = world.own(1);
    owner.until_items(0).await;
    world.call(1, 0, UsageUnit::TalkTime).await;

    let store = world.store("standby");
    let view = SharedView::of_one_cell(store.clone(), world.platform.health.component("standby"));
    let bills = BillingApi::new(view.clone(), world.platform.clock.clone());
    let elsewhere = Arc::new(AtomicBool::new(true));
    let mut standby = LedgerStandby::begin(&world.platform, Cell(0), &view, &store, elsewhere).await.unwrap();
    // Without a contract, the talk time and the work time have no price.
    follow(&mut standby, (&view, &bills), 0, 2).await;
    let saved = store.open_work(Cell(0)).unwrap().expect("the first batch saves the open work");
    assert!(saved.marks.0.contains_key(&(LogName::Contacts, Cell(0))));

    // The contracts are retroactive.
    world.define(60_000).await;
    world.call(2, 100_000, UsageUnit::TalkTime).await;
    owner.until_items(2).await;
    follow(&mut standby, (&view, &bills), 2, 0).await;
    assert_eq!(store.state_hash().unwrap().to_string(), owner.hash());

    let third = Call { company_id: company(UsageUnit::TalkTime), ..call(3) };
    world.agents.write(200_000, [third.reserved(), third.accepted()]).await;
    world.contacts.write(200_000, [third.connected()]).await;
    owner.kill().await;
    drop(standby);
    world.contacts.write(231_000, [third.disconnected(), third.ended(ContactEndCause::Completed)]).await;
    world.agents.write(231_000, [third.released(ReleaseOutcome::Completed), third.wrapped_up()]).await;
    let successor = world.own_with(2, &store);
    successor.until_items(3).await;
    assert_eq!(world.items_once().await.len(), 3);
    successor.kill().await;
}

#[tokio::test]
async fn a_running_invoice_does_not_fall_while_a_standby_waits_for_a_lost_owner() {
    let dir = tempfile::tempdir().unwrap();
    let mut world = World::new(dir.path()).await;
    world.define(-1_000).await;
    let (anna, now) = (id("agt_anna"), world.platform.clock.now().0 - START);
    world.agents.write(now - 3_600_000, [signed_in(&anna)]).await;
    let owner = world.own(1);
    owner.until_items(0).await;
    let store = world.store("standby");
    let view = SharedView::of_one_cell(store.clone(), world.platform.health.component("standby"));
    let bills = BillingApi::new(view.clone(), world.platform.clock.clone());
    let elsewhere = Arc::new(AtomicBool::new(true));
    let mut standby = LedgerStandby::begin(&world.platform, Cell(0), &view, &store, elsewhere).await.unwrap();
    follow(&mut standby, (&view, &bills), 0, 0).await;

    // The owner prices a call after the standby's last batch, and is lost before the session ends.
    world.call(1, now - 100_000, UsageUnit::TalkTime).await;
    owner.until_items(1).await;
    owner.kill().await;
    world.agents.write(now, [signed_out(&anna)]).await;
    for (unit, micros) in [(UsageUnit::TalkTime, 290_000), (UsageUnit::SignedInTime, 21_500_000)] {
        let total = async {
            bills.get_running_invoice(ask(&company(unit), "")).await.unwrap().into_inner().total_micros
        };
        // The request comes first, so only its own batch can have brought the call.
        let (total, stepped) = tokio::join!(biased; total, standby.step());
        assert_eq!((total, stepped.is_ok()), (micros, true), "{unit:?}");
    }

    // The session counts once while both the store and the meter have it.
    let successor = world.own(2);
    successor.until_items(2).await;
    successor.kill().await;
    let asked = ask(&company(UsageUnit::SignedInTime), "");
    let going_on = || {
        let view = view.lock();
        let sessions = view.meters[&Cell(0)].sessions(world.platform.clock.now()).into_iter();
        Ledger::from_iter(going_on(&view.terms, sessions, &company(UsageUnit::SignedInTime)))
    };
    let open = going_on();
    let (invoice, _) = tokio::join!(biased; bills.get_running_invoice(asked), standby.step());
    assert_eq!(invoice.unwrap().into_inner().total_micros, 21_500_000);
    let (company_id, terms) = (company(UsageUnit::SignedInTime), view.lock().terms.clone());
    let month = trunkline_billing_rules::Month::parse("2026-01").unwrap();
    let ledger = store.entries(open.items().map(|it| it.item_id.clone())).unwrap();
    let both = trunkline_billing_rules::invoice_of(&terms, &[&ledger, &open], &company_id, month).unwrap();
    assert_eq!((open.item_count(), ledger.item_count(), both.total_micros), (1, 1, 21_500_000));
    assert_eq!(going_on().item_count(), 0);
}
