//! Compares the voters' state with the agents log, and makes a state from that log when the voters' own is lost.

use std::collections::BTreeMap;

use super::agent::Agent;
use super::command::Device;
use super::lease::{Holding, cell_of_resource};
use super::state::{OutboxFact, OutboxKey, State};
use super::{FEATURE_LEVEL_OUTAGES, OUTAGE_AFTER};
use trunkline_model::facts::{AgentFact, OutageCause, Recorded, ReleaseOutcome};
use trunkline_model::vocabulary::{AgentId, Cell, Channel, DeviceId, EventId, Millis, OfferId, Timestamp};

/// The sign-out reason of the sessions that a recovery ends.
pub const REASON_RECOVERY: &str = "recovery";

/// How long a media node's lease lasts after a recovery. A node that is alive renews it. That of a lost node lapses when the
/// others have started, and they end its contacts.
const MEDIA_LEASE_GRACE: Millis = Millis::from_secs(60);

/// The index in `evt_a<cell>-<index>-<ordinal>`.
pub fn index_of(event_id: &EventId) -> Option<u64> {
    event_id.as_str().strip_prefix("evt_a")?.split('-').nth(1)?.parse().ok()
}

/// Why voters must not continue a log. Waiting changes none of these: voters that are refused publish nothing.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Mismatch {
    /// The voters have never published, and the log was written by others.
    #[error(
        "the voters are new and the log is not; start them with their old data, or run `trunkline recover` to found them from the log"
    )]
    NewVoters,
    /// Each names another history.
    #[error(
        "the voters are of history {voters} and the log of {log}; give them their own log, or run `trunkline recover`"
    )]
    OtherHistory {
        /// The voters' history.
        voters: String,
        /// The log's.
        log: String,
    },
    /// The log has a decision that the voters did not make.
    #[error(
        "the voters are older than the log: it has decision {log}, and they have published up to {voters}; run `trunkline recover`"
    )]
    OlderVoters {
        /// The last index that the voters published.
        voters: u64,
        log: u64,
    },
    /// The log lacks decisions that it had acknowledged.
    #[error(
        "the log is older than the voters: it ends with decision {log}, and they have published up to {voters}; run `trunkline recover`"
    )]
    OlderLog {
        /// The last index that the voters published.
        voters: u64,
        log: u64,
    },
}

/// Where the agents log ends, over all cells.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct LogEnd {
    /// The history that it names; empty for none.
    pub history_id: String,
    pub last: Option<(u64, AgentFact)>,
}

impl LogEnd {
    /// Whether `state` continues this log. `published` is what the voters had published before the log was read, and `state` is
    /// as of afterwards, so that facts under way are no mismatch.
    pub fn compare(&self, published: u64, state: &State) -> Result<(), Mismatch> {
        let log = self.last.as_ref().map_or(0, |(index, _)| *index);
        let named = self.history_id.is_empty() || self.history_id == state.history_id;
        let decided = self.last.as_ref().is_none_or(|(index, fact)| {
            let first = OutboxKey { index: *index, ordinal: 0 };
            let mut waiting = state.outbox.range(first..).take_while(|(key, _)| key.index == *index);
            *index <= state.published || waiting.any(|(_, it)| it.fact == *fact)
        });
        match (named, decided) {
            (true, true) if log < published => Err(Mismatch::OlderLog { voters: published, log }),
            (true, true) => Ok(()),
            _ if state.published == 0 && state.history_id.is_empty() => Err(Mismatch::NewVoters),
            (false, _) if !state.history_id.is_empty() => {
                Err(Mismatch::OtherHistory { voters: state.history_id.clone(), log: self.history_id.clone() })
            }
            _ => Err(Mismatch::OlderVoters { voters: state.published, log }),
        }
    }
}

