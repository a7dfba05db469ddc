//! E-mail: reading and classifying messages, showing their HTML safely, composing replies, IMAP and SMTP.

mod body;
mod charset;
mod compose;
mod folder;
mod html;
mod imap;
mod kind;
mod mime;
mod oauth;
mod parse;
mod quotation;
mod refusal;
mod sanitise;
mod smtp;
mod transfer_encoding;

pub use body::Body;
pub use compose::{ComposedMail, Draft, forward_subject, plus_address, reply_subject, with_case_number};
pub use folder::MailFolder;
pub use html::is_simple as is_simple_html;
pub use imap::{FetchedMail, ImapSession, ListedMail};
pub use kind::MailKind;
pub use mime::{MailFile, Unreadable};
pub use oauth::{AccessToken, AuthorizationRequest, TokenRequest};
pub use parse::{Mail, MailAddress};
pub use quotation::{Forwarded, forwarded, is_forward, split_quotation};
pub use sanitise::{SafeHtml, render_html};
pub use smtp::SmtpClient;

#[derive(Clone)]
pub struct MailLogin {
    pub user: String,
    /// The password or access token.
    pub secret: String,
    /// Whether the secret is an OAuth 2 access token.
    pub oauth: bool,
}
