//! The IVR steps of a flow, between the greeting and the queue: menus, digit collection, branches.

use std::fmt;

use super::{CalendarId, Destination, Millis};

/// Steps of one flow, at most.
pub const FLOW_STEPS_MAX: usize = 50;
/// Digits that a caller types in one step, at most.
pub const DIGITS_MAX: u32 = 30;

/// A step of a flow.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct FlowStep {
    /// Its name within the flow.
    pub name: String,
    /// What happens in it.
    pub act: StepAction,
    /// Where the contact goes from here, by what came out.
    pub ways: Vec<StepWay>,
    /// Where it goes when none of them fits.
    pub otherwise: StepTarget,
}

/// The action of an IVR step, and its possible outcomes.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum StepAction {
    /// The caller hears a prompt. Nothing comes out.
    Say {
        /// Its name in the prompt library.
        prompt: String,
    },
    /// The caller sends a DTMF digit, which comes out.
    Menu(Asking),
    /// The caller types digits. [`StepAction::NOTHING`] comes out when it does not.
    Digits {
        /// How it is asked.
        asking: Asking,
        /// How many digits it types.
        count_min: u32,
        /// The last one ends the step; before that, `#` does.
        count_max: u32,
        /// Whether the digits are written down nowhere.
        secret: bool,
    },
    /// [`StepAction::OPEN`] or [`StepAction::CLOSED`] comes out, by a calendar.
    Hours {
        /// The calendar.
        calendar_id: CalendarId,
    },
    /// From now on the caller hears prompts in this language. Nothing comes out.
    Language {
        /// Its code, as `de`.
        language: String,
    },
    /// From now on the caller is served earlier or later. Nothing comes out.
    Priority {
        /// What is added to the priority of queues; a smaller number is served first.
        by: i32,
    },
    /// A telephone number or the caller's digits decide: the longest beginning among the ways counts.
    Number {
        /// Which.
        of: NumberOf,
    },
    /// A program of the company says what comes out. [`StepAction::FAILED`] does when it does not answer in time.
    Lookup {
        /// Where it is asked.
        url: String,
        /// How long it has.
        wait_ms: Millis,
    },
}

/// How a caller is asked for keys.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Asking {
    /// What it hears. A key cuts it short. Empty for nothing.
    pub prompt: String,
    /// How long the step waits for the next key once the prompt is over.
    pub wait_ms: Millis,
    /// How often the caller is asked.
    pub tries: u32,
}

/// Where digits come from that decide about a way.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default)]
pub enum NumberOf {
    /// The caller's number.
    #[default]
    Caller,
    /// The number that was dialled.
    Dialled,
    /// What the caller typed last.
    Digits,
}

/// One way from a step.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct StepWay {
    /// What has to come out.
    pub when: String,
    /// Where it leads.
    pub way: StepTarget,
}

/// Where a contact goes after a step.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum StepTarget {
    /// Another step of the flow, by its name.
    Step(String),
    /// Out of the flow.
    To(Destination),
}

impl NumberOf {
    /// Every source, in declaration order.
    pub const ALL: [NumberOf; 3] = [Self::Caller, Self::Dialled, Self::Digits];

    /// The word used in documents.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Caller => "caller",
            Self::Dialled => "dialled",
            Self::Digits => "digits",
        }
    }
}

impl StepAction {
    /// Comes out when a calendar is open.
    pub const OPEN: &'static str = "open";
    /// Comes out when a calendar is closed.
    pub const CLOSED: &'static str = "closed";
    /// Comes out when a caller pressed no key.
    pub const NOTHING: &'static str = "nothing";
    /// Comes out when a program did not answer.
    pub const FAILED: &'static str = "failed";

    /// How the caller is asked for keys; `None` for a step that goes on by itself.
    pub fn asking(&self) -> Option<&Asking> {
        match self {
            Self::Menu(asking) | Self::Digits { asking, .. } => Some(asking),
            _ => None,
        }
    }

    /// The prompt of the step; empty for none.
    pub fn prompt(&self) -> &str {
        match self {
            Self::Say { prompt } => prompt,
            other => other.asking().map_or("", |asking| &asking.prompt),
        }
    }
}

impl FlowStep {
    /// The way that something leads which came out. Of a number, the longest beginning counts.
    pub fn way(&self, outcome: &str) -> &StepTarget {
        let fits = |it: &&StepWay| match self.act {
            StepAction::Number { .. } => outcome.starts_with(&it.when),
            _ => it.when == outcome,
        };
        let found = self.ways.iter().filter(fits).max_by_key(|it| it.when.len());
        found.map_or(&self.otherwise, |it| &it.way)
    }

