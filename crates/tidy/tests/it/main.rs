//! Checks the shape of the workspace: which crate may depend on which, what the core may use, and how long a file may
//! be. Each finding says how to resolve it.

#![allow(clippy::unwrap_used, reason = "a test that cannot go on fails")]

mod folders;
mod host;
mod links;
mod phone_numbers;
mod real_time;
mod timers;
mod unused;

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

/// A file longer than this has a noun in it that wants to get out (about 500 is comfortable).
const LINE_COUNT_MAX: usize = 600;

const CORE_DEPENDENCIES: &[&str] = &["jiff", "phonelib", "rust-stemmers", "sha2", "thiserror"];

/// Crates of the workspace that each crate may name, tests included, without their prefix `trunkline-`. A service may also name its
/// own rules, and what is in [`BELOW_SERVICES`]. `api` stands for the API crate of every service.
const LAYERS: &[(&str, &str)] = &[
    ("crates/articles", "connectors tables"),
    ("crates/audio", "model media-rules runtime"),
    (
        "crates/backup",
        "model directory-rules agent-state-rules proto api runtime runtime-log runtime-places runtime-stores runtime-keys spill billing channels media",
    ),
    ("crates/buckets", "https"),
    ("crates/connectors", "channels-rules https"),
    ("crates/document", BELOW_RULES),
    ("crates/exports", "buckets model"),
    // An API that the host named would rebuild every service when it changes.
    (
        "crates/host",
        "model directory-rules proto schemas agent-state-api routing-api runtime runtime-log runtime-places runtime-stores runtime-keys search",
    ),
    ("crates/https", ""),
    ("crates/invoices", "model spoken"),
    ("crates/keys", "https model proto schemas runtime runtime-log runtime-places runtime-stores"),
    ("crates/log", "model proto runtime runtime-places"),
    ("crates/model", ""),
    ("crates/places", "buckets https runtime"),
    ("crates/replay", "model tables billing-rules routing-rules work"),
    ("crates/rig", ""),
    ("crates/rules/agent-state", BELOW_RULES),
    ("crates/rules/billing", "model directory-rules work"),
    ("crates/rules/channels", "model directory-rules knowledge-rules search"),
    ("crates/rules/dialler", "model directory-rules pacing"),
    ("crates/rules/directory", "model"),
    ("crates/rules/gateway", BELOW_RULES),
    ("crates/rules/knowledge", BELOW_RULES),
    ("crates/rules/media", BELOW_RULES),
    ("crates/rules/pacing", ""),
    ("crates/rules/quality", BELOW_RULES),
    ("crates/rules/ranking", "search"),
    ("crates/rules/reporting", "model directory-rules work"),
    ("crates/rules/routing", BELOW_RULES),
    ("crates/rules/search", ""),
    ("crates/rules/solver", ""),
    ("crates/rules/speech", "search"),
    ("crates/rules/spoken", ""),
    ("crates/rules/webhooks", BELOW_RULES),
    ("crates/rules/work", "model"),
    ("crates/rules/workforce", "model directory-rules reporting-rules solver work"),
    ("crates/runtime", "model"),
    ("crates/sip", "model media-api runtime"),
    ("crates/spill", "model"),
    ("crates/stores", "model runtime runtime-log runtime-places"),
    ("crates/tables", "model"),
    ("crates/tidy", ""),
    ("crates/tts", "https media-audio model runtime spoken tables"),
    (
        "crates/webhooks",
        "model directory-rules webhooks-rules https proto schemas api runtime runtime-log runtime-places runtime-host",
    ),
    ("loadtest/load", "https model replay"),
    ("proto", "model proto-build schemas"),
    ("proto/api", "proto proto-build api"),
    ("proto/build", ""),
    ("proto/schemas", "proto-build"),
    ("services/agent-state", ""),
    // The tests of billing and reporting compare their stores with the recount of the invariants.
    ("services/billing", "invariants exports invoices work"),
    ("services/channels", "articles connectors knowledge-rules ranking webhooks tables"),
    ("services/dialler", "exports pacing tables"),
    // It tries flows on media's state machine.
    ("services/directory", "directory-document media-rules tables"),
    ("services/gateway", "https"),
    ("services/media", "https media-audio media-sip rig tts"),
    // It reads the draft of a form for its preview.
    ("services/quality", "directory-document https search speech"),
    ("services/reporting", "invariants workforce-rules exports work"),
    ("services/routing", ""),
    ("services/workforce", "exports replay tables solver"),
];
/// Every service keeps the fold of the directory.
const BELOW_RULES: &str = "model directory-rules";
const BELOW_SERVICES: &str = "model directory-rules proto schemas api runtime runtime-log runtime-places runtime-stores runtime-keys runtime-host";

