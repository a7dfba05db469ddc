//! Answers requests for reports.

mod agent_desk;
mod answers;
mod audio_quality;
mod contacts;
mod desk;
mod filters;
mod intraday;
mod live;
mod personal;
mod quality;
mod report;
mod reported_work;
mod screen_pop;
mod scripts;
mod snapshot;
mod spans;
mod staffing;
mod terms;
mod timesheets;

use std::pin::Pin;

use futures::Stream;
use tonic::{Request, Response, Status};
use trunkline_model::vocabulary::{CompanyId, ContactId, IdError, QueueId};
use trunkline_reporting_api::v1::reporting_service_server::ReportingService;
use trunkline_reporting_api::v1::{
    self as api, GetContactRequest, GetContactResponse, GetDeskContactRequest, GetDeskContactResponse,
    GetLiveBoardRequest, GetLiveBoardResponse, GetReportRequest, GetReportResponse, GetReportingStateRequest,
    GetReportingStateResponse, GetStaffingRequest, GetStaffingResponse, ListCallbacksRequest,
    ListCallbacksResponse, ListContactsRequest, ListContactsResponse, ListIntervalsRequest,
    ListIntervalsResponse, ListTermsRequest, ListTermsResponse, ListTimesheetsRequest,
    ListTimesheetsResponse, ListVoicemailsRequest, ListVoicemailsResponse, WatchLiveRequest,
    WatchLiveResponse,
};
use trunkline_reporting_rules::{ContactRecord, INTERVAL, PromisedCallback};
use trunkline_runtime::clock::Clock;
use trunkline_runtime::error_chain;
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_runtime::paging::{PageSizes, Pager};
use trunkline_runtime_host::platform::Platform;
use trunkline_runtime_keys::KeyStore;
use trunkline_runtime_log::SharedLog;

pub use self::answers::record_answer;
pub use self::audio_quality::measured_leg;
use self::quality::QualityClient;
pub use self::scripts::ScriptApi;
use crate::ReportingConfig;
use crate::book::ReportState;
use crate::catch_up::CatchUp;
use crate::follow::SharedBook;
use crate::publisher::Revisions;
use crate::rows::StoredContact;
use crate::store::DatabaseError;
use crate::story::{self, ContactStory};

const PAGE_SIZE_MAX: usize = 1_000;
const CALLBACK_PAGE_SIZES: PageSizes = PageSizes::new(PAGE_SIZE_MAX, PAGE_SIZE_MAX);

/// Answers from the book, and from the store for finished contacts.
#[derive(Clone)]
pub struct ReportingApi {
    pub(crate) book: SharedBook,
    pub(crate) log: SharedLog,
    pub(crate) keys: KeyStore,
    pub(crate) clock: Clock,
    pub(crate) quality: QualityClient,
    boards: live::Boards,
    backlogs: agent_desk::BacklogCache,
    forecast_sources: intraday::demand::ForecastSources,
    config: ReportingConfig,
    published: Revisions,
    /// Set when the book started empty: it answers nothing until it has caught up.
    awaited: Option<CatchUp>,
}

/// NOT_FOUND, unless the definition may be in the part of the directory log that is not read yet.
fn undefined(book: &ReportState, reason: &'static str, message: String) -> Status {
    match book.lacks_definitions() {
        true => status_of(
            RejectionKind::Unavailable,
            "NOT_CAUGHT_UP",
            "reporting is still reading the configuration",
        ),
        false => status_of(RejectionKind::NotFound, reason, message),
    }
}

impl ReportingApi {
    /// Fails while reports are being rebuilt and no earlier ones exist.
    fn complete(&self) -> Result<(), Status> {
        let Some(progress) = self.awaited.as_ref().and_then(CatchUp::progress) else { return Ok(()) };
        let message = format!("reports are computed anew: {progress}");
        Err(status_of(RejectionKind::Unavailable, "REPORTS_INCOMPLETE", message))
    }

    /// The company of a request. An undefined company and another operator's are both not found. If another process reports the
    /// company, the error makes the gateway ask that process.
    pub(crate) fn known_company(&self, book: &ReportState, text: &str) -> Result<CompanyId, Status> {
        let company_id = company_of(text)?;
        self.complete()?;
        if !book.reporting.definitions.thresholds.contains_key(&company_id) {
            return Err(undefined(book, "UNKNOWN_COMPANY", "no such company".to_owned()));
        }
        if !self.config.reports(&book.directory, &company_id, self.clock.now()) {
            let message = "another process reports this company: one whose reporting.cells has every cell that it has been in";
            return Err(status_of(RejectionKind::Unavailable, "REPORTED_ELSEWHERE", message));
        }
        Ok(company_id)
    }

