//! Costs that an operator records for a company: which price passes them on, and how a repeated one is recognised.
//!
//! A cost is an item like any other work, and its id is derived from the company and the reference, so recording a file twice
//! charges nothing twice. A cost without a reference gets one from its content; two equal costs in one file stay two costs.

use std::collections::BTreeMap;

use crate::measured::MeasuredWork;
use crate::terms::Terms;
use trunkline_model::facts::{BillingFact, ExchangeRate, Measure, PassedCost};
use trunkline_model::kernel::StateHasher;
use trunkline_model::vocabulary::{CompanyId, Currency, ItemId, Millis, Money, Timestamp};

/// The longest reference, in characters.
const REFERENCE_LEN_MAX: usize = 100;
/// The longest description, in characters.
const DESCRIPTION_LEN_MAX: usize = 500;
/// How far in the future a cost may be dated: tomorrow's costs may be known today, and in another time zone.
const AHEAD_MAX: Millis = Millis(2 * 86_400_000);

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CostEntry {
    pub price_name: String,
    /// Identifies the cost; empty if its content does.
    pub reference: String,
    pub description: String,
    pub amount: Money,
    /// The value of one unit of the cost's currency in the contract's currency, in billionths, and the date of that rate.
    pub rate: Option<(i64, String)>,
    /// The day, as 2026-11-30.
    pub day: String,
    pub occurred_at: Timestamp,
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum CostError {
    #[error("{company_id} has no price `{name}` of passed_costs at that time; it has {}", listed(.known))]
    NoPrice { company_id: CompanyId, name: String, known: Vec<String> },
    #[error("this is in {paid}, and the contract in {charged}: a rate is missing")]
    NoRate { paid: Currency, charged: Currency },
    #[error("this is in {0}, as the contract: it needs no rate")]
    NeedlessRate(Currency),
    #[error("a rate is more than nothing")]
    Rate,
    #[error("a cost of nothing is no cost")]
    Nothing,
    #[error("this is in the future")]
    Future,
    #[error("the {what} has more than {most} characters")]
    Long { what: &'static str, most: usize },
    #[error(
        "`{reference}` was recorded before with another content, as {before}: record a correction under a reference of its own"
    )]
    Changed { reference: String, before: Money },
}

fn listed(names: &[String]) -> String {
    if names.is_empty() { "none".to_owned() } else { names.join(", ") }
}

/// Gives each cost without a reference one derived from its content and the number of equal costs before it.
pub fn name_costs(costs: &mut [CostEntry]) {
    let mut equal: BTreeMap<String, u32> = BTreeMap::new();
    for cost in costs.iter_mut().filter(|it| it.reference.trim().is_empty()) {
        let mut content = StateHasher::new();
        content.text(&cost.price_name).text(&cost.description).canonical_v1(&cost.amount).text(&cost.day);
        let name: String = content.finish().to_string().chars().take(16).collect();
        let count = equal.entry(name.clone()).or_default();
        *count += 1;
        cost.reference = format!("{name}-{count}");
    }
}

pub fn cost_item(company_id: &CompanyId, reference: &str) -> Option<ItemId> {
    let mut name = StateHasher::new();
    name.text(company_id.as_str()).text(reference);
    let name: String = name.finish().to_string().chars().take(32).collect();
    ItemId::from_name(&format!("c-{name}")).ok()
}

/// The facts for the costs that are not recorded yet. Each cost must have a reference. `recorded` looks up an item by id.
///
/// # Errors
/// The index of the refused cost and the reason. No cost is recorded then.
pub fn record_costs(
    terms: &Terms,
    recorded: impl Fn(&ItemId) -> Option<MeasuredWork>,
    company_id: &CompanyId,
    costs: &[CostEntry],
    now: Timestamp,
) -> Result<Vec<BillingFact>, (usize, CostError)> {
    let mut facts: BTreeMap<ItemId, BillingFact> = BTreeMap::new();
    for (place, entry) in costs.iter().enumerate() {
        let refused = |error| (place, error);
        let cost = passed(terms, company_id, entry, now).map_err(refused)?;
        let item_id = cost_item(company_id, &cost.reference)
            .ok_or_else(|| refused(CostError::Long { what: "reference", most: REFERENCE_LEN_MAX }))?;
        let in_file = facts.get(&item_id).and_then(MeasuredWork::of);
        if let Some(before) = in_file.or_else(|| recorded(&item_id)) {
            let (at, before) = (before.began_at, before.cost.map(|it| *it).unwrap_or(cost.clone()));
            if before != cost || at != entry.occurred_at {
                let reference = cost.reference;
                return Err(refused(CostError::Changed { reference, before: before.amount }));
            }
            continue;
        }
        let (company_id, occurred_at) = (company_id.clone(), entry.occurred_at);
        let fact = BillingFact::CostRecorded {
            item_id: item_id.clone(),
            company_id,
            cost: Box::new(cost),
            occurred_at,
        };
        facts.insert(item_id, fact);
    }
    Ok(facts.into_values().collect())
}

/// The cost as the contract that was in force passes it on.
fn passed(
    terms: &Terms,
    company_id: &CompanyId,
    entry: &CostEntry,
    now: Timestamp,
) -> Result<PassedCost, CostError> {
    let texts = [
        ("reference", &entry.reference, REFERENCE_LEN_MAX),
        ("description", &entry.description, DESCRIPTION_LEN_MAX),
    ];
    if let Some((what, _, most)) = texts.into_iter().find(|(_, text, most)| text.chars().count() > *most) {
        return Err(CostError::Long { what, most });
    }
    if entry.amount.micros == 0 {
        return Err(CostError::Nothing);
    }
    if entry.occurred_at > now + AHEAD_MAX {
        return Err(CostError::Future);
    }
    let at = entry.occurred_at;
    let contracts = terms.contracts_in(company_id, at, at + Millis(1));
    let prices = contracts.iter().flat_map(|it| {
        let prices = it.tariff.iter().flat_map(|tariff| &tariff.prices);
        prices.filter(|price| price.measure == Measure::Passed).map(|price| (&price.name, it.currency))
    });
    let prices: Vec<(&String, Currency)> = prices.collect();
    let Some((_, charged)) = prices.iter().copied().find(|(name, _)| **name == entry.price_name) else {
        let known = prices.into_iter().map(|(name, _)| name.clone()).collect();
        return Err(CostError::NoPrice {
            company_id: company_id.clone(),
            name: entry.price_name.clone(),
            known,
        });
    };
    let paid = entry.amount.currency;
    let exchange = match &entry.rate {
        None if paid == charged => None,
        None => return Err(CostError::NoRate { paid, charged }),
        Some(_) if paid == charged => return Err(CostError::NeedlessRate(paid)),
        Some((billionths, _)) if *billionths <= 0 => return Err(CostError::Rate),
        Some((billionths, date)) => {
            Some(ExchangeRate { currency: charged, billionths: *billionths, date: date.clone() })
        }
    };
    Ok(PassedCost {
        price_name: entry.price_name.clone(),
        reference: entry.reference.clone(),
        description: entry.description.clone(),
        amount: entry.amount,
        exchange,
    })
}
