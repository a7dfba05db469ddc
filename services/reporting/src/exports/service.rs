//! Answers requests about exports and schedules.

use std::io::Read;
use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::Ordering;

use futures::Stream;
use prost::Message;
use tokio::sync::mpsc;
use tonic::{Request, Response, Status};
use trunkline_exports::{Format, State, Translation, mail_address};
use trunkline_model::vocabulary::CompanyId;
use trunkline_reporting_api::v1::export_service_server::ExportService;
use trunkline_reporting_api::v1::{
    CreateExportRequest, CreateExportResponse, CreateScheduleRequest, CreateScheduleResponse,
    DeleteExportRequest, DeleteExportResponse, DeleteScheduleRequest, DeleteScheduleResponse, Export,
    ExportDelivery, GetExportFileRequest, GetExportFileResponse, ListContactsRequest, ListExportsRequest,
    ListExportsResponse, ListSchedulesRequest, ListSchedulesResponse, Schedule,
};
use trunkline_reporting_rules::{Period, Step};
use trunkline_runtime::error_chain;
use trunkline_runtime::grpc::{RejectionKind, status_of};

use super::TRANSLATIONS;
use super::queue::{ExportQueue, Progress, Refusal};
use super::record::{Destination, ExportRecord, ExportRequest, ExportTable, Outcome, ScheduleRecord};
use super::source::Source;
use super::targets::Targets;

const RECIPIENT_COUNT_MAX: usize = 20;
/// Bytes of a file in one message, and messages that wait for a slow reader.
const PART_BYTES: usize = 256 * 1024;
const PART_COUNT_MAX: usize = 2;

pub struct ExportApi {
    desk: Arc<ExportQueue>,
    source: Arc<dyn Source>,
    targets: Arc<Targets>,
}

fn invalid(reason: &'static str, message: impl Into<String>) -> Status {
    status_of(RejectionKind::InvalidArgument, reason, message.into())
}

impl ExportApi {
    pub(super) fn new(desk: Arc<ExportQueue>, source: Arc<dyn Source>, targets: Arc<Targets>) -> Self {
        Self { desk, source, targets }
    }

    /// An undefined company is not found.
    fn company(&self, text: &str) -> Result<String, Status> {
        let company_id =
            CompanyId::parse(text).map_err(|error| invalid("MALFORMED_ID", error.to_string()))?;
        if self.source.knows(&company_id) {
            return Ok(text.to_owned());
        }
        Err(status_of(RejectionKind::NotFound, "UNKNOWN_COMPANY", "no such company"))
    }

    fn what(word: &str) -> Result<ExportTable, Status> {
        let what = ExportTable::ALL.into_iter().find(|it| it.as_str() == word);
        what.ok_or_else(|| {
            let words = ExportTable::ALL.map(ExportTable::as_str).join(", ");
            invalid("UNKNOWN_TABLE", format!("what: expected one of {words}"))
        })
    }

    /// Checks a filter, limits it to the period, and encodes it. One that selects everything gives no bytes.
    async fn filter(
        &self,
        filter: ListContactsRequest,
        company_id: &str,
        what: ExportTable,
        period: &Period,
    ) -> Result<Vec<u8>, Status> {
        let none = ListContactsRequest::default();
        let mut filter = ListContactsRequest {
            company_id: String::new(),
            page_size: 0,
            page_token: String::new(),
            ..filter
        };
        if filter == none {
            return Ok(Vec::new());
        }
        let by_queue = ListContactsRequest { queue_id: String::new(), ..filter.clone() } == none;
        if !(what.of_contacts() || (what == ExportTable::Intervals && by_queue)) {
            return Err(invalid(
                "MALFORMED_FILTER",
                "filter: contacts take every filter, intervals only queue_id",
            ));
        }
        company_id.clone_into(&mut filter.company_id);
        filter.from_ms = filter.from_ms.max(period.from.0);
        filter.to_ms = if filter.to_ms == 0 { period.to.0 } else { filter.to_ms.min(period.to.0) };
        let source = self.source.clone();
        let checked =
            tokio::task::spawn_blocking(move || source.check(&filter).map(|()| filter.encode_to_vec()));
        checked.await.map_err(|error| Status::internal(error.to_string()))?
    }

    fn zone(&self, named: String) -> String {
        if named.is_empty() { self.source.time_zone() } else { named }
    }