    /// Rejects a queue that the company does not have. Called only when no data was found, since imported contacts may have been
    /// in queues that were never defined.
    fn known_queue(&self, company_id: &CompanyId, queue_id: &QueueId) -> Result<(), Status> {
        let now = self.clock.now();
        let book = self.book.lock();
        let known = book.directory.last_queue(queue_id, now);
        if known.is_some_and(|it| it.company_id == *company_id) {
            return Ok(());
        }
        Err(undefined(&book, "UNKNOWN_QUEUE", format!("{company_id} has no queue {queue_id}")))
    }

    /// Answers from `book`, and from `log` for the stories.
    pub fn new(
        book: SharedBook,
        log: SharedLog,
        platform: &Platform,
        clock: Clock,
        config: ReportingConfig,
        published: Revisions,
        awaited: Option<CatchUp>,
    ) -> Self {
        let backlogs = agent_desk::BacklogCache::default();
        let (keys, quality) = (platform.keys.clone(), QualityClient::new(platform));
        Self {
            forecast_sources: Default::default(),
            book,
            log,
            keys,
            clock,
            quality,
            boards: live::Boards::default(),
            backlogs,
            config,
            published,
            awaited,
        }
    }

    /// Runs work that reads the disk or waits for the book on a blocking thread.
    pub(crate) async fn blocking<T: Send + 'static>(
        &self,
        work: impl FnOnce(&Self) -> Result<T, Status> + Send + 'static,
    ) -> Result<Response<T>, Status> {
        let reports = self.clone();
        let done = tokio::task::spawn_blocking(move || work(&reports)).await;
        done.unwrap_or_else(|_| Err(Status::internal("the report could not be made"))).map(Response::new)
    }
}

fn bad_id(error: &IdError) -> Status {
    status_of(RejectionKind::InvalidArgument, "MALFORMED_ID", error.to_string())
}

fn company_of(text: &str) -> Result<CompanyId, Status> {
    CompanyId::parse(text).map_err(|error| bad_id(&error))
}

pub(crate) fn unreadable(error: &DatabaseError) -> Status {
    tracing::error!(error = error_chain(error), "report store cannot be read");
    status_of(RejectionKind::Unavailable, "STORE_UNREADABLE", "what is over cannot be read now")
}

/// A store of version 6 has no results. Until it is rebuilt, the last code in the agents log stands in.
fn final_result(contact: &api::ContactRecord, last_logged: String) -> String {
    if contact.wrap_up_code.is_empty() { last_logged } else { contact.wrap_up_code.clone() }
}

fn no_such_contact() -> Status {
    status_of(RejectionKind::NotFound, "UNKNOWN_CONTACT", "no such contact")
}

#[tonic::async_trait]
impl ReportingService for ReportingApi {
    type WatchLiveStream = Pin<Box<dyn Stream<Item = Result<WatchLiveResponse, Status>> + Send>>;

    async fn list_intervals(
        &self,
        request: Request<ListIntervalsRequest>,
    ) -> Result<Response<ListIntervalsResponse>, Status> {
        self.blocking(|it| it.intervals(&request.into_inner())).await
    }

    async fn get_report(
        &self,
        request: Request<GetReportRequest>,
    ) -> Result<Response<GetReportResponse>, Status> {
        self.blocking(|it| it.report(&request.into_inner())).await
    }

    async fn list_terms(
        &self,
        request: Request<ListTermsRequest>,
    ) -> Result<Response<ListTermsResponse>, Status> {
        self.blocking(|it| it.terms(&request.into_inner())).await
    }

    async fn list_contacts(
        &self,
        request: Request<ListContactsRequest>,
    ) -> Result<Response<ListContactsResponse>, Status> {
        self.blocking(|it| it.contacts(&request.into_inner())).await
    }

    async fn list_callbacks(
        &self,
        request: Request<ListCallbacksRequest>,
    ) -> Result<Response<ListCallbacksResponse>, Status> {
        self.blocking(|it| it.callbacks(&request.into_inner())).await
    }

    async fn list_voicemails(
        &self,
        request: Request<ListVoicemailsRequest>,
    ) -> Result<Response<ListVoicemailsResponse>, Status> {
        self.blocking(|it| it.voicemails(&request.into_inner())).await
    }

