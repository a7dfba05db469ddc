//! Processes share the cells of a service evenly, also when one comes or goes and when cells are added.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use tokio::sync::watch;
use trunkline_model::vocabulary::{Cell, Millis, NodeId};
use trunkline_runtime::clock::Clock;
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime_host::cells::each_cell;
use trunkline_runtime_host::owner::{ColdStandby, Grant};
use trunkline_runtime_host::placement::Placement;
use trunkline_runtime_host::platform::Platform;
use trunkline_runtime_log::{EmbeddedLog, EmbeddedOptions, EventLog};

use crate::host::{PATIENCE, Scene};

/// The running tenures, each as its process and cell.
type Tenures = Arc<watch::Sender<BTreeSet<(&'static str, Cell)>>>;

/// Lists a tenure for as long as it lives.
struct Listed(Tenures, (&'static str, Cell));

impl Drop for Listed {
    fn drop(&mut self) {
        self.0.send_if_modified(|all| all.remove(&self.1));
    }
}

fn start(platform: &Platform, name: &'static str, tenures: &Tenures) -> Shutdown {
    let platform = Platform { node_id: NodeId::from_name(name).unwrap(), ..platform.clone() };
    let shutdown = Shutdown::new();
    // No lease lapses on a busy machine.
    let placement = Placement::join(&platform, "routing", "", Millis(60_000), &shutdown);
    let (tenures, group) = (tenures.clone(), shutdown.clone());
    each_cell(&platform.log, &shutdown, move |cell| {
        let (placement, tenures) = (placement.clone(), tenures.clone());
        group.spawn("owner", async move {
            let tenure = |_: Grant, _: ColdStandby| {
                tenures.send_if_modified(|all| all.insert((name, cell)));
                let listed = Listed(tenures.clone(), (name, cell));
                async move {
                    let _listed = listed;
                    std::future::pending::<Result<(), !>>().await
                }
            };
            while placement.assigned(cell, || {}).await {
                placement.hold(cell, |_| {}, ColdStandby::begin, tenure).await;
            }
        });
    });
    shutdown
}

/// Waits until each process owns so many cells, and no cell has two owners.
async fn spread(tenures: &Tenures, expected: &[(&str, usize)]) {
    let settled = |all: &BTreeSet<(&'static str, Cell)>| {
        let cells: BTreeSet<Cell> = all.iter().map(|(_, cell)| *cell).collect();
        let count = |name: &str| all.iter().filter(|(owner, _)| *owner == name).count();
        cells.len() == all.len() && expected.iter().all(|(name, wanted)| count(name) == *wanted)
    };
    let mut seen = tenures.subscribe();
    let reached = tokio::time::timeout(PATIENCE, seen.wait_for(settled)).await.is_ok();
    assert!(reached, "expected {expected:?}, found {:?}", *tenures.borrow());
}

#[tokio::test]
async fn cells_follow_the_processes_that_come_and_go_and_added_cells_get_owners() {
    let (scene, dir) = (Scene::new(Clock::system()), tempfile::tempdir().unwrap());
    let log = Arc::new(EmbeddedLog::open(EmbeddedOptions::new(dir.path(), "test", 2)).unwrap().0);
    let platform = Platform { log: log.clone(), ..scene.platform.clone() };
    let tenures = Tenures::default();
    let first = start(&platform, "a", &tenures);
    spread(&tenures, &[("a", 2)]).await;
    let _second = start(&platform, "b", &tenures);
    spread(&tenures, &[("a", 1), ("b", 1)]).await;

    assert!(EmbeddedLog::in_use(dir.path()));
    EmbeddedLog::request_cells(dir.path(), 4).unwrap();
    log.add_requested_cells().unwrap();
    assert_eq!((log.cell_count(), EmbeddedLog::cells_of(dir.path()).unwrap()), (4, Some(4)));
    spread(&tenures, &[("a", 2), ("b", 2)]).await;

    assert!(first.drained(Duration::from_secs(30)).await.is_empty());
    spread(&tenures, &[("a", 0), ("b", 4)]).await;
}

/// Waits until the replica leases of each process name so many cells.
async fn followed(scene: &Scene, expected: &[usize]) {
    let counts = || {
        let (state, mut counts) = (scene.fake.state(), BTreeMap::<String, usize>::new());
        for (resource, (holder, _)) in state.leases.iter().filter(|it| it.0.starts_with("replicas/")) {
            let cells = state.addresses[resource].strip_prefix("cells=").unwrap();
            *counts.entry(holder.clone()).or_default() += cells.split_terminator(',').count();
        }
        counts.into_values().collect::<Vec<_>>()
    };
    let reached = tokio::time::timeout(PATIENCE, async {
        while counts() != expected {
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
    });
    assert!(reached.await.is_ok(), "expected {expected:?}, found {:?}", counts());
}

#[tokio::test]
async fn a_process_closes_the_cells_of_others_and_opens_them_again_when_one_leaves() {
    // Thirty cells take two replica leases.
    for (cell_count, standby_count) in [(30, 1), (6, 0)] {
        let (scene, dir) = (Scene::new(Clock::system()), tempfile::tempdir().unwrap());
        let log = EmbeddedLog::open(EmbeddedOptions::new(dir.path(), "test", cell_count as u32)).unwrap().0;
        let platform = Platform { log: Arc::new(log), standby_count, ..scene.platform.clone() };
        let tenures = Tenures::default();
        let first = start(&platform, "a", &tenures);
        followed(&scene, &[cell_count]).await;
        let [second, third] = ["b", "c"].map(|name| start(&platform, name, &tenures));
        spread(&tenures, &["a", "b", "c"].map(|name| (name, cell_count / 3))).await;
        followed(&scene, &[cell_count * (1 + standby_count) / 3; 3]).await;

        assert!(third.drained(PATIENCE).await.is_empty());
        spread(&tenures, &["a", "b"].map(|name| (name, cell_count / 2))).await;
        followed(&scene, &[cell_count * (1 + standby_count) / 2; 2]).await;
        [first, second].iter().for_each(Shutdown::begin);
    }
}

#[tokio::test]
async fn a_cell_stays_with_its_owner_until_the_next_one_has_caught_up() {
    let (scene, dir) = (Scene::new(Clock::system()), tempfile::tempdir().unwrap());
    let log = Arc::new(EmbeddedLog::open(EmbeddedOptions::new(dir.path(), "test", 2)).unwrap().0);
    let tenures = Tenures::default();
    let _first = start(&Platform { log, ..scene.platform.clone() }, "a", &tenures);
    spread(&tenures, &[("a", 2)]).await;
    let grant = |resource: &str, epoch, address: &str| {
        let mut state = scene.fake.state();
        state.leases.insert(resource.to_owned(), ("nod_b".to_owned(), epoch));
        state.addresses.insert(resource.to_owned(), address.to_owned());
    };
    // The replica lease is that of an earlier run.
    grant("replicas/routing-0-9", 100, "cells=0,1");
    grant("members/routing-9", 101, "");
    let list_count = scene.fake.state().list_count;
    while scene.fake.state().list_count < list_count + 3 {
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
    assert_eq!(tenures.borrow().len(), 2);
    grant("replicas/routing-0-9", 102, "cells=0,1");
    spread(&tenures, &[("a", 1)]).await;
}
