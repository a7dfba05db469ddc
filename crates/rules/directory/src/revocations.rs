//! Revoked API keys and removed people, which no document brings back.
//!
//! The list is derived from the log: a revision without a document that retires a key or a person is a revocation. So it
//! also holds what earlier releases stored, and a replay rebuilds it (docs/adr/0034).

use std::collections::BTreeSet;

use crate::rebase::Rebase;
use crate::versions::{SharedMap, Table, VersionKey};
use trunkline_model::facts::{ApiKey, Person};
use trunkline_model::kernel::StateHasher;
use trunkline_model::vocabulary::{AgentId, Timestamp};

/// The author prefix of revisions made by a sign-in at an identity provider. Stored logs depend on this text.
pub const PROVIDER_AUTHOR: &str = "identity provider ";

/// Something by which a key or a person is recognised under any name.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Credential {
    KeySha256(String),
    Login(String),
    Subject(String),
    PasswordHash(String),
}

impl Credential {
    fn value(&self) -> &str {
        let (Self::KeySha256(it) | Self::Login(it) | Self::Subject(it) | Self::PasswordHash(it)) = self;
        it
    }
}

/// A key or a person.
pub(super) trait Principal: Rebase {
    fn credentials(&self) -> Vec<Credential>;
}

impl Principal for ApiKey {
    fn credentials(&self) -> Vec<Credential> {
        vec![Credential::KeySha256(self.key_sha256.clone())]
    }
}

impl Principal for Person {
    fn credentials(&self) -> Vec<Credential> {
        let mut all = vec![Credential::Login(self.login.clone())];
        if !self.subject.is_empty() {
            all.push(Credential::Subject(self.subject.clone()));
        }
        if !self.password_hash.is_empty() {
            all.push(Credential::PasswordHash(self.password_hash.clone()));
        }
        all
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
enum RevisionSource {
    #[default]
    Document,
    IdentityProvider,
    /// The portal or the API.
    Administrator,
}

/// The revoked credentials, each with the time of its revocation.
#[derive(Clone, Default)]
pub(super) struct Revocations {
    revoked: SharedMap<Credential, Timestamp>,
    source: RevisionSource,
}

impl Revocations {
    /// The first revoked credential of a key or a person, and when it was revoked.
    pub(super) fn find(&self, principal: &impl Principal) -> Option<(&Credential, Timestamp)> {
        let found = principal.credentials().iter().find_map(|it| self.revoked.get_entry(it));
        found.map(|(credential, at)| (credential, *at))
    }

    pub(super) fn begin_revision(&mut self, author: &str, source_sha256: &str) {
        self.source = match source_sha256 {
            "" if author.starts_with(PROVIDER_AUTHOR) => RevisionSource::IdentityProvider,
            "" => RevisionSource::Administrator,
            _ => RevisionSource::Document,
        };
    }

    /// Folds the definition of a key. A rotation revokes the replaced secret, which lasts only for its overlap.
    pub(super) fn define_key(&mut self, keys: &mut Table<ApiKey>, since: VersionKey, key: &ApiKey) {
        if self.source == RevisionSource::Administrator
            && let Some(replaced) = keys.get(&key.name, since.0).filter(|it| it.key_sha256 != key.key_sha256)
        {
            let secrets = replaced.credentials();
            self.revoke(keys, &key.name, secrets, since.0);
        }
        keys.put_indexed(&key.name, since, self.find(key).is_none().then(|| key.clone()), &[&key.key_sha256]);
    }

    /// Folds the definition of a person. Only an administrator brings a removed person back.
    pub(super) fn define_person(&mut self, people: &mut Table<Person>, since: VersionKey, person: &Person) {
        if self.source == RevisionSource::Administrator {
            for credential in person.credentials() {
                self.revoked.remove(&credential);
            }
        }
        // Plans refuse a revoked password. An earlier release may have given it to a new colleague, who must stay.
        let removed = matches!(self.find(person), Some((Credential::Login(_) | Credential::Subject(_), _)));
        let values =
            [person.agent_id.as_ref().map_or("", AgentId::as_str), &person.subject, &person.password_hash];
        people.put_indexed(&person.login, since, (!removed).then(|| person.clone()), &values);
    }

    /// Folds a removal. One by an administrator revokes every credential that the key or person ever had, because an old
    /// document may have any of them.
    pub(super) fn retire<T: Principal>(&mut self, table: &mut Table<T>, name: String, since: VersionKey) {
        if self.source == RevisionSource::Administrator {
            let credentials = table.stated(&name).flat_map(T::credentials).collect();
            self.revoke(table, &name, credentials, since.0);
        }
        table.put(name, since, None);
    }

    /// Revokes those credentials of `name` that no other principal has, and cancels plans to use them under other names.
    fn revoke<T: Principal>(
        &mut self,
        table: &mut Table<T>,
        name: &str,
        credentials: Vec<Credential>,
        at: Timestamp,
    ) {
        for credential in BTreeSet::from_iter(credentials) {
            let has_it = |it: &T| it.credentials().contains(&credential);
            // A revision removes in the order of the names, so the last one is the most likely to be left.
            let others = || table.candidates(credential.value()).rev().filter(|other| *other != name);
            if others().any(|other| table.get(other, at).is_some_and(has_it)) {
                continue;
            }
            let others: Vec<String> = others().map(str::to_owned).collect();
            others.iter().for_each(|other| table.cancel_planned(other, at, has_it));
            self.revoked.insert(credential, at);
        }
    }

    /// Adds nothing while nothing is revoked, so that the hash of such a directory is that of earlier releases.
    pub(super) fn hash_into(&self, hasher: &mut StateHasher) {
        for revoked in self.revoked.iter() {
            hasher.canonical_v1(revoked);
        }
    }
}

trunkline_model::canonical! {
    checksum 398897
    choices { Credential { KeySha256(it), Login(it), Subject(it), PasswordHash(it) } }
}

#[cfg(test)]
mod tests;
