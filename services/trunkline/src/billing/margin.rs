//! `trunkline margin`: what a company brings and what its agents cost. For the operator alone.

use std::collections::BTreeMap;

use clap::{Args, ValueEnum};
use jiff::tz::TimeZone;
use serde_json::json;
use trunkline_billing_api::v1::{GetMarginRequest, GetMarginResponse};
use trunkline_model::vocabulary::{Currency, Money};

use crate::billing::invoice::{Billing, Server};
use crate::live::span;
use crate::{Failure, table};

#[derive(Args)]
pub(crate) struct MarginArgs {
    /// The company, `cmp_…`.
    company: String,
    /// The month in the operator's time zone, as 2026-12; this one when absent.
    #[arg(default_value = "")]
    month: String,
    /// The grouping of the rows.
    #[arg(long, value_enum, default_value = "day")]
    by: By,
    /// Print a line of JSON for each row instead of a table.
    #[arg(long)]
    json: bool,
    #[command(flatten)]
    server: Server,
}

#[derive(Clone, Copy, ValueEnum)]
enum By {
    Day,
    Hour,
}

#[derive(Default, Clone, Copy)]
struct Sums {
    revenue_micros: i64,
    cost_micros: i64,
    worked_ms: i64,
}

pub(crate) async fn run(args: MarginArgs) -> Result<(), Failure> {
    let mut billing = Billing::find(&args.server)?;
    let request = GetMarginRequest { company_id: args.company, month: args.month };
    let answer = billing.client.get_margin(request).await;
    let margin = answer.map_err(|status| billing.refused(&status))?.into_inner();
    print!("{}", if args.json { lines(&margin, args.by) } else { text(&margin, args.by) });
    Ok(())
}

/// By the beginning of each row, on the clock of the month.
fn rows(margin: &GetMarginResponse, by: By) -> BTreeMap<String, Sums> {
    let zone = TimeZone::get(&margin.time_zone).unwrap_or(TimeZone::UTC);
    let format = match by {
        By::Day => "%Y-%m-%d",
        By::Hour => "%Y-%m-%d %H:%M %:z",
    };
    let mut rows: BTreeMap<String, Sums> = BTreeMap::new();
    for it in &margin.hours {
        let Ok(at) = jiff::Timestamp::from_millisecond(it.from_ms) else { continue };
        let row = rows.entry(at.to_zoned_datetime(zone.clone()).strftime(format).to_string()).or_default();
        row.revenue_micros += it.revenue_micros;
        row.cost_micros += it.cost_micros;
        row.worked_ms += it.worked_ms;
    }
    rows
}

/// To the smallest unit of its currency.
fn money(currency: &str, micros: i64) -> String {
    let Ok(currency) = Currency::parse(currency) else { return "–".to_owned() };
    let smallest = currency.smallest_micros();
    let rounded = (micros.abs() + smallest / 2) / smallest * smallest * micros.signum();
    Money { currency, micros: rounded }.to_string()
}

fn text(margin: &GetMarginResponse, by: By) -> String {
    let money = |micros| money(&margin.currency, micros);
    let share = |revenue: i64, cost: i64| match revenue {
        ..=0 => "–".to_owned(),
        _ => format!("{:.1} %", 100.0 * (revenue - cost) as f64 / revenue as f64),
    };
    let row = |name: String, it: Sums| {
        let (revenue, cost) = (it.revenue_micros, it.cost_micros);
        let worked = if it.worked_ms == 0 { String::new() } else { span(it.worked_ms) };
        vec![name, worked, money(revenue), money(cost), money(revenue - cost), share(revenue, cost)]
    };
    let by_time = rows(margin, by);
    let worked_ms = by_time.values().map(|it| it.worked_ms).sum();
    let mut rows: Vec<Vec<String>> = by_time.into_iter().map(|(name, it)| row(name, it)).collect();
    let monthly = Sums { revenue_micros: margin.monthly_micros, ..Sums::default() };
    rows.push(row("fees, minimum, credits, passed-on costs".to_owned(), monthly));
    if margin.bonus_micros != 0 {
        rows.push(row(
            "bonuses of agents".to_owned(),
            Sums { cost_micros: margin.bonus_micros, ..Sums::default() },
        ));
    }
    let all = Sums { revenue_micros: margin.revenue_micros, cost_micros: margin.cost_micros, worked_ms };
    rows.push(row("all".to_owned(), all));
    let head = match by {
        By::Day => "day",
        By::Hour => "hour",
    };
    let idle = match margin.idle_cost_micros {
        0 => String::new(),
        idle => format!("\nhours in which agents worked for no company cost {}\n", money(idle)),
    };
    let table = table::render(&[head, "worked", "charged", "agents", "margin", "of it"], &rows);
    format!("{}, {}\n\n{table}{idle}", margin.company_id, margin.month)
}

fn lines(margin: &GetMarginResponse, by: By) -> String {
    let line = |(from, it): (String, Sums)| {
        let value = json!({
            "from": from, "currency": margin.currency, "worked_ms": it.worked_ms,
            "revenue_micros": it.revenue_micros, "cost_micros": it.cost_micros,
        });
        format!("{value}\n")
    };
    let whole = json!({
        "month": margin.month, "currency": margin.currency, "monthly_micros": margin.monthly_micros,
        "revenue_micros": margin.revenue_micros, "cost_micros": margin.cost_micros,
        "idle_cost_micros": margin.idle_cost_micros, "bonus_micros": margin.bonus_micros,
    });
    rows(margin, by).into_iter().map(line).chain([format!("{whole}\n")]).collect()
}

#[cfg(test)]
mod tests {
    use expect_test::expect;
    use trunkline_billing_api::v1::MarginHour;

    use super::*;

    #[test]
    fn a_month_is_a_table_of_its_days() {
        let hour = |from_ms, revenue_micros, cost_micros| MarginHour {
            from_ms,
            revenue_micros,
            cost_micros,
            worked_ms: 1_800_000,
        };
        let margin = GetMarginResponse {
            company_id: "cmp_aurora".into(),
            month: "2026-11".into(),
            currency: "EUR".into(),
            // Two hours on both sides of midnight in Berlin.
            hours: vec![
                hour(1_793_570_400_000, 24_000_000, 9_250_001),
                hour(1_793_574_000_000, 0, 9_250_000),
            ],
            monthly_micros: 100_000_000,
            revenue_micros: 124_000_000,
            cost_micros: 18_500_001,
            idle_cost_micros: 4_000_000,
            bonus_micros: 0,
            time_zone: "Europe/Berlin".into(),
        };
        expect![[r#"
            cmp_aurora, 2026-11

            day                                      worked   charged     agents     margin      of it
            2026-11-01                               30:00    24.00 EUR   9.25 EUR   14.75 EUR   61.5 %
            2026-11-02                               30:00    0.00 EUR    9.25 EUR   -9.25 EUR   –
            fees, minimum, credits, passed-on costs           100.00 EUR  0.00 EUR   100.00 EUR  100.0 %
            all                                      1:00:00  124.00 EUR  18.50 EUR  105.50 EUR  85.1 %

            hours in which agents worked for no company cost 4.00 EUR
        "#]]
        .assert_eq(&text(&margin, By::Day));
        assert!(text(&margin, By::Hour).contains("2026-11-01 23:00 +01:00"));
        assert_eq!(lines(&margin, By::Day).lines().count(), 3);
    }
}
