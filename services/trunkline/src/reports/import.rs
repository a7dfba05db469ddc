//! `trunkline import`: writes the calls of another product into the logs of a data directory, with its agents' work.
//!
//! [`trunkline_replay::import`] makes the facts; this file writes those that the logs do not have yet. An interrupted import
//! therefore continues where it stopped. No process may run on the directory meanwhile.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

use clap::Args;
use trunkline_directory_rules::Directory;
use trunkline_model::facts::{AgentFact, Company, ContactFact, DirectoryFact, Meta, Outcome, Recorded};
use trunkline_model::kernel::Projection;
use trunkline_model::vocabulary::{AgentId, Cell, CompanyId, Epoch, EventId, Timestamp};
use trunkline_replay::cdr::{self, Call};
use trunkline_replay::import::{Definitions, Import, ImportedCalls, Session};
use trunkline_runtime::clock::Clock;
use trunkline_runtime::id_generator::IdGenerator;
use trunkline_runtime_keys::{KeyStore, KeyStoreError};
use trunkline_runtime_log::facts::{FactReader, FactWriter};
use trunkline_runtime_log::settings::{LogKind, log_settings};
use trunkline_runtime_log::{LogError, ReadFrom, SharedLog};

use crate::billing::reconcile::csv_line;
use crate::endpoints::DATA_DIR;
use crate::input::{CdrArgs, time_zone};
use crate::{Failure, logs};

/// Contacts in one record.
const RECORD_LEN: usize = 100;
/// Facts of agents in one record, and those of the same instant.
const WORK_LEN: usize = 500;
const IMPORTED: &str = Meta::IMPORTED;

#[derive(Args)]
pub(crate) struct ImportArgs {
    /// The CDRs: Asterisk's Master.csv or queue_log, an export of FreePBX, FreeSWITCH, VICIdial or Amazon Connect, or a table (CSV
    /// or a workbook) with at least the columns start and talk.
    #[arg(required = true, value_name = "FILE")]
    files: Vec<PathBuf>,
    /// The company that gets the calls, `cmp_…`. It must be defined, and should have no calls of its own.
    #[arg(long)]
    company: String,
    /// The time zone of the log's clock; the operator's when absent. Times in seconds since 1970 need none.
    #[arg(long)]
    time_zone: Option<String>,
    #[command(flatten)]
    cdr: CdrArgs,
    /// Import nothing, and print the ids and names of the agents as CSV. The portal's import of agents takes that file.
    #[arg(long)]
    list_agents: bool,
    /// The data directory, on which no process runs.
    #[arg(long, default_value = DATA_DIR, env = "TRUNKLINE_DATA_DIR")]
    data: PathBuf,
    /// A TOML file with the settings of the cluster.
    #[arg(long)]
    config: Option<PathBuf>,
}

