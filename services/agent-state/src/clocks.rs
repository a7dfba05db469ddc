//! Compares this replica's clock with those of the other voters, and decides which time to stamp into a command and
//! whether this replica may lead.
//!
//! The rule is `trunkline_agent_state_rules::clocks`. Every voter asks the others for their time every second. What
//! is absent: a replica that has not compared its clock, or is too far ahead, stamps no command, stands for no election
//! and sends no heartbeat. Between two comparisons, the monotonic clock, which cannot be set, guards the wall clock: a
//! leader whose clock is set ahead stamps no more commands.

use std::sync::Arc;
use std::time::Duration;

use tokio::sync::{Notify, watch};
use tokio::time::Instant;
use trunkline_agent_state_rules::clocks::{Verdict, ahead, judge, jumped};
use trunkline_model::vocabulary::{Millis, Timestamp};
use trunkline_runtime::clock::Clock;
use trunkline_runtime::health::Component;

use crate::config::Config;
use crate::raft::{ANSWER_TIME_MAX, Consensus, PeerPoller, majority_of};

/// The pause between two comparisons.
const ROUND: Duration = Duration::from_secs(1);
/// The pause between comparisons while the replica is blocked on one.
const ROUND_SOON: Duration = Duration::from_millis(100);
/// How long such a comparison waits for the remaining voters once a majority has answered: an unresponsive voter must not delay
/// a start.
const GRACE: Duration = Duration::from_millis(50);
/// How long a replica that has just started waits for the clocks of a majority. Then it may stand for election anyway: voters of an
/// older version report no clock, and without a majority no leader is elected.
const UNHEARD_AFTER: Duration = Duration::from_secs(2);
/// The longest that a sleep lasts before it rechecks the time.
const LOOK_AGAIN: Duration = Duration::from_secs(1);

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ClockError {
    #[error("this clock is not compared with the other voters' yet")]
    NotCompared,
    #[error("this clock is {} ahead of the other voters'", seconds(*by))]
    Off { by: Millis },
    #[error("this clock jumped {} ahead and is compared again", seconds(*by))]
    Jumped { by: Millis },
}

