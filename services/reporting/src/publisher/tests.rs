use std::path::{Path, PathBuf};

use tokio::task::JoinHandle;
use trunkline_model::facts::{
    Company, ContactFact, Delivered, DirectoryFact, Figure, FlowOutReason, LogFact, ReleaseOutcome,
};
use trunkline_model::samples::{self, FactRecorder, id, revision};
use trunkline_model::vocabulary::ContactEndCause;
use trunkline_proto::convert::{self, WireFact};
use trunkline_reporting_api::v1::GetReportRequest;
use trunkline_reporting_api::v1::reporting_service_server::ReportingService as _;
use trunkline_reporting_rules::RULES_VERSION;
use trunkline_runtime::clock::{Clock, ManualClock};
use trunkline_runtime::health::Health;
use trunkline_runtime::id_generator::IdGenerator;
use trunkline_runtime_log::{EmbeddedLog, EmbeddedOptions};
use trunkline_schemas::DESCRIPTOR;

use super::*;
use crate::catch_up::CatchUp;
use crate::configuration::SharedConfiguration;
use crate::folds::{Folds, partitions};
use crate::follow::SharedBook;
use crate::hosting::{self, ActiveStore, CellHealth, HostedReports};
use crate::open_books::OpenBooks;
use crate::service::ReportingApi;
use crate::store::Store;
use crate::store::tests::store_twice;

/// 2026-01-01T09:00:00Z; the day of the operator, who is in Berlin, ends 14 hours later.
const START: i64 = 1_767_258_000_000;
const HOUR: i64 = 3_600_000;
const DAY: &str = "2026-01-01";

struct LogWriter<F> {
    writer: FactWriter<F>,
    pen: FactRecorder,
}

impl<F: WireFact> LogWriter<F> {
    async fn open(log: &SharedLog, lane: &str) -> Self {
        let (writer, _) = FactWriter::open(log, Cell(0), lane, Epoch(1)).await.unwrap();
        Self { writer, pen: FactRecorder::default() }
    }

    /// Returns the id of the last fact.
    async fn write(&mut self, at: i64, facts: impl IntoIterator<Item = F>) -> EventId {
        let outcome = Outcome { epoch: self.writer.epoch(), ..self.pen.outcome(START + at, facts) };
        self.writer.append(&outcome).unwrap().await.unwrap();
        outcome.facts.last().unwrap().meta.event_id.clone()
    }
}

struct World {
    dir: PathBuf,
    platform: Platform,
    clock: ManualClock,
    contacts: LogWriter<ContactFact>,
    book: SharedBook,
    books: OpenBooks,
    tasks: Shutdown,
}

impl World {
    async fn new(dir: &Path) -> Self {
        Self::with_cells(dir, 1).await
    }

    /// The company has moved from the last cell to cell 0, which is the publisher's.
    async fn with_cells(dir: &Path, cell_count: u32) -> Self {
        let (log, _) = EmbeddedLog::open(EmbeddedOptions::new(dir.join("log"), "test", cell_count)).unwrap();
        let log: SharedLog = Arc::new(log);
        let (clock, manual) = Clock::manual(Timestamp(START));
        let mint = IdGenerator::seeded(1);
        let mut directory = LogWriter::open(&log, "directory/0").await;
        let company =
            |cell| DirectoryFact::CompanyDefined(Company { cell: Cell(cell), ..samples::company("aurora") });
        let operator = DirectoryFact::OperatorDefined(samples::operator());
        directory.write(-HOUR, [revision(1, START - HOUR), operator, company(cell_count - 1)]).await;
        if cell_count > 1 {
            directory.write(HOUR, [revision(2, START + HOUR), company(0)]).await;
        }
        let contacts = LogWriter::open(&log, "media/nod_n").await;
        let (platform, tasks) = (Platform::new(log, clock, mint, dir, DESCRIPTOR), Shutdown::new());
        let (books, book) =
            (OpenBooks::new(SharedConfiguration::follow(&platform, &tasks)), SharedBook::default());
        Folds::begin(
            &platform,
            &tasks,
            &book,
            &CatchUp::new(platform.health.component("reporting"), partitions(Cell(0))),
        );
        platform.health.became_ready().await;
        Self { dir: dir.to_owned(), platform, clock: manual, contacts, book, books, tasks }
    }

    fn reports(&self, published: &Revisions) -> ReportingApi {
        self.books.cells().insert(Cell(0), Some(self.book.clone()));
        let address = "127.0.0.1:0".parse().unwrap();
        ReportingApi::new(self.books.clone(), &self.platform, address, published.clone(), &self.tasks)
    }

