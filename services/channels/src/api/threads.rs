//! The channel and bot API, and transcripts.

use tonic::{Request, Response, Status};
use trunkline_channels_api::v1 as api;
use trunkline_channels_api::v1::thread_service_server::ThreadService;
use trunkline_channels_rules::{Rejection, ThreadRecord, reply};
use trunkline_model::facts::{DeliveryStatus, InboxKind};
use trunkline_model::vocabulary::{CompanyId, ContactId, QueueId, ThreadId, Timestamp};
use trunkline_proto::convert::{case_status, delivery_status};
use trunkline_runtime::paging::{Cursor, PageSizes, Pager};
use trunkline_runtime_host::guard::may_ask_about;

use super::views::{self, Audience, Download};
use super::{ChannelsApi, check_content, id, invalid, optional_id, text};
use crate::intake::IncomingMessage;
use crate::outbox::StatusReport;
use crate::port::{Port, refused};

/// The longest note or summary, in characters.
pub(super) const NOTE_LEN_MAX: usize = 10_000;
const CASE_PAGE_SIZES: PageSizes = PageSizes::new(100, 100);
/// How many cases one request looks through for a status.
const CASE_SCAN_MAX: usize = 100_000;

impl ChannelsApi {
    pub(super) fn company<T>(
        &self,
        request: &Request<T>,
        company_id: &str,
    ) -> Result<(Port, CompanyId), Status> {
        may_ask_about(request, company_id)?;
        let company_id: CompanyId = id(company_id)?;
        Ok((self.of_company(&company_id, Rejection::UnknownThread)?.traced(request), company_id))
    }

    fn company_thread<T>(
        &self,
        request: &Request<T>,
        company_id: &str,
        thread_id: &str,
    ) -> Result<(Port, ThreadRecord), Status> {
        let (port, company_id) = self.company(request, company_id)?;
        let thread_id: ThreadId = id(thread_id)?;
        let thread = port.query(|index| index.thread_of(&company_id, &thread_id))?;
        Ok((port, thread))
    }
}

fn thread_of_contact(port: &Port, contact_id: &ContactId) -> Result<Option<ThreadRecord>, Status> {
    Ok(port.read(|index| index.thread(&index.contact(contact_id)?.thread_id))?)
}

#[tonic::async_trait]
impl ThreadService for ChannelsApi {
    async fn post_message(
        &self,
        request: Request<api::PostMessageRequest>,
    ) -> Result<Response<api::PostMessageResponse>, Status> {
        may_ask_about(&request, &request.get_ref().company_id)?;
        let (inbox, port) = self.of_inbox(&id(&request.get_ref().inbox_id)?)?;
        let port = port.traced(&request);
        let it = request.into_inner();
        if inbox.company_id.as_str() != it.company_id {
            return Err(refused(Rejection::UnknownInbox));
        }
        if inbox.kind() != InboxKind::Api {
            let why = format!(
                "{} is an inbox of the kind {}: only one of the kind api takes messages here",
                inbox.inbox_id,
                inbox.kind().as_str()
            );
            return Err(invalid("NO_API_INBOX", why));
        }
        check_content(&inbox, &it.text, &it.files)?;
        let external_id = text("external_id", &it.external_id, 1..=200)?;
        let message = IncomingMessage {
            dedup_id: external_id.clone(),
            address: text("address", &it.address, 1..=320)?,
            sent_at: (it.sent_at_ms > 0).then_some(Timestamp(it.sent_at_ms)),
            content: api::MessageContent {
                text: it.text,
                subject: text("subject", &it.subject, 0..=1_000)?,
                sender_name: text("name", &it.name, 0..=200)?,
                external_id,
                ..api::MessageContent::default()
            },
            files: it.files,
            ..IncomingMessage::default()
        };
        let added = port.receive(&inbox, message).await?;
        let contact_id = port.read(|index| index.work(&added.thread_id).contact_id)?;
        Ok(Response::new(api::PostMessageResponse {
            thread_id: added.thread_id.to_string(),
            number: added.number,
            contact_id: contact_id.map(|it| it.to_string()).unwrap_or_default(),
            duplicate: added.duplicate,
        }))
    }

