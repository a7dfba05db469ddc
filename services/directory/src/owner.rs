//! The owner of the directory: takes the lease, folds its own log, and appends one outcome a revision.

use std::collections::BTreeMap;

use tonic::Status;
use trunkline_directory_rules::{
    AccessChange, AccessRejection, Directory, Rejection, SkillChange, SkillRevision,
};
use trunkline_model::facts::{AudioSamples, DefinitionKind, DirectoryFact, LogFact, Meta, Outcome, Recorded};
use trunkline_model::vocabulary::{Cell, Epoch, EventId, Millis, Position, Timestamp};
use trunkline_runtime::grpc::{self, Refusal, RejectionKind};
use trunkline_runtime::health::Component;
use trunkline_runtime::long_work;
use trunkline_runtime::shutdown::Shutdown;
use trunkline_runtime_host::credentials::Credentials;
use trunkline_runtime_host::owner::{Grant, IdleReason, OwnerSpec, Standby, hold};
use trunkline_runtime_host::platform::Platform;
use trunkline_runtime_host::session_token::PassKind;
use trunkline_runtime_host::snapshots::read_directory;
use trunkline_runtime_log::LogError;
use trunkline_runtime_log::facts::{FactReader, FactWriter};

use crate::access::{AccessRequest, link_void, refused};
use crate::configuration::history::History;
use crate::revision::{ApplyRequest, Planned, append};
use crate::service::{Answer, OwnerHandle, OwnerRequest};
use crate::setup::SetupLink;

/// The lease and the lane of the directory's one writer.
const LANE: &str = "directory/0";
/// The whole directory log is in this partition.
const CELL: Cell = Cell(0);
/// The most audio that is ever uploaded, in bytes: four hours. Every service reads past it at its start.
const AUDIO_BYTES_MAX: usize = 4 * 3_600 * 16_000;

/// Owns the directory whenever no other process does, and stands by otherwise, until shutdown begins.
pub(crate) async fn run(
    platform: &Platform,
    ttl: Millis,
    address: &str,
    gate: &OwnerHandle,
    setup_link: &SetupLink,
    shutdown: &Shutdown,
) {
    let health = platform.health.component("directory");
    let seat = OwnerSpec { resource: LANE.to_owned(), address: address.to_owned(), ttl };
    // Each tenure begins and ends with the request channel closed: only an owner answers requests.
    let idle = |idle: IdleReason| {
        gate.close();
        match idle {
            IdleReason::NotReady(reason) => health.not_ready(reason),
            IdleReason::OwnedElsewhere { .. } => health.ready_with(format!("stands by: {idle}")),
        }
    };
    let tenure =
        |grant: Grant, standby| Box::pin(own(platform, grant.epoch, standby, gate, setup_link, &health));
    Box::pin(hold(platform, &seat, shutdown, idle, || DirectoryStandby::begin(platform), tenure)).await;
    gate.close();
}

/// The directory log, folded while another process owns it.
struct DirectoryStandby {
    reader: FactReader<DirectoryFact>,
    state: Box<State>,
}

impl DirectoryStandby {
    async fn begin(platform: &Platform) -> Result<Self, LogError> {
        let mut state = Box::<State>::default();
        let reader = read_directory(&platform.log, |delivered| state.fold(&delivered.outcome)).await?;
        Ok(Self { reader, state })
    }
}

impl Standby for DirectoryStandby {
    type Error = LogError;

    async fn step(&mut self) -> Result<(), LogError> {
        let delivered = self.reader.next().await?;
        self.state.fold(&delivered.outcome);
        Ok(())
    }
}

