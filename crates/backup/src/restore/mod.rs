//! `trunkline recover`: brings a cluster back from what is left of its voters, its log, its archive and a backup.
//!
//! The command writes only to the log, the archive, the journal and the stores, so it runs wherever those can be reached. It appends
//! what the log lacks, records what is lost, and begins a new history. The voters take that up by themselves, with or without their data.

mod fill;
mod journals;
pub(crate) mod logs;
mod losses;
mod masking;
pub(crate) mod numbers;
pub(crate) mod stores;

use std::path::{Path, PathBuf};
use std::sync::Arc;

use clap::Args;
use trunkline_model::vocabulary::{Cell, LogName, Position, Timestamp};
use trunkline_runtime::clock::Clock;
use trunkline_runtime::command::Failure;
use trunkline_runtime::command::author;
use trunkline_runtime::error_chain;
use trunkline_runtime::id_generator::IdGenerator;
use trunkline_runtime::{rehearsal, table};
use trunkline_runtime_log::OpenLog;
use trunkline_runtime_log::archive::{Archive, RecoveryPoint, record_count};
use trunkline_runtime_log::history::{Recovery, lane_end, recoveries};
use trunkline_runtime_log::settings::{LOG_DIR, LogKind, LogSettings};
use trunkline_runtime_log::{EmbeddedLog, KafkaLog, OpenError, SharedLog};
use trunkline_runtime_places::says_full;
use trunkline_runtime_stores::StoreKind;

use self::journals::Journals;
use self::logs::{
    Appender, Difference, differences, first_damage, last_records, partitions, restore, shortfall,
};
use self::losses::{Interrupted, paused_line};
use self::numbers::UsedNumbers;
use self::stores::RestoreTarget;
use crate::generations::{Backup, MANIFEST, Manifest};
use crate::identity::own_marker;
use crate::stores::{StoreName, Stores};
use crate::{ClusterArgs, ClusterSettings, VoterState, failed, failed_at};

/// A new history's epochs begin at the seconds since 2020 times this rate, which no group of voters commits on average. They are
/// therefore above those of every earlier history, also of one that only a spool or a store remembers.
const EPOCHS_PER_SECOND: u64 = 10_000;
const YEAR_2020_MS: i64 = 1_577_836_800_000;
/// They are also this far above the last epoch in the log, in case a clock is wrong.
const EPOCH_MARGIN: u64 = 1_000_000_000;

/// Billing's file in a data directory.
pub(crate) const LEDGER: &str = "billing/ledger.redb";

#[derive(Args)]
pub struct RecoverArgs {
    /// A backup from `trunkline backup`. The log is filled up from it, and then from `log.archive`. Default: `backup.place`, unless
    /// the log has gone on beyond it.
    #[arg(long, value_name = "PLACE")]
    from: Option<String>,
    /// Only add to this store the files that it lacks, while the cluster runs. The logs stay as they are.
    #[arg(long, value_name = "STORE", conflicts_with_all = ["keep_log", "last_invoice", "no_later_invoices", "list"])]
    only: Option<StoreName>,
    /// With `--only`: take each file as this generation has it, from `trunkline backup list`. Default: the newest.
    #[arg(long, value_name = "ID", requires = "only")]
    generation: Option<String>,
    /// Restore the backup as a copy that can harm nothing. It needs an empty log and empty stores, writes to no journal, backup or
    /// archive, and reaches no trunk, phone, mailbox or other system.
    #[arg(long, conflicts_with_all = ["only", "keep_log", "cluster_id", "list"])]
    rehearsal: bool,
    /// Say what would be done, and append nothing.
    #[arg(long)]
    dry_run: bool,
    /// Keep a log that went on beside a newer archive. The archive's other records are moved to its folder `superseded`.
    #[arg(long, conflicts_with = "from")]
    keep_log: bool,
    /// The last number that a seller has used for an invoice or credit note; may be repeated. Needed when records are lost and
    /// neither the archive nor a ledger is left.
    #[arg(long, value_name = "SELLER=NUMBER", value_parser = numbers::parse)]
    last_invoice: Vec<(String, u64)>,
    /// State that no invoice or credit note was issued after the last one in the log.
    #[arg(long, conflicts_with = "last_invoice")]
    no_later_invoices: bool,
    /// The file `ledger.redb` of a stopped billing process, for its invoice numbers; may be repeated. Default: the one in the data
    /// directory.
    #[arg(long, value_name = "FILE")]
    ledger: Vec<PathBuf>,
    /// The cluster whose archive fills a lost embedded log: the name of its folder in `log.archive`.
    #[arg(long, value_name = "ID")]
    cluster_id: Option<String>,
    /// Print the reports of earlier recoveries, and do nothing else.
    #[arg(long)]
    list: bool,
    /// The author to record; the login name when absent, or `unknown`.
    #[arg(long, env = "TRUNKLINE_AUTHOR")]
    author: Option<String>,
    #[command(flatten)]
    cluster: ClusterArgs,
}

