//! An invented month of an invented operator and its client. Every sum in it can be checked by hand.

#![allow(clippy::unwrap_used, reason = "a sample that does not add up stops the test")]

use jiff::civil::{Date, date};
use trunkline_invoices::{
    Account, Address, Adjustment, Amount, Contact, Currency, Day, Decimal, Definition, Document, Effect,
    Endpoint, Kind, Line, Party, Payment, Period, Preceding, Share, Signatories, Totals, Unit, Vat,
    VatCategory,
};

pub const VAT: Vat = Vat { category: VatCategory::Standard, rate: Decimal::whole(19) };

pub fn december() -> Period {
    Period { first: date(2026, 12, 1), last: date(2026, 12, 31) }
}

pub fn seller() -> Party {
    Party {
        name: "Northwind Kundendienst GmbH".to_owned(),
        trading_name: Some("Northwind".to_owned()),
        address: address("Hafenstraße 12", "20457", "Hamburg", "DE"),
        vat_id: Some("DE123456788".to_owned()),
        tax_number: None,
        kpp: None,
        signatories: Signatories::default(),
        registration: Some("HRB 100200, Amtsgericht Hamburg".to_owned()),
        endpoint: Some(Endpoint {
            scheme: "EM".to_owned(),
            address: "invoices@northwind.example".to_owned(),
        }),
        contact: Some(Contact {
            name: "Accounts".to_owned(),
            phone: "+49 40 5550 100".to_owned(),
            email: "accounts@northwind.example".to_owned(),
        }),
    }
}

pub fn buyer() -> Party {
    Party {
        name: "Aurora Travel AG".to_owned(),
        trading_name: None,
        address: address("Lindenallee 4", "50667", "Köln", "DE"),
        vat_id: Some("DE987654321".to_owned()),
        tax_number: None,
        kpp: None,
        signatories: Signatories::default(),
        registration: None,
        endpoint: Some(Endpoint { scheme: "EM".to_owned(), address: "rechnungen@aurora.example".to_owned() }),
        contact: None,
    }
}

fn address(street: &str, postcode: &str, city: &str, country: &str) -> Address {
    Address {
        street: street.to_owned(),
        extra: None,
        postcode: postcode.to_owned(),
        city: city.to_owned(),
        region: None,
        country: country.to_owned(),
    }
}

/// A charge of `quantity × price`, each with its places after the point.
pub fn line(name: &str, quantity: (i64, u8), unit: Unit, price: (i64, u8), net: i64) -> Line {
    Line {
        id: String::new(),
        name: name.to_owned(),
        description: None,
        period: None,
        contract_version: None,
        quantity: Decimal::new(quantity.0, quantity.1),
        unit,
        price: Decimal::new(price.0, price.1),
        per: Decimal::whole(1),
        adjustments: Vec::new(),
        net: Amount(net),
        vat: VAT,
        item_count: 0,
    }
}

