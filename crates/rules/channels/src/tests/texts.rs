//! Addresses, the limits of a reply, and due times.

use trunkline_model::facts::{Calendar, CannedReply, InboxKind, OpeningSpan, WhatsAppTemplate};

use super::*;
use crate::{address, due_at, reply};

#[test]
fn only_an_email_address_or_a_number_is_the_same_customer_in_every_channel() {
    for (kind, sent, known) in [
        (InboxKind::Email, " Tom@Example.COM", "tom@example.com"),
        (InboxKind::Api, "tom@example.com", "tom@example.com"),
        (InboxKind::Sms, "+49 30 1234567", "+49301234567"),
        (InboxKind::Telegram, "42", "telegram:42"),
        (InboxKind::Api, "42", "api:42"),
    ] {
        assert_eq!(address::of_sender(kind, sent), known);
        assert!(address::candidates(sent).contains(&known.to_owned()), "{sent}");
    }
    assert_eq!(address::candidates("telegram:42"), ["telegram:42"]);
    assert_eq!(address::shown(&address::of_visitor("secret")), "");
    assert_eq!(address::shown(&address::of_user("tom@example.com")), "tom@example.com");
}

#[test]
fn a_message_is_refused_beyond_the_limits_of_its_inbox() {
    let world = World::new();
    let too_large = Err(Rejection::FilesTooLarge { count_max: 10, bytes_max: 10_000_000 });
    for (inbox_id, text, files, expected) in [
        ("inb_site", "я".repeat(4_000), vec![], Ok(())),
        (
            "inb_site",
            "я".repeat(4_001),
            vec![],
            Err(Rejection::TextTooLong { length: 4_001, length_max: 4_000 }),
        ),
        ("inb_site", " \n".to_owned(), vec![], Err(Rejection::Empty)),
        ("inb_site", String::new(), vec![10_000_000], Ok(())),
        ("inb_site", String::new(), vec![10_000_000, 1], too_large.clone()),
        ("inb_site", String::new(), vec![1; 11], too_large),
        ("inb_api", "a".to_owned(), vec![1], Err(Rejection::NoFiles)),
    ] {
        assert_eq!(reply::check_content(&world.inbox(inbox_id), &text, &files), expected);
    }
}

#[test]
fn a_canned_reply_cannot_be_sent_with_a_variable_left() {
    let canned = CannedReply {
        reply_id: id("rpl_refund"),
        company_id: id("cmp_aurora"),
        title: String::new(),
        shortcut: String::new(),
        language: String::new(),
        queues: Vec::new(),
        text: "{name}, we refund {amount} {".to_owned(),
    };
    let text =
        reply::fill(&canned.text, &[("name", "Tom {case_number}"), ("amount", ""), ("case_number", "7")]);
    assert_eq!(text, "Tom {case_number}, we refund {amount} {");
    assert_eq!(reply::check_filled(&canned, &text), Err(Rejection::UnfilledVariable("amount".to_owned())));
    assert_eq!(reply::check_filled(&canned, "Tom, we refund {5 €}"), Ok(()));
}

#[test]
fn a_template_takes_exactly_its_parameters() {
    let text = "{{1}}, order {{2}} has left.".to_owned();
    let templates = vec![WhatsAppTemplate { name: "left".to_owned(), language: "en".to_owned(), text }];
    let transport = InboxTransport::WhatsApp(WhatsAppInbox { templates, ..WhatsAppInbox::default() });
    let inbox = Inbox { transport, ..World::new().inbox("inb_whatsapp") };
    let filled = |name, values: &[&str]| {
        reply::template_text(
            &inbox,
            name,
            "en",
            &values.iter().map(|it| (*it).to_owned()).collect::<Vec<_>>(),
        )
    };
    assert_eq!(filled("left", &["{{2}}", "7"]), Ok("{{2}}, order 7 has left.".to_owned()));
    assert_eq!(filled("left", &["Tom"]), Err(Rejection::UnknownTemplate));
    assert_eq!(filled("other", &[]), Err(Rejection::UnknownTemplate));
}

#[test]
fn a_case_is_due_after_working_time() {
    let open =
        (1..=5).map(|weekday| OpeningSpan { weekday, from_minute: 9 * 60, to_minute: 17 * 60 }).collect();
    let weekdays = Calendar {
        calendar_id: id("cal_office"),
        name: String::new(),
        time_zone: "UTC".to_owned(),
        open,
        closed_dates: Vec::new(),
        open_dates: Vec::new(),
        special_days: Vec::new(),
    };
    // 2 January 1970 was a Friday.
    let friday_at_16 = Timestamp(DAY + 16 * HOUR);
    assert_eq!(due_at(Some(&weekdays), friday_at_16, Millis(HOUR)), Some(Timestamp(DAY + 17 * HOUR)));
    assert_eq!(due_at(Some(&weekdays), friday_at_16, Millis(2 * HOUR)), Some(Timestamp(4 * DAY + 10 * HOUR)));
    assert_eq!(due_at(None, friday_at_16, Millis(2 * HOUR)), Some(Timestamp(DAY + 18 * HOUR)));
    assert_eq!(due_at(None, friday_at_16, Millis(121 * DAY)), None);
}

#[test]
fn the_number_of_an_sms_has_the_forms_of_its_own_country() {
    use trunkline_model::facts::InboxKind::{Sms, WhatsApp};
    for (number, written) in [
        ("+491713920001", ["01713920001", "1713920001", "00491713920001"]),
        ("+79161234567", ["89161234567", "9161234567", "79161234567"]),
        ("+12025550123", ["2025550123", "12025550123", "0012025550123"]),
    ] {
        let forms = crate::address::forms(Sms, number);
        assert_eq!(forms[0], number);
        assert!(written.iter().all(|it| forms.contains(&format!("sms:{it}"))), "{forms:?}");
        assert_eq!(crate::address::forms(WhatsApp, number), [number]);
    }
    assert_eq!(crate::address::forms(Sms, "sms:01713920001"), ["sms:01713920001"]);
}