/// A backup or the archive.
struct Source {
    name: String,
    archive: Archive,
    point: Option<RecoveryPoint>,
}

impl Source {
    async fn open(name: &str, archive: Archive) -> Result<Self, Failure> {
        let point = archive.recovery_point().await.map_err(failed_at(name))?;
        Ok(Self { name: name.to_owned(), archive, point })
    }
}

/// `ask_voters` gets the data directory and the file of settings of a cluster on Kafka.
pub async fn run(
    args: RecoverArgs,
    ask_voters: impl AsyncFnOnce(&Path, Option<&Path>) -> VoterState,
) -> Result<(), Failure> {
    Box::pin(attempt(args, ask_voters)).await.map_err(|it| match says_full(&it.message) {
        true => Failure::world(format!("{}; make room, and run this command again", it.message)),
        false => it,
    })
}

async fn attempt(
    args: RecoverArgs,
    ask_voters: impl AsyncFnOnce(&Path, Option<&Path>) -> VoterState,
) -> Result<(), Failure> {
    let (mut settings, mut rest) = args.cluster.read()?;
    let data = &args.cluster.data;
    if args.list {
        for recovery in recoveries(&settings.log.open_to_read(data).await?).await.map_err(failed)? {
            println!("{} at {} by {}", recovery.history_id, Timestamp(recovery.at_ms), recovery.author);
            recovery.report.iter().for_each(|line| println!("  {line}"));
        }
        return Ok(());
    }
    let stores = Stores::of(&mut rest, settings.log.kind, data)?;
    if let Some(name) = args.only {
        crate::check_recovered(&settings.log, data).await?;
        let backup = Backup::named(args.from.as_deref(), &settings.backup, &settings.log)?;
        let cluster = backup.cluster().await?;
        backup.check_cluster(&cluster, &settings.log.cluster_of_log(data).await?)?;
        let target = RestoreTarget { settings: &settings, cluster: &cluster, stores: &stores };
        return Box::pin(target.restore_one(name, (&backup, args.generation.as_deref()), data, args.dry_run))
            .await;
    }
    let (mut backup, cluster) = identify(&args, &settings).await?;
    let mut sources = Vec::new();
    if let Some(backup) = &backup {
        // A log that is there names its cluster, which `identify` has compared.
        if !data.join(LOG_DIR).exists() {
            Box::pin(stores.check_installation(backup)).await?;
        }
        sources.push(Source::open(&backup.name, backup.archive(&cluster)).await?);
    }
    if let Some(archive) = settings.log.archive(&cluster) {
        sources.push(Source::open(&settings.log.archive, archive).await?);
    }
    let cell_count = sources.iter().filter_map(|it| Some(it.point.as_ref()?.cell_count)).max().unwrap_or(0);
    let cluster = if args.rehearsal { rehearsal::id_of(&cluster) } else { cluster };
    settings.log.cluster.clone_from(&cluster);
    let log = open(&mut settings.log, &args, cell_count).await?;
    let plain = log.shared();
    let recovered = async {
        let was_interrupted = Box::pin(settings.log.is_recovering(data)).await?
            || (!args.rehearsal
                && sources.iter().any(|it| it.point.as_ref().is_some_and(|point| point.recovering)));
        if let Some(backup) = &backup
            && let Some(damage) = first_damage(&plain, &sources[0].archive).await.map_err(failed)?
        {
            return Err(Failure::world(format!(
                "in {}, {damage}; replace it from another copy of the backup, or move it and the later pieces of its folder out of \
                 the backup and run this command again, which takes their records from log.archive or says what is missing",
                backup.name
            )));
        }
        if args.from.is_none()
            && !args.rehearsal
            && backup.is_some()
            && !needs_backup(&plain, &sources[0].archive, was_interrupted).await?
        {
            backup = None;
            sources.remove(0);
        }
        let target = RestoreTarget { settings: &settings, cluster: &cluster, stores: &stores };
        let voters = match settings.log.kind {
            LogKind::Embedded => VoterState::Stopped,
            LogKind::Kafka => ask_voters(data, args.cluster.config.as_deref()).await,
        };
        if voters == VoterState::Serving {
            // They have taken up a recovery that was killed in its last moment.
            Box::pin(settings.log.set_recovering(data, false)).await?;
            return Err(Failure::world(
                "the voters serve this log, so there is nothing to recover; to replace the log or the archive, stop all processes first",
            ));
        }
        if was_interrupted && sources.is_empty() && !args.keep_log {
            return Err(Failure::usage(
                "the log is not whole yet; name the backup with --from, or give --keep-log to go on with what the log has",
            ));
        }
        Box::pin(recover(&args, &target, &plain, &sources, backup.as_ref(), (voters, was_interrupted))).await
    };
    let recovered = recovered.await;
    log.close().await;
    recovered
}

