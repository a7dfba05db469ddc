//! The leg of an agent's phone, and the DTMF feature codes that the agent types on it.

use tracing::info;
use trunkline_media_rules::{FeatureKeyMatch, FeatureKeys, KeyCommand, REFUSED};
use trunkline_model::vocabulary::{AgentId, Key, OfferId, Timestamp};

use super::{ContactTask, Fenced, SAME_PRESS};
use crate::call::message::{CallControl, NotDone};
use crate::intake::targets::target_named;
use crate::plane::LegHandle;

/// The DTMF digits that the agent has typed towards a feature code.
#[derive(Default)]
pub(super) struct Keypad {
    /// Keys that came as INFO. The media plane reads those in the audio, because it must keep them from the other side.
    keys: FeatureKeys,
    pressed_at: Option<Timestamp>,
    /// The last command. Some phones send each key both ways: the command counts once.
    last: Option<(KeyCommand, Timestamp)>,
}

impl ContactTask {
    fn line_of(&self, offer_id: &OfferId) -> Option<LegHandle> {
        Some(self.agents.get(offer_id)?.session.as_ref()?.media.handle)
    }

    /// From now on, the second calls and the commands of an agent's phone come to this contact.
    pub(super) fn agent_on_line(&self, agent_id: &AgentId, offer_id: &OfferId) {
        let Some(line) = self.line_of(offer_id) else { return };
        self.node.agent_lines.lock().begin(agent_id, line, &self.outbox);
        if self.node.config.feature_keys {
            self.said(self.node.plane.read_commands(line), "read an agent's keys");
        }
    }

    /// The agent is done with the contact, which may go on.
    pub(super) fn agent_off_line(&self, offer_id: &OfferId) {
        if let Some(line) = self.line_of(offer_id) {
            self.node.agent_lines.lock().end(line);
        }
    }

    /// An agent's key came as INFO.
    pub(super) async fn agent_pressed(
        &mut self,
        at: Timestamp,
        offer_id: &OfferId,
        key: Key,
    ) -> Result<(), Fenced> {
        let pause = at.since(self.keypad.pressed_at.replace(at).unwrap_or(at));
        match (self.keypad.keys.press(key, pause), self.line_of(offer_id)) {
            (FeatureKeyMatch::Command(command), Some(line)) => self.typed(at, line, command).await,
            _ => Ok(()),
        }
    }

    /// Does what an agent has typed. If that cannot be done, the agent alone hears a tone.
    pub(super) async fn typed(
        &mut self,
        now: Timestamp,
        line: LegHandle,
        command: KeyCommand,
    ) -> Result<(), Fenced> {
        let Some((agent_id, _)) = self.node.agent_lines.lock().on(line) else { return Ok(()) };
        let before = self.keypad.last.replace((command.clone(), now));
        if before.is_some_and(|(last, at)| last == command && now.since(at) < SAME_PRESS) {
            return Ok(());
        }
        let target = |digits: &str| target_named(&self.node, digits, now);
        let handling = match command {
            KeyCommand::Transfer(digits) => {
                target(&digits).map(|target| CallControl::Transfer { target, note: String::new() })
            }
            KeyCommand::Consult(digits) => target(&digits).map(CallControl::Consult),
            KeyCommand::Join => Some(CallControl::Join),
            KeyCommand::HandOver => Some(CallControl::HandOver),
            KeyCommand::Resume => Some(CallControl::Resume),
            KeyCommand::Record(wish) => Some(CallControl::Record(wish)),
            KeyCommand::Unknown => None,
        };
        let done = match handling {
            Some(handling) => self.handle_call(now, &agent_id, handling).await?,
            None => Err(NotDone::Refused("UNKNOWN_KEYS", "has no such command or target")),
        };
        if let Err(why) = done {
            info!(contact_id = %self.stream.contact_id, ?why, "refused what an agent typed");
            self.said(self.node.plane.play(line, REFUSED).await, "refuse an agent's keys");
        }
        Ok(())
    }
}
