//! Rules for inboxes and canned replies.

use core::net::IpAddr;
use std::collections::BTreeSet;

use trunkline_model::facts::{
    EmailInbox, Inbox, InboxKind, InboxSurvey, InboxTransport, SmsInbox, WebChatInbox, WhatsAppInbox,
};
use trunkline_model::vocabulary::{Channel, Millis};

use super::exits::is_origin;
use super::{Check, NAME_LEN_MAX};
use crate::Located;

/// The longest receipt, greeting, signature or template, in characters.
const SHORT_TEXT_LEN_MAX: usize = 1_500;
/// The longest canned reply, in bytes.
const REPLY_LEN_MAX: usize = 20_000;
const URL_LEN_MAX: usize = 2_000;
/// The most origins, form senders, numbers or templates of an inbox.
const LIST_LEN_MAX: usize = 100;
const YEAR: Millis = Millis::from_secs(366 * 86_400);
/// With its link, a survey's question fits the longest SMS.
const QUESTION_LEN_MAX: usize = 500;
const SURVEY_DELAY_MAX: Millis = Millis::from_secs(3 * 86_400);
const HTTP: &[&str] = &["https", "http"];

impl Check<'_> {
    pub(super) fn inboxes(&mut self) {
        let inboxes = &self.wanted.inboxes;
        self.unique(inboxes, "id", "inbox", |it| it.inbox_id.to_string());
        // Two readers of one mailbox or number would each open a contact for the same message.
        let accounts = inboxes.iter().filter_map(|it| {
            let account = match &it.wanted.transport {
                InboxTransport::Email(mailbox) => mailbox.address.to_lowercase(),
                InboxTransport::WhatsApp(number) => number.phone_number_id.clone(),
                _ => return None,
            };
            Some(Located { path: it.path.clone(), wanted: account })
        });
        self.unique(&accounts.collect::<Vec<_>>(), "id", "the inbox of", Clone::clone);
        for placed in inboxes {
            self.inbox(&placed.path, &placed.wanted);
        }
        self.smpp_accounts();
        self.canned_replies();
    }

    fn inbox(&mut self, path: &str, inbox: &Inbox) {
        self.name(path, &inbox.name);
        self.company_known(path.to_owned(), &inbox.company_id);
        self.inbox_queue(path, inbox);
        let kind = inbox.kind();
        if let Some(before) = self.directory.last_inbox(&inbox.inbox_id, self.effective_at)
            && (before.kind() != kind || before.company_id != inbox.company_id)
        {
            let (kind, company_id) = (before.kind().as_str(), &before.company_id);
            let reason = format!("this id has threads of kind {kind} at {company_id}: choose a new id");
            self.problem(format!("{path}.id"), reason);
        }
        if let Some(calendar_id) = &inbox.calendar_id
            && !self.wanted.calendars.iter().any(|it| it.wanted.calendar_id == *calendar_id)
        {
            self.problem(format!("{path}.calendar"), format!("no calendar {calendar_id} is defined"));
        }
        self.language_tag(path, &inbox.language);
        self.short_text(format!("{path}.receipt"), &inbox.receipt);
        self.span(format!("{path}.continue_within"), inbox.continue_ms, Millis::ZERO, YEAR);
        self.span(format!("{path}.customer_idle"), inbox.customer_idle_ms, Millis::ZERO, YEAR);
        self.span(format!("{path}.agent_idle"), inbox.agent_idle_ms, Millis::ZERO, YEAR);
        if let Some(bot) = &inbox.bot {
            self.name(&format!("{path}.bot"), &bot.name);
            self.server_url(format!("{path}.bot.url"), &bot.url, HTTP);
            let (least, most) = (Millis::from_secs(1), Millis::from_secs(600));
            self.span(format!("{path}.bot.silence"), bot.silence_ms, least, most);
        }
        if let Some(survey) = &inbox.survey {
            self.inbox_survey(&format!("{path}.survey"), survey, kind);
        }
        let path = &format!("{path}.{}", kind.as_str());
        match &inbox.transport {
            InboxTransport::WebChat(it) => self.web_chat(path, inbox, it),
            InboxTransport::Email(it) => self.mailbox(path, it),
            InboxTransport::Telegram(it) => {
                self.optional_http_url(format!("{path}.api_url"), &it.api_url);
                self.optional_http_url(format!("{path}.webhook_url"), &it.webhook_url);
            }
            InboxTransport::WhatsApp(it) => self.whatsapp(path, it),
            InboxTransport::Sms(it) => self.sms(path, it),
            InboxTransport::Api(it) => {
                self.optional_http_url(format!("{path}.url"), &it.url);
                self.span(format!("{path}.window"), it.window_ms, Millis::ZERO, YEAR);
                if !(1..=100_000).contains(&it.text_length_max) {
                    let reason = format!("{} is outside 1 to 100000", it.text_length_max);
                    self.problem(format!("{path}.text_length_max"), reason);
                }
            }
        }
    }

    fn inbox_survey(&mut self, path: &str, survey: &InboxSurvey, kind: InboxKind) {
        let length = survey.question.trim().chars().count();
        if !(1..=QUESTION_LEN_MAX).contains(&length) {
            let reason = format!("it has {length} characters: expected 1 to {QUESTION_LEN_MAX}");
            self.problem(format!("{path}.question"), reason);
        }
        self.span(format!("{path}.delay"), survey.delay_ms, Millis::ZERO, SURVEY_DELAY_MAX);
        if kind != InboxKind::WebChat && !is_origin(&survey.url) {
            let reason =
                "expected the origin at which customers reach the portal, such as https://portal.example";
            self.problem(format!("{path}.url"), reason.to_owned());
        }
        if kind == InboxKind::WebChat && (!survey.url.is_empty() || survey.delay_ms > Millis::ZERO) {
            let reason = "a web chat asks at once and in its widget: remove `url` and `delay`";
            self.problem(path.to_owned(), reason.to_owned());
        }
    }

    fn inbox_queue(&mut self, path: &str, inbox: &Inbox) {
        let (path, queue_id) = (format!("{path}.queue"), &inbox.queue_id);
        let mut queues = self.wanted.queues.iter().map(|it| &it.wanted);
        let Some(queue) = queues.find(|it| it.queue_id == *queue_id && it.company_id == inbox.company_id)
        else {
            return self.problem(path, format!("{} has no queue {queue_id}", inbox.company_id));
        };
        let has = queue.plan.channel;
        match inbox.kind().channel() {
            Some(needed) if has != needed => {
                self.problem(path, format!("{queue_id} has channel {has}; this inbox needs {needed}"));
            }
            None if has == Channel::Voice => {
                self.problem(
                    path,
                    format!("{queue_id} has channel voice; this inbox needs chat, email or task"),
                );
            }
            _ => {}
        }
    }

    fn web_chat(&mut self, path: &str, inbox: &Inbox, chat: &WebChatInbox) {
        self.short_list(format!("{path}.origins"), chat.origins.len());
        for (index, origin) in chat.origins.iter().enumerate().filter(|(_, it)| !is_origin(it)) {
            let reason = format!("`{origin}` is not an origin such as https://shop.example");
            self.problem(format!("{path}.origins[{index}]"), reason);
        }
        self.one_line(format!("{path}.title"), &chat.title, 0, NAME_LEN_MAX);
        self.short_text(format!("{path}.greeting"), &chat.greeting);
        let hex = |digits: &str| digits.len() == 6 && digits.bytes().all(|it| it.is_ascii_hexdigit());
        if !chat.color.is_empty() && !chat.color.strip_prefix('#').is_some_and(hex) {
            self.problem(
                format!("{path}.color"),
                format!("`{}` is not a colour such as #1a73e8", chat.color),
            );
        }
        if let Some(wanted_id) = &chat.offline_inbox_id
            && !self.wanted.inboxes.iter().map(|it| &it.wanted).any(|it| {
                it.inbox_id == *wanted_id
                    && it.company_id == inbox.company_id
                    && it.kind() == InboxKind::Email
            })
        {
            let reason = format!("{} has no e-mail inbox {wanted_id}", inbox.company_id);
            self.problem(format!("{path}.offline_inbox"), reason);
        }
    }

    fn mailbox(&mut self, path: &str, mailbox: &EmailInbox) {
        self.mail_address(format!("{path}.address"), &mailbox.address);
        self.one_line(format!("{path}.sender_name"), &mailbox.sender_name, 0, NAME_LEN_MAX);
        self.one_line(format!("{path}.user"), &mailbox.user, 0, NAME_LEN_MAX);
        self.server_url(format!("{path}.imap"), &mailbox.imap_url, &["imaps", "imap"]);
        self.server_url(format!("{path}.smtp"), &mailbox.smtp_url, &["smtps", "smtp"]);
        if let Some(oauth) = &mailbox.oauth {
            self.server_url(format!("{path}.oauth.token_url"), &oauth.token_url, HTTP);
            self.one_line(format!("{path}.oauth.client_id"), &oauth.client_id, 1, NAME_LEN_MAX);
            self.one_line(format!("{path}.oauth.scope"), &oauth.scope, 0, URL_LEN_MAX);
        }
        self.short_list(format!("{path}.form_senders"), mailbox.form_senders.len());
        for (index, sender) in mailbox.form_senders.iter().enumerate() {
            self.mail_address(format!("{path}.form_senders[{index}]"), sender);
        }
        self.short_text(format!("{path}.signature"), &mailbox.signature);
    }

    fn whatsapp(&mut self, path: &str, number: &WhatsAppInbox) {
        let id = &number.phone_number_id;
        if !(1..=32).contains(&id.len()) || !id.bytes().all(|it| it.is_ascii_digit()) {
            let reason = format!("`{id}` is not the id of a number at Meta: expected digits");
            self.problem(format!("{path}.phone_number_id"), reason);
        }
        self.optional_http_url(format!("{path}.api_url"), &number.api_url);
        self.short_list(format!("{path}.templates"), number.templates.len());
        let mut seen = BTreeSet::new();
        for (index, template) in number.templates.iter().enumerate() {
            let path = format!("{path}.templates[{index}]");
            self.name(&path, &template.name);
            self.one_line(format!("{path}.language"), &template.language, 2, 12);
            self.short_text(format!("{path}.text"), &template.text);
            self.one_line(format!("{path}.header"), &template.header, 0, URL_LEN_MAX);
            self.short_list(format!("{path}.buttons"), template.buttons.len());
            for (index, button) in template.buttons.iter().enumerate() {
                self.one_line(format!("{path}.buttons[{index}]"), button, 1, URL_LEN_MAX);
            }
            if !seen.insert((&template.name, &template.language)) {
                let reason = format!("template {} is defined twice in {}", template.name, template.language);
                self.problem(format!("{path}.name"), reason);
            }
        }
    }

    fn sms(&mut self, path: &str, sms: &SmsInbox) {
        self.server_url(format!("{path}.url"), &sms.url, &["smpps", "smpp", "https", "http"]);
        if sms.url.starts_with("smpp") {
            // The sizes of the fields of SMPP 3.4 §4.1.5 and §4.4.1.
            self.one_line(format!("{path}.account"), &sms.account, 1, 15);
            self.one_line(format!("{path}.system_type"), &sms.system_type, 0, 12);
            self.one_line(format!("{path}.sender"), &sms.sender, 1, 20);
            self.short_list(format!("{path}.numbers"), sms.numbers.len());
            for (index, number) in sms.numbers.iter().enumerate() {
                self.one_line(format!("{path}.numbers[{index}]"), number, 1, 20);
            }
            return;
        }
        if !sms.numbers.is_empty() {
            self.problem(
                format!("{path}.numbers"),
                "an HTTP provider has a webhook for each number: leave this out",
            );
        }
        self.one_line(format!("{path}.sender"), &sms.sender, 1, 64);
        if !(1..=64).contains(&sms.account.len())
            || !sms.account.bytes().all(|it| it.is_ascii_alphanumeric() || it == b'-')
        {
            self.problem(format!("{path}.account"), "an account id has 1 to 64 letters, digits and hyphens");
        }
        if sms.webhook_url.is_empty() {
            self.problem(format!("{path}.url"), "an HTTP provider needs `webhook_url`, which it signs");
        }
        self.optional_http_url(format!("{path}.webhook_url"), &sms.webhook_url);
    }

    fn canned_replies(&mut self) {
        let replies = &self.wanted.canned_replies;
        self.unique(replies, "id", "canned reply", |it| it.reply_id.to_string());
        let mut shortcuts = BTreeSet::new();
        for placed in replies {
            let (path, reply) = (&placed.path, &placed.wanted);
            self.company_known(path.clone(), &reply.company_id);
            self.one_line(format!("{path}.title"), reply.title.trim(), 1, NAME_LEN_MAX);
            self.language_tag(path, &reply.language);
            let shortcut = &reply.shortcut;
            if shortcut.chars().count() > 32
                || !shortcut.chars().all(|it| it.is_alphanumeric() || "-_".contains(it))
            {
                self.problem(format!("{path}.shortcut"), "a shortcut is one word of at most 32 characters");
            } else if !shortcut.is_empty()
                && !shortcuts.insert((&reply.company_id, &reply.language, shortcut))
            {
                let reason = format!("another canned reply of this language has the shortcut {shortcut}");
                self.problem(format!("{path}.shortcut"), reason);
            }
            if reply.text.trim().is_empty() || reply.text.len() > REPLY_LEN_MAX {
                self.problem(
                    format!("{path}.text"),
                    format!("a canned reply has 1 to {REPLY_LEN_MAX} bytes"),
                );
            }
            for (index, queue_id) in reply.queues.iter().enumerate() {
                let queue = self.wanted.queues.iter().find(|it| it.wanted.queue_id == *queue_id);
                if queue.is_none_or(|it| it.wanted.company_id != reply.company_id) {
                    let reason = format!("{} has no queue {queue_id}", reply.company_id);
                    self.problem(format!("{path}.queues[{index}]"), reason);
                }
            }
        }
    }

    fn language_tag(&mut self, path: &str, tag: &str) {
        if tag.len() == 1 || tag.len() > 12 || !tag.bytes().all(|it| it.is_ascii_alphanumeric() || it == b'-')
        {
            self.problem(
                format!("{path}.language"),
                format!("`{tag}` is not a language such as de or pt-BR"),
            );
        }
    }

    fn one_line(&mut self, path: String, text: &str, least: usize, most: usize) {
        if !(least..=most).contains(&text.len()) || text.contains(char::is_control) {
            self.problem(path, format!("expected one line of {least} to {most} bytes"));
        }
    }

    fn short_text(&mut self, path: String, text: &str) {
        if text.chars().count() > SHORT_TEXT_LEN_MAX {
            self.problem(path, format!("this text has at most {SHORT_TEXT_LEN_MAX} characters"));
        }
    }

    fn short_list(&mut self, path: String, length: usize) {
        if length > LIST_LEN_MAX {
            self.problem(path, format!("{length} are listed, at most {LIST_LEN_MAX} can be"));
        }
    }

    fn mail_address(&mut self, path: String, address: &str) {
        let plain = |part: &str, marks: &str| {
            part.split('.')
                .all(|it| !it.is_empty() && it.chars().all(|it| it.is_alphanumeric() || marks.contains(it)))
        };
        let valid = address
            .split_once('@')
            .is_some_and(|(local, domain)| plain(local, "+-_='&") && plain(domain, "-"));
        if !valid || address.len() > 254 {
            self.problem(path, format!("`{address}` is not an e-mail address"));
        }
    }

    fn optional_http_url(&mut self, path: String, url: &str) {
        if !url.is_empty() {
            self.server_url(path, url, HTTP);
        }
    }

    /// The reason does not repeat the URL, which may hold a password by mistake.
    fn server_url(&mut self, path: String, url: &str, schemes: &[&str]) {
        let rest = url.split_once("://").filter(|(scheme, _)| schemes.contains(scheme)).map(|(_, rest)| rest);
        let authority = rest.and_then(|it| it.split(['/', '?']).next()).unwrap_or_default();
        if authority.contains('@') {
            return self.problem(path, "a URL holds no user or password: secrets are files");
        }
        let (host, port) = match authority.rsplit_once(':') {
            Some((host, port)) if !authority.ends_with(']') => (host, Some(port)),
            _ => (authority, None),
        };
        let name =
            !host.is_empty() && host.bytes().all(|it| it.is_ascii_alphanumeric() || b".-_".contains(&it));
        let literal = host.starts_with('[') && host.trim_matches(['[', ']']).parse::<IpAddr>().is_ok();
        let valid = (name || literal)
            && port.is_none_or(|it| it.parse::<u16>().is_ok_and(|it| it != 0))
            && url.len() <= URL_LEN_MAX
            && url.bytes().all(|it| it.is_ascii_graphic());
        if !valid {
            let forms: Vec<String> = schemes.iter().map(|it| format!("{it}://HOST")).collect();
            self.problem(path, format!("expected a URL that begins as {}", forms.join(" or ")));
        }
    }
}
