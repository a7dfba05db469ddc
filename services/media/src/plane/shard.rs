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

use super::leg::{Leg, LegStats, Received};
use super::library::Clip;
use super::mixer::{Audience, Mixer};
use super::player::Player;
use super::ports::Sockets;
use super::{LegHandle, PlaneError, PlaneEvent, ReceivedAudio, RemoteMedia};
use crate::wire::rtp::PACKET_LEN_MAX;

const WAKE: Token = Token(0);
/// Stands for a leg where a room is due. No leg has this number.
const ROOM: u64 = u64::MAX;
/// How many packets are read from one leg before the other legs have their turn.
const READ_COUNT_MAX: usize = 64;
/// How many events may wait before key presses are lost.
const KEYS_WAITING_MAX: usize = 1_024;
/// How long events wait before a full channel is tried again.
const EVENT_RETRY: Duration = Duration::from_millis(5);

/// The commands of a shard. A command for a leg that does not exist does nothing, or answers `None`.
pub(super) enum Command {
    Add { leg: LegHandle, sockets: Sockets },
    SetRemote { leg: LegHandle, remote: RemoteMedia },
    Play { leg: LegHandle, prompt: String, clip: Arc<Clip> },
    Music { leg: LegHandle, clips: Arc<[Arc<Clip>]> },
    Listen { leg: LegHandle, ear: Option<mpsc::Sender<ReceivedAudio>> },
    Stop { leg: LegHandle },
    Keypad { leg: LegHandle },
    Bridge { a: LegHandle, b: LegHandle },
    Connect { legs: Vec<(LegHandle, Audience)> },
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
            rooms: HashMap::new(),
            due: BinaryHeap::new(),
            unread: Vec::new(),
            waiting: VecDeque::new(),
            next_serial: 0,
            buffer: [0; PACKET_LEN_MAX],
        };
        let thread = std::thread::Builder::new()
            .name(format!("media-{index}"))
            .spawn(move || worker.run())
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

