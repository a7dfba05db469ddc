//! People who sign in at the portal, what their roles are, and the keys of the REST interface.

use crate::vocabulary::{AgentId, CompanyId, TeamId, Timestamp};

/// A person who signs in at the portal.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Person {
    /// What the person types to sign in, in lower case: an e-mail address or a word.
    pub login: String,
    pub name: String,
    pub role: Role,
    /// The companies that a manager or a reader sees, or that a supervisor is limited to.
    pub companies: Vec<CompanyId>,
    /// The teams that a supervisor is limited to.
    pub teams: Vec<TeamId>,
    pub agent_id: Option<AgentId>,
    /// The language of the portal for this person, as `de`; empty for the browser's.
    pub language: String,
    /// Argon2 in the PHC string format; empty for a person without a password.
    pub password_hash: String,
    /// The person at an identity provider, as `corp:00u1a2b3`; empty for a person who signs in by password alone.
    pub subject: String,
    /// Whether configuration documents skip this person, because the last change was made in the portal.
    pub kept: bool,
    /// Whether configuration documents skip the password, because the person chose it.
    pub password_chosen: bool,
}

#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct ApiKey {
    pub name: String,
    /// SHA-256 of the key, hex. The key itself is not stored.
    pub key_sha256: String,
    /// The one company it may see; `None` for the operator's own.
    pub company_id: Option<CompanyId>,
    /// When it expires; zero for never.
    pub expires_at: Timestamp,
    /// SHA-256 of the key before the last rotation; empty for none.
    pub previous_sha256: String,
    /// Until when the previous key stays valid.
    pub previous_until: Timestamp,
    /// Whether configuration documents skip this key, because the last change was made in the portal.
    pub kept: bool,
}

impl ApiKey {
    /// Whether a key with this SHA-256, in lower-case hex, is valid at `at`.
    pub fn opens(&self, key_sha256: &str, at: Timestamp) -> bool {
        let lasts = self.expires_at == Timestamp(0) || at < self.expires_at;
        let previous = !self.previous_sha256.is_empty() && at < self.previous_until;
        lasts && (self.key_sha256 == key_sha256 || (previous && self.previous_sha256 == key_sha256))
    }
}

/// A person's role. `directory::Grant` has the permissions of each role.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Role {
    /// Everything.
    Administrator,
    /// Runs the floor, all of it or some teams or companies; changes neither the configuration nor bills.
    Supervisor,
    /// Serves contacts.
    Agent,
    /// A client company's user who sees all its data and creates disputes, schedules and exports.
    Manager,
    /// A client company's user with read-only access.
    Reader,
    /// Scores contacts, of all companies or of some teams or companies.
    Evaluator,
}

impl Role {
    /// Every role, in declaration order.
    pub const ALL: [Role; 6] =
        [Self::Administrator, Self::Supervisor, Self::Agent, Self::Manager, Self::Reader, Self::Evaluator];

    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Administrator => "administrator",
            Self::Supervisor => "supervisor",
            Self::Agent => "agent",
            Self::Manager => "manager",
            Self::Reader => "reader",
            Self::Evaluator => "evaluator",
        }
    }

    /// Whether it belongs to the operator, and can be limited to teams or companies.
    pub const fn limitable(self) -> bool {
        matches!(self, Self::Supervisor | Self::Evaluator)
    }

    /// Whether it belongs to a client company, not to the operator.
    pub const fn of_client(self) -> bool {
        matches!(self, Self::Manager | Self::Reader)
    }
}
