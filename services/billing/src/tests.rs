mod cells;
mod costs;
mod explaining;
mod issuing;
mod measures;
mod recovery;
mod releasing;
mod standby;
mod upgrade;

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use tokio::task::JoinHandle;
use tonic::{Code, Request};
use trunkline_billing_api::v1::billing_service_server::BillingService;
use trunkline_billing_api::v1::{GetRunningInvoiceRequest, ListRatedItemsRequest, ListUnpricedWorkRequest};
use trunkline_model::facts::{
    Agent, AgentFact, BillingFact, ContactFact, Contract, DirectoryFact, Outcome, Recorded, ReleaseOutcome,
    UsageUnit,
};
use trunkline_model::samples::{self, Call, FactRecorder, euros, id, revision, signed_in, signed_out};
use trunkline_model::vocabulary::{Cell, CompanyId, ContactEndCause, Epoch, LogName, Millis, Timestamp};
use trunkline_proto::convert::WireFact;
use trunkline_runtime::clock::Clock;
use trunkline_runtime::id_generator::IdGenerator;
use trunkline_runtime_host::platform::Platform;
use trunkline_runtime_log::facts::{FactReader, FactWriter};
use trunkline_runtime_log::{EmbeddedLog, EmbeddedOptions, LogError, ReadFrom, SharedLog};
use trunkline_schemas::DESCRIPTOR;

use crate::ledger_log::Stopped;
use crate::owner::own;
use crate::service::BillingApi;
use crate::store::Store;
use crate::view::SharedView;

/// 2026-01-01T09:00:00Z.
const START: i64 = 1_767_258_000_000;

fn name(unit: UsageUnit) -> String {
    unit.as_str().replace('_', "-")
}

fn company(unit: UsageUnit) -> CompanyId {
    samples::company(&name(unit)).company_id
}

fn call(n: u32) -> Call {
    samples::call(&format!("c{n}"))
}

struct LogWriter<F> {
    writer: FactWriter<F>,
    pen: FactRecorder,
    cell: Cell,
}

impl<F: WireFact> LogWriter<F> {
    async fn open(log: &SharedLog, lane: &str) -> Self {
        let (writer, _) = FactWriter::open(log, Cell(0), lane, Epoch(1)).await.unwrap();
        Self { writer, pen: FactRecorder::default(), cell: Cell(0) }
    }

    async fn write(&mut self, at: i64, facts: impl IntoIterator<Item = F>) {
        let mut outcome = Outcome { epoch: self.writer.epoch(), ..self.pen.outcome(START + at, facts) };
        outcome.facts.iter_mut().for_each(|it| it.meta.cell = self.cell);
        self.writer.append(&outcome).unwrap().await.unwrap();
    }
}

/// A world with one company for each unit, one agent in the team of the one that pays by signed-in time.
struct World {
    platform: Platform,
    directory: LogWriter<DirectoryFact>,
    contacts: LogWriter<ContactFact>,
    agents: LogWriter<AgentFact>,
}

fn contract(unit: UsageUnit, price: &str, per_secs: i64, increment_secs: i64, minimum: &str) -> Contract {
    Contract {
        company_id: company(unit),
        unit,
        price: euros(price),
        price_per_ms: Millis::from_secs(per_secs),
        first_increment_ms: Millis::from_secs(increment_secs),
        increment_ms: Millis::from_secs(increment_secs),
        monthly_minimum: euros(minimum),
        ..samples::contract(&name(unit))
    }
}

impl World {
    async fn new(dir: &Path) -> Self {
        Self::of_cells(dir, 1).await
    }

    async fn of_cells(dir: &Path, cell_count: u32) -> Self {
        let (log, _) = EmbeddedLog::open(EmbeddedOptions::new(dir.join("log"), "test", cell_count)).unwrap();
        let log: SharedLog = Arc::new(log);
        let (clock, _) = Clock::manual(Timestamp(START + 3_600_000));
        let mint = IdGenerator::seeded(1);
        let directory = LogWriter::open(&log, "directory/0").await;
        let contacts = LogWriter::open(&log, "media/nod_n").await;
        let agents = LogWriter::open(&log, "agents").await;
        let platform = Platform::new(log, clock, mint, dir, DESCRIPTOR);
        Self { platform, directory, contacts, agents }
    }

