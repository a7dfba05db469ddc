//! Revoked API keys and removed people, which no document brings back.
//!
//! The list is derived from the log: a revision without a document that retires a key or a person is a revocation. So it
//! also holds what earlier releases stored, and a replay rebuilds it (docs/adr/0034).

use std::collections::{BTreeMap, BTreeSet};

use crate::rebase::Rebase;
use crate::versions::{Table, VersionKey};
use trunkline_model::facts::{ApiKey, Person};
use trunkline_model::kernel::StateHasher;
use trunkline_model::vocabulary::Timestamp;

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
    revoked: BTreeMap<Credential, Timestamp>,
    source: RevisionSource,
}

impl Revocations {
    /// The first revoked credential of a key or a person, and when it was revoked.
    pub(super) fn find(&self, principal: &impl Principal) -> Option<(&Credential, Timestamp)> {
        let found = principal.credentials().iter().find_map(|it| self.revoked.get_key_value(it));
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
        keys.put(key.name.clone(), since, self.find(key).is_none().then(|| key.clone()));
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
        people.put(person.login.clone(), since, (!removed).then(|| person.clone()));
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
        let others = table.entries(at).filter(|(other, _)| *other != name);
        let in_use: BTreeSet<Credential> = others.flat_map(|(_, it)| it.credentials()).collect();
        let revoked: BTreeSet<Credential> =
            credentials.into_iter().filter(|it| !in_use.contains(it)).collect();
        table.cancel_planned(at, |other, planned| {
            other != name && planned.credentials().iter().any(|it| revoked.contains(it))
        });
        self.revoked.extend(revoked.into_iter().map(|it| (it, at)));
    }

    /// Adds nothing while nothing is revoked, so that the hash of such a directory is that of earlier releases.
    pub(super) fn hash_into(&self, hasher: &mut StateHasher) {
        for revoked in &self.revoked {
            hasher.canonical_v1(&revoked);
        }
    }
}

trunkline_model::canonical! {
    checksum 398897
    choices { Credential { KeySha256(it), Login(it), Subject(it), PasswordHash(it) } }
}

#[cfg(test)]
mod tests;
