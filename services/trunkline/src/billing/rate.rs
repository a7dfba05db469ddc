//! `trunkline rate`: what the calls of a log would cost under a contract, and under another one.

mod report;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use clap::Args;
use trunkline_billing_rules::{Balance, CallSegment, Estimate, InvoiceError, InvoiceLine, Month};
use trunkline_directory_document::{DocumentSource, PlacedProblem, read_contract};
use trunkline_directory_rules::problems;
use trunkline_model::facts::{Calendar, Contract, InvoiceLineKind};
use trunkline_model::vocabulary::{CalendarId, ContractId, Millis, Timestamp};
use trunkline_replay::cdr::Call;
use trunkline_replay::import::Definitions;
use trunkline_tables::text::Text;

use crate::Failure;
use crate::config::check::{place, read};
use crate::input::{CdrArgs, time_zone};

#[derive(Args)]
pub(crate) struct RateArgs {
    /// The contract: a YAML file with the keys of one contract, as below `contracts` in a document, or a whole document.
    #[arg(long, value_name = "FILE")]
    contract: PathBuf,
    /// The CDRs: Asterisk's Master.csv or queue_log, an export of FreePBX, FreeSWITCH, VICIdial or Amazon Connect, or a table (CSV
    /// or a workbook) with at least the columns start and talk.
    #[arg(long, required = true, num_args = 1.., value_name = "FILE")]
    usage: Vec<PathBuf>,
    /// Another contract, to compare line by line.
    #[arg(long, value_name = "FILE")]
    against: Option<PathBuf>,
    /// Which contract of a document, when it has several.
    #[arg(long, value_name = "CONTRACT")]
    id: Option<ContractId>,
    /// Apply this version of `--contract` to all calls, whatever its dates.
    #[arg(long, value_name = "NUMBER")]
    contract_version: Option<u32>,
    /// The zone of times without an offset, and of months where the contract names none; UTC when absent.
    #[arg(long, value_name = "NAME")]
    time_zone: Option<String>,
    #[command(flatten)]
    cdr: CdrArgs,
    /// Print a line of JSON for each line of the bill instead of a table.
    #[arg(long)]
    json: bool,
}

/// A contract with what it needs to be applied.
struct Offer {
    name: String,
    /// In order; at least one. The first has the date zero if it has none.
    versions: Vec<Contract>,
    calendars: BTreeMap<CalendarId, Calendar>,
    operator_zone: String,
    /// The zone of its months and surcharges.
    time_zone: String,
    definitions: Definitions,
}

/// What an offer charges, by month.
struct Rated<'a> {
    offer: &'a Offer,
    /// The versions as they were applied.
    versions: Vec<Contract>,
    lines: Vec<(Month, InvoiceLine)>,
    /// The time of each time price, by name.
    balances: BTreeMap<String, Balance>,
    /// How many conversations no price covers, and their length, by the queue's name in the records.
    unpriced: BTreeMap<String, (usize, Millis)>,
}

pub(crate) fn run(args: &RateArgs) -> Result<(), Failure> {
    let zone_name = args.time_zone.as_deref().unwrap_or("UTC");
    let zone = time_zone(zone_name)?;
    let mut offers = vec![Offer::read(&args.contract, args, zone_name, args.contract_version)?];
    offers.extend(args.against.as_ref().map(|path| Offer::read(path, args, zone_name, None)).transpose()?);
    let files = args.cdr.open(&args.usage)?;
    let records = args.cdr.read(&files, &zone)?;
    let rated = offers.iter().map(|it| it.rate(&records.calls)).collect::<Result<Vec<_>, _>>();
    let assumed: String = rated.iter().flatten().map(Rated::assumptions).collect();
    eprint!("{assumed}{}{}", records.report, report::unanswered(&records.calls));
    let rated = rated?;
    if records.has_local_times && args.time_zone.is_none() {
        rated.iter().try_for_each(|it| check_zone(it, args, &files))?;
    }
    eprint!("{}", report::unpriced(&rated));
    print!("{}", if args.json { report::json(&rated) } else { report::text(&rated) });
    Ok(())
}

/// Times without an offset may be in UTC or in the contract's zone. Refuses them when that changes the bill.
fn check_zone(in_utc: &Rated<'_>, args: &RateArgs, files: &[Text]) -> Result<(), Failure> {
    let (offer, zone) = (in_utc.offer, &in_utc.offer.time_zone);
    if zone == "UTC" {
        return Ok(());
    }
    // A time that the zone skips or repeats fails here. That alone is no reason to doubt UTC.
    let Ok(local) = args.cdr.read(files, &time_zone(zone)?) else { return Ok(()) };
    if offer.rate(&local.calls)?.amounts().eq(in_utc.amounts()) {
        return Ok(());
    }
    Err(Failure::usage(format!(
        "the calls have times without an offset, and {} charges them differently in UTC and in {zone}: pass --time-zone {zone} \
         or --time-zone UTC",
        offer.name
    )))
}

