//! An agent's time for a contact is the same in reports, in the timesheet and as billing measures it.
//!
//! Otherwise a client is shown other hours than it is charged for, or than the agent is paid for.
//!
//! Timesheets and billing read the agents log. Reports take a conversation's bounds from the contacts log, which media
//! writes just after the reservation is accepted and just before it is released. That *signalling gap* is milliseconds, or
//! the outage when a media node or agent-state was lost. The check measures it from the facts and allows no other
//! difference. It compares contacts that have ended and whose agents are done.

use std::collections::{BTreeMap, BTreeSet};

use trunkline_billing_rules::{Engagements, Work};
use trunkline_model::facts::{
    Activity, AgentFact, BillingFact, ContactFact, Recorded, ReleaseOutcome, WorkSpan,
};
use trunkline_model::kernel::Projection;
use trunkline_model::vocabulary::{AgentId, ContactId, EventId, Millis, OfferId, Timestamp};
use trunkline_reporting_rules::{self as reporting, Agents, Figures, Reporting, Scope, stays};

use super::{Invariant, Violation};
use crate::history::History;

pub const INVARIANT: Invariant = Invariant {
    name: "agent_time_agrees",
    promise: "agent time in reports = timesheets = time measured for billing",
    check,
};

/// An agent's time by activity. Talk includes waiting for a customer to answer, and hold includes consultations.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Time {
    pub talk: Millis,
    pub hold: Millis,
    pub wrap_up: Millis,
}

impl Time {
    /// Talk and hold.
    pub fn on_line(&self) -> Millis {
        self.talk + self.hold
    }
}

/// One agent's time for one contact, by each of the three, and what the facts say about their differences.
#[derive(Debug, Clone, Default)]
pub struct AgentTime {
    /// In the agent's row of a report.
    pub report: Time,
    /// In the agent's timesheet, as contact time.
    pub timesheet: Time,
    /// Measured for billing, without [`AgentTime::unbilled`].
    pub billing: Time,
    /// Time that billing measured after the loss of a media node, and does not charge.
    pub unbilled: Millis,
    /// Whether a reservation ended because its media node was lost.
    pub node_lost: bool,
    /// The part of the report's talk in which the agent waited for the customer.
    dialling: Millis,
    /// What a contract with one price for work time measures.
    work_time: Millis,
    /// The conversations by the contacts log.
    connected: Millis,
    /// From each accept to the conversation, or to the release where none followed.
    before_connected: Millis,
    /// Whether the report's hold can differ from the timesheet's by the signalling gap.
    hold_has_gap: bool,
}

/// Compares the three for every agent and finished contact.
pub fn check(history: &History) -> Vec<Violation> {
    let differences = agent_times(history).into_iter().flat_map(|((contact_id, agent_id), time)| {
        let wrong = |message| Violation::of(INVARIANT.name, format!("{contact_id} {agent_id}"), message);
        time.differences().into_iter().map(wrong).collect::<Vec<_>>()
    });
    differences.collect()
}

impl AgentTime {
    fn differences(&self) -> Vec<String> {
        let Self { report, timesheet, billing, .. } = self;
        let mut pairs = vec![
            ("wrap-up", "reports", report.wrap_up, "the timesheet", timesheet.wrap_up),
            ("wrap-up", "billing", billing.wrap_up, "the timesheet", timesheet.wrap_up),
            (
                "talk and hold",
                "billing",
                billing.on_line() + self.unbilled,
                "the timesheet",
                timesheet.on_line(),
            ),
            ("work time", "one price", self.work_time, "a tariff", billing.on_line() + billing.wrap_up),
            (
                "talk and hold",
                "reports",
                report.on_line() - self.dialling,
                "the conversations",
                self.connected,
            ),
        ];
        if self.unbilled == Millis::ZERO {
            pairs.push(("hold", "billing", billing.hold, "the timesheet", timesheet.hold));
        }
        if !self.hold_has_gap {
            pairs.push(("hold", "reports", report.hold, "the timesheet", timesheet.hold));
        }
        if self.dialling > Millis::ZERO {
            let at_most = self.dialling.min(self.before_connected);
            pairs.push(("dialling", "reports", self.dialling, "the timesheet", at_most));
        }
        let unequal = pairs.into_iter().filter(|(_, _, one, _, other)| one != other);
        unequal
            .map(|(what, here, one, there, other)| format!("{what}: {one} in {here}, {other} in {there}"))
            .collect()
    }
}

type Key = (ContactId, AgentId);

