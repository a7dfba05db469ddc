//! The agents' time with imported calls, as facts of the agents log: sessions, and in them ringing, talk, hold and after-call work.
//!
//! An agent has one call at a time. Where a log gives it two at once, the overlap counts for the call that was answered first.

use std::collections::BTreeMap;

use jiff::tz::TimeZone;
use trunkline_model::facts::{Activity, AgentFact, ReleaseOutcome};
use trunkline_model::vocabulary::{AgentId, Channel, Epoch, SessionId, Timestamp};

use super::{Import, id};
use crate::cdr::{Attendance, Handling, Segment};

/// From a sign-in to its sign-out.
pub type Session = (Timestamp, Timestamp);

#[derive(Debug)]
pub struct AgentEvent {
    pub at: Timestamp,
    pub agent_id: AgentId,
    pub fact: AgentFact,
    /// The order within one instant: sign-ins, presence, the ends of calls, the beginnings of calls, sign-outs.
    rank: u8,
}

/// A segment as its agent had it.
struct Worked<'a> {
    /// The position of the call, and of the segment in it.
    place: (usize, usize),
    handling: &'a Handling,
    rang: Timestamp,
    answered: Timestamp,
    ended: Timestamp,
    /// The end of after-call work.
    done: Timestamp,
}

type Answered<'a> = ((usize, usize), &'a Segment, &'a Handling);

impl Import {
    /// What the agents did for the calls that `counts` accepts, in order of time. `known` are the sessions of earlier imports.
    pub fn agent_events(
        &self,
        counts: impl Fn(usize) -> bool,
        known: &BTreeMap<AgentId, Vec<Session>>,
    ) -> Vec<AgentEvent> {
        let mut answered = self.answered_by_agent(counts);
        let mut all = Vec::new();
        for (place, (agent_id, attendance)) in self.agents.iter().enumerate() {
            let worked = one_at_a_time(&answered.remove(agent_id).unwrap_or_default());
            let taken = known.get(agent_id).map_or(&[][..], Vec::as_slice);
            for (nth, session) in
                sessions(attendance.as_ref(), &worked, &self.zone, taken).into_iter().enumerate()
            {
                let session_id = id(&format!("ses_import-{}-{place}-{nth}", self.name));
                all.extend(session_facts(agent_id, attendance.as_ref(), session_id, session));
            }
            for (token, it) in (1..).zip(&worked) {
                all.extend(work_facts(self, agent_id, token, it));
            }
        }
        // At a transfer, the first agent is released before the second one accepts, whatever their ids.
        all.sort_by_key(|it| (it.at, it.rank));
        all
    }

    /// How many conversations overlap an earlier one of the same agent, and so lose time.
    pub fn overlap_count(&self) -> usize {
        let cut_short = |answered: Vec<Answered<'_>>| {
            let worked = one_at_a_time(&answered);
            answered
                .iter()
                .zip(worked)
                .filter(|((_, segment, _), it)| it.answered > segment.dequeued_at())
                .count()
        };
        self.answered_by_agent(|_| true).into_values().map(cut_short).sum()
    }

    /// Each agent's measured segments, in order of their answer.
    fn answered_by_agent(&self, counts: impl Fn(usize) -> bool) -> BTreeMap<&AgentId, Vec<Answered<'_>>> {
        let mut answered: BTreeMap<&AgentId, Vec<Answered<'_>>> = BTreeMap::new();
        for (&(call, nth), agent_id) in self.handlers.iter().filter(|((call, _), _)| counts(*call)) {
            let segment = &self.calls[call].segments[nth];
            let handling = segment.handling().filter(|it| !it.unmeasured);
            answered.entry(agent_id).or_default().extend(handling.map(|it| ((call, nth), segment, it)));
        }
        answered.values_mut().for_each(|it| it.sort_by_key(|(_, segment, _)| segment.dequeued_at()));
        answered
    }
}

fn one_at_a_time<'a>(segments: &[Answered<'a>]) -> Vec<Worked<'a>> {
    let mut free_from = Timestamp(i64::MIN);
    let mut worked = Vec::new();
    for (nth, &(place, segment, handling)) in segments.iter().enumerate() {
        let answered = segment.dequeued_at().max(free_from);
        let ended = segment.ended_at().max(answered);
        let next = segments.get(nth + 1).map_or(Timestamp(i64::MAX), |(_, next, _)| next.dequeued_at());
        let done = (ended + handling.wrap_up).min(next).max(ended);
        let rang = (segment.dequeued_at() - handling.ring).max(free_from).min(answered);
        worked.push(Worked { place, handling, rang, answered, ended, done });
        free_from = done;
    }
    worked
}

