//! Groups the ledger's entries by contact, so that a contact with several agents is priced once.
//!
//! The ledger has one entry for each agent's segment, written when that agent's work ends. A month groups them when it is
//! added up, so neither the order of arrival nor a restart between two segments changes an amount
//! (docs/adr/0032-contacts-are-priced-with-their-month.md).

use std::borrow::Cow;
use std::collections::BTreeMap;

use crate::ledger::{Item, Ledger};
use crate::measured::MeasuredWork;
use crate::tariff::exempt::exempt_contacts;
use crate::tariff::increments::billed;
use crate::tariff::usage::{Usage, UsageKind};
use crate::terms::Terms;
use crate::work::delivery::counted_item;
use trunkline_model::contact::{AgentRole, AgentSegment, ContactHistory};
use trunkline_model::facts::{Activity, PricedPer, WorkSpan};
use trunkline_model::vocabulary::{CompanyId, ContactId, ContractId, ItemId, Millis, OfferId, Timestamp};

/// How far before and after a month the other segments of its contacts are looked for. It covers an e-mail that returns to
/// its queue over a long weekend.
pub(super) const SEGMENT_MARGIN: Millis = Millis::from_secs(7 * 86_400);

/// When a caller hangs up on a conference, media releases its agents one after the other, within this time.
const RELEASE_SKEW_MAX: Millis = Millis(500);

/// A lost node's contacts end at its last lease renewal. The node may have kept working for up to this long.
const RENEWAL_GAP_MAX: Millis = Millis::from_secs(2);

/// A period with [`SEGMENT_MARGIN`] on both sides.
pub(super) fn with_margin((from, to): (Timestamp, Timestamp)) -> (Timestamp, Timestamp) {
    (from - SEGMENT_MARGIN, to + SEGMENT_MARGIN)
}

/// The work of a company that a tariff prices in a period. Each inner list is priced as one: the segments of a contact in
/// the order in which they began, or a single segment, message, session or cost. The lists of an exempt
/// contact end with its exemption, and a message is followed by the last update of its delivery.
pub(super) fn usage_by_contact(
    books: &[&Ledger],
    company_id: &CompanyId,
    period: (Timestamp, Timestamp),
    priced_per: PricedPer,
) -> Vec<Vec<Usage>> {
    let (from, to) = with_margin(period);
    let mut work: Vec<&MeasuredWork> =
        books.iter().flat_map(|it| it.measured_in(company_id, from, to)).collect();
    work.sort_by_key(|&it| (&it.contact_id, it.began_at, &it.item_id));
    work.dedup_by_key(|it| &it.item_id);
    let in_period = |it: &&MeasuredWork| it.starts_at() < period.1 && period.0 <= it.ended_at;
    let (exemptions, work): (Vec<&MeasuredWork>, Vec<_>) =
        work.into_iter().partition(|it| it.exemption().is_some());
    let exemptions: BTreeMap<_, _> =
        exemptions.into_iter().map(|it| (it.contact_id.clone(), it.usage())).collect();
    let with_exemption = |work: &MeasuredWork, mut usage: Vec<Usage>| {
        usage.extend(exemptions.get(&work.contact_id).cloned());
        usage
    };
    let (mut updates, work): (Vec<&MeasuredWork>, Vec<_>) =
        work.into_iter().partition(|it| it.delivery().is_some());
    updates.sort_by_key(|it| it.delivery().map(|update| update.revision));
    let mut last_updates = BTreeMap::new();
    last_updates.extend(updates.into_iter().map(|it| (counted_item(&it.item_id), it)));
    let with_update = |message: &MeasuredWork| {
        let update = last_updates.get(&Some(message.item_id.as_str())).map(|it| it.usage());
        with_exemption(message, [message.usage()].into_iter().chain(update).collect())
    };
    let (messages, work): (Vec<&MeasuredWork>, Vec<_>) = work.into_iter().partition(|it| it.piece.is_some());
    let mut all: Vec<Vec<Usage>> = messages.into_iter().filter(in_period).map(with_update).collect();
    let mut priced: BTreeMap<&ContactId, Vec<&Item>> = BTreeMap::new();
    for item in books
        .iter()
        .flat_map(|it| it.items_of(company_id, from, to))
        .filter(|it| it.measured_ms > Millis::ZERO)
    {
        item.contact_id.iter().for_each(|contact_id| priced.entry(contact_id).or_default().push(item));
    }
    for segments in work.chunk_by(|one, next| one.contact_id.is_some() && one.contact_id == next.contact_id) {
        let (lost_waits, segments): (Vec<&MeasuredWork>, Vec<_>) =
            segments.iter().copied().partition(|it| it.is_lost_wait());
        if !segments.iter().any(in_period) {
            continue;
        }
        let segments: Vec<_> = segments.into_iter().map(|it| as_connected(it, &lost_waits)).collect();
        let mut usage = contact_usage(&segments, priced_per);
        let items =
            segments[0].contact_id.as_ref().and_then(|it| priced.get(it)).map_or(&[][..], Vec::as_slice);
        for (_, usage) in
            segments.iter().zip(&mut usage).filter(|(work, _)| continues(work, items, priced_per))
        {
            usage.kind = UsageKind::Contact { served: false };
        }
        let groups = match priced_per {
            PricedPer::Contact => vec![usage],
            PricedPer::Segment => per_segment(&segments, usage),
        };
        all.extend(groups.into_iter().map(|it| with_exemption(&segments[0], it)));
    }
    all
}

