//! Agents, reservations and leases: the machine that every Raft replica runs.
//!
//! [`Machine::apply`] is pure and total. The same commands at the same indexes give the same state, facts and answers
//! on every replica, and a rejection is an answer. The machine reads no clock. Machine time is the highest
//! `proposed_at` that it has received, and everything due by then happens before the command is handled. The facts go
//! into an outbox inside the state, from which the leader publishes each exactly once.
//!
//! Beside the replicated state, the leader's machine remembers heartbeats: see [`Machine::hear`].
//!
//! States and edges: `LIFECYCLE.md` beside this file.

mod agent;
mod canonical;
pub mod clocks;
mod command;
mod history;
mod lease;
mod machine;
mod reply;
mod roster;
mod roster_change;
mod state;
#[cfg(test)]
mod tests;

pub use agent::{
    Activity, Agent, NextPresence, PauseLimit, Presence, Reservation, Session, SessionLease, SessionState,
    Slot, Stage, StandBy, Steadiness, WrapUp, WrapUpDraft,
};
pub use command::{Action, Command, CommandSequence, Device, ForcedState, OverdueSession, Wish};
pub use history::{LogEnd, LoggedState, Mismatch, REASON_RECOVERY, index_of};
pub use lease::{Holding, Lease, cell_of_resource};
pub use machine::Machine;
pub use reply::{CommandResult, Rejection, Reply, WishAnswer};
pub use roster::{QueuePolicy, Roster};
pub use roster_change::RosterChange;
pub use state::{Answer, DirtyKeys, OutboxFact, OutboxKey, State};

use trunkline_model::vocabulary::{Millis, RINGS_MAX};

/// The highest feature level that this version supports. A rule that changes the outcome of an existing command applies only
/// from a given level, which a command in the log raises. So a log is replayed under the rules that decided it, and replicas of
/// two versions never diverge. Level 0 has the rules of the first version.
pub const FEATURE_LEVEL: u32 = 17;

/// From this level on an agent without a device that can be called is not reserved.
pub const FEATURE_LEVEL_REACHABILITY: u32 = 1;

/// From this level on, a flapping presence is reported.
pub const FEATURE_LEVEL_STEADINESS: u32 = 1;

/// From this level on, a resource is granted at most once per Raft entry.
pub const FEATURE_LEVEL_ONE_GRANT: u32 = 1;

/// From this level on agents serve channels other than voice.
pub const FEATURE_LEVEL_CHANNELS: u32 = 2;

/// From this level on, the hold state of a contact is tracked.
pub const FEATURE_LEVEL_HOLD: u32 = 3;

/// From this level on, a lost session gives back its digital contacts, and only a call keeps it from ending.
pub const FEATURE_LEVEL_GIVE_BACK: u32 = 3;

/// From this level on, a media node may take over the reservations of a lost one.
pub const FEATURE_LEVEL_TAKE_OVER: u32 = 3;

/// From this level on, an agent who requested wrap-up gets it even if the caller was not reached.
pub const FEATURE_LEVEL_NOT_REACHED: u32 = 4;

/// From this level on agents consult colleagues: a second one is reserved for a contact beside the one that has it.
pub const FEATURE_LEVEL_CONSULT: u32 = 5;

/// From this level on agents write notes on contacts.
pub const FEATURE_LEVEL_NOTES: u32 = 5;

/// From this level on a wrap-up code and a note can be saved as a draft.
pub const FEATURE_LEVEL_DRAFTS: u32 = 6;

/// From this level on a call between colleagues makes both not ready.
pub const FEATURE_LEVEL_INTERNAL_CALLS: u32 = 7;

/// From this level on, the lease `channels/<cell>` carries the reservations of digital contacts, as a media node's lease does for calls.
pub const FEATURE_LEVEL_CHANNELS_LEASE: u32 = 8;

/// From this level on the voters know the id of their history, and can take up a recovery.
pub const FEATURE_LEVEL_HISTORY: u32 = 8;

/// From this level on, a sign-in in another cell registers the agent's phones there.
pub const FEATURE_LEVEL_MOVES: u32 = 8;

/// From this level on agents stand by for campaigns.
pub const FEATURE_LEVEL_STAND_BY: u32 = 9;