    /// Runs an operation that may block on the disk.
    async fn ask<T: Send + 'static>(
        &self,
        what: impl FnOnce(&ExportQueue) -> Result<T, Refusal> + Send + 'static,
    ) -> Result<T, Status> {
        let desk = self.desk.clone();
        match tokio::task::spawn_blocking(move || what(&desk)).await {
            Ok(answer) => answer.map_err(|refusal| status(&refusal)),
            Err(error) => Err(Status::internal(error.to_string())),
        }
    }
}

fn format_of(word: &str) -> Result<String, Status> {
    if word.is_empty() {
        return Ok(Format::Csv.as_str().to_owned());
    }
    let known = Format::parse(word).map(|it| it.as_str().to_owned());
    known.ok_or_else(|| {
        let words = Format::ALL.map(Format::as_str).join(", ");
        invalid("UNKNOWN_FORMAT", format!("format: expected one of {words}"))
    })
}

fn language_of(language: String, format: &str) -> Result<String, Status> {
    Translation::requested(TRANSLATIONS, &language, format)
        .map_err(|it| invalid(it.reason(), it.to_string()))?;
    Ok(language)
}

fn status(refusal: &Refusal) -> Status {
    let (kind, reason) = match refusal {
        Refusal::TooManyExports => (RejectionKind::ResourceExhausted, "TOO_MANY_EXPORTS"),
        Refusal::TooManySchedules => (RejectionKind::ResourceExhausted, "TOO_MANY_SCHEDULES"),
        Refusal::CommandReused => (RejectionKind::InvalidArgument, "COMMAND_REUSED"),
        Refusal::UnknownExport => (RejectionKind::NotFound, "UNKNOWN_EXPORT"),
        Refusal::UnknownSchedule => (RejectionKind::NotFound, "UNKNOWN_SCHEDULE"),
        Refusal::NotReady => (RejectionKind::FailedPrecondition, "EXPORT_NOT_READY"),
        Refusal::Disk(error) => {
            tracing::error!(error = error_chain(error), "exports cannot be kept");
            (RejectionKind::Unavailable, "EXPORTS_UNAVAILABLE")
        }
    };
    let message = match refusal {
        Refusal::Disk(_) => "exports cannot be kept now".to_owned(),
        other => other.to_string(),
    };
    status_of(kind, reason, message)
}

#[tonic::async_trait]
impl ExportService for ExportApi {
    type GetExportFileStream = Pin<Box<dyn Stream<Item = Result<GetExportFileResponse, Status>> + Send>>;

    async fn create_export(
        &self,
        request: Request<CreateExportRequest>,
    ) -> Result<Response<CreateExportResponse>, Status> {
        let it = request.into_inner();
        let company_id = self.company(&it.company_id)?;
        let (what, format, time_zone) =
            (Self::what(&it.what)?, format_of(&it.format)?, self.zone(it.time_zone));
        let now = self.desk.clock().now();
        let period = Period::parse(&it.period, &time_zone, now)
            .and_then(|period| period.steps(Step::Day).map(|_| period))
            .map_err(|error| invalid("INVALID_PERIOD", error.to_string()))?;
        let filter = match it.filter {
            Some(filter) => self.filter(filter, &company_id, what, &period).await?,
            None => Vec::new(),
        };
        let language = language_of(it.language, &format)?;
        let order =
            ExportRequest { company_id, what, period: period.name, time_zone, format, language, filter };
        let record = self.ask(move |desk| desk.create(order, &it.command_id)).await?;
        Ok(Response::new(CreateExportResponse { export: Some(self.shown(&record, None)) }))
    }

    async fn list_exports(
        &self,
        request: Request<ListExportsRequest>,
    ) -> Result<Response<ListExportsResponse>, Status> {
        let company_id = self.company(&request.into_inner().company_id)?;
        let exports = self.ask(move |desk| Ok(desk.exports(&company_id))).await?;
        let exports = exports.iter().map(|(it, progress)| self.shown(it, progress.as_deref())).collect();
        Ok(Response::new(ListExportsResponse { exports }))
    }

    async fn get_export_file(
        &self,
        request: Request<GetExportFileRequest>,
    ) -> Result<Response<Self::GetExportFileStream>, Status> {
        let GetExportFileRequest { company_id, export_id } = request.into_inner();
        let company_id = self.company(&company_id)?;
        // Open the file straight after the lookup: once open, it can be read to its end even if it is deleted.
        let (record, file) = self
            .ask(move |desk| {
                let (record, path) = desk.file(&company_id, &export_id)?;
                let file = std::fs::File::open(path).map_err(|_| Refusal::UnknownExport)?;
                Ok((record, file))
            })
            .await?;
        let (sender, receiver) = mpsc::channel(PART_COUNT_MAX);
        tokio::task::spawn_blocking(move || send(&record, file, &sender));
        let parts = futures::stream::unfold(receiver, |mut receiver| async move {
            receiver.recv().await.map(|part| (part, receiver))
        });
        Ok(Response::new(Box::pin(parts)))
    }

