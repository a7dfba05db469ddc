//! Joins the rows of one call: ring attempts, overflows, transfers, and the channels of one conversation.

use std::collections::{BTreeMap, HashMap};

use trunkline_model::vocabulary::{Millis, Timestamp};

use super::call::{Call, Outcome, Segment};

/// CDRs have whole seconds, so instants that are this close may be the same.
const ROUNDING: Millis = Millis::from_secs(1);
/// Rows with one id that are further apart than this are two calls: some exports number the calls of each day from the start.
const ID_GAP_MAX: Millis = Millis::from_secs(900);

/// What one row, or one visit of an event log, says about a call.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub(super) struct Leg {
    pub call_id: String,
    /// Legs that share a link are one call.
    pub links: Vec<Link>,
    /// Names the record where a product may deliver it again with changes.
    pub record_id: String,
    /// Of two records with one id, the later revision counts.
    pub revision: Option<Timestamp>,
    /// The leg's own channel, if another leg may name it as its peer.
    pub channel: String,
    /// The channel that the leg was bridged to, if that channel has records of its own.
    pub peer: String,
    /// The channel that answered. An attended transfer bridges it to the caller without a new ring.
    pub answered_channel: String,
    pub customer: String,
    pub outbound: bool,
    pub kind: LegKind,
    pub segment: Segment,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(super) enum LegKind {
    Visit,
    /// A switch's record of a channel, which may be no more than the hang-up after a conversation.
    Channel,
    /// Time in an IVR, in which the caller waited for no agent.
    Ivr,
}

/// A name that the legs of one call share.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub(super) struct Link {
    name: String,
    gap_max: Millis,
}

impl Link {
    /// `None` for a placeholder, and for an id that a spreadsheet has cut to `1.77E+09`.
    pub(super) fn id(id: &str) -> Option<Self> {
        let useless =
            ["", "0", "n/a", "none", "unknown"].contains(&id.to_lowercase().as_str()) || id.contains("E+");
        (!useless).then(|| Self { name: id.to_owned(), gap_max: ID_GAP_MAX })
    }

    /// A switch reuses the names of channels, so they link only adjacent legs.
    pub(super) fn channel(name: &str) -> Option<Self> {
        (!name.is_empty()).then(|| Self { name: name.to_owned(), gap_max: ROUNDING })
    }
}

impl Leg {
    pub(super) fn new(call_id: &str, customer: &str, segment: Segment) -> Self {
        let link = Link::id(call_id);
        Self {
            call_id: link.as_ref().map(|it| it.name.clone()).unwrap_or_default(),
            links: link.into_iter().collect(),
            record_id: String::new(),
            revision: None,
            channel: String::new(),
            peer: String::new(),
            answered_channel: String::new(),
            customer: customer.to_owned(),
            outbound: false,
            kind: LegKind::Visit,
            segment,
        }
    }

    fn answered(&self) -> bool {
        self.segment.handling().is_some()
    }

    /// Keeps only the leg's start and queue, because another leg records its conversation.
    fn discard_conversation(&mut self) {
        (self.segment.wait, self.segment.outcome) = (Millis::ZERO, Outcome::Abandoned);
    }
}

/// The calls of all legs, in order of their start.
pub(super) fn into_calls(mut legs: Vec<Leg>) -> Vec<Call> {
    // The order must not depend on that of files and rows. The caller's channel comes before the agent's.
    legs.sort_by_cached_key(|it| {
        (it.segment.queued_at, it.peer.is_empty(), it.segment.ended_at(), it.call_id.clone(), it.answered())
    });
    // A union-find forest in which each call's root is its first leg.
    let mut parents: Vec<usize> = (0..legs.len()).collect();
    let mut latest: HashMap<&str, (usize, Timestamp)> = HashMap::new();
    let mut last_answers: HashMap<&str, (usize, Timestamp)> = HashMap::new();
    for (nth, leg) in legs.iter().enumerate() {
        // A switch may reuse a channel's name, so the leg must begin and be answered just as the other one ends.
        if !leg.answered_channel.is_empty()
            && let Some((other, ended_at)) =
                last_answers.insert(leg.answered_channel.as_str(), (nth, leg.segment.ended_at()))
            && ended_at <= leg.segment.queued_at + ROUNDING
            && leg.segment.dequeued_at() <= ended_at + ROUNDING
        {
            join(&mut parents, nth, other);
        }
        for link in &leg.links {
            let (other, until) = latest.entry(&link.name).or_insert((nth, leg.segment.queued_at));
            if leg.segment.queued_at <= *until + link.gap_max {
                join(&mut parents, nth, *other);
            }
            (*other, *until) = (nth, leg.segment.ended_at().max(*until));
        }
    }
    let mut calls: BTreeMap<usize, Vec<Leg>> = BTreeMap::new();
    for (nth, leg) in legs.into_iter().enumerate() {
        calls.entry(root(&mut parents, nth)).or_default().push(leg);
    }
    calls.into_values().map(call).collect()
}

fn join(parents: &mut [usize], one: usize, other: usize) {
    let roots = (root(parents, one), root(parents, other));
    parents[roots.0.max(roots.1)] = roots.0.min(roots.1);
}

fn root(parents: &mut [usize], mut leg: usize) -> usize {
    while parents[leg] != leg {
        parents[leg] = parents[parents[leg]];
        leg = parents[leg];
    }
    leg
}

