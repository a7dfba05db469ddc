//! The upper half of the first page: seller, buyer, amount, and the month's figures.

use super::composer::{Column, Composer, LEFT, RIGHT, TINT, height, plain, quiet, strong};
use super::sheet::{Place, Role, Shape, WIDTH};
use crate::{Kind, Party};

/// The right column of DIN 5008 begins 125 mm from the left edge.
const FACTS: f32 = 354.3;
/// Where the first line of the recipient stands in the window of an envelope, by form B of DIN 5008.
const RECIPIENT: f32 = 179.0;
/// The top of the summary, below the address window.
const SUMMARY: f32 = 264.0;

impl Composer<'_> {
    pub(super) fn front(&mut self) {
        let seller = &self.document.seller;
        let name = seller.trading_name.as_ref().unwrap_or(&seller.name).clone();
        self.sheet.at.y = 46.0;
        self.paragraph(Column::left(LEFT, 270.0), &name, strong(16.0));
        self.recipient();
        let under_recipient = self.sheet.at.y;
        self.facts();
        self.sheet.at.y = self.sheet.at.y.max(under_recipient + 18.0).max(SUMMARY);
        self.summary();
    }

    fn recipient(&mut self) {
        let column = Column::left(LEFT, 240.0);
        self.sheet.at.y = self.sheet.at.y.max(RECIPIENT - 17.0);
        let seller = &self.document.seller;
        let address = &seller.address;
        let sender = format!("{} · {} · {} {}", seller.name, address.street, address.postcode, address.city);
        self.paragraph(column, &sender, quiet(6.5));
        self.sheet.at.y = self.sheet.at.y.max(RECIPIENT);
        for line in lines_of(&self.document.buyer, &seller.address.country) {
            self.paragraph(column, &line, plain(10.0));
        }
    }

    fn facts(&mut self) {
        let (document, language, words) = (self.document, self.language, self.words);
        let mut facts = vec![
            (words.number, self.number()),
            (words.issued_on, language.date(document.issued_on)),
            (words.period, language.period(document.period, true)),
        ];
        for it in &document.preceding {
            facts.push((words.corrects, format!("{}, {}", it.number, language.date(it.issued_on))));
        }
        let optional = [
            (words.contract, &document.contract),
            (words.order, &document.order),
            (words.reference, &document.buyer_reference),
            (words.vat_id, &document.buyer.vat_id),
            (words.buyer_tax_number, &document.buyer.tax_number),
            (words.kpp, &document.buyer.kpp),
            (words.buyer_registration, &document.buyer.registration),
        ];
        facts.extend(
            optional.into_iter().filter_map(|(name, value)| value.clone().map(|value| (name, value))),
        );
        self.sheet.at.y = 118.0;
        let columns = [Column::left(FACTS, 78.0), Column::left(FACTS + 84.0, RIGHT - FACTS - 84.0)];
        self.sheet.open(Role::Table);
        for (name, value) in facts {
            self.pair(columns, (name, quiet(8.0)), (&value, plain(8.0)));
            self.sheet.at.y += 2.0;
        }
        self.sheet.close();
    }

    /// What people look for first.
    fn summary(&mut self) {
        let (document, language, words) = (self.document, self.language, self.words);
        let top = self.sheet.at.y;
        let right = if document.days.is_empty() { RIGHT } else { FACTS - 24.0 };
        let text = Column::left(LEFT, right - LEFT);
        let title = self.wrap(&language.title(document.kind, document.period), strong(14.0), text.width);
        // The only text here that is longer than a line.
        let more = if document.kind == Kind::Preview { 28.0 } else { 0.0 };
        let band = height(&title) + 102.0 + more;
        self.sheet.decorate(Shape::Boxes { boxes: vec![[0.0, top, WIDTH, band]], colour: TINT });
        self.sheet.at.y = top + 18.0;
        self.sheet.open(Role::Heading(1, language.title(document.kind, document.period)));
        self.flow(text, &title);
        self.sheet.close();
        let payable = language.money(document.totals.payable, document.currency);
        self.paragraph(text, &payable, self.shrunk(&payable, strong(28.0), text.width));
        let due = match (document.kind, document.payment.due_on) {
            (Kind::CreditNote, _) => words.credited.to_owned(),
            (Kind::Preview, _) => words.no_invoice.to_owned(),
            (Kind::Invoice, Some(due_on)) => format!("{} {}", words.to_pay, language.date(due_on)),
            (Kind::Invoice, None) => String::new(),
        };
        if !due.is_empty() {
            self.paragraph(text, &due, quiet(9.5));
        }
        let [net, tax] =
            [document.totals.net, document.totals.tax].map(|it| language.money(it, document.currency));
        self.paragraph(text, &format!("{} {net}, {} {tax}", words.before_vat, words.vat), quiet(8.5));
        self.chart([FACTS, top + 19.0, RIGHT, top + band - 18.0]);
        self.sheet.at = Place { page: 0, y: top + band + 20.0 };
    }
}

/// A postal address as it stands on a letter from `home`.
fn lines_of(party: &Party, home: &str) -> Vec<String> {
    let address = &party.address;
    let mut town = format!("{} {}", address.postcode, address.city);
    for more in address.region.iter().chain((address.country != home).then_some(&address.country)) {
        town = format!("{town}, {more}");
    }
    let lines = [Some(&party.name), Some(&address.street), address.extra.as_ref(), Some(&town)];
    lines.into_iter().flatten().filter(|line| !line.trim().is_empty()).cloned().collect()
}
