//! Cells in a running cluster: one is added, a company moves there and back, and second processes take their share.
use crate::support;

use std::io::{BufRead, BufReader, Write};
use std::net::TcpStream;
use std::path::Path;
use std::time::Instant;

use serde_json::Value;
use support::cluster::{Cluster, TRUNKLINE, facts, int, list, text, told, trunkline, verify};
use support::operator::{Answer, BETA, DOCUMENT, OPERATOR_KEY, at_work, go_ready, sign_in};
use support::sipp::call;
use support::{DEADLINE, hold, now, until};
use tempfile::TempDir;
use trunkline_rig::Process;

use crate::kafka::{Kafka, topics};

const QUEUES: [&str; 3] = ["que_alpha", "que_alpha-long", "que_beta"];

/// Applies the tests' operator with the company Beta and agent 1 in a cell.
#[track_caller]
fn move_beta(cluster: &Cluster, dir: &Path, cell: u32) {
    let document = std::fs::read_to_string(DOCUMENT).unwrap();
    let document = document.replace("name: Beta AG\n", &format!("name: Beta AG\n    cell: {cell}\n"));
    let document = document.replace("name: One,", &format!("name: One, cell: {cell},"));
    cluster.apply_text(dir, &document);
}

/// Calls Beta, and waits until its reports and its invoice have `count` answered calls.
#[track_caller]
fn call_beta(cluster: &Cluster, dir: &Path, count: usize) {
    let mut caller = call(dir, cluster.sip(), &format!("+4917139200{count:03}"), BETA, 60_000);
    let contact_id = until("the conversation", || {
        let records = cluster.contacts()?;
        let live = records.iter().find(|it| int(it, "connected_at_ms") > 0 && int(it, "ended_at_ms") == 0);
        live.map(|it| text(it, "contact_id").to_owned()).ok_or(format!("{records:?}"))
    });
    cluster
        .post(&format!("/v1/contacts/{contact_id}:hangUp"), &serde_json::json!({"agent_id": "agt_1"}))
        .unwrap();
    caller.ends_well();
    has_calls(cluster, count);
}

#[track_caller]
fn has_calls(cluster: &Cluster, count: usize) {
    until("every call of Beta, once", || {
        let records = cluster.contacts()?;
        let answered =
            records.iter().filter(|it| text(it, "agent_id") == "agt_1" && int(it, "ended_at_ms") > 0);
        hold(answered.count() == count, &records)?;
        let invoice = cluster.get("/v1/companies/cmp_beta/invoices/running")?;
        let item_count: i64 = list(&invoice, "lines").iter().map(|line| int(line, "item_count")).sum();
        // The monthly minimum applies once, whatever the number of cells.
        hold(item_count == count as i64 && int(&invoice, "total_micros") == 25_000_000, invoice)
    });
}

/// The cells of a log's facts, without repeats.
fn cells(data: &Path, log: &str) -> Vec<i64> {
    let mut cells: Vec<i64> = facts(data, log).unwrap().iter().map(|it| int(it, "cell")).collect();
    cells.sort_unstable();
    cells.dedup();
    cells
}

#[test]
fn a_company_moves_to_an_added_cell_and_back_with_its_agent_and_its_history() {
    let dir = TempDir::new().unwrap();
    let data = dir.path().join("data");
    let cluster = Cluster::with_operator(&data, &[]);
    let _phone = at_work(&cluster, dir.path(), "agt_1", &[Answer::Talk]);
    call_beta(&cluster, dir.path(), 1);

    cluster.raise_cells_to(2);
    for (cell, count) in [(1, 2), (0, 3)] {
        move_beta(&cluster, dir.path(), cell);
        until("the end of the moved agent's session", || {
            let agents = cluster.agents()?;
            hold(agents["agt_1"] == "signed_out", agents)
        });
        // The phone does not register again.
        sign_in(&cluster, "agt_1");
        go_ready(&cluster, "agt_1");
        call_beta(&cluster, dir.path(), count);
        assert_eq!(queue_ids(&cluster.get("/v1/queues").unwrap()), QUEUES);
    }
    for log in ["contacts", "agents", "routing", "billing"] {
        assert_eq!(cells(&data, log), [0, 1], "{log}");
    }
    // A replay reads the cells in another order than the services did.
    cluster.equals_replay();
    for service in ["billing", "reporting"] {
        let rebuilt = trunkline(&["rebuild", service, "--data", &cluster.data()]);
        assert_eq!(rebuilt.status.code(), Some(0), "{:?}", told(&rebuilt));
    }
    has_calls(&cluster, 3);
    cluster.stop();
    verify(&data);
}

/// The updates of `GET /v1/queues:watch`.
fn watch_queues(cluster: &Cluster) -> impl Iterator<Item = Value> + use<> {
    let mut stream = TcpStream::connect(cluster.http()).unwrap();
    stream.set_read_timeout(Some(DEADLINE)).unwrap();
    let request = format!(
        "GET /v1/queues:watch HTTP/1.0\r\nHost: {}\r\nAuthorization: Bearer {OPERATOR_KEY}\r\nAccept: text/event-stream\r\n\r\n",
        cluster.http()
    );
    stream.write_all(request.as_bytes()).unwrap();
    let lines = BufReader::new(stream).lines().map(Result::unwrap);
    lines.filter_map(|line| serde_json::from_str(line.strip_prefix("data:")?).ok())
}

fn queue_ids(answer: &Value) -> Vec<&str> {
    list(answer, "queues").iter().map(|it| text(it, "queue_id")).collect()
}

/// Processes that are killed when dropped.
struct Processes(Vec<Process>);