async fn own(
    platform: &Platform,
    epoch: Epoch,
    standby: DirectoryStandby,
    gate: &OwnerHandle,
    setup_link: &SetupLink,
    health: &Component,
) -> Result<(), LogError> {
    health.not_ready("folds the directory log");
    let (writer, fence) = FactWriter::open(&platform.log, CELL, LANE, epoch).await?;
    let (mut reader, mut state) = (standby.reader, *standby.state);
    reader.catch_up(&writer, fence, |delivered| state.fold(&delivered.outcome)).await?;
    tracing::info!(revision = state.directory().revision(), %epoch, "directory is owned");
    let mut owner = Owner { platform, writer, reader, state };
    let mut asks = gate.open();
    if owner.state.directory().revision() == 0 {
        setup_link.offer();
    }
    health.ready();
    while let Some(ask) = asks.recv().await {
        match ask {
            OwnerRequest::Apply { order, answer } => kept(owner.apply(*order).await, answer)?,
            OwnerRequest::EndPass { pass_id, expires_at, answer } => {
                kept(owner.end_pass(pass_id, expires_at).await, answer)?;
            }
            OwnerRequest::Access { wish, traceparent, answer } => {
                kept(owner.change_access(wish, &traceparent).await, answer)?;
            }
            OwnerRequest::Record { fact, traceparent, answer } => {
                let (name, now) = (format!("d-f-{}", platform.mint.name()), platform.clock.now());
                kept(owner.keep(&name, now, &traceparent, vec![*fact]).await, answer)?;
            }
            OwnerRequest::Decide { decide, traceparent, answer } => {
                let (name, now) = (format!("d-f-{}", platform.mint.name()), platform.clock.now());
                match long_work::run(|| decide(owner.state.directory(), now)) {
                    Ok(facts) if !facts.is_empty() => {
                        kept(owner.keep(&name, now, &traceparent, facts).await, answer)?
                    }
                    decided => kept(Ok(decided.map(drop)), answer)?,
                }
            }
            OwnerRequest::Skills { change, author, traceparent, answer } => {
                kept(owner.change_skills(&change, &author, &traceparent).await, answer)?;
            }
            OwnerRequest::StoreAudio { sha256, samples, answer } => {
                kept(owner.store_audio(sha256, samples).await, answer)?;
            }
            OwnerRequest::Read { read, answer } => {
                read(&owner.state);
                let _ = answer.send(Ok(()));
            }
        }
    }
    Ok(())
}

/// Replies to a request that wrote to the log. When the log failed, the owner must restart.
fn kept<T>(result: Result<Result<T, Status>, LogError>, answer: Answer<T>) -> Result<(), LogError> {
    let (told, failed) = match result {
        Ok(told) => (told, Ok(())),
        Err(error) => {
            let reason = format!("the change may not be kept: {error}");
            (Err(grpc::status_of(RejectionKind::Unavailable, "LOG_FAILED", reason)), Err(error))
        }
    };
    // The requester may have gone; its answer can be dropped.
    let _ = answer.send(told);
    failed
}

#[derive(Default)]
pub(crate) struct State {
    pub keys: Credentials,
    pub history: History,
    /// The parts of uploads, by digest.
    pub audio: BTreeMap<String, AudioSamples>,
    /// Of the last fact in the stream.
    sequence: u64,
}

impl State {
    pub(crate) fn directory(&self) -> &Directory {
        self.keys.directory()
    }

    fn fold(&mut self, outcome: &Outcome<DirectoryFact>) {
        long_work::run_for(outcome.facts.len(), || {
            self.history.fold(self.keys.directory(), outcome);
            for fact in &outcome.facts {
                if let DirectoryFact::AudioStored { sha256, samples } = &fact.fact {
                    self.audio.insert(sha256.clone(), samples.clone());
                }
                self.keys.take_recorded(fact);
                self.sequence = fact.meta.sequence;
            }
        });
    }
}

struct Owner<'a> {
    platform: &'a Platform,
    writer: FactWriter<DirectoryFact>,
    reader: FactReader<DirectoryFact>,
    state: State,
}

