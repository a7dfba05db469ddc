//! One KPI for each agent and month, and the bonus that follows from it.
//!
//! Each value, part and KPI is rounded to hundredths before it is used, so that an agent can repeat the arithmetic from the page.

use std::collections::BTreeMap;
use std::ops::Range;

use trunkline_directory_rules::Directory;
use trunkline_model::facts::Recorded;
use trunkline_model::facts::quality::{
    CompanyWork, KpiMeasure, KpiMetric, KpiStatement, QualityFact, Scorecard, ScorecardPart,
};
use trunkline_model::kernel::rows::{Order, Rows, RowsMut, below, read, write};
use trunkline_model::vocabulary::{
    AgentId, CompanyId, ContactId, Exact, Millis, Money, Month, TermMetric, Timestamp,
};

use super::QualityFigures;
use crate::contacts::{during, each_served};
use crate::evaluations::{self, basis_points};
use crate::periods::STATED_AFTER;
use crate::{Decision, LocalMonth, contact};

/// How a statement's KPI and bonus come about. All numbers are hundredths.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct KpiResult {
    /// The value of each part and the points that it earns; `None` where there was nothing to measure.
    pub parts: Vec<Option<(u64, u32)>>,
    /// The weighted mean of the parts that were measured; `None` with too few evaluations.
    pub kpi: Option<u32>,
    /// The scorecard's bonus times the KPI.
    pub bonus: Option<Money>,
}

impl KpiResult {
    pub fn of(statement: &KpiStatement) -> Self {
        let card = &statement.scorecard;
        let part = |(part, measure): (&ScorecardPart, &KpiMeasure)| {
            value(part.metric, *measure).map(|it| (it, points(part, it)))
        };
        let parts: Vec<_> = card.parts.iter().zip(&statement.measures).map(part).collect();
        let weighted = card
            .parts
            .iter()
            .zip(&parts)
            .filter_map(|(part, it)| Some((u64::from(part.weight), u64::from(it.as_ref()?.1))));
        let (sum, weights) =
            weighted.fold((0_u64, 0_u64), |sum, (weight, points)| (sum.0 + weight * points, sum.1 + weight));
        let kpi = basis_points(sum, weights * 10_000).filter(|_| statement.quality_month_count > 0);
        let bonus = card.bonus.zip(kpi).and_then(|(full, kpi)| part_of(full, i64::from(kpi), 10_000));
        Self { parts, kpi, bonus }
    }
}

/// A measure in hundredths of a percent or of a count.
pub(super) fn value(metric: KpiMetric, it: KpiMeasure) -> Option<u64> {
    match metric {
        KpiMetric::Results => Some(it.numerator * 100),
        _ => basis_points(it.numerator, it.denominator).map(u64::from),
    }
}

fn points(part: &ScorecardPart, value: u64) -> u32 {
    let (floor, target) = (u64::from(part.floor_hundredths), u64::from(part.target_hundredths));
    let capped = value.clamp(floor.min(target), floor.max(target));
    basis_points(capped.abs_diff(floor), target.abs_diff(floor)).unwrap_or(0)
}

fn part_of(amount: Money, part: i64, whole: i64) -> Option<Money> {
    let micros =
        Exact::from_money(amount).part(part, whole)?.round_half_up(amount.currency.smallest_micros())?;
    Some(Money { micros, ..amount })
}

/// A company's part of a statement's bonus, by the agent's time with its contacts. The parts of all companies add up to the bonus.
pub fn company_part(statement: &KpiStatement, company_id: &CompanyId) -> Option<Money> {
    let (bonus, work) = (KpiResult::of(statement).bonus?, &statement.work);
    let index = work.iter().position(|it| it.company_id == *company_id)?;
    let time = |count: usize| work[..count].iter().map(|it| it.connected_ms.0.max(1)).sum::<i64>();
    let up_to = |count: usize| part_of(bonus, time(count), time(work.len()));
    Some(Money { micros: up_to(index + 1)?.micros - up_to(index)?.micros, ..bonus })
}

