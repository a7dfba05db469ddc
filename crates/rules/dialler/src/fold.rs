//! Folds the logs into the rows.
//!
//! A file of an earlier release may be ahead of its readers' positions, so a fact counts only if it is later than
//! its stream's last one. The logs may be folded in any order.

use sha2::{Digest as _, Sha256};
use trunkline_model::facts::campaigns::{AttemptOutcome, CampaignFact, DialMode, ListRow, RowFate};
use trunkline_model::facts::{self, AgentFact, ContactFact, Meta, Recorded};
use trunkline_model::kernel::canonical_v1;
use trunkline_model::kernel::rows::{RowsMut, read, write};
use trunkline_model::vocabulary::{
    AttemptId, CampaignId, CompanyId, ContactEndCause, ContactId, ListId, Party, Timestamp,
};

use crate::Place;
use crate::desk::{fold_desk_agents, fold_desk_contacts, fold_link};
use crate::do_not_call::{fold_entry, fold_file};
use crate::gate::{fold_call_check, fold_renewal};
use crate::holders::{EMAILS, HOLDERS};
use crate::index::{Index, key};
use crate::journal::note_suppression;
use crate::lead::{LeadEvent, LeadRecord};
use crate::machines::fold_machine;
use crate::other_calls::fold_other_calls;
use crate::queue::{add_event, change_lead, store_leads};
use crate::records::{
    AttemptRecord, BudgetRecord, CallProgress, CampaignSwitch, Consent, ListRecord, MergedRow, PastCall,
    RefusedRow, RemarkTally, RowRecord, Settlement,
};
use crate::steering::{fold_settings, sort_again};

pub fn hex(digest: &[u8], byte_count: usize) -> String {
    let digit = |nibble: u8| char::from(b"0123456789abcdef"[usize::from(nibble)]);
    digest.iter().take(byte_count).flat_map(|it| [digit(it >> 4), digit(it & 15)]).collect()
}

/// A short name that stands for a text in ids and keys.
pub(crate) fn short_name(text: &str) -> String {
    hex(&Sha256::digest(text), 8)
}

/// The name of the leads of one list in one place. Stored keys contain it.
pub(crate) fn group_name(list_id: &ListId, place: &Place) -> String {
    short_name(&format!("{list_id} {}", canonical_v1(place)))
}

/// Whether the calls of a mode go to agents that stand by.
pub(crate) fn is_pooled(mode: DialMode) -> bool {
    matches!(mode, DialMode::Progressive | DialMode::Predictive)
}

/// Whether the calls of a mode may find no agent, and count in the abandon budget.
fn has_budget(mode: DialMode) -> bool {
    mode != DialMode::Preview
}

pub fn fold_campaigns(rows: &mut dyn RowsMut, Recorded { meta, fact }: &Recorded<CampaignFact>) {
    if meta.sequence <= Index(&*rows).sequence(&meta.stream) {
        return;
    }
    write(rows, &key::sequence(&meta.stream), &meta.sequence);
    write(rows, key::LATEST, &meta.occurred_at);
    apply(rows, meta, fact);
}

