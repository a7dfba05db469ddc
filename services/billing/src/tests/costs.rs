//! Costs that are passed on, from their record to the workbook of a month's items.

use calamine::{Data, Reader as _, Xlsx};
use futures::TryStreamExt as _;
use trunkline_billing_api::v1::reconciliation_service_server::ReconciliationService as _;
use trunkline_billing_api::v1::{
    CostEntry, DownloadInvoiceRequest, DownloadInvoiceResponse, InvoiceFormat, ListContactAmountsRequest,
    ListCostsRequest, RecordCostsRequest,
};
use trunkline_model::facts::{Measure, Operator, Price, Tariff};
use trunkline_proto::common::v1::Money as WireMoney;

use super::*;
use crate::issuer;
use crate::service::ReconciliationApi;

impl World {
    /// A company that pays for calls and for its carrier's charges. Agent names are hidden from clients.
    async fn define_carrier(&mut self) -> CompanyId {
        let carrier =
            Price { passed_basis_points: 10_500, ..Price::new("carrier", Measure::Passed, euros("0")) };
        let calls = Price::new("calls", Measure::Contacts, euros("2"));
        let company = samples::company("carrier");
        let contract = Contract {
            company_id: company.company_id.clone(),
            tariff: Some(Box::new(Tariff { prices: vec![calls, carrier], ..Tariff::default() })),
            ..samples::contract("carrier")
        };
        let operator = Operator { agents_unnamed: true, ..samples::operator() };
        let company_id = company.company_id.clone();
        let facts = [
            revision(1, START - 1_000),
            DirectoryFact::OperatorDefined(operator),
            DirectoryFact::AgentDefined(samples::agent("anna")),
            DirectoryFact::CompanyDefined(company),
            DirectoryFact::ContractDefined(contract),
        ];
        self.directory.write(-1_000, facts).await;
        company_id
    }
}

fn cost(description: &str, currency: &str, rate_billionths: i64) -> CostEntry {
    CostEntry {
        date: "2026-01-01".to_owned(),
        price_name: "carrier".to_owned(),
        reference: String::new(),
        description: description.to_owned(),
        amount: Some(WireMoney { currency: currency.to_owned(), amount_micros: 100_000_000 }),
        rate_billionths,
        rate_date: String::new(),
    }
}

async fn rows(bills: &BillingApi, company_id: &CompanyId) -> Vec<Vec<String>> {
    let request = DownloadInvoiceRequest {
        company_id: company_id.to_string(),
        invoice_id: "preview".to_owned(),
        month: "2026-01".to_owned(),
        format: InvoiceFormat::ItemsXlsx.into(),
        // Programs that send a language with every format get the same workbook.
        language: "ru".to_owned(),
    };
    let parts = bills.download_invoice(Request::new(request)).await.unwrap().into_inner();
    let parts: Vec<DownloadInvoiceResponse> = parts.try_collect().await.unwrap();
    assert_eq!(parts[0].file_name, "cmp_carrier-2026-01-preview-items.xlsx");
    let content = parts.iter().flat_map(|it| it.content.iter().copied()).collect::<Vec<u8>>();
    assert_eq!(content.len() as u64, parts[0].byte_count);
    let mut workbook = Xlsx::new(std::io::Cursor::new(content)).unwrap();
    let sheet = workbook.worksheet_range("items").unwrap();
    let formulas = workbook.worksheet_formula("items").unwrap();
    assert!(formulas.used_cells().all(|(_, _, it)| it.is_empty()), "text stays text");
    sheet.rows().map(|row| row.iter().map(Data::to_string).collect()).collect()
}

