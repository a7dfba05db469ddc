//! Reads a mailbox: each message once, in the order of its UIDs, whatever other clients do.

use std::time::Duration;

use bytes::Bytes;
use tokio::time::Instant;
use trunkline_channels_api::v1::MessageContent;
use trunkline_channels_rules::{FolderClock, Rejection, split_sending_id};
use trunkline_connectors::ProviderError;
use trunkline_connectors::mail::{FetchedMail, ImapSession, Mail, MailKind};
use trunkline_model::facts::{DeliveryStatus, EmailInbox};
use trunkline_model::vocabulary::Timestamp;
use trunkline_runtime::retry::Backoff;
use trunkline_runtime::telemetry::names;

use super::health::Job;
use super::mail_login::MailCredentials;
use super::mail_message::{FloodGuard, incoming, own_message_id};
use super::mail_parsing;
use super::parked::{self, Parked};
use super::task::{InboxTask, not_stored};
use crate::attributes::{BOUNCED, SURVEY, attribute, attributes};
use crate::port::PortError;

/// The reader leaves IDLE and looks for mail at least this often, which also shows that the connection lives.
const IDLE_TIME_MAX: Duration = Duration::from_secs(300);
/// How far back a folder is read again after its UIDs have changed, in seconds. It counts from the oldest parked message.
const REREAD_S: i64 = 30 * 86_400;
/// The name of the sealed state that names the message being parsed, and counts the attempts.
const PARSING_STATE: &str = "parsing";
/// A message that could not be fetched this often in a row is parked, so that it holds up no other.
pub(super) const FETCH_ATTEMPTS_MAX: u32 = 3;
/// After a parked message has broken or stalled the connection, the next one is left to new mail for this long.
const BREAK_BACKOFF: Backoff = Backoff::doubling(Duration::from_secs(60), Duration::from_secs(3_600));
/// A round of attempts at the parked messages ends after this many refusals.
const REFUSAL_COUNT_MAX: usize = 20;
/// New mail brings the next attempt at the parked messages forward by this much.
const RETRY_EARLY_MAX: Duration = Duration::from_secs(30);

/// How far a mailbox has been read.
#[derive(Debug, Clone, Copy)]
pub(super) struct Position {
    pub uid_validity: u32,
    pub uid: u32,
    /// Unix time in seconds at which the inbox began. Older mail is left to an import.
    pub began_at_s: i64,
    clock: FolderClock,
}

impl Position {
    pub fn parse(text: &str) -> Option<Self> {
        let mut fields = text.split(':');
        let (uid_validity, uid) = (fields.next()?.parse().ok()?, fields.next()?.parse().ok()?);
        let began_at_s: i64 = fields.next()?.parse().ok()?;
        // Earlier releases stored no clock, and ignore it.
        let read_until =
            fields.next().and_then(|it| it.parse().ok()).unwrap_or(began_at_s.saturating_mul(1_000));
        Some(Self { uid_validity, uid, began_at_s, clock: FolderClock { read_until: Timestamp(read_until) } })
    }

    fn text(self) -> String {
        format!("{}:{}", self.message_name(), self.clock.read_until.0)
    }

    fn parked(self) -> Parked {
        Parked::Mail {
            uid_validity: self.uid_validity,
            uid: self.uid,
            read_until_ms: self.clock.read_until.0,
        }
    }

    /// Names the message at this position, the same after every restart.
    fn message_name(self) -> String {
        format!("{}:{}:{}", self.uid_validity, self.uid, self.began_at_s)
    }
}

pub(super) struct MailboxReader<'a> {
    task: &'a InboxTask,
    mailbox: &'a EmailInbox,
    credentials: &'a MailCredentials<'a>,
    flood_guard: FloodGuard,
    failure_count: u32,
    /// The UID that last could not be fetched, and how often.
    refused: (u32, u32),
    /// When the parked messages are tried next; `None` while there are none.
    retry_at: Option<Instant>,
    /// The parked message that ended the last round of attempts. The next round begins behind it.
    stopped_at_uid: u32,
    /// How many rounds in a row have ended with the connection.
    break_count: u32,
}

impl<'a> MailboxReader<'a> {
    pub fn new(task: &'a InboxTask, mailbox: &'a EmailInbox, credentials: &'a MailCredentials<'a>) -> Self {
        Self {
            task,
            mailbox,
            credentials,
            flood_guard: FloodGuard::default(),
            failure_count: 0,
            refused: (0, 0),
            retry_at: Some(Instant::now()),
            stopped_at_uid: 0,
            break_count: 0,
        }
    }

    /// Runs until it is dropped.
    pub async fn run(mut self) {
        loop {
            let Err(error) = Box::pin(self.follow()).await;
            self.credentials.note(&error).await;
            self.task.back_off(&mut self.failure_count, &error).await;
        }
    }

