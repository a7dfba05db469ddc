//! A browser phone with one line. It outlives its connections: a new one replaces the old one and keeps the call.
//!
//! The phone judges the browser by what arrives from it, never by what the browser claims.

use trunkline_model::vocabulary::{Millis, Timestamp};

/// How long a browser has from its offer until its data channel is open.
const CONNECT_WITHIN: Millis = Millis(10_000);
/// After this much silence the browser counts as away: its phone stops ringing, and the other party of its call hears music.
const AWAY_AFTER: Millis = Millis(3_000);
/// An idle phone ends after this silence. With a tick every 500 ms it is unregistered within 8 s.
const IDLE_ENDS_AFTER: Millis = Millis(7_000);
/// A call is given up after this silence.
const CALL_ENDS_AFTER: Millis = Millis(20_000);

/// The kind of person at the browser.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PhoneUser {
    /// An agent or a supervisor, whose phone registers and is called.
    Agent,
    /// A visitor of a web site, whose phone makes one call.
    Visitor,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LineState {
    Idle,
    /// A call waits for the agent's answer.
    Ringing,
    /// The visitor's call is not answered yet.
    Dialing,
    Talking,
    Held,
}

/// Why a phone ends. The browser is told.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CloseReason {
    /// Another tab or computer has the phone.
    Replaced,
    /// The agent signed out, or switched the phone off. A call goes on to its end.
    SignedOut,
    Removed,
    /// The node stops. A call goes on to its end; then the browser connects to another node.
    Draining,
    /// The browser was silent for too long.
    Silent,
    /// The visitor's call is over.
    Ended,
}

impl CloseReason {
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Replaced => "replaced",
            Self::SignedOut => "signedOut",
            Self::Removed => "removed",
            Self::Draining => "draining",
            Self::Silent => "silent",
            Self::Ended => "ended",
        }
    }
}

