//! Entries of any size that change the state.

use std::ops::Range;

use super::between;
use openraft::EntryPayload;
use prost::Message;
use trunkline_agent_state::convert;
use trunkline_agent_state::store::raft_types::{Entry, Proposed};
use trunkline_agent_state_api::v1 as api;
use trunkline_agent_state_api::v1::logged_command::Action;
use trunkline_agent_state_rules::Machine;
use trunkline_model::kernel::Rng;

const AGENTS: [&str; 3] = ["agt_anna", "agt_ben", "agt_cem"];

/// A payload with one command for each of these numbers.
pub fn batch(numbers: Range<u64>, rng: &mut Rng) -> Vec<u8> {
    let commands = numbers.map(|number| command(number, rng)).collect();
    api::LoggedBatch { commands }.encode_to_vec()
}

fn command(number: u64, rng: &mut Rng) -> api::LoggedCommand {
    let command_id = format!("cmd_{number}");
    let agent_id = rng.one_of(&AGENTS).to_owned();
    let action = match rng.below(8) {
        0 => Action::DefineRoster(api::DefineRosterRequest {
            command_id,
            directory_revision: number,
            agents: AGENTS
                .map(|id| api::RosterAgent { agent_id: id.to_owned(), cell: 1, channels: Vec::new() })
                .to_vec(),
            queues: Vec::new(),
            reasons: Vec::new(),
        }),
        1..=2 => {
            let session_id = format!("ses_{number}");
            Action::SignIn(api::SignInRequest { command_id, agent_id, session_id, ..Default::default() })
        }
        3..=4 => Action::GoReady(api::GoReadyRequest { command_id, agent_id, ..Default::default() }),
        _ => {
            let reason = "r".repeat(between(rng, 1, 200) as usize);
            let request = api::GoNotReadyRequest { command_id, agent_id, reason, ..Default::default() };
            Action::GoNotReady(request)
        }
    };
    let proposed_at_ms = 1_000 * number.cast_signed();
    api::LoggedCommand { proposed_at_ms, traceparent: String::new(), action: Some(action) }
}

/// What applying an entry does to the machine; a rejection changes it as well.
pub fn fold(machine: &mut Machine, entry: &Entry) {
    let EntryPayload::Normal(Proposed(batch)) = &entry.payload else { return };
    for command in convert::commands(batch).unwrap() {
        let _ = machine.apply(entry.log_id.index, entry.log_id.leader_id.term, command);
    }
    machine.take_touched();
}
