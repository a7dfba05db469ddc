//! The agents log's half of a piece of work: one reservation, from its grant to the end of its wrap-up.

use crate::slice::{Share, WorkActivity};
use crate::work::{Mark, Subject};
use trunkline_model::facts::{Meta, ReleaseOutcome};
use trunkline_model::vocabulary::{Cell, Channel, SessionId, Timestamp};

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Engagement {
    pub subject: Subject,
    pub cell: Cell,
    pub session_id: Option<SessionId>,
    pub reserved_at: Timestamp,
    pub stage: Stage,
    /// Whether the node that carries the contact is without a lease.
    pub unconfirmed: bool,
    /// The time so far, in order and without gap.
    pub periods: Vec<Period>,
    pub accepted: Option<Mark>,
    pub held: bool,
    pub released: Option<Release>,
    pub wrap_up_code: String,
    pub ended: Option<Mark>,
    pub traceparent: String,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Stage {
    Offered,
    Accepted,
    Held,
    Consulting,
    WrapUp,
    StandBy,
}

/// A span of time in which nothing changes for an engagement.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Period {
    pub from: Timestamp,
    pub to: Timestamp,
    pub stage: Stage,
    pub share: Share,
    /// Whether the agents log reports an outage. A call may go on in spite of it; its own log decides that.
    pub outage: bool,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Release {
    pub mark: Mark,
    pub recorded_at: Timestamp,
    pub outcome: ReleaseOutcome,
}

/// The claims on an agent's time, strongest first. The contacts with the strongest claim share the time equally.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Claim {
    Call,
    /// Written work and wrap-up.
    Desk,
    Offer,
    StandBy,
}

impl Engagement {
    pub fn new(subject: Subject, session_id: Option<SessionId>, stage: Stage, meta: &Meta) -> Self {
        Self {
            subject,
            cell: meta.cell,
            session_id,
            reserved_at: meta.occurred_at,
            stage,
            unconfirmed: false,
            periods: Vec::new(),
            accepted: None,
            held: false,
            released: None,
            wrap_up_code: String::new(),
            ended: None,
            traceparent: String::new(),
        }
    }

    pub fn claim(&self) -> Claim {
        match self.stage {
            Stage::Offered => Claim::Offer,
            Stage::StandBy => Claim::StandBy,
            Stage::WrapUp => Claim::Desk,
            Stage::Accepted | Stage::Held | Stage::Consulting if self.is_call() => Claim::Call,
            Stage::Accepted | Stage::Held | Stage::Consulting => Claim::Desk,
        }
    }

    pub fn is_call(&self) -> bool {
        self.subject.channel == Channel::Voice
    }

    /// Whether the agent can do this without the desktop.
    pub fn on_phone(&self) -> bool {
        self.is_call() && self.stage != Stage::WrapUp
    }

    pub fn extend(&mut self, period: Period) {
        match self.periods.last_mut() {
            Some(last) if Period { from: last.from, ..period } == Period { to: period.to, ..*last } => {
                last.to = period.to
            }
            _ => self.periods.push(period),
        }
    }

    /// Makes the time from `since` on an outage. A fault is noticed only when a lease runs out, and other facts may lie between.
    /// A conversation that has ended by then may be billed already, so it stays as it is.
    pub fn backdate_outage(&mut self, since: Timestamp) {
        let since = self.released.as_ref().map_or(since, |it| since.max(it.mark.at));
        for period in self.periods.split_off(self.periods.partition_point(|it| it.to <= since)) {
            if period.from < since {
                self.extend(Period { to: since, ..period });
            }
            self.extend(Period { from: period.from.max(since), outage: true, ..period });
        }
    }

    pub fn release(&mut self, outcome: ReleaseOutcome, meta: &Meta) {
        self.released.get_or_insert(Release { mark: Mark::of(meta), recorded_at: meta.recorded_at, outcome });
        self.unconfirmed = false;
    }

    pub fn outcome(&self) -> Option<ReleaseOutcome> {
        self.released.as_ref().map(|it| it.outcome)
    }

    /// Whether the agents log alone shows that there was no conversation: the agent did not answer, or the customer did not.
    /// A consulted colleague is also released as `CallerGone`, but has held the line.
    pub fn never_connected(&self) -> bool {
        self.accepted.is_none() || (self.outcome() == Some(ReleaseOutcome::CallerGone) && !self.held)
    }

    /// Whether the agents log alone shows that there was a conversation.
    pub fn was_connected(&self) -> bool {
        use ReleaseOutcome::{Completed, SessionLost, SignedOut};
        self.accepted.is_some() && matches!(self.outcome(), Some(Completed | SessionLost | SignedOut))
    }
}

impl Stage {
    /// The activity, as far as the agents log knows it.
    pub fn activity(self, channel: Channel) -> WorkActivity {
        match self {
            Self::Offered => WorkActivity::Ring,
            Self::Accepted if channel == Channel::Voice => WorkActivity::Talk,
            Self::Accepted => WorkActivity::Written,
            Self::Held => WorkActivity::Hold,
            Self::Consulting => WorkActivity::Consult,
            Self::WrapUp => WorkActivity::WrapUp,
            Self::StandBy => WorkActivity::StandBy,
        }
    }
}

trunkline_model::saved_records! {
    Engagement {
        subject, cell, session_id, reserved_at, stage, unconfirmed, periods, accepted, held, released, wrap_up_code, ended,
        traceparent
    }
    Period { from, to, stage, share, outage }
    Release { mark, recorded_at, outcome }
}

trunkline_model::saved_choices! {
    Stage { Offered, Accepted, Held, Consulting, WrapUp, StandBy }
}
