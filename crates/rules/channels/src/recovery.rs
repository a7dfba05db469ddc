//! The values of the rows that the journal and recoveries need.

use trunkline_model::vocabulary::{CompanyId, CustomerId, InboxId, Timestamp};

/// A customer's STOP.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct OptOut {
    pub company_id: CompanyId,
    pub inbox_id: InboxId,
    pub customer_id: CustomerId,
    pub recorded_at: Timestamp,
}

trunkline_model::saved_records! {
    OptOut { company_id, inbox_id, customer_id, recorded_at }
}
