//! Reads the campaigns and rule sets of a document. A key that is absent keeps the value of the default, the preset, or the
//! rule set that is extended.

use std::fmt::Display;
use std::str::FromStr;

use trunkline_directory_rules::{PRESETS, preset};
use trunkline_model::facts::OpeningSpan;
use trunkline_model::facts::campaigns::{
    CallLimit, Campaign, CampaignPurpose, DialMode, LimitScope, LimitedEvent, PooledCallerId, RetryDelays,
    RuleSet,
};
use trunkline_model::vocabulary::Millis;

use super::lower::{Lower, unplaced};
use super::schema::{DocumentSchema, Text, campaign as schema};
use super::{numbers, scalars};

const COUNT: &str = "a count: 0 or more";

impl Lower {
    pub(super) fn campaign(&mut self, at: &str, node: &schema::Campaign) -> Campaign {
        let purpose =
            self.one_of(at, "purpose", Some(&node.purpose), CampaignPurpose::ALL, CampaignPurpose::as_str);
        let (id, queue_id) = (self.id(at, "id", &node.id), self.id(at, "queue", &node.queue));
        let base = Campaign::new(id, queue_id, purpose.unwrap_or(CampaignPurpose::Notice));
        let plan = self.number_plan.clone();
        let caller_id = |text: &str| numbers::read(plan.as_ref(), text).map(Some);
        let limit = base.abandon_limit_basis_points;
        let retry =
            node.retry.as_ref().map(|node| self.one(format!("{at}.retry"), node, Self::retry_delays).wanted);
        let pool = node.caller_id_pool.as_deref().unwrap_or_default();
        let pool = unplaced(self.all(&format!("{at}.caller_id_pool"), pool, Self::pooled_caller_id));
        Campaign {
            title: self.optional_text(at, "name", node.name.as_ref()),
            mode: self
                .one_of(at, "mode", node.mode.as_ref(), DialMode::ALL, DialMode::as_str)
                .unwrap_or(base.mode),
            time_zone: self.optional_text(at, "time_zone", node.time_zone.as_ref()),
            hours: self.hours_or(at, node.hours.as_deref(), Vec::new()),
            caller_id: self.scalar_or(at, "caller_id", node.caller_id.as_ref(), None, caller_id),
            caller_id_pool: pool.into_iter().flatten().collect(),
            trunk_id: node.trunk.as_ref().map(|node| self.id(at, "trunk", node)),
            ring_ms: self.span_or(at, "ring", node.ring.as_ref(), base.ring_ms),
            attempt_count_max: self.stated_count(
                at,
                "attempts",
                node.attempts.as_ref(),
                base.attempt_count_max,
            ),
            retry: retry.unwrap_or(base.retry),
            closing_codes: self.list_or(at, "closes_on", node.closes_on.as_deref(), Vec::new()),
            success_codes: self.list_or(at, "successes", node.successes.as_deref(), Vec::new()),
            refusal_codes: self.list_or(at, "refusals", node.refusals.as_deref(), Vec::new()),
            do_not_call_codes: self.list_or(at, "do_not_call_on", node.do_not_call_on.as_deref(), Vec::new()),
            abandon_limit_basis_points: self.scalar_or(
                at,
                "abandoned_max",
                node.abandoned_max.as_ref(),
                limit,
                scalars::percent,
            ),
            abandon_prompt: self.optional_text(at, "abandon_prompt", node.abandon_prompt.as_ref()),
            opt_out_key: self.optional_text(at, "opt_out_key", node.opt_out_key.as_ref()),
            opt_out_prompt: self.optional_text(at, "opt_out_prompt", node.opt_out_prompt.as_ref()),
            machine_prompt: self.optional_text(at, "machine_prompt", node.machine_prompt.as_ref()),
            machine_detection_off: self
                .one_of(at, "machine_detection", node.machine_detection.as_ref(), &[false, true], |off| {
                    if off { "disabled" } else { "enabled" }
                })
                .unwrap_or_default(),
            keep_free_count: self.stated_count(at, "keep_free", node.keep_free.as_ref(), 0),
            line_count_max: self.stated_count(at, "lines", node.lines.as_ref(), base.line_count_max),
            per_second_count_max: self.stated_count(
                at,
                "per_second",
                node.per_second.as_ref(),
                base.per_second_count_max,
            ),
            waiting_count_max: self.stated_count(
                at,
                "waiting_max",
                node.waiting_max.as_ref(),
                base.waiting_count_max,
            ),
            flow_id: node.flow.as_ref().map(|node| self.id(at, "flow", node)),
            inbox_id: node.inbox.as_ref().map(|node| self.id(at, "inbox", node)),
            subject: self.optional_text(at, "subject", node.subject.as_ref()),
            text: self.optional_text(at, "text", node.text.as_ref()),
            ..base
        }
    }

