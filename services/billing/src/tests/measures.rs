//! What billing measures besides the work of agents that has ended.

use trunkline_billing_api::v1::{GetWorkBalanceRequest, InvoiceLine, WorkFate};
use trunkline_model::facts::{
    Activity, Company, Credit, Due, Fee, Figure, FiguresPublished, Measure, MessageAuthor, Price, ReportFact,
    Tariff,
};
use trunkline_model::vocabulary::{Channel, Party, Term, TermMetric, TermPeriod};

use super::*;

const TERM: &str = "answered";

/// The first publication of January, with the figure of one term.
pub(super) fn published_month(
    company_id: CompanyId,
    term: &str,
    numerator: u64,
    denominator: u64,
) -> FiguresPublished {
    let figure = Figure {
        queue_id: None,
        name: Figure::name_of_term(term),
        definition_version: 1,
        numerator,
        denominator,
    };
    FiguresPublished {
        company_id,
        period: "2026-01".to_owned(),
        time_zone: "Europe/Berlin".to_owned(),
        from: Timestamp(START),
        to: Timestamp(START),
        revision: 1,
        figures: vec![figure],
        corrections: Vec::new(),
        cause: None,
        rules_version: 0,
        rule_change: String::new(),
    }
}

/// A company that pays for time without an agent, and less for poor service.
fn tariff() -> Tariff {
    let outside = Price {
        activities: vec![Activity::Outside],
        ..Price::new("outside", Measure::ContactTime, euros("0.60"))
    };
    let credit = Credit {
        term: TERM.to_owned(),
        bonus: false,
        point_basis_points: 100,
        whole_points: false,
        prices: Vec::new(),
        limit_basis_points: 0,
        contact_count_max: 0,
    };
    Tariff {
        prices: vec![
            outside,
            Price::new("menu", Measure::AutomatedTime, euros("0.06")),
            Price::new("replies", Measure::AgentMessages, euros("0.25")),
        ],
        fees: vec![Fee {
            name: "platform".to_owned(),
            price: euros("1000"),
            unit_count: 1,
            due: Due::Monthly,
            prorated: false,
        }],
        credits: vec![credit],
        ..Tariff::default()
    }
}

impl World {
    async fn define_tariff(&mut self) {
        let agreed = Term {
            target_basis_points: 8_000,
            ..Term::new(TERM, TermMetric::ServiceLevel, TermPeriod::Month)
        };
        let company = Company { terms: vec![agreed], ..samples::company("tariff") };
        let contract = Contract {
            company_id: company.company_id.clone(),
            tariff: Some(Box::new(tariff())),
            ..samples::contract("tariff")
        };
        let operator = DirectoryFact::OperatorDefined(samples::operator());
        let facts = [DirectoryFact::CompanyDefined(company), DirectoryFact::ContractDefined(contract)];
        let facts = [revision(1, START - 1_000), operator].into_iter().chain(facts);
        self.directory.write(-1_000, facts).await;
    }
}

/// Polls until the lines are as expected.
pub(super) async fn lines_when(
    bills: &BillingApi,
    company_id: &CompanyId,
    ready: impl Fn(&[InvoiceLine]) -> bool,
) -> Vec<InvoiceLine> {
    let asked = async {
        loop {
            if let Ok(answer) = bills.get_running_invoice(ask(company_id, "")).await {
                let lines = answer.into_inner().lines;
                if ready(&lines) {
                    return lines;
                }
            }
            tokio::time::sleep(Duration::from_millis(1)).await;
        }
    };
    tokio::time::timeout(Duration::from_secs(60), asked).await.expect("the invoice never came to that")
}

fn amount_of(lines: &[InvoiceLine], name: &str) -> Option<i64> {
    let line = lines.iter().find(|it| it.line_id == format!("ctr_tariff/1/{name}"));
    line.map(|it| it.amount_micros)
}

