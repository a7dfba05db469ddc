//! Voluntary contests among the agents of a company. They are short and rare, so that they do not become a second target.

use std::cmp::Reverse;

use trunkline_model::facts::Recorded;
use trunkline_model::facts::quality::{Contest, KpiMetric, QualityFact};
use trunkline_model::kernel::rows::{Order, Rows, RowsMut, below, write};
use trunkline_model::vocabulary::{AgentId, CompanyId, ContestId, Millis, Timestamp};

use super::kpis::{AgentWork, value};
use crate::contacts::{DAY, dated, following};
use crate::{Decision, Rejection};

/// Two weeks, and the hour that a clock change may add.
const LENGTH_MAX: Millis = Millis(14 * DAY.0 + 3_600_000);
/// The least time between two contests, and how far an entrant's work and evaluations are looked back on.
const FOUR_WEEKS: Millis = Millis(28 * DAY.0);

/// A company's contests, newest first.
pub fn latest(
    rows: &dyn Rows,
    company_id: &CompanyId,
    after: Option<&(Timestamp, String)>,
    count_max: usize,
) -> Vec<Contest> {
    following(rows, &format!("contest/{company_id}"), after, Order::Descending, count_max)
}

/// The latest contest of each company that an agent served in the last four weeks, until a week after its end.
pub fn offered(rows: &dyn Rows, agent_id: &AgentId, now: Timestamp) -> Vec<(CompanyId, Contest)> {
    let work =
        AgentWork { rows, agent_id, company_id: None, period: now - FOUR_WEEKS..now + DAY }.by_company();
    let contests = work.into_iter().flat_map(|it| {
        latest(rows, &it.company_id, None, 2).into_iter().map(move |contest| (it.company_id.clone(), contest))
    });
    contests.filter(|(_, it)| now < it.to + Millis(7 * DAY.0)).collect()
}

pub fn entrants(rows: &dyn Rows, contest_id: &ContestId) -> Vec<AgentId> {
    below(rows, &format!("entrant/{contest_id}/"), Order::Ascending, usize::MAX)
}

/// The place and the value of each entrant that reaches the quality floor, best first. Equal values share a place.
pub fn places(rows: &dyn Rows, company_id: &CompanyId, contest: &Contest) -> Vec<(u32, AgentId, u64)> {
    let ranked = |agent_id: AgentId| {
        let since = |from: Timestamp, metric| {
            let work = AgentWork {
                rows,
                agent_id: &agent_id,
                company_id: Some(company_id),
                period: from..contest.to,
            };
            value(metric, work.measure(metric, &contest.wrap_up_codes))
        };
        // An entrant without an evaluation is not below the floor.
        let floor = u64::from(contest.quality_floor_basis_points);
        let qualified = since(contest.to - FOUR_WEEKS, KpiMetric::Quality).is_none_or(|score| score >= floor);
        Some((Reverse(since(contest.from, contest.metric).filter(|_| qualified)?), agent_id.clone()))
    };
    let mut values: Vec<_> = entrants(rows, &contest.contest_id).into_iter().filter_map(ranked).collect();
    values.sort();
    let place = |value: &Reverse<u64>| values.partition_point(|it| it.0 < *value) as u32 + 1;
    values.iter().map(|(value, agent_id)| (place(value), agent_id.clone(), value.0)).collect()
}

/// Announces a contest.
///
/// # Errors
/// When it is too long, too soon after the last one, or on a figure that cannot be compared.
pub fn open(
    decision: &mut Decision<'_>,
    company_id: CompanyId,
    mut contest: Contest,
    author: String,
) -> Result<Contest, Rejection> {
    contest.from = contest.from.max(decision.now);
    let last = latest(decision.rows(), &company_id, None, 1).pop();
    let refusals = [
        (contest.from > decision.now + FOUR_WEEKS, "a contest begins within four weeks"),
        (
            contest.to <= contest.from || contest.to.since(contest.from) > LENGTH_MAX,
            "a contest ends after its start, within two weeks",
        ),
        (
            last.is_some_and(|it| contest.from < it.to + FOUR_WEEKS),
            "a contest begins at least four weeks after the end of the last one",
        ),
        (
            matches!(contest.metric, KpiMetric::Adherence | KpiMetric::MissedOffers),
            "discipline is no subject of a contest",
        ),
        (
            (contest.metric == KpiMetric::Results) == contest.wrap_up_codes.is_empty(),
            "results need wrap-up codes, and no other metric has them",
        ),
        (contest.quality_floor_basis_points > 10_000, "the quality floor is at most 100 %"),
    ];
    if let Some((_, reason)) = refusals.into_iter().find(|it| it.0) {
        return Err(Rejection::BadContest(reason));
    }
    decision.record(QualityFact::ContestOpened { company_id, contest: contest.clone(), author });
    Ok(contest)
}

/// An agent enters or leaves a contest.
///
/// # Errors
/// When the contest is not offered to the agent, or an entry comes after its end.
pub fn enter(
    decision: &mut Decision<'_>,
    agent_id: AgentId,
    contest_id: ContestId,
    entered: bool,
) -> Result<(), Rejection> {
    let contest = offered(decision.rows(), &agent_id, decision.now)
        .into_iter()
        .find(|it| it.1.contest_id == contest_id);
    let (company_id, contest) = contest.ok_or(Rejection::Unknown("contest"))?;
    if entered && contest.to <= decision.now {
        return Err(Rejection::TooLate);
    }
    if entrants(decision.rows(), &contest_id).contains(&agent_id) != entered {
        decision.record(QualityFact::ContestEntryChanged { company_id, contest_id, agent_id, entered });
    }
    Ok(())
}

pub(crate) fn fold(rows: &mut dyn RowsMut, recorded: &Recorded<QualityFact>) {
    match &recorded.fact {
        QualityFact::ContestOpened { company_id, contest, .. } => {
            write(
                rows,
                &dated(&format!("contest/{company_id}"), contest.from, contest.contest_id.as_str()),
                contest,
            );
        }
        QualityFact::ContestEntryChanged { contest_id, agent_id, entered, .. } => {
            let key = format!("entrant/{contest_id}/{agent_id}");
            if *entered { write(rows, &key, agent_id) } else { rows.remove(&key) }
        }
        // The other facts have folds of their own.
        _ => {}
    }
}