/// The call of some legs, which are in order of their start and at least one.
fn call(mut legs: Vec<Leg>) -> Call {
    let Leg { call_id: id, customer, outbound, segment: Segment { queued_at: started_at, .. }, .. } =
        legs[0].clone();
    let last_end = legs.iter().map(|it| it.segment.ended_at()).max().unwrap_or(started_at);
    discard_outer_channels(&mut legs);
    let from_switch = legs.iter().any(|it| it.kind == LegKind::Channel);
    let queued = legs.into_iter().filter(|it| it.kind != LegKind::Ivr).map(|it| it.segment);
    let (answered, mut attempts): (Vec<Segment>, Vec<Segment>) =
        queued.partition(|it| it.handling().is_some());
    let (mut segments, mut talk_end) = (Vec::new(), None::<Timestamp>);
    for conversation in conversations(answered) {
        let before = attempts.partition_point(|it| it.queued_at <= conversation.dequeued_at());
        let before: Vec<Segment> = attempts.drain(..before).collect();
        let ended_at = conversation.ended_at();
        if talk_end.is_some_and(|end| conversation.dequeued_at() < end) {
            // A consulted colleague answers while the first agent is still on the call.
            segments.push(conversation);
        } else {
            segments.extend(visits(before, Some(conversation), talk_end));
        }
        talk_end = talk_end.max(Some(ended_at));
    }
    let mut last = visits(attempts, None, talk_end);
    if from_switch && talk_end.is_some() {
        // After a conversation, only a wait in a queue is a transfer that the caller abandoned.
        last.retain(|it| !it.queue.is_empty() && it.wait > ROUNDING);
    }
    segments.extend(last);
    for nth in 1..segments.len() {
        if segments[nth].queue.is_empty() {
            segments[nth].queue = segments[nth - 1].queue.clone();
        }
    }
    let ended_at = segments.iter().map(Segment::ended_at).max().unwrap_or(last_end);
    Call { id, customer, outbound, started_at, ended_at, segments }
}

/// A conversation through a queue has two records: the caller's channel, which counts from the queue's answer, and the
/// agent's, which counts from the agent's answer. The agent's record is kept if it lasts to the end.
fn discard_outer_channels(legs: &mut [Leg]) {
    let mut discarded = vec![false; legs.len()];
    for outer in 0..legs.len() {
        if legs[outer].peer.is_empty() || !legs[outer].answered() {
            continue;
        }
        let is_inner =
            |nth: &usize| *nth != outer && !discarded[*nth] && legs[*nth].channel == legs[outer].peer;
        let inner: Vec<usize> = (0..legs.len()).filter(is_inner).collect();
        let end = legs[outer].segment.ended_at() - ROUNDING - ROUNDING;
        let inner_is_whole = inner.iter().any(|nth| legs[*nth].segment.ended_at() >= end);
        for nth in if inner_is_whole { vec![outer] } else { inner } {
            legs[nth].discard_conversation();
            discarded[nth] = true;
        }
    }
}

/// The answered segments in order of their answer. Overlapping records of one agent become one.
fn conversations(mut answered: Vec<Segment>) -> Vec<Segment> {
    answered.sort_by_key(Segment::dequeued_at);
    let mut merged: Vec<Segment> = Vec::new();
    for next in answered {
        let continues = |earlier: &&mut Segment| {
            let (Some(one), Some(other)) = (earlier.handling(), next.handling()) else { return false };
            // A switch starts a new record when the same agent moves to another bridge.
            let slack = if one.endpoint { ROUNDING + Millis(1) } else { Millis::ZERO };
            one.agent == other.agent && next.dequeued_at() < earlier.ended_at() + slack
        };
        let Some(earlier) = merged.iter_mut().rfind(continues) else {
            merged.push(next);
            continue;
        };
        let length = earlier.ended_at().max(next.ended_at()).since(earlier.dequeued_at());
        if let (Outcome::Answered(one), Outcome::Answered(other)) = (&mut earlier.outcome, next.outcome) {
            (one.hold, one.wrap_up) = (one.hold.max(other.hold), one.wrap_up.max(other.wrap_up));
            one.talk = length - one.hold;
            if !other.result.is_empty() {
                one.result = other.result;
            }
        }
        if earlier.queue.is_empty() {
            earlier.queue = next.queue;
        }
    }
    merged
}

/// The visits between the end of one conversation and the next conversation. Attempts in one queue are one wait; a change of
/// the queue is an overflow.
fn visits(
    attempts: Vec<Segment>,
    conversation: Option<Segment>,
    talk_end: Option<Timestamp>,
) -> Vec<Segment> {
    // An attempt that ended during the conversation was a consultation that failed.
    let counts =
        |it: &Segment| talk_end.is_none_or(|end| it.queued_at >= end || it.ended_at() > end + ROUNDING);
    let mut visits: Vec<Segment> = Vec::new();
    for mut next in attempts.into_iter().filter(counts).chain(conversation) {
        next.begin_at(next.queued_at.max(talk_end.unwrap_or(next.queued_at)));
        match visits.last_mut() {
            Some(last) if last.queue == next.queue || last.queue.is_empty() || next.queue.is_empty() => {
                if next.handling().is_none() {
                    next.wait = next.wait.max(last.dequeued_at().since(next.queued_at));
                }
                next.begin_at(last.queued_at.min(next.queued_at));
                if next.queue.is_empty() {
                    next.queue = std::mem::take(&mut last.queue);
                }
                *last = next;
            }
            Some(last) => {
                next.begin_at(next.queued_at.max(last.queued_at));
                last.wait = last.wait.min(next.queued_at.since(last.queued_at));
                last.outcome = Outcome::FlowedOut;
                visits.push(next);
            }
            None => visits.push(next),
        }
    }
    visits
}
