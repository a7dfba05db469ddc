//! A client company's agent scripts and wrap-up codes, as shown on the agent desktop.

use crate::vocabulary::{CompanyId, QueueId, ScriptId};

/// An agent script: what agents say and ask in a company's contacts.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Script {
    /// Its id.
    pub script_id: ScriptId,
    /// The company that owns its contacts.
    pub company_id: CompanyId,
    /// The queues it is for; every queue of the company when none is named.
    pub queues: Vec<QueueId>,
    /// The title.
    pub title: String,
    /// The text, plain or with the simple structure of Markdown.
    pub text: String,
}

/// A wrap-up (disposition) code: one possible outcome of a contact.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct WrapUpCode {
    /// The word that is stored.
    pub code: String,
    /// The label shown to agents; the code itself when empty.
    pub meaning: String,
}