    /// Defines an agent, and a company for each unit with its contract.
    async fn define(&mut self, at: i64) {
        let companies =
            UsageUnit::ALL.map(|unit| DirectoryFact::CompanyDefined(samples::company(&name(unit))));
        let anna =
            Agent { team_company_id: Some(company(UsageUnit::SignedInTime)), ..samples::agent("anna") };
        let contracts = [
            contract(UsageUnit::TalkTime, "0.48", 60, 6, "0"),
            contract(UsageUnit::WorkTime, "0.62", 60, 60, "25"),
            contract(UsageUnit::SignedInTime, "21.50", 3600, 60, "0"),
        ];
        let operator = DirectoryFact::OperatorDefined(samples::operator());
        let facts = [revision(1, START + at), operator, DirectoryFact::AgentDefined(anna)];
        let facts = facts.into_iter().chain(companies);
        let facts = facts.chain(contracts.map(DirectoryFact::ContractDefined));
        self.directory.write(at, facts).await;
    }

    /// A call of `company`: rings 3 s, talks 31 s, wraps up 20 s.
    async fn call(&mut self, n: u32, at: i64, unit: UsageUnit) {
        let call = Call { company_id: company(unit), ..call(n) };
        self.agents.write(at, [call.reserved()]).await;
        self.agents.write(at + 3_000, [call.accepted()]).await;
        self.contacts.write(at + 3_000, [call.connected()]).await;
        self.contacts.write(at + 34_000, [call.disconnected()]).await;
        self.contacts.write(at + 34_000, [call.ended(ContactEndCause::Completed)]).await;
        let wrapping_up = call.wrapping_up(START + at + 54_000);
        self.agents.write(at + 34_000, [call.released(ReleaseOutcome::Completed), wrapping_up]).await;
        self.agents.write(at + 54_000, [call.wrapped_up()]).await;
    }

    /// The agent is reserved, accepts and is connected.
    async fn answer(&mut self, at: i64, call: &Call) {
        self.agents.write(at, [call.reserved(), call.accepted()]).await;
        self.contacts.write(at, [call.connected()]).await;
    }

    /// The agent leaves the conversation, and is released without wrap-up.
    async fn leave(&mut self, at: i64, call: &Call) {
        self.contacts.write(at, [call.disconnected()]).await;
        self.agents.write(at, [call.released(ReleaseOutcome::Completed)]).await;
    }

    async fn session(&mut self, at: i64, minutes: i64) {
        let agent_id = id("agt_anna");
        self.agents.write(at, [signed_in(&agent_id)]).await;
        self.agents.write(at + minutes * 60_000, [signed_out(&agent_id)]).await;
    }

    /// An owner with an empty store.
    fn own(&self, epoch: u64) -> Owned {
        self.own_with(epoch, &self.store(&format!("of-{epoch}")))
    }

    fn store(&self, name: &str) -> Store {
        Store::open(&self.platform.data_dir.join(format!("{name}.redb"))).unwrap()
    }

    fn own_with(&self, epoch: u64, store: &Store) -> Owned {
        let view = SharedView::of_one_cell(store.clone(), self.platform.health.component("billing"));
        let (platform, shared, store) = (self.platform.clone(), view.clone(), store.session());
        let task =
            tokio::spawn(
                async move { own(&platform, Cell(0), Epoch(epoch), &shared, &store).await.unwrap_err() },
            );
        Owned { view, task }
    }

