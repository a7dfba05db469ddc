//! `./dev bench pacing`: the dialler's pacer beside progressive dialling and a tuned ratio controller, in simulated shifts.

mod ratio;
mod shift;
mod world;

use std::path::{Path, PathBuf};

use serde_json::json;
use trunkline_rig::{Bar, BenchVerdict};

use self::ratio::RatioSettings;
use self::shift::{Pacing, ShiftTotals, play};
use self::world::{AnswerRate, World};

/// The ratio controller is tuned on shifts that the comparison does not use.
const TUNING_SEEDS: std::ops::Range<u64> = 1_000_000..1_000_008;
/// The pacer's least utilisation in percent, by team size. It holds for real talk times, a drifting answer rate and a limit of 3 %.
const UTILISATION_PERCENT_MIN: [(usize, f64); 5] =
    [(5, 84.0), (10, 86.5), (20, 89.5), (50, 93.0), (200, 96.0)];
/// The same with `--shocks`.
const SHOCKS_UTILISATION_PERCENT_MIN: [(usize, f64); 1] = [(20, 82.0)];

#[derive(Debug, clap::Args)]
pub struct Options {
    /// The sizes of the team.
    #[arg(long, value_delimiter = ',', default_value = "5,10,20,50,200")]
    agents: Vec<usize>,
    /// The abandon limit; 300 is 3 %.
    #[arg(long, default_value_t = 300)]
    limit_basis_points: u32,
    /// How many shifts of eight hours each figure is the mean of.
    #[arg(long, default_value_t = 100, value_parser = clap::value_parser!(u64).range(1..))]
    shifts: u64,
    /// Let the answer rate leap from 15 to 90 % for ten minutes of each hour.
    #[arg(long, conflicts_with = "answer_rate")]
    shocks: bool,
    /// Keep the answer rate at this share, from 0 to 1.
    #[arg(long)]
    answer_rate: Option<f64>,
    /// A CSV file with real talk times in its column `talk_s`.
    #[arg(long)]
    talk_times: Option<PathBuf>,
}

pub fn run(options: &Options, verdict: &mut BenchVerdict) -> Result<(), String> {
    let talks_ms = options.talk_times.as_deref().map(talk_times).transpose()?.unwrap_or_default();
    let moving = if options.shocks { AnswerRate::Shocks } else { AnswerRate::Drifting };
    let answer_rate = options.answer_rate.map_or(moving, AnswerRate::Steady);
    let (world, limit) =
        (World { answer_rate, talks_ms: &talks_ms, shift_minutes: 480 }, options.limit_basis_points);
    let standard = limit == 300 && !talks_ms.is_empty();
    let goals: &[(usize, f64)] = match answer_rate {
        AnswerRate::Drifting => &UTILISATION_PERCENT_MIN,
        AnswerRate::Shocks => &SHOCKS_UTILISATION_PERCENT_MIN,
        AnswerRate::Steady(_) => &[],
    };
    for &agent_count in &options.agents {
        let ratio = tuned_ratio(world, agent_count, limit).map(|settings| ("ratio", Pacing::Ratio(settings)));
        let pacings =
            [Some(("progressive", Pacing::Progressive)), ratio, Some(("predictive", Pacing::Predictive))];
        for (name, pacing) in pacings.into_iter().flatten() {
            let shifts: Vec<_> =
                (0..options.shifts).map(|seed| play(world, agent_count, limit, pacing, seed)).collect();
            let mean = |of: fn(&ShiftTotals) -> f64| {
                (100.0 * shifts.iter().map(of).sum::<f64>() / shifts.len() as f64).round() / 100.0
            };
            let utilisation = mean(ShiftTotals::utilisation_percent);
            let over_limit_count = shifts.iter().filter(|it| it.exceeded).count();
            let figures = json!({
                "limit_basis_points": limit,
                "real_talk_times": !talks_ms.is_empty(),
                "shifts": shifts.len(),
                "utilisation_percent": utilisation,
                "idle_seconds_per_conversation": mean(|it| it.idle_ms as f64 / 1e3 / it.budget.connected_count as f64),
                "abandoned_percent": mean(|it| {
                    100.0 * it.budget.abandoned_count as f64 / (it.budget.connected_count + it.budget.abandoned_count) as f64
                }),
                "shifts_ever_over_limit": over_limit_count,
                "shifts_ending_over_limit": shifts.iter().filter(|it| !it.budget.within_limit()).count(),
            });
            let mut bars = Vec::new();
            if matches!(pacing, Pacing::Predictive) {
                bars.push(Bar::at_most("shifts_ever_over_limit", over_limit_count, 0));
                let least = goals.iter().find(|it| standard && it.0 == agent_count);
                bars.extend(least.map(|it| Bar::at_least("utilisation_percent", utilisation, it.1)));
            }
            verdict.report(&format!("{name}/agents={agent_count}"), figures, bars);
        }
    }
    Ok(())
}

/// The busiest of the settings that end each tuning shift within the limit.
fn tuned_ratio(world: World, agent_count: usize, limit: u32) -> Option<RatioSettings> {
    let judged = RatioSettings::candidates(agent_count).into_iter().filter_map(|settings| {
        let shifts = TUNING_SEEDS.map(|seed| play(world, agent_count, limit, Pacing::Ratio(settings), seed));
        let sum: Option<f64> =
            shifts.map(|it| it.budget.within_limit().then(|| it.utilisation_percent())).sum();
        Some((settings, sum?))
    });
    judged.max_by(|one, other| one.1.total_cmp(&other.1)).map(|(settings, _)| settings)
}

fn talk_times(path: &Path) -> Result<Vec<i64>, String> {
    let place = path.display();
    let text = std::fs::read_to_string(path).map_err(|error| format!("could not read {place}: {error}"))?;
    let mut rows = text.trim_start_matches('\u{feff}').lines().map(|line| line.split([',', ';']));
    let column = rows.next().and_then(|mut names| names.position(|name| name == "talk_s"));
    let column = column.ok_or_else(|| format!("{place} has no column talk_s"))?;
    let seconds = rows.map(|mut row| row.nth(column)?.parse::<u32>().ok());
    let ms = |(line, seconds): (usize, Option<u32>)| {
        seconds
            .map(|it| i64::from(it) * 1_000)
            .ok_or_else(|| format!("{place}:{line}: talk_s is no whole number"))
    };
    (2..).zip(seconds).map(ms).collect()
}
