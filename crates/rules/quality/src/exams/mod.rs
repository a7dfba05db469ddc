//! Exams: an agent's attempts, the questions that a seed draws, and their marking. The directory keeps the certifications.

#[cfg(test)]
mod tests;

use std::collections::BTreeSet;

use trunkline_directory_rules::Directory;
use trunkline_model::facts::quality::QualityFact;
use trunkline_model::facts::{Company, Exam, Recorded};
use trunkline_model::kernel::canonical_v1;
use trunkline_model::kernel::rows::{Order, Rows, RowsMut, between, end_of, read, write};
use trunkline_model::vocabulary::{AgentId, CompanyId, ExamId, Millis, Timestamp};

use crate::decision::{Decision, digest};

/// Answers that a browser sends at the deadline are accepted for this much longer.
const TRANSIT_MAX: Millis = Millis(10_000);

/// An agent's last attempt at a company's exam.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ExamAttempt {
    /// From 1.
    pub attempt_number: u32,
    pub deadline_at: Timestamp,
    /// `None` until it is submitted.
    pub result: Option<ExamResult>,
    exam_version: u32,
    seed: String,
    begun_at: Timestamp,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ExamResult {
    pub right_count: u32,
    pub question_count: u32,
    pub passed: bool,
    pub submitted_at: Timestamp,
}

/// A passed attempt, for which the directory grants a certification.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ExamPass {
    pub company_id: CompanyId,
    pub agent_id: AgentId,
    pub exam_version: u32,
    pub attempt_number: u32,
    pub passed_at: Timestamp,
}

trunkline_model::saved_records! {
    ExamAttempt { attempt_number, deadline_at, result, exam_version, seed, begun_at }
    ExamResult { right_count, question_count, passed, submitted_at }
    ExamPass { company_id, agent_id, exam_version, attempt_number, passed_at }
}

/// A question of an attempt. Which options are right cannot be read outside this module.
#[derive(Clone, PartialEq, Eq)]
pub struct DrawnQuestion {
    pub text: String,
    /// Its options, shuffled.
    pub options: Vec<String>,
    right: BTreeSet<u32>,
}

impl DrawnQuestion {
    /// Whether several options are right.
    pub fn multiple(&self) -> bool {
        self.right.len() > 1
    }
}

/// Why an attempt is not begun or not marked.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ExamRejection {
    #[error("the agent has no such exam")]
    UnknownExam,
    #[error("this exam has no questions: a trainer grants the certification")]
    NoQuestions,
    #[error("the next attempt may begin at {0}")]
    TooEarly(Timestamp),
    #[error("this attempt is not in progress: begin the exam")]
    NotBegun,
    #[error("the time ran out at {0}")]
    TimeOver(Timestamp),
    #[error("expected {0} answers, each with options of its question")]
    BadAnswers(usize),
}

fn attempt_key(company_id: &CompanyId, agent_id: &AgentId) -> String {
    format!("exam/{company_id}/{agent_id}")
}

fn pass_prefix(at: Timestamp) -> String {
    format!("exam-pass/{:016}/", at.0.max(0))
}

pub(crate) fn fold(rows: &mut dyn RowsMut, recorded: &Recorded<QualityFact>) {
    let at = recorded.meta.occurred_at;
    match &recorded.fact {
        QualityFact::ExamBegun {
            company_id,
            agent_id,
            exam_version,
            attempt_number,
            seed,
            deadline_at,
            ..
        } => {
            let (exam_version, attempt_number, deadline_at) = (*exam_version, *attempt_number, *deadline_at);
            let attempt = ExamAttempt {
                attempt_number,
                deadline_at,
                result: None,
                exam_version,
                seed: seed.clone(),
                begun_at: at,
            };
            write(rows, &attempt_key(company_id, agent_id), &attempt);
        }
        QualityFact::ExamSubmitted { company_id, agent_id, right_count, question_count, passed, .. } => {
            let Some(mut attempt) = last_attempt(rows, company_id, agent_id) else { return };
            attempt.result = Some(ExamResult {
                right_count: *right_count,
                question_count: *question_count,
                passed: *passed,
                submitted_at: at,
            });
            write(rows, &attempt_key(company_id, agent_id), &attempt);
            if let Some(pass) = attempt.pass(company_id, agent_id) {
                write(rows, &format!("{}{company_id}/{agent_id}", pass_prefix(at)), &pass);
            }
        }
        // The other facts are not about exams.
        _ => {}
    }
}

