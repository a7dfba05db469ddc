//! `trunkline costs`: costs that the contract of a company passes on.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use jiff::civil::Date;
use trunkline_billing_api::v1::{CostEntry, CostRecorded, ListCostsRequest, RecordCostsRequest};
use trunkline_billing_rules::{CostEntry as Entry, name_costs};
use trunkline_model::facts::ExchangeRate;
use trunkline_model::vocabulary::{Currency, Money, Timestamp};
use trunkline_proto::common::v1 as common;
use trunkline_replay::costs::{Cost, read};
use trunkline_tables::amount::money;
use trunkline_tables::text::{Text, encoding};

use crate::billing::invoice::{Billing, Server};
use crate::input::NotationArgs;
use crate::{Failure, table};

const COST_COUNT_MAX: usize = 1_000;

#[derive(Args)]
#[command(args_conflicts_with_subcommands = true, subcommand_negates_reqs = true)]
pub(crate) struct CostsArgs {
    #[command(subcommand)]
    action: Option<Action>,
    /// The company, `cmp_…`.
    #[arg(required = true)]
    company: Option<String>,
    /// The month in the operator's time zone, as 2026-12; this one when absent.
    #[arg(default_value = "")]
    month: String,
    #[command(flatten)]
    server: Server,
}

#[derive(Subcommand)]
enum Action {
    /// Record one cost.
    Add(Add),
    /// Record the costs of a table: CSV with the names of its columns, at least `date` and `amount`. Recorded twice, it counts once.
    Record(Record),
}

#[derive(Args)]
struct Add {
    /// The company, `cmp_…`.
    company: String,
    /// The price with the measure `passed_costs` that passes it on.
    #[arg(long)]
    price: String,
    /// What was paid, with its currency: `16094.70 USD`. A refund has a minus or brackets.
    #[arg(long, allow_hyphen_values = true)]
    amount: String,
    /// The day, as 2026-11-30. It decides the month.
    #[arg(long)]
    date: Date,
    /// What one unit of the currency was worth in that of the contract, as 0.9137.
    #[arg(long)]
    rate: Option<String>,
    /// The day of the rate; that of the cost when absent.
    #[arg(long, requires = "rate")]
    rate_date: Option<Date>,
    /// A description.
    #[arg(long, default_value = "")]
    what: String,
    /// A unique reference, such as the number of the carrier's invoice. Without it, the same command twice records one cost.
    #[arg(long, default_value = "")]
    reference: String,
    #[command(flatten)]
    server: Server,
}

#[derive(Args)]
struct Record {
    /// The company, `cmp_…`.
    company: String,
    /// The table. Columns `currency`, `price`, `reference`, `description`, `rate` and `rate_date` count when they are there.
    file: PathBuf,
    /// The price of rows that name none.
    #[arg(long, default_value = "")]
    price: String,
    /// The currency of rows that name none.
    #[arg(long, default_value = "")]
    currency: String,
    /// The rate of rows that have none.
    #[arg(long)]
    rate: Option<String>,
    #[command(flatten)]
    notation: NotationArgs,
    #[command(flatten)]
    server: Server,
}

pub(crate) async fn run(args: CostsArgs) -> Result<(), Failure> {
    match args.action {
        Some(Action::Add(it)) => it.run().await,
        Some(Action::Record(it)) => it.run().await,
        None => {
            let company = args.company.expect("clap asks for it where there is no action");
            list(&mut Billing::find(&args.server)?, company, args.month).await
        }
    }
}

/// `0.9137` in billionths.
fn billionths(text: &str) -> Result<i64, Failure> {
    let bad =
        || Failure::usage(format!("`{text}` is not a rate: expected as 0.9137, with at most nine places"));
    let (whole, fraction) = text.split_once('.').unwrap_or((text, ""));
    let digits = |it: &str| it.bytes().all(|it| it.is_ascii_digit());
    if whole.is_empty() || !digits(whole) || !digits(fraction) || fraction.len() > 9 {
        return Err(bad());
    }
    format!("{whole}{fraction:0<9}").parse().map_err(|_| bad())
}

