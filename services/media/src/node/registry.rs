//! The registry of a node's live calls and contacts, and of the capacity that they use.

use std::collections::{BTreeMap, BTreeSet};

use trunkline_media_rules::CallLoad;
use trunkline_model::vocabulary::{CompanyId, ContactId};

use crate::node::inbox::Inbox;

#[derive(Default)]
pub(crate) struct ContactRegistry {
    contacts: BTreeMap<ContactId, (Inbox, Option<CompanyId>)>,
    load: CallLoad,
    /// Contacts without a caller on a line. They use no capacity.
    detached: BTreeSet<ContactId>,
}

impl ContactRegistry {
    /// A contact begins. Returns whether it is new to this node.
    pub fn insert(&mut self, contact_id: ContactId, company_id: Option<CompanyId>, inbox: Inbox) -> bool {
        let new = !self.remove(&contact_id);
        company_id.iter().for_each(|it| self.load.add(it.clone()));
        self.contacts.insert(contact_id, (inbox, company_id));
        new
    }

    /// A contact has ended. Returns whether it was there.
    pub fn remove(&mut self, contact_id: &ContactId) -> bool {
        self.detach(contact_id);
        self.detached.remove(contact_id);
        self.contacts.remove(contact_id).is_some()
    }

    /// The caller of a contact has hung up, and the contact goes on.
    pub fn detach(&mut self, contact_id: &ContactId) {
        if let Some((_, company_id)) = self.contacts.get_mut(contact_id) {
            company_id.take().inspect(|it| self.load.remove(it));
            self.detached.insert(contact_id.clone());
        }
    }

    pub fn get(&self, contact_id: &ContactId) -> Option<&Inbox> {
        self.contacts.get(contact_id).map(|(inbox, _)| inbox)
    }

    pub fn all(&self) -> impl Iterator<Item = &Inbox> {
        self.contacts.values().map(|(inbox, _)| inbox)
    }

    pub fn detached_count(&self) -> usize {
        self.detached.len()
    }

    pub fn len(&self) -> usize {
        self.contacts.len()
    }

    /// The contacts that use capacity.
    pub fn call_count(&self) -> usize {
        self.len() - self.detached.len()
    }

    pub fn admits(&self, company_id: &CompanyId, capacity: usize, shared: bool) -> bool {
        self.load.admits(company_id, self.call_count(), capacity, shared)
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, reason = "tests")]

    use super::*;

    #[test]
    fn a_contact_whose_caller_has_hung_up_uses_no_capacity() {
        let mut registry = ContactRegistry::default();
        let (company_id, contact_id) =
            (CompanyId::from_name("a").unwrap(), ContactId::from_name("1").unwrap());
        registry.insert(contact_id.clone(), Some(company_id.clone()), tokio::sync::mpsc::channel(1).0);
        assert!(!registry.admits(&company_id, 1, true));
        registry.detach(&contact_id);
        assert!(registry.admits(&company_id, 1, true) && registry.len() == 1);
        assert!(registry.remove(&contact_id) && !registry.remove(&contact_id));
        assert!(registry.admits(&company_id, 1, true) && registry.detached_count() == 0);
    }
}
