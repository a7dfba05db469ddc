//! A shard: one thread with one epoll and many legs.

use std::cmp::Reverse;
use std::collections::{BinaryHeap, HashMap, VecDeque};
use std::io::ErrorKind;
use std::sync::Arc;
use std::sync::mpsc::{Receiver, SyncSender, TryRecvError, TrySendError, sync_channel};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

use mio::net::UdpSocket;
use mio::{Events, Interest, Poll, Token, Waker};
use tokio::sync::{mpsc, oneshot};
use trunkline_media_rules::GreetingEvent;
use trunkline_model::vocabulary::Key;

use super::greeting::GREETING_TICK;
use super::leg::{Buffer, Content, Inbound, Leg, Received, TICK};
use super::library::Clip;
use super::mixer::{Audience, Mixer};
use super::player::{FRAME, Player};
use super::ports::Sockets;
use super::stats::LegStats;
use super::transport::{Port, Transport};
use super::{AudioStream, LegHandle, PlaneError, PlaneEvent, ReceivedAudio, RemoteMedia};
use crate::wire::rtp::PACKET_LEN_MAX;

const WAKE: Token = Token(0);
/// How many packets are read from one port before the other ports have their turn.
const READ_COUNT_MAX: usize = 64;
/// How many events may wait before DTMF digits and the events of greetings are lost.
const PENDING_COUNT_MAX: usize = 1_024;
/// How long events wait before a full channel is tried again.
const EVENT_RETRY: Duration = Duration::from_millis(5);

/// The commands of a shard. A command for a leg that does not exist does nothing, or answers `None`.
pub(super) enum Command {
    Add { leg: LegHandle, sockets: Sockets },
    SetRemote { leg: LegHandle, remote: RemoteMedia },
    Play { leg: LegHandle, prompt: String, clip: Arc<Clip> },
    PlayPending { leg: LegHandle, prompt: String, clip: oneshot::Receiver<Arc<Clip>> },
    Music { leg: LegHandle, clips: Arc<[Arc<Clip>]> },
    Stream { leg: LegHandle, stream: AudioStream },
    Tap { leg: LegHandle, tap: Option<mpsc::Sender<ReceivedAudio>> },
    Stop { leg: LegHandle },
    FeatureKeys { leg: LegHandle },
    AnalyseGreeting { leg: LegHandle },
    Mute { leg: LegHandle, muted: bool },
    SendDtmf { leg: LegHandle, keys: Vec<Key> },
    Bridge { a: LegHandle, b: LegHandle },
    Mix { legs: Vec<(LegHandle, Audience)> },
    Unbridge { leg: LegHandle },
    Free { leg: LegHandle, reply: oneshot::Sender<Option<LegStats>> },
    Stats { leg: LegHandle, reply: oneshot::Sender<Option<LegStats>> },
}

/// The handle of a shard. When it is dropped, the thread ends and all its ports close.
pub(super) struct Shard {
    sender: Option<SyncSender<Command>>,
    waker: Arc<Waker>,
    command_count_max: usize,
    thread: Option<JoinHandle<()>>,
}

impl Shard {
    pub(super) fn start(
        index: usize,
        command_count_max: usize,
        latch_window: Duration,
        events: mpsc::Sender<PlaneEvent>,
    ) -> Result<Self, PlaneError> {
        let system = |attempt| move |source| PlaneError::System { attempt, source };
        let poll = Poll::new().map_err(system("open the media poller"))?;
        let waker = Waker::new(poll.registry(), WAKE).map_err(system("open the media waker"))?;
        let (sender, commands) = sync_channel(command_count_max);
        let worker = Worker {
            poll,
            commands,
            events,
            latch_window,
            legs: HashMap::new(),
            mixers: HashMap::new(),
            timers: BinaryHeap::new(),
            unread: Vec::new(),
            pending: VecDeque::new(),
            next_serial: 0,
            buffer: [0; PACKET_LEN_MAX],
        };
        let thread = std::thread::Builder::new()
            .name(format!("media-{index}"))
            .spawn(move || {
                let _vital = trunkline_runtime::health::Vital("audio thread");
                worker.run();
            })
            .map_err(system("start a media thread"))?;
        Ok(Self { sender: Some(sender), waker: Arc::new(waker), command_count_max, thread: Some(thread) })
    }