/// The time of every agent for every finished contact.
pub fn agent_times(history: &History) -> BTreeMap<(ContactId, AgentId), AgentTime> {
    let mut reporting = Reporting::default();
    history.contacts.iter().flat_map(|(_, it)| &it.outcome.facts).for_each(|it| reporting.contacts.fold(it));
    history.agents.iter().flat_map(|(_, it)| &it.outcome.facts).for_each(|it| reporting.agents.fold(it));
    let (conversations, mut measured) = (conversations(history), measured(history));
    let mut times = BTreeMap::new();
    for (key, facts) in facts_by_agent(history) {
        let (contact_id, agent_id) = &key;
        let Some(record) = reporting.contacts.get(contact_id) else { continue };
        let Some(end) = record.end.filter(|_| reporting.agents.handlings.over(contact_id)) else { continue };
        // The agents log may have been read before the contacts log, and lack an agent's last conversation.
        let talked = conversations.get(&key).map_or(&[][..], Vec::as_slice);
        let answered = |it: &Conversation<'_>| {
            reporting.agents.handlings.get(contact_id, agent_id, it.offer_id).is_some()
        };
        if !talked.iter().all(answered) {
            continue;
        }
        let mut figures = Figures::default();
        figures.add_contact(&stays(record, &reporting.agents.handlings, end.at), Scope::agent(agent_id));
        let reporting::Work { talk_ms, hold_ms, dialling_ms, wrap_up_ms, .. } = figures.work;
        let mut time = AgentTime {
            report: Time { talk: talk_ms + dialling_ms, hold: hold_ms, wrap_up: wrap_up_ms },
            timesheet: timesheet(&facts),
            dialling: dialling_ms,
            ..AgentTime::default()
        };
        measured.remove(&key).iter().flatten().for_each(|work| time.add_measured(work));
        time.add_offers(&facts, talked);
        times.insert(key, time);
    }
    times
}

impl AgentTime {
    fn add_measured(&mut self, work: &Work) {
        self.work_time = self.work_time + work.measured.unwrap_or_default();
        for span in &work.activities {
            let sum = match span.activity {
                Activity::Hold | Activity::Consultation => &mut self.billing.hold,
                Activity::WrapUp => &mut self.billing.wrap_up,
                Activity::Lost => &mut self.unbilled,
                _ => &mut self.billing.talk,
            };
            // Ringing before the accept is the agent's own phone. After it, it is the customer's.
            *sum = *sum + span.to.since(span.from.max(work.began_at)).max(Millis::ZERO);
        }
    }

