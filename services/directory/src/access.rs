//! Answers requests about the people who sign in and the keys of the REST interface.

use sha2::{Digest, Sha256};
use tonic::{Request, Response, Status};
use trunkline_directory_api::v1 as pb;
use trunkline_directory_api::v1::access_service_server::AccessService;
use trunkline_directory_rules::{AccessChange, AccessRejection, PROVIDER_AUTHOR};
use trunkline_model::facts::{ApiKey, Person};
use trunkline_model::vocabulary::{AgentId, CompanyId, IdError, Millis, TeamId, Timestamp};
use trunkline_proto::convert::{role, role_number};
use trunkline_runtime::grpc::{Refusal, RejectionKind, refuse, status_of};
use trunkline_runtime::paging::{PageSizes, Pager, TextKey};
use trunkline_runtime::telemetry;
use trunkline_runtime_host::credentials::Credentials;
use trunkline_runtime_host::platform::Platform;
use trunkline_runtime_host::session_token::{LIFE_MAX, PassKind, SessionToken};

use crate::audit::AuditDoor;
use crate::service::{OwnerHandle, OwnerRequest, author_of};
use crate::setup::SetupLink;

/// The default validity of a link for setting a password.
const INVITED_FOR: Millis = Millis(3 * 24 * 3_600_000);
/// The longest time that the old key stays valid after a rotation.
const OVERLAP_MAX: Millis = Millis(31 * 24 * 3_600_000);
const KEY_PREFIX: &str = "tk_";

/// A request that concerns people or API keys.
pub(crate) enum AccessRequest {
    Change {
        author: String,
        change: AccessChange,
    },
    SetPassword {
        link: String,
        password_hash: String,
    },
    /// The end of all sessions of a person.
    SignOut {
        login: String,
    },
}

pub(crate) struct Access {
    pub gate: OwnerHandle,
    pub platform: Platform,
    pub audit: AuditDoor,
    pub setup_link: SetupLink,
}

impl Access {
    async fn read<T: Send + 'static>(
        &self,
        read: impl FnOnce(&Credentials, Timestamp) -> T + Send + 'static,
    ) -> Result<T, Status> {
        let now = self.platform.clock.now();
        self.gate.inspect(move |state| read(&state.keys, now)).await
    }

    async fn change(&self, wish: AccessRequest, traceparent: String) -> Result<String, Status> {
        self.gate.ask(|answer| OwnerRequest::Access { wish, traceparent, answer }).await
    }

    async fn person(&self, login: String) -> Result<Option<pb::PersonView>, Status> {
        let person = self.read(move |keys, now| keys.directory().person(&login, now).cloned()).await?;
        Ok(person.as_ref().map(|it| self.person_view(it)))
    }

    fn person_view(&self, it: &Person) -> pb::PersonView {
        let signed_in = self.audit.read(|audit| audit.person(&it.login).cloned()).flatten();
        pb::PersonView {
            login: it.login.clone(),
            name: it.name.clone(),
            role: role_number(it.role),
            companies: it.companies.iter().map(ToString::to_string).collect(),
            teams: it.teams.iter().map(ToString::to_string).collect(),
            agent_id: it.agent_id.as_ref().map(ToString::to_string).unwrap_or_default(),
            language: it.language.clone(),
            subject: it.subject.clone(),
            protected: !it.password_hash.is_empty(),
            kept: it.kept,
            last_signed_in_at_ms: signed_in.map_or(0, |it| it.at.0),
        }
    }

    async fn key(&self, name: String) -> Result<Option<pb::ApiKeyView>, Status> {
        let named =
            move |keys: &Credentials, now| keys.directory().api_keys(now).find(|it| it.name == name).cloned();
        let key = self.read(named).await?;
        Ok(key.as_ref().map(|it| self.key_view(it)))
    }

    fn key_view(&self, it: &ApiKey) -> pb::ApiKeyView {
        let used = self.audit.read(|audit| audit.key(&it.name).cloned()).flatten();
        let now = self.platform.clock.now();
        pb::ApiKeyView {
            name: it.name.clone(),
            company_id: it.company_id.as_ref().map(ToString::to_string).unwrap_or_default(),
            expires_at_ms: it.expires_at.0,
            previous_until_ms: if it.previous_until > now { it.previous_until.0 } else { 0 },
            kept: it.kept,
            last_used_at_ms: used.as_ref().map_or(0, |it| it.at.0),
            last_address: used.map(|it| it.address).unwrap_or_default(),
        }
    }

    /// A new key, and its SHA-256 in hex.
    fn secret(&self) -> (String, String) {
        let letters: String = (0..3).map(|_| format!("{:016x}", self.platform.mint.random())).collect();
        let secret = format!("{KEY_PREFIX}{letters}");
        let digest = hex::encode(Sha256::digest(&secret));
        (secret, digest)
    }
}

