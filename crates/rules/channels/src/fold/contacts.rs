//! Folds the digital contacts of the contacts log, and their reservations of the agents log.

use trunkline_model::facts::{AgentFact, CompletionResult, ContactFact, MessageAuthor, Recorded};
use trunkline_model::vocabulary::{Cell, Channel, ContactEndCause, ThreadId, Timestamp};

use super::{advance, compare_logs, deliveries, surveys};
use crate::case_lists::relist;
use crate::index::Index;
use crate::records::{ContactRecord, LiveContact, OpenOffer, Phase, Reservation, ThreadWork, Visit};
use crate::rows::{RowsMut, key, read, write};

pub fn fold_agents(rows: &mut dyn RowsMut, fact: &AgentFact) {
    match fact {
        AgentFact::AgentReserved { agent_id, offer_id, contact_id, token, node_id, .. }
            if node_id.channels_cell().is_some() =>
        {
            let (offer_id, agent_id, contact_id) = (offer_id.clone(), agent_id.clone(), contact_id.clone());
            let key = key::reservation(&offer_id);
            write(rows, &key, &Reservation { offer_id, agent_id, contact_id, token: *token });
        }
        AgentFact::ReservationReleased { offer_id, .. }
            if rows.get(&key::reservation(offer_id)).is_some() =>
        {
            rows.remove(&key::reservation(offer_id));
        }
        // No other fact changes which agent is reserved for a digital contact.
        _ => {}
    }
}

/// Folds the facts of one record of the contacts log, of any lane. A contact's arrival and its description are in one record.
pub fn fold_contacts(rows: &mut dyn RowsMut, facts: &[Recorded<ContactFact>]) {
    for (place, event @ Recorded { meta, fact }) in facts.iter().enumerate() {
        if let ContactFact::ContactReplyUpdated { thread_id, .. } = fact {
            if advance(rows, meta) {
                deliveries::contact_fact(rows, thread_id, event);
            }
            continue;
        }
        if fact.may_follow_end() {
            if advance(rows, meta) {
                surveys::fold_survey(rows, event);
            }
            continue;
        }
        let known = Index(&*rows).live(fact.contact_id());
        let Some(mut contact) = known.or_else(|| arrived(&facts[place..])) else { continue };
        if !advance(rows, meta) {
            continue;
        }
        secondary_keys(&contact).iter().for_each(|key| rows.remove(key));
        contact.last_at = contact.last_at.max(meta.occurred_at);
        contact.received_at = contact.received_at.min(meta.occurred_at);
        evolve(&mut contact, meta.occurred_at, fact);
        if let Some(thread_id) = contact.thread_id() {
            deliveries::contact_fact(rows, thread_id, event);
            fold_work(rows, thread_id, event);
        }
        if matches!(fact, ContactFact::ContactEnded { .. }) {
            rows.remove(&key::live(&contact.contact_id));
        } else {
            secondary_keys(&contact).iter().for_each(|key| write(rows, key, &contact.contact_id));
            write(rows, &key::live(&contact.contact_id), &contact);
        }
        fold_lists(rows, &contact, event);
    }
}

/// Folds what a contact's fact means for its thread's lists and for the return of its case.
fn fold_lists(
    rows: &mut dyn RowsMut,
    contact: &LiveContact,
    Recorded { meta, fact }: &Recorded<ContactFact>,
) {
    let Some(thread_id) = contact.thread_id() else { return };
    match fact {
        ContactFact::ContactEnded {
            cause: ContactEndCause::FlowedOut | ContactEndCause::Abandoned, ..
        } if contact.is_return() => {
            let work = ThreadWork { unserved_at: Some(meta.occurred_at), ..Index(&*rows).work(thread_id) };
            write(rows, &key::work(thread_id), &work);
            relist(rows, thread_id);
        }
        ContactFact::ContactThreadAssigned { .. }
        | ContactFact::ContactQueueRequested { .. }
        | ContactFact::ContactConnected { .. }
        | ContactFact::ContactEnded { .. } => relist(rows, thread_id),
        // What any other fact changes shows only when the contact has ended.
        _ => {}
    }
}

/// The digital contact whose arrival is the first of these facts.
fn arrived(facts: &[Recorded<ContactFact>]) -> Option<LiveContact> {
    let [arrival, description, ..] = facts else { return None };
    let (
        ContactFact::ContactArrived { contact_id, company_id: Some(company_id), node_id, .. },
        ContactFact::ContactDescribed { about, .. },
    ) = (&arrival.fact, &description.fact)
    else {
        return None;
    };
    (about.channel != Channel::Voice && !contact_id.imported()).then(|| LiveContact {
        contact_id: contact_id.clone(),
        company_id: company_id.clone(),
        about: about.clone(),
        held: node_id.channels_cell().is_some(),
        thread: None,
        arrived_at: arrival.meta.recorded_at,
        received_at: arrival.meta.occurred_at,
        last_at: arrival.meta.recorded_at,
        visit: None,
        phase: Phase::Unqueued,
        offers: Vec::new(),
        agent_replied: false,
        reply_owed: false,
        case_work: None,
    })
}

