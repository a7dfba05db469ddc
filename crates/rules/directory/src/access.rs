//! Changes to people and API keys, one at a time, as the portal makes them. Each is a revision that takes effect at once.
//!
//! A document states the whole configuration, and would undo these changes. So entries that the portal changed last are marked
//! as kept, and [`DesiredState::keep`] merges them into each document. It also drops revoked entries.

use crate::revocations::Credential;
use crate::{DesiredState, Directory, Located, Problem};
use trunkline_model::facts::{ApiKey, DefinitionKind, DirectoryFact, Person, Role};
use trunkline_model::vocabulary::{Millis, Timestamp};

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum AccessChange {
    AddPerson(Person),
    /// Changes all fields of a person except the password.
    ChangePerson(Person),
    /// Removes a person and ends all sessions.
    RemovePerson {
        login: String,
    },
    SetPassword {
        login: String,
        /// Argon2 in the PHC string format.
        password_hash: String,
    },
    /// An identity provider describes the person of `subject`. The person may be new.
    Admit(Person),
    AddKey(ApiKey),
    /// Replaces a key by a new one of the same name.
    RotateKey {
        name: String,
        /// SHA-256 of the new key, hex.
        key_sha256: String,
        /// How long the old key stays valid too.
        overlap: Millis,
    },
    RevokeKey {
        name: String,
    },
}

/// Why a person or a key is not changed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum AccessRejection {
    #[error("nothing is configured yet: apply a document first")]
    NothingConfigured,
    #[error("a person has the login {login} already")]
    PersonExists { login: String },
    #[error("no person has the login {login}")]
    PersonUnknown { login: String },
    #[error("{login} was removed: an administrator must add the person again")]
    PersonRemoved { login: String },
    #[error("{login} is the last administrator: make another person one first")]
    LastAdministrator { login: String },
    #[error("a key has the name {name} already")]
    KeyExists { name: String },
    #[error("no key has the name {name}")]
    KeyUnknown { name: String },
    #[error("{}", told(.0))]
    Problems(Vec<Problem>),
}

fn told(problems: &[Problem]) -> String {
    problems.iter().map(|it| it.reason.as_str()).collect::<Vec<_>>().join("; ")
}

impl Directory {
    /// The facts of the revision that makes a change, `RevisionApplied` first. None when nothing differs.
    pub fn change_access(
        &self,
        now: Timestamp,
        author: &str,
        change: AccessChange,
        cell_count: u32,
    ) -> Result<Vec<DirectoryFact>, AccessRejection> {
        if self.operator(now).is_none() {
            return Err(AccessRejection::NothingConfigured);
        }
        let facts = self.access_facts(now, change)?;
        if facts.is_empty() {
            return Ok(facts);
        }
        let begin = DirectoryFact::RevisionApplied {
            revision: self.revision() + 1,
            author: author.to_owned(),
            effective_at: now,
            source_sha256: String::new(),
        };
        let facts: Vec<DirectoryFact> = std::iter::once(begin).chain(facts).collect();
        let mut after = self.clone();
        facts.iter().for_each(|fact| after.take(fact));
        let login = facts.iter().find_map(|it| it.subject()).map(|(_, key)| key).unwrap_or_default();
        let problems_of = |directory: &Self, at| directory.access_problems(&login, at, cell_count);
        let before = problems_of(self, now);
        let mut problems = problems_of(&after, now);
        problems.retain(|it| !before.contains(it));
        problems.extend(self.found_later(&after, now, problems_of));
        if problems.is_empty() { Ok(facts) } else { Err(AccessRejection::Problems(problems)) }
    }

