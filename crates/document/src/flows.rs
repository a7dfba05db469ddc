//! The IVR steps of flows in a configuration document.

use serde_saphyr::Spanned;
use trunkline_model::vocabulary::{
    Asking, BotParameter, Destination, FlowStep, Millis, NumberOf, QueueId, RatingScale, StepAction,
    StepTarget, StepWay, VoiceBot,
};

use super::lower::{Lower, unplaced};
use super::schema::{self, DocumentSchema, Text};

/// How long a caller has for a key.
const KEY_WITHIN: Millis = Millis(5_000);
/// How often a caller is asked.
const TRIES: u32 = 3;
/// The default timeout of a CRM lookup.
const ANSWER_WITHIN: Millis = Millis(2_000);

impl Lower {
    pub(super) fn flow_steps(
        &mut self,
        at: &str,
        nodes: &[Spanned<schema::FlowStep>],
        queue_id: &QueueId,
    ) -> Vec<FlowStep> {
        let names: Vec<&str> = nodes.iter().map(|node| node.value.name.value.as_str()).collect();
        let mut next = 0;
        let steps = self.all(at, nodes, |it, at, node| {
            next += 1;
            let then = match names.get(next) {
                Some(name) => StepTarget::Step((*name).to_owned()),
                None => StepTarget::To(Destination::Queue(queue_id.clone())),
            };
            it.flow_step(at, node, then)
        });
        unplaced(steps)
    }

    fn flow_step(&mut self, at: &str, node: &schema::FlowStep, then: StepTarget) -> FlowStep {
        let schema::FlowStep {
            name,
            say,
            menu,
            digits,
            rating,
            hours,
            language,
            priority,
            number,
            lookup,
            bot,
            on,
            next,
            to,
        } = node;
        let mut acts = Vec::new();
        acts.extend(say.as_ref().map(|it| StepAction::Say { prompt: self.text(at, "say", it) }));
        acts.extend(menu.as_ref().map(|it| self.one(format!("{at}.menu"), it, Self::menu).wanted));
        acts.extend(digits.as_ref().map(|it| self.one(format!("{at}.digits"), it, Self::digits).wanted));
        acts.extend(rating.as_ref().map(|it| self.one(format!("{at}.rating"), it, Self::rating).wanted));
        acts.extend(hours.as_ref().map(|it| StepAction::Hours { calendar_id: self.id(at, "hours", it) }));
        acts.extend(
            language.as_ref().map(|it| StepAction::Language { language: self.text(at, "language", it) }),
        );
        acts.extend(
            priority
                .as_ref()
                .map(|it| StepAction::Priority { by: self.whole(at, "priority", Some(it), "a priority") }),
        );
        acts.extend(number.as_ref().map(|it| StepAction::Number {
            of: self.word(at, "number", Some(it), &NumberOf::ALL, |it| it.as_str()),
        }));
        acts.extend(lookup.as_ref().map(|it| self.one(format!("{at}.lookup"), it, Self::lookup).wanted));
        acts.extend(bot.as_ref().map(|it| self.one(format!("{at}.bot"), it, Self::bot).wanted));
        if acts.len() != 1 {
            let why =
                "a step has one of say, menu, digits, rating, hours, language, priority, number, lookup, bot";
            self.problem(at.to_owned(), why);
        }
        let ways = self.all(&format!("{at}.on"), on, |it, at, node| StepWay {
            when: it.text(at, "is", &node.is),
            way: it.way(at, node.next.as_ref(), node.to.as_ref()).unwrap_or_else(|| then.clone()),
        });
        FlowStep {
            name: self.text(at, "name", name),
            act: acts.into_iter().next().unwrap_or(StepAction::Priority { by: 0 }),
            ways: unplaced(ways),
            otherwise: self.way(at, next.as_ref(), to.as_ref()).unwrap_or(then),
        }
    }

    fn way(
        &mut self,
        at: &str,
        next: Option<&Text>,
        to: Option<&Spanned<schema::Destination>>,
    ) -> Option<StepTarget> {
        match (next, to) {
            (None, None) => None,
            (Some(next), None) => Some(StepTarget::Step(self.text(at, "next", next))),
            (None, Some(to)) => Some(StepTarget::To(self.one(format!("{at}.to"), to, Self::place).wanted)),
            (Some(_), Some(_)) => {
                self.problem(at.to_owned(), "a way leads to another step or out of the flow: say next or to");
                None
            }
        }
    }

    fn asking(
        &mut self,
        at: &str,
        prompt: Option<&Text>,
        wait: Option<&Text>,
        tries: Option<&DocumentSchema>,
    ) -> Asking {
        Asking {
            prompt: self.optional_text(at, "prompt", prompt),
            wait_ms: self.span_or(at, "wait", wait, KEY_WITHIN),
            tries: tries.map_or(TRIES, |it| self.whole(at, "tries", Some(it), "a number of times: 1, 2, …")),
        }
    }

    fn menu(&mut self, at: &str, node: &schema::Menu) -> StepAction {
        StepAction::Menu(self.asking(at, node.prompt.as_ref(), node.wait.as_ref(), node.tries.as_ref()))
    }

    fn digits(&mut self, at: &str, node: &schema::Digits) -> StepAction {
        let count = "a number of digits: 1, 2, …";
        StepAction::Digits {
            asking: self.asking(at, node.prompt.as_ref(), node.wait.as_ref(), node.tries.as_ref()),
            count_min: node.least.as_ref().map_or(1, |it| self.whole(at, "least", Some(it), count)),
            count_max: self.whole(at, "most", Some(&node.most), count),
            secret: node.secret,
        }
    }

    fn rating(&mut self, at: &str, node: &schema::Rating) -> StepAction {
        StepAction::Rating {
            asking: self.asking(at, node.prompt.as_ref(), node.wait.as_ref(), node.tries.as_ref()),
            scale: self
                .one_of(at, "scale", Some(&node.scale), &RatingScale::ALL, RatingScale::as_str)
                .unwrap_or_default(),
        }
    }

    fn lookup(&mut self, at: &str, node: &schema::Lookup) -> StepAction {
        StepAction::Lookup {
            url: self.text(at, "url", &node.url),
            wait_ms: self.span_or(at, "wait", node.wait.as_ref(), ANSWER_WITHIN),
        }
    }

    fn bot(&mut self, at: &str, node: &schema::Bot) -> StepAction {
        let parameters = self.all(&format!("{at}.parameters"), &node.parameters, |it, at, node| {
            BotParameter { name: it.text(at, "name", &node.name), value: it.text(at, "value", &node.value) }
        });
        StepAction::Bot(VoiceBot {
            url: self.text(at, "url", &node.url),
            parameters: unplaced(parameters),
            silence_ms: self.span_or(at, "silence", node.silence.as_ref(), VoiceBot::SILENCE_DEFAULT),
            limit_ms: self.span_or(at, "limit", node.limit.as_ref(), VoiceBot::LIMIT_DEFAULT),
            close_answer: self.optional_text(at, "close_answer", node.close_answer.as_ref()),
        })
    }
}
