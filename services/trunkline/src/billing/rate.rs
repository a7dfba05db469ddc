//! `trunkline rate`: what the calls of a log would cost under a contract, and under another one.

mod report;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use clap::Args;
use trunkline_billing_rules::{Bill, Billable, Month, Usage, UsageKind, bill_contacts};
use trunkline_directory_document::{Document, PlacedProblem, read_contract};
use trunkline_directory_rules::problems;
use trunkline_model::facts::{Calendar, Contract, PricedPer, Tariff};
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
    contract: Contract,
    tariff: Tariff,
    calendars: BTreeMap<CalendarId, Calendar>,
    /// The zone of its months and surcharges.
    time_zone: String,
    definitions: Definitions,
}

/// What an offer charges, by month.
struct Rated<'a> {
    offer: &'a Offer,
    months: Vec<(Month, Bill)>,
    /// How many conversations no price covers, and their length, by the queue's name in the records.
    unpriced: BTreeMap<String, (usize, Millis)>,
}

pub(crate) fn run(args: &RateArgs) -> Result<(), Failure> {
    let zone_name = args.time_zone.as_deref().unwrap_or("UTC");
    let zone = time_zone(zone_name)?;
    let offers = [Some(&args.contract), args.against.as_ref()].into_iter().flatten();
    let offers = offers.map(|path| Offer::read(path, args, zone_name)).collect::<Result<Vec<_>, _>>()?;
    let files = args.cdr.open(&args.usage)?;
    let records = args.cdr.read(&files, &zone)?;
    eprint!("{}{}", records.report, report::unanswered(&records.calls));
    let rated = offers.iter().map(|it| it.rate(&records.calls)).collect::<Result<Vec<_>, _>>()?;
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
    if offer.rate(&local.calls)?.lines().eq(in_utc.lines()) {
        return Ok(());
    }
    Err(Failure::usage(format!(
        "the calls have times without an offset, and {} charges them differently in UTC and in {zone}: pass --time-zone {zone} \
         or --time-zone UTC",
        offer.name
    )))
}

impl Offer {
    fn read(path: &Path, args: &RateArgs, default_zone: &str) -> Result<Self, Failure> {
        let name = path.display().to_string();
        let refuse = |found: Vec<PlacedProblem>| {
            let lines: Vec<String> = found.iter().map(|it| place(&name, it)).collect();
            Failure::usage(format!("the contract has {} problem(s)\n{}", lines.len(), lines.join("\n")))
        };
        let text = read(path)?;
        let whole = text.lines().any(|line| line.trim_start_matches('\u{feff}').starts_with("operator:"));
        let mut definitions = Definitions::default();
        let (contract, calendars, zone) = if whole {
            let document = Document::read(&text).map_err(refuse)?;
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
            (Contract::clone(last), calendars.collect(), wanted.operator.wanted.time_zone.clone())
        } else {
            (read_contract(&text, default_zone).map_err(refuse)?, BTreeMap::new(), default_zone.to_owned())
        };
        let tariff = contract.as_tariff();
        definitions.add_tariff(&tariff);
        let time_zone = if tariff.time_zone.is_empty() { zone } else { tariff.time_zone.clone() };
        Ok(Self { name, contract, tariff, calendars, time_zone, definitions })
    }