fn seconds(span: Millis) -> String {
    let tenths = span.0.unsigned_abs() / 100;
    format!("{}.{} s", tenths / 10, tenths % 10)
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Trust {
    /// There is no other voter, so there is nothing to compare with.
    Alone,
    /// It was not compared since the start.
    Waits,
    /// Fewer than a majority reported their clocks in time.
    Unheard,
    Agrees {
        /// Its reading when it was compared.
        at: Timestamp,
        /// When that was.
        since: Instant,
    },
    /// It is ahead of the others.
    Off { by: Millis },
    /// It was set ahead since it was compared.
    Jumped { by: Millis },
}

impl Trust {
    /// Whether this replica may lead.
    pub fn permits(self) -> Result<(), ClockError> {
        match self {
            Self::Alone | Self::Unheard | Self::Agrees { .. } => Ok(()),
            Self::Waits => Err(ClockError::NotCompared),
            Self::Off { by } => Err(ClockError::Off { by }),
            Self::Jumped { by } => Err(ClockError::Jumped { by }),
        }
    }

    /// Whether the replica is blocked until the next comparison.
    fn waits(self) -> bool {
        matches!(self, Self::Waits | Self::Jumped { .. })
    }
}

/// This replica's clock. Cheap to clone; clones share their state.
#[derive(Clone)]
pub struct Clocks(Arc<ClocksInner>);

struct ClocksInner {
    afresh: ClockFactory,
    skew_max: Millis,
    /// The clock that stamps commands. It never goes back, so it is replaced after a wrong reading.
    told: watch::Sender<Clock>,
    trust: watch::Sender<Trust>,
    /// Requests an immediate comparison.
    wanted: Notify,
}

/// Creates a clock of this machine that is independent of the times that earlier ones returned.
pub type ClockFactory = Arc<dyn Fn() -> Clock + Send + Sync>;

impl Clocks {
    /// `clock` timestamps commands until a comparison replaces it. It may be up to `skew_max` ahead of the other voters' clocks.
    pub fn new(clock: Clock, afresh: ClockFactory, skew_max: Millis) -> Self {
        let (told, _) = watch::channel(clock);
        let (trust, _) = watch::channel(Trust::Waits);
        Self(Arc::new(ClocksInner { afresh, skew_max, told, trust, wanted: Notify::new() }))
    }

    /// The machine's clock, regardless of earlier readings. This is what voters compare.
    pub fn wall(&self) -> Timestamp {
        (self.0.afresh)().now()
    }

    /// The time for uses other than commands. It may be wrong while [`Clocks::trust`] forbids leading.
    pub fn now(&self) -> Timestamp {
        self.0.told.borrow().now()
    }

    pub(crate) fn is_manual(&self) -> bool {
        self.0.told.borrow().is_manual()
    }

    /// The time to stamp into a command.
    ///
    /// # Errors
    /// When this replica must not lead, or its clock was set ahead since it was compared.
    pub fn stamp(&self) -> Result<Timestamp, ClockError> {
        let (now, trust) = (self.now(), self.trust());
        trust.permits()?;
        let Some(by) = self.jumped(trust, now) else { return Ok(now) };
        if self.0.trust.send_replace(Trust::Jumped { by }).permits().is_ok() {
            tracing::warn!(ahead_ms = by.0, "this clock jumped ahead and is compared again");
        }
        self.0.wanted.notify_one();
        Err(ClockError::Jumped { by })
    }

    fn jumped(&self, trust: Trust, now: Timestamp) -> Option<Millis> {
        let Trust::Agrees { at, since } = trust else { return None };
        jumped(at, millis(since.elapsed()), now, self.0.skew_max)
    }

    /// Ensures that no later reading is before `at`, the state machine's time. Returns how far the clock was moved.
    pub fn not_before(&self, at: Timestamp) -> Millis {
        let moved = self.0.told.borrow().not_before(at);
        if moved > Millis::ZERO {
            self.0.trust.send_if_modified(|trust| {
                // The state machine's time counts as a comparison: stamping it again changes nothing.
                if let Trust::Agrees { .. } = trust {
                    *trust = Trust::Agrees { at, since: Instant::now() };
                }
                false
            });
        }
        moved
    }

    /// Resolves once the time is `at` or later; never for `None`. Cancel-safe.
    pub async fn sleep_until(&self, at: Option<Timestamp>) {
        loop {
            let clock = self.0.told.borrow().clone();
            tokio::select! {
                () = clock.sleep_until(at) => return,
                // The clock may have been replaced.
                () = tokio::time::sleep(LOOK_AGAIN) => {}
            }
        }
    }

    pub fn trust(&self) -> Trust {
        *self.0.trust.borrow()
    }

    pub fn watch(&self) -> watch::Receiver<Trust> {
        self.0.trust.subscribe()
    }

    /// Applies the result of a comparison; returns the previous trust.
    fn compared(&self, compared: &Compared, began: &RoundStart) -> Trust {
        let before = self.trust();
        // A clock that was found ahead is trusted again only well within the bound, so that a clock at the bound does not flap.
        let skew_max = match before {
            Trust::Off { .. } => Millis(self.0.skew_max.0 / 2),
            _ => self.0.skew_max,
        };
        let trust = match judge(&compared.offsets, compared.voter_count, skew_max) {
            _ if compared.voter_count == 1 => Trust::Alone,
            Some(Verdict::Off { by }) => Trust::Off { by },
            // The state machine's time was adopted during the round, and is more recent.
            Some(Verdict::Agrees) if matches!(before, Trust::Agrees { since, .. } if since > began.at) => {
                before
            }
            Some(Verdict::Agrees) => {
                let continues = matches!(before, Trust::Agrees { .. });
                let at = match continues && self.jumped(before, began.told).is_none() {
                    true => began.told,
                    // Readings from while the machine's clock was wrong must not be passed on.
                    false => {
                        self.0.told.send_replace((self.0.afresh)());
                        began.wall
                    }
                };
                Trust::Agrees { at, since: began.at }
            }
            None if before == Trust::Alone => Trust::Unheard,
            None if before == Trust::Waits && began.waited >= UNHEARD_AFTER => Trust::Unheard,
            None => before,
        };
        self.0.trust.send_replace(trust)
    }
}

fn millis(span: Duration) -> Millis {
    Millis(i64::try_from(span.as_millis()).unwrap_or(i64::MAX))
}

/// The clock offsets that the other voters reported in one round.
struct Compared {
    offsets: Vec<Millis>,
    voter_count: usize,
}

/// The clock readings at the start of a round.
struct RoundStart {
    at: Instant,
    told: Timestamp,
    wall: Timestamp,
    /// Since this replica started.
    waited: Duration,
}

/// Compares this clock with the other voters' for as long as the replica runs, and reports its health. The replica stands for
/// election and leads only while its clock agrees.
pub async fn keep(config: &Config, consensus: &Consensus, component: &Component) -> ! {
    let clocks = consensus.clocks();
    let mut asker = PeerPoller::new(consensus);
    let started = Instant::now();
    loop {
        let others = consensus.others().unwrap_or_else(|| config.others().cloned().collect());
        let began = RoundStart {
            at: Instant::now(),
            told: clocks.now(),
            wall: clocks.wall(),
            waited: started.elapsed(),
        };
        let grace = if clocks.trust().waits() { GRACE } else { ANSWER_TIME_MAX };
        let told = asker.ask_all(&others, grace, majority_of(&others)).await;
        let offsets = told.iter().map(|(_, it)| it.offset).collect();
        let compared = Compared { offsets, voter_count: others.len() + 1 };
        let before = clocks.compared(&compared, &began);
        let now = clocks.trust();
        say(before, now, ahead(&compared.offsets, compared.voter_count), clocks.0.skew_max, component);
        let pause = if now.waits() { ROUND_SOON } else { ROUND };
        tokio::select! {
            () = tokio::time::sleep(pause) => {}
            () = clocks.0.wanted.notified() => {}
        }
    }
}

fn say(before: Trust, now: Trust, ahead: Option<Millis>, skew_max: Millis, component: &Component) {
    match (before, now) {
        (Trust::Off { .. }, Trust::Off { .. }) => {}
        (_, Trust::Off { by }) => {
            tracing::error!(
                ahead_ms = by.0,
                "this clock is ahead of the other voters'; this voter does not lead"
            );
        }
        (Trust::Off { .. } | Trust::Jumped { .. }, Trust::Agrees { .. }) => {
            tracing::info!("this clock agrees with the other voters' again");
        }
        _ => {}
    }
    match (now.permits(), ahead) {
        (Err(why), _) => component.not_ready(why.to_string()),
        (Ok(()), Some(by)) if by < Millis::ZERO - skew_max => {
            component.ready_with(format!("this clock is {} behind the other voters'", seconds(by)));
        }
        (Ok(()), _) if now == Trust::Unheard => {
            component.ready_with("fewer than a majority of the voters tell their clocks");
        }
        (Ok(()), _) => component.ready(),
    }
}

#[cfg(test)]
mod tests {
    use trunkline_runtime::clock::ManualClock;

    use super::*;

    const SKEW_MAX: Millis = Millis(5_000);

    fn clocks() -> (Clocks, ManualClock) {
        let (clock, hand) = Clock::manual(Timestamp(1_000));
        let afresh = clock.clone();
        (Clocks::new(clock, Arc::new(move || afresh.clone()), SKEW_MAX), hand)
    }

    /// One round in which every other voter's clock stands at `theirs`, or no voter answers.
    fn round(clocks: &Clocks, others: usize, theirs: Option<i64>, waited: Duration) -> Trust {
        let began = RoundStart { at: Instant::now(), told: clocks.now(), wall: clocks.wall(), waited };
        let offsets = theirs.map_or(Vec::new(), |at| vec![Timestamp(at).since(began.wall); others]);
        clocks.compared(&Compared { offsets, voter_count: others + 1 }, &began);
        clocks.trust()
    }

    #[tokio::test]
    async fn nothing_is_stamped_before_the_first_comparison_but_by_who_is_alone_or_waited_in_vain() {
        let (clocks, _) = clocks();
        assert_eq!(clocks.stamp(), Err(ClockError::NotCompared));
        assert_eq!(round(&clocks, 2, None, Duration::ZERO), Trust::Waits);
        assert_eq!(clocks.stamp(), Err(ClockError::NotCompared));
        assert_eq!(round(&clocks, 2, None, UNHEARD_AFTER), Trust::Unheard);
        assert_eq!(clocks.stamp(), Ok(Timestamp(1_000)));
        assert_eq!(round(&clocks, 0, None, Duration::ZERO), Trust::Alone);
        assert_eq!(clocks.stamp(), Ok(Timestamp(1_000)));
    }

    #[tokio::test]
    async fn a_clock_that_is_set_ahead_stamps_nothing_until_it_is_right_or_the_others_are_there_too() {
        let (clocks, hand) = clocks();
        round(&clocks, 2, Some(1_000), Duration::ZERO);
        hand.advance(Millis(3_600_200));
        // The machine's own time goes on meanwhile.
        let jumped = |by: Millis| (3_590_000..=3_600_200).contains(&by.0);
        assert!(matches!(clocks.stamp(), Err(ClockError::Jumped { by }) if jumped(by)));
        // A replica that cannot reach the others keeps distrusting its clock.
        round(&clocks, 2, None, UNHEARD_AFTER);
        assert!(matches!(clocks.stamp(), Err(ClockError::Jumped { by }) if jumped(by)));
        round(&clocks, 2, Some(1_000), Duration::ZERO);
        let off = clocks.stamp().unwrap_err();
        assert_eq!(off.to_string(), "this clock is 3600.2 s ahead of the other voters'");
        round(&clocks, 2, None, UNHEARD_AFTER);
        assert_eq!(clocks.stamp(), Err(off));
        hand.set(Timestamp(2_000));
        round(&clocks, 2, Some(2_000), Duration::ZERO);
        assert_eq!(clocks.stamp(), Ok(Timestamp(2_000)));
        // The machines of all voters slept for an hour.
        hand.advance(Millis(3_600_000));
        assert!(clocks.stamp().is_err());
        round(&clocks, 2, Some(3_602_000), Duration::ZERO);
        assert_eq!(clocks.stamp(), Ok(Timestamp(3_602_000)));
    }

    #[tokio::test]
    async fn who_was_off_comes_back_well_within_the_bound() {
        let (clocks, _) = clocks();
        for (theirs, permitted) in
            [(-3_999, true), (-4_001, false), (-3_999, false), (-1_501, false), (-1_500, true)]
        {
            round(&clocks, 2, Some(theirs), Duration::ZERO);
            assert_eq!(clocks.stamp().is_ok(), permitted, "{theirs}");
        }
    }

    #[tokio::test]
    async fn a_clock_of_the_system_that_was_off_tells_the_machines_time_when_it_comes_back() {
        let clock = Clock::system();
        let clocks = Clocks::new(clock.clone(), Arc::new(Clock::system), SKEW_MAX);
        round(&clocks, 2, Some(clocks.wall().0), Duration::ZERO);
        // As if the machine's clock had been an hour ahead for a moment: readings continue from there.
        let hour = Millis(3_600_000);
        clock.not_before(clocks.wall() + hour);
        clocks.0.told.send_replace(clock);
        assert!(matches!(clocks.stamp(), Err(ClockError::Jumped { .. })));
        round(&clocks, 2, Some(clocks.wall().0), Duration::ZERO);
        let stamped = clocks.stamp().unwrap();
        assert!(stamped.since(clocks.wall()) < Millis(1_000), "{stamped}");
        // But never behind the machine.
        let machine = clocks.wall() + hour;
        assert!(clocks.not_before(machine) > Millis::ZERO);
        assert!(clocks.stamp().unwrap() >= machine);
        round(&clocks, 2, Some(clocks.wall().0), Duration::ZERO);
        assert!(clocks.stamp().unwrap() >= machine, "a comparison takes nothing of that back");
    }
}
