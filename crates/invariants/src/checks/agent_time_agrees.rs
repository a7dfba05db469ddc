//! An agent's time for a contact is the same in the slices, in reports and in the ledger, queue by queue.
//!
//! Otherwise a client is shown other hours than it is charged for.
//!
//! The check also reads the conversations from the contacts log by itself, and compares their lengths with the slices. It covers
//! contacts that have ended and whose work is finished.

use std::collections::{BTreeMap, BTreeSet};

use trunkline_model::facts::{AgentFact, ContactFact, ReleaseOutcome, WorkSpan};
use trunkline_model::vocabulary::{AgentId, ContactId, Millis, OfferId, QueueId, Timestamp};
use trunkline_reporting_rules::{CountedVisit, stays};
use trunkline_work::{Work, WorkActivity};

use super::{Invariant, Violation};
use crate::history::History;
use crate::verifier::Check;
use crate::verifier::contacts::ContactPart;
use crate::verifier::items::ItemPart;

pub const INVARIANT: Invariant = Invariant {
    name: "agent_time_agrees",
    promise: "agent time in reports = work slices = time measured for billing",
    start: |_| Box::new(AgentTime),
};

/// The handle time of each agent in each queue.
type HandleTimes<'a> = BTreeMap<(&'a AgentId, &'a QueueId), Millis>;

struct AgentTime;

impl Check for AgentTime {
    fn items(&mut self, part: &ItemPart, found: &mut Vec<Violation>) {
        found.extend(in_ledger(part));
    }

    fn contacts(&mut self, part: &ContactPart<'_>, found: &mut Vec<Violation>) {
        found.extend(of_contacts(part));
    }
}

/// Compares reports, slices and conversations for every finished contact.
fn of_contacts(part: &ContactPart<'_>) -> Vec<Violation> {
    let ContactPart { history, reporting, .. } = part;
    let mut work: BTreeMap<&ContactId, Vec<&Work>> = BTreeMap::new();
    for it in &part.work {
        it.subject.contact_id.iter().for_each(|contact_id| work.entry(contact_id).or_default().push(it));
    }
    let (lengths, all_finished) = (conversation_lengths(history), reporting.agents.finished());
    let mut found = Vec::new();
    for record in reporting.contacts.records().filter(|it| all_finished(&it.contact_id)) {
        let Some(end) = record.end else { continue };
        let work = work.get(&record.contact_id).map_or(&[][..], Vec::as_slice);
        let mut wrong = in_reports(&stays(record, &reporting.agents, end.at), work);
        wrong.extend(work.iter().filter_map(|it| in_conversation(it, *lengths.get(&it.subject.offer_id)?)));
        found.extend(wrong.into_iter().map(|it| Violation::of(INVARIANT.name, &record.contact_id, it)));
    }
    found.extend(without_conversation(history, &lengths));
    found
}

fn in_reports(visits: &[CountedVisit], work: &[&Work]) -> Vec<String> {
    let (mut reported, mut sliced) = (HandleTimes::new(), HandleTimes::new());
    for visit in visits {
        for (agent_id, totals) in &visit.work {
            let sum = reported.entry((agent_id, &visit.measured.queue_id)).or_default();
            *sum = *sum + totals.total_ms();
        }
    }
    for it in work {
        let sum = sliced.entry((&it.subject.agent_id, &it.subject.queue_id)).or_default();
        *sum = *sum + it.contact_time().sum(WorkActivity::handles);
    }
    let differences =
        reported.keys().chain(sliced.keys()).collect::<BTreeSet<_>>().into_iter().filter_map(|key| {
            let [reported, sliced] = [&reported, &sliced].map(|it| it.get(key).copied().unwrap_or_default());
            let (agent_id, queue_id) = key;
            (reported != sliced)
                .then(|| format!("{agent_id} in {queue_id}: {reported} in reports, {sliced} in slices"))
        });
    differences.collect()
}

