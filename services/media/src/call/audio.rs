//! The audio of one call: which legs hear each other, which supervisors are mixed in, and which legs the recording captures.

use tracing::warn;
use trunkline_model::vocabulary::{Key, MonitorMode};

use crate::plane::{Audience, AudioStream, DEFAULT_MUSIC, LegHandle, MediaPlane, PlaneError};
use crate::recording::Recording;

pub(super) struct Audio {
    plane: MediaPlane,
    /// The caller, the agent and a third party, in this order. Empty while the caller talks to no one.
    conversation: Vec<LegHandle>,
    /// Legs that talk without the caller.
    consultation: Vec<LegHandle>,
    /// The caller's leg, while it talks to a voice bot.
    bot: Option<(LegHandle, AudioStream)>,
    supervisors: Vec<(LegHandle, MonitorMode)>,
    recording: Option<ActiveRecording>,
}

struct ActiveRecording {
    recording: Recording,
    number: u32,
    paused: bool,
    captured: Vec<LegHandle>,
}

/// Logs what the media plane could not do. The call goes on without it.
pub(super) fn log_refusal(result: Result<(), PlaneError>, what: &str) {
    if let Err(error) = result {
        warn!(what, %error, "the media plane refused");
    }
}

impl Audio {
    pub fn new(plane: MediaPlane) -> Self {
        Self {
            plane,
            conversation: Vec::new(),
            consultation: Vec::new(),
            bot: None,
            supervisors: Vec::new(),
            recording: None,
        }
    }

    /// Lets exactly these legs hear each other. `with_caller` when the first one is the caller's.
    pub fn connect(&mut self, legs: Vec<LegHandle>, with_caller: bool) {
        for group in [&mut self.conversation, &mut self.consultation] {
            if legs.iter().any(|leg| group.contains(leg)) {
                group.clear();
            }
        }
        if with_caller {
            self.conversation = legs;
        } else {
            log_refusal(self.plane.connect(&legs), "connect two parties");
            self.consultation = legs;
        }
        self.update();
    }

    pub fn disconnect(&mut self, caller: LegHandle) {
        log_refusal(self.plane.unbridge(caller), "unbridge");
        self.conversation.clear();
        self.update();
    }

    pub fn connect_bot(&mut self, caller: LegHandle, stream: AudioStream) {
        self.bot = Some((caller, stream.clone()));
        self.capture();
        log_refusal(self.plane.stream(caller, stream), "connect a voice bot");
    }

    /// The caller hears silence until its next prompt or music.
    pub fn disconnect_bot(&mut self) {
        if let Some((_, stream)) = self.bot.take() {
            stream.clear();
            stream.record(None);
            self.capture();
        }
    }

    /// Plays music to a leg. For the caller, that interrupts the conversation.
    pub async fn music(&mut self, leg: LegHandle, class: &str) {
        if self.conversation.first() == Some(&leg) {
            self.conversation.clear();
            self.update();
        }
        let class = if class.is_empty() { DEFAULT_MUSIC } else { class };
        log_refusal(self.plane.music(leg, class).await, "play music");
    }

    /// Mixes a supervisor into the conversation, or with `None` takes it out. Does nothing for `None` and another leg.
    pub fn monitor(&mut self, leg: LegHandle, mode: Option<MonitorMode>) {
        if mode.is_some() || self.supervisors.iter().any(|(it, _)| *it == leg) {
            self.supervisors.retain(|(it, _)| *it != leg);
            self.supervisors.extend(mode.map(|mode| (leg, mode)));
            self.update();
        }
    }

    pub fn remove(&mut self, leg: LegHandle) {
        if self.conversation.contains(&leg) {
            self.conversation.clear();
            self.update();
        }
        self.consultation.retain(|it| *it != leg);
        self.monitor(leg, None);
    }

    /// Sends DTMF digits to the legs that `from` talks to. Returns whether there is any.
    pub fn send_dtmf(&self, from: LegHandle, keys: &[Key]) -> bool {
        let group = [&self.conversation, &self.consultation].into_iter().find(|group| group.contains(&from));
        let mut sent = false;
        for leg in group.into_iter().flatten().filter(|leg| **leg != from) {
            log_refusal(self.plane.send_dtmf(*leg, keys), "send DTMF digits");
            sent = true;
        }
        sent
    }

    pub fn start_recording(&mut self, recording: Recording, number: u32, paused: bool) {
        self.recording = Some(ActiveRecording { recording, number, paused, captured: Vec::new() });
        self.capture();
    }

    pub fn records(&self, number: u32) -> bool {
        self.recording.as_ref().is_some_and(|it| it.number == number)
    }

    pub fn pause_recording(&mut self, paused: bool) {
        self.recording.iter_mut().for_each(|it| it.paused = paused);
        self.capture();
    }

    pub fn end_recording(&mut self) {
        self.pause_recording(true);
        self.recording = None;
    }

    /// Brings the media plane up to date. Without supervisors, two legs are relayed, which costs less than mixing.
    fn update(&mut self) {
        self.capture();
        let Some(agent) = self.conversation.get(1).copied() else { return };
        if self.supervisors.is_empty() {
            return log_refusal(self.plane.connect(&self.conversation), "connect the parties");
        }
        let supervisors = self.supervisors.iter().map(|(leg, mode)| match mode {
            MonitorMode::Silent => (*leg, Audience::Nobody),
            MonitorMode::ToAgent => (*leg, Audience::One(agent)),
            MonitorMode::ToBoth => (*leg, Audience::All),
        });
        let legs: Vec<_> =
            self.conversation.iter().map(|leg| (*leg, Audience::All)).chain(supervisors).collect();
        log_refusal(self.plane.mix(&legs), "mix a supervisor in");
    }

    /// Feeds the recording with the caller and the legs that the caller hears, and no others.
    fn capture(&mut self) {
        let Some(active) = &mut self.recording else { return };
        let barging =
            self.supervisors.iter().filter(|(_, mode)| *mode == MonitorMode::ToBoth).map(|(leg, _)| leg);
        let with_bot = self.bot.as_ref().map(|(caller, _)| caller);
        let caller = with_bot.or(self.conversation.first());
        let runs = !active.paused && caller.is_some();
        if let Some((_, stream)) = &self.bot {
            stream.record(runs.then(|| active.recording.others.clone()));
        }
        let legs =
            with_bot.into_iter().chain(&self.conversation).chain(barging).copied().filter(|_| runs).collect();
        let before = std::mem::replace(&mut active.captured, legs);
        for leg in before.iter().filter(|leg| !active.captured.contains(leg)) {
            log_refusal(self.plane.untap(*leg), "stop recording a leg");
        }
        for leg in active.captured.iter().filter(|leg| !before.contains(leg)) {
            let track = if caller == Some(leg) { &active.recording.caller } else { &active.recording.others };
            log_refusal(self.plane.tap(*leg, track.clone()), "record a leg");
        }
    }
}
