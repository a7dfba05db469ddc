//! The serialised form of the facts' value types that the folded states keep.

use crate::facts::{FlowOutReason, QueueMode, ReleaseOutcome, WayOut};

crate::saved_records!(WayOut { reason, to });

crate::saved_choices! {
    QueueMode { Open, Paused, Drained }
    FlowOutReason {
        QueueFull, NobodySignedIn, WaitedTooLong, MediaLost, Drained, Overflowed, QueueDrained, NobodyCan, NobodyReady, ExitKey,
        CallbackPromised, CallbackBegun, CallbackFailed, CalledOff
    }
    ReleaseOutcome {
        Completed, Declined, Unanswered, CallerGone, Rescinded, Expired, Failed, MediaLost, SignedOut, SessionLost
    }
}
