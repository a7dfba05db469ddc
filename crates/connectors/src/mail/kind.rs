//! Tells a person's mail from automatic mail. No single header does: many bounces and absence notes have none of RFC 3834.

use super::mime::Entity;

/// The local parts of the senders of bounces, without punctuation.
const DAEMONS: &[&str] = &["mailerdaemon", "maildaemon", "maildeliverysystem", "maildeliverysubsystem"];
const POSTMASTERS: &[&str] = &["postmaster", "mailadministrator", "systemadministrator"];
const NO_REPLY: &[&str] = &["noreply", "donotreply", "dontreply", "nepasrepondre", "keineantwort"];

/// A customer of a parcel service may write these too, so they count only together with another sign.
const BOUNCE_PHRASES: &[&str] = &[
    "undeliver",
    "delivery status notification",
    "delivery fail",
    "failure notice",
    "failure delivery",
    "returned mail",
    "mail delivery",
    "delivery report",
    "delivery notification",
    "delivery problem",
    "delivery has failed",
    "non-delivery",
    "not be delivered",
    "not delivered",
    "unable to deliver",
    "mail failure",
    "mail system error",
    "mail could not",
    "unzustellbar",
    "non remis",
    "non recapitabile",
    "no se puede entregar",
    "не доставлено",
    "не удается доставить",
    "недоставленное",
    "メールエラー",
    "配信不能",
    "配信エラー",
    "退信",
];
const DELAY_PHRASES: &[&str] = &[
    "(delay)",
    "delayed mail",
    "delivery delayed",
    "warning: could not send",
    "warning: message",
    "warning message only",
    "this is a warning only",
    "will be retried",
    "has been delayed",
    "do not need to resend",
    "delayed for more than",
];
/// How absence notes begin their subject.
const AUTO_REPLY_SUBJECTS: &[&str] = &[
    "automatic reply",
    "auto reply",
    "auto-reply",
    "autoreply",
    "auto response",
    "auto-response",
    "autoresponse",
    "out of office",
    "out of the office",
    "automatische antwort",
    "abwesenheitsnotiz",
    "réponse automatique",
    "respuesta automática",
    "risposta automatica",
    "resposta automática",
    "automatisch antwoord",
    "automatiskt svar",
    "autosvar",
    "odpowiedź automatyczna",
    "автоматический ответ",
    "автоответ",
    "自動応答",
    "自动回复",
];

/// What wrote a message, and why.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum MailKind {
    /// A person.
    Person,
    /// A mailing list, a newsletter, a no-reply sender, or what a spam filter has flagged. It may need work, but gets no automatic reply.
    Bulk,
    /// A program that says so, such as a web form or a shop.
    Generated,
    /// An absence note or another system's receipt.
    AutoReply,
    /// A report that a message could not be delivered.
    Bounce,
    /// A warning that delivery takes longer. It is no failure.
    Delayed,
    /// A report that a message was delivered or read.
    Delivered,
    /// A spam complaint (RFC 5965).
    Complaint,
}

impl MailKind {
    /// Its code, which the portal translates.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Person => "person",
            Self::Bulk => "bulk",
            Self::Generated => "generated",
            Self::AutoReply => "auto_reply",
            Self::Bounce => "bounce",
            Self::Delayed => "delayed",
            Self::Delivered => "delivered",
            Self::Complaint => "complaint",
        }
    }

    /// Whether it is a mail system's report about another message.
    pub const fn is_report(self) -> bool {
        matches!(self, Self::Bounce | Self::Delayed | Self::Delivered | Self::Complaint)
    }
}

/// What the kind of a message is decided from. The texts are in lower case.
pub(super) struct Signs<'a> {
    pub message: &'a Entity<'a>,
    pub subject: String,
    /// The start of its text.
    pub text: String,
    /// The parts that programs read, and their media types.
    pub report: String,
    pub report_types: &'a [String],
}

