//! Identifies the caller: by an API key, whose SHA-256 the directory knows, or by a signed-in person's session token. The
//! gateway requires one from every client; the services require one from users on other machines ([`crate::guard`]).

use std::sync::Arc;

use http::HeaderMap;
use http::header::AUTHORIZATION;
use sha2::{Digest, Sha256};
use trunkline_directory_rules::{AgentNumbers, Directory, Grant};
use trunkline_model::facts::{DirectoryFact, Person, Recorded, Role};
use trunkline_model::kernel::{Decider, Projection};
use trunkline_model::vocabulary::{CompanyId, Millis, Timestamp};
use trunkline_runtime_keys::DataKey;

use crate::session_token::{PassKind, SessionToken, SessionTokens};
use crate::sources::Input;

/// The longest key that is accepted, in bytes.
const KEY_BYTES_MAX: usize = 512;
/// How long a service accepts a gateway's token.
const VOUCHED_FOR: Millis = Millis(60_000);

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Caller {
    /// Sees everything.
    Operator,
    /// Sees one company.
    Company(CompanyId),
    /// A signed-in person, whose role determines what is visible.
    Person(Arc<Person>),
}

impl Caller {
    /// Its permissions, and where they apply.
    pub fn grant(&self) -> Grant {
        match self {
            Caller::Operator => Grant::OPERATOR_KEY,
            Caller::Company(_) => Grant::COMPANY_KEY,
            Caller::Person(person) => Grant::of(person.role),
        }
    }

    /// Whether it may see this company.
    pub fn sees(&self, company_id: &str) -> bool {
        match self {
            Caller::Operator => true,
            Caller::Company(own) => own.as_str() == company_id,
            Caller::Person(person) => match person.role {
                Role::Administrator | Role::Supervisor | Role::Evaluator => true,
                Role::Agent => false,
                Role::Manager | Role::Reader => person.companies.iter().any(|own| own.as_str() == company_id),
            },
        }
    }

    /// Whether it belongs to a client company, and reads of agents only what that company may.
    pub fn of_client(&self) -> bool {
        match self {
            Caller::Operator => false,
            Caller::Company(_) => true,
            Caller::Person(person) => person.role.of_client(),
        }
    }
}

/// The directory, as the gateway folds it.
#[derive(Clone, Default)]
pub struct Credentials {
    directory: Directory,
    agent_numbers: AgentNumbers,
    passes: SessionTokens,
    newest_at: Timestamp,
}

impl Projection for Credentials {
    type Event = Input;

    fn fold(&mut self, input: &Input) {
        if let Input::Directory(_, delivered) = input {
            delivered.outcome.facts.iter().for_each(|recorded| self.take_recorded(recorded));
        }
    }
}

impl Credentials {
    /// Applies the next fact of the directory log, and drops what has expired by then.
    pub fn take_recorded(&mut self, recorded: &Recorded<DirectoryFact>) {
        self.take(&recorded.fact);
        // This looks at every recent sign-out, and the facts of one revision have the same time.
        if std::mem::replace(&mut self.newest_at, recorded.meta.occurred_at) != self.newest_at {
            self.passes.forget_before(self.newest_at);
        }
    }

    /// Applies one fact of the directory log.
    pub fn take(&mut self, fact: &DirectoryFact) {
        self.directory.evolve(fact);
        self.passes.take(fact);
        self.agent_numbers.take(fact);
    }

    /// Whether the operator hides agents' names from companies.
    pub fn agents_unnamed(&self, at: Timestamp) -> bool {
        self.directory.operator(at).is_some_and(|operator| operator.agents_unnamed)
    }

    /// The pseudonymous numbers that client companies see in place of agents.
    pub fn agent_numbers(&self) -> &AgentNumbers {
        &self.agent_numbers
    }

    /// Encryption keys that all gateways share, the newest first. They change with the key of session tokens.
    pub fn derived_keys(&self, purpose: &'static str) -> impl Iterator<Item = DataKey> {
        self.passes.derived_keys(purpose)
    }

    pub fn directory(&self) -> &Directory {
        &self.directory
    }

    /// The caller that the request's key identifies; `None` when it has none or it is unknown.
    pub fn caller(&self, headers: &HeaderMap, at: Timestamp) -> Option<Caller> {
        let key = bearer(headers)?;
        // Looked up by digest, so that timing reveals nothing about the key.
        let key = self.directory.api_key(&hex::encode(Sha256::digest(key)), at)?;
        Some(match &key.company_id {
            Some(company_id) => Caller::Company(company_id.clone()),
            None => Caller::Operator,
        })
    }

    pub fn name_of_key(&self, headers: &HeaderMap, at: Timestamp) -> Option<&str> {
        let key = hex::encode(Sha256::digest(bearer(headers)?));
        Some(&self.directory.api_key(&key, at)?.name)
    }

    /// Signs a session token; `None` when there is no such person.
    pub fn sign(&self, pass: &SessionToken) -> Option<String> {
        self.passes.sign(pass, &self.bound(pass, pass.minted_at)?)
    }

    /// The person of a session token that is valid now.
    pub fn person(&self, kind: PassKind, text: &str, at: Timestamp) -> Option<(SessionToken, &Person)> {
        let pass = self.pass(kind, text, at)?;
        let person = self.directory.person(&pass.login, at)?;
        Some((pass, person))
    }

    /// A token by which a gateway attests that it has authorised the request, for the `authorization` header.
    pub fn vouch(&self, pass_id: String, at: Timestamp) -> Option<String> {
        let (kind, login) = (PassKind::Gateway, String::new());
        let pass = SessionToken { kind, pass_id, login, minted_at: at, expires_at: at + VOUCHED_FOR };
        self.sign(&pass).map(|text| format!("Bearer {text}"))
    }

    /// Whether a request carries a valid gateway token.
    pub fn vouched(&self, headers: &HeaderMap, at: Timestamp) -> bool {
        bearer(headers).is_some_and(|text| self.pass(PassKind::Gateway, text, at).is_some())
    }

    fn pass(&self, kind: PassKind, text: &str, at: Timestamp) -> Option<SessionToken> {
        if text.len() > KEY_BYTES_MAX {
            return None;
        }
        self.passes.read(text, at, |pass| self.bound(pass, at).filter(|_| pass.kind == kind))
    }

    /// The value that a session token is bound to: its person's credentials. A change invalidates the token.
    fn bound(&self, pass: &SessionToken, at: Timestamp) -> Option<String> {
        if pass.kind == PassKind::Gateway {
            return Some(String::new());
        }
        let person = self.directory.person(&pass.login, at)?;
        Some(format!("{}\n{}", person.password_hash, person.subject))
    }

    /// The companies a caller sees: id and name, by id.
    pub fn companies(&self, caller: &Caller, at: Timestamp) -> Vec<(String, String)> {
        self.directory
            .companies(at)
            .filter(|company| caller.sees(company.company_id.as_str()))
            .map(|company| (company.company_id.to_string(), company.name.clone()))
            .collect()
    }
}

/// The API key or session token of a request.
fn bearer(headers: &HeaderMap) -> Option<&str> {
    let (scheme, key) = headers.get(AUTHORIZATION)?.to_str().ok()?.split_once(' ')?;
    let key = key.trim();
    let there = scheme.eq_ignore_ascii_case("bearer") && !key.is_empty() && key.len() <= KEY_BYTES_MAX;
    there.then_some(key)
}
