//! The host keeps its promises whichever step a process is stopped, killed, paused or slowed at.

mod log;
mod process;
mod services;

use std::collections::BTreeMap;
use std::sync::atomic::Ordering;
use std::sync::mpsc::TryRecvError;
use std::time::Duration;

use trunkline_model::kernel::{Rng, saved};
use trunkline_model::vocabulary::LogName;
use trunkline_runtime_host::cell_host::testing::damage;

use self::log::RECORD_BYTES_MAX;
use self::process::{Fault, FaultPlan, Process, ROWS_FILE, Step, World, until};

/// What a run leaves behind.
#[derive(Debug, PartialEq)]
struct Ending {
    /// How often each name is in the rows, and in the logs.
    counts: Vec<(String, u32, usize)>,
    book_count: Option<u64>,
    early: Vec<String>,
}

/// A client that repeats each command until it is acknowledged, and an operator who replaces a process after its fault.
struct Run {
    world: World,
    process: Option<Process>,
}

impl Run {
    fn process(&self) -> &Process {
        self.process.as_ref().unwrap()
    }

    /// Replaces the process if its fault has struck. `name` is the command that is under way or comes next.
    fn recover(&mut self, name: &str) -> bool {
        let tripwire = self.process().tripwire.clone();
        let struck =
            tripwire.plan.filter(|it| it.fault != Fault::Slow && tripwire.tripped.load(Ordering::SeqCst));
        let Some(plan) = struck else { return false };
        let old = self.process.take().unwrap();
        self.process = Some(if plan.fault == Fault::Pause {
            let new = self.world.start(None, None);
            until("the other process owns the cell", || new.port());
            tripwire.resumed.store(true, Ordering::SeqCst);
            // The old owner still takes a command. Its record is void, so it must not say yes.
            let _ = old.add(name).recv();
            old.stop();
            new
        } else {
            let disk = old.stop();
            let disk = if plan.fault == Fault::Kill { tripwire.kept_disk() } else { disk };
            self.world.start((plan.fault != Fault::LoseDisk).then_some(&disk), None)
        });
        true
    }

    fn add(&mut self, name: &str) {
        let mut answer = self.process().add(name);
        until("a command is acknowledged", || {
            match (self.recover(name), answer.try_recv()) {
                (_, Ok(true)) => return Some(()),
                (false, Err(TryRecvError::Empty)) => {}
                _ => answer = self.process().add(name),
            }
            None
        });
    }

    /// Waits until both services have folded what there is.
    fn settle(&mut self, name_count: usize, other_count: u64, next: &str) {
        until("both services have folded the logs", || {
            self.recover(next);
            let Process { book, .. } = self.process();
            let stored = book.stored("count") >= Some(other_count) && book.unstored.lock().is_empty();
            (stored && self.process().counts()?.len() >= name_count).then_some(())
        });
    }
}

/// Plays the script. Names that begin with `other` are written by another service. Returns the steps of the first process too.
fn play(script: &[String], plan: Option<FaultPlan>) -> (Ending, BTreeMap<Step, usize>) {
    let mut world = World::new();
    let process = world.start(None, plan);
    let (first, mut run, mut other_count) =
        (process.tripwire.clone(), Run { world, process: Some(process) }, 0);
    for (place, name) in script.iter().enumerate() {
        if name.starts_with("other") {
            other_count += 1;
            run.world.write(name);
            run.settle(place + 1, other_count, "own-last");
        } else {
            run.add(name);
        }
    }
    run.add("own-last");
    run.settle(script.len() + 1, other_count, "own-last");
    assert!(plan.is_none() || first.tripped.load(Ordering::SeqCst), "{plan:?} never struck");
    let steps = first.counts.lock().clone();
    // What the disk holds counts too, so the last word is that of a process that starts on it.
    let disk = run.process.take().unwrap().stop();
    run.process = Some(run.world.start(Some(&disk), None));
    run.settle(script.len() + 1, other_count, "own-last");
    let logged = |(name, count): (String, u32)| (name.clone(), count, run.world.log.count(&name));
    let counts = run.process().counts().unwrap().into_iter().map(logged).collect();
    let ending = Ending {
        counts,
        book_count: run.process().book.stored("count"),
        early: run.world.early.lock().clone(),
    };
    run.process.take().unwrap().stop();
    (ending, steps)
}

fn check_every_step(fault: Fault) {
    let seed_count = if std::env::var_os("TRUNKLINE_LONG").is_some() { 10 } else { 1 };
    for seed in 0..seed_count {
        let mut rng = Rng(seed);
        let mut script = ["own-1", "shared-2", "other-3", "other-4"].map(str::to_owned);
        rng.shuffle(&mut script);
        let (clean, steps) = play(&script, None);
        assert!(clean.counts.len() == 5 && clean.counts.iter().all(|it| (it.1, it.2) == (1, 1)), "{clean:?}");
        assert_eq!((clean.book_count, clean.early.len(), steps.len()), (Some(2), 0, 7), "{steps:?}");
        for (step, nth) in steps.into_iter().flat_map(|(step, count)| (1..=count).map(move |nth| (step, nth)))
        {
            let plan = FaultPlan { fault, step, nth, delay: Duration::from_millis(100 + rng.below(50)) };
            assert_eq!(play(&script, Some(plan)).0, clean, "seed {seed}, {plan:?}");
        }
    }
}

#[test]
fn an_orderly_stop_at_any_step_changes_nothing() {
    check_every_step(Fault::Stop);
}

#[test]
fn a_kill_at_any_step_changes_nothing() {
    check_every_step(Fault::Kill);
}