    async fn delete_export(
        &self,
        request: Request<DeleteExportRequest>,
    ) -> Result<Response<DeleteExportResponse>, Status> {
        let DeleteExportRequest { company_id, export_id } = request.into_inner();
        let company_id = self.company(&company_id)?;
        self.ask(move |desk| desk.delete(&company_id, &export_id)).await?;
        Ok(Response::new(DeleteExportResponse {}))
    }

    async fn create_schedule(
        &self,
        request: Request<CreateScheduleRequest>,
    ) -> Result<Response<CreateScheduleResponse>, Status> {
        let it = request.into_inner();
        let company_id = self.company(&it.company_id)?;
        if it.recipients.is_empty() && it.target.is_empty() {
            return Err(invalid("NO_DESTINATION", "a schedule has recipients, a target, or both"));
        }
        if it.recipients.len() > RECIPIENT_COUNT_MAX {
            let message = format!("recipients: at most {RECIPIENT_COUNT_MAX}");
            return Err(invalid("TOO_MANY_RECIPIENTS", message));
        }
        for address in &it.recipients {
            mail_address(address).map_err(|error| invalid("INVALID_RECIPIENT", error.to_string()))?;
        }
        if !it.recipients.is_empty() && !self.targets.mails() {
            let message = "recipients: no mail server is in the settings of reporting";
            return Err(status_of(RejectionKind::FailedPrecondition, "NO_MAIL_SERVER", message));
        }
        if !it.target.is_empty() && !self.targets.has(&it.target) {
            return Err(invalid(
                "UNKNOWN_TARGET",
                "target: none of this name is in the settings of reporting",
            ));
        }
        let on_day = if it.every != "day" { it.on_day.max(1) } else { it.on_day };
        let record = ScheduleRecord {
            schedule_id: String::new(),
            command_id: it.command_id,
            company_id,
            what: Self::what(&it.what)?,
            every: it.every,
            on_day,
            at: if it.at.is_empty() { "06:00".to_owned() } else { it.at },
            time_zone: self.zone(it.time_zone),
            format: format_of(&it.format)?,
            language: language_of(it.language, &it.format)?,
            recipients: it.recipients,
            target: it.target,
            next_at_ms: 0,
            next_period: String::new(),
        };
        record.schedule().map_err(|error| invalid("INVALID_SCHEDULE", error))?;
        let record = self.ask(move |desk| desk.schedule(record)).await?;
        Ok(Response::new(CreateScheduleResponse { schedule: Some(schedule_answer(record, None)) }))
    }

    async fn list_schedules(
        &self,
        request: Request<ListSchedulesRequest>,
    ) -> Result<Response<ListSchedulesResponse>, Status> {
        let company_id = self.company(&request.into_inner().company_id)?;
        let schedules = self.ask(move |desk| Ok(desk.schedules(&company_id))).await?;
        let schedules = schedules.into_iter().map(|(it, last)| schedule_answer(it, last.as_ref())).collect();
        Ok(Response::new(ListSchedulesResponse { schedules, mail_configured: self.targets.mails() }))
    }

    async fn delete_schedule(
        &self,
        request: Request<DeleteScheduleRequest>,
    ) -> Result<Response<DeleteScheduleResponse>, Status> {
        let DeleteScheduleRequest { company_id, schedule_id } = request.into_inner();
        let company_id = self.company(&company_id)?;
        self.ask(move |desk| desk.unschedule(&company_id, &schedule_id)).await?;
        Ok(Response::new(DeleteScheduleResponse {}))
    }
}

