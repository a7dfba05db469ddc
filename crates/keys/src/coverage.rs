//! What an erasure takes beside the objects that it names. The services and the backups decide by these alike.

use trunkline_model::stores::{MessagePath, TreeName, message_of};
use trunkline_model::vocabulary::Timestamp;
use trunkline_runtime::id_generator::time_of;

use super::Erasure;

impl Erasure {
    /// Whether it destroys a whole key tree of its company. Of other trees it may leave a new revision.
    pub fn destroys_tree(&self, name: TreeName) -> bool {
        self.everyone
            && (name.ends_by(Timestamp(self.erased_at_ms)) || self.trees.contains(&name.to_string()))
    }

    /// Whether it covers a contact of its company by the time in the contact's id.
    pub fn covers_by_time(&self, contact_id: &str) -> bool {
        self.everyone && time_of(contact_id).unwrap_or_default().0 <= self.erased_at_ms
    }

    /// Whether it takes the person's address out of an object of its company.
    pub fn redacts(&self, path: MessagePath<'_>) -> bool {
        let MessagePath::Thread { thread, object, .. } = path else { return false };
        self.redacted_messages.get(thread).is_some_and(|all| all.contains(message_of(object)))
    }
}
