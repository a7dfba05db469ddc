//! Evaluation forms and scorecards in a list of changes.

use trunkline_model::facts::quality::{EvaluationForm, Scorecard, ScorecardPart};

use super::percent_text;

/// With each group's share of the score, which is not its weight where weights are multipliers.
pub(super) fn form_text(form: &EvaluationForm) -> String {
    let groups = form.groups.iter().zip(form.group_shares());
    let groups: Vec<String> =
        groups.map(|(group, share)| format!("{} {}", group.title, percent_text(share))).collect();
    let (pass, groups) = (percent_text(form.pass_basis_points), groups.join(", "));
    format!(
        "{} `{}` {:?} ({groups}; pass {pass}; {} a week)",
        form.form_id, form.title, form.queues, form.sample_count
    )
}

pub(super) fn scorecard_text(card: &Scorecard) -> String {
    let part = |it: &ScorecardPart| {
        let [floor, target] =
            [it.floor_hundredths, it.target_hundredths].map(|it| percent_text(it).replace(" %", ""));
        let codes: String = it.wrap_up_codes.iter().map(|code| format!(" {code}")).collect();
        format!("{} × {}{codes} from {floor} to {target}", it.weight, it.metric.as_str())
    };
    let parts = card.parts.iter().map(part).collect::<Vec<_>>().join(", ");
    let bonus = card.bonus.map(|it| format!("; bonus {it}")).unwrap_or_default();
    format!(
        "{} `{}` {:?} ({parts}; {} evaluations{bonus})",
        card.scorecard_id, card.title, card.teams, card.evaluation_count_min
    )
}