    async fn report_message_status(
        &self,
        request: Request<api::ReportMessageStatusRequest>,
    ) -> Result<Response<api::ReportMessageStatusResponse>, Status> {
        let it = request.get_ref();
        let (port, thread) = self.company_thread(&request, &it.company_id, &it.thread_id)?;
        if port.inbox(&thread.inbox_id)?.kind() != InboxKind::Api {
            return Err(invalid("NO_API_INBOX", "only an inbox of the kind api takes statuses here"));
        }
        let status = delivery_status(it.status).filter(|status| *status >= DeliveryStatus::Sent);
        let status = status
            .ok_or_else(|| invalid("BAD_STATUS", "status: expected sent, delivered, read or failed"))?;
        // The reason goes into the log, so it must be no text about a person.
        if it.reason.len() > 40
            || !it.reason.bytes().all(|it| it.is_ascii_lowercase() || it.is_ascii_digit() || it == b'_')
        {
            return Err(invalid("BAD_TEXT", "reason: expected at most 40 of a-z, 0-9 and _"));
        }
        let report = StatusReport { status, reason: it.reason.clone(), provider_id: None };
        port.report(&thread.thread_id, it.number, report).await?;
        Ok(Response::new(api::ReportMessageStatusResponse {}))
    }

    async fn send_bot_reply(
        &self,
        request: Request<api::SendBotReplyRequest>,
    ) -> Result<Response<api::SendBotReplyResponse>, Status> {
        let (port, thread) =
            self.company_thread(&request, &request.get_ref().company_id, &request.get_ref().thread_id)?;
        let (it, inbox) = (request.into_inner(), port.inbox(&thread.inbox_id)?);
        check_content(&inbox, &it.text, &it.files)?;
        let external_id = text("external_id", &it.external_id, 1..=200)?;
        let digests = port.content().digests(&thread.company_id, &thread.inbox_id).await?;
        let dedup_digest = digests.of("bot", &format!("{}/{external_id}", thread.thread_id));
        if let Some(added) = port.read(|index| index.added_before(&dedup_digest))? {
            return Ok(Response::new(api::SendBotReplyResponse { number: added.number }));
        }
        port.query(|index| index.bot_contact(&thread.thread_id))?;
        let sender_name = inbox.bot.map(|bot| bot.name).unwrap_or_default();
        let content =
            api::MessageContent { text: it.text, sender_name, external_id, ..api::MessageContent::default() };
        let mut message = Box::pin(port.store_outgoing(&thread, &digests, content, it.files)).await?;
        message.dedup_digest = dedup_digest;
        let thread_id = thread.thread_id.clone();
        let added = port.decide(move |it| it.bot_reply(&thread_id, message)).await;
        Ok(Response::new(api::SendBotReplyResponse {
            number: port.purge_if_erased(&thread, added).await?.number,
        }))
    }

    async fn hand_over_thread(
        &self,
        request: Request<api::HandOverThreadRequest>,
    ) -> Result<Response<api::HandOverThreadResponse>, Status> {
        let it = request.get_ref();
        let (port, thread) = self.company_thread(&request, &it.company_id, &it.thread_id)?;
        let queue_id: Option<QueueId> = optional_id(&it.queue_id)?;
        reply::check_length(&it.summary, NOTE_LEN_MAX).map_err(refused)?;
        port.query(|index| index.bot_contact(&thread.thread_id))?;
        let mut summary = None;
        if !it.summary.trim().is_empty() {
            let sender_name = port.inbox(&thread.inbox_id)?.bot.map(|bot| bot.name).unwrap_or_default();
            let content = api::MessageContent {
                text: it.summary.clone(),
                sender_name,
                ..api::MessageContent::default()
            };
            summary = Some(Box::pin(port.store(&thread, content, Vec::new(), None)).await?);
        }
        let thread_id = thread.thread_id.clone();
        let handed = port.decide(move |it| it.hand_over(&thread_id, queue_id, summary)).await;
        port.purge_if_erased(&thread, handed).await?;
        Ok(Response::new(api::HandOverThreadResponse {}))
    }

    async fn resolve_thread(
        &self,
        request: Request<api::ResolveThreadRequest>,
    ) -> Result<Response<api::ResolveThreadResponse>, Status> {
        let it = request.get_ref();
        let (port, thread) = self.company_thread(&request, &it.company_id, &it.thread_id)?;
        port.decide(move |it| it.resolve(&thread.thread_id)).await?;
        Ok(Response::new(api::ResolveThreadResponse {}))
    }