    pub(super) fn send(&self, command: Command) -> Result<(), PlaneError> {
        let sender = self.sender.as_ref().ok_or(PlaneError::Ended)?;
        sender.try_send(command).map_err(|error| match error {
            TrySendError::Full(_) => PlaneError::Busy(self.command_count_max),
            TrySendError::Disconnected(_) => PlaneError::Ended,
        })?;
        self.waker.wake().map_err(|source| PlaneError::System { attempt: "wake a media thread", source })
    }
}

impl Drop for Shard {
    fn drop(&mut self) {
        self.sender = None;
        if self.waker.wake().is_ok()
            && let Some(thread) = self.thread.take()
        {
            // If the thread panicked, the panic has been printed. There is nothing else to do here.
            let _ = thread.join();
        }
    }
}

/// A scheduled action. The timer of a leg, player or mixer that has ended does nothing.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Timer {
    Player { leg: u64, serial: u64 },
    Mixer { serial: u64 },
    Dtmf { leg: u64 },
    Greeting { leg: u64 },
    Tick { leg: u64 },
}

struct Worker {
    poll: Poll,
    commands: Receiver<Command>,
    events: mpsc::Sender<PlaneEvent>,
    latch_window: Duration,
    legs: HashMap<u64, Leg>,
    mixers: HashMap<u64, Mixer>,
    timers: BinaryHeap<Reverse<(Instant, Timer)>>,
    unread: Vec<(u64, Port)>,
    /// Events that did not fit the channel, in order.
    pending: VecDeque<PlaneEvent>,
    next_serial: u64,
    buffer: Buffer,
}

impl Worker {
    fn run(mut self) {
        let mut ready = Events::with_capacity(1_024);
        loop {
            match self.poll.poll(&mut ready, self.timeout()) {
                Ok(()) => {}
                Err(error) if error.kind() == ErrorKind::Interrupted => continue,
                Err(error) => {
                    tracing::error!(error = &error as &dyn std::error::Error, "a media thread ended");
                    return;
                }
            }
            let now = Instant::now();
            for (number, port) in std::mem::take(&mut self.unread) {
                self.read(now, number, port);
            }
            for event in &ready {
                match event.token() {
                    WAKE => {
                        if !self.take_commands(now) {
                            return;
                        }
                    }
                    Token(token) => self.read(
                        now,
                        (token / 2) as u64,
                        if token % 2 == 0 { Port::Rtp } else { Port::Rtcp },
                    ),
                }
            }
            self.run_timers();
            self.publish();
        }
    }

    fn timeout(&self) -> Option<Duration> {
        if !self.unread.is_empty() {
            return Some(Duration::ZERO);
        }
        let timer = self.timers.peek().map(|Reverse((at, _))| at.saturating_duration_since(Instant::now()));
        let retry = (!self.pending.is_empty()).then_some(EVENT_RETRY);
        timer.into_iter().chain(retry).min()
    }

    /// Returns false when every handle has been dropped.
    fn take_commands(&mut self, now: Instant) -> bool {
        loop {
            match self.commands.try_recv() {
                Ok(command) => self.perform(now, command),
                Err(TryRecvError::Empty) => return true,
                Err(TryRecvError::Disconnected) => return false,
            }
        }
    }

