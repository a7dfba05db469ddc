//! Answers requests for reports.

mod agent_desk;
mod answers;
mod audio_quality;
mod cells;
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

use std::net::SocketAddr;
use std::pin::Pin;
use std::time::Duration;

use futures::stream::{self, BoxStream};
use futures::{Stream, StreamExt as _};
use tokio::sync::mpsc;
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
use trunkline_reporting_rules::INTERVAL;
use trunkline_runtime::clock::Clock;
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime::{deadline, error_chain};
use trunkline_runtime_host::platform::Platform;
use trunkline_runtime_keys::KeyStore;
use trunkline_runtime_log::SharedLog;

pub use self::answers::record_answer;
pub use self::audio_quality::measured_leg;
use self::cells::{Emit, ReportingPeers};
use self::quality::QualityClient;
pub use self::scripts::ScriptApi;
use crate::configuration::Configuration;
use crate::open_books::OpenBooks;
use crate::publisher::Revisions;
use crate::store::DatabaseError;
use crate::story::{self, ContactStory};

/// How long a report waits for the published figures.
const PUBLISHED_WITHIN: Duration = Duration::from_secs(5);
/// The parts of an answer that wait for a slow reader.
const BUFFERED_PART_COUNT: usize = 8;

/// Answers from the cells' books, and from their stores for finished contacts.
#[derive(Clone)]
pub struct ReportingApi {
    pub(crate) books: OpenBooks,
    pub(crate) log: SharedLog,
    pub(crate) keys: KeyStore,
    pub(crate) clock: Clock,
    pub(crate) quality: QualityClient,
    peers: ReportingPeers,
    stale_ok: bool,
    boards: live::Boards,
    backlogs: agent_desk::BacklogCache,
    forecast_sources: intraday::demand::ForecastSources,
    published: Revisions,
}

impl ReportingApi {
    /// `address` is where this process answers.
    pub fn new(
        books: OpenBooks,
        platform: &Platform,
        address: SocketAddr,
        published: Revisions,
        shutdown: &Shutdown,
    ) -> Self {
        Self {
            books,
            log: platform.log.clone(),
            keys: platform.keys.clone(),
            clock: platform.clock.clone(),
            quality: QualityClient::new(platform),
            peers: ReportingPeers::new(platform, address, shutdown),
            stale_ok: true,
            boards: live::Boards::default(),
            backlogs: agent_desk::BacklogCache::default(),
            forecast_sources: Default::default(),
            published,
        }
    }

    pub(crate) fn configuration(&self) -> Result<Configuration, Status> {
        self.books.configuration.complete()
    }

    /// The company of a request. An undefined company and another operator's are both not found.
    pub(crate) fn known_company(&self, text: &str) -> Result<CompanyId, Status> {
        let company_id = company_of(text)?;
        if !self.configuration()?.definitions.thresholds.contains_key(&company_id) {
            return Err(status_of(RejectionKind::NotFound, "UNKNOWN_COMPANY", "no such company"));
        }
        Ok(company_id)
    }

    /// Rejects a queue that the company does not have. Called only when no data was found, since imported contacts may have been
    /// in queues that were never defined.
    fn known_queue(&self, company_id: &CompanyId, queue_id: &QueueId) -> Result<(), Status> {
        let directory = self.configuration()?.directory;
        if directory.last_queue(queue_id, self.clock.now()).is_some_and(|it| it.company_id == *company_id) {
            return Ok(());
        }
        Err(status_of(
            RejectionKind::NotFound,
            "UNKNOWN_QUEUE",
            format!("{company_id} has no queue {queue_id}"),
        ))
    }

    /// As [`ReportingApi::blocking`], for an answer in parts. A failure before the first part is that of the request, so that a
    /// client can ask another process.
    async fn streaming<T: Send + 'static>(
        &self,
        work: impl FnOnce(&Self, Emit<'_, T>) -> Result<(), Status> + Send + 'static,
    ) -> Result<Response<BoxStream<'static, Result<T, Status>>>, Status> {
        let (reports, (sender, mut parts)) = (self.clone(), mpsc::channel(BUFFERED_PART_COUNT));
        tokio::spawn(async move {
            let failure = sender.clone();
            let mut send = move |part| sender.blocking_send(Ok(part)).map_err(|_| Status::cancelled(""));
            // A stream that just ends would pass for a complete one.
            if let Err(status) = reports.blocking(move |it| work(it, &mut send)).await {
                let _ = failure.send(Err(status)).await;
            }
        });
        let first = parts.recv().await.transpose()?;
        Ok(Response::new(
            stream::iter(first.map(Ok)).chain(stream::poll_fn(move |cx| parts.poll_recv(cx))).boxed(),
        ))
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
        // After a start, a published period would look unpublished.
        deadline::timeout(PUBLISHED_WITHIN, self.published.loaded())
            .await
            .map_err(|_| report::published_unread())?;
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
        let keys = (!self.is_erased(&contact)).then_some(&self.keys);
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
        self.blocking(|it| it.timesheets(&it.all_cells(), &request.into_inner())).await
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
        self.blocking(move |it| it.board(&it.known_company(&company_id)?)).await
    }

    async fn watch_live(
        &self,
        request: Request<WatchLiveRequest>,
    ) -> Result<Response<Self::WatchLiveStream>, Status> {
        let company_id = request.into_inner().company_id;
        let mut counts = Box::pin(live::watch(self.clone(), self.known_company(&company_id)?));
        let first = counts.next().await.transpose()?;
        Ok(Response::new(stream::iter(first.map(Ok)).chain(counts).boxed()))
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
        self.blocking(Self::state).await
    }
}
