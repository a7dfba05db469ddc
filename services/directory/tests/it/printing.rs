//! `trunkline get`: a printed configuration applies without change. `common::problems` checks this of each good document of the
//! other tests too.

use std::fs;
use std::path::{Path, PathBuf};

use expect_test::expect;
use trunkline_directory_document::{Document, print};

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
        "include",
        "overflow",
        "preset",
        "extends",
        "sip_password",
        "sip_ha1_md5",
        "sip_ha1_sha256",
        "key_sha256",
        "password",
        "audio",
        "cell",
    ];
    let keys = trunkline_directory_document::reference()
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
    expect![[r#"
        revision: 7
        operator: { id: opr_northwind, name: Northwind Contact Services, time_zone: Europe/Berlin }
        skills:
          - { id: skl_german, name: German }
          - { id: skl_claims, name: Claims }
        calendars:
          - { id: cal_office, time_zone: Europe/Berlin, open: ["mon-fri 08:00-18:00", "sat 09:00-13:00"], closed_dates: ["2026-12-25", "2026-12-26"] }
        companies:
          - id: cmp_aurora
            name: Aurora Travel GmbH
            service_level_threshold: 20s
            queues:
              - { id: que_aurora, name: Aurora bookings, required_skills: [skl_german], offer_timeout: 15s, wrap_up: 30s, waiting_count_max: 50 }
            flows:
              - { id: flw_aurora, calendar: cal_office, greeting_prompt: welcome, music: macroform-cold_day, queue: que_aurora }
            numbers:
              - { number: "+493055501001", flow: flw_aurora }
            contracts:
              - { id: ctr_aurora, version: 1, effective_from: "2026-01-01", unit: talk_time, price: "0.12 EUR per minute", first_increment: 6s, increment: 6s }
          - id: cmp_borealis
            name: Borealis Insurance AG
            service_level_threshold: 30s
            queues:
              - { id: que_borealis, name: Borealis claims, required_skills: [skl_german, skl_claims], offer_timeout: 20s }
            flows:
              - { id: flw_borealis, queue: que_borealis }
            numbers:
              - { number: "+493055502001", flow: flw_borealis }
            contracts:
              - { id: ctr_borealis, version: 1, effective_from: "1970-01-01T00:00:00.000Z", unit: signed_in_time, price: "34.00 EUR per hour", first_increment: 1m, increment: 1m, monthly_minimum: "500.00 EUR" }
        agents:
          - { id: agt_anna, name: Anna, skills: [skl_german], sip_user: "1001", keep_secret: true, team_company: cmp_borealis }
          - { id: agt_bert, name: Bert, sip_user: bert, keep_secret: true }
        api_keys:
          - { name: aurora-portal, company: cmp_aurora, keep_secret: true }
        blocklist:
          - { number: "+493055506666", reason: threats }
    "#]].assert_eq(&print(&read(GOOD).wanted, 7));
}