    async fn get_contact(
        &self,
        request: Request<GetContactRequest>,
    ) -> Result<Response<GetContactResponse>, Status> {
        let request = request.into_inner();
        let contact_id = ContactId::parse(&request.contact_id).map_err(|error| bad_id(&error))?;
        let wanted = contact_id.clone();
        let found = self.blocking(move |it| it.folder_of(&request.company_id, &wanted)).await?;
        let (company_id, found) = found.into_inner();
        let record = found.record.filter(|it| it.company_id.as_ref() == Some(&company_id));
        let record = record.ok_or_else(no_such_contact)?;
        let interval = record.history.queues.first().map_or(0, |it| it.entered_at.floor_to(INTERVAL).0);
        let mut contact = record_answer(&record, &found.work);
        let keys = Some(&self.keys).filter(|_| !self.is_erased(&contact));
        let shown = self.blocking(move |it| {
            it.show_record(&mut contact);
            Ok(contact)
        });
        let contact = shown.await?.into_inner();
        let told = story::tell(&self.log, keys, &contact_id, found.story).await.map_err(|error| {
            tracing::error!(%contact_id, error = error_chain(&error), "story cannot be read");
            status_of(RejectionKind::Unavailable, "LOG_UNREADABLE", "the facts cannot be read now")
        })?;
        let ContactStory { lines: facts, notes, wrap_up_code, legs, .. } = told;
        Ok(Response::new(GetContactResponse {
            wrap_up_code: final_result(&contact, wrap_up_code),
            contact: Some(contact),
            facts,
            interval_from_ms: interval,
            legs,
            notes,
        }))
    }

    async fn look_up_contact(
        &self,
        request: Request<api::LookUpContactRequest>,
    ) -> Result<Response<api::LookUpContactResponse>, Status> {
        let request = request.into_inner();
        let contact_id = ContactId::parse(&request.contact_id).map_err(|error| bad_id(&error))?;
        let found = self.blocking(move |it| it.folder_of(&request.company_id, &contact_id)).await?;
        let (company_id, found) = found.into_inner();
        let record = found.record.filter(|it| it.company_id.as_ref() == Some(&company_id));
        let mut contact = record_answer(&record.ok_or_else(no_such_contact)?, &found.work);
        let opened = self.blocking(move |it| {
            it.open_record(&mut contact)?;
            Ok(api::LookUpContactResponse { contact: Some(contact) })
        });
        opened.await
    }

    async fn list_transfer_targets(
        &self,
        request: Request<api::ListTransferTargetsRequest>,
    ) -> Result<Response<api::ListTransferTargetsResponse>, Status> {
        self.blocking(move |it| it.transfer_targets(request.get_ref())).await
    }

    async fn list_agent_queues(
        &self,
        request: Request<api::ListAgentQueuesRequest>,
    ) -> Result<Response<api::ListAgentQueuesResponse>, Status> {
        self.blocking(move |it| it.agent_queues(&request.get_ref().agent_id)).await
    }

    async fn get_agent_day(
        &self,
        request: Request<api::GetAgentDayRequest>,
    ) -> Result<Response<api::GetAgentDayResponse>, Status> {
        self.blocking(move |it| it.agent_day(&request.get_ref().agent_id)).await
    }

    async fn list_agent_callbacks(
        &self,
        request: Request<api::ListAgentCallbacksRequest>,
    ) -> Result<Response<api::ListAgentCallbacksResponse>, Status> {
        self.blocking(move |it| it.agent_callbacks(request.get_ref())).await
    }

    async fn get_desk_contact(
        &self,
        request: Request<GetDeskContactRequest>,
    ) -> Result<Response<GetDeskContactResponse>, Status> {
        self.desk_contact(request.into_inner()).await
    }

    async fn list_timesheets(
        &self,
        request: Request<ListTimesheetsRequest>,
    ) -> Result<Response<ListTimesheetsResponse>, Status> {
        self.blocking(|it| it.timesheets(&request.into_inner())).await
    }

    async fn get_audio_quality(
        &self,
        request: Request<api::GetAudioQualityRequest>,
    ) -> Result<Response<api::GetAudioQualityResponse>, Status> {
        self.blocking(move |it| it.audio_quality(request.get_ref())).await
    }

    async fn get_live_board(
        &self,
        request: Request<GetLiveBoardRequest>,
    ) -> Result<Response<GetLiveBoardResponse>, Status> {
        let company_id = request.into_inner().company_id;
        let board = move |it: &Self| {
            let book = it.book.lock();
            let company_id = it.known_company(&book, &company_id)?;
            Ok(live::board(&book, &company_id, it.clock.now()))
        };
        self.blocking(board).await
    }