/// Why a call is not answered.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RingRefusal {
    /// The browser is away, so the agent has not missed the call.
    Unavailable,
    Declined,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum PhoneEvent {
    /// Time has passed.
    Tick,
    /// An offer was answered, and its connection is being set up.
    Offered,
    /// A connection is set up, and replaces the one before.
    Connected {
        /// Identifies the browser.
        instance: String,
    },
    /// A message came from the page, or audio during a call.
    Heard,
    /// The browser closed its connection, as it does on a reload.
    Disconnected,
    /// A call came in on the idle line.
    Incoming {
        /// Whether the caller's node asks for an answer without ringing.
        auto_answer: bool,
    },
    /// The visitor's call was answered.
    RemoteAnswered,
    /// The other side ended or refused the call.
    RemoteEnded,
    Answer,
    /// The person hangs up or declines.
    HangUp,
    Hold(bool),
    Mute(bool),
    Close(CloseReason),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PhoneAction {
    /// Register the phone with agent-state, or unregister it.
    Register(bool),
    /// Call the flow of the visitor's button.
    Dial,
    /// Tell the caller's node that the phone rings.
    Ring,
    Accept,
    Refuse(RingRefusal),
    /// Put the call on hold, or take it off hold.
    Hold(bool),
    HangUp,
    /// End the call, and say that the agent's device was lost, so that the caller returns to the queue.
    HangUpLost,
    /// Tell the browser why, and end the phone.
    Close(CloseReason),
}

#[derive(Debug)]
pub struct BrowserPhone {
    user: PhoneUser,
    /// The browser of the newest connection; `None` before the first one.
    instance: Option<String>,
    connected: bool,
    heard_at: Timestamp,
    /// Until when a connection that is being set up keeps an idle phone alive.
    offered_until: Timestamp,
    line: LineState,
    muted: bool,
    /// Whether a call found the browser away. Its phone then stays unregistered until the browser sends something.
    unreachable: bool,
    /// Why the phone ends as soon as its line is idle.
    closing: Option<CloseReason>,
    /// What the home node was last told to do.
    registered: bool,
    on_hold: bool,
    closed: bool,
}

impl BrowserPhone {
    pub fn new(user: PhoneUser, now: Timestamp) -> Self {
        Self {
            user,
            instance: None,
            connected: false,
            heard_at: now,
            offered_until: now + CONNECT_WITHIN,
            line: LineState::Idle,
            muted: false,
            unreachable: false,
            closing: None,
            registered: false,
            on_hold: false,
            closed: false,
        }
    }

    pub fn line(&self) -> LineState {
        self.line
    }

    /// Whether the microphone is muted. A reload keeps this; the end of the call resets it.
    pub fn muted(&self) -> bool {
        self.muted
    }

    /// Whether a browser may connect. Another browser than the present one takes a working phone, or a call, only when its
    /// person says so.
    pub fn admits(&self, now: Timestamp, instance: &str, take_over: bool) -> bool {
        let unused = self.line == LineState::Idle && (!self.connected || self.away(now));
        take_over || unused || self.instance.as_deref() == Some(instance)
    }

    /// A pause of this process is no silence of the browser.
    pub fn postpone_timeouts(&mut self, paused: Millis) {
        (self.heard_at, self.offered_until) = (self.heard_at + paused, self.offered_until + paused);
    }

    /// Decides what follows from an event.
    pub fn handle(&mut self, now: Timestamp, event: PhoneEvent) -> Vec<PhoneAction> {
        let mut actions = Vec::new();
        if !self.closed {
            self.apply(now, event, &mut actions);
            self.expire(now, &mut actions);
            self.settle(now, &mut actions);
        }
        actions
    }

    fn away(&self, now: Timestamp) -> bool {
        self.heard_at + AWAY_AFTER <= now
    }

    fn apply(&mut self, now: Timestamp, event: PhoneEvent, actions: &mut Vec<PhoneAction>) {
        let visitor = self.user == PhoneUser::Visitor;
        match (event, self.line) {
            (PhoneEvent::Offered, _) => self.offered_until = now + CONNECT_WITHIN,
            (PhoneEvent::Connected { instance }, _) => {
                if visitor && self.instance.is_none() {
                    self.line = LineState::Dialing;
                    self.closing = Some(CloseReason::Ended);
                    actions.push(PhoneAction::Dial);
                }
                self.instance = Some(instance);
                (self.connected, self.unreachable) = (true, false);
                (self.heard_at, self.offered_until) = (now, now);
            }
            (PhoneEvent::Heard, _) => (self.heard_at, self.unreachable) = (now, false),
            (PhoneEvent::Disconnected, _) if visitor => self.hang_up(actions),
            (PhoneEvent::Disconnected, _) => self.connected = false,
            (PhoneEvent::Incoming { .. }, LineState::Idle) if !self.connected || self.away(now) => {
                self.unreachable = true;
                actions.push(PhoneAction::Refuse(RingRefusal::Unavailable));
            }
            (PhoneEvent::Incoming { auto_answer: false }, LineState::Idle) => {
                self.line = LineState::Ringing;
                actions.push(PhoneAction::Ring);
            }
            (PhoneEvent::Incoming { .. }, LineState::Idle) | (PhoneEvent::Answer, LineState::Ringing) => {
                self.line = LineState::Talking;
                actions.push(PhoneAction::Accept);
            }
            (PhoneEvent::RemoteAnswered, LineState::Dialing) | (PhoneEvent::Hold(false), LineState::Held) => {
                self.line = LineState::Talking;
            }
            (PhoneEvent::Hold(true), LineState::Talking) if !visitor => self.line = LineState::Held,
            (PhoneEvent::RemoteEnded, _) => self.line = LineState::Idle,
            (PhoneEvent::HangUp, _) => self.hang_up(actions),
            (PhoneEvent::Mute(muted), _) => self.muted = muted,
            (PhoneEvent::Close(reason @ (CloseReason::SignedOut | CloseReason::Draining)), _) => {
                self.closing.get_or_insert(reason);
            }
            (PhoneEvent::Close(reason), _) => {
                self.give_up(actions);
                self.closing = Some(reason);
            }
            // The page acted on an outdated line state.
            _ => {}
        }
    }

    fn hang_up(&mut self, actions: &mut Vec<PhoneAction>) {
        match std::mem::replace(&mut self.line, LineState::Idle) {
            LineState::Idle => {}
            LineState::Ringing => actions.push(PhoneAction::Refuse(RingRefusal::Declined)),
            LineState::Dialing | LineState::Talking | LineState::Held => actions.push(PhoneAction::HangUp),
        }
    }

    /// Ends a call that the person did not end.
    fn give_up(&mut self, actions: &mut Vec<PhoneAction>) {
        match (std::mem::replace(&mut self.line, LineState::Idle), self.user) {
            (LineState::Idle, _) => {}
            (LineState::Ringing, _) => actions.push(PhoneAction::Refuse(RingRefusal::Unavailable)),
            (_, PhoneUser::Agent) => actions.push(PhoneAction::HangUpLost),
            (_, PhoneUser::Visitor) => actions.push(PhoneAction::HangUp),
        }
    }

    fn expire(&mut self, now: Timestamp, actions: &mut Vec<PhoneAction>) {
        let patience = if self.line == LineState::Ringing { AWAY_AFTER } else { CALL_ENDS_AFTER };
        if self.line != LineState::Idle && self.heard_at + patience <= now {
            self.unreachable = true;
            self.give_up(actions);
        }
    }

    /// Brings hold, registration and the phone's end in line with the state.
    fn settle(&mut self, now: Timestamp, actions: &mut Vec<PhoneAction>) {
        let (idle, agent) = (self.line == LineState::Idle, self.user == PhoneUser::Agent);
        if idle {
            (self.muted, self.on_hold) = (false, false);
        }
        let on_hold =
            self.line == LineState::Held || (self.line == LineState::Talking && agent && self.away(now));
        if std::mem::replace(&mut self.on_hold, on_hold) != on_hold {
            actions.push(PhoneAction::Hold(on_hold));
        }
        let silent = self.heard_at + IDLE_ENDS_AFTER <= now;
        // During a call the registration stays, because it leads the browser's next connection to this node.
        let callable = self.connected && !silent && !self.unreachable && self.closing.is_none();
        let registered = agent && (!idle || callable);
        if std::mem::replace(&mut self.registered, registered) != registered {
            actions.push(PhoneAction::Register(registered));
        }
        let abandoned = (silent && self.offered_until <= now).then_some(CloseReason::Silent);
        if idle && let Some(reason) = self.closing.or(abandoned) {
            self.closed = true;
            actions.push(PhoneAction::Close(reason));
        }
    }
}

/// Whether a call lost so many packets that the browser should change to Opus with FEC: over 2 % of at least 5 s.
pub fn needs_fec(expected_count: u64, lost_count: u64) -> bool {
    expected_count >= 250 && lost_count.saturating_mul(50) > expected_count
}
