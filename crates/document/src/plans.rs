//! Queue plans in a configuration document.

use serde_saphyr::Spanned;
use trunkline_model::vocabulary::{
    Ageing, Announcement, Destination, Exit, ExitCause, IdleBasis, LastAgent, Millis, Preset, QueuePlan,
    Ring, Selection, SelectionStrategy, Step, Unserved, VoicemailTerms,
};

use super::lower::Lower;
use super::schema::{self, DocumentSchema, Text};

impl Lower {
    pub(super) fn plan(&mut self, at: &str, node: &schema::Queue) -> QueuePlan {
        let preset = node
            .strategy
            .as_ref()
            .map(|node| self.read(format!("{at}.strategy"), node, Preset::default(), preset));
        let preset = preset.unwrap_or_default();
        let steps = self.all(&format!("{at}.steps"), &node.steps, Self::step);
        QueuePlan {
            tier: self.whole(at, "tier", node.tier.as_ref(), "a tier: 0, 1, 2, …"),
            head_start_ms: self.span_or(at, "head_start", node.head_start.as_ref(), Millis::ZERO),
            ageing: node
                .ageing
                .as_ref()
                .map(|node| self.one(format!("{at}.ageing"), node, Self::ageing).wanted),
            steps: steps.into_iter().map(|placed| placed.wanted).collect(),
            selection: Selection {
                prefer: self.texts(&format!("{at}.prefer"), &node.prefer),
                strategy: preset.strategy,
                idle_since: node.idle_since.as_ref().map_or(preset.idle_since, |node| {
                    self.word(at, "idle_since", Some(node), &IdleBasis::ALL, |it| it.as_str())
                }),
            },
            ring: node
                .ring
                .as_ref()
                .map_or(preset.ring, |node| self.one(format!("{at}.ring"), node, Self::ring).wanted),
            last_agent: node
                .last_agent
                .as_ref()
                .map(|node| self.one(format!("{at}.last_agent"), node, Self::last_agent).wanted),
            pullable: node.pullable,
            exits: self
                .all(&format!("{at}.exits"), &node.exits, Self::exit)
                .into_iter()
                .map(|placed| placed.wanted)
                .collect(),
            channel: node
                .channel
                .as_ref()
                .map(|node| self.channel(format!("{at}.channel"), node))
                .unwrap_or_default(),
        }
    }

    fn ring(&mut self, at: &str, node: &schema::Ring) -> Ring {
        let mut count = |key: &str, node: &Option<DocumentSchema>, otherwise| match node {
            None => otherwise,
            node => self.whole(at, key, node.as_ref(), "a number of phones: 1, 2, …"),
        };
        let at_once = count("at_once", &node.at_once, 1);
        let most = count("most", &node.most, at_once);
        let one_more_every_ms =
            self.span_or(at, "one_more_every", node.one_more_every.as_ref(), Millis::ZERO);
        Ring { at_once, one_more_every_ms, most }
    }

    pub(super) fn announcement(&mut self, at: &str, node: &schema::Announcement) -> Announcement {
        Announcement {
            after_ms: self.span(at, "after", &node.after),
            every_ms: self.span_or(at, "every", node.every.as_ref(), Millis::ZERO),
            prompt: self.text(at, "prompt", &node.prompt),
        }
    }

    fn ageing(&mut self, at: &str, node: &schema::Ageing) -> Ageing {
        let amount = "an amount: 1, 2, …";
        Ageing {
            every_ms: self.span(at, "every", &node.every),
            by: match &node.by {
                None => 1,
                node => self.whole(at, "by", node.as_ref(), amount),
            },
            most: self.whole(at, "most", Some(&node.most), amount),
        }
    }

