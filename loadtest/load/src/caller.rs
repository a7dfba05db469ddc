//! A simulated caller: dials, waits, talks and hangs up, and records what it experienced.

use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use tokio::sync::mpsc;
use tokio::time::{Instant, sleep_until};

use crate::audio::{Audio, Quality};
use crate::generator::{Generator, LiveCall, PhoneEvent, Stop};
use crate::plan::PlannedCall;
use crate::sip::{Dialog, TRANSACTION_TIMEOUT};
use crate::workload::Workload;

/// How long a media node may leave an INVITE without any response before the next node is tried.
const FAILOVER_AFTER: Duration = Duration::from_secs(3);
/// A conversation of this length fails if a party never heard the other.
pub(crate) const MUTE_MAX: Duration = Duration::from_secs(5);
/// Events of phones that may wait for their caller.
const EVENT_COUNT_MAX: usize = 64;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Outcome {
    Completed,
    Abandoned,
    Failed(Failure),
    /// A lead let the phone ring.
    Unanswered,
    Interrupted,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Failure {
    Refused(u16),
    Http(u16),
    Undelivered,
    Timeout,
    DroppedWaiting,
    DroppedTalking,
    NoAudio,
    ByeFailed,
    Generator,
}

impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Refused(status) => return write!(f, "sip_{status}"),
            Self::Http(status) => return write!(f, "http_{status}"),
            Self::Undelivered => "undelivered",
            Self::Timeout => "timeout",
            Self::DroppedWaiting => "dropped_waiting",
            Self::DroppedTalking => "dropped_talking",
            Self::NoAudio => "no_audio",
            Self::ByeFailed => "bye_failed",
            Self::Generator => "generator_limit",
        })
    }
}

/// What a customer experienced. In a chat, the first message stands for the INVITE, and the offer at the desk for the ringing.
#[derive(Debug, Clone, Copy)]
pub(crate) struct CallRecord {
    /// The first INVITE, from the start of the run.
    pub began: Duration,
    /// How much later than planned that was.
    pub lag: Duration,
    /// From the first INVITE to the answer of a media node.
    pub setup: Option<Duration>,
    /// From that answer until an agent's phone rang.
    pub ring: Option<Duration>,
    /// From the first INVITE until an agent was connected.
    pub wait: Option<Duration>,
    /// Of a chat, the longest time until a message was shown to the other side.
    pub delivery: Option<Duration>,
    /// From a lead's answer until it heard the agent.
    pub connect: Option<Duration>,
    /// From the first INVITE to the end.
    pub length: Duration,
    /// How long the plan lets it ring and talk.
    pub planned_work: Option<Duration>,
    pub quality: Option<Quality>,
    pub outcome: Outcome,
}

impl CallRecord {
    pub(crate) const fn new(began: Duration, lag: Duration) -> Self {
        let (length, outcome) = (Duration::ZERO, Outcome::Interrupted);
        Self {
            began,
            lag,
            setup: None,
            ring: None,
            wait: None,
            delivery: None,
            connect: None,
            length,
            planned_work: None,
            quality: None,
            outcome,
        }
    }

    /// When an agent was occupied with it, from the start of the run.
    pub(crate) fn with_agent(&self) -> Option<[Duration; 2]> {
        // An agent stands by while a lead's phone rings.
        let outbound = self.connect.is_some() || self.outcome == Outcome::Unanswered;
        let from = if outbound { Duration::ZERO } else { self.setup? + self.ring? };
        // A contact that a slow cluster prolongs shows no lack of agents.
        let until = self.planned_work.map_or(self.length, |it| self.length.min(from + it.mul_f64(1.25)));
        Some([self.began + from, self.began + until])
    }
}

