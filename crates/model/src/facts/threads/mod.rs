//! The facts of the threads log, which channels writes. They hold ids, sizes, times and codes, and no customer's data in the clear.

mod knowledge;

pub use self::knowledge::*;
use super::{CaseWorkReason, LogFact, MoveStep, ProposalOutcome};
use crate::vocabulary::{
    AgentId, ArticleId, AttemptId, Cell, CommandId, CompanyId, ContactId, CustomerId, InboxId, LogName,
    MessageId, QueueId, ThreadId, Timestamp,
};

facts! {
    /// A fact about a thread, a customer, an inbox, an article, or a message to an agent.
    #[derive(Debug, Clone, PartialEq, Eq)]
    pub enum ThreadFact {
        /// A thread begins: the messages with one customer at one inbox.
        ThreadOpened { thread_id: ThreadId, company_id: CompanyId, inbox_id: InboxId, customer_id: CustomerId },
        MessageAdded {
            thread_id: ThreadId,
            company_id: CompanyId,
            inbox_id: InboxId,
            number: u64,
            message_id: MessageId,
            kind: MessageKind,
            agent_id: Option<AgentId>,
            sent_at: Timestamp,
            byte_count: u64,
            file_count: u32,
            dedup_digest: String,
            reference_digests: Vec<String>,
            canned_reply: String,
            other_customer_ids: Vec<CustomerId>,
            /// Set only for a campaign's notice.
            attempt_id: Option<AttemptId>,
        },
        MessageStatusChanged {
            thread_id: ThreadId,
            company_id: CompanyId,
            number: u64,
            status: DeliveryStatus,
            reason: String,
            provider_digests: Vec<String>,
            /// `None` when the fact only adds ids of the provider, and in the facts of earlier releases.
            message: Option<OutgoingMessageRef>,
        },
        /// A case was opened or changed. The fact holds the whole case.
        CaseChanged {
            thread_id: ThreadId,
            company_id: CompanyId,
            case_number: u64,
            status: CaseStatus,
            content_id: MessageId,
            token_digest: String,
            agent_id: Option<AgentId>,
            previous_case_number: u64,
            due_at: Option<Timestamp>,
            /// `None` in the facts of earlier releases, whose cases do not return when they are due.
            handling: Option<CaseHandling>,
        },
        /// An agent confirmed that two customers are one person, or undid that.
        CustomerLinkChanged {
            customer_id: CustomerId,
            company_id: CompanyId,
            other_customer_id: CustomerId,
            linked: bool,
            agent_id: AgentId,
        },
        /// A customer sent STOP or START.
        OptOutChanged { customer_id: CustomerId, company_id: CompanyId, inbox_id: InboxId, opted_out: bool },
        InboxAdvanced { inbox_id: InboxId, company_id: CompanyId, position: String },
        /// A thread's messages, files and cases were erased.
        ThreadErased { thread_id: ThreadId, company_id: CompanyId },
        /// A supervisor sent an agent a message. Its text is sealed.
        AgentMessageSent { agent_id: AgentId, number: u64, command_id: CommandId, text: String, author: String },
        AgentMessageRead { agent_id: AgentId, number: u64 },
        /// A thread's contact ends because its company leaves the cell. The new cell opens the next one.
        ThreadInterrupted {
            thread_id: ThreadId,
            company_id: CompanyId,
            next_contact_id: ContactId,
            /// `None` while a bot has the thread.
            queue_id: Option<QueueId>,
            enqueued_at: Timestamp,
            /// The agent that served it.
            agent_id: Option<AgentId>,
            case_work_reason: Option<CaseWorkReason>,
        },
        MoveAdvanced { company_id: CompanyId, cell: Cell, step: MoveStep },
        /// An inbox's rules chose the queue and the priority of a thread's next contacts.
        ThreadRouted { thread_id: ThreadId, company_id: CompanyId, queue_id: Option<QueueId>, priority: Option<i32> },
        /// A thread was merged into another, or separated from it. It keeps its messages.
        ThreadMergeChanged { thread_id: ThreadId, company_id: CompanyId, target_thread_id: Option<ThreadId>, agent_id: AgentId },
        /// A thread began with the copy of a message.
        ThreadSplit { thread_id: ThreadId, company_id: CompanyId, source_thread_id: ThreadId, source_number: u64, agent_id: AgentId },
        /// A thread has another customer, whose name and address are in the note of this number.
        ThreadCustomerChanged { thread_id: ThreadId, company_id: CompanyId, customer_id: CustomerId, number: u64 },
        SenderBlockChanged { customer_id: CustomerId, company_id: CompanyId, blocked: bool, agent_id: AgentId },
        /// A person's profile was imported. Its customers are linked with each other, and no longer with those of an earlier import.
        CustomerImported { customer_id: CustomerId, company_id: CompanyId, other_customer_ids: Vec<CustomerId> },

        // The knowledge base.
        /// An article has a new version, which supersedes one that waits for approval.
        ArticleRevised {
            company_id: CompanyId,
            article_id: ArticleId,
            version: u32,
            properties: ArticleProperties,
            body: String,
            author: String,
            imported: bool,
            approval_required: bool,
        },
        ArticleVersionDecided {
            company_id: CompanyId,
            article_id: ArticleId,
            version: u32,
            outcome: ProposalOutcome,
            author: String,
            reason: String,
        },
        NewsRead { company_id: CompanyId, article_id: ArticleId, version: u32, agent_id: AgentId },
        ArticleUsed {
            company_id: CompanyId,
            article_id: ArticleId,
            agent_id: AgentId,
            contact_id: Option<ContactId>,
            kind: ArticleUse,
            /// The day in the operator's time zone, `YYYY-MM-DD`.
            date: String,
        },
        /// An agent's search found no article. The query is sealed.
        ArticleSearchFailed { company_id: CompanyId, contact_id: Option<ContactId>, query: String, date: String },
    }
}