    async fn get_thread(
        &self,
        request: Request<api::GetThreadRequest>,
    ) -> Result<Response<api::GetThreadResponse>, Status> {
        let it = request.get_ref();
        let (port, thread) = self.company_thread(&request, &it.company_id, &it.thread_id)?;
        let (thread, messages, truncated) =
            views::transcript(&port, &thread, it.after_number, Audience::Company).await?;
        Ok(Response::new(api::GetThreadResponse { thread, messages, truncated }))
    }

    type GetThreadFileStream = Download<api::GetThreadFileResponse>;

    async fn get_thread_file(
        &self,
        request: Request<api::GetThreadFileRequest>,
    ) -> Result<Response<Self::GetThreadFileStream>, Status> {
        let it = request.get_ref();
        let (port, thread) = self.company_thread(&request, &it.company_id, &it.thread_id)?;
        let file = views::file(&port, &thread, it.number, Some(it.file_index)).await?;
        Ok(Response::new(views::download(
            file,
            |api::FileInfo { file_name, media_type, byte_count }, content| api::GetThreadFileResponse {
                content,
                file_name,
                media_type,
                byte_count,
            },
        )))
    }

    async fn get_thread_html(
        &self,
        request: Request<api::GetThreadHtmlRequest>,
    ) -> Result<Response<api::GetThreadHtmlResponse>, Status> {
        let it = request.get_ref();
        let (port, thread) = self.company_thread(&request, &it.company_id, &it.thread_id)?;
        let (html, blocked_image_count) = views::html(&port, &thread, it.number).await?;
        Ok(Response::new(api::GetThreadHtmlResponse { html, blocked_image_count }))
    }

    async fn get_transcript(
        &self,
        request: Request<api::GetTranscriptRequest>,
    ) -> Result<Response<api::GetTranscriptResponse>, Status> {
        let it = request.get_ref();
        let (port, company_id) = self.company(&request, &it.company_id)?;
        let thread =
            thread_of_contact(&port, &id(&it.contact_id)?)?.filter(|thread| thread.company_id == company_id);
        let thread = thread.ok_or_else(|| refused(Rejection::UnknownThread))?;
        let (thread, messages, truncated) =
            views::transcript(&port, &thread, it.after_number, Audience::Company).await?;
        Ok(Response::new(api::GetTranscriptResponse { thread, messages, truncated }))
    }

    async fn review_transcript(
        &self,
        request: Request<api::ReviewTranscriptRequest>,
    ) -> Result<Response<api::ReviewTranscriptResponse>, Status> {
        let it = request.into_inner();
        let contact_id: ContactId = id(&it.contact_id)?;
        for port in self.0.ports() {
            if let Some(thread) = thread_of_contact(&port, &contact_id)?
                && port.answers_for(&thread.company_id)?
            {
                let (thread, messages, truncated) =
                    views::transcript(&port, &thread, it.after_number, Audience::Staff).await?;
                return Ok(Response::new(api::ReviewTranscriptResponse { thread, messages, truncated }));
            }
        }
        Err(refused(Rejection::UnknownThread))
    }

    async fn list_cases(
        &self,
        request: Request<api::ListCasesRequest>,
    ) -> Result<Response<api::ListCasesResponse>, Status> {
        let it = request.get_ref();
        let (port, company_id) = self.company(&request, &it.company_id)?;
        let pager = Pager::new(it.page_size, &it.page_token, CASE_PAGE_SIZES)?;
        let status = case_status(it.status);
        let before = if it.before_case_number == 0 { u64::MAX } else { it.before_case_number };
        let before = before.min(pager.after().copied().unwrap_or(u64::MAX));
        let scan_count = if status.is_some() { CASE_SCAN_MAX } else { 10 * CASE_PAGE_SIZES.max };
        let (records, next_page_token) = port.read(|index| {
            let scanned = index.cases(&company_id, before, scan_count);
            // A scan that ends at its limit goes on with the next page, however few cases it has found.
            let stopped_at = scanned.get(scan_count - 1).map(|case| case.case_number.to_token());
            let kept = scanned
                .into_iter()
                .filter(|case| status.is_none_or(|status| status == case.status))
                .filter(|case| index.thread(&case.thread_id).is_some_and(|thread| !thread.erased));
            let (page, token) = pager.cut(kept, |case| case.case_number);
            (page, stopped_at.filter(|_| token.is_empty()).unwrap_or(token))
        })?;
        let mut cases = Vec::new();
        for record in &records {
            cases.push(views::case(&port, record).await?);
        }
        Ok(Response::new(api::ListCasesResponse { cases, next_page_token }))
    }
}
