//! `trunkline topics`: creates or checks the logs of a data directory or the topics on Kafka.

use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use clap::{Args, Subcommand};
use serde_json::json;
use trunkline_model::vocabulary::{Cell, LogName};
use trunkline_runtime::clock::Clock;
use trunkline_runtime::id_generator::IdGenerator;
use trunkline_runtime_log::kafka::{Finding, TopicShape, check, create};
use trunkline_runtime_log::settings::{LOG_DIR, LogKind, LogSettings, log_settings};
use trunkline_runtime_log::{EmbeddedLog, KafkaLog, KafkaOpenError, OpenError, SharedLog, whole};

use crate::endpoints::DATA_DIR;
use crate::{Failure, logs, table};

/// How long a running process may take to add cells to its embedded log.
const ADDED_WITHIN: Duration = Duration::from_secs(60);

#[derive(Args)]
pub(crate) struct TopicsArgs {
    #[command(subcommand)]
    action: Action,
    /// The data directory.
    #[arg(long, default_value = DATA_DIR, env = "TRUNKLINE_DATA_DIR", global = true)]
    data: PathBuf,
    /// A TOML file whose section `log` says where the logs are. Default: `trunkline.toml` in the data directory.
    #[arg(long, global = true)]
    config: Option<PathBuf>,
    /// A setting, such as `log.brokers=127.0.0.1:9092`; may be repeated.
    #[arg(long = "set", value_name = "SECTION.KEY=VALUE", global = true)]
    settings: Vec<String>,
    #[command(flatten)]
    shape: ShapeArgs,
    /// Print JSON instead of a table.
    #[arg(long, global = true)]
    json: bool,
}

#[derive(Subcommand)]
enum Action {
    /// Create the logs, or add cells to them, also while the cluster runs. Cells cannot be removed. On Kafka, the command
    /// creates the missing topics for the cluster in `log.cluster`, or for a new cluster, whose name it prints.
    Create {
        /// The number of cells in each log. Default: `log.cells`.
        #[arg(long)]
        cells: Option<u32>,
    },
    /// Check the existing logs or topics.
    Check,
}

/// The shape of the topics on Kafka, for creating and checking them.
#[derive(Args)]
struct ShapeArgs {
    /// Kafka: the number of replicas of each partition.
    #[arg(long, default_value_t = 3, global = true)]
    replicas: u32,
    /// Kafka: how many replicas must have a record before it is acknowledged. Default: more than half.
    #[arg(long, global = true)]
    min_in_sync: Option<u32>,
    /// Kafka: after how many days the brokers delete records, whether they are archived or not. Default: never. Trunkline itself
    /// deletes what `log.archive` has.
    #[arg(long, global = true)]
    retention_days: Option<u32>,
}

impl ShapeArgs {
    fn shape(&self) -> Result<TopicShape, Failure> {
        let min_insync_replicas = self.min_in_sync.unwrap_or(self.replicas / 2 + 1);
        if self.replicas == 0 || !(1..=self.replicas).contains(&min_insync_replicas) {
            return Err(Failure::usage(format!(
                "could not use {} replicas with at least {min_insync_replicas} in sync: expected 1 replica or more, and no more in sync than there are replicas",
                self.replicas
            )));
        }
        let retention = self.retention_days.map(|days| Duration::from_secs(u64::from(days) * 86_400));
        Ok(TopicShape { replication_factor: self.replicas, min_insync_replicas, retention })
    }
}

pub(crate) async fn run(args: TopicsArgs) -> Result<(), Failure> {
    let mut section = log_settings(&args.data, args.config.as_deref(), &args.settings)
        .map_err(|error| Failure::usage(error.to_string()))?;
    if let Action::Create { cells: Some(cells) } = args.action {
        section.cells = cells;
        section.check().map_err(Failure::usage)?;
    }
    match section.kind {
        LogKind::Embedded => embedded(&args, &section).await,
        LogKind::Kafka => kafka(&args, section).await,
    }
}

async fn embedded(args: &TopicsArgs, section: &LogSettings) -> Result<(), Failure> {
    if let Action::Create { cells } = args.action {
        create_embedded(&args.data, section, cells.is_some()).await?;
    }
    let log = section.open_to_read(&args.data).await?;
    ends(&log, None, &[], args.json).await
}

