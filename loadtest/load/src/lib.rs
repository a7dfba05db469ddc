//! Loads a running cluster with calls, chats and a campaign, and judges it by what the customers experience.
//!
//! The generator uses only what carriers, phones, API clients and Prometheus use: SIP and RTP at the media nodes, REST at the
//! gateway, and `/metrics`.
//! A [`Scenario`] says what to play, [`run`] plays it, and the [`Report`] has the figures and the verdict.

mod audio;
mod caller;
mod campaign;
mod capacity;
mod chat;
mod company;
mod gateway;
mod generator;
mod metrics;
mod phones;
mod plan;
mod quantity;
pub mod report;
mod scenario;
mod session;
pub mod sip;
mod thresholds;
mod workload;

pub use generator::{Progress, Stop};
pub use report::Report;
pub use scenario::Scenario;
pub use session::{Options, run};
pub use workload::Workload;

/// Why a load test could not be run.
#[derive(Debug, thiserror::Error)]
pub enum LoadError {
    /// The scenario is wrong, or does not fit the cluster's configuration. No call was placed.
    #[error("{0}")]
    Refused(String),
    /// The cluster or the network failed while the test was being prepared.
    #[error("{0}")]
    Failed(String),
}