#[tokio::test]
async fn a_cost_is_charged_once_however_often_its_file_is_recorded_and_stands_in_the_workbook() {
    let dir = tempfile::tempdir().unwrap();
    let mut world = World::new(dir.path()).await;
    let company_id = world.define_carrier().await;
    let owned = world.own(1);
    let (platform, view) = (world.platform.clone(), owned.view.clone());
    let store = view.lock().stores[&Cell(0)].session();
    let issuer = tokio::spawn(async move {
        issuer::own(&platform, Epoch(1), &view, &store, &Default::default(), || {}).await.unwrap_err()
    });
    let contact = Call { company_id: company_id.clone(), ..call(1) };
    world.agents.write(0, [contact.reserved()]).await;
    world.agents.write(3_000, [contact.accepted()]).await;
    world.contacts.write(3_000, [contact.connected()]).await;
    world.contacts.write(34_000, [contact.disconnected()]).await;
    world.contacts.write(34_000, [contact.ended(ContactEndCause::Completed)]).await;
    world.agents.write(34_000, [contact.released(ReleaseOutcome::Completed)]).await;
    owned.until_items(1).await;
    while owned.view.lock().orders.is_none() {
        assert!(!issuer.is_finished());
        tokio::time::sleep(Duration::from_millis(1)).await;
    }

    let bills = BillingApi::new(owned.view.clone(), world.platform.clock.clone()).beside(&world.platform);
    let record = async |costs: Vec<CostEntry>| {
        let request = RecordCostsRequest { company_id: company_id.to_string(), costs };
        let answer = bills.record_costs(Request::new(request)).await.map(tonic::Response::into_inner);
        answer.map(|it| (it.recorded_count, it.known_count))
    };
    // Two equal costs in one file count as two; recording the file again adds nothing.
    let formula = "=HYPERLINK(\"http://evil.example\")";
    let file =
        [cost(formula, "EUR", 0), cost("Minutes", "USD", 913_700_000), cost("Minutes", "USD", 913_700_000)];
    assert_eq!(record(file.to_vec()).await.unwrap(), (3, 0));
    assert_eq!(record(file.to_vec()).await.unwrap(), (0, 3));
    // One bad cost keeps the others from being recorded, and is named.
    let refused = record(vec![cost("More", "EUR", 0), cost("Minutes", "CHF", 0)]).await.unwrap_err();
    assert_eq!(refused.code(), Code::InvalidArgument, "{refused}");
    assert!(refused.message().contains("a rate is missing"), "{refused}");
    owned.until_items(4).await;

    let listed = ListCostsRequest { company_id: company_id.to_string(), ..ListCostsRequest::default() };
    assert_eq!(bills.list_costs(Request::new(listed)).await.unwrap().into_inner().costs.len(), 3);
    let invoice = bills.get_running_invoice(ask(&company_id, "")).await.unwrap().into_inner();
    // 105 % of 100 EUR and of twice 100 USD at 0.9137, which is 296.877.
    assert_eq!(invoice.lines.iter().map(|it| it.amount_micros).collect::<Vec<_>>(), [2_000_000, 296_880_000]);

    let rows = rows(&bills, &company_id).await;
    assert_eq!((rows.len(), rows[0][2].as_str(), rows[0][3].as_str()), (5, "agent", "what"));
    assert!(rows[1..].iter().all(|row| row[2].is_empty()), "agents are hidden: {rows:?}");
    assert_eq!(rows.iter().filter(|row| row[3] == formula).count(), 1, "{rows:?}");
    issuer.abort();
    owned.kill().await;
}

#[tokio::test]
async fn the_amounts_of_contacts_wait_for_an_owner_that_lags() {
    let dir = tempfile::tempdir().unwrap();
    let mut world = World::new(dir.path()).await;
    world.define(-1_000).await;
    let (platform, store) = (world.platform.clone(), world.store("lagging"));
    let (view, session) =
        (SharedView::of_one_cell(store.clone(), platform.health.component("billing")), store.session());
    // The owner runs only while this test polls it.
    let mut owner = Box::pin(own(&platform, Cell(0), Epoch(1), &view, &session));
    while view.lock().behind().is_some() {
        tokio::select! {
            ended = &mut owner => panic!("{ended:?}"),
            () = tokio::time::sleep(Duration::from_millis(1)) => {}
        }
    }
    for n in 1..=20 {
        world.call(n, i64::from(n) * 100_000, UsageUnit::TalkTime).await;
    }
    let api = ReconciliationApi::new(Arc::new(BillingApi::new(view.clone(), platform.clock.clone())));
    let request = ListContactAmountsRequest {
        company_id: company(UsageUnit::TalkTime).to_string(),
        month: "2026-01".to_owned(),
        contact_ids: vec!["ctc_c20".to_owned()],
    };
    let parts = tokio::select! {
        biased;
        parts = api.list_contact_amounts(Request::new(request)) => parts.unwrap().into_inner(),
        ended = &mut owner => panic!("{ended:?}"),
    };
    let parts: Vec<_> = parts.try_collect().await.unwrap();
    let charged: Vec<_> = parts.into_iter().flat_map(|it| it.amounts).map(|it| it.contact_id).collect();
    assert_eq!(charged, ["ctc_c20"]);
}