/// `0.9137` again.
fn rate_text(billionths: i64) -> String {
    let fraction = format!("{:09}", billionths % ExchangeRate::ONE);
    format!("{}.{:0<1}", billionths / ExchangeRate::ONE, fraction.trim_end_matches('0'))
}

impl Add {
    async fn run(self) -> Result<(), Failure> {
        let amount =
            money(&self.amount, None).map_err(|error| Failure::usage(format!("--amount: {error}")))?;
        let cost = Cost {
            date: self.date,
            micros: amount.micros,
            currency: amount.currency.to_string(),
            price: self.price,
            reference: self.reference,
            description: self.what,
            rate_billionths: self.rate.as_deref().map(billionths).transpose()?,
            rate_date: self.rate_date,
            ..Cost::default()
        };
        record(&mut Billing::find(&self.server)?, &self.company, vec![cost]).await
    }
}

impl Record {
    async fn run(self) -> Result<(), Failure> {
        let file = Text::open(&self.file, self.notation.encoding.and_then(encoding));
        let usual = Some(&self.currency).filter(|it| !it.is_empty()).map(|it| Currency::parse(it));
        let usual = usual.transpose().map_err(|error| Failure::usage(format!("--currency: {error}")))?;
        let costs = file
            .and_then(|file| read(&file, self.notation.notation(), usual))
            .map_err(|fault| Failure::usage(fault.to_string()))?;
        let rate = self.rate.as_deref().map(billionths).transpose()?;
        let or = |own: String, given: &str| if own.is_empty() { given.to_owned() } else { own };
        let full = costs.into_iter().map(|it| Cost {
            price: or(it.price, &self.price),
            rate_billionths: it.rate_billionths.or(rate),
            ..it
        });
        let full: Vec<Cost> = full.collect();
        for (missing, option) in [
            (full.iter().find(|it| it.price.is_empty()), "--price"),
            (full.iter().find(|it| it.currency.is_empty()), "--currency"),
        ] {
            if let Some(cost) = missing {
                let what = option.trim_start_matches('-');
                let place = format!("{}: line {}", self.file.display(), cost.line);
                return Err(Failure::usage(format!(
                    "{place}: no {what} is named: add a column, or {option}"
                )));
            }
        }
        record(&mut Billing::find(&self.server)?, &self.company, full).await
    }
}

/// Costs that have no reference get one here, so that equal rows of a long file are told apart whatever request they are in.
fn named(costs: &[Cost]) -> Result<Vec<String>, Failure> {
    let entry = |it: &Cost| {
        let currency = Currency::parse(&it.currency);
        let currency = currency.map_err(|error| Failure::usage(format!("line {}: {error}", it.line)))?;
        Ok(Entry {
            price_name: it.price.clone(),
            reference: it.reference.clone(),
            description: it.description.clone(),
            amount: Money { currency, micros: it.micros },
            rate: None,
            day: it.date.to_string(),
            // Billing knows the zone; the name follows from the day.
            occurred_at: Timestamp(0),
        })
    };
    let mut entries = costs.iter().map(entry).collect::<Result<Vec<_>, Failure>>()?;
    name_costs(&mut entries);
    Ok(entries.into_iter().map(|it| it.reference).collect())
}

async fn record(billing: &mut Billing, company: &str, costs: Vec<Cost>) -> Result<(), Failure> {
    let references = named(&costs)?;
    let wire = costs.iter().zip(references).map(|(it, reference)| CostEntry {
        date: it.date.to_string(),
        price_name: it.price.clone(),
        reference,
        description: it.description.clone(),
        amount: Some(common::Money { currency: it.currency.clone(), amount_micros: it.micros }),
        rate_billionths: it.rate_billionths.unwrap_or_default(),
        rate_date: it.rate_date.map(|it| it.to_string()).unwrap_or_default(),
    });
    let wire: Vec<CostEntry> = wire.collect();
    let (mut recorded, mut known) = (0, 0);
    for (nth, part) in wire.chunks(COST_COUNT_MAX).enumerate() {
        let request = RecordCostsRequest { company_id: company.to_owned(), costs: part.to_vec() };
        let answer = billing.client.record_costs(request).await;
        let answer =
            answer.map_err(|status| placed(billing.refused(&status), &costs, nth * COST_COUNT_MAX))?;
        let answer = answer.into_inner();
        recorded += answer.recorded_count;
        known += answer.known_count;
    }
    println!("{recorded} costs recorded, {known} were recorded before");
    Ok(())
}