/// The agent's sessions: as recorded, or else on each day from the first call to the end of the last. Leaves out `taken`.
fn sessions(
    attendance: Option<&Attendance>,
    worked: &[Worked<'_>],
    zone: &TimeZone,
    taken: &[Session],
) -> Vec<Session> {
    let day = |at: Timestamp| {
        jiff::Timestamp::from_millisecond(at.0).map(|at| zone.to_datetime(at).date()).unwrap_or_default()
    };
    let mut spans: Vec<Session> =
        attendance.iter().flat_map(|it| &it.signed_in).map(|it| (it.from, it.until)).collect();
    for it in worked {
        match spans.last_mut().filter(|(from, _)| attendance.is_none() && day(*from) == day(it.rang)) {
            Some((_, to)) => *to = it.done,
            None => spans.push((it.rang, it.done)),
        }
    }
    spans.sort_unstable();
    let mut merged: Vec<Session> = Vec::new();
    for (from, to) in spans {
        match merged.last_mut().filter(|(_, end)| from <= *end) {
            Some((_, end)) => *end = to.max(*end),
            None => merged.push((from, to)),
        }
    }
    let mut left = Vec::new();
    for (mut from, to) in merged {
        for (begin, end) in taken {
            if *begin >= to || from >= *end {
                continue;
            }
            if from < *begin {
                left.push((from, *begin));
            }
            from = from.max(*end);
        }
        if from < to {
            left.push((from, to));
        }
    }
    left
}

fn session_facts(
    agent_id: &AgentId,
    attendance: Option<&Attendance>,
    session_id: SessionId,
    (from, to): Session,
) -> Vec<AgentEvent> {
    let agent_id = || agent_id.clone();
    let done = |at, rank, fact| AgentEvent { at, agent_id: agent_id(), rank, fact };
    let signed_in =
        AgentFact::AgentSignedIn { agent_id: agent_id(), session_id: session_id.clone(), site_id: None };
    let mut facts =
        vec![done(from, 0, signed_in), done(from, 1, AgentFact::AgentBecameReady { agent_id: agent_id() })];
    let pauses = attendance.into_iter().flat_map(|it| &it.paused).map(|it| (&it.from, &it.until));
    for (begin, end) in pauses.filter(|&(begin, end)| *begin < to && from < *end) {
        let paused =
            AgentFact::AgentBecameNotReady { agent_id: agent_id(), reason: "pause".to_owned(), until: None };
        facts.push(done((*begin).max(from), 1, paused));
        if *end < to {
            facts.push(done(*end, 1, AgentFact::AgentBecameReady { agent_id: agent_id() }));
        }
    }
    let reason = "imported".to_owned();
    facts.push(done(to, 4, AgentFact::AgentSignedOut { agent_id: agent_id(), session_id, reason }));
    facts
}

fn work_facts(import: &Import, agent_id: &AgentId, token: u64, it: &Worked<'_>) -> Vec<AgentEvent> {
    let (call, nth) = it.place;
    let (contact_id, offer_id) = (import.contact_id(call), import.offer_id(call, nth));
    let (company_id, queue_id) = (&import.company_id, import.queue_id(call, nth));
    let reserved = AgentFact::AgentReserved {
        agent_id: agent_id.clone(),
        offer_id: offer_id.clone(),
        contact_id: contact_id.clone(),
        company_id: company_id.clone(),
        queue_id: queue_id.clone(),
        token,
        node_id: import.node_id(),
        routing_epoch: Epoch(0),
        expires_at: it.answered,
        channel: Channel::Voice,
    };
    let accepted = AgentFact::ReservationAccepted {
        agent_id: agent_id.clone(),
        offer_id: offer_id.clone(),
        contact_id: contact_id.clone(),
        token,
    };
    let mut facts = vec![(it.rang, reserved), (it.answered, accepted)];
    let held = |consulting| AgentFact::ReservationHeld {
        agent_id: agent_id.clone(),
        offer_id: offer_id.clone(),
        contact_id: contact_id.clone(),
        token,
        consulting,
    };
    for span in import.calls[call].work(nth) {
        let (from, to) = (span.from.max(it.answered), span.to.max(it.answered));
        if matches!(span.activity, Activity::Consultation | Activity::Hold) {
            facts.push((from, held(span.activity == Activity::Consultation)));
        }
        if span.activity == Activity::Consultation && to < it.ended {
            let (agent_id, offer_id, contact_id) = (agent_id.clone(), offer_id.clone(), contact_id.clone());
            facts.push((to, AgentFact::ReservationRetrieved { agent_id, offer_id, contact_id, token }));
        }
    }
    let released = AgentFact::ReservationReleased {
        agent_id: agent_id.clone(),
        offer_id: offer_id.clone(),
        contact_id: contact_id.clone(),
        token,
        outcome: ReleaseOutcome::Completed,
    };
    facts.push((it.ended, released));
    if it.done > it.ended || !it.handling.result.is_empty() {
        let began = AgentFact::WrapUpStarted {
            agent_id: agent_id.clone(),
            offer_id: offer_id.clone(),
            contact_id: contact_id.clone(),
            company_id: company_id.clone(),
            queue_id,
            ends_at: None,
            channel: Channel::Voice,
        };
        let ended = AgentFact::WrapUpEnded {
            agent_id: agent_id.clone(),
            offer_id,
            contact_id,
            finished_by_agent: true,
            wrap_up_code: it.handling.result.clone(),
        };
        facts.extend([(it.ended, began), (it.done, ended)]);
    }
    let rank = |at| if at > it.answered { 2 } else { 3 };
    let done = |(at, fact)| AgentEvent { at, agent_id: agent_id.clone(), rank: rank(at), fact };
    facts.into_iter().map(done).collect()
}