pub(crate) async fn run(args: ImportArgs) -> Result<(), Failure> {
    let company_id = CompanyId::parse(&args.company).map_err(|error| Failure::usage(error.to_string()))?;
    if args.list_agents {
        return list_agents(&args, company_id);
    }
    let settings = log_settings(&args.data, args.config.as_deref(), &[])
        .map_err(|error| Failure::usage(error.to_string()))?;
    if settings.kind != LogKind::Embedded {
        return Err(Failure::usage(
            "calls can be imported into an embedded log only; name a directory that has one",
        ));
    }
    let mint = IdGenerator::system(Clock::system());
    let (log, cluster) = logs::open_embedded(&args.data, &settings, &mint)?;
    let log: SharedLog = settings.whole(std::sync::Arc::new(log), &cluster);
    let directory = directory(&log).await.map_err(|error| Failure::world(error.to_string()))?;
    let now = Clock::system().now();
    let Some(company) = directory.company(&company_id, now) else {
        let hint = "apply a document that defines it first";
        return Err(Failure::usage(format!(
            "there is no company {company_id} in {}: {hint}",
            args.data.display()
        )));
    };
    let zone = args.time_zone.clone().or_else(|| directory.operator(now).map(|it| it.time_zone.clone()));
    let zone_name = zone.unwrap_or_else(|| "UTC".to_owned());
    let zone = time_zone(&zone_name)?;

    // Last, because it takes longest.
    let records = args.cdr.read(&args.cdr.open(&args.files)?, &zone)?;
    eprint!("{}", records.report);
    if records.has_local_times && args.time_zone.is_none() {
        eprintln!(
            "times without an offset are read in {zone_name}, the operator's zone; --time-zone names another"
        );
    }
    let stopped = |error: LogError| {
        Failure::world(format!("the import stopped: {error}; the same command goes on with it"))
    };
    let import = Import::new(company_id, &definitions(&directory, company, now), zone, records);
    if import.calls.is_empty() && import.agents.is_empty() {
        return Err(Failure::world("these files have no complete call"));
    }
    let config =
        crate::history::Source { data: args.data.clone(), config: args.config.clone() }.key_store_config()?;
    let keys = Box::pin(crate::history::checked_keys(&config, Some(&args.data), &log, &cluster)).await?;
    keys.load(import.company_id(), Timestamp(0)..=Timestamp(i64::MAX))
        .await
        .map_err(|error| Failure::world(error.to_string()))?;
    let cells = directory.cells_of(import.company_id(), now);
    let importer = Importer { cell: company.cell, cells, import, keys };
    let before = importer.before(&log).await.map_err(stopped)?;
    if let Some(agent_id) = &before.lives {
        let why = "an agent of this name works here, so its time cannot be told from that of the log";
        return Err(Failure::usage(format!("{agent_id}: {why}; rename it in the log")));
    }
    importer.store_keys(&before.missing).await.map_err(|error| Failure::world(error.to_string()))?;
    let agent_count = importer.write(&log, &before).await.map_err(stopped)?;
    if before.missing.len() + agent_count == 0 {
        return Err(Failure::usage(format!("these files were imported before for {}", args.company)));
    }
    println!(
        "{} calls written for {}, with the work of {agent_count} agents",
        before.missing.len(),
        args.company
    );
    print_summary(&importer.import, &before, now);
    if importer.import.agents.keys().any(|it| directory.agent(it, now).is_none()) {
        eprintln!(
            "reports show these agents by id until they are defined; --list-agents prints a file for that"
        );
    }
    Ok(())
}

fn list_agents(args: &ImportArgs, company_id: CompanyId) -> Result<(), Failure> {
    let zone = time_zone(args.time_zone.as_deref().unwrap_or("UTC"))?;
    let records = args.cdr.read(&args.cdr.open(&args.files)?, &zone)?;
    print!("{}", csv_line(&["agent_id", "name"], &[]));
    for (agent_id, name) in Import::new(company_id, &Definitions::default(), zone, records).agent_names {
        print!("{}", csv_line(&[agent_id.as_str(), &name], &[]));
    }
    Ok(())
}

/// The company's queues and wrap-up codes, also those that only its contracts name.
fn definitions(directory: &Directory, company: &Company, now: Timestamp) -> Definitions {
    let mut definitions = Definitions::default();
    definitions.add_queues(&company.company_id, directory.last_queues(now));
    definitions.add_codes(company.wrap_up_codes.iter().map(|it| it.code.clone()));
    for contract in directory.contracts(now).filter(|it| it.company_id == company.company_id) {
        definitions.add_tariff(&contract.as_tariff());
    }
    definitions
}

fn print_summary(import: &Import, before: &EarlierImports, now: Timestamp) {
    let count =
        |test: &dyn Fn(&Call) -> bool| before.missing.iter().filter(|nth| test(&import.calls[**nth])).count();
    let answered = |call: &Call| call.segments.iter().any(|it| it.handling().is_some());
    let ended = |call: &Call, outcome: cdr::Outcome| {
        !call.outbound && !answered(call) && call.segments.last().is_some_and(|it| it.outcome == outcome)
    };
    let untold = import.agents.values().filter(|it| it.is_none()).count();
    for (count, what) in [
        (count(&|it| !it.outbound && answered(it)), "answered"),
        (count(&|it| ended(it, cdr::Outcome::Abandoned)), "abandoned"),
        (count(&|it| ended(it, cdr::Outcome::FlowedOut)), "flowed out"),
        (count(&|it| !it.outbound && it.segments.is_empty()), "came to no queue"),
        (count(&|it| it.outbound), "outbound"),
        (count(&|it| it.ended_at > now), "end in the future: check the dates and --time-zone"),
        (before.duplicates.len(), "calls were imported before from other files"),
        (import.overlap_count(), "conversations overlap another one of their agent, and count from its end"),
        (
            untold,
            "agents have no sign-ins in the records, so each day counts from their first call to the end of the last",
        ),
    ] {
        if count > 0 {
            println!("{count} {what}");
        }
    }
}

