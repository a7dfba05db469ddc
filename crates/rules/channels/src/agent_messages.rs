//! Supervisors' messages to agents: their rows, their fold, and who reads them (ADR 0086).
//!
//! An agent's unread messages are one row and the read ones another, so the portal's poll is one lookup that mostly finds nothing.

use trunkline_directory_rules::Directory;
use trunkline_model::vocabulary::{AgentId, Millis, SEALED_PREFIX, Timestamp};

use crate::index::Index;
use crate::rejection::Rejection;
use crate::reply::check_length;
use crate::rows::{Rows, RowsMut, key, read, write};

const TEXT_LENGTH_MAX: usize = 500;
/// Further messages are refused, so that none is dropped unread.
pub(crate) const UNREAD_COUNT_MAX: usize = 20;
const READ_COUNT_MAX: usize = 20;
const LISTED_FOR: Millis = Millis::from_secs(7 * 86_400);

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AgentMessageRecord {
    pub number: u64,
    pub command_id: String,
    /// Sealed.
    pub text: String,
    pub author: String,
    pub sent_at: Timestamp,
    pub read_at: Option<Timestamp>,
}

trunkline_model::saved_records! {
    AgentMessageRecord { number, command_id, text, author, sent_at, read_at }
}

/// The text to store.
///
/// # Errors
/// When it is empty or too long.
pub fn checked_text(typed: &str) -> Result<String, Rejection> {
    // Without a key store the text stays clear, and must not look sealed.
    let text = typed.replace(SEALED_PREFIX, "").trim().to_owned();
    check_length(&text, TEXT_LENGTH_MAX)?;
    if text.is_empty() { Err(Rejection::EmptyAgentMessage) } else { Ok(text) }
}

/// Keeps the messages that a login may read. Another sender's text may be about a company outside a limited supervisor's scope.
pub fn retain_readable(
    messages: &mut Vec<AgentMessageRecord>,
    directory: &Directory,
    now: Timestamp,
    login: &str,
    agent_id: &AgentId,
) {
    let unlimited =
        directory.person(login, now).is_some_and(|it| it.teams.is_empty() && it.companies.is_empty());
    if !unlimited && !directory.acts_as_agent(login, agent_id, now) {
        messages.retain(|it| it.author == login);
    }
}

impl Index<'_> {
    /// Oldest first.
    pub fn unread_agent_messages(self, agent_id: &AgentId, now: Timestamp) -> Vec<AgentMessageRecord> {
        listed(self.0, &key::unread_agent_messages(agent_id), now)
    }

    /// Read and unread, oldest first.
    pub fn agent_messages(self, agent_id: &AgentId, now: Timestamp) -> Vec<AgentMessageRecord> {
        let mut messages = listed(self.0, &key::read_agent_messages(agent_id), now);
        messages.extend(self.unread_agent_messages(agent_id, now));
        messages.sort_by_key(|it| it.number);
        messages
    }
}

pub(crate) fn fold_sent(rows: &mut dyn RowsMut, agent_id: &AgentId, message: AgentMessageRecord) {
    let mut unread = Index(&*rows).unread_agent_messages(agent_id, message.sent_at);
    unread.push(message);
    write(rows, &key::unread_agent_messages(agent_id), &unread);
}

pub(crate) fn fold_read(rows: &mut dyn RowsMut, agent_id: &AgentId, number: u64, at: Timestamp) {
    let mut unread = Index(&*rows).unread_agent_messages(agent_id, at);
    let Some(place) = unread.iter().position(|it| it.number == number) else { return };
    let mut confirmed = listed(&*rows, &key::read_agent_messages(agent_id), at);
    confirmed.push(AgentMessageRecord { read_at: Some(at), ..unread.remove(place) });
    if confirmed.len() > READ_COUNT_MAX {
        confirmed.remove(0);
    }
    write(rows, &key::unread_agent_messages(agent_id), &unread);
    write(rows, &key::read_agent_messages(agent_id), &confirmed);
}

fn listed(rows: &dyn Rows, key: &str, now: Timestamp) -> Vec<AgentMessageRecord> {
    let mut messages: Vec<AgentMessageRecord> = read(rows, key).unwrap_or_default();
    messages.retain(|it| now < it.sent_at + LISTED_FOR);
    messages
}
