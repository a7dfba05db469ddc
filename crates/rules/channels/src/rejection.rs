//! The reasons for which channels refuses a command.

use trunkline_model::vocabulary::{Channel, Epoch, QueueId};

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Rejection {
    #[error("there is no such live digital contact")]
    UnknownContact,
    #[error("there is no such thread, or you have no access to it")]
    UnknownThread,
    #[error("the thread has no such message")]
    UnknownMessage,
    #[error("there is no such inbox")]
    UnknownInbox,
    #[error("this company has no queue {0}")]
    UnknownQueue(QueueId),
    #[error("queue {queue_id} is for {channel}")]
    OtherChannel { queue_id: QueueId, channel: Channel },
    #[error("the contact is not offered to this agent, and the agent does not have it")]
    NotTheirs,
    #[error("the contact can no longer go to this agent")]
    TooLate,
    #[error("the contact is with this agent already")]
    SameAgent,
    #[error("the contact cannot go to an agent that is not certified for its company")]
    NotCertified,
    #[error("the contact cannot go to an agent that has not confirmed important news of its company")]
    UnreadNews,
    #[error("the contact cannot go to an agent that has the skills for no queue of its company")]
    NotSkilled,
    #[error("the contact cannot go to an agent that is unknown or does not serve its channel")]
    UnknownAgent,
    #[error("the customer has written message {number} since: read it first")]
    NewerMessage { number: u64 },
    #[error("the case was changed meanwhile: read it again")]
    CaseChanged,
    #[error("a colleague or the bot has the thread")]
    CaseBusy,
    #[error("the case cannot go to an agent that does not work for its company, or is not certified for it")]
    CannotOwn,
    #[error("the agent does not serve the thread's channel")]
    ChannelNotServed,
    #[error("only an open or waiting case can be snoozed")]
    NotSnoozable,
    #[error("a case may have {count_max} tags")]
    TooManyTags { count_max: usize },
    #[error("the thread was erased")]
    Erased,
    #[error("the thread is not with its bot")]
    NotWithBot,
    #[error("the customer's last message is too old for free text: send a template")]
    WindowClosed,
    #[error("the customer has opted out of messages from this inbox")]
    OptedOut,
    #[error("a message needs a text or a file")]
    Empty,
    #[error("the text has {length} characters: at most {length_max} are allowed")]
    TextTooLong { length: usize, length_max: usize },
    #[error("this inbox carries no files")]
    NoFiles,
    #[error("a message may have {count_max} files with {bytes_max} bytes in all")]
    FilesTooLarge { count_max: usize, bytes_max: u64 },
    #[error(
        "WhatsApp does not take the file `{0}`: send a PDF, an Office or text file, a JPEG or PNG of up to 5 MB, audio or an MP4 video"
    )]
    FileTypeRefused(String),
    #[error("the inbox has no such template, or it takes another number of parameters")]
    UnknownTemplate,
    #[error("the variable {{{0}}} of the canned reply is not filled in")]
    UnfilledVariable(String),
    #[error("only an e-mail has recipients, a subject and formatting")]
    NotMail,
    #[error("the thread is merged into another")]
    ThreadMerged,
    #[error("a thread cannot be merged into itself")]
    SameThread,
    #[error("at most {count_max} threads can be merged into one")]
    TooManyMerged { count_max: usize },
    #[error("only a customer's e-mail can begin a new thread")]
    NotSplittable,
    #[error("the e-mail needs a recipient, and the first cannot be the inbox itself")]
    NoRecipient,
    #[error("an e-mail may have {count_max} recipients in all")]
    TooManyRecipients { count_max: usize },
    #[error("there is no such survey")]
    UnknownSurvey,
    #[error("a rating is a number from 1 to 5")]
    BadRating,
    #[error("the contact has been rated already")]
    AlreadyRated,
    #[error("the time for a rating has passed")]
    SurveyExpired,
    #[error("only a failed or unconfirmed reply can be sent again")]
    NotResendable,
    #[error("the call has no number to link")]
    NoCallerNumber,
    #[error("neither the caller's number nor this address has a thread at this company")]
    NothingToLink,
    #[error("routing's epoch is out of date: the newest is {0}")]
    StaleEpoch(Epoch),
    #[error("channels has not adopted the contact yet")]
    NotAdopted,
    #[error("this cell has no room for another digital contact")]
    Full,
    #[error("there is no such agent")]
    UnknownRecipient,
    #[error("a message needs a text")]
    EmptyAgentMessage,
    #[error("the agent has {count_max} unread messages already")]
    TooManyUnread { count_max: usize },
    #[error("only its recipient can confirm a message")]
    NotRecipient,
}

