//! The canonical bytes of the state. Voters of different releases compare its hash during an upgrade.

use crate::*;
use trunkline_model::kernel::NamedTuple;

trunkline_model::canonical! {
    checksum 12478
    records {
        Roster { revision, agents, queues, reasons, channels }
        Agent { agent_id, cell, session, presence, next, slots, devices, missed_count, steadiness, since, sequence }
        Lease { holding, renewed_at, previous_renewed_at, sequence }
        Answer { index, kind, reply }
        OutboxKey { index, ordinal }
        OutboxFact { cell, sequence, occurred_at, traceparent, fact }
        QueuePolicy {
            wrap_up, miss_count_max, wrap_up_mode, wrap_up_code_required, wrap_up_extension_max, miss_reason, miss_return
        }
        Session { session_id, site_id, client_sequence, choice_digest, lease }
        Device { contact_uri, node_id, expires_at }
        Steadiness { changed_at, told }
        Holding { holder, epoch, expires_at, address }
        SessionLease { ttl, expires_at, state as "lost" }
        PauseLimit { length, passes_at }
        Reservation {
            wish, token, cell, routing_epoch, stage, unconfirmed_until, taken_over_by, wrap_up_requested, traceparent, draft;
            stand_by
        } + { "stand_by": stand_by.as_ref() }
        WrapUp { offer_id, contact_id, company_id, queue_id, channel, ends_at, extended, traceparent, draft }
        Wish { offer_id, agent_id, contact_id, company_id, queue_id, node_id, expires_at, ring_many, channel, beside }
        StandBy { campaign_id, since, recalled }
        WishAnswer { offer_id, granted }
    }
    choices {
        Presence { Ready, NotReady { reason, until, limit } }
        NextPresence { NotReady { reason, duration }, SignedOut { reason } }
        Slot { Held(it), WrapUp(it) }
        CommandResult {
            SignedIn { session_id, client_sequence }, SessionKept { expires_at }, SignedOut { session_id }, Ready, NotReady,
            Forced, WrapUpRequested, WrapUpFinished, WrapUpExtended { ends_at }, ContactNoted, DraftSaved, InternalCallReported,
            DeviceKnown, DeviceForgotten, RosterDefined, Reserved { answers }, Accepted, HoldKnown, TakenOver,
            Released { released }, LeaseAcquired { epoch, expires_at, previous_renewed_at }, LeaseRenewed { expires_at },
            LeaseReleased, Expired, Advanced, FeatureLevelRaised
        }
        Rejection {
            UnknownAgent { agent_id }, UnknownQueue, NotSignedIn, AlreadySignedIn { session_id }, WrongSession { session_id },
            WrongOffer { offer_id }, RingFull, SessionLost, OutOfOrder { seen }, SignOutForced, NotReady,
            AlreadyReserved { offer_id }, ChannelNotServed { channel }, ChannelFull { channel, capacity },
            BusyElsewhere { channel }, WhichOffer, InWrapUp, NotInWrapUp, Unreachable, UnknownReason, NotTalking, WrapUpForced,
            WrapUpCodeRequired, WrapUpOpenEnded, WrapUpExtensionTooLong { left }, WrongCell, ContactReserved { offer_id },
            DeadlinePassed, DeadlineTooFar, TooManyWishes, TooManyDevices, StaleEpoch { resource, current }, NoSuchReservation,
            WrongNode, Unconfirmed, Confirmed, AlreadyAccepted, NotAccepted, OutcomeReserved { outcome },
            LeaseHeld { holder, expires_at }, TtlOutOfBounds, TooManyLeases, CommandIdReused, OutboxFull
        }
        SessionState { Renewed as "false", Lost as "true", Delegated, Expiring { heard_at } }
        Stage { Offered, Connected, OnHold, Consulting }
    }
    custom {
        WrapUpDraft = |WrapUpDraft { code, note }| NamedTuple("WrapUpDraft", &[code, &format_args!("{} bytes", note.len())]);
    }
}
