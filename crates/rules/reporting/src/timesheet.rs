//! The timesheets: how agents spend their working time, folded from the agents log alone.
//!
//! Every millisecond of a session belongs to exactly one activity, the first of this list that applies: talk, hold,
//! written work, ring, wrap-up, stand-by, paused (with its reason), idle. The first six also belong to a channel and a company. If several
//! contacts have the same activity, the first channel counts ([`Channel`]), and within a channel the contact that came
//! first: an e-mail that a call interrupts gets no time during the call. The sum over all activities of a session is
//! exactly its wall clock.
//!
//! The second measure is *contact time*: the time that each contact took by itself. Three chats at once take three
//! times the wall clock. Contact time divided by talk time is the number of contacts that an agent had at once. For one
//! contact at a time both measures are equal.
//!
//! *Hold* is the time in which the agent or the other party made the other wait. Before feature level 3, agent-state
//! did not record holds; that time is part of talk.

use std::collections::{BTreeMap, BTreeSet};

use crate::handling::HandlingIndex;
use crate::intervals::INTERVAL;
use trunkline_model::facts::{AgentFact, Recorded};
use trunkline_model::kernel::{Projection, StateHasher};
use trunkline_model::vocabulary::{
    AgentId, Channel, CompanyId, DeviceId, Millis, OfferId, SessionId, Timestamp,
};

/// The reason of the pause between sign-in and the first presence an agent chooses.
pub const SIGNED_IN: &str = "signed in";

/// What an agent does, in order of precedence.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Activity {
    /// The agent has accepted a reservation that is neither released nor on hold.
    Talk,
    Hold,
    /// Works on a chat, an e-mail or a task that it accepted.
    Written,
    /// Reserved for an offer that is not answered yet.
    Ring,
    WrapUp,
    /// Waits on an open line for a campaign's next call.
    StandBy,
    /// Not ready, for a reason.
    Paused,
    /// Ready, with nothing to do.
    Idle,
}

impl Activity {
    /// Every activity, in order of precedence.
    pub const ALL: [Activity; 8] = [
        Self::Talk,
        Self::Hold,
        Self::Written,
        Self::Ring,
        Self::WrapUp,
        Self::StandBy,
        Self::Paused,
        Self::Idle,
    ];

    /// The word used in reports.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Talk => "talk",
            Self::Hold => "hold",
            Self::Written => "written",
            Self::Ring => "ring",
            Self::WrapUp => "wrap_up",
            Self::StandBy => "stand_by",
            Self::Paused => "paused",
            Self::Idle => "idle",
        }
    }
}

/// What a span of time is booked on.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Account {
    pub activity: Activity,
    /// Of a pause; else empty.
    pub reason: String,
    /// The contact's channel; `None` for paused and idle.
    pub channel: Option<Channel>,
    /// The company; `None` for paused and idle.
    pub company_id: Option<CompanyId>,
}

impl Account {
    fn of_nobody(activity: Activity, reason: &str) -> Self {
        Self { activity, reason: reason.to_owned(), channel: None, company_id: None }
    }
}

/// Whether an agent takes contacts.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Presence {
    Ready,
    NotReady(String),
}

/// An engagement of an agent: one reservation, from its grant to the end of its wrap-up.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Engagement {
    /// Talk, hold, ring, wrap-up or stand-by.
    pub activity: Activity,
    pub channel: Channel,
    /// The sequence of its reservation's fact, which orders concurrent contacts.
    pub place: u64,
    pub company_id: CompanyId,
}

impl Engagement {
    /// What its own time is booked on.
    pub fn account(&self) -> Account {
        let (channel, company_id) = (Some(self.channel), Some(self.company_id.clone()));
        Account { activity: self.activity, reason: String::new(), channel, company_id }
    }
}

/// A session that has not ended.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Session {
    pub session_id: SessionId,
    pub began_at: Timestamp,
    pub booked_until: Timestamp,
    /// What the agent chose.
    pub presence: Presence,
    pub engagements: BTreeMap<OfferId, Engagement>,
}

