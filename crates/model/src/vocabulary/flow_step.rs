//! The IVR steps of a flow, between the greeting and the queue: menus, digit collection, branches.

use std::fmt;

use super::{CalendarId, Destination, Millis};

pub const FLOW_STEPS_MAX: usize = 50;
/// Digits that a caller types in one step, at most.
pub const DIGITS_MAX: u32 = 30;

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct FlowStep {
    pub name: String,
    pub act: StepAction,
    pub ways: Vec<StepWay>,
    /// The target when no branch matches.
    pub otherwise: StepTarget,
}

/// The action of an IVR step, and its possible outcomes.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum StepAction {
    /// Plays a prompt. No outcome.
    Say {
        /// Its name in the prompt library.
        prompt: String,
    },
    /// The caller sends a DTMF digit, which is the outcome.
    Menu(Asking),
    /// Collects digits. The outcome is [`StepAction::NOTHING`] when the caller enters none.
    Digits {
        /// The prompt, timeout and number of tries.
        asking: Asking,
        count_min: u32,
        /// The maximum number of digits. Reaching it ends the step; `#` ends it earlier.
        count_max: u32,
        /// Whether the digits are secret, and never stored or logged.
        secret: bool,
    },
    /// Asks for a rating, which is the outcome; [`StepAction::NOTHING`] when the caller gives none.
    Rating {
        /// The prompt, timeout and number of tries.
        asking: Asking,
        scale: RatingScale,
    },
    /// Checks a calendar. The outcome is [`StepAction::OPEN`] or [`StepAction::CLOSED`].
    Hours { calendar_id: CalendarId },
    /// Sets the language of the caller's prompts. No outcome.
    Language {
        /// Its code, as `de`.
        language: String,
    },
    /// Changes the caller's priority. No outcome.
    Priority {
        /// What is added to the priority of queues; a smaller number is served first.
        by: i32,
    },
    /// Branches on a telephone number or the caller's digits; the longest matching prefix wins.
    Number { of: NumberOf },
    /// A CRM lookup supplies the outcome, which is [`StepAction::FAILED`] when it does not answer in time.
    Lookup { url: String, wait_ms: Millis },
    /// The caller talks to a voice bot, whose answer is the outcome. Without one, the caller goes to the flow's queue.
    Bot(VoiceBot),
}

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct VoiceBot {
    /// The bot's WebSocket URL.
    pub url: String,
    pub parameters: Vec<BotParameter>,
    /// How long both parties may be silent.
    pub silence_ms: Millis,
    /// How long the conversation may last.
    pub limit_ms: Millis,
    /// The answer of a bot that closes the stream without a result. Empty if that is a failure.
    pub close_answer: String,
}

/// One of the `customParameters` that a bot gets at the start of a stream.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct BotParameter {
    pub name: String,
    pub value: String,
}

impl VoiceBot {
    /// The answer by which a bot says that the caller needs no agent.
    pub const RESOLVED: &'static str = "resolved";
    pub const SILENCE_DEFAULT: Millis = Millis::from_secs(10);
    pub const LIMIT_DEFAULT: Millis = Millis::from_secs(300);
    /// The parameters that media sets for each call.
    pub const CALL_PARAMETERS: [&'static str; 5] =
        ["contact_id", "company_id", "caller", "dialled", "language"];

    /// A bot with the default limits.
    pub fn at(url: impl Into<String>) -> Self {
        Self {
            url: url.into(),
            parameters: Vec::new(),
            silence_ms: Self::SILENCE_DEFAULT,
            limit_ms: Self::LIMIT_DEFAULT,
            close_answer: String::new(),
        }
    }
}

impl fmt::Display for VoiceBot {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (silence, limit) = (self.silence_ms.0 / 1_000, self.limit_ms.0 / 1_000);
        write!(f, "bot {} (silence {silence} s, limit {limit} s", self.url)?;
        for BotParameter { name, value } in &self.parameters {
            write!(f, ", {name} = {value}")?;
        }
        if !self.close_answer.is_empty() {
            write!(f, ", close → {}", self.close_answer)?;
        }
        f.write_str(")")
    }
}

