//! Asterisk's `queue_log`: one event per line as `time|call id|queue|member|event|data…`, or a database table with the same
//! fields.
//!
//! | event | taken as |
//! |---|---|
//! | `ENTERQUEUE` | the call comes to the queue, which is its kind |
//! | `CONNECT` wait, id, ring | it is answered by the member |
//! | `COMPLETEAGENT`, `COMPLETECALLER`, `ATTENDEDTRANSFER`, `BLINDTRANSFER`, `TRANSFER` | the conversation ends |
//! | `ABANDON` | the caller gave up |
//! | `EXITWITHTIMEOUT`, `EXITWITHKEY`, `EXITEMPTY`, `WITHDRAW`, `SYSCOMPAT` | the call flowed out |
//! | `RINGNOANSWER`, `RINGCANCELED` ring | the member let its telephone ring, see [`presence`] |
//! | `ADDMEMBER`, `REMOVEMEMBER`, `AGENTLOGIN`, `AGENTLOGOFF`, `AGENTCALLBACKLOGIN`, `AGENTCALLBACKLOGOFF` | the member is there, or gone |
//! | `PAUSE`, `UNPAUSE`, `PAUSEALL`, `UNPAUSEALL` | the member is away when it is paused in all its queues |
//!
//! Older versions omit data: a wait that no line states is computed from the times of two lines. Visits in progress when the log
//! begins are reconstructed from their later lines. Lines may come in any order. There are no priorities.

mod names;
mod presence;
mod visits;

use std::collections::BTreeMap;

use trunkline_model::vocabulary::{Millis, Timestamp};

use self::presence::Members;
use self::visits::Visits;
use crate::content::LogContent;
use trunkline_tables::datetime::event_time;
use trunkline_tables::fault::Place;
use trunkline_tables::notation::Notation;
use trunkline_tables::rows::{self, Field};
use trunkline_tables::values::{RowError, milliseconds, seconds};

/// A relevant line of the log.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub(crate) struct Event {
    pub at: Timestamp,
    /// Whether the time is an absolute instant rather than a local time.
    pub instant: bool,
    pub call: String,
    pub queue: String,
    pub member: String,
    pub what: QueueEvent,
    pub place: Place,
}

/// What happened. Spans are `None` where the line does not state them.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(crate) enum QueueEvent {
    Added { paused: bool },
    Removed,
    SignedIn,
    SignedOut { after: Option<Millis> },
    Paused,
    Returned,
    Entered,
    RangOut { rang: Option<Millis> },
    RingCancelled { rang: Option<Millis> },
    Connected { waited: Option<Millis>, rang: Option<Millis> },
    Completed { waited: Option<Millis>, talked: Option<Millis> },
    GaveUp { waited: Option<Millis> },
    FlowedOut { waited: Option<Millis> },
}

impl QueueEvent {
    /// Whether a second such line of the same call, queue and instant can only be a copy.
    pub(crate) fn happens_once(self) -> bool {
        matches!(self.rank(), 1 | 3 | 4)
    }

    /// At one instant a call enters before anything else happens to it, also when the lines are in another order.
    fn rank(self) -> u8 {
        match self {
            Self::Entered => 1,
            Self::RangOut { .. } | Self::RingCancelled { .. } => 2,
            Self::Connected { .. } => 3,
            Self::Completed { .. } | Self::GaveUp { .. } | Self::FlowedOut { .. } => 4,
            _ => 0,
        }
    }
}

/// Asterisk did not exist at the start of 1999, so a smaller number at the start of a line is not a time.
const FIRST_LOG: Timestamp = Timestamp(915_148_800_000);

/// Events that say nothing about calls or members' time.
const OTHERS: [&str; 9] = [
    "QUEUESTART",
    "CONFIGRELOAD",
    "DID",
    "INFO",
    "URL",
    "PENALTY",
    "AGENTDUMP",
    "MEMBERPENALTY",
    "RINGINUSE",
];

#[derive(Debug, Clone)]
pub(crate) struct Columns {
    pub time: usize,
    call: usize,
    queue: usize,
    member: usize,
    event: usize,
    data: Data,
}

