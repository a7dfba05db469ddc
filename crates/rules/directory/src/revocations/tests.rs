use super::*;
use crate::fixture::{good, placed};
use crate::{AccessChange, AccessRejection, ApplyRevision, DesiredState, Directory};
use trunkline_model::facts::{DirectoryFact, Role};
use trunkline_model::kernel::{Decider, replay};
use trunkline_model::samples::person;
use trunkline_model::vocabulary::Millis;

const NOW: Timestamp = Timestamp(1_000_000);
const LATER: Timestamp = Timestamp(2_000_000);

/// Ada and Bo share a password. Ines has her own, and a subject.
fn document(change: impl FnOnce(&mut DesiredState)) -> DesiredState {
    let ines = person("ines", Role::Reader);
    let password_hash = ines.password_hash.replace("6Ir5", "7Ir5");
    let people = vec![
        placed("people[0]", person("ada", Role::Administrator)),
        placed("people[1]", person("bo", Role::Supervisor)),
        placed("people[2]", Person { password_hash, subject: "corp:7".to_owned(), ..ines }),
    ];
    let mut wanted = DesiredState { people, ..good() };
    change(&mut wanted);
    wanted
}

/// The log of a directory. Every question replays it, as a restart does.
struct Log(Vec<DirectoryFact>);

impl Log {
    fn new() -> Self {
        let mut log = Self(Vec::new());
        log.apply(document(|_| {}), None);
        log
    }

    fn directory(&self) -> Directory {
        replay(&self.0)
    }

    /// Applies a document as the service does, and returns the notices.
    fn apply(&mut self, mut wanted: DesiredState, effective_at: Option<Timestamp>) -> Vec<String> {
        let notices = wanted.keep(&self.directory(), NOW);
        self.decide(Some(wanted), None, effective_at);
        notices.iter().map(|it| format!("{}: {}", it.path, it.reason)).collect()
    }

    fn decide(
        &mut self,
        wanted: Option<DesiredState>,
        withdraws: Option<u64>,
        effective_at: Option<Timestamp>,
    ) {
        let directory = self.directory();
        let command = ApplyRevision {
            source_sha256: if wanted.is_some() { "d".repeat(64) } else { String::new() },
            wanted,
            withdraws,
            author: "ada".to_owned(),
            effective_at,
            base_revision: directory.revision(),
            cell_count: 1,
        };
        self.0.extend(directory.decide(NOW, command).unwrap());
    }

    fn change(&mut self, change: AccessChange) {
        self.0.extend(self.directory().change_access(NOW, "ada", change, 1).unwrap());
    }

    fn revoke_key(&mut self) {
        self.change(AccessChange::RevokeKey { name: "aurora".to_owned() });
    }

    fn remove(&mut self, login: &str) {
        self.change(AccessChange::RemovePerson { login: login.to_owned() });
    }

    /// Whether the key with this digit works once all scheduled revisions are in force.
    fn opens(&self, digit: &str) -> bool {
        self.directory().api_key(&digit.repeat(64), LATER).is_some()
    }

    fn logins(&self) -> Vec<String> {
        self.directory().people(LATER).map(|it| it.login.clone()).collect()
    }
}

fn rename_key(wanted: &mut DesiredState) {
    wanted.api_keys[1].wanted.name = "partner".to_owned();
}

fn rename_ines(wanted: &mut DesiredState) {
    wanted.people[2].wanted.login = "ortega".to_owned();
}

#[test]
fn a_revoked_secret_stays_revoked_under_any_name_and_the_plan_says_so() {
    let mut log = Log::new();
    log.revoke_key();
    let notice = "api_keys[1]: the secret of key aurora was revoked on 1970-01-01T00:16:40.000Z and stays revoked: \
                  delete the entry, or give it a new secret";
    assert_eq!(log.apply(document(|_| {}), None), [notice]);
    assert_eq!(log.apply(document(rename_key), None).len(), 1);
    assert_eq!(log.apply(document(|_| {}), Some(LATER)).len(), 1);
    assert!(!log.opens("1"));
    // A key that is given the revoked secret keeps its own.
    let reused = document(|it| {
        it.api_keys.truncate(1);
        it.api_keys[0].wanted.key_sha256 = "1".repeat(64);
    });
    assert_eq!(log.apply(reused, None).len(), 1);
    assert!(log.opens("0") && !log.opens("1"));
    assert_eq!(log.apply(document(|it| it.api_keys[1].wanted.key_sha256 = "2".repeat(64)), None), [""; 0]);
    assert!(log.opens("2"));
}

#[test]
fn an_old_document_brings_back_no_earlier_secret_of_a_revoked_key() {
    let mut log = Log::new();
    log.apply(document(|it| it.api_keys[1].wanted.key_sha256 = "2".repeat(64)), None);
    log.revoke_key();
    log.apply(document(|_| {}), None);
    assert!(!log.opens("1") && !log.opens("2"));
}