    fn last_agent(&mut self, at: &str, node: &schema::LastAgent) -> LastAgent {
        LastAgent {
            within_ms: self.span(at, "within", &node.within),
            for_ms: self.span(at, "for", &node.r#for),
            wait_if_busy: node.wait_if_busy,
        }
    }

    fn step(&mut self, at: &str, node: &schema::Step) -> Step {
        let required = node.required_skills.as_ref();
        Step {
            after_ms: self.span(at, "after", &node.after),
            required_skills: required.map(|nodes| self.texts(&format!("{at}.required_skills"), nodes)),
            priority: node.priority.as_ref().map(|node| self.whole(at, "priority", Some(node), "a priority")),
            to: self.leaves_for(at, node),
        }
    }

    /// `overflow: que_rest` is short for `to: { queue: que_rest }`.
    fn leaves_for(&mut self, at: &str, node: &schema::Step) -> Option<Destination> {
        match (&node.overflow, &node.to) {
            (None, None) => None,
            (Some(node), None) => Some(Destination::Queue(self.id(at, "to", node))),
            (None, Some(node)) => Some(self.destination(at, node)),
            (Some(_), Some(_)) => {
                self.problem(at.to_owned(), "a step goes to one place: overflow is short for to");
                None
            }
        }
    }

    fn exit(&mut self, at: &str, node: &schema::Exit) -> Exit {
        let (path, stand_in) = (format!("{at}.when"), ExitCause::Unserved(Unserved::NobodyCan));
        let when = match (&node.when, &node.key) {
            (Some(word), None) => self.read(path, word, stand_in, |text| {
                let known = ExitCause::ALL.into_iter().find(|it| it.to_string() == text);
                known.ok_or_else(|| unknown("cause to leave", text, &ExitCause::ALL.map(|it| it.to_string())))
            }),
            (None, Some(key)) => self.read(path, key, stand_in, |text| text.parse().map(ExitCause::Key)),
            _ => {
                self.problem(at.to_owned(), "an exit says either when it opens, or by which key");
                stand_in
            }
        };
        Exit {
            when,
            after_ms: self.span_or(at, "after", node.after.as_ref(), Millis::ZERO),
            to: node.to.as_ref().map_or(Destination::end(), |node| self.destination(at, node)),
        }
    }

    fn destination(&mut self, at: &str, node: &Spanned<schema::Destination>) -> Destination {
        self.one(format!("{at}.to"), node, Self::place).wanted
    }

    pub(super) fn place(&mut self, at: &str, node: &schema::Destination) -> Destination {
        let schema::Destination { queue, flow, number, callback, voicemail, end } = node;
        match (queue, flow, number, callback, voicemail, end) {
            (Some(queue), None, None, None, None, None) => Destination::Queue(self.id(at, "queue", queue)),
            (None, Some(flow), None, None, None, None) => Destination::Flow(self.id(at, "flow", flow)),
            (None, None, Some(node), None, None, None) => {
                let number = self.one(format!("{at}.number"), node, Self::outside_number).wanted;
                Destination::Number(Box::new(number))
            }
            (None, None, None, Some(node), None, None) => {
                let terms = self.one(format!("{at}.callback"), node, Self::callback).wanted;
                Destination::Callback(Box::new(terms))
            }
            (None, None, None, None, Some(node), None) => {
                let terms = self.one(format!("{at}.voicemail"), node, Self::voicemail).wanted;
                Destination::Voicemail(Box::new(terms))
            }
            (None, None, None, None, None, Some(prompt)) => Destination::End { prompt: prompt.value.clone() },
            _ => {
                let why = "a destination is one of queue, flow, number, callback, voicemail, end";
                self.problem(at.to_owned(), why);
                Destination::end()
            }
        }
    }

    fn voicemail(&mut self, at: &str, node: &schema::Voicemail) -> VoicemailTerms {
        VoicemailTerms {
            prompt: self.optional_text(at, "prompt", node.prompt.as_ref()),
            length_ms_max: self.span_or(at, "max", node.max.as_ref(), Millis::from_secs(180)),
        }
    }

    /// One of the words of a closed list; the first when absent.
    pub(super) fn word<T: Copy + Default>(
        &mut self,
        at: &str,
        key: &str,
        node: Option<&Text>,
        all: &[T],
        as_str: impl Fn(&T) -> &'static str,
    ) -> T {
        let Some(node) = node else { return T::default() };
        self.read(format!("{at}.{key}"), node, T::default(), |text| {
            let known = all.iter().find(|it| as_str(it) == text).copied();
            known.ok_or_else(|| unknown(key, text, &all.iter().map(&as_str).collect::<Vec<_>>()))
        })
    }
}

/// What a strategy's name stands for, here or elsewhere.
fn preset(name: &str) -> Result<Preset, String> {
    Preset::named(name).ok_or_else(|| {
        let own = unknown("strategy", name, &SelectionStrategy::ALL.map(SelectionStrategy::as_str));
        format!("{own}; or what others call theirs: {}", Preset::NAMES.join(", "))
    })
}

fn unknown(key: &str, text: &str, all: &[impl std::borrow::Borrow<str>]) -> String {
    format!("`{text}` is not a {key}: expected one of {}", all.join(", "))
}