#[tonic::async_trait]
impl AccessService for Access {
    async fn list_people(
        &self,
        request: Request<pb::ListPeopleRequest>,
    ) -> Result<Response<pb::ListPeopleResponse>, Status> {
        let pager = Pager::new(request.get_ref().page_size, &request.get_ref().page_token, PageSizes::WHOLE)?;
        let page = self.read(move |keys, now| {
            let (page, token) = pager.page(keys.directory().people(now), |it| TextKey(it.login.clone()));
            (page.into_iter().cloned().collect::<Vec<_>>(), token)
        });
        let (people, next_page_token) = page.await?;
        let people = people.iter().map(|it| self.person_view(it)).collect();
        Ok(Response::new(pb::ListPeopleResponse { people, next_page_token }))
    }

    async fn add_person(
        &self,
        request: Request<pb::AddPersonRequest>,
    ) -> Result<Response<pb::AddPersonResponse>, Status> {
        let traceparent = telemetry::extract(&request);
        let it = request.into_inner();
        let said =
            PersonInput { login: &it.login, role: it.role, companies: &it.companies, agent_id: &it.agent_id };
        let teams = teams_of(&it.teams)?;
        let person =
            Person { teams, name: it.name, language: it.language, subject: it.subject, ..said.person()? };
        let (login, author) = (person.login.clone(), author_of(&it.author)?);
        self.change(AccessRequest::Change { author, change: AccessChange::AddPerson(person) }, traceparent)
            .await?;
        Ok(Response::new(pb::AddPersonResponse { person: self.person(login).await? }))
    }

    async fn change_person(
        &self,
        request: Request<pb::ChangePersonRequest>,
    ) -> Result<Response<pb::ChangePersonResponse>, Status> {
        let traceparent = telemetry::extract(&request);
        let it = request.into_inner();
        let said =
            PersonInput { login: &it.login, role: it.role, companies: &it.companies, agent_id: &it.agent_id };
        let teams = teams_of(&it.teams)?;
        let person =
            Person { teams, name: it.name, language: it.language, subject: it.subject, ..said.person()? };
        let (login, author) = (person.login.clone(), author_of(&it.author)?);
        self.change(
            AccessRequest::Change { author, change: AccessChange::ChangePerson(person) },
            traceparent,
        )
        .await?;
        Ok(Response::new(pb::ChangePersonResponse { person: self.person(login).await? }))
    }

    async fn remove_person(
        &self,
        request: Request<pb::RemovePersonRequest>,
    ) -> Result<Response<pb::RemovePersonResponse>, Status> {
        let traceparent = telemetry::extract(&request);
        let it = request.into_inner();
        let (login, author) = (login_of(&it.login), author_of(&it.author)?);
        self.change(
            AccessRequest::Change { author, change: AccessChange::RemovePerson { login } },
            traceparent,
        )
        .await?;
        Ok(Response::new(pb::RemovePersonResponse {}))
    }

    async fn invite_person(
        &self,
        request: Request<pb::InvitePersonRequest>,
    ) -> Result<Response<pb::InvitePersonResponse>, Status> {
        let it = request.into_inner();
        let valid = match it.valid_ms {
            0 => INVITED_FOR,
            ms if (1..=LIFE_MAX.0).contains(&ms) => Millis(ms),
            _ => return Err(invalid("valid_ms is more than 7 days, or less than nothing".to_owned())),
        };
        let (login, pass_id) = (login_of(&it.login), self.platform.mint.name());
        let signed = self.read(move |keys, now| {
            let person = keys.directory().person(&login, now)?.clone();
            let (kind, expires_at) = (PassKind::Password, now + valid);
            let pass = SessionToken { kind, pass_id, login, minted_at: now, expires_at };
            Some((keys.sign(&pass)?, expires_at, person))
        });
        let unknown = || status_of(RejectionKind::NotFound, "PERSON_UNKNOWN", "no person has this login");
        let (link, expires_at, person) = signed.await?.ok_or_else(unknown)?;
        let (path, person) = (format!("/welcome#{link}"), Some(self.person_view(&person)));
        Ok(Response::new(pb::InvitePersonResponse { path, expires_at_ms: expires_at.0, person }))
    }

