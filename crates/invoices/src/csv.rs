//! Lines and items as CSV: RFC 4180, UTF-8, commas, a point in numbers.
//!
//! A spreadsheet computes a cell that begins with `=`, `+`, `-` or `@`. Text that begins so gets an apostrophe in front,
//! so that it stays text. Numbers are never changed.

use std::io::{self, Write};

use jiff::Zoned;
use sha2::{Digest, Sha256};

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
    let mut rows = Row::header(&LINE_COLUMNS);
    let money = |amount: Amount| amount.plain(document.currency.places());
    for line in &document.lines {
        let mut row = Row::default();
        row.text(&document.number)
            .text(&line.id)
            .text(&line.name)
            .text(line.description.as_deref().unwrap_or_default());
        row.plain(line.period.map(|it| it.first))
            .plain(line.period.map(|it| it.last))
            .plain(line.contract_version);
        row.plain(Some(line.item_count)).plain(Some(line.quantity)).plain(Some(line.unit.word()));
        row.plain(Some(line.price)).plain(Some(line.per));
        let adjusted: i64 = line.adjustments.iter().map(|it| it.effect.signed(it.amount).0).sum();
        row.plain(Some(money(Amount(adjusted)))).plain(Some(money(line.net))).plain(Some(document.currency));
        row.plain(Some(line.vat.category.code())).plain(Some(line.vat.rate)).plain(Some("line"));
        rows.push_str(&row.end());
    }
    for adjustment in &document.adjustments {
        let mut row = Row::default();
        row.text(&document.number).text("").text(&adjustment.reason);
        (0..5).for_each(|_| {
            row.text("");
        });
        let sign = if adjustment.effect == Effect::Allowance { "-" } else { "" };
        let (quantity, unit, price, per) = match adjustment.share {
            Some(share) => (share.percent, Unit::Percent, share.of, 100),
            None => (Decimal::whole(1), Unit::LumpSum, adjustment.amount, 1),
        };
        row.plain(Some(format!("{sign}{quantity}"))).plain(Some(unit.word()));
        row.plain(Some(money(price))).plain(Some(per)).text("");
        row.plain(Some(money(adjustment.effect.signed(adjustment.amount)))).plain(Some(document.currency));
        row.plain(Some(adjustment.vat.category.code()))
            .plain(Some(adjustment.vat.rate))
            .plain(Some(adjustment.effect.word()));
        rows.push_str(&row.end());
    }
    rows
}

/// One thing that was charged: a call, a shift, a message.
#[derive(Debug, Clone, PartialEq)]
pub struct Item {
    /// Follows from the facts and the price, so that it is the same however often it is computed.
    pub id: String,
    /// The line that it belongs to.
    pub line: String,
    /// The contact or session behind it.
    pub contact: String,
    /// Its beginning, in the contract's zone.
    pub from: Zoned,
    /// Its end.
    pub to: Zoned,
    /// The caller, as far as the client may see it.
    pub caller: String,
    /// The queue.
    pub queue: String,
    /// The agent, as far as the client may see the name.
    pub agent: String,
    /// What was measured.
    pub measured: Decimal,
    /// What of it is free.
    pub free: Decimal,
    /// By which term of the contract.
    pub free_because: String,
    /// What rounding added.
    pub added: Decimal,
    /// What is charged: measured, less free, and added.
    pub charged: Decimal,
    /// What these numbers count.
    pub unit: Unit,
    /// What it costs, in whole currency units, as exactly as decimals can say it. Only the line is rounded to money.
    pub amount: Decimal,
}

/// Writes the file of all items, one at a time, and takes its digest on the way.
pub struct ItemFile<W> {
    to: W,
    currency: Currency,
    digest: Sha256,
    count: u64,
}

impl<W: Write> ItemFile<W> {
    /// Begins a file with its header.
    ///
    /// # Errors
    /// When `to` does not take it.
    pub fn new(to: W, currency: Currency) -> io::Result<Self> {
        let mut file = Self { to, currency, digest: Sha256::new(), count: 0 };
        file.put(&Row::header(&ITEM_COLUMNS))?;
        Ok(file)
    }

    /// Adds an item.
    ///
    /// # Errors
    /// When the file does not take it.
    pub fn push(&mut self, item: &Item) -> io::Result<()> {
        let time = |at: &Zoned| Some(at.strftime("%Y-%m-%dT%H:%M:%S%.f%:z").to_string());
        let mut row = Row::default();
        row.text(&item.id).text(&item.line).text(&item.contact).plain(time(&item.from)).plain(time(&item.to));
        row.text(&item.caller).text(&item.queue).text(&item.agent);
        row.plain(Some(item.measured)).plain(Some(item.free)).text(&item.free_because);
        row.plain(Some(item.added)).plain(Some(item.charged)).plain(Some(item.unit.word()));
        row.plain(Some(item.amount)).plain(Some(self.currency));
        self.count += 1;
        self.put(&row.end())
    }

    /// Ends the file. What it returns belongs into the document, under the name that the file will have.
    ///
    /// # Errors
    /// When the last bytes can't be written.
    pub fn finish(mut self, name: &str) -> io::Result<Items> {
        self.to.flush()?;
        Ok(Items { file: name.to_owned(), count: self.count, sha256: self.digest.finalize().into() })
    }

    fn put(&mut self, text: &str) -> io::Result<()> {
        self.digest.update(text);
        self.to.write_all(text.as_bytes())
    }
}

#[derive(Default)]
struct Row(String);

impl Row {
    fn header(columns: &[&str]) -> String {
        format!("{}\r\n", columns.join(","))
    }

    /// A cell with words from outside.
    fn text(&mut self, text: &str) -> &mut Self {
        let text = clean_line(text);
        let computed = text.trim_start().starts_with(['=', '+', '-', '@', '＝', '＋', '－', '＠']);
        if computed || text.contains([',', '"']) {
            let apostrophe = if computed { "'" } else { "" };
            self.cell(&format!("\"{apostrophe}{}\"", text.replace('"', "\"\"")))
        } else {
            self.cell(&text)
        }
    }

    /// A cell with a number, a date or a word of ours.
    fn plain(&mut self, value: Option<impl ToString>) -> &mut Self {
        self.cell(&value.map(|it| it.to_string()).unwrap_or_default())
    }

    fn cell(&mut self, cell: &str) -> &mut Self {
        self.0.push_str(cell);
        self.0.push(',');
        self
    }

    fn end(mut self) -> String {
        self.0.pop();
        self.0 + "\r\n"
    }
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
