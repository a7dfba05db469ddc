//! Live counts of one company.

use crate::contacts::Contacts;
use crate::work::Agents;
use trunkline_model::vocabulary::{AgentId, CompanyId, Timestamp};

/// Live counts of one company. An agent who can serve several companies counts for each of them.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct LiveBoard {
    pub live_contact_count: u32,
    pub waiting_count: u32,
    pub talking_count: u32,
    pub longest_waiting_since: Option<Timestamp>,
    /// Agents who could take a contact of the company now: ready, with a device that can be called.
    pub ready_agent_count: u32,
    /// Agents signed in who can serve the company.
    pub signed_in_agent_count: u32,
}

pub fn live_board(
    contacts: &Contacts,
    agents: &Agents,
    company_id: &CompanyId,
    serves: impl Fn(&AgentId) -> bool,
) -> LiveBoard {
    let mut board = LiveBoard::default();
    for record in contacts.live().filter(|it| it.company_id.as_ref() == Some(company_id)) {
        board.live_contact_count += 1;
        board.talking_count += u32::from(record.talking());
        if let Some(since) = record.history.waiting_since() {
            board.waiting_count += 1;
            let since = board.longest_waiting_since.map_or(since, |it| it.min(since));
            board.longest_waiting_since = Some(since);
        }
    }
    for agent_id in agents.sheets().keys().filter(|it| agents.signed_in(it) && serves(it)) {
        board.signed_in_agent_count += 1;
        board.ready_agent_count += u32::from(agents.available(agent_id));
    }
    board
}
