//! The people who sign in at the portal.

use super::Directory;
use trunkline_model::facts::Person;
use trunkline_model::vocabulary::{AgentId, Timestamp};

impl Directory {
    pub fn person(&self, login: &str, at: Timestamp) -> Option<&Person> {
        self.people.get(login, at)
    }

    /// By login.
    pub fn people(&self, at: Timestamp) -> impl Iterator<Item = &Person> {
        self.people.all(at)
    }

    /// The people that an identity provider knows by this subject. A valid configuration has at most one.
    pub fn people_by_subject<'a>(&'a self, subject: &str, at: Timestamp) -> impl Iterator<Item = &'a Person> {
        let people = self.people.candidates(subject).filter_map(move |login| self.person(login, at));
        people.filter(move |it| it.subject == subject)
    }

    /// The first person that signs in as this agent.
    pub fn person_of_agent(&self, agent_id: &AgentId, at: Timestamp) -> Option<&Person> {
        self.people.find(|it| it.agent_id.as_ref().map_or("", AgentId::as_str), agent_id.as_str(), at)
    }
}
