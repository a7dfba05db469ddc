//! Sets an empty cluster up for the holder of a one-time link (docs/adr/0082).

use std::sync::Arc;

use serde_json::Map;
use sha2::{Digest, Sha256};
use tokio::sync::watch;
use tonic::Status;
use trunkline_directory_api::v1::SetUpClusterRequest;
use trunkline_directory_document::read_fragment;
use trunkline_directory_rules::{ApplyRevision, DesiredState, Directory, Located, Problem, Rejection};
use trunkline_model::facts::{DefinitionKind, DirectoryFact, Person, Role};
use trunkline_runtime::grpc::{RejectionKind, reason_of, status_of};
use trunkline_runtime::id_generator::IdGenerator;
use trunkline_runtime_host::platform::Platform;

use crate::access::login_of;
use crate::configuration::slug;
use crate::owner::rejected;
use crate::revision::ApplyRequest;
use crate::service::{OwnerHandle, OwnerRequest};

/// The set-up link of one process. It is stored nowhere, and works while that process owns a directory without a revision.
#[derive(Clone)]
pub struct SetupLink {
    token: Arc<str>,
    offers: watch::Sender<()>,
}

impl SetupLink {
    pub fn new(mint: &IdGenerator) -> Self {
        let token = format!("setup-{:016x}{:016x}", mint.random(), mint.random());
        Self { token: token.into(), offers: watch::Sender::new(()) }
    }

    /// The link without the portal's address.
    pub fn path(&self) -> String {
        format!("/welcome#{}", self.token)
    }

    /// Changes each time that this process becomes the owner of an empty directory.
    pub fn offers(&self) -> watch::Receiver<()> {
        self.offers.subscribe()
    }

    pub(crate) fn offer(&self) {
        self.offers.send_replace(());
    }

    /// Applies the first revision, and returns the administrator's login.
    pub(crate) async fn redeem(
        &self,
        request: SetUpClusterRequest,
        owner: &OwnerHandle,
        platform: &Platform,
        traceparent: String,
    ) -> Result<String, Status> {
        // First, so that a standby sends the gateway on to the owner, whose token differs.
        let empty = owner.inspect(|state| state.directory().revision() == 0).await?;
        // Compared by digest, so that timing reveals nothing about the token.
        if !empty || Sha256::digest(&request.link) != Sha256::digest(&*self.token) {
            return Err(void());
        }
        let login = login_of(&request.login);
        let command = ApplyRevision {
            wanted: Some(first_configuration(request)?),
            withdraws: None,
            author: login.clone(),
            effective_at: None,
            // Of two requests at once, the owner refuses the second as stale.
            base_revision: 0,
            source_sha256: String::new(),
            cell_count: platform.log.cell_count(),
        };
        // The owner would find the same problems, but without their fields.
        Directory::default().foresee(platform.clock.now(), &command).map_err(
            |rejection| match rejection {
                Rejection::Problems(problems) => invalid(&problems),
                other => rejected(&other),
            },
        )?;
        let order = Box::new(ApplyRequest {
            document: None,
            command,
            forced: false,
            comment: String::new(),
            traceparent,
        });
        match owner.ask(|answer| OwnerRequest::Apply { order, answer }).await {
            Ok(applied) if applied.result.is_ok() => Ok(login),
            Err(status) if reason_of(&status) != Some("STALE_BASE") => Err(status),
            Ok(_) | Err(_) => Err(void()),
        }
    }
}

/// The operator with the defaults of a document, and its administrator.
fn first_configuration(request: SetUpClusterRequest) -> Result<DesiredState, Status> {
    let name = request.operator_name.trim();
    let id = format!("opr_{}", Some(slug(name)).filter(|it| !it.is_empty()).as_deref().unwrap_or("operator"));
    let keys = [("id", id.as_str()), ("name", name), ("time_zone", &request.time_zone)];
    let keys: Map<_, _> = keys.into_iter().map(|(key, text)| (key.to_owned(), text.into())).collect();
    let read = read_fragment(DefinitionKind::Operator, "operator", &keys, None, "UTC");
    let DirectoryFact::OperatorDefined(operator) = read.map_err(|problems| invalid(&problems))?.fact else {
        return Err(Status::internal("an operator was read as another definition"));
    };
    let administrator = Person {
        login: login_of(&request.login),
        name: request.name.trim().to_owned(),
        role: Role::Administrator,
        companies: Vec::new(),
        teams: Vec::new(),
        agent_id: None,
        language: request.language,
        password_hash: request.password_hash,
        subject: String::new(),
        kept: true,
        password_chosen: true,
    };
    let mut wanted = DesiredState::new(Located { path: "operator".to_owned(), wanted: operator });
    wanted.push("administrator".to_owned(), DirectoryFact::PersonDefined(administrator));
    Ok(wanted)
}

fn invalid(problems: &[Problem]) -> Status {
    let lines: Vec<_> = problems.iter().map(|it| format!("{}: {}", it.path, it.reason)).collect();
    status_of(RejectionKind::InvalidArgument, "PROBLEMS", lines.join("; "))
}

fn void() -> Status {
    status_of(
        RejectionKind::FailedPrecondition,
        "LINK_VOID",
        "this is not the set-up link of an empty cluster",
    )
}
