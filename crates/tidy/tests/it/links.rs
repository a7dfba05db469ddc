//! Links between pages, and the paths by which pages and source files name each other.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use crate::{named, none, root};

const SOURCE_EXTENSIONS: &[&str] =
    &["rs", "proto", "ts", "tsx", "js", "py", "sh", "toml", "yaml", "tpl", "txt", "json", "service"];

/// Inline code that begins with one of these is a path from the root of the repository.
const TOP_FOLDERS: &[&str] = &[
    "chaos/",
    "crates/",
    "deploy/",
    "docs/",
    "examples/",
    "helm/",
    "loadtest/",
    "proto/",
    "scripts/",
    "services/",
];

#[test]
fn every_link_leads_to_a_file_and_its_heading() {
    check(&ours(&["md"]), links, |page, link| broken(&root().join(page), link));
}

#[test]
fn every_page_that_a_source_file_names_is_there() {
    check(&ours(SOURCE_EXTENSIONS), page_paths, |_, path| broken(&root().join("README.md"), path));
}

#[test]
fn every_path_that_a_page_names_is_there() {
    check(&ours(&["md"]), quoted_paths, |_, path| broken(&root().join("README.md"), path));
}

#[test]
fn references_are_found_outside_examples_and_addresses() {
    let page = "[a](a.md#b) ![c](c.png) [d](https://d.example) `[e](e.md)`\n```\n[f](f.md) `crates/f`\n```\n\
                [`crates/g`](g) `crates/<name>/src` `media/log`";
    assert_eq!(links(page), ["a.md#b", "c.png", "g"]);
    assert_eq!(quoted_paths(page), ["crates/g"]);
    let source = "(DOCS/a.md#b). \"../DOCS/c/d.md\" https://e.example/DOCS/e.md DOCS/f.md. DOCS/images";
    let found = page_paths(&source.replace("DOCS", "docs")).join(" ").replace("docs", "DOCS");
    assert_eq!(found, "DOCS/a.md#b DOCS/c/d.md DOCS/f.md");
}

#[test]
fn a_missing_file_or_heading_is_a_finding() {
    let page = "# An agent's `desk`: set-up\n```\n# comment\n```\n## Limits\n### Limits";
    assert_eq!(anchors(page), ["an-agents-desk-set-up", "limits", "limits-1"]);
    let page = root().join("CONTRIBUTING.md");
    assert_eq!(broken(&page, "#contributing"), None);
    assert_eq!(broken(&page, "README.md#contributing"), Some("no such heading"));
    assert_eq!(broken(&page, "MISSING.md"), Some("no such file"));
}

#[track_caller]
fn check(
    files: &[(String, String)],
    references: fn(&str) -> Vec<String>,
    problem: impl Fn(&str, &str) -> Option<&'static str>,
) {
    let found: Vec<(&String, String)> = files
        .iter()
        .flat_map(|(name, text)| references(text).into_iter().map(move |it| (name, it)))
        .collect();
    assert!(found.len() > 20, "the files are read wrongly: {found:?}");
    let finding = |(name, it): &(&String, String)| Some(format!("{name}: {it}: {}", problem(name, it)?));
    none(found.iter().filter_map(finding).collect());
}

/// The built portal is left out: it holds the code and the licences of other projects.
fn ours(extensions: &[&str]) -> Vec<(String, String)> {
    named(extensions).into_iter().filter(|(name, _)| !name.starts_with("services/gateway/assets/")).collect()
}

fn broken(page: &Path, link: &str) -> Option<&'static str> {
    let (path, anchor) = link.split_once('#').unwrap_or((link, ""));
    let target = if path.is_empty() { page.to_owned() } else { page.parent().unwrap().join(path) };
    if !target.exists() {
        return Some("no such file");
    }
    let has =
        |anchor| anchors(&fs::read_to_string(&target).unwrap_or_default()).iter().any(|it| it == anchor);
    (!anchor.is_empty() && !has(anchor)).then_some("no such heading")
}

/// The lines outside code blocks.
fn prose(page: &str) -> impl Iterator<Item = &str> {
    page.split("```").step_by(2).flat_map(str::lines)
}

fn links(page: &str) -> Vec<String> {
    let text: String = prose(page).flat_map(|line| line.split('`').step_by(2)).collect();
    let targets = text.split("](").skip(1).filter_map(|rest| Some(rest.split_once(')')?.0));
    targets.filter(|it| !it.contains(':')).map(str::to_owned).collect()
}

fn quoted_paths(page: &str) -> Vec<String> {
    let quoted = prose(page).flat_map(|line| line.split('`').skip(1).step_by(2));
    let paths = quoted.filter(|it| TOP_FOLDERS.iter().any(|folder| it.starts_with(folder)));
    paths.filter(|it| !it.contains(['<', '{', '*', '…', ' '])).map(str::to_owned).collect()
}

fn page_paths(source: &str) -> Vec<String> {
    let words = source.split(|c: char| !c.is_alphanumeric() && !"/._-#".contains(c));
    let paths = words.map(|word| word.trim_start_matches("../").trim_end_matches('.'));
    paths.filter(|it| it.starts_with("docs/") && it.contains(".md")).map(str::to_owned).collect()
}

/// The anchors that GitHub gives the headings of a page.
fn anchors(page: &str) -> Vec<String> {
    let mut counts = BTreeMap::<String, usize>::new();
    let headings =
        prose(page).filter_map(|line| line.strip_prefix('#')?.trim_start_matches('#').strip_prefix(' '));
    let anchor = |heading: &str| {
        let mut anchor = heading.trim().to_lowercase().replace(' ', "-");
        anchor.retain(|c| c.is_alphanumeric() || "-_".contains(c));
        let count = counts.entry(anchor.clone()).or_default();
        *count += 1;
        if *count == 1 { anchor } else { format!("{anchor}-{}", *count - 1) }
    };
    headings.map(anchor).collect()
}
