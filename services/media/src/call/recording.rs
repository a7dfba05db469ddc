//! The recording of a contact's conversation: which legs it captures.

use tracing::error;
use trunkline_media_rules::{Input, RecordingRefusal};
use trunkline_model::vocabulary::CompanyId;

use super::ContactTask;
use crate::call::message::NotDone;
use crate::plane::LegHandle;
use crate::recording::Recording;

/// An active recording, and the legs that it captures.
pub(super) struct ActiveRecording {
    recording: Recording,
    number: u32,
    paused: bool,
    heard: Vec<LegHandle>,
}

impl ContactTask {
    pub(super) async fn begin_recording(&mut self, company_id: &CompanyId, number: u32) {
        let (contact_id, outbox) = (&self.stream.contact_id, self.outbox.clone());
        match Recording::begin(&self.node, company_id, contact_id, number, outbox).await {
            Ok(recording) => {
                self.taped = Some(ActiveRecording { recording, number, paused: false, heard: Vec::new() });
                self.hear_lines();
            }
            Err(error) => {
                error!(%contact_id, %error, "could not begin to record a conversation");
                self.again.push_back(Input::RecordingCut);
            }
        }
    }

    /// Whether this recording goes on.
    pub(super) fn records(&self, number: u32) -> bool {
        self.taped.as_ref().is_some_and(|it| it.number == number)
    }

    pub(super) fn pause_recording(&mut self, paused: bool) {
        if let Some(taped) = &mut self.taped {
            taped.paused = paused;
            self.hear_lines();
        }
    }

    pub(super) fn end_recording(&mut self) {
        self.pause_recording(true);
        self.taped = None;
    }

    /// The lines that the caller talks to from now on. None while the caller hears music.
    pub(super) fn with_caller(&mut self, lines: Vec<LegHandle>) {
        self.with_caller = lines;
        self.hear_lines();
        self.mix_listeners();
    }

    /// Feeds the recording with the caller's leg and the legs that talk to the caller, and no others.
    pub(super) fn hear_lines(&mut self) {
        let joined: Vec<LegHandle> = self.joined_listeners().collect();
        let Some(taped) = &mut self.taped else { return };
        let caller = self.caller.session.as_ref().map(|session| session.media.handle);
        let talk = !taped.paused && !self.with_caller.is_empty();
        let lines = caller.into_iter().chain(self.with_caller.iter().copied()).chain(joined).filter(|_| talk);
        let before = std::mem::replace(&mut taped.heard, lines.collect());
        let mut told = Vec::new();
        for line in before.iter().filter(|line| !taped.heard.contains(line)) {
            told.push(self.node.plane.hear_no_more(*line));
        }
        for line in taped.heard.iter().filter(|line| !before.contains(line)) {
            let ear = if Some(*line) == caller { &taped.recording.caller } else { &taped.recording.others };
            told.push(self.node.plane.listen(*line, ear.clone()));
        }
        for done in told {
            self.said(done, "record a line");
        }
    }
}

/// What an agent is told that cannot have what it wants of the recording.
pub(super) fn refused(why: RecordingRefusal) -> NotDone {
    let (code, words) = match why {
        RecordingRefusal::NeverRecorded => ("NEVER_RECORDED", "is of a queue that is not recorded"),
        RecordingRefusal::Recorded => ("RECORDED", "is being recorded already"),
        RecordingRefusal::NotRecorded => ("NOT_RECORDED", "is not being recorded"),
        RecordingRefusal::AlwaysRecorded => {
            ("ALWAYS_RECORDED", "is of a queue that is always recorded: the recording can only be paused")
        }
    };
    NotDone::Refused(code, words)
}
