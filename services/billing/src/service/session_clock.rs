//! The time up to which running invoices count the sessions that go on.
//!
//! A pause of the whole cluster is an outage, but the agents log says so only a moment after it. Until then the pause must not
//! count: the running invoice would charge it, and then fall.

use std::time::Duration;

use trunkline_model::vocabulary::{Millis, Timestamp};
use trunkline_runtime::clock::Clock;
use trunkline_runtime::pause::{PauseWatch, running_time};

/// The running time in which agent-state records an outage and billing reads it.
const RECORDED_WITHIN: Duration = Duration::from_secs(2);

pub(super) struct SessionClock {
    watch: PauseWatch,
    /// The recent pauses in sum.
    behind: Millis,
    /// The running time at which the last one was noticed.
    noticed_at: Duration,
}

impl SessionClock {
    pub fn new(clock: &Clock) -> Self {
        Self { watch: PauseWatch::begin(clock), behind: Millis::ZERO, noticed_at: Duration::ZERO }
    }

    pub fn now(&mut self, clock: &Clock) -> Timestamp {
        let (now, paused) = (clock.now(), self.watch.take());
        now - self.behind(paused, running_time())
    }

    fn behind(&mut self, paused: Option<Millis>, running: Duration) -> Millis {
        if self.noticed_at + RECORDED_WITHIN <= running {
            self.behind = Millis::ZERO;
        }
        if let Some(paused) = paused {
            (self.behind, self.noticed_at) = (self.behind + paused, running);
        }
        self.behind
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pauses_do_not_count_until_the_process_has_run_for_two_seconds() {
        let mut clock = SessionClock::new(&Clock::manual(Timestamp(0)).0);
        for (running_ms, paused_ms, behind_ms) in [
            (0, None, 0),
            (100, Some(30_000), 30_000),
            (2_099, Some(500), 30_500),
            (4_098, None, 30_500),
            (4_099, None, 0),
        ] {
            assert_eq!(
                clock.behind(paused_ms.map(Millis), Duration::from_millis(running_ms)),
                Millis(behind_ms)
            );
        }
    }
}
