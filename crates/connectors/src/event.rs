//! What messengers and SMS providers report, in one form for all of them.

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ProviderEvent {
    Message(ProviderMessage),
    Status(ProviderStatus),
    /// It may be a message, but has no id or no sender.
    Unreadable,
}

#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct ProviderMessage {
    /// The same in each delivery of this message, and unique in its inbox.
    pub id: String,
    /// The provider's id of the customer, to which replies go.
    pub address: String,
    /// The customer's name at the provider; may be empty.
    pub name: String,
    /// Other addresses of the customer, such as a phone number.
    pub aliases: Vec<String>,
    /// Unix time in seconds at which the customer sent it, if the provider says so.
    pub sent_at_s: Option<i64>,
    pub text: String,
    /// Its files, which the provider keeps for a limited time.
    pub files: Vec<RemoteFile>,
    /// Whether it replaces the text of an earlier message.
    pub edited: bool,
    /// Whether it asks for nothing: a reaction, or the provider's note about the chat.
    pub automatic: bool,
    /// Whether it was put aside, so that later messages of its sender may have overtaken it.
    pub overtaken: bool,
    /// What is missing from it.
    pub notice: Option<Notice>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RemoteFile {
    /// The provider's id or URL.
    pub id: String,
    /// Its name; may be empty.
    pub name: String,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Notice {
    /// The type of the message is unknown.
    Unsupported,
    /// A file exceeds the limit of the provider or of the inbox.
    FileTooLarge,
    /// The provider did not hand out a file.
    FileUnavailable,
    /// Parts of a long SMS did not arrive.
    Incomplete,
}

impl Notice {
    /// Its code, which the portal translates.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Unsupported => "unsupported",
            Self::FileTooLarge => "file_too_large",
            Self::FileUnavailable => "file_unavailable",
            Self::Incomplete => "incomplete",
        }
    }

    /// The line that stands in the message's text.
    pub const fn text(self) -> &'static str {
        match self {
            Self::Unsupported => "[unsupported message]",
            Self::FileTooLarge => "[file too large]",
            Self::FileUnavailable => "[file unavailable]",
            Self::Incomplete => "[parts of this message did not arrive]",
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ProviderStatus {
    /// The id that was sent along with the reply, or else the provider's.
    pub message_id: String,
    pub state: DeliveryState,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum DeliveryState {
    /// The provider accepted it.
    Sent,
    /// It reached the customer's device.
    Delivered,
    Read,
    /// It cannot be delivered, for the reason with this code.
    Failed(String),
    /// The provider has dropped it for a fault of the account, with this code. It may be sent again.
    AccountFault(String),
}
