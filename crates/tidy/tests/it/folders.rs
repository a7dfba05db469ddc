//! The size of folders, and the direction of imports between them.

use std::collections::{BTreeMap, BTreeSet};

use crate::{behind, named, none, statements};

/// Source files in one folder.
const FILE_COUNT_MAX: usize = 20;

/// For each top-level module of a crate, the modules that it imports, each with the place of one such import.
type Imports = BTreeMap<String, BTreeMap<String, String>>;

#[test]
fn no_folder_has_more_than_twenty_source_files() {
    let mut counts = BTreeMap::<String, usize>::new();
    for (name, _) in named(&["rs", "ts", "tsx"]) {
        *counts.entry(name.rsplit_once('/').map_or("", |(folder, _)| folder).to_owned()).or_default() += 1;
    }
    let crowded = counts.into_iter().filter(|(_, count)| *count > FILE_COUNT_MAX);
    none(crowded.map(|(folder, count)| format!("{folder} has {count} source files: group them")).collect());
}

#[test]
fn no_import_cycle_joins_the_folders_of_a_crate() {
    none(cycles(&named(&["rs"])));
}

#[test]
fn a_cycle_is_found_through_a_plain_file_but_not_through_tests() {
    let cycles = |last: &str| {
        let files = [
            ("x/src/log/mod.rs", "use crate::{clock, facts::Fact};"),
            ("x/src/facts.rs", "use super::host::Host;"),
            ("x/src/clock.rs", ""),
            ("x/src/host/owner.rs", last),
        ];
        cycles(&files.map(|(name, text)| (name.to_owned(), text.to_owned())))
    };
    let found = "x/src: host imports log (x/src/host/owner.rs:1), which leads back to host";
    assert!(cycles("use crate::log::Log;").iter().any(|it| it == found));
    assert!(cycles("use super::super::log::Log;").iter().any(|it| it == found));
    assert_eq!(cycles("use super::log::Log;"), [""; 0]);
    assert_eq!(cycles("#[cfg(test)]\nmod tests {\n    use crate::log::Log;\n}"), [""; 0]);
}

/// The imports by which a folder is on a cycle with another folder. Plain files beside the folders may be links of the cycle.
fn cycles(files: &[(String, String)]) -> Vec<String> {
    let mut crates = BTreeMap::<&str, (Imports, BTreeSet<&str>)>::new();
    for (name, text) in files {
        let Some((package, path)) = name.split_once("/src/") else { continue };
        let path = path.trim_end_matches(".rs");
        let parts: Vec<&str> = path.trim_end_matches("/mod").split('/').collect();
        if ["lib", "main"].contains(&path) || parts.iter().any(|it| it.ends_with("tests")) {
            continue;
        }
        let (imports, folders) = crates.entry(package).or_default();
        if path.contains('/') {
            folders.insert(parts[0]);
        }
        let (root, imported) =
            (vec!["super"; parts.len()].join("::"), imports.entry(parts[0].to_owned()).or_default());
        for (at, statement) in statements(text.split("#[cfg(test)]\nmod tests {").next().unwrap()) {
            for module in behind(&statement, "crate").into_iter().chain(behind(&statement, &root)) {
                imported.entry(module.to_owned()).or_insert_with(|| format!("{name}:{at}"));
            }
        }
    }
    let mut findings = Vec::new();
    for (package, (imports, folders)) in &crates {
        let leads = |from: &str, to: &str| reachable(imports, from).contains(to);
        for &folder in folders {
            let mut others = folders.iter().filter(|it| **it != folder);
            if !others.any(|other| leads(folder, other) && leads(other, folder)) {
                continue;
            }
            for (module, place) in imports[folder].iter().filter(|(it, _)| *it != folder && leads(it, folder))
            {
                findings.push(format!(
                    "{package}/src: {folder} imports {module} ({place}), which leads back to {folder}"
                ));
            }
        }
    }
    findings
}

fn reachable<'a>(imports: &'a Imports, from: &str) -> BTreeSet<&'a str> {
    let direct = |module: &str| imports.get(module).into_iter().flat_map(BTreeMap::keys).map(String::as_str);
    let (mut found, mut open) = (BTreeSet::new(), direct(from).collect::<Vec<_>>());
    while let Some(module) = open.pop() {
        if found.insert(module) {
            open.extend(direct(module));
        }
    }
    found
}
