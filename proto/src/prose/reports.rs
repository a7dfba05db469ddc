//! Describes the facts of the reports log.

use trunkline_model::facts::ReportFact;

use super::short;

pub(super) fn report(fact: &ReportFact) -> String {
    match fact {
        ReportFact::FiguresPublished(it) => {
            let count = it.figures.len();
            let published =
                format!("{count} figures of {} for {} published", short(&it.company_id), it.period);
            let because = it.cause.as_ref().map(|cause| format!(" because of {}", short(cause)));
            let because = because.unwrap_or_default();
            let rules = if it.rule_change.is_empty() { "" } else { " under corrected counting rules" };
            match it.corrections.len() {
                0 => published,
                corrected => {
                    format!("{published} again, {corrected} corrected{because}{rules}")
                }
            }
        }
    }
}
