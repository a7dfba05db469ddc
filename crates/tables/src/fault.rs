//! What is wrong with a log, and where.

use std::fmt;
use std::sync::Arc;

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub struct Fault {
    pub file: String,
    /// From 1, a header included; `None` when the whole file is meant.
    pub line: Option<usize>,
    /// What is wrong and, where there is one, the remedy.
    pub reason: String,
}

impl fmt::Display for Fault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.line {
            Some(line) => write!(f, "{}: line {line}: {}", self.file, self.reason),
            None => write!(f, "{}: {}", self.file, self.reason),
        }
    }
}

#[derive(Debug, Clone, Default, PartialEq, Eq, Hash)]
pub struct Place {
    pub file: Arc<str>,
    pub line: usize,
}

impl Place {
    pub fn fault(&self, reason: impl Into<String>) -> Fault {
        Fault { file: self.file.to_string(), line: Some(self.line), reason: reason.into() }
    }
}

const CAUSES_MAX: usize = 5;

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Unread {
    pub count: usize,
    /// The number of lines, without empty ones.
    pub lines: usize,
    /// The first line of each cause, for the first five causes, and how many lines have it.
    pub causes: Vec<(Fault, usize)>,
    /// Every such line.
    pub faults: Vec<Fault>,
}

impl Unread {
    pub fn add(&mut self, fault: Fault) {
        self.count += 1;
        self.faults.push(fault.clone());
        match self.causes.iter().position(|(first, _)| first.reason == fault.reason) {
            Some(place) => self.causes[place].1 += 1,
            None if self.causes.len() < CAUSES_MAX => self.causes.push((fault, 1)),
            None => {}
        }
    }
}