    fn add_offers(&mut self, facts: &[&Recorded<AgentFact>], conversations: &[Conversation<'_>]) {
        self.connected = conversations.iter().map(|it| it.to.unwrap_or(it.from).since(it.from)).sum();
        let mut accepted = BTreeMap::new();
        for Recorded { meta, fact } in facts {
            match fact {
                AgentFact::ReservationAccepted { offer_id, .. } => {
                    accepted.insert(offer_id, meta.occurred_at);
                }
                AgentFact::ReservationReleased { offer_id, outcome, .. } => {
                    let Some(accepted_at) = accepted.get(offer_id).copied() else { continue };
                    let conversation = conversations.iter().find(|it| it.offer_id == offer_id);
                    let until = conversation.map_or(meta.occurred_at, |it| it.from);
                    self.before_connected =
                        self.before_connected + until.since(accepted_at).max(Millis::ZERO);
                    self.node_lost |= *outcome == ReleaseOutcome::MediaLost;
                    // A completed reservation had a conversation, so reports must have its time.
                    if conversation.is_none() && *outcome == ReleaseOutcome::Completed {
                        self.connected = self.connected + until.since(accepted_at);
                    }
                }
                _ => {}
            }
        }
        self.hold_has_gap = accepted.len() > 1
            || conversations.iter().any(|it| it.consulted)
            || self.timesheet.hold > self.connected;
    }
}

/// The facts of each agent about each contact, preceded by the sign-in of their session.
///
/// Work that is not within one session is left out. Only an import writes such work, when an earlier import has the session.
fn facts_by_agent(history: &History) -> BTreeMap<Key, Vec<&Recorded<AgentFact>>> {
    let mut sessions: BTreeMap<&AgentId, &Recorded<AgentFact>> = BTreeMap::new();
    let mut offered_in: BTreeMap<&OfferId, &EventId> = BTreeMap::new();
    let (mut all, mut outside): (BTreeMap<Key, Vec<_>>, _) = (BTreeMap::new(), BTreeSet::new());
    for event in history.agents.iter().flat_map(|(_, it)| &it.outcome.facts) {
        let (agent_id, contact_id, offer_id) = match &event.fact {
            AgentFact::AgentSignedIn { agent_id, .. } => {
                sessions.insert(agent_id, event);
                continue;
            }
            AgentFact::AgentSignedOut { agent_id, .. } => {
                sessions.remove(agent_id);
                continue;
            }
            AgentFact::AgentReserved { agent_id, contact_id, offer_id, .. }
            | AgentFact::ReservationAccepted { agent_id, contact_id, offer_id, .. }
            | AgentFact::ReservationHeld { agent_id, contact_id, offer_id, .. }
            | AgentFact::ReservationRetrieved { agent_id, contact_id, offer_id, .. }
            | AgentFact::ReservationReleased { agent_id, contact_id, offer_id, .. }
            | AgentFact::WrapUpStarted { agent_id, contact_id, offer_id, .. }
            | AgentFact::WrapUpEnded { agent_id, contact_id, offer_id, .. } => {
                (agent_id, contact_id, offer_id)
            }
            // No other fact changes what an agent's time is booked on.
            _ => continue,
        };
        let key = (contact_id.clone(), agent_id.clone());
        let session = sessions.get(agent_id).copied();
        match session
            .filter(|it| **offered_in.entry(offer_id).or_insert(&it.meta.event_id) == it.meta.event_id)
        {
            // The timesheet skips the repetitions of the sign-in.
            Some(signed_in) => all.entry(key).or_default().extend([signed_in, event]),
            None => drop(outside.insert(key)),
        }
    }
    all.retain(|key, _| !outside.contains(key));
    all
}

/// The contact time of a timesheet that has only these facts.
fn timesheet(facts: &[&Recorded<AgentFact>]) -> Time {
    let (mut agents, mut time) = (Agents::default(), Time::default());
    facts.iter().for_each(|it| agents.fold(it));
    for (account, span) in agents.sheets().values().flat_map(|sheet| &sheet.contact_time) {
        let sum = match account.activity {
            reporting::Activity::Talk | reporting::Activity::Written => &mut time.talk,
            reporting::Activity::Hold => &mut time.hold,
            reporting::Activity::WrapUp => &mut time.wrap_up,
            reporting::Activity::Ring
            | reporting::Activity::StandBy
            | reporting::Activity::Paused
            | reporting::Activity::Idle => continue,
        };
        *sum = *sum + *span;
    }
    time
}

/// Billing's measurement of each agent's work. Where the billing log has all of a piece of work, its spans count.
fn measured(history: &History) -> BTreeMap<Key, Vec<Work>> {
    let mut logged: BTreeMap<&[EventId], (Timestamp, Timestamp, Vec<WorkSpan>)> = BTreeMap::new();
    for seen in history.billing_facts() {
        if let BillingFact::WorkMeasured { causes, spans, began_at, ended_at, .. } = seen.fact {
            let (from, to, all) = logged.entry(causes).or_insert((*began_at, *ended_at, Vec::new()));
            (*from, *to) = ((*from).min(*began_at), (*to).max(*ended_at));
            all.extend(spans.iter().copied());
        }
    }
    let (mut engagements, mut all) = (Engagements::default(), BTreeMap::<Key, Vec<Work>>::new());
    for mut work in history.agents.iter().flat_map(|(_, record)| engagements.fold(&record.outcome)) {
        let Some(key) = work.contact_id.clone().zip(work.agent_id.clone()) else { continue };
        let whole = logged
            .get(&work.causes[..])
            .filter(|(from, to, _)| (*from, *to) == (work.began_at, work.ended_at));
        if let Some((_, _, spans)) = whole {
            work.activities.clone_from(spans);
        }
        all.entry(key).or_default().push(work);
    }
    all
}

/// An agent on the line, by the contacts log.
struct Conversation<'a> {
    offer_id: &'a OfferId,
    from: Timestamp,
    to: Option<Timestamp>,
    consulted: bool,
}

/// Reads the conversations from the facts, without the model that reports use.
fn conversations(history: &History) -> BTreeMap<Key, Vec<Conversation<'_>>> {
    let mut contacts: BTreeMap<&ContactId, Vec<(&AgentId, Conversation<'_>)>> = BTreeMap::new();
    for seen in history.contact_facts() {
        let (at, of_contact) = (seen.meta.occurred_at, contacts.entry(seen.fact.contact_id()).or_default());
        let leaving = match seen.fact {
            ContactFact::ContactConnected { offer_id, agent_id, .. }
            | ContactFact::ConsultationBegan { offer_id, agent_id, .. } => {
                let consulted = matches!(seen.fact, ContactFact::ConsultationBegan { .. });
                of_contact.push((agent_id, Conversation { offer_id, from: at, to: None, consulted }));
                continue;
            }
            ContactFact::ContactDisconnected { agent_id, .. }
            | ContactFact::ConsultationEnded { agent_id: Some(agent_id), .. } => Some(agent_id),
            ContactFact::ContactEnded { .. } => None,
            _ => continue,
        };
        for (_, it) in of_contact.iter_mut().filter(|(agent_id, _)| leaving.is_none_or(|it| it == *agent_id))
        {
            it.to.get_or_insert(at);
        }
    }
    let mut all = BTreeMap::<Key, Vec<_>>::new();
    for (contact_id, of_contact) in contacts {
        for (agent_id, it) in of_contact {
            all.entry((contact_id.clone(), agent_id.clone())).or_default().push(it);
        }
    }
    all
}
