//! The shape of the rules for one entity: a contact, an agent, an account.

use crate::vocabulary::Timestamp;

/// An entity that accepts or rejects commands, and whose state is the fold of its facts.
pub trait Decider: Default {
    /// A request, named in the imperative.
    type Command;
    /// An event, named in the past tense.
    type Event;
    type Rejection;

    /// All business rules. Pure: the same state, command and time give the same events.
    ///
    /// # Errors
    /// The rejection, when the rules refuse the command; the state is then unchanged.
    fn decide(&self, now: Timestamp, command: Self::Command) -> Result<Vec<Self::Event>, Self::Rejection>;

    /// Bookkeeping only. Cannot fail: the event has already happened.
    fn evolve(&mut self, event: &Self::Event);
}

/// The state after applying `events` to the default state.
pub fn replay<'a, D>(events: impl IntoIterator<Item = &'a D::Event>) -> D
where
    D: Decider,
    D::Event: 'a,
{
    let mut state = D::default();
    for event in events {
        state.evolve(event);
    }
    state
}
