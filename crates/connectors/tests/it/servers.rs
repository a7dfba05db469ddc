//! The clients against Dovecot, Mailpit and an SMPP server.

use std::time::{Duration, SystemTime};

use tokio::sync::mpsc;
use trunkline_channels_rules::SendPermit;
use trunkline_connectors::mail::{Body, ComposedMail, Draft, ImapSession, Mail, MailLogin, SmtpClient};
use trunkline_connectors::sms::{DefaultAlphabet, SmppAccount, SmppEvent, SmppLink, segments};
use trunkline_connectors::{DeliveryState, Dialer, FailureKind};

use crate::peers::{Certificate, Dovecot, Mailpit, PASSWORD, SmsCentre};

const USER: &str = "help@aurora.example";

fn dialer(certificate: Option<&Certificate>) -> Dialer {
    let roots = certificate.map(|it| std::fs::read(it.file("cert.der")).unwrap().into());
    Dialer::new(|ip| ip.is_loopback(), roots.into_iter().collect()).unwrap()
}

fn login(secret: &str, oauth: bool) -> MailLogin {
    MailLogin { user: USER.to_owned(), secret: secret.to_owned(), oauth }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs TRUNKLINE_INBOX_PEERS"]
async fn a_mailbox_opens_only_over_trusted_tls_with_the_right_password_or_token_at_an_allowed_address() {
    let certificate = Certificate::generate();
    let (dovecot, plain) = (Dovecot::start(Some(&certificate)), Dovecot::start(None));
    let (starttls, tls) =
        (format!("imap://localhost:{}", dovecot.port), format!("imaps://localhost:{}", dovecot.tls_port));
    let (trusting, wary, strict) =
        (dialer(Some(&certificate)), dialer(None), Dialer::new(|_| false, Vec::new()).unwrap());
    let cases = [
        (&trusting, starttls.clone(), login(PASSWORD, false), "opened"),
        (&trusting, tls.clone(), login(PASSWORD, true), "opened"),
        (&trusting, tls.clone(), login("wrong", false), "refused the login"),
        (&trusting, tls.clone(), login("wrong", true), "refused the login"),
        (&trusting, format!("{tls}/Missing"), login(PASSWORD, false), "refused to open the folder"),
        (&trusting, format!("imap://localhost:{}", plain.port), login(PASSWORD, false), "refused STARTTLS"),
        (&wary, starttls, login(PASSWORD, false), "certificate"),
        (&strict, plain.url(), login(PASSWORD, false), "not in channels.allowed_networks"),
    ];
    for (dialer, url, login, expected) in cases {
        let result = ImapSession::open(dialer, &url, &login)
            .await
            .map_or_else(|it| it.to_string(), |_| "opened".to_owned());
        assert!(result.contains(expected), "{url}: {result}");
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs TRUNKLINE_INBOX_PEERS"]
async fn mail_is_fetched_by_uid_and_stays_unseen_while_another_client_deletes() {
    let dovecot = Dovecot::start(None);
    let mail = |number: u32| format!("Subject: {number}\r\n\r\nhello\r\n");
    dovecot.append(USER, "INBOX", &[mail(1)]);
    let mut session =
        ImapSession::open(&dialer(None), &dovecot.url(), &login(PASSWORD, false)).await.unwrap();
    assert_eq!((session.last_uid, session.uids_after(1).await.unwrap()), (1, vec![]));
    session.wait(Duration::from_millis(1)).await.unwrap();
    dovecot.append(USER, "INBOX", &[2, 3, 4].map(mail));
    while session.uids_after(1).await.unwrap() != [2, 3, 4] {
        session.wait(Duration::from_secs(600)).await.unwrap();
    }
    dovecot.run(USER, &[b"SELECT INBOX", b"UID STORE 1:2 +FLAGS (\\Deleted)", b"EXPUNGE"]);
    assert_eq!(session.fetch(2).await.unwrap(), None);
    for uid in [3, 4] {
        let fetched = session.fetch(uid).await.unwrap().unwrap();
        assert_eq!(fetched.raw, mail(uid).as_bytes());
        assert_eq!(session.uids_since(fetched.received_at_s.unwrap()).await.unwrap(), [3, 4]);
    }
    assert!(dovecot.run(USER, &[b"STATUS INBOX (UNSEEN)"]).contains("UNSEEN 2"));
}

fn reply(to: &str) -> ComposedMail {
    let draft = Draft {
        from: USER,
        from_name: "",
        reply_to: None,
        to: &[to.to_owned()],
        cc: &[],
        bcc: &[],
        subject: "Re: order".to_owned(),
        message_id: "one@aurora.example".to_owned(),
        references: Vec::new(),
        date: SystemTime::UNIX_EPOCH,
        body: Body::plain("first\n.\nlast"),
        files: Vec::new(),
        automatic: false,
    };
    draft.compose().unwrap()
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs TRUNKLINE_INBOX_PEERS"]
async fn a_submission_tells_a_deferral_from_a_refusal_and_from_a_wrong_password() {
    let certificate = Certificate::generate();
    let mailpit = Mailpit::start(Some(&certificate));
    let client =
        SmtpClient::new(&dialer(Some(&certificate)), &format!("smtp://localhost:{}", mailpit.port)).unwrap();
    let failure = async |secret: &str, to: &str| {
        let error =
            client.send(&SendPermit::sample(to), &login(secret, false), &reply(to)).await.unwrap_err();
        assert!(!error.to_string().contains(to));
        (error.kind, error.code)
    };
    assert_eq!(
        failure("wrong", "ann@example.com").await,
        (FailureKind::Misconfigured, "smtp_535".to_owned())
    );
    assert_eq!(
        failure(PASSWORD, "ann@elsewhere.example").await,
        (FailureKind::Rejected, "smtp_550".to_owned())
    );
    mailpit.defer(true);
    assert_eq!(failure(PASSWORD, "ann@example.com").await, (FailureKind::Transient, "smtp_451".to_owned()));
    mailpit.defer(false);
    client
        .send(&SendPermit::sample("ann@example.com"), &login(PASSWORD, false), &reply("ann@example.com"))
        .await
        .unwrap();
    let texts: Vec<String> = mailpit.messages().iter().map(|it| Mail::parse(it, "").text).collect();
    assert_eq!(texts, ["first\n.\nlast"]);
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs TRUNKLINE_INBOX_PEERS"]
async fn an_smpp_link_submits_parts_matches_receipts_and_says_what_became_of_each_submission() {
    let mut centre = SmsCentre::start();
    let url = centre.url.clone();
    let account = |password| SmppAccount { url: &url, system_id: "aurora", password, system_type: "" };
    let refused = SmppLink::bind(&dialer(None), &account("wrong")).await.err().unwrap();
    assert_eq!(refused.to_string(), "the SMS centre refused the bind with status 0x0e");
    let (link, sender) = SmppLink::bind(&dialer(None), &account(PASSWORD)).await.unwrap();
    let (delivered, mut deliveries) = mpsc::channel(8);
    let running = tokio::spawn(link.run(delivered));

    let (mut ids, mut received) = (Vec::new(), String::new());
    for (number, segment) in
        segments("Aurora", "+4915100", &"я".repeat(71), DefaultAlphabet::Gsm, 9).into_iter().enumerate()
    {
        ids.push(sender.submit(&SendPermit::sample("+4915100"), segment).await.unwrap());
        let submit = centre.next("submit");
        assert_eq!(submit["header"], serde_json::json!([0, 3, 9, 2, number + 1]));
        assert_eq!((submit["from"].as_str(), submit["to"].as_str()), (Some("Aurora"), Some("4915100")));
        received.push_str(submit["text"].as_str().unwrap());
    }
    assert_eq!(received, "я".repeat(71));
    let SmppEvent::Receipt(receipt) = SmppEvent::read(&deliveries.recv().await.unwrap().pdu) else {
        panic!("no receipt")
    };
    assert_eq!((&receipt.message_ids(true)[..], receipt.state), (&ids[1..], Some(DeliveryState::Delivered)));

    centre.answer(&[Some(0x58), Some(0x0b), None]);
    for kind in [FailureKind::Transient, FailureKind::Rejected, FailureKind::Unconfirmed] {
        let segment = segments("Aurora", "+4915100", "5 € @ Ä", DefaultAlphabet::Gsm, 0).remove(0);
        assert_eq!(sender.submit(&SendPermit::sample("+4915100"), segment).await.unwrap_err().kind, kind);
        assert_eq!(centre.next("submit")["text"], "5 € @ Ä");
    }
    running.await.unwrap();
    let unsent = sender
        .submit(
            &SendPermit::sample("+4915100"),
            segments("Aurora", "+4915100", "late", DefaultAlphabet::Gsm, 0).remove(0),
        )
        .await;
    assert_eq!(unsent.unwrap_err().kind, FailureKind::Transient);
}
