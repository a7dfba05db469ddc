//! Rate limit per client: a number of requests a second or a minute, with a burst of the same size.

use std::collections::HashMap;

/// The most clients tracked at a time. Beyond it, those whose full burst is available again are evicted.
const COUNT_MAX: usize = 10_000;
const SECOND_US: i64 = 1_000_000;

/// The generic cell rate algorithm (ITU-T I.371): for each client the time, in microseconds, at which its requests so far
/// would have been spread evenly.
pub(crate) struct Rates {
    /// The time that one request takes up; zero for no bound.
    every_us: i64,
    /// The time that a full burst takes up.
    period_us: i64,
    spread_until: HashMap<String, i64>,
}

impl Rates {
    /// `per_second` is zero for no bound.
    pub(crate) fn new(per_second: u32) -> Self {
        Self::per(SECOND_US, per_second)
    }

    /// `count` is zero for no bound.
    pub(crate) fn per_minute(count: u32) -> Self {
        Self::per(60 * SECOND_US, count)
    }

    fn per(period_us: i64, count: u32) -> Self {
        let every_us = period_us.checked_div(i64::from(count)).unwrap_or(0);
        Self { every_us, period_us, spread_until: HashMap::new() }
    }

    pub(crate) fn bounded(&self) -> bool {
        self.every_us > 0
    }

    /// Whether a client may ask at a time in microseconds.
    pub(crate) fn take(&mut self, client: &str, now: i64) -> bool {
        self.take_many(client, now, 1)
    }

    /// The same for a request that counts as `count`. One that exceeds a full burst counts as a full burst.
    pub(crate) fn take_many(&mut self, client: &str, now: i64, count: usize) -> bool {
        let cost_us =
            self.every_us.saturating_mul(i64::try_from(count).unwrap_or(i64::MAX)).min(self.period_us);
        if self.spread_until.len() >= COUNT_MAX {
            self.spread_until.retain(|_, until| *until > now);
        }
        let until = self.spread_until.get(client).copied().unwrap_or(now).max(now) + cost_us;
        let may = until - now <= self.period_us;
        if may {
            self.spread_until.insert(client.to_owned(), until);
        }
        may
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_client_asks_so_often_a_second_and_not_more() {
        let mut rates = Rates::new(4);
        let mut asked = |client: &str, now| (0..10).filter(|_| rates.take(client, now)).count();
        assert_eq!(asked("aurora", 0), 4);
        assert_eq!(asked("boreal", 0), 4, "each for itself");
        assert_eq!(asked("aurora", SECOND_US / 4), 1);
        assert_eq!(asked("aurora", SECOND_US / 4), 0);
        assert_eq!(asked("aurora", 10 * SECOND_US), 4, "a pause saves up a second's requests at most");
        assert!(!Rates::new(0).bounded());
    }
}