    /// Every non-void fact of the billing log.
    async fn billed(&self) -> Vec<Recorded<BillingFact>> {
        let mut facts = Vec::new();
        let mut reader = FactReader::open(&self.platform.log, Cell(0), ReadFrom::Start).await.unwrap();
        reader
            .fold_to_end(|it: trunkline_model::facts::Delivered<_>| facts.extend(it.outcome.facts))
            .await
            .unwrap();
        facts
    }

    /// Checks that every item is in the log once and that its stream has no gap; returns the items.
    async fn items_once(&self) -> BTreeSet<String> {
        let mut items = BTreeSet::new();
        let mut sequences: BTreeMap<String, u64> = BTreeMap::new();
        for it in self.billed().await {
            let BillingFact::UsageRated { item_id, .. } = &it.fact else { panic!("{it:?}") };
            assert!(items.insert(item_id.to_string()), "{item_id} twice");
            let sequence = sequences.entry(it.meta.stream.clone()).or_default();
            *sequence += 1;
            assert_eq!(it.meta.sequence, *sequence, "{}", it.meta.stream);
        }
        items
    }
}

struct Owned {
    view: SharedView,
    task: JoinHandle<Stopped>,
}

impl Owned {
    async fn until_items(&self, count: usize) {
        while self.view.lock().behind().is_some() || self.item_count() < count {
            assert!(!self.task.is_finished());
            tokio::time::sleep(Duration::from_millis(1)).await;
        }
        assert_eq!(self.item_count(), count);
    }

    fn hash(&self) -> String {
        self.view.lock().stores[&Cell(0)].state_hash().unwrap().to_string()
    }

    fn item_count(&self) -> usize {
        usize::try_from(self.view.lock().stores[&Cell(0)].totals().unwrap().item_count).unwrap()
    }

    async fn kill(self) {
        self.task.abort();
        assert!(self.task.await.unwrap_err().is_cancelled());
    }
}

fn ask(company_id: &CompanyId, month: &str) -> Request<GetRunningInvoiceRequest> {
    Request::new(GetRunningInvoiceRequest {
        company_id: company_id.to_string(),
        month: month.into(),
        language: String::new(),
    })
}