impl Owner<'_> {
    /// Applies a request as one revision. The outer error is the log's: the owner must restart.
    async fn apply(&mut self, order: ApplyRequest) -> Result<Result<Planned, Status>, LogError> {
        let (now, author) = (self.platform.clock.now(), order.command.author.clone());
        let (outcome, planned) = match long_work::run(|| self.decide(order, now)) {
            Ok((Some(outcome), planned)) => (outcome, planned),
            unchanged => return Ok(unchanged.map(|it| it.1)),
        };
        let position = match append(&mut self.writer, outcome).await {
            Ok(position) => position,
            Err(error @ (LogError::TooLarge { .. } | LogError::Overloaded { .. })) => {
                let remedy = match error {
                    LogError::TooLarge { .. } => {
                        "; one definition or proposal is that large: raise log.record_bytes_max"
                    }
                    _ => "",
                };
                let reason = format!("nothing was applied: {error}{remedy}");
                return Ok(Err(grpc::status_of(
                    RejectionKind::ResourceExhausted,
                    "REVISION_TOO_LARGE",
                    reason,
                )));
            }
            Err(error) => return Err(error),
        };
        self.see(position).await?;
        tracing::info!(revision = planned.revision + 1, author, "revision applied");
        Ok(Ok(Planned { revision: planned.revision + 1, ..planned }))
    }

    /// The outcome of a request, unless it has problems or changes nothing.
    fn decide(
        &self,
        mut order: ApplyRequest,
        now: Timestamp,
    ) -> Result<(Option<Outcome<DirectoryFact>>, Planned), Status> {
        let directory = self.state.directory();
        let (planned, preview) = order.plan(directory, now, &self.platform.mint)?;
        let ApplyRequest { command, comment, traceparent, document, .. } = order;
        let facts =
            directory.conclude(command, preview.effective_at, preview.facts).map_err(|it| rejected(&it))?;
        if facts.is_empty() {
            return Ok((None, planned));
        }
        let mut facts = self.with_pass_key(now, facts);
        if document.is_none() {
            facts.extend(sign_outs(&facts, now));
        }
        if !comment.is_empty() {
            facts.push(DirectoryFact::RevisionCommented { comment });
        }
        Ok((Some(self.outcome(&format!("d-{}", planned.revision + 1), now, &traceparent, facts)), planned))
    }

    /// Gateways sign with a new key after each revision that defines people: an old copy of the log signs nothing.
    fn with_pass_key(&self, now: Timestamp, mut facts: Vec<DirectoryFact>) -> Vec<DirectoryFact> {
        if facts.iter().any(|it| matches!(it, DirectoryFact::PersonDefined(_))) {
            let secret = (0..4).map(|_| format!("{:016x}", self.platform.mint.random())).collect();
            facts.push(DirectoryFact::PassKeyMinted { secret, minted_at: now });
        }
        facts
    }

    /// Changes a person or a key as one revision, and returns the login or the key's name.
    async fn change_access(
        &mut self,
        wish: AccessRequest,
        traceparent: &str,
    ) -> Result<Result<String, Status>, LogError> {
        let now = self.platform.clock.now();
        let (author, change) = match wish {
            AccessRequest::Change { author, change } => (author, change),
            AccessRequest::SetPassword { link, password_hash } => {
                let found = self.state.keys.person(PassKind::Password, &link, now);
                let Some(login) = found.map(|(_, person)| person.login.clone()) else {
                    return Ok(Err(link_void()));
                };
                (login.clone(), AccessChange::SetPassword { login, password_hash })
            }
            AccessRequest::SignOut { login } => {
                if self.state.directory().person(&login, now).is_none() {
                    return Ok(Err(refused(&AccessRejection::PersonUnknown { login })));
                }
                let name = format!("d-s-{}", self.platform.mint.name());
                let facts = vec![DirectoryFact::PersonSignedOut { login: login.clone(), signed_out_at: now }];
                return self.keep(&name, now, traceparent, facts).await.map(|kept| kept.map(|()| login));
            }
        };
        let cell_count = self.platform.log.cell_count();
        let facts = match self.state.directory().change_access(now, &author, change, cell_count) {
            Ok(facts) => self.with_pass_key(now, facts),
            Err(rejection) => return Ok(Err(refused(&rejection))),
        };
        let subject = facts.iter().find_map(|it| it.subject()).map(|(_, key)| key).unwrap_or_default();
        if facts.is_empty() {
            return Ok(Ok(subject));
        }
        let revision = self.state.directory().revision() + 1;
        let kept = self.keep(&format!("d-{revision}"), now, traceparent, facts).await?;
        if kept.is_ok() {
            tracing::info!(revision, "revision applied: a person or a key was changed");
        }
        Ok(kept.map(|()| subject))
    }

    /// Changes the skills of agents as one revision. Its number is zero when nothing differs.
    async fn change_skills(
        &mut self,
        change: &SkillChange,
        author: &str,
        traceparent: &str,
    ) -> Result<Result<(u64, SkillRevision), Status>, LogError> {
        let (now, directory) = (self.platform.clock.now(), self.state.directory());
        let revision = directory.revision() + 1;
        let mut done = match long_work::run(|| {
            directory.change_skills(now, author, change, self.platform.log.cell_count())
        }) {
            Ok(done) if done.facts.is_empty() => return Ok(Ok((0, done))),
            Ok(done) => done,
            Err(problems) => return Ok(Err(refused(&AccessRejection::Problems(problems)))),
        };
        let kept =
            self.keep(&format!("d-{revision}"), now, traceparent, std::mem::take(&mut done.facts)).await?;
        Ok(kept.map(|()| (revision, done)))
    }

    /// Stores a part of an upload. Idempotent.
    async fn store_audio(
        &mut self,
        sha256: String,
        samples: AudioSamples,
    ) -> Result<Result<(), Status>, LogError> {
        if self.state.audio.contains_key(&sha256) {
            return Ok(Ok(()));
        }
        if self.state.audio.values().chain([&samples]).map(|it| it.0.len()).sum::<usize>() > AUDIO_BYTES_MAX {
            let reason = "four hours of audio were uploaded: put further prompts on the media nodes as files";
            return Ok(Err(grpc::status_of(RejectionKind::FailedPrecondition, "AUDIO_LIMIT", reason)));
        }
        let (name, now) = (format!("d-a-{}", self.platform.mint.name()), self.platform.clock.now());
        self.keep(&name, now, "", vec![DirectoryFact::AudioStored { sha256, samples }]).await
    }

    /// Appends facts that come from no document, and returns once they are in effect.
    async fn keep(
        &mut self,
        name: &str,
        now: Timestamp,
        traceparent: &str,
        facts: Vec<DirectoryFact>,
    ) -> Result<Result<(), Status>, LogError> {
        let outcome = self.outcome(name, now, traceparent, facts);
        let position = match append(&mut self.writer, outcome).await {
            Ok(position) => position,
            Err(error @ (LogError::Overloaded { .. } | LogError::TooLarge { .. })) => {
                let reason = format!("nothing was changed: {error}");
                return Ok(Err(grpc::status_of(RejectionKind::ResourceExhausted, "OVERLOADED", reason)));
            }
            Err(error) => return Err(error),
        };
        self.see(position).await.map(Ok)
    }

    /// Revokes a session token. Idempotent.
    async fn end_pass(
        &mut self,
        pass_id: String,
        expires_at: Timestamp,
    ) -> Result<Result<(), Status>, LogError> {
        let now = self.platform.clock.now();
        let name = format!("d-p-{pass_id}");
        self.keep(&name, now, "", vec![DirectoryFact::PassEnded { pass_id, expires_at }]).await
    }

    /// Folds the owner's log up to the record just appended, which counts only if a reader sees it.
    async fn see(&mut self, position: Position) -> Result<(), LogError> {
        let mut counted = false;
        let state = &mut self.state;
        self.reader
            .fold_to(position, |delivered| {
                counted |= delivered.position == position;
                state.fold(&delivered.outcome);
            })
            .await?;
        if counted {
            return Ok(());
        }
        let current = self.reader.fence().lane(LANE).map_or(Epoch(0), |lane| lane.epoch);
        Err(LogError::Fenced {
            log: DirectoryFact::LOG,
            cell: CELL,
            lane: LANE.to_owned(),
            epoch: self.writer.epoch(),
            current,
        })
    }

    /// `name` is the prefix of its event ids.
    fn outcome(
        &self,
        name: &str,
        now: Timestamp,
        traceparent: &str,
        facts: Vec<DirectoryFact>,
    ) -> Outcome<DirectoryFact> {
        // Billing takes a contract as known from then on, and a large decision takes seconds.
        let recorded_at = self.platform.clock.now().max(now);
        let recorded = |(index, fact): (usize, DirectoryFact)| {
            let ordinal = index as u64 + 1;
            let event_id = EventId::from_name(&format!("{name}-{ordinal}"))
                .expect("a number or the id of a pass is within the alphabet and length of ids");
            let meta = Meta {
                event_id,
                cell: CELL,
                stream: fact.stream(),
                sequence: self.state.sequence + ordinal,
                occurred_at: now,
                recorded_at,
                correlation_id: None,
                causation_id: None,
                traceparent: traceparent.to_owned(),
            };
            Recorded { meta, fact }
        };
        let facts = facts.into_iter().enumerate().map(recorded).collect();
        Outcome { epoch: self.writer.epoch(), consumed: Vec::new(), facts }
    }
}

