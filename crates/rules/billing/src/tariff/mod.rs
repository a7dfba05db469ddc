//! Prices a month of usage by a tariff: increments, bands, surcharges, fees and credits.

pub(crate) mod adjustments;
pub(crate) mod bands;
pub(crate) mod bill;
pub(crate) mod breakdown;
pub(crate) mod estimate;
pub(crate) mod exempt;
pub(crate) mod increments;
pub(crate) mod projection;
pub(crate) mod proration;
pub(crate) mod quantity;
pub(crate) mod sheet;
pub(crate) mod steps;
pub(crate) mod surcharge;
pub(crate) mod usage;