/// Whether the log needs the backup in `backup.place`: it has not gone on beyond it, or a recovery was interrupted. Otherwise only
/// voters or a few records are lost, and the stores are not touched.
async fn needs_backup(log: &SharedLog, backup: &Archive, was_interrupted: bool) -> Result<bool, Failure> {
    let lacking = differences(log, backup).await.map_err(failed)?;
    if let Some(Difference { name, cell, .. }) = lacking.iter().find(|it| it.forked()) {
        eprintln!(
            "trunkline: the backup is not restored, because the log has other records in {name}/{cell}; `trunkline doctor` says how to restore it"
        );
        return Ok(false);
    }
    if !lacking.is_empty() || was_interrupted {
        return Ok(true);
    }
    for (name, cell) in partitions(log) {
        if record_count(log, name, cell).await.map_err(failed)?
            > backup.record_count(name, cell).await.map_err(failed)?
        {
            return Ok(false);
        }
    }
    Ok(true)
}

/// The backup, and the id of the cluster.
async fn identify(
    args: &RecoverArgs,
    settings: &ClusterSettings,
) -> Result<(Option<Backup>, String), Failure> {
    let (mut backup, mut wanted) = (None, args.cluster_id.clone());
    if args.from.is_some() {
        let named = Backup::named(args.from.as_deref(), &settings.backup, &settings.log)?;
        (wanted, backup) = (Some(named.cluster().await?), Some(named));
    } else if let Some(configured) = Backup::configured(&settings.backup)?.filter(|_| !args.keep_log) {
        let manifest = configured.read::<Manifest>(MANIFEST).await.map_err(|it| {
            let advice = "to recover without the backup and its journal, give `--set backup.place=`";
            Failure::world(format!("{}; {advice}", it.message))
        })?;
        // Before the first backup, the place has only the journal.
        if let Some(manifest) = manifest.filter(|it| wanted.as_ref().is_none_or(|id| *id == it.cluster)) {
            (wanted, backup) = (Some(manifest.cluster), Some(configured));
        }
    }
    if args.rehearsal && backup.is_none() {
        return Err(Failure::usage(
            "a rehearsal restores a backup; set backup.place, or name one with --from",
        ));
    }
    let of_log =
        wanted.as_deref().map(|it| if args.rehearsal { rehearsal::id_of(it) } else { it.to_owned() });
    let section = &settings.log;
    let dir = args.cluster.data.join(LOG_DIR);
    let own = match section.kind {
        LogKind::Embedded => {
            EmbeddedLog::cluster_of(&dir).map_err(|error| Failure::world(error_chain(&error)))?
        }
        LogKind::Kafka => {
            let found = KafkaLog::cluster_of(&section.kafka()).await;
            let old = of_log.as_deref().unwrap_or("OLD_ID");
            let advice =
                format!("on a new Kafka, first run `trunkline topics create --set log.cluster={old}`");
            Some(found.map_err(|error| Failure::world(format!("{error}; {advice}")))?)
        }
    };
    if let Some((own, id)) = own.as_ref().zip(of_log).filter(|(own, id)| *own != id) {
        return Err(Failure::usage(format!(
            "the log belongs to cluster {own}, not to {id}; recover into an empty data directory, or into topics created with `log.cluster={id}`"
        )));
    }
    match (wanted, own) {
        (Some(cluster), _) | (None, Some(cluster)) => Ok((backup, cluster)),
        (None, None) => Err(Failure::usage(format!(
            "there is no log in {}; name a backup with --from, or the cluster's folder in `log.archive` with --cluster-id",
            dir.display()
        ))),
    }
}