/// What the agents log says of each agent and lease: the fold of the leader's lane in all cells.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct LoggedState {
    agents: BTreeMap<AgentId, LoggedAgent>,
    leases: BTreeMap<String, LoggedLease>,
    last_index: u64,
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
struct LoggedAgent {
    cell: Cell,
    sequence: u64,
    last_at: Timestamp,
    devices: BTreeMap<DeviceId, Device>,
    /// The facts that would end its reservations and wrap-ups, and its session.
    open_work: BTreeMap<OfferId, AgentFact>,
    open_session: Option<AgentFact>,
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
struct LoggedLease {
    sequence: u64,
    last_at: Timestamp,
    holding: Option<Holding>,
}

impl LoggedState {
    /// Applies a fact. The cells may be folded one after the other: of an agent that has moved, the newest facts count.
    pub fn fold(&mut self, Recorded { meta, fact }: &Recorded<AgentFact>) {
        self.last_index = self.last_index.max(index_of(&meta.event_id).unwrap_or_default());
        if let Some(resource) = fact.resource() {
            let holding = match fact {
                AgentFact::LeaseGranted { holder, epoch, expires_at, address, .. } => Some(Holding {
                    holder: holder.clone(),
                    epoch: *epoch,
                    expires_at: *expires_at,
                    address: address.clone(),
                }),
                _ => None,
            };
            let lease = LoggedLease { sequence: meta.sequence, last_at: meta.occurred_at, holding };
            self.leases.insert(resource.to_string(), lease);
        } else if let Some(agent_id) = fact.agent_id() {
            let agent = self.agents.entry(agent_id.clone()).or_default();
            if agent.cell == meta.cell || meta.sequence > agent.sequence {
                (agent.cell, agent.sequence, agent.last_at) = (meta.cell, meta.sequence, meta.occurred_at);
                agent.fold(fact);
            }
        }
    }

    pub fn signed_in(&self) -> impl Iterator<Item = &AgentId> {
        self.agents.iter().filter(|(_, it)| it.open_session.is_some()).map(|(agent_id, _)| agent_id)
    }

    /// Whether every stream of `state` goes on where it ends in the log, so that the voters can keep their state.
    pub fn continued_by(&self, state: &State) -> bool {
        let mut first_waiting = BTreeMap::new();
        for waiting in state.outbox.values() {
            let stream = (waiting.fact.agent_id().cloned(), waiting.fact.resource().map(ToString::to_string));
            first_waiting.entry(stream).or_insert(waiting.sequence);
        }
        let fits = |stream: (Option<AgentId>, Option<String>), logged: Option<u64>, own: u64| {
            let published = first_waiting.get(&stream).map_or(own, |first| first - 1);
            (published..=own).contains(&logged.unwrap_or_default())
        };
        let agent_fits = |(id, agent): (&AgentId, &Agent)| {
            fits((Some(id.clone()), None), self.agents.get(id).map(|it| it.sequence), agent.sequence)
        };
        self.agents.keys().all(|id| state.agents.contains_key(id))
            && self.leases.keys().all(|resource| state.leases.contains_key(resource))
            && state.agents.iter().all(agent_fits)
            && state.leases.iter().all(|(resource, lease)| {
                fits(
                    (None, Some(resource.clone())),
                    self.leases.get(resource).map(|it| it.sequence),
                    lease.sequence,
                )
            })
    }

