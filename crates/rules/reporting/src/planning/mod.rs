//! Forecasts and staffing: what is expected, and how many agents it takes.

pub(crate) mod erlang;
pub(crate) mod forecast;
pub(crate) mod intraday;
pub(crate) mod service_level;
pub(crate) mod staffing;
pub(crate) mod today;
