//! Delivery by mail, to a real SMTP server and to a mock that rejects commands.

use std::fs;
use std::io::{BufRead, BufReader, Write};
use std::net::TcpListener;
use std::path::Path;
use std::time::Duration;

use trunkline_exports::{DeliveryError, Email, ExportFile, Key, MailServer, Security, Target, deliver};

use crate::peer::Peer;

fn parcel(dir: &Path, content: &[u8]) -> ExportFile {
    let path = dir.join("exp_1");
    fs::write(&path, content).unwrap();
    ExportFile { path, key: Key::new(["aurora-contacts-2026-12.csv"]).unwrap(), media_type: "text/csv" }
}

fn server(host: &str, port: u16, security: Security) -> MailServer {
    MailServer {
        host: host.to_owned(),
        port,
        security,
        credentials: None,
        root_certificate: None,
        from: "Reports <reports@example.com>".to_owned(),
    }
}

fn letter(to: &str) -> Email {
    Email::new(to, "Anrufe im März", "Guten Morgen", "exp_1.0").unwrap()
}

async fn send(server: &MailServer, to: &str, parcel: &ExportFile) -> Result<(), DeliveryError> {
    deliver(Target::Mail(server, &letter(to)), parcel).await
}

#[tokio::test]
#[ignore = "needs TRUNKLINE_PEERS"]
async fn a_mail_server_gets_the_file_over_tls_and_a_stranger_none() {
    let dir = tempfile::tempdir().unwrap();
    let peer = Peer::start("mail", dir.path());
    let parcel = parcel(dir.path(), "name,n\r\nMüller,1\r\n".as_bytes());
    let known = MailServer {
        credentials: Some(("reports".to_owned(), "hush".to_owned())),
        root_certificate: Some(fs::read(dir.path().join("authority.pem")).unwrap()),
        ..server("localhost", peer.port, Security::StartTls)
    };
    send(&known, "anna@example.com", &parcel).await.unwrap();
    let mail = fs::read_to_string(dir.path().join("mails/0.eml")).unwrap();
    for line in [
        "TLSv1.3",
        "anna@example.com",
        "From: Reports <reports@example.com>",
        "To: anna@example.com",
        "Message-ID: <exp_1.0@example.com>",
        "Content-Disposition: attachment; filename=\"aurora-contacts-2026-12.csv\"",
        // name,n Müller,1 with its line ends.
        "bmFtZSxuDQpNw7xsbGVyLDENCg==",
    ] {
        assert!(mail.lines().any(|it| it == line), "{line} is missing in:\n{mail}");
    }
    assert!(mail.contains("Subject: Anrufe im =?utf-8?"), "{mail}");

    // An unknown address is a permanent failure; an untrusted certificate may be a wrong setting.
    let refused = send(&known, "nobody@example.com", &parcel).await.unwrap_err().failure();
    assert!(!refused.passing && refused.reason.contains("no such mailbox"), "{refused:?}");
    let strange = MailServer { root_certificate: None, ..known.clone() };
    let refused = send(&strange, "anna@example.com", &parcel).await.unwrap_err().failure();
    assert!(refused.passing && refused.reason.contains("certificate"), "{refused:?}");
    assert_eq!(fs::read_dir(dir.path().join("mails")).unwrap().count(), 1);

    known.send_text(&letter("ben@example.com"), Duration::from_secs(60)).await.unwrap();
    let mail = fs::read_to_string(dir.path().join("mails/1.eml")).unwrap();
    assert!(mail.contains("Guten Morgen") && !mail.contains("attachment"), "{mail}");
}

/// Replies `answer` to the first command that begins with `command`, and accepts all others.
fn refusing(command: &'static str, answer: &'static str) -> u16 {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let port = listener.local_addr().unwrap().port();
    std::thread::spawn(move || {
        let (mut socket, _) = listener.accept().unwrap();
        let lines = BufReader::new(socket.try_clone().unwrap()).lines();
        socket.write_all(b"220 double\r\n").unwrap();
        for line in lines.map_while(Result::ok) {
            let said = match line.as_str() {
                line if line.starts_with(command) => answer,
                "DATA" => "354 go on",
                "QUIT" => return,
                _ => "250 fine",
            };
            if socket.write_all(format!("{said}\r\n").as_bytes()).is_err() {
                return;
            }
        }
    });
    port
}

#[tokio::test]
async fn what_a_server_refuses_for_now_is_tried_again_and_what_it_refuses_for_ever_is_not() {
    let dir = tempfile::tempdir().unwrap();
    let parcel = parcel(dir.path(), b"a");
    for (command, answer, passing) in [
        ("MAIL", "451 greylisted", true),
        ("RCPT", "552 mailbox full", false),
        ("DATA", "554 no attachments", false),
        ("EHLO", "421 too busy", true),
    ] {
        let server = server("127.0.0.1", refusing(command, answer), Security::None);
        let failure = send(&server, "anna@example.com", &parcel).await.unwrap_err().failure();
        assert_eq!(failure.passing, passing, "{command}: {failure:?}");
        assert!(failure.reason.contains(&answer[4..]), "{command}: {failure:?}");
    }
    // A server without TLS never sees the file when TLS is wanted.
    let plain = server("127.0.0.1", refusing("-", ""), Security::StartTls);
    assert!(send(&plain, "anna@example.com", &parcel).await.unwrap_err().passing());
    // Nothing listens on the discard port, and the system gives it to no other test.
    let away = server("127.0.0.1", 9, Security::None);
    assert!(send(&away, "anna@example.com", &parcel).await.unwrap_err().passing());
}

#[tokio::test]
async fn a_refused_mailbox_is_told_from_a_failure_that_concerns_every_mail() {
    for (command, answer, expected) in [
        ("RCPT", "550 no such mailbox", true),
        ("MAIL", "530 authentication required", false),
        ("MAIL", "451 slow down", false),
    ] {
        let server = server("127.0.0.1", refusing(command, answer), Security::None);
        let error = server.send_text(&letter("anna@example.com"), Duration::from_secs(60)).await.unwrap_err();
        assert_eq!(error.refuses_recipient(), expected, "{answer}");
    }
}