    fn perform(&mut self, now: Instant, command: Command) {
        match command {
            Command::Add { leg, sockets } => self.add(leg, sockets),
            Command::SetRemote { leg, remote } => {
                if self.legs.get_mut(&leg.number).is_some_and(|leg| leg.set_remote(now, remote)) {
                    self.timers.push(Reverse((now + TICK, Timer::Tick { leg: leg.number })));
                }
            }
            Command::Play { leg, prompt, clip } => {
                self.set_player(now, leg, |serial| Player::prompt(now, serial, prompt, clip));
            }
            Command::PlayPending { leg, prompt, clip } => {
                self.set_player(now, leg, |serial| Player::pending(now, serial, prompt, clip));
            }
            Command::Music { leg, clips } => {
                self.set_player(now, leg, |serial| Player::music(now, serial, clips));
            }
            Command::Stream { leg, stream } => {
                self.set_player(now, leg, |serial| Player::stream(now, serial, stream));
            }
            Command::Tap { leg, tap } => self.change(leg, |leg| leg.tap = tap),
            Command::FeatureKeys { leg } => self.change(leg, |leg| {
                leg.feature_keys.get_or_insert_default();
            }),
            Command::AnalyseGreeting { leg } => {
                if self
                    .legs
                    .get_mut(&leg.number)
                    .is_some_and(|it| it.greeting.replace(Box::default()).is_none())
                {
                    self.timers.push(Reverse((now + GREETING_TICK, Timer::Greeting { leg: leg.number })));
                }
            }
            Command::Mute { leg, muted } => self.change(leg, |leg| leg.muted = muted),
            Command::SendDtmf { leg, keys } => self.send_dtmf(now, leg.number, &keys),
            Command::Stop { leg } => self.stop_player(leg),
            Command::Bridge { a, b } => self.bridge(a, b),
            Command::Mix { legs } => self.start_mixer(now, &legs),
            Command::Unbridge { leg } => self.unbridge(leg),
            Command::Free { leg, reply } => {
                self.unbridge(leg);
                self.stop_player(leg);
                // The receiver may be gone. The leg is freed in any case.
                let _ = reply.send(self.legs.remove(&leg.number).map(|leg| leg.close(now)));
            }
            Command::Stats { leg, reply } => {
                let _ = reply.send(self.legs.get(&leg.number).map(|leg| leg.stats(now)));
            }
        }
    }

    fn change(&mut self, leg: LegHandle, change: impl FnOnce(&mut Leg)) {
        if let Some(leg) = self.legs.get_mut(&leg.number) {
            change(leg);
        }
    }

    fn add(&mut self, handle: LegHandle, sockets: Sockets) {
        let (mut rtp, mut rtcp) = (UdpSocket::from_std(sockets.rtp), UdpSocket::from_std(sockets.rtcp));
        let token = handle.number as usize * 2;
        let registry = self.poll.registry();
        let registered = registry
            .register(&mut rtp, Token(token), Interest::READABLE)
            .and_then(|()| registry.register(&mut rtcp, Token(token + 1), Interest::READABLE));
        let mut random = [[0; 8]; 4];
        let filled = getrandom::fill(random.as_flattened_mut());
        match (registered, filled) {
            (Ok(()), Ok(())) => {
                let transport = Transport::new(rtp, rtcp, self.latch_window);
                self.legs.insert(handle.number, Leg::new(handle, transport, random.map(u64::from_le_bytes)));
            }
            // The system has no epoll watches or random bytes left. The leg stays unknown, and freeing it reports
            // that.
            (registered, filled) => {
                tracing::error!(?registered, ?filled, "the system refused the sockets of a leg")
            }
        }
    }

    fn set_player(&mut self, now: Instant, leg: LegHandle, player: impl FnOnce(u64) -> Player) {
        let Some(leg) = self.legs.get_mut(&leg.number) else { return };
        self.next_serial += 1;
        leg.set_player(Some(player(self.next_serial)), &mut self.pending);
        self.timers.push(Reverse((now, Timer::Player { leg: leg.handle.number, serial: self.next_serial })));
    }

    fn stop_player(&mut self, leg: LegHandle) {
        if let Some(leg) = self.legs.get_mut(&leg.number) {
            leg.set_player(None, &mut self.pending);
        }
    }

    fn send_dtmf(&mut self, now: Instant, leg: u64, keys: &[Key]) {
        if self.legs.get_mut(&leg).is_some_and(|leg| leg.queue_dtmf(keys)) {
            self.timers.push(Reverse((now, Timer::Dtmf { leg })));
        }
    }

    fn bridge(&mut self, a: LegHandle, b: LegHandle) {
        if a == b || !self.legs.contains_key(&a.number) || !self.legs.contains_key(&b.number) {
            return;
        }
        for leg in [a, b] {
            self.unbridge(leg);
            self.stop_player(leg);
        }
        for (one, other) in [(a, b), (b, a)] {
            self.change(one, |leg| {
                leg.bridged = Some(other);
                leg.outbound.interrupt();
            });
        }
    }

