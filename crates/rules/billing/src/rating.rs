//! Prices a piece of work: contract, increments, exact price.

use crate::parts::{Part, parts};
use crate::tariff::increments::billed;
use crate::terms::Terms;
use crate::work::{Piece, Work};
use trunkline_model::facts::{BillingFact, UsageUnit, WorkSpan};
use trunkline_model::vocabulary::{Exact, Millis, Money};

/// Prices a piece of work: one fact for each part that has its own price, payer or month (see `parts.rs`).
///
/// Returns no fact when nothing prices the work: no contract of the company covers this unit at that time, or a session's agent
/// was in no company's team. Contradictory work yields `UsageUnrated` with the reason. Under a tariff the price depends on the
/// month, so the work is only measured: `WorkMeasured`.
///
/// Time is rounded once for all parts that one contract prices; what rounding adds belongs to the last of them.
pub fn rate(terms: &Terms, work: &Work) -> Vec<BillingFact> {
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
    let parts = parts(terms, work);
    let mut facts = Vec::new();
    for group in parts.chunk_by(|one, next| one.contract.contract_id == next.contract.contract_id) {
        let Some(first) = group.first() else { continue };
        if first.contract.tariff.is_some() {
            facts.extend(group.iter().filter_map(|it| measured(work, it)));
            continue;
        }
        let Some(unit) = work.unit else { continue };
        let total = group.iter().map(|it| it.measured).sum();
        let mut left = billed(total, first.contract.first_increment_ms, first.contract.increment_ms);
        for (nth, part) in group.iter().enumerate() {
            let billed_ms = if nth + 1 == group.len() { left } else { part.measured };
            left = left - billed_ms;
            facts.push(rated(work, unit, part, billed_ms));
        }
    }
    facts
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
        price: part.contract.price,
        price_per_ms: part.contract.price_per_ms,
        occurred_at: part.occurred_at,
        causes: work.causes.clone(),
    }
}

/// The part as a tariff needs it. A conversation is contained in the agent's work, which has more detail, so only the latter is
/// measured. A message, an attempt, stand-by or a caller's time without an agent is measured if a price counts it.
fn measured(work: &Work, part: &Part<'_>) -> Option<BillingFact> {
    let mut prices = part.contract.tariff.iter().flat_map(|it| &it.prices);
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
            Piece::Attempt(attempt) => BillingFact::AttemptCounted {
                item_id,
                company_id,
                contact_id: work.contact_id.clone(),
                queue_id,
                wrap_up_code: work.wrap_up_code.clone(),
                first_attempt: attempt.first_attempt,
                first_reached: attempt.first_reached,
                first_result: attempt.first_result,
                occurred_at,
                causes,
            },
        };
        return prices.any(|it| piece.counts_for(it.measure)).then_some(counted);
    }
    let mut counted = prices.flat_map(|it| &it.activities);
    let measured = match work.unit {
        Some(unit) => unit != UsageUnit::TalkTime,
        None if work.is_lost_wait() => true,
        None => counted.any(|counted| work.activities.iter().any(|it| it.activity == *counted)),
    };
    if !measured {
        return None;
    }
    let first = work.activities.first().map_or(part.from, |it| it.from.min(part.from));
    let from = if part.from == work.began_at { first } else { part.from };
    let within = |it: &WorkSpan| {
        let it = WorkSpan { from: it.from.max(from), to: it.to.min(part.to), ..*it };
        (it.from < it.to).then_some(it)
    };
    Some(BillingFact::WorkMeasured {
        item_id: part.item_id.clone(),
        company_id: part.company_id.clone(),
        contact_id: work.contact_id.clone(),
        agent_id: work.agent_id.clone(),
        session_id: work.session_id.clone(),
        queue_id: work.queue_id.clone(),
        wrap_up_code: work.wrap_up_code.clone(),
        spans: work.activities.iter().filter_map(within).collect(),
        began_at: part.from,
        ended_at: part.occurred_at,
        causes: work.causes.clone(),
        channel: work.channel,
    })
}

/// The exact cost of `billed_ms` at `price` per `price_per_ms`. `None` when the span is not positive or the product overflows
/// 128 bits.
pub fn amount(price: Money, price_per_ms: Millis, billed_ms: Millis) -> Option<Exact> {
    let product = i128::from(price.micros).checked_mul(i128::from(billed_ms.0))?;
    Exact::new(product, i128::from(price_per_ms.0))
}
