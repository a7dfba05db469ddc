//! A document of several files, and a revision of several records.

use std::sync::Arc;

use expect_test::expect;
use trunkline_directory_api::v1 as pb;
use trunkline_directory_document::{
    DOCUMENT_BYTES_MAX, Document, DocumentSource, IncludedFile, PlacedProblem,
};
use trunkline_directory_rules::problems;
use trunkline_model::vocabulary::{Cell, LogName};
use trunkline_runtime::grpc::reason_of;
use trunkline_runtime_log::{EmbeddedLog, EmbeddedOptions, ReadFrom};

use crate::common::GOOD;
use crate::common::world::{NOW, Process, World};

fn agents(numbers: std::ops::Range<u32>) -> String {
    let agent =
        |it| format!("  - {{ id: agt_{it}, name: Müller, sip_user: u{it}, sip_password: twelve-chars }}\n");
    std::iter::once("agents:\n".to_owned()).chain(numbers.map(agent)).collect()
}

fn source(include: &str, files: &[(&str, &str)]) -> DocumentSource {
    let included =
        files.iter().map(|(path, text)| IncludedFile { path: (*path).to_owned(), text: (*text).to_owned() });
    DocumentSource { text: format!("{GOOD}include: [{include}]\n"), included: included.collect() }
}

fn lines(found: &[PlacedProblem]) -> String {
    let line = |it: &PlacedProblem| {
        format!("{}:{}: {}\n", it.file_name("conf/main.yaml"), it.line_number, it.reason)
    };
    found.iter().map(line).collect()
}

fn told(source: &DocumentSource) -> String {
    lines(&source.read().map_or_else(|found| found, |it| it.place(&problems(&it.wanted, NOW))))
}

#[test]
fn a_document_means_the_same_wherever_it_is_divided() {
    let facts = |it: Document| {
        let contracts: Vec<_> = it.wanted.contracts.iter().map(|it| it.wanted.clone()).collect();
        (it.wanted.definitions().map(|it| it.1).collect::<Vec<_>>(), contracts)
    };
    for key in ["\nskills:", "\ncompanies:", "\nagents:", "\nblocklist:"] {
        let (main, rest) = GOOD.split_at(GOOD.find(key).unwrap());
        let divided = DocumentSource { text: format!("{main}\ninclude: [a]"), ..source("", &[("a", rest)]) };
        assert_eq!(facts(divided.read().unwrap()), facts(Document::read(GOOD).unwrap()), "{key}");
    }
}

