//! A caller leaves a message. The message is on disk before the fact that names it, and that fact comes before the
//! contact's end.

use super::callback::QueuePlace;
use super::{Contact, End, Phase, Timer, Timers};
use crate::input::Voicemail;
use crate::output::Output;
use trunkline_model::facts::ContactFact;
use trunkline_model::vocabulary::{ContactEndCause, Key, Millis, Party, Timestamp};

/// The length of the tone before a message. Media does not record while the tone sounds.
pub const TONE_MS: Millis = Millis(500);
/// The silence that ends a message.
pub const SILENCE_MS_MAX: Millis = Millis(5_000);
/// The shortest message. Media drops a shorter recording.
pub const VOICEMAIL_MS_MIN: Millis = Millis(1_000);

impl Contact {
    /// Plays the tone, and records what the caller says after it.
    pub(super) fn take_voicemail(
        &mut self,
        now: Timestamp,
        place: QueuePlace,
        length_ms_max: Millis,
        mut facts: Vec<ContactFact>,
    ) {
        let company_id = place.service.company_id.clone();
        facts.extend(self.call.as_ref().map(|call| ContactFact::VoicemailBegun {
            contact_id: call.contact_id.clone(),
            company_id: company_id.clone(),
        }));
        self.record(now, facts);
        self.timers.set(Timer::VoicemailLimit, now + TONE_MS + length_ms_max);
        self.outputs.push_back(Output::TakeVoicemail { company_id, length_ms_max });
        self.phase = Phase::Voicemail { place, end: None };
    }

    /// The key `#` ends the message. Returns whether the caller is leaving a message.
    pub(super) fn voicemail_key(&mut self, now: Timestamp, key: Key) -> bool {
        let speaks = matches!(self.phase, Phase::Voicemail { .. });
        if speaks && key.as_str() == "#" {
            self.voicemail_over(now);
        }
        speaks
    }

    /// The message is as long as it may be, or the caller has finished.
    pub(super) fn voicemail_over(&mut self, now: Timestamp) {
        if matches!(self.phase, Phase::Voicemail { .. }) {
            self.end(now, End { cause: ContactEndCause::FlowedOut, by: Party::System, flow_out: None });
        }
    }

    /// Holds the end of a contact back until the caller's message is on disk. Returns the end when the contact has no
    /// message: it ends now.
    pub(super) fn defer_end_for_voicemail(&mut self, end: End) -> Option<End> {
        let Phase::Voicemail { end: later, .. } = &mut self.phase else { return Some(end) };
        if later.is_none() {
            *later = Some(end);
            self.timers.cancel(&Timer::VoicemailLimit);
            self.outputs.push_back(Output::KeepVoicemail);
        }
        None
    }

    /// The recording is on disk, or was too short to keep: the contact ends.
    pub(super) fn voicemail_kept(&mut self, now: Timestamp, voicemail: Option<Voicemail>) {
        match (std::mem::take(&mut self.phase), &self.call) {
            (Phase::Voicemail { place, end: Some(end) }, Some(call)) => {
                let left = voicemail.map(|it| ContactFact::VoicemailLeft {
                    contact_id: call.contact_id.clone(),
                    company_id: place.service.company_id.clone(),
                    queue_id: (place.visit > 0).then(|| place.service.queue.queue_id.clone()),
                    visit: place.visit,
                    node_id: call.node_id.clone(),
                    recorded_ms: it.recorded_ms,
                    byte_count: it.byte_count,
                    sha256: it.sha256,
                });
                let ended = call.ended(end.cause, end.by, None);
                self.phase = Phase::Over;
                self.timers = Timers::default();
                self.record(now, left.into_iter().chain([ended]).collect());
                if end.by != Party::Caller {
                    self.outputs.push_back(Output::hang_up_caller(end.cause));
                }
                self.outputs.push_back(Output::Closed);
            }
            (other, _) => self.phase = other,
        }
    }
}
