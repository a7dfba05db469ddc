//! The turn of an actor: what the actor sees, and the effects that it may request.

use std::collections::BTreeSet;
use std::rc::Rc;

use trunkline_agent_state_rules::{Action, Reply, State};
use trunkline_directory_rules::Directory;
use trunkline_model::facts::{DirectoryFact, Outcome};
use trunkline_model::vocabulary::{AgentId, Cell, CommandId, ContactId, Epoch, NodeId, Timestamp};

use crate::bug::Bug;
use crate::event_log::EventLog;
use crate::message::{Address, Message};
use crate::rng::Rng;
use crate::voter::disk::Entry;

/// One turn. `now` is true time, which an actor sees only through its own, possibly wrong, clock.
pub(crate) struct Turn<'a> {
    pub(crate) now: Timestamp,
    pub(crate) rng: &'a mut Rng,
    pub(crate) bug: Option<Bug>,
    pub(crate) sight: &'a ClientView,
    /// What is in the logs; reading them takes no time.
    pub(crate) logs: &'a EventLog,
    pub(crate) effects: Vec<Effect>,
}

impl Turn<'_> {
    pub(crate) fn send(&mut self, to: Address, message: Message) {
        self.effects.push(Effect::Send { to, message });
    }

    pub(crate) fn has(&self, bug: Bug) -> bool {
        self.bug == Some(bug)
    }
}

/// An actor's request to the simulated world, or its report to the checker.
#[derive(Debug)]
pub(crate) enum Effect {
    Send {
        to: Address,
        message: Message,
    },
    /// Make what was written so far durable; takes a while.
    Sync {
        through: u64,
    },
    /// The process ends here; later effects are dropped.
    Die,
    Leads {
        term: u64,
    },
    Applied(Applied),
    Issued {
        command_id: CommandId,
        action: Action,
    },
    Acknowledged {
        command_id: CommandId,
        reply: Reply,
    },
    /// Caller and agent hear each other.
    Bridged {
        contact_id: ContactId,
        token: u64,
    },
    /// A promised callback is dialled.
    CalledBack {
        contact_id: ContactId,
    },
    /// A media node resumes a contact whose callback an earlier tenure promised.
    Resumed {
        contact_id: ContactId,
    },
    Served {
        agent_id: AgentId,
    },
    /// A media node, in one of its incarnations, obeys a router with this epoch.
    Obeyed {
        life: u32,
        epoch: Epoch,
    },
    /// A media node refuses the command of a superseded router.
    Disobeyed,
}

#[derive(Debug)]
pub(crate) struct Applied {
    pub(crate) entry: Rc<Entry>,
    pub(crate) print: u64,
    /// A periodic sample of the whole state.
    pub(crate) sample: Option<Box<State>>,
}

/// What clients see without asking: the directory, and what the contacts log would tell.
#[derive(Debug)]
pub(crate) struct ClientView {
    pub(crate) phase: Phase,
    pub(crate) voters: Vec<u32>,
    pub(crate) agents: Vec<(AgentId, Cell)>,
    pub(crate) medias: Vec<NodeId>,
    /// The media nodes of the routed cell.
    pub(crate) nodes: Vec<NodeId>,
    pub(crate) directory: Rc<Outcome<DirectoryFact>>,
    /// The directory folded from it.
    pub(crate) defined: Directory,
    /// The contacts that wait on a blind media node.
    pub(crate) waiting: Vec<(ContactId, NodeId)>,
    /// Agents who served a contact in the probe.
    pub(crate) served: BTreeSet<AgentId>,
}

impl ClientView {
    /// Whether every agent of a cell served a contact in the probe.
    pub(crate) fn all_served(&self, cell: Cell) -> bool {
        self.agents.iter().filter(|(_, of)| *of == cell).all(|(id, _)| self.served.contains(id))
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default)]
pub(crate) enum Phase {
    /// All actors work while faults are injected.
    #[default]
    Storm,
    /// Nothing fails any more, and all agents want to work.
    Calm,
    /// Each agent is offered a contact.
    Probe,
    /// Clients send no requests.
    Quiet,
}
