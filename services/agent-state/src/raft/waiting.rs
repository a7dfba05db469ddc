//! The commands that wait for the next entry, and their order.
//!
//! Each client connection has its own queue, and an entry takes commands from the queues round-robin. When there is no room
//! left, the youngest command of the longest queue is evicted, so that a flood from one client harms only that client. A queue
//! is ordered by each command's first attempt, even after a refusal, so a command that is retried often enough succeeds.

use std::collections::{BTreeMap, HashMap};
use std::net::SocketAddr;
use std::time::Duration;

/// How many refused commands keep their position, per slot of the queue.
const REMEMBERED_PER_PLACE: usize = 4;

/// The client in whose queue a command waits.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Party {
    /// This replica itself, or a request without a connection.
    Own,
    /// The client at the other end of this connection.
    Peer(SocketAddr),
}

/// Waiting commands, in one queue for each party.
#[derive(Debug)]
pub struct FairQueue<T> {
    lines: BTreeMap<Party, BTreeMap<u64, T>>,
    count: usize,
    count_max: usize,
    /// The party that was served last.
    served: Option<Party>,
    places: Places,
}

impl<T> FairQueue<T> {
    pub fn new(count_max: usize) -> Self {
        let places = Places {
            next: 0,
            known: HashMap::new(),
            ages: BTreeMap::new(),
            most: count_max * REMEMBERED_PER_PLACE,
        };
        Self { lines: BTreeMap::new(), count: 0, count_max, served: None, places }
    }

    /// Admits a command. Returns the one that is evicted for lack of room, if any: it may be the new one.
    pub fn join(&mut self, party: Party, command_id: &str, waiting: T) -> Option<T> {
        let place = self.places.of(command_id);
        // A command that is retried while it waits has one position for each attempt.
        let line = self.lines.entry(party).or_default();
        let mut at = place;
        while line.contains_key(&at) {
            at += 1;
        }
        line.insert(at, waiting);
        self.count += 1;
        if self.count <= self.count_max {
            return None;
        }
        // Among equally long queues, evict from that of the new command.
        let longest = self.lines.iter().max_by_key(|(whose, line)| (line.len(), **whose == party));
        let longest = longest.map(|(whose, _)| *whose)?;
        self.take(longest, |line| line.pop_last())
    }

    /// Lowers the queue's limit. Commands that are already queued may stay.
    pub fn narrow(&mut self, count_max: usize) {
        self.count_max = count_max;
    }

    pub fn count(&self) -> usize {
        self.count
    }

    /// The next command, without taking it.
    pub fn next(&self) -> Option<&T> {
        self.lines.get(&self.turn()?)?.first_key_value().map(|(_, waiting)| waiting)
    }

    /// Removes the next command in round-robin order.
    pub fn leave(&mut self) -> Option<T> {
        let turn = self.turn()?;
        self.served = Some(turn);
        self.take(turn, |line| line.pop_first())
    }

    fn turn(&self) -> Option<Party> {
        use std::ops::Bound::{Excluded, Unbounded};
        let after = self.served.and_then(|served| self.lines.range((Excluded(served), Unbounded)).next());
        after.or_else(|| self.lines.first_key_value()).map(|(party, _)| *party)
    }

    fn take(
        &mut self,
        whose: Party,
        take: impl FnOnce(&mut BTreeMap<u64, T>) -> Option<(u64, T)>,
    ) -> Option<T> {
        let line = self.lines.get_mut(&whose)?;
        let taken = take(line);
        if line.is_empty() {
            self.lines.remove(&whose);
        }
        self.count -= usize::from(taken.is_some());
        taken.map(|(_, waiting)| waiting)
    }
}

/// The commands decided per second under load. Only a full batch measures it: one that took all waiting commands could have taken
/// more. A faster batch counts at once, a slower one gradually.
#[derive(Debug, Default)]
pub struct Pace {
    per_s: f64,
}

impl Pace {
    /// The decay factor of the pace after a slower batch.
    const KEPT: f64 = 0.97;

    /// Records that `count` commands were committed in `took`, and that `left_count` had to wait for the next batch.
    pub fn decided(&mut self, count: usize, took: Duration, left_count: usize) {
        if left_count == 0 {
            return;
        }
        let now = count as f64 / took.as_secs_f64().max(1e-6);
        self.per_s = now.max(self.per_s * Self::KEPT);
    }

    /// The estimated time to commit `count` commands; zero while there is no measurement.
    pub fn time_for(&self, count: usize) -> Duration {
        if self.per_s > 0.0 { Duration::from_secs_f64(count as f64 / self.per_s) } else { Duration::ZERO }
    }

    /// The estimated number of commands committed in `time`; unlimited while there is no measurement.
    pub fn count_in(&self, time: Duration) -> usize {
        if self.per_s > 0.0 { (self.per_s * time.as_secs_f64()) as usize } else { usize::MAX }
    }
}

