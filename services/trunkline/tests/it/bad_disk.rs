//! A log on a faulty disk: cut off, with a flipped bit, full, or written by a later version.
use crate::support;

use std::collections::BTreeMap;
use std::fs::{self, OpenOptions};
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};

use prost::Message;
use serde_json::Value;
use support::cluster::{Cluster, Starting, ask, facts, free_port, int, list, text, told, trunkline, verify};
use support::operator::{ALPHA, Answer, NOBODY, at_work, connected_caller, sign_out};
use support::sip::Peer;
use support::sipp::call;
use support::{hold, until};
use tempfile::TempDir;
use trunkline_model::facts::ContactFact;
use trunkline_model::vocabulary::{Cell, LogName};
use trunkline_proto::convert::WireFact;
use trunkline_proto::envelope::v1 as wire;
use trunkline_runtime_log::{EmbeddedLog, EmbeddedOptions, EventLog, ReadFrom};

/// A stopped cluster's data, with one call in it; and its state hashes.
fn one_call(dir: &Path) -> (PathBuf, [String; 2]) {
    let data = dir.join("data");
    let cluster = Cluster::with_operator(&data, &[]);
    let _phone = at_work(&cluster, dir, "agt_1", &[Answer::Talk]);
    connected_caller(&cluster, dir, "+4917139200001", ALPHA).hang_up();
    until("the call's record and its item", || {
        let records = cluster.contacts()?;
        let over = records.iter().any(|it| int(it, "talked_ms") > 0 && int(it, "ended_at_ms") > 0);
        let items = cluster.get("/v1/companies/cmp_alpha/items")?;
        let agents = cluster.agents()?;
        hold(
            over && !list(&items, "items").is_empty() && agents["agt_1"] == "ready",
            (&records, &items, &agents),
        )
    });
    sign_out(&cluster, &data, "agt_1");
    let hashes = cluster.equals_replay();
    cluster.stop();
    (data, hashes)
}

fn segment(data: &Path, log: &str) -> PathBuf {
    data.join("log").join(log).join("0").join(format!("{:020}.seg", 0))
}

/// Whether the first segment has data after its 32-byte header.
fn has_records(data: &Path, log: LogName) -> bool {
    fs::metadata(segment(data, log.as_str())).unwrap().len() > 32
}

fn topics(data: &Path) -> (Option<i32>, BTreeMap<String, String>, String) {
    let (code, stdout, stderr) =
        told(&trunkline(&["topics", "check", "--json", "--data", &data.display().to_string()]));
    let told: Value =
        serde_json::from_str(&stdout).unwrap_or_else(|error| panic!("{error}: {stdout} {stderr}"));
    let states =
        list(&told, "logs").iter().map(|it| (text(it, "log").to_owned(), text(it, "state").to_owned()));
    (code, states.collect(), stderr)
}

/// Starts a cluster on damaged data. It may refuse with an error, or run and not be ready; either must say every one
/// of `words` in one line. Gives whether it refused.
#[track_caller]
fn degraded(data: &Path, words: &[&str]) -> bool {
    let ops = std::net::SocketAddr::from(([127, 0, 0, 1], free_port()));
    let mut starting = Starting::new(data, &["--ops", &ops.to_string()]);
    let refused = until("a named state", || {
        if let Some(code) = starting.ended() {
            let logged = starting.logged();
            let said = logged.lines().filter(|line| line.starts_with("trunkline: "));
            let named = said.clone().any(|line| words.iter().all(|word| line.contains(word)));
            assert!(code == Some(1) && named, "{code:?}: {logged}");
            return Ok(true);
        }
        let (status, body) = ask(ops, "GET", "/readyz", "", None)?;
        let reasons: Vec<_> = list(&body, "reasons").iter().map(|it| text(it, "reason").to_owned()).collect();
        let named = reasons.iter().any(|reason| words.iter().all(|word| reason.contains(word)));
        hold(status == 503 && named, (status, &body))?;
        Ok(false)
    });
    starting.kill();
    refused
}

