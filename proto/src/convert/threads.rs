//! Converts the facts of the threads log.

use trunkline_model::facts::{
    ArticleProperties, ArticleUse, CaseHandling, CaseStatus, CaseWorkReason, DeliveryStatus, MessageKind,
    NewsTerms, OutgoingMessageRef, ThreadFact,
};

use super::{DecodeError, Field, WireEnum};
use crate::threads::v1 as wire;

facts! {
    ThreadFact as thread_fact, body Threads, schema version 8 by version_of;
    ThreadOpened { thread_id, company_id, inbox_id, customer_id }
    MessageAdded {
        thread_id, company_id, inbox_id, number, message_id, kind, agent_id, byte_count, file_count, dedup_digest,
        reference_digests, canned_reply, other_customer_ids, attempt_id
        | sent_at as sent_at_ms
    }
    MessageStatusChanged { thread_id, company_id, number, status, reason, provider_digests, message }
    CaseChanged {
        thread_id, company_id, case_number, status, content_id, token_digest, agent_id, previous_case_number, handling
        ; due_at as due_at_ms
    }
    CustomerLinkChanged { customer_id, company_id, other_customer_id, linked, agent_id }
    OptOutChanged { customer_id, company_id, inbox_id, opted_out }
    InboxAdvanced { inbox_id, company_id, position }
    ThreadErased { thread_id, company_id }
    AgentMessageSent { agent_id, number, command_id, text, author }
    AgentMessageRead { agent_id, number }
    ThreadInterrupted {
        thread_id, company_id, next_contact_id, queue_id, agent_id, case_work_reason | enqueued_at as enqueued_at_ms
    }
    MoveAdvanced { company_id, cell, step }
    ThreadRouted { thread_id, company_id, queue_id, priority }
    ThreadMergeChanged { thread_id, company_id, target_thread_id, agent_id }
    ThreadSplit { thread_id, company_id, source_thread_id, source_number, agent_id }
    ThreadCustomerChanged { thread_id, company_id, customer_id, number }
    SenderBlockChanged { customer_id, company_id, blocked, agent_id }
    CustomerImported { customer_id, company_id, other_customer_ids }
    ArticleRevised { company_id, article_id, version, properties, body, author, imported, approval_required }
    ArticleVersionDecided { company_id, article_id, version, outcome, author, reason }
    NewsRead { company_id, article_id, version, agent_id }
    ArticleUsed { company_id, article_id, agent_id, contact_id, kind, date }
    ArticleSearchFailed { company_id, contact_id, query, date }
}

fn version_of(fact: &ThreadFact) -> u32 {
    match fact {
        ThreadFact::ArticleRevised { .. }
        | ThreadFact::ArticleVersionDecided { .. }
        | ThreadFact::NewsRead { .. }
        | ThreadFact::ArticleUsed { .. }
        | ThreadFact::ArticleSearchFailed { .. } => 8,
        ThreadFact::MessageAdded { kind: MessageKind::Imported | MessageKind::ImportedReply, .. }
        | ThreadFact::CustomerImported { .. } => 7,
        ThreadFact::MessageAdded { kind: MessageKind::Spam | MessageKind::Copy, .. }
        | ThreadFact::ThreadRouted { .. }
        | ThreadFact::ThreadMergeChanged { .. }
        | ThreadFact::ThreadSplit { .. }
        | ThreadFact::ThreadCustomerChanged { .. }
        | ThreadFact::SenderBlockChanged { .. } => 6,
        ThreadFact::MessageAdded { kind: MessageKind::Forward, .. }
        | ThreadFact::MessageStatusChanged {
            message: Some(OutgoingMessageRef { kind: MessageKind::Forward, .. }),
            ..
        } => 5,
        ThreadFact::CaseChanged { handling: Some(_), .. }
        | ThreadFact::ThreadInterrupted { case_work_reason: Some(_), .. } => 4,
        ThreadFact::ThreadInterrupted { .. } | ThreadFact::MoveAdvanced { .. } => 3,
        ThreadFact::AgentMessageSent { .. } | ThreadFact::AgentMessageRead { .. } => 2,
        _ => 1,
    }
}

message!(OutgoingMessageRef { inbox_id, message_id, kind, contact_id });
message!(CaseHandling { owner_agent_id, tag_digests | snoozed_until as snoozed_until_ms });
message!(ArticleProperties {
    title, language, keywords, archived, news | publish_at as publish_at_ms, expires_at as expires_at_ms
});
message!(NewsTerms { queue_ids, confirm_within_ms, important, confirm_again });
optional!(OutgoingMessageRef, CaseHandling, NewsTerms);

values!(MessageKind as wire::MessageKind [
    Customer, Automatic, Bulk, Agent, Bot, Receipt, Note, Forward, Spam, Copy, Imported, ImportedReply
]);
values!(DeliveryStatus as wire::DeliveryStatus [Queued, Sending, Unconfirmed, Sent, Failed, Delivered, Read]);
values!(ArticleUse as wire::ArticleUse [Opened, Helpful, Unhelpful]);
values!(CaseStatus as wire::CaseStatus [Open, Waiting, Solved, Closed]);
values!(CaseWorkReason as wire::CaseWorkReason [Due, SnoozeEnded, Requested]);

impl Field for Option<CaseWorkReason> {
    type Wire = i32;

    fn to_wire(&self) -> i32 {
        self.as_ref().map_or(0, Field::to_wire)
    }

    fn from_wire(wire: i32, field: &'static str) -> Result<Self, DecodeError> {
        (wire != 0).then(|| Field::from_wire(wire, field)).transpose()
    }
}

/// The wire number of a reason; zero for none.
pub fn case_work_reason_number(reason: Option<CaseWorkReason>) -> i32 {
    reason.to_wire()
}

pub fn message_kind_number(kind: MessageKind) -> i32 {
    kind.to_number()
}

pub fn delivery_status_number(status: DeliveryStatus) -> i32 {
    status.to_number()
}

/// The delivery status of a wire number; `None` when it is unspecified or unknown.
pub fn delivery_status(number: i32) -> Option<DeliveryStatus> {
    WireEnum::from_number(number, "status").ok()
}

pub fn case_status_number(status: CaseStatus) -> i32 {
    status.to_number()
}

/// The case status of a wire number; `None` when it is unspecified or unknown.
pub fn case_status(number: i32) -> Option<CaseStatus> {
    WireEnum::from_number(number, "status").ok()
}

pub fn article_properties(properties: &ArticleProperties) -> Option<wire::ArticleProperties> {
    properties.to_wire()
}

/// The properties of a request.
///
/// # Errors
/// When they are absent, or an id is malformed.
pub fn read_article_properties(
    wire: Option<wire::ArticleProperties>,
) -> Result<ArticleProperties, DecodeError> {
    Field::from_wire(wire, "properties")
}

/// # Errors
/// When the number is unspecified or unknown.
pub fn read_article_use(number: i32) -> Result<ArticleUse, DecodeError> {
    WireEnum::from_number(number, "kind")
}
