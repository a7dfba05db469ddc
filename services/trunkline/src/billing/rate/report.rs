//! What calls would cost, as a table or as JSON.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;

use serde_json::json;
use trunkline_billing_rules::{InvoiceLine, Month, WHOLE};
use trunkline_model::facts::{Contract, InvoiceLineKind, Measure, MinimumPeriod};
use trunkline_model::vocabulary::{Currency, Money, Timestamp, percent};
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

impl Rated<'_> {
    fn currency(&self) -> Currency {
        self.versions[0].currency
    }

    fn money(&self, micros: i64) -> Money {
        Money { currency: self.currency(), micros }
    }

    /// The name that distinguishes a line within its month, from its id: `<contract>/<version>/<price>/<band>/…`.
    fn name(&self, line: &InvoiceLine) -> String {
        let subject = line.details.as_ref().map_or("", |it| it.subject.as_str());
        let mut id = line.line_id.splitn(3, '/').skip(1);
        let (version, rest) = (id.next().unwrap_or_default(), id.next().unwrap_or_default());
        let band = rest.strip_prefix(subject).and_then(|it| it.split('/').nth(1)?.parse::<u32>().ok());
        let band = match (line.kind, band) {
            (InvoiceLineKind::Flat, Some(band)) => format!(", once for band {band}"),
            (_, Some(band)) => format!(", band {band}"),
            (_, None) => String::new(),
        };
        let extra = match (line.kind, i64::from(line.factor_basis_points) - WHOLE) {
            (InvoiceLineKind::Time | InvoiceLineKind::Pieces, extra) if extra != 0 => {
                format!(", {}{}", if extra > 0 { "+" } else { "" }, percent(extra))
            }
            _ => String::new(),
        };
        let own_version = |(_, it): &(Month, InvoiceLine)| it.line_id.split('/').nth(1) == Some(version);
        let version =
            if self.lines.iter().all(own_version) { String::new() } else { format!(", version {version}") };
        format!("{subject}{band}{extra}{version}")
    }

    pub(super) fn amounts(&self) -> impl Iterator<Item = (Month, &str, i64)> {
        self.lines.iter().map(|(month, it)| (*month, it.line_id.as_str(), it.amount_micros))
    }

    fn total(&self) -> i64 {
        self.lines.iter().map(|(_, it)| it.amount_micros).sum()
    }

    /// The dates that were applied, and what the records cannot tell, for standard error.
    pub(super) fn assumptions(&self) -> String {
        let zone = &self.offer.time_zone;
        let day = |at: Timestamp| {
            let local = jiff::Timestamp::from_millisecond(at.0).and_then(|it| it.in_tz(zone));
            local.map_or_else(|_| at.to_string(), |it| it.date().to_string())
        };
        let dates =
            self.versions.iter().map(|it| format!("version {} from {}", it.version, day(it.effective_at)));
        let mut said = vec![format!("{}; whole months in {zone}", dates.collect::<Vec<_>>().join(", "))];
        match self.offer.versions[0].effective_at {
            given if given == self.versions[0].effective_at => {}
            Timestamp(0) => said.push("assumed to begin with the month of the first call".to_owned()),
            given => said.push(format!(
                "it begins on {}, after all calls: assumed to begin with the month of the first call",
                day(given)
            )),
        }
        let tariffs: Vec<_> = self.versions.iter().map(Contract::as_tariff).collect();
        if tariffs.iter().filter_map(|it| it.minimum).any(|it| it.period == MinimumPeriod::Quarter) {
            said.push("months of a quarter without records are assumed to have no calls".to_owned());
        }
        let of_calls = [Measure::ContactTime, Measure::Contacts, Measure::Results];
        let others = tariffs.iter().flat_map(|it| &it.prices).filter(|it| !of_calls.contains(&it.measure));
        let others: BTreeSet<&str> = others.map(|it| it.name.as_str()).collect();
        if !others.is_empty() {
            said.push(format!(
                "left out, because call records do not measure them: {}",
                Vec::from_iter(others).join(", ")
            ));
        }
        if tariffs.iter().any(|it| !it.credits.is_empty()) {
            said.push(
                "credits and bonuses for service are left out: a list of calls does not tell them".to_owned(),
            );
        }
        said.iter().map(|it| format!("{}: {it}\n", self.offer.name)).collect()
    }

    /// The balance of each price's time.
    fn balances(&self) -> String {
        let mut text = String::new();
        for (name, it) in &self.balances {
            let free: String =
                it.free.iter().map(|(why, ms)| format!(", {} free ({})", clock(*ms), why.as_str())).collect();
            let [measured, added, charged] = [it.measured, it.added, it.charged].map(clock);
            _ = writeln!(
                text,
                "{name}: {measured} measured, {added} added by rounding, {charged} charged{free}"
            );
        }
        text
    }
}

/// The pieces of a line that is not for time. The minimum of a contract with one price is one amount.
fn piece_count(line: &InvoiceLine) -> u64 {
    if line.kind == InvoiceLineKind::Minimum { 1 } else { line.piece_count }
}

pub(super) fn text(rated: &[Rated<'_>]) -> String {
    match rated {
        [one] => alone(one),
        [one, other, ..] => compared(one, other),
        [] => String::new(),
    }
}

fn alone(it: &Rated<'_>) -> String {
    let row = |(month, line): &(Month, InvoiceLine)| {
        let minimum = line.details.as_ref().filter(|_| line.kind == InvoiceLineKind::Minimum);
        let price = it.money(minimum.map_or(line.price_micros, |it| it.minimum_micros));
        let (quantity, price) = match line.kind {
            InvoiceLineKind::Time => {
                (clock(line.billed_ms.0), format!("{price} per {} s", line.price_per_ms.0 / 1_000))
            }
            _ => (piece_count(line).to_string(), price.to_string()),
        };
        vec![month.to_string(), it.name(line), quantity, price, it.money(line.amount_micros).to_string()]
    };
    let mut rows: Vec<Vec<String>> = it.lines.iter().map(row).collect();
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
        for (month, line) in &rated.lines {
            lines.entry((*month, rated.name(line))).or_default()[nth] += line.amount_micros;
        }
    }
    let same = one.currency() == other.currency();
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
    let lines = rated.iter().flat_map(|it| it.lines.iter().map(move |(month, line)| (it, month, line)));
    let lines = lines.map(|(it, month, line)| {
        let timed = line.kind == InvoiceLineKind::Time;
        let value = json!({
            "contract": it.offer.name,
            "month": month.to_string(),
            "line": it.name(line),
            "item_count": line.item_count,
            "billed_ms": timed.then_some(line.billed_ms.0),
            "piece_count": (!timed).then(|| piece_count(line)),
            "currency": it.currency().to_string(),
            "amount_micros": line.amount_micros,
        });
        format!("{value}\n")
    });
    lines.collect()
}
