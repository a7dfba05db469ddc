//! The two figures of an invoice: the chart of daily charges and the payment QR code.

use qrcode::{Color, EcLevel, QrCode};

use super::composer::{BLUE, Column, Composer, HAIR, INK, LEFT, RIGHT, quiet};
use super::sheet::{Role, Shape};
use crate::text::clean_line;
use crate::{Document, Kind};

/// The side length of the QR code, without its quiet zone.
const CODE: f32 = 74.0;

impl Composer<'_> {
    /// A bar a day. Nothing when there are no days, or nothing was charged on any.
    pub(super) fn chart(&mut self, [left, top, right, bottom]: [f32; 4]) {
        let days = &self.document.days;
        let Some(highest) = days.iter().max_by_key(|day| day.amount).filter(|day| day.amount.0 > 0) else {
            return;
        };
        let (language, caption) = (self.language, self.words.by_day);
        let peak = language.money(highest.amount, self.document.currency);
        self.sheet.at.y = top;
        let alternative = format!("{caption}: {peak}, {}", language.date(highest.on));
        self.sheet.open(Role::Figure(alternative, [left, top, right, bottom]));
        self.line(Column::left(left, right - left), top + 8.0, &(caption.to_owned(), quiet(8.0)));
        let (foot, ceiling) = (bottom - 11.0, top + 20.0);
        #[expect(clippy::cast_precision_loss, reason = "a bar is at most 60 points high")]
        let part = |amount: i64| amount.max(0) as f32 / highest.amount.0 as f32;
        #[expect(clippy::cast_precision_loss, reason = "a period has few days")]
        let step = (right - left) / days.len() as f32;
        let mut x = left;
        let mut boxes = Vec::with_capacity(days.len());
        for day in days {
            let height = (part(day.amount.0) * (foot - ceiling)).max(0.6);
            boxes.push([x, foot - height, step * 0.72, height]);
            x += step;
        }
        self.sheet.draw(Shape::Boxes { boxes, colour: BLUE });
        self.sheet.decorate(Shape::Boxes { boxes: vec![[left, foot, right - left, 0.5]], colour: HAIR });
        let ends = [
            days.first().map(|day| (day, Column::left(left, 80.0))),
            days.last().map(|day| (day, Column::right(right - step * 0.28, 80.0))),
        ];
        for (day, column) in ends.into_iter().flatten() {
            self.line(column, bottom, &(day.on.day().to_string(), quiet(7.5)));
        }
        self.sheet.close();
    }

    /// The transfer as a QR code at the right edge, from the current height on. Returns how much width it leaves to the text.
    pub(super) fn transfer_code(&mut self) -> f32 {
        let whole = RIGHT - LEFT;
        let code = transfer(self.document)
            .and_then(|text| QrCode::with_error_correction_level(text, EcLevel::M).ok());
        let Some(code) = code else { return whole };
        let (left, top) = (RIGHT - CODE, self.sheet.at.y + 2.0);
        let caption = self.words.for_apps;
        self.sheet.open(Role::Figure(caption.to_owned(), [left, top, RIGHT, top + CODE + 12.0]));
        #[expect(clippy::cast_precision_loss, reason = "a code has at most 177 squares a side")]
        let at = |squares: usize| squares as f32 * CODE / code.width() as f32;
        let mut boxes = Vec::new();
        for (row, colours) in code.to_colors().chunks(code.width()).enumerate() {
            // Adjacent modules are merged into one box, so that no hairline shows between them.
            let mut column = 0;
            for run in colours.chunk_by(|a, b| a == b) {
                if run[0] == Color::Dark {
                    boxes.push([left + at(column), top + at(row), at(run.len()), at(1)]);
                }
                column += run.len();
            }
        }
        self.sheet.draw(Shape::Boxes { boxes, colour: INK });
        self.line(Column::right(RIGHT, 140.0), top + CODE + 11.0, &(caption.to_owned(), quiet(7.0)));
        self.sheet.close();
        whole - CODE - 36.0
    }
}

/// What banking apps read: EPC069-12 of the European Payments Council, version 2. Only for transfers in euro to an IBAN, and within
/// the lengths that it allows.
pub(super) fn transfer(document: &Document) -> Option<String> {
    let account = document.payment.account.as_ref()?;
    let payable = document.totals.payable.0;
    let iban = account.number.replace(' ', "");
    let (holder, number) = (clean_line(&account.holder), clean_line(&document.number));
    let fits = document.kind == Kind::Invoice
        && document.currency.code() == "EUR"
        && (1..=99_999_999_999).contains(&payable)
        && (15..=34).contains(&iban.len())
        && iban.starts_with(|c: char| c.is_ascii_uppercase())
        && holder.chars().count() <= 70
        && number.chars().count() <= 140;
    let bic = account.bic.as_deref().unwrap_or_default();
    let amount = format!("EUR{}.{:02}", payable / 100, payable % 100);
    fits.then(|| {
        ["BCD", "002", "1", "SCT", bic, holder.trim(), &iban, &amount, "", "", number.trim()].join("\n")
    })
}
