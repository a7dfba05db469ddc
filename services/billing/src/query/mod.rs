//! Reads the ledgers of all cells, here or in the processes that follow them (docs/adr/0095-ledger-for-each-cell.md).

mod answer;
mod company;
mod source;

use std::collections::BTreeMap;

use futures::future::try_join_all;
use tonic::Status;
use trunkline_billing_api::v1::{
    GetBillingStateResponse, LedgerQuery, ReadCellLedgerRequest, ReadCellLedgerResponse,
};
use trunkline_billing_rules::{Unpriced, state_hash_of};
use trunkline_model::kernel::SetHash;
use trunkline_model::vocabulary::{Cell, CompanyId, IdError, Month};
use trunkline_runtime::error_chain;
use trunkline_runtime::grpc::{RejectionKind, status_of};

pub(crate) use self::answer::CellLedgerApi;
pub(crate) use self::company::CompanyLedger;
use self::source::LedgerSource;
use crate::store::{DatabaseError, unpriced_of};
use crate::view::SharedView;

/// Why work failed that uses the store of cell 0 together with a [`CompanyLedger`].
#[derive(Debug, thiserror::Error)]
pub(crate) enum LedgerReadError {
    #[error(transparent)]
    Store(#[from] DatabaseError),
    #[error(transparent)]
    Cell(#[from] Status),
}

impl LedgerReadError {
    /// Sets the store's failure apart, because only that one ends a tenure or starts a rebuild.
    pub fn nested<T>(result: Result<T, Self>) -> Result<Result<T, Status>, DatabaseError> {
        match result {
            Ok(it) => Ok(Ok(it)),
            Err(Self::Cell(status)) => Ok(Err(status)),
            Err(Self::Store(error)) => Err(error),
        }
    }
}

pub(crate) fn parse_month(text: &str) -> Result<Month, Status> {
    let message = || format!("`{text}` is not a month: expected YYYY-MM");
    Month::parse(text).ok_or_else(|| status_of(RejectionKind::InvalidArgument, "MALFORMED_MONTH", message()))
}

pub(crate) fn bad_id(error: &IdError) -> Status {
    status_of(RejectionKind::InvalidArgument, "MALFORMED_ID", error.to_string())
}

pub(crate) fn unreadable(error: &DatabaseError) -> Status {
    let reason = error_chain(error);
    // These errors are expected while the store is replaced or the process stops.
    if !matches!(error, DatabaseError::Closed | DatabaseError::Replaced) {
        tracing::warn!(reason, "the ledger cannot be read");
    }
    status_of(RejectionKind::Unavailable, "LEDGER_UNREADABLE", reason)
}

/// The refusal on which a client asks another process, and waits through a hand-over.
pub(crate) fn not_caught_up(cell: Cell, reason: &str) -> Status {
    let message = format!("billing has not caught up in cell {cell}: {reason}");
    status_of(RejectionKind::Unavailable, "NOT_CAUGHT_UP", message)
}

fn request(query: LedgerQuery, company_id: Option<&CompanyId>) -> ReadCellLedgerRequest {
    let company_id = company_id.map(ToString::to_string).unwrap_or_default();
    ReadCellLedgerRequest { query: query.into(), company_id, ..Default::default() }
}

/// Asks every cell at once. The answers are in the order of the cells.
async fn ask_all(
    view: &SharedView,
    request: ReadCellLedgerRequest,
) -> Result<Vec<(LedgerSource, ReadCellLedgerResponse)>, Status> {
    let cell_count = view.lock().cell_count;
    try_join_all((0..cell_count).map(|cell| LedgerSource::find(view, Cell(cell), &request))).await
}

/// The time without a price, of all companies.
pub(crate) async fn unpriced(view: &SharedView) -> Result<Unpriced, Status> {
    let answers = ask_all(view, request(LedgerQuery::Unpriced, None)).await?;
    Ok(unpriced_of(answers.into_iter().flat_map(|(_, it)| it.unpriced)))
}

/// The digest and the counts of all cells together, as a replay into one ledger gives them.
pub(crate) async fn state(view: &SharedView) -> Result<GetBillingStateResponse, Status> {
    let (mut state, mut entries) = (GetBillingStateResponse::default(), SetHash::default());
    let mut sequences = BTreeMap::<String, u64>::new();
    for (_, answer) in ask_all(view, request(LedgerQuery::Totals, None)).await? {
        let totals = answer.totals.unwrap_or_default();
        entries.merge(&SetHash::from_numbers(totals.entries_digest.try_into().unwrap_or_default()));
        state.item_count += totals.item_count;
        state.unrated_count += totals.unrated_count;
        for it in answer.sequences {
            let last = sequences.entry(it.company_id).or_default();
            *last = it.sequence.max(*last);
        }
    }
    state.state_hash = state_hash_of(&entries, &sequences).to_string();
    Ok(state)
}

/// The last sequence of a company's stream in a cell.
pub(crate) async fn sequence(view: &SharedView, cell: Cell, company_id: &CompanyId) -> Result<u64, Status> {
    let (_, answer) =
        LedgerSource::find(view, cell, &request(LedgerQuery::Sequence, Some(company_id))).await?;
    Ok(answer.sequences.first().map_or(0, |it| it.sequence))
}