impl Rejection {
    pub const fn code(&self) -> &'static str {
        match self {
            Self::UnknownContact => "CONTACT_GONE",
            Self::UnknownThread | Self::UnknownMessage | Self::UnknownInbox | Self::UnknownSurvey => {
                "NOT_FOUND"
            }
            Self::UnknownQueue(_) => "UNKNOWN_QUEUE",
            Self::OtherChannel { .. } => "OTHER_CHANNEL",
            Self::NotTheirs => "NOT_THEIRS",
            Self::TooLate => "TOO_LATE",
            Self::SameAgent => "SAME_AGENT",
            Self::NotCertified => "NOT_CERTIFIED",
            Self::UnreadNews => "UNREAD_NEWS",
            Self::NotSkilled => "NOT_SKILLED",
            Self::UnknownAgent | Self::UnknownRecipient => "UNKNOWN_AGENT",
            Self::NewerMessage { .. } => "NEWER_MESSAGE",
            Self::CaseChanged => "CASE_CHANGED",
            Self::CaseBusy => "CASE_BUSY",
            Self::CannotOwn => "CANNOT_OWN",
            Self::ChannelNotServed => "CHANNEL_NOT_SERVED",
            Self::NotSnoozable => "NOT_SNOOZABLE",
            Self::TooManyTags { .. } => "TOO_MANY_TAGS",
            Self::Erased => "ERASED",
            Self::NotWithBot => "NOT_WITH_BOT",
            Self::WindowClosed => "WINDOW_CLOSED",
            Self::OptedOut => "OPTED_OUT",
            Self::Empty | Self::EmptyAgentMessage => "EMPTY_MESSAGE",
            Self::TextTooLong { .. } => "TEXT_TOO_LONG",
            Self::NoFiles => "NO_FILES",
            Self::FilesTooLarge { .. } => "FILES_TOO_LARGE",
            Self::FileTypeRefused(_) => "FILE_TYPE_REFUSED",
            Self::UnknownTemplate => "UNKNOWN_TEMPLATE",
            Self::UnfilledVariable(_) => "UNFILLED_VARIABLE",
            Self::NotMail => "NOT_MAIL",
            Self::ThreadMerged => "THREAD_MERGED",
            Self::SameThread => "SAME_THREAD",
            Self::TooManyMerged { .. } => "TOO_MANY_MERGED",
            Self::NotSplittable => "NOT_SPLITTABLE",
            Self::NoRecipient => "NO_RECIPIENT",
            Self::TooManyRecipients { .. } => "TOO_MANY_RECIPIENTS",
            Self::BadRating => "BAD_RATING",
            Self::AlreadyRated => "ALREADY_RATED",
            Self::SurveyExpired => "SURVEY_EXPIRED",
            Self::NotResendable => "NOT_RESENDABLE",
            Self::NoCallerNumber => "NO_CALLER_NUMBER",
            Self::NothingToLink => "NOTHING_TO_LINK",
            Self::StaleEpoch(_) => "STALE_EPOCH",
            Self::NotAdopted => "NOT_ADOPTED",
            Self::Full => "NODE_FULL",
            Self::TooManyUnread { .. } => "TOO_MANY_UNREAD",
            Self::NotRecipient => "NOT_RECIPIENT",
        }
    }
}
