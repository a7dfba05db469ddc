//! A standby beside an owner: which records it keeps, and that a take-over misses none.
#![allow(clippy::unwrap_used, reason = "tests")]

use std::sync::Arc;

use trunkline_model::facts::{ContactFact, DirectoryFact, RoutingFact};
use trunkline_model::kernel::Engine;
use trunkline_model::samples::{Call, call, record, revision};
use trunkline_model::vocabulary::*;
use trunkline_routing_rules::{Input, Output, Router};
use trunkline_runtime::clock::Clock;
use trunkline_runtime::id_generator::IdGenerator;
use trunkline_runtime_host::owner::Standby;
use trunkline_runtime_host::platform::Platform;
use trunkline_runtime_host::shared_directory::SharedDirectory;
use trunkline_runtime_host::snapshots::{Fold, extend};
use trunkline_runtime_log::archive::Archive;
use trunkline_runtime_log::facts::{FactReader, FactWriter};
use trunkline_runtime_log::{
    AppendTicket, EmbeddedLog, EmbeddedOptions, EventLog, LogError, ReadFrom, Record, RecordStream,
    SharedLog, WholeLog,
};
use trunkline_runtime_places::Folder;
use trunkline_schemas::DESCRIPTOR;

use crate::owner::lane_of;
use crate::recovered::RecoveredRouter;
use crate::standby::{LastTakeOver, TakenOver, WarmStandby};

const CELL: Cell = Cell(0);

/// A contacts log, and an owner that reads it on demand.
struct Scene {
    platform: Platform,
    directory: SharedDirectory,
    contacts: FactWriter<ContactFact>,
    told_count: u64,
    _data: tempfile::TempDir,
}

struct Owner {
    router: Router,
    writer: FactWriter<RoutingFact>,
    contacts: FactReader<ContactFact>,
}

impl Scene {
    async fn new() -> Self {
        let data = tempfile::tempdir().unwrap();
        let (log, _) = EmbeddedLog::open(EmbeddedOptions::new(data.path().join("log"), "test", 1)).unwrap();
        let archive = Archive::new(Arc::new(Folder::new(data.path())), "test");
        let (clock, _) = Clock::manual(Timestamp(1_000_000));
        let platform = Platform {
            node_id: NodeId::from_name("a").unwrap(),
            ..Platform::new(
                Arc::new(WholeLog::new(Arc::new(log), archive)),
                clock,
                IdGenerator::seeded(1),
                data.path(),
                DESCRIPTOR,
            )
        };
        let (contacts, _) = FactWriter::open(&platform.log, CELL, "media/nod_one", Epoch(1)).await.unwrap();
        Self { platform, directory: SharedDirectory::default(), contacts, told_count: 0, _data: data }
    }

    /// Queues `count` more contacts, one record each.
    async fn come(&mut self, count: u64) {
        for _ in 0..count {
            self.told_count += 1;
            let at = self.told_count.cast_signed();
            let call = Call { enqueued_at: Timestamp(at), ..call(&format!("{:04}", self.told_count)) };
            let outcome = record(at, self.told_count, [call.requested()]);
            self.contacts.append(&outcome).unwrap().await.unwrap();
        }
    }

    /// Takes the partition with everything in the logs.
    async fn own(&self, epoch: u64) -> Owner {
        let log = &self.platform.log;
        let (writer, fence) = FactWriter::open(log, CELL, &lane_of(CELL), Epoch(epoch)).await.unwrap();
        let mut own = FactReader::open(log, CELL, ReadFrom::Start).await.unwrap();
        let mut router = Router::new(CELL);
        own.catch_up(&writer, fence, |it| router.handle(Timestamp(0), Input::Own(it.outcome))).await.unwrap();
        let contacts = FactReader::open(log, CELL, ReadFrom::Start).await.unwrap();
        let mut owner = Owner { router, writer, contacts };
        owner.give(Input::Taken { owner: NodeId::from_name("b").unwrap(), epoch: Epoch(epoch) }).await;
        owner
    }