async fn directory(log: &SharedLog) -> Result<Directory, LogError> {
    let mut directory = Directory::default();
    let mut reader = FactReader::<DirectoryFact>::open(log, Cell(0), ReadFrom::Start).await?;
    reader.fold_to_end(|it| it.outcome.facts.iter().for_each(|fact| directory.fold(fact))).await?;
    Ok(directory)
}

struct Importer {
    keys: KeyStore,
    cell: Cell,
    /// Every cell that the company has been in. An earlier import may be in any of them.
    cells: BTreeSet<Cell>,
    import: Import,
}

/// What earlier imports wrote.
#[derive(Default)]
struct EarlierImports {
    /// The positions of the calls that the log does not have.
    missing: Vec<usize>,
    /// The positions of the calls that came from other files.
    duplicates: BTreeSet<usize>,
    /// How many facts of agents came from these files.
    work_count: usize,
    /// The last place in the stream of each agent.
    sequences: BTreeMap<AgentId, u64>,
    /// When agents were there by other files.
    sessions: BTreeMap<AgentId, Vec<Session>>,
    /// An agent of the log that also works here.
    lives: Option<AgentId>,
}

impl Importer {
    async fn before(&self, log: &SharedLog) -> Result<EarlierImports, LogError> {
        let mut imported = ImportedCalls::new(&self.import);
        let opened = |mut fact: Recorded<ContactFact>| {
            // A source's id that contains the caller's number is sealed.
            if let ContactFact::ContactArrived { sip_call_id, .. } = &mut fact.fact {
                *sip_call_id = self.keys.open_cached(sip_call_id).unwrap_or_default();
            }
            fact
        };
        for cell in &self.cells {
            let mut reader = FactReader::<ContactFact>::open(log, *cell, ReadFrom::Start).await?;
            reader
                .fold_to_end(|it| it.outcome.facts.into_iter().for_each(|fact| imported.fold(&opened(fact))))
                .await?;
        }
        let duplicates = imported.duplicates();
        let missing =
            (0..self.import.calls.len()).filter(|nth| !duplicates.contains(nth) && !imported.written(*nth));
        let mut before =
            EarlierImports { missing: missing.collect(), duplicates, ..EarlierImports::default() };
        self.work_before(log, &mut before).await?;
        Ok(before)
    }

    async fn work_before(&self, log: &SharedLog, before: &mut EarlierImports) -> Result<(), LogError> {
        let ours = format!("{IMPORTED}{}-", self.import.name);
        let mut began: BTreeMap<AgentId, Timestamp> = BTreeMap::new();
        let mut take = |fact: &Recorded<AgentFact>| {
            let Some(agent_id) = fact.fact.agent_id().filter(|it| self.import.agents.contains_key(*it))
            else {
                return;
            };
            let last = before.sequences.entry(agent_id.clone()).or_default();
            *last = fact.meta.sequence.max(*last);
            let event_id = fact.meta.event_id.as_str();
            if event_id.starts_with(&ours) {
                before.work_count += 1;
                return;
            }
            match &fact.fact {
                _ if !event_id.starts_with(IMPORTED) => before.lives = Some(agent_id.clone()),
                AgentFact::AgentSignedIn { .. } => _ = began.insert(agent_id.clone(), fact.meta.occurred_at),
                AgentFact::AgentSignedOut { .. } => {
                    let span = began.remove(agent_id).map(|from| (from, fact.meta.occurred_at));
                    before.sessions.entry(agent_id.clone()).or_default().extend(span);
                }
                _ => {}
            }
        };
        for cell in &self.cells {
            let mut reader = FactReader::<AgentFact>::open(log, *cell, ReadFrom::Start).await?;
            reader.fold_to_end(|it| it.outcome.facts.iter().for_each(&mut take)).await?;
        }
        before.sessions.values_mut().for_each(|it| it.sort_unstable());
        Ok(())
    }