#[test]
fn a_tail_cut_within_a_record_is_cut_back_and_reported_and_nothing_else_is_missing() {
    let dir = TempDir::new().unwrap();
    let (data, hashes) = one_call(dir.path());
    let before = facts(&data, "all").unwrap();
    // A record that was being written when the power failed: never acknowledged, never read.
    let written: Vec<LogName> = LogName::ALL.into_iter().filter(|log| has_records(&data, *log)).collect();
    assert!(written.len() >= 5, "{written:?}");
    for log in &written {
        append(&data, *log, |_| {});
    }
    for log in &written {
        let path = segment(&data, log.as_str());
        let len = fs::metadata(&path).unwrap().len();
        OpenOptions::new().write(true).open(&path).unwrap().set_len(len - 5).unwrap();
    }

    let cluster = Cluster::start(&data, &[]);
    let logged = cluster.logged();
    for log in &written {
        let reported =
            |line: &str| line.contains("cut off the unfinished end") && line.contains(log.as_str());
        assert!(logged.lines().any(reported), "{log}: {logged}");
    }
    assert_eq!(cluster.equals_replay(), hashes);
    cluster.stop();
    assert_eq!(topics(&data).0, Some(0));
    let after = facts(&data, "all").unwrap();
    assert!(before.iter().all(|fact| after.contains(fact)));
    verify(&data);
}

#[test]
fn verify_fails_on_damaged_stores_and_passes_after_their_rebuild() {
    let dir = TempDir::new().unwrap();
    let (data, hashes) = one_call(dir.path());
    let run = |words: &[&str]| told(&trunkline(&[words, &["--data", data.to_str().unwrap()]].concat()));
    let agree = || {
        let (code, stdout, stderr) = run(&["verify"]);
        let said = stdout + &stderr;
        assert_eq!((code, said.matches("agrees with the logs").count()), (Some(0), 2), "{said}");
    };
    agree();
    for folder in ["billing", "channels", "dialler", "quality", "reporting", "workforce"] {
        let paths = fs::read_dir(data.join(folder)).unwrap().map(|it| it.unwrap().path());
        let files: Vec<_> = paths.filter(|it| it.extension().is_some_and(|it| it == "redb")).collect();
        assert_eq!(files.len(), if folder == "reporting" { 2 } else { 1 }, "{folder}");
        for file in files {
            let whole = fs::read(&file).unwrap();
            fs::write(&file, &whole[..whole.len() / 2]).unwrap();
            let (code, stdout, _) = run(&["verify"]);
            assert!(
                code == Some(1) && stdout.contains(&format!("{}: it is damaged", file.display())),
                "{stdout}"
            );
            fs::write(&file, whole).unwrap();
        }
    }
    for file in ["reporting/store.redb", "billing/ledger.redb"] {
        let mut bytes = fs::read(data.join(file)).unwrap();
        for at in 0..bytes.len() {
            if bytes[at..].starts_with(b"cmp_alpha") {
                bytes[at + 8] = b'b';
            }
        }
        fs::write(data.join(file), bytes).unwrap();
    }
    let (code, stdout, stderr) = run(&["verify"]);
    let said = stdout + &stderr;
    assert_eq!(code, Some(1), "{said}");
    for words in ["it is damaged", "trunkline rebuild reporting", "trunkline rebuild billing"] {
        assert!(said.contains(words), "{words}: {said}");
    }

    let cluster = Cluster::start(&data, &[]);
    for service in ["reporting", "billing"] {
        let (code, stdout, stderr) = run(&["rebuild", service]);
        assert_eq!(code, Some(0), "{stdout}{stderr}");
    }
    assert_eq!(cluster.equals_replay(), hashes);
    until("the check of the running services", || {
        let (code, stdout, _) = run(&["verify", "--require-stores"]);
        hold(code == Some(0) && stdout.matches("is intact").count() == 4, stdout)
    });
    cluster.stop();
    agree();
}

