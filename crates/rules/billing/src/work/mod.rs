//! Finds the pieces of work in the facts and measures them.
//!
//! There is one fold for each log, and each yields a piece of work at its last fact. [`Talks`](crate::Talks) finds the
//! conversations in the contacts log, and the callers' time without an agent. [`Engagements`] finds the agents' work for
//! contacts, and their sessions, in the agents log. If an agent has several contacts at once, each counts with its own time: the
//! contact time of the timesheet, not its activities.

pub(crate) mod busy;
pub(crate) mod caller_time;
pub(crate) mod campaign;
pub(crate) mod message;
pub(crate) mod talks;

use std::collections::{BTreeMap, BTreeSet};

use crate::work::busy::{Busy, Day};
use crate::work::campaign::CountedAttempt;
use crate::work::message::CountedMessage;
use trunkline_model::facts::{
    Activity, AgentFact, Measure, Meta, Outcome, Recorded, ReleaseOutcome, UsageUnit, WorkSpan,
};
use trunkline_model::vocabulary::{
    AgentId, Channel, CompanyId, ContactId, EventId, ItemId, Millis, OfferId, QueueId, SessionId, Timestamp,
};

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Work {
    /// The id of its item. It is deterministic, so the same work gives the same item.
    pub item_id: ItemId,
    /// The unit in which one-price contracts charge it; `None` for a caller's time without an agent, which only tariffs charge.
    pub unit: Option<UsageUnit>,
    /// The company; `None` for a session, which belongs to the company whose team the agent is in.
    pub company_id: Option<CompanyId>,
    /// The agent; `None` for a caller's time without an agent.
    pub agent_id: Option<AgentId>,
    /// The contact; `None` for a session.
    pub contact_id: Option<ContactId>,
    /// In which session; only for a session.
    pub session_id: Option<SessionId>,
    /// The duration, or the contradiction that prevents measuring it.
    pub measured: Result<Millis, Contradiction>,
    /// The spans that add up to that, each as begin and end.
    pub spans: Vec<(Timestamp, Timestamp)>,
    /// The activities, for tariffs: ringing, talk, hold, wrap-up. Empty for a conversation, which is a part of such work.
    pub activities: Vec<WorkSpan>,
    /// The queue of the contact; only for work.
    pub queue_id: Option<QueueId>,
    /// The wrap-up code that the agent chose; empty if none.
    pub wrap_up_code: String,
    /// The contact's channel; a call if there is no contact.
    pub channel: Channel,
    /// Set only for a message or an attempt, which take no time.
    pub piece: Option<Piece>,
    pub began_at: Timestamp,
    pub ended_at: Timestamp,
    /// The facts that bound it, as pairs of begin and end; for a contradiction, the contradictory fact.
    pub causes: Vec<EventId>,
    /// Trace context of the fact that ended it.
    pub traceparent: String,
}

/// Work that is counted and not timed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Piece {
    Message(CountedMessage),
    Attempt(CountedAttempt),
}

impl Piece {
    pub(crate) fn counts_for(self, measure: Measure) -> bool {
        match self {
            Self::Message(message) => message.counts_for(measure),
            Self::Attempt(attempt) => attempt.counts_for(measure),
        }
    }
}

/// Why work cannot be measured.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, thiserror::Error)]
pub enum Contradiction {
    #[error("the conversation ended without having begun")]
    DisconnectedWithoutConnect,
    #[error("the session ended without having begun")]
    SignedOutWithoutSignIn,
    #[error("another session of the agent began before this one ended")]
    NeverSignedOut,
    #[error("the work ended before it began")]
    EndsBeforeItBegins,
}

impl Work {
    /// Whether this is no work but a queue visit that ended with its media node (see `talks.rs`).
    pub fn is_lost_wait(&self) -> bool {
        self.unit.is_none() && self.activities.is_empty() && self.piece.is_none()
    }

