//! DTMF digits.

use std::collections::VecDeque;
use std::fmt;

/// One of 0 to 9, `*`, `#`, A to D (ITU-T Q.23).
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Key(u8);

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("`{0}` is no key of a telephone: expected one of 0 to 9, *, #, A to D")]
pub struct KeyError(String);

/// In the order of their event codes (RFC 4733 §3.2).
const KEYS: [&str; 16] = ["0", "1", "2", "3", "4", "5", "6", "7", "8", "9", "*", "#", "A", "B", "C", "D"];

impl Key {
    /// The key of an event code (RFC 4733 §3.2); `None` for events that are no keys.
    pub fn of_event(code: u8) -> Option<Self> {
        (usize::from(code) < KEYS.len()).then_some(Self(code))
    }

    /// Its event code.
    pub const fn event(self) -> u8 {
        self.0
    }

    pub fn as_str(self) -> &'static str {
        KEYS[usize::from(self.0)]
    }
}

impl std::str::FromStr for Key {
    type Err = KeyError;

    fn from_str(text: &str) -> Result<Self, KeyError> {
        let code = KEYS.iter().position(|key| *key == text).and_then(|place| u8::try_from(place).ok());
        code.map(Self).ok_or_else(|| KeyError(text.chars().take(80).collect()))
    }
}

impl fmt::Display for Key {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}

impl fmt::Debug for Key {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}

/// Digits and pauses to send after an answer. They may be access codes, so `Debug` shows none.
#[derive(Clone, PartialEq, Eq, Default)]
pub struct DialString(VecDeque<Option<Key>>);

impl DialString {
    /// Reads digits, and a comma as a pause. Spaces and hyphens only group them. `None` if the text has anything else.
    pub fn parse(text: &str) -> Option<Self> {
        let symbol = |it: char| if it == ',' { Some(None) } else { it.to_string().parse().ok().map(Some) };
        text.chars().filter(|it| !matches!(it, ' ' | '-')).map(symbol).collect::<Option<_>>().map(Self)
    }

    pub fn len(&self) -> usize {
        self.0.len()
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}

/// Yields each digit, and `None` for a pause.
impl Iterator for DialString {
    type Item = Option<Key>;

    fn next(&mut self) -> Option<Option<Key>> {
        self.0.pop_front()
    }
}

impl fmt::Debug for DialString {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("DialString(…)")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_key_is_what_stands_on_the_telephone_and_has_its_event() {
        for (text, event) in [("0", 0), ("9", 9), ("*", 10), ("#", 11), ("A", 12), ("D", 15)] {
            let key: Key = text.parse().unwrap();
            assert_eq!((key.event(), key.to_string().as_str()), (event, text));
            assert_eq!(Key::of_event(event), Some(key));
        }
        // 16 is a hook flash.
        assert_eq!(Key::of_event(16), None);
        for bad in ["", "10", "a", "E", "١"] {
            assert!(bad.parse::<Key>().is_err(), "{bad}");
        }
    }
}
