//! Evaluation forms, reasons for contact and scorecards in a configuration document.

use trunkline_model::facts::quality::{
    AnswerKind, ErrorClass, EvaluationChoice, EvaluationForm, EvaluationGroup, EvaluationQuestion, KpiMetric,
    ReasonGroup, Scorecard, ScorecardPart,
};
use trunkline_model::vocabulary::CompanyId;

use super::{COUNT, Lower, unplaced};
use crate::scalars;
use crate::schema::{self, DocumentSchema, Text, quality};

impl Lower {
    pub(super) fn evaluation_forms(&mut self, at: &str, node: &schema::Company) -> Vec<EvaluationForm> {
        // A malformed id is reported with the company.
        let Ok(company_id) = CompanyId::parse(&node.id.value) else { return Vec::new() };
        let form = |it: &mut Self, at: &str, node: &quality::EvaluationForm| {
            it.evaluation_form(at, node, &company_id)
        };
        unplaced(self.all(&format!("{at}.evaluation_forms"), &node.evaluation_forms, form))
    }

    pub(crate) fn evaluation_form(
        &mut self,
        at: &str,
        node: &quality::EvaluationForm,
        company_id: &CompanyId,
    ) -> EvaluationForm {
        let group = |it: &mut Self, at: &str, node: &quality::EvaluationGroup| EvaluationGroup {
            title: it.text(at, "title", &node.title),
            weight: it.count_or_default(at, "weight", node.weight.as_ref(), 1),
            questions: unplaced(it.all(
                &format!("{at}.questions"),
                &node.questions,
                Self::evaluation_question,
            )),
        };
        EvaluationForm {
            form_id: self.id(at, "id", &node.id),
            company_id: company_id.clone(),
            title: self.text(at, "title", &node.title),
            queues: self.texts(&format!("{at}.queues"), &node.queues),
            shares: self
                .one_of(at, "weights", node.weights.as_ref(), &[false, true], |shares| {
                    if shares { "shares" } else { "multipliers" }
                })
                .unwrap_or_default(),
            pass_basis_points: node
                .pass
                .as_ref()
                .map_or(8_000, |node| self.read(format!("{at}.pass"), node, 0, scalars::percent)),
            sample_count: self.count_or_default(at, "sample", node.sample.as_ref(), 2),
            groups: unplaced(self.all(&format!("{at}.groups"), &node.groups, group)),
        }
    }

    fn evaluation_question(&mut self, at: &str, node: &quality::EvaluationQuestion) -> EvaluationQuestion {
        if node.if_yes.is_some() && node.if_no.is_some() {
            self.problem(at.to_owned(), "a question has one condition: say if_yes or if_no");
        }
        let condition_yes = node.if_yes.is_some();
        let condition = if condition_yes { "if_yes" } else { "if_no" };
        let choice = |it: &mut Self, at: &str, node: &quality::EvaluationChoice| EvaluationChoice {
            text: it.text(at, "text", &node.text),
            point_count: it.count_or_default(at, "points", node.points.as_ref(), 0),
        };
        let choices = unplaced(self.all(&format!("{at}.choices"), &node.choices, choice));
        let implied_points = choices.iter().map(|it| it.point_count).max().unwrap_or(1);
        EvaluationQuestion {
            key: self.text(at, "key", &node.key),
            text: self.text(at, "text", &node.text),
            answer: self
                .one_of(at, "answer", node.answer.as_ref(), &AnswerKind::ALL, AnswerKind::as_str)
                .unwrap_or(AnswerKind::Yes),
            point_count_max: self.count_or_default(at, "points", node.points.as_ref(), implied_points),
            optional: node.optional,
            critical: self.one_of(
                at,
                "critical",
                node.critical.as_ref(),
                &ErrorClass::ALL,
                ErrorClass::as_str,
            ),
            fatal: node.fatal,
            condition_key: self.optional_text(at, condition, node.if_yes.as_ref().or(node.if_no.as_ref())),
            condition_yes,
            choices,
            guidance: self.optional_text(at, "guidance", node.guidance.as_ref()),
        }
    }

    pub(super) fn contact_reasons(&mut self, at: &str, node: &schema::Company) -> Vec<ReasonGroup> {
        let group = |it: &mut Self, at: &str, node: &quality::ReasonGroup| ReasonGroup {
            topic: it.text(at, "topic", &node.topic),
            reasons: it.texts(&format!("{at}.reasons"), &node.reasons),
        };
        unplaced(self.all(&format!("{at}.contact_reasons"), &node.contact_reasons, group))
    }

    pub(super) fn scorecards(&mut self, at: &str, node: &schema::Operator) -> Vec<Scorecard> {
        let card = |it: &mut Self, at: &str, node: &quality::Scorecard| Scorecard {
            scorecard_id: it.id(at, "id", &node.id),
            title: it.text(at, "title", &node.title),
            teams: it.texts(&format!("{at}.teams"), &node.teams),
            parts: unplaced(it.all(&format!("{at}.parts"), &node.parts, Self::scorecard_part)),
            evaluation_count_min: it.count_or_default(
                at,
                "evaluations_min",
                node.evaluations_min.as_ref(),
                4,
            ),
            bonus: node.bonus.as_ref().and_then(|node| {
                it.read(format!("{at}.bonus"), node, None, |text| scalars::money(text).map(Some))
            }),
        };
        unplaced(self.all(&format!("{at}.scorecards"), &node.scorecards, card))
    }

    fn scorecard_part(&mut self, at: &str, node: &quality::ScorecardPart) -> ScorecardPart {
        let metric = self
            .one_of(at, "metric", Some(&node.metric), &KpiMetric::ALL, KpiMetric::as_str)
            .unwrap_or(KpiMetric::Quality);
        let mut hundredths = |key: &str, node: &Text| {
            self.read(format!("{at}.{key}"), node, 0, |text| match metric {
                KpiMetric::Results => {
                    let count = text.parse::<u32>().ok().and_then(|count| count.checked_mul(100));
                    count.ok_or_else(|| format!("`{text}` is not a number of contacts: expected as 50"))
                }
                _ => scalars::percent(text),
            })
        };
        let (floor_hundredths, target_hundredths) =
            (hundredths("floor", &node.floor), hundredths("target", &node.target));
        ScorecardPart {
            metric,
            weight: self.count_or_default(at, "weight", node.weight.as_ref(), metric.default_weight()),
            floor_hundredths,
            target_hundredths,
            wrap_up_codes: self.texts(&format!("{at}.wrap_up_codes"), &node.wrap_up_codes),
        }
    }

    fn count_or_default<T: TryFrom<i64> + Default>(
        &mut self,
        at: &str,
        key: &str,
        node: Option<&DocumentSchema>,
        default: T,
    ) -> T {
        node.map_or(default, |node| self.whole(at, key, Some(node), COUNT))
    }
}
