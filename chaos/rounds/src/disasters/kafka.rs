//! The disasters of a cluster on Kafka.

use std::path::Path;

use rustix::process::Signal;
use serde_json::{Value, json};
use tokio::process::Command;
use trunkline_rig::http::{Rest, int};
use trunkline_rig::{Brokers, Failure, unix_ms, until};

use super::stage::{ISSUE, Stage, demand};
use crate::faults::without_beginning;

pub async fn lose_voters(stage: &mut Stage) -> Result<Value, Failure> {
    let serving = stage.trunkline.run(&["recover"]).await?;
    demand(
        serving.stderr.contains("nothing to recover"),
        format!("a cluster that serves was recovered: {serving:?}"),
    )?;
    let caller = stage.talk().await?;
    stage.kill("agent-state").await?;
    for voter in stage.cluster.of("agent-state") {
        std::fs::remove_dir_all(voter.data.join("agent-state"))?;
    }
    // A restart does not get past the refusal.
    for _ in 0..2 {
        stage.kill("agent-state").await?;
        stage.start()?;
        stage.refuses("agent-state", "the voters are new and the log is not").await?;
    }
    stage.doctor(&["the voters are new", "trunkline recover --data"]).await?;
    let report =
        stage.recover(&[], &["found: the voters are new", "kept: the whole log", "agt_1 agt_2"]).await?;
    stage.cluster.ready().await?;
    stage.still_talks(&caller).await?;
    stage.all_ended(&caller).await?;
    stage.sign_in(false).await?;
    demand(set_aside(stage)? == 0, "an intact store was set aside")?;
    Ok(json!({"report": report, "explained": stage.bills_a_call().await?}))
}

pub async fn lose_archive(stage: &mut Stage) -> Result<Value, Failure> {
    let (archive, away) = (stage.cluster.dir.join("archive"), stage.cluster.dir.join("archive.away"));
    without_beginning(&stage.cluster).await?;
    std::fs::rename(&archive, &away)?;
    let refused = stage.trunkline.run(&ISSUE).await?;
    demand(
        refused.stderr.contains("cannot be noted in the archive"),
        format!("an invoice has a number that only the log knows: {refused:?}"),
    )?;
    stage.doctor(&["Repair the mount, permissions, network or credentials of log.archive"]).await?;
    stage.kill("").await?;
    stage.start()?;
    for service in ["agent-state", "routing", "media", "gateway"] {
        for process in stage.cluster.of(service) {
            process.ready().await?;
        }
    }
    stage.talk().await?.hang_up().await?;
    for process in &stage.cluster.processes {
        until(&format!("liveness of {}", process.name), async || {
            Rest::new(&process.ops, "").get("/livez").await
        })
        .await?;
    }
    std::fs::rename(&away, &archive)?;
    stage.cluster.ready().await?;
    archived(stage).await?;
    Ok(json!({"explained": stage.bills_a_call().await?}))
}

pub async fn older_kafka(stage: &mut Stage) -> Result<Value, Failure> {
    let (kafka, older) = (stage.cluster.brokers.dir.clone(), stage.cluster.dir.join("kafka.older"));
    let broker = stage.cluster.brokers.broker("kafka-1")?.clone();
    broker.signal(Signal::STOP).await?;
    let copied = Command::new("cp").arg("-a").args([&kafka, &older]).status().await;
    broker.signal(Signal::CONT).await?;
    demand(copied?.success(), "Kafka could not be copied")?;
    stage.bills_a_call().await?;
    let (items, last_number) = (stage.item_count().await?, stage.issue().await? + 1);
    archived(stage).await?;
    stage.kill("").await?;
    broker.signal(Signal::KILL).await?;
    std::fs::remove_dir_all(&kafka)?;
    std::fs::rename(&older, &kafka)?;
    Brokers::up(&kafka, 1).await?;

    stage.start()?;
    for service in ["agent-state", "billing", "media"] {
        stage.refuses(service, "the log is older than its archive").await?;
    }
    stage.doctor(&["it is older than its archive", "trunkline recover --data"]).await?;
    let report = stage.recover(&[], &["restored: "]).await?;
    stage.cluster.ready().await?;
    let found = (stage.item_count().await?, stage.issue().await?);
    demand(
        found == (items, last_number + 1),
        format!("{items} items and invoice {last_number} became {found:?}"),
    )?;
    stage.sign_in(false).await?;
    archived(stage).await?;
    Ok(json!({"report": report, "explained": stage.bills_a_call().await?}))
}

