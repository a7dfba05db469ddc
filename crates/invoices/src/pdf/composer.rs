//! Puts text on pages: lines, columns, and what happens at the end of a page.

use super::face::{FontSet, Style, Weight};
use super::sheet::{Place, Role, Shape, Sheet, WIDTH};
use crate::language::Translations;
use crate::text::printable;
use crate::{Amount, Document, Kind, Language};

// Margins by DIN 5008.
pub(super) const LEFT: f32 = 70.87;
pub(super) const RIGHT: f32 = WIDTH - 56.7;
/// The top margin of the second and later pages.
const TOP: f32 = 84.0;
pub(super) const BOTTOM: f32 = 762.0;
/// Room for the carried-forward subtotal at the bottom of a page.
const CARRIED: f32 = 22.0;
/// A block higher than this may be split across pages.
const WHOLE: f32 = 130.0;

// The colours of the portal.
pub(super) const INK: [u8; 3] = [0x14, 0x23, 0x2d];
pub(super) const QUIET: [u8; 3] = [0x4f, 0x61, 0x6d];
pub(super) const HAIR: [u8; 3] = [0xc8, 0xd3, 0xd9];
pub(super) const TINT: [u8; 3] = [0xed, 0xf2, 0xf4];
pub(super) const BLUE: [u8; 3] = [0x1f, 0x6f, 0x9f];

pub(super) const LINE_SIZE: f32 = 9.0;

pub(super) const fn plain(size: f32) -> Style {
    Style { weight: Weight::Regular, size, colour: INK }
}
pub(super) const fn strong(size: f32) -> Style {
    Style { weight: Weight::SemiBold, size, colour: INK }
}
pub(super) const fn quiet(size: f32) -> Style {
    Style { weight: Weight::Regular, size, colour: QUIET }
}

fn leading(style: Style) -> f32 {
    (style.size * 1.4).round()
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Side {
    Left,
    Right,
}

/// A column of text: its left edge and width.
#[derive(Debug, Clone, Copy)]
pub(super) struct Column {
    pub x: f32,
    pub width: f32,
    pub side: Side,
}

impl Column {
    pub(super) const fn left(x: f32, width: f32) -> Self {
        Self { x, width, side: Side::Left }
    }

    pub(super) const fn right(right: f32, width: f32) -> Self {
        Self { x: right - width, width, side: Side::Right }
    }
}

pub(super) type TextLine = (String, Style);
/// A cell of a table: what it is, where, and its lines.
pub(super) type Cell = (Role, Column, Vec<TextLine>);

pub(super) struct Composer<'a> {
    pub document: &'a Document,
    pub language: Language,
    pub words: &'static Translations,
    /// What the head of each further page calls the document.
    pub name: &'static str,
    pub sheet: Sheet,
    /// A character that no font has, and the text that contains it.
    pub lacking: Option<(char, String)>,
    /// The sum of the lines so far, while the table of lines is open.
    pub carried: Option<Amount>,
    /// Where the text of the newest page begins.
    top: f32,
    /// The widest amount of a line or sum, in the size of the lines.
    pub amount_width: f32,
    faces: &'a FontSet<'a>,
}

impl<'a> Composer<'a> {
    pub(super) fn new(document: &'a Document, language: Language, faces: &'a FontSet<'a>) -> Self {
        let totals = &document.totals;
        let sums = [totals.lines, totals.allowances, totals.charges, totals.gross, totals.payable];
        let amounts = document.lines.iter().map(|line| line.net).chain(sums);
        let width = |amount| faces.width(&language.money(amount, document.currency), strong(LINE_SIZE));
        Self {
            document,
            language,
            amount_width: amounts.map(width).fold(0.0, f32::max) + 1.0,
            words: language.words(),
            name: language.words().name(document.kind),
            sheet: Sheet::new(),
            lacking: None,
            carried: None,
            top: TOP,
            faces,
        }
    }

    /// Wraps the text into styled lines that fit the width.
    pub(super) fn wrap(&mut self, text: &str, style: Style, width: f32) -> Vec<TextLine> {
        let text = printable(text);
        if let Some(letter) = self.faces.lacks(&text) {
            self.lacking.get_or_insert((letter, text.trim().to_owned()));
        }
        self.faces.lines(text.trim(), style, width).into_iter().map(|line| (line, style)).collect()
    }

    /// The style, or its half in size when the text is too wide.
    pub(super) fn shrunk(&self, text: &str, style: Style, width: f32) -> Style {
        let wide = self.faces.width(text, style) > width;
        Style { size: if wide { style.size / 2.0 } else { style.size }, ..style }
    }

    /// Draws one line of text whose baseline is `y`.
    pub(super) fn line(&mut self, column: Column, y: f32, (text, style): &TextLine) {
        let shape = self.set(column, y, text, *style);
        self.sheet.draw(shape);
    }

    /// Draws a line that is repeated, or already conveyed by the document structure.
    pub(super) fn repeated(&mut self, column: Column, y: f32, text: &str, style: Style) {
        let shape = self.set(column, y, text, style);
        self.sheet.decorate(shape);
    }

