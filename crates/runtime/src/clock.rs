//! The only code that reads the time.
//!
//! The clock never goes back. If the machine's clock was set back, this clock runs slightly slower until the machine's
//! clock has caught up. Otherwise deadlines would stand still for the difference, and agent-state, whose time never
//! falls, would refuse every new one.
//!
//! The clock of a server process also ignores a jump of the machine's clock ahead, until agent-state has that time too. Otherwise every
//! deadline would pass at once, and live calls would be billed for the difference.
//!
//! Wall time ([`Timestamp`]) is for facts and absolute deadlines. Timers that only limit an attempt (a retry, a
//! connect) use tokio's monotonic time directly and never become a fact.

mod agreed;

use std::sync::{Arc, LazyLock};
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use parking_lot::Mutex;
use rustix::time::{ClockId, clock_gettime};
use tokio::sync::watch;
use trunkline_model::vocabulary::{Millis, Timestamp};

pub use self::agreed::AgreedTime;
use self::agreed::Agreement;

/// How far a clock may differ from agent-state's. A process further ahead would record future times, and its deadlines would be
/// longer than those of other processes.
pub const SKEW_MAX: Millis = Millis(5_000);

/// How often a task that waits for the [`AgreedTime`] looks for it.
const AGREEMENT_CHECKED_EVERY: Duration = Duration::from_millis(200);

/// The longest a sleeper trusts the monotonic clock before it looks at the wall clock again, so that a wall clock that
/// was set forward is noticed.
const LOOK_AGAIN: Duration = Duration::from_secs(1);

/// While the system clock is behind this one, this one runs slower by one part in this many: an hour in three days, too little
/// to matter for a lease.
const CATCH_UP_PARTS: i64 = 64;

/// The first multiple of `interval` at or after `at`, counted from one origin for the whole process. Timers that use it fire
/// together, so that a thread is woken once for all of them.
pub fn aligned(at: tokio::time::Instant, interval: Duration) -> tokio::time::Instant {
    static ORIGIN: LazyLock<tokio::time::Instant> = LazyLock::new(tokio::time::Instant::now);
    let (since, step) = (at.saturating_duration_since(*ORIGIN).as_nanos(), interval.as_nanos().max(1));
    at + Duration::from_nanos(u64::try_from(since.next_multiple_of(step) - since).unwrap_or(0))
}

/// Reads the wall time and sleeps until a time. Cheap to clone.
#[derive(Clone)]
pub struct Clock(Source);

#[derive(Clone)]
enum Source {
    System(Arc<SystemClock>),
    Manual(Arc<watch::Sender<Timestamp>>),
}

struct SystemClock {
    offset: Millis,
    steady: Mutex<Steady>,
    agreement: Mutex<Agreement>,
}

impl SystemClock {
    fn wall(&self) -> Timestamp {
        system_now() + self.offset
    }
}

/// Moves the time of the [`Clock`] it was made with. For tests.
#[derive(Clone)]
pub struct ManualClock(Arc<watch::Sender<Timestamp>>);

impl Clock {
    /// The machine's clock. It never goes back across clones. Separate clocks, or a restarted process, may differ: code that needs
    /// order across them takes the maximum with the times that it has seen.
    pub fn system() -> Self {
        Self::shifted(Millis::ZERO)
    }

    /// The system clock shifted by `offset`, to simulate clock skew.
    pub fn shifted(offset: Millis) -> Self {
        Self::of_machine(offset, None, Agreement::default())
    }

    /// The clock of a server process. `last_agreed` is the [`AgreedTime`] of its previous run. A jump of that time by days counts only
    /// after `jump_wait`.
    pub fn of_server(offset: Millis, last_agreed: Option<Timestamp>, jump_wait: Duration) -> Self {
        Self::of_machine(
            offset,
            Some(time_suspended()),
            Agreement::new(last_agreed, Instant::now(), jump_wait),
        )
    }

    fn of_machine(offset: Millis, suspended: Option<Millis>, agreement: Agreement) -> Self {
        let steady = Mutex::new(Steady { at: system_now() + offset, since: Instant::now(), suspended });
        Self(Source::System(Arc::new(SystemClock { offset, steady, agreement: Mutex::new(agreement) })))
    }

    /// A new clock on the same machine, whose readings are not raised by earlier ones. It follows every jump ahead.
    pub fn afresh(&self) -> Self {
        match &self.0 {
            Source::System(it) => Self::shifted(it.offset),
            Source::Manual(_) => self.clone(),
        }
    }

    /// A clock that stands at `start` until its [`ManualClock`] moves it.
    pub fn manual(start: Timestamp) -> (Self, ManualClock) {
        let (sender, _) = watch::channel(start);
        let sender = Arc::new(sender);
        (Self(Source::Manual(Arc::clone(&sender))), ManualClock(sender))
    }

    /// Whether a [`ManualClock`] moves it, and not the passing of time.
    pub fn is_manual(&self) -> bool {
        matches!(self.0, Source::Manual(_))
    }

