//! The leases of a process that runs agent-state's only voter (docs/adr/0069-a-pause-loses-no-caller.md).

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use trunkline_model::vocabulary::Millis;

/// Whether agent-state's only voter runs in this process. When the process dies or stands still, no other one can be granted its
/// leases. A short lease would speed up no failover, and would be lost whenever the machine is busy. Clones share the answer.
#[derive(Debug, Clone, Default)]
pub struct Standalone(Arc<AtomicBool>);

impl Standalone {
    /// By how much its leases last longer than configured.
    pub const MARGIN: Millis = Millis::from_secs(30);

    pub fn new(standalone: bool) -> Self {
        Self(Arc::new(AtomicBool::new(standalone)))
    }

    pub fn holds(&self) -> bool {
        self.0.load(Ordering::Relaxed)
    }

    /// The cluster has got another voter. Each lease is short again from its next renewal.
    pub fn end(&self) {
        self.0.store(false, Ordering::Relaxed);
    }

    /// The time to live to ask for.
    pub(super) fn ttl(&self, configured: Millis) -> Millis {
        if self.holds() { configured + Self::MARGIN } else { configured }
    }
}