    /// Stores the keys of the days of these calls, before any fact depends on them.
    async fn store_keys(&self, missing: &[usize]) -> Result<(), KeyStoreError> {
        let company_id = self.import.company_id();
        for nth in missing {
            // Only the arrival has a personal value. Sealing generates its day's tree.
            drop(self.keys.seal(
                Some(company_id),
                &self.import.contact_id(*nth),
                self.import.calls[*nth].started_at,
                ".",
            ));
        }
        self.keys.flush().await
    }

    /// Writes these calls; the first ones open the writer.
    async fn write_calls(
        &self,
        log: &SharedLog,
        writer: &mut Option<FactWriter<ContactFact>>,
        calls: &[usize],
    ) -> Result<(), LogError> {
        for some in calls.chunks(RECORD_LEN) {
            let writer = match writer {
                Some(writer) => writer,
                None => writer.insert(self.writer(log, "media").await?),
            };
            let facts = some.iter().flat_map(|nth| self.call(*nth)).collect();
            writer.append(&Outcome { epoch: writer.epoch(), consumed: Vec::new(), facts })?.await?;
        }
        Ok(())
    }

    /// Each import has a newer epoch than the one before it, which may have been cut off.
    async fn writer<F: trunkline_proto::convert::WireFact>(
        &self,
        log: &SharedLog,
        lane: &str,
    ) -> Result<FactWriter<F>, LogError> {
        let epoch = Epoch(Clock::system().now().0.unsigned_abs());
        let lane = format!("{lane}/{}", self.import.node_id());
        FactWriter::open(log, self.cell, &lane, epoch).await.map(|(writer, _)| writer)
    }

    fn call(&self, nth: usize) -> Vec<Recorded<ContactFact>> {
        let contact_id = self.import.contact_id(nth);
        let recorded = |(sequence, (occurred_at, fact)): (u64, (Timestamp, ContactFact))| {
            let event_id = format!("{IMPORTED}{}-{nth:08}-{sequence}", self.import.name);
            let meta = self.meta(&event_id, contact_id.to_string(), sequence, occurred_at);
            let mut recorded =
                Recorded { meta: Meta { correlation_id: Some(contact_id.clone()), ..meta }, fact };
            self.keys.seal_fact(Some(self.import.company_id()), &mut recorded);
            recorded
        };
        (1..).zip(self.import.contact_facts(nth)).map(recorded).collect()
    }

    fn meta(&self, event_id: &str, stream: String, sequence: u64, occurred_at: Timestamp) -> Meta {
        Meta {
            event_id: EventId::parse(event_id).expect("a digest and numbers are an id"),
            cell: self.cell,
            stream,
            sequence,
            occurred_at,
            recorded_at: Clock::system().now(),
            correlation_id: None,
            causation_id: None,
            traceparent: String::new(),
        }
    }

    /// Writes the calls and the agents' work that the logs lack. Returns the number of those agents.
    ///
    /// The two logs are written in step, because a reader holds each call until it has the agent's work too.
    async fn write(&self, log: &SharedLog, before: &EarlierImports) -> Result<usize, LogError> {
        let (mut calls, mut call_writer) = (before.missing.as_slice(), None);
        let counts = |nth| !before.duplicates.contains(&nth);
        let all = self.import.agent_events(counts, &before.sessions);
        let missing = all.get(before.work_count..).unwrap_or_default();
        if missing.is_empty() {
            self.write_calls(log, &mut call_writer, calls).await?;
            return Ok(0);
        }
        let (mut sequences, mut agents) = (before.sequences.clone(), BTreeSet::new());
        let mut writer = self.writer::<AgentFact>(log, "agents").await?;
        let mut facts = Vec::new();
        for (nth, it) in missing.iter().enumerate() {
            let sequence = sequences.entry(it.agent_id.clone()).or_default();
            *sequence += 1;
            agents.insert(&it.agent_id);
            let event_id = format!("{IMPORTED}{}-a{:08}", self.import.name, before.work_count + nth);
            let meta = self.meta(&event_id, it.agent_id.to_string(), *sequence, it.at);
            let correlation_id = it.fact.contact_id().cloned();
            facts.push(Recorded { meta: Meta { correlation_id, ..meta }, fact: it.fact.clone() });
            // What happens at one instant is one decision, as a release and the after-call work behind it.
            let goes_on = missing.get(nth + 1).is_some_and(|next| next.at == it.at);
            if nth + 1 == missing.len() || facts.len() >= WORK_LEN && !goes_on {
                let begun;
                (begun, calls) =
                    calls.split_at(calls.partition_point(|nth| self.import.calls[*nth].started_at <= it.at));
                self.write_calls(log, &mut call_writer, begun).await?;
                let facts = std::mem::take(&mut facts);
                writer.append(&Outcome { epoch: writer.epoch(), consumed: Vec::new(), facts })?.await?;
            }
        }
        self.write_calls(log, &mut call_writer, calls).await?;
        Ok(agents.len())
    }
}