pub(crate) fn apply(rows: &mut dyn RowsMut, meta: &Meta, fact: &CampaignFact) {
    let at = meta.occurred_at;
    note_suppression(rows, meta, fact);
    if let Some(company_key) = fact.company_id().map(key::company)
        && !matches!(fact, CampaignFact::CampaignSwitched { .. } | CampaignFact::MoveAdvanced { .. })
        && rows.get(&company_key).is_none()
    {
        write(rows, &company_key, &true);
    }
    match fact {
        CampaignFact::CampaignSwitched { campaign_id, company_id, running, alarm } => {
            write(rows, &key::switched(campaign_id), &(company_id.clone(), campaign_id.clone()));
            if *running && !Index(&*rows).any_started_since(at) {
                write(rows, key::STARTED, &at);
            }
            let switch = CampaignSwitch { switched_at: at, running: *running, alarm: alarm.clone() };
            write(rows, &key::switch(campaign_id, at.0), &switch);
        }
        CampaignFact::LeadsAdded { list_id, campaign_id, company_id, rows: added } => {
            let mut list = open_list(rows, at, list_id, campaign_id, company_id);
            add_rows(rows, at, &mut list, added);
            write(rows, &key::list(list_id), &list);
        }
        CampaignFact::ListImported { list_id, campaign_id, company_id, title, columns, .. } => {
            let list = open_list(rows, at, list_id, campaign_id, company_id);
            if list.imported_at.is_none() || list.columns != *columns {
                sort_again(rows, &list);
            }
            let (title, columns, imported_at) =
                (title.clone(), columns.clone(), list.imported_at.or(Some(at)));
            write(rows, &key::list(list_id), &ListRecord { title, columns, imported_at, ..list });
        }
        CampaignFact::ListWithdrawn { list_id, campaign_id, company_id } => {
            let list = open_list(rows, at, list_id, campaign_id, company_id);
            sort_again(rows, &list);
            write(rows, &key::list(list_id), &ListRecord { withdrawn_at: Some(at), ..list });
            write(rows, &key::withdrawing(list_id), list_id);
        }
        CampaignFact::LeadClosed { lead_id, reason, .. } => {
            add_event(rows, lead_id, at, LeadEvent::Closed(*reason))
        }
        CampaignFact::LeadReopened { lead_id, .. } => add_event(rows, lead_id, at, LeadEvent::Reopened),
        CampaignFact::CallbackAgreed { lead_id, due_at, agent_id, personal, .. } => {
            let owner = personal.then(|| agent_id.clone());
            add_event(rows, lead_id, at, LeadEvent::CallbackAgreed { due_at: *due_at, owner });
        }
        CampaignFact::MoveAdvanced { company_id, step, .. } => {
            crate::moves::fold_move(rows, company_id, step)
        }
        CampaignFact::ListConfigured { .. } => fold_settings(rows, at, fact),
        CampaignFact::LeadsRecycled { lead_ids, attempt_count, .. } => {
            for lead_id in lead_ids {
                add_event(rows, lead_id, at, LeadEvent::Recycled { attempt_count: *attempt_count });
            }
        }
        CampaignFact::CallLinked { .. } | CampaignFact::LinkedCallSettled { .. } => fold_link(rows, at, fact),
        CampaignFact::WrongPersonMarked { contact_id, lead_id, number_digest, .. } => {
            let (contact_id, number_digest) = (contact_id.clone(), number_digest.clone());
            add_event(rows, lead_id, at, LeadEvent::WrongPerson { contact_id, number_digest });
        }
        CampaignFact::LeadNumberAdded { lead_id, row, .. } => {
            change_lead(rows, lead_id, |lead| lead.merge(row, at));
            for number in &row.numbers {
                HOLDERS.add(rows, [(&number.digest, lead_id)]);
                add_event(rows, lead_id, at, LeadEvent::NumberAdded { number_digest: number.digest.clone() });
            }
        }
        CampaignFact::LeadErased { lead_id, .. } => {
            if let Some(lead) = change_lead(rows, lead_id, |lead| lead.erased = true) {
                lead.digests().for_each(|digest| HOLDERS.remove(rows, digest, lead_id));
            }
        }
        CampaignFact::AttemptPermitted { .. } => permitted(rows, at, meta.sequence, fact),
        CampaignFact::PermitRenewed { .. } => fold_renewal(rows, at, fact),
        // The attempt's settlement follows.
        CampaignFact::PermitRevoked { .. } => {}
        CampaignFact::CallChecked { .. } => fold_call_check(rows, meta, fact),
        CampaignFact::MachineMarked { attempt_id, .. } => {
            if let Some(attempt) = Index(&*rows).attempt(attempt_id) {
                write(rows, &key::attempt(attempt_id), &AttemptRecord { machine: true, ..attempt });
            }
        }
        CampaignFact::AttemptSettled { .. } => settled(rows, at, fact),
        CampaignFact::NoticeFailed { attempt_id, lead_id, .. } => {
            let Some(mut attempt) = Index(&*rows).attempt(attempt_id) else { return };
            if let Some(settlement) = &mut attempt.settlement {
                (settlement.outcome, settlement.counted) = (AttemptOutcome::Undelivered, false);
            }
            write(rows, &key::attempt(attempt_id), &attempt);
            add_event(rows, lead_id, at, LeadEvent::NoticeFailed);
        }
        CampaignFact::ConsentRecorded { number_digest, granted, given_at, proof, .. } => {
            let mut number = Index(&*rows).number(number_digest);
            number.consents.push(Consent {
                recorded_at: at,
                given_at: *given_at,
                granted: *granted,
                proof: proof.clone(),
            });
            write(rows, &key::number(number_digest), &number);
        }
        CampaignFact::NumberSuppressed { .. } | CampaignFact::SuppressionLifted { .. } => {
            fold_entry(rows, at, fact)
        }
        CampaignFact::DoNotCallFileChanged { .. } => fold_file(rows, fact),
        CampaignFact::OperatorListRestored { recovered_at } => {
            write(rows, key::OPERATOR_RESTORED, recovered_at)
        }
        CampaignFact::RegistryNumbersAdded { company_id, registry, dated_at, number_digests } => {
            let present = Index(&*rows).registry_date(company_id, registry, at);
            for key in number_digests.iter().map(|digest| key::registered(registry, digest)) {
                let entry = read::<(Timestamp, Timestamp)>(&*rows, &key).filter(|it| Some(it.1) >= present);
                write(rows, &key, &entry.map_or((at, *dated_at), |it| (it.0, it.1.max(*dated_at))));
            }
        }
        CampaignFact::RegistryLoaded { company_id, registry, dated_at } => {
            let key = key::copies(company_id, registry);
            let mut copies: Vec<(Timestamp, Timestamp)> = read(&*rows, &key).unwrap_or_default();
            copies.push((at, *dated_at));
            write(rows, &key, &copies);
        }
        CampaignFact::OtherCallCounted { contact_id, number_digest, called_at, connected, .. } => {
            let outcome = if *connected { AttemptOutcome::Connected } else { AttemptOutcome::Unanswered };
            let call = PastCall::other(contact_id.clone(), *called_at, outcome);
            write(rows, &key::past_call(number_digest, called_at.0, contact_id.as_str()), &call);
            rows.remove(&key::leaving(number_digest, contact_id));
        }
    }
}