/// The end of the line, and the tools beside it: these may name any crate.
const TOP: &[&str] = &[
    "services/trunkline",
    "crates/invariants",
    "chaos/linear",
    "chaos/rounds",
    "chaos/sim",
    "loadtest",
    "loadtest/bench",
];

/// Inside the model: a module may use these and itself.
const EDGES: &[(&str, &[&str])] = &[
    ("card_number", &["kernel", "vocabulary"]),
    ("kernel", &["vocabulary"]),
    ("vocabulary", &[]),
    ("csv", &[]),
    ("text", &[]),
    ("stores", &["vocabulary"]),
    ("facts", &["vocabulary"]),
    ("samples", &["vocabulary", "facts"]),
    ("contact", &["kernel", "vocabulary", "facts", "samples"]),
    ("canonical", &["kernel", "vocabulary", "facts", "contact"]),
];

/// What the core never touches; `clippy.toml` bans the calls, this bans the paths.
const IMPURE: &[&str] = &[
    "std::env",
    "std::fs",
    "std::io",
    "std::net",
    "std::process",
    "std::thread",
    "std::sync::Mutex",
    "std::time::Instant",
    "std::time::SystemTime",
];

/// Modules whose rules are a state machine, drawn in a LIFECYCLE.md beside them.
const STATE_MACHINES: &[&str] = &["agent-state", "channels", "media", "routing"];

#[test]
fn dependencies_run_one_way() {
    let mut findings = Vec::new();
    for (name, text) in named(&["toml"]) {
        let Some(folder) = name.strip_suffix("/Cargo.toml") else { continue };
        let folder = if folder.starts_with("proto/api/") { "proto/api" } else { folder };
        let of_service = folder.strip_prefix("services/").map(|it| format!("{it}-rules {BELOW_SERVICES}"));
        let allowed = LAYERS.iter().find(|(layer, _)| *layer == folder);
        let allowed = allowed.map(|(_, it)| format!("{it} {}", of_service.unwrap_or_default()));
        if allowed.is_none() && !TOP.contains(&folder) {
            findings.push(format!("{name}: a new crate takes its place in LAYERS or TOP of this test"));
        }
        for (dependency, rest) in dependencies(&text) {
            // A crate's own tests may switch on its features by naming itself.
            if rest.contains("path = \".\"") {
                continue;
            }
            if let (Some(ours), Some(allowed)) = (dependency.strip_prefix("trunkline-"), &allowed)
                && !allowed.split(' ').any(|it| it == ours || (it == "api" && ours.ends_with("-api")))
            {
                findings.push(format!("{name}: {folder} may not name {dependency}; services meet in proto"));
            }
            if !rest.contains("workspace = true") {
                findings.push(format!("{name}: {dependency} takes its version from the workspace's table"));
            }
        }
    }
    none(findings);
}

#[test]
fn the_core_depends_on_almost_nothing() {
    let mut findings = Vec::new();
    for (name, text) in named(&["toml"]).into_iter().filter(|(name, _)| in_core(name)) {
        for (dependency, _) in dependencies(text.split("[dev-dependencies]").next().unwrap()) {
            if !dependency.starts_with("trunkline") && !CORE_DEPENDENCIES.contains(&dependency.as_str()) {
                findings
                    .push(format!("{name}: the core may use {CORE_DEPENDENCIES:?} only, not {dependency}"));
            }
        }
    }
    none(findings);
}

fn in_core(path: &str) -> bool {
    path.starts_with("crates/model/") || path.starts_with("crates/rules/")
}

