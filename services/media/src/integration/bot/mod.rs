//! The stream to a voice bot, by Twilio's Media Streams protocol (`docs/configure/voice-bots.md`, ADR 0108).
//!
//! Each stream has a task, which passes audio and reports [`BotEvent`]s. The contact decides what they mean.

mod caller_audio;
mod handshake;
mod protocol;

use std::collections::VecDeque;
use std::time::Duration;

use futures::future::OptionFuture;
use futures::{SinkExt as _, StreamExt as _};
use tokio::sync::mpsc;
use tokio::time::{Instant, MissedTickBehavior};
use tokio_tungstenite::tungstenite::protocol::CloseFrame;
use tokio_tungstenite::tungstenite::protocol::frame::coding::CloseCode;
use tokio_tungstenite::tungstenite::{self, Message};
use trunkline_media_rules::{BOT_CONNECT_WITHIN, BOT_QUEUED_MAX, BotEvent};
use trunkline_model::vocabulary::Key;
use trunkline_runtime::deadline;

use self::caller_audio::CallerAudio;
use self::handshake::Socket;
pub(crate) use self::protocol::BotCall;
use self::protocol::{BotMessage, Encoder, MESSAGE_BYTES_MAX};
use super::hosts::CompanyHosts;
use crate::plane::{AudioStream, ReceivedAudio};

/// How often speech and the latest note are reported.
const REPORT_EVERY: Duration = Duration::from_millis(250);
/// A ping every 2 s.
const REPORTS_PER_PING: u32 = 8;
const UNANSWERED_PING_COUNT_MAX: u32 = 3;
/// A bot that does not take a message within this time has stopped reading.
const SEND_WITHIN: Duration = Duration::from_secs(6);
const MARK_COUNT_MAX: usize = 5_000;
const QUEUED_LEN_MAX: usize = BOT_QUEUED_MAX.0 as usize * 8;
/// A token bucket for the bot's messages, each KiB counting as a further one. A minute of audio in frames of 20 ms, with a mark
/// behind each, fits at once.
const BURST_COUNT_MAX: usize = 10_000;
/// 500 a second.
const MESSAGES_PER_REPORT: usize = 125;

/// The contact's end of a stream. Dropping it ends the stream.
pub(crate) struct BotLink {
    pub audio: AudioStream,
    pub keys: mpsc::Sender<Key>,
}

/// The end of a stream that [`BotStream::run`] serves.
pub(crate) struct BotStream {
    audio: AudioStream,
    received: mpsc::Receiver<ReceivedAudio>,
    keys: mpsc::Receiver<Key>,
}

impl BotStream {
    pub fn open() -> (BotLink, Self) {
        let ((audio, received), (key_sender, keys)) = (AudioStream::open(), mpsc::channel(64));
        (BotLink { audio: audio.clone(), keys: key_sender }, Self { audio, received, keys })
    }

    /// Connects to the bot, and serves it until it is done, it fails, or the link is dropped.
    pub async fn run<F: Future<Output = ()>>(
        self,
        hosts: &CompanyHosts,
        call: &BotCall,
        report: impl Fn(BotEvent) -> F,
    ) {
        let within = Duration::from_millis(BOT_CONNECT_WITHIN.0.unsigned_abs());
        let connected =
            deadline::timeout(within, handshake::connect(hosts, &call.url, &call.company_id)).await;
        let socket = match connected
            .unwrap_or_else(|_| Err(format!("no connection within {} ms", BOT_CONNECT_WITHIN.0)))
        {
            Ok(socket) => socket,
            Err(reason) => return report(BotEvent::Failed(reason)).await,
        };
        let mut conversation = Conversation {
            socket,
            stream: self,
            encoder: Encoder::new(call),
            caller: CallerAudio::new(Instant::now()),
            marks: VecDeque::new(),
            note: None,
            report_count: 0,
            unanswered_ping_count: 0,
            allowance: BURST_COUNT_MAX,
        };
        let ended = conversation.talk(&report).await;
        // Before the end, so that the agent has the note of a bot that then failed.
        OptionFuture::from(conversation.note.take().map(|text| report(BotEvent::Note(text)))).await;
        match ended {
            Ok(None) => {}
            Ok(Some(done)) => {
                // A bot may close at once behind its only sentence.
                if conversation.stream.audio.take_speech() || !conversation.stream.audio.is_empty() {
                    report(BotEvent::BotSpoke).await;
                }
                report(done).await;
                conversation.play_out().await;
                report(BotEvent::PlayedOut).await;
            }
            Err(reason) => report(BotEvent::Failed(reason)).await,
        }
        conversation.close().await;
    }
}