/// Sends a file in parts, until its reader is gone. An empty file has one empty part, for its name.
fn send(
    record: &ExportRecord,
    mut file: std::fs::File,
    sender: &mpsc::Sender<Result<GetExportFileResponse, Status>>,
) {
    let mut part = GetExportFileResponse {
        content_type: record.order.format().media_type().to_owned(),
        file_name: record.order.file_name(),
        byte_count: record.byte_count(),
        ..GetExportFileResponse::default()
    };
    let mut first = true;
    loop {
        let mut content = Vec::with_capacity(PART_BYTES);
        let read = file.by_ref().take(PART_BYTES as u64).read_to_end(&mut content);
        let next = match read {
            Ok(0) if !first => return,
            Ok(_) => Ok(GetExportFileResponse { content: content.into(), ..std::mem::take(&mut part) }),
            Err(error) => {
                tracing::error!(export_id = record.export_id, %error, "export cannot be read");
                Err(status_of(
                    RejectionKind::Unavailable,
                    "EXPORTS_UNAVAILABLE",
                    "the file cannot be read now",
                ))
            }
        };
        let failed = next.is_err();
        if sender.blocking_send(next).is_err() || failed {
            return;
        }
        first = false;
    }
}

impl ExportApi {
    fn shown(&self, it: &ExportRecord, progress: Option<&Progress>) -> Export {
        let (order, day_count) = (&it.order, it.day_count);
        let (state, row_count, written_day_count, error) = match (&it.outcome, progress) {
            (Outcome::None, None) => ("waiting", 0, 0, ""),
            (Outcome::None, Some(progress)) => {
                let rows = progress.row_count.load(Ordering::Relaxed);
                ("running", rows, progress.day_count.load(Ordering::Relaxed), "")
            }
            (Outcome::Ready { row_count, .. }, _) => ("ready", *row_count, day_count, ""),
            (Outcome::Failed { reason }, _) => ("failed", 0, 0, reason.as_str()),
        };
        Export {
            export_id: it.export_id.clone(),
            what: order.what.as_str().to_owned(),
            filtered: !order.filter.is_empty(),
            period: order.period.clone(),
            time_zone: order.time_zone.clone(),
            format: order.format.clone(),
            language: order.language.clone(),
            state: state.to_owned(),
            row_count,
            day_count,
            written_day_count,
            byte_count: it.byte_count(),
            file_name: order.file_name(),
            created_at_ms: it.created_at_ms,
            finished_at_ms: it.finished_at_ms,
            kept_until_ms: if it.ready() { self.desk.kept_until(it) } else { 0 },
            error: error.to_owned(),
            schedule_id: it.schedule_id.clone().unwrap_or_default(),
            deliveries: it.deliveries.iter().map(delivery_answer).collect(),
        }
    }
}

fn delivery_state(state: &State) -> &'static str {
    match state {
        State::Waiting => "waiting",
        State::Delivered => "delivered",
        State::Retrying { .. } => "retrying",
        State::Failed { .. } => "failed",
    }
}

fn delivery_answer(it: &super::record::Delivery) -> ExportDelivery {
    let (Destination::Mail(to) | Destination::Target(to)) = &it.to;
    ExportDelivery {
        to: to.clone(),
        state: delivery_state(&it.attempts.state).to_owned(),
        attempt_count: it.attempts.count,
        last_attempt_at_ms: it.attempts.last_at_ms,
        next_attempt_at_ms: it.attempts.next_at_ms().unwrap_or(0),
        error: it.attempts.reason().to_owned(),
    }
}

/// The most severe status of an export, with its reason.
fn standing(it: &ExportRecord) -> (&'static str, &str) {
    let of = |wanted: &str| it.deliveries.iter().find(|it| delivery_state(&it.attempts.state) == wanted);
    match &it.outcome {
        Outcome::None => ("running", ""),
        Outcome::Failed { reason } => ("failed", reason),
        Outcome::Ready { .. } => match (of("failed"), of("retrying"), of("waiting")) {
            (Some(failed), _, _) => ("failed", failed.attempts.reason()),
            (None, Some(retrying), _) => ("retrying", retrying.attempts.reason()),
            (None, None, Some(_)) => ("running", ""),
            (None, None, None) => ("delivered", ""),
        },
    }
}

fn schedule_answer(it: ScheduleRecord, last: Option<&ExportRecord>) -> Schedule {
    let (last_state, last_error) = last.map_or(("", ""), standing);
    Schedule {
        schedule_id: it.schedule_id,
        what: it.what.as_str().to_owned(),
        every: it.every,
        on_day: it.on_day,
        at: it.at,
        time_zone: it.time_zone,
        format: it.format,
        language: it.language,
        recipients: it.recipients,
        target: it.target,
        next_at_ms: it.next_at_ms,
        next_period: it.next_period,
        last_state: last_state.to_owned(),
        last_error: last_error.to_owned(),
        last_export_id: last.map(|it| it.export_id.clone()).unwrap_or_default(),
    }
}
