//! Dependencies that nothing uses. Each one makes its crate wait for another, and rebuilds it when the other changes.

use std::collections::BTreeSet;

use crate::{code, dependencies, named, none};

/// Begins the comment above a dependency that the code does not name: it selects a feature, or generated code names it.
const EXEMPT: &str = "# Not named:";

/// Packages whose library has another name.
const LIBRARIES: [(&str, &str); 2] = [("md-5", "md5"), ("rustls-webpki", "webpki")];

#[test]
fn every_dependency_is_used() {
    none(unused(&named(&["toml", "rs"])));
}

#[test]
fn a_dependency_counts_only_where_its_own_crate_names_it() {
    let manifest = "[dependencies]\nused-crate.workspace = true\nin-prose.workspace = true\nnested.workspace = true\n\
        rustls.workspace = true\nin-tests.workspace = true\n# Not named: a feature.\nfeature.workspace = true\n\
        [dev-dependencies]\nfor-tests.workspace = true\n";
    let files = [
        ("Cargo.toml", "[workspace.dependencies]\nnested = \"1\"\nspare = \"1\"\n"),
        ("a/Cargo.toml", manifest),
        ("a/src/lib.rs", "use used_crate as it;\n// in_prose::X\nuse tokio_rustls::rustls::Error;"),
        ("a/tests/it.rs", "for_tests::check(in_tests::X);"),
        ("a/b/Cargo.toml", "[dependencies]\nnested.workspace = true\n"),
        ("a/b/src/lib.rs", "::nested::run();"),
    ];
    let findings = unused(&files.map(|(name, text)| (name.to_owned(), text.to_owned())));
    let names: Vec<&str> = findings.iter().map(|it| it.split(' ').nth(1).unwrap()).collect();
    assert_eq!(names, ["in-prose", "nested", "rustls", "in-tests", "spare"]);
}

fn unused(files: &[(String, String)]) -> Vec<String> {
    let crates: Vec<(&str, &str)> = files
        .iter()
        .filter_map(|(name, text)| Some((name.strip_suffix("Cargo.toml")?, text.as_str())))
        .collect();
    let owner =
        |file: &str| crates.iter().map(|it| it.0).filter(|it| file.starts_with(it)).max_by_key(|it| it.len());
    let (mut findings, mut declared) = (Vec::new(), BTreeSet::new());
    for (folder, manifest) in crates.iter().filter(|it| !it.0.is_empty()) {
        let sources: Vec<_> =
            files.iter().filter(|it| it.0.ends_with(".rs") && owner(&it.0) == Some(folder)).collect();
        let exempt: Vec<&str> = manifest
            .split(EXEMPT)
            .skip(1)
            .filter_map(|it| it.lines().nth(1)?.split(['.', ' ']).next())
            .collect();
        for section in manifest.replace("\n[", "\n\0[").split('\0') {
            let place = match section.lines().next() {
                Some("[dependencies]") => format!("{folder}src/"),
                Some("[build-dependencies]") => format!("{folder}build"),
                _ => (*folder).to_owned(),
            };
            for (dependency, rest) in dependencies(section) {
                let library = LIBRARIES
                    .iter()
                    .find(|it| it.0 == dependency)
                    .map_or(dependency.replace('-', "_"), |it| it.1.to_owned());
                let used =
                    sources.iter().any(|(name, text)| name.starts_with(&place) && names(text, &library));
                // An API crate has only generated code.
                let used = used || folder.starts_with("proto/api/");
                // A crate's own tests may switch on its features by naming itself.
                if !used && !exempt.contains(&dependency.as_str()) && !rest.contains("path = \".\"") {
                    findings.push(format!("{folder}Cargo.toml: {dependency} is not named in {place}: remove it, move it, or write `{EXEMPT} why` above it"));
                }
                declared.insert(dependency);
            }
        }
    }
    let table = crates.iter().filter(|it| it.0.is_empty()).flat_map(|it| dependencies(it.1));
    let spare = table.filter(|(dependency, _)| !declared.contains(dependency));
    findings
        .extend(spare.map(|(dependency, _)| format!("Cargo.toml: {dependency} is a dependency of no crate")));
    findings
}

/// Whether a path in the code begins with this library.
fn names(text: &str, library: &str) -> bool {
    let in_word = |letter: char| letter.is_alphanumeric() || letter == '_';
    text.contains(library)
        && code(text).any(|(_, line)| {
            line.match_indices(library).any(|(at, _)| {
                let (before, after) = (&line[..at], &line[at + library.len()..]);
                let begins = !before.strip_suffix("::").unwrap_or(before).ends_with(in_word);
                begins && (after.starts_with("::") || before.ends_with("use ") && !after.starts_with(in_word))
            })
        })
}
