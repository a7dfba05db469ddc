//! The event log: the contract of every implementation, and the faults specific to each.

#[macro_use]
pub mod contract;

mod archive_away;
mod bucket;
mod crash;
mod damage;
mod embedded;
mod full_disk;
mod kafka;
mod kafka_faults;
mod kafka_order;
mod kafka_secure;
mod support;
mod tools;
mod upgrade;
