//! `./dev bench roster`: the solver on the shift-scheduling instances of T. Curtois and R. Qu (schedulingbenchmarks.org).

mod check;
mod instance;

use std::path::PathBuf;
use std::process::ExitCode;
use std::time::Instant;

use clap::Parser;
use trunkline_solver::{Problem, Search, Solution, Unsolvable};

use crate::instance::Instance;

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

/// Drafts each instance, checks the roster, and compares its cost with the best known one.
#[derive(Parser)]
struct Options {
    /// The folder with Instance1.txt and the others.
    #[arg(long)]
    data: PathBuf,
    /// The instances, as 1,5,8. Without it, all.
    #[arg(long, value_delimiter = ',')]
    instances: Vec<u32>,
    /// The time for each instance.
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

fn main() -> ExitCode {
    let options = Options::parse();
    if let Some(unknown) =
        options.instances.iter().find(|number| !INSTANCES.iter().any(|it| it.0 == **number))
    {
        eprintln!("instance {unknown} has no best known cost");
        return ExitCode::FAILURE;
    }
    println!("instance  people × days  best known    cost     gap  bar  million moves  seconds");
    let mut passed = true;
    for (number, best, bar) in INSTANCES {
        if options.instances.is_empty() || options.instances.contains(&number) {
            passed &= measure(&options, number, best, bar).unwrap_or_else(|why| {
                eprintln!("instance {number}: {why}");
                false
            });
        }
    }
    if passed { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}

/// Prints an instance's line, and returns whether it meets its bar.
fn measure(options: &Options, number: u32, best: i64, bar: Option<i64>) -> Result<bool, String> {
    let path = options.data.join(format!("Instance{number}.txt"));
    let text = std::fs::read_to_string(&path)
        .map_err(|error| format!("could not read {}: {error}", path.display()))?;
    let instance = Instance::parse(&text)?;
    let began = Instant::now();
    let solution =
        solve(options, &instance.problem((options.hot, options.cold)), began).map_err(|it| it.to_string())?;
    let seconds = began.elapsed().as_secs_f64();
    let cost = check::cost(&instance, &rows(&solution))?;
    if cost != solution.cost {
        return Err(format!("the solver claims a cost of {}, and the check counts {cost}", solution.cost));
    }
    let met = bar.is_none_or(|percent| cost * 100 <= best * (100 + percent));
    println!(
        "{number:8}  {:6} × {:4}  {best:10}  {cost:6}  {:5.1}%  {:>3}  {:13.1}  {seconds:7.1}{}",
        instance.staff.len(),
        instance.day_count,
        (cost - best) as f64 * 100.0 / best as f64,
        bar.map_or("-".to_owned(), |it| format!("{it}%")),
        solution.move_count as f64 / 1e6,
        if met { "" } else { "  missed" },
    );
    Ok(met)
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
