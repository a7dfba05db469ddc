//! A seeded simulation of agent-state: one thread, virtual time, and every kind of fault.
//!
//! Real parts: the machine (`trunkline_agent_state_rules`), its rule about clocks, the fence rules of the event log
//! (`trunkline_runtime_log::FenceState`), the timesheet (`trunkline_reporting_rules`), and the promises over
//! the agents log (`trunkline_invariants`). Modelled parts: the consensus, the disks, the network, the log, and all clients.
//! Absent: threads, sockets, files, and every clock except the one in `agenda`.
//!
//! One of the two cells has real contacts too: callers wait, press exit keys, hang up, and are called back by the media
//! node that owns the promise at that time.
//!
//! A run has four phases. In the **storm**, agents, routing owners and media nodes work while voters crash, pause and
//! lose writes or disks, clocks jump, and the network loses, delays and repeats messages. In the **calm**, nothing
//! fails any more, and every agent must become ready within a time limit. In the **probe**, each agent is offered a
//! contact and must serve it. In the **quiet**, no client sends requests, and everything with a deadline must still
//! happen. Each file of `invariants` is one promise, checked at every committed command, at every record of the log, or
//! at the end.
//!
//! The same seed gives the same run: [`Report::trace_hash`] covers everything that happened.

mod actors;
mod bug;
mod checker;
mod clients;
mod directory;
mod event_log;
mod event_queue;
mod faults;
mod invariants;
mod message;
mod net;
mod phases;
mod rng;
mod tally;
mod trace;
mod turn;
mod voter;
mod world;

pub use bug::Bug;
pub use checker::Violation;
pub use tally::Tally;

use trunkline_model::vocabulary::Millis;

use crate::world::World;

pub const STORM: Millis = Millis(14_000);

#[derive(Debug, Clone, Copy)]
pub struct Plan {
    pub seed: u64,
    pub storm: Millis,
    pub bug: Option<Bug>,
    pub printed: bool,
}

impl Plan {
    /// The plan that the tests use for a seed.
    pub fn of(seed: u64) -> Self {
        Self { seed, storm: STORM, bug: None, printed: false }
    }

    /// The command that runs it again, with everything printed.
    pub fn again(&self) -> String {
        let bug = self.bug.map_or(String::new(), |bug| format!("TRUNKLINE_SIM_BUG={} ", bug.name()));
        format!(
            "TRUNKLINE_SIM_SEED={} {bug}cargo test -p trunkline-sim --test it seeds::one_seed -- --nocapture",
            self.seed
        )
    }
}

#[derive(Debug, Clone)]
pub struct Report {
    pub plan: Plan,
    pub trace_hash: u64,
    pub tally: Tally,
    /// In virtual time.
    pub elapsed: Millis,
    /// The first promise that was broken; nothing happened after it.
    pub violation: Option<Violation>,
}

impl Report {
    /// The failure report; `None` when every invariant held.
    pub fn failure(&self) -> Option<String> {
        let Violation { invariant, message } = self.violation.as_ref()?;
        let (seed, after, again) = (self.plan.seed, self.elapsed, self.plan.again());
        Some(format!("seed {seed}: {invariant}: {message} (after {after})\nagain: {again}"))
    }
}

/// Runs a plan to its end or to the first broken promise.
pub fn run(plan: Plan) -> Report {
    let mut world = World::new(plan.seed, plan.storm, plan.bug, plan.printed);
    let violation = world.run().err();
    let (trace_hash, elapsed) = (world.trace.hash(), world.elapsed());
    Report { plan, trace_hash, tally: world.tally, elapsed, violation }
}