#[test]
fn a_rotated_secret_works_for_its_overlap_only() {
    let mut log = Log::new();
    log.apply(document(|it| it.api_keys[1].wanted.company_id = None), Some(LATER));
    let (name, key_sha256) = ("aurora".to_owned(), "2".repeat(64));
    log.change(AccessChange::RotateKey { name, key_sha256, overlap: Millis(1_000) });
    log.apply(document(rename_key), None);
    assert!(log.directory().api_key(&"1".repeat(64), NOW).is_some());
    assert!(!log.opens("1") && log.opens("2"));
}

#[test]
fn neither_a_planned_revision_nor_its_withdrawal_undoes_a_revocation() {
    let plans: [fn(&mut DesiredState); 4] = [
        rename_key,
        rename_ines,
        |it| it.api_keys.truncate(1),
        |it| it.people[2].wanted.role = Role::Manager,
    ];
    for plan in plans {
        let mut log = Log::new();
        log.apply(document(plan), Some(LATER));
        log.revoke_key();
        log.remove("ines");
        assert_eq!((log.opens("1"), log.logins()), (false, vec!["ada".to_owned(), "bo".to_owned()]));
        log.decide(None, Some(2), None);
        assert_eq!((log.opens("1"), log.logins()), (false, vec!["ada".to_owned(), "bo".to_owned()]));
    }
}

#[test]
fn a_removed_person_is_recognised_by_login_subject_and_password() {
    let mut log = Log::new();
    log.remove("ines");
    let by_password = document(|it| {
        rename_ines(it);
        it.people[2].wanted.subject.clear();
    });
    for (wanted, begins) in [
        (document(|_| {}), "people[2]: ines was removed on 1970-01-01T00:16:40.000Z and stays removed"),
        (document(rename_ines), "people[2]: ortega has the subject of a person who was removed"),
        (by_password, "people[2]: ortega has the password of a person who was removed"),
    ] {
        let notices = log.apply(wanted, None);
        assert!(notices.len() == 1 && notices[0].starts_with(begins), "{notices:?}");
        assert_eq!(log.logins(), ["ada", "bo"]);
    }
}

#[test]
fn a_password_that_a_colleague_has_too_is_not_revoked() {
    let mut log = Log::new();
    log.remove("bo");
    log.apply(document(|it| it.people.push(placed("people[3]", person("cem", Role::Supervisor)))), None);
    assert_eq!(log.logins(), ["ada", "cem", "ines"]);
}

#[test]
fn an_administrator_adds_a_removed_person_again_and_an_identity_provider_does_not() {
    let mut log = Log::new();
    log.remove("ines");
    let ines = Person { password_hash: String::new(), ..document(|_| {}).people.remove(2).wanted };
    let admit = |log: &Log| {
        let described = Person { login: "ines@corp".to_owned(), ..ines.clone() };
        log.directory().change_access(NOW, "identity provider corp", AccessChange::Admit(described), 1)
    };
    assert_eq!(admit(&log), Err(AccessRejection::PersonRemoved { login: "ines@corp".to_owned() }));
    log.change(AccessChange::AddPerson(ines.clone()));
    assert_eq!(log.apply(document(|_| {}), None), [""; 0]);
    assert_eq!(log.directory().person("ines", LATER).unwrap().password_hash, "");
    assert_eq!(admit(&log), Ok(Vec::new()));
}

#[test]
fn a_document_restores_what_a_document_removed() {
    let mut log = Log::new();
    let without = document(|it| {
        it.api_keys.truncate(1);
        it.people.truncate(1);
    });
    log.apply(without, None);
    assert_eq!(log.apply(document(|_| {}), None), [""; 0]);
    assert!(log.opens("1"));
    assert_eq!(log.logins(), ["ada", "bo", "ines"]);
}

#[test]
fn a_revocation_holds_that_an_earlier_release_let_a_document_or_provider_undo() {
    let mut log = Log::new();
    log.revoke_key();
    log.remove("ines");
    // Without `keep`, the log gets the facts that earlier releases wrote.
    log.decide(Some(document(|_| {})), None, None);
    assert!(matches!(log.0.last(), Some(DirectoryFact::PersonDefined(_))));
    let author = format!("{PROVIDER_AUTHOR}corp");
    log.0.extend([
        DirectoryFact::RevisionApplied {
            revision: 5,
            author,
            effective_at: NOW,
            source_sha256: String::new(),
        },
        DirectoryFact::PersonDefined(document(rename_ines).people.remove(2).wanted),
    ]);
    assert!(!log.opens("1"));
    assert_eq!(log.logins(), ["ada", "bo"]);
}
