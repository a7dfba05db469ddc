//! Two processes with one cell each answer as one ledger, also for companies that have moved.

use futures::{StreamExt as _, TryStreamExt as _};
use tonic::service::Routes;
use tonic::{Response, Status};
use trunkline_billing_api::v1::cell_ledger_service_server::{CellLedgerService, CellLedgerServiceServer};
use trunkline_billing_api::v1::{
    DownloadInvoiceRequest, Invoice, InvoiceFormat, IssueInvoiceRequest, LedgerQuery,
    ListSuspendedWorkRequest, PreviewInvoiceRequest, ReadCellLedgerRequest, ReleaseWorkRequest,
};
use trunkline_billing_rules::Ledger;
use trunkline_model::facts::{Company, Delivered};
use trunkline_model::kernel::Projection;
use trunkline_runtime::grpc::{self, REQUEST_TIME_MAX, reason_of};
use trunkline_runtime::health::Health;
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime::tls::Identity;
use trunkline_runtime_host::database::admin::is_rebuilding;
use trunkline_runtime_host::database::rebuild_path;
use trunkline_runtime_host::owner_client::OwnerClient;

use super::*;
use crate::issuer;
use crate::query::{self, CellLedgerApi};
use crate::store::{DatabaseError, ledger_path, split, summarise};

const TALK: UsageUnit = UsageUnit::TalkTime;
const SIGNED_IN: UsageUnit = UsageUnit::SignedInTime;
const JANUARY: &str = "2026-01";
const CELLS: [Cell; 2] = [Cell(0), Cell(1)];

impl<F: WireFact> LogWriter<F> {
    async fn move_to(&mut self, log: &SharedLog, cell: Cell) {
        let epoch = Epoch(self.writer.epoch().0 + 1);
        (self.writer, self.cell) =
            (FactWriter::open(log, cell, self.writer.lane(), epoch).await.unwrap().0, cell);
    }
}

impl World {
    /// Cell 0 has two calls of January. Then all companies have moved to cell 1.
    async fn moved(dir: &Path) -> Self {
        let (mut world, invoicing) = Self::in_february(dir, 2).await;
        let companies = UsageUnit::ALL.map(|unit| {
            let invoicing = Some(Box::new(invoicing.clone()));
            DirectoryFact::CompanyDefined(Company {
                invoicing,
                cell: Cell(1),
                ..samples::company(&name(unit))
            })
        });
        world.directory.write(200_000, [revision(3, START + 200_000)].into_iter().chain(companies)).await;
        world.work_in(Cell(1)).await;
        world
    }

    async fn work_in(&mut self, cell: Cell) {
        self.contacts.move_to(&self.platform.log, cell).await;
        self.agents.move_to(&self.platform.log, cell).await;
    }

    fn cell_stores(&self) -> [Store; 2] {
        CELLS.map(|it| Store::open(&ledger_path(&self.platform.data_dir, it)).unwrap())
    }

    /// A process for each cell. The first one issues.
    async fn processes(&self, epoch: u64, stores: [Store; 2]) -> TwoProcesses {
        let (tasks, views) =
            (Shutdown::new(), CELLS.map(|_| SharedView::new(Health::new().component("billing"), 2)));
        for (own, other) in [(0, 1), (1, 0)] {
            let mut view = views[own].lock();
            view.close(CELLS[other]);
            view.stores.insert(CELLS[own], stores[own].clone());
            view.peers = Some(serve(CellLedgerApi(views[other].clone()), &tasks));
        }
        for ((cell, view), store) in CELLS.into_iter().zip(views.clone()).zip(stores) {
            let platform = self.platform.clone();
            tasks.spawn_endless("process", async move {
                let fonts = Default::default();
                tokio::select! {
                    ended = Box::pin(own(&platform, cell, Epoch(epoch), &view, &store)) => ended.unwrap(),
                    ended = Box::pin(issuer::own(&platform, Epoch(epoch), &view, &store, &fonts, || {})), if cell == Cell(0) => ended.unwrap(),
                }
            });
        }
        let bills = views.clone().map(|it| BillingApi::new(it, self.platform.clock.clone()));
        let processes = TwoProcesses { views, bills, tasks };
        processes
            .until(|it| it[0].lock().orders.is_some() && it.iter().all(|it| it.lock().behind().is_none()))
            .await;
        processes
    }

    /// The billing logs of both cells in one ledger, and the number of their facts about work.
    async fn replayed(&self) -> (Ledger, usize) {
        let (mut ledger, mut facts) = (Ledger::default(), Vec::new());
        for cell in CELLS {
            let mut reader = FactReader::open(&self.platform.log, cell, ReadFrom::Start).await.unwrap();
            reader.fold_to_end(|it: Delivered<BillingFact>| facts.extend(it.outcome.facts)).await.unwrap();
        }
        facts.iter().for_each(|it| ledger.fold(it));
        (ledger, facts.iter().filter(|it| it.fact.of_ledger()).count())
    }
}