    async fn follow(&mut self) -> Result<!, ProviderError> {
        let login = self.credentials.login().await?;
        let mut session = ImapSession::open(&self.task.dialer, &self.mailbox.imap_url, &login).await?;
        let mut position = Box::pin(self.resume(&mut session)).await?;
        loop {
            let asked_at = self.task.now();
            let uids = session.uids_after(position.uid).await?;
            // The server may have recovered, and the new mail may answer a parked one.
            let early = if uids.is_empty() { Duration::ZERO } else { RETRY_EARLY_MAX };
            if self.retry_at.is_some_and(|at| at <= Instant::now() + early) {
                Box::pin(self.retry_parked(&mut session, position)).await?;
            }
            for uid in uids {
                position.uid = uid;
                if let Some(fetched) = Box::pin(self.fetch(&mut session, position, true)).await? {
                    let waits_from = position.clock.next_mail(received_at(&fetched), self.task.now());
                    Box::pin(self.take(position, fetched, waits_from, Some(position))).await?;
                    self.succeeded();
                }
            }
            position.clock.caught_up(asked_at);
            self.succeeded();
            let until_retry = self.retry_at.map(|at| at.saturating_duration_since(Instant::now()));
            session.wait(until_retry.unwrap_or(IDLE_TIME_MAX)).await?;
        }
    }

    fn succeeded(&mut self) {
        self.failure_count = 0;
        self.task.worked(Job::Receive);
    }

    /// The position from which to go on. A new inbox begins at the end of its folder.
    async fn resume(&mut self, session: &mut ImapSession) -> Result<Position, ProviderError> {
        let InboxTask { port, inbox, .. } = self.task;
        let now_s = self.task.now().0 / 1_000;
        let clock = FolderClock { read_until: self.task.now() };
        let mut end =
            Position { uid_validity: session.uid_validity, uid: session.last_uid, began_at_s: now_s, clock };
        let stored = port.read(|index| index.position(&inbox.inbox_id)).map_err(not_stored)?;
        match stored.as_deref().and_then(Position::parse) {
            Some(stored) if stored.uid_validity == end.uid_validity => return Ok(stored),
            // The old position stays until all is read again, so a restart begins this anew. Known messages are duplicates.
            Some(stored) => {
                end.began_at_s = stored.began_at_s;
                let parked = parked::entries(self.task).await?;
                let parked_since_s = parked.iter().map(|it| it.since_ms / 1_000).min().unwrap_or(now_s);
                let since_s = stored.began_at_s.max(parked_since_s - REREAD_S);
                for uid in session.uids_since(since_s).await? {
                    let place = Position { uid, clock: stored.clock, ..end };
                    if uid > end.uid || parked.iter().any(|it| it.item == place.parked()) {
                        continue;
                    }
                    let fetched = Box::pin(self.fetch(session, place, false)).await?;
                    if let Some(fetched) =
                        fetched.filter(|it| it.received_at_s.is_none_or(|at| at >= since_s))
                    {
                        // The new UIDs need not be in the order of arrival, so no mail advances the clock.
                        let mut clock = stored.clock;
                        let waits_from = clock.next_mail(received_at(&fetched), self.task.now());
                        Box::pin(self.take(place, fetched, waits_from, None)).await?;
                    }
                }
            }
            None => {}
        }
        port.set_position(inbox, end.text()).await.map_err(not_stored)?;
        Ok(end)
    }

    /// The message at `place`; `None` if it is deleted, or parked now. With `advancing`, the position moves behind a parked one.
    async fn fetch(
        &mut self,
        session: &mut ImapSession,
        place: Position,
        advancing: bool,
    ) -> Result<Option<FetchedMail>, ProviderError> {
        let (InboxTask { port, inbox, .. }, uid) = (self.task, place.uid);
        let error = match session.fetch(uid).await {
            Err(error) => error,
            fetched => return fetched,
        };
        self.refused = (uid, if self.refused.0 == uid { self.refused.1 + 1 } else { 1 });
        if self.refused.1 < FETCH_ATTEMPTS_MAX {
            return Err(error);
        }
        parked::park(
            self.task,
            place.parked(),
            format!("the mail with UID {uid} cannot be fetched: {error}"),
        )
        .await?;
        if advancing {
            port.set_position(inbox, place.text()).await.map_err(not_stored)?;
        }
        self.failure_count = 0;
        self.retry_at.get_or_insert_with(Instant::now);
        if error.code == ImapSession::REFUSED { Ok(None) } else { Err(error) }
    }

    async fn retry_parked(
        &mut self,
        session: &mut ImapSession,
        position: Position,
    ) -> Result<(), ProviderError> {
        let mut entries = parked::entries(self.task).await?;
        self.retry_at = (!entries.is_empty()).then(|| Instant::now() + parked::pause(self.task, &entries));
        let (stopped_at_uid, mut refusal_count) = (std::mem::take(&mut self.stopped_at_uid), 0);
        entries.sort_by_key(|it| matches!(it.item, Parked::Mail { uid, .. } if uid <= stopped_at_uid));
        for entry in &entries {
            let Parked::Mail { uid_validity, uid, read_until_ms } = entry.item else { continue };
            // Otherwise the folder has been read again under its new UIDs.
            if uid_validity == position.uid_validity {
                match session.fetch(uid).await {
                    Ok(Some(fetched)) => {
                        let mut clock = FolderClock { read_until: Timestamp(read_until_ms) };
                        let waits_from = clock.next_mail(received_at(&fetched), self.task.now());
                        Box::pin(self.take(Position { uid, ..position }, fetched, waits_from, None)).await?;
                    }
                    Ok(None) => {}
                    Err(error) if error.code == ImapSession::REFUSED => {
                        refusal_count += 1;
                        if refusal_count < REFUSAL_COUNT_MAX {
                            continue;
                        }
                        self.stopped_at_uid = uid;
                        break;
                    }
                    Err(error) => {
                        self.retry_at = Some(Instant::now() + BREAK_BACKOFF.pause(self.break_count));
                        (self.stopped_at_uid, self.break_count) = (uid, self.break_count + 1);
                        return Err(error);
                    }
                }
            }
            parked::remove(self.task, entry).await?;
        }
        self.break_count = 0;
        Ok(())
    }

