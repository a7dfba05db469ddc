//! Checks that agent-state is linearizable. While voters are killed, stopped and restarted, clients record their requests and
//! replies with times, and a checker looks for an order in which a single machine would have given those replies.
//!
//! - [`history`]: operations with their calls, returns and fates: answered, failed or unknown.
//! - [`check`]: the search for that order; [`explain`]: why there is none; [`order`]: whether the indexes told agree.
//! - [`model`]: the single machine, as clients see it.
//! - [`workload`], [`client`], [`faults`], [`record`]: histories from a real group of voters.
//! - [`plant`]: what a broken group would have answered, put into a sound history; the checker must find it.
//! - [`suite`]: many histories, one verdict.

pub mod check;
pub mod client;
pub mod explain;
pub mod faults;
pub mod history;
pub mod model;
pub mod order;
pub mod plant;
pub mod record;
pub mod rng;
pub mod suite;
pub mod workload;