    fn start_mixer(&mut self, now: Instant, legs: &[(LegHandle, Audience)]) {
        self.next_serial += 1;
        let serial = self.next_serial;
        for (handle, _) in legs {
            self.unbridge(*handle);
            self.stop_player(*handle);
            self.change(*handle, |leg| leg.mixer = Some(serial));
        }
        let members = legs.iter().map(|(leg, audience)| (leg.number, *audience));
        let members = members.filter(|(number, _)| self.legs.contains_key(number));
        self.mixers.insert(serial, Mixer::new(now, members));
        self.timers.push(Reverse((now, Timer::Mixer { serial })));
    }

    fn leave_mixer(&mut self, leg: LegHandle) {
        let Some(serial) = self.legs.get_mut(&leg.number).and_then(|leg| leg.mixer.take()) else { return };
        if let Some(mixer) = self.mixers.get_mut(&serial)
            && !mixer.leave(leg.number)
        {
            let alone: Vec<u64> = mixer.legs().collect();
            self.mixers.remove(&serial);
            for number in alone {
                self.legs.get_mut(&number).into_iter().for_each(|leg| leg.mixer = None);
            }
        }
    }

    /// Sends each leg of a mixer the audio of the others. Returns when the next frame is due.
    fn mix(&mut self, now: Instant, serial: u64) -> Option<Instant> {
        let mixer = self.mixers.get_mut(&serial)?;
        for (number, frame) in mixer.mix(now) {
            if let Some(leg) = self.legs.get_mut(&number) {
                leg.send_mixed(now, serial, &frame, &mut self.buffer);
            }
        }
        Some(mixer.next_at)
    }

    fn unbridge(&mut self, leg: LegHandle) {
        self.leave_mixer(leg);
        if let Some(other) = self.legs.get_mut(&leg.number).and_then(|leg| leg.bridged.take()) {
            self.change(other, |other| other.bridged = None);
        }
    }

    fn read(&mut self, now: Instant, number: u64, port: Port) {
        for _ in 0..READ_COUNT_MAX {
            let Some(leg) = self.legs.get_mut(&number) else { return };
            let bridged = leg.bridged;
            let (mut packet, latched) = match leg.receive(now, port, &mut self.buffer) {
                Received::Nothing => return,
                Received::Other => continue,
                Received::Skipped => {
                    self.skip(bridged);
                    continue;
                }
                Received::Packet(packet, latched) => (packet, latched),
            };
            if let Some(source) = latched {
                self.pending.push_back(PlaneEvent::Latched { leg: leg.handle, source });
            }
            leg.tap_audio(now, &packet, &self.buffer);
            if let (Some(greeting), Content::Audio(codec)) = (&mut leg.greeting, packet.content) {
                let samples = self.buffer[packet.payload.clone()].iter().map(|code| codec.decode(*code));
                greeting.receive(samples, greeting_reporter(leg.handle, &mut self.pending));
            }
            let key = leg.detect_dtmf(now, &mut packet, &self.buffer);
            let event = key.and_then(|key| match &mut leg.feature_keys {
                Some(reader) => {
                    reader.press(now, key).map(|command| PlaneEvent::FeatureCode { leg: leg.handle, command })
                }
                None if bridged.is_some() || leg.mixer.is_some() => None,
                None => Some(PlaneEvent::Dtmf { leg: leg.handle, key }),
            });
            if let Some(event) = event.filter(|_| self.pending.len() < PENDING_COUNT_MAX) {
                self.pending.push_back(event);
            }
            let withheld = match packet.content {
                Content::Audio(_) => leg.muted,
                Content::Event => leg.feature_keys.as_ref().is_some_and(|reader| reader.consumed),
            };
            if withheld || leg.on_hold() {
                self.skip(bridged);
            } else if let Some(other) = bridged {
                self.relay(now, other.number, &packet, key);
            } else if let Some(serial) = leg.mixer {
                self.feed_mixer(now, serial, number, &packet, key);
            }
        }
        self.unread.push((number, port));
    }

