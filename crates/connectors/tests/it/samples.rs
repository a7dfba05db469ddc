//! Real mail from `TRUNKLINE_DATA/mail-messages`, against the values that its sources expect.

use std::path::PathBuf;

use serde_json::Value;
use trunkline_connectors::mail::{Mail, MailKind, forwarded, render_html, split_quotation};

/// Runs `check` on each sample of a folder, and fails with all that it finds.
fn check_all(folder: &str, check: impl Fn(&Mail, &[u8], &Value) -> Result<(), String>) {
    let root = std::env::var("TRUNKLINE_DATA").unwrap_or_else(|_| "../../../shared/data".to_owned());
    let root = PathBuf::from(root).join("mail-messages");
    let expected = std::fs::read(root.join("expected.json")).expect("TRUNKLINE_DATA has mail-messages");
    let expected: Value = serde_json::from_slice(&expected).unwrap();
    let samples: Vec<_> =
        expected.as_object().unwrap().iter().filter(|(name, _)| name.starts_with(folder)).collect();
    assert!(samples.len() > 10);
    let mut findings = Vec::new();
    for (name, expected) in samples {
        let mut raw = std::fs::read(root.join(name)).unwrap();
        if !name.ends_with(".eml") {
            let subtype = if name.ends_with(".html") { "html" } else { "plain" };
            raw = [
                format!("From: a@example.com\nContent-Type: text/{subtype}; charset=utf-8\n\n").into_bytes(),
                raw,
            ]
            .concat();
        }
        let mail = Mail::parse(&raw, "");
        let shown = render_html(&raw, "");
        let whole = same(&mail.unreadable, &None)
            .and_then(|()| same(&(mail.text.is_empty() && mail.files.is_empty()), &false))
            .and_then(|()| same(&shown.is_some(), &mail.html));
        findings.extend(
            whole.and_then(|()| check(&mail, &raw, expected)).err().map(|it| format!("{name}: {it}")),
        );
    }
    assert!(findings.is_empty(), "{}", findings.join("\n"));
}

fn same<T: PartialEq + std::fmt::Debug>(found: &T, expected: &T) -> Result<(), String> {
    if found == expected { Ok(()) } else { Err(format!("{found:?} is not {expected:?}")) }
}

#[test]
#[ignore = "needs the outside data"]
fn sample_bounces_absence_notes_and_complaints_have_their_kind_and_status() {
    check_all("automatic/", |mail, raw, expected| {
        let kind = match mail.kind {
            MailKind::Person => "not_a_bounce",
            MailKind::Delayed => "bounce",
            other => other.as_str(),
        };
        same(&kind, &expected["kind"].as_str().unwrap())?;
        same(&mail.kind_guessed, &false)?;
        // The source makes up a status where the message states none.
        let text = String::from_utf8_lossy(raw);
        let statuses =
            expected["recipients"].as_array().into_iter().flatten().filter_map(|it| it["status"].as_str());
        let stated: Vec<&str> =
            statuses.filter(|it| kind == "bounce" && !it.is_empty() && text.contains(it)).collect();
        let found = mail.status.as_deref().unwrap_or_default();
        if stated.is_empty() || stated.contains(&found) {
            Ok(())
        } else {
            Err(format!("status {found} is not in {stated:?}"))
        }
    });
}

#[test]
#[ignore = "needs the outside data"]
fn sample_replies_are_split_into_new_text_and_quotation() {
    check_all("replies/", |mail, raw, expected| {
        let shown = render_html(raw, "").map(|it| it.html.split("<details>").count());
        same(&shown.unwrap_or(2), &2)?;
        let (new_text, quotation) = split_quotation(&mail.subject, &mail.text);
        same(&format!("{new_text}{quotation}"), &mail.text)?;
        let words = |text: &str| text.split_whitespace().collect::<Vec<_>>().join(" ");
        same(&words(new_text), &words(expected["new_text"].as_str().unwrap()))
    });
}

#[test]
#[ignore = "needs the outside data"]
fn sample_forwards_name_their_original_and_are_not_folded() {
    check_all("forwards/", |mail, _, expected| {
        let original = forwarded(&mail.subject, &mail.text).ok_or("not seen as forwarded")?;
        same(&original.from.as_str(), &expected["from"].as_str().unwrap())?;
        same(&original.subject.as_str(), &expected["subject"].as_str().unwrap())?;
        same(&split_quotation(&mail.subject, &mail.text).1, &"")
    });
}

#[test]
#[ignore = "needs the outside data"]
fn sample_mime_messages_have_their_subject_sender_text_and_files() {
    check_all("mime/", |mail, _, expected| {
        let (upstream, python) = (&expected["upstream"], &expected["python"]);
        let list = |value: &Value| value.as_array().cloned().unwrap_or_default();
        if let Some(text) = upstream["text"].as_str() {
            same(&mail.text.as_str(), &text)?;
        }
        if let Some(subject) = python["subject"].as_str() {
            same(&mail.subject.as_str(), &subject)?;
        }
        // Python takes a name without angle brackets for a part of the address, and quotes it.
        if let Some(from) = python["from"][0].as_str().filter(|it| !it.starts_with('"')) {
            same(&mail.from.as_ref().map(|it| it.address.clone()), &Some(from.to_lowercase()))?;
        }
        let found: Vec<(&str, usize)> =
            mail.files.iter().map(|it| (it.name.as_str(), it.content.len())).collect();
        let named =
            list(&upstream["attachment_names"]).iter().all(|name| found.iter().any(|it| *name == it.0));
        // Python lists the files inside an attached message; here that message is one file.
        let nested = found.iter().any(|it| it.0.ends_with(".eml"));
        let sized = list(&python["files"])
            .iter()
            .all(|file| found.iter().any(|it| file[0] == it.0 && file[1] == it.1));
        if named && (sized || nested) { Ok(()) } else { Err(format!("files {found:?} are not {expected}")) }
    });
}
