//! The test deletes everything that can be rebuilt, and the logs restore the same state, although they have lost their
//! beginning to the archive.
use crate::support;

use std::path::{Path, PathBuf};

use serde_json::{Value, json};
use support::cluster::{Cluster, Starting, int, list, text, told as output, trunkline, verify};
use support::operator::{ALPHA, Answer, BETA, COMPANIES, at_work, sign_out};
use support::sipp::{Sipp, call};
use support::{hold, until};
use tempfile::TempDir;

/// Every directory with a database below `dir`, and every directory of snapshots.
fn rebuildable(dir: &Path) -> Vec<PathBuf> {
    let mut found = Vec::new();
    for entry in std::fs::read_dir(dir).unwrap().map(|entry| entry.unwrap().path()).filter(|it| it.is_dir()) {
        let sled = entry.join("conf").is_file() && entry.join("db").is_file();
        if sled
            || entry.join("store.redb").is_file()
            || entry.file_name().is_some_and(|name| name == "snapshots")
        {
            found.push(entry);
        } else {
            found.extend(rebuildable(&entry));
        }
    }
    found
}

/// All user-visible output that does not depend on the time of the request.
fn told(cluster: &Cluster, until_ms: i64) -> Result<Value, String> {
    let mut all = vec![cluster.get(&format!("/v1/timesheets?until_ms={until_ms}"))?];
    for company in COMPANIES {
        let intervals = cluster.get(&format!("/v1/companies/{company}/intervals"))?;
        all.push(json!(list(&intervals, "cells")));
        all.push(cluster.get(&format!("/v1/companies/{company}/contacts?page_size=100"))?);
        all.push(cluster.get(&format!("/v1/companies/{company}/invoices/running"))?);
        all.push(cluster.get(&format!("/v1/companies/{company}/items"))?);
    }
    let agents = cluster.get("/v1/agents")?;
    all.push(json!(list(&agents, "agents")));
    Ok(json!(all))
}

/// Whether a log has deleted its first records.
fn cut(data: &Path, log: &str) -> bool {
    data.join("log").join(log).join("0").join("BEGIN").is_file()
}

#[test]
fn without_its_databases_and_the_beginning_of_its_logs_the_cluster_comes_back_with_the_same_state() {
    let dir = TempDir::new().unwrap();
    let (data, archive, settings) =
        (dir.path().join("data"), dir.path().join("archive"), dir.path().join("data/trunkline.toml"));
    std::fs::create_dir_all(&data).unwrap();
    std::fs::create_dir(&archive).unwrap();
    let archived =
        format!("[log]\nsegment_bytes = 600\nkept_ms = 0\narchive = \"file://{}\"\n", archive.display());
    std::fs::write(&settings, archived).unwrap();
    let cluster = Cluster::with_operator(&data, &["--set", "agent_state.snapshot_every=20"]);
    let phones = [
        at_work(&cluster, dir.path(), "agt_1", &[Answer::Talk]),
        at_work(&cluster, dir.path(), "agt_2", &[Answer::Decline, Answer::Talk]),
    ];
    let mut callers: Vec<Sipp> = Vec::new();
    for (number, dialled) in [ALPHA, BETA, ALPHA, BETA].into_iter().enumerate() {
        let caller = format!("+49171392002{number:02}");
        callers.push(call(dir.path(), cluster.sip(), &caller, dialled, 9_000));
    }
    callers.iter_mut().for_each(Sipp::ends_well);
    let ended_at_ms = until("the records, and the end of all work", || {
        let records = cluster.contacts()?;
        let ended = records.iter().filter(|it| int(it, "ended_at_ms") > 0).count();
        let agents = cluster.agents()?;
        let idle = agents.values().all(|activity| activity == "ready" || activity == "signed_out");
        hold(ended == 4 && idle, (&records, &agents))?;
        Ok(records.iter().map(|it| int(it, "ended_at_ms")).max().unwrap_or(0))
    });
    let answered = cluster.contacts().unwrap().iter().filter(|it| int(it, "talked_ms") > 0).count();
    assert!(answered >= 2, "{answered}");
    until("that the logs have lost their beginning", || {
        let logs = ["contacts", "routing", "agents", "billing"];
        let whole: Vec<_> = logs.into_iter().filter(|log| !cut(&data, log)).collect();
        hold(whole.is_empty(), whole)
    });
    sign_out(&cluster, &data, "agt_1");
    sign_out(&cluster, &data, "agt_2");
    let before = (cluster.equals_replay(), told(&cluster, ended_at_ms).unwrap());
    drop(phones);
    cluster.quiet();
    cluster.stop();
    verify(&data);

    let deleted = rebuildable(&data);
    let sled_count = deleted.iter().filter(|path| !path.ends_with("snapshots")).count();
    assert!(sled_count >= 2 && deleted.iter().any(|path| path.ends_with("snapshots")), "{deleted:?}");
    deleted.iter().for_each(|path| std::fs::remove_dir_all(path).unwrap());

    let cluster = Cluster::start(&data, &[]);
    let after = (cluster.equals_replay(), told(&cluster, ended_at_ms).unwrap());
    assert_eq!(after.0, before.0);
    for (after, before) in after.1.as_array().unwrap().iter().zip(before.1.as_array().unwrap()) {
        assert_eq!(after, before);
    }
    assert!(rebuildable(&data).len() >= sled_count, "they are there again");
    let agents = cluster.get("/v1/agents").unwrap();
    let devices = list(&agents, "agents").iter().filter(|it| !text(it, "device_uri").is_empty()).count();
    assert_eq!(devices, 2, "registered phones are remembered: {agents}");
    cluster.quiet();
    cluster.stop();

    // Without the archive a process says what it lacks, and so does the command that it names.
    std::fs::write(&settings, "").unwrap();
    let mut starting = Starting::new(&data, &[]);
    until("the refusal", || starting.ended().ok_or_else(|| starting.logged()));
    let checked = output(&trunkline(&["topics", "check", "--data", &data.display().to_string()]));
    assert_eq!(checked.0, Some(1), "{checked:?}");
    for said in [starting.logged(), checked.2] {
        assert!(said.contains("older records were deleted, and `log.archive` names no place"), "{said}");
    }
}
