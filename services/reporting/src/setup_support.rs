//! Encrypts secrets and sends invitations for gateways, which have neither the master key nor the mail server's password (ADR 0083).

use std::time::Duration;

use tonic::{Request, Response, Status};
use trunkline_exports::{Email, LetterError, MailServer};
use trunkline_reporting_api::v1 as pb;
use trunkline_reporting_api::v1::setup_support_service_server::SetupSupportService;
use trunkline_runtime::error_chain;
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_runtime_keys::KeyStore;

/// Less than the gateway waits, so that the administrator reads the cause.
const MAIL_TIME_MAX: Duration = Duration::from_secs(25);

pub(crate) struct SetupSupportApi {
    pub keys: KeyStore,
    pub mail: Option<MailServer>,
}

#[tonic::async_trait]
impl SetupSupportService for SetupSupportApi {
    async fn describe_setup_support(
        &self,
        _: Request<pb::DescribeSetupSupportRequest>,
    ) -> Result<Response<pb::DescribeSetupSupportResponse>, Status> {
        Ok(Response::new(pb::DescribeSetupSupportResponse {
            mail_configured: self.mail.is_some(),
            key_store_configured: self.keys.is_configured(),
        }))
    }

    async fn seal_secret(
        &self,
        request: Request<pb::SealSecretRequest>,
    ) -> Result<Response<pb::SealSecretResponse>, Status> {
        let pb::SealSecretRequest { name, value } = request.into_inner();
        Ok(Response::new(pb::SealSecretResponse { sealed: self.keys.seal_secret(&name, &value).await? }))
    }

    async fn send_mail(
        &self,
        request: Request<pb::SendMailRequest>,
    ) -> Result<Response<pb::SendMailResponse>, Status> {
        // Never UNAVAILABLE: the gateway would have each further process send the mail again.
        let refuse = |reason, message: String| status_of(RejectionKind::FailedPrecondition, reason, message);
        let Some(server) = &self.mail else {
            return Err(refuse(
                "NO_MAIL_SERVER",
                "no mail server is configured: set reporting.exports.mail_host".to_owned(),
            ));
        };
        trunkline_runtime::rehearsal::check().map_err(|error| refuse("MAIL_FAILED", error_chain(&error)))?;
        let it = request.into_inner();
        let mail = Email::new(&it.recipient, &it.subject, &it.text, &it.message_id).map_err(|error| {
            let reason =
                if matches!(error, LetterError::Address(_)) { "NO_MAIL_ADDRESS" } else { "MAIL_FAILED" };
            refuse(reason, error.to_string())
        })?;
        Box::pin(server.send_text(&mail, MAIL_TIME_MAX)).await.map_err(|error| {
            refuse(
                if error.refuses_recipient() { "MAIL_REFUSED" } else { "MAIL_FAILED" },
                error_chain(&error),
            )
        })?;
        Ok(Response::new(pb::SendMailResponse {}))
    }
}
