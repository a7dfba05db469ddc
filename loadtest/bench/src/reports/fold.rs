//! How fast reporting reads the logs again: real facts in an embedded log, and an empty store.

use std::path::Path;

use serde_json::json;
use trunkline_model::facts::{AgentFact, ContactFact, LogFact, Outcome, Recorded, ReleaseOutcome};
use trunkline_model::samples::{self, Call, FactRecorder, id, signed_in};
use trunkline_model::vocabulary::{Cell, ContactEndCause, Epoch, Millis, Timestamp};
use trunkline_proto::convert::WireFact;
use trunkline_rig::{Bar, BenchVerdict};
use trunkline_runtime::clock::Clock;
use trunkline_runtime::id_generator::IdGenerator;
use trunkline_runtime_log::SharedLog;
use trunkline_runtime_log::facts::FactWriter;

use super::history;
use super::serve::{Served, describe, open_log};
use crate::AnyError;

/// The minimum rate, in facts per second and core.
const PER_S_MIN: u64 = 100_000;
/// Contacts whose facts are in one record.
const RECORD_LEN: u64 = 50;

#[derive(Debug, clap::Args)]
pub struct Options {
    /// Contacts in the logs.
    #[arg(long, default_value_t = 100_000)]
    contacts: u64,
}

struct LogWriter<F> {
    writer: FactWriter<F>,
    pen: FactRecorder,
    facts: Vec<Recorded<F>>,
}

impl<F: WireFact + LogFact> LogWriter<F> {
    async fn open(log: &SharedLog, lane: &str) -> Result<Self, AnyError> {
        let (writer, _) = FactWriter::open(log, Cell(0), lane, Epoch(1)).await?;
        Ok(Self { writer, pen: FactRecorder::default(), facts: Vec::new() })
    }

    fn say(&mut self, at: i64, facts: impl IntoIterator<Item = F>) {
        self.facts.extend(facts.into_iter().map(|fact| self.pen.write(at, fact)));
    }

    async fn write(&mut self) -> Result<(), AnyError> {
        let facts = std::mem::take(&mut self.facts);
        let outcome = Outcome { epoch: self.writer.epoch(), consumed: Vec::new(), facts };
        self.writer.append(&outcome)?.await?;
        Ok(())
    }
}

pub async fn run(options: &Options, dir: &Path, verdict: &mut BenchVerdict) -> Result<(), AnyError> {
    let count = options.contacts;
    let _ = std::fs::remove_dir_all(dir);
    std::fs::create_dir_all(dir)?;
    describe(dir).await?;
    let fact_count = write(&open_log(dir)?, count).await?;
    let served = Served::start(dir).await?;
    let (memory_mib, processor_ms) = (served.memory_mib()?, served.processor_ms()?);
    let per_s = |ms: u64| fact_count * 1_000 / ms.max(1);
    let per_core = per_s(processor_ms);
    let figures = json!({
        "facts": fact_count, "ms": served.ready_ms, "processor_ms": processor_ms, "facts_per_s": per_s(served.ready_ms),
        "facts_per_s_and_core": per_core, "memory_mib": memory_mib,
    });
    served.stop()?;
    let bar = Bar::at_least("facts_per_s_and_core", per_core, PER_S_MIN);
    verdict.report(&format!("contacts={count}"), figures, [bar]);
    Ok(())
}

async fn write(log: &SharedLog, count: u64) -> Result<u64, AnyError> {
    let mut contacts = LogWriter::<ContactFact>::open(log, "media/nod_one").await?;
    let mut agents = LogWriter::<AgentFact>::open(log, "agents").await?;
    let team: Vec<_> = (0..100).map(|n| id(&format!("agt_{n}"))).collect();
    agents.say(history::BEGIN, team.iter().map(signed_in));
    let mut fact_count = team.len() as u64;
    // Ids as media nodes generate them: they begin with their time.
    let (clock, hand) = Clock::manual(Timestamp(history::BEGIN));
    let mint = IdGenerator::system(clock);
    for n in 0..count {
        let at = history::BEGIN + i64::try_from(n)? * 1_000;
        hand.advance(Millis(1_000));
        let call = Call {
            company_id: id(&format!("cmp_c{}", n % history::COMPANIES)),
            queue_id: id(&format!("que_{}-0", n % history::COMPANIES)),
            agent_id: id(&format!("agt_{}", n % 100)),
            ..samples::call(&mint.name())
        };
        contacts.say(at, [call.arrived(), call.requested()]);
        agents.say(at + 5_000, [call.reserved(), call.accepted()]);
        contacts.say(at + 5_000, [call.connected()]);
        contacts.say(at + 65_000, [call.disconnected(), call.ended(ContactEndCause::Completed)]);
        agents.say(at + 65_000, [call.released(ReleaseOutcome::Completed), call.wrapping_up(at + 75_000)]);
        agents.say(at + 75_000, [call.wrapped_up()]);
        fact_count += 10;
        if n % RECORD_LEN == RECORD_LEN - 1 || n == count - 1 {
            contacts.write().await?;
            agents.write().await?;
        }
    }
    Ok(fact_count)
}
