//! Four media nodes are split into two pools. One that still serves all cells is killed, then one of a pool, then the last of a pool.

use std::time::Duration;

use serde_json::{Value, json};
use trunkline_loadtest::plan::OPERATOR_KEY;
use trunkline_rig::{Failure, unix_ms, until};

use super::cells::{add_cells, check_counted_once, dialled};
use super::stage::{Stage, demand};
use crate::taking_over::party::Party;

pub const NODE_COUNT: usize = 4;
/// A node that dated the death by a call's last fact would give such a call up.
const TALK_TIME: Duration = Duration::from_secs(12);
const POOLS: [(&str, &str); 3] = [("media-2", "0,1,2,3"), ("media-3", "4,5,6,7"), ("media-4", "4,5,6,7")];

pub async fn kill_nodes(stage: &mut Stage) -> Result<Value, Failure> {
    add_cells(stage).await?;
    for (name, cells) in POOLS {
        let node = stage.cluster.process(name)?;
        node.stop().await?;
        node.start_with(&[&format!("media.cells={cells}")], &stage.cluster.program)?;
        until("a node of a pool", async || {
            let count = node.followed_cell_count("media").await;
            demand(count == cells.split(',').count(), format!("{name} follows {count} cells"))
        })
        .await?;
    }
    for (victim, cells) in [("media-1", [1, 6]), ("media-3", [4, 7])] {
        let callers = [talk(stage, victim, cells[0]).await?, talk(stage, victim, cells[1]).await?];
        tokio::time::sleep(TALK_TIME).await;
        stage.kill(victim).await?;
        for (caller, cell) in callers.iter().zip(cells) {
            until("a take-over", async || demand(caller.again_count() > 0, "the caller got no re-INVITE"))
                .await?;
            stage.still_talks(caller).await?;
            until("the call at its desk", async || call_of(stage, cell).await).await?;
            caller.hang_up().await?;
        }
    }

    stage.kill("media-2").await?;
    until("the refusal of a cell without a pool", async || {
        let said = call_of(stage, 1).await.map_or_else(|it| it.to_string(), |it| it.to_string());
        demand(said.contains("CELL_UNAVAILABLE"), said)
    })
    .await?;
    let sites = stage.trunkline.demand(&["sites"]).await?;
    demand(sites.contains("no media node takes: 0, 1, 2, 3\n"), sites)?;
    let (moved, document) = (stage.cluster.dir.join("moved.yaml"), stage.cluster.dir.join("operator.yaml"));
    std::fs::write(&moved, std::fs::read_to_string(document)?.replace("cell: 6", "cell: 2"))?;
    let said = stage.trunkline.run(&["apply", "--dry-run", "-f", &moved.display().to_string()]).await?.stderr;
    demand(said.contains("cmp_6 leaves its media pool: no media node takes the calls of cell 2"), said)?;
    talk(stage, "media-4", 5).await?.hang_up().await?;
    check_counted_once(stage, &[0, 1, 0, 0, 1, 1, 1, 1]).await?;
    Ok(json!({"explained": stage.verify().await?}))
}

/// Calls the company of a cell at a node, and returns when the caller hears the agent.
async fn talk(stage: &Stage, node: &str, cell: usize) -> Result<Party, Failure> {
    let (caller, call_id) = (Party::open(400).await?, format!("pool-{cell}-{}", unix_ms()));
    caller.call(&stage.cluster.process(node)?.sip, stage.caller, &dialled(cell), &call_id).await?;
    stage.hears(&caller, 0).await?;
    Ok(caller)
}

/// The call of a cell's agent, through the gateway.
async fn call_of(stage: &Stage, cell: usize) -> Result<Value, Failure> {
    Ok(stage.cluster.rest(OPERATOR_KEY).get(&format!("/v1/agents/agt_{}/call", cell + 3)).await?)
}