    fn retry_delays(&mut self, at: &str, node: &schema::Retry) -> RetryDelays {
        let mut delay = |key: &str, node: &Option<Text>, default: Millis| {
            self.scalar_or(at, key, node.as_ref(), default, |text| match (text, scalars::span(text)) {
                ("never", _) => Ok(Millis::ZERO),
                (_, Ok(Millis::ZERO)) => Err("expected a wait, or `never`".to_owned()),
                (_, span) => span,
            })
        };
        let base = RetryDelays::DEFAULT;
        RetryDelays {
            busy_ms: delay("busy", &node.busy, base.busy_ms),
            unanswered_ms: delay("unanswered", &node.unanswered, base.unanswered_ms),
            machine_ms: delay("machine", &node.machine, base.machine_ms),
            declined_ms: delay("declined", &node.declined, base.declined_ms),
            abandoned_ms: delay("abandoned", &node.abandoned, base.abandoned_ms),
            connected_ms: delay("connected", &node.connected, base.connected_ms),
            failed_ms: delay("failed", &node.failed, base.failed_ms),
        }
    }

    pub(super) fn rule_sets(&mut self, at: &str, node: &super::schema::Operator) -> Vec<RuleSet> {
        let mut rule_sets = Vec::new();
        self.all(&format!("{at}.rule_sets"), &node.rule_sets, |it, at, node| {
            let rule_set = it.rule_set(at, node, &rule_sets);
            rule_sets.push(rule_set);
        });
        rule_sets
    }

    fn rule_set(&mut self, at: &str, node: &schema::RuleSet, earlier: &[RuleSet]) -> RuleSet {
        let blank = RuleSet::new(self.id(at, "id", &node.id));
        let rule_set_id = blank.rule_set_id.clone();
        let base = self.scalar_or(at, "preset", node.preset.as_ref(), blank, |name| {
            preset(name).ok_or_else(|| format!("`{name}` is not one of {}", PRESETS.join(", ")))
        });
        let base = self.scalar_or(at, "extends", node.extends.as_ref(), base, |id| {
            match earlier.iter().find(|it| it.rule_set_id.as_str() == id) {
                _ if node.preset.is_some() => Err("a rule set has either `preset` or `extends`".to_owned()),
                found => found.cloned().ok_or_else(|| format!("no rule set {id} stands before this one")),
            }
        });
        let word = |text: &str| Ok::<_, String>(text.to_owned());
        let holiday_hours = (base.holiday_from_minute, base.holiday_to_minute);
        let (holiday_from_minute, holiday_to_minute) = self.scalar_or(
            at,
            "holiday_hours",
            node.holiday_hours.as_ref(),
            holiday_hours,
            scalars::part_of_day,
        );
        let limits = node
            .limits
            .as_ref()
            .map(|nodes| unplaced(self.all(&format!("{at}.limits"), nodes, Self::call_limit)));
        let purposes = self.words_of(
            at,
            "purposes",
            node.purposes.as_deref(),
            CampaignPurpose::ALL,
            CampaignPurpose::as_str,
        );
        let modes = self.words_of(at, "modes", node.modes.as_deref(), DialMode::ALL, DialMode::as_str);
        let consent_modes =
            self.words_of(at, "consent_for", node.consent_for.as_deref(), DialMode::ALL, DialMode::as_str);
        let required = |required| if required { "required" } else { "optional" };
        let opt_out_key = self.one_of(at, "opt_out_key", node.opt_out_key.as_ref(), &[false, true], required);
        RuleSet {
            rule_set_id,
            title: self.scalar_or(at, "name", node.name.as_ref(), base.title, word),
            source: self.scalar_or(at, "source", node.source.as_ref(), base.source, word),
            // The check of another rule set says nothing about this one.
            review: self.optional_text(at, "review", node.review.as_ref()),
            regions: self.list_or(at, "regions", node.regions.as_deref(), base.regions),
            purposes: purposes.unwrap_or(base.purposes),
            first_date: self.scalar_or(at, "from", node.from.as_ref(), base.first_date, word),
            last_date: self.scalar_or(at, "until", node.until.as_ref(), base.last_date, word),
            time_zones: self.list_or(at, "time_zones", node.time_zones.as_deref(), base.time_zones),
            hours: self.hours_or(at, node.hours.as_deref(), base.hours),
            holidays: self.list_or(at, "holidays", node.holidays.as_deref(), base.holidays),
            holiday_from_minute,
            holiday_to_minute,
            limits: limits.unwrap_or(base.limits),
            modes: modes.unwrap_or(base.modes),
            consent_modes: consent_modes.unwrap_or(base.consent_modes),
            ring_ms_min: self.span_or(at, "ring_min", node.ring_min.as_ref(), base.ring_ms_min),
            abandon_limit_basis_points: self.scalar_or(
                at,
                "abandoned_max",
                node.abandoned_max.as_ref(),
                base.abandon_limit_basis_points,
                scalars::percent,
            ),
            agent_after_abandoned_ms: self.span_or(
                at,
                "agent_after_abandoned",
                node.agent_after_abandoned.as_ref(),
                base.agent_after_abandoned_ms,
            ),
            agent_after_machine_ms: self.span_or(
                at,
                "agent_after_machine",
                node.agent_after_machine.as_ref(),
                base.agent_after_machine_ms,
            ),
            registry: self.scalar_or(at, "registry", node.registry.as_ref(), base.registry, word),
            registry_age_ms_max: self.span_or(
                at,
                "registry_age_max",
                node.registry_age_max.as_ref(),
                base.registry_age_ms_max,
            ),
            prefixes: self.list_or(
                at,
                "caller_id_prefixes",
                node.caller_id_prefixes.as_deref(),
                base.prefixes,
            ),
            opt_out_key_required: opt_out_key.unwrap_or(base.opt_out_key_required),
        }
    }

