//! Converts evaluation forms, scorecards and reasons for contact.

use trunkline_model::facts::quality::{
    AnswerKind, ContactReasons, ErrorClass, EvaluationForm, EvaluationGroup, EvaluationQuestion, KpiMetric,
    ReasonGroup, Scorecard, ScorecardPart,
};

use crate::convert::{DecodeError, Field, WireEnum};
use crate::directory::v1 as wire;

message!(EvaluationForm {
    form_id, company_id, title, shares, pass_basis_points, sample_count, groups | queues as queue_ids
});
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
    condition_yes
});
repeated!(EvaluationQuestion);
values!(AnswerKind as wire::AnswerKind [Yes, No, Scale]);
values!(ErrorClass as wire::ErrorClass [Customer, Business, Compliance]);
message!(Scorecard { scorecard_id, title, parts, evaluation_count_min, bonus | teams as team_ids });
message!(ScorecardPart { metric, weight, floor_hundredths, target_hundredths, wrap_up_codes });
repeated!(ScorecardPart);
values!(KpiMetric as wire::KpiMetric [Quality, Adherence, MissedOffers, Results, Csat, FirstContactResolution]);
message!(ContactReasons { company_id, groups });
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

/// A form, for a response.
pub fn evaluation_form(form: &EvaluationForm) -> Option<wire::EvaluationForm> {
    form.to_wire()
}

/// The metric of a wire number; `None` when it is unspecified or unknown.
pub fn kpi_metric(number: i32) -> Option<KpiMetric> {
    KpiMetric::from_number(number, "metric").ok()
}
