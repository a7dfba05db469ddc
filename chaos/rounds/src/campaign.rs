//! The round `break-a-campaign`: a predictive campaign runs while the dialler, a media node, a trunk and the Raft leader die.
//!
//! The carriers' own logs say whether a number was ever called twice at once.

use std::collections::BTreeSet;
use std::path::Path;
use std::time::{Duration, Instant};

use serde_json::json;
use trunkline_loadtest::campaign::carrier::{CarrierCall, called_twice_at_once};
use trunkline_loadtest::campaign::floor::{CampaignFloor, Size};
use trunkline_rig::{Failure, Process, Shape, unix_ms, until};

use crate::taking_over::Outcome;

pub const NAME: &str = "break-a-campaign";
pub const WHAT: &str =
    "kill -9 the dialler, a media node, a trunk and the Raft leader during a predictive campaign";

const SIZE: Size = Size { lead_count: 150, agent_count: 12, attempt_count_max: 2 };
/// How many more calls the carriers see before each fault.
const CALLS_BETWEEN: usize = 20;

/// Plays the round on a cluster of its own.
///
/// # Errors
/// When it cannot be carried through, or the campaign does not go on after a fault.
pub async fn play(dir: &Path, program: &Path) -> Result<Outcome, Failure> {
    let began = Instant::now();
    let mut floor = CampaignFloor::start(&dir.join(NAME), program, Shape::default(), SIZE).await?;
    for name in ["dialler", "media", "leader"] {
        goes_on(&floor).await?;
        let victim =
            if name == "leader" { floor.cluster.leader().await } else { floor.cluster.of(name).next() };
        restart(victim.ok_or_else(|| Failure::new(format!("there is no {name}")))?, program).await?;
    }
    goes_on(&floor).await?;
    eprintln!("chaos: hit a trunk");
    // Its calls end with it. The node hangs up on them when their audio stays away.
    let (lost_at, trunk) = (unix_ms(), &mut floor.carriers[0]);
    trunk.ended(Duration::ZERO).await;
    floor.finished(Duration::from_secs(300)).await?;

    let mut calls = floor.calls();
    calls
        .iter_mut()
        .filter(|it| it.invited_at <= lost_at && it.ended_at().is_none())
        .for_each(|it| end(it, lost_at));
    let numbers: BTreeSet<&str> = calls.iter().map(|it| it.number.as_str()).collect();
    let begun_count = floor.facts("contacts", "AttemptBegun").await?.len();
    let (twice, violations) = (called_twice_at_once(&calls), floor.violations().await?);
    let checks = [
        ("no number is called twice at once", twice.is_empty(), twice.join(", ")),
        (
            "each call is in the log",
            calls.len() <= begun_count,
            format!("{} calls, {begun_count} attempts", calls.len()),
        ),
        ("trunkline verify finds nothing", violations.is_empty(), violations.join("; ")),
    ];
    Ok(Outcome {
        name: NAME,
        seconds: began.elapsed().as_secs(),
        call_count: calls.len(),
        silence_ms_max: 0,
        failed: checks.into_iter().filter(|it| !it.1).map(|(promise, _, found)| (promise, found)).collect(),
        figures: json!({ "leads": SIZE.lead_count, "numbers_called": numbers.len(), "attempts_begun": begun_count }),
    })
}

fn end(call: &mut CarrierCall, at: i64) {
    (call.response, call.bye) = (call.response.or(Some((0, at))), Some((true, at)));
}

async fn goes_on(floor: &CampaignFloor) -> Result<(), Failure> {
    let wanted = floor.calls().len() + CALLS_BETWEEN;
    until("more calls", async || match floor.calls().len() {
        count if count >= wanted => Ok(()),
        count => Err(format!("{count} of {wanted}")),
    })
    .await
}

async fn restart(victim: &Process, program: &Path) -> Result<(), Failure> {
    eprintln!("chaos: hit {}", victim.name);
    victim.kill().await?;
    victim.start(program)?;
    victim.ready().await
}