/// Opens the log for writing, with at least `cell_count` cells.
async fn open(section: &mut LogSettings, args: &RecoverArgs, cell_count: u32) -> Result<OpenLog, Failure> {
    if section.kind == LogKind::Kafka {
        let log = KafkaLog::open(section.kafka()).await.map_err(|error| Failure::world(error.to_string()))?;
        log.add_late_topics().await.map_err(|error| Failure::world(error.to_string()))?;
        let log = OpenLog::Kafka(Arc::new(log));
        if log.shared().cell_count() < cell_count {
            return Err(Failure::usage(format!(
                "the topics have too few cells; run `trunkline topics create --cells {cell_count}`"
            )));
        }
        return Ok(log);
    }
    let (data, refused) = (&args.cluster.data, |error: OpenError| Failure::world(error_chain(&error)));
    let dir = data.join(LOG_DIR);
    if EmbeddedLog::in_use(&dir) {
        return Err(Failure::world(format!(
            "the log in {} is in use; stop its process first",
            dir.display()
        )));
    }
    // A new log has the cluster's id, and must not pass for its whole history.
    if EmbeddedLog::cluster_of(&dir).map_err(refused)?.is_none() {
        Box::pin(section.set_recovering(data, true)).await?;
    }
    section.cells =
        section.cells.max(cell_count).max(EmbeddedLog::cells_of(&dir).map_err(refused)?.unwrap_or(0));
    let (log, _) = EmbeddedLog::open(section.embedded(data, section.cluster.clone())).map_err(refused)?;
    Ok(OpenLog::Embedded(Arc::new(log)))
}

