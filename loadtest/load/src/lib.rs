//! Loads a running cluster with calls, and judges it by what the callers experience.
//!
//! The generator uses only what carriers, phones and API clients use: SIP and RTP at the media nodes, and REST at the gateway.
//! A [`Scenario`] says what to play, [`run`] plays it, and the [`Report`] has the figures and the verdict.

mod audio;
mod caller;
mod capacity;
mod company;
mod gateway;
mod generator;
mod phones;
mod plan;
mod quantity;
pub mod report;
mod scenario;
mod session;
pub mod sip;
mod thresholds;

pub use generator::{Progress, Stop};
pub use report::Report;
pub use scenario::Scenario;
pub use session::{Options, run};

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
