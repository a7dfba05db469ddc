//! The canonical bytes of the shared types. [`crate::canonical!`] says how to change a type that is listed here.

mod directory;
mod vocabulary;

use crate::contact::*;
use crate::facts::*;
use crate::vocabulary::*;

crate::canonical! {
    checksum 90020
    records {
        About { channel, reference, subject, link, author }
        AgentSegment { offer_id, agent_id, visit, role, began_at, joined_at, ended_at, transferred }
        ContactHistory { origin, queues, agents, next_entry, takeover_requested }
        ExchangeRate { currency, billionths, date }
        PassedCost { price_name, reference, description, amount, exchange }
        QueueExit { at, outcome }
        QueueSegment { visit, company_id, queue_id, entry, entered_at, exit }
        WorkSpan { activity, from, to, at_once, place }
    }
    choices {
        AgentFact {
            AgentSignedIn { agent_id, session_id, site_id }, AgentSignedOut { agent_id, session_id, reason },
            AgentBecameReady { agent_id }, AgentBecameNotReady { agent_id, reason, until },
            AgentForced { agent_id, presence, author, reason, not_ready_reason, duration_ms },
            AgentPresenceUnsteady { agent_id, change_count, since }, PauseLimitExceeded { agent_id, reason, limit_ms },
            SessionLost { agent_id, session_id }, OutageBegan { agent_id, cause, since }, OutageEnded { agent_id, cause },
            DeviceRegistered { agent_id, device_id, contact_uri, node_id, expires_at },
            DeviceUnregistered { agent_id, device_id, reason },
            AgentReserved { agent_id, offer_id, contact_id, company_id, queue_id, token, node_id, routing_epoch, expires_at, channel },
            ReservationAccepted { agent_id, offer_id, contact_id, token },
            ReservationHeld { agent_id, offer_id, contact_id, token, consulting },
            ReservationRetrieved { agent_id, offer_id, contact_id, token },
            ReservationReleased { agent_id, offer_id, contact_id, token, outcome },
            ReservationExtended { agent_id, offer_id, expires_at },
            ReservationInterrupted { agent_id, offer_id, since },
            ReservationUnconfirmed { agent_id, offer_id, contact_id, token, resolves_at },
            ReservationTakenOver { agent_id, offer_id, contact_id, token, node_id },
            AgentStoodBy { agent_id, offer_id, campaign_id, company_id, queue_id, token, node_id, expires_at },
            StandByRecalled { agent_id, offer_id },
            StandByEnded { agent_id, offer_id, campaign_id, company_id, queue_id, stood_ms, outcome },
            WrapUpStarted { agent_id, offer_id, contact_id, company_id, queue_id, ends_at, channel },
            WrapUpExtended { agent_id, offer_id, contact_id, ends_at },
            WrapUpEnded { agent_id, offer_id, contact_id, finished_by_agent, wrap_up_code },
            ContactNoted { agent_id, offer_id, contact_id, note },
            ScriptAnswered { agent_id, offer_id, contact_id, company_id, script_id, answers, page, completed },
            InternalCallEnded { agent_id, colleague_id, outgoing, talked_ms },
            LeaseGranted { resource, holder, epoch, expires_at, address }, LeaseLapsed { resource, holder, epoch },
            LeaseReleased { resource, holder, epoch }
        }
        AgentRole { FirstHandler, BlindTransfer, WarmTransfer, Consulted, Conference, Takeover, Requeued }
        ContactEndCause {
            Completed, Abandoned, LeftInFlow, Closed, Blocked, UnknownNumber, Overloaded, FlowedOut, MediaLost, Drained,
            SignallingFailed, NotReached, CalledOff
        }
        FlowOutReason {
            QueueFull, NobodySignedIn, WaitedTooLong, MediaLost, Drained, Overflowed, QueueDrained, NobodyCan, NobodyReady,
            ExitKey, CallbackPromised, CallbackBegun, CallbackFailed, CalledOff, ClientCentre
        }
        ForcedPresence { Ready, NotReady, SignedOut }
        MessageAuthor { Customer, Agent, Bot }
        Origin { Inbound, Callback, ManualOutbound, Campaign, Case }
        Party { Caller, Agent, System, Outside }
        QueueEntry { First, Overflow, Transfer, Requeue, Callback, Outbound, Consultation }
        QueueOutcome { Answered(it), Abandoned, FlowedOut(it) }
        OutageCause { Cluster, Desktop }
        ReleaseOutcome {
            Completed, Declined, Unanswered, CallerGone, Rescinded, Expired, Failed, MediaLost, SignedOut, SessionLost
        }
    }
}
