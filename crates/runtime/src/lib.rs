//! What every process needs, without logs or business rules: settings, clock, ids, telemetry, TLS, gRPC, health and shutdown.

pub mod clock;
pub mod command;
pub mod config;
pub mod deadline;
mod error_chain;
pub mod files;
pub mod grpc;
pub mod health;
pub mod id_generator;
pub mod long_work;
pub mod network;
pub mod paging;
pub mod password;
pub mod pause;
pub mod rehearsal;
pub mod retry;
pub mod shutdown;
pub mod table;
pub mod telemetry;
pub mod tls;

pub use error_chain::error_chain;