pub fn last_attempt(rows: &dyn Rows, company_id: &CompanyId, agent_id: &AgentId) -> Option<ExamAttempt> {
    read(rows, &attempt_key(company_id, agent_id))
}

/// The passes from an instant on, oldest first.
pub fn passes_since(rows: &dyn Rows, since: Timestamp, count_max: usize) -> Vec<ExamPass> {
    between(rows, &pass_prefix(since), &end_of("exam-pass/"), Order::Ascending, count_max)
}

/// The exams that an agent may take: those of the companies that it could serve.
pub fn exams_of<'a>(
    directory: &'a Directory,
    agent_id: &AgentId,
    now: Timestamp,
) -> Vec<(&'a Company, &'a Exam)> {
    let Some(agent) = directory.agent(agent_id, now) else { return Vec::new() };
    let exams = directory.companies(now).filter_map(|it| Some((it, it.exam.as_deref()?)));
    exams.filter(|(company, _)| directory.exam_concerns(agent, company, now)).collect()
}

pub fn question_count(exam: &Exam) -> usize {
    if exam.drawn_count == 0 { exam.questions.len() } else { exam.drawn_count as usize }
}

fn pool_digest(exam: &Exam) -> String {
    digest(&[&format!("{} {}", canonical_v1(&exam.questions), exam.drawn_count)])
}

impl ExamAttempt {
    /// Whether answers are still expected.
    pub fn running(&self, now: Timestamp) -> bool {
        self.result.is_none() && now < self.deadline_at
    }

    /// When the pause after it ends.
    pub fn next_attempt_at(&self, exam: &Exam) -> Timestamp {
        self.result.map_or(self.deadline_at, |it| it.submitted_at) + exam.pause_ms
    }

    fn pass(&self, company_id: &CompanyId, agent_id: &AgentId) -> Option<ExamPass> {
        self.result.filter(|it| it.passed).map(|result| ExamPass {
            company_id: company_id.clone(),
            agent_id: agent_id.clone(),
            exam_version: self.exam_version,
            attempt_number: self.attempt_number,
            passed_at: result.submitted_at,
        })
    }

    /// The exam as it was when the attempt began. `None` when a revision of that instant reached this service only afterwards: the
    /// agent has then read other questions, and may begin again.
    fn exam<'a>(&self, directory: &'a Directory, company_id: &CompanyId) -> Option<&'a Exam> {
        directory.exam(company_id, self.begun_at).filter(|it| self.seed.ends_with(&pool_digest(it)))
    }

    fn draw(&self, exam: &Exam) -> Vec<DrawnQuestion> {
        let mut pool: Vec<_> = exam.questions.iter().enumerate().collect();
        pool.sort_by_cached_key(|(index, _)| digest(&[&self.seed, &index.to_string()]));
        let drawn = pool.into_iter().take(question_count(exam)).map(|(_, question)| {
            let mut options: Vec<String> = question.right.iter().chain(&question.wrong).cloned().collect();
            options.sort_by_cached_key(|option| digest(&[&self.seed, &question.text, option]));
            let right = (0..)
                .zip(&options)
                .filter(|(_, it)| question.right.contains(it))
                .map(|(index, _)| index)
                .collect();
            DrawnQuestion { text: question.text.clone(), options, right }
        });
        drawn.collect()
    }
}

fn find<'a>(
    decision: &Decision<'a>,
    agent_id: &AgentId,
    exam_id: &ExamId,
) -> Result<(&'a CompanyId, &'a Exam), ExamRejection> {
    let found = exams_of(decision.directory, agent_id, decision.now)
        .into_iter()
        .find(|(_, it)| it.exam_id == *exam_id);
    found.map(|(company, exam)| (&company.company_id, exam)).ok_or(ExamRejection::UnknownExam)
}

