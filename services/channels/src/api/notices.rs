//! Notices of campaigns: messages to people who have not written first.

use tonic::{Request, Response, Status};
use trunkline_channels_api::v1 as api;
use trunkline_channels_api::v1::notice_service_server::NoticeService;
use trunkline_channels_rules::Rejection;
use trunkline_model::facts::InboxKind;
use trunkline_model::vocabulary::AttemptId;

use super::{ChannelsApi, check_content, email, id, invalid};
use crate::port::PortError;
use crate::recovery::NOTICE_COUNT_MAX;

#[tonic::async_trait]
impl NoticeService for ChannelsApi {
    async fn send_notice(
        &self,
        request: Request<api::SendNoticeRequest>,
    ) -> Result<Response<api::SendNoticeResponse>, Status> {
        let it = request.into_inner();
        let ((inbox, port), attempt_id) =
            (self.of_inbox(&id(&it.inbox_id)?)?, id::<AttemptId>(&it.attempt_id)?);
        let sender_address = match inbox.kind() {
            InboxKind::Email => email("address", &it.address)?,
            InboxKind::Sms => it.address,
            _ => return Err(invalid("WRONG_INBOX", "only SMS and e-mail inboxes send notices")),
        };
        check_content(&inbox, &it.text, &[])?;
        // A lead's cell must not begin another header.
        let subject = it.subject.replace(char::is_control, " ");
        let content = api::MessageContent { sender_address, subject, text: it.text, ..Default::default() };
        match Box::pin(port.send_notice(&inbox, &attempt_id, content)).await {
            Ok(()) => Ok(Response::new(api::SendNoticeResponse { opted_out: false, tracked: true })),
            Err(PortError::Rejected(Rejection::OptedOut)) => {
                Ok(Response::new(api::SendNoticeResponse { opted_out: true, tracked: false }))
            }
            Err(error) => Err(error.into()),
        }
    }

    async fn release_notices(
        &self,
        request: Request<api::ReleaseNoticesRequest>,
    ) -> Result<Response<api::ReleaseNoticesResponse>, Status> {
        let it = request.into_inner();
        let (inbox, port) = self.of_inbox(&id(&it.inbox_id)?)?;
        if it.attempt_ids.len() > NOTICE_COUNT_MAX {
            return Err(invalid(
                "TOO_MANY_ATTEMPTS",
                format!("a request has up to {NOTICE_COUNT_MAX} attempts"),
            ));
        }
        let digests = port.content().digests(&inbox.company_id, &inbox.inbox_id).await?;
        let notices: Vec<String> = it.attempt_ids.iter().map(|it| digests.of("notice", it)).collect();
        let released = port.act(move |it| {
            notices.iter().for_each(|digest| it.release_notice(digest));
            it.index().oldest_held_at(&inbox.inbox_id)
        });
        let oldest_held_at_ms = released.await?.map_or(0, |at| at.0);
        Ok(Response::new(api::ReleaseNoticesResponse { oldest_held_at_ms }))
    }
}
