//! A statement and its entries as responses.

use trunkline_billing_api::v1::{
    GetReconciliationResponse, ReconciliationEntry, ReconciliationRow, ReconciliationSection,
};
use trunkline_billing_rules::{
    EntrySubject, InvoiceLine, RowKind, SectionSource, Statement, StatementEntry, StatementRow,
};
use trunkline_invoices::Language;

use crate::service::lines::explained_lines;

/// Without company, month and invoice.
pub(super) fn statement(it: &Statement, language: Language) -> GetReconciliationResponse {
    // A line's name depends on the other lines of its invoice, so all are named together.
    let lines: Vec<InvoiceLine> =
        it.sections.iter().flat_map(|it| &it.lines).chain(&it.other_lines).cloned().collect();
    let mut lines = explained_lines(&lines, it.currency, language).into_iter();
    let sections = it.sections.iter().map(|it| {
        let counted = match (it.source, it.timed) {
            (SectionSource::Report, true) => "talk, hold and wrap-up in the report",
            (SectionSource::Report, false) => "contacts handled in the report",
            (SectionSource::Timesheets, _) => "the team's signed-in time in the timesheets",
            (SectionSource::Contacts, _) => "the time on the month's contacts",
            (SectionSource::Ledger, _) => "counted items; reports do not have them",
        };
        let mut rows: Vec<ReconciliationRow> = it.rows.iter().map(|each| row(each, it.timed)).collect();
        rows.first_mut().into_iter().for_each(|first| counted.clone_into(&mut first.label));
        ReconciliationSection {
            contract_id: it.contract.as_ref().map(|(id, _)| id.to_string()).unwrap_or_default(),
            version: it.contract.as_ref().map_or(0, |(_, version)| *version),
            price: it.price.clone(),
            source: it.source.as_str().to_owned(),
            timed: it.timed,
            from_ms: it.period.0.0,
            to_ms: it.period.1.0,
            rows,
            lines: lines.by_ref().take(it.lines.len()).collect(),
        }
    });
    let sections = sections.collect();
    GetReconciliationResponse {
        currency: it.currency.map(|it| it.to_string()).unwrap_or_default(),
        report: it.report.iter().map(|it| row(it, it.kind != RowKind::Handled)).collect(),
        sections,
        other_lines: lines.collect(),
        net_micros: it.net_micros,
        unexplained_count: it.unexplained_count(),
        ..GetReconciliationResponse::default()
    }
}

pub(super) fn entry(it: &StatementEntry) -> ReconciliationEntry {
    let (duration_ms, piece_count) = quantity(it.quantity, it.timed);
    let mut entry = ReconciliationEntry {
        row: it.row.clone(),
        queue_id: it.queue_id.as_ref().map(ToString::to_string).unwrap_or_default(),
        began_at_ms: it.began_at.map_or(0, |at| at.0),
        amount_micros: it.amount.map_or(0, |it| it.micros),
        currency: it.amount.map(|it| it.currency.to_string()).unwrap_or_default(),
        duration_ms,
        piece_count,
        ..ReconciliationEntry::default()
    };
    match &it.subject {
        EntrySubject::Contact(id) => entry.contact_id = id.to_string(),
        EntrySubject::Agent(id) => entry.agent_id = id.to_string(),
        EntrySubject::Item(id) => entry.item_id = id.to_string(),
        EntrySubject::Line(id) => entry.line_id.clone_from(id),
        EntrySubject::Month => {}
    }
    entry
}

fn row(it: &StatementRow, timed: bool) -> ReconciliationRow {
    let (duration_ms, piece_count) = quantity(it.quantity, timed);
    ReconciliationRow {
        row: it.id.clone(),
        kind: it.kind.as_str().to_owned(),
        detail: it.kind.detail().to_owned(),
        label: it.kind.label(),
        duration_ms,
        piece_count,
        entry_count: it.entry_count,
    }
}

/// As milliseconds and pieces, one of which is zero.
fn quantity(quantity: i64, timed: bool) -> (i64, i32) {
    let pieces = i32::try_from(quantity).unwrap_or(if quantity < 0 { i32::MIN } else { i32::MAX });
    if timed { (quantity, 0) } else { (0, pieces) }
}