#[test]
fn a_bit_flipped_in_the_middle_of_a_log_is_named_with_file_and_offset_and_the_other_logs_can_be_read() {
    let dir = TempDir::new().unwrap();
    let (data, _) = one_call(dir.path());
    let before = facts(&data, "contacts").unwrap();
    let path = segment(&data, "contacts");
    let file = OpenOptions::new().read(true).write(true).open(&path).unwrap();
    let (middle, mut byte) = (file.metadata().unwrap().len() / 2, [0]);
    let flip = |byte: &mut [u8; 1]| {
        file.read_exact_at(byte, middle).unwrap();
        byte[0] ^= 0x10;
        file.write_all_at(byte, middle).unwrap();
    };
    flip(&mut byte);

    let name = format!("contacts/0/{:020}.seg", 0);
    let check = |when: &str| {
        let (code, states, stderr) = topics(&data);
        assert_eq!(code, Some(1), "{when}: {states:?}");
        for (log, state) in states {
            let named = state.contains(&name) && state.contains("checksum");
            assert_eq!(named, log == "contacts", "{when}: {log}: {state}");
            assert_eq!(state == "good", log != "contacts", "{when}: {log}: {state}");
        }
        assert!(stderr.contains(&name), "{when}: {stderr}");
    };
    check("untouched");
    degraded(&data, &[&name]);
    check("behind a start");
    for log in ["directory", "routing", "agents", "billing"] {
        assert!(facts(&data, log).is_ok(), "{log}");
    }
    assert!(facts(&data, "contacts").is_err());

    // An administrator repairs the byte and removes the marker: nothing is lost.
    flip(&mut byte);
    fs::remove_file(path.with_file_name("QUARANTINED")).unwrap();
    assert_eq!(facts(&data, "contacts").unwrap(), before);
    let cluster = Cluster::start(&data, &[]);
    cluster.equals_replay();
    cluster.stop();
    verify(&data);
}

#[test]
fn a_fact_of_a_later_schema_stops_every_reader_with_its_position_and_is_never_skipped() {
    let dir = TempDir::new().unwrap();
    let (data, _) = one_call(dir.path());
    let before = facts(&data, "contacts").unwrap();
    let later = ContactFact::SCHEMA_VERSION + 1;
    let position = append(&data, LogName::Contacts, |outcome| outcome.schema_version = later);

    let data_text = data.display().to_string();
    for args in
        [&["replay"][..], &["tail", "contacts"], &["verify"], &["contact", text(&before[0], "stream")]]
    {
        let (code, stdout, stderr) = told(&trunkline(&[args, &["--data", &data_text]].concat()));
        assert_eq!(code, Some(1), "{args:?}: {stdout}");
        assert!(
            stderr.contains("schema version") && stderr.contains(&position.to_string()),
            "{args:?}: {stderr}"
        );
        assert_eq!(stderr.lines().count(), 1, "{args:?}: {stderr}");
    }
    assert!(facts(&data, "agents").is_ok());
    degraded(&data, &["schema version", &position.to_string()]);
}

/// Appends one more record: the last outcome's payload once more, changed, in the last record's lane. Gives its position.
fn append(data: &Path, log_name: LogName, change: impl FnOnce(&mut wire::Outcome)) -> u64 {
    let dir = data.join("log");
    let cluster = EmbeddedLog::cluster_of(&dir).unwrap().unwrap();
    let (log, _) = EmbeddedLog::open(EmbeddedOptions::new(&dir, cluster, 1)).unwrap();
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
    runtime.block_on(async {
        let end = log.end(log_name, Cell(0)).await.unwrap().unwrap();
        let mut stream = log.read(log_name, Cell(0), ReadFrom::Start).await.unwrap();
        let (mut outcome, mut record) = (wire::Outcome::default(), None);
        while record.as_ref().is_none_or(|(position, _)| *position < end) {
            let stored = stream.next().await.unwrap();
            if !stored.record.payload.is_empty() {
                outcome = wire::Outcome::decode(&stored.record.payload[..]).unwrap();
            }
            record = Some((stored.position, stored.record));
        }
        let (_, mut record) = record.unwrap();
        change(&mut outcome);
        record.sequence += 1;
        record.payload = outcome.encode_to_vec().into();
        log.append(log_name, Cell(0), record).unwrap().await.unwrap().0
    })
}