/// Serves a ledger behind the address of a process of an earlier release, which lacks the RPC.
fn serve(ledger: impl CellLedgerService, tasks: &Shutdown) -> OwnerClient {
    let addresses = [Routes::default(), Routes::new(CellLedgerServiceServer::new(ledger))].map(|routes| {
        let (listener, stop) = (std::net::TcpListener::bind("127.0.0.1:0").unwrap(), tasks.clone());
        let address = listener.local_addr().unwrap().to_string();
        tasks.spawn(
            "server",
            async move { grpc::serve(listener, routes, &Health::new(), &stop).await.unwrap() },
        );
        address
    });
    OwnerClient::new(Identity::Billing, "billing", addresses.into(), None, REQUEST_TIME_MAX)
}

struct TwoProcesses {
    views: [SharedView; 2],
    bills: [BillingApi; 2],
    tasks: Shutdown,
}

impl TwoProcesses {
    async fn until(&self, reached: impl Fn(&[SharedView; 2]) -> bool) {
        while !reached(&self.views) {
            assert!(!self.tasks.is_begun());
            tokio::time::sleep(Duration::from_millis(1)).await;
        }
    }

    /// Waits until all work in the logs is priced.
    async fn priced(&self) {
        for (view, cell) in self.views.iter().zip(CELLS) {
            let refreshed = view.lock().refresh(cell);
            refreshed.await.unwrap();
        }
    }

    /// The total of a running invoice, on which both processes agree.
    async fn total(&self, unit: UsageUnit, month: &str) -> i64 {
        let [first, second] =
            self.bills.each_ref().map(|it| it.get_running_invoice(ask(&company(unit), month)));
        let (first, second) = (first.await.unwrap().into_inner(), second.await.unwrap().into_inner());
        assert_eq!(first, second);
        first.total_micros
    }

    async fn issue(&self, unit: UsageUnit) -> Result<Invoice, Status> {
        let request = IssueInvoiceRequest {
            company_id: company(unit).to_string(),
            month: JANUARY.into(),
            without_figures: false,
        };
        Ok(self.bills[0].issue_invoice(Request::new(request)).await?.into_inner().invoice.unwrap())
    }

    async fn file(&self, invoice: &Invoice, format: InvoiceFormat) -> Vec<u8> {
        let (company_id, invoice_id) = (invoice.company_id.clone(), invoice.invoice_id.clone());
        let request =
            DownloadInvoiceRequest { company_id, invoice_id, format: format.into(), ..Default::default() };
        let parts = self.bills[0].download_invoice(Request::new(request)).await.unwrap().into_inner();
        parts.map_ok(|it| it.content.to_vec()).try_concat().await.unwrap()
    }

    /// What the next invoice would add to January.
    async fn correction(&self) -> i64 {
        let request = PreviewInvoiceRequest {
            company_id: company(TALK).to_string(),
            month: "2026-02".into(),
            language: String::new(),
        };
        self.bills[0]
            .preview_invoice(Request::new(request))
            .await
            .unwrap()
            .into_inner()
            .invoice
            .unwrap()
            .net_micros
    }

    /// The items of the suspended work, from pages of one.
    async fn suspended(&self, process: usize) -> Vec<String> {
        let mut request = ListSuspendedWorkRequest {
            company_id: company(SIGNED_IN).to_string(),
            page_size: 1,
            ..Default::default()
        };
        let mut item_ids = Vec::new();
        loop {
            let page = self.bills[process]
                .list_suspended_work(Request::new(request.clone()))
                .await
                .unwrap()
                .into_inner();
            item_ids.extend(page.work.into_iter().map(|it| it.item_id));
            request.page_token = page.next_page_token;
            if request.page_token.is_empty() {
                return item_ids;
            }
        }
    }

    async fn stop(self) {
        self.tasks.drained(REQUEST_TIME_MAX).await;
        self.views.iter().for_each(|view| view.lock().stores.values().for_each(|it| it.close()));
    }
}

/// The end of a session that never began, which is suspended.
fn lost_session(name: &str) -> AgentFact {
    let mut fact = signed_out(&id("agt_anna"));
    if let AgentFact::AgentSignedOut { session_id, .. } = &mut fact {
        *session_id = id(name);
    }
    fact
}

