//! The key store is emptied during a call, and comes back from a backup while the cluster serves.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use serde_json::{Value, json};
use trunkline_loadtest::plan::OPERATOR_KEY;
use trunkline_rig::http::{list, text};
use trunkline_rig::{Failure, until};

use super::stage::{COMPANY, Stage, demand};

/// The callers before the loss, during it, and after the recovery.
const CALLERS: [&str; 3] = ["+4917139200081", "+4917139200082", "+4917139200083"];

pub async fn lose_key_store(stage: &mut Stage) -> Result<Value, Failure> {
    let (keys, backup) = (stage.cluster.dir.join("keys"), stage.cluster.dir.join("backup"));
    let place = backup.display().to_string();
    stage.caller = CALLERS[0];
    let caller = stage.talk().await?;
    stage.trunkline.demand(&["backup", "--to", &place]).await?;
    let mut backed_up = files(&backup)?;
    // Each run replaces the lock's file.
    backed_up.retain(|it| !it.starts_with(backup.join("locks")));

    // One step, so that no process writes into a store that is half deleted.
    std::fs::rename(&keys, stage.cluster.dir.join("keys-lost"))?;
    std::fs::create_dir_all(&keys)?;
    refused(stage, 1.0).await?;
    stage.still_talks(&caller).await?;
    stage.all_ended(&caller).await?;
    stage.caller = CALLERS[1];
    let caller = stage.talk().await?;
    stage.all_ended(&caller).await?;
    let written = files(&keys)?;
    demand(written.is_empty(), format!("the empty key store was written to: {written:?}"))?;

    let failed = stage.trunkline.run(&["backup", "--to", &place]).await?;
    demand(failed.code != 0, format!("a backup without keys passed: {}", failed.stdout))?;
    let deleted: Vec<PathBuf> = backed_up.difference(&files(&backup)?).cloned().collect();
    demand(deleted.is_empty(), format!("the failed backup deleted {deleted:?}"))?;

    stage.doctor(&["the key store is empty", "recover --only keys --from COPY"]).await?;
    let report = stage.recover(&["--only", "keys", "--from", &place], &[]).await?;
    refused(stage, 0.0).await?;
    stage.caller = CALLERS[2];
    let explained = stage.bills_a_call().await?;
    let rest = stage.cluster.rest(OPERATOR_KEY);
    until("the callers' numbers", async || {
        let listed = rest.get(&format!("{COMPANY}/contacts")).await?;
        let numbers: Vec<&str> = list(&listed, "contacts").iter().map(|it| text(it, "caller")).collect();
        demand(CALLERS.iter().all(|it| numbers.contains(it)), format!("the report has {numbers:?}"))
    })
    .await?;
    Ok(json!({"report": report, "explained": explained}))
}

/// Waits until the media node's gauge of a refused key store has this value.
async fn refused(stage: &Stage, wanted: f64) -> Result<(), Failure> {
    let media = stage.cluster.process("media")?;
    until("the state of the key store", async || {
        let found = media.metric("trunkline_store_refused{store=\"keys\"}").await;
        demand(found == Some(wanted), format!("the gauge is {found:?}, not {wanted}"))
    })
    .await
}

/// All files below a folder.
fn files(folder: &Path) -> Result<BTreeSet<PathBuf>, Failure> {
    let mut found = BTreeSet::new();
    for entry in std::fs::read_dir(folder)? {
        let path = entry?.path();
        if path.is_dir() {
            found.extend(files(&path)?);
        } else {
            found.insert(path);
        }
    }
    Ok(found)
}
