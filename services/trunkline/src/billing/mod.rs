//! Commands about money: invoices, costs, margins and the rating of call logs.

pub(crate) mod costs;
pub(crate) mod invoice;
pub(crate) mod margin;
pub(crate) mod rate;
pub(crate) mod work;