    async fn standby(&self) -> WarmStandby {
        WarmStandby::begin(&self.platform, &self.directory, CELL, LastTakeOver::default()).await.unwrap()
    }

    async fn take_over(&self, warm: WarmStandby, epoch: u64) -> Result<TakenOver, LogError> {
        let log = &self.platform.log;
        let (writer, fence) = FactWriter::open(log, CELL, &lane_of(CELL), Epoch(epoch)).await.unwrap();
        warm.take_over(&writer, fence).await
    }
}

impl Owner {
    async fn give(&mut self, input: Input) {
        self.router.handle(Timestamp(2_000_000), input);
        while let Some(output) = self.router.poll() {
            if let Output::Append(outcome) = output {
                self.writer.append(&outcome).unwrap().await.unwrap();
            }
        }
    }

    /// Decides on the next records of the contacts log.
    async fn consume(&mut self, count: u64) {
        for _ in 0..count {
            let it = self.contacts.next().await.unwrap();
            self.give(Input::Contacts { position: it.position, outcome: it.outcome }).await;
        }
    }
}

/// Steps until the standby has folded `count` records.
async fn steps(warm: &mut WarmStandby, count: usize) {
    for _ in 0..count {
        warm.step().await.unwrap();
    }
}

/// The contacts that a new owner still has to decide on, in order.
async fn left(taken: &mut TakenOver) -> Vec<String> {
    let mut inputs: Vec<Input> = taken.backlog.drain(..).collect();
    if let Some(end) = taken.contacts_end {
        while let Some(input) = taken.feeds.next_contacts_to(end).await.unwrap() {
            inputs.push(input);
        }
    }
    let names = inputs.into_iter().flat_map(|input| match input {
        Input::Contacts { outcome, .. } => outcome.facts,
        other => panic!("{other:?}"),
    });
    names.map(|it| it.fact.contact_id().to_string()).collect()
}

fn waiting(router: &Router) -> Vec<String> {
    router.book().in_order().map(|(contact_id, _)| contact_id.to_string()).collect()
}

#[tokio::test]
async fn a_standby_keeps_of_the_contacts_what_no_owner_has_consumed() {
    let mut scene = Scene::new().await;
    scene.come(3).await;
    let mut owner = scene.own(10).await;
    owner.consume(2).await;
    let mut warm = scene.standby().await;
    assert_eq!(warm.backlog_len(), 1, "what was consumed before is not kept");
    scene.come(2).await;
    steps(&mut warm, 2).await;
    assert_eq!(warm.backlog_len(), 3);
    owner.consume(2).await;
    steps(&mut warm, 2).await;
    assert_eq!(warm.backlog_len(), 1, "what was consumed since is kept no longer");
    let mut taken = scene.take_over(warm, 20).await.unwrap();
    assert_eq!(waiting(&taken.router), ["ctc_0001", "ctc_0002", "ctc_0003", "ctc_0004"]);
    assert_eq!(left(&mut taken).await, ["ctc_0005"]);
}

#[tokio::test]
async fn a_standby_keeps_fewer_records_when_they_have_many_facts() {
    let mut scene = Scene::new().await;
    for nth in 1..=3 {
        let facts = (0..10).map(|it| call(&format!("{nth}-{it}")).arrived());
        scene.contacts.append(&record(1, nth, facts)).unwrap().await.unwrap();
    }
    let warm = WarmStandby::keeping(&scene.platform, &scene.directory, CELL, LastTakeOver::default(), 4)
        .await
        .unwrap();
    assert_eq!(warm.backlog_len(), 2);
}

