//! The leader's projection of the directory: the roster that the machine needs, and the phones of agents.
//!
//! The directory changes at once, also while agents have calls. An agent that it no longer names stays in the roster until its call
//! is over. A queue that it no longer names stays permanently: contacts may wait there, and be served, long after.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use trunkline_agent_state_api::v1 as api;
use trunkline_agent_state_api::v1::logged_command::Action as Logged;
use trunkline_agent_state_rules::{Agent, Device, QueuePolicy, Roster, RosterChange, State};
use trunkline_directory_api::v1::{NotReadyReason, WrapUpMode};
use trunkline_directory_rules::Directory;
use trunkline_model::vocabulary::{AgentId, Cell, Channels, DeviceId, Millis, Timestamp, device_id};
use trunkline_proto::convert::channel_rules;

/// What the machine needs of the directory as of an instant. Agents of a cell that no log has are left out.
pub fn roster(directory: &Directory, at: Timestamp, cell_count: u32) -> Roster {
    let (mut agents, mut channels) = (BTreeMap::new(), BTreeMap::new());
    for agent in directory.agents(at) {
        if agent.cell.0 < cell_count {
            agents.insert(agent.agent_id.clone(), agent.cell);
            match Channels::new(agent.channels.iter().cloned()) {
                Ok(_) if agent.channels.is_empty() => {}
                Ok(served) => drop(channels.insert(agent.agent_id.clone(), served)),
                // The directory rejects invalid rules, so this version's bounds must differ. The agent serves calls meanwhile.
                Err(error) => tracing::error!(agent_id = %agent.agent_id, %error, "channels cannot be"),
            }
        } else {
            tracing::error!(agent_id = %agent.agent_id, cell = %agent.cell, "agent serves a cell that no log has");
        }
    }
    let policy = |queue: &trunkline_model::facts::Queue| QueuePolicy {
        wrap_up: queue.wrap_up_ms,
        miss_count_max: queue.miss_count_max,
        wrap_up_mode: queue.wrap_up_mode,
        wrap_up_code_required: queue.wrap_up_code_required,
        wrap_up_extension_max: queue.wrap_up_extension_ms_max,
        miss_reason: queue.miss_reason.clone(),
        miss_return: queue.miss_return_ms,
    };
    let queues = directory.last_queues(at).map(|queue| (queue.queue_id.clone(), policy(queue))).collect();
    let listed = directory.operator(at).map(|operator| &operator.not_ready_reasons);
    let reasons = listed.into_iter().flatten().map(|it| (it.reason.clone(), it.limit_ms)).collect();
    Roster { revision: directory.revision(), agents, queues, reasons, channels }
}

/// Leaves the agents in a roster that the directory no longer names and that still have a call. Returns them. Routing offers
/// them nothing more, so each has its last contact.
pub fn let_finish(roster: &mut Roster, state: &State, gone: &BTreeSet<AgentId>) -> BTreeSet<AgentId> {
    let gone = gone.iter().filter_map(|it| state.agents.get(it));
    let finishing: Vec<&Agent> = gone.filter(|agent| agent.has_call()).collect();
    for agent in &finishing {
        roster.agents.insert(agent.agent_id.clone(), agent.cell);
        if let Some(channels) = state.roster.channels.get(&agent.agent_id) {
            roster.channels.insert(agent.agent_id.clone(), channels.clone());
        }
    }
    finishing.into_iter().map(|agent| agent.agent_id.clone()).collect()
}

pub fn define_roster(command_id: String, roster: &Roster) -> Logged {
    Logged::DefineRoster(request(command_id, roster))
}

pub fn change_roster(command_id: String, change: &RosterChange) -> Logged {
    Logged::RosterChange(api::RosterChange {
        listed: Some(request(command_id, &change.listed)),
        removed_agent_ids: change.removed.iter().map(ToString::to_string).collect(),
    })
}

fn request(command_id: String, roster: &Roster) -> api::DefineRosterRequest {
    let agent = |(agent_id, cell): (&AgentId, &Cell)| api::RosterAgent {
        agent_id: agent_id.to_string(),
        cell: cell.0,
        channels: channel_rules(roster.channels.get(agent_id).into_iter().flat_map(Channels::rules)),
    };
    let queue = |(queue_id, policy): (&_, &QueuePolicy)| api::RosterQueue {
        queue_id: ToString::to_string(queue_id),
        wrap_up_ms: policy.wrap_up.0,
        miss_count_max: policy.miss_count_max,
        wrap_up_mode: WrapUpMode::from(policy.wrap_up_mode).into(),
        wrap_up_code_required: policy.wrap_up_code_required,
        wrap_up_extension_ms_max: policy.wrap_up_extension_max.0,
        miss_reason: policy.miss_reason.clone(),
        miss_return_ms: policy.miss_return.0,
    };
    let reason =
        |(reason, limit): (&String, &Millis)| NotReadyReason { reason: reason.clone(), limit_ms: limit.0 };
    api::DefineRosterRequest {
        command_id,
        directory_revision: roster.revision,
        agents: roster.agents.iter().map(agent).collect::<Vec<_>>(),
        queues: roster.queues.iter().map(queue).collect::<Vec<_>>(),
        reasons: roster.reasons.iter().map(reason).collect::<Vec<_>>(),
    }
}

