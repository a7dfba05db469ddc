//! Commands about money: invoices, reconciliations, costs, margins and the rating of call logs.

pub(crate) mod costs;
pub(crate) mod invoice;
pub(crate) mod margin;
pub(crate) mod rate;
pub(crate) mod reconcile;
pub(crate) mod work;
