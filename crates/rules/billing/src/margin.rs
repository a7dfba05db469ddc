//! A company's revenue and agent cost, hour by hour. Visible only to the operator.
//!
//! The cost of an agent's hour is split among the companies served in it, in proportion to the work, so they also bear its idle
//! time and pauses. An hour without work is assigned to the company whose team the agent is in, if any. Work is agent time, as in
//! timesheets. An outage is paid like idle time, and is no company's work.

use std::collections::BTreeMap;

use crate::RatingError;
use crate::invoice::{InvoiceError, invoice_of, measured_items_of};
use crate::ledger::Ledger;
use crate::segments::invoiced_items;
use crate::staff::Pay;
use crate::terms::Terms;
use trunkline_model::vocabulary::{AgentId, CompanyId, Currency, Exact, Millis, Month, Timestamp};

const HOUR: Millis = Millis(3_600_000);

/// Time that an agent spent within a quarter of an hour, as timesheets book it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AgentTime {
    /// When the quarter began.
    pub from: Timestamp,
    pub agent_id: AgentId,
    /// The company served; `None` when the agent was idle or paused, and in an outage.
    pub company_id: Option<CompanyId>,
    pub paused: bool,
    pub ms: Millis,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct MarginHour {
    /// The charges for its work, in micro-units.
    pub revenue_micros: i64,
    pub cost_micros: i64,
    pub worked_ms: Millis,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Margin {
    /// `None` when there is neither a charge nor a cost.
    pub currency: Option<Currency>,
    /// By start time; empty hours are omitted.
    pub hours: BTreeMap<Timestamp, MarginHour>,
    /// Amounts that belong to no hour: fees, the top-up to a minimum, credits, passed-on costs and rounding differences.
    pub monthly_micros: i64,
    pub revenue_micros: i64,
    pub cost_micros: i64,
    /// What agents cost, of all companies, in hours in which they worked for none and were in no team.
    pub idle_cost_micros: i64,
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum MarginError {
    #[error("the operator's document does not say what agents are paid: see `operator.pay`")]
    NoPay,
    #[error("agents are paid in {pay}, and the company is charged in {charged}")]
    Currencies { pay: Currency, charged: Currency },
    #[error(transparent)]
    Invoice(#[from] InvoiceError),
    #[error(transparent)]
    Pay(#[from] RatingError),
}

/// The margin of a company for a month. `books` are those of its invoice, and `time` is that of all agents in the month.
///
/// # Errors
/// When no pay rule is defined, or the month cannot be added up.
pub fn margin(
    terms: &Terms,
    books: &[&Ledger],
    company_id: &CompanyId,
    month: Month,
    time: &[AgentTime],
) -> Result<Margin, MarginError> {
    if !terms.staff().paid() {
        return Err(MarginError::NoPay);
    }
    let zone = terms.time_zone();
    let bounds = month.bounds(zone).ok_or_else(|| InvoiceError::UnknownZone(zone.to_owned()))?;
    let hour = |at: Timestamp| {
        let since = at.since(bounds.0).0.max(0);
        bounds.0 + Millis(since - since % HOUR.0)
    };
    let mut hours: BTreeMap<Timestamp, MarginHour> = BTreeMap::new();
    let charged = invoice_of(terms, books, company_id, month)?;
    for (from, to, amount) in charges(terms, books, company_id, month, bounds)? {
        // Work that spans several hours is split among them proportionally.
        let length = to.since(from).0.max(1);
        let mut begin = from;
        loop {
            let end = (hour(begin) + HOUR).min(to);
            let part = amount.part(end.since(begin).0.max(1), length);
            let part = part.and_then(|it| it.round_half_up(1)).ok_or(InvoiceError::OutOfRange)?;
            hours.entry(hour(begin)).or_default().revenue_micros += part;
            if end >= to {
                break;
            }
            begin = end;
        }
    }
    let (idle_cost_micros, currency) = costs(terms, company_id, time, hour, &mut hours)?;
    if let Some((pay, charged)) = currency.zip(charged.currency).filter(|(pay, charged)| pay != charged) {
        return Err(MarginError::Currencies { pay, charged });
    }
    let by_hour: i64 = hours.values().map(|it| it.revenue_micros).sum();
    Ok(Margin {
        currency: charged.currency.or(currency),
        monthly_micros: charged.total_micros - by_hour,
        revenue_micros: charged.total_micros,
        cost_micros: hours.values().map(|it| it.cost_micros).sum(),
        idle_cost_micros,
        hours,
    })
}

/// Each charged piece of work with the part of the month that it took. Costs that are passed on took no time.
fn charges(
    terms: &Terms,
    books: &[&Ledger],
    company_id: &CompanyId,
    month: Month,
    (from, to): (Timestamp, Timestamp),
) -> Result<Vec<(Timestamp, Timestamp, Exact)>, MarginError> {
    let within = |begin: Timestamp, end: Timestamp, amount: Exact| {
        let begin = begin.max(from).min(Timestamp(to.0 - 1));
        (begin, end.min(to).max(begin), amount)
    };
    let priced = invoiced_items(terms, books, company_id, from, to).into_iter();
    let priced = priced.map(|it| within(it.occurred_at - it.measured_ms, it.occurred_at, it.amount()));
    let measured = measured_items_of(terms, books, company_id, month)?;
    let measured = measured.iter().filter(|it| it.work.cost.is_none());
    Ok(priced.chain(measured.map(|it| within(it.work.began_at, it.work.ended_at, it.amount))).collect())
}

/// Adds this company's agent costs. Returns the cost assigned to no company, and the currency of pay.
fn costs(
    terms: &Terms,
    company_id: &CompanyId,
    time: &[AgentTime],
    hour: impl Fn(Timestamp) -> Timestamp,
    hours: &mut BTreeMap<Timestamp, MarginHour>,
) -> Result<(i64, Option<Currency>), MarginError> {
    #[derive(Default)]
    struct AgentHour {
        cost_micros: i64,
        worked_ms: i64,
        own_ms: i64,
    }
    let mut pay = Pay::new(terms.time_zone(), terms.calendars());
    let (mut idle_micros, mut currency) = (0, None);
    let mut agents: BTreeMap<(Timestamp, &AgentId), AgentHour> = BTreeMap::new();
    for it in time {
        let Some(rule) = terms.staff().rule(&it.agent_id, it.from) else { continue };
        currency = Some(rule.price.currency);
        let sums = agents.entry((hour(it.from), &it.agent_id)).or_default();
        sums.cost_micros += pay.cost(rule, it.from, it.paused, it.ms)?;
        sums.worked_ms += if it.company_id.is_some() { it.ms.0 } else { 0 };
        sums.own_ms += if it.company_id.as_ref() == Some(company_id) { it.ms.0 } else { 0 };
    }
    for ((at, agent_id), it) in agents {
        let cost_micros = match (it.worked_ms, terms.team_of(agent_id, at)) {
            (0, Some(team)) if team == company_id => it.cost_micros,
            (0, None) => {
                idle_micros += it.cost_micros;
                continue;
            }
            (1.., _) if it.own_ms > 0 => {
                let share =
                    Exact::new(i128::from(it.cost_micros) * i128::from(it.own_ms), it.worked_ms.into());
                share.and_then(|it| it.round_half_up(1)).ok_or(InvoiceError::OutOfRange)?
            }
            _ => continue,
        };
        let sums = hours.entry(at).or_default();
        sums.cost_micros += cost_micros;
        sums.worked_ms = sums.worked_ms + Millis(it.own_ms);
    }
    Ok((idle_micros, currency))
}
