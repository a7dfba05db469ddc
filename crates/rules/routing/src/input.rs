//! The router's inputs, and its requests to its shell, the process around it.

use std::sync::Arc;

use trunkline_directory_rules::Directory;
use trunkline_model::facts::{AgentFact, ContactFact, DirectoryFact, Outcome, RoutingFact, WayOut};
use trunkline_model::kernel::Projection;
use trunkline_model::vocabulary::{
    AgentId, Cell, Channel, CompanyId, ContactId, Epoch, NodeId, OfferId, Position, QueueId, Timestamp,
};

/// Everything that can wake the router.
///
/// A new owner gives these inputs in this order:
///
/// 1. routing's own log ([`Input::Own`]);
/// 2. the agents log to its end, and the directory;
/// 3. [`Input::Taken`];
/// 4. the contacts log to its end;
/// 5. [`Input::CaughtUp`].
///
/// A record that comes again, or that is older than the last one of its log, changes nothing.
#[derive(Debug, Clone)]
pub enum Input {
    /// A record of routing's own log, in order. Comes only before [`Input::Taken`].
    Own(Outcome<RoutingFact>),
    /// This process owns the partition, and the fence record of `epoch` is durable.
    Taken { owner: NodeId, epoch: Epoch },
    /// A record of the contacts log of this cell.
    Contacts { position: Position, outcome: Outcome<ContactFact> },
    /// A record of the agents log of any cell. Of other cells, only leases count.
    Agents { cell: Cell, position: Position, outcome: Outcome<AgentFact> },
    /// The directory, folded up to a position of its log. The routers of a process share it.
    Directory { position: Position, directory: Arc<Directory> },
    /// The input logs are read up to where they ended when the partition was taken. The router begins to make
    /// decisions.
    CaughtUp,
    /// Agent-state has answered the reservation requests of a turn.
    ReservationsAnswered {
        /// For each reservation request, the token of the reservation or the code of the refusal.
        answers: Vec<(OfferId, Result<u64, String>)>,
    },
    /// The media node will call the agent's device.
    OfferTaken { offer_id: OfferId },
    /// The media node refused an offer, or could not be reached in time.
    OfferRefused {
        offer: OfferCommand,
        /// Why the node did not take it.
        refusal: OfferRefusal,
    },
    /// Time has passed.
    Tick,
}

impl Input {
    /// The directory of a log that consists of these records.
    pub fn directory<'a>(records: impl IntoIterator<Item = &'a Outcome<DirectoryFact>>) -> Self {
        let (mut position, mut directory) = (Position(0), Directory::default());
        for (index, record) in (0..).zip(records) {
            record.facts.iter().for_each(|fact| directory.fold(fact));
            position = Position(index);
        }
        Self::Directory { position, directory: Arc::new(directory) }
    }
}

/// Why a media node did not take an offer.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum OfferRefusal {
    /// The contact does not wait at that node, or waits there no longer.
    ContactGone,
    /// The node could not be reached before the offer's deadline.
    NodeUnreachable,
}

/// The router's requests to its shell, in this order within one turn. An outcome is durable before any later output is
/// performed, except for reservations and offers ([`Outgoing`](super::Outgoing)).
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Output {
    Append(Outcome<RoutingFact>),
    /// Ask agent-state for the reservations of one turn. Retry under one command id until it answers.
    Reserve(Vec<ReservationRequest>),
    /// Tell the media node to call the agent. Retry until the offer's deadline.
    Offer(OfferCommand),
    /// Tell the media node once that the offer is cancelled. If the message is lost, the deadline ends the offer.
    Cancel(OfferCommand),
    /// Tell the media node once that the contact leaves its queue. The router asks for this again while the
    /// visit is not over.
    TurnAway(TurnAwayCommand),
    /// Tell agent-state that the reservation is over, as rescinded. Retry until it answers.
    Release(ReleaseCommand),
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ReservationRequest {
    pub offer_id: OfferId,
    pub agent_id: AgentId,
    pub contact_id: ContactId,
    pub company_id: CompanyId,
    pub queue_id: QueueId,
    pub node_id: NodeId,
    pub expires_at: Timestamp,
    pub ring_many: bool,
    pub channel: Channel,
    pub beside: bool,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct OfferCommand {
    pub offer_id: OfferId,
    pub contact_id: ContactId,
    pub agent_id: AgentId,
    pub token: u64,
    pub visit: u32,
    pub expires_at: Timestamp,
    pub node_id: NodeId,
    /// Where the node answers gRPC, by its lease.
    pub address: String,
    /// The SIP URI to call; `None` when the agent has no device or the contact needs none.
    pub device_uri: Option<String>,
}

/// The command to a media node to take a contact out of its queue without an agent.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TurnAwayCommand {
    pub contact_id: ContactId,
    pub visit: u32,
    /// Why the contact leaves, and where it goes.
    pub way_out: WayOut,
    pub node_id: NodeId,
    /// Where the node answers gRPC, by its lease.
    pub address: String,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ReleaseCommand {
    pub agent_id: AgentId,
    pub offer_id: OfferId,
    pub token: u64,
}