async fn recover(
    args: &RecoverArgs,
    target: &RestoreTarget<'_>,
    log: &SharedLog,
    sources: &[Source],
    backup: Option<&Backup>,
    (voters, unfinished): (VoterState, bool),
) -> Result<(), Failure> {
    let (found, log_is_older) = (voters.text(), matches!(voters, VoterState::AheadOfLog(_)));
    let section = &target.settings.log;
    let archive = sources.last().filter(|_| !section.archive.is_empty() && !args.rehearsal);
    let archives: Vec<&Archive> = sources.iter().map(|it| &it.archive).collect();
    let mut plan: Vec<(&Source, Difference)> = Vec::new();
    for source in sources {
        if let Some(point) = source.point.as_ref().filter(|it| !it.recovering && !args.keep_log)
            && let Some(found) = shortfall(log, &archives, point).await.map_err(failed)?
        {
            return Err(Failure::world(format!(
                "{} is incomplete: it has {found}; copy the missing files, or delete its `recent/point.json` to restore what is there",
                source.name
            )));
        }
        plan.extend(lacking(args, log, source).await?.into_iter().map(|it| (source, it)));
    }
    let waiting = lane_end(&section.whole(log.clone(), &section.cluster), Cell(0)).await.map_err(failed)?;
    if waiting.recovered_at.is_some() && plan.is_empty() && !unfinished && args.last_invoice.is_empty() {
        println!(
            "the recovery {} is complete, and waits for the voters; start the cluster",
            waiting.history_id
        );
        return Ok(());
    }
    for store in
        StoreName::ALL.into_iter().filter(|_| backup.is_some()).filter_map(|it| target.stores.get(it))
    {
        own_marker(store, target.cluster).await?;
    }
    if backup.is_none() {
        let whole = section.whole(log.clone(), &section.cluster);
        target.settings.places(&whole, target.cluster).await?.check(StoreKind::Archive).await?;
    }
    // An earlier run that the voters have not taken up may have found the loss, and left no other trace of it.
    let earlier = recoveries(&section.whole(log.clone(), &section.cluster)).await.map_err(failed)?.pop();
    let lost_earlier = earlier.is_some_and(|it| {
        it.records_lost && (waiting.recovered_at.is_some() || it.history_id != waiting.history_id)
    });
    let (used, complete, newer_ledger) = used_numbers(args, log, sources, archive).await?;
    let restores = unfinished || backup.is_some() || !plan.is_empty();
    let log_lost = log_is_older || newer_ledger || restores;
    if log_lost && !complete && !args.last_invoice.is_empty() {
        let whole = section.whole(log.clone(), &section.cluster);
        let sellers = numbers::sellers(Some(&whole), &archives).await.map_err(failed)?;
        numbers::check_named(&sellers, &args.last_invoice).map_err(Failure::usage)?;
    } else if log_lost && !complete && !args.dry_run {
        return Err(Failure::usage(
            "the lost records may hold invoices, and neither the archive nor a ledger knows their numbers; name each seller's last with --last-invoice, or give --no-later-invoices",
        ));
    }
    match section.kind {
        LogKind::Embedded => println!("target: the log in {}", args.cluster.data.join(LOG_DIR).display()),
        LogKind::Kafka => println!("target: the topics of {} at {}", section.cluster, section.brokers),
    }
    print_plan(&plan, args.keep_log);
    if args.dry_run {
        println!("found: {found}\nnothing was appended; without --dry-run a new history begins");
        return Ok(());
    }

    let clock = Clock::system();
    let mut recovery = Recovery {
        history_id: format!("his_{}", IdGenerator::system(clock.clone()).name()),
        author: author(args.author.as_ref()),
        records_lost: log_lost || lost_earlier || args.keep_log,
        report: vec![format!("found: {found}")],
        ..Recovery::default()
    };
    // Processes that start meanwhile wait for these flags. The archive's also stops those that still have the old log.
    Box::pin(section.set_recovering(&args.cluster.data, restores)).await?;
    set_point(archive, |point| point.recovering = true).await?;
    let mut known_until = Timestamp(0);
    for source in sources {
        let lacking = lacking(args, log, source).await?;
        let count: u64 = lacking.iter().map(|it| it.archive_count - it.common_count).sum();
        for difference in &lacking {
            let Difference { name, cell, common_count, .. } = *difference;
            match args.keep_log {
                true => source
                    .archive
                    .supersede(name, cell, Position(common_count), &recovery.history_id)
                    .await
                    .map_err(failed)?,
                false => restore(log, &source.archive, difference).await?,
            }
        }
        if count > 0 && args.keep_log {
            let folder = format!("{}/superseded/{}", section.cluster, recovery.history_id);
            recovery.report.push(format!(
                "lost: {count} records that only {} had; they are in its folder {folder}",
                source.name
            ));
        } else if count > 0 {
            recovery.report.push(format!("restored: {count} records from {}", source.name));
        }
        // An earlier source, or an interrupted run, may have restored this one's records.
        if !args.keep_log && (unfinished || plan.iter().any(|(it, _)| it.name == source.name)) {
            known_until = known_until.max(Timestamp(source.point.as_ref().map_or(0, |it| it.at_ms)));
        }
    }
    let whole = section.whole(log.clone(), &section.cluster);
    let places = target.settings.places(&whole, target.cluster).await?;
    let journals = Box::pin(Journals::find(target, backup, &whole)).await?;
    if let Some(backup) = backup {
        recovery.report.extend(Box::pin(target.restore_all(backup, &journals.all, &whole)).await?);
        // The cluster's own archive refuses the earlier history from now on.
        let has_archive = archive.and_then(|it| it.point.as_ref()).is_some_and(|it| it.at_ms > 0);
        recovery.branched = !args.rehearsal && !has_archive && journals.may_be_in_use;
    } else if recovery.records_lost {
        places.check(StoreKind::Journal).await?;
        let count = target.stores.apply(&target.erasures(&journals.all, None).await?, false).await?;
        recovery.report.push(format!("repeated: {count} erasures"));
    }

    let last = last_records(&whole).await.map_err(failed)?;
    let now = clock.now();
    let until = known_until.max(last.recorded_at).min(now);
    recovery.report.push(match log_lost && !args.keep_log {
        true => format!("lost: whatever the cluster did after {until}"),
        false => format!("kept: the whole log, up to {until}"),
    });
    recovery.report.extend(Interrupted::read(&whole).await.map_err(failed)?.lines(until));
    if args.rehearsal {
        recovery.report.push(format!(
            "rehearsal: the cluster {} writes to no journal, backup or archive, and reaches no trunk, phone, mailbox or other system",
            target.cluster
        ));
    } else if recovery.records_lost {
        let lines = Box::pin(journals.merge(target, &mut recovery, until)).await?;
        recovery.report.extend(lines);
        recovery.report.push(paused_line(&whole).await?);
    }
    if backup.is_some() && !args.rehearsal {
        recovery.report.extend(Box::pin(places.mark_restored(&whole)).await?);
    }
    recovery.skipped_numbers = used.missing_in(&whole).await.map_err(failed)?;
    for (seller, (first, last)) in &recovery.skipped_numbers {
        let numbers =
            if first == last { format!("number {first}") } else { format!("numbers {first} to {last}") };
        recovery.report.push(format!(
            "lost: the invoice {numbers} of seller {seller}, which may have been used; the next number is {}",
            last + 1
        ));
    }
    let by_time = u64::try_from(now.0 - YEAR_2020_MS).unwrap_or(0) / 1_000 * EPOCHS_PER_SECOND;
    (recovery.at_ms, recovery.known_until_ms, recovery.epoch) =
        (now.0, until.0, by_time.max(last.epoch + EPOCH_MARGIN));
    let consumed = |name, cell| last.consumed_counts.get(&(name, cell)).copied().unwrap_or_default();
    record(log, &mut recovery, consumed).await?;
    set_point(archive, |point| {
        (point.recovering, point.history_id) = (false, recovery.history_id.clone());
        point.ends.retain(|_| !args.keep_log);
    })
    .await?;
    Box::pin(section.set_recovering(&args.cluster.data, false)).await?;
    recovery.report.iter().for_each(|line| println!("{line}"));
    println!(
        "recorded as {}; start the processes that are stopped, and then run `trunkline verify`",
        recovery.history_id
    );
    Ok(())
}