impl Session {
    /// What the time is booked on now.
    pub fn account(&self) -> Account {
        let engaged = self.engagements.values().min_by_key(|it| (it.activity, it.channel, it.place));
        match (engaged, &self.presence) {
            (Some(it), _) => it.account(),
            (None, Presence::NotReady(reason)) => Account::of_nobody(Activity::Paused, reason),
            (None, Presence::Ready) => Account::of_nobody(Activity::Idle, ""),
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Timesheet {
    /// The sequence of the last fact folded; a fact with no higher sequence is a duplicate.
    pub sequence: u64,
    pub session: Option<Session>,
    /// Time booked, of all sessions.
    pub booked: BTreeMap<Account, Millis>,
    /// Contact time: what each contact took by itself, of all sessions.
    pub contact_time: BTreeMap<Account, Millis>,
    pub ended_sessions_ms: Millis,
    pub devices: BTreeSet<DeviceId>,
}

/// A span of one activity. All work on contacts counts as talk, and a stand-by as idle.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ActivitySpan {
    pub from: Timestamp,
    pub to: Timestamp,
    /// Talk, paused or idle.
    pub activity: Activity,
    /// Of a pause; else empty.
    pub reason: String,
}

impl ActivitySpan {
    /// Adds the span to earlier ones, or lengthens the last if this one continues it.
    pub fn append_to(self, spans: &mut Vec<Self>) {
        match spans.last_mut() {
            Some(last)
                if (last.to, last.activity, &last.reason) == (self.from, self.activity, &self.reason) =>
            {
                last.to = self.to
            }
            _ => spans.push(self),
        }
    }
}

/// The time that an agent booked within one quarter-hour.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Quarter {
    pub booked: BTreeMap<Account, Millis>,
    pub contact_time: BTreeMap<Account, Millis>,
    /// When the time was spent, in order. Adherence needs that, and the sums do not tell it.
    pub spans: Vec<ActivitySpan>,
}

impl Quarter {
    /// Adds the time and the spans that were booked later.
    pub fn append(&mut self, later: &Quarter) {
        self.merge(later);
        later.spans.iter().for_each(|span| span.clone().append_to(&mut self.spans));
    }

    /// What it adds to the totals by which a store is compared with the logs, by company. Pauses and idle time have an empty one.
    pub fn totals(&self) -> impl Iterator<Item = (&str, (&'static str, u64))> {
        [("agent_time_ms", &self.booked), ("contact_time_ms", &self.contact_time)].into_iter().flat_map(
            |(name, spans)| {
                spans.iter().map(move |(account, span)| {
                    (account.company_id.as_ref().map_or("", CompanyId::as_str), (name, span.0.unsigned_abs()))
                })
            },
        )
    }

    /// Adds the time of another one, without its spans.
    pub fn merge(&mut self, other: &Quarter) {
        for (sum, added) in [(&mut self.booked, &other.booked), (&mut self.contact_time, &other.contact_time)]
        {
            added.iter().for_each(|(account, span)| add(sum, account.clone(), *span));
        }
    }
}

fn add(sum: &mut BTreeMap<Account, Millis>, account: Account, span: Millis) {
    let total = sum.entry(account).or_default();
    *total = *total + span;
}

impl Timesheet {
    /// Books the time of the open session up to `at`, in the totals and in `quarters`; an `at` before the booked time books
    /// nothing.
    fn book_until(&mut self, at: Timestamp, mut quarters: impl FnMut(Timestamp, &Account, Millis, Measure)) {
        let Some(session) = &mut self.session else { return };
        let (began, span) = (session.booked_until, at.since(session.booked_until));
        if span <= Millis::ZERO {
            return;
        }
        let account = session.account();
        split(began, at, |from, part| quarters(from, &account, part, Measure::Booked));
        add(&mut self.booked, account, span);
        for engagement in session.engagements.values() {
            let account = engagement.account();
            split(began, at, |from, part| quarters(from, &account, part, Measure::ContactTime));
            add(&mut self.contact_time, account, span);
        }
        session.booked_until = at;
    }

    fn end_session(&mut self) {
        if let Some(session) = self.session.take() {
            let wall_clock = session.booked_until.since(session.began_at);
            self.ended_sessions_ms = self.ended_sessions_ms + wall_clock;
            let booked: Millis = self.booked.values().copied().sum();
            assert_eq!(booked, self.ended_sessions_ms, "every millisecond of a session is booked once");
        }
    }

