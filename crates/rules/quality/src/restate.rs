//! Carries a changed score into the figures of its month.

use crate::evaluations::Evaluation;
use crate::{Decision, LocalMonth, figures};

/// A score that counts has changed, so what was stated for its month is stated again.
pub(crate) fn restate(decision: &mut Decision<'_>, it: &Evaluation) {
    if let Some(month) = LocalMonth::holding(decision.directory, decision.now, it.ended_at) {
        figures::terms::revise(decision, &it.company_id, &month);
        figures::kpis::restate(decision, &it.agent_id, month);
    }
}