    fn access_facts(
        &self,
        now: Timestamp,
        change: AccessChange,
    ) -> Result<Vec<DirectoryFact>, AccessRejection> {
        let defined = match change {
            AccessChange::AddPerson(it) if self.person(&it.login, now).is_some() => {
                return Err(AccessRejection::PersonExists { login: it.login });
            }
            AccessChange::AddPerson(it) => DirectoryFact::PersonDefined(Person { kept: true, ..it }),
            AccessChange::ChangePerson(it) => {
                let known = self.known_person(&it.login, now)?;
                if it.role != Role::Administrator {
                    self.another_administrator(known, now)?;
                }
                DirectoryFact::PersonDefined(Person {
                    password_hash: known.password_hash.clone(),
                    password_chosen: known.password_chosen,
                    kept: true,
                    ..it
                })
            }
            AccessChange::RemovePerson { login } => {
                self.another_administrator(self.known_person(&login, now)?, now)?;
                let retired =
                    DirectoryFact::DefinitionRetired { kind: DefinitionKind::Person, key: login.clone() };
                return Ok(vec![retired, DirectoryFact::PersonSignedOut { login, signed_out_at: now }]);
            }
            AccessChange::SetPassword { login, password_hash } => {
                let known = self.known_person(&login, now)?.clone();
                DirectoryFact::PersonDefined(Person { password_hash, password_chosen: true, ..known })
            }
            AccessChange::Admit(it) => self.admitted(it, now)?,
            AccessChange::AddKey(it) if self.api_keys(now).any(|known| known.name == it.name) => {
                return Err(AccessRejection::KeyExists { name: it.name });
            }
            AccessChange::AddKey(it) => DirectoryFact::ApiKeyDefined(ApiKey { kept: true, ..it }),
            AccessChange::RotateKey { name, key_sha256, overlap } => {
                let known = self.known_key(&name, now)?.clone();
                let (previous_sha256, previous_until) = match overlap {
                    Millis::ZERO => (String::new(), Timestamp(0)),
                    overlap => (known.key_sha256, now + overlap),
                };
                DirectoryFact::ApiKeyDefined(ApiKey {
                    key_sha256,
                    previous_sha256,
                    previous_until,
                    kept: true,
                    ..known
                })
            }
            AccessChange::RevokeKey { name } => {
                self.known_key(&name, now)?;
                return Ok(vec![DirectoryFact::DefinitionRetired {
                    kind: DefinitionKind::ApiKey,
                    key: name,
                }]);
            }
        };
        let same = defined
            .subject()
            .is_some_and(|(kind, key)| self.definition(kind, &key, now).as_ref() == Some(&defined));
        Ok(if same { Vec::new() } else { vec![defined] })
    }

    /// A person who signs in through an identity provider. A person that the operator defined keeps login, language and
    /// password.
    fn admitted(&self, it: Person, now: Timestamp) -> Result<DirectoryFact, AccessRejection> {
        let known = self.people_by_subject(&it.subject, now).next();
        let person = match known {
            Some(known) => {
                if it.role != Role::Administrator {
                    self.another_administrator(known, now)?;
                }
                let limited = it.role.limitable() && known.role == it.role && it.companies.is_empty();
                Person {
                    login: known.login.clone(),
                    language: known.language.clone(),
                    password_hash: known.password_hash.clone(),
                    password_chosen: known.password_chosen,
                    // A provider knows nothing of teams, or of the limits that an administrator gave a supervisor.
                    teams: if it.role == known.role { known.teams.clone() } else { Vec::new() },
                    companies: if limited { known.companies.clone() } else { it.companies.clone() },
                    kept: true,
                    ..it
                }
            }
            None if self.person(&it.login, now).is_some() => {
                return Err(AccessRejection::PersonExists { login: it.login });
            }
            None if self.revocations.find(&it).is_some() => {
                return Err(AccessRejection::PersonRemoved { login: it.login });
            }
            None => Person { kept: true, ..it },
        };
        Ok(DirectoryFact::PersonDefined(person))
    }

    fn known_person(&self, login: &str, now: Timestamp) -> Result<&Person, AccessRejection> {
        self.person(login, now).ok_or_else(|| AccessRejection::PersonUnknown { login: login.to_owned() })
    }

