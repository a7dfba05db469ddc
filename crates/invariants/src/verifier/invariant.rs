//! A promise, and where the logs break it.

use std::fmt;

use super::{Check, Context};
use crate::history::RecordLocation;

#[derive(Clone, Copy)]
pub struct Invariant {
    pub name: &'static str,
    pub promise: &'static str,
    pub(crate) start: for<'a> fn(&'a Context) -> Box<dyn Check + 'a>,
}

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Violation {
    pub invariant: &'static str,
    /// The record that breaks it; `None` if no single record does.
    pub place: Option<RecordLocation>,
    /// Its subject, as the text of an id.
    pub subject: String,
    pub message: String,
}

impl Violation {
    pub fn at(
        invariant: &'static str,
        place: RecordLocation,
        subject: impl fmt::Display,
        message: impl Into<String>,
    ) -> Self {
        Self { invariant, place: Some(place), subject: subject.to_string(), message: message.into() }
    }

    /// A violation without a single record as its place.
    pub fn of(invariant: &'static str, subject: impl fmt::Display, message: impl Into<String>) -> Self {
        Self { invariant, place: None, subject: subject.to_string(), message: message.into() }
    }
}

impl fmt::Display for Violation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: ", self.invariant)?;
        if let Some(place) = self.place {
            write!(f, "{}/{} at {}: ", place.log, place.cell, place.position)?;
        }
        write!(f, "{}: {}", self.subject, self.message)
    }
}