    /// How much of its time is between two instants.
    pub(super) fn within(&self, from: Timestamp, to: Timestamp) -> Millis {
        let within =
            |(begin, end): &(Timestamp, Timestamp)| Millis(to.min(*end).since(from.max(*begin)).0.max(0));
        self.spans.iter().map(within).sum()
    }
}

/// The start or end of a piece of work.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Mark {
    pub at: Timestamp,
    pub event_id: EventId,
}

impl Mark {
    pub fn of(meta: &Meta) -> Self {
        Self { at: meta.occurred_at, event_id: meta.event_id.clone() }
    }
}

/// The sum of spans, each as begin and end.
pub(super) fn measure(spans: &[(&Mark, &Mark)]) -> Result<Millis, Contradiction> {
    let lengths = spans.iter().map(|(begin, end)| end.at.since(begin.at));
    let lengths: Vec<Millis> = lengths.collect();
    if lengths.iter().any(|it| *it < Millis::ZERO) {
        return Err(Contradiction::EndsBeforeItBegins);
    }
    Ok(lengths.into_iter().sum())
}

pub(super) fn bounds(spans: &[(&Mark, &Mark)]) -> Vec<(Timestamp, Timestamp)> {
    spans.iter().map(|(begin, end)| (begin.at, end.at)).collect()
}

pub(super) fn causes(spans: &[(&Mark, &Mark)]) -> Vec<EventId> {
    spans.iter().flat_map(|(begin, end)| [begin.event_id.clone(), end.event_id.clone()]).collect()
}

/// The item of one piece of work: `itm_<kind>-<name of what was done>`. `None` when that name is too long for an id.
pub(super) fn item_id(kind: char, subject: &str) -> Option<ItemId> {
    let name = subject.split_once('_').map_or(subject, |(_, name)| name);
    ItemId::from_name(&format!("{kind}-{name}")).ok()
}

/// The fold of the agents log: sessions, and engagements from grant to the end of wrap-up.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Engagements {
    agents: BTreeMap<AgentId, AgentWork>,
}

#[derive(Debug, Clone, PartialEq, Eq, Default)]
struct AgentWork {
    sequence: u64,
    session: Option<(SessionId, Mark)>,
    engagements: BTreeMap<OfferId, Engagement>,
    busy: Busy,
    day: Day,
    /// What the agent does without a contact.
    between: Option<Activity>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
struct Engagement {
    company_id: CompanyId,
    contact_id: ContactId,
    queue_id: QueueId,
    channel: Channel,
    reserved_at: Timestamp,
    accepted: Option<Mark>,
    /// The hold periods, whichever party waited, each with its end once it is over.
    held: Vec<Held>,
    /// From here on the contact's node was lost: not billable when the reservation ends as lost.
    unconfirmed: Option<Mark>,
    released: Option<(Mark, ReleaseOutcome)>,
    wrap_up: Option<Mark>,
    wrap_up_code: String,
}

/// A hold period, with the agent's activity during it: hold, or talk to another person.
#[derive(Debug, Clone, PartialEq, Eq)]
struct Held {
    activity: Activity,
    from: Timestamp,
    to: Option<Timestamp>,
}

impl Engagement {
    /// The engagement's activities, from the first ring to the end of wrap-up.
    fn activities(&self, offer_id: &OfferId, busy: &Busy, wrap_up_ended: Option<&Mark>) -> Vec<WorkSpan> {
        let Some((accepted, (released, outcome))) = self.accepted.as_ref().zip(self.released.as_ref()) else {
            return Vec::new();
        };
        let lost = self.unconfirmed.as_ref().filter(|_| *outcome == ReleaseOutcome::MediaLost);
        let left = lost.map_or(released.at, |it| it.at);
        let wrap_up = self.wrap_up.as_ref().zip(wrap_up_ended).into_iter();
        let wrap_up =
            wrap_up.flat_map(|(began, ended)| busy.spans(offer_id, Activity::WrapUp, began.at, ended.at));
        // The agent was on the line for a customer who never answered, and may note that in wrap-up. A colleague that was
        // consulted has held the line.
        if *outcome == ReleaseOutcome::CallerGone && self.held.is_empty() {
            return std::iter::once(WorkSpan::new(Activity::Ring, self.reserved_at, left))
                .chain(wrap_up)
                .collect();
        }
        let mut spans = vec![WorkSpan::new(Activity::Ring, self.reserved_at, accepted.at)];
        let mut from = accepted.at;
        for Held { activity, from: held, to } in &self.held {
            let (held, retrieved) = (*held.min(&left), to.unwrap_or(left).min(left));
            spans.extend(busy.spans(offer_id, Activity::Talk, from, held));
            spans.extend(busy.spans(offer_id, *activity, held, retrieved));
            from = retrieved;
        }
        spans.extend(busy.spans(offer_id, Activity::Talk, from, left));
        spans.extend(busy.spans(offer_id, Activity::Lost, left, released.at));
        spans.extend(wrap_up);
        spans.retain(|it| it.from < it.to);
        spans
    }

