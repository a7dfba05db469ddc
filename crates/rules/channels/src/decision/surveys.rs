//! Ratings of digital contacts. A web chat asks in its widget, and any other inbox by a message with a link.

use trunkline_directory_rules::Directory;
use trunkline_model::facts::{CaseStatus, ContactFact, InboxKind, InboxSurvey, MessageKind};
use trunkline_model::vocabulary::{CompanyId, ContactId, Millis, ThreadId, Timestamp};

use super::{Decision, NewMessage};
use crate::index::Index;
use crate::records::{LiveContact, SurveyRecord, ThreadRecord};
use crate::rejection::Rejection;
use crate::rows::{key, read};

const DAY: Millis = Millis::from_secs(24 * 3_600);
/// A contact can be rated for this long after its end. Quality publishes a month's terms a day later.
const RATING_WINDOW: Millis = Millis(7 * DAY.0);
/// A later request would leave the customer less than a day.
const ASKING_WINDOW: Millis = Millis(6 * DAY.0);
/// The length of the digest in a token, in hexadecimal digits.
const DIGEST_LEN: usize = 32;

impl SurveyRecord {
    pub fn is_expired(&self, now: Timestamp) -> bool {
        now >= self.ended_at + RATING_WINDOW
    }

    /// Checks a rating, and returns whether it is new.
    ///
    /// # Errors
    /// When it is outside the scale or too late, or the contact has another.
    pub fn check_rating(&self, rating: u32, now: Timestamp) -> Result<Option<u8>, Rejection> {
        let rating =
            u8::try_from(rating).ok().filter(|it| (1..=5).contains(it)).ok_or(Rejection::BadRating)?;
        match self.rating {
            Some(given) if given == rating => Ok(None),
            Some(_) => Err(Rejection::AlreadyRated),
            None if self.is_expired(now) => Err(Rejection::SurveyExpired),
            None => Ok(Some(rating)),
        }
    }
}

/// A text with the secret part of each survey's token masked. A customer who quotes the link must not enable an agent to rate.
pub fn mask_survey_tokens(text: &str) -> String {
    let mut parts = text.split("ctc_");
    let mut masked = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let token = part.split_once('.').filter(|(name, rest)| {
            name.bytes().all(|it| it.is_ascii_alphanumeric() || b"-_".contains(&it))
                && rest.bytes().take_while(u8::is_ascii_hexdigit).count() >= DIGEST_LEN
        });
        match token {
            Some((name, rest)) => masked.extend(["ctc_", name, ".***", &rest[DIGEST_LEN..]]),
            None => masked.extend(["ctc_", part]),
        }
    }
    masked
}

impl Index<'_> {
    pub fn survey(self, contact_id: &ContactId) -> Option<SurveyRecord> {
        read(self.0, &key::survey(contact_id))
    }

    pub(crate) fn last_survey(self, thread_id: &ThreadId) -> Option<SurveyRecord> {
        self.survey(&read(self.0, &key::last_survey(thread_id))?)
    }

    /// The survey that a web chat shows: its last, unless the visitor has written since.
    pub fn shown_survey(self, thread: &ThreadRecord) -> Option<SurveyRecord> {
        let at_work = self.live_of(&thread.thread_id).is_some_and(|it| !it.is_unseen_by_customer());
        self.last_survey(&thread.thread_id).filter(|it| !at_work && it.ended_at >= thread.last_incoming_at)
    }

    /// The survey that waits only for its time. None is sent while work on the thread goes on, also in the target of its merge.
    pub(crate) fn unsent_survey(self, thread: &ThreadRecord) -> Option<SurveyRecord> {
        let survey = self.last_survey(&thread.thread_id).filter(|it| it.due_at.is_some())?;
        let solved = self
            .case_of(thread)
            .is_none_or(|it| matches!(it.status, CaseStatus::Solved | CaseStatus::Closed));
        let spam = self.work(&thread.thread_id).spam_at >= Some(survey.ended_at);
        (solved
            && !spam
            && self.merge_target(&thread.thread_id).is_none()
            && (thread.undelivered_number == 0 || self.failed_forward(thread).is_some())
            && self.live_of(&thread.thread_id).is_none())
        .then_some(survey)
    }

    /// The surveys of a company that can be sent now, the oldest first.
    pub fn due_surveys(
        self,
        (directory, now): (&Directory, Timestamp),
        company_id: &CompanyId,
        count_max: usize,
    ) -> Vec<(ThreadRecord, SurveyRecord, InboxSurvey)> {
        let threads = self.surveyed_threads(company_id, (now - ASKING_WINDOW, now));
        threads.filter_map(|it| self.due_survey((directory, now), &it)).take(count_max).collect()
    }

    fn due_survey(
        self,
        (directory, now): (&Directory, Timestamp),
        thread_id: &ThreadId,
    ) -> Option<(ThreadRecord, SurveyRecord, InboxSurvey)> {
        let thread = self.thread(thread_id)?;
        let (inbox, survey) = (directory.inbox(&thread.inbox_id, now)?, self.unsent_survey(&thread)?);
        self.check_sendable(inbox, &thread, false, now).ok()?;
        let due = survey.due_at <= Some(now) && now < survey.ended_at + ASKING_WINDOW;
        Some((thread, survey, inbox.survey.clone().filter(|_| due)?))
    }
}

