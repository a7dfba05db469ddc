//! Reading, showing and composing mail.

use std::time::{Duration, SystemTime};

use expect_test::expect;
use trunkline_connectors::mail::{
    Body, Draft, Mail, MailKind, Unreadable, render_html, reply_subject, split_quotation, with_case_number,
};

const HEAD: &str = "From: Ann <ann@example.com>\r\nSubject: Help\r\n";

fn parse(raw: &str) -> Mail {
    Mail::parse(raw.as_bytes(), "")
}

fn html_mail(html: &str) -> String {
    format!("{HEAD}Content-Type: text/html\r\n\r\n{html}")
}

#[test]
fn mail_beyond_the_limits_keeps_its_sender_and_becomes_one_raw_file() {
    let nested: String = (0..5_000)
        .map(|it| format!("Content-Type: multipart/mixed; boundary=b{it}x\r\n\r\n--b{it}x\r\n"))
        .collect();
    let cases = [
        (format!("{HEAD}\r\n{}", "x".repeat(36 << 20)), Unreadable::TooLarge),
        (format!("{HEAD}{nested}\r\nhello"), Unreadable::TooComplex),
        (
            format!(
                "{HEAD}Content-Type: multipart/mixed; boundary=b\r\n\r\n{}",
                "--b\r\n\r\nx\r\n".repeat(9_000)
            ),
            Unreadable::TooComplex,
        ),
        (
            format!("{HEAD}{}\r\nhello", "X-Padding: aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa\r\n".repeat(9_000)),
            Unreadable::TooComplex,
        ),
    ];
    for (raw, reason) in cases {
        let mail = parse(&raw);
        assert_eq!(
            (mail.unreadable, mail.kind, mail.subject.as_str()),
            (Some(reason), MailKind::Person, "Help")
        );
        assert_eq!(mail.from.unwrap().address, "ann@example.com");
        assert!(mail.files.len() == 1 && mail.files[0].content == raw.as_bytes());
    }
    let noise = Mail::parse(b"\xff\xfe\x00 no headers at all", "");
    assert_eq!((noise.unreadable, noise.from, noise.files.len()), (Some(Unreadable::Malformed), None, 1));
}

#[test]
fn an_attached_message_is_one_file_however_deep_it_is() {
    let mail = parse(&format!("{HEAD}{}hello", "Content-Type: message/rfc822\r\n\r\n".repeat(100_000)));
    assert_eq!((mail.unreadable, mail.files.len(), mail.files[0].name.as_str()), (None, 1, "message.eml"));
}

#[test]
fn untidy_mail_is_read_as_far_as_it_can_be() {
    let cases: [(&[u8], &str); 8] = [
        (b"From: ann@example.com\nContent-Transfer-Encoding: x-rot47\n\nplain words", "plain words"),
        (b"From: Ann <ann@example.com\n\nno closing bracket", "no closing bracket"),
        (b"From: ann@example.com\nContent-Transfer-Encoding: base64\n\naGVs*bG8\n", "hello"),
        (
            b"From: ann@example.com\nContent-Transfer-Encoding: quoted-printable\n\n2=3 =C3=A4=\nb=",
            "2=3 \u{e4}b",
        ),
        (b"From: ann@example.com\nContent-Type: multipart/mixed; boundary=gone\n\nno parts", "no parts"),
        (
            b"From: ann@example.com\nContent-Type: multipart/mixed; boundary=b\n\n--b\n\nnever closed",
            "never closed",
        ),
        (b"From: ann@example.com\nContent-Type: text/plain; charset=us-ascii\n\n\xc4\xe0", "Да"),
        (b"From: ann@example.com\nContent-Type: text/plain; charset=koi8-r\n\n\xe4\xc1", "Да"),
    ];
    for (raw, text) in cases {
        let mail = Mail::parse(raw, "windows-1251");
        assert_eq!((mail.text.as_str(), mail.from.unwrap().address.as_str()), (text, "ann@example.com"));
    }
    assert_eq!(Mail::parse(b"Subject: \xc4\xe0\n\nx", "windows-1251").subject, "Да");
    assert_eq!(
        Mail::parse(b"Subject: \xe4\xc1\nContent-Type: text/plain; charset=koi8-r\n\nx", "").subject,
        "Да"
    );
}

