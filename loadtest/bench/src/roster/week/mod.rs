//! A week of 500 agents with five skills, drafted as the product drafts it, and by OR-Tools CP-SAT in the same time.

mod centre;
mod task;

use std::io::Write as _;
use std::process::{Command, Stdio};
use std::time::Instant;

use serde::Deserialize;
use serde_json::json;
use trunkline_rig::{Bar, BenchVerdict};

use self::centre::Centre;
use self::task::{Task, Work};
use super::Options;

const AGENT_COUNT: usize = 500;

/// What `cp_sat.py` prints.
#[derive(Deserialize)]
struct PeerAnswer {
    version: String,
    /// Each agent's shift or none, by day.
    rows: Vec<Vec<Option<usize>>>,
    /// No roster with the breaks at their usual times misses fewer quarter-hours.
    missing_count_min: u32,
}

pub(super) fn run(options: &Options, verdict: &mut BenchVerdict) -> Result<(), String> {
    let centre = Centre::new(AGENT_COUNT, options.need_percent, options.seed)?;
    let began = Instant::now();
    let (drafted, move_count) = centre.draft(options.seed, options.moves)?;
    let seconds = began.elapsed().as_secs_f64();

    let task = &centre.task;
    // CP-SAT moves no breaks, so the comparison takes ours back.
    let unmoved: Vec<Work> = drafted.iter().map(|it| task.work(it.agent, it.day, it.shift)).collect();
    let (missing, missing_unmoved) = (task.missing_count(&drafted)?, task.missing_count(&unmoved)?);
    let peer = solve_by_peer(options, task)?;
    let rows = peer.rows.iter().enumerate().flat_map(|(agent, row)| {
        row.iter().enumerate().filter_map(move |(day, shift)| Some(task.work(agent, day, (*shift)?)))
    });
    let missing_peer =
        task.missing_count(&rows.collect::<Vec<_>>()).map_err(|why| format!("CP-SAT: {why}"))?;

    let hours = |quarter_count: u32| f64::from(quarter_count) / 4.0;
    let figures = json!({
        "agents": AGENT_COUNT, "needed_hours": hours(task.needed_count()), "moves": move_count,
        "seconds": (seconds * 10.0).round() / 10.0, "uncovered_hours": hours(missing),
        "uncovered_hours_with_unmoved_breaks": hours(missing_unmoved),
        "cp_sat": { "version": peer.version, "seconds": options.seconds, "uncovered_hours": hours(missing_peer) },
        "lower_bound_hours_with_unmoved_breaks": hours(peer.missing_count_min),
        "ratio": (f64::from(missing_unmoved) * 1_000.0 / f64::from(missing_peer.max(1))).round() / 1_000.0,
    });
    let bars = [
        Bar::at_most("the draft's seconds", seconds.ceil(), options.seconds),
        Bar::at_most("uncovered hours with unmoved breaks", hours(missing_unmoved), hours(missing_peer)),
        Bar::holds(
            "no roster beats the lower bound",
            peer.missing_count_min <= missing_unmoved.min(missing_peer),
        ),
    ];
    verdict.report(&format!("week,need={}%", options.need_percent), figures, bars);
    Ok(())
}

fn solve_by_peer(options: &Options, task: &Task) -> Result<PeerAnswer, String> {
    let failed = |error: std::io::Error| format!("could not run {}: {error}", options.python.display());
    let mut peer = Command::new(&options.python)
        .args(["-c", include_str!("cp_sat.py"), &options.seconds.to_string()])
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .map_err(failed)?;
    if let Some(mut input) = peer.stdin.take() {
        input.write_all(json!(task).to_string().as_bytes()).map_err(failed)?;
    }
    let output = peer.wait_with_output().map_err(failed)?;
    serde_json::from_slice(&output.stdout)
        .map_err(|error| format!("CP-SAT gave no answer ({}): {error}", output.status))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_check_accepts_a_draft_and_names_a_broken_rule() {
        let centre = Centre::new(40, 97, 1).unwrap();
        let (task, (drafted, _)) = (&centre.task, centre.draft(1, Some(100_000)).unwrap());
        assert!(task.missing_count(&drafted).unwrap() * 4 < task.needed_count());
        assert_eq!(task.missing_count(&[]), Ok(task.needed_count()));

        let agent =
            task.agents.iter().position(|it| it.leave_days.is_empty() && it.work_count_max == 160).unwrap();
        let away = task.agents.iter().position(|it| !it.leave_days.is_empty()).unwrap();
        let short = task.shifts.len() - 1;
        for (rule, work) in [
            ("rest", vec![task.work(agent, 0, 22), task.work(agent, 1, 12)]),
            ("hours", (0..6).map(|day| task.work(agent, day, 8)).collect()),
            ("working days", (0..7).map(|day| task.work(agent, day, short)).collect()),
            ("one shift a day", vec![task.work(agent, 0, 0), task.work(agent, 0, 23)]),
            ("leave", vec![task.work(away, task.agents[away].leave_days[0], 8)]),
        ] {
            assert!(task.missing_count(&work).unwrap_err().ends_with(rule), "{rule}");
        }
    }
}