/// The scorecard that an agent had when a month began. An agent that had none gets the first one at once.
pub fn scorecard(
    directory: &Directory,
    agent_id: &AgentId,
    month: &LocalMonth,
    now: Timestamp,
) -> Option<Scorecard> {
    let instants = [month.period.start, now.min(month.period.end - Millis(1))];
    let team_id = instants
        .iter()
        .find_map(|at| directory.agent(agent_id, *at))
        .or_else(|| directory.last_agent(agent_id, now))?
        .team_id
        .as_ref();
    instants.iter().find_map(|at| {
        let cards = &directory.operator(*at)?.scorecards;
        let of_team = cards.iter().find(|card| team_id.is_some_and(|it| card.teams.contains(it)));
        of_team.or_else(|| cards.iter().find(|card| card.teams.is_empty())).cloned()
    })
}

/// An agent's work in a period, for one company or for all.
pub(super) struct AgentWork<'a> {
    pub rows: &'a dyn Rows,
    pub agent_id: &'a AgentId,
    pub company_id: Option<&'a CompanyId>,
    pub period: Range<Timestamp>,
}

impl AgentWork<'_> {
    fn covers(&self, company_id: Option<&CompanyId>) -> bool {
        self.company_id.is_none() || self.company_id == company_id
    }

    pub fn measure(&self, metric: KpiMetric, wrap_up_codes: &[String]) -> KpiMeasure {
        let (Self { rows, agent_id, period, .. }, mut figures) = (self, QualityFigures::default());
        let (numerator, denominator) = match metric {
            KpiMetric::Quality => {
                let all = evaluations::of_period(*rows, agent_id.as_str(), period);
                all.iter()
                    .filter(|it| self.covers(Some(&it.company_id)))
                    .for_each(|it| figures.add_evaluation(it));
                figures.tally(TermMetric::QualityScore)
            }
            KpiMetric::Csat | KpiMetric::FirstContactResolution => {
                each_served(*rows, agent_id.as_str(), period, |it| {
                    if self.covers(it.company_id.as_ref())
                        && it.parts().first().is_some_and(|last| last.0 == *agent_id)
                    {
                        figures.add_contact(&it);
                    }
                });
                figures.tally(if metric == KpiMetric::Csat {
                    TermMetric::Csat
                } else {
                    TermMetric::FirstContactResolution
                })
            }
            KpiMetric::MissedOffers => {
                let quarters: Vec<(u64, u64)> = during(*rows, &format!("offers/{agent_id}"), period);
                quarters.iter().fold((0, 0), |sum, it| (sum.0 + it.0, sum.1 + it.1))
            }
            KpiMetric::Results => {
                let mut results: Vec<(ContactId, String)> =
                    during(*rows, &format!("result/{agent_id}"), period);
                results.retain(|(_, code)| wrap_up_codes.contains(code));
                results.retain(|(id, _)| {
                    self.company_id.is_none()
                        || contact(*rows, id).is_some_and(|it| self.covers(it.company_id.as_ref()))
                });
                // An agent that got a contact twice has one result.
                let contacts: std::collections::BTreeSet<_> = results.iter().map(|it| &it.0).collect();
                (contacts.len() as u64, 1)
            }
            // Workforce measures it.
            KpiMetric::Adherence => (0, 0),
        };
        KpiMeasure { numerator, denominator }
    }

    /// The agent's time with the contacts of each company.
    pub fn by_company(&self) -> Vec<CompanyWork> {
        let mut times: BTreeMap<CompanyId, Millis> = BTreeMap::new();
        each_served(self.rows, self.agent_id.as_str(), &self.period, |it| {
            let own = it.history.agents.iter().filter(|it| it.agent_id == *self.agent_id);
            if let Some(company_id) = it.company_id.clone() {
                let time = times.entry(company_id).or_insert(Millis::ZERO);
                *time = *time + own.filter_map(|it| it.connected_ms()).sum::<Millis>();
            }
        });
        times.into_iter().map(|(company_id, connected_ms)| CompanyWork { company_id, connected_ms }).collect()
    }
}

/// Measures a month, provisionally. `None` for an agent that served no contact in it.
pub fn measure(
    rows: &dyn Rows,
    agent_id: &AgentId,
    scorecard: Scorecard,
    month: &LocalMonth,
    adherence: KpiMeasure,
) -> Option<KpiStatement> {
    let own = AgentWork { rows, agent_id, company_id: None, period: month.period.clone() };
    let work = Some(own.by_company()).filter(|it| !it.is_empty())?;
    let measure = |it: &ScorecardPart| match it.metric {
        KpiMetric::Adherence => adherence,
        metric => own.measure(metric, &it.wrap_up_codes),
    };
    let statement = KpiStatement {
        month: month.month.to_string(),
        revision: 0,
        measures: scorecard.parts.iter().map(measure).collect(),
        scorecard,
        quality_month_count: 1,
        payroll_month: month.month.to_string(),
        payable: None,
        work,
    };
    Some(with_quality(rows, agent_id, month, statement))
}

