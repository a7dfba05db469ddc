//! Addresses, the limits of a reply, and due times.

use trunkline_model::facts::{Calendar, CannedReply, InboxKind, OpeningSpan, SmsInbox, WhatsAppTemplate};

use super::*;
use crate::template::TemplateLayout;
use crate::{address, due_at, reply, sms_routing, template};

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
    let templates = vec![WhatsAppTemplate {
        name: "left".to_owned(),
        language: "en".to_owned(),
        text,
        ..WhatsAppTemplate::default()
    }];
    let filled = |name, values: &[&str]| {
        template::filled(
            &templates,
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
fn the_list_of_meta_replaces_or_withdraws_a_configured_template() {
    use template::TemplateStanding::{NotApproved, Sendable, Unsupported};
    let named = |language: &str, text: &str| WhatsAppTemplate {
        name: "again".to_owned(),
        language: language.to_owned(),
        text: text.to_owned(),
        ..WhatsAppTemplate::default()
    };
    for (language, standing, expected) in [
        ("en", Sendable, &["fetched"][..]),
        ("en", NotApproved, &[]),
        ("en", Unsupported, &["typed"]),
        ("de", Sendable, &["typed", "fetched"]),
        ("de", NotApproved, &["typed"]),
        ("de", Unsupported, &["typed"]),
    ] {
        let offered = template::offered(&[named("en", "typed")], [(named(language, "fetched"), standing)]);
        assert_eq!(
            offered.iter().map(|it| &it.text).collect::<Vec<_>>(),
            expected,
            "{language} {standing:?}"
        );
    }
}

#[test]
fn a_template_is_fillable_if_each_placeholder_is_a_parameter() {
    for (text, expected) in [
        ("Hello", true),
        ("{{2}}, {{1}} and {{2}}", true),
        ("{{first_name}}, {{day}}", true),
        ("{{1}} and {{3}}", false),
        ("{{1}} and {{day}}", false),
        ("{{ 1 }}", false),
    ] {
        let template = WhatsAppTemplate { text: text.to_owned(), ..WhatsAppTemplate::default() };
        assert_eq!(template::is_fillable(&template), expected, "{text}");
    }
}

#[test]
fn the_parameters_of_header_body_and_buttons_are_one_list() {
    let layout = TemplateLayout::of(&WhatsAppTemplate {
        header: "Order {{order}}".to_owned(),
        text: "{{first_name}}, it comes on {{day}}. Bye, {{first_name}} {{ }}".to_owned(),
        buttons: vec!["Stop".to_owned(), "https://shop.example/{{1}}".to_owned()],
        ..WhatsAppTemplate::default()
    });
    assert_eq!(
        layout.text,
        "Order {{1}}\n\n{{2}}, it comes on {{3}}. Bye, {{2}} {{ }}\n\nhttps://shop.example/{{4}}"
    );
    let parameters: Vec<_> =
        layout.parameters.iter().map(|it| format!("{:?} {}", it.component, it.name)).collect();
    assert_eq!(parameters, ["Header order", "Body first_name", "Body day", "Button(1) "]);
}

#[test]
fn an_sms_goes_to_the_inbox_of_its_destination_and_never_to_another_company() {
    let inbox = |name: &str, company: &str, sender: &str, numbers: &[&str]| {
        let transport = InboxTransport::Sms(SmsInbox {
            url: "smpp://smsc.example".to_owned(),
            sender: sender.to_owned(),
            numbers: numbers.iter().map(|it| (*it).to_owned()).collect(),
            ..SmsInbox::default()
        });
        Inbox::new(id(&format!("inb_{name}")), id(&format!("cmp_{company}")), id("que_chat"), transport)
    };
    let (a, b) = (inbox("a", "a", "+4930111111", &[]), inbox("b", "b", "+4930222222", &[]));
    let (named, local) = (inbox("named", "c", "Aurora", &["7070"]), inbox("local", "d", "030333333", &[]));
    let (twin, second) = (inbox("twin", "e", "4930111111", &[]), inbox("second", "a", "+4930444444", &[]));
    let all = [&a, &b, &named, &local];
    for (inboxes, former, destination, expected) in [
        (&all[..], &[][..], "+4930222222", "inb_b"),
        (&all, &[], "4930222222", "inb_b"),
        (&all, &[], "004930222222", "inb_b"),
        (&all, &[], "030222222", "inb_b"),
        (&all, &[], "+7070", "inb_named"),
        (&all, &[], "+4930333333", "inb_local"),
        (&all, &[], "+4930999999", ""),
        (&all, &[], "", ""),
        (&[&a, &twin], &[], "4930111111", ""),
        (&[&a, &second], &[], "4930444444", "inb_second"),
        (&[&a, &second], &[], "4930999999", "inb_a"),
        (&[&a], &[&b], "4930999999", ""),
        (&[&a], &[&b], "030222222", ""),
        (&[&named], &[], "7071", ""),
    ] {
        let history = inboxes.iter().chain(former).copied();
        let found =
            sms_routing::inbox_for(inboxes, destination).or_else(|| sms_routing::catch_all(inboxes, history));
        assert_eq!(found.map_or("", |it| it.inbox_id.as_str()), expected, "{destination}");
    }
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

#[test]
fn an_sms_centres_address_is_a_number_with_any_international_prefix() {
    let read = |it| address::sms_number(it).map(|it| it.reveal().to_owned());
    for sent in ["+499001234567", "00499001234567", "499001234567"] {
        assert_eq!(read(sent).as_deref(), Some("+499001234567"), "{sent}");
    }
    assert_eq!(["Aurora", "88200", "4693912345"].map(read), [None, None, None]);
}
