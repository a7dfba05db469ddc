//! Trials: defects that only the client closes, exit criteria, and decisions that freeze their figures.

mod defects;
#[cfg(test)]
mod tests;

use jiff::civil::Date;
use trunkline_directory_rules::{Directory, day_start, parse_date};
use trunkline_model::facts::calendar::day_of;
use trunkline_model::facts::quality::{
    CriterionKind, DefectSeverity, DefectStatus, QualityFact, TrialCriterion, TrialVerdict,
};
use trunkline_model::facts::{Recorded, Role, Trial};
use trunkline_model::kernel::rows::{Rows, RowsMut, read, write};
use trunkline_model::vocabulary::{CompanyId, Term, Timestamp, TrialId};

pub(crate) use self::defects::defect_comments;
pub use self::defects::{Defect, DefectChange, DefectEntry, NewDefect, change_defect, defect, raise_defect};
use crate::decision::Decision;

/// Why a command about a trial is refused.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum TrialRejection {
    #[error("the company has no such trial in progress")]
    NoTrial,
    #[error("the company has no such defect")]
    UnknownDefect,
    #[error("only a manager of the company closes or reopens a defect, and decides about a trial")]
    NotManager,
    #[error("the defect is closed: only the company reopens it")]
    DefectClosed,
    #[error("a trial has at most {0} defects")]
    TooManyDefects(usize),
    #[error("{0}")]
    BadDate(String),
}

/// A decision about a trial, with the figures on which it rested.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TrialDecision {
    pub verdict: TrialVerdict,
    pub first_date: String,
    pub last_date: String,
    pub criteria: Vec<TrialCriterion>,
    pub comment: String,
    pub author: String,
    pub decided_at: Timestamp,
}

trunkline_model::saved_records!(TrialDecision {
    verdict,
    first_date,
    last_date,
    criteria,
    comment,
    author,
    decided_at
});

/// A trial with everything that has happened in it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TrialState {
    pub trial_id: TrialId,
    /// Its definition while it is in progress; `None` after its final decision, or when the configuration no longer has it.
    pub running: Option<Trial>,
    pub first_date: String,
    /// Its last day, with extensions.
    pub last_date: String,
    /// Oldest first.
    pub decisions: Vec<TrialDecision>,
    /// Oldest first.
    pub defects: Vec<Defect>,
}

fn decisions_key(company_id: &CompanyId, trial_id: &TrialId) -> String {
    format!("trial/{company_id}/{trial_id}")
}

pub(crate) fn fold(rows: &mut dyn RowsMut, recorded: &Recorded<QualityFact>) {
    defects::fold(rows, recorded);
    if let QualityFact::TrialDecided {
        company_id,
        trial_id,
        verdict,
        first_date,
        last_date,
        criteria,
        comment,
        author,
    } = &recorded.fact
    {
        let key = decisions_key(company_id, trial_id);
        let mut decisions: Vec<TrialDecision> = read(rows, &key).unwrap_or_default();
        let [first_date, last_date, comment, author] =
            [first_date, last_date, comment, author].map(String::clone);
        let (verdict, criteria, decided_at) = (*verdict, criteria.clone(), recorded.meta.occurred_at);
        decisions.push(TrialDecision {
            verdict,
            first_date,
            last_date,
            criteria,
            comment,
            author,
            decided_at,
        });
        write(rows, &key, &decisions);
        write(rows, &format!("trial-last/{company_id}"), trial_id);
    }
}

impl TrialState {
    /// The named trial; else the one that is `defined` now; else the last one with a decision.
    pub fn of(
        rows: &dyn Rows,
        company_id: &CompanyId,
        defined: Option<&Trial>,
        named: Option<TrialId>,
    ) -> Option<Self> {
        let trial_id = named
            .or_else(|| defined.map(|it| it.trial_id.clone()))
            .or_else(|| read(rows, &format!("trial-last/{company_id}")))?;
        let decisions: Vec<TrialDecision> =
            read(rows, &decisions_key(company_id, &trial_id)).unwrap_or_default();
        let last = decisions.last();
        let running = defined
            .filter(|it| it.trial_id == trial_id && last.is_none_or(|it| it.verdict == TrialVerdict::Extend));
        let (first_date, last_date) = match (running, last) {
            (Some(trial), _) => {
                (&trial.first_date, last.map_or(&trial.last_date, |it| (&it.last_date).max(&trial.last_date)))
            }
            (None, last) => (&last?.first_date, &last?.last_date),
        };
        let (first_date, last_date) = (first_date.clone(), last_date.clone());
        let defects = defects::of_trial(rows, company_id, &trial_id, running.is_some());
        Some(Self { trial_id, running: running.cloned(), first_date, last_date, decisions, defects })
    }

    /// The first instant of its first day, and that of the day after its last one.
    pub fn period(&self, zone: &str) -> Option<(Timestamp, Timestamp)> {
        let after = parse_date(&self.last_date).ok()?.tomorrow().ok()?.to_string();
        Some((day_start(&self.first_date, zone).ok()?, day_start(&after, zone).ok()?))
    }