/// Begins an attempt with a random text, or returns the attempt in progress.
pub fn begin(
    decision: &mut Decision<'_>,
    agent_id: &AgentId,
    exam_id: &ExamId,
    random: &str,
) -> Result<(ExamAttempt, Vec<DrawnQuestion>), ExamRejection> {
    let (directory, now) = (decision.directory, decision.now);
    let (company_id, exam) = find(decision, agent_id, exam_id)?;
    let last = last_attempt(decision.rows(), company_id, agent_id);
    if let Some(last) = &last {
        match (last.running(now), last.exam(directory, company_id)) {
            (true, Some(begun)) => return Ok((last.clone(), last.draw(begun))),
            (false, _) if now < last.next_attempt_at(exam) => {
                return Err(ExamRejection::TooEarly(last.next_attempt_at(exam)));
            }
            _ => {}
        }
    }
    if exam.questions.is_empty() {
        return Err(ExamRejection::NoQuestions);
    }
    // A company that has moved to this cell has attempts that only the directory knows.
    let certified = directory
        .certification_records(agent_id, company_id)
        .iter()
        .map(|it| it.certification.attempt_number);
    decision.record(QualityFact::ExamBegun {
        company_id: company_id.clone(),
        agent_id: agent_id.clone(),
        exam_id: exam_id.clone(),
        exam_version: exam.version,
        attempt_number: certified.chain(last.map(|it| it.attempt_number)).max().unwrap_or(0) + 1,
        seed: format!("{random}-{}", pool_digest(exam)),
        deadline_at: now + exam.time_limit_ms,
    });
    let attempt = last_attempt(decision.rows(), company_id, agent_id).ok_or(ExamRejection::NotBegun)?;
    let questions = attempt.draw(exam);
    Ok((attempt, questions))
}

/// Marks an attempt. Submitted again, it keeps its first result, so that an agent cannot try answers out.
pub fn submit(
    decision: &mut Decision<'_>,
    agent_id: &AgentId,
    exam_id: &ExamId,
    attempt_number: u32,
    answers: &[BTreeSet<u32>],
) -> Result<(ExamResult, Option<ExamPass>), ExamRejection> {
    let (company_id, _) = find(decision, agent_id, exam_id)?;
    let current = |rows: &dyn Rows| {
        last_attempt(rows, company_id, agent_id)
            .filter(|it| it.attempt_number == attempt_number)
            .ok_or(ExamRejection::NotBegun)
    };
    let mut attempt = current(decision.rows())?;
    if attempt.result.is_none() {
        if decision.now > attempt.deadline_at + TRANSIT_MAX {
            return Err(ExamRejection::TimeOver(attempt.deadline_at));
        }
        let exam = attempt.exam(decision.directory, company_id).ok_or(ExamRejection::NotBegun)?;
        let questions = attempt.draw(exam);
        let pairs = || questions.iter().zip(answers);
        let offered = pairs()
            .all(|(question, chosen)| chosen.iter().all(|index| (*index as usize) < question.options.len()));
        if answers.len() != questions.len() || !offered {
            return Err(ExamRejection::BadAnswers(questions.len()));
        }
        let right_count: u32 = pairs().map(|(question, chosen)| u32::from(question.right == *chosen)).sum();
        let question_count: u32 = pairs().map(|_| 1).sum();
        let passed = right_count * 10_000 >= exam.pass_basis_points * question_count;
        let (company_id, agent_id) = (company_id.clone(), agent_id.clone());
        decision.record(QualityFact::ExamSubmitted {
            company_id,
            agent_id,
            attempt_number,
            right_count,
            question_count,
            passed,
        });
        attempt = current(decision.rows())?;
    }
    Ok((attempt.result.ok_or(ExamRejection::NotBegun)?, attempt.pass(company_id, agent_id)))
}