    async fn sign_person_out(
        &self,
        request: Request<pb::SignPersonOutRequest>,
    ) -> Result<Response<pb::SignPersonOutResponse>, Status> {
        let traceparent = telemetry::extract(&request);
        let login = login_of(&request.into_inner().login);
        self.change(AccessRequest::SignOut { login }, traceparent).await?;
        Ok(Response::new(pb::SignPersonOutResponse {}))
    }

    async fn set_up_cluster(
        &self,
        request: Request<pb::SetUpClusterRequest>,
    ) -> Result<Response<pb::SetUpClusterResponse>, Status> {
        let traceparent = telemetry::extract(&request);
        let login =
            self.setup_link.redeem(request.into_inner(), &self.gate, &self.platform, traceparent).await?;
        Ok(Response::new(pb::SetUpClusterResponse { login }))
    }

    async fn set_password(
        &self,
        request: Request<pb::SetPasswordRequest>,
    ) -> Result<Response<pb::SetPasswordResponse>, Status> {
        let traceparent = telemetry::extract(&request);
        let pb::SetPasswordRequest { link, password_hash } = request.into_inner();
        let login = self.change(AccessRequest::SetPassword { link, password_hash }, traceparent).await?;
        Ok(Response::new(pb::SetPasswordResponse { login }))
    }

    async fn admit_person(
        &self,
        request: Request<pb::AdmitPersonRequest>,
    ) -> Result<Response<pb::AdmitPersonResponse>, Status> {
        let traceparent = telemetry::extract(&request);
        let it = request.into_inner();
        let said =
            PersonInput { login: &it.login, role: it.role, companies: &it.companies, agent_id: &it.agent_id };
        let person = Person { name: it.name, subject: it.subject.clone(), ..said.person()? };
        let author = format!("{PROVIDER_AUTHOR}{}", it.subject.split(':').next().unwrap_or_default());
        self.change(AccessRequest::Change { author, change: AccessChange::Admit(person) }, traceparent)
            .await?;
        let login = self.read(move |keys, now| {
            keys.directory().people_by_subject(&it.subject, now).next().map(|known| known.login.clone())
        });
        Ok(Response::new(pb::AdmitPersonResponse { login: login.await?.unwrap_or_default() }))
    }

    async fn list_api_keys(
        &self,
        request: Request<pb::ListApiKeysRequest>,
    ) -> Result<Response<pb::ListApiKeysResponse>, Status> {
        let pager = Pager::new(request.get_ref().page_size, &request.get_ref().page_token, PageSizes::WHOLE)?;
        let page = self.read(move |keys, now| {
            let (page, token) = pager.page(keys.directory().api_keys(now), |it| TextKey(it.name.clone()));
            (page.into_iter().cloned().collect::<Vec<_>>(), token)
        });
        let (keys, next_page_token) = page.await?;
        let keys = keys.iter().map(|it| self.key_view(it)).collect();
        Ok(Response::new(pb::ListApiKeysResponse { keys, next_page_token }))
    }

    async fn add_api_key(
        &self,
        request: Request<pb::AddApiKeyRequest>,
    ) -> Result<Response<pb::AddApiKeyResponse>, Status> {
        let traceparent = telemetry::extract(&request);
        let it = request.into_inner();
        let expires_at = Timestamp(it.expires_at_ms);
        if expires_at != Timestamp(0) && expires_at <= self.platform.clock.now() {
            return Err(invalid("expires_at_ms is in the past".to_owned()));
        }
        let (secret, key_sha256) = self.secret();
        let company_id = (!it.company_id.is_empty()).then(|| CompanyId::parse(&it.company_id)).transpose();
        let (name, company_id) = (it.name.trim().to_owned(), company_id.map_err(bad_id)?);
        let key = ApiKey { name: name.clone(), key_sha256, company_id, expires_at, ..ApiKey::default() };
        let author = author_of(&it.author)?;
        self.change(AccessRequest::Change { author, change: AccessChange::AddKey(key) }, traceparent).await?;
        Ok(Response::new(pb::AddApiKeyResponse { secret, key: self.key(name).await? }))
    }