    fn figures(&self, published: &Revisions) -> CellFigures {
        let reports = self.reports(published);
        CellFigures::new(Cell(0), self.book.clone(), self.books.clone(), Arc::new(reports.never_stale()))
    }

    async fn stop(self) {
        assert_eq!(self.tasks.drained(Duration::from_secs(60)).await, [""; 0]);
    }

    /// The store of published figures in an owner's process.
    fn kept(&self, epoch: u64) -> Revisions {
        Revisions::open(&self.dir.join(format!("published-{epoch}.redb"))).unwrap()
    }

    /// A running owner, and its publications.
    fn own(&self, epoch: u64) -> (Revisions, JoinHandle<Stopped>) {
        let published = self.kept(epoch);
        let publisher = Publisher {
            platform: self.platform.clone(),
            cell: Cell(0),
            source: Arc::new(self.figures(&published)),
            published: published.clone(),
            component: self.platform.health.component("reporting/publisher"),
        };
        (published, tokio::spawn(async move { publisher.own(Epoch(epoch)).await.unwrap_err() }))
    }

    /// Every non-void fact of the reports log.
    async fn written(&self) -> Vec<Recorded<ReportFact>> {
        let mut facts = Vec::new();
        let mut reader = FactReader::open(&self.platform.log, Cell(0), ReadFrom::Start).await.unwrap();
        reader.fold_to_end(|it: Delivered<ReportFact>| facts.extend(it.outcome.facts)).await.unwrap();
        facts
    }
}

