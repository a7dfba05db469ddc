//! Reads a table of costs, such as a carrier's bill, postage or licences.
//!
//! The table needs a header above its rows, with the day and the amount in any order. Currency, price, reference, description
//! and rate are optional. Every row must be readable, because a skipped row would lose money.

use jiff::civil::Date;

use trunkline_model::vocabulary::Currency;
use trunkline_tables::amount::{AmountError, WrittenAmount, rate_billionths};
use trunkline_tables::datetime::{Moment, date, moment};
use trunkline_tables::fault::Fault;
use trunkline_tables::notation::{Evidence, Notation};
use trunkline_tables::rows::{Field, Rows, SEPARATORS, column};
use trunkline_tables::text::Text;
use trunkline_tables::values::RowError;

/// The header is within this many lines of the beginning of a file.
const TITLES_MAX: usize = 100;

const DATE: &[&str] = &["date", "day", "invoice_date", "datum", "rechnungsdatum"];
const AMOUNT: &[&str] = &["amount", "cost", "net", "net_amount", "total", "betrag", "nettobetrag"];
const CURRENCY: &[&str] = &["currency", "währung", "ccy"];
const PRICE: &[&str] = &["price", "price_name", "line"];
const REFERENCE: &[&str] =
    &["reference", "id", "invoice", "invoice_number", "number", "belegnummer", "rechnungsnummer"];
const DESCRIPTION: &[&str] = &["description", "what", "text", "item", "beschreibung"];
const RATE: &[&str] = &["rate", "exchange_rate", "fx_rate", "kurs"];
const RATE_DATE: &[&str] = &["rate_date", "fx_date", "kursdatum"];

/// One row of a cost table. Missing values are empty.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Cost {
    /// The row's line in the file.
    pub line: usize,
    pub date: Date,
    /// In millionths of its currency.
    pub micros: i64,
    /// Three capital letters.
    pub currency: String,
    /// The contract price under which the cost is passed on.
    pub price: String,
    pub reference: String,
    pub description: String,
    /// The exchange rate of one unit of the currency, in billionths.
    pub rate_billionths: Option<i64>,
    pub rate_date: Option<Date>,
}

/// Reads the costs of a file. `usual` is the currency of rows that name none, or only a symbol such as `$`.
///
/// # Errors
/// When there is no header, or a row is unreadable or ambiguous.
pub fn read(file: &Text, notation: Notation, usual: Option<Currency>) -> Result<Vec<Cost>, Fault> {
    let fault = |line, reason| Fault { file: file.name.clone(), line, reason };
    let Some((columns, rows)) = find(file)? else {
        let reason = "no row has the names of the columns: at least `date` and `amount` are needed";
        return Err(fault(None, reason.to_owned()));
    };
    let mut evidence = Evidence::default();
    for row in rows.clone().filter_map(|(_, row)| row.ok()) {
        row.get(columns.date).into_iter().for_each(|it| evidence.date(it));
    }
    // Only the user settles an amount: a wrong guess would be off by a factor of 1,000.
    let notation = evidence.complete(notation);
    let mut costs = Vec::new();
    for (line, row) in rows {
        let cost = row.map_err(RowError::Unread).and_then(|row| columns.read(line, &row, notation, usual));
        costs.push(cost.map_err(|wrong| match wrong {
            RowError::Unread(reason) | RowError::TwoMeanings(reason) => fault(Some(line), reason),
        })?);
    }
    Ok(costs)
}

struct Columns {
    date: usize,
    amount: usize,
    currency: Option<usize>,
    price: Option<usize>,
    reference: Option<usize>,
    description: Option<usize>,
    rate: Option<usize>,
    rate_date: Option<usize>,
}

fn find(file: &Text) -> Result<Option<(Columns, Rows<'_>)>, Fault> {
    let mut place = Rows::new(&file.text, SEPARATORS[0]);
    for _ in 0..TITLES_MAX {
        for separator in SEPARATORS {
            let mut rows = place.cut_at(separator);
            let Some((line, Ok(row))) = rows.next() else { continue };
            let columns = Columns::named(&row);
            let fault = |reason| Fault { file: file.name.clone(), line: Some(line), reason };
            if let Some(columns) = columns.map_err(fault)? {
                return Ok(Some((columns, rows)));
            }
        }
        if place.pass_line().is_none() {
            break;
        }
    }
    Ok(None)
}

