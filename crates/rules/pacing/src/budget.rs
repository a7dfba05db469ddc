//! The abandon budget of a campaign's period.

/// 100 % in basis points.
const WHOLE: u128 = 10_000;

/// The answered calls of a period, and the share of them that may be abandoned.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Budget {
    /// The limit; 300 is 3 %.
    pub limit_basis_points: u32,
    /// Answered calls that reached an agent.
    pub connected_count: u64,
    /// Answered calls that reached none in time.
    pub abandoned_count: u64,
}

impl Budget {
    /// How many calls may be under way beyond the free agents. With that many, the limit holds even if every call is answered and
    /// no agent becomes free: it is the largest `U` with `A + U <= limit * (C + A + U)`.
    pub fn uncovered_count_max(&self) -> u64 {
        let abandoned_count_max = self.abandoned_count_max();
        u64::try_from(abandoned_count_max.saturating_sub(self.abandoned_count.into())).unwrap_or(u64::MAX)
    }

    /// Whether the abandon rate is at most the limit.
    pub fn within_limit(&self) -> bool {
        u128::from(self.abandoned_count) <= self.abandoned_count_max()
    }

    /// The abandoned calls that the answered ones have earned and that are not spent; negative over the limit.
    pub fn credit(&self) -> f64 {
        let (connected, abandoned) = (self.connected_count as f64, self.abandoned_count as f64);
        self.limit() * (connected + abandoned) - abandoned
    }

    pub(crate) fn limit(&self) -> f64 {
        f64::from(self.limit_basis_points) / WHOLE as f64
    }

    fn abandoned_count_max(&self) -> u128 {
        let limit = u128::from(self.limit_basis_points);
        (limit * u128::from(self.connected_count))
            .checked_div(WHOLE.saturating_sub(limit))
            .unwrap_or(u128::MAX)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn budget(limit_basis_points: u32, connected_count: u64, abandoned_count: u64) -> Budget {
        Budget { limit_basis_points, connected_count, abandoned_count }
    }

    #[test]
    fn connected_calls_earn_uncovered_ones() {
        for (limit, connected, abandoned, uncovered) in [
            (300, 32, 0, 0),
            (300, 33, 0, 1),
            (100, 98, 0, 0),
            (100, 99, 0, 1),
            (300, 970, 20, 10),
            (300, 970, 30, 0),
            (300, 970, 31, 0),
            (0, 1_000_000, 0, 0),
        ] {
            let budget = budget(limit, connected, abandoned);
            assert_eq!(budget.uncovered_count_max(), uncovered, "{budget:?}");
        }
    }

    #[test]
    fn the_limit_holds_when_all_uncovered_calls_are_abandoned_but_not_with_one_more() {
        for limit in [1, 100, 250, 300, 5_000] {
            for connected in (0..3_000).step_by(7) {
                let abandoned = budget(limit, connected, 0).uncovered_count_max();
                let within =
                    |abandoned: u64| 10_000 * abandoned <= u64::from(limit) * (connected + abandoned);
                assert!(within(abandoned) && budget(limit, connected, abandoned).within_limit());
                assert!(!within(abandoned + 1) && !budget(limit, connected, abandoned + 1).within_limit());
            }
        }
    }
}
