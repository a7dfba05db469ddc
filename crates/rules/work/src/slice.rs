//! A work slice: a span of time with one activity and one share of the agent.

use trunkline_model::facts::{Activity, WorkSpan};
use trunkline_model::vocabulary::{Millis, Timestamp};

/// A span of time with one activity. The [`Work`](crate::Work) that holds it names agent, contact, company, queue and channel.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct WorkSlice {
    /// The start, inclusive.
    pub from: Timestamp,
    /// The end, exclusive.
    pub to: Timestamp,
    pub activity: WorkActivity,
    pub share: Share,
}

/// What an agent does. Stored rows hold a position in [`WorkActivity::ALL`], so new activities go at the end.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum WorkActivity {
    /// An offer is waiting for the agent's answer.
    Ring,
    /// The agent is on the line while the customer's phone rings.
    Dial,
    Talk,
    Hold,
    /// The agent talks to a colleague or an external number while the customer waits. It is the same for the colleague.
    Consult,
    /// The agent has a chat, an e-mail or a task.
    Written,
    WrapUp,
    /// The agent waits on an open line for a campaign's next call.
    StandBy,
    /// A fault keeps the agent from serving anyone.
    Outage,
    /// The agent is not ready, for a reason.
    Paused,
    /// The agent has nothing to do.
    Idle,
}

/// A contact's share of its agent's time.
///
/// The milliseconds are dealt out in turn by their Unix time. So the shares of all contacts add up to the wall clock, and a
/// slice has the same share wherever a month, a price or a quarter-hour cuts it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Share {
    /// How many contacts share the time; at least 1.
    pub at_once: u32,
    /// This contact's turn, from 0. From `at_once` on it has no share.
    pub place: u32,
}

/// The time of slices, by activity.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct WorkTime([Millis; WorkActivity::ALL.len()]);

impl WorkSlice {
    /// A slice that has the agent to itself.
    pub const fn new(activity: WorkActivity, from: Timestamp, to: Timestamp) -> Self {
        Self { from, to, activity, share: Share::WHOLE }
    }

    /// Contact time: the whole length, as the customer saw it.
    pub fn contact_ms(&self) -> Millis {
        self.to.since(self.from)
    }

    /// Agent time: the share of the length.
    pub fn agent_ms(&self) -> Millis {
        self.share.of(self.from, self.to)
    }

    /// The part within `from..to`; `None` if it is empty.
    pub fn within(&self, from: Timestamp, to: Timestamp) -> Option<Self> {
        let (from, to) = (self.from.max(from), self.to.min(to));
        (from < to).then_some(Self { from, to, ..*self })
    }

    /// The slice in the words of contracts.
    pub fn span(&self) -> WorkSpan {
        let Share { at_once, place } = self.share;
        WorkSpan { activity: self.activity.priced_as(), from: self.from, to: self.to, at_once, place }
    }

    /// Adds the slice to earlier ones, or lengthens the last if this one continues it. An empty slice adds nothing.
    pub fn append_to(self, slices: &mut Vec<Self>) {
        match slices.last_mut() {
            _ if self.from >= self.to => {}
            Some(last) if (last.to, last.activity, last.share) == (self.from, self.activity, self.share) => {
                last.to = self.to;
            }
            _ => slices.push(self),
        }
    }
}

impl WorkActivity {
    pub const ALL: [Self; 11] = [
        Self::Ring,
        Self::Dial,
        Self::Talk,
        Self::Hold,
        Self::Consult,
        Self::Written,
        Self::WrapUp,
        Self::StandBy,
        Self::Outage,
        Self::Paused,
        Self::Idle,
    ];

    /// The name in the API and in exports.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Ring => "ring",
            Self::Dial => "dial",
            Self::Talk => "talk",
            Self::Hold => "hold",
            Self::Consult => "consult",
            Self::Written => "written",
            Self::WrapUp => "wrap_up",
            Self::StandBy => "stand_by",
            Self::Outage => "outage",
            Self::Paused => "paused",
            Self::Idle => "idle",
        }
    }

    /// The activity by which a price counts it.
    pub const fn priced_as(self) -> Activity {
        match self {
            Self::Ring | Self::Dial => Activity::Ring,
            Self::Talk | Self::Written => Activity::Talk,
            Self::Hold => Activity::Hold,
            Self::Consult => Activity::Consultation,
            Self::WrapUp => Activity::WrapUp,
            Self::StandBy => Activity::StandBy,
            Self::Outage => Activity::Lost,
            Self::Paused => Activity::Paused,
            Self::Idle => Activity::Idle,
        }
    }

    /// Whether it is part of a conversation.
    pub const fn on_line(self) -> bool {
        matches!(self, Self::Talk | Self::Hold | Self::Consult | Self::Written)
    }

    /// Whether it is part of the handle time.
    pub const fn handles(self) -> bool {
        self.on_line() || matches!(self, Self::WrapUp)
    }
}

impl Share {
    pub const WHOLE: Self = Self { at_once: 1, place: 0 };
    /// Other contacts have all of the agent's time.
    pub const NONE: Self = Self { at_once: 1, place: 1 };

    pub const fn of_span(span: &WorkSpan) -> Self {
        Self { at_once: span.at_once, place: span.place }
    }

    /// The share of `from..to`.
    pub fn of(self, from: Timestamp, to: Timestamp) -> Millis {
        let (at_once, place) = (i64::from(self.at_once.max(1)), i64::from(self.place));
        if place >= at_once || to <= from {
            return Millis::ZERO;
        }
        let turns_before = |at: Timestamp| at.0.saturating_sub(place + 1).div_euclid(at_once);
        Millis(turns_before(to).saturating_sub(turns_before(from)))
    }
}

impl WorkTime {
    /// The contact time of slices.
    pub fn of_contact<'a>(slices: impl IntoIterator<Item = &'a WorkSlice>) -> Self {
        let mut time = Self::default();
        slices.into_iter().for_each(|it| time.add(it.activity, it.contact_ms()));
        time
    }

    /// The agent time of slices.
    pub fn of_agent<'a>(slices: impl IntoIterator<Item = &'a WorkSlice>) -> Self {
        let mut time = Self::default();
        slices.into_iter().for_each(|it| time.add(it.activity, it.agent_ms()));
        time
    }

    pub fn get(&self, activity: WorkActivity) -> Millis {
        self.0[activity as usize]
    }

    /// The time of the chosen activities together.
    pub fn sum(&self, chosen: impl Fn(WorkActivity) -> bool) -> Millis {
        WorkActivity::ALL.into_iter().filter(|it| chosen(*it)).map(|it| self.get(it)).sum()
    }

    pub fn add(&mut self, activity: WorkActivity, ms: Millis) {
        self.0[activity as usize] = self.get(activity) + ms;
    }

    pub fn merge(&mut self, other: &Self) {
        WorkActivity::ALL.into_iter().for_each(|it| self.add(it, other.get(it)));
    }
}

trunkline_model::saved_records! {
    WorkSlice { from, to, activity, share }
    Share { at_once, place }
}

trunkline_model::saved_choices! {
    WorkActivity { Ring, Dial, Talk, Hold, Consult, Written, WrapUp, StandBy, Outage, Paused, Idle }
}
