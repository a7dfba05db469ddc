use jiff::civil::date;

use super::*;
use crate::{Vat, VatCategory};

const ALL: [Language; 3] = [Language::English, Language::German, Language::Russian];

/// What each language writes, with plain spaces.
#[track_caller]
fn check(write: impl Fn(Language) -> String, expected: [&str; 3]) {
    assert_eq!(ALL.map(|language| write(language).replace(SPACE, " ")), expected);
}

#[test]
fn numbers_and_money_have_the_marks_of_their_language() {
    let money = |amount, code: &'static str| {
        move |it: Language| it.money(Amount(amount), Currency::new(code).unwrap())
    };
    check(money(3_804_061, "EUR"), ["€38,040.61", "38.040,61 €", "38 040,61 €"]);
    check(money(-5, "EUR"), ["-€0.05", "-0,05 €", "-0,05 €"]);
    check(money(1_234_567, "JPY"), ["¥1,234,567", "1.234.567 ¥", "1 234 567 ¥"]);
    check(money(1_234_567, "KWD"), ["KWD 1,234.567", "1.234,567 KWD", "1 234,567 KWD"]);
    check(money(100_000, "RUB"), ["RUB 1,000.00", "1.000,00 RUB", "1 000,00 ₽"]);
    check(
        |it| it.price(Decimal::new(5_625, 4), Currency::new("EUR").unwrap()),
        ["€0.5625", "0,5625 €", "0,5625 €"],
    );
    check(|it| it.percent(Decimal::new(77, 1)), ["7.7%", "7,7 %", "7,7 %"]);
}

#[test]
fn a_noun_agrees_with_its_number() {
    let calls =
        |digits, places| move |it: Language| it.count(Decimal::new(digits, places), it.noun(Unit::Call));
    check(calls(1, 0), ["1 call", "1 Anruf", "1 звонок"]);
    check(calls(2, 0), ["2 calls", "2 Anrufe", "2 звонка"]);
    check(calls(5, 0), ["5 calls", "5 Anrufe", "5 звонков"]);
    check(calls(11, 0), ["11 calls", "11 Anrufe", "11 звонков"]);
    check(calls(21, 0), ["21 calls", "21 Anrufe", "21 звонок"]);
    check(calls(112, 0), ["112 calls", "112 Anrufe", "112 звонков"]);
    check(calls(1_002, 0), ["1,002 calls", "1.002 Anrufe", "1 002 звонка"]);
    check(calls(15, 1), ["1.5 calls", "1,5 Anrufe", "1,5 звонка"]);
    check(calls(0, 0), ["0 calls", "0 Anrufe", "0 звонков"]);
}

#[test]
fn dates_and_periods_read_as_people_say_them() {
    let period = |first, last| Period { first, last };
    let december = period(date(2026, 12, 1), date(2026, 12, 31));
    check(|it| it.date(date(2027, 3, 2)), ["2 March 2027", "2. März 2027", "2 марта 2027 г."]);
    check(
        |it| it.title(Kind::Invoice, december),
        ["Invoice for December 2026", "Rechnung für Dezember 2026", "Счёт за декабрь 2026 года"],
    );
    let half = period(date(2026, 12, 1), date(2026, 12, 14));
    check(|it| it.period(half, false), ["1 to 14 December", "1. bis 14. Dezember", "1 – 14 декабря"]);
    let winter = period(date(2026, 12, 15), date(2027, 1, 14));
    check(
        |it| it.period(winter, false),
        [
            "15 December 2026 to 14 January 2027",
            "15. Dezember 2026 bis 14. Januar 2027",
            "15 декабря 2026 г. – 14 января 2027 г.",
        ],
    );
    let spring = period(date(2026, 3, 15), date(2026, 4, 14));
    check(
        |it| it.title(Kind::CreditNote, spring),
        [
            "Credit note, 15 March to 14 April 2026",
            "Rechnungskorrektur, 15. März bis 14. April 2026",
            "Кредит-нота, 15 марта – 14 апреля 2026 г.",
        ],
    );
    let day = period(date(2026, 12, 9), date(2026, 12, 9));
    check(|it| it.period(day, true), ["9 December 2026", "9. Dezember 2026", "9 декабря 2026 г."]);
}

#[test]
fn a_quantity_is_shown_as_its_price_counts_it() {
    let line = |quantity, unit, per| Line {
        id: "1".to_owned(),
        name: "Talk time".to_owned(),
        description: None,
        period: None,
        contract_version: None,
        quantity: Decimal::whole(quantity),
        unit,
        price: Decimal::new(1_420, 2),
        per: Decimal::whole(per),
        adjustments: Vec::new(),
        net: Amount(0),
        vat: Vat { category: VatCategory::Standard, rate: Decimal::whole(19) },
        item_count: 0,
    };
    let both = |line: Line| {
        move |it: Language| {
            format!("{} at {}", it.quantity(&line), it.unit_price(&line, Currency::new("EUR").unwrap()))
        }
    };
    check(
        both(line(379_361, Unit::Second, 3_600)),
        ["105:22:41 h at €14.20/h", "105:22:41 Std. at 14,20 €/Std.", "105:22:41 ч at 14,20 €/ч"],
    );
    check(
        both(line(192, Unit::Second, 60)),
        ["3.2 min at €14.20/min", "3,2 Min. at 14,20 €/Min.", "3,2 мин at 14,20 €/мин"],
    );
    check(
        both(line(-85, Unit::Second, 60)),
        ["-1:25 min at €14.20/min", "-1:25 Min. at 14,20 €/Min.", "-1:25 мин at 14,20 €/мин"],
    );
    check(both(line(3, Unit::Call, 1)), ["3 calls at €14.20", "3 Anrufe at 14,20 €", "3 звонка at 14,20 €"]);
    check(
        both(line(1_450, Unit::Message, 1_000)),
        [
            "1,450 messages at €14.20/1,000",
            "1.450 Nachrichten at 14,20 €/1.000",
            "1 450 сообщений at 14,20 €/1 000",
        ],
    );
    check(both(line(1, Unit::LumpSum, 1)), ["1 at €14.20", "1 at 14,20 €", "1 at 14,20 €"]);
    check(both(line(105, Unit::Percent, 100)), ["105% at €14.20", "105 % at 14,20 €", "105 % at 14,20 €"]);
    check(
        both(line(10, Unit::Day, 30)),
        ["10 days at €14.20/30 days", "10 Tage at 14,20 €/30 Tage", "10 дней at 14,20 €/30 дней"],
    );
    check(both(line(12, Unit::Piece, 1)), ["12 at €14.20", "12 at 14,20 €", "12 at 14,20 €"]);
}
