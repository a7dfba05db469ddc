//! The announcements that waiting callers hear over the music. An announcement ends with the queue visit.

use std::collections::BTreeMap;

use super::{Contact, Phase, Timer};
use crate::output::Output;
use trunkline_model::facts::ContactFact;
use trunkline_model::vocabulary::{Announcement, Millis, Timestamp};

#[derive(Debug, Default)]
pub(super) struct AnnouncementSchedule {
    /// The announcements to come, by time and then in the queue's order.
    next: BTreeMap<(Timestamp, usize), Announcement>,
    said: Option<PlayingAnnouncement>,
}

#[derive(Debug)]
struct PlayingAnnouncement {
    announcement: Announcement,
    place: usize,
    due_at: Timestamp,
    since: Timestamp,
}

impl AnnouncementSchedule {
    /// The announcements of a visit that begins now.
    pub(super) fn of(announcements: &[Announcement], now: Timestamp) -> Self {
        let next = announcements.iter().cloned().enumerate();
        let next = next.map(|(place, it)| ((now + it.after_ms, place), it)).collect();
        Self { next, said: None }
    }

    pub(super) fn next_at(&self) -> Option<Timestamp> {
        self.next.first_key_value().map(|((at, _), _)| *at)
    }
}

impl Contact {
    /// Plays a prompt to the caller once, now or after the current announcement.
    pub(super) fn say(&mut self, now: Timestamp, to: u32, prompt: &str) {
        let Phase::Queued { visit, announcing, .. } = &mut self.phase else { return };
        let playing = announcing.said.iter().map(|said| &said.announcement);
        let said = playing.chain(announcing.next.values()).any(|it| it.prompt == prompt);
        if *visit == to && !said {
            let (after_ms, every_ms) = (Millis::ZERO, Millis::ZERO);
            let once = Announcement { after_ms, every_ms, prompt: prompt.to_owned() };
            announcing.next.insert((now, usize::MAX), once);
            self.announce(now);
        }
    }

    /// Plays the next announcement that is due. An announcement that comes due meanwhile waits for its end.
    pub(super) fn announce(&mut self, now: Timestamp) {
        let (Phase::Queued { announcing, .. }, Some(call)) = (&mut self.phase, &self.call) else { return };
        if announcing.said.is_some() || announcing.next_at().is_none_or(|at| at > now) {
            return;
        }
        let Some(((due_at, place), announcement)) = announcing.next.pop_first() else { return };
        let (contact_id, prompt) = (call.contact_id.clone(), announcement.prompt.clone());
        announcing.said = Some(PlayingAnnouncement { announcement, place, due_at, since: now });
        self.record(now, vec![ContactFact::PromptStarted { contact_id, prompt: prompt.clone() }]);
        self.outputs.push_back(Output::Play { prompt });
    }

    /// An announcement ended, or could not be played: the next one begins, or the music goes on.
    pub(super) fn announced(&mut self, now: Timestamp, played_ms: Millis) {
        let (Phase::Queued { service, announcing, .. }, Some(call)) = (&mut self.phase, &self.call) else {
            return;
        };
        let Some(PlayingAnnouncement { announcement, place, due_at, .. }) = announcing.said.take() else {
            return;
        };
        let (contact_id, prompt) = (call.contact_id.clone(), announcement.prompt.clone());
        if let Some(again) = announcement.again(due_at, now) {
            announcing.next.insert((again, place), announcement);
        }
        let (next_at, class) = (announcing.next_at(), service.music.clone());
        self.record(now, vec![ContactFact::PromptFinished { contact_id, prompt, played_ms }]);
        match next_at {
            Some(at) if at <= now => return self.announce(now),
            Some(at) => self.timers.set(Timer::Announcement, at),
            None => {}
        }
        self.outputs.push_back(Output::Music { class });
    }

    /// The queue visit ends. Cancels the announcements, and returns the fact that ends the one that is playing.
    pub(super) fn stop_announcements(&mut self, now: Timestamp) -> Vec<ContactFact> {
        self.timers.cancel(&Timer::Announcement);
        let (Phase::Queued { announcing, .. }, Some(call)) = (&mut self.phase, &self.call) else {
            return Vec::new();
        };
        let cut = std::mem::take(announcing).said.map(|said| ContactFact::PromptFinished {
            contact_id: call.contact_id.clone(),
            prompt: said.announcement.prompt,
            played_ms: now.since(said.since),
        });
        cut.into_iter().collect()
    }
}
