//! Answers the queries of other processes.

use futures::stream::BoxStream;
use prost::Message as _;
use tonic::{Request, Response, Status};
use trunkline_reporting_api::v1::cell_report_service_server::CellReportService;
use trunkline_reporting_api::v1::{CellQuery, ReadCellReportsResponse as Part};

use super::peers::elsewhere;
use super::{BookQuery, Emit, QueryArgs, QueryContext, QueryRow, publishing, state};
use crate::service::{
    ReportingApi, agent_desk, audio_quality, contacts, desk, live, personal, reported_work, snapshot, spans,
    timesheets,
};

const PART_BYTES: usize = 256 << 10;

#[tonic::async_trait]
impl CellReportService for ReportingApi {
    type ReadCellReportsStream = BoxStream<'static, Result<Part, Status>>;

    async fn read_cell_reports(
        &self,
        request: Request<QueryArgs>,
    ) -> Result<Response<Self::ReadCellReportsStream>, Status> {
        let args = request.into_inner();
        let book = self.usable_book(&args).filter(|_| self.configuration().is_ok()).ok_or_else(elsewhere)?;
        self.streaming(move |reports, send| answer(QueryContext { reports, book: &book, args: &args }, send))
            .await
    }
}

fn answer(cell: QueryContext<'_>, send: Emit<'_, Part>) -> Result<(), Status> {
    match cell.args.query() {
        // A query of a later release.
        CellQuery::Unspecified => Err(elsewhere()),
        CellQuery::Watermarks => encode(&state::WATERMARKS, cell, send),
        CellQuery::State => encode(&state::STATE, cell, send),
        CellQuery::Visits => encode(&snapshot::VISITS, cell, send),
        CellQuery::ContactIds => encode(&contacts::CONTACT_IDS, cell, send),
        CellQuery::Contacts => encode(&contacts::CONTACTS, cell, send),
        CellQuery::LiveContacts => encode(&contacts::LIVE_CONTACTS, cell, send),
        CellQuery::Voicemails => encode(&contacts::VOICEMAILS, cell, send),
        CellQuery::Callbacks => encode(&contacts::CALLBACKS, cell, send),
        CellQuery::RetainedContacts => encode(&personal::RETAINED_CONTACTS, cell, send),
        CellQuery::FirstArrival => encode(&publishing::FIRST_ARRIVAL, cell, send),
        CellQuery::ReportedWork => encode(&reported_work::REPORTED_WORK, cell, send),
        CellQuery::Timesheets => encode(&timesheets::TIMESHEETS, cell, send),
        CellQuery::Time => encode(&timesheets::TIME, cell, send),
        CellQuery::Quarters => encode(&timesheets::QUARTERS, cell, send),
        CellQuery::Spans => encode(&spans::SPANS, cell, send),
        CellQuery::AudioQuality => encode(&audio_quality::AUDIO_QUALITY, cell, send),
        CellQuery::LiveCounts => encode(&live::LIVE_COUNTS, cell, send),
        CellQuery::SignedIn => encode(&live::SIGNED_IN, cell, send),
        CellQuery::DeskContact => encode(&desk::DESK_CONTACT, cell, send),
        CellQuery::TransferTargets => encode(&agent_desk::TRANSFER_TARGETS, cell, send),
        CellQuery::AgentQueues => encode(&agent_desk::AGENT_QUEUES, cell, send),
    }
}

fn encode<R: QueryRow>(
    query: &BookQuery<R>,
    cell: QueryContext<'_>,
    send: Emit<'_, Part>,
) -> Result<(), Status> {
    let (mut rows, mut byte_count) = (Vec::new(), 0);
    query.1(cell, &mut |row| {
        let row = row.into_wire().encode_to_vec();
        byte_count += row.len();
        rows.push(row.into());
        if byte_count < PART_BYTES {
            return Ok(());
        }
        byte_count = 0;
        send(Part { rows: std::mem::take(&mut rows), complete: false })
    })?;
    send(Part { rows, complete: true })
}
