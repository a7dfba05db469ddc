//! The PDF, read back by a third-party program.

use trunkline_invoices::pdf::{PdfError, Settings, write};
use trunkline_invoices::ubl::{self, Profile};
use trunkline_invoices::{Currency, Document, Language, cii};

use crate::{generated, outside, sample};

fn printed(document: &Document, language: Language) -> Vec<u8> {
    write(document.check().unwrap(), Settings { language, fonts: &[] }).unwrap()
}

#[test]
fn the_same_document_gives_the_same_bytes() {
    for document in [sample::invoice(), sample::credit_note()] {
        assert!(
            printed(&document, Language::Russian) == printed(&document, Language::Russian),
            "two PDFs of one document differ"
        );
    }
}

#[test]
#[ignore = "needs the invoice validators"]
fn its_text_can_be_searched_and_its_xml_taken_out() {
    let folder = outside::folder("pdf");
    let document = sample::invoice();
    for (name, language) in [("en", Language::English), ("de", Language::German), ("ru", Language::Russian)] {
        std::fs::write(folder.join(format!("{name}.pdf")), printed(&document, language)).unwrap();
    }
    let xml = cii::write(document.check().unwrap()).unwrap();
    assert_eq!(
        outside::factur_x(&folder.join("de.pdf")).join("\n"),
        format!("factur-x.xml\n{}", xml.trim_end())
    );
    for (name, title, words) in [
        (
            "en",
            "Invoice for December 2026 NW-2026-0412",
            ["€17,172.35", "to pay by 16 January 2027", "4,123.6 min", "Aurora Travel AG"],
        ),
        (
            "de",
            "Rechnung für Dezember 2026 NW-2026-0412",
            ["17.172,35 €", "zahlbar bis 16. Januar 2027", "4.123,6 Min.", "Hafenstraße 12"],
        ),
        (
            "ru",
            "Счёт за декабрь 2026 года NW-2026-0412",
            ["17 172,35 €", "оплатить не позднее 16 января 2027 г.", "1 450 сообщений", "Без НДС"],
        ),
    ] {
        let read = outside::read_pdf(&folder.join(format!("{name}.pdf")));
        assert_eq!((read.title.as_str(), read.language.as_str()), (title, name));
        assert_eq!(read.attachment, xml);
        for word in words {
            assert!(read.text.contains(word), "`{word}` is not in {}", read.text);
        }
    }
}

#[test]
fn what_is_not_issued_has_no_number_and_no_xml() {
    let preview = sample::preview();
    let refused = ubl::write(preview.check().unwrap(), Profile::En16931).unwrap_err().to_string();
    assert_eq!(refused, "the document: programs would book it: it is not issued (TL-09)");
    let numbered = Document { number: "NW-1".to_owned(), ..preview.clone() }.check().unwrap_err().to_string();
    assert_eq!(numbered, "the document: it has a number and is not issued (TL-10)");
    assert!(cii::write(preview.check().unwrap()).is_err());
}

#[test]
#[ignore = "needs the invoice validators"]
fn greek_and_vietnamese_addresses_are_printed() {
    let path = outside::folder("abroad").join("invoice.pdf");
    std::fs::write(&path, printed(&generated::abroad(), Language::English)).unwrap();
    let text = outside::read_pdf(&path).text;
    for words in ["Ταξίδια Αιγαίου Α.Ε.", "12 Nguyễn Huệ", "Thành phố Hồ Chí Minh", "Not subject to VAT"]
    {
        assert!(text.contains(words), "`{words}` is not in {text}");
    }
}

#[test]
#[ignore = "needs the invoice validators"]
fn the_pdf_of_what_is_not_issued_says_so() {
    let preview = sample::preview();
    let folder = outside::folder("preview");
    for (language, title, words) in [
        (Language::English, "Preview for December 2026 not issued", "This is not an invoice"),
        (Language::German, "Vorschau für Dezember 2026 nicht ausgestellt", "Dies ist keine Rechnung"),
        (Language::Russian, "Предварительный расчёт за декабрь 2026 года не выставлен", "Это не счёт"),
    ] {
        let path = folder.join("preview.pdf");
        std::fs::write(&path, printed(&preview, language)).unwrap();
        let read = outside::read_pdf(&path);
        assert_eq!((read.title.as_str(), read.attachment.as_str()), (title, ""));
        assert!(read.text.contains(words) && !read.text.contains("DE89"), "{}", read.text);
    }
}

#[test]
fn a_letter_that_no_font_has_is_named() {
    let mut document = sample::invoice();
    document.buyer.name = "日本語 Travel".to_owned();
    let lacking = write(document.check().unwrap(), Settings::default());
    assert_eq!(lacking, Err(PdfError::Letter { letter: '日', text: "日本語 Travel".to_owned() }));
    assert_eq!(
        write(document.check().unwrap(), Settings { fonts: &[b"no font"], ..Settings::default() }),
        Err(PdfError::Font)
    );
}

#[test]
fn amounts_that_xml_cannot_hold_are_printed_all_the_same() {
    let mut document = sample::invoice();
    document.currency = Currency::new("KWD").unwrap();
    document.adjustments.clear();
    for line in &mut document.lines {
        line.net = line.expected_net(document.currency).unwrap();
    }
    let document = document.total().unwrap();
    assert!(ubl::write(document.check().unwrap(), Profile::En16931).is_err());
    assert!(printed(&document, Language::English).starts_with(b"%PDF-1.7"));
}
