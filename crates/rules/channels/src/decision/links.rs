//! Links between the customers of a company that are one person.

use trunkline_model::facts::ThreadFact;
use trunkline_model::vocabulary::{AgentId, CompanyId, ContactId, CustomerId};

use super::Decision;
use crate::index::Index;
use crate::rejection::Rejection;

impl Index<'_> {
    /// Checks that a link between these customers expires. Retention deletes a person's addresses with the person's last thread.
    ///
    /// # Errors
    /// When no thread holds data of them, or of a customer that is linked with them.
    pub fn check_linkable(self, customer_ids: &[CustomerId]) -> Result<(), Rejection> {
        let has_thread = self.people(customer_ids).iter().any(|it| self.is_in_use(it));
        if has_thread { Ok(()) } else { Err(Rejection::NothingToLink) }
    }
}

impl Decision<'_> {
    /// Links the customer of a contact with another one of the same company, or undoes that.
    ///
    /// # Errors
    /// Unless the agent serves the contact.
    pub fn link(
        &mut self,
        agent_id: &AgentId,
        contact_id: &ContactId,
        other: &CustomerId,
        linked: bool,
    ) -> Result<(), Rejection> {
        let thread = self.index().served_thread(agent_id, contact_id)?;
        self.link_customers(agent_id, thread.company_id, &[thread.customer_id], other, linked);
        Ok(())
    }

    /// Links the first of `own_ids` with `other`, or undoes a link wherever it is among the person's customers.
    pub fn link_customers(
        &mut self,
        agent_id: &AgentId,
        company_id: CompanyId,
        own_ids: &[CustomerId],
        other: &CustomerId,
        linked: bool,
    ) {
        let index = self.index();
        let customers =
            if linked { own_ids.iter().take(1).cloned().collect() } else { index.people(own_ids) };
        let changes = |it: &CustomerId| it != other && index.links(it).contains(other) != linked;
        if let Some(customer_id) = customers.into_iter().find(changes) {
            self.record_thread(ThreadFact::CustomerLinkChanged {
                customer_id,
                company_id,
                other_customer_id: other.clone(),
                linked,
                agent_id: agent_id.clone(),
            });
        }
    }
}