fn open_list(
    rows: &mut dyn RowsMut,
    at: Timestamp,
    list_id: &ListId,
    campaign_id: &CampaignId,
    company_id: &CompanyId,
) -> ListRecord {
    if let Some(list) = Index(&*rows).list(list_id) {
        return list;
    }
    write(rows, &format!("{}{list_id}", key::lists(campaign_id)), list_id);
    ListRecord {
        list_id: list_id.clone(),
        campaign_id: campaign_id.clone(),
        company_id: company_id.clone(),
        title: String::new(),
        columns: Vec::new(),
        opened_at: at,
        imported_at: None,
        withdrawn_at: None,
        last_line_number: 0,
        taken_count: 0,
        merged_count: 0,
        refused_count: 0,
        remarks: Vec::new(),
    }
}

/// The new leads are stored first, and together.
fn add_rows(rows: &mut dyn RowsMut, at: Timestamp, list: &mut ListRecord, added: &[ListRow]) {
    let taken = added.iter().filter(|it| it.fate == RowFate::Taken);
    let mut leads: Vec<_> =
        taken.map(|it| LeadRecord::new(it, &list.list_id, &list.campaign_id, &list.company_id, at)).collect();
    HOLDERS.add(rows, leads.iter().flat_map(|lead| lead.digests().map(|it| (it, &lead.lead_id))));
    EMAILS.add(rows, added.iter().map(|it| (&it.email_digest, &it.lead_id)).filter(|it| !it.0.is_empty()));
    leads.sort_by(|a, b| a.place.cmp(&b.place));
    leads.chunk_by_mut(|a, b| a.place == b.place).for_each(|it| store_leads(rows, None, it));
    added.iter().for_each(|row| add_row(rows, at, list, row));
}

