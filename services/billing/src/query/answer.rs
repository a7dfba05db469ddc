//! Answers a query from a cell that this process follows. Its own requests use the same code path as those of other processes.

use std::time::Duration;

use futures::StreamExt as _;
use futures::stream::BoxStream;
use tokio::sync::mpsc;
use tonic::{Request, Response, Status};
use trunkline_billing_api::v1::cell_ledger_service_server::CellLedgerService;
use trunkline_billing_api::v1::{
    CompanySequence, LedgerQuery, LedgerTotals, ReadCellLedgerRequest, ReadCellLedgerResponse, SuspendedWork,
};
use trunkline_billing_rules::going_on;
use trunkline_model::facts::{BillingFact, LogFact as _, Meta, Recorded, UsageUnit};
use trunkline_model::vocabulary::{Cell, CompanyId, EventId, IdError, ItemId, Timestamp};
use trunkline_runtime::deadline;
use trunkline_runtime::grpc::{RejectionKind, status_of};

use super::{LedgerReadError, bad_id, parse_month, unreadable};
use crate::store::{DatabaseError, LedgerRow, Store, Waiting, encode_fact};
use crate::view::{LedgerRole, SharedView};

/// How long a standby may take to read to the ends of its logs. Then another process is asked.
const REFRESH_WITHIN: Duration = Duration::from_secs(3);
/// A part of an answer is sent when its facts reach this size.
const PART_BYTES: usize = 256 * 1024;
/// Parts that wait for their reader.
pub(super) const BUFFERED_PART_COUNT: usize = 4;

pub(super) type AnswerParts = BoxStream<'static, Result<ReadCellLedgerResponse, Status>>;

/// The refusal on which the next process is asked at once. Only the client of billing waits through a hand-over.
pub(super) fn ledger_away(message: &str) -> Status {
    status_of(RejectionKind::Unavailable, "LEDGER_AWAY", message)
}

pub(crate) struct CellLedgerApi(pub SharedView);

#[tonic::async_trait]
impl CellLedgerService for CellLedgerApi {
    type ReadCellLedgerStream = AnswerParts;

    async fn read_cell_ledger(
        &self,
        request: Request<ReadCellLedgerRequest>,
    ) -> Result<Response<AnswerParts>, Status> {
        let ledger = LocalLedger::caught_up(&self.0, request.get_ref()).await?;
        Ok(Response::new(ledger.stream(request.into_inner())))
    }
}

#[derive(Clone)]
pub(super) struct LocalLedger {
    pub view: SharedView,
    pub store: Store,
}

impl LocalLedger {
    /// The ledger of the request's cell, if it has read enough for the request.
    pub async fn caught_up(view: &SharedView, request: &ReadCellLedgerRequest) -> Result<Self, Status> {
        let cell = Cell(request.cell);
        // The owner may have answered with more than the standby's last batch has.
        let refreshed = CompanyId::parse(&request.company_id).ok().and_then(|company_id| {
            let view = view.lock();
            let lags =
                request.query() == LedgerQuery::Company && view.role(cell) == Some(LedgerRole::Standby);
            (lags && view.terms.cells_of(&company_id).contains(&cell)).then(|| view.refresh(cell))
        });
        if let Some(refreshed) = refreshed
            && !matches!(deadline::timeout(REFRESH_WITHIN, refreshed).await, Ok(Ok(())))
        {
            return Err(ledger_away("this standby of billing has not caught up"));
        }
        let locked = view.lock();
        // Two owners that are catching up may need each other's sequences.
        let ready = request.query() == LedgerQuery::Sequence || locked.role(cell).is_some();
        let store = locked.sessions.get(&cell).filter(|_| ready);
        let store = store.ok_or_else(|| ledger_away("no process that has its ledger answers"))?;
        Ok(Self { view: view.clone(), store: store.clone() })
    }

    pub fn stream(self, request: ReadCellLedgerRequest) -> AnswerParts {
        let (sender, mut parts) = mpsc::channel(BUFFERED_PART_COUNT);
        tokio::task::spawn_blocking(move || {
            let last = self.answer(&request, &mut |part| drop(sender.blocking_send(Ok(part))));
            let _ = sender.blocking_send(last);
        });
        futures::stream::poll_fn(move |context| parts.poll_recv(context)).boxed()
    }

    /// Returns the last part of the answer, and sends those before it. Blocks.
    pub fn answer(
        &self,
        request: &ReadCellLedgerRequest,
        send: &mut dyn FnMut(ReadCellLedgerResponse),
    ) -> Result<ReadCellLedgerResponse, Status> {
        let mut writer = PartWriter { part: ReadCellLedgerResponse::default(), byte_count: 0, send };
        let written = self.store.guarded(|_| LedgerReadError::nested(self.write(request, &mut writer)));
        written.map_err(|error| match error {
            DatabaseError::Closed | DatabaseError::Replaced => ledger_away(&error.to_string()),
            error => unreadable(&error),
        })??;
        Ok(ReadCellLedgerResponse { complete: true, ..writer.part })
    }

