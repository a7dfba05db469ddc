//! The registry of a node's contacts, and whether it has room for another contact of a company.
//!
//! When companies share the nodes, the last eighth of a node's room is for companies that have less than an even part
//! of it. So a company whose number is flooded with calls fills seven eighths of the node, and callers of other
//! companies still get in.

use std::collections::{BTreeMap, BTreeSet};

use tokio::sync::mpsc;
use trunkline_model::vocabulary::{CompanyId, ContactId};

use crate::call::message::CallMessage;

/// One part in this many stays free of a flood.
const SPARED: usize = 8;

/// The live contacts of a node.
#[derive(Default)]
pub(crate) struct ContactRegistry {
    contacts: BTreeMap<ContactId, (mpsc::Sender<CallMessage>, Option<CompanyId>)>,
    /// How many contacts each company has. Has no entry for a company without contacts.
    companies: BTreeMap<CompanyId, usize>,
    /// Contacts without a caller on a line. They take none of the room.
    away: BTreeSet<ContactId>,
}

impl ContactRegistry {
    /// A contact begins. Returns whether it is new to this node.
    pub fn meet(
        &mut self,
        contact_id: ContactId,
        company_id: Option<CompanyId>,
        contact: mpsc::Sender<CallMessage>,
    ) -> bool {
        let news = self.forget(&contact_id).is_none();
        if let Some(company_id) = company_id.clone() {
            *self.companies.entry(company_id).or_default() += 1;
        }
        self.contacts.insert(contact_id, (contact, company_id));
        news
    }

    /// A contact has ended.
    pub fn forget(&mut self, contact_id: &ContactId) -> Option<mpsc::Sender<CallMessage>> {
        let (contact, company_id) = self.contacts.remove(contact_id)?;
        self.away.remove(contact_id);
        self.uncount(company_id);
        Some(contact)
    }

    /// The caller of a contact has hung up, and the contact goes on.
    pub fn part(&mut self, contact_id: &ContactId) {
        if let Some((_, company_id)) = self.contacts.get_mut(contact_id) {
            let company_id = company_id.take();
            self.away.insert(contact_id.clone());
            self.uncount(company_id);
        }
    }

    fn uncount(&mut self, company_id: Option<CompanyId>) {
        if let Some(company_id) = company_id
            && let Some(count) = self.companies.get_mut(&company_id)
        {
            *count -= 1;
            if *count == 0 {
                self.companies.remove(&company_id);
            }
        }
    }

    pub fn get(&self, contact_id: &ContactId) -> Option<&mpsc::Sender<CallMessage>> {
        self.contacts.get(contact_id).map(|(contact, _)| contact)
    }

    pub fn all(&self) -> impl Iterator<Item = &mpsc::Sender<CallMessage>> {
        self.contacts.values().map(|(contact, _)| contact)
    }

    /// How many contacts have no caller on a line.
    pub fn away_count(&self) -> usize {
        self.away.len()
    }

    pub fn len(&self) -> usize {
        self.contacts.len()
    }

    /// Whether a company gets in with one more contact, when the node has room for `most`. `shared` when the cluster
    /// serves other companies too.
    pub fn room_for(&self, company_id: &CompanyId, most: usize, shared: bool) -> bool {
        let spared = if shared { most / SPARED } else { 0 };
        // The even part allows for one more company than there are now, so that a new company also finds room.
        let ours = self.companies.get(company_id).copied().unwrap_or(0);
        let others = self.companies.len() - usize::from(ours > 0);
        let here = self.len() - self.away.len();
        here < most - spared || (here < most && (ours + 1) * (others + 2) <= most)
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, reason = "tests")]

    use super::*;

    /// Companies call one after the other. Returns how many calls of each got in.
    fn let_in(most: usize, shared: bool, turns: &[(&str, usize)]) -> Vec<usize> {
        let mut guests = ContactRegistry::default();
        let mut count = 0;
        let mut comes = |guests: &mut ContactRegistry, name: &str| {
            let company_id = CompanyId::from_name(name).unwrap();
            let room = guests.room_for(&company_id, most, shared);
            if room {
                count += 1;
                let contact_id = ContactId::from_name(&count.to_string()).unwrap();
                assert!(guests.meet(contact_id, Some(company_id), mpsc::channel(1).0));
            }
            room
        };
        turns.iter().map(|(name, times)| (0..*times).filter(|_| comes(&mut guests, name)).count()).collect()
    }

    #[test]
    fn who_floods_a_node_leaves_room_for_the_others() {
        assert_eq!(let_in(800, true, &[("a", 5_000), ("b", 60), ("c", 30), ("a", 9)]), [700, 60, 30, 0]);
        assert_eq!(let_in(800, true, &[("a", 5_000), ("b", 5_000)]), [700, 100]);
        assert_eq!(let_in(800, false, &[("a", 5_000)]), [800], "nobody else could come");
        assert_eq!(let_in(1, true, &[("a", 2), ("b", 1)]), [1, 0]);
    }

    #[test]
    fn who_has_gone_leaves_its_place() {
        let mut guests = ContactRegistry::default();
        let company_id = CompanyId::from_name("a").unwrap();
        let contact_id = ContactId::from_name("1").unwrap();
        guests.meet(contact_id.clone(), Some(company_id.clone()), mpsc::channel(1).0);
        assert!(!guests.room_for(&company_id, 1, true));
        guests.part(&contact_id);
        assert!(
            guests.room_for(&company_id, 1, true) && guests.len() == 1,
            "whoever is away is in nobody's way"
        );
        assert!(guests.forget(&contact_id).is_some() && guests.forget(&contact_id).is_none());
        assert!(guests.room_for(&company_id, 1, true) && guests.companies.is_empty());
    }
}
