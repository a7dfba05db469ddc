//! The runtime: everything that a service needs to run, without business rules.
//!
//! A service starts in this order: [`config`] is read and checked, [`telemetry`] starts, the [`event_log`] opens, the
//! [`grpc`] server answers while [`health`] is not ready, the service takes its leases ([`lease`]), the folds catch up,
//! and health becomes ready. [`shutdown`] drains in reverse.

pub mod agent_state_client;
pub mod audit;
pub mod cell_host;
pub mod clock;
pub mod config;
mod error_chain;
pub mod event_log;
pub mod facts;
pub mod files;
pub mod grpc;
pub mod guard;
pub mod health;
pub mod host;
pub mod id_generator;
pub mod key_store;
pub mod keys;
pub mod lease;
pub mod network;
pub mod owners;
pub mod paging;
pub mod password;
pub mod platform;
pub mod retry;
pub mod session_token;
pub mod shutdown;
pub mod snapshots;
pub mod spool;
pub mod store;
pub mod store_admin;
pub mod telemetry;
pub mod tls;

pub use error_chain::error_chain;