/// What a source has and the log lacks. Refuses a fork unless the log is to be kept.
async fn lacking(args: &RecoverArgs, log: &SharedLog, source: &Source) -> Result<Vec<Difference>, Failure> {
    let found = differences(log, &source.archive).await.map_err(failed)?;
    match found.iter().find(|it| it.forked() && !args.keep_log) {
        Some(Difference { name, cell, common_count, .. }) => Err(Failure::world(format!(
            "the log and {} have different records in {name}/{cell} from position {common_count} on; recover into an empty log to keep the latter's history, or give --keep-log",
            source.name
        ))),
        None => Ok(found),
    }
}

/// The invoice numbers that are known outside the log, whether those are all without `--last-invoice`, and whether a ledger has read more than the log has.
async fn used_numbers(
    args: &RecoverArgs,
    log: &SharedLog,
    sources: &[Source],
    archive: Option<&Source>,
) -> Result<(UsedNumbers, bool, bool), Failure> {
    let mut used = UsedNumbers::default();
    used.add(args.last_invoice.iter().cloned());
    for source in sources {
        used.add(source.archive.reserved_numbers().await.map_err(failed_at(&source.name))?);
    }
    let noted = archive.and_then(|it| it.point.as_ref()).is_some_and(RecoveryPoint::has_invoice_numbers);
    let own = Some(args.cluster.data.join(LEDGER)).filter(|it| args.ledger.is_empty() && it.exists());
    let (mut has_ledger, mut newer) = (false, false);
    let count = record_count(log, LogName::Billing, Cell(0)).await.map_err(failed)?;
    for path in args.ledger.iter().chain(&own) {
        match trunkline_billing::offline::read_series(path) {
            Ok(series) => {
                (has_ledger, newer) = (true, newer || series.record_count > count);
                used.add(series.last_numbers);
            }
            // Billing may be running on it, or it was damaged with the rest.
            Err(error) if own.is_some() => {
                eprintln!("trunkline: the ledger is not used: {}", error_chain(&error))
            }
            Err(error) => return Err(Failure::world(error_chain(&error))),
        }
    }
    Ok((used, noted || has_ledger || args.no_later_invoices || args.rehearsal, newer))
}

