//! The forms that Russian accountants use: the invoice (счёт на оплату) and the act of services rendered.

use super::PdfError;
use super::composer::{Cell, Column, Composer, INK, LEFT, RIGHT, height, plain, quiet, strong};
use super::face::Style;
use super::sheet::{Role, Shape, Sheet};
use crate::language::ru_numerals::in_words;
use crate::totals::OUTSIDE_SCOPE;
use crate::{Account, Amount, Decimal, Document, Kind, Language, Line, Party, Unit, VatCategory};

pub(super) const ACT: &str = "Акт оказанных услуг";
const ACCEPTANCE: &str =
    "Услуги оказаны полностью и в срок. Претензий к их объёму, качеству и срокам у заказчика нет.";
const RU: Language = Language::Russian;
const PAGE: Column = Column::left(LEFT, RIGHT - LEFT);
const TEXT: Style = plain(9.0);
const BOLD: Style = strong(9.0);
const TOP: f32 = 50.0;
/// Between a cell's border and its text, in points.
const PADDING: f32 = 3.0;
/// Room for totals and signatures, which stay on the page of the last line.
const CLOSING: f32 = 250.0;

pub(super) fn title(name: &str, document: &Document) -> String {
    format!("{name} №\u{a0}{} от {}", document.number, RU.date(document.issued_on))
}

