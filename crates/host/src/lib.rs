//! Runs services: leases, owners, stores, keys and the audit of direct calls.
//!
//! A service gets a [`platform`] with the open log. Its server answers while it is not ready; it takes its leases ([`lease`]), its
//! folds catch up, and it becomes ready.
//!
//! | a service that | uses |
//! |---|---|
//! | folds logs into a state in memory | [`projection`] |
//! | writes a log under a lease, and stands by without it | [`owner`] |
//! | has one owner for each cell | [`placement`], which spreads the cells over the processes, and [`cells`] |
//! | folds logs into a store on disk | [`store_host`]: checkpoints, copies in the archive, rebuilds |
//!
//! Billing and reporting use owners and a store together, and [`crate::cell_host`] uses all of these. [`sources`] reads several partitions as one stream.

pub mod agent_state_client;
mod assignment;
pub mod audit;
mod callers;
pub mod cell_host;
pub mod cells;
pub mod guard;
pub mod key_store;
pub mod keys;
pub mod lease;
pub mod owner;
pub mod owners;
pub mod placement;
pub mod platform;
pub mod projection;
pub mod session_token;
pub mod snapshots;
pub mod sources;
pub mod store;
pub mod store_admin;
pub mod store_host;
pub mod store_identity;