fn print_plan(plan: &[(&Source, Difference)], keep_log: bool) {
    let row = |(source, it): &(&Source, Difference)| {
        let point = source
            .point
            .as_ref()
            .map_or_else(|| "unknown".to_owned(), |point| Timestamp(point.at_ms).to_string());
        let beyond = (it.archive_count - it.common_count).to_string();
        vec![format!("{}/{}", it.name, it.cell), it.log_count.to_string(), beyond, source.name.clone(), point]
    };
    if !plan.is_empty() {
        let head =
            ["log", "records", if keep_log { "to set aside" } else { "to restore" }, "in", "recovery point"];
        print!("{}", table::render(&head, &plan.iter().map(row).collect::<Vec<_>>()));
    }
}

async fn set_point(archive: Option<&Source>, change: impl FnOnce(&mut RecoveryPoint)) -> Result<(), Failure> {
    let Some(Source { name, archive, point }) = archive else { return Ok(()) };
    let mut point = point.clone().unwrap_or_default();
    change(&mut point);
    archive.set_recovery_point(&point).await.map_err(failed_at(name))
}

/// Marks every partition, and then tells the voters. A partition that has fewer records than another log has `consumed` of it is
/// filled up with markers, so that no position names two records.
async fn record(
    log: &SharedLog,
    recovery: &mut Recovery,
    consumed: impl Fn(LogName, Cell) -> u64,
) -> Result<(), Failure> {
    let mut counts = Vec::new();
    for (name, cell) in partitions(log) {
        let count = record_count(log, name, cell).await.map_err(failed)?;
        recovery.kept_counts.insert(format!("{name}/{cell}"), count);
        if let Some(lacking @ 1..) = consumed(name, cell).checked_sub(count) {
            recovery.report.push(format!(
                "lost: {lacking} records of {name}/{cell}; the facts derived from them are kept"
            ));
        }
        counts.push((name, cell, count));
    }
    // The report comes first, so that it is there whatever else an interrupted run has written.
    let reports = |name, cell| (name, cell) == (LogName::Directory, Cell(0));
    counts.sort_by_key(|(name, cell, _)| !reports(*name, *cell));
    for (name, cell, count) in counts {
        let mut appender = Appender::new(log, name, cell);
        appender
            .append(Position(count), if reports(name, cell) { recovery.record() } else { recovery.marker() })
            .await?;
        for position in count + 1..consumed(name, cell) {
            appender.append(Position(position), recovery.marker()).await?;
        }
        appender.finish().await?;
    }
    // The voters look at the first cell.
    for cell in (0..log.cell_count()).rev().map(Cell) {
        log.append(LogName::Agents, cell, recovery.voters_fence()).map_err(failed)?.await.map_err(failed)?;
    }
    Ok(())
}
