//! Commands that show figures, live or of a period, and that import and replay call logs.

pub(crate) mod agents;
pub(crate) mod erlang;
pub(crate) mod forecast;
pub(crate) mod import;
mod interval_reports;
pub(crate) mod queues;
pub(crate) mod replay_day;
pub(crate) mod report;