#[tokio::test]
async fn announcements_and_numbers_outside_have_lines_that_lead_to_their_facts() {
    let dir = tempfile::tempdir().unwrap();
    let mut world = World::new(dir.path()).await;
    world.define_tariff().await;
    let owned = world.own(1);
    let call = Call { company_id: id("cmp_tariff"), ..call(1) };
    let contact_id = call.contact_id.clone();
    let greeting = ContactFact::PromptFinished {
        contact_id: contact_id.clone(),
        prompt: "hello".to_owned(),
        played_ms: Millis(20_000),
    };
    let outside = ContactFact::OutsideDisconnected {
        contact_id,
        company_id: call.company_id.clone(),
        queue_id: call.queue_id.clone(),
        visit: 1,
        leg_id: id("leg_outside"),
        talked_ms: Millis(30_000),
        by: Party::Caller,
        interpreter: None,
        interpreted_ms: Millis::ZERO,
    };
    world.contacts.write(0, [call.arrived()]).await;
    world.contacts.write(20_000, [greeting, call.requested()]).await;
    world.contacts.write(60_000, [outside, call.ended(ContactEndCause::Completed)]).await;

    let bills = BillingApi::new(owned.view.clone(), world.platform.clock.clone());
    let lines = lines_when(&bills, &call.company_id, |lines| amount_of(lines, "menu").is_some()).await;
    assert_eq!((amount_of(&lines, "menu"), amount_of(&lines, "outside")), (Some(20_000), Some(300_000)));
    let request = ListRatedItemsRequest {
        company_id: call.company_id.to_string(),
        line_id: "ctr_tariff/1/menu".to_owned(),
        ..Default::default()
    };
    let items = bills.list_rated_items(Request::new(request)).await.unwrap().into_inner().items;
    let told: Vec<_> =
        items.iter().map(|it| (it.item_id.as_str(), it.agent_id.as_str(), it.billed_ms)).collect();
    assert_eq!(told, [("itm_l-c1", "", 20_000)]);
    assert_eq!(items[0].cause_event_ids, ["evt_contacts-ctc-c1-2", "evt_contacts-ctc-c1-4"]);
    owned.kill().await;
}

fn message(chat: &Call, number: u64, author: MessageAuthor) -> ContactFact {
    ContactFact::ContactMessageAdded {
        contact_id: chat.contact_id.clone(),
        company_id: chat.company_id.clone(),
        queue_id: chat.queue_id.clone(),
        channel: Channel::Chat,
        thread_id: "thr_1".to_owned(),
        message_number: number,
        author,
        agent_id: (author == MessageAuthor::Agent).then(|| chat.agent_id.clone()),
        first_reply: false,
    }
}

#[tokio::test]
async fn replies_are_charged_once_across_a_takeover_and_their_line_leads_to_their_facts() {
    let dir = tempfile::tempdir().unwrap();
    let mut world = World::new(dir.path()).await;
    world.define_tariff().await;
    let chat = Call { company_id: id("cmp_tariff"), ..call(1) };
    let owned = world.own(1);
    world
        .contacts
        .write(0, [message(&chat, 1, MessageAuthor::Customer), message(&chat, 2, MessageAuthor::Agent)])
        .await;
    let bills = BillingApi::new(owned.view.clone(), world.platform.clock.clone());
    lines_when(&bills, &chat.company_id, |lines| amount_of(lines, "replies") == Some(250_000)).await;
    owned.kill().await;

    world.contacts.write(9_000, [message(&chat, 3, MessageAuthor::Agent)]).await;
    let owned = world.own(2);
    let bills = BillingApi::new(owned.view.clone(), world.platform.clock.clone());
    lines_when(&bills, &chat.company_id, |lines| amount_of(lines, "replies") == Some(500_000)).await;
    let request = ListRatedItemsRequest {
        company_id: chat.company_id.to_string(),
        line_id: "ctr_tariff/1/replies".to_owned(),
        ..Default::default()
    };
    let items = bills.list_rated_items(Request::new(request)).await.unwrap().into_inner().items;
    let traced: Vec<_> = items
        .iter()
        .map(|it| format!("{} {} {}", it.item_id, it.contact_id, it.cause_event_ids.concat()))
        .collect();
    assert_eq!(
        traced,
        ["itm_m-c1-2 ctc_c1 evt_contacts-ctc-c1-2", "itm_m-c1-3 ctc_c1 evt_contacts-ctc-c1-3"]
    );
    assert_eq!(world.billed().await.len(), 2);
    owned.kill().await;
}

