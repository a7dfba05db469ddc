//! The calls at agents' desks that no campaign made, and their links to leads (ADR 0078).

mod calls;
mod links;

pub(crate) use self::calls::store_desk_call;
pub use self::calls::{DeskCall, fold_desk_agents, fold_desk_contacts};
pub(crate) use self::links::{CallLink, fold_link};