impl ThreadFact {
    /// Each message is a stream, because one of the agent would begin again when the agent moves to another cell.
    pub fn agent_message_stream(agent_id: &AgentId, number: u64) -> String {
        format!("{agent_id}/{number}")
    }

    /// `None` for a message to an agent, which is the operator's.
    pub fn company_id(&self) -> Option<&CompanyId> {
        match self {
            Self::ThreadOpened { company_id, .. }
            | Self::MessageAdded { company_id, .. }
            | Self::MessageStatusChanged { company_id, .. }
            | Self::CaseChanged { company_id, .. }
            | Self::CustomerLinkChanged { company_id, .. }
            | Self::OptOutChanged { company_id, .. }
            | Self::InboxAdvanced { company_id, .. }
            | Self::ThreadInterrupted { company_id, .. }
            | Self::MoveAdvanced { company_id, .. }
            | Self::ThreadRouted { company_id, .. }
            | Self::ThreadMergeChanged { company_id, .. }
            | Self::ThreadSplit { company_id, .. }
            | Self::ThreadCustomerChanged { company_id, .. }
            | Self::SenderBlockChanged { company_id, .. }
            | Self::CustomerImported { company_id, .. }
            | Self::ArticleRevised { company_id, .. }
            | Self::ArticleVersionDecided { company_id, .. }
            | Self::NewsRead { company_id, .. }
            | Self::ArticleUsed { company_id, .. }
            | Self::ArticleSearchFailed { company_id, .. }
            | Self::ThreadErased { company_id, .. } => Some(company_id),
            Self::AgentMessageSent { .. } | Self::AgentMessageRead { .. } => None,
        }
    }
}

/// The message whose status has changed, for readers that keep no threads.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct OutgoingMessageRef {
    pub inbox_id: InboxId,
    pub message_id: MessageId,
    pub kind: MessageKind,
    /// The contact in which a reply was written; `None` for a receipt or a notice.
    pub contact_id: Option<ContactId>,
}

/// How agents have organised their work on a case.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct CaseHandling {
    pub owner_agent_id: Option<AgentId>,
    /// It stays when the time has passed, until an agent changes the case or the customer writes.
    pub snoozed_until: Option<Timestamp>,
    /// A tag is typed freely and may name a person, so the log has only its keyed digest.
    pub tag_digests: Vec<String>,
}

/// The reason of a message whose recipient has opted out.
pub const OPTED_OUT_REASON: &str = "opted_out";
/// The reason of a message that could not be delivered in time.
pub const EXPIRED_REASON: &str = "expired";
/// The reason of a notice whose permit was revoked while it waited.
pub const REVOKED_REASON: &str = "permit_revoked";
/// The reason of an unconfirmed notice that a recovery holds back.
pub const HELD_REASON: &str = "recovery";

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum MessageKind {
    Customer,
    /// An incoming automatic reply or bounce, a rating, or a visitor's e-mail address. It is filed, and opens no contact.
    Automatic,
    /// An incoming automatic message that needs an agent, such as a web form, or a third party's answer. It gets no receipt and is not
    /// billed.
    Bulk,
    Agent,
    Bot,
    /// The inbox's automatic receipt, a campaign's notice, the request for a rating, or the e-mail with a chat's unread replies.
    Receipt,
    /// An internal note by an agent, or a bot's summary.
    Note,
    /// An agent's e-mail to a third party. It does not answer the customer.
    Forward,
    /// A message of a blocked sender, or one that a rule calls spam. It opens no contact, and is not billed.
    Spam,
    /// The copy of a customer's e-mail with which a split begins a thread. It opens no contact, and is not billed.
    Copy,
    /// An incoming e-mail from before its inbox began. It opens no contact, and is not billed.
    Imported,
    /// The company's own e-mail from that time. It is not outgoing, because it has been sent.
    ImportedReply,
}