#[tokio::test]
async fn service_below_a_term_takes_a_part_off_as_soon_as_its_figures_are_published() {
    let dir = tempfile::tempdir().unwrap();
    let mut world = World::new(dir.path()).await;
    world.define_tariff().await;
    let owned = world.own(1);
    let bills = BillingApi::new(owned.view.clone(), world.platform.clock.clone());
    let company_id = id("cmp_tariff");
    let lines = lines_when(&bills, &company_id, |_| true).await;
    assert_eq!((amount_of(&lines, "platform"), amount_of(&lines, TERM)), (Some(1_000_000_000), Some(0)));
    assert!(lines.iter().any(|it| it.description.ends_with("no figures are published yet")), "{lines:?}");

    let mut reports = LogWriter::open(&world.platform.log, "reports/0").await;
    let month = published_month(company_id.clone(), TERM, 75, 100);
    reports.write(0, [ReportFact::FiguresPublished(month.clone())]).await;
    // Five points of 1 % each.
    let lines = lines_when(&bills, &company_id, |lines| amount_of(lines, TERM) != Some(0)).await;
    assert_eq!(amount_of(&lines, TERM), Some(-50_000_000));

    // A correction after a rebuild of the report store has no late fact as its cause.
    let figures = vec![Figure { numerator: 39, denominator: 50, ..month.figures[0].clone() }];
    let corrected = FiguresPublished { revision: 2, figures, rules_version: 2, ..month };
    reports.write(1, [ReportFact::FiguresPublished(corrected)]).await;
    let lines = lines_when(&bills, &company_id, |lines| amount_of(lines, TERM) != Some(-50_000_000)).await;
    assert_eq!(amount_of(&lines, TERM), Some(-20_000_000));
    owned.kill().await;
}

/// It is an hour after the start.
#[tokio::test]
async fn a_session_counts_while_it_goes_on_and_has_one_item_when_it_ends() {
    let dir = tempfile::tempdir().unwrap();
    let mut world = World::new(dir.path()).await;
    world.define(-1_000).await;
    let owned = world.own(1);
    let (agent_id, company_id) = (id("agt_anna"), company(UsageUnit::SignedInTime));
    world.agents.write(0, [signed_in(&agent_id)]).await;
    let bills = BillingApi::new(owned.view.clone(), world.platform.clock.clone());
    let lines = lines_when(&bills, &company_id, |lines| !lines.is_empty()).await;
    assert_eq!((lines[0].amount_micros, lines[0].measured_ms), (21_500_000, 3_600_000));
    assert_eq!(owned.item_count(), 0);
    let request = GetWorkBalanceRequest { company_id: company_id.to_string(), month: String::new() };
    let balance = bills.get_work_balance(Request::new(request)).await.unwrap().into_inner();
    let parts: Vec<_> = balance.parts.iter().map(|it| (it.fate(), it.work_count, it.measured_ms)).collect();
    assert_eq!(parts, [(WorkFate::Charged, 1, 3_600_000)]);

    world.agents.write(1_800_000, [signed_out(&agent_id)]).await;
    owned.until_items(1).await;
    let lines = lines_when(&bills, &company_id, |lines| !lines.is_empty()).await;
    assert_eq!((lines.len(), lines[0].amount_micros, lines[0].item_count), (1, 10_750_000, 1));
    owned.kill().await;
}
