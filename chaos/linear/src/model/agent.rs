//! The model of an agent: session, presence, at most one reservation, wrap-up.

use serde::{Deserialize, Serialize};

use super::{Answer, Mark, Reply, refused};

/// This many offers missed in a row make an agent not ready, as configured in the workload's queue.
pub const MISS_COUNT_MAX: u32 = 2;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum AgentCall {
    SignIn {
        session: Mark,
    },
    SignOut,
    GoReady,
    GoNotReady {
        reason: Mark,
    },
    /// Reserves the agent for an offer; a retry names the same offer.
    Reserve {
        offer: Mark,
    },
    Accept {
        offer: Mark,
        token: u64,
    },
    /// The contact went on hold, or was retrieved.
    Hold {
        offer: Mark,
        token: u64,
        /// Whether it is on hold now.
        on_hold: bool,
    },
    Release {
        offer: Mark,
        token: u64,
        ending: ReservationEnd,
    },
    FinishWrapUp,
    Read,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ReservationEnd {
    Completed,
    Declined,
    Unanswered,
    CallerGone,
    Rescinded,
    MediaLost,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Activity {
    SignedOut,
    NotReady,
    Ready,
    Reserved,
    Talking,
    OnHold,
    WrapUp,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Reason {
    /// It has just signed in.
    SignedIn,
    /// It missed too many offers.
    Missed,
    /// It said so.
    Said(Mark),
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct AgentView {
    pub activity: Activity,
    pub reason: Option<Reason>,
    pub session: Option<Mark>,
    /// The offer of its contact, reserved, talking, on hold or in wrap-up.
    pub contact: Option<Mark>,
}

/// The state of an agent; signed out and never seen at first.
#[derive(Debug, Clone, PartialEq, Eq, Hash, Default)]
pub struct Agent {
    session: Option<Mark>,
    /// Ready, unless there is a reason.
    not_ready: Option<Reason>,
    /// The presence to apply after the contact and wrap-up.
    next: Option<Reason>,
    held: Option<HeldReservation>,
    wrap_up: Option<Mark>,
    missed_count: u32,
    /// The highest token that a client has seen.
    highest: u64,
}

#[derive(Debug, Clone, PartialEq, Eq, Hash)]
struct HeldReservation {
    offer: Mark,
    /// `None` until a client has seen the token.
    token: Option<u64>,
    accepted: bool,
    on_hold: bool,
}

impl Agent {
    pub(super) fn step(&self, call: &AgentCall, reply: Option<&Reply>) -> Option<Self> {
        let (mut after, answer) = self.answer(call);
        match (answer, reply) {
            (_, None) => Some(after),
            // Tokens increase, like the log indexes that they derive from.
            (Answer::NewToken | Answer::HiddenToken, Some(Reply::Token(token))) if *token > self.highest => {
                after.highest = *token;
                if let Some(held) = &mut after.held {
                    held.token = Some(*token);
                }
                Some(after)
            }
            (Answer::Just(expected), Some(reply)) if expected == *reply => Some(after),
            _ => None,
        }
    }

    /// The next state, in which no client has seen a new token yet, and the expected reply.
    pub(super) fn answer(&self, call: &AgentCall) -> (Self, Answer) {
        let mut after = self.clone();
        let answer = match *call {
            AgentCall::SignIn { session } => after.sign_in(session),
            AgentCall::Read => Answer::Just(Reply::Seen(self.seen())),
            AgentCall::Reserve { offer } => after.reserve(offer),
            AgentCall::Accept { offer, token } => after.accept(offer, token),
            AgentCall::Hold { offer, token, on_hold } => after.hold(offer, token, on_hold),
            AgentCall::Release { offer, token, ending } => after.release(offer, token, ending),
            _ if self.session.is_none() => refused("NOT_SIGNED_IN"),
            AgentCall::SignOut => after.sign_out(),
            AgentCall::GoReady => after.go_ready(),
            AgentCall::GoNotReady { reason } => after.go_not_ready(Reason::Said(reason)),
            AgentCall::FinishWrapUp => after.finish_wrap_up(),
        };
        (after, answer)
    }

    fn sign_in(&mut self, session: Mark) -> Answer {
        if self.session.is_some_and(|live| live != session) {
            return refused("ALREADY_SIGNED_IN");
        }
        if self.session.is_none() {
            self.session = Some(session);
            self.not_ready = Some(Reason::SignedIn);
            self.missed_count = 0;
        }
        Answer::Just(Reply::Session(session))
    }

    fn sign_out(&mut self) -> Answer {
        let session = self.session.take();
        (self.held, self.wrap_up, self.next, self.not_ready) = (None, None, None, None);
        session.map_or_else(|| refused("NOT_SIGNED_IN"), |session| Answer::Just(Reply::Session(session)))
    }

    fn go_ready(&mut self) -> Answer {
        (self.next, self.not_ready, self.missed_count) = (None, None, 0);
        Answer::Just(Reply::Done)
    }

    fn go_not_ready(&mut self, reason: Reason) -> Answer {
        let place = if self.busy() { &mut self.next } else { &mut self.not_ready };
        *place = Some(reason);
        Answer::Just(Reply::Done)
    }

    fn reserve(&mut self, offer: Mark) -> Answer {
        match &self.held {
            Some(HeldReservation { offer: held, token, .. }) if *held == offer => {
                return token.map_or(Answer::HiddenToken, |token| Answer::Just(Reply::Token(token)));
            }
            Some(_) => return refused("ALREADY_RESERVED"),
            None => {}
        }
        match (self.session, self.wrap_up, self.not_ready) {
            (None, ..) => refused("NOT_SIGNED_IN"),
            (_, Some(_), _) => refused("IN_WRAP_UP"),
            (.., Some(_)) => refused("NOT_READY"),
            _ => {
                self.held = Some(HeldReservation { offer, token: None, accepted: false, on_hold: false });
                Answer::NewToken
            }
        }
    }

    fn accept(&mut self, offer: Mark, token: u64) -> Answer {
        match &mut self.held {
            Some(held) if held.offer == offer && held.token == Some(token) => {
                if !held.accepted {
                    held.accepted = true;
                    self.missed_count = 0;
                }
                Answer::Just(Reply::Done)
            }
            _ => refused("NO_SUCH_RESERVATION"),
        }
    }

    fn hold(&mut self, offer: Mark, token: u64, on_hold: bool) -> Answer {
        match &mut self.held {
            Some(held) if held.offer == offer && held.token == Some(token) => {
                if !held.accepted {
                    return refused("NOT_ACCEPTED");
                }
                held.on_hold = on_hold;
                Answer::Just(Reply::Done)
            }
            _ => refused("NO_SUCH_RESERVATION"),
        }
    }

    fn release(&mut self, offer: Mark, token: u64, ending: ReservationEnd) -> Answer {
        let live = |held: &&HeldReservation| held.offer == offer && held.token == Some(token);
        let Some(accepted) = self.held.as_ref().filter(live).map(|held| held.accepted) else {
            return Answer::Just(Reply::Released(false));
        };
        match (accepted, ending) {
            (true, ReservationEnd::Rescinded) => return refused("ALREADY_ACCEPTED"),
            (false, ReservationEnd::Completed) => return refused("NOT_ACCEPTED"),
            (true, ReservationEnd::Completed | ReservationEnd::MediaLost) => {
                self.held = None;
                self.wrap_up = Some(offer);
                return Answer::Just(Reply::Released(true));
            }
            (false, ReservationEnd::Declined | ReservationEnd::Unanswered) => {
                self.missed_count += 1;
                if self.missed_count >= MISS_COUNT_MAX {
                    self.missed_count = 0;
                    self.next.get_or_insert(Reason::Missed);
                }
            }
            _ => {}
        }
        self.held = None;
        self.become_next();
        Answer::Just(Reply::Released(true))
    }

    fn finish_wrap_up(&mut self) -> Answer {
        if self.wrap_up.take().is_none() {
            return refused("NOT_IN_WRAP_UP");
        }
        self.become_next();
        Answer::Just(Reply::Done)
    }

    fn become_next(&mut self) {
        if let Some(next) = self.next.take() {
            self.not_ready = Some(next);
        }
    }

    fn busy(&self) -> bool {
        self.held.is_some() || self.wrap_up.is_some()
    }

    fn seen(&self) -> AgentView {
        let activity = match (self.session, &self.held, self.wrap_up, self.not_ready) {
            (None, ..) => Activity::SignedOut,
            (_, Some(HeldReservation { accepted: false, .. }), ..) => Activity::Reserved,
            (_, Some(HeldReservation { on_hold: true, .. }), ..) => Activity::OnHold,
            (_, Some(HeldReservation { accepted: true, .. }), ..) => Activity::Talking,
            (_, _, Some(_), _) => Activity::WrapUp,
            (.., None) => Activity::Ready,
            (.., Some(_)) => Activity::NotReady,
        };
        let contact = self.held.as_ref().map(|held| held.offer).or(self.wrap_up);
        AgentView { activity, reason: self.not_ready, session: self.session, contact }
    }
}
