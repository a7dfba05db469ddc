//! `trunkline get`: a printed configuration applies without change. `common::problems` checks this of each good document of the
//! other tests too.

use std::fs;
use std::path::{Path, PathBuf};

use expect_test::expect;
use trunkline_directory::document::{Document, print};

use crate::common::{GOOD, assert_round_trip, read, told};

fn files(dir: &Path, found: &mut Vec<PathBuf>) {
    for path in fs::read_dir(dir).unwrap().map(|it| it.unwrap().path()) {
        let name = path.file_name().unwrap().to_string_lossy();
        if path.is_dir() && !name.starts_with('.') && !["target", "node_modules"].contains(&&*name) {
            files(&path, found);
        } else if [".yaml", ".md", ".rs"].iter().any(|it| name.ends_with(it)) {
            found.push(path);
        }
    }
}

#[test]
fn every_document_of_the_repository_survives_printing() {
    let mut found = Vec::new();
    files(&Path::new(env!("CARGO_MANIFEST_DIR")).join("../.."), &mut found);
    let mut count = 0;
    for path in found {
        let text = fs::read_to_string(&path).unwrap();
        // Pages have documents in code blocks, and tests in string literals.
        let candidates: Vec<&str> = match path.extension().unwrap().to_str().unwrap() {
            "md" => text.split("```").map(|it| it.trim_start_matches("yaml")).collect(),
            "rs" => text.split("\"#").filter_map(|it| Some(it.rsplit_once("r#\"")?.1)).collect(),
            _ => vec![&text],
        };
        for candidate in
            candidates.into_iter().filter(|it| it.lines().any(|line| line.starts_with("operator:")))
        {
            if let Ok(document) = Document::read(candidate) {
                println!("{}", path.display());
                assert_round_trip(&document);
                count += 1;
            }
        }
    }
    assert!(count >= 5, "only {count} documents were found");
}

#[test]
fn every_key_survives_printing() {
    let text = include_str!("every_key.yaml");
    assert_eq!(told(text), "");
    let printed = print(&read(text).wanted, 1);
    // These are other spellings of what is printed, or secrets. Uploads and cells need a cluster.
    let unprinted = [
        "overflow",
        "sip_password",
        "sip_ha1_md5",
        "sip_ha1_sha256",
        "key_sha256",
        "password",
        "prompts",
        "audio",
        "cell",
    ];
    let keys = trunkline_directory::document::reference()
        .flat_map(|it| it.keys)
        .map(|it| it.name.trim_start_matches("r#"));
    let missing: Vec<&str> =
        keys.filter(|it| !unprinted.contains(it) && !printed.contains(&format!("{it}:"))).collect();
    assert!(missing.is_empty(), "every_key.yaml or document/print.rs lacks {missing:?}");
}

#[test]
fn any_text_is_printed_as_that_text() {
    let texts = [
        "yes",
        "null",
        "~",
        "1001",
        "0x1f",
        "a: b",
        "a #b",
        "- a",
        "[a]",
        "{a}",
        "a, b",
        "*a",
        "&a",
        "!a",
        "|",
        "'",
        "\"",
        "\\",
        " a ",
        "Zoë 🙂",
        "Вера",
        "a\tb",
        "a\r\nb",
        "a\n",
        "a\n\nb",
        "a\n\n",
        " a\nb",
        "a\n  b\n# c\n---\n",
        "a\n \nb",
        "a\u{85}b",
        "a\u{2028}b",
        "\u{feff}a",
        "a\u{7f}",
        "a\u{a0}b",
        "---",
    ];
    for text in texts {
        let mut document = Document::read(GOOD).unwrap();
        document.wanted.skills[0].wanted.name = text.to_owned();
        document.wanted.queues[0].wanted.name = text.to_owned();
        let again = Document::read(&print(&document.wanted, 1))
            .unwrap_or_else(|it| panic!("{text:?}: {it:?}"))
            .wanted;
        assert_eq!([&again.skills[0].wanted.name, &again.queues[0].wanted.name], [text, text]);
    }
}

#[test]
fn a_printed_document_leaves_out_defaults_and_secrets() {
    expect![[r#""#]].assert_eq(&print(&read(GOOD).wanted, 7));
}