#[test]
fn no_cut_of_a_message_makes_reading_or_showing_it_panic() {
    let raw = format!(
        "{HEAD}References: <a@b> <c\r\nContent-Type: multipart/alternative; boundary=b\r\n\r\n--b\r\n\r\nПривет\r\n\r\nOn 1.2.2026, я wrote:\r\n> é\r\n\
         --b\r\nContent-Type: text/html\r\n\r\n<!-- я --><p title='>'>é&amp;&#x44f;&я;</p><blockquote><img src=cid:я></blockquote>\r\n--b--\r\n"
    );
    for len in 0..=raw.len() {
        let cut = &raw.as_bytes()[..len];
        let mail = Mail::parse(cut, "");
        let (new_text, quotation) = split_quotation(&mail.subject, &mail.text);
        assert_eq!(format!("{new_text}{quotation}"), mail.text);
        assert_eq!(render_html(cut, "").is_some(), mail.html);
    }
}

#[test]
fn automatic_mail_is_told_from_a_customer_who_uses_the_same_words() {
    let cases = [
        (
            "From: ann@example.com\nSubject: Delivery failure\n\nMy parcel could not be delivered.",
            MailKind::Person,
        ),
        ("From: ann@example.com\nSubject: Re: Automatic reply: order\n\nCall me.", MailKind::Person),
        ("From: ann@example.com\nSubject: Out of office hours support?\n\nIs there any?", MailKind::Person),
        ("From: ann@example.com\nSubject: Fwd: Undeliverable\n\nWhy do I get 550 5.1.1?", MailKind::Person),
        ("From: ann@example.com\nAuto-Submitted: no\n\nHello", MailKind::Person),
        ("From: ann@example.com\nSubject: Автоматический ответ: заказ\n\nЯ в отпуске.", MailKind::AutoReply),
        (
            "From: ann@example.com\nSubject: Out of Office AutoReply: order\n\nBack on Monday.",
            MailKind::AutoReply,
        ),
        ("From: shop@example.com\nAuto-Submitted: auto-generated\n\nNew order", MailKind::Generated),
        ("From: no-reply@example.com\n\nThis box is not read.", MailKind::Bulk),
        ("From: ann@example.com\nList-Id: <talk.example.com>\n\nHello all", MailKind::Bulk),
        ("From: postmaster@example.com\nSubject: Your DNS records\n\nPlease call me.", MailKind::Bulk),
        (
            "From: MAILER-DAEMON@example.com\nSubject: Warning: message delayed 4 hours\n\nStill trying",
            MailKind::Delayed,
        ),
        ("From: mx@example.com\nSubject: Undeliverable: order\n\n550 5.1.1 unknown", MailKind::Bounce),
    ];
    for (raw, kind) in cases {
        assert_eq!(parse(raw).kind, kind, "{raw}");
    }
}

#[test]
fn mail_that_a_spam_filter_has_flagged_is_bulk() {
    for (header, kind) in [
        ("X-Spam-Flag: YES", MailKind::Bulk),
        ("X-Spam-Flag: NO", MailKind::Person),
        ("X-Spam-Status: Yes, score=7.1 required=5.0", MailKind::Bulk),
        ("X-Spam-Status: No, score=-1.9 tests=BAYES_00", MailKind::Person),
        ("X-Spam: Yes", MailKind::Bulk),
        ("X-MS-Exchange-Organization-SCL: 5", MailKind::Bulk),
        ("X-MS-Exchange-Organization-SCL: 1", MailKind::Person),
        ("X-MS-Exchange-Organization-SCL: -1", MailKind::Person),
    ] {
        assert_eq!(parse(&format!("{HEAD}{header}\r\n\r\nBuy now")).kind, kind, "{header}");
    }
}