    /// The conversations of a call as this tariff sees them, each with the name of its queue.
    fn usage<'a>(&self, position: usize, call: &'a Call) -> Vec<(&'a str, Usage)> {
        let (mut usage, mut final_result) = (Vec::new(), String::new());
        for (nth, segment) in call.segments.iter().enumerate() {
            let Some(handling) = segment.handling().filter(|_| segment.ended_at() > segment.dequeued_at())
            else {
                continue;
            };
            let served = call.consulted_until(nth) != Some(segment.ended_at());
            let wrap_up_code = self.definitions.result(&handling.result);
            if served && !wrap_up_code.is_empty() {
                final_result.clone_from(&wrap_up_code);
            }
            let conversation = Usage {
                name: format!("{position:09}-{nth:03}"),
                kind: UsageKind::Contact { served },
                at: segment.dequeued_at(),
                queue_id: self.definitions.queue(&segment.queue),
                wrap_up_code,
                spans: call.work(nth),
            };
            usage.push((segment.queue.as_str(), conversation));
        }
        if self.contract.priced_per == PricedPer::Contact {
            usage.iter_mut().for_each(|(_, it)| it.wrap_up_code.clone_from(&final_result));
        }
        usage
    }

    /// Whether a price applies to a conversation. A consultation is no contact, so it needs none.
    fn covers(&self, usage: &Usage) -> bool {
        usage.kind == UsageKind::Contact { served: false }
            || self.tariff.prices.iter().any(|price| usage.fits(price))
    }

    /// Charges the calls, month by month. The contract begins with the month of the first one.
    fn rate(&self, calls: &[Call]) -> Result<Rated<'_>, Failure> {
        let zone = &self.time_zone;
        let (mut all, mut unpriced) = (Vec::new(), BTreeMap::<String, (usize, Millis)>::new());
        for (position, call) in calls.iter().enumerate() {
            let usage = self.usage(position, call);
            for (queue, it) in usage.iter().filter(|(_, it)| !self.covers(it)) {
                let (count, length) = unpriced.entry((*queue).to_owned()).or_default();
                *count += 1;
                *length = *length + it.spans.iter().map(|it| it.to.since(it.from)).sum::<Millis>();
            }
            all.push(usage.into_iter().map(|(_, it)| it).collect::<Vec<Usage>>());
        }
        let per_contact = self.contract.priced_per == PricedPer::Contact;
        let mut contacts: Vec<&[Usage]> =
            all.iter().flat_map(|it| it.chunks(if per_contact { usize::MAX } else { 1 })).collect();
        contacts.sort_by_key(|it| it[0].at);
        let fail = |reason: String| Failure::world(format!("{}: {reason}", self.name));
        let month = |at: Option<Timestamp>| at.and_then(|at| Month::of(at, zone));
        let begins = all.iter().flatten().map(|it| it.at).min();
        let ends = all.iter().flatten().flat_map(|it| &it.spans).map(|it| Timestamp(it.to.0 - 1)).max();
        // Calls that were all abandoned still have a month, with its fees and minimum.
        let started = |call: &Call| call.started_at;
        let (begins, ends) = (begins.or(calls.first().map(started)), ends.or(calls.last().map(started)));
        let (Some(first), Some(last)) = (month(begins), month(ends)) else {
            return Err(fail("the files have no complete call".to_owned()));
        };
        let always = Timestamp(i64::MAX);
        let begin = first.bounds(zone).map_or(Timestamp(0), |(from, _)| from);
        let (mut months, mut next, mut spent_micros) = (Vec::new(), Some(first), 0_i64);
        while let Some(month) = next.filter(|it| *it <= last) {
            if month == month.quarter().0 {
                spent_micros = 0;
            }
            let billable = Billable {
                tariff: &self.tariff,
                currency: self.contract.currency,
                time_zone: zone,
                calendars: &self.calendars,
                month,
                counts: (begin, always),
                contract: (begin, always),
                closing: true,
                usage: &[],
                kept: &[],
                spent_micros: self.tariff.minimum.as_ref().map_or(0, |it| match it.period {
                    trunkline_model::facts::MinimumPeriod::Month => 0,
                    trunkline_model::facts::MinimumPeriod::Quarter => spent_micros,
                }),
            };
            let bill = bill_contacts(&billable, &contacts).map_err(|error| fail(error.to_string()))?;
            spent_micros = spent_micros.saturating_add(bill.total_micros);
            months.push((month, bill));
            next = month.next();
        }
        Ok(Rated { offer: self, months, unpriced })
    }
}