/// Whether work was answered under a contract with one price, which has these `items` of its contact. A tariff that follows
/// charges its time, but does not count it as a contact again.
fn continues(work: &MeasuredWork, items: &[&Item], priced_per: PricedPer) -> bool {
    let offer = |item_id: &ItemId| item_id.as_str().split_once('-').map(|(_, name)| name.to_owned());
    let same = |it: &Item| priced_per == PricedPer::Contact || offer(&it.item_id) == offer(&work.item_id);
    work.sliced
        && work.agent_id.is_some()
        && items.iter().any(|it| it.occurred_at <= work.began_at && same(it))
}

/// Each segment alone, except that an agent who takes a contact over after an outage continues the interrupted segment.
fn per_segment(segments: &[Cow<'_, MeasuredWork>], usage: Vec<Usage>) -> Vec<Vec<Usage>> {
    let mut groups: Vec<Vec<Usage>> = Vec::new();
    // The index of the group, and when its agent was last on the line.
    let mut interrupted: Option<(usize, Timestamp)> = None;
    for (work, usage) in segments.iter().zip(usage) {
        let continued = interrupted.take_if(|(_, since)| work.agent_id.is_some() && *since <= work.began_at);
        let index = continued.map_or(groups.len(), |(index, _)| index);
        groups.resize_with(groups.len().max(index + 1), Vec::new);
        groups[index].push(usage);
        if work.ends_in_outage() {
            let served =
                work.spans.iter().rfind(|it| !matches!(it.activity, Activity::Lost | Activity::WrapUp));
            interrupted = Some((index, served.map_or(work.began_at, |it| it.to)));
        }
    }
    groups
}

/// An earlier release's entry from the customer's side. If the node was lost while the contact still waited, the agent's time
/// counts as ringing, not talk.
fn as_connected<'a>(work: &'a MeasuredWork, lost_waits: &[&MeasuredWork]) -> Cow<'a, MeasuredWork> {
    let began_in =
        |wait: &&MeasuredWork| (wait.began_at..=wait.ended_at + RENEWAL_GAP_MAX).contains(&work.began_at);
    if !(lost_waits.iter().any(began_in) && work.spans.iter().any(|it| it.activity == Activity::Lost)) {
        return Cow::Borrowed(work);
    }
    let mut rang = work.clone();
    rang.spans
        .iter_mut()
        .filter(|it| it.activity == Activity::Talk)
        .for_each(|it| it.activity = Activity::Ring);
    Cow::Owned(rang)
}

