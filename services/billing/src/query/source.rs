//! Finds the process that answers for a cell's ledger, and reads from it.

use std::error::Error as _;
use std::time::Duration;

use futures::StreamExt as _;
use tokio::runtime::Handle;
use tokio::sync::mpsc;
use tonic::transport::Channel;
use tonic::{Code, Response, Status};
use trunkline_billing_api::v1::cell_ledger_service_client::CellLedgerServiceClient;
use trunkline_billing_api::v1::{LedgerQuery, ReadCellLedgerRequest, ReadCellLedgerResponse};
use trunkline_model::vocabulary::Cell;
use trunkline_runtime::deadline;
use trunkline_runtime::grpc::{REQUEST_TIME_MAX, reason_of};

use super::answer::{AnswerParts, BUFFERED_PART_COUNT, LocalLedger, ledger_away};
use super::not_caught_up;
use crate::view::SharedView;

/// How long the search for a process may take, with its first answer.
const FOUND_WITHIN: Duration = Duration::from_secs(10);
/// One fact can be as large as a record of the log.
const PART_BYTES_MAX: usize = 64 << 20;

/// One process's ledger of a cell. All queries for one answer go to the same process: another one may have read less.
pub(super) struct LedgerSource {
    pub cell: Cell,
    location: LedgerLocation,
}

enum LedgerLocation {
    Local(LocalLedger),
    Remote(Channel, Handle),
}

impl LedgerSource {
    /// Asks this process, then the cell's owner, then the others. Returns the first that answers, and its answer in one part.
    pub async fn find(
        view: &SharedView,
        cell: Cell,
        request: &ReadCellLedgerRequest,
    ) -> Result<(Self, ReadCellLedgerResponse), Status> {
        let request = &ReadCellLedgerRequest { cell: cell.0, ..request.clone() };
        let (peers, only_store) = {
            let view = view.lock();
            // The state of a single cell shows its progress while it catches up.
            let ungated = view.cell_count == 1 && request.query() == LedgerQuery::Totals;
            (view.peers.clone(), view.stores.get(&cell).filter(|_| ungated).cloned())
        };
        let local = match only_store {
            Some(store) => Ok(LocalLedger { view: view.clone(), store }),
            None => LocalLedger::caught_up(view, request).await,
        };
        let local = async {
            let ledger = local?;
            let answer = joined(ledger.clone().stream(request.clone())).await?;
            Ok::<_, Status>((LedgerLocation::Local(ledger), answer))
        };
        let found = match (local.await, peers) {
            (Ok(found), _) => Ok(found),
            (Err(refused), None) => Err(refused),
            (Err(_), Some(peers)) => {
                let attempt = |channel: Channel, _| async move {
                    let answer = joined(call(channel.clone(), request.clone()).await?).await?;
                    Ok(Response::new((LedgerLocation::Remote(channel, Handle::current()), answer)))
                };
                Box::pin(peers.ask(Some(cell), FOUND_WITHIN, attempt)).await
            }
        };
        let (location, answer) = found.map_err(|status| refusal(cell, status))?;
        Ok((Self { cell, location }, answer))
    }

    pub fn is_local(&self) -> bool {
        matches!(self.location, LedgerLocation::Local(_))
    }

    /// Gives each part of the answer to `take`. Blocks.
    pub fn read(
        &self,
        request: &ReadCellLedgerRequest,
        mut take: impl FnMut(ReadCellLedgerResponse) -> Result<(), Status>,
    ) -> Result<(), Status> {
        let request = ReadCellLedgerRequest { cell: self.cell.0, ..request.clone() };
        match &self.location {
            LedgerLocation::Local(ledger) => {
                let mut failure = None;
                let mut send = |part| failure = failure.take().or_else(|| take(part).err());
                let last = ledger.answer(&request, &mut send).map_err(|status| refusal(self.cell, status))?;
                failure.map_or_else(|| take(last), Err)
            }
            LedgerLocation::Remote(channel, runtime) => {
                let (sender, mut parts) = mpsc::channel(BUFFERED_PART_COUNT);
                runtime.spawn(forward(channel.clone(), request, sender));
                loop {
                    let part = parts.blocking_recv().unwrap_or_else(|| Err(incomplete()));
                    let part = part.map_err(|status| refusal(self.cell, status))?;
                    if part.complete {
                        return take(part);
                    }
                    take(part)?;
                }
            }
        }
    }
}

/// Tells the client to wait, unless the cell's ledger is damaged.
fn refusal(cell: Cell, status: Status) -> Status {
    if reason_of(&status) == Some("LEDGER_UNREADABLE") {
        status
    } else {
        not_caught_up(cell, status.message())
    }
}

fn incomplete() -> Status {
    ledger_away("the answer about its ledger is incomplete")
}

async fn call(channel: Channel, request: ReadCellLedgerRequest) -> Result<AnswerParts, Status> {
    let mut client = CellLedgerServiceClient::new(channel).max_decoding_message_size(PART_BYTES_MAX);
    match client.read_cell_ledger(request).await {
        Ok(parts) => Ok(parts.into_inner().boxed()),
        Err(status) if status.code() == Code::Unimplemented => {
            Err(ledger_away("the process is of an older release"))
        }
        // A query changes nothing, so any broken connection leads to the next process.
        Err(status) if status.source().is_some() && status.code() != Code::Unavailable => Err(incomplete()),
        Err(status) => Err(status),
    }
}

async fn joined(mut parts: AnswerParts) -> Result<ReadCellLedgerResponse, Status> {
    let mut facts = Vec::new();
    loop {
        let mut part = parts.next().await.ok_or_else(incomplete)??;
        facts.append(&mut part.facts);
        if part.complete {
            return Ok(ReadCellLedgerResponse { facts, ..part });
        }
    }
}

/// Passes an answer on to a blocking thread, until it ends or stalls.
async fn forward(
    channel: Channel,
    request: ReadCellLedgerRequest,
    sender: mpsc::Sender<Result<ReadCellLedgerResponse, Status>>,
) {
    let mut parts =
        call(channel, request).await.unwrap_or_else(|it| futures::stream::iter([Err(it)]).boxed());
    while let Ok(Some(part)) = deadline::timeout(REQUEST_TIME_MAX, parts.next()).await {
        if sender.send(part).await.is_err() {
            return;
        }
    }
}
