//! What a carrier's refusal says about a lead's number.

use trunkline_model::facts::AttemptOutcome;
use trunkline_model::vocabulary::Millis;

/// One mistaken header must not stop the campaigns for days.
const SERVER_PAUSE_MAX: Millis = Millis::from_secs(3_600);

/// The final response of a trunk to an INVITE.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct TrunkRefusal {
    pub status: u16,
    /// The Q.850 cause in its `Reason` header (RFC 3326); zero without one.
    pub cause: u32,
    /// Whether its reason phrase is `Network Blocked`, with which US carriers mark a 603 of their own.
    pub network_blocked: bool,
    /// Its `Retry-After` (RFC 3261 §20.33); zero without one.
    pub retry_after_ms: Millis,
}

impl TrunkRefusal {
    /// The outcome. A cause wins over the status, because gateways map many causes to one status. Blocking has no cause of its own.
    pub fn outcome(self) -> AttemptOutcome {
        match (self.status, self.cause) {
            (603, _) if self.network_blocked => AttemptOutcome::Blocked,
            (608, _) => AttemptOutcome::Blocked,
            (607, _) => AttemptOutcome::Unwanted,
            (_, 17) => AttemptOutcome::Busy,
            (_, 18..=20) => AttemptOutcome::Unanswered,
            (_, 1 | 22 | 28) => AttemptOutcome::WrongNumber,
            (_, 21) => AttemptOutcome::Declined,
            (_, 2 | 3 | 34 | 38 | 41 | 42 | 44 | 47) => AttemptOutcome::Failed,
            (486 | 600, _) => AttemptOutcome::Busy,
            (408 | 480 | 487, _) => AttemptOutcome::Unanswered,
            (404 | 410 | 484 | 604, _) => AttemptOutcome::WrongNumber,
            (603, _) => AttemptOutcome::Declined,
            _ => AttemptOutcome::Failed,
        }
    }

    /// How long the server that refused wants no further calls (RFC 3261 §21.5.4). A 503 with the cause "busy" is about the number.
    pub fn server_pause(self) -> Option<Millis> {
        let overloaded = self.status == 503 && self.outcome() == AttemptOutcome::Failed;
        (overloaded && self.retry_after_ms > Millis::ZERO).then(|| self.retry_after_ms.min(SERVER_PAUSE_MAX))
    }

    /// Whether another trunk may be tried: the trunk failed, and the lead's phone has not rung.
    pub fn allows_next_trunk(self, rang: bool) -> bool {
        !rang && self.outcome() == AttemptOutcome::Failed
    }
}
