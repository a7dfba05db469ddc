//! What a client reads of a month under a tariff: lines that multiply, the seconds behind an item, and the contract.

use expect_test::expect;
use trunkline_billing_api::agreements::v1::ListContractsRequest;
use trunkline_billing_api::agreements::v1::agreement_service_server::AgreementService as _;
use trunkline_billing_api::v1::InvoiceLine;
use trunkline_model::facts::{
    Activity, Band, Company, Credit, Due, Fee, Measure, Minimum, MinimumPeriod, Price, ReportFact, Steps,
    Surcharge, SurchargeHours, Tariff,
};
use trunkline_model::vocabulary::{Term, TermMetric, TermPeriod};

use super::measures::{lines_when, published_month};
use super::*;

const TERM: &str = "Answered in time";
const DAY: i64 = 86_400_000;
/// Midnight before 22 January in Berlin.
const SECOND_VERSION: i64 = START + 21 * DAY - 10 * 3_600_000;

fn payer() -> CompanyId {
    company(UsageUnit::TalkTime)
}

fn tariff(seat_price: &str) -> Tariff {
    let band = Band { above_ms: Millis(60_000), above_count: 0, price: euros("0.52"), flat: euros("0") };
    let calls = Price {
        activities: vec![Activity::Talk, Activity::Hold],
        steps: Steps { first_ms: Millis(6_000), next_ms: Millis(6_000), ..Steps::EXACT },
        bands: vec![band],
        ..Price::new("calls", Measure::ContactTime, euros("0.58"))
    };
    let surcharge = |name: &str, weekday| Surcharge {
        name: name.to_owned(),
        basis_points: 2_500,
        hours: vec![SurchargeHours { weekday, from_minute: 630, to_minute: 1_440 }],
        dates: Vec::new(),
        calendar_id: None,
    };
    let past_holiday = Surcharge { dates: vec!["2025-12-25".to_owned()], ..surcharge("Christmas", 4) };
    let credit = Credit {
        term: TERM.to_owned(),
        bonus: false,
        point_basis_points: 10,
        whole_points: false,
        prices: Vec::new(),
        limit_basis_points: 1_000,
        contact_count_max: 0,
    };
    Tariff {
        prices: vec![calls],
        fees: vec![Fee {
            name: "seats".to_owned(),
            price: euros(seat_price),
            unit_count: 3,
            due: Due::Monthly,
            prorated: true,
        }],
        surcharges: vec![surcharge("late shift", 4), surcharge("Sundays", 7), past_holiday],
        minimum: Some(Minimum {
            amount: euros("500"),
            period: MinimumPeriod::Month,
            prorated: false,
            after_credits: false,
        }),
        credits: vec![credit],
        ..Tariff::default()
    }
}

/// Three calls of 31 s on a Thursday: two at 10:00, which fill the first band, and one under the surcharge. One of three was answered
/// in time. Seats cost more from the 22nd.
async fn month(dir: &Path) -> (World, Owned, BillingApi) {
    let mut world = World::new(dir).await;
    let agreed =
        Term { target_basis_points: 8_000, ..Term::new(TERM, TermMetric::ServiceLevel, TermPeriod::Month) };
    let first =
        Contract { company_id: payer(), tariff: Some(Box::new(tariff("90"))), ..samples::contract("a") };
    let second = Contract {
        version: 2,
        effective_at: Timestamp(SECOND_VERSION),
        tariff: Some(Box::new(tariff("100"))),
        ..first.clone()
    };
    let facts = [
        revision(1, START - 1_000),
        DirectoryFact::OperatorDefined(samples::operator()),
        DirectoryFact::CompanyDefined(Company {
            terms: vec![agreed],
            ..samples::company(&name(UsageUnit::TalkTime))
        }),
        DirectoryFact::ContractDefined(first),
        DirectoryFact::ContractDefined(second),
    ];
    world.directory.write(-1_000, facts).await;
    for (number, at) in [(1, 0), (2, 100_000), (3, 2_000_000)] {
        world.call(number, at, UsageUnit::TalkTime).await;
    }
    let published = published_month(payer(), TERM, 1, 3);
    LogWriter::open(&world.platform.log, "reports/0")
        .await
        .write(0, [ReportFact::FiguresPublished(published)])
        .await;
    let owned = world.own(1);
    let bills = BillingApi::new(owned.view.clone(), world.platform.clock.clone());
    let complete = |lines: &[InvoiceLine]| {
        lines.iter().map(|it| it.billed_ms).sum::<i64>() == 108_000
            && lines.iter().any(|it| it.amount_micros < 0)
    };
    lines_when(&bills, &payer(), complete).await;
    (world, owned, bills)
}

