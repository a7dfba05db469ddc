//! Writes a company's exam and trial.

use trunkline_model::facts::{Exam, ExamQuestion, Trial};

use super::tree::{Map, span};

pub(super) fn exam(it: &Exam) -> Map {
    let question = |it: &ExamQuestion| {
        Map::default().text("text", &it.text).texts("right", &it.right).texts("wrong", &it.wrong)
    };
    Map::default()
        .text("id", &it.exam_id)
        .text("title", &it.title)
        .count("version", it.version, 1)
        .flag("voluntary", it.voluntary)
        .count("draw", it.drawn_count, 0)
        .percent("pass_mark", it.pass_basis_points, 8_000)
        .text("time_limit", span(it.time_limit_ms))
        .text("pause", span(it.pause_ms))
        .text("validity", span(it.validity_ms))
        .text("grace", span(it.grace_ms))
        .parts("questions", it.questions.iter().map(question))
}

pub(super) fn trial(it: &Trial) -> Map {
    Map::default()
        .text("id", &it.trial_id)
        .text("from", &it.first_date)
        .text("to", &it.last_date)
        .texts("terms", &it.terms)
        .count("evaluations_min", it.evaluation_count_min, 0)
}
