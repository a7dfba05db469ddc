//! Tells the contact when a party's audio has stopped, so that the silence is an outage and not talk.
//!
//! A SIP phone may send nothing while its user is quiet or muted. So its silence counts only beside another sign of loss: its leg
//! has broken or timed out, or this node cannot reach agent-state. A browser always sends.

use trunkline_media_rules::{Input, LegRef};
use trunkline_model::vocabulary::{Millis, Timestamp};

use super::{ContactTask, Fenced, Role};

/// A shorter silence is no interruption.
const SILENCE_MIN: Millis = Millis::from_secs(2);
/// How often a conversation looks at the node's lease, and at its legs while that is in doubt or a party is cut off.
pub(super) const WATCH_EVERY: Millis = Millis::from_secs(1);

impl ContactTask {
    /// Reports a leg's silence, if it is long enough. `unheard` stands in for that of a leg that has never sent audio.
    pub(super) async fn note_silence(&mut self, at: Timestamp, leg: &LegRef, unheard: Option<Millis>) {
        if let Some(silence) = self.silence_of(leg).await.or(unheard).filter(|it| *it >= SILENCE_MIN) {
            self.feed(at, Input::Silent { leg: leg.clone(), since: self.node.now() - silence });
        }
    }

    /// Finds the parties that a network partition has cut off, and those that are back.
    pub(super) async fn watch_legs(&mut self, now: Timestamp) -> Result<(), Fenced> {
        let cut_off = !self.writer.tenure().valid(now);
        if !cut_off && !self.engine.is_interrupted() {
            return Ok(());
        }
        for leg in self.engine.conversation_legs() {
            // The audio of a leg that is being invited again says nothing: its answer ends the interruption.
            let settled = self.legs.get(&Role::Party(leg.clone())).is_some_and(|it| it.is_settled());
            let silence = if settled { self.silence_of(&leg).await } else { None };
            match silence {
                Some(silence) if silence < SILENCE_MIN => self.feed(now, Input::Heard(leg)),
                Some(silence) if cut_off => self.feed(now, Input::Silent { leg, since: now - silence }),
                _ => {}
            }
        }
        self.drain(true).await
    }

    /// `None` for a leg that has never sent audio, and for a SIP phone that holds the call.
    pub(super) async fn silence_of(&self, leg: &LegRef) -> Option<Millis> {
        let leg = self.legs.get(&Role::Party(leg.clone()));
        let handle = leg.filter(|it| !it.holds() || it.is_browser() == Some(true))?.handle()?;
        let silence = self.node.plane.stats(handle).await.ok()?.silent_for?;
        i64::try_from(silence.as_millis()).ok().map(Millis)
    }
}
