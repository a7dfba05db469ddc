//! Reads a company's approvals, exam and trial.

use trunkline_model::facts::{ApprovalScope, Exam, ExamQuestion, Trial};
use trunkline_model::vocabulary::Millis;

use super::{Lower, unplaced};
use crate::scalars;
use crate::schema::{self, Text};

const COUNT: &str = "a count: 0 or more";
const DAY_MS: i64 = 86_400_000;

impl Lower {
    /// Sorted, so that another order is no change.
    pub(crate) fn approvals(&mut self, at: &str, nodes: &[Text]) -> Vec<ApprovalScope> {
        let mut scopes = Vec::new();
        for (index, node) in nodes.iter().enumerate() {
            let key = format!("approvals[{index}]");
            scopes.extend(self.one_of(at, &key, Some(node), &ApprovalScope::ALL, ApprovalScope::as_str));
        }
        scopes.sort();
        scopes.dedup();
        scopes
    }

    pub(crate) fn exam(&mut self, at: &str, node: &schema::Exam) -> Box<Exam> {
        let (version, pass_mark) = (node.version.as_ref(), node.pass_mark.as_ref());
        Box::new(Exam {
            exam_id: self.id(at, "id", &node.id),
            title: self.text(at, "title", &node.title),
            version: version.map_or(1, |it| self.whole(at, "version", Some(it), "a version: 1 or more")),
            voluntary: node.voluntary,
            drawn_count: self.whole(at, "draw", node.draw.as_ref(), COUNT),
            pass_basis_points: pass_mark
                .map_or(8_000, |it| self.read(format!("{at}.pass_mark"), it, 1, scalars::percent)),
            time_limit_ms: self.span_or(at, "time_limit", node.time_limit.as_ref(), Millis::from_secs(1_800)),
            pause_ms: self.span_or(at, "pause", node.pause.as_ref(), Millis(DAY_MS)),
            validity_ms: self.span_or(at, "validity", node.validity.as_ref(), Millis(365 * DAY_MS)),
            grace_ms: self.span_or(at, "grace", node.grace.as_ref(), Millis(14 * DAY_MS)),
            questions: unplaced(self.all(&format!("{at}.questions"), &node.questions, Self::exam_question)),
        })
    }

    fn exam_question(&mut self, at: &str, node: &schema::ExamQuestion) -> ExamQuestion {
        ExamQuestion {
            text: self.text(at, "text", &node.text),
            right: self.texts(&format!("{at}.right"), &node.right),
            wrong: self.texts(&format!("{at}.wrong"), &node.wrong),
        }
    }

    pub(crate) fn trial(&mut self, at: &str, node: &schema::Trial) -> Box<Trial> {
        Box::new(Trial {
            trial_id: self.id(at, "id", &node.id),
            first_date: self.text(at, "from", &node.from),
            last_date: self.text(at, "to", &node.to),
            terms: self.texts(&format!("{at}.terms"), &node.terms),
            evaluation_count_min: self.whole(at, "evaluations_min", node.evaluations_min.as_ref(), COUNT),
        })
    }
}