#[test]
fn a_problem_names_its_file() {
    let (one, anna) = (agents(1..2), agents(2..3).replace("agt_2", "agt_anna"));
    let sources = [
        source("a", &[("a/x y.yaml", &one), ("a/y.yaml", &one), ("a/z.yaml", &anna)]),
        source("a, b, c", &[("a", "\nrevision: 4"), ("b", "agents: 7"), ("c", "")]),
        source("a", &[("ab", &one)]),
        source("", &[("a", &one)]),
        source("../a", &[("../a", &one)]),
        source("a", &[("a", &" ".repeat(DOCUMENT_BYTES_MAX))]),
    ];
    expect![[r#"
        conf/a/y.yaml:2: agent agt_1 is defined twice; see a/x y.yaml:2
        conf/a/y.yaml:2: SIP user u1 is defined twice; see a/x y.yaml:2
        conf/a/z.yaml:2: agent agt_anna is defined twice; see line 67 of the main file
        conf/a:2: `revision` belongs in the main file
        conf/b:1: expected a list
        conf/c:1: the document is empty
        conf/main.yaml:85: `a` was not sent with the document: use `trunkline apply`
        conf/main.yaml:0: `include` does not name a
        conf/main.yaml:85: expected a file or a folder below the document's folder, as `agents/manila.yaml` or `agents`
        conf/main.yaml:0: a document has at most 67108864 bytes, this has 67111026
    "#]]
    .assert_eq(&sources.iter().map(told).collect::<String>());
    let many = told(&source("a", &[("a", &agents(0..1_005).replace("agt_", ""))]));
    assert_eq!(many.lines().skip(1_000).collect::<Vec<_>>(), ["conf/main.yaml:0: 5 more are not listed"]);
}

#[test]
fn a_folder_stands_for_its_yaml_files_as_editors_save_them() {
    let dir = tempfile::tempdir().unwrap();
    let write = |path: &str, bytes: &[u8]| {
        let file = dir.path().join(path);
        std::fs::create_dir_all(file.parent().unwrap()).unwrap();
        std::fs::write(file, bytes).unwrap();
    };
    let load = |include| DocumentSource::load(&dir.path().join("main.yaml"), source(include, &[]).text);
    write("staff/b.YML", &agents(1..2).encode_utf16().flat_map(u16::to_le_bytes).collect::<Vec<_>>());
    write("staff/a/c.yaml", format!("\u{feff}{}", agents(2..3).replace('\n', "\r\n")).as_bytes());
    for other in ["staff/..data/b.yaml", "staff/b.yaml~", "notes/a.txt"] {
        write(other, b"agents:\n# M\xfcller");
    }
    let loaded = load("./staff/, staff/b.YML").unwrap();
    assert_eq!(
        loaded.included.iter().map(|it| &it.path).collect::<Vec<_>>(),
        ["staff/a/c.yaml", "staff/b.YML"]
    );
    assert_eq!(
        loaded.read().unwrap().wanted.agents.iter().filter(|it| it.wanted.name == "Müller").count(),
        2
    );
    expect![[r#"
        conf/main.yaml:85: could not read gone: No such file or directory (os error 2)
        conf/main.yaml:85: the folder notes has no .yaml or .yml file
        conf/notes/a.txt:2: a character here is not UTF-8: save the file as UTF-8
    "#]]
    .assert_eq(&["gone", "notes", "notes/a.txt"].map(|it| lines(&load(it).unwrap_err())).concat());
}

async fn start(world: &World, folder: &str, records: &[trunkline_runtime_log::Record]) -> Process {
    use trunkline_runtime_log::EventLog as _;
    let options = EmbeddedOptions::new(world.data.path().join(folder), "test", 1);
    let log = EmbeddedLog::open(EmbeddedOptions { record_bytes_max: 8_000, ..options }).unwrap().0;
    for record in records {
        log.append(LogName::Directory, Cell(0), record.clone()).unwrap().await.unwrap();
    }
    let process = world.start_on(Arc::new(log), "nod_one");
    process.ready().await;
    process
}

async fn hire(process: &Process) -> (u64, usize) {
    let request = pb::ApplyDirectoryRequest {
        document: source("staff", &[]).text,
        included_files: vec![pb::IncludedFile { path: "staff/a.yaml".to_owned(), document: agents(0..100) }],
        author: "ada".to_owned(),
        base_revision: 1,
        ..Default::default()
    };
    let applied = process.client.clone().apply_directory(request).await.unwrap().into_inner();
    (applied.revision, applied.changes.len())
}

#[tokio::test]
async fn a_revision_applies_whole_or_not_at_all_wherever_its_writer_ends() {
    let world = World::new();
    let process = start(&world, "whole", &[]).await;
    process.apply(GOOD, 0).await.unwrap();
    assert_eq!(hire(&process).await, (2, 100));
    let log = &process.platform.log;
    let (mut stream, mut records) =
        (log.read(LogName::Directory, Cell(0), ReadFrom::Start).await.unwrap(), Vec::new());
    for _ in 0..=log.end(LogName::Directory, Cell(0)).await.unwrap().unwrap().0 {
        records.push(stream.next().await.unwrap().record);
    }
    drop(stream);
    let whole = process.folded().await.0.state_hash();
    process.stop().await;

    // The schema version is a record's first field. After the fence come the first revision, and the parts of the second.
    let versions: Vec<u8> = records[1..].iter().map(|it| it.payload[1]).collect();
    assert!(
        versions[0] < 27 && versions.len() > 3 && versions[1..].iter().all(|it| *it == 27),
        "{versions:?}"
    );
    for count in 3..=records.len() {
        let process = start(&world, &count.to_string(), &records[..count]).await;
        let missing_count = if count == records.len() { 0 } else { 100 };
        assert_eq!(process.folded().await.0.agents(NOW).count(), 102 - missing_count);
        assert_eq!(hire(&process).await, (2, missing_count));
        assert_eq!(process.folded().await.0.state_hash(), whole);
        process.stop().await;
    }
}

#[tokio::test]
async fn a_definition_that_fits_no_record_writes_nothing() {
    let world = World::new();
    let process = start(&world, "log", &[]).await;
    let end = async || process.platform.log.end(LogName::Directory, Cell(0)).await.unwrap();
    let before = end().await;
    let refused = process.apply(&GOOD.replace("threats", &"x".repeat(8_000)), 0).await.unwrap_err();
    assert_eq!(reason_of(&refused).unwrap(), "REVISION_TOO_LARGE");
    assert_eq!(end().await, before);
    assert_eq!(process.apply(GOOD, 0).await.unwrap().revision, 1);
    process.stop().await;
}