#[test]
fn the_signs_of_a_thread_come_most_direct_first() {
    let reply = parse(
        "From: a@example.com\nTo: Help+T0ken@Shop.example, help+x@other.example\nSubject: Re: a [#x] [#41]\n\
         In-Reply-To: <c@x>\nReferences: <a@x>\n <b@x> <c@x>\n\nhi",
    );
    assert_eq!(reply.plus_tokens("help@shop.example"), ["t0ken"]);
    assert_eq!(reply.references, ["c@x", "b@x", "a@x"]);
    assert_eq!(reply.case_number(), Some(41));
    let bounce = parse(
        "From: MAILER-DAEMON@x.example\n\n550 5.2.2 full\n\nMessage-Id:\n <ours@shop.example>\nSubject: a",
    );
    assert_eq!(
        (bounce.references, bounce.status.unwrap().as_str()),
        (vec!["ours@shop.example".to_owned()], "5.2.2")
    );
}

#[test]
fn a_reply_that_reads_like_a_bounce_reports_on_no_message() {
    let reported = |from: &str| {
        parse(&format!(
            "From: {from}\nSubject: Re[2]: not delivered\nIn-Reply-To: <ours@x>\n\nI paid 550 euros"
        ))
        .reported_ids
    };
    assert_eq!([reported("ann@example.com"), reported("MAILER-DAEMON@example.com")], [&[][..], &["ours@x"]]);
}

#[test]
fn a_report_names_its_recipients_or_else_those_of_the_original() {
    let cases = [
        (
            "Content-Type: message/delivery-status\n\nFinal-Recipient: rfc822; Boss@example.com\nAction: failed",
            "boss@example.com",
        ),
        ("X-Failed-Recipients: boss@example.com\n\nTo: ann@example.com", "boss@example.com"),
        ("\nNo such user.\n\nReply-To: help@shop.example\nTo: Ann <ann@example.com>", "ann@example.com"),
    ];
    for (rest, recipient) in cases {
        assert_eq!(
            parse(&format!("From: MAILER-DAEMON@example.com\n{rest}")).reported_recipients,
            [recipient]
        );
    }
}

#[test]
fn a_copy_has_the_digest_of_its_original_and_another_body_has_not() {
    let digest =
        |first: &str, body: &str| parse(&format!("{first}\r\nMessage-ID: <1@x>\r\n{HEAD}\r\n{body}")).digest;
    assert_eq!(digest("Received: by a", "one"), digest("Received: by b", "one"));
    assert_ne!(digest("Received: by a", "one"), digest("Received: by a", "two"));
}

#[test]
fn answers_between_quoted_lines_and_lists_of_places_are_not_folded() {
    for text in [
        "Hi\n> Which size?\nLarge\n> Which colour?\nRed",
        "Book this:\nFrom: Rome\nTo: Oslo\nDate: 3 May",
        "> all quoted",
        "Hi\nOn 3 May 2026 your colleague bo@shop.example wrote:\nWe refund it.",
        "Hi\nOn 3 May 2026 10:00, help@shop.example wrote:\n> Which size?\nLarge",
    ] {
        assert_eq!(split_quotation("", text), (text, ""));
    }
    let indented = "The error reads:\n> no disk";
    assert_eq!(
        ["Re[2]: Disk", "Disk"].map(|it| split_quotation(it, indented).0),
        ["The error reads:", indented]
    );
}