    /// The wall time, in ms since the Unix epoch; negative before it.
    pub fn now(&self) -> Timestamp {
        match &self.0 {
            Source::System(it) => it.steady.lock().tell(it.wall(), Instant::now(), time_suspended),
            Source::Manual(time) => *time.borrow(),
        }
    }

    /// Notes agent-state's time `at` of a lease's grant or renewal, which lasts for `ttl`.
    pub fn confirm(&self, at: Timestamp, ttl: Millis) {
        if let Source::System(it) = &self.0 {
            it.agreement.lock().confirm(at.min(it.wall()), Instant::now(), ttl);
        }
    }

    /// `None` while this process holds no lease. A manual clock is the whole cluster's, and needs none.
    pub fn agreed(&self) -> Option<AgreedTime> {
        match &self.0 {
            Source::System(it) => it.agreement.lock().time(Instant::now()),
            Source::Manual(time) => Some(AgreedTime::of_manual_clock(*time.borrow())),
        }
    }

    /// Waits until this process holds a lease. Cancel-safe.
    pub async fn until_agreed(&self) -> AgreedTime {
        loop {
            match self.agreed() {
                Some(agreed) => return agreed,
                None => tokio::time::sleep(AGREEMENT_CHECKED_EVERY).await,
            }
        }
    }

    /// The jump of the cluster's time that the [`AgreedTime`] does not follow yet.
    pub fn pending_jump(&self) -> Option<Millis> {
        let Source::System(it) = &self.0 else { return None };
        it.agreement.lock().pending_jump()
    }

    /// From now on returns no time before `at`, which a peer that this clock must not lag has already seen. Returns how far the
    /// reported time moved forward. A manual clock ignores this.
    pub fn not_before(&self, at: Timestamp) -> Millis {
        let Source::System(it) = &self.0 else { return Millis::ZERO };
        let mut steady = it.steady.lock();
        let now = Instant::now();
        let behind = at.since(steady.tell(it.wall(), now, time_suspended)).max(Millis::ZERO);
        if behind > Millis::ZERO {
            (steady.at, steady.since) = (at, now);
        }
        behind
    }

    /// Resolves once the wall time is `at` or later, at once when it already is; never for `None`. Cancel-safe.
    pub async fn sleep_until(&self, at: Option<Timestamp>) {
        let Some(at) = at else { return std::future::pending().await };
        match &self.0 {
            Source::System(..) => loop {
                let left = at.since(self.now());
                if left <= Millis::ZERO {
                    return;
                }
                let left = Duration::from_millis(left.0.unsigned_abs());
                tokio::time::sleep(left.min(LOOK_AGAIN)).await;
            },
            Source::Manual(time) => {
                let mut seen = time.subscribe();
                if seen.wait_for(|now| *now >= at).await.is_err() {
                    // The sender lives in `self`, so the channel cannot close while we wait.
                    std::future::pending::<()>().await;
                }
            }
        }
    }

    /// Resolves after `span` of wall time.
    pub async fn sleep(&self, span: Millis) {
        self.sleep_until(Some(self.now() + span)).await;
    }
}

impl ManualClock {
    /// Sets the time, forwards or backwards.
    pub fn set(&self, to: Timestamp) {
        self.0.send_replace(to);
    }

    pub fn advance(&self, by: Millis) {
        self.0.send_modify(|now| *now = *now + by);
    }

    pub fn now(&self) -> Timestamp {
        *self.0.borrow()
    }
}

/// The last reading that was the machine's or was requested, and when it was taken.
#[derive(Debug)]
struct Steady {
    at: Timestamp,
    since: Instant,
    /// For a clock that ignores jumps ahead: how long the machine had been suspended at the last of them.
    suspended: Option<Millis>,
}

impl Steady {
    /// The time to report when the system clock shows `wall`: `wall` itself, unless that would go backwards or jump ahead.
    fn tell(&mut self, wall: Timestamp, now: Instant, time_suspended: fn() -> Millis) -> Timestamp {
        let elapsed = millis(now.saturating_duration_since(self.since));
        let earliest = self.at + Millis(elapsed - elapsed / CATCH_UP_PARTS);
        if wall < earliest {
            return earliest;
        }
        let mut expected = self.at + Millis(elapsed);
        if let Some(before) = self.suspended.as_mut().filter(|_| wall.since(expected) > SKEW_MAX) {
            // A suspend is no jump: a lease must be found lapsed after it.
            let slept = time_suspended() - *before;
            if slept > Millis::from_secs(1) {
                (expected, *before) = (expected + slept, *before + slept);
            }
            if wall.since(expected) > SKEW_MAX {
                // Not `now`, which would lose a fraction of a millisecond at each reading.
                self.since += Duration::from_millis(elapsed.unsigned_abs());
                self.at = expected;
                return expected;
            }
        }
        (self.at, self.since) = (wall, now);
        wall
    }
}

/// How long the machine has been suspended since its start.
fn time_suspended() -> Millis {
    let read = |id| millis(clock_gettime(id).try_into().unwrap_or_default());
    Millis(read(ClockId::Boottime) - read(ClockId::Monotonic))
}

