//! What an e-mail takes from the other messages of its thread.

mod history;
mod quotation;
pub(crate) mod recipients;
pub(crate) mod visitors;

pub(crate) use self::quotation::{AnsweredMail, message_id, signature};