    fn retrieve(&mut self, at: Timestamp) {
        self.held.last_mut().into_iter().for_each(|it| it.to = it.to.or(Some(at)));
    }

    /// The work from the answer to the release, and `wrap_up_ended` if there was wrap-up. `None` when the agent never
    /// answered: ringing is no work for the company.
    fn work(
        &self,
        agent_id: &AgentId,
        offer_id: &OfferId,
        busy: &Busy,
        wrap_up_ended: Option<&Mark>,
        last: &Meta,
    ) -> Option<Work> {
        let accepted = self.accepted.as_ref()?;
        let (released, outcome) = self.released.as_ref()?;
        // A stand-by that was connected too late has no span that could show that it served no lead.
        if *outcome == ReleaseOutcome::CallerGone && self.reserved_at == released.at && self.wrap_up.is_none()
        {
            return None;
        }
        let lost = *outcome == ReleaseOutcome::MediaLost;
        let left = self.unconfirmed.as_ref().filter(|_| lost).unwrap_or(released);
        let spans = match (&self.wrap_up, wrap_up_ended) {
            // Wrap-up that begins at the release continues the same span.
            (Some(began), Some(ended)) if began.at == left.at => vec![(accepted, ended)],
            (Some(began), Some(ended)) => vec![(accepted, left), (began, ended)],
            _ => vec![(accepted, left)],
        };
        Some(Work {
            item_id: item_id('w', offer_id.as_str())?,
            unit: Some(UsageUnit::WorkTime),
            company_id: Some(self.company_id.clone()),
            agent_id: Some(agent_id.clone()),
            contact_id: Some(self.contact_id.clone()),
            session_id: None,
            measured: measure(&spans),
            spans: bounds(&spans),
            activities: self.activities(offer_id, busy, wrap_up_ended),
            queue_id: Some(self.queue_id.clone()),
            wrap_up_code: self.wrap_up_code.clone(),
            channel: self.channel,
            piece: None,
            began_at: accepted.at,
            ended_at: last.occurred_at,
            causes: causes(&spans),
            traceparent: last.traceparent.clone(),
        })
    }
}

impl Engagements {
    /// Applies the facts of one record; returns the work that they ended.
    ///
    /// A release and the wrap-up it starts are facts of one decision, so of one record: a release without it ends the work. An
    /// imported record has a whole session. A fact whose sequence is not higher than the last one of its agent changes nothing.
    pub fn fold(&mut self, outcome: &Outcome<AgentFact>) -> Vec<Work> {
        let wraps_up = |it: &Recorded<AgentFact>| match &it.fact {
            AgentFact::WrapUpStarted { offer_id, .. } => Some(offer_id.clone()),
            _ => None,
        };
        let wrapped_up: BTreeSet<OfferId> = outcome.facts.iter().filter_map(wraps_up).collect();
        let mut done = Vec::new();
        for event in &outcome.facts {
            let Some(agent_id) = event.fact.agent_id() else { continue };
            let agent = self.agents.entry(agent_id.clone()).or_default();
            if event.meta.sequence <= agent.sequence {
                continue;
            }
            agent.sequence = event.meta.sequence;
            done.extend(agent.take(agent_id, event));
            let AgentFact::ReservationReleased { offer_id, .. } = &event.fact else { continue };
            if !wrapped_up.contains(offer_id) {
                done.extend(agent.end(agent_id, offer_id, None, &event.meta));
            }
        }
        done
    }