    /// A state that continues the log. Its outbox ends every reservation, wrap-up, session and lease at `at`, because the log does
    /// not say all that their rules need. Devices stay registered, and media nodes keep their leases for a while from `now`. Its indexes begin above `index_floor`.
    ///
    /// Other logs may reach further than this one. Nothing shows that the voters ran in that time, so it is an outage.
    pub fn into_state(self, index_floor: u64, at: Timestamp, now: Timestamp, feature_level: u32) -> State {
        let last_times =
            self.agents.values().map(|it| it.last_at).chain(self.leases.values().map(|it| it.last_at));
        let down_since = last_times
            .max()
            .filter(|since| feature_level >= FEATURE_LEVEL_OUTAGES && at.since(*since) > OUTAGE_AFTER);
        let mut state = State { published: self.last_index, last_index: index_floor + 1, ..State::default() };
        let mut post = |cell: Cell, sequence: &mut u64, occurred_at: Timestamp, facts: Vec<AgentFact>| {
            // An index for each stream: all facts of an index are one record, whose size is limited.
            for (ordinal, fact) in (0..).zip(facts) {
                *sequence += 1;
                let waiting =
                    OutboxFact { cell, sequence: *sequence, occurred_at, traceparent: String::new(), fact };
                state.outbox.insert(OutboxKey { index: state.last_index, ordinal }, waiting);
            }
            state.last_index += 1;
            state.now = state.now.max(occurred_at);
        };
        for (agent_id, logged) in self.agents {
            let LoggedAgent { cell, mut sequence, last_at, devices, open_work, open_session } = logged;
            let at = at.max(last_at);
            let outage = down_since.filter(|_| open_session.is_some()).map(|since| AgentFact::OutageBegan {
                agent_id: agent_id.clone(),
                cause: OutageCause::Cluster,
                since,
            });
            let ends = open_work.into_values().chain(open_session);
            post(cell, &mut sequence, at, outage.into_iter().chain(ends).collect());
            state
                .agents
                .insert(agent_id.clone(), Agent { devices, sequence, ..Agent::new(agent_id, cell, at) });
        }
        for (resource, LoggedLease { mut sequence, last_at, holding }) in self.leases {
            // The next holder dates the loss of its contacts by the last renewal.
            let renewed_at = if holding.is_some() { down_since.unwrap_or(at).max(last_at) } else { last_at };
            let (kept, ended) =
                if resource.starts_with("media/") { (holding, None) } else { (None, holding) };
            let lapsed = ended.map(|Holding { holder, epoch, .. }| AgentFact::LeaseLapsed {
                resource: resource.clone(),
                holder,
                epoch,
            });
            post(cell_of_resource(&resource), &mut sequence, at.max(last_at), lapsed.into_iter().collect());
            let lease = state.leases.entry(resource).or_default();
            (lease.sequence, lease.renewed_at) = (sequence, Some(renewed_at));
            lease.holding = kept.map(|it| Holding { expires_at: now + MEDIA_LEASE_GRACE, ..it });
        }
        state
    }
}

impl LoggedAgent {
    fn fold(&mut self, fact: &AgentFact) {
        match fact.clone() {
            AgentFact::AgentSignedIn { agent_id, session_id, .. } => {
                let reason = REASON_RECOVERY.to_owned();
                self.open_work.clear();
                self.open_session = Some(AgentFact::AgentSignedOut { agent_id, session_id, reason });
            }
            AgentFact::AgentSignedOut { .. } => (self.open_work, self.open_session) = (BTreeMap::new(), None),
            AgentFact::DeviceRegistered { device_id, contact_uri, node_id, expires_at, .. } => {
                self.devices.insert(device_id, Device { contact_uri, node_id, expires_at });
            }
            AgentFact::DeviceUnregistered { device_id, .. } => drop(self.devices.remove(&device_id)),
            AgentFact::AgentReserved { agent_id, offer_id, contact_id, token, channel, .. } => {
                // A digital contact goes back to its queue when its agent is signed out.
                let outcome = if channel == Channel::Voice {
                    ReleaseOutcome::MediaLost
                } else {
                    ReleaseOutcome::SignedOut
                };
                let end = AgentFact::ReservationReleased {
                    agent_id,
                    offer_id: offer_id.clone(),
                    contact_id,
                    token,
                    outcome,
                };
                self.open_work.insert(offer_id, end);
            }
            AgentFact::WrapUpStarted { agent_id, offer_id, contact_id, .. } => {
                let (key, finished_by_agent, wrap_up_code) = (offer_id.clone(), false, String::new());
                let end = AgentFact::WrapUpEnded {
                    agent_id,
                    offer_id,
                    contact_id,
                    finished_by_agent,
                    wrap_up_code,
                };
                self.open_work.insert(key, end);
            }
            AgentFact::AgentStoodBy { agent_id, offer_id, campaign_id, company_id, queue_id, .. } => {
                // The log does not show that the agent stood by for any time.
                let (key, stood_ms, outcome) =
                    (offer_id.clone(), Default::default(), ReleaseOutcome::MediaLost);
                let end = AgentFact::StandByEnded {
                    agent_id,
                    offer_id,
                    campaign_id,
                    company_id,
                    queue_id,
                    stood_ms,
                    outcome,
                };
                self.open_work.insert(key, end);
            }
            AgentFact::ReservationReleased { offer_id, .. }
            | AgentFact::WrapUpEnded { offer_id, .. }
            | AgentFact::StandByEnded { offer_id, .. } => {
                self.open_work.remove(&offer_id);
            }
            // The other facts begin nothing that the end of the session does not end.
            _ => {}
        }
    }
}
