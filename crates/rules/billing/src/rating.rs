//! Prices a piece of work: contract, increments, exact price.

use crate::parts::{Part, parts};
use crate::tariff::increments::billed;
use crate::terms::Terms;
use crate::work::{Piece, Work, delivery, exemption};
use trunkline_model::facts::{Activity, BillingFact, Contract, UsageUnit, WorkSpan};
use trunkline_model::vocabulary::{Exact, Millis, Money, Timestamp};

/// Prices a piece of work: one fact for each part that has its own price, payer or month (see `parts.rs`).
///
/// Returns no fact when nothing prices the work: no contract of the company covers this unit at that time, or a session's agent
/// was in no company's team. Contradictory work yields `UsageUnrated` with the reason. Under a tariff the price depends on the
/// month, so the work is only measured: `WorkMeasured`.
///
/// Time is rounded once for all parts that one contract prices; what rounding adds belongs to the last of them.
pub fn rate(terms: &Terms, work: &Work) -> Vec<BillingFact> {
    if let Some(entry) = exemption::entry(work).or_else(|| delivery::entry(work)) {
        return vec![entry];
    }
    if let Err(contradiction) = work.measured {
        let team = || terms.team_at(work, work.ended_at);
        let company_id = work.company_id.as_ref().or_else(team);
        let priced =
            company_id.filter(|it| terms.price_at(it, work.unit, work.ended_at, work.ended_at).is_some());
        let unrated = priced.map(|company_id| BillingFact::UsageUnrated {
            item_id: work.item_id.clone(),
            company_id: company_id.clone(),
            reason: contradiction.to_string(),
            causes: work.causes.clone(),
        });
        return unrated.into_iter().collect();
    }
    let mut parts = parts(terms, work);
    // A tariff can also charge ringing.
    let timed = |it: &Part<'_>| match it.contract.tariff {
        Some(_) => it.measured > Millis::ZERO || !work.activities_within(it.window).is_empty(),
        None => it.measured + work.outage(it.window) > Millis::ZERO,
    };
    parts.retain(|it| it.item_id == work.item_id || timed(it));
    let mut facts = Vec::new();
    // A contract may get or lose its tariff during the work.
    let alike = |one: &Part<'_>, next: &Part<'_>| {
        one.contract.contract_id == next.contract.contract_id
            && one.contract.tariff.is_some() == next.contract.tariff.is_some()
    };
    for group in parts.chunk_by(alike) {
        let Some(first) = group.first() else { continue };
        if first.contract.tariff.is_some() {
            facts.extend(group.iter().filter_map(|it| measured(terms, work, it)));
            continue;
        }
        let Some(unit) = work.unit else { continue };
        let billed_ms = billed_parts(first.contract, group.iter().map(|it| it.measured).collect());
        facts.extend(group.iter().zip(billed_ms).map(|(part, billed_ms)| rated(work, unit, part, billed_ms)));
    }
    facts
}

/// The billed time of parts that are rounded once. The last one that has any time carries what that adds.
fn billed_parts(contract: &Contract, mut parts: Vec<Millis>) -> Vec<Millis> {
    let total = parts.iter().copied().sum();
    if let Some(last) = parts.iter_mut().rfind(|it| **it > Millis::ZERO) {
        *last = *last + (billed(total, contract.first_increment_ms, contract.increment_ms) - total);
    }
    parts
}

fn rated(work: &Work, unit: UsageUnit, part: &Part<'_>, billed_ms: Millis) -> BillingFact {
    BillingFact::UsageRated {
        item_id: part.item_id.clone(),
        company_id: part.company_id.clone(),
        contract_id: part.contract.contract_id.clone(),
        contract_version: part.contract.version,
        unit,
        contact_id: work.contact_id.clone(),
        agent_id: work.agent_id.clone(),
        session_id: work.session_id.clone(),
        measured_ms: part.measured,
        billed_ms,
        outage_ms: work.outage(part.window),
        sliced: true,
        price: part.contract.price,
        price_per_ms: part.contract.price_per_ms,
        occurred_at: part.occurred_at,
        causes: work.causes.clone(),
    }
}