#[test]
fn the_modules_of_the_model_depend_one_way() {
    let mut findings = Vec::new();
    for (name, text) in named(&["rs"]) {
        let Some(inside) = name.strip_prefix("crates/model/src/") else { continue };
        let module = inside.split(['/', '.']).next().unwrap();
        if module == "lib" {
            continue;
        }
        let Some((_, allowed)) = EDGES.iter().find(|(it, _)| *it == module) else {
            findings.push(format!("{name}: a new module takes its place in EDGES of this test"));
            continue;
        };
        for (at, statement) in statements(&text) {
            for used in behind(&statement, "crate") {
                let known = EDGES.iter().any(|(it, _)| *it == used);
                if known && used != module && !allowed.contains(&used) {
                    findings
                        .push(format!("{name}:{at}: {module} may not use {used}; take its facts and ids"));
                }
            }
        }
    }
    none(findings);
}

#[test]
fn the_core_touches_no_clock_file_socket_thread_or_environment() {
    let mut findings = Vec::new();
    for (name, text) in named(&["rs"]).into_iter().filter(|(name, _)| in_core(name) && name.contains("/src/"))
    {
        for (at, statement) in statements(&text) {
            for path in impure(&statement) {
                findings.push(format!("{name}:{at}: {path} belongs to a shell"));
            }
        }
    }
    none(findings);
}

#[test]
fn no_file_is_too_long() {
    let long = |(name, text): (String, String)| {
        let count = text.lines().count();
        (count > LINE_COUNT_MAX).then(|| {
            format!("{name} has {count} lines, {LINE_COUNT_MAX} at most: which noun is trying to get out?")
        })
    };
    none(named(&["rs"]).into_iter().filter_map(long).collect());
}

#[test]
fn a_state_machine_has_its_lifecycle_beside_it() {
    let missing = |module: &&str| {
        let path = format!("crates/rules/{module}/src/LIFECYCLE.md");
        let text = fs::read_to_string(root().join(&path)).unwrap_or_default();
        (text.lines().count() < 10).then(|| {
            format!("{path}: draw the states, the edges, and on each edge the fact and the wire message")
        })
    };
    none(STATE_MACHINES.iter().filter_map(missing).collect());
}

#[test]
fn the_lexicon_has_every_word_once_and_a_word_for_every_id() {
    let lexicon = fs::read_to_string(root().join("docs/reference/lexicon.md")).unwrap();
    let mut words = BTreeSet::new();
    let mut findings = Vec::new();
    let rows = lexicon.lines().filter(|it| it.starts_with("| ") && !it.starts_with("| word "));
    for word in rows.flat_map(|row| row.split('|').nth(1).unwrap_or("").split(',')).map(str::trim) {
        if !words.insert(word) {
            findings.push(format!("docs/reference/lexicon.md has `{word}` twice"));
        }
    }
    let registry = fs::read_to_string(root().join("crates/model/src/vocabulary/ids.rs")).unwrap();
    let mut kind_count = 0;
    // A row of the registry is a type and its prefix.
    let rows = registry.lines().map(str::trim).filter(|it| !it.starts_with("let "));
    for prefix in rows.filter_map(|it| it.strip_suffix("\";")?.split_once(" \"")) {
        kind_count += 1;
        let marked = format!("[`{}_`]", prefix.1);
        if !lexicon.contains(&marked) {
            findings.push(format!("docs/reference/lexicon.md has no word for {} {marked}", prefix.0));
        }
    }
    assert!(kind_count > 10, "the registry of ids is read wrongly: {kind_count} kinds");
    none(findings);
}

/// `./dev test` reads the reason: it runs the test where it can meet the need, and counts it as skipped elsewhere.
#[test]
fn an_ignored_test_says_what_it_needs() {
    let mark = concat!("#[", "ignore");
    let reasons = [" = \"needs ", " = \"runs as the child of another test\"]"];
    let off = |line: &str| {
        line.split_once(mark).is_some_and(|(_, rest)| !reasons.iter().any(|it| rest.starts_with(it)))
    };
    let found = named(&["rs"]).into_iter().flat_map(|(name, text)| {
        let lines: Vec<usize> = code(&text).filter(|(_, line)| off(line)).map(|(at, _)| at).collect();
        lines.into_iter().map(move |at| format!("{name}:{at}: a test runs, says what it needs, or goes"))
    });
    none(found.collect());
}