/// The segments of one contact as a tariff sees them. Only a handler serves it, and per contact all have its final result.
fn contact_usage(segments: &[Cow<'_, MeasuredWork>], priced_per: PricedPer) -> Vec<Usage> {
    let mut history = ContactHistory::default();
    let mut codes = BTreeMap::new();
    let mut usage = Vec::new();
    for work in segments {
        let mut segment_usage = work.usage();
        if let Some(segment) = agent_segment(work, &history) {
            if let UsageKind::Contact { served } = &mut segment_usage.kind {
                *served = segment.role.handles();
            }
            codes.insert(segment.offer_id.clone(), work.wrap_up_code.as_str());
            history.agents.push(segment);
        }
        usage.push(segment_usage);
    }
    if priced_per == PricedPer::Contact && segments.len() > 1 {
        let result = history.final_result(|segment| codes.get(&segment.offer_id).copied());
        for segment_usage in &mut usage {
            result.unwrap_or_default().clone_into(&mut segment_usage.wrap_up_code);
        }
    }
    usage
}

/// The agent's segment that an entry measures, after the segments in `earlier`. `None` without an agent, and for a call that
/// the customer did not answer.
///
/// Entries come from the agents log, which names no roles, so the role follows from the activities. A takeover cannot be
/// told from a warm transfer here, nor a requeued contact from a blind transfer; each pair is priced alike.
fn agent_segment(work: &MeasuredWork, earlier: &ContactHistory) -> Option<AgentSegment> {
    let agent_id = work.agent_id.clone().filter(|_| work.contact_id.is_some() && !work.only_rang())?;
    let with_caller = |span: &&WorkSpan| matches!(span.activity, Activity::Talk | Activity::Hold);
    let consulting = |span: &&WorkSpan| span.activity == Activity::Consultation;
    let on_line = || work.spans.iter().filter(|span| with_caller(span) || consulting(span));
    let joined_at = on_line().find(with_caller).map(|span| span.from);
    let ended_at = on_line().map(|span| span.to).max().unwrap_or(work.began_at);
    let called_in = on_line().next().is_some_and(|span| consulting(&span));
    let role = match earlier.handlers().last() {
        _ if called_in && joined_at.is_none() => AgentRole::Consulted,
        None => AgentRole::FirstHandler,
        Some(_) if !called_in => AgentRole::BlindTransfer,
        Some(handler)
            if handler.ended_at.is_some_and(|at| {
                (work.sliced && Some(at) <= joined_at) || at + RELEASE_SKEW_MAX < ended_at
            }) =>
        {
            AgentRole::WarmTransfer
        }
        Some(_) => AgentRole::Conference,
    };
    let (_, item_name) = work.item_id.as_str().split_once('_')?;
    let offer_name = item_name.split_once('-').map_or(item_name, |(_, offer_name)| offer_name);
    Some(AgentSegment {
        offer_id: OfferId::from_name(offer_name).ok()?,
        agent_id,
        visit: 0,
        role,
        began_at: work.began_at,
        joined_at,
        ended_at: Some(ended_at),
        transferred: false,
    })
}

/// The items of a company's one-price contracts that end in `from..to`, as they are invoiced. Those of exempt contacts are left out.
///
/// The ledger rounds each segment alone. Here the time of a contact is rounded once, by the increments of the version under
/// which it began, and its last item with any time carries what that adds. If that version has `priced_per: segment`, the items stay as they are.
pub fn invoiced_items<'a>(
    terms: &Terms,
    books: &[&'a Ledger],
    company_id: &CompanyId,
    from: Timestamp,
    to: Timestamp,
) -> Vec<Cow<'a, Item>> {
    let (wide_from, wide_to) = with_margin((from, to));
    // A session that has just ended can be in the ledger and still in the work in progress.
    let of_book = |nth: usize| {
        let items = books[nth].items_of(company_id, wide_from, wide_to);
        items.filter(move |it| !books[..nth].iter().any(|earlier| earlier.contains(&it.item_id)))
    };
    let items = (0..books.len()).flat_map(of_book);
    let exempt = exempt_contacts(books, company_id, from, to);
    let items = items.filter(|it| it.contact_id.as_ref().is_none_or(|it| !exempt.contains_key(it)));
    let mut items: Vec<Cow<'a, Item>> = items.map(Cow::Borrowed).collect();
    round_per_contact(terms, &mut items);
    items.retain(|it| (from..to).contains(&it.occurred_at));
    items
}

/// Rounds the time of each contact once. `items` has all items of its contacts, in any order.
pub fn round_per_contact(terms: &Terms, items: &mut [Cow<'_, Item>]) {
    let contract = |item: &Item| terms.contract(&item.contract_id, item.contract_version);
    let timed = |item: &Item| item.measured_ms > Millis::ZERO || !item.sliced;
    let mut contacts: BTreeMap<(&ContactId, &ContractId), Vec<usize>> = BTreeMap::new();
    for (index, item) in items.iter().enumerate() {
        let per_contact = contract(item).is_some_and(|it| it.priced_per == PricedPer::Contact);
        if let Some(contact_id) = item.contact_id.as_ref().filter(|_| per_contact || item.sliced) {
            contacts.entry((contact_id, &item.contract_id)).or_default().push(index);
        }
    }
    let contacts: Vec<Vec<usize>> = contacts.into_values().filter(|it| it.len() > 1).collect();
    for mut indexes in contacts {
        indexes.sort_by_key(|&index| (items[index].occurred_at, items[index].item_id.clone()));
        let segments = || indexes.iter().map(|&index| &*items[index]);
        let first =
            segments().filter(|it| timed(it)).min_by_key(|it| it.occurred_at - it.measured_ms - it.outage_ms);
        let Some(version) = first.and_then(contract).filter(|it| it.priced_per == PricedPer::Contact) else {
            continue;
        };
        let total = segments().map(|it| it.measured_ms).sum();
        let mut added = billed(total, version.first_increment_ms, version.increment_ms) - total;
        for &index in indexes.iter().rev() {
            let item = items[index].to_mut();
            let carried = if timed(item) { std::mem::take(&mut added) } else { Millis::ZERO };
            item.billed_ms = item.measured_ms + carried;
        }
    }
}
