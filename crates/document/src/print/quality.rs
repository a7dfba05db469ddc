//! Evaluation forms, reasons for contact and scorecards as a document has them.

use trunkline_directory_rules::percent_text;
use trunkline_model::facts::quality::{
    ErrorClass, EvaluationChoice, EvaluationForm, EvaluationGroup, EvaluationQuestion, KpiMetric,
    ReasonGroup, Scorecard, ScorecardPart,
};

use super::tree::Map;

pub(super) fn form(it: &EvaluationForm) -> Map {
    let group = |it: &EvaluationGroup| {
        Map::default()
            .text("title", &it.title)
            .count("weight", it.weight, 1)
            .parts("questions", it.questions.iter().map(question))
    };
    Map::default()
        .text("id", &it.form_id)
        .text("title", &it.title)
        .texts("queues", &it.queues)
        .when("weights", it.shares, "shares")
        .percent("pass", it.pass_basis_points, 8_000)
        .count("sample", it.sample_count, 2)
        .parts("groups", it.groups.iter().map(group))
}

fn question(it: &EvaluationQuestion) -> Map {
    let choice =
        |it: &EvaluationChoice| Map::default().text("text", &it.text).number("points", it.point_count);
    let implied_points = it.choices.iter().map(|it| it.point_count).max().unwrap_or(1);
    Map::default()
        .text("key", &it.key)
        .text("text", &it.text)
        .word("answer", it.answer.as_str(), "yes")
        .parts("choices", it.choices.iter().map(choice))
        .nonempty("guidance", &it.guidance)
        .count("points", it.point_count_max, implied_points.into())
        .flag("optional", it.optional)
        .optional("critical", it.critical.map(ErrorClass::as_str))
        .flag("fatal", it.fatal)
        .nonempty(if it.condition_yes { "if_yes" } else { "if_no" }, &it.condition_key)
}

pub(super) fn reasons(it: &ReasonGroup) -> Map {
    Map::default().text("topic", &it.topic).texts("reasons", &it.reasons)
}

pub(super) fn scorecard(it: &Scorecard) -> Map {
    let part = |it: &ScorecardPart| {
        let value = |hundredths: u32| match it.metric {
            KpiMetric::Results => (hundredths / 100).to_string(),
            _ => percent_text(hundredths),
        };
        Map::default()
            .text("metric", it.metric.as_str())
            .number("weight", it.weight)
            .text("floor", value(it.floor_hundredths))
            .text("target", value(it.target_hundredths))
            .texts("wrap_up_codes", &it.wrap_up_codes)
    };
    Map::default()
        .text("id", &it.scorecard_id)
        .text("title", &it.title)
        .texts("teams", &it.teams)
        .count("evaluations_min", it.evaluation_count_min, 4)
        .optional("bonus", it.bonus)
        .parts("parts", it.parts.iter().map(part))
}
