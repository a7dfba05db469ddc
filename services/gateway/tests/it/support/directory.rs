//! The directory behind the gateway: its log has companies, keys and people, and it records revoked session tokens.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use sha2::{Digest, Sha256};
use tokio::sync::Mutex;
use tonic::{Request, Response, Status};
use trunkline_directory_api::v1::access_service_server::AccessService;
use trunkline_directory_api::v1::directory_service_server::DirectoryService;
use trunkline_directory_api::v1::*;
use trunkline_model::facts::{ApiKey, DirectoryFact, Person, Role};
use trunkline_model::samples::{self, FactRecorder, company, person, revision};
use trunkline_model::vocabulary::{Cell, CompanyId, Epoch, Timestamp};
use trunkline_proto::audit::v1::audit_service_server::AuditService;
use trunkline_proto::audit::v1::*;
use trunkline_runtime_log::SharedLog;
use trunkline_runtime_log::facts::FactWriter;

use super::{AURORA, BOREAL, OPERATOR, PATIENCE};

/// Writes the directory log, and keeps what is to be in the audit log.
#[derive(Clone)]
pub struct Directory {
    log: Arc<Mutex<(FactWriter<DirectoryFact>, FactRecorder)>>,
    pub audited: Arc<parking_lot::Mutex<Vec<AuditEntry>>>,
    /// While it is set, the audit log takes nothing.
    pub away: Arc<AtomicBool>,
}

impl Directory {
    /// With one person of each role: `administrator`, `supervisor`, …
    pub async fn new(log: &SharedLog) -> Self {
        let (writer, _) = FactWriter::open(log, Cell(0), "directory/0", Epoch(1)).await.unwrap();
        let log = Arc::new(Mutex::new((writer, FactRecorder::default())));
        let directory = Self { log, audited: Arc::default(), away: Arc::default() };
        directory.write(definitions()).await;
        directory
    }

    pub async fn write(&self, facts: Vec<DirectoryFact>) {
        let (writer, pen) = &mut *self.log.lock().await;
        writer.append(&pen.outcome(0, facts)).unwrap().await.unwrap();
    }

    /// Waits until `count` actions were audited, and returns the last ones as `login action subject`.
    pub async fn audited(&self, count: usize) -> Vec<String> {
        let told = async {
            loop {
                let entries = self.audited.lock().clone();
                if entries.len() >= count {
                    let told = entries.iter().map(|it| format!("{} {} {}", it.actor, it.action, it.subject));
                    return told.map(|it| it.trim().to_owned()).collect();
                }
                tokio::time::sleep(std::time::Duration::from_millis(5)).await;
            }
        };
        tokio::time::timeout(PATIENCE, told).await.unwrap()
    }

    /// One more revision, with this person.
    pub async fn define(&self, number: u64, person: Person) {
        self.write(vec![revision(number, 0), DirectoryFact::PersonDefined(person)]).await;
    }
}

pub fn definitions() -> Vec<DirectoryFact> {
    let key = |key: &str, company_id: Option<CompanyId>| {
        DirectoryFact::ApiKeyDefined(ApiKey {
            name: key.to_owned(),
            key_sha256: hex::encode(Sha256::digest(key)),
            company_id,
            ..ApiKey::default()
        })
    };
    let mut facts = vec![
        revision(1, 0),
        DirectoryFact::OperatorDefined(samples::operator()),
        DirectoryFact::CompanyDefined(company("aurora")),
        DirectoryFact::CompanyDefined(company("boreal")),
        key(OPERATOR, None),
        key(AURORA, Some(company("aurora").company_id)),
        key(BOREAL, Some(company("boreal").company_id)),
    ];
    facts.extend(Role::ALL.map(|role| DirectoryFact::PersonDefined(person(role.as_str(), role))));
    for role in Role::ALL.into_iter().filter(|it| it.limitable()) {
        let limited = person(&format!("limited-{}", role.as_str()), role);
        facts.push(DirectoryFact::PersonDefined(Person {
            companies: vec![company("aurora").company_id],
            ..limited
        }));
    }
    facts
        .push(DirectoryFact::PassKeyMinted { secret: "0123456789abcdef".repeat(4), minted_at: Timestamp(0) });
    facts
}

#[tonic::async_trait]
impl DirectoryService for Directory {
    async fn end_pass(&self, request: Request<EndPassRequest>) -> Result<Response<EndPassResponse>, Status> {
        let EndPassRequest { pass_id, expires_at_ms } = request.into_inner();
        self.write(vec![DirectoryFact::PassEnded { pass_id, expires_at: Timestamp(expires_at_ms) }]).await;
        Ok(Response::new(EndPassResponse {}))
    }