    /// A packet is not relayed to this leg, and is not lost either.
    fn skip(&mut self, to: Option<LegHandle>) {
        if let Some(to) = to {
            self.change(to, |leg| leg.outbound.interrupt_relay());
        }
    }

    /// `key` is the digit whose press begins in the packet.
    fn relay(&mut self, now: Instant, to: u64, packet: &Inbound, key: Option<Key>) {
        let Some(leg) = self.legs.get_mut(&to) else { return };
        leg.relay(now, packet, &mut self.buffer);
        if let Some(key) = key.filter(|_| !leg.takes_events() && !leg.on_hold()) {
            self.send_dtmf(now, to, &[key]);
        }
    }

    fn feed_mixer(&mut self, now: Instant, serial: u64, from: u64, packet: &Inbound, key: Option<Key>) {
        let Some(mixer) = self.mixers.get_mut(&serial) else { return };
        if let Content::Audio(codec) = packet.content {
            mixer.insert(from, &packet.header, codec, &self.buffer[packet.payload.clone()]);
        }
        let Some(key) = key else { return };
        for to in mixer.dtmf_audience(from) {
            if self.legs.get(&to).is_some_and(|leg| !leg.on_hold()) {
                self.send_dtmf(now, to, &[key]);
            }
        }
    }

    fn run_timers(&mut self) {
        let now = Instant::now();
        while let Some(Reverse((at, timer))) = self.timers.peek().copied() {
            if at > now {
                return;
            }
            self.timers.pop();
            if let Some(next_at) = self.run_timer(now, at, timer) {
                self.timers.push(Reverse((next_at, timer)));
            }
        }
    }

    /// Returns when the timer is due again.
    fn run_timer(&mut self, now: Instant, due_at: Instant, timer: Timer) -> Option<Instant> {
        match timer {
            Timer::Player { leg, serial } => {
                self.legs.get_mut(&leg)?.play(now, serial, &mut self.buffer, &mut self.pending)
            }
            Timer::Mixer { serial } => self.mix(now, serial),
            Timer::Dtmf { leg } => {
                // After a stall, the digits still keep their distance.
                let next_at = (due_at + FRAME).max(now + FRAME / 2);
                self.legs.get_mut(&leg)?.send_dtmf(now, &mut self.buffer).then_some(next_at)
            }
            Timer::Greeting { leg } => {
                let leg = self.legs.get_mut(&leg)?;
                leg.greeting.as_mut()?.tick(greeting_reporter(leg.handle, &mut self.pending));
                Some(now + GREETING_TICK)
            }
            Timer::Tick { leg } => {
                self.legs.get_mut(&leg)?.tick(now, &mut self.buffer);
                Some(now + TICK)
            }
        }
    }

    fn publish(&mut self) {
        while let Some(event) = self.pending.pop_front() {
            match self.events.try_send(event) {
                Ok(()) => {}
                Err(mpsc::error::TrySendError::Full(event)) => {
                    self.pending.push_front(event);
                    return;
                }
                // The service is stopping and reads no more events.
                Err(mpsc::error::TrySendError::Closed(_)) => {}
            }
        }
    }
}

fn greeting_reporter(leg: LegHandle, pending: &mut VecDeque<PlaneEvent>) -> impl FnMut(GreetingEvent) {
    move |event| {
        if pending.len() < PENDING_COUNT_MAX {
            pending.push_back(PlaneEvent::Greeting { leg, event });
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_full_command_queue_refuses_and_does_not_block() {
        let poll = Poll::new().unwrap();
        let (sender, commands) = sync_channel(2);
        let waker = Arc::new(Waker::new(poll.registry(), WAKE).unwrap());
        let shard = Shard { sender: Some(sender), waker, command_count_max: 2, thread: None };
        let stop = || Command::Stop { leg: LegHandle { shard: 0, number: 1 } };
        assert!(shard.send(stop()).is_ok() && shard.send(stop()).is_ok());
        assert!(matches!(shard.send(stop()), Err(PlaneError::Busy(2))));
        drop(commands);
        assert!(matches!(shard.send(stop()), Err(PlaneError::Ended)));
    }
}
