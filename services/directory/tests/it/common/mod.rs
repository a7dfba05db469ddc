//! A valid document, and the problems reported for invalid ones.
#![allow(dead_code, reason = "not every test needs all of it")]

pub mod portal;
pub mod world;

use trunkline_directory_document::{Document, PlacedProblem, print};
use trunkline_directory_rules::{ApplyRevision, Directory, plan};
use trunkline_model::kernel::{Decider, replay};

use world::NOW;

/// A document without a problem.
pub const GOOD: &str = include_str!("../operator.yaml");

/// Every problem of a document, found in reading it or by the rules.
pub fn problems(text: &str) -> Vec<PlacedProblem> {
    match Document::read(text) {
        Err(problems) => problems,
        Ok(document) => match plan(&Directory::default(), &document.wanted, NOW, 1) {
            Err(problems) => document.place(&problems),
            Ok(_) => {
                assert_round_trip(&document);
                Vec::new()
            }
        },
    }
}

/// The problems, one a line.
pub fn told(text: &str) -> String {
    problems(text)
        .iter()
        .map(|it| format!("{}:{} {}\n", it.line_number, it.column_number, it.reason))
        .collect::<String>()
}

/// Reads a good document, and checks that it survives `trunkline get`.
#[track_caller]
pub fn read(text: &str) -> Document {
    let document = Document::read(text).unwrap();
    assert_round_trip(&document);
    document
}

/// If the document can be applied, then what is printed of it applies without change and contains none of its secrets.
#[track_caller]
pub fn assert_round_trip(document: &Document) {
    let command = ApplyRevision {
        wanted: Some(document.wanted.clone()),
        withdraws: None,
        author: "ada".to_owned(),
        effective_at: None,
        base_revision: 0,
        source_sha256: "d".repeat(64),
        cell_count: u32::MAX,
    };
    let Ok(facts) = Directory::default().decide(NOW, command) else { return };
    let directory: Directory = replay(&facts);
    let text = print(&directory.configuration(NOW).unwrap(), 1);
    let mut again = Document::read(&text).unwrap_or_else(|problems| panic!("{problems:?}\n{text}"));
    assert_eq!(again.kept_secrets.fill(&mut again.wanted, &directory, NOW, || 1), []);
    assert_eq!(plan(&directory, &again.wanted, NOW, u32::MAX).map(|it| it.changes), Ok(Vec::new()), "{text}");
    assert_eq!(again.wanted.contracts.len(), document.wanted.contracts.len());
    let wanted = &document.wanted;
    let digests = wanted.agents.iter().flat_map(|it| [&it.wanted.sip_ha1_md5, &it.wanted.sip_ha1_sha256]);
    let keys = wanted.api_keys.iter().map(|it| &it.wanted.key_sha256);
    let secrets = digests.chain(keys).chain(wanted.people.iter().map(|it| &it.wanted.password_hash));
    assert_eq!(secrets.filter(|it| !it.is_empty()).take(100).find(|it| text.contains(it.as_str())), None);
}