/// A conversation consists of time on the line and of outages, and no time on the line is outside it.
fn in_conversation(work: &Work, length: Millis) -> Option<String> {
    let bounds = work.conversation.as_ref().and_then(|it| Some((it.began.at, it.ended.as_ref()?.at)));
    let outages = work.slices.iter().filter(|it| it.activity == WorkActivity::Outage);
    let within = outages.filter_map(|it| bounds.and_then(|(from, to)| it.within(from, to)));
    let sliced = work.contact_time().sum(WorkActivity::on_line) + within.map(|it| it.contact_ms()).sum();
    let agent_id = &work.subject.agent_id;
    (sliced != length).then(|| format!("{agent_id}: the conversation took {length}, its slices {sliced}"))
}

/// Completed reservations of which an ended contact knows nothing.
fn without_conversation(history: &History, lengths: &BTreeMap<&OfferId, Millis>) -> Vec<Violation> {
    let ended = history.contact_facts().filter(|it| matches!(it.fact, ContactFact::ContactEnded { .. }));
    let ended: BTreeSet<&ContactId> = ended.map(|it| it.fact.contact_id()).collect();
    let (mut accepted, mut found) = (BTreeMap::new(), Vec::new());
    for seen in history.agent_facts() {
        match seen.fact {
            AgentFact::ReservationAccepted { offer_id, .. } => {
                accepted.insert(offer_id, seen.meta.occurred_at);
            }
            AgentFact::ReservationReleased {
                agent_id,
                offer_id,
                contact_id,
                outcome: ReleaseOutcome::Completed,
                ..
            } if accepted.remove(offer_id).is_some_and(|at| at < seen.meta.occurred_at)
                && ended.contains(contact_id)
                && !lengths.contains_key(offer_id) =>
            {
                let message = format!(
                    "{agent_id} completed {offer_id}, for which the contacts log has no conversation"
                );
                found.push(Violation::of(INVARIANT.name, contact_id, message));
            }
            _ => {}
        }
    }
    found
}

/// Entries under a tariff whose activities or shares are not those of the slices. `billed_as_measured` checks items with one price.
fn in_ledger(part: &ItemPart) -> Vec<Violation> {
    let wrong = part.measured.iter().filter_map(|(item_id, ended_at, spans)| {
        // A part with another end was cut under terms that have changed since.
        let written = part.ledger.measured(item_id).filter(|it| it.sliced && it.ended_at == *ended_at)?;
        let nth = (0..=spans.len()).find(|nth| spans.get(*nth) != written.spans.get(*nth))?;
        let [written, sliced] = [&written.spans, spans].map(|it| span(it.get(nth)));
        Some(Violation::of(
            INVARIANT.name,
            item_id,
            format!("the ledger has {written} and the slices {sliced}"),
        ))
    });
    wrong.collect()
}

fn span(span: Option<&WorkSpan>) -> String {
    span.map_or("nothing".to_owned(), |WorkSpan { activity, from, to, at_once, place }| {
        format!("{} from {from} to {to} in place {place} of {at_once}", activity.as_str())
    })
}

/// The length of each conversation that has ended, read from the facts without the fold.
fn conversation_lengths(history: &History) -> BTreeMap<&OfferId, Millis> {
    let mut open: BTreeMap<&ContactId, Vec<(&AgentId, &OfferId, Timestamp)>> = BTreeMap::new();
    let mut lengths = BTreeMap::new();
    for seen in history.contact_facts() {
        let (at, on_line) = (seen.meta.occurred_at, open.entry(seen.fact.contact_id()).or_default());
        let leaving = match seen.fact {
            ContactFact::ContactConnected { offer_id, agent_id, .. }
            | ContactFact::ConsultationBegan { offer_id, agent_id, .. } => {
                on_line.push((agent_id, offer_id, at));
                continue;
            }
            ContactFact::ContactDisconnected { agent_id, .. }
            | ContactFact::ConsultationEnded { agent_id: Some(agent_id), .. } => Some(agent_id),
            ContactFact::ContactEnded { .. } => None,
            _ => continue,
        };
        for (_, offer_id, from) in
            on_line.extract_if(.., |(agent_id, ..)| leaving.is_none_or(|it| it == *agent_id))
        {
            lengths.entry(offer_id).or_insert(at.since(from).max(Millis::ZERO));
        }
    }
    lengths
}