struct Worker {
    poll: Poll,
    commands: Receiver<Command>,
    events: mpsc::Sender<PlaneEvent>,
    latch_window: Duration,
    legs: HashMap<u64, Leg>,
    rooms: HashMap<u64, Mixer>,
    /// When each leg's next packet is due. Entries of prompts and music that have ended are skipped by their serial.
    due: BinaryHeap<Reverse<(Instant, u64, u64)>>,
    /// Legs that still have packets to read after their turn.
    unread: Vec<u64>,
    /// Events that did not fit the channel, in order.
    waiting: VecDeque<PlaneEvent>,
    next_serial: u64,
    buffer: [u8; PACKET_LEN_MAX],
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
            for number in std::mem::take(&mut self.unread) {
                self.read(now, number);
            }
            for event in &ready {
                match event.token() {
                    WAKE => {
                        if !self.take_commands(now) {
                            return;
                        }
                    }
                    Token(token) if token % 2 == 0 => self.read(now, (token / 2) as u64),
                    Token(token) => {
                        if let Some(leg) = self.legs.get_mut(&((token / 2) as u64)) {
                            leg.drain_rtcp(&mut self.buffer);
                        }
                    }
                }
            }
            self.play_due();
            self.publish();
        }
    }

    fn timeout(&self) -> Option<Duration> {
        if !self.unread.is_empty() {
            return Some(Duration::ZERO);
        }
        let play = self.due.peek().map(|Reverse((at, ..))| at.saturating_duration_since(Instant::now()));
        let retry = (!self.waiting.is_empty()).then_some(EVENT_RETRY);
        play.into_iter().chain(retry).min()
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
                if let Some(leg) = self.legs.get_mut(&leg.number) {
                    leg.set_remote(now, remote);
                }
            }
            Command::Play { leg, prompt, clip } => {
                self.set_player(now, leg, |serial| Player::prompt(now, serial, prompt, clip));
            }
            Command::Music { leg, clips } => {
                self.set_player(now, leg, |serial| Player::music(now, serial, clips));
            }
            Command::Listen { leg, ear } => {
                if let Some(leg) = self.legs.get_mut(&leg.number) {
                    leg.ear = ear;
                }
            }
            Command::Keypad { leg } => {
                if let Some(leg) = self.legs.get_mut(&leg.number) {
                    leg.commands.get_or_insert_default();
                }
            }
            Command::Stop { leg } => self.silence(leg),
            Command::Bridge { a, b } => self.bridge(a, b),
            Command::Connect { legs } => self.connect(now, &legs),
            Command::Unbridge { leg } => self.unbridge(leg),
            Command::Free { leg, reply } => {
                let stats = self.free(leg);
                // The receiver may be gone. The leg is freed in any case.
                let _ = reply.send(stats);
            }
            Command::Stats { leg, reply } => {
                let _ = reply.send(self.legs.get(&leg.number).map(Leg::stats));
            }
        }
    }

    fn add(&mut self, handle: LegHandle, sockets: Sockets) {
        let (mut rtp, mut rtcp) = (UdpSocket::from_std(sockets.rtp), UdpSocket::from_std(sockets.rtcp));
        let token = handle.number as usize * 2;
        let registry = self.poll.registry();
        let registered = registry
            .register(&mut rtp, Token(token), Interest::READABLE)
            .and_then(|()| registry.register(&mut rtcp, Token(token + 1), Interest::READABLE));
        let mut random = [0; 10];
        let filled = getrandom::fill(&mut random);
        match (registered, filled) {
            (Ok(()), Ok(())) => {
                self.legs.insert(handle.number, Leg::new(handle, rtp, rtcp, self.latch_window, random));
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
        leg.set_player(Some(player(self.next_serial)), &mut self.waiting);
        self.due.push(Reverse((now, leg.handle.number, self.next_serial)));
    }

    fn silence(&mut self, leg: LegHandle) {
        if let Some(leg) = self.legs.get_mut(&leg.number) {
            leg.set_player(None, &mut self.waiting);
        }
    }

    fn bridge(&mut self, a: LegHandle, b: LegHandle) {
        if a == b || !self.legs.contains_key(&a.number) || !self.legs.contains_key(&b.number) {
            return;
        }
        for (one, other) in [(a, b), (b, a)] {
            self.unbridge(one);
            self.silence(one);
            if let Some(leg) = self.legs.get_mut(&one.number) {
                leg.bridged = Some(other);
            }
        }
    }

    /// Lets legs hear each other in a room of their own.
    fn connect(&mut self, now: Instant, legs: &[(LegHandle, Audience)]) {
        self.next_serial += 1;
        let serial = self.next_serial;
        for (handle, _) in legs {
            self.unbridge(*handle);
            self.silence(*handle);
            if let Some(leg) = self.legs.get_mut(&handle.number) {
                leg.room = Some(serial);
            }
        }
        let there = legs.iter().map(|(leg, audience)| (leg.number, *audience));
        let there = there.filter(|(number, _)| self.legs.contains_key(number));
        self.rooms.insert(serial, Mixer::new(now, there));
        self.due.push(Reverse((now, ROOM, serial)));
    }

    fn leave_room(&mut self, leg: LegHandle) {
        let Some(serial) = self.legs.get_mut(&leg.number).and_then(|leg| leg.room.take()) else { return };
        if let Some(room) = self.rooms.get_mut(&serial)
            && !room.leave(leg.number)
        {
            let alone: Vec<u64> = room.legs().collect();
            self.rooms.remove(&serial);
            for number in alone {
                self.legs.get_mut(&number).into_iter().for_each(|leg| leg.room = None);
            }
        }
    }

    /// Sends to each leg of a room what the others said.
    fn mix(&mut self, now: Instant, serial: u64) {
        let Some(room) = self.rooms.get_mut(&serial) else { return };
        for (number, heard) in room.mix(now) {
            if let Some(leg) = self.legs.get_mut(&number) {
                leg.hear(now, serial, &heard, &mut self.buffer);
            }
        }
        self.due.push(Reverse((room.next_at, ROOM, serial)));
    }

    fn unbridge(&mut self, leg: LegHandle) {
        self.leave_room(leg);
        let other = self.legs.get_mut(&leg.number).and_then(|leg| leg.bridged.take());
        if let Some(other) = other.and_then(|other| self.legs.get_mut(&other.number)) {
            other.bridged = None;
        }
    }

    fn free(&mut self, leg: LegHandle) -> Option<LegStats> {
        self.unbridge(leg);
        self.silence(leg);
        let leg = self.legs.remove(&leg.number)?;
        Some(leg.stats())
    }

    /// Reads the packets of a leg, and relays them to the leg that it is bridged with.
    fn read(&mut self, now: Instant, number: u64) {
        for _ in 0..READ_COUNT_MAX {
            let Some(leg) = self.legs.get_mut(&number) else { return };
            match leg.receive(now, &mut self.buffer) {
                Received::Nothing => return,
                Received::Dropped => {}
                Received::Packet(packet, settled) => {
                    let (bridged, room) = (leg.bridged, leg.room);
                    leg.tell(now, &packet, &self.buffer);
                    if let Some(source) = settled {
                        self.waiting.push_back(PlaneEvent::Latched { leg: leg.handle, source });
                    }
                    let told = leg.key(now, &packet, &self.buffer).and_then(|key| match &mut leg.commands {
                        Some(it) => {
                            it.press(now, key).map(|command| PlaneEvent::Typed { leg: leg.handle, command })
                        }
                        None if bridged.is_some() || room.is_some() => None,
                        None => Some(PlaneEvent::KeyPressed { leg: leg.handle, key }),
                    });
                    if self.waiting.len() < KEYS_WAITING_MAX {
                        self.waiting.extend(told);
                    }
                    if packet.audio().is_none() && leg.commands.as_ref().is_some_and(|it| it.kept) {
                        continue;
                    }
                    if let Some(other) = bridged.and_then(|other| self.legs.get_mut(&other.number)) {
                        other.relay(now, packet, &mut self.buffer);
                    }
                    let room = room.and_then(|room| self.rooms.get_mut(&room));
                    if let Some((room, (codec, audio))) = room.zip(packet.audio()) {
                        room.take(number, codec, &self.buffer[audio]);
                    }
                }
            }
        }
        self.unread.push(number);
    }

    fn play_due(&mut self) {
        let now = Instant::now();
        while let Some(Reverse((at, number, serial))) = self.due.peek().copied() {
            if at > now {
                return;
            }
            self.due.pop();
            if number == ROOM {
                self.mix(now, serial);
            } else if let Some(leg) = self.legs.get_mut(&number)
                && let Some(next_at) = leg.play(now, serial, &mut self.buffer, &mut self.waiting)
            {
                self.due.push(Reverse((next_at, number, serial)));
            }
        }
    }

    fn publish(&mut self) {
        while let Some(event) = self.waiting.pop_front() {
            match self.events.try_send(event) {
                Ok(()) => {}
                Err(mpsc::error::TrySendError::Full(event)) => {
                    self.waiting.push_front(event);
                    return;
                }
                // The service is stopping and reads no more events.
                Err(mpsc::error::TrySendError::Closed(_)) => {}
            }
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
