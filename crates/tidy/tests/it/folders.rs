//! The size of folders, and the direction of imports between them.

use std::collections::{BTreeMap, BTreeSet};

use crate::{behind, named, none, statements};

const FILE_COUNT_MAX: usize = 20;

/// Media's folders. Each imports only folders before it. The overview in its `lib.rs` has the same order.
const MEDIA_LAYERS: [&str; 13] = [
    "wire",
    "plane",
    "sip",
    "recording",
    "integration",
    "node",
    "registrar",
    "webrtc",
    "leg",
    "call",
    "failover",
    "intake",
    "api",
];

/// For each folder of modules, the folders beside it that it imports, each with the place of one such import.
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
fn media_imports_downwards_and_its_calls_know_no_sip() {
    let name = |folder: &str| folder.strip_prefix("services/media/src/").map(str::to_owned);
    let layer = |name: &str| MEDIA_LAYERS.iter().position(|it| *it == name);
    let mut findings = Vec::new();
    for (folder, imported) in imports(&named(&["rs"])) {
        let Some(from) = name(&folder) else { continue };
        assert!(layer(&from).is_some(), "{folder} has no place in MEDIA_LAYERS");
        for (to, place) in imported.iter().filter_map(|(to, place)| Some((name(to)?, place))) {
            if layer(&to) > layer(&from) || (from == "call" && ["sip", "registrar", "webrtc"].contains(&&*to))
            {
                findings.push(format!("{place}: {from}/ must not import {to}/"));
            }
        }
    }
    none(findings);
}

#[test]
fn a_cycle_is_found_however_it_is_written_but_not_in_tests() {
    let cycles = |last: &str| {
        let files = [
            ("x/src/log/mod.rs", "use crate::{clock, facts::Fact};"),
            ("x/src/facts/reader.rs", "use crate::host::Host;"),
            ("x/src/clock.rs", ""),
            ("x/src/host/owner.rs", last),
        ];
        cycles(&files.map(|(name, text)| (name.to_owned(), text.to_owned())))
    };
    let found = "x/src/host/owner.rs:1 imports x/src/log, which leads back to x/src/host";
    assert!(cycles("use crate::log::Log;").iter().any(|it| it == found));
    assert!(cycles("use super::super::log::Log;").iter().any(|it| it == found));
    assert_eq!(cycles("use super::log::Log;"), [""; 0]);
    assert_eq!(cycles("#[cfg(test)]\nmod tests {\n    use crate::log::Log;\n}"), [""; 0]);
}

/// The imports of the folders in each crate's `src`. The plain files there are the crate's root, which holds the folders together and
/// may be imported by them.
fn imports(files: &[(String, String)]) -> Imports {
    let mut imports = Imports::new();
    for (name, text) in files {
        let Some((package, path)) = name.split_once("/src/") else { continue };
        let parts: Vec<&str> = path.trim_end_matches(".rs").trim_end_matches("/mod").split('/').collect();
        if !path.contains('/') || parts.iter().any(|it| it.ends_with("tests")) {
            continue;
        }
        let root = vec!["super"; parts.len()].join("::");
        let imported = imports.entry(format!("{package}/src/{}", parts[0])).or_default();
        for (at, statement) in statements(text.split("#[cfg(test)]\nmod tests {").next().unwrap()) {
            let modules = behind(&statement, "crate").into_iter().chain(behind(&statement, &root));
            for module in modules.filter(|it| *it != parts[0]) {
                imported.entry(format!("{package}/src/{module}")).or_insert_with(|| format!("{name}:{at}"));
            }
        }
    }
    imports
}

fn cycles(files: &[(String, String)]) -> Vec<String> {
    let (imports, mut findings) = (imports(files), Vec::new());
    for (folder, imported) in &imports {
        for (other, place) in
            imported.iter().filter(|(it, _)| reachable(&imports, it).contains(folder.as_str()))
        {
            findings.push(format!("{place} imports {other}, which leads back to {folder}"));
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
