//! The outputs of the router in order: appends that are not durable yet, and the effects that wait for them.

use std::collections::VecDeque;
use std::time::Duration;

use tokio::time::Instant;
use trunkline_runtime_log::{AppendTicket, LogError};

use crate::effects::Effects;

/// An effect that runs once everything before it is durable.
type DeferredEffect = Box<dyn FnOnce(&mut Effects) + Send>;

/// How long an append may be in flight before offers wait for it too. This bounds the ringing offers that can be missing from
/// the log when an owner dies.
const BEHIND_MAX: Duration = Duration::from_millis(100);

enum Step {
    Durable(AppendTicket, Instant),
    Do(DeferredEffect),
}

/// Effects queued behind the appends that they depend on. The owner does not wait for the disk: it goes on deciding, and many
/// appends share one flush.
#[derive(Default)]
pub(crate) struct EffectQueue {
    steps: VecDeque<Step>,
    /// How many of them are effects.
    deed_count: usize,
}

impl EffectQueue {
    pub(crate) fn append(&mut self, ticket: AppendTicket) {
        self.steps.push_back(Step::Durable(ticket, Instant::now()));
    }

    pub(crate) fn put(&mut self, deed: impl FnOnce(&mut Effects) + Send + 'static) {
        self.deed_count += 1;
        self.steps.push_back(Step::Do(Box::new(deed)));
    }

    /// Queues an effect that depends on no append: it waits only for the effects before it.
    pub(crate) fn put_free(
        &mut self,
        effects: &mut Effects,
        deed: impl FnOnce(&mut Effects) + Send + 'static,
    ) {
        if self.deed_count == 0 { deed(effects) } else { self.put(deed) }
    }

    /// Queues an effect that need not wait for the log, as long as the log keeps up.
    pub(crate) fn put_ahead(
        &mut self,
        effects: &mut Effects,
        deed: impl FnOnce(&mut Effects) + Send + 'static,
    ) {
        if self.is_behind() { self.put(deed) } else { self.put_free(effects, deed) }
    }

    fn is_behind(&self) -> bool {
        matches!(self.steps.front(), Some(Step::Durable(_, since)) if since.elapsed() > BEHIND_MAX)
    }

    pub(crate) fn advance(&mut self, effects: &mut Effects) {
        while let Some(Step::Do(_)) = self.steps.front() {
            if let Some(Step::Do(deed)) = self.steps.pop_front() {
                self.deed_count -= 1;
                deed(effects);
            }
        }
    }

    /// Resolves when the oldest append is durable; never when there is none. Cancel-safe.
    ///
    /// # Errors
    /// When the append failed and may never become durable.
    pub(crate) async fn durable(&mut self) -> Result<(), LogError> {
        let Some(Step::Durable(ticket, _)) = self.steps.front_mut() else {
            return std::future::pending().await;
        };
        ticket.await?;
        self.steps.pop_front();
        Ok(())
    }

    pub(crate) fn len(&self) -> usize {
        self.steps.len()
    }
}
