//! Outbound calling in a configuration document.

use serde_saphyr::Spanned;
use trunkline_model::facts::{CallButton, CallLimits, CallRule, NumberPlan, NumberZone, Rewrite, Trunk};
use trunkline_model::vocabulary::{
    CallbackTerms, CalledFirst, CallingHours, Destination, Millis, OutsideNumber,
};

use super::lower::{Lower, unplaced};
use super::{numbers, scalars, schema};

const MINUTE: i64 = 60_000;

impl Lower {
    pub(super) fn trunk(&mut self, at: &str, node: &schema::Trunk) -> Trunk {
        let [caller_id, number] =
            [("caller_id", &node.caller_id), ("number", &node.number)].map(|(key, node)| {
                let plan = self.number_plan.clone();
                self.read(format!("{at}.{key}"), node.as_ref()?, None, |text| {
                    numbers::read(plan.as_ref(), text).map(Some)
                })
            });
        Trunk {
            trunk_id: self.id(at, "id", &node.id),
            address: self.text(at, "address", &node.address),
            caller_id,
            number,
            number_plan: node
                .number_plan
                .as_ref()
                .map(|node| self.one(format!("{at}.number_plan"), node, Self::trunk_plan).wanted),
            user: self.optional_text(at, "user", node.user.as_ref()),
            registers: self
                .one_of(at, "registers", node.registers.as_ref(), &[false, true], |it| {
                    if it { "yes" } else { "no" }
                })
                .unwrap_or_default(),
            weight: self.whole(at, "weight", node.weight.as_ref(), "a weight: 0, 1, 2, …"),
            line_count: self.whole(at, "lines", node.lines.as_ref(), "a count: 1, 2, …"),
            inbound_line_count: self.whole(
                at,
                "inbound_lines",
                node.inbound_lines.as_ref(),
                "a count: 1, 2, …",
            ),
            per_second_count: self.whole(
                at,
                "calls_per_second",
                node.calls_per_second.as_ref(),
                "a count: 1, 2, …",
            ),
        }
    }

    pub(super) fn call_button(&mut self, at: &str, node: &schema::CallButton) -> CallButton {
        let word = |it| if it { "yes" } else { "no" };
        CallButton {
            origins: self.texts(&format!("{at}.origins"), &node.origins),
            call_count_max: self.whole(at, "calls_max", node.calls_max.as_ref(), "a count: 1, 2, …"),
            external: self
                .one_of(at, "external", node.external.as_ref(), &[false, true], word)
                .unwrap_or_default(),
        }
    }

    fn trunk_plan(&mut self, at: &str, node: &schema::TrunkPlan) -> NumberPlan {
        let typed = schema::NumberPlan {
            country: node.country.clone(),
            national_prefix: node.national_prefix.clone(),
            international_prefix: node.international_prefix.clone(),
        };
        let plan = self.number_plan(at, &typed);
        NumberPlan {
            national: self
                .one_of(at, "sends", node.sends.as_ref(), &[false, true], |it| {
                    if it { "national" } else { "e164" }
                })
                .unwrap_or_default(),
            incoming: unplaced(self.all(&format!("{at}.incoming"), &node.incoming, Self::rewrite)),
            outgoing: unplaced(self.all(&format!("{at}.outgoing"), &node.outgoing, Self::rewrite)),
            ..plan
        }
    }

    fn rewrite(&mut self, at: &str, node: &schema::Rewrite) -> Rewrite {
        let mut beginning = |key: &str, node: &schema::Text| {
            self.read(format!("{at}.{key}"), node, String::new(), |text| {
                let digits = text.strip_prefix('+').unwrap_or(text);
                let fits = digits.len() <= 15 && digits.bytes().all(|b| b.is_ascii_digit());
                fits.then(|| text.to_owned()).ok_or_else(|| format!("`{text}` is no beginning of a number"))
            })
        };
        Rewrite { from: beginning("from", &node.from), to: beginning("to", &node.to) }
    }

