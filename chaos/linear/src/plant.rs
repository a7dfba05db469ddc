//! Puts a wrong answer, as a broken group would give it, into a correct history. Each plant contradicts the history in
//! every order of the other operations, so a checker that accepts it is broken.

use std::fmt;
use std::str::FromStr;

use crate::history::OperationResult;
use crate::model::{AgentCall, Call, Key, LeaseCall, Op, Reply};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PlantedFault {
    /// A read shows a session whose end had been acknowledged before.
    StaleRead,
    /// A lease that was granted and never released has disappeared.
    LostWrite,
    /// A lease is granted while another client holds it.
    DoubleGrant,
}

impl PlantedFault {
    pub const ALL: [Self; 3] = [Self::StaleRead, Self::LostWrite, Self::DoubleGrant];

    pub const fn name(self) -> &'static str {
        match self {
            Self::StaleRead => "stale-read",
            Self::LostWrite => "lost-write",
            Self::DoubleGrant => "double-grant",
        }
    }

    /// Plants the fault. Returns the index of the operation whose reply is now wrong, or `None` if the history has no suitable
    /// operation.
    pub fn put(self, history: &mut [Op]) -> Option<usize> {
        let (place, wrong) = match self {
            Self::StaleRead => stale_read(history),
            Self::LostWrite => lost_write(history),
            Self::DoubleGrant => double_grant(history),
        }?;
        if let OperationResult::Ok { reply, .. } = &mut history[place].fate {
            *reply = wrong;
        }
        history[place].index = None;
        Some(place)
    }
}

impl fmt::Display for PlantedFault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

impl FromStr for PlantedFault {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let names = Self::ALL.map(Self::name).join(", ");
        let found = Self::ALL.into_iter().find(|plant| plant.name() == text);
        found.ok_or_else(|| format!("there is no plant {text}; there are {names}"))
    }
}

/// Only one operation begins each session, so an ended session cannot return.
fn stale_read(history: &[Op]) -> Option<(usize, Reply)> {
    let reads = || history.iter().enumerate().filter(|(_, it)| it.call == Call::Agent(AgentCall::Read));
    for ended in history.iter().filter(|it| it.call == Call::Agent(AgentCall::SignOut)) {
        let (Some(Reply::Session(session)), Some(at)) = (ended.reply(), ended.returned_at()) else {
            continue;
        };
        let old = reads().find_map(|(_, read)| match read.reply() {
            Some(Reply::Seen(seen)) if read.key == ended.key && seen.session == Some(*session) => Some(seen),
            _ => None,
        });
        let late = reads()
            .find(|(_, read)| read.key == ended.key && read.called_at > at && read.reply().is_some())
            .map(|(place, _)| place);
        if let (Some(old), Some(late)) = (old, late) {
            return Some((late, Reply::Seen(old.clone())));
        }
    }
    None
}

/// Only its holder changes a lease that does not lapse, and the holder sends one request at a time; an unanswered request of the
/// holder might still change it.
fn lost_write(history: &[Op]) -> Option<(usize, Reply)> {
    let kept =
        |it: &Op| matches!(it.call, Call::Lease(LeaseCall::Renew { .. })) && it.reply() == Some(&Reply::Done);
    let open = |at: &Op| {
        history.iter().any(|it| {
            it.key == at.key
                && it.client == at.client
                && it.called_at < at.called_at
                && matches!(it.fate, OperationResult::Unknown)
        })
    };
    let place = history.iter().position(|it| kept(it) && !open(it))?;
    Some((place, Reply::Refused("STALE_EPOCH".to_owned())))
}

/// Finds a refused acquire after which the holder kept the lease under its earlier epoch.
fn double_grant(history: &[Op]) -> Option<(usize, Reply)> {
    let on = |key: Key| history.iter().filter(move |it| it.key == key);
    for (place, denied) in history.iter().enumerate() {
        let (Some(Reply::HeldBy(holder)), Some(at)) = (denied.reply(), denied.returned_at()) else {
            continue;
        };
        let kept = on(denied.key).filter(|it| it.client == *holder && it.reply() == Some(&Reply::Done));
        let held_through = kept.filter(|it| it.called_at > at).find_map(|it| match it.call {
            Call::Lease(LeaseCall::Renew { epoch } | LeaseCall::Release { epoch }) => Some(epoch),
            _ => None,
        });
        let granted_before = on(denied.key).any(|it| {
            it.reply().is_some_and(|reply| held_through.map(Reply::Epoch).as_ref() == Some(reply))
                && it.returned_at() < Some(denied.called_at)
        });
        let highest = on(denied.key).filter_map(|it| match it.reply() {
            Some(Reply::Epoch(epoch)) if it.called_at < at => Some(*epoch),
            _ => None,
        });
        if granted_before {
            return Some((place, Reply::Epoch(highest.max().unwrap_or_default() + 1)));
        }
    }
    None
}
