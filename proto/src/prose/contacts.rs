//! Describes the facts of the contacts log.

use trunkline_model::facts::{CaseWorkReason, ContactFact as Fact, OfferFailure};
use trunkline_model::vocabulary::{
    AttemptId, CalledFirst, Channel, MonitorMode, Party, PhoneNumber, is_sealed,
};

use super::{all_of, clock, seconds, short, words};

pub(super) fn contact(fact: &Fact) -> String {
    match fact {
        Fact::ContactArrived { company_id, caller, dialled, node_id, flow_id, forwarded_by, .. } => {
            let caller = number(caller, "unknown caller");
            let whose = match (company_id, flow_id, dialled) {
                (Some(company), Some(flow), _) => format!("for {}, flow {}", short(company), short(flow)),
                (Some(company), None, _) => format!("for {}", short(company)),
                (None, _, Some(_)) => "for no company".to_owned(),
                (None, _, None) => {
                    "for an address that is no number (`trunkline sip-trace` shows it)".to_owned()
                }
            };
            let forwarded =
                forwarded_by.as_ref().map(|by| format!(", forwarded by {by}")).unwrap_or_default();
            if AttemptId::of_contact(fact.contact_id()).is_some() {
                let dialled = number(dialled, "an unknown number");
                return format!("a campaign calls {caller} from {dialled} {whose}, on {}", short(node_id));
            }
            let to = dialled.as_ref().map(|it| format!(" to {it}")).unwrap_or_default();
            format!("arrived from {caller}{to} {whose}{forwarded}, on {}", short(node_id))
        }
        Fact::ContactDescribed { about, .. } => format!("is {}", thing(about.channel)),
        Fact::ContactThreadAssigned { thread_id, inbox_id, message_number, .. } => {
            format!("belongs to {} at {}, from message {message_number}", short(thread_id), short(inbox_id))
        }
        Fact::CaseWorkBegun { reason, .. } => match reason {
            CaseWorkReason::Due => "works on a case that is due",
            CaseWorkReason::SnoozeEnded => "works on a case whose snooze has ended",
            CaseWorkReason::Requested => "works on a case at an agent's request",
        }
        .to_owned(),
        Fact::BusinessHoursChecked { calendar_id, open, .. } => {
            format!("{} by {}", if *open { "open" } else { "closed" }, short(calendar_id))
        }
        Fact::LegAnswered { party, agent_id, .. } => match agent_id {
            Some(agent) => format!("{} answered", short(agent)),
            None => format!("the leg of {} was answered", side(*party)),
        },
        Fact::PromptStarted { prompt, .. } => format!("prompt {prompt} started"),
        Fact::PromptFinished { prompt, played_ms, .. } => {
            format!("prompt {prompt} finished after {}", seconds(*played_ms))
        }
        Fact::ContactQueueRequested { queue_id, visit, priority, enqueued_at, required_skills, .. } => {
            let skills = match required_skills.as_slice() {
                [] => String::new(),
                some => format!(", needs {}", all_of(some)),
            };
            let since = clock(*enqueued_at);
            format!(
                "asked for {}, visit {visit}, priority {priority}, waits since {since}{skills}",
                short(queue_id)
            )
        }
        Fact::OfferAlerting { offer_id, agent_id, .. } => {
            format!("{} is ringing for {}", short(agent_id), short(offer_id))
        }
        Fact::OfferDeclined { offer_id, agent_id, sip_status, .. } => {
            format!("{} declined {} (SIP {sip_status})", short(agent_id), short(offer_id))
        }
        Fact::OfferUnanswered { offer_id, agent_id, rang_ms, .. } => {
            format!("{} did not answer {}, rang {}", short(agent_id), short(offer_id), seconds(*rang_ms))
        }
        Fact::OfferFailed { offer_id, agent_id, reason, .. } => {
            format!("{} to {} failed: {}", short(offer_id), short(agent_id), failure(*reason))
        }
        Fact::OfferWithdrawn { offer_id, agent_id, by, .. } => {
            format!("{} to {} withdrawn by {}", short(offer_id), short(agent_id), side(*by))
        }
        Fact::ContactConnected { queue_id, agent_id, waited_ms, .. } => {
            format!(
                "connected to {} from {}, waited {}",
                short(agent_id),
                short(queue_id),
                seconds(*waited_ms)
            )
        }
        Fact::LegHeld { by, .. } => format!("put on hold by {}", side(*by)),
        Fact::LegRetrieved { by, .. } => format!("taken off hold by {}", side(*by)),
        Fact::ConversationInterrupted { offer_id, since, .. } => match offer_id {
            Some(offer_id) => format!("interrupted for {} since {}", short(offer_id), clock(*since)),
            None => format!("interrupted since {}", clock(*since)),
        },
        Fact::ConversationResumed { offer_id, .. } => match offer_id {
            Some(offer_id) => format!("resumed for {}", short(offer_id)),
            None => "resumed".to_owned(),
        },
        Fact::ContactDisconnected { agent_id, talked_ms, by, .. } => {
            format!("disconnected from {} by {}, talked {}", short(agent_id), side(*by), seconds(*talked_ms))
        }
        Fact::ContactAbandoned { queue_id, waited_ms, .. } => {
            format!("abandoned in {}, waited {}", short(queue_id), seconds(*waited_ms))
        }
        Fact::ContactFlowedOut { queue_id, waited_ms, reason, .. } => {
            let (waited, reason) = (seconds(*waited_ms), words(reason.as_str()));
            format!("flowed out of {}, waited {waited}: {reason}", short(queue_id))
        }
        Fact::KeyPressed { queue_id, visit, key, .. } => {
            format!("pressed {key} in {}, visit {visit}", short(queue_id))
        }
        Fact::FlowEntered { flow_id, .. } => format!("goes through {}", short(flow_id)),
        Fact::ContactRated { scale, rating, .. } => format!("rated {rating} for {}", scale.as_str()),
        Fact::FlowStepTaken { flow_id, step, outcome, digits, language, failure, .. } => {
            let outcome =
                if outcome.is_empty() || is_sealed(outcome) { String::new() } else { format!(": {outcome}") };
            let typed = match digits.len() {
                0 => String::new(),
                _ if is_sealed(digits) => ", typed digits".to_owned(),
                count => format!(", typed {count} digits"),
            };
            let heard = if language.is_empty() { String::new() } else { format!(", prompts in {language}") };
            let failure = if failure.is_empty() { String::new() } else { format!(" ({failure})") };
            format!("took step {step} of {}{outcome}{failure}{typed}{heard}", short(flow_id))
        }
        Fact::BotStarted { step, .. } => format!("is connected to the bot of step {step}"),
        Fact::BotEnded { outcome, talked_ms, failure, .. } => {
            let failure = if failure.is_empty() { String::new() } else { format!(" ({failure})") };
            format!("left the bot after {}: {}{failure}", seconds(*talked_ms), words(outcome.as_str()))
        }
        Fact::OutsideCalled { interpreter: Some(it), .. } => {
            format!("an interpreter for {} is called", it.language)
        }
        Fact::OutsideCalled { number, .. } => format!("{number} is called"),
        Fact::OutsideConnected { queue_id, rang_ms, .. } => {
            format!("connected with an external number from {}, rang {}", short(queue_id), seconds(*rang_ms))
        }
        Fact::OutsideFailed { reason, rang_ms, .. } => {
            format!(
                "the external number was not reached after {}: {}",
                seconds(*rang_ms),
                words(reason.as_str())
            )
        }
        Fact::OutsideDisconnected { interpreter: Some(it), interpreted_ms, by, .. } => {
            let (by, time) = (side(*by), seconds(*interpreted_ms));
            format!("disconnected from the interpreter for {} by {by}, interpreted {time}", it.language)
        }
        Fact::OutsideDisconnected { talked_ms, by, .. } => {
            format!("disconnected from an external number by {}, talked {}", side(*by), seconds(*talked_ms))
        }
        Fact::CallbackPromised { queue_id, number, terms, due_at, owner, .. } => {
            let first = match terms.first {
                CalledFirst::Agent => "an agent first",
                CalledFirst::Caller => "at the front then",
            };
            let from = due_at.map(|at| format!(" from {at} on")).unwrap_or_default();
            let whose =
                owner.as_ref().map(|it| format!(", {} first", short(&it.agent_id))).unwrap_or_default();
            format!("is called back at {number} by {}{from}{whose}, {first}", short(queue_id))
        }
        Fact::ConsultationRequested {
            agent_id, colleague_id: Some(colleague_id), taken_over: true, ..
        } => {
            format!("{} takes the caller over from {}", short(colleague_id), short(agent_id))
        }
        Fact::ConsultationRequested { agent_id, colleague_id: None, queue_id, .. } => {
            format!("{} consults {}", short(agent_id), short(queue_id))
        }
        Fact::ConsultationRequested { agent_id, colleague_id: Some(colleague_id), .. } => {
            format!("{} consults {}", short(agent_id), short(colleague_id))
        }
        Fact::ConsultationBegan { agent_id, rang_ms, .. } => {
            format!("{} is consulted after {}", short(agent_id), seconds(*rang_ms))
        }
        Fact::ConsultationEnded { agent_id: None, by, .. } => {
            format!("no agent of the consulted queue answered, ended by {}", side(*by))
        }
        Fact::ConsultationEnded { agent_id: Some(agent_id), talked_ms, by, .. } => {
            format!("{} was consulted for {}, ended by {}", short(agent_id), seconds(*talked_ms), side(*by))
        }
        Fact::ContactJoined { agent_id, .. } => match agent_id {
            Some(agent_id) => format!("{} hears the caller", short(agent_id)),
            None => "the external number hears the caller".to_owned(),
        },
        Fact::ContactTransferred { agent_id, to_queue_id, to_agent_id, to_number, .. } => {
            let to = to_queue_id.as_ref().map(short);
            let to = to.or_else(|| to_agent_id.as_ref().map(short));
            let to = to.unwrap_or_else(|| number(to_number, "nowhere"));
            format!("{} transferred the caller to {to}", short(agent_id))
        }
        Fact::CallbackBegun { attempt, .. } => format!("is called, attempt {attempt}"),
        Fact::CallbackFailed { reason, rang_ms, .. } => {
            format!("was not reached after {}: {}", seconds(*rang_ms), words(reason.as_str()))
        }
        Fact::CallPlaced { queue_id, agent_id, .. } => {
            format!("is called by {} for {}", short(agent_id), short(queue_id))
        }
        Fact::AttemptBegun { campaign_id, lead_id, mode, .. } => {
            format!("{} calls {} ({})", short(campaign_id), short(lead_id), mode.as_str())
        }
        Fact::AttemptAnswered { rang_ms, .. } => format!("the lead answered after {}", seconds(*rang_ms)),
        Fact::AttemptFailed { outcome, sip_status, rang_ms, .. } => {
            let status = sip_status.map(|status| format!(" (SIP {status})")).unwrap_or_default();
            format!(
                "the lead was not reached after {}: {}{status}",
                seconds(*rang_ms),
                words(outcome.as_str())
            )
        }
        Fact::AttemptAbandoned { cause, .. } => format!("the call was abandoned: {}", words(cause.as_str())),
        Fact::OptOutHeard { .. } => "the lead opted out".to_owned(),
        Fact::AnswerClassified { answered_by, .. } => {
            format!("machine detection says: {}", answered_by.as_str())
        }
        Fact::MachineMessageRequested { .. } => "the message for answering machines was requested".to_owned(),
        Fact::MachineMessageLeft { .. } => "the answering machine got the whole message".to_owned(),
        Fact::VoicemailBegun { .. } => "leaves a message".to_owned(),
        Fact::VoicemailLeft { node_id, recorded_ms, byte_count, .. } => {
            format!("left a message of {}, {byte_count} bytes on {}", seconds(*recorded_ms), short(node_id))
        }
        Fact::RecordingStarted { recording, by, .. } => {
            format!("recording {recording} started by {}", side(*by))
        }
        Fact::RecordingPaused { recording, .. } => format!("recording {recording} paused"),
        Fact::RecordingResumed { recording, .. } => format!("recording {recording} goes on"),
        Fact::RecordingEnded { recording, recorded_ms, reason, .. } => {
            let (length, reason) = (seconds(*recorded_ms), words(reason.as_str()));
            format!("recording {recording} ended after {length}: {reason}")
        }
        Fact::ListeningBegan { agent_id, heard_by, .. } => {
            let heard = match heard_by {
                MonitorMode::Silent => "unheard",
                MonitorMode::ToAgent => "heard by the agent",
                MonitorMode::ToBoth => "heard by both",
            };
            format!("{} listens, {heard}", short(agent_id))
        }
        Fact::ContactMessageAdded { message_number, author, agent_id, .. } => {
            let writer = agent_id.as_ref().map_or_else(|| format!("the {}", author.as_str()), short);
            format!("message {message_number} written by {writer}")
        }
        Fact::ContactReplyUpdated { message_number, status, answered_at, .. } => {
            let replaced = answered_at.is_some() && !status.counts_as_sent();
            let later = if replaced { ", and a later one is sent" } else { "" };
            format!("reply {message_number} is {}{later}", status.as_str())
        }
        Fact::RatingRequested { due_at: Some(_), .. } => "will be asked for a rating".to_owned(),
        Fact::RatingRequested { due_at: None, .. } => "asked for a rating".to_owned(),
        Fact::RatingGiven { rating, .. } => format!("rated {rating} for csat"),
        Fact::ContactRepaired { arrived_at, .. } => format!("repaired: it arrived at {}", clock(*arrived_at)),
        Fact::QueueVisitRepaired { queue_id, entered_at, .. } => {
            format!("repaired: it entered {} at {}", short(queue_id), clock(*entered_at))
        }
        Fact::ContactClosedUnanswered { agent_id, result, replied, .. } => {
            let reply = if *replied { "a last reply" } else { "a reply" };
            format!("closed by {} without {reply}: {}", short(agent_id), words(result.as_str()))
        }
        Fact::ListeningEnded { agent_id, .. } => format!("{} listens no more", short(agent_id)),
        Fact::LegMeasured { party, agent_id, quality, .. } => {
            let leg = agent_id.as_ref().map_or_else(|| side(*party).to_owned(), short);
            let (codec, lost, jitter) =
                (&quality.codec, quality.inbound_lost_count, quality.inbound_jitter_ms.0);
            match quality.inbound_expected_count {
                0 => format!("audio of {leg}: {codec}, no packets received"),
                expected => {
                    format!("audio of {leg}: {codec}, {lost} of {expected} packets lost, jitter {jitter} ms")
                }
            }
        }
        Fact::ContactEnded { cause, by, sip_status, rtp_received_count, rtp_sent_count, .. } => {
            let cause = words(cause.as_str());
            match sip_status {
                Some(status) => format!("ended by {}: {cause}, SIP {status}", side(*by)),
                None => format!(
                    "ended by {}: {cause}, {rtp_received_count} packets in, {rtp_sent_count} out",
                    side(*by)
                ),
            }
        }
    }
}

fn number(number: &Option<PhoneNumber>, otherwise: &str) -> String {
    number.as_ref().map_or_else(|| otherwise.to_owned(), ToString::to_string)
}

fn side(party: Party) -> &'static str {
    match party {
        Party::Caller => "the caller",
        Party::Agent => "the agent",
        Party::System => "the system",
        Party::Outside => "the external number",
    }
}

pub(super) fn failure(failure: OfferFailure) -> &'static str {
    match failure {
        OfferFailure::DeviceUnreachable => "device unreachable",
        OfferFailure::ReservationRefused => "reservation refused at the answer",
        OfferFailure::ContactGone => "contact gone",
        OfferFailure::MediaFailed => "no media path to the agent",
        OfferFailure::NodeLost => "media node lost",
    }
}

/// The noun for a described contact. A call may have been described by its flow, or by an agent.
fn thing(channel: Channel) -> &'static str {
    match channel {
        Channel::Voice => "a call",
        Channel::Chat => "a chat",
        Channel::Email => "an e-mail",
        Channel::Task => "a task",
    }
}
