//! The systems of companies that flows call: CRM lookups and voice bots.

pub(crate) mod bot;
pub(crate) mod crm_lookup;
pub(crate) mod hosts;