/// From this level on, answers to scripts are recorded.
pub const FEATURE_LEVEL_SCRIPTS: u32 = 9;

/// From this level on, a pause of the leader extends leases, sessions and offers.
pub const FEATURE_LEVEL_PAUSES: u32 = 11;

/// From this level on, a pause of the leader extends wrap-ups too.
pub const FEATURE_LEVEL_PAUSED_WRAP_UPS: u32 = 12;

/// From this level on, a repeated request for a reservation is recognised also after a pause has extended the offer.
pub const FEATURE_LEVEL_PAUSED_RETRIES: u32 = 13;

/// From this level on, the leader keeps heartbeats in memory, and an outage without an election extends sessions.
pub const FEATURE_LEVEL_HEARTBEATS: u32 = 15;

/// From this level on, the log has the changes of the roster, and not all agents again.
pub const FEATURE_LEVEL_ROSTER_CHANGES: u32 = 16;

/// From this level on, the lease of a media node keeps that node's last renewal while others take its contacts over.
pub const FEATURE_LEVEL_OWN_RENEWALS: u32 = 17;

/// A longer gap before [`Action::Resume`] is an outage. An election is shorter, and an idle leader ticks more often.
pub const OUTAGE_AFTER: Millis = Millis::from_secs(5);

/// An agent whose presence has not changed for this long is steady.
pub const STEADY_AFTER: Millis = Millis::from_secs(60);

/// More presence changes than this within [`STEADY_AFTER`] are reported: no person makes that many on purpose.
pub const CHANGE_COUNT_MAX: usize = 6;

/// The longest an offer may hold an agent.
pub const RESERVATION_LEN_MAX: Millis = Millis::from_secs(600);

/// Maximum number of reservation requests at one Raft index. A token combines the index and the request's ordinal: see
/// [`token`].
pub const WISH_COUNT_MAX: usize = 1024;

/// Maximum number of agents reserved for one contact at a time; media places a call to each.
pub const RING_COUNT_MAX: usize = 32;

const _: () = assert!(RINGS_MAX as usize <= RING_COUNT_MAX, "what a queue may ask for is granted");

/// Devices of one agent, at most.
pub const DEVICE_COUNT_MAX: usize = 8;

/// Resources that ever had a lease, at most.
pub const LEASE_COUNT_MAX: usize = 4096;

/// The shortest and the longest time to live of a lease.
pub const LEASE_TTL: std::ops::RangeInclusive<Millis> = Millis(30)..=Millis(300_000);

pub const SESSION_LEASE: std::ops::RangeInclusive<Millis> = Millis(1_000)..=Millis(3_600_000);

/// How long a lost session waits for its desktop before it gives back its digital contacts and ends, unless it has a call. Long
/// enough for a desktop to be restarted or carried home, short enough that an absent agent's timesheet ends the same day.
pub const LOST_SESSION_LEN_MAX: Millis = Millis::from_secs(1_800);

pub use trunkline_model::facts::{FEATURE_LEVEL_OUTAGES, REASON_LOST, REASON_SIGNED_IN};

/// For how many Raft indexes a reply is cached for retries.
pub const ANSWER_INDEX_SPAN: u64 = 16_384;

/// How many replies are cached for retries; the oldest are evicted first.
pub const ANSWER_COUNT_MAX: usize = 65_536;

/// Limit on unpublished facts; above it, commands that start work are rejected.
pub const OUTBOX_COUNT_MAX: usize = 100_000;

/// Why an agent is not ready after missing too many offers in a row.
pub const REASON_MISSED: &str = "missed offers";

/// The not-ready reason of an agent in a call with a colleague.
pub const REASON_INTERNAL_CALL: &str = "internal_call";

/// The sign-out reason of an agent who was removed from the directory.
pub const REASON_RETIRED: &str = "no longer in the directory";

/// Why the session of an agent ends whom the directory has moved to another cell.
pub const REASON_MOVED: &str = "moved to another cell";

/// The fencing token for reservation request number `ordinal` (from 0) at Raft index `index`: `index · 1024 + ordinal`. Tokens
/// are unique, increasing and never zero (Raft indexes of commands begin at 1).
pub const fn token(index: u64, ordinal: usize) -> u64 {
    index * WISH_COUNT_MAX as u64 + ordinal as u64
}