    /// The rules about numbers that agents call.
    pub(super) fn call_rules(&mut self, at: &str, node: &schema::Operator) -> Vec<CallRule> {
        let mut rules = Vec::new();
        for (key, nodes, allowed) in [
            ("agents_may_call", &node.agents_may_call, true),
            ("agents_may_not_call", &node.agents_may_not_call, false),
        ] {
            for (index, node) in nodes.iter().enumerate() {
                let plan = self.number_plan.clone();
                let prefix = self.read(format!("{at}.{key}[{index}]"), node, String::new(), |text| {
                    let prefix = numbers::digits(plan.as_ref(), text);
                    let digits = prefix.strip_prefix('+').unwrap_or_default();
                    let fits = (1..=15).contains(&digits.len()) && digits.bytes().all(|b| b.is_ascii_digit());
                    fits.then_some(prefix.clone())
                        .ok_or_else(|| format!("`{text}` is not how a number begins: expected +49 or +4930"))
                });
                rules.push(CallRule { prefix, allowed });
            }
        }
        rules
    }

    pub(super) fn call_limits(&mut self, at: &str, node: Option<&Spanned<schema::CallLimits>>) -> CallLimits {
        let read = |it: &mut Self, at: &str, node: &schema::CallLimits| {
            let limits = CallLimits {
                agent_count_max: it.whole(
                    at,
                    "calls_per_agent",
                    node.calls_per_agent.as_ref(),
                    "a count: 1, 2, …",
                ),
                number_count_max: it.whole(
                    at,
                    "calls_per_number",
                    node.calls_per_number.as_ref(),
                    "a count: 1, 2, …",
                ),
                external_ms_max: it.span_or(
                    at,
                    "external_call_max",
                    node.external_call_max.as_ref(),
                    Millis::ZERO,
                ),
            };
            // Zero would read as "no calls" or as "no limit", and is stored for the default.
            let zero = |node: &Option<schema::DocumentSchema>| node.as_ref().is_some_and(|it| it.value == 0);
            for (key, zero) in [
                ("calls_per_agent", zero(&node.calls_per_agent)),
                ("calls_per_number", zero(&node.calls_per_number)),
                (
                    "external_call_max",
                    node.external_call_max
                        .as_ref()
                        .is_some_and(|it| scalars::span(&it.value) == Ok(Millis::ZERO)),
                ),
            ] {
                if zero {
                    it.problem(format!("{at}.{key}"), "a limit of calls is above zero");
                }
            }
            limits
        };
        node.map(|node| self.one(format!("{at}.call_limits"), node, read).wanted).unwrap_or_default()
    }

    pub(super) fn number_zone(&mut self, at: &str, node: &schema::NumberZone) -> NumberZone {
        let prefix = self.text(at, "numbers", &node.numbers);
        NumberZone {
            prefix: numbers::digits(self.number_plan.as_ref(), &prefix),
            time_zone: self.text(at, "time_zone", &node.time_zone),
        }
    }

    pub(super) fn outside_number(&mut self, at: &str, node: &schema::OutsideNumber) -> OutsideNumber {
        OutsideNumber {
            number: self.number_of(at, &node.number),
            trunk_id: node.trunk.as_ref().map(|node| self.id(at, "trunk", node)),
            ring_ms: self.span_or(at, "ring", node.ring.as_ref(), Millis(MINUTE / 2)),
            otherwise: match &node.otherwise {
                Some(node) => self.one(format!("{at}.otherwise"), node, Self::place).wanted,
                None => Destination::end(),
            },
        }
    }

    pub(super) fn callback(&mut self, at: &str, node: &schema::Callback) -> CallbackTerms {
        let mut span = |key: &str, node: &Option<schema::Text>, otherwise: i64| {
            self.span_or(at, key, node.as_ref(), Millis(otherwise))
        };
        let retry_ms = span("retry", &node.retry, 15 * MINUTE);
        let ring_ms = span("ring", &node.ring, MINUTE / 2);
        let within_ms = span("within", &node.within, 24 * 60 * MINUTE);
        CallbackTerms {
            prompt: self.optional_text(at, "prompt", node.prompt.as_ref()),
            first: self.word(at, "first", node.first.as_ref(), &CalledFirst::ALL, |it| it.as_str()),
            attempts_max: match &node.attempts {
                None => 3,
                node => self.whole(at, "attempts", node.as_ref(), "a number of attempts: 1, 2, …"),
            },
            retry_ms,
            ring_ms,
            within_ms,
            hours: node.hours.as_ref().map_or(CallingHours::ALWAYS, |node| {
                self.read(format!("{at}.hours"), node, CallingHours::ALWAYS, |text| {
                    let (from_minute, until_minute) = scalars::part_of_day(text)?;
                    Ok::<_, String>(CallingHours { from_minute, until_minute })
                })
            }),
            trunk_id: node.trunk.as_ref().map(|node| self.id(at, "trunk", node)),
        }
    }
}
