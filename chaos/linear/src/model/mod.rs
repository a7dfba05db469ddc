//! The model of agent-state: one machine that handles one request at a time.
//!
//! The model follows `crates/rules/agent-state/src/LIFECYCLE.md`, not the code, and has no Raft, disks or retries.
//! `tests/it/model.rs` compares it with the machine of the core. Its state is one agent or one lease, so that the
//! checker can split a history into short ones.
//!
//! **Time.** In the real machine, time ends offers, wrap-ups, pauses and leases. In the model nothing ends by itself.
//! The workload therefore uses distant deadlines only: ten minutes for offers, five minutes for leases, a year for
//! wrap-ups, and no pauses. A history that took longer than [`HISTORY_LEN_MAX`] is not judged.
//!
//! **Keys.** Each offer of a history names its own contact, so that no contact needs two agents. The leases of routing
//! and of the media node are held from before the first operation until after the last. Otherwise operations on
//! different keys would affect each other.
//!
//! **Unknown numbers.** A granted offer or lease has a token or an epoch even if the client never received the answer.
//! The model knows that this number exists and that it differs from all numbers in the answers.

mod agent;
mod lease;

use std::fmt;
use std::time::Duration;

use serde::{Deserialize, Serialize};

pub use self::agent::{Activity, Agent, AgentCall, AgentView, MISS_COUNT_MAX, Reason, ReservationEnd};
pub use self::lease::{Lease, LeaseCall};

use crate::check::Model;
use crate::history::Operation;

/// The maximum duration of a history: nothing that it requests may expire before it ends. The shortest expiry is that of a
/// lease, 300 s.
pub const HISTORY_LEN_MAX: Duration = Duration::from_secs(240);

/// A name that is unique to one operation of a history. It names a session, an offer with its contact, or a reason.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Mark(pub u64);

impl fmt::Debug for Mark {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "#{}", self.0)
    }
}

/// The agent or lease that an operation concerns, by its number within the history.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Key {
    Agent(u32),
    Lease(u32),
}

impl fmt::Display for Key {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Agent(number) => write!(f, "agent {number}"),
            Self::Lease(number) => write!(f, "lease {number}"),
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Call {
    Agent(AgentCall),
    Lease(LeaseCall),
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Reply {
    /// Success, without a value.
    Done,
    Session(Mark),
    Token(u64),
    /// Whether this call ended the reservation.
    Released(bool),
    Seen(AgentView),
    Epoch(u64),
    /// Another client holds the lease.
    HeldBy(u32),
    Refused(String),
}

/// The state of one key.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub enum State {
    Agent(Agent),
    Lease(Lease),
}

/// Agent-state, as clients see it.
#[derive(Debug)]
pub struct AgentState;

pub type Op = Operation<Key, Call, Reply>;

impl Model for AgentState {
    type Key = Key;
    type State = State;
    type Call = Call;
    type Reply = Reply;

    fn initial(key: &Key) -> State {
        match key {
            Key::Agent(_) => State::Agent(Agent::default()),
            Key::Lease(_) => State::Lease(Lease::default()),
        }
    }

    fn step(state: &State, client: u32, call: &Call, reply: Option<&Reply>) -> Option<State> {
        match (state, call) {
            (State::Agent(agent), Call::Agent(call)) => agent.step(call, reply).map(State::Agent),
            (State::Lease(lease), Call::Lease(call)) => lease.step(client, call, reply).map(State::Lease),
            (State::Agent(_), Call::Lease(_)) | (State::Lease(_), Call::Agent(_)) => None,
        }
    }

    fn expected(state: &State, client: u32, call: &Call) -> String {
        match (state, call) {
            (State::Agent(agent), Call::Agent(call)) => agent.answer(call).1.to_string(),
            (State::Lease(lease), Call::Lease(call)) => lease.answer(client, call).1.to_string(),
            (State::Agent(_), Call::Lease(_)) | (State::Lease(_), Call::Agent(_)) => {
                "nothing: it is about something else".to_owned()
            }
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
enum Answer {
    /// Exactly this.
    Just(Reply),
    /// A token above all that clients have seen.
    NewToken,
    /// The token of a live reservation, which no client has seen.
    HiddenToken,
    /// An epoch above all that clients have seen.
    NewEpoch,
}

impl fmt::Display for Answer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Just(reply) => write!(f, "{reply:?}"),
            Self::NewToken => f.write_str("a new token"),
            Self::HiddenToken => f.write_str("the token it has, which nobody was told"),
            Self::NewEpoch => f.write_str("a new epoch"),
        }
    }
}

fn refused(code: &str) -> Answer {
    Answer::Just(Reply::Refused(code.to_owned()))
}
