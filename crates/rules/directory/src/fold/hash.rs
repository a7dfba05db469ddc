//! The state hash of the directory.

use super::Directory;
use trunkline_model::kernel::{StateHash, StateHasher};

impl Directory {
    /// A digest of everything, equal for equal folds.
    pub fn state_hash(&self) -> StateHash {
        let mut hasher = StateHasher::new();
        hasher.number(i128::from(self.revision)).number(self.revisions.len() as i128);
        for (number, revision) in self.revisions.iter() {
            hasher.number(i128::from(*number)).number(i128::from(revision.effective_at.0));
        }
        self.operators.hash_into(&mut hasher);
        self.companies.hash_into(&mut hasher);
        self.skills.hash_into(&mut hasher);
        self.calendars.hash_into(&mut hasher);
        self.queues.hash_into(&mut hasher);
        self.flows.hash_into(&mut hasher);
        self.numbers.hash_into(&mut hasher);
        self.agents.hash_into(&mut hasher);
        self.api_keys.hash_into(&mut hasher);
        self.blocklist.hash_into(&mut hasher);
        self.people.hash_into(&mut hasher);
        self.scripts.hash_into(&mut hasher);
        self.teams.hash_into(&mut hasher);
        self.prompts.hash_into(&mut hasher);
        // A directory without them keeps the hash that earlier releases gave it.
        if self.inboxes.versions().next().is_some() || self.canned_replies.versions().next().is_some() {
            self.inboxes.hash_into(&mut hasher);
            self.canned_replies.hash_into(&mut hasher);
        }
        hasher.canonical_v1(&self.contracts);
        if let Some(traffic) = &self.traffic {
            hasher.canonical_v1(traffic);
        }
        self.revocations.hash_into(&mut hasher);
        self.proposals.hash_into(&mut hasher);
        self.certifications.hash_into(&mut hasher);
        for (name, secret) in &self.secrets {
            hasher.canonical_v1(name);
            hasher.canonical_v1(&secret.sealed);
        }
        self.views.hash_into(&mut hasher);
        hasher.finish()
    }
}