pub async fn lose_kafka(stage: &mut Stage) -> Result<Value, Failure> {
    let (items, stores_before) = (stage.item_count().await?, set_aside(stage)?);
    let caller = stage.talk().await?;
    archived(stage).await?;
    // Directory writes the archive, so what follows is only in Kafka.
    stage.kill("directory").await?;
    stage.talk().await?.hang_up().await?;
    let last_number = stage.issue().await? + 1;
    stage.item_count().await?;
    for service in ["billing", "reporting"] {
        stage.cluster.process(service)?.stop().await?;
    }
    stage.kill("").await?;
    replace_kafka(stage).await?;

    let advice = ["trunkline topics create --cells 1", "trunkline recover --data"];
    until("the new broker", async || stage.doctor(&advice).await).await?;
    until("topics", async || stage.trunkline.demand(&["topics", "create", "--replicas", "1"]).await).await?;
    let lost = format!("the invoice numbers {} to {last_number} of seller sel_rescue", last_number - 1);
    let report = stage
        .recover(&[], &["restored: ", "lost: whatever the cluster did after", "contacts in progress", &lost])
        .await?;
    stage.start()?;
    stage.cluster.ready().await?;
    stage.all_ended(&caller).await?;
    demand(stage.item_count().await? >= items, "archived items are lost")?;
    demand(set_aside(stage)? >= stores_before + 2, "the stores with the lost call were not kept")?;
    let number = stage.issue().await?;
    demand(number == last_number + 1, format!("invoice {number} follows {last_number}"))?;
    stage.sign_in(false).await?;
    archived(stage).await?;
    Ok(json!({"report": report, "explained": stage.bills_a_call().await?}))
}

/// Deletes the broker, and starts a new one at another address.
async fn replace_kafka(stage: &Stage) -> Result<(), Failure> {
    let (old, config) = (&stage.cluster.brokers, stage.cluster.dir.join("trunkline.toml"));
    old.broker("kafka-1")?.signal(Signal::KILL).await?;
    std::fs::remove_dir_all(&old.dir)?;
    let new = Brokers::up(&old.dir, 1).await?;
    Ok(std::fs::write(
        &config,
        std::fs::read_to_string(&config)?.replace(&old.addresses(), &new.addresses()),
    )?)
}

/// Waits until the recovery point is later than this call.
async fn archived(stage: &Stage) -> Result<(), Failure> {
    let (archive, now) = (stage.cluster.dir.join("archive"), unix_ms());
    until("a recovery point", async || {
        let cluster =
            std::fs::read_dir(&archive)?.next().ok_or_else(|| Failure::new("the archive is empty"))??;
        let point: Value = serde_json::from_slice(&std::fs::read(cluster.path().join("recent/point.json"))?)
            .map_err(Failure::new)?;
        demand(int(&point, "at_ms") > now, format!("it is {} ms older", now - int(&point, "at_ms")))
    })
    .await
}

/// How many files billing and reporting have set aside.
fn set_aside(stage: &Stage) -> Result<usize, Failure> {
    let count = |dir: &Path| -> Result<usize, Failure> {
        Ok(std::fs::read_dir(dir)?
            .flatten()
            .filter(|it| it.file_name().to_string_lossy().contains(".quarantined-"))
            .count())
    };
    Ok(count(&stage.cluster.dir.join("billing/billing"))?
        + count(&stage.cluster.dir.join("reporting/reporting"))?)
}
