//! The schema of evaluation forms, reasons for contact and scorecards.

use serde_saphyr::Spanned;

use super::{DocumentSchema, Text};
use crate::keys::{NEEDED, NOTHING, parts};

parts! {
    /// The questions by which contacts are scored. An evaluation keeps the version that it began with.
    EvaluationForm at "companies[].evaluation_forms[]" {
        /// Its id.
        id: Text = NEEDED, "`frm_…`";
        /// Its title.
        title: Text = NEEDED, "text";
        /// The queues whose contacts it scores. Without it, those that no other form names.
        queues: Vec<Text> = NOTHING, "list of `que_…`";
        /// Whether a group's weight multiplies its points, or is its share of the score.
        weights: Option<Text> = "multipliers", "`multipliers` or `shares`";
        /// The lowest score that passes.
        pass: Option<Text> = "80 %", "`85 %`";
        /// How many contacts of each agent are drawn each week; 0 for none.
        sample: Option<DocumentSchema> = "2", "0 to 50";
        /// The groups of questions.
        groups: Vec<Spanned<EvaluationGroup>> = NEEDED, "list, at most 12 with 100 questions in all";
    }

    /// Questions that share a weight.
    EvaluationGroup at "companies[].evaluation_forms[].groups[]" {
        /// Its title.
        title: Text = NEEDED, "text";
        /// Its weight.
        weight: Option<DocumentSchema> = "1", "1 to 100";
        /// Its questions.
        questions: Vec<Spanned<EvaluationQuestion>> = NEEDED, "list";
    }

    /// A question of an evaluation form.
    EvaluationQuestion at "companies[].evaluation_forms[].groups[].questions[]" {
        /// Identifies it within the form.
        key: Text = NEEDED, "1 to 40 of a-z, A-Z, 0-9, `-`, `_`";
        /// The question.
        text: Text = NEEDED, "text";
        /// The answer that earns the points. With `scale`, the evaluator gives any number of them; with `choice`, picks one of `choices`.
        answer: Option<Text> = "yes", "`yes`, `no`, `scale` or `choice`";
        /// The answers of a multiple-choice question.
        choices: Vec<Spanned<EvaluationChoice>> = NOTHING, "list of 2 to 10";
        /// How evaluators are to judge it. Agents and the client read it too.
        guidance: Option<Text> = NOTHING, "text, at most 2000 characters";
        /// The points of the best answer. A multiple-choice question has those of its best choice.
        points: Option<DocumentSchema> = "1", "1 to 20";
        /// Whether it may be answered with N/A.
        optional: bool = "false", "`true` or `false`";
        /// The class of critical error that the failing answer is.
        critical: Option<Text> = NOTHING, "`customer`, `business` or `compliance`";
        /// Whether anything but the best answer makes the score zero.
        fatal: bool = "false", "`true` or `false`";
        /// It is asked only after a yes to this earlier question.
        if_yes: Option<Text> = NOTHING, "key of a question";
        /// It is asked only after a no to this earlier question.
        if_no: Option<Text> = NOTHING, "key of a question";
    }

    /// One answer of a multiple-choice question.
    EvaluationChoice at "companies[].evaluation_forms[].groups[].questions[].choices[]" {
        /// The answer.
        text: Text = NEEDED, "text";
        /// The points that it earns. No two choices of a question have the same.
        points: Option<DocumentSchema> = "0", "0 to 20";
    }

    /// A topic of the reasons for which customers get in touch.
    ReasonGroup at "companies[].contact_reasons[]" {
        /// The topic.
        topic: Text = NEEDED, "text";
        /// Its reasons. Without them, agents choose the topic itself.
        reasons: Vec<Text> = NOTHING, "list of texts";
    }

    /// How the KPI and the bonus of agents are computed. A change applies from the next month.
    Scorecard at "operator.scorecards[]" {
        /// Its id.
        id: Text = NEEDED, "`scd_…`";
        /// Its title.
        title: Text = NEEDED, "text";
        /// The teams that it is for. Without it, the agents that have no other scorecard.
        teams: Vec<Text> = NOTHING, "list of `tem_…`";
        /// With fewer evaluations in the month, the last three months count. With fewer in those, there is no KPI.
        evaluations_min: Option<DocumentSchema> = "4", "count";
        /// A month's bonus at a KPI of 100.
        bonus: Option<Text> = NOTHING, "`300 EUR`";
        /// The parts, whose weighted mean is the KPI.
        parts: Vec<Spanned<ScorecardPart>> = NEEDED, "list, at most 10";
    }

    /// One figure of a KPI. It earns 0 at its floor and 100 at its target, in a straight line.
    ScorecardPart at "operator.scorecards[].parts[]" {
        /// What is measured.
        metric: Text = NEEDED, "`quality`, `adherence`, `missed_offers`, `results`, `csat` or `first_contact_resolution`";
        /// Its weight. Without it, 50 for `quality`, 20 for `adherence` and `missed_offers`, and 30 for the others.
        weight: Option<DocumentSchema> = NOTHING, "1 to 100";
        /// The value that earns 0.
        floor: Text = NEEDED, "`70 %`; of `results` a count";
        /// The value that earns 100.
        target: Text = NEEDED, "`90 %`; of `results` a count";
        /// The wrap-up codes that count as `results`.
        wrap_up_codes: Vec<Text> = NOTHING, "list of codes";
    }
}