impl Composer<'_> {
    /// An invoice, a credit note or a preview. Only an invoice can be paid, so only it has the bank's details.
    pub(super) fn russian_invoice(mut self) -> Result<Sheet, PdfError> {
        let (document, seller) = (self.document, &self.document.seller);
        self.sheet.at.y = TOP;
        if let Some(account) = document.payment.account.as_ref().filter(|_| document.kind == Kind::Invoice) {
            self.bank_details(account);
        }
        let (heading, total) = match document.kind {
            Kind::Invoice => (title("Счёт на оплату", document), "Всего к оплате:"),
            Kind::CreditNote => (title(self.name, document), "Всего к возврату:"),
            Kind::Preview => (RU.title(document.kind, document.period), "Всего:"),
        };
        self.parties(
            &heading,
            ["Поставщик (исполнитель):", "Покупатель (заказчик):"],
            document.contract.clone(),
        );
        self.services();
        self.grand_total(total, "Всего наименований", document.paid);
        let terms = match (document.kind, document.payment.due_on) {
            (Kind::Preview, _) => self.words.no_invoice.to_owned(),
            (_, Some(due_on)) => format!("Оплатить не позднее {}", RU.date(due_on)),
            (_, None) => document.payment.terms.clone(),
        };
        self.underlined(&terms);
        if document.kind != Kind::Preview {
            let accountant = seller.signatories.accountant.as_str();
            let mut blocks =
                vec![(position(seller, "Руководитель").to_owned(), seller.signatories.name.as_str())];
            if !sole_proprietor(seller) || !accountant.is_empty() {
                blocks.push(("Бухгалтер".to_owned(), accountant));
            }
            self.signatures(&blocks);
        }
        self.explanations();
        self.finish()
    }

    /// Has the details that art. 9 of the accounting law, 402-FZ, requires of a primary document.
    pub(super) fn act(mut self) -> Result<Sheet, PdfError> {
        let document = self.document;
        (self.name, self.sheet.at.y) = (ACT, TOP);
        let basis = document.contract.clone().unwrap_or_else(|| title("Счёт", document));
        self.parties(&title(ACT, document), ["Исполнитель:", "Заказчик:"], Some(basis));
        self.services();
        self.grand_total("Всего:", "Всего оказано услуг", Amount(0));
        self.underlined(ACCEPTANCE);
        let blocks =
            [("ИСПОЛНИТЕЛЬ", &document.seller), ("ЗАКАЗЧИК", &document.buyer)].map(|(role, party)| {
                let position = position(party, "Должность: ________________________");
                (format!("{role}\n{}\n{position}", party.name), party.signatories.name.as_str())
            });
        self.signatures(&blocks);
        self.finish()
    }

    /// Laid out like the payee's part of a payment order.
    fn bank_details(&mut self, account: &Account) {
        let seller = &self.document.seller;
        let ids = [("ИНН", &seller.tax_number), ("КПП", &seller.kpp)];
        let ids: Vec<_> =
            ids.into_iter().filter_map(|(label, id)| Some(format!("{label} {}", id.as_ref()?))).collect();
        let [bank, bik, correspondent] =
            [&account.bank, &account.bic, &account.correspondent].map(|it| it.as_deref().unwrap_or("—"));
        let payee = format!("{}\n{}", ids.join(", "), account.holder);
        let columns = ruled_columns([LEFT, RIGHT - 210.0, RIGHT - 148.0, RIGHT], &[]);
        self.sheet.open(Role::Table);
        for (texts, caption) in [
            ([bank, "БИК\nКорр. счёт", &format!("{bik}\n{correspondent}")], "Банк получателя"),
            ([payee.as_str(), "Расч. счёт", &account.number], "Получатель"),
        ] {
            let mut cells = self.ruled_cells(&Role::Cell, &columns, &texts, TEXT);
            cells[0].2.push((caption.to_owned(), quiet(7.5)));
            self.ruled_row(&cells);
        }
        self.sheet.close();
        self.sheet.at.y += 18.0;
    }

    fn parties(&mut self, heading: &str, [seller, buyer]: [&str; 2], basis: Option<String>) {
        let document = self.document;
        let lines = self.wrap(heading, strong(13.0), PAGE.width);
        self.sheet.open(Role::Heading(1, heading.to_owned()));
        self.flow(PAGE, &lines);
        self.sheet.close();
        self.divider();
        let mut rows = vec![(seller, self.party(&document.seller)), (buyer, self.party(&document.buyer))];
        rows.extend(basis.map(|it| ("Основание:", it)));
        let corrected = document.preceding.iter();
        rows.extend(
            corrected.map(|it| ("К счёту:", format!("№ {} от {}", it.number, RU.date(it.issued_on)))),
        );
        rows.push(("Период:", RU.period(document.period, true)));
        rows.extend(document.buyer_reference.clone().map(|it| ("Пометка:", it)));
        let columns = [Column::left(LEFT, 76.0), Column::left(LEFT + 82.0, PAGE.width - 82.0)];
        self.sheet.open(Role::Table);
        for (label, text) in rows {
            self.pair(columns, (label, TEXT), (&text, BOLD));
            self.sheet.at.y += 6.0;
        }
        self.sheet.close();
    }

    /// The name, the numbers, and the address from the postcode down.
    fn party(&self, party: &Party) -> String {
        let (it, ids) = (&party.address, self.identifiers(party));
        let country = Some(&it.country).filter(|it| *it != "RU");
        let address = [
            country,
            Some(&it.postcode),
            it.region.as_ref(),
            Some(&it.city),
            Some(&it.street),
            it.extra.as_ref(),
        ];
        let parts = [&party.name].into_iter().chain(&ids).chain(address.into_iter().flatten());
        parts.map(String::as_str).filter(|it| !it.is_empty()).collect::<Vec<_>>().join(", ")
    }

    /// The numbered lines. Service credits and bonuses are lines too, so that the last column adds up to the sum before VAT.
    fn services(&mut self) {
        let (document, places) = (self.document, self.document.currency.places());
        let lines =
            document.lines.iter().map(|it| (&it.name, it.description.as_ref(), measure(it, places), it.net));
        let adjustments = document
            .adjustments
            .iter()
            .map(|it| (&it.reason, None, ["—"; 3].map(str::to_owned), it.effect.signed(it.amount)));
        let rows: Vec<_> = lines.chain(adjustments).collect();
        let sums = RIGHT - self.amount_width.max(64.0);
        let columns = ruled_columns(
            [LEFT, LEFT + 24.0, sums - 162.0, sums - 96.0, sums - 66.0, sums, RIGHT],
            &[0, 2, 4, 5],
        );
        let [price, sum] = ["Цена", "Сумма"].map(|it| format!("{it}, {}", self.currency()));
        let head = ["№", "Наименование работ, услуг", "Кол-во", "Ед.", &price, &sum];
        let head = self.ruled_cells(&Role::ColumnHead, &columns, &head, strong(8.5));
        let mut headed_page = None;
        self.sheet.open(Role::Table);
        for (number, (name, description, [quantity, unit, price], net)) in (1_usize..).zip(&rows) {
            let texts: [&str; 6] = [&number.to_string(), name, quantity, unit, price, &self.figure(*net)];
            let mut cells = self.ruled_cells(&Role::Cell, &columns, &texts, plain(8.5));
            if let Some(text) = description {
                cells[1].2.extend(self.wrap(text, quiet(7.5), columns[1].width));
            }
            self.need(row_height(&cells) + if number == rows.len() { CLOSING } else { row_height(&head) });
            if headed_page.replace(self.sheet.at.page) != Some(self.sheet.at.page) {
                self.ruled_row(&head);
            }
            self.ruled_row(&cells);
        }
        self.sheet.close();
        self.sheet.at.y += 6.0;
    }

    fn grand_total(&mut self, label: &str, counted: &str, paid: Amount) {
        let (document, totals) = (self.document, &self.document.totals);
        let total = Amount(totals.gross.0 - paid.0);
        let mut rows = vec![("Итого:".to_owned(), self.figure(totals.net))];
        for it in &totals.vat {
            let base = if totals.vat.len() > 1 {
                format!(" с суммы {}", self.figure(it.taxable))
            } else {
                String::new()
            };
            let untaxed = |reason: String| (format!("Без НДС{base}{reason}:"), "—".to_owned());
            rows.push(match (it.vat.category, it.reason.as_deref()) {
                (VatCategory::Standard | VatCategory::Zero | VatCategory::Export, _) => {
                    (format!("НДС {}{base}:", RU.percent(it.vat.rate)), self.figure(it.tax))
                }
                (VatCategory::ReverseCharge, _) => untaxed(" (налог уплачивает покупатель)".to_owned()),
                (_, None | Some(OUTSIDE_SCOPE)) => untaxed(String::new()),
                (_, Some(reason)) => untaxed(format!(" ({reason})")),
            });
        }
        rows.extend((paid.0 != 0).then(|| ("Уже оплачено:".to_owned(), self.figure(paid))));
        rows.push((label.to_owned(), self.figure(total)));
        let amounts = Column::right(RIGHT - PADDING, self.amount_width.max(64.0));
        self.sheet.open(Role::Table);
        for (label, amount) in rows {
            self.pair([Column::right(amounts.x - 6.0, 300.0), amounts], (&label, BOLD), (&amount, BOLD));
        }
        self.sheet.close();
        self.sheet.at.y += 6.0;
        let count = document.lines.len() + document.adjustments.len();
        let summary = format!("{counted} {count}, на сумму {} {}", self.figure(total), self.currency());
        self.paragraph(PAGE, &summary, TEXT);
        if let Some(words) = in_words(total, document.currency) {
            self.paragraph(PAGE, &words, BOLD);
        }
        self.sheet.at.y += 8.0;
    }

    /// Up to two blocks side by side. Each has a caption, a line to sign on, and the signatory's name.
    fn signatures(&mut self, blocks: &[(String, &str)]) {
        let width = PAGE.width / 2.0 - 12.0;
        let columns = [LEFT, RIGHT - width].map(|x| Column::left(x, width));
        let (captions, names): (Vec<&str>, Vec<&str>) = blocks
            .iter()
            .map(|(caption, name)| {
                (
                    caption.as_str(),
                    if name.is_empty() {
                        "(подпись, фамилия и инициалы)"
                    } else {
                        *name
                    },
                )
            })
            .unzip();
        let [captions, names] =
            [captions, names].map(|it| self.ruled_cells(&Role::Cell, &columns, &it, TEXT));
        self.need(row_height(&captions) + 24.0 + row_height(&names));
        self.sheet.open(Role::Table);
        self.row(&captions);
        self.sheet.at.y += 22.0;
        for column in &columns[..blocks.len()] {
            self.rule(column.x, column.x + width, INK);
        }
        self.sheet.at.y += 2.0;
        self.row(&names);
        self.sheet.close();
        self.sheet.at.y += 24.0;
    }

    fn underlined(&mut self, text: &str) {
        self.paragraph(PAGE, text, TEXT);
        self.divider();
    }

    fn divider(&mut self) {
        self.sheet.at.y += 6.0;
        self.rule(LEFT, RIGHT, INK);
        self.sheet.at.y += 10.0;
    }

    fn ruled_cells(&mut self, role: &Role, columns: &[Column], texts: &[&str], style: Style) -> Vec<Cell> {
        columns
            .iter()
            .zip(texts)
            .map(|(it, text)| (role.clone(), *it, self.wrap(text, style, it.width)))
            .collect()
    }

    fn ruled_row(&mut self, cells: &[Cell]) {
        let start = self.sheet.at;
        self.sheet.at.y += PADDING;
        self.row(cells);
        self.sheet.at.y += PADDING;
        // A row that is taller than a page has no frame.
        if self.sheet.at.page == start.page {
            let (top, bottom) = (start.y, self.sheet.at.y);
            let edges = cells.iter().map(|it| it.1.x - PADDING).chain([RIGHT]);
            let sides = edges.map(|x| [x, top, 0.5, bottom - top + 0.5]);
            let boxes = sides.chain([top, bottom].map(|y| [LEFT, y, PAGE.width, 0.5])).collect();
            self.sheet.decorate(Shape::Boxes { boxes, colour: INK });
        }
    }

    fn figure(&self, amount: Amount) -> String {
        let places = self.document.currency.places();
        RU.number(amount.in_units(places), places)
    }

    fn currency(&self) -> &str {
        Some(self.document.currency.code()).filter(|it| *it != "RUB").unwrap_or("руб.")
    }
}