impl Decision<'_> {
    /// Asks for a rating of a contact that has just been completed, if its inbox does and an agent has replied to a customer.
    pub(super) fn request_rating(&mut self, contact: &LiveContact) {
        let Some((thread_id, inbox_id)) = contact.thread.as_ref().filter(|_| contact.agent_replied) else {
            return;
        };
        let Some(inbox) = self.directory.inbox(inbox_id, self.now) else { return };
        let (Some(survey), Ok(thread)) = (&inbox.survey, self.writable(thread_id)) else { return };
        let latest = self.index().latest_messages(&thread);
        let due_at = (inbox.kind() != InboxKind::WebChat).then(|| self.now + survey.delay_ms);
        // An answer to the request opens a contact, whose end must not bring another request.
        let asked_at: Option<Timestamp> = read(&*self.rows, &key::last_asked(thread_id));
        let repeated = due_at.is_some() && asked_at.is_some_and(|at| self.now.since(at) < DAY);
        if !repeated && latest.iter().any(|it| it.kind == MessageKind::Customer) {
            self.record_request(&thread, &contact.contact_id, due_at);
        }
    }

    /// Queues the message that asks for a contact's rating, unless that is no longer due. Its first reference is the contact's own.
    ///
    /// # Errors
    /// When the thread was erased meanwhile.
    pub fn send_survey(&mut self, survey: &SurveyRecord, message: NewMessage) -> Result<(), Rejection> {
        let thread = self.writable(&survey.thread_id)?;
        let due = self.index().due_survey((self.directory, self.now), &survey.thread_id);
        if due.is_some_and(|it| it.1.contact_id == survey.contact_id) {
            // An owner may have failed between the two logs.
            if message.reference_digests.first().is_none_or(|it| self.index().referenced(it).is_none()) {
                self.add(&thread, MessageKind::Receipt, None, self.now, message);
            }
            self.record_request(&thread, &survey.contact_id, None);
        }
        Ok(())
    }

    /// Records a rating. `entry` shows it in the thread, with the customer's comment.
    ///
    /// # Errors
    /// As [`SurveyRecord::check_rating`], and when there is no such survey or its thread was erased.
    pub fn rate(&mut self, contact_id: &ContactId, rating: u32, entry: NewMessage) -> Result<(), Rejection> {
        let survey = self.index().survey(contact_id).ok_or(Rejection::UnknownSurvey)?;
        let thread = self.writable(&survey.thread_id)?;
        let Some(rating) = survey.check_rating(rating, self.now)? else { return Ok(()) };
        if self.index().added_before(&entry.dedup_digest).is_none() {
            self.add(&thread, MessageKind::Automatic, None, self.now, entry);
        }
        let ThreadRecord { thread_id, company_id, .. } = thread;
        let given = ContactFact::RatingGiven {
            contact_id: contact_id.clone(),
            company_id: company_id.clone(),
            thread_id,
            rating,
        };
        self.record_contact(&company_id, vec![given]);
        Ok(())
    }

    fn record_request(&mut self, thread: &ThreadRecord, contact_id: &ContactId, due_at: Option<Timestamp>) {
        let requested = ContactFact::RatingRequested {
            contact_id: contact_id.clone(),
            company_id: thread.company_id.clone(),
            thread_id: thread.thread_id.clone(),
            due_at,
        };
        self.record_contact(&thread.company_id, vec![requested]);
        self.outputs.changed_threads.insert(thread.thread_id.clone());
    }
}
