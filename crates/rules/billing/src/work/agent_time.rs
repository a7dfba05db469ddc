//! Sums the slices of agents' time into pieces of work: a conversation, the work for a contact, a stand-by or a session.

use crate::work::{Contradiction, Work, item_id};
use trunkline_model::facts::UsageUnit;
use trunkline_model::vocabulary::{AgentId, Channel, ItemId, Millis, Timestamp};
use trunkline_work::{Finished, Mark, Session, Subject, WorkActivity, WorkSlice};

/// The piece of work in what the fold has finished. `None` for time that no contract can charge, such as an offer that only rang.
pub(super) fn work_of(finished: &Finished) -> Option<Work> {
    match finished {
        Finished::Between(_) => None,
        Finished::Conversation(work) => talk(work),
        Finished::Work(work) if work.subject.contact_id.is_none() => stand_by(work),
        Finished::Work(work) => contact_work(work),
        Finished::Session(session) => session_work(session, session.ended.as_ref()?.at),
        Finished::EndWithoutBegin(subject, end) => Some(Work {
            unit: Some(UsageUnit::TalkTime),
            measured: Err(Contradiction::DisconnectedWithoutConnect),
            ..of_offer('t', subject, &[end])?
        }),
    }
}

/// The time in which the agent was on the line with the customer. `None` for a colleague that was only consulted.
fn talk(work: &trunkline_work::Work) -> Option<Work> {
    let conversation = work.conversation.as_ref()?;
    let (joined, ended) = (conversation.joined.as_ref()?, conversation.ended.as_ref()?);
    let slices: Vec<WorkSlice> = work.worked().filter_map(|it| it.within(joined.at, ended.at)).collect();
    let talk = Work {
        unit: Some(UsageUnit::TalkTime),
        // The times of its facts, so that the ids of its parts do not depend on the agents log.
        began_at: joined.at - conversation.clock_offset,
        ended_at: ended.at - conversation.clock_offset,
        connected_at: Some(joined.at),
        presumed: presumed(work),
        traceparent: work.traceparent.clone(),
        ..of_offer('t', &work.subject, &[joined, ended])?
    };
    Some(with_time(talk, &slices, WorkActivity::on_line))
}

/// An agent's work for a contact, from the first ring to the end of wrap-up. `None` if the agent did not answer.
fn contact_work(work: &trunkline_work::Work) -> Option<Work> {
    let (accepted, ended) = (work.accepted.as_ref()?, work.ended.as_ref()?);
    let slices: Vec<WorkSlice> = work.worked().copied().collect();
    // Without a ring or an outage, an item could not show that it served no customer. A stand-by that is connected too late has none.
    let unserved = |it: &WorkSlice| {
        matches!(it.activity, WorkActivity::Ring | WorkActivity::Dial | WorkActivity::Outage)
    };
    if work.conversation.is_none() && !slices.iter().any(unserved) {
        return None;
    }
    // An imported call without a talk time is only in the contacts log, and is free.
    if presumed(work) && slices.is_empty() {
        return None;
    }
    let contact_work = Work {
        unit: Some(UsageUnit::WorkTime),
        wrap_up_code: work.wrap_up_code.clone(),
        connected_at: work.conversation.as_ref().map(|it| it.began.at),
        presumed: presumed(work),
        traceparent: work.traceparent.clone(),
        ..of_offer('w', &work.subject, &[accepted, ended])?
    };
    Some(with_time(contact_work, &slices, WorkActivity::handles))
}

fn stand_by(work: &trunkline_work::Work) -> Option<Work> {
    let stand_by = Work {
        began_at: work.slices.first()?.from,
        traceparent: work.traceparent.clone(),
        ..of_offer('b', &work.subject, &[work.ended.as_ref()?])?
    };
    Some(with_time(stand_by, &work.slices, |it| it == WorkActivity::StandBy))
}

/// A session up to its end, or up to `now` while it goes on.
pub(super) fn session_work(session: &Session, now: Timestamp) -> Option<Work> {
    let contradiction = match (&session.began, &session.ended) {
        (None, _) => Some(Contradiction::SignedOutWithoutSignIn),
        (_, Some(_)) if !session.signed_out => Some(Contradiction::NeverSignedOut),
        _ => None,
    };
    let began = session.began.iter().filter(|_| contradiction.is_none());
    let marks: Vec<&Mark> = began.chain(&session.ended).collect();
    let work = Work {
        unit: Some(UsageUnit::SignedInTime),
        session_id: Some(session.session_id.clone()),
        ended_at: session.ended.as_ref().map_or(now, |it| it.at),
        traceparent: session.traceparent.clone(),
        ..of_agent(item_id('s', session.session_id.as_str())?, &session.agent_id, &marks)?
    };
    Some(match contradiction {
        Some(contradiction) => Work { measured: Err(contradiction), ..work },
        None => with_time(work, &session.slices, |it| it != WorkActivity::Outage),
    })
}

/// Where a log lacks the work, the fold takes the answer and the start of the conversation from one fact of the other log.
fn presumed(work: &trunkline_work::Work) -> bool {
    let both = work.accepted.as_ref().zip(work.conversation.as_ref());
    both.is_some_and(|(accepted, conversation)| accepted.event_id == conversation.began.event_id)
}

/// Gives work its slices. Those that are `counted` make the time that a contract with one price charges.
fn with_time(work: Work, slices: &[WorkSlice], counted: impl Fn(WorkActivity) -> bool) -> Work {
    if work.ended_at < work.began_at {
        return Work { measured: Err(Contradiction::EndsBeforeItBegins), ..work };
    }
    let mut spans: Vec<(Timestamp, Timestamp)> = Vec::new();
    for slice in slices.iter().filter(|it| counted(it.activity)) {
        match spans.last_mut() {
            Some((_, to)) if *to == slice.from => *to = slice.to,
            _ => spans.push((slice.from, slice.to)),
        }
    }
    let measured = Ok(spans.iter().map(|(from, to)| to.since(*from)).sum());
    Work { measured, spans, activities: slices.iter().map(WorkSlice::span).collect(), ..work }
}

fn of_offer(kind: char, subject: &Subject, marks: &[&Mark]) -> Option<Work> {
    Some(Work {
        company_id: Some(subject.company_id.clone()),
        contact_id: subject.contact_id.clone(),
        queue_id: Some(subject.queue_id.clone()),
        channel: subject.channel,
        ..of_agent(item_id(kind, subject.offer_id.as_str())?, &subject.agent_id, marks)?
    })
}

/// An agent's work without time, from the first of the `marks` to the last.
fn of_agent(item_id: ItemId, agent_id: &AgentId, marks: &[&Mark]) -> Option<Work> {
    Some(Work {
        item_id,
        unit: None,
        company_id: None,
        agent_id: Some(agent_id.clone()),
        contact_id: None,
        session_id: None,
        measured: Ok(Millis::ZERO),
        spans: Vec::new(),
        activities: Vec::new(),
        queue_id: None,
        wrap_up_code: String::new(),
        channel: Channel::Voice,
        piece: None,
        began_at: marks.first()?.at,
        ended_at: marks.last()?.at,
        connected_at: None,
        presumed: false,
        causes: marks.iter().map(|it| it.event_id.clone()).collect(),
        traceparent: String::new(),
        language: String::new(),
    })
}