/// The part as a tariff needs it. A conversation is contained in the agent's work, which has more detail, so only the latter is
/// measured. A message, an attempt, stand-by or a caller's time without an agent is measured if a price counts it.
fn measured(terms: &Terms, work: &Work, part: &Part<'_>) -> Option<BillingFact> {
    // A part is not cut at a tariff's later versions.
    let later = terms.versions_in(&part.contract.contract_id, part.from, part.occurred_at);
    let versions = later.into_iter().map(|(.., it)| it).chain([part.contract]);
    let mut prices = versions.flat_map(|it| &it.tariff).flat_map(|it| &it.prices);
    if let Some(piece) = work.piece {
        let (item_id, company_id) = (part.item_id.clone(), part.company_id.clone());
        let (queue_id, occurred_at, causes) = (work.queue_id.clone()?, part.occurred_at, work.causes.clone());
        let counted = match piece {
            Piece::Message(message) => BillingFact::MessageCounted {
                item_id,
                company_id,
                contact_id: work.contact_id.clone()?,
                queue_id,
                channel: work.channel,
                author: message.author,
                first_reply: message.first_reply,
                occurred_at,
                causes,
            },
            Piece::Exemption(_) | Piece::Delivery(_) => return None,
            Piece::Attempt(attempt) => BillingFact::AttemptCounted {
                item_id,
                company_id,
                contact_id: work.contact_id.clone(),
                queue_id,
                wrap_up_code: work.wrap_up_code.clone(),
                first_attempt: attempt.first_attempt,
                first_reached: attempt.first_reached,
                first_result: attempt.first_result,
                linked_call: attempt.linked_call,
                occurred_at,
                causes,
            },
        };
        return prices.any(|it| piece.counts_for(it.measure)).then_some(counted);
    }
    let mut counted = prices.flat_map(|it| &it.activities);
    let measured = match work.unit {
        Some(unit) => unit != UsageUnit::TalkTime,
        None => counted.any(|counted| work.activities.iter().any(|it| it.activity == *counted)),
    };
    if !measured {
        return None;
    }
    let spans = work.activities_within(part.window);
    let (began_at, ended_at) = dates(work, &spans, part.from, part.occurred_at);
    Some(BillingFact::WorkMeasured {
        item_id: part.item_id.clone(),
        company_id: part.company_id.clone(),
        contact_id: work.contact_id.clone(),
        agent_id: work.agent_id.clone(),
        session_id: work.session_id.clone(),
        queue_id: work.queue_id.clone(),
        wrap_up_code: work.wrap_up_code.clone(),
        spans,
        began_at,
        ended_at,
        causes: work.causes.clone(),
        channel: work.channel,
        sliced: true,
        language: work.language.clone(),
    })
}

/// The dates of the entry for `spans`, which are the part of a piece of work between `from` and `to`.
///
/// Connected work begins with its conversation. Other work begins before the end of its ringing, which is how the entry shows that
/// it served no customer.
fn dates(work: &Work, spans: &[WorkSpan], from: Timestamp, to: Timestamp) -> (Timestamp, Timestamp) {
    let to = spans.last().filter(|_| to == work.ended_at).map_or(to, |it| it.to.max(to));
    let began_at = match (work.connected_at, spans.iter().rfind(|it| it.activity == Activity::Ring)) {
        (Some(at), _) if at <= to && (from == work.began_at || from < at) => at,
        (None, Some(ring)) if ring.to <= from => ring.from,
        _ => from,
    };
    (began_at, to)
}

/// The exact cost of `billed_ms` at `price` per `price_per_ms`. `None` when the span is not positive or the product overflows
/// 128 bits.
pub fn amount(price: Money, price_per_ms: Millis, billed_ms: Millis) -> Option<Exact> {
    let product = i128::from(price.micros).checked_mul(i128::from(billed_ms.0))?;
    Exact::new(product, i128::from(price_per_ms.0))
}