/// Measures the parts for quality: over the month, or with too few evaluations over three.
fn with_quality(
    rows: &dyn Rows,
    agent_id: &AgentId,
    month: &LocalMonth,
    mut statement: KpiStatement,
) -> KpiStatement {
    let over = |from| {
        AgentWork { rows, agent_id, company_id: None, period: from..month.period.end }
            .measure(KpiMetric::Quality, &[])
    };
    let needed = u64::from(statement.scorecard.evaluation_count_min) * 10_000;
    let first =
        month.previous().and_then(|it| it.previous()).map_or(month.period.start, |it| it.period.start);
    let (measure, month_count) = match (over(month.period.start), over(first)) {
        (one, _) if one.denominator >= needed => (one, 1),
        (_, three) => (three, if three.denominator >= needed { 3 } else { 0 }),
    };
    for (part, slot) in statement.scorecard.parts.iter().zip(&mut statement.measures) {
        if part.metric == KpiMetric::Quality {
            (*slot, statement.quality_month_count) = (measure, month_count);
        }
    }
    statement
}

pub fn stated(rows: &dyn Rows, agent_id: &AgentId, month: Month) -> Option<KpiStatement> {
    read::<(AgentId, KpiStatement)>(rows, &format!("kpi/{month}/{agent_id}")).map(|it| it.1)
}

pub fn all_stated(rows: &dyn Rows, month: Month) -> Vec<(AgentId, KpiStatement)> {
    below(rows, &format!("kpi/{month}/"), Order::Ascending, usize::MAX)
}

/// The statements whose amounts are paid with a month's bonus.
pub fn payroll(rows: &dyn Rows, month: Month) -> Vec<(AgentId, KpiStatement)> {
    below(rows, &format!("payroll/{month}/"), Order::Ascending, usize::MAX)
}

/// States a month, unless that would change nothing. A restatement's difference is paid with the next month that is stated.
pub fn state(decision: &mut Decision<'_>, agent_id: &AgentId, month: &LocalMonth, statement: KpiStatement) {
    let mut statement = with_quality(decision.rows(), agent_id, month, statement);
    let before = stated(decision.rows(), agent_id, month.month);
    let micros = |it: &KpiStatement| KpiResult::of(it).bonus.map_or(0, |it| it.micros);
    if let Some(before) = &before {
        if (&before.measures, before.quality_month_count)
            == (&statement.measures, statement.quality_month_count)
        {
            return;
        }
        let next = LocalMonth::holding(decision.directory, decision.now, decision.now - STATED_AFTER);
        statement.payroll_month = next.map_or(month.month, |it| it.month).to_string();
    }
    statement.revision = before.as_ref().map_or(1, |it| it.revision + 1);
    let difference = micros(&statement) - before.as_ref().map_or(0, micros);
    statement.payable = statement.scorecard.bonus.map(|it| Money { micros: difference, ..it });
    decision.record(QualityFact::KpiStated { agent_id: agent_id.clone(), statement });
}

/// States a month again after a late evaluation or an appeal, and the two after it, which may rest on its evaluations.
pub(crate) fn restate(decision: &mut Decision<'_>, agent_id: &AgentId, month: LocalMonth) {
    for month in std::iter::successors(Some(month), LocalMonth::next).take(3) {
        if let Some(statement) = stated(decision.rows(), agent_id, month.month) {
            state(decision, agent_id, &month, statement);
        }
    }
}

pub(crate) fn fold(rows: &mut dyn RowsMut, recorded: &Recorded<QualityFact>) {
    if let QualityFact::KpiStated { agent_id, statement } = &recorded.fact {
        let (KpiStatement { month, payroll_month, revision, .. }, row) =
            (statement, (agent_id.clone(), statement.clone()));
        write(rows, &format!("kpi/{month}/{agent_id}"), &row);
        write(rows, &format!("payroll/{payroll_month}/{agent_id}/{month}/{revision:010}"), &row);
    }
}