fn add_row(rows: &mut dyn RowsMut, at: Timestamp, list: &mut ListRecord, row: &ListRow) {
    let ListRow { line_number, ref lead_id, replaces_values, .. } = *row;
    write(rows, &key::row(&list.list_id, line_number), &RowRecord::from(row));
    list.last_line_number = line_number;
    RemarkTally::count(&mut list.remarks, row);
    match row.fate {
        RowFate::Refused => {
            list.refused_count += 1;
            let (campaign_id, list_id) = (list.campaign_id.clone(), list.list_id.clone());
            let refused =
                RefusedRow { lead_id: lead_id.clone(), campaign_id, list_id, line_number, added_at: at };
            row.numbers.iter().for_each(|it| write(rows, &key::refused_row(&it.digest, lead_id), &refused));
        }
        RowFate::Taken => list.taken_count += 1,
        RowFate::Merged => {
            list.merged_count += 1;
            write(rows, &key::joined(&list.list_id, lead_id), lead_id);
            let merged = MergedRow { list_id: list.list_id.clone(), line_number, replaces_values };
            let mut known_count = 0;
            let lead = change_lead(rows, lead_id, |lead| {
                known_count = lead.numbers.len();
                lead.merge(row, at);
            });
            if let Some(lead) = lead {
                write(rows, &key::merged_row(lead_id, lead.merged_count), &merged);
                HOLDERS.add(rows, lead.numbers[known_count..].iter().map(|it| (&it.digest, lead_id)));
            }
        }
    }
}

fn permitted(rows: &mut dyn RowsMut, at: Timestamp, sequence: u64, fact: &CampaignFact) {
    let CampaignFact::AttemptPermitted {
        attempt_id,
        lead_id,
        campaign_id,
        company_id,
        number_digest,
        mode,
        node_id,
        node_epoch,
        agent_id,
        expires_at,
        evidence,
        ..
    } = fact.clone()
    else {
        return;
    };
    let event = LeadEvent::Permitted { attempt_id: attempt_id.clone(), number_digest: number_digest.clone() };
    if let Some(lead) = change_lead(rows, &lead_id, |lead| lead.events.push((at, event))) {
        lead.digests().for_each(|digest| write(rows, &key::lock(digest), &attempt_id));
        write(rows, &key::last_turn(&lead.list_id), &sequence);
    }
    if has_budget(mode) && Index(&*rows).budget(&campaign_id).period != evidence.period {
        let (connected_count, abandoned_count) = (evidence.connected_count, evidence.abandoned_count);
        let budget = BudgetRecord { period: evidence.period.clone(), connected_count, abandoned_count };
        write(rows, &key::budget(&campaign_id), &budget);
    }
    write(rows, &key::live(&attempt_id), &attempt_id);
    write(rows, &key::attempt_time(&campaign_id, at.0, attempt_id.as_str()), &attempt_id);
    let attempt = AttemptRecord {
        attempt_id,
        lead_id,
        campaign_id,
        company_id,
        number_digest,
        mode,
        node_id,
        node_epoch,
        agent_id,
        expires_at,
        evidence,
        permitted_at: at,
        machine: false,
        settlement: None,
    };
    write(rows, &key::attempt(&attempt.attempt_id), &attempt);
}