    fn known_key(&self, name: &str, now: Timestamp) -> Result<&ApiKey, AccessRejection> {
        let known = self.api_keys(now).find(|it| it.name == name);
        known.ok_or_else(|| AccessRejection::KeyUnknown { name: name.to_owned() })
    }

    /// Refuses to take away the last administrator: the portal could not undo it.
    fn another_administrator(&self, person: &Person, now: Timestamp) -> Result<(), AccessRejection> {
        let mut others = self.people(now).filter(|it| it.login != person.login);
        if person.role != Role::Administrator || others.any(|it| it.role == Role::Administrator) {
            return Ok(());
        }
        Err(AccessRejection::LastAdministrator { login: person.login.clone() })
    }
}

impl DesiredState {
    /// Merges the portal's latest changes: people and keys with all their fields, and passwords that people chose. Drops revoked
    /// keys and removed people. Returns a notice wherever the document differs.
    pub fn keep(&mut self, directory: &Directory, now: Timestamp) -> Vec<Problem> {
        let mut notices = Vec::new();
        let mut notice = |path: &str, what: String| {
            let reason = format!("{what} was changed in the portal, and stays as it is there");
            notices.push(Problem { path: path.to_owned(), reason, other: None });
        };
        // Reversed, so that the first of two entries with one login stays.
        let logins = self.people.iter().enumerate().rev().map(|(index, it)| (it.wanted.login.clone(), index));
        let listed: std::collections::BTreeMap<String, usize> = logins.collect();
        for known in directory.people(now) {
            match listed.get(&known.login).map(|index| &mut self.people[*index]) {
                Some(placed) if known.kept => {
                    let theirs = Person {
                        kept: true,
                        password_hash: known.password_hash.clone(),
                        password_chosen: known.password_chosen,
                        ..placed.wanted.clone()
                    };
                    if theirs != *known {
                        notice(&placed.path, known.login.clone());
                    }
                    placed.wanted = known.clone();
                }
                Some(placed) if known.password_chosen => {
                    placed.wanted.password_hash.clone_from(&known.password_hash);
                    placed.wanted.password_chosen = true;
                }
                None if known.kept => {
                    let path = format!("person {}", known.login);
                    self.people.push(Located { path, wanted: known.clone() });
                }
                _ => {}
            }
        }
        for known in directory.api_keys(now).filter(|it| it.kept) {
            match self.api_keys.iter_mut().find(|it| it.wanted.name == known.name) {
                Some(placed) => {
                    if placed.wanted.key_sha256 != known.key_sha256
                        || placed.wanted.company_id != known.company_id
                    {
                        notice(&placed.path, format!("key {}", known.name));
                    }
                    placed.wanted = known.clone();
                }
                None => {
                    let path = format!("api_key {}", known.name);
                    self.api_keys.push(Located { path, wanted: known.clone() });
                }
            }
        }
        notices.extend(self.drop_revoked(directory, now));
        notices
    }

    /// Drops each key and person with a revoked credential. One that is in force with other credentials stays as it is.
    fn drop_revoked(&mut self, directory: &Directory, now: Timestamp) -> Vec<Problem> {
        let mut notices = Vec::new();
        self.api_keys.retain_mut(|Located { path, wanted }| {
            let Some((_, at)) = directory.revocations.find(wanted) else { return true };
            let reason = format!(
                "the secret of key {} was revoked on {at} and stays revoked: delete the entry, or give it a new secret",
                wanted.name
            );
            notices.push(Problem { path: path.clone(), reason, other: None });
            let known = directory.api_keys(now).find(|it| it.name == wanted.name);
            known.inspect(|known| wanted.clone_from(known)).is_some()
        });
        self.people.retain_mut(|Located { path, wanted }| {
            let Some((credential, at)) = directory.revocations.find(wanted) else { return true };
            let known = directory.person(&wanted.login, now);
            let (what, remedy) = match credential {
                // An earlier release gave this person the password; the document may keep stating it.
                Credential::PasswordHash(hash) if known.is_some_and(|it| it.password_hash == *hash) => {
                    return true;
                }
                Credential::Subject(_) => {
                    (" has the subject of a person who", "add the person in the portal")
                }
                Credential::PasswordHash(_) => {
                    (" has the password of a person who", "give it a new password")
                }
                Credential::Login(_) | Credential::KeySha256(_) => ("", "add the person in the portal"),
            };
            let reason = format!(
                "{}{what} was removed on {at} and stays removed: delete the entry, or {remedy}",
                wanted.login
            );
            notices.push(Problem { path: path.clone(), reason, other: None });
            known.inspect(|known| wanted.clone_from(known)).is_some()
        });
        notices
    }
}

