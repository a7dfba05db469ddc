//! The facts, the packages that every service needs, and the translation to core types. The services' APIs are in `api/`.
//!
//! [`convert`] is the only place where a core value becomes bytes or bytes become a core value.

pub mod convert;
pub mod prose;
pub mod rpc;
pub mod sealed_fields;
pub mod stored_fields;

#[allow(dead_code, unused_imports, clippy::all, clippy::pedantic, reason = "generated from the schemas")]
mod generated {
    include!(concat!(env!("OUT_DIR"), "/trunkline.rs"));
}
pub use generated::trunkline::*;