    /// The open sessions, as if they ended now. No fact has ended them yet.
    pub fn sessions(&self, now: Timestamp) -> impl Iterator<Item = Work> {
        self.agents.iter().filter_map(move |(agent_id, agent)| {
            let (session_id, began) = agent.session.as_ref().filter(|(_, began)| began.at < now)?;
            let causes = vec![began.event_id.clone()];
            let work = session_work(agent_id, session_id, Ok(now.since(began.at)), causes, (now, ""))?;
            let (spans, activities) = (vec![(began.at, now)], agent.day.spans(now));
            Some(Work { spans, activities, began_at: began.at, ..work })
        })
    }
}

impl AgentWork {
    fn take(&mut self, agent_id: &AgentId, event: &Recorded<AgentFact>) -> Vec<Work> {
        let mark = Mark::of(&event.meta);
        match &event.fact {
            AgentFact::AgentReserved { offer_id, contact_id, company_id, queue_id, channel, .. } => {
                let engagement = Engagement {
                    company_id: company_id.clone(),
                    contact_id: contact_id.clone(),
                    queue_id: queue_id.clone(),
                    channel: *channel,
                    reserved_at: mark.at,
                    held: Vec::new(),
                    wrap_up_code: String::new(),
                    accepted: None,
                    unconfirmed: None,
                    released: None,
                    wrap_up: None,
                };
                self.engagements.entry(offer_id.clone()).or_insert(engagement);
            }
            AgentFact::ReservationAccepted { offer_id, .. } => {
                if self.engagements.contains_key(offer_id) {
                    self.busy.change(mark.at, offer_id, true);
                    self.day.change(mark.at, Activity::Talk);
                }
                self.engaged(offer_id, |it| it.accepted = Some(mark));
            }
            AgentFact::ReservationHeld { offer_id, consulting, .. } => {
                let activity = if *consulting { Activity::Consultation } else { Activity::Hold };
                self.engaged(offer_id, |it| {
                    it.retrieve(mark.at);
                    it.held.push(Held { activity, from: mark.at, to: None });
                });
            }
            AgentFact::ReservationRetrieved { offer_id, .. } => {
                self.engaged(offer_id, |it| it.retrieve(mark.at));
            }
            AgentFact::StandByEnded { .. } => return campaign::stand_by_work(event).into_iter().collect(),
            AgentFact::AgentBecameReady { .. } => self.stands(mark.at, Activity::Idle),
            AgentFact::AgentBecameNotReady { .. } => self.stands(mark.at, Activity::Paused),
            AgentFact::ReservationUnconfirmed { offer_id, .. } => {
                self.engaged(offer_id, |it| it.unconfirmed = Some(mark));
            }
            AgentFact::ReservationTakenOver { offer_id, .. } => {
                self.engaged(offer_id, |it| it.unconfirmed = None);
            }
            AgentFact::ReservationReleased { offer_id, outcome, .. } => {
                self.engaged(offer_id, |it| it.released = Some((mark, *outcome)));
            }
            AgentFact::WrapUpStarted { offer_id, .. } => {
                self.engaged(offer_id, |it| it.wrap_up = Some(mark));
            }
            AgentFact::WrapUpEnded { offer_id, wrap_up_code, .. } => {
                self.engaged(offer_id, |it| it.wrap_up_code.clone_from(wrap_up_code));
                return self.end(agent_id, offer_id, Some(&mark), &event.meta).into_iter().collect();
            }
            AgentFact::AgentSignedIn { session_id, .. } => {
                self.day = Day::default();
                self.stands(mark.at, Activity::Paused);
                let before = self.session.replace((session_id.clone(), mark));
                let work = before.and_then(|(session_id, _)| {
                    unmeasured_session(agent_id, &session_id, Contradiction::NeverSignedOut, &event.meta)
                });
                return work.into_iter().collect();
            }
            AgentFact::AgentSignedOut { session_id, .. } => {
                return self.sign_out(agent_id, session_id, &event.meta);
            }
            _ => {}
        }
        Vec::new()
    }

