//! DTMF input: the caller's digits for the IVR, agents' feature codes, and SIP INFO digits for the other parties.
//!
//! Digits in the audio cross a connection in the media plane, which also keeps feature codes from the other side. Some phones send
//! each digit both in the audio and as INFO; it counts once.

use std::collections::BTreeSet;

use trunkline_media_rules::{
    CallControl, CallRefusal, FeatureKeyMatch, FeatureKeys, Input, KeyCommand, REFUSED,
};
use trunkline_model::vocabulary::{Key, Millis, Timestamp};

use super::audio::log_refusal;
use super::{CALLER, ContactTask, Fenced, Role};
use crate::plane::LegHandle;

/// How far apart the two reports of one digit or feature code may be.
const DUPLICATE_WINDOW: Millis = Millis(500);

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum DtmfSource {
    Audio,
    Info,
}

#[derive(Default)]
pub(super) struct DtmfInput {
    last_digit: Option<(Key, DtmfSource, Timestamp)>,
    /// Legs that send digits in the audio. Their INFO digits are not forwarded.
    in_audio: BTreeSet<LegHandle>,
    /// The agent's INFO digits towards a feature code, and when the last one came.
    feature_keys: FeatureKeys,
    pressed_at: Option<Timestamp>,
    last_code: Option<(KeyCommand, Timestamp)>,
}

impl DtmfInput {
    fn is_duplicate(&mut self, at: Timestamp, key: Key, source: DtmfSource) -> bool {
        let before = self.last_digit.take();
        let duplicate = before.is_some_and(|(last, other, then)| {
            last == key && other != source && at.since(then) < DUPLICATE_WINDOW
        });
        self.last_digit = (!duplicate).then_some((key, source, at));
        duplicate
    }

    fn match_code(&mut self, at: Timestamp, key: Key) -> FeatureKeyMatch {
        let pause = at.since(self.pressed_at.replace(at).unwrap_or(at));
        self.feature_keys.press(key, pause)
    }
}

impl ContactTask {
    pub(super) async fn dtmf(
        &mut self,
        at: Timestamp,
        role: &Role,
        key: Key,
        source: DtmfSource,
    ) -> Result<(), Fenced> {
        let Some(leg) = self.legs.handle(role) else { return Ok(()) };
        if source == DtmfSource::Audio {
            self.dtmf.in_audio.insert(leg);
        }
        if *role == CALLER && !self.engine.is_connected() {
            return match self.dtmf.is_duplicate(at, key, source) {
                true => Ok(()),
                false => self.turn(at, Input::Key(key)).await,
            };
        }
        if source == DtmfSource::Info && self.node.config.feature_keys && self.agent_on(role).is_some() {
            match self.dtmf.match_code(at, key) {
                FeatureKeyMatch::Command(command) => return self.feature_code(at, leg, command).await,
                FeatureKeyMatch::Kept => return Ok(()),
                FeatureKeyMatch::Passes => {}
            }
        }
        if !self.dtmf.in_audio.contains(&leg) {
            self.audio.send_dtmf(leg, &[key]);
        }
        Ok(())
    }

    /// Carries out an agent's feature code. If it is refused, the agent alone hears a tone.
    pub(super) async fn feature_code(
        &mut self,
        now: Timestamp,
        leg: LegHandle,
        code: KeyCommand,
    ) -> Result<(), Fenced> {
        let before = self.dtmf.last_code.replace((code.clone(), now));
        if before.is_some_and(|(last, at)| last == code && now.since(at) < DUPLICATE_WINDOW) {
            return Ok(());
        }
        let command = match code {
            KeyCommand::Transfer(digits) => {
                self.target(&digits).map(|target| CallControl::Transfer { target, note: String::new() })
            }
            KeyCommand::Consult(digits) => self.target(&digits).map(CallControl::Consult),
            KeyCommand::LeaveMessage => Ok(CallControl::LeaveMessage),
            KeyCommand::Conference => Ok(CallControl::Conference),
            KeyCommand::CompleteTransfer => Ok(CallControl::CompleteTransfer),
            KeyCommand::CancelConsultation => Ok(CallControl::CancelConsultation),
            KeyCommand::Record(action) => Ok(CallControl::Record(action)),
            KeyCommand::Unknown => Err(CallRefusal::UnknownTarget),
        };
        let done = match (self.legs.role_of(leg).and_then(|role| self.agent_on(&role)), command) {
            (Some(agent_id), Ok(command)) => self.control(&agent_id, command).await?.is_ok(),
            _ => false,
        };
        if !done {
            log_refusal(self.node.plane.play(leg, REFUSED).await, "refuse a feature code");
        }
        Ok(())
    }
}