#[tokio::test]
async fn a_standby_that_may_keep_no_more_reads_on_when_some_were_consumed_and_a_take_over_misses_none() {
    let mut scene = Scene::new().await;
    let mut owner = scene.own(10).await;
    scene.come(5).await;
    let mut warm = WarmStandby::keeping(&scene.platform, &scene.directory, CELL, LastTakeOver::default(), 2)
        .await
        .unwrap();
    assert_eq!(warm.backlog_len(), 2);
    owner.consume(3).await;
    // Each that is known to be consumed makes room for the next.
    while waiting(warm.router()).len() < 3 || warm.backlog_len() < 2 {
        warm.step().await.unwrap();
        assert!(warm.backlog_len() <= 2);
    }
    scene.come(4).await;
    let mut taken = scene.take_over(warm, 20).await.unwrap();
    assert_eq!(taken.backlog.len(), 2);
    assert_eq!(
        left(&mut taken).await,
        ["ctc_0004", "ctc_0005", "ctc_0006", "ctc_0007", "ctc_0008", "ctc_0009"]
    );
}

#[tokio::test]
async fn who_takes_over_knows_what_the_old_owner_wrote_last_and_what_came_in_since() {
    let mut scene = Scene::new().await;
    let mut owner = scene.own(10).await;
    let warm = scene.standby().await;
    // The standby has not stepped since.
    scene.come(3).await;
    owner.consume(2).await;
    let mut taken = scene.take_over(warm, 20).await.unwrap();
    assert_eq!(waiting(&taken.router), ["ctc_0001", "ctc_0002"]);
    assert_eq!(left(&mut taken).await, ["ctc_0003"]);
}

#[tokio::test]
async fn who_takes_over_too_late_decides_nothing() {
    let scene = Scene::new().await;
    let warm = scene.standby().await;
    scene.own(30).await;
    let refused = scene.take_over(warm, 20).await.err().unwrap();
    assert!(matches!(refused, LogError::Fenced { current: Epoch(30), .. }), "{refused:?}");
}

#[tokio::test]
async fn a_standby_that_followed_knows_what_one_that_begins_now_knows() {
    let mut scene = Scene::new().await;
    let mut warm = scene.standby().await;
    for round in 1..=6 {
        scene.come(round).await;
        let mut owner = scene.own(round).await;
        owner.consume(scene.told_count - 1).await;
        // Fewer steps than records, so that the standby is midway when the next owner begins.
        steps(&mut warm, usize::try_from(round).unwrap()).await;
    }
    let mut followed = scene.take_over(warm, 10).await.unwrap();
    let mut began = scene.take_over(scene.standby().await, 11).await.unwrap();
    assert_eq!(followed.router.state_hash(), began.router.state_hash());
    assert_eq!(left(&mut followed).await, left(&mut began).await);
}

fn snapshot(scene: &Scene) -> std::path::PathBuf {
    scene._data.path().join(format!("test/snapshots/routing-0.v{}", RecoveredRouter::VERSION))
}

#[tokio::test]
async fn a_standby_that_begins_with_a_snapshot_knows_what_one_that_reads_everything_knows() {
    let mut scene = Scene::new().await;
    let (mut taken, mut read) = (None, Vec::new());
    for round in 1..=4 {
        scene.come(round * 3).await;
        let mut owner = scene.own(round).await;
        owner.consume(scene.told_count - 2).await;
        read.push(
            extend::<RecoveredRouter>(&scene.platform.log, CELL, &mut taken, 5).await.unwrap().is_some(),
        );
        assert_eq!(
            extend::<RecoveredRouter>(&scene.platform.log, CELL, &mut taken, 5).await,
            Ok(None),
            "nothing new"
        );
    }
    assert_eq!(read, [true; 4]);
    scene.come(2).await;
    let from_snapshot = scene.standby().await;
    let file = std::fs::read(snapshot(&scene)).unwrap();
    std::fs::remove_file(snapshot(&scene)).unwrap();
    let from_start = scene.standby().await;
    // A damaged one is skipped.
    std::fs::write(snapshot(&scene), &file[..file.len() - 1]).unwrap();
    let from_damaged = scene.standby().await;
    let known = |warm: &WarmStandby| (warm.router().state_hash(), warm.backlog_len());
    assert_eq!(known(&from_snapshot), known(&from_start));
    assert_eq!(known(&from_snapshot), known(&from_damaged));
    assert_eq!(known(&from_snapshot).1, 4);
    let (mut one, mut other) =
        (scene.take_over(from_snapshot, 10).await.unwrap(), scene.take_over(from_start, 11).await.unwrap());
    assert_eq!(left(&mut one).await, left(&mut other).await);
}