#[derive(Debug, Clone)]
enum Data {
    /// All fields from here on.
    From(usize),
    /// These fields, and one that has them all, separated by `|`.
    In(Vec<usize>, Option<usize>),
}

impl Columns {
    /// Finds the columns in a header row; `None` if the row is not a header.
    pub(crate) fn named(row: &[Field<'_>]) -> Option<Result<Self, String>> {
        let names: [&[&str]; 5] = [
            &["time", "timestamp", "epoch", "eventtime", "datetime", "created"],
            &["callid", "uniqueid"],
            &["queuename", "queue"],
            &["agent", "member", "membername"],
            &["event", "verb", "action"],
        ];
        let places = match rows::columns(row, names)? {
            Ok(places) => places,
            Err(reason) => return Some(Err(reason)),
        };
        let place = |name: &str| rows::column(row, &[name]).ok().flatten();
        let parts: Vec<usize> = (1..=9).map_while(|nth| place(&format!("data{nth}"))).collect();
        let data = match (place("data"), parts.is_empty()) {
            (Some(last), true) if last + 1 == row.len() => Data::From(last),
            (whole, _) => Data::In(parts, whole),
        };
        let [time, call, queue, member, event] = places;
        Some(Ok(Self { time, call, queue, member, event, data }))
    }

    /// Infers the columns of a line without a header from the position of its event. A database may have put a row number in
    /// front.
    pub(crate) fn unnamed(row: &[Field<'_>]) -> Option<Self> {
        let known = |field: &Field<'_>| {
            OTHERS.contains(&field.as_ref()) || matches!(what(field, &[], Notation::default()), Ok(Some(_)))
        };
        // Avoids matching a word in the data of an unknown event.
        let time = |field: &Field<'_>| event_time("time", field, Notation::default());
        let begins = row.first().is_some_and(|first| time(first).is_ok_and(|(at, _)| at >= FIRST_LOG));
        let event = (4..row.len().min(8)).find(|place| known(&row[*place]))?;
        (!matches!(time(&row[event - 4]), Err(RowError::Unread(_))) && (event == 4 || !begins)).then_some(
            Self {
                time: event - 4,
                call: event - 3,
                queue: event - 2,
                member: event - 1,
                event,
                data: Data::From(event + 1),
            },
        )
    }

    fn data<'a>(&self, row: &'a [Field<'_>]) -> Vec<&'a str> {
        let at = |place: &usize| row.get(*place).map_or("", AsRef::as_ref);
        let mut data: Vec<&str> = match &self.data {
            Data::From(first) => row.iter().skip(*first).map(AsRef::as_ref).collect(),
            Data::In(parts, _) => parts.iter().map(at).collect(),
        };
        if let Data::In(_, Some(whole)) = &self.data
            && data.iter().all(|it| it.is_empty())
        {
            data = vec![at(whole)];
        }
        while data.last().is_some_and(|last| last.is_empty()) {
            data.pop();
        }
        match data[..] {
            [whole] if whole.contains('|') => whole.split('|').map(str::trim).collect(),
            _ => data,
        }
    }

    /// The event of a row; `None` if it is irrelevant.
    pub(crate) fn read(&self, row: &[Field<'_>], notation: Notation) -> Result<Option<Event>, RowError> {
        let last = [self.time, self.call, self.queue, self.member, self.event].into_iter().max().unwrap_or(0);
        if row.len() <= last {
            return Err(RowError::Unread(format!(
                "expected at least {} fields, found {}",
                last + 1,
                row.len()
            )));
        }
        let (at, instant) = event_time("time", &row[self.time], notation)?;
        let Some(what) = what(&row[self.event], &self.data(row), notation)? else { return Ok(None) };
        let needed = |name: &str, place: usize| match row[place].as_ref() {
            "" | "NONE" => Err(RowError::Unread(format!("{name}: this is empty"))),
            text => Ok(text.to_owned()),
        };
        let some = |place: usize| match row[place].as_ref() {
            "NONE" => String::new(),
            text => text.to_owned(),
        };
        let of_call = what.rank() > 0;
        let of_member =
            !matches!(what, QueueEvent::Entered | QueueEvent::GaveUp { .. } | QueueEvent::FlowedOut { .. });
        let queue = if of_call { needed("queue", self.queue)? } else { some(self.queue) };
        Ok(Some(Event {
            at,
            instant,
            call: if of_call { needed("call id", self.call)? } else { String::new() },
            // Asterisk's queue names are case-insensitive.
            queue: queue.to_lowercase(),
            member: if of_member { needed("member", self.member)? } else { String::new() },
            what,
            place: Place::default(),
        }))
    }
}

/// Parses an event; `None` if it is irrelevant.
fn what(event: &str, data: &[&str], notation: Notation) -> Result<Option<QueueEvent>, RowError> {
    let span = |name: &str, place: usize| match data.get(place) {
        None | Some(&"") => Ok(None),
        Some(text) => seconds(name, text, notation).map(Some),
    };
    let rang = match data.first() {
        None | Some(&"") => Ok(None),
        Some(text) => milliseconds("ringtime", text, notation).map(Some),
    };
    Ok(Some(match event.to_ascii_uppercase().as_str() {
        "ENTERQUEUE" => QueueEvent::Entered,
        // The third data field differs between versions, and is only needed to compute when the ringing began.
        "CONNECT" => {
            QueueEvent::Connected { waited: span("holdtime", 0)?, rang: span("ringtime", 2).unwrap_or(None) }
        }
        "COMPLETEAGENT" | "COMPLETECALLER" => {
            QueueEvent::Completed { waited: span("holdtime", 0)?, talked: span("calltime", 1)? }
        }
        "ATTENDEDTRANSFER" if data.first() == Some(&"LINK") => {
            QueueEvent::Completed { waited: span("holdtime", 3)?, talked: span("calltime", 4)? }
        }
        "ATTENDEDTRANSFER" | "BLINDTRANSFER" | "TRANSFER" => {
            QueueEvent::Completed { waited: span("holdtime", 2)?, talked: span("calltime", 3)? }
        }
        "ABANDON" => QueueEvent::GaveUp { waited: span("waittime", 2)? },
        "EXITWITHTIMEOUT" | "EXITEMPTY" | "WITHDRAW" => {
            QueueEvent::FlowedOut { waited: span("waittime", 2)? }
        }
        "EXITWITHKEY" => QueueEvent::FlowedOut { waited: span("waittime", 3)? },
        "SYSCOMPAT" => QueueEvent::FlowedOut { waited: None },
        "RINGNOANSWER" => QueueEvent::RangOut { rang: rang? },
        "RINGCANCELED" => QueueEvent::RingCancelled { rang: rang? },
        "ADDMEMBER" => QueueEvent::Added { paused: data.first() == Some(&"PAUSED") },
        "REMOVEMEMBER" => QueueEvent::Removed,
        "AGENTLOGIN" | "AGENTCALLBACKLOGIN" => QueueEvent::SignedIn,
        "AGENTLOGOFF" | "AGENTCALLBACKLOGOFF" => QueueEvent::SignedOut { after: span("logintime", 1)? },
        "PAUSE" | "PAUSEALL" => QueueEvent::Paused,
        "UNPAUSE" | "UNPAUSEALL" => QueueEvent::Returned,
        other if OTHERS.contains(&other) => return Ok(None),
        "" => return Err(RowError::Unread("event: this is empty".to_owned())),
        _ => return Err(RowError::Unread(format!("event: Asterisk has no `{event}`"))),
    }))
}

/// Combines the events, given in log order, into the log's content.
pub(crate) fn tell(mut events: Vec<Event>) -> LogContent {
    events.sort_by_key(|event| (event.at, event.what.rank()));
    let joined = names::join(&mut events);
    let (mut visits, mut members) = (Visits::default(), Members::of(&events));
    for event in &events {
        // Before the visit is closed: its start shows since when a member has let it wait.
        members.take(event, visits.entered(event));
        visits.take(event);
    }
    let (presence, serves) = members.told(events.last().map_or(Timestamp(0), |last| last.at));
    let (calls, cut_off, cut_off_lines) = visits.told();
    let instants = events.iter().all(|event| event.instant);
    LogContent { calls, cut_off, cut_off_lines, presence, serves, joined, instants, ..LogContent::default() }
}

type By<T> = BTreeMap<String, T>;
