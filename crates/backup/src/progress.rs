//! Shows that long work goes on, and counts its findings.

use std::collections::BTreeSet;
use std::time::Duration;

use trunkline_runtime::deadline::Deadline;

const INTERVAL: Duration = Duration::from_secs(10);
/// How many files a line of a report names.
const NAMED_COUNT_MAX: usize = 5;

pub struct Progress(Deadline);

impl Default for Progress {
    fn default() -> Self {
        Self(Deadline::after(INTERVAL))
    }
}

impl Progress {
    /// Prints the line if it is time for one.
    pub fn say(&mut self, line: impl FnOnce() -> String) {
        if self.0.passed() {
            eprintln!("trunkline: {}", line());
            *self = Self::default();
        }
    }
}

/// A count of files, with the names of the first.
#[derive(Debug, Default)]
pub(crate) struct Tally {
    pub count: usize,
    named: BTreeSet<String>,
}

impl Tally {
    pub fn first(&self) -> Option<&String> {
        self.named.first()
    }

    pub fn names(&self) -> String {
        self.named.iter().map(String::as_str).collect::<Vec<_>>().join(", ")
    }
}

impl Extend<String> for Tally {
    fn extend<T: IntoIterator<Item = String>>(&mut self, names: T) {
        for name in names {
            self.count += 1;
            self.named.insert(name);
            if self.named.len() > NAMED_COUNT_MAX {
                self.named.pop_last();
            }
        }
    }
}
