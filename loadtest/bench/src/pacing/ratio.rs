//! A ratio controller, for comparison: it keeps a number of calls for each agent, and drops to 1:1 once the limit is broken.
//!
//! It follows the documented behaviour of VICIdial's `ADAPT_HARD_LIMIT`.

use trunkline_pacing::{Budget, Pool};

#[derive(Debug, Clone, Copy)]
pub(super) struct RatioSettings {
    /// Whether the ratio applies to talking agents as well as to free ones.
    pub(super) counts_talking: bool,
    pub(super) ratio_max: f64,
    /// The number of free agents that it aims at.
    pub(super) free_target: f64,
    /// The part of the limit at which it drops to 1:1, in per cent.
    pub(super) limit_percent: u32,
}

impl RatioSettings {
    /// The settings that an operator might try.
    pub(super) fn candidates(agent_count: usize) -> Vec<Self> {
        let mut targets =
            [0.0, 0.04, 0.06, 0.09, 0.12, 0.16, 0.2].map(|it| (it * agent_count as f64).round()).to_vec();
        targets.dedup();
        let of_all = [1.05, 1.1, 1.2, 1.3, 2.0].map(|ratio| (true, ratio));
        let of_free = [1.25, 1.4, 1.6, 1.8, 2.0, 2.5, 3.0, 4.0, 10.0].map(|ratio| (false, ratio));
        let mut candidates = Vec::new();
        for (counts_talking, ratio_max) in of_all.into_iter().chain(of_free) {
            for &free_target in &targets {
                let settings = |limit_percent| Self { counts_talking, ratio_max, free_target, limit_percent };
                candidates.extend([75, 92].map(settings));
            }
        }
        candidates
    }
}

pub(super) struct RatioController {
    settings: RatioSettings,
    agent_count: usize,
    ratio: f64,
    /// The sum of the spare agents at each tick since the last change of the ratio.
    spare_sum: f64,
    over_limit: bool,
}

impl RatioController {
    pub(super) fn new(settings: RatioSettings, agent_count: usize) -> Self {
        Self { settings, agent_count, ratio: 1.0, spare_sum: 0.0, over_limit: false }
    }

    /// The calls to place at a tick. It reads the abandon rate each minute, changes the ratio every 15 s and dials every 2.5 s.
    pub(super) fn call_count(&mut self, tick: i64, pool: &Pool, budget: Budget) -> usize {
        let RatioSettings { counts_talking, ratio_max, free_target, limit_percent } = self.settings;
        self.spare_sum += pool.free_count as f64 - pool.waiting_count as f64;
        if tick % 120 == 0 {
            let limit_basis_points = budget.limit_basis_points * limit_percent / 100;
            self.over_limit = !Budget { limit_basis_points, ..budget }.within_limit();
        }
        if tick % 30 == 0 {
            let error = std::mem::take(&mut self.spare_sum) / 30.0 - free_target;
            let ratio = self.ratio * (1.0 + error / self.agent_count as f64);
            self.ratio = if self.over_limit { 1.0 } else { ratio.clamp(1.0, ratio_max) };
        }
        if tick % 5 != 0 {
            return 0;
        }
        let talking = if counts_talking { pool.talking_ms.len() } else { 0 };
        let wanted = (self.ratio * (pool.free_count + talking) as f64).round() as usize;
        wanted.saturating_sub(talking + pool.ringing_ms.len() + pool.waiting_count)
    }
}
