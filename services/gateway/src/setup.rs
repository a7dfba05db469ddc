//! Answers `SetupService`. Each request needs the directory, and the key store or mail server of reporting (ADR 0083).

use prost_reflect::DynamicMessage;
use tonic::Status;
use trunkline_directory_api::v1 as pb;
use trunkline_directory_api::v1::access_service_client::AccessServiceClient;
use trunkline_directory_api::v1::backup_status_service_client::BackupStatusServiceClient;
use trunkline_directory_api::v1::secret_service_client::SecretServiceClient;
use trunkline_directory_rules::check_secret;
use trunkline_gateway_rules::Invitation;
use trunkline_reporting_api::v1::setup_support_service_client::SetupSupportServiceClient;
use trunkline_reporting_api::v1::{DescribeSetupSupportRequest, SealSecretRequest, SendMailRequest};
use trunkline_runtime::grpc::{RejectionKind, status_of};

use crate::auth::principal::Principal;
use crate::surface::Route;
use crate::surface::Service::{Directory, Reporting};
use crate::upstream::dynamic;
use crate::{Gateway, edge};

pub(crate) async fn answer(
    gateway: &Gateway,
    visitor: &Principal,
    route: &Route,
    request: &DynamicMessage,
) -> Result<DynamicMessage, Status> {
    let (call, output) = (SetupCall { gateway, visitor, route }, route.rpc.output());
    let internal = |error: prost::DecodeError| Status::internal(error.to_string());
    match route.rpc.name() {
        "GetSetupStatus" => dynamic(output, &call.status().await?),
        "SendInvitation" => dynamic(output, &call.invite(request.transcode_to().map_err(internal)?).await?),
        "StoreSecret" => {
            dynamic(output, &call.store_secret(request.transcode_to().map_err(internal)?).await?)
        }
        other => Err(Status::unimplemented(other)),
    }
}

struct SetupCall<'a> {
    gateway: &'a Gateway,
    visitor: &'a Principal,
    route: &'a Route,
}

impl SetupCall<'_> {
    async fn status(&self) -> Result<pb::GetSetupStatusResponse, Status> {
        let (upstreams, client) = (&self.gateway.upstreams, (self.route, self.visitor.credential.as_ref()));
        let support =
            upstreams.on_behalf(Reporting, client, DescribeSetupSupportRequest {}, |to, it| async {
                SetupSupportServiceClient::new(to).describe_setup_support(it).await
            });
        let backup = upstreams.on_behalf(Directory, client, pb::GetBackupStatusRequest {}, |to, it| async {
            BackupStatusServiceClient::new(to).get_backup_status(it).await
        });
        let (support, backup) = tokio::try_join!(support, backup)?;
        Ok(pb::GetSetupStatusResponse {
            public_address: self.gateway.public_address.clone(),
            mail_configured: support.mail_configured,
            key_store_configured: support.key_store_configured,
            backup_configured: backup.configured,
            backed_up_at_ms: backup.backed_up_at_ms,
        })
    }

    async fn invite(&self, request: pb::SendInvitationRequest) -> Result<pb::SendInvitationResponse, Status> {
        let Gateway { upstreams, public_address, platform, keys, .. } = self.gateway;
        let portal = if public_address.is_empty() { &request.portal_address } else { public_address };
        edge::origin(portal).map_err(|reason| {
            status_of(RejectionKind::InvalidArgument, "INVALID_ARGUMENT", format!("portal_address: {reason}"))
        })?;
        if !self.gateway.passwords {
            let reason = "gateway.passwords is off: people sign in at their identity provider";
            return Err(status_of(RejectionKind::FailedPrecondition, "PASSWORDS_OFF", reason));
        }
        let client = (self.route, self.visitor.credential.as_ref());
        let link = pb::InvitePersonRequest { login: request.login, valid_ms: Invitation::VALID_FOR.0 };
        let link = upstreams.on_behalf(Directory, client, link, |to, it| async {
            AccessServiceClient::new(to).invite_person(it).await
        });
        let pb::InvitePersonResponse { path, expires_at_ms, person } = link.await?;
        let person = person.ok_or_else(|| Status::unimplemented("directory runs an earlier release"))?;
        let operator_name = keys.read().directory().operator(platform.clock.now()).map(|it| it.name.clone());
        let (subject, text) = Invitation {
            operator_name: &operator_name.unwrap_or_default(),
            name: &person.name,
            login: &person.login,
            link: &format!("{portal}{path}"),
            language: if person.language.is_empty() { &request.language } else { &person.language },
        }
        .mail();
        let mail =
            SendMailRequest { recipient: person.login, subject, text, message_id: platform.mint.name() };
        let sent = upstreams.on_behalf(Reporting, client, mail, |to, it| async {
            SetupSupportServiceClient::new(to).send_mail(it).await
        });
        sent.await.map(|_| pb::SendInvitationResponse { expires_at_ms })
    }

    async fn store_secret(&self, request: pb::StoreSecretRequest) -> Result<pb::StoreSecretResponse, Status> {
        let (upstreams, client) = (&self.gateway.upstreams, (self.route, self.visitor.credential.as_ref()));
        let value = check_secret(&request.name, &request.value)
            .map_err(|it| status_of(RejectionKind::InvalidArgument, "SECRET_INVALID", it.to_string()))?;
        let plain = SealSecretRequest { name: request.name.clone(), value };
        let sealed = upstreams.on_behalf(Reporting, client, plain, |to, it| async {
            SetupSupportServiceClient::new(to).seal_secret(it).await
        });
        let (sealed, author) = (sealed.await?.sealed, self.visitor.actor.name.clone());
        let secret = pb::RecordSecretRequest { name: request.name, sealed, author };
        let recorded = upstreams.on_behalf(Directory, client, secret, |to, it| async {
            SecretServiceClient::new(to).record_secret(it).await
        });
        recorded.await.map(|_| pb::StoreSecretResponse {})
    }
}
