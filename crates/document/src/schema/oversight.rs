//! The schema of exams and trials.

use serde_saphyr::Spanned;

use super::{DocumentSchema, Text};
use crate::keys::{NEEDED, NOTHING, parts};

parts! {
    /// The exam that certifies agents for the company. [Approvals, exams and trials](configure/approvals.md) describes it.
    Exam at "companies[].exam" {
        /// Its id.
        id: Text = NEEDED, "`exm_…`";
        /// What agents see it as.
        title: Text = NEEDED, "text";
        /// A higher version ends older certifications after `grace`.
        version: Option<DocumentSchema> = "1", "number";
        /// Whether agents without a certification serve the company too, as while the first agents take the exam.
        voluntary: bool = "false", "`true` or `false`";
        /// How many questions an attempt draws from the pool; 0 for all.
        draw: Option<DocumentSchema> = "0", "count";
        /// The share of right answers that passes.
        pass_mark: Option<Text> = "80 %", "percentage";
        /// How long an attempt may take.
        time_limit: Option<Text> = "30m", "span, 1m to 8h";
        /// The pause between an agent's attempts.
        pause: Option<Text> = "24h", "span, at most 90d";
        /// How long a certification lasts.
        validity: Option<Text> = "365d", "span, 1h to 3650d";
        /// How long certifications of older versions last after this version takes effect.
        grace: Option<Text> = "14d", "span, at most 365d";
        /// The pool of questions. Without it, only trainers grant certifications.
        questions: Vec<Spanned<ExamQuestion>> = NOTHING, "list, at most 200";
    }

    /// A multiple-choice question. An agent must choose all right options and no other. Options are shuffled.
    ExamQuestion at "companies[].exam.questions[]" {
        /// The question.
        text: Text = NEEDED, "text, at most 1000 bytes";
        /// The right options.
        right: Vec<Text> = NEEDED, "list of text";
        /// The wrong options.
        wrong: Vec<Text> = NEEDED, "list of text";
    }

    /// A trial period. It is passed with its terms kept, enough evaluations and no open blocking defect.
    Trial at "companies[].trial" {
        /// Its id. Another id begins another trial.
        id: Text = NEEDED, "`trl_…`";
        /// Its first day.
        from: Text = NEEDED, "`YYYY-MM-DD`";
        /// Its last day.
        to: Text = NEEDED, "`YYYY-MM-DD`";
        /// The names of the company's `terms` that must be kept.
        terms: Vec<Text> = NOTHING, "list of text";
        /// The least number of released evaluations.
        evaluations_min: Option<DocumentSchema> = "0", "count";
    }
}
