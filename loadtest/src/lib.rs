//! The demo and the smoke run: real calls on a real cluster, recounted from sipp's logs.

pub mod campaign;
pub mod checks;
pub mod demo;
pub mod facts;
pub mod floor;
#[cfg(test)]
mod pair_tests;
pub mod past;
pub mod plan;
pub mod print;
pub mod recount;
pub mod run;
pub mod sabotage;
pub mod stage;
pub mod tariffs;
pub mod withheld;

pub use trunkline_load::sip::message as sip_message;
