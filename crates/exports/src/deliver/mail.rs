//! Delivery by mail (SMTP, RFC 5321).

use std::io;
use std::path::PathBuf;
use std::time::Duration;

use lettre::message::header::{ContentTransferEncoding, ContentType};
use lettre::message::{Attachment, Body, Mailbox, MessageBuilder, MultiPart, SinglePart};
use lettre::transport::smtp::authentication::Credentials;
use lettre::transport::smtp::client::{Certificate, Tls, TlsParameters};
use lettre::transport::smtp::extension::ClientId;
use lettre::{Address, AsyncSmtpTransport, AsyncTransport, Message, Tokio1Executor};

use super::ExportFile;

/// The largest attachment that most servers accept after Base64 has added a third.
pub const ATTACHMENT_BYTES_MAX: u64 = 10 * 1024 * 1024;
/// For the TCP connection; lettre's asynchronous transport applies its timeout to nothing else.
const CONNECT_TIME_MAX: Duration = Duration::from_secs(20);
/// Timeout for a mail without its attachment, from the DNS lookup to the server's last reply.
const SEND_TIME_MAX: Duration = Duration::from_secs(60);
/// The slowest tolerated upload rate: the largest attachment gets 160 s more.
const BYTES_PER_SECOND_MIN: u64 = 64 * 1024;
const SUBJECT_LENGTH_MAX: usize = 200;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Security {
    /// TLS from the first byte, usually on port 465.
    Tls,
    /// TLS after a greeting, usually on port 587. A server without it is refused.
    StartTls,
    /// No encryption: for a server on this machine or its local network.
    None,
}

#[derive(Clone)]
pub struct MailServer {
    /// Its name, as its certificate has it.
    pub host: String,
    pub port: u16,
    pub security: Security,
    /// User and password, when it asks for them.
    pub credentials: Option<(String, String)>,
    /// A certificate to trust beside those of the system, as PEM.
    pub root_certificate: Option<Vec<u8>>,
    /// The sender: an address, or a name with the address in angle brackets.
    pub from: String,
}

impl std::fmt::Debug for MailServer {
    /// Without the password.
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "MailServer({}:{}, {:?})", self.host, self.port, self.security)
    }
}

/// An e-mail without its attachment. Each recipient gets a separate one: recipients do not see each other, and one wrong address
/// does not block delivery to the others.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Email {
    to: Address,
    subject: String,
    text: String,
    id: String,
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum LetterError {
    #[error("{0:?} is no mail address")]
    Address(String),
    #[error("a subject is one line of at most 200 characters")]
    Subject,
    #[error("the Message-ID of an e-mail has letters, digits, points, hyphens and underscores")]
    Id,
}