impl Columns {
    fn named(row: &[Field<'_>]) -> Result<Option<Self>, String> {
        let Some((date, amount)) = column(row, DATE)?.zip(column(row, AMOUNT)?) else { return Ok(None) };
        Ok(Some(Self {
            date,
            amount,
            currency: column(row, CURRENCY)?,
            price: column(row, PRICE)?,
            reference: column(row, REFERENCE)?,
            description: column(row, DESCRIPTION)?,
            rate: column(row, RATE)?,
            rate_date: column(row, RATE_DATE)?,
        }))
    }

    fn read(
        &self,
        line: usize,
        row: &[Field<'_>],
        notation: Notation,
        usual: Option<Currency>,
    ) -> Result<Cost, RowError> {
        let field = |place: Option<usize>| place.and_then(|it| row.get(it)).map_or("", AsRef::as_ref);
        let text = |place| field(place).to_owned();
        let written = field(Some(self.date));
        if written.is_empty() {
            let reason = "this row has no date: take out sums and empty rows";
            return Err(RowError::Unread(reason.to_owned()));
        }
        let amount = WrittenAmount::read(field(Some(self.amount)), notation.decimal_mark).map_err(refusal)?;
        let named = Some(field(self.currency)).filter(|it| !it.is_empty());
        let named = named.map(|it| Currency::parse(&it.to_uppercase())).transpose();
        let currency = match amount.currency(named.map_err(|error| format!("currency: {error}"))?) {
            Err(AmountError::SeveralCurrencies(..)) | Ok(None) => amount.currency(usual),
            read => read,
        };
        let billionths = |text: &str| {
            rate_billionths(text)
                .ok_or_else(|| format!("rate: expected a number such as 0.9137, found `{text}`"))
        };
        let rate = Some(field(self.rate)).filter(|it| !it.is_empty());
        let rate_date = Some(field(self.rate_date)).filter(|it| !it.is_empty());
        Ok(Cost {
            line,
            date: day("date", written, notation)?,
            micros: amount.micros,
            currency: currency.map_err(refusal)?.map(|it| it.to_string()).unwrap_or_default(),
            price: text(self.price),
            reference: text(self.reference),
            description: text(self.description),
            rate_billionths: rate.map(billionths).transpose()?,
            rate_date: rate_date.map(|it| day("rate date", it, notation)).transpose()?,
        })
    }
}

/// Parses a date, optionally followed by a time.
fn day(what: &str, text: &str, notation: Notation) -> Result<Date, RowError> {
    match moment(what, text, notation) {
        Ok(Moment::Local(local, _)) => Ok(local.date()),
        // The day counts as it is written, whatever the offset.
        _ if text.contains(':') => date(what, text.split([' ', 'T']).next().unwrap_or(text), notation),
        _ => date(what, text, notation),
    }
}

fn refusal(error: AmountError) -> RowError {
    match error {
        AmountError::DecimalMark { .. } => {
            RowError::TwoMeanings(format!("amount: {error}: pass --decimal-mark point or comma"))
        }
        _ => RowError::Unread(format!("amount: {error}")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn told(text: &str) -> Result<Vec<Cost>, String> {
        read(&Text::of("costs.csv", text.as_bytes(), None).unwrap(), Notation::default(), None)
            .map_err(|fault| fault.to_string())
    }

    #[test]
    fn a_table_is_the_same_costs_however_it_was_saved() {
        let clean = "date,price,reference,description,amount,currency,rate,rate_date\n\
                     2026-11-30,carrier,INV-7,\"Calls, toll-free\",16094.70,USD,0.9137,2026-11-27\n";
        let expected = told(clean).unwrap();
        assert_eq!(expected[0].micros, 16_094_700_000);
        assert_eq!((expected[0].line, expected[0].rate_billionths), (2, Some(913_700_000)));
        for text in [
            "\u{feff}Carrier bill\r\n\r\nDatum;Price;Rechnungsnummer;Beschreibung;Betrag;Währung;Kurs;Kursdatum\r\n\
             30.11.2026;carrier;INV-7;Calls, toll-free;16.094,70;USD;0,9137;27.11.2026\r\n",
            "Amount\tDate\tID\tLine\tWhat\tRate\tFX date\n\
             16,094.70 USD\t2026-11-30 00:00:00\tINV-7\tcarrier\tCalls, toll-free\t0.9137\t2026-11-27\n",
        ] {
            let mut read = told(text).unwrap();
            read[0].line = 2;
            assert_eq!(read, expected, "{text}");
        }
        let short = &told("day,cost\n2026-11-30,-12 €\n").unwrap()[0];
        assert_eq!(
            (short.micros, short.currency.as_str(), short.rate_billionths),
            (-12_000_000, "EUR", None)
        );
    }

    #[test]
    fn an_amount_has_one_meaning_or_says_why_not() {
        let file = "date;amount\n2026-11-30;(20.25)\n2026-11-30;$1 020.25-\n2026-11-30;−3 €\n";
        let file = Text::of("costs.csv", file.as_bytes(), None).unwrap();
        let costs = read(&file, Notation::default(), Currency::parse("CAD").ok()).unwrap();
        let amounts: Vec<_> = costs.iter().map(|it| (it.micros, it.currency.as_str())).collect();
        assert_eq!(amounts, [(-20_250_000, "CAD"), (-1_020_250_000, "CAD"), (-3_000_000, "EUR")]);
        assert_eq!(
            told("date,amount,currency\n2026-11-30,12 €,USD\n").unwrap_err(),
            "costs.csv: line 2: amount: the amount is in €, not in USD"
        );
        for (row, says) in [
            ("2026-11-30,\"1,234\"", "costs.csv: line 2: amount: `1,234` can be 1234 or 1 and a fraction"),
            ("2026-11-30,twelve", "costs.csv: line 2: amount: expected a number such as 1234.50"),
            (
                "2026-11-30,1.2.3",
                "costs.csv: line 2: amount: expected a number such as 1234.50, found `1.2.3`",
            ),
            ("11/12/2026,1", "costs.csv: line 2: date: `11/12/2026` can be 2026-11-12 or 2026-12-11"),
            (",99.00", "costs.csv: line 2: this row has no date: take out sums and empty rows"),
        ] {
            let said = told(&format!("date,amount\n{row}\n")).unwrap_err();
            assert!(said.starts_with(says), "{said}");
        }
        let said = told("a,b\n1,2\n").unwrap_err();
        assert!(said.contains("at least `date` and `amount` are needed"), "{said}");
    }
}
