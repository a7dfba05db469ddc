//! Rules for IVR steps: every step is reachable, a caller who presses nothing reaches an end, and an agent is reachable.

use std::collections::BTreeSet;

use super::Check;
use trunkline_model::facts::Flow;
use trunkline_model::vocabulary::{
    Asking, DIGITS_MAX, Destination, FLOW_STEPS_MAX, FlowStep, Key, Millis, PRIORITIES, StepAction,
    StepTarget, VoiceBot,
};

/// The longest step name, and the longest answer of a CRM lookup.
const WORD_LEN_MAX: usize = 40;
const URL_LEN_MAX: usize = 500;
/// The words by which an author would try to send those callers elsewhere that always go from a bot to the queue.
const BOT_ESCAPES: [&str; 5] = ["0", "zero_out", "silence", "time_limit", "failed"];
const PARAMETER_COUNT_MAX: usize = 20;
const PARAMETER_LEN_MAX: usize = 500;

impl Check<'_> {
    pub(super) fn flow_steps(&mut self, path: &str, flow: &Flow) {
        self.survey(path, flow);
        let steps = &flow.steps;
        if steps.len() > FLOW_STEPS_MAX {
            let why = format!("{} steps are listed, at most {FLOW_STEPS_MAX} can be", steps.len());
            return self.problem(format!("{path}.steps"), why);
        }
        for (index, step) in steps.iter().enumerate() {
            let at = format!("{path}.steps[{index}]");
            if !word(&step.name) {
                let why = format!(
                    "a step's name is 1 to {WORD_LEN_MAX} of a-z, A-Z, 0-9, `-`, `_`: `{}`",
                    step.name
                );
                self.problem(format!("{at}.name"), why);
            } else if steps[..index].iter().any(|it| it.name == step.name) {
                self.problem(format!("{at}.name"), format!("step {} is defined twice", step.name));
            }
            self.act(&at, flow, step);
            self.outcomes(&at, step);
            for (way, to) in step.all_ways() {
                if let StepTarget::Step(name) = to
                    && !steps.iter().any(|it| it.name == *name)
                {
                    self.problem(format!("{at}{way}.next"), format!("no step {name} is defined"));
                }
            }
        }
        self.reached(path, flow);
        self.ends(path, steps);
    }

    fn survey(&mut self, path: &str, flow: &Flow) {
        let Some(flow_id) = &flow.survey_flow_id else { return };
        let at = format!("{path}.survey");
        let survey = self.wanted.flows.iter().find(|it| it.wanted.flow_id == *flow_id);
        let owner = survey.map(|it| &it.wanted.company_id);
        self.owned(&at, "flow", flow_id.as_str(), owner, &flow.company_id);
        if *flow_id == flow.flow_id {
            self.problem(at, "a flow cannot be its own survey");
        }
    }

    fn act(&mut self, at: &str, flow: &Flow, step: &FlowStep) {
        match &step.act {
            StepAction::Say { prompt } if prompt.is_empty() => {
                self.problem(format!("{at}.say"), "a step without a prompt says nothing");
            }
            StepAction::Say { prompt } => self.prompt(format!("{at}.say"), prompt),
            StepAction::Menu(asking) => self.asking(&format!("{at}.menu"), asking),
            StepAction::Rating { asking, .. } => self.asking(&format!("{at}.rating"), asking),
            StepAction::Digits { asking, count_min, count_max, .. } => {
                self.asking(&format!("{at}.digits"), asking);
                if !(1..=*count_max).contains(count_min) || *count_max > DIGITS_MAX {
                    let why = format!("expected 1 to {DIGITS_MAX} digits, the least before the most");
                    self.problem(format!("{at}.digits"), why);
                }
            }
            StepAction::Hours { calendar_id } => {
                self.calendar_known(&format!("{at}.hours"), Some(calendar_id))
            }
            StepAction::Language { language } => {
                let code = (2..=8).contains(&language.len())
                    && language.bytes().all(|b| b.is_ascii_lowercase() || b == b'-');
                if !code {
                    let why = format!("`{language}` is no code of a language: expected as de or pt-br");
                    self.problem(format!("{at}.language"), why);
                }
            }
            StepAction::Priority { by } => {
                if !PRIORITIES.contains(by) {
                    let why = format!("{by} is outside {} to {}", PRIORITIES.start(), PRIORITIES.end());
                    self.problem(format!("{at}.priority"), why);
                }
            }
            StepAction::Number { .. } => {}
            StepAction::Lookup { url, wait_ms } => {
                if !is_url(url, "http") {
                    let why = format!("`{url}` is no address: expected as https://crm.example.net/callers");
                    self.problem(format!("{at}.lookup.url"), why);
                }
                self.span(format!("{at}.lookup.wait"), *wait_ms, Millis(200), Millis(10_000));
            }
            StepAction::Bot(bot) => self.bot(&format!("{at}.bot"), flow, bot),
        }
    }

    fn bot(&mut self, at: &str, flow: &Flow, bot: &VoiceBot) {
        let company = self.wanted.companies.iter().find(|it| it.wanted.company_id == flow.company_id);
        if company.is_some_and(|it| !it.wanted.speech.bots_allowed) {
            let why = format!("{} has not consented to voice bots: set `speech.allow_bots`", flow.company_id);
            self.problem(at.to_owned(), why);
        }
        let authority = bot.url.split(['/', '?']).nth(2).unwrap_or_default();
        let port = authority.rsplit_once(':').map(|(_, port)| port).filter(|it| !it.ends_with(']'));
        // Braces would be placeholders, which a URL does not have.
        if !is_url(&bot.url, "ws")
            || port.is_some_and(|it| it.parse::<u16>().is_err())
            || bot.url.contains('{')
        {
            let why = format!("`{}` is no WebSocket URL: expected as wss://bots.example.net/orders", bot.url);
            self.problem(format!("{at}.url"), why);
        }
        self.span(format!("{at}.silence"), bot.silence_ms, Millis::from_secs(3), Millis::from_secs(60));
        self.span(format!("{at}.limit"), bot.limit_ms, Millis::from_secs(10), Millis::from_secs(1_800));
        let no_word = |text: &str| format!("`{text}` is not 1 to {WORD_LEN_MAX} of a-z, A-Z, 0-9, `-`, `_`");
        if !bot.close_answer.is_empty() && !word(&bot.close_answer) {
            self.problem(format!("{at}.close_answer"), no_word(&bot.close_answer));
        }
        if bot.parameters.len() > PARAMETER_COUNT_MAX {
            let why = format!("a bot has at most {PARAMETER_COUNT_MAX} parameters");
            return self.problem(format!("{at}.parameters"), why);
        }
        for (index, parameter) in bot.parameters.iter().enumerate() {
            let (at, name) = (format!("{at}.parameters[{index}]"), parameter.name.as_str());
            if !word(name) {
                self.problem(format!("{at}.name"), no_word(name));
            } else if VoiceBot::CALL_PARAMETERS.contains(&name) {
                self.problem(format!("{at}.name"), format!("parameter {name} is set for each call"));
            } else if bot.parameters[..index].iter().any(|it| it.name == name) {
                self.problem(format!("{at}.name"), format!("{name} is listed twice"));
            }
            if parameter.value.chars().count() > PARAMETER_LEN_MAX {
                let why = format!("a parameter's value has at most {PARAMETER_LEN_MAX} characters");
                self.problem(format!("{at}.value"), why);
            }
        }
    }

    fn asking(&mut self, at: &str, asking: &Asking) {
        self.prompt(format!("{at}.prompt"), &asking.prompt);
        self.span(format!("{at}.wait"), asking.wait_ms, Millis(1_000), Millis(60_000));
        if !(1..=10).contains(&asking.tries) {
            self.problem(format!("{at}.tries"), "a caller is asked 1 to 10 times");
        }
    }

    /// Each branch must match a possible outcome of the step.
    fn outcomes(&mut self, at: &str, step: &FlowStep) {
        for (index, way) in step.ways.iter().enumerate() {
            let (path, when) = (format!("{at}.on[{index}].is"), way.when.as_str());
            if step.ways[..index].iter().any(|it| it.when == when) {
                self.problem(path.clone(), format!("{when} is listed twice"));
            }
            let beginning = |text: &str| {
                let digits = text.strip_prefix('+').unwrap_or(text);
                (1..=15).contains(&digits.len()) && digits.bytes().all(|b| b.is_ascii_digit())
            };
            let (fits, expected) = match &step.act {
                StepAction::Menu(_) => {
                    (when.parse::<Key>().is_ok(), "a key of a telephone: 0 to 9, `*`, `#`")
                }
                StepAction::Digits { .. } => {
                    (when == StepAction::NOTHING, "`nothing`: the caller typed no digits")
                }
                StepAction::Rating { scale, .. } => (
                    when == StepAction::NOTHING || scale.rating(when).is_some(),
                    "a rating of the scale, or `nothing`",
                ),
                StepAction::Hours { .. } => {
                    ([StepAction::OPEN, StepAction::CLOSED].contains(&when), "`open` or `closed`")
                }
                StepAction::Number { .. } => (beginning(when), "how a number begins, as +4930"),
                StepAction::Lookup { .. } => (word(when), "a word that the program answers, or `failed`"),
                StepAction::Bot(_) => (
                    word(when) && !BOT_ESCAPES.contains(&when),
                    "a word that the bot answers; 0, silence, the time limit and a failure always lead to the flow's queue",
                ),
                StepAction::Say { .. } | StepAction::Language { .. } | StepAction::Priority { .. } => {
                    (false, "nothing here: this step has one way")
                }
            };
            if !fits {
                self.problem(path, format!("`{when}` cannot come out of this step: expected {expected}"));
            }
        }
    }

    /// Every step can be reached, and from the first one a person can.
    fn reached(&mut self, path: &str, flow: &Flow) {
        let steps = &flow.steps;
        let Some(first) = steps.first() else { return };
        let (mut seen, mut next) = (BTreeSet::from([first.name.as_str()]), vec![first]);
        let mut person = false;
        while let Some(step) = next.pop() {
            // The caller can always leave a bot for the flow's queue.
            person |= matches!(step.act, StepAction::Bot(_));
            for (_, way) in step.all_ways() {
                match way {
                    StepTarget::To(to) => person |= leads_to_person(to),
                    StepTarget::Step(name) if seen.insert(name) => {
                        next.extend(steps.iter().find(|it| it.name == *name));
                    }
                    StepTarget::Step(_) => {}
                }
            }
        }
        for (index, step) in steps.iter().enumerate().filter(|(_, it)| !seen.contains(it.name.as_str())) {
            let why = format!("never taken: no way leads to step {}", step.name);
            self.problem(format!("{path}.steps[{index}]"), why);
        }
        // A survey follows the agent, so it need not reach another person. Nor need a campaign's notice.
        let surveys =
            self.wanted.flows.iter().any(|it| it.wanted.survey_flow_id.as_ref() == Some(&flow.flow_id));
        if !person && !surveys && self.takes_callers(flow) {
            let why = "no person can be reached from here: no way leads to a queue, a number or a callback";
            self.problem(format!("{path}.steps"), why);
        }
    }

    /// A caller who presses nothing comes to an end.
    fn ends(&mut self, path: &str, steps: &[FlowStep]) {
        // The steps that remain after repeatedly removing those whose no-input paths all end.
        let mut round: BTreeSet<&str> = steps.iter().map(|it| it.name.as_str()).collect();
        loop {
            let goes_on = |it: &FlowStep| {
                it.ways_by_itself()
                    .any(|way| matches!(way, StepTarget::Step(name) if round.contains(name.as_str())))
            };
            let left = steps.iter().filter(|it| round.contains(it.name.as_str()) && goes_on(it));
            let left: BTreeSet<&str> = left.map(|it| it.name.as_str()).collect();
            if left.len() == round.len() {
                break;
            }
            round = left;
        }
        if let Some(index) = steps.iter().position(|it| round.contains(it.name.as_str())) {
            let names: Vec<&str> = round.into_iter().collect();
            let why = format!("a caller who presses nothing goes round for ever: {}", names.join(", "));
            self.problem(format!("{path}.steps[{index}]"), why);
        }
    }
}

/// Whether `url` has a host, no credentials, and the scheme `scheme` or its form with TLS.
fn is_url(url: &str, scheme: &str) -> bool {
    let rest =
        url.strip_prefix(scheme).and_then(|it| it.strip_prefix("s://").or_else(|| it.strip_prefix("://")));
    let plain = |it: &str| it.bytes().all(|b| b.is_ascii_graphic()) && !it.contains('@');
    rest.is_some_and(|it| !it.is_empty() && !it.starts_with('/') && plain(it)) && url.len() <= URL_LEN_MAX
}

fn word(text: &str) -> bool {
    (1..=WORD_LEN_MAX).contains(&text.len())
        && text.bytes().all(|b| b.is_ascii_alphanumeric() || b == b'-' || b == b'_')
}

fn leads_to_person(to: &Destination) -> bool {
    match to {
        Destination::Queue(_) | Destination::Flow(_) | Destination::Number(_) | Destination::Callback(_) => {
            true
        }
        Destination::Voicemail(_) | Destination::End { .. } => false,
    }
}