#[test]
fn nothing_names_a_folder_of_one_machine() {
    let folders =
        [concat!("/wo", "rk/"), concat!("/ho", "me/"), concat!("/ro", "ot/"), concat!("/Use", "rs/")];
    let kinds = ["rs", "toml", "md", "proto", "yaml", "yml", "json", "sh", "xml", "html", "txt"];
    let mut findings = Vec::new();
    for (name, text) in named(&kinds) {
        for (at, line) in text.lines().enumerate() {
            if let Some(folder) = folders.iter().find(|it| line.contains(*it)) {
                findings.push(format!("{name}:{}: {folder} is a folder of one machine", at + 1));
            }
        }
    }
    none(findings);
}

#[test]
fn a_name_is_a_noun_of_the_field() {
    let vague = ["Manager", "Helper", "Helpers", "Util", "Utils", "Impl", "Handler2"];
    let files = ["util", "utils", "helper", "helpers", "misc"];
    let mut findings = Vec::new();
    for (name, text) in named(&["rs"]) {
        let stem = Path::new(&name).file_stem().unwrap().to_string_lossy().into_owned();
        if files.contains(&stem.as_str()) {
            findings.push(format!("{name}: name the noun it is about"));
        }
        for (at, line) in code(&text) {
            let words: Vec<&str> = line.split(|c: char| !c.is_alphanumeric() && c != '_').collect();
            for pair in words.windows(2).filter(|it| ["struct", "enum", "trait"].contains(&it[0])) {
                if vague.iter().any(|it| pair[1].ends_with(it)) {
                    findings
                        .push(format!("{name}:{at}: {} says nothing; name the noun it is about", pair[1]));
                }
            }
        }
    }
    none(findings);
}

#[test]
fn these_tests_see_what_they_look_for() {
    assert_eq!(behind("use crate::billing::Ledger;", "crate"), ["billing"]);
    let braces = behind("use crate::{facts::{A, B}, routing::Turn, kernel};", "crate");
    assert_eq!(braces, ["facts", "routing", "kernel"]);
    assert_eq!(behind("let it = crate::media::X::new(crate::facts::Y);", "crate"), ["media", "facts"]);
    assert_eq!(behind("$crate::convert::X and some_crate::y", "crate"), [""; 0]);
    let joined =
        statements("use std::{\n    collections::BTreeMap,\n    fs,\n};\nlet a = 1;\n// use std::net;\n");
    assert_eq!(joined.len(), 2);
    assert_eq!(impure(&joined[0].1), ["std::fs"]);
    assert_eq!(impure("let now = std::time::Instant::now();"), ["std::time::Instant"]);
    assert_eq!(impure("use std::time::{Duration, SystemTime};"), ["std::time::SystemTime"]);
    assert_eq!(impure("use std::fmt;"), [""; 0]);
    let manifest = "[package]\nname = \"x\"\n[dependencies]\na.workspace = true\nb = { path = \"../b\" }\n[lints]\nc = 1\n";
    let names: Vec<String> = dependencies(manifest).into_iter().map(|(name, _)| name).collect();
    assert_eq!(names, ["a", "b"]);
}

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../..").canonicalize().unwrap()
}

/// Every file under `folder`, by name, without what tools made.
fn files(folder: &Path) -> Vec<PathBuf> {
    let mut found = Vec::new();
    let mut entries: Vec<PathBuf> = fs::read_dir(folder).unwrap().map(|it| it.unwrap().path()).collect();
    entries.sort();
    for path in entries {
        let name = path.file_name().unwrap().to_string_lossy().into_owned();
        let made = ["target", "node_modules", "data"].contains(&name.as_str());
        if path.is_dir() && !made && !name.starts_with('.') {
            found.extend(files(&path));
        } else if path.is_file() {
            found.push(path);
        }
    }
    found
}