#[tokio::test]
async fn each_company_pays_for_its_unit_and_every_line_leads_to_its_items_and_facts() {
    let dir = tempfile::tempdir().unwrap();
    let mut world = World::new(dir.path()).await;
    world.define(-1_000).await;
    let owned = world.own(1);
    world.session(0, 90).await;
    world.call(1, 10_000, UsageUnit::TalkTime).await;
    world.call(2, 100_000, UsageUnit::TalkTime).await;
    world.call(3, 200_000, UsageUnit::WorkTime).await;
    owned.until_items(4).await;

    let bills = BillingApi::new(owned.view.clone(), world.platform.clock.clone());
    // 31 s in steps of 6 s are 36 s; talk 31 s + wrap-up 20 s in steps of 60 s are 60 s; 90 minutes.
    let expected = [
        (UsageUnit::TalkTime, vec![("ctr_talk-time/1/talk_time", 2, 62_000, 72_000, 580_000)]),
        (
            UsageUnit::WorkTime,
            vec![
                ("ctr_work-time/1/work_time", 1, 51_000, 60_000, 620_000),
                ("ctr_work-time/1/monthly_minimum", 0, 0, 0, 24_380_000),
            ],
        ),
        (
            UsageUnit::SignedInTime,
            vec![("ctr_signed-in-time/1/signed_in_time", 1, 5_400_000, 5_400_000, 32_250_000)],
        ),
    ];
    for (unit, lines) in expected {
        let invoice = bills.get_running_invoice(ask(&company(unit), "")).await.unwrap().into_inner();
        let got: Vec<_> = invoice
            .lines
            .iter()
            .map(|it| (it.line_id.as_str(), it.item_count, it.measured_ms, it.billed_ms, it.amount_micros))
            .collect();
        assert_eq!(got, lines);
        assert_eq!(invoice.total_micros, lines.iter().map(|it| it.4).sum::<i64>());
        assert_eq!((invoice.month.as_str(), invoice.currency.as_str()), ("2026-01", "EUR"));
    }
    let request = ListRatedItemsRequest {
        company_id: company(UsageUnit::TalkTime).to_string(),
        month: "2026-01".into(),
        line_id: "ctr_talk-time/1/talk_time".into(),
        contact_id: call(2).contact_id.to_string(),
        ..Default::default()
    };
    let items = bills.list_rated_items(Request::new(request)).await.unwrap().into_inner().items;
    assert_eq!(items.len(), 1);
    assert_eq!((items[0].item_id.as_str(), items[0].exact_amount.as_str()), ("itm_t-c2", "288000/1"));
    assert_eq!(items[0].cause_event_ids, ["evt_contacts-ctc-c2-1", "evt_contacts-ctc-c2-2"]);
    // Page by page, each item comes once, in order.
    let (mut seen, mut token) = (Vec::new(), String::new());
    loop {
        let request = ListRatedItemsRequest {
            company_id: company(UsageUnit::TalkTime).to_string(),
            page_size: 1,
            page_token: token,
            ..Default::default()
        };
        let page = bills.list_rated_items(Request::new(request)).await.unwrap().into_inner();
        assert_eq!((page.items.len(), page.total_count), (1, 2));
        seen.push(page.items[0].item_id.clone());
        token = page.next_page_token;
        if token.is_empty() {
            break;
        }
    }
    assert_eq!(seen, ["itm_t-c1", "itm_t-c2"]);
    let made_up = ListRatedItemsRequest {
        company_id: company(UsageUnit::TalkTime).to_string(),
        page_token: "page 2".into(),
        ..Default::default()
    };
    let refused = bills.list_rated_items(Request::new(made_up)).await.unwrap_err();
    assert_eq!(refused.code(), Code::InvalidArgument);
    let none = bills.get_running_invoice(ask(&company(UsageUnit::TalkTime), "2025-12")).await.unwrap();
    assert_eq!((none.get_ref().lines.len(), none.get_ref().total_micros), (0, 0));
    owned.kill().await;
}

#[tokio::test]
async fn what_cannot_be_answered_is_refused_with_its_reason() {
    let dir = tempfile::tempdir().unwrap();
    let mut world = World::new(dir.path()).await;
    world.define(-1_000).await;
    let view = SharedView::of_one_cell(world.store("early"), world.platform.health.component("billing"));
    let early = BillingApi::new(view, world.platform.clock.clone());
    let talk = company(UsageUnit::TalkTime);
    assert_eq!(early.get_running_invoice(ask(&talk, "")).await.unwrap_err().code(), Code::Unavailable);
    assert!(!world.platform.health.ready());

    let owned = world.own(1);
    owned.until_items(0).await;
    assert!(world.platform.health.ready());
    let bills = BillingApi::new(owned.view.clone(), world.platform.clock.clone());
    let stranger = CompanyId::from_name("nobody").unwrap();
    let cases = [(&stranger, "2026-01", Code::NotFound), (&talk, "January", Code::InvalidArgument)];
    for (company_id, month, code) in cases {
        assert_eq!(
            bills.get_running_invoice(ask(company_id, month)).await.unwrap_err().code(),
            code,
            "{month}"
        );
    }
    owned.kill().await;
}

#[tokio::test]
async fn an_owner_killed_at_any_moment_leaves_every_item_once() {
    let dir = tempfile::tempdir().unwrap();
    let mut world = World::new(dir.path()).await;
    world.define(-1_000).await;
    let mut at = 0;
    for round in 1..=10_u32 {
        let owned = world.own(u64::from(round));
        for n in 0..3 {
            at += 60_000;
            world.call(round * 10 + n, at, UsageUnit::ALL[(n % 2) as usize]).await;
            // Each round is interrupted at a different point: while it folds, prices, or waits for the log.
            for _ in 0..(round * 7 + n * 3) % 23 {
                tokio::task::yield_now().await;
            }
        }
        owned.kill().await;
    }
    let owned = world.own(100);
    owned.until_items(30).await;
    assert_eq!(world.items_once().await.len(), 30);
    let hash = owned.hash();
    owned.kill().await;
    let again = world.own(101);
    again.until_items(30).await;
    assert_eq!(again.hash(), hash);
    again.kill().await;
}