/// Creates the embedded log or adds cells to it. While a process writes the log, that process adds them.
async fn create_embedded(data: &Path, section: &LogSettings, named: bool) -> Result<(), Failure> {
    let (dir, failed) = (data.join(LOG_DIR), |error: OpenError| Failure::world(error.to_string()));
    let found = EmbeddedLog::cells_of(&dir).map_err(failed)?.unwrap_or(0);
    if named && found > section.cells {
        return Err(failed(OpenError::FewerCells { dir, found, expected: section.cells }));
    }
    if !EmbeddedLog::in_use(&dir) {
        return logs::open_embedded(data, section, &IdGenerator::system(Clock::system())).map(drop);
    }
    if found < section.cells {
        EmbeddedLog::request_cells(&dir, section.cells).map_err(failed)?;
    }
    let until = Instant::now() + ADDED_WITHIN;
    while EmbeddedLog::cells_of(&dir).map_err(failed)? < Some(section.cells) {
        if Instant::now() > until {
            return Err(Failure::world(format!(
                "the process that writes {} has not added the cells: see its log",
                dir.display()
            )));
        }
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
    Ok(())
}

async fn kafka(args: &TopicsArgs, mut section: LogSettings) -> Result<(), Failure> {
    let shape = args.shape.shape()?;
    let failed = |error: KafkaOpenError| Failure::world(error.to_string());
    let mut findings = match args.action {
        Action::Create { .. } => {
            if section.cluster.is_empty() {
                section.cluster = format!("cls_{}", IdGenerator::system(Clock::system()).name());
            }
            create(&section.kafka(), &shape).await.map_err(failed)?
        }
        Action::Check => {
            if section.cluster.is_empty() {
                section.cluster = KafkaLog::cluster_of(&section.kafka()).await.map_err(failed)?;
            }
            check(&section.kafka(), &shape).await.map_err(failed)?
        }
    };
    if let Some(days) = args.shape.retention_days
        && section.archive.is_empty()
    {
        let words = format!(
            "lose records after {days} days, and `log.archive` names no place for them: a process that starts later cannot go on"
        );
        findings.push(Finding { grave: false, topic: format!("{}*", section.topic_prefix), words });
    }
    if !args.json {
        println!("the topics {}… belong to cluster {}", section.topic_prefix, section.cluster);
        for finding in &findings {
            println!("{}: {finding}", if finding.grave { "wrong" } else { "less than expected" });
        }
    }
    match findings.iter().find(|finding| finding.grave) {
        Some(first) => {
            if args.json {
                println!("{}", json!({"cluster": section.cluster, "findings": list(&findings), "logs": []}));
            }
            Err(Failure::world(format!("the log cannot be opened on these topics: {first}")))
        }
        None => {
            let log = section.open_to_read(&args.data).await?;
            ends(&log, Some(&section.cluster), &findings, args.json).await
        }
    }
}

fn list(findings: &[Finding]) -> Vec<serde_json::Value> {
    let finding = |it: &Finding| json!({"grave": it.grave, "topic": it.topic, "words": it.words});
    findings.iter().map(finding).collect()
}

/// Prints each partition with its end; fails when one cannot be read.
async fn ends(
    log: &SharedLog,
    cluster: Option<&str>,
    findings: &[Finding],
    as_json: bool,
) -> Result<(), Failure> {
    let mut rows = Vec::new();
    let mut damaged = Vec::new();
    for name in LogName::ALL {
        for cell in (0..log.cell_count()).map(Cell) {
            let end = async {
                whole(log, name, cell).await?;
                log.end(name, cell).await
            };
            let (state, end) = match end.await {
                Ok(end) => {
                    ("good".to_owned(), end.map(|end| end.0.to_string()).unwrap_or_else(|| "-".into()))
                }
                Err(error) => {
                    damaged.push(error.to_string());
                    (error.to_string(), "?".into())
                }
            };
            rows.push(vec![name.to_string(), cell.to_string(), end, state]);
        }
    }
    if as_json {
        let logs: Vec<_> = rows
            .iter()
            .map(|row| json!({"log": row[0], "cell": row[1], "end": row[2], "state": row[3]}))
            .collect();
        match cluster {
            Some(cluster) => {
                println!("{}", json!({"cluster": cluster, "findings": list(findings), "logs": logs}))
            }
            None => println!("{}", json!({"logs": logs})),
        }
    } else {
        print!("{}", table::render(&["log", "cell", "end", "state"], &rows));
    }
    match damaged.first() {
        None => Ok(()),
        Some(first) => Err(Failure::world(format!("{} partition(s) cannot be read: {first}", damaged.len()))),
    }
}