/// Ends the sessions of the people that a change set removes, so that none works again if the login comes back.
fn sign_outs(facts: &[DirectoryFact], now: Timestamp) -> Vec<DirectoryFact> {
    let of = |fact: &DirectoryFact| match fact {
        DirectoryFact::DefinitionRetired { kind: DefinitionKind::Person, key } => {
            Some(DirectoryFact::PersonSignedOut { login: key.clone(), signed_out_at: now })
        }
        _ => None,
    };
    facts.iter().filter_map(of).collect()
}

pub(crate) fn rejected(rejection: &Rejection) -> Status {
    grpc::refuse(&Refused(rejection))
}

/// Converts a rejection to its wire form.
struct Refused<'a>(&'a Rejection);

impl std::fmt::Display for Refused<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        self.0.fmt(f)
    }
}

impl Refusal for Refused<'_> {
    fn kind(&self) -> RejectionKind {
        match self.0 {
            Rejection::EffectiveInThePast { .. } | Rejection::Problems(_) => RejectionKind::InvalidArgument,
            Rejection::NotPlanned { .. } => RejectionKind::FailedPrecondition,
            Rejection::StaleBase { .. } => RejectionKind::Conflict,
        }
    }

    fn reason(&self) -> &'static str {
        match self.0 {
            Rejection::EffectiveInThePast { .. } => "EFFECTIVE_IN_THE_PAST",
            Rejection::NotPlanned { .. } => "NOT_PLANNED",
            Rejection::StaleBase { .. } => "STALE_BASE",
            Rejection::Problems(_) => "PROBLEMS",
        }
    }
}