#[cfg(test)]
mod tests {
    use jiff::tz::TimeZone;
    use trunkline_replay::cdr::{CallRecords, Options};
    use trunkline_runtime_log::{EmbeddedLog, EmbeddedOptions};
    use trunkline_tables::text::Text;

    use super::*;

    fn importer(company: &str, call_count: i64) -> Importer {
        let rows: String = (0..call_count).map(|nth| format!("{},a,5\n", 1_700_000_000 + nth * 10)).collect();
        let file = Text::of("calls", format!("start,agent,talk\n{rows}").as_bytes(), None).unwrap();
        let records = CallRecords::read(&[file], &Options::in_zone(TimeZone::UTC)).unwrap();
        let import = Import::new(company.parse().unwrap(), &Definitions::default(), TimeZone::UTC, records);
        Importer { cell: Cell(0), cells: [Cell(0)].into(), import, keys: KeyStore::default() }
    }

    async fn import(importer: &Importer, log: &SharedLog) -> (usize, usize) {
        let before = importer.before(log).await.unwrap();
        (before.missing.len(), importer.write(log, &before).await.unwrap())
    }

    #[tokio::test]
    async fn an_import_that_was_cut_off_goes_on_where_it_stopped_and_a_longer_log_adds_its_rest() {
        let dir = tempfile::tempdir().unwrap();
        let (log, _) = EmbeddedLog::open(EmbeddedOptions::new(dir.path(), "test", 1)).unwrap();
        let log: SharedLog = std::sync::Arc::new(log);
        let count = 2 * RECORD_LEN as i64 + 1;
        // Cut off behind the first record.
        let whole = importer("cmp_bank", count);
        whole.write_calls(&log, &mut None, &(0..RECORD_LEN).collect::<Vec<_>>()).await.unwrap();
        assert_eq!(import(&whole, &log).await, (RECORD_LEN + 1, 1));
        assert_eq!(import(&whole, &log).await, (0, 0));
        assert_eq!(import(&importer("cmp_bank", count + 7), &log).await, (7, 1));
        assert_eq!(import(&importer("cmp_bank", count + 7), &log).await, (0, 0));

        let (mut events, mut served) = (BTreeSet::new(), 0);
        let mut reader = FactReader::<ContactFact>::open(&log, Cell(0), ReadFrom::Start).await.unwrap();
        let mut note = |it: &Recorded<ContactFact>| _ = events.insert(it.meta.event_id.clone());
        reader.fold_to_end(|it| it.outcome.facts.iter().for_each(&mut note)).await.unwrap();
        assert_eq!(events.len() as i64, 5 * (count + 7), "each call has five facts, once");
        let mut reader = FactReader::<AgentFact>::open(&log, Cell(0), ReadFrom::Start).await.unwrap();
        let mut last = 0;
        let mut note = |it: &Recorded<AgentFact>| {
            served += i64::from(matches!(it.fact, AgentFact::ReservationAccepted { .. }));
            assert_eq!(it.meta.sequence, last + 1, "the stream of an agent has no gap");
            last += 1;
        };
        reader.fold_to_end(|it| it.outcome.facts.iter().for_each(&mut note)).await.unwrap();
        assert_eq!(served, count + 7);

        assert_eq!(import(&importer("cmp_other", count), &log).await, (2 * RECORD_LEN + 1, 1));
    }
}