struct Conversation<'a> {
    socket: Socket,
    stream: BotStream,
    encoder: Encoder<'a>,
    caller: CallerAudio,
    /// The marks that wait, each with its position in the audio.
    marks: VecDeque<(u64, String)>,
    /// The latest note, until it is reported.
    note: Option<String>,
    report_count: u32,
    unanswered_ping_count: u32,
    /// How many more messages the bot may send now.
    allowance: usize,
}

impl Conversation<'_> {
    /// Returns the event by which the bot is done, or `None` when the link was dropped first.
    async fn talk<F: Future<Output = ()>>(
        &mut self,
        report: &impl Fn(BotEvent) -> F,
    ) -> Result<Option<BotEvent>, String> {
        for message in self.encoder.opening() {
            self.send(message).await?;
        }
        report(BotEvent::Connected).await;
        // Pings are counted and not timed, so that a pause of this process does not count against the bot.
        let mut ticks = tokio::time::interval(REPORT_EVERY);
        ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
        loop {
            let mark = self.marks.front().map(|(position, _)| self.stream.audio.reach(*position));
            let messages = tokio::select! {
                biased;
                key = self.stream.keys.recv() => match key {
                    Some(key) => vec![self.encoder.dtmf(key)],
                    None => return Ok(None),
                },
                Some(packet) = self.stream.received.recv() => {
                    let frames = self.caller.receive(Instant::now(), &packet);
                    frames.iter().map(|frame| self.encoder.media(frame)).collect()
                }
                () = tokio::time::sleep_until(self.caller.fill_at()) => {
                    let frame = self.caller.fill(Instant::now());
                    vec![self.encoder.media(&frame)]
                }
                Some(()) = OptionFuture::from(mark) => self.next_mark().into_iter().collect(),
                _ = ticks.tick() => self.tick(report).await?.into_iter().collect(),
                message = self.socket.next() => match self.receive(message)? {
                    None => Vec::new(),
                    done => return Ok(done),
                },
            };
            for message in messages {
                if let Err(reason) = self.send(message).await {
                    return self.last_words().await.map(Some).ok_or(reason);
                }
            }
        }
    }

    /// The result of a bot that has hung up behind it, before this side has read that far.
    async fn last_words(&mut self) -> Option<BotEvent> {
        let read = async {
            loop {
                let message = self.socket.next().await;
                if let Some(done) = self.receive(message).ok()? {
                    return Some(done);
                }
            }
        };
        deadline::timeout(REPORT_EVERY, read).await.ok()?
    }

    fn next_mark(&mut self) -> Option<Message> {
        self.marks.pop_front().map(|(_, name)| self.encoder.mark(&name))
    }

    /// Reports speech and the note. Returns a ping when one is due.
    async fn tick<F: Future<Output = ()>>(
        &mut self,
        report: &impl Fn(BotEvent) -> F,
    ) -> Result<Option<Message>, String> {
        self.allowance = (self.allowance + MESSAGES_PER_REPORT).min(BURST_COUNT_MAX);
        let events = [
            self.caller.take_speech().then_some(BotEvent::CallerSpoke),
            self.stream.audio.take_speech().then_some(BotEvent::BotSpoke),
            self.note.take().map(BotEvent::Note),
        ];
        for event in events.into_iter().flatten() {
            report(event).await;
        }
        self.report_count += 1;
        if !self.report_count.is_multiple_of(REPORTS_PER_PING) {
            return Ok(None);
        }
        if self.unanswered_ping_count == UNANSWERED_PING_COUNT_MAX {
            return Err("the bot answers no ping".to_owned());
        }
        self.unanswered_ping_count += 1;
        Ok(Some(Message::Ping(Default::default())))
    }

    /// Applies a message. Returns the event by which the bot is done, if it is.
    fn receive(&mut self, message: Option<tungstenite::Result<Message>>) -> Result<Option<BotEvent>, String> {
        let message =
            message.unwrap_or(Err(tungstenite::Error::ConnectionClosed)).map_err(|error| broken(&error))?;
        let rest = self.allowance.checked_sub(1 + message.len() / 1_024);
        self.allowance = rest.ok_or("the bot sends too many messages")?;
        match message {
            Message::Text(text) => return self.apply(BotMessage::parse(&text)?),
            Message::Binary(_) => return Err("the bot sent a binary frame: expected JSON as text".to_owned()),
            Message::Close(None | Some(CloseFrame { code: CloseCode::Normal, .. })) => {
                return Ok(Some(BotEvent::Closed));
            }
            Message::Close(Some(frame)) => {
                return Err(format!("the bot closed the stream with code {}", frame.code));
            }
            Message::Pong(_) => self.unanswered_ping_count = 0,
            Message::Ping(_) | Message::Frame(_) => {}
        }
        Ok(None)
    }

    fn apply(&mut self, message: BotMessage) -> Result<Option<BotEvent>, String> {
        let audio = &self.stream.audio;
        match message {
            BotMessage::Media(payload) => {
                if !audio.push(&payload, QUEUED_LEN_MAX) {
                    return Err(format!("the bot queued more than {} s of audio", BOT_QUEUED_MAX.0 / 1_000));
                }
            }
            BotMessage::Mark(_) if self.marks.len() == MARK_COUNT_MAX => {
                return Err(format!("the bot queued more than {MARK_COUNT_MAX} marks"));
            }
            BotMessage::Mark(name) => self.marks.push_back((audio.end(), name)),
            BotMessage::Clear => audio.clear(),
            BotMessage::Note(text) => self.note = Some(text),
            BotMessage::Result(result) => return Ok(Some(BotEvent::Result(result))),
            BotMessage::Other => {}
        }
        Ok(None)
    }

    async fn send(&mut self, message: Message) -> Result<(), String> {
        let sent = deadline::timeout(SEND_WITHIN, self.socket.send(message)).await;
        sent.map_err(|_| "the bot does not read its stream")?.map_err(|error| broken(&error))
    }

    /// Waits until the caller has heard the queued audio, or the link is dropped. A bot may wait for its last mark before it closes.
    async fn play_out(&mut self) {
        // A bot that has sent a close frame waits for this side's.
        drop(deadline::timeout(REPORT_EVERY, self.socket.flush()).await);
        loop {
            let position = self.marks.front().map_or(self.stream.audio.end(), |(position, _)| *position);
            tokio::select! {
                biased;
                None = self.stream.keys.recv() => return,
                () = self.stream.audio.reach(position) => {}
            }
            let Some(mark) = self.next_mark() else { return };
            if self.send(mark).await.is_err() {
                self.marks.clear();
            }
        }
    }

    /// The call goes on whether or not the bot takes this.
    async fn close(mut self) {
        let (stop, normal) = (self.encoder.stop(), CloseFrame { code: CloseCode::Normal, reason: "".into() });
        let closed = async {
            drop(self.socket.send(stop).await);
            drop(self.socket.close(Some(normal)).await);
            // Closing a socket with unread data resets the connection, and the bot could lose `stop`.
            while self.allowance > 0 && matches!(self.socket.next().await, Some(Ok(_))) {
                self.allowance -= 1;
            }
        };
        drop(deadline::timeout(SEND_WITHIN, closed).await);
    }
}

/// The reason for a contact's story. Some of the library's errors quote the message, which may hold personal data.
fn broken(error: &tungstenite::Error) -> String {
    match error {
        tungstenite::Error::Capacity(_) => {
            format!("the bot sent a message of more than {} KiB", MESSAGE_BYTES_MAX >> 10)
        }
        tungstenite::Error::Utf8(_) => "the bot sent text that is not UTF-8".to_owned(),
        _ => "the connection to the bot broke".to_owned(),
    }
}