#[tokio::test]
async fn the_snapshot_of_another_log_is_passed_over() {
    let (mut scene, mut other) = (Scene::new().await, Scene::new().await);
    scene.come(5).await;
    scene.own(1).await.consume(5).await;
    other.come(6).await;
    other.own(2).await.consume(4).await;
    extend::<RecoveredRouter>(&other.platform.log, CELL, &mut None, 1).await.unwrap();
    std::fs::create_dir_all(snapshot(&scene).parent().unwrap()).unwrap();
    std::fs::copy(snapshot(&other), snapshot(&scene)).unwrap();
    assert_eq!(waiting(scene.standby().await.router()).len(), 5);
}

#[tokio::test]
async fn after_a_lost_lease_a_standby_begins_where_its_process_took_over() {
    let (mut scene, last) = (Scene::new().await, LastTakeOver::default());
    scene.come(6).await;
    scene.own(1).await.consume(4).await;
    let warm = WarmStandby::begin(&scene.platform, &scene.directory, CELL, last.clone()).await.unwrap();
    drop(scene.take_over(warm, 2).await.unwrap());
    scene.come(3).await;

    // This log refuses every reader that starts before the take-over.
    let expected = scene.standby().await;
    let log = Arc::new(FromSnapshotOnly(scene.platform.log.clone()));
    let platform = Platform { log, ..scene.platform.clone() };
    assert!(WarmStandby::begin(&platform, &scene.directory, CELL, LastTakeOver::default()).await.is_err());
    let again = WarmStandby::begin(&platform, &scene.directory, CELL, last).await.unwrap();
    let known = |warm: &WarmStandby| (warm.router().state_hash(), warm.backlog_len());
    assert_eq!(known(&again), known(&expected));
    assert_eq!(known(&again).1, 5);
}

#[tokio::test]
async fn a_take_over_has_the_newest_directory_and_shares_it_with_other_routers() {
    let scene = Scene::new().await;
    let (mut following, late) = (scene.standby().await, scene.standby().await);
    let opened = FactWriter::<DirectoryFact>::open(&scene.platform.log, CELL, "directory/0", Epoch(1));
    let (mut writer, _) = opened.await.unwrap();
    writer.append(&record(0, 1, [revision(1, 0)])).unwrap().await.unwrap();
    steps(&mut following, 1).await;
    let mut taken = scene.take_over(late, 2).await.unwrap();
    assert_eq!(taken.router.directory().revision(), 1);
    assert!(std::ptr::eq(taken.router.directory(), following.router().directory()));

    writer.append(&record(0, 2, [revision(2, 0)])).unwrap().await.unwrap();
    taken.router.handle(Timestamp(0), taken.feeds.next().await.unwrap());
    assert_eq!(taken.router.directory().revision(), 2);
}

/// A log whose contacts and routing logs cannot be read from their beginnings.
struct FromSnapshotOnly(SharedLog);

#[tonic::async_trait]
impl EventLog for FromSnapshotOnly {
    fn append(&self, log: LogName, cell: Cell, record: Record) -> Result<AppendTicket, LogError> {
        self.0.append(log, cell, record)
    }

    async fn read(
        &self,
        log: LogName,
        cell: Cell,
        from: ReadFrom,
    ) -> Result<Box<dyn RecordStream>, LogError> {
        if from == ReadFrom::Start && matches!(log, LogName::Contacts | LogName::Routing) {
            return Err(LogError::Closed { log, cell });
        }
        self.0.read(log, cell, from).await
    }

    async fn end(&self, log: LogName, cell: Cell) -> Result<Option<Position>, LogError> {
        self.0.end(log, cell).await
    }

    fn cell_count(&self) -> u32 {
        self.0.cell_count()
    }
}
