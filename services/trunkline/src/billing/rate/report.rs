//! What calls would cost, as a table or as JSON.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use serde_json::json;
use trunkline_billing_rules::{BillLine, LineKind, Month, WHOLE};
use trunkline_model::vocabulary::{Money, percent};
use trunkline_replay::cdr::Call;

use super::Rated;
use crate::table;

/// How many calls had no conversation, for standard error.
pub(super) fn unanswered(calls: &[Call]) -> String {
    let silent = |call: &&Call| call.segments.iter().all(|it| it.ended_at() == it.dequeued_at());
    match calls.iter().filter(silent).count() {
        0 => String::new(),
        count => format!("calls that reached no agent and cost nothing: {count}\n"),
    }
}

/// The work that no price covers, for standard error.
pub(super) fn unpriced(rated: &[Rated<'_>]) -> String {
    let mut text = String::new();
    for (it, (queue, (count, length))) in
        rated.iter().flat_map(|it| it.unpriced.iter().map(move |queue| (it, queue)))
    {
        let queue =
            if queue.is_empty() { "without a queue".to_owned() } else { format!("of queue `{queue}`") };
        _ = writeln!(
            text,
            "{}: calls {queue} that no price covers: {count}, with {}",
            it.offer.name,
            clock(length.0)
        );
    }
    text
}

/// `12:30:00`.
fn clock(ms: i64) -> String {
    let (seconds, part) = (ms / 1_000, ms % 1_000);
    let part = if part == 0 { String::new() } else { format!(".{part:03}") };
    format!("{}:{:02}:{:02}{part}", seconds / 3_600, seconds / 60 % 60, seconds % 60)
}

/// The name that distinguishes a line within its month.
fn name(line: &BillLine) -> String {
    let band = match line.kind {
        LineKind::Time(band) | LineKind::Pieces(band) if band > 0 => format!(", band {}", band + 1),
        LineKind::Flat(band) => format!(", once for band {}", band + 1),
        _ => String::new(),
    };
    let extra = match (line.kind, line.factor - WHOLE) {
        (LineKind::Time(_) | LineKind::Pieces(_), extra) if extra != 0 => {
            format!(", {}{}", if extra > 0 { "+" } else { "" }, percent(extra))
        }
        _ => String::new(),
    };
    format!("{}{band}{extra}", line.name)
}

impl Rated<'_> {
    fn money(&self, micros: i64) -> Money {
        Money { currency: self.offer.contract.currency, micros }
    }

    pub(super) fn lines(&self) -> impl Iterator<Item = (Month, &BillLine)> {
        self.months.iter().flat_map(|(month, bill)| bill.lines.iter().map(|line| (*month, line)))
    }

    fn total(&self) -> i64 {
        self.months.iter().map(|(_, bill)| bill.total_micros).sum()
    }

    /// The balance of each price's time.
    fn balances(&self) -> String {
        let mut text = String::new();
        for price in self.offer.tariff.prices.iter().filter(|it| it.measure.timed()) {
            let (mut measured, mut added, mut charged) = (0, 0, 0);
            let mut free: BTreeMap<&str, i64> = BTreeMap::new();
            for balance in self.months.iter().map(|(_, bill)| bill.balance(&price.name)) {
                measured += balance.measured;
                added += balance.added;
                charged += balance.charged;
                balance.free.iter().for_each(|(why, ms)| *free.entry(why.as_str()).or_default() += ms);
            }
            let free: String =
                free.iter().map(|(why, ms)| format!(", {} free ({why})", clock(*ms))).collect();
            _ = writeln!(
                text,
                "{}: {} measured, {} added by rounding, {} charged{free}",
                price.name,
                clock(measured),
                clock(added),
                clock(charged)
            );
        }
        if !self.offer.tariff.credits.is_empty() {
            text.push_str(
                "credits and bonuses for service are left out: a list of calls does not tell them\n",
            );
        }
        text
    }
}

pub(super) fn text(rated: &[Rated<'_>]) -> String {
    match rated {
        [one] => alone(one),
        [one, other, ..] => compared(one, other),
        [] => String::new(),
    }
}

fn alone(it: &Rated<'_>) -> String {
    let row = |(month, line): (Month, &BillLine)| {
        let (quantity, price) = match line.kind {
            LineKind::Time(_) => {
                (clock(line.quantity), format!("{} per {} s", it.money(line.price_micros), line.per / 1_000))
            }
            _ => (line.quantity.to_string(), it.money(line.price_micros).to_string()),
        };
        vec![month.to_string(), name(line), quantity, price, it.money(line.amount_micros).to_string()]
    };
    let mut rows: Vec<Vec<String>> = it.lines().map(row).collect();
    rows.push(vec![
        "all".to_owned(),
        String::new(),
        String::new(),
        String::new(),
        it.money(it.total()).to_string(),
    ]);
    let table = table::render(&["month", "line", "quantity", "price", "amount"], &rows);
    format!("{table}\n{}", it.balances())
}

fn compared(one: &Rated<'_>, other: &Rated<'_>) -> String {
    let mut lines: BTreeMap<(Month, String), [i64; 2]> = BTreeMap::new();
    for (nth, rated) in [one, other].into_iter().enumerate() {
        for (month, line) in rated.lines() {
            lines.entry((month, name(line))).or_default()[nth] += line.amount_micros;
        }
    }
    let same = one.offer.contract.currency == other.offer.contract.currency;
    let row = |month: String, name: String, [first, second]: [i64; 2]| {
        let difference = if same { one.money(second - first).to_string() } else { "–".to_owned() };
        vec![month, name, one.money(first).to_string(), other.money(second).to_string(), difference]
    };
    let rows = lines.into_iter().map(|((month, name), amounts)| row(month.to_string(), name, amounts));
    let all = row("all".to_owned(), String::new(), [one.total(), other.total()]);
    let rows: Vec<Vec<String>> = rows.chain([all]).collect();
    table::render(&["month", "line", &one.offer.name, &other.offer.name, "difference"], &rows)
}

pub(super) fn json(rated: &[Rated<'_>]) -> String {
    let lines = rated.iter().flat_map(|it| it.lines().map(move |(month, line)| (it, month, line)));
    let lines = lines.map(|(it, month, line)| {
        let timed = matches!(line.kind, LineKind::Time(_));
        let value = json!({
            "contract": it.offer.name,
            "month": month.to_string(),
            "line": name(line),
            "item_count": line.item_count,
            "billed_ms": timed.then_some(line.quantity),
            "piece_count": (!timed).then_some(line.quantity),
            "currency": it.offer.contract.currency.to_string(),
            "amount_micros": line.amount_micros,
        });
        format!("{value}\n")
    });
    lines.collect()
}