impl Offer {
    fn read(path: &Path, args: &RateArgs, default_zone: &str, version: Option<u32>) -> Result<Self, Failure> {
        let name = path.display().to_string();
        let refuse = |found: Vec<PlacedProblem>| {
            let lines: Vec<String> = found.iter().map(|it| place(&name, it)).collect();
            Failure::usage(format!("the contract has {} problem(s)\n{}", lines.len(), lines.join("\n")))
        };
        let text = read(path)?;
        let whole = text.lines().any(|line| line.trim_start_matches('\u{feff}').starts_with("operator:"));
        let mut definitions = Definitions::default();
        let (mut versions, calendars, operator_zone) = if whole {
            let document = DocumentSource::load(path, text).and_then(|it| it.read()).map_err(refuse)?;
            let found = document.place(&problems(&document.wanted, Timestamp(0)));
            if !found.is_empty() {
                return Err(refuse(found));
            }
            let wanted = document.wanted;
            let chosen = |it: &&Contract| args.id.as_ref().is_none_or(|id| it.contract_id == *id);
            let contracts: Vec<&Contract> =
                wanted.contracts.iter().map(|it| &it.wanted.contract).filter(chosen).collect();
            let last = contracts.iter().max_by_key(|it| it.version);
            let last = last.ok_or_else(|| Failure::usage(format!("{name}: no such contract")))?;
            if contracts.iter().any(|it| it.contract_id != last.contract_id) {
                return Err(Failure::usage(format!("{name} has several contracts: choose one with --id")));
            }
            definitions.add_queues(&last.company_id, wanted.queues.iter().map(|it| &it.wanted));
            let calendars =
                wanted.calendars.iter().map(|it| (it.wanted.calendar_id.clone(), it.wanted.clone()));
            (
                contracts.into_iter().cloned().collect(),
                calendars.collect(),
                wanted.operator.wanted.time_zone.clone(),
            )
        } else {
            (
                vec![read_contract(&text, default_zone).map_err(refuse)?],
                BTreeMap::new(),
                default_zone.to_owned(),
            )
        };
        versions.sort_by_key(|it: &Contract| it.version);
        if let Some(version) = version {
            versions.retain(|it| it.version == version);
            let chosen = versions
                .first_mut()
                .ok_or_else(|| Failure::usage(format!("{name} has no version {version}")))?;
            chosen.effective_at = Timestamp(0);
        }
        let mut time_zone = operator_zone.clone();
        for tariff in versions.iter().map(Contract::as_tariff) {
            definitions.add_tariff(&tariff);
            if !tariff.time_zone.is_empty() {
                time_zone = tariff.time_zone;
            }
        }
        Ok(Self { name, versions, calendars, operator_zone, time_zone, definitions })
    }

    /// The conversations of a call, each with the name of its queue.
    fn segments<'a>(&self, call: &'a Call) -> (Vec<&'a str>, Vec<CallSegment>) {
        let segments = call.segments.iter().enumerate().filter_map(|(nth, segment)| {
            let handling = segment.handling().filter(|_| segment.ended_at() > segment.dequeued_at())?;
            let conversation = CallSegment {
                queue_id: self.definitions.queue(&segment.queue),
                wrap_up_code: self.definitions.result(&handling.result),
                answered_at: segment.dequeued_at(),
                spans: call.work(nth),
            };
            Some((segment.queue.as_str(), conversation))
        });
        segments.unzip()
    }

    /// Invoices the calls, month by month. A contract without a date, or with one after all calls, begins with the month of the
    /// first call.
    fn rate(&self, calls: &[Call]) -> Result<Rated<'_>, Failure> {
        let fail = |reason: String| Failure::world(format!("{}: {reason}", self.name));
        let all: Vec<_> = calls.iter().map(|it| self.segments(it)).collect();
        let segments = || all.iter().flat_map(|(_, segments)| segments);
        // Calls that were all abandoned still have a month, with its fees and minimum.
        let started = |call: &Call| call.started_at;
        let begins = segments().map(|it| it.answered_at).min().or(calls.first().map(started));
        let ends = segments()
            .flat_map(|it| &it.spans)
            .map(|it| it.to - Millis(1))
            .max()
            .or(calls.last().map(started));
        let month = |at: Option<Timestamp>| Month::of(at?, &self.time_zone);
        let (Some(first), Some(last)) = (month(begins), month(ends)) else {
            return Err(fail("the files have no complete call".to_owned()));
        };
        let mut versions = self.versions.clone();
        if versions[0].effective_at == Timestamp(0) || Some(versions[0].effective_at) > ends {
            versions[0].effective_at = first.bounds(&self.time_zone).unwrap_or_default().0;
        }
        let company_id = &versions[0].company_id;
        let mut estimate = Estimate::new(company_id, &versions, &self.operator_zone, self.calendars.clone());
        let mut unpriced = BTreeMap::<String, (usize, Millis)>::new();
        for (queues, segments) in &all {
            let covered = estimate.add(segments);
            for ((queue, segment), _) in
                queues.iter().zip(segments).zip(covered).filter(|(_, covered)| !covered)
            {
                let (count, length) = unpriced.entry((*queue).to_owned()).or_default();
                *count += 1;
                *length = *length + segment.spans.iter().map(|it| it.to.since(it.from)).sum::<Millis>();
            }
        }
        let (mut lines, mut balances) = (Vec::new(), BTreeMap::new());
        let unbillable = |error: InvoiceError| fail(error.to_string());
        for month in std::iter::successors(Some(first), |it| it.next()).take_while(|it| *it <= last) {
            let charges = estimate.invoice(month).map_err(unbillable)?.lines.into_iter();
            lines.extend(charges.filter(|it| it.kind != InvoiceLineKind::Credit).map(|it| (month, it)));
            estimate.add_balances(month, &mut balances).map_err(unbillable)?;
        }
        Ok(Rated { offer: self, versions, lines, balances, unpriced })
    }
}
