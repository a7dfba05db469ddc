//! Sends a day of calls through the logs: first without a contract, then priced by a retroactive one.

use std::path::Path;
use std::sync::Arc;
use std::time::{Duration, Instant};

use serde_json::json;
use trunkline_billing::offline::price_all;
use trunkline_model::facts::{AgentFact, ContactFact, DirectoryFact, Outcome, ReleaseOutcome};
use trunkline_model::samples::{FactRecorder, revision};
use trunkline_model::vocabulary::{Cell, ContactEndCause, Epoch};
use trunkline_proto::convert::WireFact;
use trunkline_rig::{Bar, BenchVerdict};
use trunkline_runtime::clock::Clock;
use trunkline_runtime::id_generator::IdGenerator;
use trunkline_runtime_host::platform::Platform;
use trunkline_runtime_log::facts::FactWriter;
use trunkline_runtime_log::{EmbeddedLog, EmbeddedOptions, SharedLog};
use trunkline_schemas::DESCRIPTOR;

use super::per_second;
use super::pure::{BEGIN, call, company, contract};
use crate::AnyError;

/// Calls whose facts are in one record.
const RECORD_LEN: u64 = 200;
const DAY_MS: u64 = 86_400_000;
const CALLS_PER_S_MIN: u64 = 10_000;
const MEMORY_MIB_MAX: u64 = 300;

pub async fn run(dir: &Path, calls: u64, verdict: &mut BenchVerdict) -> Result<(), AnyError> {
    let _ = std::fs::remove_dir_all(dir);
    std::fs::create_dir_all(dir)?;
    let (log, _) = EmbeddedLog::open(EmbeddedOptions::new(dir.join("log"), "bench", 1))?;
    let log: SharedLog = Arc::new(log);
    let (mut directory, _) = FactWriter::open(&log, Cell(0), "directory/0", Epoch(1)).await?;
    let mut pen = FactRecorder::default();
    say(&mut directory, &mut pen, 0, company()).await?;
    let began = Instant::now();
    write(&log, calls).await?;
    eprintln!("wrote {calls} calls in {:.0} s", began.elapsed().as_secs_f64());

    let clock = Clock::system();
    let mint = IdGenerator::system(clock.clone());
    let platform = Platform::new(log.clone(), clock, mint, dir, DESCRIPTOR);
    let store = dir.join("ledger.redb");
    let mut epoch = 0;
    let mut measured = async |case: &str, item_count: u64| {
        epoch += 1;
        forget_peak()?;
        let began = Instant::now();
        let priced = price_all(&platform, &store, Epoch(epoch)).await?;
        let took: Duration = began.elapsed();
        let (per_s, memory_mib) = (per_second(calls, took), peak_mib()?);
        let figures = json!({
            "calls": calls, "items": priced.item_count, "without_price": priced.waiting_count, "s": took.as_secs_f64().round(),
            "per_s": per_s, "memory_mib": memory_mib, "store_mib": std::fs::metadata(&store)?.len() >> 20,
        });
        let counts = (priced.item_count, priced.waiting_count);
        // Without a contract, a call waits for a price both as talk time and as work time.
        let bars = [
            Bar::holds("each call is counted once", counts == (item_count, 2 * (calls - item_count))),
            Bar::at_least("per_s", per_s, CALLS_PER_S_MIN),
            Bar::at_most("memory_mib", memory_mib, MEMORY_MIB_MAX),
        ];
        verdict.report(case, figures, bars);
        Ok::<_, AnyError>(())
    };
    measured("a day without a contract, from the logs into the store", 0).await?;
    let late = [revision(2, BEGIN), DirectoryFact::ContractDefined(contract())];
    say(&mut directory, &mut pen, BEGIN + DAY_MS as i64, late).await?;
    measured("the day priced again, by a contract that looks back", calls).await?;
    measured("a restart behind that day", calls).await?;
    Ok(())
}

async fn say<F: WireFact>(
    writer: &mut FactWriter<F>,
    pen: &mut FactRecorder,
    at: i64,
    facts: impl IntoIterator<Item = F>,
) -> Result<(), AnyError> {
    let outcome = Outcome { epoch: writer.epoch(), ..pen.outcome(at, facts) };
    writer.append(&outcome)?.await?;
    Ok(())
}

/// Conversations of one company, spread over a day.
async fn write(log: &SharedLog, calls: u64) -> Result<(), AnyError> {
    let (mut writer, _) = FactWriter::<ContactFact>::open(log, Cell(0), "media/nod_one", Epoch(1)).await?;
    let (mut agents, _) = FactWriter::<AgentFact>::open(log, Cell(0), "agents", Epoch(1)).await?;
    let (mut facts, mut agent_facts, mut agent_pen) = (Vec::new(), Vec::new(), FactRecorder::default());
    // A new recorder for each record: it remembers every stream, and each call is in only one record.
    let mut pen = FactRecorder::default();
    for n in 0..calls {
        let (call, talked) = call(n);
        let at = BEGIN + i64::try_from(n * (DAY_MS - 600_000) / calls)?;
        facts.push(pen.write(at, call.connected()));
        facts.push(pen.write(at + talked, call.disconnected()));
        facts.push(pen.write(at + talked, call.ended(ContactEndCause::Completed)));
        agent_facts.extend(agent_pen.outcome(at, [call.reserved(), call.accepted()]).facts);
        agent_facts.push(agent_pen.write(at + talked, call.released(ReleaseOutcome::Completed)));
        if n % RECORD_LEN == RECORD_LEN - 1 || n == calls - 1 {
            let outcome =
                Outcome { epoch: writer.epoch(), consumed: Vec::new(), facts: std::mem::take(&mut facts) };
            writer.append(&outcome)?.await?;
            let facts = std::mem::take(&mut agent_facts);
            agents.append(&Outcome { epoch: agents.epoch(), consumed: Vec::new(), facts })?.await?;
            pen = FactRecorder::default();
        }
    }
    Ok(())
}

/// The process's peak memory since [`forget_peak`].
fn peak_mib() -> Result<u64, AnyError> {
    let status = std::fs::read_to_string("/proc/self/status")?;
    let kib = status
        .lines()
        .find_map(|line| line.strip_prefix("VmHWM:")?.trim().strip_suffix(" kB")?.parse::<u64>().ok());
    Ok(kib.ok_or("the system does not say how much memory a process has")? / 1_024)
}

fn forget_peak() -> Result<(), AnyError> {
    Ok(std::fs::write("/proc/self/clear_refs", "5")?)
}
