//! External references: the ids that contacts have in their source systems, such as a ticket's number.

use std::collections::BTreeMap;

use trunkline_model::vocabulary::{CompanyId, ContactId};

/// The names of this node's live contacts. No two contacts of a company have the same name.
#[derive(Default)]
pub(crate) struct References {
    by_name: BTreeMap<(CompanyId, String), ContactId>,
    names: BTreeMap<ContactId, (CompanyId, String)>,
}

impl References {
    /// Gives a contact its name. When another contact has that name already, it keeps the name, and its id is
    /// returned.
    pub fn name(
        &mut self,
        company_id: &CompanyId,
        reference: &str,
        contact_id: &ContactId,
    ) -> Option<ContactId> {
        if reference.is_empty() {
            return None;
        }
        let name = (company_id.clone(), reference.to_owned());
        if let Some(known) = self.by_name.get(&name) {
            return Some(known.clone());
        }
        self.by_name.insert(name.clone(), contact_id.clone());
        self.names.insert(contact_id.clone(), name);
        None
    }

    pub fn has(&self, company_id: &CompanyId, reference: &str) -> bool {
        self.by_name.contains_key(&(company_id.clone(), reference.to_owned()))
    }

    /// A contact is over: its name is free.
    pub fn forget(&mut self, contact_id: &ContactId) {
        if let Some(name) = self.names.remove(contact_id) {
            self.by_name.remove(&name);
        }
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, reason = "tests")]

    use super::*;

    #[test]
    fn two_contacts_of_a_company_never_have_one_name_and_a_contact_that_is_over_frees_its_own() {
        let company = |name| CompanyId::from_name(name).unwrap();
        let contact = |name| ContactId::from_name(name).unwrap();
        let mut references = References::default();
        assert_eq!(references.name(&company("a"), "T-1", &contact("1")), None);
        assert_eq!(references.name(&company("a"), "T-1", &contact("2")), Some(contact("1")));
        assert_eq!(references.name(&company("b"), "T-1", &contact("3")), None, "another company's");
        assert_eq!(references.name(&company("a"), "", &contact("4")), None);
        assert_eq!(references.name(&company("a"), "", &contact("5")), None, "contacts without a name");
        // Contact 2 never had the name, so the name stays with contact 1.
        references.forget(&contact("2"));
        assert_eq!(references.name(&company("a"), "T-1", &contact("6")), Some(contact("1")));
        references.forget(&contact("1"));
        assert_eq!(references.name(&company("a"), "T-1", &contact("7")), None);
    }
}