    fn set(&self, column: Column, y: f32, text: &str, style: Style) -> Shape {
        let x = match column.side {
            Side::Left => column.x,
            Side::Right => column.x + column.width - self.faces.width(text.trim_end(), style),
        };
        Shape::Text { x, y, text: text.to_owned(), style }
    }

    /// Draws lines below each other and goes on to the next page when there is no room.
    pub(super) fn flow(&mut self, column: Column, lines: &[TextLine]) {
        for line in lines {
            let height = leading(line.1);
            self.need(height);
            // The baseline, so that the letters stand in the middle of their line.
            self.line(column, self.sheet.at.y + height * 0.5 + line.1.size * 0.36, line);
            self.sheet.at.y += height;
        }
    }

    pub(super) fn paragraph(&mut self, column: Column, text: &str, style: Style) {
        let lines = self.wrap(text, style, column.width);
        self.need(height(&lines).min(WHOLE));
        self.sheet.open(Role::Paragraph);
        self.flow(column, &lines);
        self.sheet.close();
    }

    /// A heading, which never stands alone at the end of a page.
    pub(super) fn heading(&mut self, text: &str) {
        self.need(60.0);
        self.sheet.open(Role::Heading(2, text.to_owned()));
        let lines = self.wrap(text, strong(11.0), RIGHT - LEFT);
        self.flow(Column::left(LEFT, RIGHT - LEFT), &lines);
        self.sheet.close();
        self.sheet.at.y += 5.0;
    }

    /// Draws a table row. A very tall first cell may be split across pages.
    pub(super) fn row(&mut self, cells: &[Cell]) {
        let whole = together(cells);
        self.need(whole);
        let start = self.sheet.at;
        let mut end = Place { y: start.y + whole, ..start };
        self.sheet.open(Role::Row);
        for (role, column, lines) in cells {
            self.sheet.at = start;
            self.sheet.open(role.clone());
            self.flow(*column, lines);
            self.sheet.close();
            if self.sheet.at > end {
                end = self.sheet.at;
            }
        }
        self.sheet.close();
        self.sheet.at = end;
    }

    /// Draws two cells: a label and its value.
    pub(super) fn pair(&mut self, columns: [Column; 2], label: (&str, Style), value: (&str, Style)) {
        let label = self.wrap(label.0, label.1, columns[0].width);
        let value = self.wrap(value.0, value.1, columns[1].width);
        self.row(&[(Role::RowHead, columns[0], label), (Role::Cell, columns[1], value)]);
    }

    /// Moves to the next page if `height` points no longer fit.
    pub(super) fn need(&mut self, height: f32) {
        let bottom = if self.carried.is_some() { BOTTOM - CARRIED } else { BOTTOM };
        if self.sheet.at.y + height <= bottom {
            return;
        }
        if self.sheet.at.page + 1 < self.sheet.pages.len() {
            // Another column of the same row has turned this page already.
            self.sheet.turn(self.top);
            return;
        }
        let sum = self.carried.map(|sum| self.language.money(sum, self.document.currency));
        if let Some(sum) = &sum {
            self.carry(self.sheet.at.y + 15.0, self.words.carried_over, sum);
        }
        self.sheet.turn(TOP);
        let column = Column::left(LEFT, RIGHT - LEFT);
        let name = format!("{} {}", self.name, self.number());
        let lines = self.wrap(&name, quiet(8.0), column.width);
        for (text, style) in lines.iter().take(1) {
            self.repeated(column, 52.0, text, *style);
        }
        if let Some(sum) = &sum {
            self.table_head();
            self.carry(self.sheet.at.y + 13.0, self.words.brought_forward, sum);
            self.sheet.at.y += 20.0;
            self.rule(LEFT, RIGHT, HAIR);
            self.sheet.at.y += 7.0;
        }
        self.top = self.sheet.at.y;
    }

    /// The document number, or a note that it has none.
    pub(super) fn number(&self) -> String {
        match self.document.kind {
            Kind::Preview => self.words.not_issued.to_owned(),
            Kind::Invoice | Kind::CreditNote => self.document.number.clone(),
        }
    }

    fn carry(&mut self, y: f32, words: &str, sum: &str) {
        self.repeated(Column::left(LEFT, 300.0), y, words, quiet(8.5));
        self.repeated(Column::right(RIGHT, 120.0), y, sum, quiet(8.5));
    }

    /// A thin line at the current height.
    pub(super) fn rule(&mut self, from: f32, to: f32, colour: [u8; 3]) {
        let height = if colour == INK { 0.8 } else { 0.5 };
        let boxes = vec![[from, self.sheet.at.y, to - from, height]];
        self.sheet.decorate(Shape::Boxes { boxes, colour });
    }
}

/// The height of a row that must stay on one page.
pub(super) fn together(cells: &[Cell]) -> f32 {
    cells.iter().map(|(.., lines)| height(lines)).fold(0.0, f32::max).min(WHOLE)
}

pub(super) fn height(lines: &[TextLine]) -> f32 {
    lines.iter().map(|(_, style)| leading(*style)).sum()
}
