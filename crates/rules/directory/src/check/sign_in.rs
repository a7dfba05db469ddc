//! Rules about the people who sign in at the portal.

use std::collections::BTreeSet;

use super::Check;
use trunkline_model::facts::{Person, Role};
use trunkline_model::vocabulary::AgentId;

const LOGIN_LEN_MAX: usize = 100;
const SUBJECT_LEN_MAX: usize = 300;
const LANGUAGE_LEN_MAX: usize = 35;
/// What checking one password may cost a gateway: memory in KiB, and passes over it.
const MEMORY_KIB_MAX: u32 = 256 * 1024;
const PASS_COUNT_MAX: u32 = 20;

impl Check<'_> {
    pub(super) fn people(&mut self) {
        let people = &self.wanted.people;
        self.unique(people, "login", "login", |it| it.login.clone());
        let subjects = people.iter().filter(|it| !it.wanted.subject.is_empty());
        self.unique(subjects, "subject", "subject", |it| it.subject.clone());
        let agents: BTreeSet<&AgentId> = self.wanted.agents.iter().map(|it| &it.wanted.agent_id).collect();
        for placed in people {
            let (path, person) = (&placed.path, &placed.wanted);
            self.name(path, &person.name);
            self.login(path, person);
            self.reach(path, person, &agents);
            let tag = |b: u8| b.is_ascii_alphanumeric() || b == b'-';
            if person.language.len() > LANGUAGE_LEN_MAX || !person.language.bytes().all(tag) {
                self.problem(format!("{path}.language"), "a language is a tag, such as `en` or `de-AT`");
            }
        }
    }

    fn login(&mut self, path: &str, person: &Person) {
        let plain = |it: char| it.is_alphanumeric() || matches!(it, '.' | '_' | '-' | '+' | '@');
        let login = &person.login;
        if login.is_empty() || login.len() > LOGIN_LEN_MAX || !login.chars().all(plain) {
            let reason = format!(
                "a login is an e-mail address or a word: at most {LOGIN_LEN_MAX} bytes of letters, digits, `.`, `_`, `-`, `+`, `@`"
            );
            self.problem(format!("{path}.login"), reason);
        }
        if !person.password_hash.is_empty()
            && let Err(reason) = argon2(&person.password_hash)
        {
            self.problem(format!("{path}.password"), reason);
        }
        let named = person.subject.split_once(':').is_some_and(|(at, who)| !at.is_empty() && !who.is_empty());
        if !person.subject.is_empty() && (!named || person.subject.len() > SUBJECT_LEN_MAX) {
            let reason = "a subject names the identity provider and the person there: `corp:00u1a2b3`";
            self.problem(format!("{path}.subject"), reason);
        }
    }

    /// The person's scope must fit the role.
    fn reach(&mut self, path: &str, person: &Person, agents: &BTreeSet<&AgentId>) {
        let role = person.role.as_str();
        match (person.role.of_client(), person.companies.is_empty()) {
            (true, true) => {
                self.problem(format!("{path}.companies"), format!("a {role} needs the companies to see"));
            }
            (false, false) if !person.role.limitable() => {
                let reason = format!(
                    "`companies` is for managers, readers and supervisors: leave it out for role {role}"
                );
                self.problem(format!("{path}.companies"), reason);
            }
            _ => {}
        }
        for (index, company_id) in person.companies.iter().enumerate() {
            self.company_known(format!("{path}.companies[{index}]"), company_id);
        }
        let at = format!("{path}.agent");
        match &person.agent_id {
            None if person.role == Role::Agent => self.problem(at, "role agent needs the `agent` that it is"),
            Some(_) if person.role.of_client() => {
                self.problem(at, format!("a {role} belongs to a client company and is no agent"));
            }
            Some(agent_id) if !agents.contains(agent_id) => {
                self.problem(at, format!("no agent {agent_id} is defined"));
            }
            _ => {}
        }
    }
}

