//! Runs services: leases, owners, databases and the audit of direct calls.
//!
//! A service gets a [`platform`] with the open log. Its server answers while it is not ready; it takes its leases ([`lease`]), its
//! folds catch up, and it becomes ready.
//!
//! | a service that | uses |
//! |---|---|
//! | folds logs into a state in memory | [`projection`] |
//! | writes a log under a lease, and stands by without it | [`owner`] |
//! | has one owner for each cell | [`placement`], which spreads the cells over the processes, and [`cells`] |
//! | needs the configuration in each cell, at a known position | [`shared_directory`] |
//! | folds logs into a database on disk | [`database`]: checkpoints, copies in the archive, rebuilds |
//!
//! Billing and reporting use owners and a database together, and [`crate::cell_host`] uses all of these. [`sources`] reads several partitions as one stream.

pub mod agent_list;
pub mod agent_state_client;
mod assignment;
pub mod audit;
mod callers;
pub mod cell_host;
pub mod cells;
pub mod credentials;
pub mod database;
mod free_text;
mod grpc_frame;
pub mod guard;
pub mod lease;
pub mod owner;
pub mod owner_client;
pub mod placement;
pub mod platform;
pub mod projection;
pub mod search_index;
pub mod session_token;
pub mod shared_directory;
pub mod snapshots;
pub mod sources;