/// How the caller is prompted for DTMF digits.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Asking {
    /// The prompt, which a key press interrupts. Empty for none.
    pub prompt: String,
    /// How long the step waits for the next key once the prompt is over.
    pub wait_ms: Millis,
    /// How often the caller is asked.
    pub tries: u32,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default)]
pub enum RatingScale {
    /// Satisfaction, from 1 to 5.
    #[default]
    Csat,
    /// The likelihood to recommend, from 0 to 10.
    Nps,
}

impl RatingScale {
    /// Every scale, in declaration order.
    pub const ALL: [Self; 2] = [Self::Csat, Self::Nps];

    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Csat => "csat",
            Self::Nps => "nps",
        }
    }

    /// The rating that DTMF digits stand for, if it is on the scale.
    pub fn rating(self, digits: &str) -> Option<u8> {
        let mut ratings = if self == Self::Csat { 1..=5_u8 } else { 0..=10 };
        ratings.find(|rating| rating.to_string() == digits)
    }
}

/// The source of the digits that select a branch.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default)]
pub enum NumberOf {
    #[default]
    Caller,
    Dialled,
    /// What the caller typed last.
    Digits,
}

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct StepWay {
    /// The outcome that selects this branch.
    pub when: String,
    pub way: StepTarget,
}

/// Where a contact goes after a step.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum StepTarget {
    /// Another step of the flow, by its name.
    Step(String),
    To(Destination),
}

impl NumberOf {
    /// Every source, in declaration order.
    pub const ALL: [NumberOf; 3] = [Self::Caller, Self::Dialled, Self::Digits];

    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Caller => "caller",
            Self::Dialled => "dialled",
            Self::Digits => "digits",
        }
    }
}

impl StepAction {
    pub const OPEN: &'static str = "open";
    pub const CLOSED: &'static str = "closed";
    /// The outcome when the caller pressed no key.
    pub const NOTHING: &'static str = "nothing";
    /// The outcome when a CRM lookup did not answer.
    pub const FAILED: &'static str = "failed";

    /// How the caller is prompted for digits; `None` for a step without input.
    pub fn asking(&self) -> Option<&Asking> {
        match self {
            Self::Menu(asking) | Self::Digits { asking, .. } | Self::Rating { asking, .. } => Some(asking),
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
    /// The target for an outcome. For a number, the longest matching prefix wins.
    pub fn way(&self, outcome: &str) -> &StepTarget {
        let fits = |it: &&StepWay| match self.act {
            StepAction::Number { .. } => outcome.starts_with(&it.when),
            _ => it.when == outcome,
        };
        let found = self.ways.iter().filter(fits).max_by_key(|it| it.when.len());
        found.map_or(&self.otherwise, |it| &it.way)
    }

    /// Every branch, with its path in the configuration document.
    pub fn all_ways(&self) -> impl Iterator<Item = (String, &StepTarget)> {
        let named = self.ways.iter().enumerate().map(|(index, it)| (format!(".on[{index}]"), &it.way));
        named.chain([(String::new(), &self.otherwise)])
    }

    /// The branches that a contact can take without a key press.
    pub fn ways_by_itself(&self) -> impl Iterator<Item = &StepTarget> {
        let asks = self.act.asking().is_some();
        let silent = matches!(self.act, StepAction::Digits { .. } | StepAction::Rating { .. })
            .then(|| self.way(StepAction::NOTHING));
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
            StepAction::Rating { asking, scale } => write!(f, "rating {} {}", scale.as_str(), asking.prompt)?,
            StepAction::Hours { calendar_id } => write!(f, "hours {calendar_id}")?,
            StepAction::Language { language } => write!(f, "language {language}")?,
            StepAction::Priority { by } => write!(f, "priority {by:+}")?,
            StepAction::Number { of } => write!(f, "number {}", of.as_str())?,
            StepAction::Lookup { url, .. } => write!(f, "lookup {url}")?,
            StepAction::Bot(bot) => write!(f, "{bot}")?,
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
