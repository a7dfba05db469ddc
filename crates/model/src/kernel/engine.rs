//! The shape of the rules for many entities and their timers.

use crate::vocabulary::Timestamp;

/// A state machine that takes inputs one at a time and emits actions for the shell.
///
/// The contract with the shell: after every [`Engine::handle`], call [`Engine::poll`] until it returns
/// `None`; then sleep until [`Engine::next_timeout`] or the next input, whichever is first.
pub trait Engine {
    /// Everything that can wake the engine, as one closed enum.
    type Input;
    /// Everything the shell may be asked to do, as one closed enum.
    type Output;

    fn handle(&mut self, now: Timestamp, input: Self::Input);
    /// The next thing to do, in the order it was decided; `None` when drained.
    fn poll(&mut self) -> Option<Self::Output>;
    /// When the engine wants to be woken if nothing else happens.
    fn next_timeout(&self) -> Option<Timestamp>;
}