#[tokio::test]
async fn every_line_has_its_own_name_and_multiplies() {
    let dir = tempfile::tempdir().unwrap();
    let (_world, owned, bills) = month(dir.path()).await;
    let lines = async |language: &str| {
        let request =
            GetRunningInvoiceRequest { language: language.to_owned(), ..ask(&payer(), "").into_inner() };
        bills.get_running_invoice(Request::new(request)).await.map(|it| it.into_inner().lines)
    };
    let row = |it: &InvoiceLine| {
        let (unit, cents) = (it.unit(), it.amount_micros / 10_000);
        format!(
            "{}: {} {unit:?} × {} / {} = {cents} ct | {}\n",
            it.name, it.quantity, it.unit_price, it.price_per, it.explanation
        )
    };
    expect![[r#"
        Calls, up to 1 min: 60 Second × 0.58 / 60 = 58 ct | Time counted: talk, hold.
        Calls, above 1 min: 12 Second × 0.52 / 60 = 10 ct | Time counted: talk, hold.
        Calls, late shift or Sundays +25 %, above 1 min: 36 Second × 0.65 / 60 = 39 ct | Time counted: talk, hold.
        Seats, contract version 1: 63 Day × 90 / 31 = 18290 ct | Prorated: 21 of 31 days. Units: 3.
        Seats, contract version 2: 30 Day × 100 / 31 = 9677 ct | Prorated: 10 of 31 days. Units: 3.
        Difference to the agreed minimum: 1 LumpSum × 219.26 / 1 = 21926 ct | Minimum 500.00 EUR less 280.74 EUR charged.
        Service credit: Answered in time: -4.6667 Percent × 280.74 / 100 = -1310 ct | Measured 33.33 %, target 80 %. Per percentage point 0.1 % of 280.74 EUR. Cap 10 %.
    "#]].assert_eq(&lines("").await.unwrap().iter().map(row).collect::<String>());
    assert_eq!(lines("ru").await.unwrap()[2].name, "Calls, late shift или Sundays +25 %, свыше 1 мин");
    assert_eq!(lines("fr").await.unwrap_err().code(), Code::InvalidArgument);
    owned.kill().await;
}

#[tokio::test]
async fn an_item_has_the_seconds_that_its_price_counts_and_its_parts_in_each_band() {
    let dir = tempfile::tempdir().unwrap();
    let (_world, owned, bills) = month(dir.path()).await;
    let all = ListRatedItemsRequest { company_id: payer().to_string(), ..Default::default() };
    let items =
        async |request| bills.list_rated_items(Request::new(request)).await.unwrap().into_inner().items;
    let of_call =
        items(ListRatedItemsRequest { contact_id: call(2).contact_id.to_string(), ..all.clone() }).await;
    // The 3 s of ringing and the 20 s of wrap-up are free.
    assert_eq!(
        of_call.iter().map(|it| (it.measured_ms, it.billed_ms)).collect::<Vec<_>>(),
        [(31_000, 24_000), (31_000, 12_000)]
    );
    let breakdown = of_call[0].breakdown.clone().unwrap();
    let counted: Vec<_> = breakdown.counted.iter().map(|it| (it.from_ms - START, it.to_ms - START)).collect();
    assert_eq!(
        (counted, breakdown.rounding_ms, breakdown.free),
        (vec![(103_000, 134_000)], 5_000, Vec::new())
    );
    let parts: Vec<_> = breakdown.parts.iter().map(|it| (it.line_id.as_str(), it.billed_ms)).collect();
    assert_eq!(parts, [("ctr_a/1/calls", 24_000), ("ctr_a/1/calls/2", 12_000)]);
    assert_eq!(
        items(ListRatedItemsRequest { item_id: of_call[0].item_id.clone(), ..all.clone() }).await,
        of_call
    );
    assert_eq!(items(all).await.iter().map(|it| it.breakdown.is_some()).collect::<Vec<_>>(), [false; 4]);
    owned.kill().await;
}

#[tokio::test]
async fn a_company_reads_every_version_of_its_own_contract() {
    let dir = tempfile::tempdir().unwrap();
    let (mut world, owned, bills) = month(dir.path()).await;
    let other = company(UsageUnit::WorkTime);
    let versions = async |company_id: &CompanyId| {
        let request =
            Request::new(ListContractsRequest { company_id: company_id.to_string(), ..Default::default() });
        bills.list_contracts(request).await.map(|it| it.into_inner().versions)
    };
    assert_eq!(versions(&other).await.unwrap_err().code(), Code::NotFound);
    let facts = [
        revision(2, START),
        DirectoryFact::CompanyDefined(samples::company(&name(UsageUnit::WorkTime))),
        DirectoryFact::ContractDefined(contract(UsageUnit::WorkTime, "0.62", 60, 60, "25")),
    ];
    world.directory.write(0, facts).await;
    lines_when(&bills, &other, |lines| !lines.is_empty()).await;

    let own = versions(&payer()).await.unwrap();
    assert_eq!(
        own.iter().map(|it| (it.version, it.to_ms)).collect::<Vec<_>>(),
        [(1, SECOND_VERSION), (2, 0)]
    );
    assert_eq!(own[1].tariff, trunkline_proto::convert::tariff(&tariff("100")));
    let one_price = versions(&other).await.unwrap().remove(0).tariff.unwrap();
    assert_eq!((one_price.prices[0].name.as_str(), one_price.minimum.is_some()), ("work_time", true));
    owned.kill().await;
}
