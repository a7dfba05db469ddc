//! The disasters of an all-in-one process.

use std::fs::File;
use std::io::Write as _;
use std::path::Path;

use serde_json::{Value, json};
use trunkline_loadtest::facts::History;
use trunkline_rig::{Failure, unix_ms, until};

use super::stage::{Stage, demand};

pub async fn restore_backup(stage: &mut Stage) -> Result<Value, Failure> {
    let backup = stage.cluster.dir.join("backup").display().to_string();
    let (items, caller) = (stage.item_count().await?, stage.talk().await?);
    eprint!("{}", stage.trunkline.demand(&["backup", "--to", &backup]).await?);
    stage.still_talks(&caller).await?;
    let last_number = stage.issue().await? + 1;
    stage.kill("").await?;
    std::fs::remove_dir_all(&stage.trunkline.data)?;

    let unknown = stage.trunkline.run(&["recover", "--from", &backup]).await?;
    demand(
        unknown.stderr.contains("--last-invoice"),
        format!("invoice numbers could be used twice: {unknown:?}"),
    )?;
    let mistyped =
        stage.trunkline.run(&["recover", "--from", &backup, "--last-invoice", "sel_rescu=9"]).await?;
    demand(
        mistyped.stderr.contains("no number for sel_rescue"),
        format!("a mistyped seller passed: {mistyped:?}"),
    )?;
    let flags = ["--from", &backup, "--last-invoice", &format!("sel_rescue={last_number}")];
    let report = stage
        .recover(
            &flags,
            &["lost: whatever the cluster did after", "contacts in progress", "of seller sel_rescue"],
        )
        .await?;
    stage.cluster.up().await?;
    stage.all_ended(&caller).await?;
    demand(stage.item_count().await? >= items, "items of the backup are lost")?;
    let number = stage.issue().await?;
    demand(number == last_number + 1, format!("invoice {number} follows {last_number}"))?;
    stage.sign_in(false).await?;
    Ok(json!({"report": report, "explained": stage.bills_a_call().await?}))
}

/// Grows a file until its file system has at most `free` bytes left.
fn fill(path: &Path, free: u64) -> Result<(), Failure> {
    let mut file = File::options().create(true).append(true).open(path)?;
    let zeros = vec![0; 1 << 16];
    while rustix::fs::fstatvfs(&file).is_ok_and(|it| it.f_bavail * it.f_frsize > free)
        && file.write_all(&zeros).is_ok()
    {}
    Ok(())
}

/// `docs/runbooks/disk-full.md`.
pub async fn fill_disk(stage: &mut Stage) -> Result<Value, Failure> {
    let (ballast, process) =
        (stage.trunkline.data.join("ballast"), stage.cluster.process("trunkline")?.clone());
    let state = async |wanted: f64| {
        let found = process.metric("trunkline_process_disk_state").await;
        demand(found == Some(wanted), format!("the disk's state is {found:?}"))
    };
    let staying = stage.talk().await?;
    fill(&ballast, 15 << 20)?;
    until("the warning", async || state(1.0).await).await?;
    let leaving = stage.talk().await?;

    fill(&ballast, 0)?;
    stage.refuses("media", "is full").await?;
    // Whatever fills the disk takes the process's reserve too, so that nothing at all can be written.
    // The process frees blocks of its own meanwhile, so the ballast goes on growing.
    let filling = async {
        while fill(&ballast, 0).is_ok() {
            tokio::time::sleep(std::time::Duration::from_millis(200)).await;
        }
    };
    tokio::select! {
        refused = stage.refuses("agent-state", "waits for room") => refused?,
        () = filling => return Err(Failure::new("could not fill the disk")),
    }
    let bye_sent_at = unix_ms();
    leaving.hang_up().await?;
    let bye = bye_sent_at..=unix_ms();
    demand(stage.dial().await.is_err(), "a call was taken on a full disk")?;
    stage.still_talks(&staying).await?;

    std::fs::remove_file(ballast)?;
    until("room", async || state(0.0).await).await?;
    stage.cluster.ready().await?;
    stage.still_talks(&staying).await?;
    stage.all_ended(&staying).await?;
    // The disk stayed full for as long as the refused caller tried, which is ten seconds.
    let contacts = History::read(&stage.trunkline.data).await?.contacts;
    let talks_ended_at: Vec<i64> = contacts.values().map(|it| it.connected_at + it.talked_ms).collect();
    demand(
        talks_ended_at.iter().any(|at| bye.contains(at)),
        format!("no conversation ended with the BYE, in {bye:?}: {talks_ended_at:?}"),
    )?;
    stage.sign_in(false).await?;
    Ok(json!({"explained": stage.bills_a_call().await?}))
}