    /// Every way, with the place in the document of each.
    pub fn all_ways(&self) -> impl Iterator<Item = (String, &StepTarget)> {
        let named = self.ways.iter().enumerate().map(|(index, it)| (format!(".on[{index}]"), &it.way));
        named.chain([(String::new(), &self.otherwise)])
    }

    /// The ways that a contact may go without its caller pressing a key.
    pub fn ways_by_itself(&self) -> impl Iterator<Item = &StepTarget> {
        let asks = self.act.asking().is_some();
        let silent = matches!(self.act, StepAction::Digits { .. }).then(|| self.way(StepAction::NOTHING));
        let decided = self.ways.iter().filter(move |_| !asks).map(|it| &it.way);
        decided.chain([silent.unwrap_or(&self.otherwise)])
    }
}

impl fmt::Display for StepTarget {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Step(name) => f.write_str(name),
            Self::To(to) => write!(f, "{to}"),
        }
    }
}

/// As in a list of changes: `choose: menu custom/menu, 1 → number, otherwise que_rest`.
impl fmt::Display for FlowStep {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: ", self.name)?;
        match &self.act {
            StepAction::Say { prompt } => write!(f, "say {prompt}")?,
            StepAction::Menu(asking) => write!(f, "menu {}", asking.prompt)?,
            StepAction::Digits { asking, count_min, count_max, .. } => {
                write!(f, "{count_min} to {count_max} digits {}", asking.prompt)?;
            }
            StepAction::Hours { calendar_id } => write!(f, "hours {calendar_id}")?,
            StepAction::Language { language } => write!(f, "language {language}")?,
            StepAction::Priority { by } => write!(f, "priority {by:+}")?,
            StepAction::Number { of } => write!(f, "number {}", of.as_str())?,
            StepAction::Lookup { url, .. } => write!(f, "lookup {url}")?,
        }
        if let Some(Asking { wait_ms, tries, .. }) = self.act.asking() {
            write!(f, " ({} s, {tries} times)", wait_ms.0 / 1_000)?;
        }
        for StepWay { when, way } in &self.ways {
            write!(f, ", {when} → {way}")?;
        }
        match self.ways.is_empty() {
            true => write!(f, ", then {}", self.otherwise),
            false => write!(f, ", otherwise {}", self.otherwise),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn step(act: StepAction, ways: &[&str]) -> FlowStep {
        let way =
            |when: &&str| StepWay { when: (*when).to_owned(), way: StepTarget::Step((*when).to_owned()) };
        FlowStep {
            name: "one".to_owned(),
            act,
            ways: ways.iter().map(way).collect(),
            otherwise: StepTarget::To(Destination::end()),
        }
    }

    fn asking() -> Asking {
        Asking { prompt: "menu".to_owned(), wait_ms: Millis(5_000), tries: 3 }
    }

    #[test]
    fn the_longest_beginning_of_a_number_counts() {
        let step = step(StepAction::Number { of: NumberOf::Caller }, &["+49", "+4930", "+4"]);
        let led = |number: &str| step.way(number).to_string();
        assert_eq!([led("+493055"), led("+4989"), led("+43"), led("+33")], ["+4930", "+49", "+4", "the end"]);
    }

    #[test]
    fn other_outcomes_fit_as_a_whole() {
        let step = step(StepAction::Menu(asking()), &["1", "12"]);
        assert_eq!([step.way("1").to_string(), step.way("2").to_string()], ["1", "the end"]);
        assert_eq!(step.to_string(), "one: menu menu (5 s, 3 times), 1 → 1, 12 → 12, otherwise the end");
    }

    #[test]
    fn a_silent_caller_goes_one_way_and_a_calendar_decides_by_itself() {
        let by_itself = |it: &FlowStep| it.ways_by_itself().map(ToString::to_string).collect::<Vec<_>>();
        assert_eq!(by_itself(&step(StepAction::Menu(asking()), &["1"])), ["the end"]);
        let digits = StepAction::Digits { asking: asking(), count_min: 1, count_max: 4, secret: false };
        assert_eq!(by_itself(&step(digits.clone(), &[StepAction::NOTHING])), [StepAction::NOTHING]);
        assert_eq!(by_itself(&step(digits, &[])), ["the end"]);
        let hours = StepAction::Hours { calendar_id: CalendarId::parse("cal_a").unwrap() };
        assert_eq!(by_itself(&step(hours, &[StepAction::CLOSED])), [StepAction::CLOSED, "the end"]);
    }
}
