//! Passes each fact to the modules that keep rows. A row is folded from one log, so the order between the logs does not matter.

use trunkline_model::facts::quality::QualityFact;
use trunkline_model::facts::{AgentFact, ContactFact, Recorded};
use trunkline_model::kernel::rows::{Rows, RowsMut, read, write};

use crate::{contacts, evaluations, figures};

/// Folds a fact of the quality log, unless the rows have it: a file of an earlier release may be ahead of its readers' positions.
pub fn fold_quality(rows: &mut dyn RowsMut, recorded: &Recorded<QualityFact>) {
    let meta = &recorded.meta;
    if meta.sequence <= last_sequence(rows, &meta.stream) {
        return;
    }
    write(rows, &format!("sequence/{}", meta.stream), &meta.sequence);
    crate::exams::fold(rows, recorded);
    crate::trials::fold(rows, recorded);
    contacts::fold_reason(rows, recorded);
    crate::speech::fold_quality(rows, recorded);
    evaluations::fold(rows, recorded);
    evaluations::calibrations::fold(rows, recorded);
    crate::drafts::fold(rows, recorded);
    figures::terms::fold(rows, recorded);
    figures::kpis::fold(rows, recorded);
    figures::contests::fold(rows, recorded);
}

pub fn fold_contact(rows: &mut dyn RowsMut, recorded: &Recorded<ContactFact>) {
    contacts::fold(rows, recorded);
    crate::bots::fold(rows, recorded);
    crate::speech::fold_contact(rows, recorded);
}

pub fn fold_agent(rows: &mut dyn RowsMut, recorded: &Recorded<AgentFact>) {
    contacts::fold_work(rows, recorded);
}

/// The number of a stream's last fact; zero before the first.
pub(crate) fn last_sequence(rows: &dyn Rows, stream: &str) -> u64 {
    read(rows, &format!("sequence/{stream}")).unwrap_or(0)
}