    async fn rotate_api_key(
        &self,
        request: Request<pb::RotateApiKeyRequest>,
    ) -> Result<Response<pb::RotateApiKeyResponse>, Status> {
        let traceparent = telemetry::extract(&request);
        let it = request.into_inner();
        if !(0..=OVERLAP_MAX.0).contains(&it.overlap_ms) {
            return Err(invalid("overlap_ms is more than 31 days, or less than nothing".to_owned()));
        }
        let (secret, key_sha256) = self.secret();
        let (name, overlap) = (it.name.clone(), Millis(it.overlap_ms));
        let (author, change) =
            (author_of(&it.author)?, AccessChange::RotateKey { name, key_sha256, overlap });
        self.change(AccessRequest::Change { author, change }, traceparent).await?;
        Ok(Response::new(pb::RotateApiKeyResponse { secret, key: self.key(it.name).await? }))
    }

    async fn revoke_api_key(
        &self,
        request: Request<pb::RevokeApiKeyRequest>,
    ) -> Result<Response<pb::RevokeApiKeyResponse>, Status> {
        let traceparent = telemetry::extract(&request);
        let pb::RevokeApiKeyRequest { name, author } = request.into_inner();
        let author = author_of(&author)?;
        self.change(AccessRequest::Change { author, change: AccessChange::RevokeKey { name } }, traceparent)
            .await?;
        Ok(Response::new(pb::RevokeApiKeyResponse {}))
    }
}

pub(crate) fn login_of(text: &str) -> String {
    text.trim().to_lowercase()
}

/// The fields of a person in a request that need parsing.
struct PersonInput<'a> {
    login: &'a str,
    role: i32,
    companies: &'a [String],
    agent_id: &'a str,
}

impl PersonInput<'_> {
    /// The person, without name, language and subject.
    fn person(&self) -> Result<Person, Status> {
        let companies = self.companies.iter().map(|text| CompanyId::parse(text).map_err(bad_id));
        let agent_id = (!self.agent_id.is_empty()).then(|| AgentId::parse(self.agent_id));
        Ok(Person {
            login: login_of(self.login),
            name: String::new(),
            role: role(self.role).map_err(|error| invalid(error.to_string()))?,
            companies: companies.collect::<Result<_, _>>()?,
            teams: Vec::new(),
            agent_id: agent_id.transpose().map_err(bad_id)?,
            language: String::new(),
            password_hash: String::new(),
            subject: String::new(),
            kept: true,
            password_chosen: false,
        })
    }
}

fn teams_of(texts: &[String]) -> Result<Vec<TeamId>, Status> {
    texts.iter().map(|text| TeamId::parse(text).map_err(bad_id)).collect()
}

fn bad_id(error: IdError) -> Status {
    status_of(RejectionKind::InvalidArgument, "MALFORMED_ID", error.to_string())
}

fn invalid(reason: String) -> Status {
    status_of(RejectionKind::InvalidArgument, "INVALID_ARGUMENT", reason)
}

pub(crate) fn refused(rejection: &AccessRejection) -> Status {
    refuse(&Refused(rejection))
}

pub(crate) fn link_void() -> Status {
    let reason = "this link was used, is too old, or was replaced by a new password: ask for another one";
    status_of(RejectionKind::FailedPrecondition, "LINK_VOID", reason)
}

struct Refused<'a>(&'a AccessRejection);

impl std::fmt::Display for Refused<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        self.0.fmt(f)
    }
}

impl Refusal for Refused<'_> {
    fn kind(&self) -> RejectionKind {
        match self.0 {
            AccessRejection::PersonUnknown { .. } | AccessRejection::KeyUnknown { .. } => {
                RejectionKind::NotFound
            }
            AccessRejection::PersonExists { .. } | AccessRejection::KeyExists { .. } => {
                RejectionKind::AlreadyExists
            }
            AccessRejection::NothingConfigured
            | AccessRejection::PersonRemoved { .. }
            | AccessRejection::LastAdministrator { .. } => RejectionKind::FailedPrecondition,
            AccessRejection::Problems(_) => RejectionKind::InvalidArgument,
        }
    }

    fn reason(&self) -> &'static str {
        match self.0 {
            AccessRejection::NothingConfigured => "NOTHING_CONFIGURED",
            AccessRejection::PersonExists { .. } => "PERSON_EXISTS",
            AccessRejection::PersonUnknown { .. } => "PERSON_UNKNOWN",
            AccessRejection::PersonRemoved { .. } => "PERSON_REMOVED",
            AccessRejection::LastAdministrator { .. } => "LAST_ADMINISTRATOR",
            AccessRejection::KeyExists { .. } => "KEY_EXISTS",
            AccessRejection::KeyUnknown { .. } => "KEY_UNKNOWN",
            AccessRejection::Problems(_) => "PROBLEMS",
        }
    }
}