/// The columns between vertical borders; those listed in `numeric` are aligned right.
fn ruled_columns<const N: usize>(edges: [f32; N], numeric: &[usize]) -> Vec<Column> {
    let columns = edges.windows(2).enumerate().map(|(index, it)| {
        let (left, right) = (it[0] + PADDING, it[1] - PADDING);
        if numeric.contains(&index) {
            Column::right(right, right - left)
        } else {
            Column::left(left, right - left)
        }
    });
    columns.collect()
}

fn row_height(cells: &[Cell]) -> f32 {
    cells.iter().map(|it| height(&it.2)).fold(0.0, f32::max) + 2.0 * PADDING
}

fn sole_proprietor(party: &Party) -> bool {
    party.address.country == "RU" && party.tax_number.as_ref().is_some_and(|it| it.len() == 12)
}

fn position<'a>(party: &'a Party, otherwise: &'a str) -> &'a str {
    match party.signatories.position.as_str() {
        "" if sole_proprietor(party) => "Индивидуальный предприниматель",
        "" => otherwise,
        stated => stated,
    }
}

/// Quantity, unit and price. Accountants type these in, so time is in decimal minutes or hours, with as many places as give the
/// line's amount.
pub(super) fn measure(line: &Line, places: u8) -> [String; 3] {
    let (one, price) = (Decimal::whole(1), RU.number(line.price, places));
    if let (Unit::Second, Some(per @ (60 | 3_600))) = (line.unit, line.per.as_whole()) {
        let rounded = |it: u8| Some(Decimal::new(line.quantity.times_over(one, line.per, it.into())?, it));
        let exact = |it: &Decimal| it.times_over(line.price, one, places.into()) == Some(line.net.0);
        if let Some(quantity) = (3..=6).filter_map(rounded).find(exact) {
            return [RU.number(quantity, 0), if per == 60 { "мин" } else { "ч" }.to_owned(), price];
        }
    }
    let unit = match line.unit {
        Unit::Second | Unit::Minute | Unit::Hour => RU.short(line.unit),
        Unit::Day => "дн.",
        Unit::Month => "мес.",
        Unit::Call | Unit::Message | Unit::Piece => "шт.",
        Unit::Percent => "%",
        Unit::LumpSum => "усл.",
    };
    let price = if line.per == one {
        price
    } else {
        format!("{price} за\u{a0}{}\u{a0}{unit}", RU.number(line.per, 0))
    };
    [RU.number(line.quantity, 0), unit.to_owned(), price]
}