/// Name and text of every file with one of these extensions.
fn named(extensions: &[&str]) -> Vec<(String, String)> {
    let root = root();
    let wanted = |path: &Path| path.extension().is_some_and(|it| extensions.iter().any(|ext| it == *ext));
    let read = |path: PathBuf| {
        let name = path.strip_prefix(&root).unwrap().to_string_lossy().into_owned();
        // A file that goes away while this test reads is no finding.
        let text = fs::read(&path).unwrap_or_default();
        (name, String::from_utf8_lossy(&text).into_owned())
    };
    files(&root).into_iter().filter(|path| wanted(path)).map(read).collect()
}

#[track_caller]
fn none(findings: Vec<String>) {
    assert!(findings.is_empty(), "{} findings:\n{}", findings.len(), findings.join("\n"));
}

/// The lines of code: comments are prose and may name what they like.
fn code(text: &str) -> impl Iterator<Item = (usize, &str)> {
    let numbered = text.lines().enumerate().map(|(at, line)| (at + 1, line));
    numbered.filter(|(_, line)| !line.trim_start().starts_with("//"))
}

/// The dependencies a manifest names, as name and rest of the line.
fn dependencies(manifest: &str) -> Vec<(String, String)> {
    let mut inside = false;
    let mut found = Vec::new();
    for line in manifest.lines().map(str::trim).filter(|it| !it.is_empty() && !it.starts_with('#')) {
        if let Some(section) = line.strip_prefix('[') {
            inside = section.trim_end_matches(']').ends_with("dependencies");
        } else if inside {
            let end = line.find(['.', '=', ' ']).unwrap_or(line.len());
            found.push((line[..end].to_owned(), line[end..].to_owned()));
        }
    }
    found
}

/// The names that stand behind `prefix::`, also in braces: `crate::{a::B, c}` gives `a` and `c`.
fn behind<'a>(line: &'a str, prefix: &str) -> Vec<&'a str> {
    fn head(text: &str) -> &str {
        text.trim().split(|c: char| !c.is_alphanumeric() && c != '_').next().unwrap_or("")
    }
    let mut found = Vec::new();
    for (at, _) in line.match_indices(prefix) {
        let whole = !line[..at].ends_with(|c: char| c.is_alphanumeric() || c == '_' || c == '$' || c == ':');
        let Some(rest) = line[at + prefix.len()..].strip_prefix("::").filter(|_| whole) else { continue };
        let Some(list) = rest.strip_prefix('{') else {
            // An exported macro stands at the crate's root, whichever module has its name.
            let name = head(rest);
            found.extend((!rest.trim_start()[name.len()..].starts_with('!')).then_some(name));
            continue;
        };
        let (mut depth, mut start) = (0_usize, 0);
        for (end, letter) in list.char_indices() {
            match letter {
                '{' => depth += 1,
                ',' if depth == 0 => {
                    found.push(head(&list[start..end]));
                    start = end + 1;
                }
                '}' if depth == 0 => {
                    found.push(head(&list[start..end]));
                    break;
                }
                '}' => depth -= 1,
                _ => {}
            }
        }
    }
    found.retain(|it| !it.is_empty());
    found
}

/// The lines of code, a `use` over several of them joined so that its braces are seen whole.
fn statements(text: &str) -> Vec<(usize, String)> {
    let mut found: Vec<(usize, String)> = Vec::new();
    let mut open = false;
    for (at, line) in code(text) {
        match found.last_mut() {
            Some((_, statement)) if open => statement.push_str(line),
            _ => found.push((at, line.to_owned())),
        }
        let statement = found.last().map_or("", |(_, it)| it.trim_start());
        open =
            (statement.starts_with("use ") || statement.starts_with("pub use ")) && !statement.contains(';');
    }
    found
}

/// The paths of [`IMPURE`] that a statement uses.
fn impure(statement: &str) -> Vec<&'static str> {
    let used = |path: &&&str| {
        path.rsplit_once("::").is_some_and(|(parent, last)| behind(statement, parent).contains(&last))
    };
    IMPURE.iter().filter(used).copied().collect()
}