#[tokio::test]
async fn the_month_of_a_move_has_one_invoice_and_late_work_of_either_cell_corrects_it() {
    let dir = tempfile::tempdir().unwrap();
    let mut world = World::moved(dir.path()).await;
    let both = world.processes(1, world.cell_stores()).await;
    world.call(3, 300_000, TALK).await;
    world.call(4, 400_000, UsageUnit::WorkTime).await;
    both.priced().await;
    // A call costs 0.288 EUR, and the line is rounded once. The monthly minimum applies once.
    assert_eq!(both.total(TALK, JANUARY).await, 580_000);
    assert_eq!(both.issue(UsageUnit::WorkTime).await.unwrap().net_micros, 25_000_000);
    let invoice = both.issue(TALK).await.unwrap();
    assert_eq!((invoice.net_micros, both.correction().await), (580_000, 0));
    let items = both.file(&invoice, InvoiceFormat::Items).await;

    for (n, cell, correction) in [(5, 1, 280_000), (6, 0, 570_000)] {
        world.work_in(Cell(cell)).await;
        world.call(n, i64::from(n) * 100_000, TALK).await;
        both.priced().await;
        assert_eq!(both.correction().await, correction, "cell {cell}");
        assert_eq!(both.file(&invoice, InvoiceFormat::Items).await, items, "cell {cell}");
    }
    let (replayed, _) = world.replayed().await;
    assert_eq!(replayed.next_sequence(company(TALK).as_str()), 5);
    for view in &both.views {
        let state = query::state(view).await.unwrap();
        assert_eq!((state.item_count, state.state_hash), (6, replayed.state_hash().to_string()));
    }
    both.stop().await;
}

#[tokio::test]
async fn another_process_gets_open_sessions_and_a_month_of_several_parts() {
    let dir = tempfile::tempdir().unwrap();
    let mut world = World::moved(dir.path()).await;
    let calls: Vec<_> = (10..2_009).map(|n| Call { company_id: company(TALK), ..call(n) }).collect();
    for (at, calls) in (300_000..).step_by(100_000).zip(calls.chunks(50)) {
        let of_agents =
            calls.iter().enumerate().map(|(n, it)| Call { agent_id: id(&format!("agt_a{n}")), ..it.clone() });
        let calls: Vec<_> = of_agents.collect();
        world.agents.write(at, calls.iter().flat_map(|it| [it.reserved(), it.accepted()])).await;
        world.contacts.write(at, calls.iter().map(Call::connected)).await;
        world
            .contacts
            .write(
                at + 31_000,
                calls.iter().flat_map(|it| [it.disconnected(), it.ended(ContactEndCause::Completed)]),
            )
            .await;
        world.agents.write(at + 31_000, calls.iter().map(|it| it.released(ReleaseOutcome::Completed))).await;
    }
    world.agents.write(world.platform.clock.now().0 - START - 3_600_000, [signed_in(&id("agt_anna"))]).await;
    let both = world.processes(1, world.cell_stores()).await;
    assert_eq!(both.total(TALK, JANUARY).await, 2_000 * 288_000);
    assert_eq!(both.total(SIGNED_IN, "2026-02").await, 21_500_000);
    both.stop().await;
}

/// Ends the entries of a month before their last part.
struct BreakingLedger(CellLedgerApi);

#[tonic::async_trait]
impl CellLedgerService for BreakingLedger {
    type ReadCellLedgerStream = <CellLedgerApi as CellLedgerService>::ReadCellLedgerStream;

    async fn read_cell_ledger(
        &self,
        request: Request<ReadCellLedgerRequest>,
    ) -> Result<Response<Self::ReadCellLedgerStream>, Status> {
        match request.get_ref().query() {
            LedgerQuery::Entries => {
                Ok(Response::new(futures::stream::iter([Ok(Default::default())]).boxed()))
            }
            _ => self.0.read_cell_ledger(request).await,
        }
    }
}

#[tokio::test]
async fn no_sum_is_served_or_issued_without_the_whole_answer_of_every_cell() {
    let dir = tempfile::tempdir().unwrap();
    let mut world = World::moved(dir.path()).await;
    world.call(3, 300_000, TALK).await;
    let both = world.processes(1, world.cell_stores()).await;
    let sound = both.views[0].lock().peers.clone();
    let closed = serve(CellLedgerApi(SharedView::new(Health::new().component("billing"), 2)), &both.tasks);
    for peers in [serve(BreakingLedger(CellLedgerApi(both.views[1].clone())), &both.tasks), closed] {
        both.views[0].lock().peers = Some(peers);
        let running = both.bills[0].get_running_invoice(ask(&company(TALK), JANUARY)).await;
        for refused in [running.unwrap_err(), both.issue(TALK).await.unwrap_err()] {
            assert_eq!(reason_of(&refused), Some("NOT_CAUGHT_UP"));
            assert!(refused.message().contains("in cell 1"), "{refused}");
        }
    }
    // Work of a company that has moved waits for the sequence of its other cell.
    world.work_in(Cell(0)).await;
    world.call(4, 400_000, TALK).await;
    both.until(|it| it[0].lock().behind().is_some()).await;
    both.views[0].lock().peers = sound;
    both.priced().await;
    let invoice = both.issue(TALK).await.unwrap();
    assert_eq!((invoice.number.as_str(), invoice.net_micros), ("NW-000001", 860_000));
    both.stop().await;
}