    /// Stores the message at `place`, and with it the new position if there is one.
    async fn take(
        &mut self,
        place: Position,
        fetched: FetchedMail,
        waits_from: Timestamp,
        position: Option<Position>,
    ) -> Result<(), ProviderError> {
        let InboxTask { port, inbox, .. } = self.task;
        let raw = Bytes::from(fetched.raw);
        let mut mail =
            mail_parsing::parse(self.task, self.mailbox, (PARSING_STATE, &place.message_name()), raw.clone())
                .await?;
        let kind = if mail.unreadable.is_some() { "unreadable" } else { mail.kind.as_str() };
        let reported = match mail.kind.is_report() {
            true => Box::pin(self.apply_report(&mail)).await.map_err(not_stored)?,
            false => None,
        };
        let answered = reported.is_some();
        // A report outside the thread of its reply quotes a person, whose erasure must find it.
        let aliases = if answered { Vec::new() } else { mail.reported_recipients.clone() };
        mail.kind_guessed &= !answered;
        let bounced = mail.reported_recipients.join(", ");
        let bounced = attributes((answered && mail.kind == MailKind::Bounce).then_some((BOUNCED, bounced)));
        let mut message = incoming(mail, raw, self.mailbox);
        message.content.attributes.extend(bounced);
        // The returned mail has the survey's token, in any encoding. The status of the request says what became of it.
        if reported.is_some_and(|it| !attribute(&it, SURVEY).is_empty()) {
            (message.content.text, message.files, message.original) = Default::default();
        }
        message.content.aliases = aliases;
        message.sent_at = Some(waits_from);
        self.flood_guard.check(&mut message, fetched.received_at_s.unwrap_or(self.task.now().0 / 1_000));
        message.position = position.map(Position::text);
        if !Box::pin(port.receive(inbox, message)).await.map_err(not_stored)?.duplicate {
            port.platform().telemetry.counter(names::MAILS_FETCHED, &[("kind", kind)]).inc();
        }
        Ok(())
    }

    /// Sets the status of the reply that a report is about, and returns its content if there is such a reply.
    async fn apply_report(&self, mail: &Mail) -> Result<Option<MessageContent>, PortError> {
        let InboxTask { port, inbox, .. } = self.task;
        let Some(id) = mail.reported_ids.iter().find_map(|it| own_message_id(it)) else { return Ok(None) };
        let message_id = split_sending_id(id).map_or(id, |it| it.0);
        let digest = port.content().digests(&inbox.company_id, &inbox.inbox_id).await?.reference(message_id);
        let Some((thread_id, number)) = port.read(|index| index.referenced(&digest))? else {
            return Ok(None);
        };
        let thread = port.query(|index| index.thread(&thread_id).ok_or(Rejection::UnknownThread))?;
        let Some(reply) = port.mail_summary(&thread, number).await? else { return Ok(None) };
        let content = port.content_of(&thread, number).await?;
        let (recipients, first) = (&mail.reported_recipients, reply.recipients.to.first());
        let is_copy =
            |address: &String| Some(address) != first && reply.recipients.all().any(|it| it == address);
        let only_copies = !recipients.is_empty() && recipients.iter().all(is_copy);
        let (status, reason) = match (mail.kind, &mail.status) {
            // The status of a reply says whether the customer has it.
            _ if only_copies => return Ok(content),
            (MailKind::Bounce, Some(code)) => (DeliveryStatus::Failed, format!("bounced_{code}")),
            (MailKind::Bounce, None) => (DeliveryStatus::Failed, "bounced".to_owned()),
            (MailKind::Delivered, _) => (DeliveryStatus::Delivered, String::new()),
            _ => return Ok(content),
        };
        port.report_by_provider_id(inbox, id, status, reason).await.map(|found| content.filter(|_| found))
    }
}

fn received_at(mail: &FetchedMail) -> Option<Timestamp> {
    mail.received_at_s.map(|it| Timestamp(it.saturating_mul(1_000)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_position_of_an_earlier_release_has_been_read_until_the_inbox_began() {
        assert_eq!(Position::parse("7:12:900").unwrap().text(), "7:12:900:900000");
        assert_eq!(Position::parse("7:12:900:950123").unwrap().clock.read_until, Timestamp(950_123));
    }
}