    async fn watch_live(
        &self,
        request: Request<WatchLiveRequest>,
    ) -> Result<Response<Self::WatchLiveStream>, Status> {
        let company_id = request.into_inner().company_id;
        let known = self.blocking(move |it| it.known_company(&it.book.lock(), &company_id)).await?;
        Ok(Response::new(Box::pin(live::watch(self.clone(), known.into_inner()))))
    }

    async fn get_staffing(
        &self,
        request: Request<GetStaffingRequest>,
    ) -> Result<Response<GetStaffingResponse>, Status> {
        self.blocking(move |_| staffing::answer(request.get_ref())).await
    }

    async fn get_reporting_state(
        &self,
        _: Request<GetReportingStateRequest>,
    ) -> Result<Response<GetReportingStateResponse>, Status> {
        let state = |it: &Self| {
            let book = it.book.lock();
            Ok(GetReportingStateResponse {
                state_hash: book.reporting.state_hash().to_string(),
                watermarks: watermarks(&book).collect(),
                fact_count: book.fact_count(),
            })
        };
        self.blocking(state).await
    }
}

impl ReportingApi {
    fn callbacks(&self, request: &ListCallbacksRequest) -> Result<ListCallbacksResponse, Status> {
        let pager = Pager::new(request.page_size, &request.page_token, CALLBACK_PAGE_SIZES)?;
        let agent_id = &request.agent_id;
        let book = self.book.lock();
        let company_id = self.known_company(&book, &request.company_id)?;
        let promised_by =
            |it: &PromisedCallback| it.agent_id.as_ref().map(ToString::to_string).unwrap_or_default();
        let callbacks = book.reporting.contacts.callbacks(&company_id).into_iter();
        let callbacks = callbacks.filter(|(_, it)| agent_id.is_empty() || promised_by(it) == *agent_id);
        let callback = |(record, it): (&ContactRecord, &PromisedCallback)| api::Callback {
            contact: Some(record_answer(record, &book.work_of(record))),
            due_at_ms: it.due_at.0,
            agent_id: promised_by(it),
            attempt_count: it.attempt_count,
        };
        let (page, next_page_token) =
            pager.page(callbacks, |(record, it)| (it.due_at, record.contact_id.clone()));
        let mut callbacks: Vec<_> = page.into_iter().map(callback).collect();
        drop(book);
        self.show_callbacks(&mut callbacks);
        Ok(ListCallbacksResponse { callbacks, next_page_token })
    }

    /// A contact's stored data, and the requested company. A company that was never defined may have contacts.
    pub(crate) fn folder_of(
        &self,
        company_id: &str,
        contact_id: &ContactId,
    ) -> Result<(CompanyId, StoredContact), Status> {
        let known = self.known_company(&self.book.lock(), company_id);
        let company_id = known.or_else(|status| match status.code() {
            tonic::Code::NotFound => company_of(company_id),
            _ => Err(status),
        })?;
        Ok((company_id, self.folder(contact_id)?))
    }

    pub(crate) fn folder(&self, contact_id: &ContactId) -> Result<StoredContact, Status> {
        let book = self.book.lock();
        if book.reporting.contacts.get(contact_id).is_some() {
            return Ok(book.folder(contact_id));
        }
        let (past, _) = book.whole().map_err(|error| unreadable(&error))?;
        let late = book.stories.get(contact_id).cloned().unwrap_or_default();
        drop(book);
        let folder = past.map(|it| it.folder(contact_id)).transpose().map_err(|error| unreadable(&error))?;
        let mut folder = folder.flatten().ok_or_else(no_such_contact)?;
        folder.story.extend(late);
        Ok(folder)
    }
}

fn watermarks(book: &ReportState) -> impl Iterator<Item = api::Watermark> {
    book.watermarks.iter().filter(|(_, it)| !it.foreign).map(|((log, cell), it)| api::Watermark {
        log: log.as_str().to_owned(),
        cell: cell.0,
        position: it.position.0,
        occurred_at_ms: it.newest_at.map_or(0, |at| at.0),
    })
}

#[cfg(test)]
mod tests {
    use tonic::Code;
    use trunkline_model::vocabulary::{Cell, LogName};

    use super::*;

    #[test]
    fn nothing_is_called_unknown_before_the_directory_log_is_read() {
        let (mut book, directory) = (ReportState::default(), (LogName::Directory, Cell(0)));
        book.follow([directory, (LogName::Contacts, Cell(0))]);
        assert_eq!(undefined(&book, "UNKNOWN_COMPANY", String::new()).code(), Code::Unavailable);
        book.caught_up(directory);
        assert_eq!(undefined(&book, "UNKNOWN_COMPANY", String::new()).code(), Code::NotFound);
    }
}
