//! Turns the calls of another product into the facts that a media node and agent-state would have written.
//!
//! All ids follow from the company and the calls. An import that was interrupted therefore produces the same facts again, and
//! the writer can skip those that the log has.

mod agents;
mod contacts;
mod imported;
mod names;

use std::collections::BTreeMap;

use jiff::tz::TimeZone;
use trunkline_model::kernel::StateHasher;
use trunkline_model::vocabulary::{AgentId, CompanyId, ContactId, NodeId, OfferId, QueueId, Timestamp};

pub use self::agents::{AgentEvent, Session};
pub use self::imported::ImportedCalls;
pub use self::names::Definitions;
use self::names::Names;
use crate::cdr::{Attendance, Call, CallRecords, Outcome};

/// The length of an import's name. Version 0.1.0 wrote shorter names.
const NAME_LEN: usize = 16;

/// The calls of one import, with ids for their queues and agents.
#[derive(Debug)]
pub struct Import {
    /// A digest of the company and the calls; part of every id.
    pub name: String,
    pub company_id: CompanyId,
    /// In order of their start.
    pub calls: Vec<Call>,
    /// Every agent, with its attendance where the records have it.
    pub agents: BTreeMap<AgentId, Option<Attendance>>,
    /// The name of each agent in the records.
    pub agent_names: BTreeMap<AgentId, String>,
    /// By the name in the records.
    queues: BTreeMap<String, QueueId>,
    /// By the position of the call and of the segment in it.
    handlers: BTreeMap<(usize, usize), AgentId>,
    /// The zone in which an agent's working day begins.
    zone: TimeZone,
}

impl Import {
    /// Prepares the import of some records for a company.
    pub fn new(
        company_id: CompanyId,
        definitions: &Definitions,
        zone: TimeZone,
        records: CallRecords,
    ) -> Self {
        let CallRecords { mut calls, attendance, .. } = records;
        let mut digest = StateHasher::new();
        digest.text(company_id.as_str()).canonical_v1(&attendance);
        for call in &calls {
            digest.canonical_v1(call);
        }
        let name = digest.finish().to_string().chars().take(NAME_LEN).collect();
        let names = Names::of(&company_id);
        let mut queues = BTreeMap::new();
        for segment in calls.iter_mut().flat_map(|call| &mut call.segments) {
            queues.entry(segment.queue.clone()).or_insert_with(|| names.queue(&segment.queue, definitions));
            if let Outcome::Answered(handling) = &mut segment.outcome {
                handling.result = definitions.result(&handling.result);
            }
        }
        let mut agent_names = BTreeMap::new();
        let mut agent_id = |name: String| {
            let id = names.agent(&name);
            agent_names.entry(id.clone()).or_insert(name);
            id
        };
        let handlers = handlers(&calls, &mut agent_id);
        let mut agents: BTreeMap<_, _> = handlers.values().map(|it| (it.clone(), None)).collect();
        agents.extend(attendance.into_iter().map(|(name, it)| (agent_id(name), Some(it))));
        Self { name, company_id, calls, agents, agent_names, queues, handlers, zone }
    }

    pub fn contact_id(&self, call: usize) -> ContactId {
        id(&format!("ctc_import-{}-{call:08}", self.name))
    }

    pub fn company_id(&self) -> &CompanyId {
        &self.company_id
    }

    pub fn node_id(&self) -> NodeId {
        id(&format!("nod_import-{}", self.name))
    }

    fn offer_id(&self, call: usize, segment: usize) -> OfferId {
        id(&format!("ofr_import-{}-{call:08}-{segment}", self.name))
    }

    fn queue_id(&self, call: usize, segment: usize) -> QueueId {
        self.queues[&self.calls[call].segments[segment].queue].clone()
    }
}

/// The agent of each answered segment. Calls without an agent's name, and simultaneous calls of one extension or trunk, go to as
/// few agents as could have served them.
fn handlers(
    calls: &[Call],
    mut agent_id: impl FnMut(String) -> AgentId,
) -> BTreeMap<(usize, usize), AgentId> {
    let mut answered = Vec::new();
    for (call, it) in calls.iter().enumerate() {
        let handled =
            it.segments.iter().enumerate().filter_map(|(nth, it)| Some(((call, nth), it, it.handling()?)));
        answered.extend(handled);
    }
    answered.sort_by_key(|(_, segment, _)| segment.dequeued_at());
    let mut busy_until: BTreeMap<&str, Vec<Timestamp>> = BTreeMap::new();
    let mut handlers = BTreeMap::new();
    for (place, segment, handling) in answered {
        let mut name = handling.agent.clone();
        if handling.endpoint || name.is_empty() {
            let lines = busy_until.entry(&handling.agent).or_default();
            let (from, until) =
                (segment.dequeued_at() - handling.ring, segment.ended_at() + handling.wrap_up);
            let line = lines.iter().position(|busy| *busy <= from).unwrap_or(lines.len());
            lines.resize(lines.len().max(line + 1), until);
            lines[line] = until;
            name = match (name.as_str(), line) {
                ("", _) => format!("unknown-{}", line + 1),
                (_, 0) => name,
                _ => format!("{name}-line-{}", line + 1),
            };
        }
        handlers.insert(place, agent_id(name));
    }
    handlers
}

fn id<T: std::str::FromStr>(text: &str) -> T {
    // Slugs and digests consist of the characters of ids, and are short enough.
    text.parse().unwrap_or_else(|_| unreachable!("`{text}` is an id"))
}
