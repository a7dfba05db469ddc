//! Runs the common kinds of services.
//!
//! | a service that | uses |
//! |---|---|
//! | folds logs into a state in memory | [`projection`] |
//! | writes a log under a lease, and stands by without it | [`owner`] |
//! | folds logs into a store on disk | [`store`]: checkpoints, copies in the archive, rebuilds |
//!
//! Billing and reporting use the last two together. [`sources`] reads several partitions as one stream.

pub mod owner;
pub mod projection;
pub mod sources;
pub mod store;
