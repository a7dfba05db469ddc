//! The model of a lease: at most one holder, and epochs that only rise.

use serde::{Deserialize, Serialize};

use super::{Answer, Reply, refused};

/// An operation on a lease. The holder is the requesting client.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum LeaseCall {
    /// Acquires it; the holder itself gets a newer epoch.
    Acquire,
    Renew {
        epoch: u64,
    },
    Release {
        epoch: u64,
    },
}

#[derive(Debug, Clone, PartialEq, Eq, Hash, Default)]
pub struct Lease {
    /// The client, and its epoch if a reply showed it.
    holding: Option<(u32, Option<u64>)>,
    /// The highest epoch that a client has seen.
    highest: u64,
}

impl Lease {
    pub(super) fn step(&self, client: u32, call: &LeaseCall, reply: Option<&Reply>) -> Option<Self> {
        let (mut after, answer) = self.answer(client, call);
        match (answer, reply) {
            (_, None) => Some(after),
            (Answer::NewEpoch, Some(Reply::Epoch(epoch))) if *epoch > self.highest => {
                after.holding = Some((client, Some(*epoch)));
                after.highest = *epoch;
                Some(after)
            }
            (Answer::Just(expected), Some(reply)) if expected == *reply => Some(after),
            _ => None,
        }
    }

    /// The next state, in which no client has seen a new epoch yet, and the expected reply.
    pub(super) fn answer(&self, client: u32, call: &LeaseCall) -> (Self, Answer) {
        let mut after = self.clone();
        let current = |epoch: u64| self.holding == Some((client, Some(epoch)));
        let answer = match *call {
            LeaseCall::Acquire => match self.holding {
                Some((holder, _)) if holder != client => Answer::Just(Reply::HeldBy(holder)),
                _ => {
                    after.holding = Some((client, None));
                    Answer::NewEpoch
                }
            },
            LeaseCall::Renew { epoch } if current(epoch) => Answer::Just(Reply::Done),
            LeaseCall::Release { epoch } if current(epoch) => {
                after.holding = None;
                Answer::Just(Reply::Done)
            }
            LeaseCall::Renew { .. } | LeaseCall::Release { .. } => refused("STALE_EPOCH"),
        };
        (after, answer)
    }
}
