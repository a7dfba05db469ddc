//! The monthly results of contract terms about quality, on which invoices base credits and bonuses.

use trunkline_directory_rules::Directory;
use trunkline_model::facts::Recorded;
use trunkline_model::facts::quality::{QualityFact, TermFigure};
use trunkline_model::kernel::rows::{Order, Rows, RowsMut, below, read, write};
use trunkline_model::vocabulary::{CompanyId, ContactId, Millis, Term, Timestamp};

use super::ContactSelection;
use crate::{Decision, LocalMonth};

/// The terms about quality that a company had when a month ended; before its first definition, those of that one.
pub fn agreed(directory: &Directory, company_id: &CompanyId, month: &LocalMonth) -> Vec<Term> {
    let company = directory.company_or_first(company_id, month.period.end - Millis(1));
    company.iter().flat_map(|it| &it.terms).filter(|it| it.metric.of_quality()).cloned().collect()
}

/// The revision and the figures that were last published for a month.
pub fn published(
    rows: &dyn Rows,
    company_id: &CompanyId,
    month: &LocalMonth,
) -> Option<(u32, Vec<TermFigure>)> {
    read(rows, &format!("terms/{company_id}/{}", month.month))
}

/// The months up to `last` that have no figures, back to the company's first served contact. An import adds such months.
pub fn unpublished(rows: &dyn Rows, company_id: &CompanyId, last: &LocalMonth) -> Vec<LocalMonth> {
    let first = below::<(Timestamp, ContactId)>(rows, &format!("served/{company_id}/"), Order::Ascending, 1);
    let has_contacts = |month: &LocalMonth| first.first().is_some_and(|(at, _)| *at < month.period.end);
    let months = std::iter::successors(Some(last.clone()), |it| it.previous().filter(has_contacts));
    months.filter(|it| published(rows, company_id, it).is_none()).collect()
}

pub fn measure(rows: &dyn Rows, company_id: &CompanyId, month: &LocalMonth, term: &Term) -> TermFigure {
    let selection = ContactSelection {
        company_id: company_id.clone(),
        queues: term.queues.clone(),
        period: month.period.clone(),
    };
    let (numerator, denominator) =
        selection.figures_for(rows, term.metric).ratio(term.metric).unwrap_or_default();
    TermFigure { term: term.name.clone(), numerator, denominator }
}

/// Publishes figures unless they stand already. Those of evaluations are measured again, since a release may have come between.
pub fn publish(
    decision: &mut Decision<'_>,
    company_id: &CompanyId,
    month: &LocalMonth,
    mut figures: Vec<TermFigure>,
) {
    for term in agreed(decision.directory, company_id, month).iter().filter(|it| it.metric.of_evaluations()) {
        if let Some(figure) = figures.iter_mut().find(|it| it.term == term.name) {
            *figure = measure(decision.rows(), company_id, month, term);
        }
    }
    let (revision, before) = published(decision.rows(), company_id, month).unwrap_or_default();
    if before != figures {
        let (company_id, month, revision) = (company_id.clone(), month.month.to_string(), revision + 1);
        decision.record(QualityFact::QualityTermsPublished { company_id, month, revision, figures });
    }
}

/// Publishes a month again after a late evaluation, an appeal or a correction.
pub(crate) fn revise(decision: &mut Decision<'_>, company_id: &CompanyId, month: &LocalMonth) {
    if let Some((_, figures)) = published(decision.rows(), company_id, month) {
        publish(decision, company_id, month, figures);
    }
}

pub(crate) fn fold(rows: &mut dyn RowsMut, recorded: &Recorded<QualityFact>) {
    if let QualityFact::QualityTermsPublished { company_id, month, revision, figures } = &recorded.fact {
        write(rows, &format!("terms/{company_id}/{month}"), &(*revision, figures.clone()));
    }
}
