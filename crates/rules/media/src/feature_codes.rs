//! DTMF feature codes, with which an agent controls a call from any phone. A command begins with `*`; other digits are for the
//! other side.

use crate::input::RecordingAction;
use trunkline_model::vocabulary::{Key, Millis};

/// After this pause a command that was begun is forgotten.
const PAUSE_MAX: Millis = Millis(5_000);
/// A number has at most 15 digits (ITU-T E.164), after a prefix.
const DIGIT_COUNT_MAX: usize = 20;

/// An agent's DTMF feature command. Digits name a colleague's phone, a queue's number or an external number.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum KeyCommand {
    /// `*1`, digits, `#`: transfers the caller.
    Transfer(String),
    /// `*2`, digits, `#`: consults a third party while the caller waits.
    Consult(String),
    /// `*3`: brings the three together.
    Conference,
    /// `*4`: leaves the caller to the consulted party.
    CompleteTransfer,
    /// `*5`: leaves the campaign's message on an answering machine.
    LeaveMessage,
    /// `*0`: goes back to the caller.
    CancelConsultation,
    /// `*6` begins the recording, `*7` pauses it, `*8` lets it go on, and `*9` ends it.
    Record(RecordingAction),
    Unknown,
}

/// How one DTMF digit is treated: passed on, buffered, or completing a command.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum FeatureKeyMatch {
    /// It is for the other side.
    Passes,
    /// It is part of a command.
    Kept,
    /// It completes a command.
    Command(KeyCommand),
}

/// The keys of a command that is not complete yet.
#[derive(Debug, Default)]
pub struct FeatureKeys(String);

impl FeatureKeys {
    /// Processes a key pressed `pause` after the previous one. `**` sends one `*` to the other side; among digits, `*` cancels
    /// the command.
    pub fn press(&mut self, key: Key, pause: Millis) -> FeatureKeyMatch {
        if pause > PAUSE_MAX {
            self.0.clear();
        }
        let typed = std::mem::take(&mut self.0);
        let (code, digits) = typed.split_at(typed.len().min(2));
        FeatureKeyMatch::Command(match (code, key.as_str()) {
            ("", "*") | ("*", "1" | "2") => return self.keep(typed, key),
            ("", _) | ("*", "*") => return FeatureKeyMatch::Passes,
            ("*", "0") => KeyCommand::CancelConsultation,
            ("*", "3") => KeyCommand::Conference,
            ("*", "4") => KeyCommand::CompleteTransfer,
            ("*", "5") => KeyCommand::LeaveMessage,
            ("*", "6") => KeyCommand::Record(RecordingAction::Begin),
            ("*", "7") => KeyCommand::Record(RecordingAction::Pause),
            ("*", "8") => KeyCommand::Record(RecordingAction::Resume),
            ("*", "9") => KeyCommand::Record(RecordingAction::End),
            ("*1", "#") => KeyCommand::Transfer(digits.to_owned()),
            ("*2", "#") => KeyCommand::Consult(digits.to_owned()),
            ("*1" | "*2", "*") => return FeatureKeyMatch::Kept,
            ("*1" | "*2", _) if digits.len() < DIGIT_COUNT_MAX => return self.keep(typed, key),
            _ => KeyCommand::Unknown,
        })
    }

    fn keep(&mut self, typed: String, key: Key) -> FeatureKeyMatch {
        self.0 = typed + key.as_str();
        FeatureKeyMatch::Kept
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The keys that pass, and the commands. A space is a long pause.
    fn typed(keys: &str) -> String {
        let (mut reader, mut told) = (FeatureKeys::default(), String::new());
        for (nth, key) in keys.split(' ').flat_map(|run| run.chars().enumerate()) {
            let pause = Millis(if nth == 0 { 5_001 } else { 5_000 });
            match reader.press(key.to_string().parse().unwrap(), pause) {
                FeatureKeyMatch::Passes => told.push(key),
                FeatureKeyMatch::Kept => {}
                FeatureKeyMatch::Command(command) => told += &format!("<{command:?}>"),
            }
        }
        told
    }

    #[test]
    fn commands_are_kept_from_the_other_side_and_other_keys_pass() {
        for (keys, told) in [
            ("12#", "12#"),
            ("5*11002#5", r#"5<Transfer("1002")>5"#),
            ("*2030#*3*4*0", r#"<Consult("030")><Conference><CompleteTransfer><CancelConsultation>"#),
            ("*6*7*8*9", "<Record(Begin)><Record(Pause)><Record(Resume)><Record(End)>"),
            ("**1", "*1"),
            ("*110*2#", "2#"),
            ("*110 02#", "02#"),
            ("*5*#", "<LeaveMessage><Unknown>"),
            ("*1123456789012345678901#", "<Unknown>#"),
        ] {
            assert_eq!(typed(keys), told, "{keys}");
        }
    }
}
