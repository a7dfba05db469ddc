//! A submission to a server that refuses some of its steps.

use std::time::SystemTime;

use tokio::io::{AsyncBufReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::net::TcpListener;
use trunkline_channels_rules::SendPermit;
use trunkline_connectors::Dialer;
use trunkline_connectors::mail::{Body, Draft, MailLogin, SmtpClient};

/// Serves one connection. A command with the words of a refusal gets its reply. Returns the names of those who got the mail.
async fn serve(listener: TcpListener, refusals: &[(&str, &str)]) -> String {
    let (reader, mut writer) = listener.accept().await.unwrap().0.into_split();
    let (mut lines, mut accepted, mut delivered) =
        (BufReader::new(reader).lines(), Vec::new(), String::new());
    writer.write_all(b"220 ready\r\n").await.unwrap();
    while let Ok(Some(line)) = lines.next_line().await {
        let mut reply = refusals.iter().find(|it| line.contains(it.0)).map_or("250 ok", |it| it.1);
        if reply == "250 ok" && line == "DATA" {
            writer.write_all(b"354 go on\r\n").await.unwrap();
            while lines.next_line().await.unwrap().unwrap() != "." {}
            (delivered, reply) = (accepted.join(" "), "250 queued");
        } else if let Some(address) = line.strip_prefix("RCPT TO:<").filter(|_| reply == "250 ok") {
            accepted.push(address.split('@').next().unwrap().to_owned());
        }
        writer.write_all(format!("{reply}\r\n").as_bytes()).await.unwrap();
    }
    delivered
}

/// The result of a mail to Ann with copies to Bob and Cleo, and who got it.
async fn submit(refusals: &[(&str, &str)]) -> String {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let dialer = Dialer::new(|ip| ip.is_loopback(), Vec::new()).unwrap();
    let client = SmtpClient::new(&dialer, &format!("smtp://{}", listener.local_addr().unwrap())).unwrap();
    let draft = Draft {
        from: "help@aurora.example",
        from_name: "",
        reply_to: None,
        to: &["ann@example.com".to_owned()],
        cc: &["bob@example.com".to_owned()],
        bcc: &["cleo@example.com".to_owned()],
        subject: "Order".to_owned(),
        message_id: "msg_1@aurora.example".to_owned(),
        references: Vec::new(),
        date: SystemTime::UNIX_EPOCH,
        body: Body::plain("Hello"),
        files: Vec::new(),
        automatic: false,
    };
    let (login, mail) =
        (MailLogin { user: String::new(), secret: String::new(), oauth: false }, draft.compose().unwrap());
    let permit = SendPermit::sample("ann@example.com");
    let (result, delivered) = tokio::join!(client.send(&permit, &login, &mail), serve(listener, refusals));
    match result {
        Ok(refused_count) => format!("{refused_count} refused; {delivered}"),
        Err(error) => {
            assert!(!error.to_string().contains('@'), "{error}");
            format!("{:?}{}; {delivered}", error.kind, if error.of_recipient { " of one" } else { "" })
        }
    }
}

#[tokio::test]
async fn a_refused_copy_stops_no_other_and_a_fault_of_the_account_refuses_nothing_for_good() {
    let unknown = "550 5.1.1 <x@example.com>: no such user";
    for (refusals, expected) in [
        (&[][..], "0 refused; ann bob cleo"),
        (
            &[("EHLO [", "421 4.7.0 closing"), ("EHLO localhost", "421 4.7.0 closing")],
            "0 refused; ann bob cleo",
        ),
        (&[("EHLO aurora.example", "421 4.7.0 closing")], "Transient; "),
        (&[("bob@", unknown)], "1 refused; ann cleo"),
        (&[("bob@", "450 4.2.1 busy"), ("cleo@", "554 5.7.1 Relay access denied")], "2 refused; ann"),
        (&[("ann@", unknown)], "Rejected; bob cleo"),
        (&[("RCPT", unknown), ("DATA", "503 no recipients")], "Rejected; "),
        (&[("ann@", "452 4.2.2 mailbox full")], "Transient of one; "),
        (&[("bob@", "421 4.7.0 closing")], "Transient; "),
        (&[("MAIL FROM", "550 not you")], "Misconfigured; "),
        (&[("RCPT", "553 5.7.1 <help@aurora.example>: Sender address rejected")], "Misconfigured; "),
        (&[("DATA", "550-5.4.5 Daily limit\r\n550 5.4.5 exceeded")], "Misconfigured; "),
        (&[("DATA", "552 5.3.4 too large")], "Rejected; "),
    ] {
        assert_eq!(submit(refusals).await, expected, "{refusals:?}");
    }
}