#[cfg(test)]
mod tests {
    use expect_test::{Expect, expect};

    use super::*;
    use crate::fixture::{good, placed};
    use crate::{ApplyRevision, plan};
    use trunkline_model::facts::LogFact;
    use trunkline_model::kernel::Decider;
    use trunkline_model::samples::person;

    const NOW: Timestamp = Timestamp(1_000_000);

    fn wanted() -> DesiredState {
        let people = vec![
            placed("people[0]", person("ada", Role::Administrator)),
            placed("people[1]", person("ines", Role::Reader)),
        ];
        DesiredState { people, ..good() }
    }

    fn apply(directory: &mut Directory, wanted: DesiredState) {
        let command = ApplyRevision {
            wanted: Some(wanted),
            withdraws: None,
            author: "ada".to_owned(),
            effective_at: None,
            base_revision: directory.revision(),
            source_sha256: "d".repeat(64),
            cell_count: 1,
        };
        directory.decide(NOW, command).unwrap().iter().for_each(|fact| directory.evolve(fact));
    }

    #[test]
    fn a_new_password_outdates_the_plan_of_a_change_set_but_not_of_a_document() {
        let mut directory = directory();
        let password_hash = person("ines", Role::Reader).password_hash;
        let change = AccessChange::SetPassword { login: "ines".to_owned(), password_hash };
        directory
            .change_access(NOW, "ines", change, 1)
            .unwrap()
            .iter()
            .for_each(|fact| directory.evolve(fact));
        let is_stale = |directory: &Directory, source_sha256: &str, base_revision| {
            let (wanted, author, source_sha256) = (Some(good()), String::new(), source_sha256.to_owned());
            let command = ApplyRevision {
                wanted,
                withdraws: None,
                author,
                effective_at: None,
                base_revision,
                source_sha256,
                cell_count: 1,
            };
            matches!(directory.decide(NOW, command), Err(crate::Rejection::StaleBase { .. }))
        };
        assert_eq!([0, 1, 2, 3].map(|base| is_stale(&directory, "d", base)), [true, false, false, true]);
        assert!(is_stale(&directory, "", 1));
        // Another document outdates it, even if that changes only people.
        apply(&mut directory, wanted());
        assert!(is_stale(&directory, "d", 2));
    }

    fn directory() -> Directory {
        let mut directory = Directory::default();
        apply(&mut directory, wanted());
        directory
    }

    fn change(directory: &mut Directory, change: AccessChange) -> String {
        match directory.change_access(NOW, "ada", change, 1) {
            Ok(facts) => {
                facts.iter().for_each(|fact| directory.evolve(fact));
                facts.iter().map(LogFact::name).collect::<Vec<_>>().join(", ")
            }
            Err(rejection) => format!("rejected: {rejection}"),
        }
    }

    #[track_caller]
    fn check(what: AccessChange, expected: Expect) {
        expected.assert_eq(&change(&mut directory(), what));
    }