    /// Wall clock of all sessions, the open one up to `until`.
    pub fn signed_in_ms(&self, until: Timestamp) -> Millis {
        let open = self.session.as_ref();
        self.ended_sessions_ms + open.map_or(Millis::ZERO, |it| until.max(it.booked_until).since(it.began_at))
    }

    /// Time by account, the open session up to `until`.
    pub fn booked_until(&self, until: Timestamp) -> BTreeMap<Account, Millis> {
        self.until(until).booked
    }

    /// The sheet as of an instant, the open session up to it.
    #[must_use]
    pub fn until(&self, until: Timestamp) -> Self {
        let mut sheet = self.clone();
        sheet.book_until(until, |_, _, _, _| {});
        sheet
    }

    /// The time of the open session that is not booked yet, up to `until`, by quarter-hour.
    pub fn unbooked(&self, until: Timestamp) -> BTreeMap<Timestamp, Quarter> {
        let mut quarters: BTreeMap<Timestamp, Quarter> = BTreeMap::new();
        self.clone().book_until(until, |at, account, span, measure| {
            measure.add(quarters.entry(at.floor_to(INTERVAL)).or_default(), account, at, span);
        });
        quarters
    }
}

/// Which of the two measures a span is booked in.
#[derive(Clone, Copy)]
enum Measure {
    Booked,
    ContactTime,
}

impl Measure {
    fn add(self, quarter: &mut Quarter, account: &Account, from: Timestamp, span: Millis) {
        let sum = match self {
            Self::Booked => {
                let activity = match account.activity {
                    Activity::Paused => Activity::Paused,
                    Activity::Idle | Activity::StandBy => Activity::Idle,
                    _ => Activity::Talk,
                };
                ActivitySpan { from, to: from + span, activity, reason: account.reason.clone() }
                    .append_to(&mut quarter.spans);
                &mut quarter.booked
            }
            Self::ContactTime => &mut quarter.contact_time,
        };
        add(sum, account.clone(), span);
    }
}

/// Splits a span at the quarter-hours; gives the start of each part and its length.
fn split(from: Timestamp, to: Timestamp, mut part: impl FnMut(Timestamp, Millis)) {
    let mut at = from;
    while at < to {
        let end = to.min(at.floor_to(INTERVAL) + INTERVAL);
        part(at, end.since(at));
        at = end;
    }
}

/// The fold of the agents log: every agent's timesheet, in total and by quarter-hour, and its work by contact.
///
/// A fact whose sequence is not higher than its agent's last one is a duplicate and changes nothing.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Agents {
    sheets: BTreeMap<AgentId, Timesheet>,
    /// Time booked since the last [`Agents::take_quarters`].
    quarters: BTreeMap<(Timestamp, AgentId), Quarter>,
    /// What the agents did for each contact.
    pub handlings: HandlingIndex,
    newest_at: Option<Timestamp>,
}

impl Projection for Agents {
    type Event = Recorded<AgentFact>;

