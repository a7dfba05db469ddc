//! The results of a day: for each class and interval, the counts and sums from which service levels are computed.

use trunkline_model::vocabulary::Millis;

use crate::day::{Call, End};

pub const THRESHOLD: Millis = Millis::from_secs(20);

/// Counts of calls, and sums of their times.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Counts {
    pub offered: u64,
    pub answered: u64,
    pub abandoned: u64,
    /// The calls that overflowed.
    pub flowed_out: u64,
    /// The calls that were neither answered nor abandoned.
    pub left: u64,
    pub answered_in_time: u64,
    pub waited_answered: Millis,
    pub waited_abandoned: Millis,
    pub waited_flowed_out: Millis,
    pub talked: Millis,
}

impl Counts {
    pub fn add(&mut self, call: &Call, end: &End) {
        self.offered += 1;
        match end {
            End::Answered { waited, .. } => {
                self.answered += 1;
                self.answered_in_time += u64::from(*waited <= THRESHOLD);
                self.waited_answered = self.waited_answered + *waited;
                self.talked = self.talked + call.talk;
            }
            End::Abandoned { waited } => {
                self.abandoned += 1;
                self.waited_abandoned = self.waited_abandoned + *waited;
            }
            End::FlowedOut { waited } => {
                self.flowed_out += 1;
                self.waited_flowed_out = self.waited_flowed_out + *waited;
            }
            End::Left => self.left += 1,
        }
    }

    pub fn of<'a>(calls: impl IntoIterator<Item = (&'a Call, &'a End)>) -> Self {
        let mut counts = Self::default();
        calls.into_iter().for_each(|(call, end)| counts.add(call, end));
        counts
    }

    /// The fraction of offered calls answered in time; 0 if there were no calls.
    pub fn service_level(&self) -> f64 {
        part(self.answered_in_time, self.offered)
    }

    /// The fraction of offered calls that were abandoned.
    pub fn abandon_rate(&self) -> f64 {
        part(self.abandoned, self.offered)
    }

    /// The average speed of answer (ASA), in seconds.
    pub fn speed_of_answer_s(&self) -> f64 {
        seconds(self.waited_answered) / (self.answered.max(1) as f64)
    }

    /// The mean wait of all calls, including unanswered ones, in seconds.
    pub fn mean_wait_s(&self) -> f64 {
        let waited = self.waited_answered + self.waited_abandoned + self.waited_flowed_out;
        seconds(waited) / (self.offered.max(1) as f64)
    }
}

fn part(some: u64, all: u64) -> f64 {
    some as f64 / all.max(1) as f64
}

fn seconds(span: Millis) -> f64 {
    span.0 as f64 / 1_000.0
}