async fn revision_of(published: &Revisions, period: &str, revision: u32) -> FiguresPublished {
    let found = async {
        loop {
            let newest = published.newest_figures(&id("cmp_aurora"), period).unwrap();
            if let Some(newest) = newest.filter(|it| it.revision >= revision) {
                break newest;
            }
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
    };
    tokio::time::timeout(Duration::from_secs(60), found).await.expect("it was not published")
}

fn value(of: &FiguresPublished, name: &str) -> (u64, u64) {
    let figure = of.figures.iter().find(|it| it.queue_id.is_none() && it.name == name).unwrap();
    (figure.numerator, figure.denominator)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_complete_day_is_published_and_a_late_fact_restates_it_also_when_no_owner_was_there() {
    let dir = tempfile::tempdir().unwrap();
    let mut world = World::new(dir.path()).await;
    let calls = ["c1", "c2", "c3", "c4", "c5"].map(samples::call);
    let company = calls[0].company_id.clone();
    assert_eq!(company, id("cmp_aurora"));
    let [first, second, third, next_day, later] = &calls;
    for call in [first, second, third] {
        world.contacts.write(0, [call.arrived(), call.requested()]).await;
    }
    let over = |call: &samples::Call| [call.disconnected(), call.ended(ContactEndCause::Completed)];
    world.contacts.write(4_000, [first.connected()]).await;
    world.contacts.write(34_000, over(first)).await;
    let (published, owner) = world.own(1);

    // The day is over, and two callers still wait: for a day they keep it from being published.
    world.contacts.write(15 * HOUR, [next_day.arrived(), next_day.requested()]).await;
    world.contacts.write(24 * HOUR, [next_day.connected()]).await;
    let day = revision_of(&published, DAY, 1).await;
    assert_eq!(
        (value(&day, "entered"), value(&day, "answered"), value(&day, "abandoned")),
        ((3, 1), (1, 1), (0, 1))
    );
    assert_eq!(value(&day, "service_level"), (1, 1));
    assert_eq!((day.time_zone.as_str(), day.to.0 - START), ("Europe/Berlin", 14 * HOUR));

    world.clock.advance(Millis(HOUR));
    let cause = world.contacts.write(25 * HOUR, [second.ended(ContactEndCause::Abandoned)]).await;
    let restated = revision_of(&published, DAY, 2).await;
    assert_eq!((value(&restated, "abandoned"), &restated.cause), ((1, 1), &Some(cause.clone())));
    let abandoned =
        restated.corrections.iter().find(|it| it.queue_id.is_none() && it.name == "abandoned").unwrap();
    assert_eq!((abandoned.old_numerator, abandoned.new_numerator), (0, 1));
    let told = [START - 1, START, START + HOUR];
    let as_of =
        |from: &Revisions| told.map(|at| from.as_of(&company, DAY, Timestamp(at)).unwrap().map(|(_, it)| it));
    let [day, restated] = [day, restated].map(|it| convert::figures_published(&it));
    assert_eq!(as_of(&published), [None, day.clone(), restated.clone()]);

    owner.abort();
    let _ = owner.await;
    drop(published);
    let kept = world.kept(1);
    assert_eq!(as_of(&kept), [None, day, restated], "after a restart");
    assert_eq!(kept.published().next_sequence(Cell(0), &company), 3);
    world.contacts.write(26 * HOUR, [third.ended(ContactEndCause::Abandoned)]).await;
    let (published, owner) = world.own(2);
    assert_eq!(value(&revision_of(&published, DAY, 3).await, "abandoned"), (2, 1));

    // A fact that changes no figure of the day causes no publication; publishing the next day proves that the owner has checked.
    world.contacts.write(27 * HOUR, over(next_day)).await;
    world.contacts.write(39 * HOUR, [later.arrived()]).await;
    revision_of(&published, "2026-01-02", 1).await;
    let written = world.written().await;
    let told: Vec<_> = written.iter().map(|it| (it.meta.sequence, it.meta.correlation_id.clone())).collect();
    let contact = |call: &samples::Call| Some(call.contact_id.clone());
    assert_eq!(told, [(1, None), (2, contact(second)), (3, contact(third)), (4, None)]);
    assert_eq!(written[1].meta.causation_id, Some(cause));
    assert!(written.iter().all(|it| it.fact.stream() == "cmp_aurora"));
    owner.abort();
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_day_that_was_published_under_earlier_rules_changes_only_by_a_dated_correction() {
    let dir = tempfile::tempdir().unwrap();
    let mut world = World::new(dir.path()).await;
    let first = samples::call("c1");
    let second = samples::Call { visit: 2, queue_id: id("que_support"), ..first.clone() };
    world.contacts.write(0, [first.arrived(), first.requested()]).await;
    world.contacts.write(18_000, [first.flowed_out(FlowOutReason::Overflowed), second.requested()]).await;
    world.contacts.write(25_000, [second.connected()]).await;
    world.contacts.write(60_000, [second.disconnected(), second.ended(ContactEndCause::Completed)]).await;
    world.contacts.write(15 * HOUR, [samples::call("c2").arrived()]).await;
    // Under the first rules the overflow reset the wait, so the call was in time.
    let name = "service_level".to_owned();
    let old = FiguresPublished {
        company_id: first.company_id.clone(),
        period: DAY.to_owned(),
        time_zone: "Europe/Berlin".to_owned(),
        from: Timestamp(START - 10 * HOUR),
        to: Timestamp(START + 14 * HOUR),
        revision: 1,
        figures: vec![Figure { queue_id: None, name, definition_version: 1, numerator: 1, denominator: 1 }],
        corrections: Vec::new(),
        cause: None,
        rules_version: 0,
        rule_change: String::new(),
    };
    let mut reports = LogWriter::open(&world.platform.log, "reports/0").await;
    reports.write(15 * HOUR, [ReportFact::FiguresPublished(old.clone())]).await;

    world.clock.advance(Millis(20 * HOUR));
    let (published, owner) = world.own(2);
    let corrected = revision_of(&published, DAY, 2).await;
    let of_company =
        |it: &&trunkline_model::facts::Correction| it.queue_id.is_none() && it.name == "service_level";
    let level = corrected.corrections.iter().find(of_company).unwrap();
    assert_eq!((level.old_numerator, level.new_numerator, level.new_denominator), (1, 0, 1));
    assert!(corrected.rule_change.contains("across overflows") && corrected.cause.is_none(), "{corrected:?}");
    let as_of =
        |hours: i64| published.as_of(&first.company_id, DAY, Timestamp(START + hours * HOUR)).unwrap();
    assert_eq!(as_of(19).map(|(_, it)| it), convert::figures_published(&old));
    assert_eq!(as_of(20).map(|(at, it)| (at, it.revision)), Some((Timestamp(START + 20 * HOUR), 2)));
    owner.abort();
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn months_that_are_imported_into_an_idle_cluster_are_published_whatever_their_age() {
    let dir = tempfile::tempdir().unwrap();
    let mut world = World::new(dir.path()).await;
    let served = |name| {
        let call = samples::call(name);
        let end = call.ended(ContactEndCause::Completed);
        [call.arrived(), call.requested(), call.connected(), call.disconnected(), end]
    };
    // No fact comes after this call of 22 December, and the company is defined in January.
    world.contacts.write(-10 * 24 * HOUR, served("c1")).await;
    let (published, owner) = world.own(1);
    assert_eq!(value(&revision_of(&published, "2025-12", 1).await, "answered"), (1, 1));

    // More months than one round measures.
    world.contacts.write(-4 * 365 * 24 * HOUR, served("c2")).await;
    world.contacts.write(0, [samples::call("c3").arrived()]).await;
    assert_eq!(value(&revision_of(&published, "2022-01", 1).await, "answered"), (1, 1));
    assert_eq!(value(&revision_of(&published, "2025-11", 1).await, "answered"), (0, 1));
    assert_eq!(published.newest_figures(&id("cmp_aurora"), "2022-01-02").unwrap(), None);
    owner.abort();
    world.stop().await;
}

/// Opens the store at `path`, and folds the logs into its book without a checkpoint.
async fn folded(
    platform: &Platform,
    shutdown: &Shutdown,
    path: &Path,
) -> (Store, SharedBook, CatchUp, Folds) {
    let (store, book) = Store::open(path).unwrap();
    let book = SharedBook::new(book);
    let catch_up = CatchUp::new(Health::new().component("reporting"), partitions(Cell(0)));
    let folds = Folds::begin(platform, shutdown, &book, &catch_up);
    catch_up.done().await;
    (store, book, catch_up, folds)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_day_that_was_published_from_doubled_rows_is_corrected_after_an_upgrade_or_a_rebuild() {
    for (version, rules_version, told) in
        [(8, 1, "A contact that the report store held twice counts once."), (10, RULES_VERSION, "")]
    {
        let dir = tempfile::tempdir().unwrap();
        let mut world = World::new(dir.path()).await;
        let (platform, shutdown, path) =
            (world.platform.clone(), world.tasks.clone(), dir.path().join(crate::STORE_FILE));
        let call = samples::call("c1");
        world.contacts.write(0, [call.arrived(), call.requested(), call.connected()]).await;
        world.contacts.write(60_000, [call.disconnected(), call.ended(ContactEndCause::Completed)]).await;
        let mut agents = LogWriter::open(&platform.log, "agents").await;
        agents.write(0, [samples::signed_in(&call.agent_id), call.reserved(), call.accepted()]).await;
        agents.write(60_000, [call.released(ReleaseOutcome::Completed)]).await;
        world.contacts.write(15 * HOUR, [samples::call("c2").arrived()]).await;
        let (store, book, _, folds) = folded(&platform, &shutdown, &path).await;
        folds.stop().await;
        store_twice(&store, &mut book.lock(), version);
        store.file.close();

        let (store, book, catch_up, folds) = folded(&platform, &shutdown, &path).await;
        let day = Span {
            company_id: call.company_id.clone(),
            period: DAY.to_owned(),
            time_zone: "Europe/Berlin".to_owned(),
            from: Timestamp(START - 10 * HOUR),
            to: Timestamp(START + 14 * HOUR),
        };
        world.book = book.clone();
        let measured =
            world.figures(&world.kept(1)).measure(std::slice::from_ref(&day)).unwrap().1.remove(0).unwrap();
        let doubled = day.decide(None, measured, Timestamp(START + 15 * HOUR), None).unwrap();
        let doubled = FiguresPublished { rules_version, ..doubled };
        assert_eq!(value(&doubled, "answered"), (2, 1), "the old store answers");
        let mut reports = LogWriter::open(&platform.log, "reports/0").await;
        reports.write(15 * HOUR, [ReportFact::FiguresPublished(doubled.clone())]).await;

        world.clock.advance(Millis(20 * HOUR));
        let (published, owner) = world.own(2);
        if !store.file.outdated() {
            book.request_rebuild().unwrap();
        }
        let (config, health) = (crate::ReportingConfig::default(), CellHealth::new(&Health::new(), Cell(0)));
        let host = hosting::host(&platform, &config, &shutdown, Cell(0), &health).await;
        let hosted = HostedReports {
            platform,
            cell: Cell(0),
            configuration: world.books.configuration.clone(),
            tasks: shutdown,
            component: health.folds,
            book,
            active: parking_lot::Mutex::new(ActiveStore::new(store, catch_up, folds)),
        };
        let corrected = host.run(hosted, revision_of(&published, DAY, 2)).await.unwrap();

        let answered = corrected.corrections.iter().find(|it| it.queue_id.is_none() && it.name == "answered");
        assert_eq!(answered.map(|it| (it.old_numerator, it.new_numerator)), Some((2, 1)));
        assert!(corrected.rule_change.starts_with(told), "{corrected:?}");
        assert_eq!(corrected.rule_change.is_empty(), told.is_empty());
        let as_of =
            |hours: i64| published.as_of(&day.company_id, DAY, Timestamp(START + hours * HOUR)).unwrap();
        assert_eq!(as_of(19).map(|(_, it)| it), convert::figures_published(&doubled));
        assert_eq!(as_of(20).map(|(at, it)| (at, it.revision)), Some((Timestamp(START + 20 * HOUR), 2)));
        owner.abort();
        world.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn damaged_published_figures_are_read_from_their_log_again_at_a_start_and_in_use() {
    let dir = tempfile::tempdir().unwrap();
    let mut world = World::new(dir.path()).await;
    let [call, next_day] = ["c1", "c2"].map(samples::call);
    world.contacts.write(0, [call.arrived(), call.requested(), call.ended(ContactEndCause::Completed)]).await;
    world.contacts.write(24 * HOUR, [next_day.arrived(), next_day.requested()]).await;
    let (published, owner) = world.own(1);
    let day = revision_of(&published, DAY, 1).await;
    owner.abort();
    drop((owner.await, published));
    let damage = |path: &Path| {
        let mut bytes = std::fs::read(path).unwrap();
        let found: Vec<_> = (0..bytes.len()).filter(|at| bytes[*at..].starts_with(b"abandoned")).collect();
        found.into_iter().for_each(|at| bytes[at] = b'A');
        std::fs::write(path, bytes).unwrap();
    };
    let path = dir.path().join("published-1.redb");
    damage(&path);
    std::fs::copy(&path, dir.path().join("published-2.redb")).unwrap();
    assert_eq!(world.kept(2).newest_figures(&call.company_id, DAY).unwrap(), None, "a start sets it aside");

    let in_use = Revisions::read(&path).unwrap();
    assert!(in_use.newest_figures(&call.company_id, DAY).unwrap_err().is_damage());
    tokio::spawn(rebuild::when_requested(world.platform.log.clone(), in_use.clone()));
    while in_use.newest_figures(&call.company_id, DAY).is_err() {
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
    assert_eq!(in_use.newest_figures(&call.company_id, DAY).unwrap(), Some(day));
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_moved_company_s_day_has_the_contacts_of_its_former_cell_and_waits_for_them() {
    let dir = tempfile::tempdir().unwrap();
    let mut world = World::with_cells(dir.path(), 2).await;
    let (writer, _) = FactWriter::open(&world.platform.log, Cell(1), "media/nod_n", Epoch(1)).await.unwrap();
    let mut former = LogWriter { writer, pen: FactRecorder::default() };
    let [before, after] = ["c1", "c2"].map(samples::call);
    former.write(0, [before.arrived(), before.requested()]).await;
    world
        .contacts
        .write(2 * HOUR, [after.arrived(), after.requested(), after.ended(ContactEndCause::Completed)])
        .await;
    world.contacts.write(24 * HOUR, [samples::call("c3").arrived()]).await;
    let (company_id, period, time_zone) =
        (before.company_id.clone(), DAY.to_owned(), "Europe/Berlin".to_owned());
    let day = [Span {
        company_id,
        period,
        time_zone,
        from: Timestamp(START - 10 * HOUR),
        to: Timestamp(START + 14 * HOUR),
    }];
    let figures = world.figures(&world.kept(1));
    let open_since = || tokio::task::block_in_place(|| Some(figures.measure(&day)?.1.remove(0)?.open_since));
    assert_eq!(open_since(), None, "no process has the former cell");

    let follow_former = async || {
        let (book, catch_up) =
            (SharedBook::default(), CatchUp::new(Health::new().component("former"), partitions(Cell(1))));
        Folds::begin(&world.platform, &world.tasks, &book, &catch_up);
        catch_up.done().await;
        world.books.cells().insert(Cell(1), Some(book));
    };
    follow_former().await;
    assert_eq!(open_since(), Some(Some(Timestamp(START))));
    former.write(1_000, [before.ended(ContactEndCause::Completed)]).await;
    follow_former().await;
    let (published, owner) = world.own(2);
    assert_eq!(value(&revision_of(&published, DAY, 1).await, "entered"), (2, 1));
    owner.abort();
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_report_is_refused_until_the_published_figures_are_read() {
    let dir = tempfile::tempdir().unwrap();
    let world = World::new(dir.path()).await;
    let published = world.kept(1);
    let reports = world.reports(&published);
    let request = GetReportRequest {
        company_id: "cmp_aurora".to_owned(),
        period: DAY.to_owned(),
        ..Default::default()
    };
    published.begin(Cell(0));
    let refused = reports.get_report(tonic::Request::new(request.clone())).await.unwrap_err();
    assert_eq!(trunkline_runtime::grpc::reason_of(&refused), Some("REPORTS_INCOMPLETE"));
    published.end(Cell(0));
    reports.get_report(tonic::Request::new(request)).await.unwrap();
    world.stop().await;
}