fn settled(rows: &mut dyn RowsMut, at: Timestamp, fact: &CampaignFact) {
    let CampaignFact::AttemptSettled {
        attempt_id,
        lead_id,
        campaign_id,
        contact_id,
        outcome,
        counted,
        agent_id,
        wrap_up_code,
        sip_status,
        ring_ms,
        talk_ms,
        retry_at,
        ..
    } = fact.clone()
    else {
        return;
    };
    let Some(mut attempt) = Index(&*rows).attempt(&attempt_id) else { return };
    let lead = change_lead(rows, &lead_id, |lead| match outcome {
        AttemptOutcome::NotPlaced => {
            lead.events.retain(
                |(_, it)| !matches!(it, LeadEvent::Permitted { attempt_id: id, .. } if *id == attempt_id),
            );
        }
        _ => lead
            .events
            .push((at, LeadEvent::Settled { outcome, counted, code: wrap_up_code.clone(), retry_at })),
    });
    let call = PastCall {
        contact_id,
        lead: Some((campaign_id.clone(), lead_id)),
        called_at: attempt.permitted_at,
        ended_at: at,
        outcome,
        wrap_up_code: wrap_up_code.clone(),
        notice: attempt.node_id.is_none(),
        retry_at,
    };
    for digest in lead.iter().flat_map(LeadRecord::digests) {
        // A number that was merged in during the call may be locked by another attempt.
        if read::<AttemptId>(&*rows, &key::lock(digest)).as_ref() == Some(&attempt_id) {
            rows.remove(&key::lock(digest));
        }
        if counted {
            let call =
                PastCall { retry_at: retry_at.filter(|_| *digest == attempt.number_digest), ..call.clone() };
            write(rows, &key::past_call(digest, call.called_at.0, call.contact_id.as_str()), &call);
        }
    }
    let mut budget = Index(&*rows).budget(&campaign_id);
    if has_budget(attempt.mode) && budget.period == attempt.evidence.period {
        budget.connected_count += u64::from(outcome == AttemptOutcome::Connected);
        budget.abandoned_count += u64::from(outcome == AttemptOutcome::Abandoned);
        write(rows, &key::budget(&campaign_id), &budget);
    }
    attempt.settlement = Some(Settlement {
        settled_at: at,
        outcome,
        counted,
        agent_id,
        wrap_up_code,
        sip_status,
        ring_ms,
        talk_ms,
    });
    write(rows, &key::attempt(&attempt_id), &attempt);
    rows.remove(&key::live(&attempt_id));
    rows.remove(&key::progress(&attempt_id));
    rows.remove(&key::codes(&attempt_id));
}

/// Changes what is known of a campaign's call. Its permit may not be folded yet.
fn change_progress(rows: &mut dyn RowsMut, contact_id: &ContactId, change: impl FnOnce(&mut CallProgress)) {
    let Some(attempt_id) = AttemptId::of_contact(contact_id) else { return };
    let before = Index(&*rows).progress(&attempt_id);
    let mut progress = before.clone();
    change(&mut progress);
    if progress != before && Index(&*rows).attempt(&attempt_id).is_none_or(|it| it.settlement.is_none()) {
        write(rows, &key::progress(&attempt_id), &progress);
    }
}

pub fn fold_contacts(rows: &mut dyn RowsMut, Recorded { meta, fact }: &Recorded<ContactFact>) {
    if let ContactFact::ContactArrived { contact_id, dialled: Some(caller_id), .. } = fact
        && let Some(attempt_id) = AttemptId::of_contact(contact_id)
    {
        write(rows, &key::caller_id(&attempt_id), &caller_id.reveal().to_owned());
    }
    fold_machine(rows, fact);
    change_progress(rows, fact.contact_id(), |it| note_contact_fact(it, meta.occurred_at, fact));
}