/// The order of each remembered command's first attempt.
#[derive(Debug)]
struct Places {
    next: u64,
    /// For each command, its position and its latest attempt.
    known: HashMap<String, (u64, u64)>,
    /// Ordered by their last request: the least recently used is forgotten first.
    ages: BTreeMap<u64, String>,
    most: usize,
}

impl Places {
    fn of(&mut self, command_id: &str) -> u64 {
        // Leaves a gap between positions for the retries of a command.
        self.next += 1 << 16;
        let now = self.next;
        let place = match self.known.get_mut(command_id) {
            Some((place, last)) => {
                self.ages.remove(last);
                *last = now;
                *place
            }
            None => {
                self.known.insert(command_id.to_owned(), (now, now));
                now
            }
        };
        self.ages.insert(now, command_id.to_owned());
        if self.known.len() > self.most
            && let Some((_, forgotten)) = self.ages.pop_first()
        {
            self.known.remove(&forgotten);
        }
        place
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn peer(port: u16) -> Party {
        Party::Peer(SocketAddr::from(([127, 0, 0, 1], port)))
    }

    fn all(lines: &mut FairQueue<&'static str>) -> Vec<&'static str> {
        std::iter::from_fn(|| lines.leave()).collect()
    }

    #[test]
    fn parties_are_served_in_turns_and_each_in_the_order_it_asked() {
        let mut lines = FairQueue::new(10);
        for (party, command) in [(1, "a1"), (1, "a2"), (1, "a3"), (2, "b1"), (3, "c1"), (3, "c2")] {
            assert_eq!(lines.join(peer(party), command, command), None);
        }
        assert_eq!(lines.next(), Some(&"a1"));
        assert_eq!(all(&mut lines), ["a1", "b1", "c1", "a2", "c2", "a3"]);
        assert_eq!(lines.next(), None);
    }

    #[test]
    fn who_floods_is_refused_and_nobody_else() {
        let mut lines = FairQueue::new(4);
        for command in ["f1", "f2", "f3", "f4"] {
            assert_eq!(lines.join(peer(1), command, command), None);
        }
        assert_eq!(lines.join(peer(1), "f5", "f5"), Some("f5"));
        assert_eq!(lines.join(peer(2), "decent", "decent"), Some("f4"));
        assert_eq!(lines.join(Party::Own, "own", "own"), Some("f3"));
        assert_eq!(all(&mut lines), ["own", "f1", "decent", "f2"]);
    }

    #[test]
    fn who_was_refused_has_its_place_when_it_asks_again() {
        let mut lines = FairQueue::new(2);
        for command in ["f1", "f2"] {
            lines.join(peer(1), command, command);
        }
        assert_eq!(lines.join(peer(1), "f3", "f3"), Some("f3"));
        assert_eq!(lines.leave(), Some("f1"));
        assert_eq!(lines.join(peer(1), "f4", "f4"), None);
        // Its first attempt was before that of the fourth.
        assert_eq!(lines.join(peer(1), "f3", "f3"), Some("f4"));
        assert_eq!(all(&mut lines), ["f2", "f3"]);
    }

    #[test]
    fn a_command_asked_for_twice_waits_twice_and_is_told_twice() {
        let mut lines = FairQueue::new(9);
        for told in ["first", "second"] {
            assert_eq!(lines.join(peer(1), "same", told), None);
        }
        lines.join(peer(1), "other", "other");
        assert_eq!(all(&mut lines), ["first", "second", "other"]);
    }

    #[test]
    fn a_pace_that_falls_is_believed_bit_by_bit_and_one_that_rises_at_once() {
        let mut pace = Pace::default();
        // Single commands, however slow, must not cause a later burst to be refused.
        (0..200).for_each(|_| pace.decided(1, Duration::from_millis(10), 0));
        assert_eq!((pace.time_for(100), pace.count_in(Duration::from_secs(1))), (Duration::ZERO, usize::MAX));
        pace.decided(100, Duration::from_millis(100), 1);
        assert_eq!(pace.time_for(500), Duration::from_millis(500));
        pace.decided(1, Duration::from_millis(100), 1);
        assert_eq!(pace.count_in(Duration::from_secs(1)), 970);
        (0..200).for_each(|_| pace.decided(10, Duration::from_millis(100), 1));
        assert_eq!(pace.count_in(Duration::from_secs(1)), 100);
        pace.decided(100, Duration::from_millis(10), 1);
        assert_eq!(pace.count_in(Duration::from_secs(1)), 10_000);
    }

    #[test]
    fn what_is_remembered_is_bounded() {
        let mut lines = FairQueue::new(2);
        for nth in 0..1_000 {
            let command = format!("cmd_{nth}");
            lines.join(peer(1), &command, nth);
        }
        assert_eq!((lines.places.known.len(), lines.places.ages.len()), (8, 8));
        assert_eq!(lines.count, 2);
    }
}
