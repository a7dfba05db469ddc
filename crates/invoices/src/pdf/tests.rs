//! Checks the layout before rendering: no text may overflow, whatever the input.

use super::composer::{Composer, LEFT, RIGHT};
use super::face::FontSet;
use super::figures::transfer;
use super::sheet::{HEIGHT, Mark, Shape};
use crate::{Decimal, Document, Language, Line, Unit, VatCategory, sample};

const LONG: &str = "Verwaltungsgesellschaft für Donaudampfschifffahrtselektrizitätenhauptbetriebswerkbauunterbeamte und andere mbH & Co. KG";

/// Where a text is: left, right, top and bottom of its lower-case letters.
type Place = (f32, f32, f32, f32, String);

fn places(page: &[Mark], faces: &FontSet<'_>) -> Vec<Place> {
    let texts = page.iter().filter_map(|mark| match &mark.shape {
        Shape::Text { x, y, text, style } if !text.trim().is_empty() => {
            Some((*x, x + faces.width(text.trim_end(), *style), y - style.size * 0.5, *y, text.clone()))
        }
        _ => None,
    });
    texts.collect()
}

#[track_caller]
fn check(document: &Document, pages: std::ops::RangeInclusive<usize>) {
    let faces = FontSet::new(&[]).unwrap();
    for language in [Language::English, Language::German, Language::Russian] {
        let sheet = Composer::new(document, language, &faces).compose().unwrap();
        assert!(pages.contains(&sheet.pages.len()), "{language:?}: {} pages", sheet.pages.len());
        let act = Composer::new(document, Language::Russian, &faces);
        let act = if language == Language::Russian { act.act().unwrap().pages } else { Vec::new() };
        for (number, page) in sheet.pages.iter().chain(&act).enumerate() {
            let places = places(page, &faces);
            for (index, here) in places.iter().enumerate() {
                let (left, right, top, bottom, text) = here;
                let inside =
                    *left >= LEFT - 0.5 && *right <= RIGHT + 0.5 && *top >= 30.0 && *bottom <= HEIGHT - 15.0;
                assert!(inside, "{language:?}, page {}: `{text}` is at {here:?}", number + 1);
                for (l, r, t, b, other) in &places[..index] {
                    let over = left < r && l < right && top < b && t < bottom;
                    assert!(!over, "{language:?}, page {}: `{text}` is over `{other}`", number + 1);
                }
            }
        }
    }
}

#[test]
fn an_ordinary_month_fits_two_pages() {
    check(&sample::invoice(), 2..=2);
    check(&sample::credit_note(), 1..=2);
    check(&sample::preview(), 2..=2);
    check(&Document { days: Vec::new(), ..sample::preview() }, 2..=2);
}

#[test]
fn long_names_are_wrapped() {
    let mut document = sample::invoice();
    for text in [
        &mut document.buyer.name,
        &mut document.seller.name,
        &mut document.buyer.address.street,
        &mut document.lines[0].name,
    ] {
        LONG.clone_into(text);
    }
    document.seller.trading_name = None;
    document.contract = Some(LONG.to_owned());
    document.number = "NW-2026-".repeat(12);
    document.adjustments[0].reason = LONG.repeat(3);
    document.definitions[0].term = LONG.to_owned();
    document.payment.terms = LONG.repeat(4);
    check(&document, 2..=4);
    "RU".clone_into(&mut document.seller.address.country);
    check(&document, 2..=4);
}

#[test]
fn a_hundred_lines_and_a_page_of_words_go_on_behind_each_other() {
    let mut document = sample::invoice();
    let line = document.lines[0].clone();
    document.lines = (0..100).map(|_| line.clone()).collect();
    document.lines[7].description = Some(LONG.repeat(60));
    document.definitions[1].meaning = LONG.repeat(60);
    let document = document.total().unwrap();
    check(&document, 12..=25);
    let faces = FontSet::new(&[]).unwrap();
    let sheet = Composer::new(&document, Language::English, &faces).compose().unwrap();
    let all: Vec<Vec<Place>> = sheet.pages.iter().map(|page| places(page, &faces)).collect();
    // What one page carries over, the next brings forward.
    let beside = |page: &[Place], words: &str| {
        let (.., y, _) = page.iter().find(|it| it.4 == words)?;
        page.iter().find(|it| it.3 == *y && it.4.starts_with('€')).map(|it| it.4.clone())
    };
    let mut carried = 0;
    for pair in all.windows(2) {
        let over = beside(&pair[0], "Carried over");
        assert_eq!(over, beside(&pair[1], "Brought forward"));
        carried += usize::from(over.is_some());
    }
    assert!(carried > 8, "{carried} pages carry a sum over");
}

#[test]
fn a_transfer_in_euro_can_be_scanned() {
    let invoice = sample::invoice();
    let expected = "BCD\n002\n1\nSCT\nCOBADEFFXXX\nNorthwind Kundendienst GmbH\nDE89370400440532013000\nEUR17172.35\n\n\nNW-2026-0412";
    assert_eq!(transfer(&invoice).as_deref(), Some(expected));
    assert_eq!(transfer(&sample::credit_note()), None);
    let yen = crate::Currency::new("JPY").unwrap();
    assert_eq!(transfer(&Document { currency: yen, ..invoice }), None);
}

fn text_of(document: &Document, language: Language) -> String {
    let faces = FontSet::new(&[]).unwrap();
    let sheet = Composer::new(document, language, &faces).compose().unwrap();
    let texts: Vec<_> = sheet.pages.iter().flat_map(|it| places(it, &faces)).map(|it| it.4).collect();
    texts.join(" ").split_whitespace().collect::<Vec<_>>().join(" ")
}

#[test]
fn a_sole_proprietor_without_vat_signs_alone_and_numbers_have_labels() {
    let mut document =
        Document { contract: None, contract_id: Some("ctr_a/1".to_owned()), ..sample::invoice() };
    "RU".clone_into(&mut document.seller.address.country);
    document.seller.tax_number = Some("500100732259".to_owned());
    document.seller.registration = Some("304500116000157".to_owned());
    document.buyer.registration = Some("HRB 7".to_owned());
    document.totals.vat[0].vat.category = VatCategory::Exempt;
    document.totals.vat[0].reason = Some("УСН".to_owned());
    for (language, expected) in [
        (Language::Russian, "ИНН 500100732259, ОГРНИП 304500116000157"),
        (Language::Russian, "Без НДС (УСН): —"),
        (Language::Russian, "Индивидуальный предприниматель (подпись"),
        (Language::English, "Your registration HRB 7"),
        (Language::English, "VAT ID DE123456788"),
        (Language::German, "Ihr Registereintrag HRB 7"),
    ] {
        let text = text_of(&document, language);
        assert!(text.contains(expected) && !text.contains("ctr_"), "{expected}: {text}");
    }
}

#[test]
fn a_russian_quantity_times_its_price_is_the_amount() {
    for (seconds, per, price, kopecks, expected) in [
        (90, 60, 1_200, 1_800, "1,5 мин 12,00"),
        (3_601, 3_600, 90_000, 90_025, "1,00028 ч 900,00"),
        // 0.5 kopecks, which no rounded number of minutes reaches.
        (5, 60, 6, 1, "5 с 0,06 за\u{a0}60\u{a0}с"),
    ] {
        let line = sample::line("", (seconds, 0), Unit::Second, (price, 2), kopecks);
        assert_eq!(
            super::russian::measure(&Line { per: Decimal::whole(per), ..line }, 2).join(" "),
            expected
        );
    }
}
