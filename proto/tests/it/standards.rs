//! Every test that docs/reference/standards.md names is there.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("..").canonicalize().unwrap()
}

/// Adds the text of every Rust file under `folder`.
fn read(folder: &Path, text: &mut String) {
    for entry in fs::read_dir(folder).into_iter().flatten() {
        let path = entry.unwrap().path();
        if path.is_dir() {
            read(&path, text);
        } else if path.extension().is_some_and(|it| it == "rs") {
            text.push_str(&fs::read_to_string(&path).unwrap());
        }
    }
}

/// The sources and tests of a crate. Empty when there is no such crate.
fn source(name: &str) -> String {
    let mut text = String::new();
    ["src", "tests"].iter().for_each(|part| read(&root().join(name).join(part), &mut text));
    text
}

/// The tests that a row names, each with the crate in front of it.
fn tests(row: &str) -> Vec<(&str, &str)> {
    let (mut found, mut folder) = (Vec::new(), "no crate");
    for quoted in row.split('`').skip(1).step_by(2) {
        match quoted.rsplit_once("::") {
            Some((_, test)) => found.push((folder, test)),
            None if quoted.contains('/') => folder = quoted,
            None => {}
        }
    }
    found
}

#[test]
fn every_test_on_the_page_of_standards_is_there() {
    let page = fs::read_to_string(root().join("docs/reference/standards.md")).unwrap();
    let rows = page.lines().filter(|line| line.starts_with("| "));
    let named: Vec<_> =
        rows.flat_map(|row| tests(row).into_iter().map(move |(folder, test)| (row, folder, test))).collect();
    assert!(!named.is_empty(), "docs/reference/standards.md names no tests");
    let mut sources = BTreeMap::new();
    let mut missing = Vec::new();
    for (row, folder, test) in named {
        let source = sources.entry(folder).or_insert_with(|| source(folder));
        if !source.contains(&format!("fn {test}(")) {
            let standard = row.split('|').nth(1).unwrap_or_default().trim();
            missing.push(format!("{standard}: {folder} has no test `{test}`"));
        }
    }
    assert!(
        missing.is_empty(),
        "docs/reference/standards.md names tests that are not there:\n{}",
        missing.join("\n")
    );
}

#[test]
fn a_test_belongs_to_the_crate_in_front_of_it() {
    let row = "| RFC 1 | Sends `Allow`. | `services/media` `calls::a`, `sip::tests::b`; `crates/domain` `media::c` |";
    assert_eq!(tests(row), [("services/media", "a"), ("services/media", "b"), ("crates/domain", "c")]);
    assert_eq!(tests("| RFC 2 | `calls::a` |"), [("no crate", "a")]);
}