    fn write(
        &self,
        request: &ReadCellLedgerRequest,
        out: &mut PartWriter<'_>,
    ) -> Result<(), LedgerReadError> {
        let (store, reach) = (&self.store, (Timestamp(request.from_ms), Timestamp(request.to_ms)));
        let company_id = CompanyId::parse(&request.company_id).map_err(|it| bad_id(&it));
        let month = parse_month(&request.month);
        let last = |sequence| vec![CompanySequence { company_id: request.company_id.clone(), sequence }];
        match request.query() {
            LedgerQuery::Company => {
                let (cell, company_id) = (Cell(request.cell), company_id?);
                // The sessions first: one that ends meanwhile is then in the store.
                for fact in self.open_sessions(cell, &company_id, reach.1)? {
                    out.push(LedgerRow::Billing(&unrecorded(fact, cell, reach.1).map_err(|it| bad_id(&it))?));
                }
                out.part.found = store.sequence(&company_id)?.is_some();
            }
            LedgerQuery::Sequence => out.part.sequences = last(store.sequence(&company_id?)?.unwrap_or(0)),
            LedgerQuery::Entries => {
                out.part.sequences =
                    last(store.month_rows(&company_id?, month?, reach, |row| out.push(row))?);
            }
            LedgerQuery::Digest => out.part.digest = store.month_digest(&company_id?, month?, reach)?,
            LedgerQuery::Documents => {
                store.document_facts(&company_id?, |it| out.push(LedgerRow::Billing(&encode_fact(it))))?
            }
            LedgerQuery::Unpriced => out.part.unpriced = store.unpriced_rows(company_id.ok().as_ref())?,
            LedgerQuery::Suspended => {
                let after = (reach.0, request.item_id.clone());
                let page = store.waiting(&company_id?, &after, false, request.count as usize)?;
                out.part.suspended = page.iter().map(suspended_work).collect();
            }
            LedgerQuery::SuspendedItem => {
                let (company_id, item_id) =
                    (company_id?, ItemId::parse(&request.item_id).map_err(|it| bad_id(&it))?);
                out.part.found = store.suspended(&company_id, &item_id)?.is_some()
                    || store.released(&company_id, &item_id)?.is_some();
            }
            LedgerQuery::Totals => {
                let (totals, sequences) = store.totals_and_sequences()?;
                out.part.sequences = sequences
                    .into_iter()
                    .map(|(company_id, sequence)| CompanySequence { company_id, sequence })
                    .collect();
                out.part.totals = Some(LedgerTotals {
                    entries_digest: totals.entries.to_numbers().into(),
                    item_count: totals.item_count,
                    unrated_count: totals.unrated_count,
                });
            }
            LedgerQuery::Unspecified => return Err(ledger_away("the process is of an older release").into()),
        }
        Ok(())
    }

    fn open_sessions(
        &self,
        cell: Cell,
        company_id: &CompanyId,
        now: Timestamp,
    ) -> Result<Vec<BillingFact>, Status> {
        let view = self.view.lock();
        // The meter of a cell that has just been closed is gone, and its store may still answer.
        view.stores.get(&cell).ok_or_else(|| ledger_away("no process that has its ledger answers"))?;
        let (terms, meter) = (view.terms.clone(), view.meters.get(&cell).cloned());
        drop(view);
        Ok(going_on(&terms, meter.iter().flat_map(|it| it.sessions(now)), company_id))
    }
}

struct PartWriter<'a> {
    part: ReadCellLedgerResponse,
    byte_count: usize,
    send: &'a mut dyn FnMut(ReadCellLedgerResponse),
}

impl PartWriter<'_> {
    fn push(&mut self, row: LedgerRow<'_>) {
        let (rows, body) = match row {
            LedgerRow::Billing(body) => (&mut self.part.facts, body),
            LedgerRow::Figures(body) => (&mut self.part.figures, body),
        };
        rows.push(body.to_vec().into());
        self.byte_count += body.len();
        if self.byte_count >= PART_BYTES {
            (self.send)(std::mem::take(&mut self.part));
            self.byte_count = 0;
        }
    }
}

/// Encodes a fact that is in no log. Its reader ignores the meta.
fn unrecorded(fact: BillingFact, cell: Cell, now: Timestamp) -> Result<Vec<u8>, IdError> {
    let meta = Meta {
        event_id: EventId::from_name("open")?,
        cell,
        stream: fact.stream(),
        sequence: 1,
        occurred_at: now,
        recorded_at: now,
        correlation_id: None,
        causation_id: None,
        traceparent: String::new(),
    };
    Ok(encode_fact(&Recorded { meta, fact }))
}

fn suspended_work(it: &Waiting) -> SuspendedWork {
    let work = &it.work;
    let reason = match &work.measured {
        Ok(_) => "no contract is for it".to_owned(),
        Err(contradiction) => contradiction.to_string(),
    };
    SuspendedWork {
        item_id: work.item_id.to_string(),
        reason,
        unit: work.unit.map_or("", UsageUnit::as_str).to_owned(),
        contact_id: work.contact_id.as_ref().map(ToString::to_string).unwrap_or_default(),
        agent_id: work.agent_id.as_ref().map(ToString::to_string).unwrap_or_default(),
        session_id: work.session_id.as_ref().map(ToString::to_string).unwrap_or_default(),
        ended_at_ms: work.ended_at.0,
        measured_ms: work.measured.map_or(0, |it| it.0),
        cause_event_ids: work.causes.iter().map(ToString::to_string).collect(),
        contradictory: work.measured.is_err(),
    }
}
