//! The recording of a conversation: by the rule of its queue, or because the agent asks for it.
//!
//! A recording goes on while the caller talks to agents, also when they transfer the caller to each other. It ends when the
//! caller goes to a queue or to a number outside.

use super::{Contact, Phase};
use crate::input::RecordingWish;
use crate::output::Output;
use trunkline_model::facts::ContactFact;
use trunkline_model::vocabulary::{Party, RecordingEnd, RecordingRule, Timestamp};

/// The recordings of one contact.
#[derive(Debug, Default)]
pub(super) struct Recordings {
    /// How many there have been. The last one has this number.
    count: u32,
    live: Option<LiveRecording>,
}

impl Recordings {
    /// None goes on, and there have been this many.
    pub fn after(count: u32) -> Self {
        Self { count, live: None }
    }
}

/// The recording in progress.
#[derive(Debug, Clone, Copy)]
struct LiveRecording {
    since: Timestamp,
    paused: bool,
}

/// Why an agent cannot have what it wants of a recording.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RecordingRefusal {
    /// The queue is never recorded.
    NeverRecorded,
    /// A recording goes on already.
    Recorded,
    /// No recording goes on.
    NotRecorded,
    /// The queue is always recorded: the agent can only pause.
    AlwaysRecorded,
}

impl Contact {
    /// The rule of the queue that the agent had the caller from. `None` when nothing can be recorded now.
    fn recording_rule(&self) -> Option<RecordingRule> {
        match &self.phase {
            Phase::Talking { place, .. } if !self.is_written() => Some(place.service.queue.recording),
            _ => None,
        }
    }

    /// Why an agent cannot have this. `None` when it can.
    pub fn refuses_recording(&self, wish: RecordingWish) -> Option<RecordingRefusal> {
        let rule = self.recording_rule().unwrap_or_default();
        match (wish, self.recordings.live.is_some()) {
            (RecordingWish::Begin, _) if rule == RecordingRule::Never => {
                Some(RecordingRefusal::NeverRecorded)
            }
            (RecordingWish::Begin, true) => Some(RecordingRefusal::Recorded),
            (RecordingWish::Begin, false) => None,
            (_, false) => Some(RecordingRefusal::NotRecorded),
            (RecordingWish::End, true) if rule == RecordingRule::Always => {
                Some(RecordingRefusal::AlwaysRecorded)
            }
            (_, true) => None,
        }
    }

    /// Caller and agent have begun to talk.
    pub(super) fn record_by_rule(&mut self, now: Timestamp) {
        if self.recording_rule() == Some(RecordingRule::Always) {
            self.begin_recording(now, Party::System);
        }
    }

    /// The conversation was recorded until its media node was lost: the next recording begins, paused as the last one was.
    pub(super) fn record_again(&mut self, now: Timestamp, paused: bool) {
        match self.recording_rule() {
            None | Some(RecordingRule::Never) => return,
            Some(RecordingRule::Always) => self.begin_recording(now, Party::System),
            Some(RecordingRule::OnRequest) => self.begin_recording(now, Party::Agent),
        }
        if paused {
            self.pause_recording(now, true);
        }
    }

    pub(super) fn recording_wish(&mut self, now: Timestamp, wish: RecordingWish) {
        if self.refuses_recording(wish).is_some() {
            return;
        }
        match wish {
            RecordingWish::Begin => self.begin_recording(now, Party::Agent),
            RecordingWish::Pause => self.pause_recording(now, true),
            RecordingWish::Resume => self.pause_recording(now, false),
            RecordingWish::End => self.recording_over(now, RecordingEnd::Stopped),
        }
    }

    fn begin_recording(&mut self, now: Timestamp, by: Party) {
        let (Phase::Talking { place, .. }, Some(call), None) =
            (&self.phase, &self.call, self.recordings.live)
        else {
            return;
        };
        let (company_id, recording) = (place.service.company_id.clone(), self.recordings.count + 1);
        let started = ContactFact::RecordingStarted {
            contact_id: call.contact_id.clone(),
            company_id: company_id.clone(),
            queue_id: place.service.queue.queue_id.clone(),
            recording,
            by,
        };
        self.recordings =
            Recordings { count: recording, live: Some(LiveRecording { since: now, paused: false }) };
        self.record(now, vec![started]);
        self.outputs.push_back(Output::BeginRecording { company_id, recording });
    }

    fn pause_recording(&mut self, now: Timestamp, paused: bool) {
        let recording = self.recordings.count;
        let (Some(live), Some(call)) = (&mut self.recordings.live, &self.call) else { return };
        if std::mem::replace(&mut live.paused, paused) == paused {
            return;
        }
        let contact_id = call.contact_id.clone();
        if paused {
            // What is said next may be the number of a card: the recording pauses before the fact is in the log.
            self.outputs.push_back(Output::PauseRecording { paused });
            self.record(now, vec![ContactFact::RecordingPaused { contact_id, recording }]);
        } else {
            self.record(now, vec![ContactFact::RecordingResumed { contact_id, recording }]);
            self.outputs.push_back(Output::PauseRecording { paused });
        }
    }

    /// The recording is over, and the conversation goes on.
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