fn evolve(contact: &mut LiveContact, at: Timestamp, fact: &ContactFact) {
    match fact {
        ContactFact::ContactDescribed { about, .. } => contact.about = about.clone(),
        ContactFact::ContactThreadAssigned { thread_id, inbox_id, .. } => {
            contact.thread = Some((thread_id.clone(), inbox_id.clone()));
        }
        ContactFact::CaseWorkBegun { reason, .. } => contact.case_work = Some(*reason),
        ContactFact::ContactQueueRequested {
            queue_id,
            visit,
            enqueued_at,
            node_id,
            owner,
            keeps_place,
            ..
        } => {
            contact.held = node_id.channels_cell().is_some();
            contact.phase = Phase::Waiting { since: at };
            contact.offers.clear();
            contact.visit = Some(Visit {
                queue_id: queue_id.clone(),
                number: *visit,
                enqueued_at: *enqueued_at,
                owner: owner.clone(),
                keeps_place: *keeps_place,
            });
        }
        ContactFact::OfferAlerting { offer_id, agent_id, .. } => {
            contact.offers.push(OpenOffer {
                offer_id: offer_id.clone(),
                agent_id: agent_id.clone(),
                since: at,
            });
        }
        ContactFact::OfferDeclined { offer_id, .. }
        | ContactFact::OfferUnanswered { offer_id, .. }
        | ContactFact::OfferFailed { offer_id, .. }
        | ContactFact::OfferWithdrawn { offer_id, .. } => {
            contact.offers.retain(|it| it.offer_id != *offer_id)
        }
        ContactFact::ContactConnected { offer_id, agent_id, .. } => {
            let (offer_id, agent_id) = (offer_id.clone(), agent_id.clone());
            contact.phase = Phase::Active { offer_id, agent_id, since: at, replied: false };
            contact.offers.clear();
        }
        ContactFact::ContactMessageAdded { author: MessageAuthor::Customer, .. } => contact.reply_owed = true,
        ContactFact::ContactMessageAdded { author: MessageAuthor::Agent, .. } => {
            (contact.agent_replied, contact.reply_owed) = (true, false);
            if let Phase::Active { replied, .. } = &mut contact.phase {
                *replied = true;
            }
        }
        ContactFact::ContactDisconnected { .. }
        | ContactFact::ContactFlowedOut { .. }
        | ContactFact::ContactAbandoned { .. } => contact.phase = Phase::Unqueued,
        // The other facts are of calls, or change nothing that a later decision needs.
        _ => {}
    }
}

pub(super) fn fold_work(
    rows: &mut dyn RowsMut,
    thread_id: &ThreadId,
    Recorded { meta, fact }: &Recorded<ContactFact>,
) {
    let (index, contact_id) = (Index(&*rows), fact.contact_id());
    let work = match fact {
        ContactFact::ContactThreadAssigned { message_number, .. } => {
            // The contact of a thread that returns begins at an earlier message.
            let before = index.work(thread_id);
            let counted_number = before.counted_number.max(*message_number);
            let mut work = ThreadWork { counted_number, ..before };
            let first = || ContactRecord { thread_id: thread_id.clone(), agent_ids: Vec::new() };
            let record = index.contact(contact_id).unwrap_or_else(first);
            // Only the contacts of one cell come in their order.
            let newest: Option<(Timestamp, Cell)> = read(&*rows, &key::assigned(thread_id));
            if newest.is_none_or(|(at, cell)| cell == meta.cell || at < meta.recorded_at) {
                work.contact_id = Some(contact_id.clone());
                write(rows, &key::assigned(thread_id), &(meta.recorded_at, meta.cell));
            }
            write(rows, &key::contact(contact_id), &record);
            write(rows, &key::thread_contact(thread_id, contact_id), contact_id);
            work
        }
        ContactFact::ContactMessageAdded { message_number, author, .. } => {
            let mut work = index.work(thread_id);
            work.counted_number = work.counted_number.max(*message_number);
            work.agent_replied |= *author == MessageAuthor::Agent;
            work.bot_replied |= *author == MessageAuthor::Bot;
            work
        }
        ContactFact::ContactClosedUnanswered { result: CompletionResult::Spam, .. } => {
            let work = index.work(thread_id);
            ThreadWork { spam_at: work.spam_at.max(Some(meta.occurred_at)), ..work }
        }
        ContactFact::ContactConnected { agent_id, queue_id, .. } => {
            let mut work = index.work(thread_id);
            if work.accepted.as_ref().is_none_or(|(at, _)| *at <= meta.occurred_at) {
                work.accepted = Some((meta.occurred_at, queue_id.clone()));
            }
            if let Some(mut record) = index.contact(contact_id) {
                record.agent_ids.retain(|it| it != agent_id);
                record.agent_ids.push(agent_id.clone());
                write(rows, &key::contact(contact_id), &record);
            }
            work
        }
        _ => return,
    };
    write(rows, &key::work(thread_id), &work);
    compare_logs(rows, thread_id);
}

/// The rows by which a live contact is found: its agents' desks, its queue, or its bot.
fn secondary_keys(contact: &LiveContact) -> Vec<String> {
    let contact_id = &contact.contact_id;
    let mut keys: Vec<String> =
        contact.agent_ids().map(|agent_id| key::desk_item(agent_id, contact_id)).collect();
    match (&contact.phase, &contact.visit, &contact.thread) {
        (Phase::Waiting { .. }, Some(visit), _) => {
            keys.push(key::waiting(&visit.queue_id, visit.enqueued_at, contact_id));
            keys.extend(
                contact.is_return().then(|| key::returned(&contact.company_id, &visit.queue_id, contact_id)),
            );
        }
        (_, None, Some((_, inbox_id))) => keys.push(key::bot_item(inbox_id, contact_id)),
        _ => {}
    }
    keys
}
