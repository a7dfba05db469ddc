//! The recording of a conversation: by the rule of its queue, or because the agent asks for it.
//!
//! A recording goes on while the caller talks to agents, also when they transfer the caller to each other. It ends when the
//! caller goes to a queue or to an external number. The next recording continues it: if it ended paused, that one begins paused.

use super::{Contact, Phase};
use crate::input::RecordingAction;
use crate::output::Output;
use trunkline_model::facts::ContactFact;
use trunkline_model::vocabulary::{Party, RecordingEnd, RecordingRule, Timestamp};

#[derive(Debug, Default)]
pub(super) struct Recordings {
    /// How many there have been. The last one has this number.
    count: u32,
    live: Option<LiveRecording>,
    /// Whether the last recording is paused, or ended paused.
    paused: bool,
    /// Whether the last recording runs at an agent's request, and no agent has ended it.
    requested: bool,
}

impl Recordings {
    /// No recording is in progress, and `count` have been made.
    pub fn after(count: u32, paused: bool) -> Self {
        Self { count, paused, ..Self::default() }
    }

    /// Whether the recording in progress is paused. `None` without one.
    pub fn state(&self) -> Option<bool> {
        self.live.map(|_| self.paused)
    }
}

#[derive(Debug, Clone, Copy)]
struct LiveRecording {
    since: Timestamp,
}

/// Why an agent's command for the recording is refused. The text continues "contact …".
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum RecordingRefusal {
    #[error("is of a queue that is not recorded")]
    NeverRecorded,
    #[error("is being recorded already")]
    Recorded,
    #[error("is not being recorded")]
    NotRecorded,
    #[error("is of a queue that is always recorded: the recording can only be paused")]
    AlwaysRecorded,
}

impl Contact {
    /// The rule of the queue that the agent had the caller from. `None` when nothing can be recorded now.
    fn recording_rule(&self) -> Option<RecordingRule> {
        match &self.phase {
            Phase::Talking { place, .. } => Some(place.service.queue.recording),
            _ => None,
        }
    }

    /// Why this recording action is refused. `None` when it is allowed.
    pub fn recording_refusal(&self, action: RecordingAction) -> Option<RecordingRefusal> {
        let rule = self.recording_rule().unwrap_or_default();
        match (action, self.recordings.live.is_some()) {
            (RecordingAction::Begin, _) if rule == RecordingRule::Never => {
                Some(RecordingRefusal::NeverRecorded)
            }
            (RecordingAction::Begin, true) => Some(RecordingRefusal::Recorded),
            (RecordingAction::Begin, false) => None,
            (_, false) => Some(RecordingRefusal::NotRecorded),
            (RecordingAction::End, true) if rule == RecordingRule::Always => {
                Some(RecordingRefusal::AlwaysRecorded)
            }
            (_, true) => None,
        }
    }

    /// The caller has begun to talk to an agent: applies the rule of that agent's queue.
    pub(super) fn record_by_rule(&mut self, now: Timestamp) {
        match self.recording_rule() {
            None => {}
            Some(RecordingRule::Never) => self.recording_over(now, RecordingEnd::Over),
            Some(RecordingRule::OnRequest) if !self.recordings.requested => {}
            Some(_) => self.continue_recording(now),
        }
    }

    /// The caller has begun to talk to a voice bot: applies the rule of the flow's queue. No agent is there to ask for a recording.
    pub(super) fn record_bot(&mut self, now: Timestamp) {
        if matches!(&self.phase, Phase::Ivr(session) if session.service().queue.recording == RecordingRule::Always)
        {
            self.begin_recording(now, Party::System, self.recordings.paused);
        }
    }

    /// Begins the next recording, paused if the last one was.
    pub(super) fn continue_recording(&mut self, now: Timestamp) {
        match self.recording_rule() {
            None | Some(RecordingRule::Never) => {}
            Some(RecordingRule::Always) => self.begin_recording(now, Party::System, self.recordings.paused),
            Some(RecordingRule::OnRequest) => self.begin_recording(now, Party::Agent, self.recordings.paused),
        }
    }

    pub(super) fn control_recording(&mut self, now: Timestamp, action: RecordingAction) {
        if self.recording_refusal(action).is_some() {
            return;
        }
        match action {
            RecordingAction::Begin => self.begin_recording(now, Party::Agent, false),
            RecordingAction::Pause => self.pause_recording(now, true),
            RecordingAction::Resume => self.pause_recording(now, false),
            RecordingAction::End => {
                self.recording_over(now, RecordingEnd::Stopped);
                (self.recordings.paused, self.recordings.requested) = (false, false);
            }
        }
    }

    fn begin_recording(&mut self, now: Timestamp, by: Party, paused: bool) {
        let service = match &self.phase {
            Phase::Talking { place, .. } => &place.service,
            Phase::Ivr(session) => session.service(),
            _ => return,
        };
        let (Some(call), None) = (&self.call, self.recordings.live) else { return };
        let (company_id, recording) = (service.company_id.clone(), self.recordings.count + 1);
        let started = ContactFact::RecordingStarted {
            contact_id: call.contact_id.clone(),
            company_id: company_id.clone(),
            queue_id: service.queue.queue_id.clone(),
            recording,
            by,
        };
        let pause =
            paused.then(|| ContactFact::RecordingPaused { contact_id: call.contact_id.clone(), recording });
        let (live, requested) = (Some(LiveRecording { since: now }), by == Party::Agent);
        self.recordings = Recordings { count: recording, live, paused, requested };
        self.record(now, std::iter::once(started).chain(pause).collect());
        self.outputs.push_back(Output::BeginRecording { company_id, recording, paused });
    }

    fn pause_recording(&mut self, now: Timestamp, paused: bool) {
        let recording = self.recordings.count;
        let (Some(_), Some(call)) = (self.recordings.live, &self.call) else { return };
        if std::mem::replace(&mut self.recordings.paused, paused) == paused {
            return;
        }
        let contact_id = call.contact_id.clone();
        if paused {
            // The caller may say a card number next, so the recording pauses before the fact is in the log.
            self.outputs.push_back(Output::PauseRecording { paused });
            self.record(now, vec![ContactFact::RecordingPaused { contact_id, recording }]);
        } else {
            self.record(now, vec![ContactFact::RecordingResumed { contact_id, recording }]);
            self.outputs.push_back(Output::PauseRecording { paused });
        }
    }

    pub(super) fn recording_over(&mut self, now: Timestamp, reason: RecordingEnd) {
        let ended = self.end_recording(now, reason);
        self.record(now, ended.into_iter().collect());
    }

    /// Ends the recording. Returns the fact, which comes before the end of the conversation.
    pub(super) fn end_recording(&mut self, now: Timestamp, reason: RecordingEnd) -> Option<ContactFact> {
        let live = self.recordings.live.take()?;
        self.outputs.push_back(Output::EndRecording);
        Some(ContactFact::RecordingEnded {
            contact_id: self.call.as_ref()?.contact_id.clone(),
            recording: self.recordings.count,
            recorded_ms: now.since(live.since),
            reason,
        })
    }
}
