//! What the IVR steps have collected for a contact.

use std::collections::VecDeque;

use super::INTER_DIGIT_TIME;
use crate::input::QueueTerms;
use trunkline_model::vocabulary::{ContactEndCause, Key, NumberOf, PRIORITIES, PhoneNumber, Timestamp};

/// The maximum length of the note that agents see about a caller, in characters.
const NOTE_LEN_MAX: usize = 200;
const SEPARATOR: &str = "; ";

/// The data that IVR steps have collected for a contact.
#[derive(Debug, Default)]
pub(in crate::contact) struct IvrResult {
    pub(super) count: u32,
    /// What is added to the priority of queues.
    pub(super) priority: i32,
    /// What the caller typed last.
    pub(super) digits: String,
    /// Notes about the caller, for agents.
    pub(super) notes: Vec<String>,
    /// The language that the current step has chosen, until a fact records it. Empty for none.
    pub(super) language: String,
    /// Why the current step's CRM lookup failed, until a fact records it.
    pub(super) failure: String,
    pub(super) caller: Option<PhoneNumber>,
    pub(super) dialled: Option<PhoneNumber>,
    /// Whether the caller's agent has hung up, and a survey follows.
    pub(super) surveyed: bool,
    /// Digits that the caller pressed while no step asked (RFC 4730 §3.5), each with its time.
    pub(super) type_ahead: VecDeque<(Key, Timestamp)>,
    /// Set when an input ended at its maximum length, while the caller may still be typing it.
    pub(super) overrun: Option<Overrun>,
    /// What text prompts may speak, by the step that gave it, oldest first.
    values: Vec<(String, Vec<(String, String)>)>,
}

/// The rest of an input that is dropped, so that it does not answer the next question.
#[derive(Debug, Clone, Copy)]
pub(super) struct Overrun {
    pub(super) until: Timestamp,
    /// Whether digits are dropped besides the closing `#`. After an input of fixed length they are type-ahead.
    pub(super) digits: bool,
}

impl IvrResult {
    /// The numbers that steps may decide by.
    pub fn between(caller: Option<PhoneNumber>, dialled: Option<PhoneNumber>) -> Self {
        Self { caller, dialled, ..Self::default() }
    }

    /// The result for a caller whose media node was lost. `priority` is the one that it had in its last queue.
    pub fn again(caller: Option<PhoneNumber>, priority: i32, queue: &QueueTerms) -> Self {
        Self { priority: priority.saturating_sub(queue.priority), ..Self::between(caller, None) }
    }

    /// Forgets what the steps have added, for a flow that begins again.
    pub fn begin_again(&mut self) {
        (self.priority, self.notes) = (0, Vec::new());
    }

    pub fn priority_in(&self, queue: &QueueTerms) -> i32 {
        let (first, last) = (*PRIORITIES.start(), *PRIORITIES.end());
        match self.priority {
            0 => queue.priority,
            by => queue.priority.saturating_add(by).clamp(first, last),
        }
    }

    /// A caller that leaves its survey was served all the same.
    pub fn cause(&self, cause: ContactEndCause) -> ContactEndCause {
        let left = matches!(cause, ContactEndCause::FlowedOut | ContactEndCause::LeftInFlow);
        if self.surveyed && left { ContactEndCause::Completed } else { cause }
    }

    /// Whether a key is the rest of an input that has ended.
    pub(super) fn overruns(&mut self, now: Timestamp, key: Key) -> bool {
        let Some(overrun) = self.overrun.take().filter(|it| now <= it.until) else { return false };
        let closes = key.as_str() == "#";
        if overrun.digits && !closes {
            self.overrun = Some(Overrun { until: now + INTER_DIGIT_TIME, ..overrun });
        }
        closes || overrun.digits
    }

    pub(super) fn number(&self, of: NumberOf) -> &str {
        let number = match of {
            NumberOf::Caller => &self.caller,
            NumberOf::Dialled => &self.dialled,
            NumberOf::Digits => return &self.digits,
        };
        number.as_ref().map_or("", PhoneNumber::reveal)
    }

    /// Replaces the values of a step, so that a second lookup leaves none of another customer.
    pub(super) fn set_values(&mut self, step: &str, values: Vec<(String, String)>) {
        self.values.retain(|(name, _)| name != step);
        self.values.push((step.to_owned(), values));
    }

    /// The keys and values that steps gave, newest first.
    pub(super) fn values(&self) -> impl Iterator<Item = &(String, String)> {
        self.values.iter().rev().flat_map(|(_, values)| values)
    }

    /// Takes the note for agents; returns it only once. If it is too long, its longest parts are cut, so that none is lost whole.
    pub(super) fn note(&mut self) -> Option<String> {
        let notes = std::mem::take(&mut self.notes);
        let lens: Vec<usize> = notes.iter().map(|it| it.chars().count()).collect();
        let fits = |len_max: &usize| {
            lens.iter().map(|len| len.min(len_max) + SEPARATOR.len()).sum::<usize>()
                <= NOTE_LEN_MAX + SEPARATOR.len()
        };
        let len_max = (1..=NOTE_LEN_MAX).rev().find(fits).unwrap_or(1);
        let note = notes
            .iter()
            .map(|it| it.chars().take(len_max).collect::<String>())
            .collect::<Vec<_>>()
            .join(SEPARATOR);
        let plain = |it: char| if it.is_control() { ' ' } else { it };
        let note: String = note.chars().map(plain).take(NOTE_LEN_MAX).collect();
        (!note.is_empty()).then_some(note)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_note_does_not_push_the_others_out() {
        let notes = vec!["order: 4711".to_owned(), "é".repeat(300), "wants a refund".to_owned()];
        let note = IvrResult { notes, ..IvrResult::default() }.note();
        assert_eq!(note, Some(format!("order: 4711; {}; wants a refund", "é".repeat(171))));
    }
}