#[tokio::test]
async fn suspended_work_of_both_cells_is_one_list_and_each_owner_releases_its_own() {
    let dir = tempfile::tempdir().unwrap();
    let mut world = World::moved(dir.path()).await;
    for (at, cell, name) in [(300_000, 1, "ses_c"), (400_000, 0, "ses_b"), (500_000, 1, "ses_a")] {
        world.work_in(Cell(cell)).await;
        world.agents.write(at, [lost_session(name)]).await;
    }
    let both = world.processes(1, world.cell_stores()).await;
    let item_ids = both.suspended(0).await;
    assert_eq!(item_ids.iter().filter_map(|it| it.chars().last()).collect::<String>(), "cba");
    let release = async |process: usize| {
        let (company_id, item_id) = (company(SIGNED_IN).to_string(), item_ids[0].clone());
        let request = ReleaseWorkRequest {
            company_id,
            item_id,
            free: true,
            reason: "Lost".into(),
            ..Default::default()
        };
        both.bills[process].release_work(Request::new(request)).await
    };
    // A repeated request finds the same owner.
    for _ in 0..2 {
        assert_eq!(reason_of(&release(0).await.unwrap_err()), Some("NOT_RELEASING"));
        assert_eq!(release(1).await.unwrap().get_ref().reason, "Lost");
    }
    assert_eq!(both.suspended(1).await, item_ids[1..]);
    both.stop().await;
}

#[tokio::test]
async fn the_ledger_of_all_cells_is_split_into_the_ledgers_that_the_logs_give() {
    let dir = tempfile::tempdir().unwrap();
    let mut world = World::moved(dir.path()).await;
    world.call(3, 300_000, TALK).await;
    world.agents.write(400_000, [lost_session("ses_lost")]).await;
    let open = Call { company_id: company(TALK), ..call(4) };
    world.answer(500_000, &open).await;
    let folded = [world.store("first"), world.store("second")];
    let both = world.processes(1, folded.clone()).await;
    let invoice = both.issue(TALK).await.unwrap();
    let content = |it: &Store| {
        let waiting = UsageUnit::ALL
            .map(|unit| it.waiting(&company(unit), &(Timestamp(0), String::new()), true, 99).unwrap());
        let files: Vec<_> =
            it.files(&id(&invoice.invoice_id)).unwrap().complete.values().map(Vec::len).collect();
        (it.state_hash().unwrap(), waiting, it.unpriced(None).unwrap(), files, it.last_numbers().unwrap())
    };
    let expected = folded.each_ref().map(content);
    both.stop().await;

    // The owners of an earlier release share one store.
    let path = ledger_path(dir.path(), Cell(0));
    let whole = Store::open(&path).unwrap();
    world.processes(2, [whole.clone(), whole]).await.stop().await;
    let summary = summarise(&[Store::open(&path).unwrap()], 2).unwrap();
    std::fs::write(rebuild_path(&path), b"").unwrap();
    assert!(split(dir.path(), 2, &|_| Err(DatabaseError::Closed)).is_err());
    assert_eq!(std::fs::read_dir(dir.path().join("billing")).unwrap().count(), 2);
    split(dir.path(), 2, &|_| Ok(())).unwrap();
    split(dir.path(), 2, &|_| panic!("split twice")).unwrap();

    let stores = world.cell_stores();
    assert_eq!(stores.each_ref().map(content), expected);
    assert_eq!(summarise(&stores, 2).unwrap(), summary);
    for (store, cell) in stores.iter().zip(CELLS) {
        assert_eq!(CELLS.map(|it| store.open_work(it).unwrap().is_some()), CELLS.map(|it| it == cell));
        assert!(is_rebuilding(store.path()) && !store.has_other_cells(cell).unwrap());
    }
    let (_, fact_count) = world.replayed().await;
    world.leave(531_000, &open).await;
    let both = world.processes(3, stores).await;
    assert_eq!(both.issue(TALK).await.unwrap(), invoice);
    assert_eq!((both.correction().await, world.replayed().await.1), (280_000, fact_count + 1));
    both.stop().await;
}