#[test]
fn shown_html_runs_nothing_and_fetches_nothing() {
    let html = r#"<head><title>t</title><style>p{color:red}</style></head><script>x()</script>
<p onclick="x()" style="color:red;position:fixed">Hello</p><p style="background:u\72l(https://t.example/a)">b</p>
<a href="javascript:x()">one</a><a href="data:text/html,x">two</a><a href="https://shop.example">three</a>
<img src="https://t.example/pixel"><img src="cid:logo"><img src="cid:vector"><img src="data:image/svg+xml,x">
<form action="https://t.example"><input name="password"></form><iframe src="https://t.example"></iframe>
<div>On 1 May 2026, Shop wrote:</div><blockquote>old<blockquote>older</blockquote></blockquote>"#;
    let raw = format!(
        "{HEAD}Content-Type: multipart/related; boundary=b\n\n--b\nContent-Type: text/html\n\n{html}\n\
         --b\nContent-Type: image/png\nContent-ID: <logo>\nContent-Transfer-Encoding: base64\n\niVBORw0KGgoAAA==\n\
         --b\nContent-Type: image/png\nContent-ID: <vector>\n\n<svg onload='x()'/>\n--b--\n"
    );
    let shown = render_html(raw.as_bytes(), "").unwrap();
    assert_eq!(shown.blocked_image_count, 3);
    expect![[r#"

        <p style="color:red">Hello</p><p>b</p>
        <a target="_blank" rel="noopener noreferrer">one</a><a rel="noopener noreferrer" target="_blank">two</a><a href="https://shop.example" target="_blank" rel="noopener noreferrer">three</a>
        <img><img src="data:image/png;base64,iVBORw0KGgoAAA=="><img><img><details><summary>···</summary>

        <div>On 1 May 2026, Shop wrote:</div><blockquote>old<blockquote>older</blockquote></blockquote></details>"#]].assert_eq(&shown.html);
}

#[test]
fn html_that_would_stall_a_sanitiser_is_shown_as_its_text() {
    let formatting: String = (0..300).map(|it| format!("<b id={it}>")).collect();
    for html in [
        "<div>".repeat(100_000),
        "<p>.</p>".repeat(140_000),
        format!("<p>{formatting}</p>{}", "<p>.</p>".repeat(9_000)),
        format!("<p><b title={}></p>{}", "a".repeat(100_000), "<p>.</p>".repeat(200)),
    ] {
        let raw = html_mail(&format!("<p>Tom &amp; Ann&#33;</p>{html}"));
        assert_eq!(render_html(raw.as_bytes(), ""), None);
        assert!(parse(&raw).text.starts_with("Tom & Ann!"));
    }
}

fn draft(text: &str) -> Draft<'static> {
    Draft {
        from: "help@shop.example",
        from_name: "Магазин",
        reply_to: Some("help+t@shop.example".to_owned()),
        to: vec!["ann@example.com".to_owned()].leak(),
        cc: &[],
        bcc: &[],
        subject: with_case_number(&reply_subject("RE: Aw: Заказ\r\nBcc: eve@example.com"), Some(7)),
        message_id: "ours@shop.example".to_owned(),
        references: (0..30).map(|it| format!("{it}@example.com")).collect(),
        date: SystemTime::UNIX_EPOCH + Duration::from_secs(1_800_000_000),
        body: Body::plain(text),
        files: vec![("счёт.pdf", &b"%PDF-1.4\n\xff"[..])],
        automatic: false,
    }
}

#[test]
fn a_reply_reads_back_whole_and_its_text_stays_text() {
    let text = "Здравствуйте,\n.\n<script>x()</script> & <b>more</b>";
    let raw = draft(text).compose().unwrap().raw;
    let mail = Mail::parse(&raw, "");
    assert_eq!((mail.kind, mail.text.as_str()), (MailKind::Person, text));
    assert_eq!(mail.subject, "Re: Заказ Bcc: eve@example.com [#7]");
    assert_eq!(
        (mail.from.unwrap().name.as_str(), mail.reply_to.unwrap().address.as_str()),
        ("Магазин", "help+t@shop.example")
    );
    assert_eq!(
        (mail.references.len(), &*mail.references[0], &*mail.references[19]),
        (20, "29@example.com", "0@example.com")
    );
    assert_eq!(
        (mail.files[0].name.as_str(), &mail.files[0].content[..]),
        ("счёт.pdf", &b"%PDF-1.4\n\xff"[..])
    );
    assert!(render_html(&raw, "").unwrap().html.contains("&lt;script&gt;x()&lt;/script&gt; &amp; &lt;b&gt;"));
}

#[test]
fn a_receipt_says_that_it_is_automatic_and_a_bad_address_is_refused() {
    let receipt = Draft { automatic: true, ..draft("Thank you") }.compose().unwrap();
    assert_eq!(Mail::parse(&receipt.raw, "").kind, MailKind::AutoReply);
    let refused =
        Draft { to: &["ann@example.com\r\nRCPT TO:<eve@example.com>".to_owned()], ..draft("x") }.compose();
    assert_eq!(refused.unwrap_err().code, "invalid_address");
}
