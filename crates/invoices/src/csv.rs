//! Lines and items as CSV: RFC 4180, UTF-8, commas, a point in numbers.
//!
//! A spreadsheet evaluates a cell that begins with `=`, `+`, `-` or `@`. Such text is prefixed with an apostrophe, so that it
//! stays text. Numbers are never changed.

use std::io::{self, Write};

use jiff::ZonedDateTime;
use sha2::{Digest, Sha256};
use trunkline_model::csv::{Row, is_formula};

use crate::text::clean_line;
use crate::{Amount, Checked, Currency, Decimal, Effect, Items, Unit};

const LINE_COLUMNS: [&str; 18] = [
    "document",
    "line",
    "name",
    "description",
    "from",
    "to",
    "contract_version",
    "items",
    "quantity",
    "unit",
    "price",
    "price_per",
    "adjustments",
    "net",
    "currency",
    "vat_category",
    "vat_rate",
    "kind",
];

const ITEM_COLUMNS: [&str; 16] = [
    "item",
    "line",
    "contact",
    "from",
    "to",
    "caller",
    "queue",
    "agent",
    "measured",
    "free",
    "free_because",
    "added",
    "charged",
    "unit",
    "amount",
    "currency",
];

/// The lines of a document, then its adjustments, each as a row. The column `net` adds up to the sum before VAT; an
/// allowance is negative there.
#[must_use]
pub fn lines(document: Checked<'_>) -> String {
    let (mut rows, mut row) = (header(&LINE_COLUMNS), Row::default());
    let money = |amount: Amount| amount.plain(document.currency.places());
    for line in &document.lines {
        let description = line.description.as_deref().unwrap_or_default();
        texts(&mut row, [&document.number, &line.id, &line.name, description]);
        row.optional(line.period.map(|it| it.first)).optional(line.period.map(|it| it.last));
        row.optional(line.contract_version).plain(line.item_count).plain(line.quantity);
        row.plain(line.unit.word()).plain(line.price).plain(line.per);
        let adjusted: i64 = line.adjustments.iter().map(|it| it.effect.signed(it.amount).0).sum();
        row.plain(money(Amount(adjusted))).plain(money(line.net)).plain(document.currency);
        rows += &row.plain(line.vat.category.code()).plain(line.vat.rate).plain("line").end();
    }
    for adjustment in &document.adjustments {
        texts(&mut row, [&document.number, "", &adjustment.reason, "", "", "", "", ""]);
        let sign = if adjustment.effect == Effect::Allowance { "-" } else { "" };
        let (quantity, unit, price, per) = match adjustment.share {
            Some(share) => (share.percent, Unit::Percent, share.of, 100),
            None => (Decimal::whole(1), Unit::LumpSum, adjustment.amount, 1),
        };
        row.plain(format!("{sign}{quantity}")).plain(unit.word()).plain(money(price)).plain(per).plain("");
        row.plain(money(adjustment.effect.signed(adjustment.amount))).plain(document.currency);
        row.plain(adjustment.vat.category.code()).plain(adjustment.vat.rate);
        rows += &row.plain(adjustment.effect.word()).end();
    }
    rows
}

/// One thing that was charged: a call, a shift, a message.
#[derive(Debug, Clone, PartialEq)]
pub struct Item {
    /// Derived from the facts and the price, so that recomputing gives the same id.
    pub id: String,
    pub line: String,
    /// The contact or session that it charges for.
    pub contact: String,
    /// Its beginning, in the contract's zone.
    pub from: ZonedDateTime,
    pub to: ZonedDateTime,
    /// The caller, as far as the client may see it.
    pub caller: String,
    pub queue: String,
    /// The agent, as far as the client may see the name.
    pub agent: String,
    pub measured: Decimal,
    /// The free part of the measured quantity.
    pub free: Decimal,
    /// The contract term that makes it free.
    pub free_because: String,
    pub added: Decimal,
    /// The charged quantity: `measured - free + added`.
    pub charged: Decimal,
    pub unit: Unit,
    /// The cost in major currency units, as precise as a decimal allows. Only the line is rounded to the currency's smallest
    /// unit.
    pub amount: Decimal,
}

/// Streams the items to a file and computes its digest.
pub struct ItemFile<W> {
    to: W,
    currency: Currency,
    digest: Sha256,
    count: u64,
}

impl<W: Write> ItemFile<W> {
    /// Begins a file with its header.
    pub fn new(to: W, currency: Currency) -> io::Result<Self> {
        let mut file = Self { to, currency, digest: Sha256::new(), count: 0 };
        file.put(&header(&ITEM_COLUMNS))?;
        Ok(file)
    }

    /// Adds an item.
    pub fn push(&mut self, item: &Item) -> io::Result<()> {
        let time = |at: &ZonedDateTime| at.strftime("%Y-%m-%dT%H:%M:%S%.f%:z").to_string();
        let mut row = Row::default();
        texts(&mut row, [&item.id, &item.line, &item.contact]).plain(time(&item.from)).plain(time(&item.to));
        texts(&mut row, [&item.caller, &item.queue, &item.agent]).plain(item.measured).plain(item.free);
        texts(&mut row, [&item.free_because]).plain(item.added).plain(item.charged);
        row.plain(item.unit.word()).plain(item.amount).plain(self.currency);
        self.count += 1;
        self.put(&row.end())
    }

    /// Finishes the file and returns the document's reference to it, with `name` as the file name.
    pub fn finish(mut self, name: &str) -> io::Result<Items> {
        self.to.flush()?;
        Ok(Items { file: name.to_owned(), count: self.count, sha256: self.digest.finalize().into() })
    }

    fn put(&mut self, text: &str) -> io::Result<()> {
        self.digest.update(text);
        self.to.write_all(text.as_bytes())
    }
}

fn header(columns: &[&str]) -> String {
    columns.join(",") + "\r\n"
}

/// Cells with users' text. Issued documents hold the digest of these bytes, so the quotes around a formula must stay.
fn texts<'a, const N: usize>(row: &'a mut Row, texts: [&str; N]) -> &'a mut Row {
    for text in texts.map(clean_line) {
        if is_formula(&text) {
            row.quoted(&format!("'{text}"));
        } else {
            row.text(&text);
        }
    }
    row
}

impl Unit {
    fn word(self) -> &'static str {
        match self {
            Unit::Second => "second",
            Unit::Minute => "minute",
            Unit::Hour => "hour",
            Unit::Day => "day",
            Unit::Month => "month",
            Unit::Call => "call",
            Unit::Message => "message",
            Unit::Piece => "piece",
            Unit::Percent => "percent",
            Unit::LumpSum => "lump_sum",
        }
    }
}