    fn fold(&mut self, event: &Self::Event) {
        let at = event.meta.occurred_at;
        self.newest_at = self.newest_at.max(Some(at));
        let Some(agent_id) = event.fact.agent_id() else { return };
        let sheet = self.sheets.entry(agent_id.clone()).or_default();
        if event.meta.sequence <= sheet.sequence {
            return;
        }
        sheet.sequence = event.meta.sequence;
        let quarters = &mut self.quarters;
        sheet.book_until(at, |from, account, span, measure| {
            let quarter = quarters.entry((from.floor_to(INTERVAL), agent_id.clone())).or_default();
            measure.add(quarter, account, from, span);
        });
        self.handlings.fold(&event.fact, at);
        turn(sheet, &event.fact, at);
    }
}

/// Applies a fact to the agent's current activity.
fn turn(sheet: &mut Timesheet, fact: &AgentFact, at: Timestamp) {
    match fact {
        AgentFact::AgentSignedIn { session_id, .. } => {
            sheet.end_session();
            sheet.session = Some(Session {
                session_id: session_id.clone(),
                began_at: at,
                booked_until: at,
                presence: Presence::NotReady(SIGNED_IN.to_owned()),
                engagements: BTreeMap::new(),
            });
        }
        AgentFact::AgentSignedOut { .. } => sheet.end_session(),
        AgentFact::DeviceRegistered { device_id, .. } => drop(sheet.devices.insert(device_id.clone())),
        AgentFact::DeviceUnregistered { device_id, .. } => drop(sheet.devices.remove(device_id)),
        _ => {
            if let Some(session) = &mut sheet.session {
                turn_session(session, fact, sheet.sequence);
            }
        }
    }
}

fn turn_session(session: &mut Session, fact: &AgentFact, sequence: u64) {
    let engagements = &mut session.engagements;
    match fact {
        AgentFact::AgentBecameReady { .. } => session.presence = Presence::Ready,
        AgentFact::AgentBecameNotReady { reason, .. } => {
            session.presence = Presence::NotReady(reason.clone());
        }
        AgentFact::AgentReserved { offer_id, company_id, channel, .. } => {
            let (activity, company_id) = (Activity::Ring, company_id.clone());
            let engagement = Engagement { activity, channel: *channel, place: sequence, company_id };
            engagements.insert(offer_id.clone(), engagement);
        }
        AgentFact::ReservationAccepted { offer_id, .. }
        | AgentFact::ReservationRetrieved { offer_id, .. } => {
            if let Some(engagement) = engagements.get_mut(offer_id) {
                engagement.activity =
                    if engagement.channel == Channel::Voice { Activity::Talk } else { Activity::Written };
            }
        }
        AgentFact::ReservationHeld { offer_id, .. } => {
            if let Some(engagement) = engagements.get_mut(offer_id) {
                engagement.activity = Activity::Hold;
            }
        }
        AgentFact::WrapUpStarted { offer_id, company_id, channel, .. } => {
            let (activity, company_id) = (Activity::WrapUp, company_id.clone());
            let engagement = Engagement { activity, channel: *channel, place: sequence, company_id };
            engagements.insert(offer_id.clone(), engagement);
        }
        AgentFact::AgentStoodBy { offer_id, company_id, .. } => {
            let (activity, company_id) = (Activity::StandBy, company_id.clone());
            let engagement = Engagement { activity, channel: Channel::Voice, place: sequence, company_id };
            engagements.insert(offer_id.clone(), engagement);
        }
        AgentFact::ReservationReleased { offer_id, .. }
        | AgentFact::WrapUpEnded { offer_id, .. }
        | AgentFact::StandByEnded { offer_id, .. } => {
            engagements.remove(offer_id);
        }
        _ => {}
    }
}

impl Agents {
    pub fn sheets(&self) -> &BTreeMap<AgentId, Timesheet> {
        &self.sheets
    }

    /// Time booked since this was called last, by quarter-hour and agent.
    pub fn take_quarters(&mut self) -> BTreeMap<(Timestamp, AgentId), Quarter> {
        std::mem::take(&mut self.quarters)
    }

    /// Time booked since [`Agents::take_quarters`] was called last.
    pub fn quarters(&self) -> &BTreeMap<(Timestamp, AgentId), Quarter> {
        &self.quarters
    }

    pub fn newest_at(&self) -> Option<Timestamp> {
        self.newest_at
    }

    pub fn restore_sheet(&mut self, agent_id: AgentId, sheet: Timesheet) {
        self.sheets.insert(agent_id, sheet);
    }

    pub fn restore_newest_at(&mut self, at: Option<Timestamp>) {
        self.newest_at = self.newest_at.max(at);
    }

    /// Adds the state to a digest. The log position is excluded, so facts about no agent, such as lease facts, change nothing.
    pub fn hash_into(&self, hasher: &mut StateHasher) {
        hasher.text("agents").canonical_v1(&self.sheets).canonical_v1(&self.handlings.set_hash());
    }
}

trunkline_model::canonical! {
    checksum 907159
    records {
        Timesheet { sequence, session, booked, contact_time, ended_sessions_ms, devices }
        Session { session_id, began_at, booked_until, presence, engagements }
        Account { activity, reason, channel, company_id }
        Engagement { activity, channel, place, company_id }
    }
    choices {
        Presence { Ready, NotReady(it) }
        Activity { Talk, Hold, Written, Ring, WrapUp, StandBy, Paused, Idle }
    }
}
