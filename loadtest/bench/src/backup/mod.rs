//! What backups, checks, restores and starts cost in a cluster of eleven months, beside rsync over the same files.

mod usage;

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, Instant};

use serde_json::json;
use tokio::process::Command;
use trunkline_loadtest::plan::OPERATOR_KEY;
use trunkline_model::stores::RecordingPath;
use trunkline_model::vocabulary::Timestamp;
use trunkline_rig::http::text;
use trunkline_rig::{Bar, BenchVerdict, Cluster, ClusterGuard, Failure, Shape, clear, within};
use trunkline_runtime_log::settings::log_settings;
use trunkline_runtime_log::{EmbeddedLog, OpenLog};

use self::usage::{Usage, measure};
use crate::{Paths, history};

const MEMORY_MIB_MAX: u64 = 512;
/// The processor time of a backup that finds nothing new.
const IDLE_CPU_MS_MAX: u64 = 2_000;
const ERASURE_COUNT: u64 = 10_000;
/// By how much they may delay a start.
const DELAY_MS_MAX: u128 = 1_000;
/// Of so many starts, the median counts.
const START_COUNT: usize = 5;
/// How long the first fold of everything may take.
const FOLDED_WITHIN: Duration = Duration::from_secs(3_600);
/// Reporting, billing and the archive have caught up when their states stay the same for so long.
const SETTLED: Duration = Duration::from_secs(10);
const ARCHIVE: &str = "archive";
const STORES: [&str; 3] = ["keys", "messages", "recordings"];

#[derive(Debug, clap::Args)]
pub struct Options {
    /// The sizes of the history. Each call has a recording.
    #[arg(long, value_delimiter = ',', default_value = "100000,1000000", value_parser = clap::value_parser!(u64).range(100..=10_000_000))]
    calls: Vec<u64>,
}

struct Site {
    dir: PathBuf,
    cluster: ClusterGuard,
}

pub async fn run(options: &Options, paths: &Paths, verdict: &mut BenchVerdict) -> Result<(), Failure> {
    for &call_count in &options.calls {
        let site = Site::make(&paths.dir.join("site"), &paths.program()?).await?;
        site.age(call_count).await?;
        let mut report = |name: &str, usage: Usage, more: Option<Bar>| {
            let bars = [Bar::at_most("memory_mib", usage.memory_mib, MEMORY_MIB_MAX)];
            verdict.report(&format!("{name}, {call_count} calls"), usage, bars.into_iter().chain(more));
        };
        report("first backup", site.measure(&["backup"]).await?, None);
        let mut ratios = Vec::new();
        for name in ["second backup", "third backup"] {
            let (usage, rsync) = (site.measure(&["backup"]).await?, site.rsync().await?);
            report(name, usage, Some(Bar::at_most("cpu_ms", usage.cpu_ms, IDLE_CPU_MS_MAX)));
            ratios.push(json!({"rsync_cpu_ms": rsync.cpu_ms, "ratio": usage.cpu_ms as f64 / rsync.cpu_ms.max(1) as f64}));
        }
        report("backup verify", site.measure(&["backup", "verify"]).await?, None);
        report("verify", site.measure(&["verify", "--require-stores"]).await?, None);
        report("doctor", site.measure(&["doctor"]).await?, None);
        let without_ms = site.start_ms().await?;
        site.erase().await?;
        let with_ms = site.start_ms().await?;
        site.measure(&["backup"]).await?;
        site.lose_all_but_the_backup()?;
        report("recover", site.measure(&["recover", "--no-later-invoices"]).await?, None);
        verdict.report(&format!("backups beside rsync, {call_count} calls"), json!({"runs": ratios}), []);
        let figures = json!({"without_erasures_ms": without_ms, "with_erasures_ms": with_ms});
        let bar = Bar::at_most("with_erasures_ms", with_ms, without_ms + DELAY_MS_MAX);
        verdict.report(&format!("start, {call_count} calls"), figures, [bar]);
        clear(&site.dir)?;
    }
    Ok(())
}

fn file_count(dir: &Path) -> usize {
    fs::read_dir(dir).map_or(1, |entries| entries.flatten().map(|it| file_count(&it.path())).sum())
}

impl Site {
    /// All services in one process, with a folder for each store. As in any old cluster, most records are only in the archive.
    async fn make(dir: &Path, program: &Path) -> Result<Self, Failure> {
        clear(dir)?;
        let mut cluster = Cluster::make(&dir.join("data"), program, Shape::ONE_PROCESS).await?;
        let dir = dir.canonicalize()?;
        for store in STORES.iter().chain(&[ARCHIVE, "backup"]) {
            fs::create_dir(dir.join(store))?;
        }
        fs::write(dir.join("master.keys"), "5a".repeat(32))?;
        fs::write(dir.join("recordings.key"), "a5".repeat(32))?;
        let at = dir.display();
        let settings = format!(
            "[log]\narchive = \"file://{at}/{ARCHIVE}\"\nkept_ms = 0\n\
             [backup]\nplace = \"file://{at}/backup\"\n[channels]\nplace = \"file://{at}/messages\"\n\
             [key_store]\nplace = \"file://{at}/keys\"\nmaster_key_file = \"{at}/master.keys\"\n\
             [media.recordings]\nplace = \"file://{at}/recordings\"\nkey_file = \"{at}/recordings.key\"\n"
        );
        fs::write(dir.join("trunkline.toml"), settings)?;
        cluster.processes[0].config = Some(dir.join("trunkline.toml"));
        Ok(Self { dir, cluster: cluster.hold() })
    }