#[test]
fn a_lost_disk_at_any_step_changes_nothing() {
    check_every_step(Fault::LoseDisk);
}

#[test]
fn a_pause_at_any_step_changes_nothing() {
    check_every_step(Fault::Pause);
}

#[test]
fn a_slow_step_changes_nothing() {
    check_every_step(Fault::Slow);
}

/// The names that a process has counted once each, when it owns the cell.
#[track_caller]
fn names(process: &Process) -> Vec<String> {
    let counts = until("the process owns the cell", || process.counts());
    assert!(counts.iter().all(|it| it.1 == 1), "{counts:?}");
    counts.into_iter().map(|it| it.0).collect()
}

fn folded_count(process: &Process) -> usize {
    process.tripwire.counts.lock().get(&Step::Fold).copied().unwrap_or(0)
}

/// A world whose archive has a copy with the names `other-1` and `other-2`.
fn copied_world() -> (World, std::path::PathBuf) {
    let mut world = World::new();
    world.write("other-1");
    world.write("other-2");
    let process = world.start(None, None);
    let copies = world.dir.path().join("test/snapshots/tally-0-rows2.v1");
    until("the rows are copied", || copies.join("0.list").exists().then_some(()));
    process.stop();
    (world, copies)
}

#[test]
fn an_empty_disk_folds_only_what_came_after_the_copy() {
    let (mut world, _) = copied_world();
    world.write("other-3");
    let process = world.start(None, None);
    assert_eq!(names(&process), ["other-1", "other-2", "other-3"]);
    assert_eq!(folded_count(&process), 1);
    process.stop();
}

#[test]
fn a_copy_of_a_lost_history_is_not_used_however_far_the_log_has_grown() {
    for written in [&[][..], &["other-3"], &["other-3", "other-4"]] {
        let (mut world, _) = copied_world();
        world.lose_last();
        written.iter().for_each(|name| world.write(name));
        let process = world.start(None, None);
        assert_eq!(names(&process), [&["other-1"], written].concat());
        process.stop();
    }
}

#[test]
fn a_damaged_copy_or_file_is_folded_anew() {
    let (mut world, copies) = copied_world();
    for part in ["0-000000.part", "1-000000.part"] {
        std::fs::write(copies.join(part), b"").unwrap();
    }
    let process = world.start(None, None);
    assert_eq!(names(&process), ["other-1", "other-2"]);
    let disk = process.stop();
    std::fs::write(disk.join(ROWS_FILE), [7; 4_096]).unwrap();
    let process = world.start(Some(&disk), None);
    assert_eq!(names(&process), ["other-1", "other-2"]);
    process.stop();
}

#[test]
fn rows_with_a_decision_that_the_log_has_lost_are_folded_anew() {
    let mut world = World::new();
    let process = world.start(None, None);
    assert_eq!(names(&process), [""; 0]);
    assert!(process.add("own-kept").recv().unwrap() && process.add("own-lost").recv().unwrap());
    let disk = process.stop();
    world.log.0.send_modify(|logs| drop(logs.get_mut(&LogName::Workforce).unwrap().pop()));
    let process = world.start(Some(&disk), None);
    assert_eq!(names(&process), ["own-kept"]);
    let aside = std::fs::read(process.stop().join(format!("{ROWS_FILE}.quarantined-1"))).unwrap();
    assert!(aside.windows(8).any(|it| it == b"own-lost"));
}

#[test]
fn a_changed_byte_leads_to_a_rebuild() {
    let (mut world, _) = copied_world();
    let disk = world.dir.path().join("nod_1");
    damage(&disk.join(ROWS_FILE), "other-2", "other-7");
    let process = world.start(Some(&disk), None);
    assert_eq!(names(&process), ["other-1", "other-2"]);
    assert!(disk.join(format!("{ROWS_FILE}.quarantined-1")).exists());
    process.stop();
}

#[test]
fn a_released_file_without_checksums_gives_way_to_one_that_is_folded_from_the_logs() {
    let mut world = World::new();
    world.write("other-1");
    let disk = world.dir.path().join("released");
    let released = disk.join("tally/rows-0.v1.redb");
    let database = trunkline_runtime_host::database::open_database(&released, 1 << 20).unwrap();
    let (write, table) = (database.begin_write().unwrap(), redb::TableDefinition::<&str, &[u8]>::new("rows"));
    let row = saved(&("other-1".to_owned(), 1_u32));
    write.open_table(table).unwrap().insert("count/other-1", row.as_slice()).unwrap();
    write.commit().unwrap();
    drop(database);
    let process = world.start(Some(&disk), None);
    assert_eq!((names(&process), released.exists()), (vec!["other-1".to_owned()], false));
    process.stop();
}

#[test]
fn a_command_that_is_refused_or_too_large_changes_nothing_and_the_owner_goes_on() {
    let mut world = World::new();
    let process = world.start(None, None);
    let port = until("the process owns the cell", || process.port());
    let runtime = tokio::runtime::Builder::new_current_thread().build().unwrap();
    let refused = port.try_run(|it| {
        it.add("own-refused".to_owned());
        Err::<(), _>("no")
    });
    assert_eq!(runtime.block_on(refused).unwrap(), Err("no"));
    let large = runtime.block_on(port.run(|it| it.add("x".repeat(RECORD_BYTES_MAX))));
    assert_eq!(tonic::Status::from(large.unwrap_err()).code(), tonic::Code::ResourceExhausted);
    runtime.block_on(port.run(|it| it.add("own-1".to_owned()))).unwrap();
    assert_eq!((names(&process), world.log.count("own-refused")), (vec!["own-1".to_owned()], 0));
    process.stop();
}
