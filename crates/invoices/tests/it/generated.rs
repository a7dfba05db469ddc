//! Seeded random documents that combine every field.

use jiff::civil::date;
use trunkline_invoices::{
    Adjustment, Amount, Currency, Decimal, Document, Effect, Items, Kind, Line, Preceding, Share,
    TaxCurrency, Unit, Vat, VatCategory, VatTotal,
};
use trunkline_model::kernel::Rng;

use crate::sample;

const TEXTS: [&str; 9] = [
    "Talk time",
    "Bookings & changes <urgent>",
    "]]> & \"quoted\" 'text'",
    "Работа оператора, ночная смена",
    "=HYPERLINK(\"x\")",
    "Straße\u{b}\u{0}mit Steuerzeichen",
    "line one\r\nline two",
    "日本語 🛫",
    "A name that is so long that no column of any table has room for it, whatever the person had in mind who typed it in one go",
];

const OUTSIDE_SCOPE: Vat = Vat { category: VatCategory::OutsideScope, rate: Decimal::whole(0) };

/// The sample invoice, to a Greek company's office in Vietnam.
pub fn abroad() -> Document {
    let mut document = sample::invoice();
    "Ταξίδια Αιγαίου Α.Ε.".clone_into(&mut document.buyer.name);
    let address = &mut document.buyer.address;
    // The street's accents are decomposed, as macOS stores them.
    "12 Nguye\u{302}\u{303}n Hue\u{323}\u{302}".clone_into(&mut address.street);
    "Thành phố Hồ Chí Minh".clone_into(&mut address.city);
    "VN".clone_into(&mut address.country);
    document.lines.iter_mut().for_each(|it| it.vat = OUTSIDE_SCOPE);
    document.adjustments.iter_mut().for_each(|it| it.vat = OUTSIDE_SCOPE);
    document.total().unwrap()
}

pub fn document(seed: u64) -> Document {
    let mut rng = Rng(seed);
    let rng = &mut rng;
    let kind = if rng.one_in(3) { Kind::CreditNote } else { Kind::Invoice };
    let currency = Currency::new(rng.one_of(&["EUR", "EUR", "USD", "JPY", "CHF", "RUB", "SEK"])).unwrap();
    let ways = ways(rng);
    let mut document = sample::invoice();
    let line_count = if rng.one_in(20) { 120 } else { 1 + rng.below(12) };
    document.lines = (1..=line_count).map(|id| line(rng, id, currency, &ways)).collect();
    document.adjustments = (0..rng.below(4)).map(|_| adjustment(rng, &ways)).collect();
    document.kind = kind;
    document.currency = currency;
    document.number = format!("{}-{seed}", rng.one_of(&["INV", "Счёт №", "A&B"]));
    document.notes = (0..rng.below(3)).map(|_| rng.one_of(&TEXTS).to_owned()).collect();
    document.paid = Amount(if rng.one_in(4) { rng.between(0, 9_999) } else { 0 });
    if kind == Kind::CreditNote {
        document.preceding =
            vec![Preceding { number: "NW-2026-0411".to_owned(), issued_on: date(2026, 12, 2) }];
    }
    if rng.one_in(2) {
        document.items =
            Some(Items { file: "items.csv".to_owned(), count: rng.below(1_000_000), sha256: [7; 32] });
    }
    if rng.one_in(3) {
        document.buyer.name = rng.one_of(&TEXTS).to_owned();
        document.buyer.tax_number = Some("33/444/55555".to_owned());
        document.buyer.contact.clone_from(&document.seller.contact);
        document.buyer.address.region = Some("Île-de-France".to_owned());
        document.payment.account = None;
        document.order = None;
    }
    if currency.code() != "EUR" && rng.one_in(2) {
        let rate = "1 EUR = 1.0832, reference rate of 31 December 2026".to_owned();
        document.tax_currency = Some(TaxCurrency {
            currency: Currency::new("EUR").unwrap(),
            tax: Amount(rng.between(0, 99_999)),
            rate,
        });
    }
    // Only the document can know by which law it is exempt.
    let exempt = |vat: &Vat| vat.category == VatCategory::Exempt;
    let reason = Some("Exempt by § 4 No. 8 UStG".to_owned());
    let nothing = Amount(0);
    document.totals.vat = ways
        .into_iter()
        .filter(exempt)
        .map(|vat| VatTotal { vat, taxable: nothing, tax: nothing, reason: reason.clone() })
        .collect();
    document.total().unwrap()
}

fn ways(rng: &mut Rng) -> Vec<Vat> {
    let zero = Decimal::whole(0);
    if rng.one_in(8) {
        return vec![OUTSIDE_SCOPE];
    }
    let mut ways = vec![Vat {
        category: VatCategory::Standard,
        rate: rng.one_of(&[Decimal::whole(19), Decimal::new(77, 1), Decimal::whole(25)]),
    }];
    for (category, rate) in [
        (VatCategory::Standard, Decimal::whole(7)),
        (VatCategory::Zero, zero),
        (VatCategory::Exempt, zero),
        (VatCategory::ReverseCharge, zero),
        (VatCategory::Export, zero),
    ] {
        if rng.one_in(4) {
            ways.push(Vat { category, rate });
        }
    }
    ways
}

fn line(rng: &mut Rng, id: u64, currency: Currency, ways: &[Vat]) -> Line {
    let vat = rng.one_of(ways);
    let (unit, per) = rng.one_of(&[
        (Unit::Second, 60),
        (Unit::Second, 3_600),
        (Unit::Minute, 1),
        (Unit::Hour, 1),
        (Unit::Call, 1),
        (Unit::Message, 1_000),
        (Unit::Piece, 1),
        (Unit::Day, 1),
        (Unit::Month, 1),
        (Unit::Day, 31),
        (Unit::Percent, 100),
        (Unit::LumpSum, 1),
    ]);
    let sign = if rng.one_in(10) { -1 } else { 1 };
    let quantity = (sign * rng.between(0, 5_000_000), rng.one_of(&[0, 1, 3]));
    let price = (rng.between(0, 500_000), rng.one_of(&[2, 4, 6, 10]));
    let mut line = sample::line(rng.one_of(&TEXTS), quantity, unit, price, 0);
    line.id = id.to_string();
    line.per = Decimal::whole(per);
    line.vat = vat;
    line.item_count = rng.below(3) * 411;
    line.period = rng.one_in(2).then(sample::december);
    line.contract_version = rng.one_in(2).then_some(3);
    line.description = rng.one_in(2).then(|| rng.one_of(&TEXTS).to_owned());
    if rng.one_in(5) {
        line.adjustments = vec![Adjustment { vat, ..adjustment(rng, ways) }];
    }
    line.net = line.expected_net(currency).unwrap();
    line
}

fn adjustment(rng: &mut Rng, ways: &[Vat]) -> Adjustment {
    let (effect, code) = rng.one_of(&[
        (Effect::Allowance, "95"),
        (Effect::Allowance, "64"),
        (Effect::Charge, "FC"),
        (Effect::Charge, "ZZZ"),
    ]);
    let of = rng.between(0, 1_000_000);
    let share = rng.one_in(2).then_some(Share { percent: Decimal::new(25, 1), of: Amount(of) });
    Adjustment {
        effect,
        // 2.5 %, half up.
        amount: Amount(if share.is_some() { (of * 25 + 500) / 1_000 } else { of }),
        share,
        reason: rng.one_of(&TEXTS).to_owned(),
        reason_code: rng.one_in(2).then(|| code.to_owned()),
        vat: rng.one_of(ways),
    }
}