    /// Writes the calls, lets the services fold them, and adds the recordings. These are empty, so that the figures are those of
    /// their number, and not of a disk's speed.
    async fn age(&self, call_count: u64) -> Result<(), Failure> {
        let settings = log_settings(&self.cluster.dir, None, &[]).map_err(Failure::new)?;
        let options = settings.embedded(&self.cluster.dir, "trunkline".to_owned());
        let log = OpenLog::Embedded(Arc::new(EmbeddedLog::open(options).map_err(Failure::new)?.0));
        history::write(&log.shared(), call_count, true).await?;
        log.close().await;
        self.measure(&["recover"]).await?;
        eprintln!("wrote {call_count} calls");

        // Retention would delete most of the history.
        let demo = fs::read_to_string("deploy/demo/operator.yaml")?;
        let kept: Vec<&str> = demo.lines().filter(|it| !it.trim_start().starts_with("retention:")).collect();
        let operator = self.dir.join("operator.yaml");
        fs::write(&operator, kept.join("\n"))?;
        self.cluster.up_within(FOLDED_WITHIN).await?;
        self.cluster
            .trunkline()
            .demand(&["apply", "-f", &operator.to_string_lossy(), "--author", "bench"])
            .await?;
        self.settle().await?;
        self.cluster.down().await?;
        self.measure(&["snapshot"]).await?;
        eprintln!("folded and priced them");

        for nth in 0..call_count {
            let call = history::call(nth, call_count);
            let (company, day) = (call.company_id.as_str(), call.enqueued_at.to_string());
            let path =
                RecordingPath { company, day: &day[..10], contact: call.contact_id.as_str(), suffix: "1" };
            fs::create_dir_all(self.dir.join("recordings").join(company))?;
            fs::write(self.dir.join("recordings").join(path.to_string()), "")?;
        }
        Ok(())
    }

    async fn settle(&self) -> Result<(), Failure> {
        let (operator, mut last) = (self.cluster.rest(OPERATOR_KEY), (Instant::now(), Vec::new()));
        within(FOLDED_WITHIN, "reports, a ledger and an archive that stay as they are", async || {
            let mut hashes = Vec::new();
            for path in ["/v1/reporting/state", "/v1/billing/state"] {
                let state = operator.get(path).await.map_err(|error| error.to_string())?;
                hashes.push(text(&state, "state_hash").to_owned());
            }
            hashes.push(file_count(&self.dir.join(ARCHIVE)).to_string());
            if hashes != last.1 {
                last = (Instant::now(), hashes);
            }
            if last.0.elapsed() > SETTLED { Ok(()) } else { Err("they change".to_owned()) }
        })
        .await
    }

    async fn measure(&self, args: &[&str]) -> Result<Usage, Failure> {
        let mut command = Command::new(&self.cluster.program);
        command
            .args(args)
            .arg("--data")
            .arg(&self.cluster.dir)
            .arg("--config")
            .arg(self.dir.join("trunkline.toml"));
        measure(&mut command, &self.dir.join(format!("{}.log", args.join("-")))).await
    }

    /// Compares the recordings with their copies, and finds nothing to do.
    async fn rsync(&self) -> Result<Usage, Failure> {
        let mut command = Command::new("rsync");
        command.args(["--recursive", "--size-only", "--dry-run", "recordings/", "backup/recordings/"]);
        measure(command.current_dir(&self.dir), &self.dir.join("rsync.log")).await
    }

    /// The time until the process is ready.
    async fn start_ms(&self) -> Result<u128, Failure> {
        let mut times = Vec::new();
        for _ in 0..START_COUNT {
            let began = Instant::now();
            self.cluster.up_within(FOLDED_WITHIN).await?;
            times.push(began.elapsed().as_millis());
            self.cluster.down().await?;
        }
        times.sort_unstable();
        Ok(times[START_COUNT / 2])
    }

    /// Gives the key store the records of erasures, each of a contact, a thread and a customer, and lets the services finish them.
    async fn erase(&self) -> Result<(), Failure> {
        let folder = self.dir.join("keys/erasures");
        fs::create_dir_all(&folder)?;
        for nth in 0..ERASURE_COUNT {
            let at = history::call(nth, ERASURE_COUNT).enqueued_at;
            let name = history::name(Timestamp(at.0 + 1), nth);
            let record = json!({
                "erasure_id": format!("ers_{name}"), "company_id": "cmp_aurora", "erased_at_ms": at.0, "contact_count": 1, "thread_count": 1,
                "contacts": [{"contact_id": format!("ctc_{name}"), "first_at_ms": at.0, "last_at_ms": at.0}],
                "threads": [format!("thr_{name}")], "customers": [format!("cus_{name}")],
            });
            fs::write(folder.join(format!("ers_{name}")), record.to_string())?;
        }
        self.cluster.up_within(FOLDED_WITHIN).await?;
        within(FOLDED_WITHIN, "the marks of finished erasures", async || {
            let is_mark =
                |it: fs::DirEntry| it.file_name().to_string_lossy().starts_with("erasures-finished.");
            let marked =
                |store: &&str| fs::read_dir(self.dir.join(store)).is_ok_and(|it| it.flatten().any(is_mark));
            STORES.into_iter().find(|it| !marked(it)).map_or(Ok(()), |store| Err(format!("{store} has none")))
        })
        .await?;
        self.settle().await?;
        self.cluster.down().await
    }

    fn lose_all_but_the_backup(&self) -> Result<(), Failure> {
        for folder in STORES.iter().chain(&[ARCHIVE, "data"]) {
            fs::remove_dir_all(self.dir.join(folder))?;
            fs::create_dir(self.dir.join(folder))?;
        }
        Ok(())
    }
}
