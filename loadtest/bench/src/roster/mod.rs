//! `./dev bench roster`: the solver on a week with skills, and on the shift-scheduling instances of T. Curtois and R. Qu
//! (schedulingbenchmarks.org).

mod check;
mod instance;
mod week;

use std::path::PathBuf;
use std::time::Instant;

use serde_json::json;
use trunkline_rig::{Bar, BenchVerdict};
use trunkline_solver::{Problem, Search, Solution, Unsolvable};

use self::instance::Instance;

/// Each instance, its best known cost, and by how many percent a roster may exceed it.
const INSTANCES: [(u32, i64, Option<i64>); 14] = [
    (1, 607, Some(5)),
    (2, 828, Some(5)),
    (4, 1716, Some(5)),
    (5, 1143, Some(5)),
    (7, 1056, Some(5)),
    (8, 1300, Some(25)),
    (10, 4631, Some(5)),
    (11, 3443, Some(5)),
    (13, 1348, None),
    (14, 1278, Some(25)),
    (16, 3225, Some(25)),
    (17, 5746, Some(25)),
    (19, 3149, None),
    (20, 4769, None),
];
/// The moves between two readings of the clock.
const BATCH_MOVE_COUNT: u64 = 20_000;

#[derive(Debug, clap::Args)]
pub struct Options {
    /// The folder with Instance1.txt and the others.
    #[arg(long)]
    data: PathBuf,
    /// A Python with OR-Tools.
    #[arg(long)]
    python: PathBuf,
    /// Only the week with skills.
    #[arg(long, conflicts_with = "instances")]
    week: bool,
    /// The week's need, in percent of the contracts' hours.
    #[arg(long, default_value_t = 97)]
    need_percent: u32,
    /// Only these instances, as 1,5,8.
    #[arg(long, value_delimiter = ',')]
    instances: Vec<u32>,
    /// The time for each instance, and for the week.
    #[arg(long, default_value_t = 60.0)]
    seconds: f64,
    /// The moves for each instance, instead of a time. The result is then repeatable.
    #[arg(long)]
    moves: Option<u64>,
    /// The solver's seed.
    #[arg(long, default_value_t = 1)]
    seed: u64,
    /// The first temperature.
    #[arg(long, default_value_t = 30.0)]
    hot: f64,
    /// The last temperature.
    #[arg(long, default_value_t = 0.5)]
    cold: f64,
}

/// Drafts the week beside its peer. Then drafts each instance, checks the roster, and compares its cost with the best known one.
pub fn run(options: &Options, verdict: &mut BenchVerdict) -> Result<(), String> {
    if let Some(unknown) =
        options.instances.iter().find(|number| !INSTANCES.iter().any(|it| it.0 == **number))
    {
        return Err(format!("instance {unknown} has no best known cost"));
    }
    if options.instances.is_empty() {
        week::run(options, verdict).map_err(|why| format!("the week: {why}"))?;
    }
    for known @ (number, ..) in INSTANCES {
        if (options.instances.is_empty() && !options.week) || options.instances.contains(&number) {
            measure(options, known, verdict).map_err(|why| format!("instance {number}: {why}"))?;
        }
    }
    Ok(())
}

fn measure(
    options: &Options,
    (number, best, gap_percent_max): (u32, i64, Option<i64>),
    verdict: &mut BenchVerdict,
) -> Result<(), String> {
    let path = options.data.join(format!("Instance{number}.txt"));
    let text = std::fs::read_to_string(&path)
        .map_err(|error| format!("could not read {}: {error}", path.display()))?;
    let instance = Instance::parse(&text)?;
    let began = Instant::now();
    let solution =
        solve(options, &instance.problem((options.hot, options.cold)), began).map_err(|it| it.to_string())?;
    let seconds = began.elapsed().as_secs_f64();
    let cost = check::cost(&instance, &rows(&solution))?;
    let figures = json!({
        "people": instance.staff.len(), "days": instance.day_count, "best_known_cost": best, "cost": cost,
        "gap_percent": ((cost - best) as f64 * 1_000.0 / best as f64).round() / 10.0, "moves": solution.move_count,
        "seconds": (seconds * 10.0).round() / 10.0,
    });
    let agreed = Bar::holds("the solver and the check count the same cost", cost == solution.cost);
    let gap = gap_percent_max.map(|percent| Bar::at_most("cost", cost, best * (100 + percent) / 100));
    verdict.report(&format!("instance={number}"), figures, gap.into_iter().chain([agreed]));
    Ok(())
}

fn solve(options: &Options, problem: &Problem, began: Instant) -> Result<Solution, Unsolvable> {
    if let Some(move_count) = options.moves {
        return trunkline_solver::solve(problem, options.seed, move_count, |_| true);
    }
    let mut search = Search::new(problem, options.seed)?;
    loop {
        // The rest of the time is for the final descent.
        let progress = began.elapsed().as_secs_f64() / (options.seconds * 0.98);
        if progress >= 1.0 {
            return Ok(search.finish());
        }
        search.advance(BATCH_MOVE_COUNT, progress);
    }
}

fn rows(solution: &Solution) -> Vec<Vec<usize>> {
    solution.rows.iter().map(|row| row.iter().copied().map(usize::from).collect()).collect()
}
