//! Imports a call list and a do-not-call file with the command line, from the upload to the last durable row.
//!
//! SQLite loads the same list into a table with indexes of key, number and e-mail address. It neither reads numbers nor encrypts,
//! so it shows what the machine can do, and not what another dialler does.

use std::fs::{self, File};
use std::io::{BufWriter, Write as _};
use std::ops::Range;
use std::path::Path;
use std::time::{Duration, Instant};

use serde_json::json;
use tokio::process::Command;
use trunkline_rig::{Bar, BenchVerdict, Failure, within};

use crate::Paths;

const ROWS_PER_SECOND_MIN: u64 = 10_000;
/// Of the memory after a quarter as many rows.
const MEMORY_PERCENT_MAX: u64 = 125;
const DOCUMENT: &str = "
operator: { id: opr_bench, name: Bench, time_zone: UTC, rule_sets: [{ id: rul_de, preset: de-sales }], trunks: [{ id: trk_none, address: '127.0.0.1:9' }] }
companies:
  - id: cmp_bench
    name: Bench
    service_level_threshold: 20s
    queues: [{ id: que_bench, name: Bench, offer_timeout: 15s }]
    campaigns: [{ id: cpg_bench, queue: que_bench, purpose: sales, caller_id: '+493023125100' }]
";

#[derive(Debug, clap::Args)]
pub struct Options {
    /// The rows of the list. One with a quarter as many is imported before it.
    #[arg(long, default_value_t = 400_000, value_parser = clap::value_parser!(u64).range(100..=2_000_000))]
    rows: u64,
}

pub async fn run(options: &Options, paths: &Paths, verdict: &mut BenchVerdict) -> Result<(), Failure> {
    let cluster = paths.start_one_process(Vec::new()).await?;
    let (program, process, path) = (cluster.trunkline(), &cluster.processes[0], paths.dir.join("input"));
    let (file, quarter) = (path.to_string_lossy(), options.rows / 4);
    fs::write(&path, DOCUMENT)?;
    program.demand(&["apply", "-f", &file, "--author", "bench"]).await?;
    let explain = ["leads", "explain", "cmp_bench", "none"];
    within(Duration::from_secs(30), "the company at the dialler", async || program.demand(&explain).await)
        .await?;
    let import = async |args: &[&str], row_count: u64, expected: String| {
        let begun = Instant::now();
        let said = program.demand(&[args, &[&*file]].concat()).await?;
        if said.contains(&expected) {
            Ok(rate(row_count, begun))
        } else {
            Err(Failure::new(format!("expected {expected}: {said}")))
        }
    };
    let mut memory_kib = Vec::new();
    for people in [0..quarter, quarter..quarter + options.rows] {
        let row_count = people.end - people.start;
        write(&path, "Customer number;Name;Phone;E-mail;Consent;Tariff;Contract end", people, |nth| {
            format!(
                "K{nth:08};Lea Muster {nth};{};lea{nth}@example.org;yes;Plus;2027-03-{:02}",
                number(nth),
                nth % 28 + 1
            )
        })?;
        let rows_per_second =
            import(&["leads", "import", "cmp_bench", "cpg_bench"], row_count, format!("= {row_count} taken"))
                .await?;
        let sqlite = load_into_sqlite(&paths.dir, row_count).await?;
        let figures = json!({"rows_per_second": rows_per_second, "sqlite_rows_per_second": sqlite, "ratio": rows_per_second as f64 / sqlite as f64});
        verdict.report(
            &format!("list of {row_count} rows"),
            figures,
            [Bar::at_least("rows_per_second", rows_per_second, ROWS_PER_SECOND_MIN)],
        );
        memory_kib.push(process.memory_kib_max().ok_or_else(|| Failure::new("could not read the memory"))?);
    }
    let bar = Bar::at_most("memory_kib_max", memory_kib[1], memory_kib[0] * MEMORY_PERCENT_MAX / 100);
    verdict.report("memory", json!({"memory_kib_max": memory_kib}), [bar]);

    // A tenth of the numbers have a lead.
    let first = quarter + options.rows - quarter / 10;
    write(&path, "Phone", first..first + quarter, number)?;
    let expected = format!("{quarter} added, {} leads stopped", quarter / 10);
    let rows_per_second = import(&["leads", "do-not-call", "cmp_bench"], quarter, expected).await?;
    verdict.report(
        &format!("do-not-call file of {quarter} rows"),
        json!({"rows_per_second": rows_per_second}),
        [],
    );
    Ok(())
}

/// Distinct, and in no order.
fn number(nth: u64) -> String {
    format!("0171 {:07}", nth * 6_180_339 % 10_000_000)
}

fn write(path: &Path, header: &str, people: Range<u64>, row: impl Fn(u64) -> String) -> std::io::Result<()> {
    let mut file = BufWriter::new(File::create(path)?);
    std::iter::once(header.to_owned())
        .chain(people.map(row))
        .try_for_each(|line| writeln!(file, "{line}"))?;
    file.flush()
}

fn rate(row_count: u64, begun: Instant) -> u64 {
    (row_count as f64 / begun.elapsed().as_secs_f64()) as u64
}

async fn load_into_sqlite(dir: &Path, row_count: u64) -> Result<u64, Failure> {
    let table = "CREATE TABLE IF NOT EXISTS leads (id UNIQUE, name, phone UNIQUE, email UNIQUE, consent, tariff, ends)";
    let (args, begun) =
        (["-bail", "-separator", ";", "leads.sqlite", table, ".import --skip 1 input leads"], Instant::now());
    let status = Command::new("sqlite3").args(args).current_dir(dir).status().await?;
    if status.success() {
        Ok(rate(row_count, begun))
    } else {
        Err(Failure::new(format!("sqlite3 ended with {status}")))
    }
}
