//! Rules for exams and trials.

use std::collections::BTreeSet;

use trunkline_model::facts::calendar::parse_date;
use trunkline_model::facts::{Company, Exam, ExamQuestion, Trial};
use trunkline_model::vocabulary::Millis;

use crate::Located;
use crate::check::{Check, NAME_LEN_MAX};

const HOUR_MS: i64 = 3_600_000;
const DAY_MS: i64 = 24 * HOUR_MS;
const QUESTION_COUNT_MAX: usize = 200;
const OPTION_COUNT_MAX: usize = 10;
const TEXT_LEN_MAX: usize = 1_000;

impl Check<'_> {
    pub(in crate::check) fn oversight(&mut self) {
        let mut exams = Vec::new();
        for Located { path, wanted: company } in &self.wanted.companies {
            if let Some(exam) = &company.exam {
                let path = format!("{path}.exam");
                self.exam(&path, company, exam);
                exams.push(Located { path, wanted: &exam.exam_id });
            }
            if let Some(trial) = &company.trial {
                self.trial(&format!("{path}.trial"), company, trial);
            }
        }
        self.unique(&exams, "id", "exam", ToString::to_string);
    }

    fn exam(&mut self, at: &str, company: &Company, exam: &Exam) {
        if exam.title.trim().is_empty() || exam.title.len() > NAME_LEN_MAX {
            self.problem(format!("{at}.title"), format!("a title has 1 to {NAME_LEN_MAX} bytes"));
        }
        let current = self.directory.exam(&company.company_id, self.effective_at);
        let least = current.map_or(1, |it| it.version);
        if exam.version < least {
            self.problem(format!("{at}.version"), format!("expected version {least} or a higher one"));
        }
        if !(1..=10_000).contains(&exam.pass_basis_points) {
            self.problem(format!("{at}.pass_mark"), "a pass mark is above 0 % and at most 100 %");
        }
        self.span(format!("{at}.time_limit"), exam.time_limit_ms, Millis(60_000), Millis(8 * HOUR_MS));
        self.span(format!("{at}.pause"), exam.pause_ms, Millis::ZERO, Millis(90 * DAY_MS));
        self.span(format!("{at}.validity"), exam.validity_ms, Millis(HOUR_MS), Millis(3_650 * DAY_MS));
        self.span(format!("{at}.grace"), exam.grace_ms, Millis::ZERO, Millis(365 * DAY_MS));
        let count = exam.questions.len();
        if count > QUESTION_COUNT_MAX {
            self.problem(at, format!("an exam has at most {QUESTION_COUNT_MAX} questions"));
        }
        if exam.drawn_count as usize > count {
            self.problem(format!("{at}.draw"), format!("the pool has only {count} question(s)"));
        }
        for (index, question) in exam.questions.iter().enumerate() {
            self.exam_question(&format!("{at}.questions[{index}]"), question);
        }
    }

    fn exam_question(&mut self, at: &str, ExamQuestion { text, right, wrong }: &ExamQuestion) {
        let options: BTreeSet<&String> = right.iter().chain(wrong).collect();
        if options.iter().copied().chain([text]).any(|it| it.trim().is_empty() || it.len() > TEXT_LEN_MAX) {
            self.problem(at, format!("a question and each of its options have 1 to {TEXT_LEN_MAX} bytes"));
        }
        if right.is_empty() || wrong.is_empty() || options.len() > OPTION_COUNT_MAX {
            let reason =
                format!("a question has a right and a wrong option, and at most {OPTION_COUNT_MAX} in all");
            self.problem(at, reason);
        } else if options.len() < right.len() + wrong.len() {
            self.problem(at, "an option stands twice");
        }
    }

    fn trial(&mut self, at: &str, company: &Company, trial: &Trial) {
        let mut date = |key: &str, text: &str| {
            parse_date(text).map_err(|why| self.problem(format!("{at}.{key}"), why.to_string())).ok()
        };
        if let (Some(first), Some(last)) = (date("from", &trial.first_date), date("to", &trial.last_date))
            && !(0..366).contains(&(last.duration_since(first).as_hours() / 24))
        {
            self.problem(format!("{at}.to"), "a trial lasts from one day to a year");
        }
        for (index, name) in trial.terms.iter().enumerate() {
            if !company.terms.iter().any(|it| it.name == *name) {
                self.problem(
                    format!("{at}.terms[{index}]"),
                    format!("{} has no term `{name}`", company.company_id),
                );
            }
        }
    }
}