/// Which agent each registered phone belongs to. A phone registers as a SIP user, so it follows that user to another agent.
#[derive(Debug, Clone, Default)]
pub struct DeviceOwners {
    /// The SIP user as which the phones of each agent registered.
    users: Arc<BTreeMap<AgentId, String>>,
    /// Phones that have another agent now, of which agent-state does not know yet.
    moves: Vec<Move>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
struct Move {
    from: AgentId,
    to: AgentId,
    device_id: DeviceId,
    device: Device,
}

/// The SIP user of each agent.
pub struct SipUsers {
    users: BTreeMap<AgentId, String>,
    /// The agents whose phones may belong to another agent now.
    pub changed: BTreeSet<AgentId>,
}

impl DeviceOwners {
    /// Reads all agents, so it is apart from [`DeviceOwners::look`], for which the machine waits.
    pub fn compare(&self, directory: &Directory, at: Timestamp) -> SipUsers {
        let users: BTreeMap<AgentId, String> =
            directory.agents(at).map(|agent| (agent.agent_id.clone(), agent.sip_user.clone())).collect();
        let changed = self.users.iter().filter(|(agent_id, user)| users.get(*agent_id) != Some(*user));
        SipUsers { changed: changed.map(|it| it.0.clone()).collect(), users }
    }

    /// Notes the phones whose SIP user has another agent now. The phone of an agent that finishes its last call stays there
    /// until then. So does a phone whose SIP user no agent has: its agent can be called until the registration ends.
    pub fn look(
        &mut self,
        directory: &Directory,
        at: Timestamp,
        state: &State,
        finishing: &BTreeSet<AgentId>,
        SipUsers { mut users, changed }: SipUsers,
    ) {
        self.moves.retain(|it| !finishing.contains(&it.from));
        for agent in
            changed.iter().filter_map(|it| state.agents.get(it)).filter(|agent| !agent.devices.is_empty())
        {
            let from = &agent.agent_id;
            let registered = self.users.get(from).cloned();
            let last = || directory.last_agent(from, at).map(|agent| agent.sip_user.clone());
            let Some(user) = registered.or_else(last) else { continue };
            if finishing.contains(from) {
                users.insert(from.clone(), user);
                continue;
            }
            let heir = directory.agent_by_sip_user(&user, at).map(|heir| &heir.agent_id);
            let Some(to) = heir.filter(|heir| *heir != from) else { continue };
            let known = state.agents.get(to).map(|heir| &heir.devices);
            for (old, device) in &agent.devices {
                // The phone may have registered again by itself.
                let again = known.and_then(|devices| devices.get(&device_id(to, &device.contact_uri)));
                if again.is_none_or(|again| again.expires_at < device.expires_at) {
                    let (from, to) = (from.clone(), to.clone());
                    self.moves.push(Move { from, to, device_id: old.clone(), device: device.clone() });
                }
            }
        }
        self.users = Arc::new(users);
    }

    /// The next command for agent-state: register a phone for its new agent, or remove it from the old one.
    pub fn next(&self, command_id: impl Fn() -> String) -> Option<[Logged; 2]> {
        let Move { from, to, device_id: old, device } = self.moves.last()?;
        Some([
            Logged::UnregisterDevice(api::UnregisterDeviceRequest {
                command_id: command_id(),
                agent_id: from.to_string(),
                device_id: old.to_string(),
                reason: format!("belongs to {to}"),
            }),
            Logged::RegisterDevice(api::RegisterDeviceRequest {
                command_id: command_id(),
                agent_id: to.to_string(),
                device_id: device_id(to, &device.contact_uri).to_string(),
                contact_uri: device.contact_uri.clone(),
                node_id: device.node_id.to_string(),
                expires_at_ms: device.expires_at.0,
            }),
        ])
    }

    /// Marks the last move as applied by agent-state.
    pub fn told(&mut self) {
        self.moves.pop();
    }
}
