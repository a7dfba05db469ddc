//! Planted bugs. Each shows that an invariant finds the bug that it is for.

/// A planted bug in a host, or in a wrapper around the state machine.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Bug {
    /// The leader answers when it has appended, before a majority has.
    AckBeforeMajority,
    /// A voter answers before its write is on the disk.
    AckBeforeSync,
    /// A voter that lost its disk comes back under its old number.
    LostDiskKeepsNumber,
    /// A replica stamps its own clock into a command while applying it.
    StampAtApply,
    /// The replies cached for retries are not in the snapshot.
    ForgetAnswersOnRestart,
    /// The leader gives each request a command id of its own: a retry is a new command.
    MintAtTheDoor,
    /// A reservation is now and then dropped from the state, without a fact.
    ForgetReservation,
    /// A media node connects caller and agent without asking agent-state.
    BridgeUnasked,
    /// The leader does not propose the expiry of deadlines.
    NeverExpire,
    /// A lease is granted though another process holds it.
    GrantHeldLease,
    /// The leader writes the current epoch into a command, whatever the owner's was.
    FillInEpoch,
    /// A new leader publishes without having read what is published.
    PublishUnread,
    /// The leader records a fact as published before it is.
    AdvanceBeforePublish,
    /// A fact's time of occurrence is set to the time of publishing.
    StampAtPublishing,
    LeaseNeverLapses,
    /// What is published is never recorded, so the outbox only grows.
    NeverAdvance,
    /// A new routing owner decides without having read its own log.
    TakeOverUnread,
    /// A restarted media node does not end the contacts that it lost.
    NeverRecover,
    /// A restarted media node ends the contacts of other nodes.
    RecoverOthers,
    /// A contact that rings at several phones keeps ringing after one agent has answered.
    RingOn,
    /// An agent's channel capacity is ignored.
    ServeAnything,
    /// A media node reports a hold and the next change concurrently, so that they may arrive out of order.
    TellAtOnce,
    /// A media node does not cancel a contact's other ringing phones when one is answered.
    LosersRingOn,
    /// A media node obeys a superseded routing owner.
    ObeyStale,
    /// A new routing owner applies records that a superseded owner wrote after the fence.
    HeedVoid,
    /// A media node that comes back ends contacts whose callers were promised a callback.
    ForgetPromises,
    /// A restarted media node forgets the number of callback attempts.
    ForgetAttempts,
    /// A restarted media node forgets which callback customers have talked to an agent.
    ForgetTalks,
    /// A restarted media node puts callbacks at the end of the queue.
    LosePlace,
    /// A media node does not release an agent who waited for a caller that was not reached.
    KeepAgent,
}

impl Bug {
    /// Every bug, in declaration order.
    pub const ALL: [Bug; 30] = [
        Self::AckBeforeMajority,
        Self::AckBeforeSync,
        Self::LostDiskKeepsNumber,
        Self::StampAtApply,
        Self::ForgetAnswersOnRestart,
        Self::MintAtTheDoor,
        Self::ForgetReservation,
        Self::BridgeUnasked,
        Self::NeverExpire,
        Self::GrantHeldLease,
        Self::FillInEpoch,
        Self::PublishUnread,
        Self::AdvanceBeforePublish,
        Self::StampAtPublishing,
        Self::LeaseNeverLapses,
        Self::NeverAdvance,
        Self::TakeOverUnread,
        Self::NeverRecover,
        Self::RecoverOthers,
        Self::RingOn,
        Self::ServeAnything,
        Self::TellAtOnce,
        Self::LosersRingOn,
        Self::ObeyStale,
        Self::HeedVoid,
        Self::ForgetPromises,
        Self::ForgetAttempts,
        Self::ForgetTalks,
        Self::LosePlace,
        Self::KeepAgent,
    ];

    /// The bug's name in `TRUNKLINE_SIM_BUG`.
    pub fn name(self) -> String {
        format!("{self:?}")
    }

    pub fn parse(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|bug| bug.name() == name)
    }
}