    #[test]
    fn a_person_is_added_changed_and_removed_by_the_rules_of_documents() {
        let sam = person("sam", Role::Supervisor);
        check(AccessChange::AddPerson(sam.clone()), expect!["RevisionApplied, PersonDefined"]);
        let ada = person("ada", Role::Administrator);
        check(AccessChange::AddPerson(ada.clone()), expect!["rejected: a person has the login ada already"]);
        check(AccessChange::ChangePerson(sam), expect!["rejected: no person has the login sam"]);
        let lost = Person { companies: Vec::new(), ..person("ines", Role::Manager) };
        check(AccessChange::ChangePerson(lost), expect!["rejected: a manager needs the companies to see"]);
        let removed = AccessChange::RemovePerson { login: "ines".to_owned() };
        check(removed, expect!["RevisionApplied, DefinitionRetired, PersonSignedOut"]);
        let last = "rejected: ada is the last administrator: make another person one first";
        for what in [
            AccessChange::RemovePerson { login: "ada".to_owned() },
            AccessChange::ChangePerson(person("ada", Role::Supervisor)),
        ] {
            assert_eq!(change(&mut directory(), what), last);
        }
    }

    #[test]
    fn a_document_leaves_alone_what_the_portal_changed_last() {
        let mut directory = directory();
        let hash = person("ada", Role::Administrator).password_hash.replace("6Ir5", "7Ir5");
        let set = AccessChange::SetPassword { login: "ada".to_owned(), password_hash: hash.clone() };
        change(&mut directory, set);
        change(&mut directory, AccessChange::ChangePerson(person("ines", Role::Manager)));
        change(&mut directory, AccessChange::AddPerson(person("sam", Role::Supervisor)));
        let key = ApiKey { name: "new".to_owned(), key_sha256: "9".repeat(64), ..ApiKey::default() };
        change(&mut directory, AccessChange::AddKey(key));
        let mut wanted = wanted();
        wanted.people[0].wanted.name = "Ada L.".to_owned();
        let notices = wanted.keep(&directory, NOW);
        let notices: Vec<_> = notices.iter().map(|it| format!("{}: {}", it.path, it.reason)).collect();
        assert_eq!(notices, ["people[1]: ines was changed in the portal, and stays as it is there"]);
        let changes = plan(&directory, &wanted, NOW, 1).unwrap().changes;
        let changes: Vec<_> = changes.iter().map(|it| format!("{} {}", it.key, it.detail)).collect();
        assert_eq!(changes, ["ada name The ada → Ada L."]);
        apply(&mut directory, wanted);
        assert_eq!(directory.person("ada", NOW).unwrap().password_hash, hash);
    }

    #[test]
    fn a_rotated_key_lets_its_client_in_for_the_overlap_and_a_revoked_one_never() {
        let mut directory = directory();
        let (old, new) = ("0".repeat(64), "7".repeat(64));
        let rotate = AccessChange::RotateKey {
            name: "all".to_owned(),
            key_sha256: new.clone(),
            overlap: Millis(1_000),
        };
        change(&mut directory, rotate);
        let opens = |directory: &Directory, key: &str, at| directory.api_key(key, at).is_some();
        assert!(opens(&directory, &old, NOW) && opens(&directory, &new, NOW));
        assert!(
            !opens(&directory, &old, NOW + Millis(1_000)) && opens(&directory, &new, NOW + Millis(1_000))
        );
        change(&mut directory, AccessChange::RevokeKey { name: "all".to_owned() });
        assert!(!opens(&directory, &old, NOW) && !opens(&directory, &new, NOW));
    }

    #[test]
    fn a_provider_describes_a_person_again_at_each_sign_in() {
        let mut directory = directory();
        let of = |role| Person {
            subject: "corp:7".to_owned(),
            password_hash: String::new(),
            ..person("mia@corp", role)
        };
        let admit = |directory: &mut Directory, it| change(directory, AccessChange::Admit(it));
        assert_eq!(admit(&mut directory, of(Role::Reader)), "RevisionApplied, PersonDefined");
        assert_eq!(admit(&mut directory, of(Role::Reader)), "", "nothing new");
        assert_eq!(admit(&mut directory, of(Role::Manager)), "RevisionApplied, PersonDefined");
        let taken = Person { login: "ada".to_owned(), subject: "corp:8".to_owned(), ..of(Role::Reader) };
        assert_eq!(admit(&mut directory, taken), "rejected: a person has the login ada already");
    }
}
