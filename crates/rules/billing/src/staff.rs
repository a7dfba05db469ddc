//! Billing's view of the agents: their names, as far as clients may see them, and their pay.

use std::collections::BTreeMap;

use crate::RatingError;
use crate::tariff::surcharge::{Surcharges, WHOLE};
use trunkline_model::facts::{Calendar, DirectoryFact, PaidTime, PayRule, Tariff};
use trunkline_model::vocabulary::{AgentId, CalendarId, Exact, Millis, Timestamp};

/// The fold of the agents' definitions in the operator's document. The first pay rules also apply retroactively.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Staff {
    /// For each revision that defined the operator: its pay rules, and whether agent names are hidden from clients.
    operator: BTreeMap<Timestamp, (Vec<PayRule>, bool)>,
    /// For each revision that defined the agent: its name and the name of its pay rule.
    agents: BTreeMap<AgentId, BTreeMap<Timestamp, (String, String)>>,
}

/// The definition in force at `at`; the first one also applies to earlier times.
fn standing<T>(defined: &BTreeMap<Timestamp, T>, at: Timestamp) -> Option<&T> {
    let before = defined.range(..=at).next_back();
    before.or_else(|| defined.first_key_value()).map(|(_, it)| it)
}

impl Staff {
    pub(super) fn fold(&mut self, revision_at: Timestamp, fact: &DirectoryFact) {
        match fact {
            DirectoryFact::OperatorDefined(it) => {
                self.operator.insert(revision_at, (it.pay_rules.clone(), it.agents_unnamed));
            }
            DirectoryFact::AgentDefined(it) => {
                let defined = self.agents.entry(it.agent_id.clone()).or_default();
                defined.insert(revision_at, (it.name.clone(), it.pay_rule.clone()));
            }
            _ => {}
        }
    }

    /// Removes the definitions scheduled for an instant.
    pub(super) fn withdraw(&mut self, at: Timestamp) {
        self.operator.remove(&at);
        self.agents.retain(|_, defined| {
            defined.remove(&at);
            !defined.is_empty()
        });
    }

    /// Whether agents' names, and anything else that identifies them, are hidden from clients at `at`.
    pub fn hidden(&self, at: Timestamp) -> bool {
        standing(&self.operator, at).is_some_and(|(_, unnamed)| *unnamed)
    }

    /// The name of an agent at `at`; `None` if it was never defined, as with agents of imported calls.
    pub fn name(&self, agent_id: &AgentId, at: Timestamp) -> Option<&str> {
        Some(&standing(self.agents.get(agent_id)?, at)?.0)
    }

    /// Whether there is any rule.
    pub(super) fn paid(&self) -> bool {
        self.operator.values().any(|(rules, _)| !rules.is_empty())
    }

    pub(super) fn rule(&self, agent_id: &AgentId, at: Timestamp) -> Option<&PayRule> {
        // An operator that adds rules wants to see past months, too.
        let mut ruled = self.operator.iter().filter(|(_, (rules, _))| !rules.is_empty()).peekable();
        let first = ruled.peek().copied();
        let (_, (rules, _)) = ruled.take_while(|(from, _)| **from <= at).last().or(first)?;
        let own = self.agents.get(agent_id).and_then(|it| standing(it, at)).map_or("", |(_, rule)| rule);
        rules.iter().find(|it| it.name == own).or_else(|| rules.first())
    }
}

/// The rules with their surcharges on the operator's clock.
#[derive(Debug)]
pub struct Pay<'a> {
    zone: &'a str,
    calendars: &'a BTreeMap<CalendarId, Calendar>,
    surcharges: BTreeMap<String, (&'a PayRule, Surcharges)>,
}

impl<'a> Pay<'a> {
    /// Pay on the clock of this zone; surcharges may name these calendars.
    pub fn new(zone: &'a str, calendars: &'a BTreeMap<CalendarId, Calendar>) -> Self {
        Self { zone, calendars, surcharges: BTreeMap::new() }
    }

    /// The cost of a duration that starts at `at`, in micro-units; zero for an unpaid pause.
    ///
    /// # Errors
    /// When a surcharge cannot be applied.
    pub fn cost(
        &mut self,
        rule: &'a PayRule,
        at: Timestamp,
        paused: bool,
        ms: Millis,
    ) -> Result<i64, RatingError> {
        if paused && rule.paid == PaidTime::Productive {
            return Ok(0);
        }
        let known = self.surcharges.get(&rule.name).filter(|(it, _)| *it == rule);
        let factor = match known {
            Some((_, surcharges)) => surcharges.factor_at(at),
            None => {
                let tariff = Tariff {
                    surcharges: rule.surcharges.clone(),
                    surcharges_combined: rule.surcharges_combined,
                    ..Tariff::default()
                };
                let surcharges = Surcharges::new(&tariff, self.zone, self.calendars)?;
                let factor = surcharges.factor_at(at);
                self.surcharges.insert(rule.name.clone(), (rule, surcharges));
                factor
            }
        };
        let per_hour = Exact::from_money(rule.price).part(factor, WHOLE);
        let cost = per_hour.and_then(|it| it.part(ms.0, 3_600_000)?.round_half_up(1));
        cost.ok_or(RatingError::OutOfRange)
    }
}