#[tokio::test]
async fn what_ended_up_to_the_position_that_billing_tells_is_in_the_ledger() {
    let dir = tempfile::tempdir().unwrap();
    let mut world = World::new(dir.path()).await;
    world.define(-1_000).await;
    let owned = world.own(1);
    world.call(1, 0, UsageUnit::TalkTime).await;
    for log in [LogName::Contacts, LogName::Agents] {
        let end = world.platform.log.end(log, Cell(0)).await.unwrap().unwrap();
        let line = format!("{{cell=\"0\",log=\"{log}\",service=\"billing\"}} {}\n", end.0);
        while !world.platform.telemetry.metrics().render().contains(&line) {
            tokio::time::sleep(Duration::from_millis(1)).await;
        }
    }
    assert_eq!(owned.item_count(), 1);
    owned.kill().await;
}

#[tokio::test]
async fn a_superseded_owner_prices_nothing_that_counts_and_ends() {
    let dir = tempfile::tempdir().unwrap();
    let mut world = World::new(dir.path()).await;
    world.define(-1_000).await;
    let old = world.own(1);
    world.call(1, 0, UsageUnit::TalkTime).await;
    old.until_items(1).await;
    let new = world.own(2);
    new.until_items(1).await;
    // If the new owner priced the call first, the old one would read that and have nothing to append.
    new.kill().await;
    world.call(2, 100_000, UsageUnit::TalkTime).await;
    let ended = old.task.await.unwrap();
    assert!(matches!(ended, Stopped::Log(LogError::Fenced { .. })), "{ended}");
    assert_eq!(world.items_once().await.len(), 1);
    let new = world.own(3);
    new.until_items(2).await;
    assert_eq!(world.items_once().await.len(), 2);
    new.kill().await;
}

#[tokio::test]
async fn a_contract_that_looks_back_prices_earlier_work_whenever_billing_reads_it() {
    let dir = tempfile::tempdir().unwrap();
    let mut world = World::new(dir.path()).await;
    let company_only = DirectoryFact::CompanyDefined(samples::company(&name(UsageUnit::TalkTime)));
    world.directory.write(-1_000, [revision(1, START - 1_000), company_only]).await;
    let owned = world.own(1);
    world.call(1, 0, UsageUnit::TalkTime).await;
    let bills = BillingApi::new(owned.view.clone(), world.platform.clock.clone());
    let unpriced = async || {
        let answer = bills.list_unpriced_work(Request::new(ListUnpricedWorkRequest::default())).await;
        answer.map(|it| it.into_inner().work).unwrap_or_default()
    };
    while unpriced().await.len() < 2 {
        tokio::time::sleep(Duration::from_millis(1)).await;
    }
    let work: Vec<_> =
        unpriced().await.into_iter().map(|it| (it.unit, it.work_count, it.measured_ms)).collect();
    assert_eq!(work, [("talk_time".to_owned(), 1, 31_000), ("work_time".to_owned(), 1, 51_000)]);
    assert_eq!(world.items_once().await, BTreeSet::new());

    // The contracts count from the beginning of time.
    world.define(60_000).await;
    owned.until_items(1).await;
    world.call(2, 100_000, UsageUnit::TalkTime).await;
    owned.until_items(2).await;
    assert_eq!(unpriced().await, []);
    let both = BTreeSet::from(["itm_t-c1".to_owned(), "itm_t-c2".to_owned()]);
    assert_eq!(world.items_once().await, both);
    owned.kill().await;
    let again = world.own(2);
    again.until_items(2).await;
    assert_eq!(world.items_once().await, both);
    again.kill().await;
}