/// Whether a text is an Argon2 hash that a gateway can check: `$argon2id$v=19$m=19456,t=2,p=1$SALT$HASH` (the PHC string
/// format). The reason never repeats the text: it may be a password.
fn argon2(text: &str) -> Result<(), String> {
    let wrong = || "this is no argon2 hash: `trunkline password` makes one of a password".to_owned();
    let parts: Vec<&str> = text.split('$').collect();
    let ["", "argon2id" | "argon2i" | "argon2d", "v=19", parameters, salt, hash] = parts.as_slice() else {
        return Err(wrong());
    };
    let base64 = |it: &str| it.bytes().all(|b| b.is_ascii_alphanumeric() || matches!(b, b'+' | b'/'));
    if !(11..=64).contains(&salt.len()) || !(16..=86).contains(&hash.len()) || !base64(salt) || !base64(hash)
    {
        return Err(wrong());
    }
    let mut numbers = parameters.split(',').zip(["m=", "t=", "p="]);
    let mut number = || numbers.next().and_then(|(it, key)| it.strip_prefix(key)?.parse::<u32>().ok());
    let (Some(memory), Some(passes), Some(lanes)) = (number(), number(), number()) else {
        return Err(wrong());
    };
    let possible = lanes >= 1 && passes >= 1 && memory >= lanes.saturating_mul(8);
    if !possible || parameters.split(',').count() != 3 {
        return Err(wrong());
    }
    if memory > MEMORY_KIB_MAX || passes > PASS_COUNT_MAX || lanes > 16 {
        let reason = "checking this hash takes too much of a gateway: at most m=262144, t=20, p=16";
        return Err(reason.to_owned());
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use expect_test::{Expect, expect};

    use crate::fixture::{good, placed};
    use crate::{Directory, plan};
    use trunkline_model::facts::{Person, Role};
    use trunkline_model::samples::person;
    use trunkline_model::vocabulary::Timestamp;

    /// Checks the problems of one person in an otherwise valid configuration.
    #[track_caller]
    fn check(person: Person, expected: Expect) {
        let mut wanted = good();
        wanted.people = vec![placed("people[0]", person)];
        expected.assert_eq(&match plan(&Directory::default(), &wanted, Timestamp(0), 1) {
            Ok(plan) => {
                let change = plan.changes.iter().find(|it| it.subject.as_str() == "person").unwrap();
                format!("{} {}", change.key, change.detail)
            }
            Err(problems) => {
                let told = problems.iter().map(|it| format!("{}: {}", it.path, it.reason));
                told.collect::<Vec<_>>().join("\n")
            }
        });
    }

    #[test]
    fn a_person_is_planned_in_words_without_the_password() {
        check(person("ada", Role::Administrator), expect!["ada role administrator, companies none"]);
        check(person("ines", Role::Reader), expect!["ines role reader, companies cmp_aurora"]);
    }

    #[test]
    fn what_a_person_sees_fits_the_role() {
        let nobody = Person { companies: Vec::new(), ..person("ines", Role::Manager) };
        check(nobody, expect!["people[0].companies: a manager needs the companies to see"]);
        let agent = Person { agent_id: None, ..person("anna", Role::Agent) };
        check(agent, expect!["people[0].agent: role agent needs the `agent` that it is"]);
        let reader = person("ines", Role::Reader);
        let other = Person { role: Role::Administrator, ..reader.clone() };
        check(
            other,
            expect![
                "people[0].companies: `companies` is for managers, readers and supervisors: leave it out for role administrator"
            ],
        );
        let two = Person { agent_id: person("anna", Role::Agent).agent_id, ..reader };
        check(two, expect!["people[0].agent: a reader belongs to a client company and is no agent"]);
    }

    #[test]
    fn a_login_and_a_subject_are_checked_and_a_password_is_never_repeated() {
        let ada = person("ada", Role::Administrator);
        check(
            Person { login: "ada lovelace".to_owned(), ..ada.clone() },
            expect![
                "people[0].login: a login is an e-mail address or a word: at most 100 bytes of letters, digits, `.`, `_`, `-`, `+`, `@`"
            ],
        );
        let without = Person { password_hash: String::new(), ..ada.clone() };
        check(without.clone(), expect!["ada role administrator, companies none"]);
        let subject = |it: &str| Person { subject: it.to_owned(), ..without.clone() };
        check(subject("corp:00u1"), expect!["ada role administrator, companies none"]);
        check(
            subject("00u1"),
            expect![
                "people[0].subject: a subject names the identity provider and the person there: `corp:00u1a2b3`"
            ],
        );
        for typed in ["correct horse", "$argon2id$v=19$m=8,t=1$c2FsdHNhbHRzYWx0$aGFzaGhhc2hoYXNoaGFzaA"] {
            check(
                Person { password_hash: typed.to_owned(), ..ada.clone() },
                expect![
                    "people[0].password: this is no argon2 hash: `trunkline password` makes one of a password"
                ],
            );
        }
        let dear = "$argon2id$v=19$m=4194304,t=2,p=1$c2FsdHNhbHRzYWx0$aGFzaGhhc2hoYXNoaGFzaA";
        check(
            Person { password_hash: dear.to_owned(), ..ada },
            expect![
                "people[0].password: checking this hash takes too much of a gateway: at most m=262144, t=20, p=16"
            ],
        );
    }
}
