//! Charsets, flowed text, quotations and forwards, as the usual mail programs write them.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use trunkline_connectors::mail::{Mail, forwarded, render_html, split_quotation};

const TEXT: &str = "Где мой заказ?";

#[test]
fn a_charset_that_only_the_html_names_holds_for_the_whole_mail() {
    for (head, charset) in [
        (r#"<meta http-equiv="Content-Type" content="text/html; charset=windows-1251">"#, "windows-1251"),
        ("<META CHARSET = 'KOI8-R'/>", "koi8-r"),
        (r#"<?xml version="1.0" encoding="cp866"?>"#, "ibm866"),
        // A gateway has converted the text, and left the tag.
        ("<meta charset=windows-1251>", "utf-8"),
    ] {
        let raw = format!(
            "From: ann@example.com\nSubject: {TEXT}\nContent-Type: multipart/alternative; boundary=b\n\n\
             --b\n\n{TEXT}\n--b\nContent-Type: text/html\n\n{head}<p>{TEXT}</p>\n--b--\n"
        );
        let raw = encoding_rs::Encoding::for_label(charset.as_bytes()).unwrap().encode(&raw).0;
        let mail = Mail::parse(&raw, "");
        assert_eq!([mail.subject, mail.text, mail.html_text], [TEXT; 3], "{head}");
        assert!(render_html(&raw, "").unwrap().html.contains(TEXT));
    }
    let declared = b"Content-Type: text/html; charset=koi8-r\n\n<meta charset=windows-1251>\xe4\xc1";
    assert_eq!(Mail::parse(declared, "").text, "Да");
}

/// It is stored, and recognises an erased mail in a folder that is read again.
#[test]
fn the_digest_does_not_depend_on_a_charset_in_the_html() {
    let raw = b"Subject: \xc4\xe0\nContent-Type: text/html\n\n<meta charset=windows-1251>";
    let as_latin = "Subject: Äà\nContent-Type: text/html\n\n<meta charset=windows-1251>";
    assert_eq!(Mail::parse(raw, "").digest, Mail::parse(as_latin.as_bytes(), "").digest);
}

#[test]
fn encoded_words_may_be_cut_within_any_character() {
    let b = |bytes: &[u8]| format!("=?utf-8?B?{}?=", STANDARD.encode(bytes));
    let q = |bytes: &[u8]| {
        format!("=?UTF-8?q?{}?=", bytes.iter().map(|it| format!("={it:02X}")).collect::<Vec<_>>().concat())
    };
    for at in 1..TEXT.len() {
        let (first, second) = TEXT.as_bytes().split_at(at);
        for words in [format!("{}\r\n {}", b(first), b(second)), format!("{}{}", q(first), b(second))] {
            let raw = format!(
                "From: {words} <ann@example.com>\r\nSubject: Re: {words}\r\nContent-Type: image/png; name=\"{words}\"\r\n\r\nx"
            );
            let mail = Mail::parse(raw.as_bytes(), "");
            assert_eq!(
                [&mail.subject[4..], &mail.from.unwrap().name, &mail.files[0].name],
                [TEXT; 3],
                "{words}"
            );
        }
    }
}

#[test]
fn flowed_lines_are_joined() {
    for (parameters, body, text) in [
        ("format=flowed", "one \r\ntwo\r\nthree", "one two\nthree"),
        ("format=Flowed; DelSp=yes", "Donau \r\ndampf  \r\nschiff", "Donaudampf schiff"),
        ("format=flowed", " From me\r\n >no quotation\r\n-- \r\nAnn", "From me\n>no quotation\n-- \nAnn"),
        (
            "format=flowed",
            "new \r\n> old \r\n> too\r\n>> older \r\n>> still\r\n>",
            "new \n> old too\n>> older still\n>",
        ),
        ("format=fixed", "one \r\ntwo", "one \ntwo"),
    ] {
        let raw = format!("Content-Type: text/plain; {parameters}\r\n\r\n{body}");
        assert_eq!(Mail::parse(raw.as_bytes(), "").text, text);
    }
}

#[test]
fn the_quotation_of_a_reply_is_found_in_english_german_and_russian() {
    for quotation in [
        "On Mon, Jan 4, 2027 at 10:00 AM Shop <\nhelp@shop.example> wrote:\n\n> Old",
        "On 4 Jan 2027, at 10:00, Shop <help@shop.example> wrote:\n\n    Old",
        "> On 4 Jan 2027, at 10:00, Shop <help@shop.example> wrote:\n>\n> Old\n\nSent from my iPhone",
        "From: Shop\nSent: Monday\nTo: Ann\nCc: Bo\nSubject: Order\n\nOld",
        "________________________________\nVon: Shop\nGesendet: Montag\nAn: Ann\nBetreff: Bestellung\n\nAlt",
        "Von: Shop\n\nDatum: 04.01.2027\n\nAn: Ann\n\nBetreff: Bestellung\n\nAlt",
        "Gesendet: Montag, 04. Januar 2027\nVon: help@shop.example\nAn: Ann\nBetreff: Bestellung\nAlt",
        "Am 04.01.27 um 10:00 schrieb Shop:\n> Alt",
        "Am 4. Januar 2027 um 10:00 schrieb Shop <help@shop.example>:\nAlt",
        "-----Ursprüngliche Mitteilung-----\nAlt",
        "пн, 4 янв. 2027 г. в 10:00, Магазин <help@shop.example>:\n\n> Старое",
        "Понедельник, 4 января 2027, 10:00 +03:00 от Магазин\n<help@shop.example>:\n> Старое\n\nОтправлено из Mail для Android",
        "----------------\nКому: Анна;\nТема: Заказ;\n04.01.2027, 10:00, \"Магазин\" <help@shop.example>:\n> Старое\n\n-- \nАнна",
        "От: Магазин\nОтправлено: 4 января 2027 г.\nКому: Анна\nКопия: Борис\nТема: Заказ\n\nСтарое",
    ] {
        assert_eq!(split_quotation("Re: Order", &format!("New\n\n{quotation}")).0, "New", "{quotation}");
    }
}

#[test]
fn a_forward_names_its_original_and_is_not_folded() {
    let outlook = "Von: Bo [mailto:bo@example.com]\nGesendet: Montag\nAn: Ann\nBetreff: Lampe\n\nAlt";
    for (subject, original) in [
        ("WG: Lampe", outlook),
        ("[EXTERNAL] FW: Lampe", outlook),
        ("EXT: Order 12 - Fwd: Re: Lampe", outlook),
        ("Пересл: Лампа", "-----Исходное сообщение-----\nОт: bo@example.com\nТема: Лампа\n\nСтарое"),
        (
            "Лампа",
            "-------- Пересылаемое сообщение --------\nОт кого: Борис <bo@example.com>\nКому: ann@example.com",
        ),
        (
            "Лампа",
            "-------- Пересылаемое сообщение --------\n04.01.2027, 10:00, \"Борис\" <bo@example.com>:\n\nСтарое",
        ),
    ] {
        let text = format!("New\n\n{original}");
        assert_eq!(forwarded(subject, &text).unwrap().from, "bo@example.com", "{original}");
        assert_eq!(split_quotation(subject, &text).1, "");
    }
    assert_eq!(forwarded("AW: WG: Lampe", outlook), None);
}

#[test]
fn html_is_folded_where_its_quotation_begins() {
    let shown = |subject: &str, html: &str| {
        let raw = format!("Subject: {subject}\nContent-Type: text/html; charset=utf-8\n\n{html}");
        render_html(raw.as_bytes(), "")
            .unwrap()
            .html
            .replace("<details><summary>···</summary>", "[")
            .replace("</details>", "]")
    };
    let old = "<b>From:</b> help@shop.example<br>Sent: Monday<br>Subject: Order<p>Old</p>";
    for (html, expected) in [
        (format!("<p>New</p><div>{old}</div>"), format!("<p>New</p>[<div>{old}</div>]")),
        (
            format!("<div dir=\"ltr\"><p><b>New</b></p><img><hr>{old}</div>"),
            format!("<div dir=\"ltr\"><p><b>New</b></p><img></div>[<div dir=\"ltr\"><hr>{old}</div>]"),
        ),
    ] {
        assert_eq!(shown("RE: Order", &html), expected);
        assert_eq!(shown("FW: Order", &html), html);
    }
}