pub(crate) fn note_contact_fact(it: &mut CallProgress, at: Timestamp, fact: &ContactFact) {
    match fact {
        ContactFact::AttemptBegun { .. } => it.begun = true,
        ContactFact::AttemptAnswered { rang_ms, .. } => (it.answered_at, it.ring_ms) = (Some(at), *rang_ms),
        ContactFact::AttemptFailed { outcome, sip_status, rang, rang_ms, retry_after_ms, .. } => {
            use facts::AttemptOutcome as Line;
            let settled = match outcome {
                Line::Busy => AttemptOutcome::Busy,
                Line::Unanswered => AttemptOutcome::Unanswered,
                Line::WrongNumber => AttemptOutcome::WrongNumber,
                Line::Declined => AttemptOutcome::Declined,
                Line::Unwanted => AttemptOutcome::Unwanted,
                Line::Blocked => AttemptOutcome::Blocked,
                Line::Failed | Line::Cancelled => AttemptOutcome::Failed,
            };
            it.failure = Some((settled, outcome.counts(*rang)));
            (it.sip_status, it.ring_ms, it.retry_after_ms) =
                (sip_status.unwrap_or(0), *rang_ms, *retry_after_ms);
        }
        ContactFact::AttemptAbandoned { .. } => it.abandoned = true,
        ContactFact::PromptStarted { .. }
        | ContactFact::FlowStepTaken { .. }
        | ContactFact::BotStarted { .. } => it.flow_begun |= it.answered_at.is_some() && !it.opted_out,
        ContactFact::PromptFinished { played_ms, .. } => it.audible = it.audible.max(Some(played_ms.0 > 0)),
        ContactFact::BotEnded { talked_ms, .. } => it.audible = it.audible.max(Some(talked_ms.0 > 0)),
        ContactFact::MachineMessageRequested { agent_id: Some(_), .. } => it.message_requested_at = Some(at),
        ContactFact::OptOutHeard { .. } => it.opted_out = true,
        ContactFact::ContactQueueRequested { .. } => (it.queued, it.awaits_person) = (true, true),
        ContactFact::OutsideCalled { .. } => it.awaits_person = true,
        ContactFact::OutsideConnected { .. } => {
            (it.queued, it.awaits_person, it.audible) = (false, false, Some(true))
        }
        ContactFact::ContactConnected { agent_id, offer_id, .. } => {
            it.queued = false;
            it.connected.push((agent_id.clone(), offer_id.clone()));
        }
        ContactFact::ContactEnded { cause, by, .. } => {
            (it.ended_at, it.queued, it.hung_up) = (Some(at), false, *by == Party::Caller);
            it.node_lost = *cause == ContactEndCause::MediaLost;
            // A flow that our side broke off has delivered nothing for certain.
            it.flow_begun &= *cause != ContactEndCause::Drained;
        }
        // The other facts change neither the outcome nor the end of an attempt.
        _ => {}
    }
}

pub fn fold_agents(rows: &mut dyn RowsMut, fact: &AgentFact) {
    let Some(contact_id) = fact.contact_id() else { return };
    if let (AgentFact::ScriptAnswered { script_id, answers, .. }, Some(attempt_id)) =
        (fact, AttemptId::of_contact(contact_id))
    {
        write(rows, &key::answers(&attempt_id, script_id.as_str()), answers);
    }
    if let AgentFact::WrapUpEnded { wrap_up_code, .. } = fact
        && !wrap_up_code.is_empty()
        && let Some(attempt_id) = AttemptId::of_contact(contact_id)
        && Index(&*rows).attempt(&attempt_id).is_none_or(|it| it.settlement.is_none())
    {
        let mut codes = Index(&*rows).wrap_up_codes(&attempt_id);
        codes.push(wrap_up_code.clone());
        write(rows, &key::codes(&attempt_id), &codes);
    }
    change_progress(rows, contact_id, |it| note_agent_fact(it, fact));
}

pub(crate) fn note_agent_fact(it: &mut CallProgress, fact: &AgentFact) {
    match fact {
        AgentFact::ReservationReleased { offer_id, .. } => it.released.push(offer_id.clone()),
        AgentFact::WrapUpStarted { offer_id, .. } => it.wrapping_up.push(offer_id.clone()),
        AgentFact::WrapUpEnded { offer_id, wrap_up_code, .. } => {
            it.wrapping_up.retain(|it| it != offer_id);
            if !wrap_up_code.is_empty() {
                it.wrap_up_code.clone_from(wrap_up_code);
            }
        }
        // Only the end of an agent's work matters.
        _ => {}
    }
}

/// All folds of a record of the contacts log.
pub fn fold_contacts_record(rows: &mut dyn RowsMut, facts: &[Recorded<ContactFact>]) {
    facts.iter().for_each(|it| fold_contacts(rows, it));
    fold_other_calls(rows, facts);
    facts.iter().for_each(|it| fold_desk_contacts(rows, it));
}

/// All folds of a record of the agents log.
pub fn fold_agents_record(rows: &mut dyn RowsMut, facts: &[Recorded<AgentFact>]) {
    facts.iter().for_each(|it| fold_agents(rows, &it.fact));
    facts.iter().for_each(|it| fold_desk_agents(rows, it));
}