pub fn invoice() -> Document {
    let first_half = Period { last: date(2026, 12, 14), ..december() };
    let second_half = Period { first: date(2026, 12, 15), ..december() };
    let description = "Time that caller and agent heard each other, in steps of 6 seconds";
    let mut lines = vec![
        Line {
            period: Some(first_half),
            contract_version: Some(1),
            description: Some(description.to_owned()),
            item_count: 1_164,
            ..line("Talk time", (41_236, 1), Unit::Minute, (48, 2), 197_933)
        },
        Line {
            period: Some(second_half),
            contract_version: Some(2),
            description: Some(description.to_owned()),
            item_count: 1_097,
            ..line("Talk time", (38_900, 1), Unit::Minute, (50, 2), 194_500)
        },
        Line { item_count: 2_941, ..line("Automated menu", (6_120, 0), Unit::Minute, (4, 2), 24_480) },
        Line { item_count: 1_450, ..line("Text messages", (1_450, 0), Unit::Message, (6, 2), 8_700) },
        // Seconds, priced by the hour: 640 hours and a quarter.
        Line {
            per: Decimal::whole(3_600),
            item_count: 84,
            ..line("Evening team, signed in", (2_304_900, 0), Unit::Second, (1_420, 2), 909_155)
        },
        line("Training for the winter season", (64, 0), Unit::Hour, (9, 0), 57_600),
        line("Telephone charges, passed on at cost", (1, 0), Unit::LumpSum, (31_247, 2), 31_247),
        line("Difference to the monthly minimum of €15,000.00", (1, 0), Unit::LumpSum, (76_385, 2), 76_385),
    ];
    for (index, line) in lines.iter_mut().enumerate() {
        line.id = (index + 1).to_string();
    }
    let document = Document {
        kind: Kind::Invoice,
        number: "NW-2026-0412".to_owned(),
        issued_on: date(2027, 1, 2),
        period: december(),
        currency: Currency::new("EUR").unwrap(),
        seller: seller(),
        buyer: buyer(),
        buyer_reference: Some("Cost centre 4711".to_owned()),
        order: Some("PO-88012".to_owned()),
        contract_id: None,
        contract: Some("Aurora Travel, voice and messages".to_owned()),
        preceding: Vec::new(),
        lines,
        adjustments: vec![Adjustment {
            effect: Effect::Allowance,
            amount: Amount(56_945),
            share: Some(Share { percent: Decimal::whole(4), of: Amount(1_423_615) }),
            reason: "Service level of 77.4 % instead of 80 %".to_owned(),
            reason_code: Some("64".to_owned()),
            vat: VAT,
        }],
        paid: Amount(0),
        totals: Totals::default(),
        tax_currency: None,
        payment: Payment {
            due_on: Some(date(2027, 1, 16)),
            terms: "Within 14 days, without deduction.".to_owned(),
            account: Some(Account {
                holder: "Northwind Kundendienst GmbH".to_owned(),
                number: "DE89 3704 0044 0532 0130 00".to_owned(),
                bic: Some("COBADEFFXXX".to_owned()), bank: None, correspondent: None,
            }),
        },
        definitions: definitions(),
        notes: vec!["Corrections of December that come to light later are credited or charged with a date of their own.".to_owned()],
        items: None,
        days: (1..=31).map(day).collect(),
    };
    document.total().unwrap()
}

/// Gives back what the first line charged too much.
pub fn credit_note() -> Document {
    let invoice = invoice();
    let description = "37 calls of 9 December were charged although a menu had answered them";
    let line = Line {
        id: "1".to_owned(),
        period: Some(Period { first: date(2026, 12, 9), last: date(2026, 12, 9) }),
        contract_version: Some(1),
        description: Some(description.to_owned()),
        item_count: 37,
        ..line("Talk time", (1_112, 1), Unit::Minute, (48, 2), 5_338)
    };
    let document = Document {
        kind: Kind::CreditNote,
        number: "NW-2027-C003".to_owned(),
        issued_on: date(2027, 1, 20),
        preceding: vec![Preceding { number: invoice.number.clone(), issued_on: invoice.issued_on }],
        lines: vec![line],
        adjustments: Vec::new(),
        payment: Payment {
            due_on: None,
            terms: "Will be set off against the next invoice.".to_owned(),
            account: None,
        },
        notes: Vec::new(),
        days: Vec::new(),
        ..invoice
    };
    document.total().unwrap()
}

/// The month before it is invoiced.
pub fn preview() -> Document {
    let payment = Payment { due_on: None, terms: String::new(), account: None };
    Document { kind: Kind::Preview, number: String::new(), payment, ..invoice() }
}

fn definitions() -> Vec<Definition> {
    [
        ("Talk time", "From the moment at which an agent answers until one side hangs up, without the time on hold. Each call is raised to the next full 6 seconds."),
        ("Signed in", "From an agent's sign-in to the sign-out, less breaks."),
        ("Service level", "The share of callers who were answered within 20 seconds, of all who were answered or gave up. Below 80 %, each full point is credited with 2 % of the charges."),
    ]
    .map(|(term, meaning)| Definition { term: term.to_owned(), meaning: meaning.to_owned() })
    .into()
}

/// Weekdays are busier than weekends, Christmas is quiet.
fn day(number: i8) -> Day {
    let on: Date = date(2026, 12, number);
    let amount = match (on.weekday().to_monday_zero_offset(), number) {
        (_, 24..=26) => 11_800,
        (5 | 6, _) => 21_400,
        (weekday, _) => 52_300 + i64::from(weekday) * 1_700 + i64::from(number) * 310,
    };
    Day { on, amount: Amount(amount) }
}
