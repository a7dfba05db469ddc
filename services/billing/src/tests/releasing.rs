//! Suspended work: listed with its cause, released once, and never charged twice.

use trunkline_billing_api::v1::{
    GetWorkBalanceRequest, ListSuspendedWorkRequest, ReleaseWorkRequest, SuspendedWork, WorkFate,
};

use super::*;

impl World {
    /// A session that ended without having begun.
    async fn lost_session(&mut self, at: i64) {
        self.agents.write(at, [signed_out(&id("agt_anna"))]).await;
    }
}

async fn suspended(bills: &BillingApi, company_id: &CompanyId) -> Vec<SuspendedWork> {
    let request = ListSuspendedWorkRequest {
        company_id: company_id.to_string(),
        month: "2026-01".into(),
        ..Default::default()
    };
    bills.list_suspended_work(Request::new(request)).await.unwrap().into_inner().work
}

/// By fate, with count and time.
async fn balance(bills: &BillingApi, company_id: &CompanyId) -> Vec<(WorkFate, u64, i64)> {
    let request = GetWorkBalanceRequest { company_id: company_id.to_string(), month: "2026-01".into() };
    let parts = bills.get_work_balance(Request::new(request)).await.unwrap().into_inner().parts;
    parts.iter().map(|it| (it.fate(), it.work_count, it.measured_ms)).collect()
}

#[tokio::test]
async fn a_session_that_never_began_is_charged_for_the_time_that_the_operator_says() {
    let dir = tempfile::tempdir().unwrap();
    let mut world = World::new(dir.path()).await;
    world.define(-1_000).await;
    let store = world.store("kept");
    let owned = world.own_with(1, &store);
    world.lost_session(3_000_000).await;
    let company_id = company(UsageUnit::SignedInTime);
    owned.until_items(0).await;
    while store.totals().unwrap().unrated_count == 0 {
        tokio::time::sleep(Duration::from_millis(1)).await;
    }
    let bills = BillingApi::new(owned.view.clone(), world.platform.clock.clone());
    let work = suspended(&bills, &company_id).await;
    assert_eq!(work.len(), 1);
    assert_eq!(
        (work[0].reason.as_str(), work[0].contradictory),
        ("the session ended without having begun", true)
    );
    assert_eq!(balance(&bills, &company_id).await, [(WorkFate::Suspended, 1, 0)]);

    let release = |from: i64, to: i64, free: bool, reason: &str| {
        Request::new(ReleaseWorkRequest {
            company_id: company_id.to_string(),
            item_id: work[0].item_id.clone(),
            began_at_ms: if free { 0 } else { START + from },
            ended_at_ms: if free { 0 } else { START + to },
            free,
            reason: reason.into(),
        })
    };
    let cases = [
        (release(3_000_000, 0, false, "x"), Code::InvalidArgument),
        (release(0, 90_000_000, false, "x"), Code::InvalidArgument),
        (release(0, 3_000_000, false, " "), Code::InvalidArgument),
    ];
    for (request, code) in cases {
        assert_eq!(bills.release_work(request).await.unwrap_err().code(), code);
    }
    // Half an hour at 21.50 EUR an hour.
    let charged = bills.release_work(release(0, 1_800_000, false, "The desktop had crashed.")).await.unwrap();
    assert_eq!((charged.get_ref().charged, charged.get_ref().measured_ms), (true, 1_800_000));
    let again = bills.release_work(release(0, 3_000_000, false, "Twice")).await.unwrap();
    assert_eq!(again.get_ref(), charged.get_ref(), "the first decision stands");
    let invoice = bills.get_running_invoice(ask(&company_id, "2026-01")).await.unwrap().into_inner();
    assert_eq!((invoice.total_micros, invoice.lines[0].item_count), (10_750_000, 1));
    assert_eq!(suspended(&bills, &company_id).await, []);
    assert_eq!(balance(&bills, &company_id).await, [(WorkFate::Charged, 1, 1_800_000)]);
    let hash = owned.hash();
    owned.kill().await;

    // All logs again from the beginning: the contradiction is found again, and stays released.
    let anew = world.own(2);
    anew.until_items(1).await;
    assert_eq!(anew.hash(), hash);
    let bills = BillingApi::new(anew.view.clone(), world.platform.clock.clone());
    assert_eq!(suspended(&bills, &company_id).await, []);
    anew.kill().await;
}

#[tokio::test]
async fn work_without_a_contract_is_made_free_or_waits_for_one() {
    let dir = tempfile::tempdir().unwrap();
    let mut world = World::new(dir.path()).await;
    let company_id = company(UsageUnit::TalkTime);
    let company_only = DirectoryFact::CompanyDefined(samples::company(&name(UsageUnit::TalkTime)));
    world.directory.write(-1_000, [revision(1, START - 1_000), company_only]).await;
    let owned = world.own(1);
    world.call(1, 0, UsageUnit::TalkTime).await;
    world.call(2, 100_000, UsageUnit::TalkTime).await;
    let bills = BillingApi::new(owned.view.clone(), world.platform.clock.clone());
    owned.until_items(0).await;
    while suspended(&bills, &company_id).await.len() < 4 {
        tokio::time::sleep(Duration::from_millis(1)).await;
    }
    let item = |name: &str, free: bool| {
        Request::new(ReleaseWorkRequest {
            company_id: company_id.to_string(),
            item_id: name.into(),
            began_at_ms: if free { 0 } else { START },
            ended_at_ms: if free { 0 } else { START + 1_000 },
            free,
            reason: "A trial".into(),
        })
    };
    assert_eq!(
        bills.release_work(item("itm_t-c1", false)).await.unwrap_err().code(),
        Code::FailedPrecondition
    );
    assert_eq!(bills.release_work(item("itm_t-c9", true)).await.unwrap_err().code(), Code::NotFound);
    for name in ["itm_t-c1", "itm_w-c1"] {
        assert!(!bills.release_work(item(name, true)).await.unwrap().into_inner().charged);
    }
    assert_eq!(suspended(&bills, &company_id).await.len(), 2);

    // The contract counts from the beginning of time, and prices the call that is left.
    world.define(200_000).await;
    owned.until_items(1).await;
    let items = world.billed().await;
    let rated = items.iter().filter(|it| matches!(it.fact, BillingFact::UsageRated { .. }));
    let rated: Vec<_> = rated.filter_map(|it| it.fact.item_id().map(ToString::to_string)).collect();
    assert_eq!(rated, ["itm_t-c2"]);
    assert_eq!(suspended(&bills, &company_id).await, []);
    owned.kill().await;
}