impl Drop for Processes {
    fn drop(&mut self) {
        self.0.iter().for_each(Process::kill_now);
    }
}

#[test]
#[ignore = "needs --long: it runs a broker and five processes"]
fn second_processes_take_half_of_the_cells_and_clients_see_all_cells_throughout() {
    let (kafka, dir) = (Kafka::up(), TempDir::new().unwrap());
    let data = kafka.data("first", "cls_cells", "");
    assert_eq!(topics("create", &data, &[]).0, Some(0));
    let cluster = Cluster::with_operator(&data, &[]);
    let added = topics("create", &data, &["--cells", "2"]);
    assert_eq!(added.0, Some(0), "{added:?}");
    cluster.owns_cells(2);
    move_beta(&cluster, dir.path(), 1);
    let _phone = at_work(&cluster, dir.path(), "agt_1", &[Answer::Talk]);
    call_beta(&cluster, dir.path(), 1);
    let mut updates = watch_queues(&cluster);
    assert_eq!(queue_ids(&updates.next().unwrap()), QUEUES);

    let kinds = [("routing", "routing"), ("billing", "billing"), ("reporting", "reports"), ("directory", "")];
    let voter = cluster.addresses["grpc"]["agent-state"].as_str().unwrap();
    let seconds = kinds.map(|(service, _)| {
        let mut process = Process::new(service, service, &dir.path().join(service), "127.0.0.1").unwrap();
        process.config = Some(data.join("trunkline.toml"));
        process.settings.push(format!("endpoints.agent_state={voter}"));
        // The first process has long leases because it runs the only voter. A busy machine must not end those of the second.
        process
            .settings
            .extend(["routing", "billing", "directory"].map(|it| format!("{it}.lease_ttl_ms=30000")));
        process
    });
    let seconds = Processes(seconds.into());
    seconds.0.iter().for_each(|process| process.start(Path::new(TRUNKLINE)).unwrap());
    for (process, (service, kind)) in seconds.0.iter().zip(kinds) {
        now(async || process.ready().await).unwrap();
        until(&format!("the share of the second {service}"), || {
            let count = now(async || process.owned_cell_count(kind).await);
            hold(count == usize::from(!kind.is_empty()), count)
        });
    }
    assert_eq!(queue_ids(&cluster.get("/v1/queues").unwrap()), QUEUES);
    let (code, listed, error) = told(&trunkline(&["queues", "--data", &cluster.data()]));
    assert!(code == Some(0) && QUEUES.iter().all(|it| listed.contains(it)), "{listed}{error}");
    call_beta(&cluster, dir.path(), 2);

    for process in &seconds.0 {
        now(async || process.stop().await).unwrap();
    }
    call_beta(&cluster, dir.path(), 3);
    // The stream has outlived both hand-overs: it shows a caller who waits for the agent's return.
    cluster.post("/v1/agents/agt_1:signOut", &serde_json::json!({})).unwrap();
    let _caller = call(dir.path(), cluster.sip(), "+4917139200999", support::operator::ALPHA, 60_000);
    let waits = |update: &Value| {
        list(update, "queues")
            .iter()
            .any(|it| text(it, "queue_id") == "que_alpha" && int(it, "waiting_count") == 1)
    };
    let began = Instant::now();
    assert!(updates.take_while(|_| began.elapsed() < DEADLINE).any(|update| waits(&update)));
    verify(&data);
}

#[test]
#[ignore = "needs Apache Kafka"]
fn three_processes_keep_one_standby_for_each_cell_also_after_a_kill() {
    let (kafka, dir) = (Kafka::up(), TempDir::new().unwrap());
    let data = kafka.data("first", "cls_standbys", "");
    assert_eq!(topics("create", &data, &["--cells", "3"]).0, Some(0));
    let cluster = Cluster::with_operator(&data, &[]);
    move_beta(&cluster, dir.path(), 2);
    let _phone = at_work(&cluster, dir.path(), "agt_1", &[Answer::Talk]);
    let voter = cluster.addresses["grpc"]["agent-state"].as_str().unwrap();
    let others = [2, 3]
        .into_iter()
        .flat_map(|number| ["routing", "quality", "billing", "reporting"].map(|it| (it, number)));
    let others = others.map(|(service, number)| {
        let name = format!("{service}-{number}");
        let mut process = Process::new(&name, service, &dir.path().join(&name), "127.0.0.1").unwrap();
        process.config = Some(data.join("trunkline.toml"));
        process.settings.push(format!("endpoints.agent_state={voter}"));
        process
    });
    let others = Processes(others.collect());
    let settle = |processes: &[Process], owned: &[usize], followed| {
        until("each process has its share", || {
            processes.iter().try_for_each(|it| {
                let kind = if it.service == "reporting" { "reports" } else { &it.service };
                let counts =
                    now(async || (it.owned_cell_count(kind).await, it.followed_cell_count(kind).await));
                hold(owned.contains(&counts.0) && counts.1 == followed, (&it.name, counts))
            })
        });
        processes.iter().for_each(|it| now(async || it.ready().await).unwrap());
    };
    others.0.iter().for_each(|process| process.start(Path::new(TRUNKLINE)).unwrap());
    settle(&others.0, &[1], 2);
    call_beta(&cluster, dir.path(), 1);
    verify(&data);

    let (killed, left) = others.0.split_at(4);
    killed.iter().for_each(Process::kill_now);
    settle(left, &[1, 2], 3);
    call_beta(&cluster, dir.path(), 2);
    killed.iter().for_each(|process| process.start(Path::new(TRUNKLINE)).unwrap());
    settle(&others.0, &[1], 2);
    call_beta(&cluster, dir.path(), 3);
    verify(&data);
}
