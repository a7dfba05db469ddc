//! Queue visits, from their log lines.

use trunkline_model::vocabulary::{Millis, Timestamp};

use super::{By, Event, QueueEvent};
use crate::content::{LoggedCall, Outcome, Talk};
use trunkline_tables::fault::Place;

struct Visit {
    call: String,
    queue: String,
    /// `None` if the call entered before the log begins.
    entered: Option<Timestamp>,
    connected: Option<Connected>,
    lines: Vec<Place>,
}

struct Connected {
    at: Timestamp,
    waited: Option<Millis>,
    rang: Option<Millis>,
    member: String,
}

#[derive(Default)]
pub(super) struct Visits {
    open: By<Vec<Visit>>,
    calls: Vec<LoggedCall>,
    cut_off: Vec<Visit>,
}

impl Visits {
    /// When the call of an event came to its queue, if it waits there.
    pub(super) fn entered(&self, event: &Event) -> Option<Timestamp> {
        let mut visits = self.open.get(&event.call)?.iter();
        visits.find(|it| it.queue == event.queue && it.connected.is_none())?.entered
    }

    pub(super) fn take(&mut self, event: &Event) {
        match event.what {
            QueueEvent::Entered => {
                let visit = Visit { entered: Some(event.at), ..continued(None, event) };
                self.open.entry(event.call.clone()).or_default().push(visit);
            }
            QueueEvent::Connected { waited, rang } => {
                let connected = Some(Connected { at: event.at, waited, rang, member: event.member.clone() });
                let visit = Visit { connected, ..continued(self.close(event, false), event) };
                self.open.entry(event.call.clone()).or_default().push(visit);
            }
            QueueEvent::Completed { waited, talked } => self.completed(event, waited, talked),
            QueueEvent::GaveUp { waited } => self.left(event, waited, Outcome::GaveUp),
            QueueEvent::FlowedOut { waited } => self.left(event, waited, Outcome::FlowedOut),
            _ => {}
        }
    }

    /// The complete visits, and the number and the lines of the incomplete ones.
    pub(super) fn told(mut self) -> (Vec<LoggedCall>, usize, Vec<Place>) {
        for mut visit in std::mem::take(&mut self.open).into_values().flatten() {
            // The visit counts as answered, whatever happened afterwards.
            match visit.connected.take() {
                Some(connected) => self.answered(visit, connected, None),
                None => self.cut_off.push(visit),
            }
        }
        (self.calls, self.cut_off.len(), self.cut_off.into_iter().flat_map(|it| it.lines).collect())
    }

    /// Takes out the oldest visit of an event's call to its queue that is, or is not, connected.
    fn close(&mut self, event: &Event, connected: bool) -> Option<Visit> {
        let visits = self.open.get_mut(&event.call)?;
        let wanted = |it: &Visit| it.queue == event.queue && it.connected.is_some() == connected;
        let visit = visits.iter().position(wanted).map(|place| visits.remove(place));
        if visits.is_empty() {
            self.open.remove(&event.call);
        }
        visit
    }

    fn completed(&mut self, event: &Event, waited: Option<Millis>, talked: Option<Millis>) {
        let mut visit = continued(self.close(event, true).or_else(|| self.close(event, false)), event);
        match (visit.connected.take(), talked) {
            (Some(connected), _) => {
                let talked = talked.unwrap_or(event.at.since(connected.at));
                self.answered(visit, connected, Some(talked));
            }
            // The line that says when it was answered is missing.
            (None, Some(talked)) => {
                let member = event.member.clone();
                let connected = Connected { at: event.at - talked, waited, rang: None, member };
                self.answered(visit, connected, Some(talked));
            }
            (None, None) => self.cut_off.push(visit),
        }
    }

    fn answered(&mut self, visit: Visit, connected: Connected, talked: Option<Millis>) {
        let Connected { at: from, waited, rang, member: server } = connected;
        let Some(waited) = waited.or(visit.entered.map(|entered| from.since(entered))) else {
            return self.cut_off.push(visit);
        };
        let at = visit.entered.unwrap_or(from - waited);
        let rang = rang.unwrap_or_default().min(waited);
        let talk = Some(Talk { from, length: talked, server, rang });
        self.calls.push(seen(visit, at, waited, Outcome::Answered, talk));
    }

    fn left(&mut self, event: &Event, waited: Option<Millis>, outcome: Outcome) {
        let visit = continued(self.close(event, false), event);
        match visit.entered.or(waited.map(|waited| event.at - waited)) {
            Some(at) => {
                let waited = waited.unwrap_or(event.at.since(at));
                self.calls.push(seen(visit, at, waited, outcome, None));
            }
            None => self.cut_off.push(visit),
        }
    }
}

/// Adds an event's line to its visit, or begins the visit with it.
fn continued(visit: Option<Visit>, event: &Event) -> Visit {
    let mut visit = visit.unwrap_or_else(|| Visit {
        call: event.call.clone(),
        queue: event.queue.clone(),
        entered: None,
        connected: None,
        lines: Vec::new(),
    });
    visit.lines.push(event.place.clone());
    visit
}

fn seen(visit: Visit, at: Timestamp, waited: Millis, outcome: Outcome, talk: Option<Talk>) -> LoggedCall {
    let date = jiff::Timestamp::from_millisecond(at.0).map(|it| it.strftime("%y%m%d").to_string());
    let date = date.unwrap_or_default();
    let Visit { call, queue: kind, lines, .. } = visit;
    let place = lines.into_iter().next().unwrap_or_default();
    LoggedCall { call, place, kind, date, high: false, head_start: Millis::ZERO, at, waited, outcome, talk }
}
