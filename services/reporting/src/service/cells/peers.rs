//! Reads a cell from the other processes of reporting.

use std::error::Error as _;
use std::net::SocketAddr;

use tokio::runtime::Handle;
use tonic::transport::Channel;
use tonic::{Code, Response, Status, Streaming};
use trunkline_model::vocabulary::Cell;
use trunkline_reporting_api::v1::ReadCellReportsResponse as Part;
use trunkline_reporting_api::v1::cell_report_service_client::CellReportServiceClient;
use trunkline_runtime::deadline;
use trunkline_runtime::grpc::{REQUEST_TIME_MAX, reason_of};
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime::tls::Identity;
use trunkline_runtime_host::agent_state_client::AgentStateClient;
use trunkline_runtime_host::owner_client::{OwnerClient, addresses};
use trunkline_runtime_host::platform::Platform;

use super::{QueryArgs, not_caught_up};

/// A part ends only between rows, and a contact can have long notes.
const PART_BYTES_MAX: usize = 64 << 20;

#[derive(Clone)]
pub(crate) struct ReportingPeers {
    owners: OwnerClient,
    runtime: Handle,
    shutdown: Shutdown,
}

/// The refusal of a process that lacks the cell. It has no reason, so the search neither waits nor prefers it to a real failure.
pub(super) fn elsewhere() -> Status {
    Status::unavailable("")
}

impl ReportingPeers {
    pub fn new(platform: &Platform, own: SocketAddr, shutdown: &Shutdown) -> Self {
        let (voters, mut configured) =
            (&platform.endpoints.agent_state, addresses(&platform.endpoints.reporting));
        if configured.is_empty() {
            // A search without any address would wait for one. Waiting is left to the client.
            configured.push(own.to_string());
        }
        let agent_state = (!voters.is_empty()).then(|| AgentStateClient::new(voters, platform.mint.clone()));
        let owners =
            OwnerClient::new(Identity::Reporting, "reports", configured, agent_state, REQUEST_TIME_MAX);
        Self { owners, runtime: Handle::current(), shutdown: shutdown.clone() }
    }

    /// Asks the cell's owner, then the others. Returns false, before any row, if none has the cell. Blocks.
    pub(super) fn read(
        &self,
        cell_count: u32,
        args: &QueryArgs,
        each: &mut dyn FnMut(&[u8]) -> Result<(), Status>,
    ) -> Result<bool, Status> {
        let cell = Cell(args.cell);
        self.owners.expect_cells(cell_count);
        let asked = self.owners.ask(Some(cell), REQUEST_TIME_MAX, |channel, _| open(channel, args.clone()));
        let (mut part, mut parts) = match self.wait(asked) {
            Ok(opened) => opened,
            Err(status) if is_refusal(&status) => return Err(status),
            Err(_) => return Ok(false),
        };
        loop {
            part.rows.iter().try_for_each(|row| each(row))?;
            if part.complete {
                return Ok(true);
            }
            part = match self.wait(parts.message()) {
                Ok(Some(part)) => part,
                Err(status) if is_refusal(&status) => return Err(status),
                Ok(None) | Err(_) => return Err(not_caught_up(cell)),
            };
        }
    }

    fn wait<T>(&self, answer: impl Future<Output = Result<T, Status>>) -> Result<T, Status> {
        self.runtime.block_on(async {
            tokio::select! {
                biased;
                () = self.shutdown.begun() => Err(elsewhere()),
                answer = deadline::timeout(REQUEST_TIME_MAX, Box::pin(answer)) => answer.unwrap_or_else(|_| Err(elsewhere())),
            }
        })
    }
}

/// Whether the query itself failed, and not the way to a book. An earlier release neither has nor permits the RPC.
fn is_refusal(status: &Status) -> bool {
    status.source().is_none()
        && reason_of(status).is_some()
        && !matches!(status.code(), Code::Unimplemented | Code::PermissionDenied)
}

/// Reads the first part too, so that a process that fails at once leads to the next one.
async fn open(channel: Channel, args: QueryArgs) -> Result<Response<(Part, Streaming<Part>)>, Status> {
    let mut client = CellReportServiceClient::new(channel).max_decoding_message_size(PART_BYTES_MAX);
    let opened = async {
        let mut parts = client.read_cell_reports(args).await?.into_inner();
        Ok(Response::new((parts.message().await?.ok_or_else(elsewhere)?, parts)))
    };
    opened.await.map_err(|status| if is_refusal(&status) { status } else { elsewhere() })
}