/// Plays the `nth` call. Like a carrier, it tries the next media node when one is silent or answers 503.
pub(crate) async fn call(
    generator: &Generator,
    nth: usize,
    planned: PlannedCall,
    record: &mut CallRecord,
) -> Outcome {
    let began = Instant::now();
    let audio = match planned.audio {
        true => match Audio::open(generator.trunk.address.ip()).await {
            Ok(audio) => Some(Arc::new(audio)),
            Err(_) => return Outcome::Failed(Failure::Generator),
        },
        false => None,
    };
    let (nodes, mut failure) = (generator.nodes_for(nth), Failure::Timeout);
    for (attempt, node) in nodes.iter().enumerate() {
        // A number of its own, because a silent node may still queue the earlier attempt.
        let number = generator.caller_number();
        let (events, phones) = mpsc::channel(EVENT_COUNT_MAX);
        generator.live.lock().insert(number.clone(), LiveCall { planned, events });
        let silence_max = if attempt + 1 < nodes.len() { FAILOVER_AFTER } else { TRANSACTION_TIMEOUT };
        let dialled =
            Dialog::call(&generator.trunk, *node, (&number, &generator.number), audio.clone(), silence_max);
        let ended = match dialled.await {
            Ok(dialog) => {
                record.setup = Some(began.elapsed());
                Ok(Caller { generator, planned, began, dialog, phones }.play(record).await)
            }
            Err(status) => {
                record.length = began.elapsed();
                Err(status)
            }
        };
        generator.live.lock().remove(&number);
        match ended {
            Ok(outcome) => return outcome,
            Err(None) => {}
            Err(Some(503)) => failure = Failure::Refused(503),
            Err(Some(status)) => return Outcome::Failed(Failure::Refused(status)),
        }
    }
    Outcome::Failed(failure)
}

/// A caller that a media node has answered.
struct Caller<'a> {
    generator: &'a Generator,
    planned: PlannedCall,
    began: Instant,
    dialog: Dialog,
    phones: mpsc::Receiver<PhoneEvent>,
}

impl Caller<'_> {
    async fn play(mut self, record: &mut CallRecord) -> Outcome {
        let outcome = match self.wait(record).await {
            Ok((connected_at, agent)) => self.talk(connected_at, agent, record).await,
            Err(outcome) => outcome,
        };
        record.length = self.began.elapsed();
        let dropped = matches!(outcome, Outcome::Failed(Failure::DroppedWaiting | Failure::DroppedTalking));
        if dropped || self.dialog.hang_up().await { outcome } else { Outcome::Failed(Failure::ByeFailed) }
    }

    /// Waits for an agent, and returns when it was connected and its audio.
    async fn wait(&mut self, record: &mut CallRecord) -> Result<(Instant, Option<Arc<Audio>>), Outcome> {
        let queued_at = Instant::now();
        loop {
            tokio::select! {
                biased;
                Some(event) = self.phones.recv() => match event {
                    PhoneEvent::Rang(at) => record.ring = record.ring.or(Some(at - queued_at)),
                    PhoneEvent::Answered(at, audio) => {
                        record.wait = Some(at - self.began);
                        self.generator.connect(Workload::Calls);
                        return Ok((at, audio));
                    }
                },
                () = self.dialog.ended() => return Err(Outcome::Failed(Failure::DroppedWaiting)),
                () = self.generator.stopped(Stop::Now) => return Err(Outcome::Interrupted),
                () = sleep_until(self.began + self.planned.patience) => return Err(Outcome::Abandoned),
            }
        }
    }

    async fn talk(
        &mut self,
        connected_at: Instant,
        mut agent: Option<Arc<Audio>>,
        record: &mut CallRecord,
    ) -> Outcome {
        let mut agent_since = connected_at;
        let outcome = loop {
            tokio::select! {
                biased;
                // The agent's leg broke, and a phone was called again. The caller's own audio shows the interruption.
                Some(event) = self.phones.recv() => {
                    if let PhoneEvent::Answered(at, audio) = event {
                        (agent_since, agent) = (at, audio);
                    }
                }
                () = self.dialog.ended() => break Outcome::Failed(Failure::DroppedTalking),
                () = self.generator.stopped(Stop::Now) => break Outcome::Interrupted,
                () = sleep_until(connected_at + self.planned.talk) => break Outcome::Completed,
            }
        };
        let (Some(own), Some(agent)) = (&self.dialog.audio, agent) else { return outcome };
        let (now, parties) =
            (Instant::now(), [(own.reception(), connected_at), (agent.reception(), agent_since)]);
        record.quality = parties.iter().map(|(heard, since)| heard.quality(*since, now)).reduce(Quality::and);
        let mute = parties.iter().any(|(heard, since)| heard.is_empty() && now - *since >= MUTE_MAX);
        if mute && outcome == Outcome::Completed { Outcome::Failed(Failure::NoAudio) } else { outcome }
    }
}