    /// The exit criteria: with these `figures` while it is in progress, and afterwards as its last decision froze them.
    pub fn criteria(&self, figures: &TrialFigures) -> Vec<TrialCriterion> {
        let Some(trial) = &self.running else {
            return self.decisions.last().map(|it| it.criteria.clone()).unwrap_or_default();
        };
        let count = |kind, target_number, value_number, more_is_better| TrialCriterion {
            kind,
            term: String::new(),
            unit: "count".to_owned(),
            target_number,
            value_number,
            measured: true,
            more_is_better,
            met: if more_is_better { value_number >= target_number } else { value_number <= target_number },
        };
        let blocking = self
            .defects
            .iter()
            .filter(|it| it.severity == DefectSeverity::Blocking && it.status() != DefectStatus::Closed);
        let counts = [
            count(
                CriterionKind::Evaluations,
                u64::from(trial.evaluation_count_min),
                figures.evaluation_count,
                true,
            ),
            count(CriterionKind::BlockingDefects, 0, blocking.count() as u64, false),
        ];
        figures.terms.iter().map(|(term, ratio)| term_criterion(term, *ratio)).chain(counts).collect()
    }
}

/// What was measured over a trial's days.
#[derive(Debug, Clone, Default)]
pub struct TrialFigures {
    /// The trial's terms, each with its numerator and denominator if there was anything to measure.
    pub terms: Vec<(Term, Option<(u64, u64)>)>,
    pub evaluation_count: u64,
}

/// The figure is rounded towards the side that misses the term, so that it agrees with the exact verdict.
fn term_criterion(term: &Term, ratio: Option<(u64, u64)>) -> TrialCriterion {
    let (share, more_is_better) = (term.metric.share(), term.metric.more_is_better());
    let target_number =
        if share { u64::from(term.target_basis_points) } else { term.target_ms.0.unsigned_abs() };
    let value = ratio.filter(|(_, denominator)| *denominator > 0).map(|(numerator, denominator)| {
        let (scaled, denominator) =
            (u128::from(numerator) * if share { 10_000 } else { 1 }, u128::from(denominator));
        let value = if more_is_better { scaled / denominator } else { scaled.div_ceil(denominator) };
        u64::try_from(value).unwrap_or(u64::MAX)
    });
    TrialCriterion {
        kind: CriterionKind::Term,
        term: term.name.clone(),
        unit: if share { "share" } else { "ms" }.to_owned(),
        target_number,
        value_number: value.unwrap_or(0),
        measured: value.is_some(),
        more_is_better,
        met: value.is_some_and(|it| if more_is_better { it >= target_number } else { it <= target_number }),
    }
}

/// The day of an instant in the operator's time zone, `YYYY-MM-DD`.
pub fn local_date(directory: &Directory, at: Timestamp) -> String {
    day_of(at, directory.operator(at).map_or("UTC", |it| &it.time_zone)).to_string()
}

fn date(text: &str) -> Result<Date, TrialRejection> {
    parse_date(text).map_err(|why| TrialRejection::BadDate(why.to_string()))
}

fn present(decision: &Decision<'_>, company_id: &CompanyId) -> Result<TrialState, TrialRejection> {
    let defined = decision.directory.company(company_id, decision.now).and_then(|it| it.trial.as_deref());
    TrialState::of(decision.rows(), company_id, defined, None).ok_or(TrialRejection::NoTrial)
}

fn check_manager(decision: &Decision<'_>, company_id: &CompanyId, login: &str) -> Result<(), TrialRejection> {
    let person = decision.directory.person(login, decision.now);
    let manages = person.is_some_and(|it| it.role == Role::Manager && it.companies.contains(company_id));
    manages.then_some(()).ok_or(TrialRejection::NotManager)
}

/// End or extend a company's trial.
#[derive(Debug, Clone)]
pub struct DecideTrial {
    pub company_id: CompanyId,
    pub trial_id: TrialId,
    pub verdict: TrialVerdict,
    pub last_date: String,
    pub comment: String,
    pub author: String,
}

/// Records a decision with the figures of this moment. The company may go on although a criterion is missed. The same decision
/// again changes nothing.
pub fn decide_trial(
    decision: &mut Decision<'_>,
    command: DecideTrial,
    figures: &TrialFigures,
) -> Result<TrialDecision, TrialRejection> {
    let DecideTrial { company_id, trial_id, verdict, last_date, comment, author } = command;
    check_manager(decision, &company_id, &author)?;
    let mut state = present(decision, &company_id)
        .ok()
        .filter(|it| it.trial_id == trial_id)
        .ok_or(TrialRejection::NoTrial)?;
    let extends = verdict == TrialVerdict::Extend;
    if let Some(same) =
        state.decisions.pop_if(|it| it.verdict == verdict && (!extends || it.last_date == last_date))
    {
        return Ok(same);
    }
    state.running.as_ref().ok_or(TrialRejection::NoTrial)?;
    let last_date = if extends {
        let day_count = date(&last_date)?.duration_since(date(&state.first_date)?).as_hours() / 24;
        if last_date <= state.last_date || day_count >= 366 {
            let reason = format!(
                "an extension ends after {}, and within a year of {}",
                state.last_date, state.first_date
            );
            return Err(TrialRejection::BadDate(reason));
        }
        last_date
    } else {
        local_date(decision.directory, decision.now)
            .min(state.last_date.clone())
            .max(state.first_date.clone())
    };
    let (criteria, first_date) = (state.criteria(figures), state.first_date);
    let key = decisions_key(&company_id, &trial_id);
    decision.record(QualityFact::TrialDecided {
        company_id,
        trial_id,
        verdict,
        first_date,
        last_date,
        criteria,
        comment,
        author,
    });
    read::<Vec<TrialDecision>>(decision.rows(), &key)
        .and_then(|mut it| it.pop())
        .ok_or(TrialRejection::NoTrial)
}
