//! Runs the common kinds of services.
//!
//! | a service that | uses |
//! |---|---|
//! | folds logs into a state in memory | [`projection`] |
//! | writes a log under a lease, and stands by without it | [`owner`] |
//! | has one owner for each cell | [`placement`], which spreads the cells over the processes, and [`cells`] |
//! | folds logs into a store on disk | [`store`]: checkpoints, copies in the archive, rebuilds |
//!
//! Billing and reporting use owners and a store together, and [`crate::cell_host`] uses all of these. [`sources`] reads several partitions as one stream.

mod assignment;
pub mod cells;
pub mod owner;
pub mod placement;
pub mod projection;
pub mod sources;
pub mod store;
