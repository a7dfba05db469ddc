//! Exams and trials in words.

use trunkline_model::facts::{Exam, Trial};

use super::{percent_text, span_text};

pub(super) fn exam_text(it: &Exam) -> String {
    let count = if it.drawn_count == 0 { it.questions.len() } else { it.drawn_count as usize };
    let [limit, pause, validity, grace] =
        [it.time_limit_ms, it.pause_ms, it.validity_ms, it.grace_ms].map(span_text);
    format!(
        "{} `{}` version {} ({}; {} of {count} questions in {limit}; pause {pause}; valid {validity}; grace {grace})",
        it.exam_id,
        it.title,
        it.version,
        if it.voluntary { "voluntary" } else { "required" },
        percent_text(it.pass_basis_points)
    )
}

pub(super) fn trial_text(it: &Trial) -> String {
    let terms: String = it.terms.iter().map(|name| format!("; `{name}`")).collect();
    let Trial { trial_id, first_date, last_date, evaluation_count_min, .. } = it;
    format!("{trial_id} from {first_date} to {last_date} ({evaluation_count_min} evaluations{terms})")
}