impl MessageKind {
    /// The word used in metrics, exports and webhooks.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Customer => "customer",
            Self::Automatic => "automatic",
            Self::Bulk => "bulk",
            Self::Agent => "agent",
            Self::Bot => "bot",
            Self::Receipt => "receipt",
            Self::Note => "note",
            Self::Forward => "forward",
            Self::Spam => "spam",
            Self::Copy => "copy",
            Self::Imported => "imported",
            Self::ImportedReply => "imported_reply",
        }
    }

    pub const fn is_outgoing(self) -> bool {
        matches!(self, Self::Agent | Self::Bot | Self::Receipt | Self::Forward)
    }

    pub const fn is_imported(self) -> bool {
        matches!(self, Self::Imported | Self::ImportedReply)
    }

    pub const fn is_reply(self) -> bool {
        matches!(self, Self::Agent | Self::Bot)
    }

    /// Whether the message comes from the customer's side and waits for an answer.
    pub const fn needs_answer(self) -> bool {
        matches!(self, Self::Customer | Self::Bulk)
    }
}

/// How far an outgoing message has come. Providers report out of order, so a status replaces only a smaller one.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum DeliveryStatus {
    /// It waits to be sent.
    Queued,
    /// It is being handed to the provider.
    Sending,
    /// The provider did not answer, so the message may or may not have been sent.
    Unconfirmed,
    Sent,
    /// It was refused or bounced.
    Failed,
    /// It reached the customer's device.
    Delivered,
    Read,
}

impl DeliveryStatus {
    /// The word used in metrics, exports and webhooks.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Queued => "queued",
            Self::Sending => "sending",
            Self::Unconfirmed => "unconfirmed",
            Self::Sent => "sent",
            Self::Failed => "failed",
            Self::Delivered => "delivered",
            Self::Read => "read",
        }
    }

    /// Whether the message has left and is not known to have failed. Only then does it stop a clock, and is it charged.
    pub const fn counts_as_sent(self) -> bool {
        matches!(self, Self::Unconfirmed | Self::Sent | Self::Delivered | Self::Read)
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CaseStatus {
    /// The company has to act.
    Open,
    /// The customer has to act.
    Waiting,
    /// It is solved, until the customer writes again.
    Solved,
    /// It is final.
    Closed,
}

impl CaseStatus {
    /// The word used in exports and webhooks.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Open => "open",
            Self::Waiting => "waiting",
            Self::Solved => "solved",
            Self::Closed => "closed",
        }
    }
}

impl LogFact for ThreadFact {
    const LOG: LogName = LogName::Threads;

    fn name(&self) -> &'static str {
        self.arm()
    }

    fn stream(&self) -> String {
        match self {
            Self::ThreadOpened { thread_id, .. }
            | Self::MessageAdded { thread_id, .. }
            | Self::MessageStatusChanged { thread_id, .. }
            | Self::CaseChanged { thread_id, .. }
            | Self::ThreadInterrupted { thread_id, .. }
            | Self::ThreadRouted { thread_id, .. }
            | Self::ThreadMergeChanged { thread_id, .. }
            | Self::ThreadSplit { thread_id, .. }
            | Self::ThreadCustomerChanged { thread_id, .. }
            | Self::ThreadErased { thread_id, .. } => thread_id.to_string(),
            Self::MoveAdvanced { company_id, cell, .. } => format!("{company_id}/{cell}"),
            Self::CustomerLinkChanged { customer_id, .. }
            | Self::OptOutChanged { customer_id, .. }
            | Self::CustomerImported { customer_id, .. }
            | Self::SenderBlockChanged { customer_id, .. } => customer_id.to_string(),
            Self::InboxAdvanced { inbox_id, .. } => inbox_id.to_string(),
            Self::ArticleRevised { article_id, .. }
            | Self::ArticleVersionDecided { article_id, .. }
            | Self::NewsRead { article_id, .. }
            | Self::ArticleUsed { article_id, .. } => article_id.to_string(),
            Self::ArticleSearchFailed { company_id, .. } => format!("{company_id}/searches"),
            Self::AgentMessageSent { agent_id, number, .. } | Self::AgentMessageRead { agent_id, number } => {
                Self::agent_message_stream(agent_id, *number)
            }
        }
    }
}