#[derive(Debug, thiserror::Error)]
pub enum MailError {
    #[error("could not read {}", path.display())]
    Io {
        path: PathBuf,
        #[source]
        source: io::Error,
    },
    #[error("the file has {0} bytes, a mail takes {ATTACHMENT_BYTES_MAX}; use a folder or a bucket")]
    TooLarge(u64),
    #[error("{0:?} is no sender")]
    Sender(String),
    #[error("could not put the mail together")]
    Message(#[from] lettre::error::Error),
    #[error("the mail server did not take the mail")]
    Server(#[from] lettre::transport::smtp::Error),
    /// The server stopped responding, as one that expects implicit TLS does when the client uses STARTTLS.
    #[error("the mail server did not answer within {} s; check its port and security setting", .0.as_secs())]
    TimedOut(Duration),
}

impl MailError {
    /// Whether the server refused the mailbox for good (RFC 5321 §4.2.2), and may take mail for others. A refused login is no such case.
    pub fn refuses_recipient(&self) -> bool {
        let Self::Server(error) = self else { return false };
        error.status().is_some_and(|it| matches!(u16::from(it), 501 | 550..=556))
    }

    pub(super) fn passing(&self) -> bool {
        match self {
            Self::Io { .. } | Self::TimedOut(_) => true,
            // 5xx: "the SMTP client SHOULD NOT repeat the exact request" (RFC 5321 §4.2.1).
            Self::Server(error) => !error.is_permanent(),
            Self::TooLarge(_) | Self::Sender(_) | Self::Message(_) => false,
        }
    }
}

pub fn mail_address(text: &str) -> Result<(), LetterError> {
    address(text).map(|_| ())
}

fn address(text: &str) -> Result<Address, LetterError> {
    let wrong = || LetterError::Address(text.chars().take(100).collect());
    if text.len() > 254 || text.contains(|it: char| it.is_control() || it.is_whitespace()) {
        return Err(wrong());
    }
    text.parse().map_err(|_| wrong())
}

impl Email {
    /// An e-mail to one recipient. A resent e-mail has the same `id`, so that servers recognise the duplicate.
    ///
    /// # Errors
    /// When a field is invalid or could be misinterpreted.
    pub fn new(to: &str, subject: &str, text: &str, id: &str) -> Result<Self, LetterError> {
        let to = address(to)?;
        if subject.chars().count() > SUBJECT_LENGTH_MAX || subject.contains(char::is_control) {
            return Err(LetterError::Subject);
        }
        let known = |it: char| it.is_ascii_alphanumeric() || matches!(it, '.' | '-' | '_');
        if id.is_empty() || !id.chars().all(known) {
            return Err(LetterError::Id);
        }
        Ok(Self { to, subject: subject.to_owned(), text: text.to_owned(), id: id.to_owned() })
    }
}

impl MailServer {
    /// Checks what can be checked without the server.
    pub fn check(&self) -> Result<(), MailError> {
        self.sender()?;
        self.transport().map(|_| ())
    }

    fn sender(&self) -> Result<Mailbox, MailError> {
        self.from.parse().map_err(|_| MailError::Sender(self.from.clone()))
    }

    pub(super) async fn send(&self, letter: &Email, parcel: &ExportFile) -> Result<(), MailError> {
        let byte_count = std::fs::metadata(&parcel.path).map_or(0, |it| it.len());
        let upload = Duration::from_secs(byte_count / BYTES_PER_SECOND_MIN);
        self.send_within(SEND_TIME_MAX + upload, self.message(letter, parcel)?).await
    }

    /// Sends a mail without an attachment.
    pub async fn send_text(&self, letter: &Email, time_max: Duration) -> Result<(), MailError> {
        let message = self.headers(letter)?.singlepart(SinglePart::plain(letter.text.clone()))?;
        self.send_within(time_max, message).await
    }

    fn headers(&self, letter: &Email) -> Result<MessageBuilder, MailError> {
        let from = self.sender()?;
        let id = format!("<{}@{}>", letter.id, from.email.domain());
        Ok(Message::builder()
            .from(from)
            .to(Mailbox::new(None, letter.to.clone()))
            .subject(letter.subject.clone())
            .message_id(Some(id)))
    }

    async fn send_within(&self, time_max: Duration, message: Message) -> Result<(), MailError> {
        let transport = self.transport()?;
        let sent = tokio::time::timeout(time_max, transport.send(message)).await;
        sent.map_err(|_| MailError::TimedOut(time_max))??;
        Ok(())
    }

    fn message(&self, letter: &Email, parcel: &ExportFile) -> Result<Message, MailError> {
        let failed = |source| MailError::Io { path: parcel.path.clone(), source };
        let byte_count = std::fs::metadata(&parcel.path).map_err(failed)?.len();
        if byte_count > ATTACHMENT_BYTES_MAX {
            return Err(MailError::TooLarge(byte_count));
        }
        let content = std::fs::read(&parcel.path).map_err(failed)?;
        // Base64 always: servers change the line ends of text.
        let content = Body::new_with_encoding(content, ContentTransferEncoding::Base64)
            .map_err(|_| failed(io::ErrorKind::InvalidData.into()))?;
        let media_type =
            ContentType::parse(parcel.media_type).map_err(|_| failed(io::ErrorKind::InvalidInput.into()))?;
        let attachment = Attachment::new(parcel.key.file_name().to_owned()).body(content, media_type);
        let message = self.headers(letter)?.multipart(
            MultiPart::mixed().singlepart(SinglePart::plain(letter.text.clone())).singlepart(attachment),
        )?;
        Ok(message)
    }

    fn transport(&self) -> Result<AsyncSmtpTransport<Tokio1Executor>, MailError> {
        let parameters = || -> Result<TlsParameters, MailError> {
            let mut parameters = TlsParameters::builder(self.host.clone());
            if let Some(pem) = &self.root_certificate {
                parameters = parameters.add_root_certificate(Certificate::from_pem(pem)?);
            }
            Ok(parameters.build()?)
        };
        let tls = match self.security {
            Security::Tls => Tls::Wrapper(parameters()?),
            Security::StartTls => Tls::Required(parameters()?),
            Security::None => Tls::None,
        };
        let domain = self.sender()?.email.domain().to_owned();
        let mut transport = AsyncSmtpTransport::<Tokio1Executor>::builder_dangerous(&self.host)
            .port(self.port)
            .tls(tls)
            .hello_name(ClientId::Domain(domain))
            .timeout(Some(CONNECT_TIME_MAX));
        if let Some((user, password)) = &self.credentials {
            transport = transport.credentials(Credentials::new(user.clone(), password.clone()));
        }
        Ok(transport.build())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::deliver::Key;

    fn server() -> MailServer {
        MailServer {
            host: "mail.example".to_owned(),
            port: 587,
            security: Security::StartTls,
            credentials: Some(("reports".to_owned(), "hush".to_owned())),
            root_certificate: None,
            from: "Aurora <reports@example.com>".to_owned(),
        }
    }

    #[test]
    fn nothing_that_a_user_writes_becomes_a_header_or_a_command() {
        let letter = |to, subject, id| Email::new(to, subject, "Hello", id).map(|_| ());
        assert_eq!(letter("anna@example.com", "Anrufe im März", "exp_1.2"), Ok(()));
        for to in [
            "",
            "anna",
            "anna@example.com\r\nBcc: all@example.com",
            "anna@example.com, ben@example.com",
            "Anna <anna@example.com>",
            "anna@example.com> SIZE=1",
            "anna @example.com",
        ] {
            assert!(matches!(letter(to, "", "x"), Err(LetterError::Address(_))), "{to:?}");
        }
        let long = "a".repeat(201);
        for subject in ["a\r\nBcc: all@example.com", "a\nb", "a\0", &long] {
            assert_eq!(letter("a@b.example", subject, "x"), Err(LetterError::Subject), "{subject:?}");
        }
        for id in ["", "a b", "a>\r\nX: y", "a@b"] {
            assert_eq!(letter("a@b.example", "", id), Err(LetterError::Id), "{id:?}");
        }
        assert!(!format!("{:?}", server()).contains("hush"));
    }

    #[test]
    fn a_file_that_no_server_takes_is_refused_before_it_is_read() {
        let file = tempfile::NamedTempFile::new().unwrap();
        file.as_file().set_len(ATTACHMENT_BYTES_MAX + 1).unwrap();
        let key = Key::new(["a.csv"]).unwrap();
        let parcel = ExportFile { path: file.path().to_owned(), key, media_type: "text/csv" };
        let letter = Email::new("a@b.example", "", "", "x").unwrap();
        let refused = server().message(&letter, &parcel).unwrap_err();
        assert!(matches!(refused, MailError::TooLarge(_)) && !refused.passing(), "{refused}");
        assert!(matches!(
            MailServer { from: "me".to_owned(), ..server() }.check(),
            Err(MailError::Sender(_))
        ));
    }

    #[tokio::test]
    async fn a_server_that_accepts_and_says_nothing_is_a_passing_failure() {
        let silent = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
        let file = tempfile::NamedTempFile::new().unwrap();
        let key = Key::new(["a.csv"]).unwrap();
        let parcel = ExportFile { path: file.path().to_owned(), key, media_type: "text/csv" };
        let letter = Email::new("a@b.example", "", "", "x").unwrap();
        for security in [Security::None, Security::StartTls, Security::Tls] {
            let (host, port) = ("127.0.0.1".to_owned(), silent.local_addr().unwrap().port());
            let server = MailServer { host, port, security, ..server() };
            let message = server.message(&letter, &parcel).unwrap();
            let failed = server.send_within(Duration::from_millis(100), message).await.unwrap_err();
            assert!(matches!(failed, MailError::TimedOut(_)) && failed.passing(), "{security:?}: {failed}");
        }
    }
}