    /// Sets the agent's activity between contacts from `at` on.
    fn stands(&mut self, at: Timestamp, activity: Activity) {
        self.between = Some(activity);
        if !self.busy.any() {
            self.day.change(at, activity);
        }
    }

    fn end(
        &mut self,
        agent_id: &AgentId,
        offer_id: &OfferId,
        wrap_up_ended: Option<&Mark>,
        last: &Meta,
    ) -> Option<Work> {
        let engagement = self.engagements.remove(offer_id)?;
        let work = engagement.work(agent_id, offer_id, &self.busy, wrap_up_ended, last);
        self.busy.change(last.occurred_at, offer_id, false);
        if let Some(activity) = self.between.filter(|_| !self.busy.any()) {
            self.day.change(last.occurred_at, activity);
        }
        work
    }

    fn engaged(&mut self, offer_id: &OfferId, change: impl FnOnce(&mut Engagement)) {
        if let Some(engagement) = self.engagements.get_mut(offer_id) {
            change(engagement);
        }
    }

    /// A session ends, and with it whatever wrap-up was not ended before.
    fn sign_out(&mut self, agent_id: &AgentId, session_id: &SessionId, end: &Meta) -> Vec<Work> {
        let mark = Mark::of(end);
        let day = std::mem::take(&mut self.day).spans(mark.at);
        let session = match self.session.take() {
            Some((open, began)) if open == *session_id => {
                let span = [(&began, &mark)];
                let last = (mark.at, end.traceparent.as_str());
                let work = session_work(agent_id, session_id, measure(&span), causes(&span), last);
                work.map(|it| Work { spans: bounds(&span), activities: day, began_at: began.at, ..it })
            }
            _ => unmeasured_session(agent_id, session_id, Contradiction::SignedOutWithoutSignIn, end),
        };
        let mut done: Vec<Work> = session.into_iter().collect();
        let open: Vec<OfferId> = self.engagements.keys().cloned().collect();
        for offer_id in open {
            let released = (mark.clone(), ReleaseOutcome::SignedOut);
            self.engaged(&offer_id, |it| _ = it.released.get_or_insert(released));
            done.extend(self.end(agent_id, &offer_id, Some(&mark), end));
        }
        done
    }
}

fn unmeasured_session(
    agent_id: &AgentId,
    session_id: &SessionId,
    contradiction: Contradiction,
    last: &Meta,
) -> Option<Work> {
    let (causes, last) = (vec![last.event_id.clone()], (last.occurred_at, last.traceparent.as_str()));
    session_work(agent_id, session_id, Err(contradiction), causes, last)
}

fn session_work(
    agent_id: &AgentId,
    session_id: &SessionId,
    measured: Result<Millis, Contradiction>,
    causes: Vec<EventId>,
    (ended_at, traceparent): (Timestamp, &str),
) -> Option<Work> {
    Some(Work {
        item_id: item_id('s', session_id.as_str())?,
        unit: Some(UsageUnit::SignedInTime),
        company_id: None,
        agent_id: Some(agent_id.clone()),
        contact_id: None,
        session_id: Some(session_id.clone()),
        measured,
        spans: Vec::new(),
        activities: Vec::new(),
        queue_id: None,
        wrap_up_code: String::new(),
        channel: Channel::Voice,
        piece: None,
        began_at: ended_at,
        ended_at,
        causes,
        traceparent: traceparent.to_owned(),
    })
}

trunkline_model::saved_records! {
    Engagements { agents }
    AgentWork { sequence, session, engagements, busy, day, between }
    Engagement {
        company_id, contact_id, queue_id, channel, reserved_at, accepted, held, unconfirmed, released, wrap_up, wrap_up_code
    }
    Held { activity, from, to }
}