impl Signs<'_> {
    pub fn kind(&self) -> MailKind {
        self.declared_report().or_else(|| self.amazon_report()).unwrap_or_else(|| {
            if self.is_bounce() {
                if self.says(DELAY_PHRASES) { MailKind::Delayed } else { MailKind::Bounce }
            } else if self.has_auto_reply_header() || self.has_auto_reply_subject() {
                MailKind::AutoReply
            } else if self.is_auto_submitted() || self.has_null_sender() {
                MailKind::Generated
            } else if self.is_bulk() || self.is_flagged_as_spam() {
                MailKind::Bulk
            } else {
                MailKind::Person
            }
        })
    }

    /// Whether a message that [`Self::kind`] takes for a bounce or an absence note has no header or sender of a program.
    pub fn is_guess(&self, kind: MailKind) -> bool {
        let by_program = self.declared_report().or_else(|| self.amazon_report()).is_some()
            || self.header("from").is_none_or(|it| it.contains("<>"))
            || self.header("x-failed-recipients").is_some()
            || self.sender_is(DAEMONS)
            || self.has_auto_reply_header()
            || self.is_auto_submitted()
            || self.has_null_sender()
            || self.is_bulk();
        (kind.is_report() || kind == MailKind::AutoReply) && !by_program
    }

    /// The enhanced status code (RFC 3463) that a report states, as `5.1.1`; the most specific one if it has several.
    pub fn status(&self) -> Option<String> {
        // The diagnostic ends with the receiving server's own reply, where the status may only say that the sender gave up.
        let diagnosed = self.fields("diagnostic-code:").next().and_then(|it| status_codes(it).last());
        let stated = diagnosed.into_iter().chain(self.fields("status:").flat_map(status_codes));
        let mut all = stated.chain(status_codes(&self.report)).chain(status_codes(&self.text)).peekable();
        let first = all.peek().copied();
        all.find(|it| !it.ends_with(".0.0")).or(first).map(str::to_owned)
    }

    fn header(&self, name: &str) -> Option<String> {
        self.message.raw(name).map(str::to_lowercase)
    }

    fn says(&self, phrases: &[&str]) -> bool {
        phrases.iter().any(|it| self.subject.contains(it) || self.text.contains(it))
    }

    fn sender_is(&self, names: &[&str]) -> bool {
        let from = self.header("from").unwrap_or_default();
        let before_domain = from.rsplit_once('@').map_or(from.as_str(), |(before, _)| before);
        let letters: String = before_domain.chars().filter(char::is_ascii_alphabetic).collect();
        names.iter().any(|it| letters.contains(it))
    }

    fn fields<'s>(&'s self, name: &'s str) -> impl Iterator<Item = &'s str> {
        self.report.lines().filter_map(move |it| it.strip_prefix(name)).map(str::trim)
    }

    fn has_null_sender(&self) -> bool {
        self.header("return-path").is_some_and(|it| it == "<>" || it.contains("mailer-daemon"))
    }

    fn is_auto_submitted(&self) -> bool {
        self.header("auto-submitted").is_some_and(|it| !it.starts_with("no"))
    }

    /// The reports of RFC 3464, RFC 5965 and RFC 8098.
    fn declared_report(&self) -> Option<MailKind> {
        let declared = self.message.parameter("report-type").to_lowercase();
        let is = |name: &str| declared == name || self.report_types.iter().any(|it| it.ends_with(name));
        let action =
            |names: &[&str]| self.fields("action:").any(|it| names.iter().any(|name| it.starts_with(name)));
        if is("feedback-report") || self.header("x-hmxmroriginalrecipient").is_some() {
            Some(MailKind::Complaint)
        } else if is("disposition-notification") {
            Some(MailKind::Delivered)
        } else if !is("delivery-status") {
            None
        } else if action(&["fail"]) {
            Some(MailKind::Bounce)
        } else if action(&["delayed"]) || self.says(DELAY_PHRASES) {
            Some(MailKind::Delayed)
        } else if action(&["deliver", "relayed", "expanded"]) {
            Some(MailKind::Delivered)
        } else {
            Some(MailKind::Bounce)
        }
    }

    /// Amazon SES reports in JSON, which Amazon SNS may wrap in more JSON.
    fn amazon_report(&self) -> Option<MailKind> {
        self.header("x-amz-sns-message-id")?;
        let (_, after) = self.text.split_once("notificationtype")?;
        match after.split(|it: char| !it.is_ascii_alphabetic()).find(|it| !it.is_empty())? {
            "bounce" => Some(MailKind::Bounce),
            "complaint" => Some(MailKind::Complaint),
            "delivery" => Some(MailKind::Delivered),
            _ => None,
        }
    }

    fn is_bounce(&self) -> bool {
        let titled = BOUNCE_PHRASES.iter().any(|it| self.subject.contains(it));
        let answered = ["re:", "fw:", "fwd:", "aw:", "wg:"].iter().any(|it| self.subject.starts_with(it));
        let automatic = self.has_null_sender() || self.is_auto_submitted();
        let coded = status_codes(&self.text).any(|it| !it.starts_with('2')) || self.text.contains("550 ");
        let anonymous = self.header("from").is_none_or(|it| it.contains("<>"));
        self.sender_is(DAEMONS)
            || self.header("x-failed-recipients").is_some()
            || (self.sender_is(POSTMASTERS) && (automatic || coded || self.says(BOUNCE_PHRASES)))
            || (titled
                && !answered
                && !self.has_auto_reply_subject()
                && (coded || anonymous || self.has_null_sender()))
            || (self.has_null_sender() && coded && self.says(BOUNCE_PHRASES))
    }

    fn has_auto_reply_subject(&self) -> bool {
        let subject = self.subject.trim_start_matches(['[', '(', '*', ' ']);
        // `Out of office hours support?` is a question.
        let ends = |rest: &str| {
            !rest.trim_start().starts_with(char::is_alphanumeric) || rest.trim_start().starts_with("auto")
        };
        AUTO_REPLY_SUBJECTS.iter().any(|it| subject.strip_prefix(it).is_some_and(ends))
    }

    fn has_auto_reply_header(&self) -> bool {
        let has = |name: &str, value: &str| self.header(name).is_some_and(|it| it.contains(value));
        has("auto-submitted", "auto-replied")
            || has("precedence", "auto_reply")
            || has("x-precedence", "auto_reply")
            || has("x-apple-action", "vacation")
            || ["x-autoreply", "x-autorespond", "x-autoresponder"]
                .iter()
                .any(|it| self.header(it).is_some_and(|it| it != "no"))
    }

    /// The verdicts of SpamAssassin, Rspamd and Exchange. Exchange takes a confidence level from 5 on as spam.
    fn is_flagged_as_spam(&self) -> bool {
        let says_yes =
            |name: &&str| self.header(name).is_some_and(|it| it.starts_with("yes") || it == "true");
        let level = self.header("x-ms-exchange-organization-scl").and_then(|it| it.parse::<i8>().ok());
        ["x-spam-flag", "x-spam-status", "x-spam"].iter().any(says_yes) || level.is_some_and(|it| it >= 5)
    }

    fn is_bulk(&self) -> bool {
        let any = |name: &str, values: &[&str]| {
            self.header(name).is_some_and(|it| values.iter().any(|value| it.contains(value)))
        };
        self.header("list-id").is_some()
            || self.header("list-unsubscribe").is_some()
            || any("precedence", &["bulk", "list", "junk"])
            || any("x-auto-response-suppress", &["all", "autoreply", "oof"])
            || self.sender_is(NO_REPLY)
            || self.sender_is(POSTMASTERS)
    }
}

/// The words of a text that have the form `5.1.1`.
fn status_codes(text: &str) -> impl Iterator<Item = &str> {
    let words =
        text.split(|it: char| !it.is_ascii_alphanumeric() && it != '.').map(|it| it.trim_matches('.'));
    words.filter(|word| {
        let number =
            |it: &str, len_max| (1..=len_max).contains(&it.len()) && it.bytes().all(|it| it.is_ascii_digit());
        let parts: Vec<&str> = word.splitn(4, '.').collect();
        matches!(parts[..], ["2" | "4" | "5", subject, detail] if number(subject, 1) && number(detail, 3))
    })
}