    async fn plan_directory(
        &self,
        _: Request<PlanDirectoryRequest>,
    ) -> Result<Response<PlanDirectoryResponse>, Status> {
        Ok(Response::new(PlanDirectoryResponse::default()))
    }

    async fn apply_directory(
        &self,
        request: Request<ApplyDirectoryRequest>,
    ) -> Result<Response<ApplyDirectoryResponse>, Status> {
        // Tests read here which client credential a service receives.
        let key = request.metadata().get("authorization").and_then(|it| it.to_str().ok()).unwrap_or_default();
        let told = Problem {
            reason: key.to_owned(),
            file_name: request.get_ref().author.clone(),
            ..Default::default()
        };
        Ok(Response::new(ApplyDirectoryResponse { problems: vec![told], ..Default::default() }))
    }

    async fn list_planned_revisions(
        &self,
        _: Request<ListPlannedRevisionsRequest>,
    ) -> Result<Response<ListPlannedRevisionsResponse>, Status> {
        Ok(Response::new(ListPlannedRevisionsResponse::default()))
    }

    async fn withdraw_revision(
        &self,
        _: Request<WithdrawRevisionRequest>,
    ) -> Result<Response<WithdrawRevisionResponse>, Status> {
        Ok(Response::new(WithdrawRevisionResponse::default()))
    }
}

#[tonic::async_trait]
impl AuditService for Directory {
    async fn list_audit_entries(
        &self,
        _: Request<ListAuditEntriesRequest>,
    ) -> Result<Response<ListAuditEntriesResponse>, Status> {
        Ok(Response::new(ListAuditEntriesResponse::default()))
    }

    async fn get_audit_state(
        &self,
        _: Request<GetAuditStateRequest>,
    ) -> Result<Response<GetAuditStateResponse>, Status> {
        Ok(Response::new(GetAuditStateResponse::default()))
    }

    async fn write_audit_entries(
        &self,
        request: Request<WriteAuditEntriesRequest>,
    ) -> Result<Response<WriteAuditEntriesResponse>, Status> {
        if self.away.load(Ordering::Relaxed) {
            return Err(Status::unavailable("the audit log is away"));
        }
        self.audited.lock().extend(request.into_inner().entries);
        Ok(Response::new(WriteAuditEntriesResponse {}))
    }
}

macro_rules! access {
    ($($method:ident $request:ident $response:ident;)*) => {
        #[tonic::async_trait]
        impl AccessService for Directory {
            $(async fn $method(&self, _: Request<$request>) -> Result<Response<$response>, Status> {
                Ok(Response::new($response::default()))
            })*

            /// Sets the password of the reader, whose link it is.
            async fn set_password(
                &self,
                request: Request<SetPasswordRequest>,
            ) -> Result<Response<SetPasswordResponse>, Status> {
                let SetPasswordRequest { password_hash, .. } = request.into_inner();
                self.define(2, Person { password_hash, ..person("reader", Role::Reader) }).await;
                Ok(Response::new(SetPasswordResponse { login: "reader".to_owned() }))
            }

            async fn admit_person(
                &self,
                request: Request<AdmitPersonRequest>,
            ) -> Result<Response<AdmitPersonResponse>, Status> {
                let it = request.into_inner();
                let companies = it.companies.iter().map(|company| company.parse().unwrap());
                let person = Person {
                    login: it.login.clone(),
                    name: it.name,
                    role: trunkline_proto::convert::role(it.role).unwrap(),
                    companies: companies.collect(),
                    agent_id: (!it.agent_id.is_empty()).then(|| it.agent_id.parse().unwrap()),
                    subject: it.subject,
                    password_hash: String::new(),
                    kept: true,
                    ..person("admitted", Role::Reader)
                };
                self.define(3, person).await;
                Ok(Response::new(AdmitPersonResponse { login: it.login }))
            }
        }
    };
}
access! {
    list_people ListPeopleRequest ListPeopleResponse;
    add_person AddPersonRequest AddPersonResponse;
    change_person ChangePersonRequest ChangePersonResponse;
    remove_person RemovePersonRequest RemovePersonResponse;
    invite_person InvitePersonRequest InvitePersonResponse;
    sign_person_out SignPersonOutRequest SignPersonOutResponse;
    set_up_cluster SetUpClusterRequest SetUpClusterResponse;
    list_api_keys ListApiKeysRequest ListApiKeysResponse;
    add_api_key AddApiKeyRequest AddApiKeyResponse;
    rotate_api_key RotateApiKeyRequest RotateApiKeyResponse;
    revoke_api_key RevokeApiKeyRequest RevokeApiKeyResponse;
}
