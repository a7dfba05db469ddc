//! Documents from a seed: everything that a document can say, in every mixture.

use jiff::civil::date;
use trunkline_invoices::{
    Adjustment, Amount, Currency, Decimal, Document, Effect, Items, Kind, Line, Preceding, Share,
    TaxCurrency, Unit, Vat, VatCategory, VatTotal,
};

use crate::sample;

/// `SplitMix64`: small, and the same on every machine.
pub struct Rng(pub u64);

impl Rng {
    pub fn below(&mut self, bound: u64) -> u64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mixed = (self.0 ^ (self.0 >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        (mixed ^ (mixed >> 31)) % bound
    }

    fn one_in(&mut self, times: u64) -> bool {
        self.below(times) == 0
    }

    fn between(&mut self, low: i64, high: i64) -> i64 {
        low + i64::try_from(self.below(u64::try_from(high - low + 1).unwrap())).unwrap()
    }

    pub fn pick<T: Copy>(&mut self, from: &[T]) -> T {
        from[usize::try_from(self.below(from.len() as u64)).unwrap()]
    }
}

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
    // The accents of the street stand apart from their letters, as macOS stores them.
    "12 Nguye\u{302}\u{303}n Hue\u{323}\u{302}".clone_into(&mut address.street);
    "Thành phố Hồ Chí Minh".clone_into(&mut address.city);
    "VN".clone_into(&mut address.country);
    document.lines.iter_mut().for_each(|it| it.vat = OUTSIDE_SCOPE);
    document.adjustments.iter_mut().for_each(|it| it.vat = OUTSIDE_SCOPE);
    document.total().unwrap()
}

pub fn document(seed: u64) -> Document {
    let mut chance = Rng(seed);
    let chance = &mut chance;
    let kind = if chance.one_in(3) { Kind::CreditNote } else { Kind::Invoice };
    let currency = Currency::new(chance.pick(&["EUR", "EUR", "USD", "JPY", "CHF", "RUB", "SEK"])).unwrap();
    let ways = ways(chance);
    let mut document = sample::invoice();
    let line_count = if chance.one_in(20) { 120 } else { 1 + chance.below(12) };
    document.lines = (1..=line_count).map(|id| line(chance, id, currency, &ways)).collect();
    document.adjustments = (0..chance.below(4)).map(|_| adjustment(chance, &ways)).collect();
    document.kind = kind;
    document.currency = currency;
    document.number = format!("{}-{seed}", chance.pick(&["INV", "Счёт №", "A&B"]));
    document.notes = (0..chance.below(3)).map(|_| chance.pick(&TEXTS).to_owned()).collect();
    document.paid = Amount(if chance.one_in(4) { chance.between(0, 9_999) } else { 0 });
    if kind == Kind::CreditNote {
        document.preceding =
            vec![Preceding { number: "NW-2026-0411".to_owned(), issued_on: date(2026, 12, 2) }];
    }
    if chance.one_in(2) {
        document.items =
            Some(Items { file: "items.csv".to_owned(), count: chance.below(1_000_000), sha256: [7; 32] });
    }
    if chance.one_in(3) {
        document.buyer.name = chance.pick(&TEXTS).to_owned();
        document.buyer.contact.clone_from(&document.seller.contact);
        document.buyer.address.region = Some("Île-de-France".to_owned());
        document.payment.account = None;
        document.order = None;
    }
    if currency.code() != "EUR" && chance.one_in(2) {
        let rate = "1 EUR = 1.0832, reference rate of 31 December 2026".to_owned();
        document.tax_currency = Some(TaxCurrency {
            currency: Currency::new("EUR").unwrap(),
            tax: Amount(chance.between(0, 99_999)),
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

fn ways(chance: &mut Rng) -> Vec<Vat> {
    let zero = Decimal::whole(0);
    if chance.one_in(8) {
        return vec![OUTSIDE_SCOPE];
    }
    let mut ways = vec![Vat {
        category: VatCategory::Standard,
        rate: chance.pick(&[Decimal::whole(19), Decimal::new(77, 1), Decimal::whole(25)]),
    }];
    for (category, rate) in [
        (VatCategory::Standard, Decimal::whole(7)),
        (VatCategory::Zero, zero),
        (VatCategory::Exempt, zero),
        (VatCategory::ReverseCharge, zero),
        (VatCategory::Export, zero),
    ] {
        if chance.one_in(4) {
            ways.push(Vat { category, rate });
        }
    }
    ways
}

fn line(chance: &mut Rng, id: u64, currency: Currency, ways: &[Vat]) -> Line {
    let vat = chance.pick(ways);
    let (unit, per) = chance.pick(&[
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
    let sign = if chance.one_in(10) { -1 } else { 1 };
    let quantity = (sign * chance.between(0, 5_000_000), chance.pick(&[0, 1, 3]));
    let price = (chance.between(0, 500_000), chance.pick(&[2, 4, 6, 10]));
    let mut line = sample::line(chance.pick(&TEXTS), quantity, unit, price, 0);
    line.id = id.to_string();
    line.per = Decimal::whole(per);
    line.vat = vat;
    line.item_count = chance.below(3) * 411;
    line.period = chance.one_in(2).then(sample::december);
    line.contract_version = chance.one_in(2).then_some(3);
    line.description = chance.one_in(2).then(|| chance.pick(&TEXTS).to_owned());
    if chance.one_in(5) {
        line.adjustments = vec![Adjustment { vat, ..adjustment(chance, ways) }];
    }
    line.net = line.expected_net(currency).unwrap();
    line
}

fn adjustment(chance: &mut Rng, ways: &[Vat]) -> Adjustment {
    let (effect, code) = chance.pick(&[
        (Effect::Allowance, "95"),
        (Effect::Allowance, "64"),
        (Effect::Charge, "FC"),
        (Effect::Charge, "ZZZ"),
    ]);
    let of = chance.between(0, 1_000_000);
    let share = chance.one_in(2).then_some(Share { percent: Decimal::new(25, 1), of: Amount(of) });
    Adjustment {
        effect,
        // 2.5 %, half up.
        amount: Amount(if share.is_some() { (of * 25 + 500) / 1_000 } else { of }),
        share,
        reason: chance.pick(&TEXTS).to_owned(),
        reason_code: chance.one_in(2).then(|| code.to_owned()),
        vat: chance.pick(ways),
    }
}