fn millis(span: Duration) -> i64 {
    i64::try_from(span.as_millis()).unwrap_or(i64::MAX)
}

fn system_now() -> Timestamp {
    match SystemTime::now().duration_since(UNIX_EPOCH) {
        Ok(since) => Timestamp(millis(since)),
        Err(before) => Timestamp(-millis(before.duration())),
    }
}

#[cfg(test)]
mod tests {
    use futures::FutureExt;

    use super::*;

    const AWAKE: fn() -> Millis = || Millis::ZERO;

    #[tokio::test]
    async fn a_sleeper_wakes_when_its_time_has_come_and_never_without_one() {
        let (clock, hand) = Clock::manual(Timestamp(100));
        let mut sleeper = Box::pin(clock.sleep_until(Some(Timestamp(200))));
        assert_eq!((&mut sleeper).now_or_never(), None);
        hand.advance(Millis(99));
        assert_eq!((&mut sleeper).now_or_never(), None);
        hand.advance(Millis(1));
        assert_eq!((&mut sleeper).now_or_never(), Some(()));
        assert_eq!(clock.sleep_until(Some(Timestamp(5))).now_or_never(), Some(()));
        assert_eq!(clock.sleep_until(None).now_or_never(), None);
    }

    #[tokio::test]
    async fn the_system_clock_reaches_a_deadline_not_before_it() {
        let clock = Clock::system();
        let at = clock.now() + Millis(5);
        clock.sleep_until(Some(at)).await;
        assert!(clock.now() >= at);
    }

    #[test]
    fn a_machine_clock_set_back_an_hour_stops_no_deadline_and_is_met_again() {
        let start = Instant::now();
        let after = |ms| start + Duration::from_millis(ms);
        let hour = 3_600_000;
        let mut steady = Steady { at: Timestamp(hour), since: start, suspended: None };
        assert_eq!(steady.tell(Timestamp(hour + 1_000), after(1_000), AWAKE), Timestamp(hour + 1_000));
        // Set back an hour: what was due in a second is due in a second.
        assert_eq!(steady.tell(Timestamp(2_000), after(2_000), AWAKE), Timestamp(hour + 1_985));
        let mut last = Timestamp(hour + 1_985);
        for ms in (3_000..65 * 3_600_000).step_by(600_000) {
            let told = steady.tell(Timestamp(i64::try_from(ms).unwrap()), after(ms), AWAKE);
            assert!(told > last, "it never goes back");
            last = told;
        }
        assert_eq!(
            steady.tell(Timestamp(65 * hour), after(65 * 3_600_000), AWAKE),
            Timestamp(65 * hour),
            "met again"
        );
        // Set forward: at once.
        assert_eq!(steady.tell(Timestamp(99 * hour), after(65 * 3_600_001), AWAKE), Timestamp(99 * hour));
    }

    #[test]
    fn a_servers_clock_follows_a_suspend_and_no_jump_ahead() {
        let (start, year) = (Instant::now(), 365 * Millis::DAY.0);
        let mut steady = Steady { at: Timestamp(0), since: start, suspended: Some(Millis::ZERO) };
        let mut tell = |wall, micros, suspended| {
            steady.tell(Timestamp(wall), start + Duration::from_micros(micros), suspended).0
        };
        assert_eq!(tell(4_000, 1_000_000, AWAKE), 4_000, "a small step");
        let readings = (1..=100_000).map(|count| tell(year, 1_000_000 + count * 600, AWAKE));
        assert_eq!(readings.last(), Some(64_000));
        assert_eq!(tell(63_900, 61_000_000, AWAKE), 64_000, "corrected, and it does not go back");
        assert_eq!(tell(665_000, 62_000_000, || Millis(600_000)), 665_000);
        assert_eq!(tell(1_266_000, 63_000_000, || Millis(600_000)), 666_000, "the suspend counts once");
    }

    #[test]
    fn the_agreed_time_needs_a_lease_and_is_ahead_of_neither_agent_state_nor_the_machine() {
        let (right, year, ttl) = (Clock::system(), Millis(365 * Millis::DAY.0), Millis::DAY);
        let (ahead, now) = (Clock::shifted(year), right.now());
        assert_eq!(ahead.agreed(), None);
        ahead.confirm(now, ttl);
        assert_eq!(ahead.agreed().map(AgreedTime::get), Some(now));
        right.not_before(now + year);
        right.confirm(now + year, ttl);
        assert!(right.agreed().unwrap().get() <= right.afresh().now());
    }

    #[test]
    fn a_clock_is_not_behind_a_time_that_was_seen() {
        let clock = Clock::system();
        let seen = clock.now() + Millis(3_600_000);
        let moved = clock.clone().not_before(seen);
        assert!(clock.now() >= seen && moved > Millis(3_500_000));
        assert_eq!(clock.not_before(Timestamp(0)), Millis::ZERO);
        assert!(clock.now() >= seen);
    }
}
