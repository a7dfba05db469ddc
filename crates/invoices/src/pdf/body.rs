//! The body of the PDF: lines, totals, payment details and definitions.

use super::composer::{
    Cell, Column, Composer, HAIR, INK, LEFT, LINE_SIZE, RIGHT, plain, quiet, strong, together,
};
use super::face::Style;
use super::sheet::{HEIGHT, Role};
use crate::text::printable;
use crate::totals::OUTSIDE_SCOPE;
use crate::{Adjustment, Amount, Decimal, Effect, Kind, Language, Line, Party, Vat, VatCategory, VatTotal};

/// Where the totals begin.
const TOTALS: f32 = 278.0;
/// The font size of the amount due, in points.
const TOTAL_SIZE: f32 = 11.0;

struct Columns {
    service: Column,
    quantity: Column,
    price: Column,
    /// Only when the lines are taxed in several ways.
    vat: Option<Column>,
    amount: Column,
}

impl Composer<'_> {
    fn columns(&self) -> Columns {
        let several = self.document.totals.vat.len() > 1;
        let amount = Column::right(RIGHT, self.amount_width.max(60.0));
        let vat = several.then(|| Column::right(amount.x - 6.0, 34.0));
        let price = Column::right(vat.map_or(amount.x, |it| it.x) - 8.0, 74.0);
        let quantity = Column::right(price.x - 8.0, 84.0);
        Columns { service: Column::left(LEFT, quantity.x - LEFT - 8.0), quantity, price, vat, amount }
    }

    fn heads(&self) -> Vec<(Column, &'static str)> {
        let Columns { service, quantity, price, vat, amount } = self.columns();
        let words = self.words;
        let mut heads = vec![(service, words.service), (quantity, words.quantity), (price, words.price)];
        heads.extend(vat.map(|column| (column, words.vat)));
        heads.push((amount, words.amount));
        heads
    }

    /// Draws the column headers, which repeat on each page.
    pub(super) fn table_head(&mut self) {
        for (column, text) in self.heads() {
            self.repeated(column, self.sheet.at.y + 9.0, text, quiet(8.0));
        }
        self.sheet.at.y += 15.0;
        self.rule(LEFT, RIGHT, INK);
        self.sheet.at.y += 7.0;
    }

    pub(super) fn lines(&mut self) {
        self.sheet.open(Role::Table);
        let heads: Vec<_> = self
            .heads()
            .into_iter()
            .map(|(column, text)| (Role::ColumnHead, column, vec![(text.to_owned(), quiet(8.0))]))
            .collect();
        self.row(&heads);
        self.sheet.at.y += 4.0;
        self.rule(LEFT, RIGHT, INK);
        self.sheet.at.y += 7.0;
        let mut sum = Amount(0);
        for line in &self.document.lines {
            self.carried = Some(sum);
            let cells = self.cells(line);
            self.need(together(&cells) + 7.0);
            sum.0 += line.net.0;
            self.carried = Some(sum);
            self.row(&cells);
            self.sheet.at.y += 6.0;
            self.rule(LEFT, RIGHT, HAIR);
            self.sheet.at.y += 7.0;
        }
        self.carried = None;
        self.sheet.close();
    }

    fn cells(&mut self, line: &Line) -> Vec<Cell> {
        let (language, currency) = (self.language, self.document.currency);
        let columns = self.columns();
        let width = columns.service.width;
        let mut service = self.wrap(&line.name, strong(LINE_SIZE), width);
        for text in line.description.iter().chain(&self.particulars(line)) {
            service.extend(self.wrap(text, quiet(8.0), width));
        }
        for it in &line.adjustments {
            let text = format!("{}: {}", it.reason, language.money(it.effect.signed(it.amount), currency));
            service.extend(self.wrap(&text, quiet(8.0), width));
        }
        let quantity = self.wrap(&language.quantity(line), plain(LINE_SIZE), columns.quantity.width);
        let price = self.wrap(&language.unit_price(line, currency), plain(LINE_SIZE), columns.price.width);
        let amount = self.wrap(&language.money(line.net, currency), strong(LINE_SIZE), columns.amount.width);
        let mut cells = vec![
            (Role::RowHead, columns.service, service),
            (Role::Cell, columns.quantity, quantity),
            (Role::Cell, columns.price, price),
        ];
        if let Some(column) = columns.vat {
            cells.push((
                Role::Cell,
                column,
                self.wrap(&language.percent(line.vat.rate), plain(LINE_SIZE), column.width),
            ));
        }
        cells.push((Role::Cell, columns.amount, amount));
        cells
    }

    /// `1 to 14 December, contract version 2, 1,164 items`.
    fn particulars(&self, line: &Line) -> Option<String> {
        let (language, words) = (self.language, self.words);
        let year = line.period.is_some_and(|it| it.last.year() != self.document.period.last.year());
        let period = line.period.map(|it| language.period(it, year));
        let version = line.contract_version.map(|it| format!("{} {it}", words.contract_version));
        let count = i64::try_from(line.item_count)
            .ok()
            .filter(|it| *it > 0)
            .map(|it| language.count(Decimal::whole(it), words.items));
        let parts: Vec<String> = [period, version, count].into_iter().flatten().collect();
        (!parts.is_empty()).then(|| parts.join(", "))
    }

    pub(super) fn totals(&mut self) {
        let (document, words) = (self.document, self.words);
        let totals = &document.totals;
        self.need(90.0);
        self.sheet.at.y += 4.0;
        self.sheet.open(Role::Table);
        if !document.adjustments.is_empty() {
            self.sum(words.sum_of_lines, totals.lines, plain(LINE_SIZE));
            for adjustment in &document.adjustments {
                let reason = self.reason(adjustment);
                self.sum(&reason, adjustment.effect.signed(adjustment.amount), plain(LINE_SIZE));
            }
            self.thin_rule();
        }
        self.sum(words.before_vat, totals.net, plain(LINE_SIZE));
        for total in &totals.vat {
            let name = self.tax(total, totals.vat.len() > 1);
            self.sum(&name, total.tax, plain(LINE_SIZE));
        }
        if document.paid != Amount(0) {
            self.sum(words.paid, Effect::Allowance.signed(document.paid), plain(LINE_SIZE));
        }
        self.sheet.at.y += 3.0;
        self.rule(TOTALS, RIGHT, INK);
        self.sheet.at.y += 6.0;
        let last = if document.kind == Kind::CreditNote { words.total_credit } else { words.total };
        self.sum(last, totals.payable, strong(TOTAL_SIZE));
        if let Some(other) = &document.tax_currency {
            let name = format!("{} ({}), {}", words.vat, other.currency, other.rate);
            let amount = self.language.money(other.tax, other.currency);
            self.pair(self.sums(), (&name, quiet(8.0)), (&amount, quiet(8.0)));
        }
        self.sheet.close();
        self.sheet.at.y += 22.0;
    }

    fn sum(&mut self, name: &str, amount: Amount, style: Style) {
        let amount = self.language.money(amount, self.document.currency);
        self.pair(self.sums(), (name, style), (&amount, style));
        self.sheet.at.y += 2.0;
    }

    /// A name, and an amount at the right edge.
    fn sums(&self) -> [Column; 2] {
        let amount = Column::right(RIGHT, self.amount_width * TOTAL_SIZE / LINE_SIZE);
        [Column::left(TOTALS, amount.x - TOTALS - 10.0), amount]
    }

    fn thin_rule(&mut self) {
        self.sheet.at.y += 2.0;
        self.rule(TOTALS, RIGHT, HAIR);
        self.sheet.at.y += 4.0;
    }

    fn reason(&self, adjustment: &Adjustment) -> String {
        let (language, currency) = (self.language, self.document.currency);
        match adjustment.share {
            Some(share) => format!(
                "{} ({} × {})",
                adjustment.reason,
                language.percent(share.percent),
                language.money(share.of, currency)
            ),
            None => adjustment.reason.clone(),
        }
    }

    /// `VAT 19%`, and on what when there are several.
    fn tax(&self, total: &VatTotal, several: bool) -> String {
        let (language, words) = (self.language, self.words);
        let Vat { category, rate } = total.vat;
        if category == VatCategory::OutsideScope {
            // There is no rate, not even zero. The company's own reason takes the place of the usual words.
            let stated = total.reason.as_deref().filter(|it| *it != OUTSIDE_SCOPE);
            return stated.unwrap_or(words.outside_scope).to_owned();
        }
        let mut name = format!("{} {}", words.vat, language.percent(rate));
        if several {
            name = format!("{name} × {}", language.money(total.taxable, self.document.currency));
        }
        let reason = match (category, &total.reason) {
            (VatCategory::ReverseCharge, _) => Some(words.reverse_charge),
            (VatCategory::Export, _) => Some(words.export),
            (_, reason) => reason.as_deref(),
        };
        reason.map_or_else(|| name.clone(), |reason| format!("{name}: {reason}"))
    }

    pub(super) fn payment(&mut self) {
        let (document, words) = (self.document, self.words);
        self.need(110.0);
        let start = self.sheet.at;
        self.heading(words.payment);
        let below = std::mem::replace(&mut self.sheet.at, start);
        let width = self.transfer_code();
        let under_code = if width < RIGHT - LEFT { start.y + 92.0 } else { start.y };
        self.sheet.at = below;
        if !document.payment.terms.trim().is_empty() {
            self.paragraph(Column::left(LEFT, width), &document.payment.terms, plain(LINE_SIZE));
            self.sheet.at.y += 3.0;
        }
        if let Some(account) = &document.payment.account {
            let number = match &account.bic {
                Some(bic) => format!("{}, BIC {bic}", account.number),
                None => account.number.clone(),
            };
            self.sheet.open(Role::Table);
            let mut rows = vec![(words.holder, &account.holder), (words.account, &number)];
            rows.extend(account.bank.iter().map(|it| (words.bank, it)));
            rows.extend(account.correspondent.iter().map(|it| (words.correspondent, it)));
            rows.push((words.purpose, &document.number));
            for (name, value) in rows {
                self.pair(notes(width), (name, quiet(9.0)), (value, plain(LINE_SIZE)));
            }
            self.sheet.close();
        }
        if self.sheet.at.page == start.page {
            self.sheet.at.y = self.sheet.at.y.max(under_code);
        }
        self.sheet.at.y += 20.0;
    }

    pub(super) fn explanations(&mut self) {
        let (document, language, words) = (self.document, self.language, self.words);
        let whole = Column::left(LEFT, RIGHT - LEFT);
        if !document.definitions.is_empty() {
            self.heading(words.definitions);
            self.sheet.open(Role::Table);
            for it in &document.definitions {
                self.pair(notes(RIGHT - LEFT), (&it.term, strong(8.5)), (&it.meaning, plain(8.5)));
                self.sheet.at.y += 4.0;
            }
            self.sheet.close();
            self.sheet.at.y += 14.0;
        }
        if !document.notes.is_empty() {
            self.heading(words.notes);
            for note in &document.notes {
                self.paragraph(whole, note, plain(8.5));
                self.sheet.at.y += 4.0;
            }
            self.sheet.at.y += 14.0;
        }
        if let Some(items) = &document.items {
            let count =
                language.count(Decimal::whole(i64::try_from(items.count).unwrap_or(i64::MAX)), words.items);
            let digest: String = items.sha256.iter().map(|byte| format!("{byte:02x}")).collect();
            self.heading(words.evidence);
            self.sheet.open(Role::Table);
            self.pair(notes(RIGHT - LEFT), (&count, quiet(8.5)), (&items.file, plain(8.5)));
            self.pair(notes(RIGHT - LEFT), ("SHA-256", quiet(8.5)), (&digest, plain(8.5)));
            self.sheet.close();
        }
    }

    /// A party's tax numbers and register entry, with their labels.
    pub(super) fn identifiers(&self, party: &Party) -> Vec<String> {
        let (words, russian) = (self.words, party.address.country == "RU");
        let digits =
            party.registration.as_ref().filter(|it| russian && it.bytes().all(|b| b.is_ascii_digit()));
        // Other entries name their register themselves: `HRB 100200`.
        let register = match (digits.map(String::len), self.language) {
            (Some(13), Language::Russian) => "ОГРН",
            (Some(15), Language::Russian) => "ОГРНИП",
            (Some(_), Language::Russian) => "рег. №",
            (Some(13 | 15), _) => "OGRN",
            _ => "",
        };
        let ids = [
            (if russian { words.inn } else { words.tax_number }, &party.tax_number),
            (words.kpp, &party.kpp),
            (register, &party.registration),
            (words.seller_vat_id, &party.vat_id),
        ];
        ids.into_iter()
            .filter_map(|(label, id)| Some(format!("{label}\u{a0}{}", id.as_ref()?).trim().to_owned()))
            .collect()
    }

    /// Draws each page's footer: the seller's legally required details and the page number.
    pub(super) fn feet(&mut self) {
        let seller = &self.document.seller;
        let address = &seller.address;
        let town = format!("{} {}", address.postcode, address.city);
        let ids = self.identifiers(seller);
        let contact = seller.contact.iter().flat_map(|it| [&it.phone, &it.email]);
        let parts: Vec<&str> = [&seller.name, &address.street, &town]
            .into_iter()
            .chain(&ids)
            .chain(contact)
            .map(|it| it.trim())
            .filter(|it| !it.is_empty())
            .collect();
        let text = parts.join(" · ");
        let (column, pages) = (Column::left(LEFT, RIGHT - LEFT - 50.0), self.sheet.pages.len());
        let lines = self.wrap(&printable(&text), quiet(7.0), column.width);
        for page in 0..pages {
            self.sheet.at.page = page;
            self.sheet.at.y = HEIGHT - 62.0;
            self.rule(LEFT, RIGHT, HAIR);
            let mut y = HEIGHT - 50.0;
            for (line, style) in lines.iter().take(3) {
                self.repeated(column, y, line, *style);
                y += 9.5;
            }
            self.repeated(
                Column::right(RIGHT, 50.0),
                HEIGHT - 50.0,
                &format!("{} / {pages}", page + 1),
                quiet(7.0),
            );
        }
    }
}

/// Two columns: a label and its text.
fn notes(width: f32) -> [Column; 2] {
    [Column::left(LEFT, 104.0), Column::left(LEFT + 114.0, width - 114.0)]
}