/// `cost 3: …` with the line in its file.
fn placed(failure: Failure, costs: &[Cost], before: usize) -> Failure {
    let place = failure.message.strip_prefix("cost ").and_then(|rest| {
        let (nth, why) = rest.split_once(": ")?;
        let cost = costs.get(before + nth.parse::<usize>().ok()?.checked_sub(1)?)?;
        Some(if cost.line == 0 { why.to_owned() } else { format!("line {}: {why}", cost.line) })
    });
    Failure { message: place.unwrap_or(failure.message), ..failure }
}

async fn list(billing: &mut Billing, company: String, month: String) -> Result<(), Failure> {
    let (mut rows, mut page_token) = (Vec::new(), String::new());
    loop {
        let request = ListCostsRequest {
            company_id: company.clone(),
            month: month.clone(),
            page_size: u32::MAX,
            page_token,
        };
        let answer = billing.client.list_costs(request).await;
        let page = answer.map_err(|status| billing.refused(&status))?.into_inner();
        rows.extend(page.costs.iter().map(row));
        page_token = page.next_page_token;
        if page_token.is_empty() {
            break;
        }
    }
    match rows.is_empty() {
        true => println!("no costs are recorded"),
        false => {
            print!("{}", table::render(&["date", "price", "amount", "rate", "reference", "what"], &rows))
        }
    }
    Ok(())
}

fn row(it: &CostRecorded) -> Vec<String> {
    let cost = it.cost.clone().unwrap_or_default();
    let amount = cost.amount.unwrap_or_default();
    let amount = Currency::parse(&amount.currency).map_or_else(
        |_| "–".to_owned(),
        |it| Money { currency: it, micros: amount.amount_micros }.to_string(),
    );
    let rate = cost.exchange.map(|it| format!("{} {} of {}", rate_text(it.billionths), it.currency, it.date));
    let day =
        jiff::Timestamp::from_millisecond(it.occurred_at_ms).map(|at| at.strftime("%Y-%m-%d").to_string());
    vec![
        day.unwrap_or_default(),
        cost.price_name,
        amount,
        rate.unwrap_or_default(),
        cost.reference,
        cost.description,
    ]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_rate_is_read_and_shown_exactly() {
        for (text, number, shown) in [
            ("0.9137", 913_700_000, "0.9137"),
            ("4", 4_000_000_000, "4.0"),
            ("0.000000001", 1, "0.000000001"),
        ] {
            assert_eq!(billionths(text).ok(), Some(number));
            assert_eq!(rate_text(number), shown);
        }
        for bad in ["", ".5", "-1", "1,5", "0.0000000001"] {
            assert!(billionths(bad).is_err(), "{bad}");
        }
    }

    #[test]
    fn equal_rows_are_two_costs_and_a_refusal_names_its_line() {
        let cost = Cost { line: 7, currency: "EUR".to_owned(), micros: 1, ..Cost::default() };
        let Ok(names) = named(&[cost.clone(), cost.clone()]) else { panic!("these can be named") };
        assert_ne!(names[0], names[1]);
        let Ok(again) = named(&[cost.clone(), cost.clone()]) else { panic!("these can be named") };
        assert_eq!(names, again);
        let failure = placed(Failure::usage("cost 1: this is in the future"), &[cost], 0);
        assert_eq!(failure.message, "line 7: this is in the future");
    }
}
