//! Chooses the next request of a client. Any client may use any key, so that clients conflict. The weights reach every
//! state and every rejection.

use parking_lot::Mutex;

use crate::model::{AgentCall, Call, Key, LeaseCall, Mark, Reply, ReservationEnd};
use crate::rng::Rng;

/// The number of clients and keys in a history.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Width {
    pub clients: u32,
    pub agents: u32,
    pub leases: u32,
}

impl Default for Width {
    fn default() -> Self {
        Self { clients: 8, agents: 6, leases: 4 }
    }
}

/// Generates one client's requests from random numbers and from the replies that it and the other clients received.
#[derive(Debug)]
pub struct Workload {
    client: u32,
    width: Width,
    rng: Rng,
    marks: u64,
    /// The epochs of each lease that this client has received, the newest last.
    epochs: Vec<Vec<u64>>,
}

/// The last offer requested for each agent, with its token if it was granted. All clients know it, so that several of them accept
/// and end the same reservation.
#[derive(Debug, Default)]
pub struct Board(Mutex<Vec<Offers>>);

/// Offers of one agent, the newest last.
type Offers = Vec<(Mark, Option<u64>)>;

const OFFER_COUNT_MAX: usize = 4;

impl Board {
    pub fn new(agents: u32) -> Self {
        Self(Mutex::new(vec![Offers::new(); agents as usize]))
    }

    fn of(&self, agent: u32) -> Offers {
        let known = self.0.lock();
        known.get(agent as usize).cloned().unwrap_or_default()
    }

    fn note(&self, agent: u32, offer: Mark, token: Option<u64>) {
        let mut known = self.0.lock();
        let Some(offers) = known.get_mut(agent as usize) else { return };
        offers.retain(|(known, _)| *known != offer);
        offers.push((offer, token));
        if offers.len() > OFFER_COUNT_MAX {
            offers.remove(0);
        }
    }
}

impl Workload {
    pub fn new(client: u32, width: Width, seed: u64) -> Self {
        let rng = crate::rng::stream(seed, 1 + u64::from(client));
        Self { client, width, rng, marks: 0, epochs: vec![Vec::new(); width.leases as usize] }
    }

    /// This client's random number generator, for its other decisions.
    pub fn rng(&mut self) -> &mut Rng {
        &mut self.rng
    }

    /// A mark that no operation has yet.
    pub fn mark(&mut self) -> Mark {
        self.marks += 1;
        Mark(u64::from(self.client) * 1_000_000 + self.marks)
    }

    /// The next request. A read covers all agents; its key is the first agent.
    pub fn next(&mut self, board: &Board) -> (Key, Call) {
        match self.rng.below(100) {
            0..12 => (Key::Agent(0), Call::Agent(AgentCall::Read)),
            12..45 => {
                let lease = self.rng.below(u64::from(self.width.leases)) as u32;
                (Key::Lease(lease), Call::Lease(self.next_of_lease(lease)))
            }
            _ => {
                let agent = self.rng.below(u64::from(self.width.agents)) as u32;
                (Key::Agent(agent), Call::Agent(self.next_of_agent(agent, board)))
            }
        }
    }

    fn next_of_lease(&mut self, lease: u32) -> LeaseCall {
        let told = &self.epochs[lease as usize];
        let Some(epoch) = told.last().copied() else { return LeaseCall::Acquire };
        let stale = *self.rng.pick(told).unwrap_or(&epoch);
        match self.rng.below(20) {
            0..3 => LeaseCall::Acquire,
            3..8 => LeaseCall::Renew { epoch },
            8..9 => LeaseCall::Renew { epoch: stale },
            9..10 => LeaseCall::Release { epoch: stale },
            _ => LeaseCall::Release { epoch },
        }
    }

    fn next_of_agent(&mut self, agent: u32, board: &Board) -> AgentCall {
        let offers = board.of(agent);
        let newest = offers.iter().rev().find_map(|(offer, token)| Some((*offer, (*token)?)));
        // Occasionally uses an offer that has ended.
        let older = self.rng.pick(&offers).and_then(|(offer, token)| Some((*offer, (*token)?)));
        let named = if self.rng.one_in(8) { older } else { newest };
        match (self.rng.below(100), named) {
            (0..10, _) => AgentCall::SignIn { session: self.mark() },
            (10..13, _) => AgentCall::SignOut,
            (13..29, _) => AgentCall::GoReady,
            (29..37, _) => AgentCall::GoNotReady { reason: self.mark() },
            (37..46, _) => AgentCall::FinishWrapUp,
            (46..62, Some((offer, token))) => AgentCall::Accept { offer, token },
            (62..68, Some((offer, token))) => AgentCall::Hold { offer, token, on_hold: !self.rng.one_in(3) },
            (68..84, Some((offer, token))) => AgentCall::Release { offer, token, ending: self.ending() },
            _ => match self.rng.pick(&offers) {
                // Repeats a reservation request, whatever its result was.
                Some((offer, _)) if self.rng.one_in(6) => AgentCall::Reserve { offer: *offer },
                _ => {
                    let offer = self.mark();
                    board.note(agent, offer, None);
                    AgentCall::Reserve { offer }
                }
            },
        }
    }

    fn ending(&mut self) -> ReservationEnd {
        match self.rng.below(10) {
            0..4 => ReservationEnd::Completed,
            4..6 => ReservationEnd::Declined,
            6 => ReservationEnd::Unanswered,
            7 => ReservationEnd::CallerGone,
            8 => ReservationEnd::Rescinded,
            _ => ReservationEnd::MediaLost,
        }
    }

    pub fn heard(&mut self, key: Key, call: Call, reply: &Reply, board: &Board) {
        match (key, call, reply) {
            (Key::Lease(lease), Call::Lease(LeaseCall::Acquire), Reply::Epoch(epoch)) => {
                self.epochs[lease as usize].push(*epoch);
            }
            (Key::Lease(lease), Call::Lease(LeaseCall::Release { epoch }), _)
                if self.epochs[lease as usize].last() == Some(&epoch) && !self.rng.one_in(4) =>
            {
                self.epochs[lease as usize].pop();
            }
            (Key::Agent(agent), Call::Agent(AgentCall::Reserve { offer }), Reply::Token(token)) => {
                board.note(agent, offer, Some(*token));
            }
            _ => {}
        }
    }
}