#[test]
#[ignore = "needs a mount namespace"]
fn a_full_disk_under_the_log_is_spooled_for_then_refuses_new_calls_forgets_nothing_and_passes() {
    let dir = TempDir::new().unwrap();
    let data = dir.path().join("data");
    fs::create_dir_all(data.join("log")).unwrap();
    let wrap = support::cluster::on_small_disk(&data.join("log"), "4m");
    let wrap = Vec::from_iter(wrap.iter().map(String::as_str));
    let cluster = Starting::wrapped(&wrap, &data, &["--set", "media.spool_bytes_max=60000"]).ready();
    // The mount is seen by the cluster alone; this is its view.
    let inside = PathBuf::from(format!("/proc/{}/root{}", cluster.pid(), data.display()));
    let applied =
        trunkline(&["apply", "-f", support::operator::DOCUMENT, "--data", &inside.display().to_string()]);
    assert_eq!(applied.status.code(), Some(0), "{:?}", told(&applied));
    until("the operator's agents", || {
        let agents = cluster.agents()?;
        hold(agents.len() == 8, agents)
    });
    let _phone = at_work(&cluster, dir.path(), "agt_1", &[Answer::Talk]);
    // On a busy machine the caller may give up, and then calls again.
    let mut calls = 0;
    let mut talked = |wanted: usize| {
        until("the call's record", || {
            let records = cluster.contacts()?;
            let ours = records.iter().filter(|it| text(it, "caller").starts_with("+491713920000"));
            let over = ours.filter(|it| int(it, "ended_at_ms") > 0);
            let served = over.clone().filter(|it| int(it, "talked_ms") > 0).count();
            if served < wanted && over.count() == calls {
                calls += 1;
                let (caller, stays_ms) =
                    (format!("+491713920000{calls}"), if calls < 3 { 2_500 } else { 10_000 });
                call(dir.path(), cluster.sip(), &caller, ALPHA, stays_ms).ends_well();
            }
            hold(served == wanted, &records)
        });
        until("that the agent is ready again", || {
            let agents = cluster.agents()?;
            hold(agents["agt_1"] == "ready", agents)
        });
    };
    talked(1);

    let ballast = inside.join("log").join("ballast");
    let file = fs::File::create(&ballast).unwrap();
    let (mut at, mut chunk) = (0, 1 << 16);
    while chunk > 0 {
        match file.write_at(&vec![1; chunk], at) {
            Ok(0) | Err(_) => chunk /= 2,
            Ok(written) => at += written as u64,
        }
    }
    drop(file);
    let before = facts(&inside, "all").unwrap();
    // Appends that fit into the last page still succeed: calls to an unknown number fill it without other effects.
    let mut peer = Peer::new(cluster.sip());
    let remarks = until("that facts are spooled on the other disk, and calls taken", || {
        let status = peer.invite(NOBODY)?;
        let (ready, body) = cluster.readiness()?;
        hold(
            status == 404 && ready == 200 && body.to_string().contains("spools its facts"),
            (status, ready, &body),
        )?;
        Ok(body)
    });
    println!("{remarks}");
    let reasons = until("that calls are refused and readiness says why", || {
        let status = peer.invite(NOBODY)?;
        let (ready, body) = cluster.readiness()?;
        hold(status == 503 && ready == 503 && body.to_string().contains("is full"), (status, ready, &body))?;
        Ok(body)
    });
    println!("{reasons}");
    let now = facts(&inside, "all").unwrap();
    assert!(before.iter().all(|fact| now.contains(fact)), "what was acknowledged is there");

    fs::remove_file(&ballast).unwrap();
    until("that it is ready again", || {
        let (status, body) = cluster.readiness()?;
        hold(status == 200, body)
    });
    assert_eq!(Peer::new(cluster.sip()).options(), Ok(200));
    talked(2);
    let after = facts(&inside, "all").unwrap();
    assert!(before.iter().all(|fact| after.contains(fact)), "what was acknowledged is there");
    let output = trunkline(&["verify", "--data", &inside.display().to_string()]);
    assert_eq!(output.status.code(), Some(0), "{:?}", told(&output));
    cluster.stop();
}
