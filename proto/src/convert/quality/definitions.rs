//! Converts evaluation forms, scorecards and reasons for contact.

use trunkline_model::facts::quality::{
    AnswerKind, ErrorClass, EvaluationChoice, EvaluationForm, EvaluationGroup, EvaluationQuestion, KpiMetric,
    ReasonGroup, Scorecard, ScorecardPart,
};
use trunkline_model::facts::{DirectoryFact, Role};
use trunkline_model::vocabulary::StepAction;

use crate::convert::{DecodeError, Field, WireEnum};
use crate::directory::v1 as wire;

message!(EvaluationForm {
    form_id, company_id, title, shares, pass_basis_points, sample_count, groups | queues as queue_ids
});
repeated!(EvaluationForm);
message!(EvaluationGroup { title, weight, questions });
repeated!(EvaluationGroup);
message!(EvaluationQuestion {
    key,
    text,
    answer,
    point_count_max,
    optional,
    critical,
    fatal,
    condition_key,
    condition_yes,
    choices,
    guidance
});
repeated!(EvaluationQuestion);
message!(EvaluationChoice { text, point_count });
repeated!(EvaluationChoice);
values!(AnswerKind as wire::AnswerKind [Yes, No, Scale, Choice]);
values!(ErrorClass as wire::ErrorClass [Customer, Business, Compliance]);
message!(Scorecard { scorecard_id, title, parts, evaluation_count_min, bonus | teams as team_ids });
repeated!(Scorecard);
message!(ScorecardPart { metric, weight, floor_hundredths, target_hundredths, wrap_up_codes });
repeated!(ScorecardPart);
values!(KpiMetric as wire::KpiMetric [Quality, Adherence, MissedOffers, Results, Csat, FirstContactResolution]);
message!(ReasonGroup { topic, reasons });
repeated!(ReasonGroup);

impl Field for Option<ErrorClass> {
    type Wire = i32;

    fn to_wire(&self) -> i32 {
        self.map_or(0, WireEnum::to_number)
    }

    fn from_wire(wire: i32, field: &'static str) -> Result<Self, DecodeError> {
        if wire == 0 { Ok(None) } else { ErrorClass::from_number(wire, field).map(Some) }
    }
}

/// Whether a definition has something of quality management, which readers before version 18 would drop or refuse.
pub(in crate::convert) fn defines_quality(fact: &DirectoryFact) -> bool {
    match fact {
        DirectoryFact::OperatorDefined(it) => !it.scorecards.is_empty(),
        DirectoryFact::CompanyDefined(it) => {
            !it.evaluation_forms.is_empty()
                || !it.contact_reasons.is_empty()
                || it.terms.iter().any(|it| it.metric.of_quality())
        }
        DirectoryFact::FlowDefined(it) => {
            it.steps.iter().any(|it| matches!(it.act, StepAction::Rating { .. }))
        }
        DirectoryFact::PersonDefined(it) => it.role == Role::Evaluator,
        _ => false,
    }
}

pub(in crate::convert) fn has_choices_or_guidance(form: &EvaluationForm) -> bool {
    form.questions().any(|it| !it.choices.is_empty() || !it.guidance.is_empty())
}

pub fn evaluation_form(form: &EvaluationForm) -> Option<wire::EvaluationForm> {
    form.to_wire()
}

/// The metric of a wire number; `None` when it is unspecified or unknown.
pub fn kpi_metric(number: i32) -> Option<KpiMetric> {
    KpiMetric::from_number(number, "metric").ok()
}