    fn pooled_caller_id(&mut self, at: &str, node: &schema::PooledCallerId) -> Option<PooledCallerId> {
        let plan = self.number_plan.clone();
        let number = |text: &str| numbers::read(plan.as_ref(), text).map(Some);
        let prefixes: Vec<String> = self.list_or(at, "prefixes", Some(&node.prefixes), Vec::new());
        Some(PooledCallerId {
            number: self.scalar_or(at, "number", Some(&node.number), None, number)?,
            prefixes: prefixes.iter().map(|it| it.replace(' ', "")).collect(),
        })
    }

    fn call_limit(&mut self, at: &str, node: &schema::CallLimit) -> CallLimit {
        let event = self.one_of(at, "count", Some(&node.count), LimitedEvent::ALL, LimitedEvent::as_str);
        let scope = self.one_of(at, "per", node.per.as_ref(), LimitScope::ALL, LimitScope::as_str);
        CallLimit {
            event: event.unwrap_or(LimitedEvent::Attempts),
            scope: scope.unwrap_or(LimitScope::Person),
            event_count_max: self.whole(at, "most", Some(&node.most), COUNT),
            within_ms: self.span(at, "within", &node.within),
            whole_days: node.whole_days,
        }
    }

    fn scalar_or<T, E: Display>(
        &mut self,
        at: &str,
        key: &str,
        node: Option<&Text>,
        default: T,
        read: impl FnOnce(&str) -> Result<T, E>,
    ) -> T {
        match node {
            Some(node) => self.read(format!("{at}.{key}"), node, default, read),
            None => default,
        }
    }

    fn stated_count(&mut self, at: &str, key: &str, node: Option<&DocumentSchema>, default: u32) -> u32 {
        if node.is_some() { self.whole(at, key, node, COUNT) } else { default }
    }

    fn list_or<T: FromStr<Err: Display>>(
        &mut self,
        at: &str,
        key: &str,
        nodes: Option<&[Text]>,
        default: Vec<T>,
    ) -> Vec<T> {
        nodes.map_or(default, |nodes| self.texts(&format!("{at}.{key}"), nodes))
    }

    fn words_of<T: Copy>(
        &mut self,
        at: &str,
        key: &str,
        nodes: Option<&[Text]>,
        all: &[T],
        as_str: impl Fn(T) -> &'static str + Copy,
    ) -> Option<Vec<T>> {
        let words = nodes?.iter().enumerate();
        Some(
            words
                .filter_map(|(index, node)| {
                    self.one_of(at, &format!("{key}[{index}]"), Some(node), all, as_str)
                })
                .collect(),
        )
    }

    fn hours_or(&mut self, at: &str, nodes: Option<&[Text]>, default: Vec<OpeningSpan>) -> Vec<OpeningSpan> {
        let Some(nodes) = nodes else { return default };
        let read =
            |(index, node)| self.read(format!("{at}.hours[{index}]"), node, Vec::new(), scalars::opening);
        nodes.iter().enumerate().flat_map(read).collect()
    }
}
