//! Rules for campaigns and rule sets.

use std::collections::BTreeSet;

use trunkline_model::facts::calendar::time_zone;
use trunkline_model::facts::campaigns::{Campaign, DialMode, RuleSet};
use trunkline_model::facts::{Company, InboxTransport};
use trunkline_model::vocabulary::Millis;

use super::Check;
use crate::parse_date;
use trunkline_model::facts::Holiday;

const CAMPAIGN_COUNT_MAX: usize = 200;
const RULE_SET_COUNT_MAX: usize = 200;
const POOL_LEN_MAX: usize = 500;
const PREFIX_COUNT_MAX: usize = 100;
const DAY_MS: i64 = 86_400_000;
const YEAR: Millis = Millis(366 * DAY_MS);
const TEXT_LEN_MAX: usize = 10_000;

/// Whether a text is a country or a subdivision of ISO 3166, as `DE` or `US-FL`.
pub fn is_region(text: &str) -> bool {
    let (country, part) = text.split_once('-').unwrap_or((text, "0"));
    let upper = |it: u8| it.is_ascii_uppercase();
    let part_fits = (1..=3).contains(&part.len()) && part.bytes().all(|it| upper(it) || it.is_ascii_digit());
    country.len() == 2 && country.bytes().all(upper) && country != "UK" && part_fits
}

fn is_prefix(text: &str) -> bool {
    text.strip_prefix('+').is_some_and(|it| it.parse::<u64>().is_ok())
}

impl Check<'_> {
    pub(super) fn campaigns(&mut self) {
        let (wanted, mut seen) = (self.wanted, BTreeSet::new());
        let (path, rule_sets) =
            (format!("{}.rule_sets", wanted.operator.path), &wanted.operator.wanted.rule_sets);
        if rule_sets.len() > RULE_SET_COUNT_MAX {
            self.problem(&path, format!("there are at most {RULE_SET_COUNT_MAX} rule sets"));
        }
        for (index, it) in rule_sets.iter().enumerate() {
            if !seen.insert(it.rule_set_id.as_str()) {
                self.problem(
                    format!("{path}[{index}].id"),
                    format!("rule set {} is defined twice", it.rule_set_id),
                );
            }
            self.rule_set(&format!("{path}[{index}]"), it);
        }
        for company in &wanted.companies {
            let (path, campaigns) = (format!("{}.campaigns", company.path), &company.wanted.campaigns);
            if campaigns.len() > CAMPAIGN_COUNT_MAX {
                self.problem(&path, format!("a company has at most {CAMPAIGN_COUNT_MAX} campaigns"));
            }
            for (index, it) in campaigns.iter().enumerate() {
                let at = format!("{path}[{index}]");
                if !seen.insert(it.campaign_id.as_str()) {
                    self.problem(format!("{at}.id"), format!("campaign {} is defined twice", it.campaign_id));
                }
                if !rule_sets
                    .iter()
                    .any(|rules| rules.purposes.is_empty() || rules.purposes.contains(&it.purpose))
                {
                    let reason =
                        format!("no rule set in `operator.rule_sets` covers {}", it.purpose.as_str());
                    self.problem(format!("{at}.purpose"), reason);
                }
                self.campaign(&at, &company.wanted, it);
                self.campaign_means(&at, &company.wanted, it);
                self.caller_id_pool(&format!("{at}.caller_id_pool"), it);
            }
        }
    }

    fn campaign(&mut self, at: &str, company: &Company, it: &Campaign) {
        if !it.title.is_empty() {
            self.name(at, &it.title);
        }
        let mut queues = self.wanted.queues.iter().map(|it| &it.wanted);
        if !queues.any(|queue| queue.queue_id == it.queue_id && queue.company_id == company.company_id) {
            self.problem(
                format!("{at}.queue"),
                format!("{} has no queue {}", company.company_id, it.queue_id),
            );
        }
        if let (false, Err(error)) = (it.time_zone.is_empty(), time_zone(&it.time_zone)) {
            self.problem(format!("{at}.time_zone"), error.to_string());
        }
        if it.inbox_id.is_none() {
            self.trunk(at, it.trunk_id.as_ref());
        }
        self.span(format!("{at}.ring"), it.ring_ms, Millis::from_secs(1), Millis::from_secs(120));
        for (key, delay) in it.retry.by_key() {
            self.span(format!("{at}.retry.{key}"), delay, Millis::ZERO, YEAR);
        }
        for (key, count, most) in [
            ("attempts", it.attempt_count_max, 100),
            ("lines", it.line_count_max, 10_000),
            ("per_second", it.per_second_count_max, 1_000),
        ] {
            if !(1..=most).contains(&count) {
                self.problem(format!("{at}.{key}"), format!("{count} is outside 1 to {most}"));
            }
        }
        if it.abandon_limit_basis_points > 1_000 {
            self.problem(format!("{at}.abandoned_max"), "the abandon limit is at most 10 %");
        }
        let lists = [
            ("closes_on", &it.closing_codes),
            ("successes", &it.success_codes),
            ("refusals", &it.refusal_codes),
            ("do_not_call_on", &it.do_not_call_codes),
        ];
        for (key, codes) in lists.into_iter().filter(|_| !company.wrap_up_codes.is_empty()) {
            for code in codes.iter().filter(|code| !company.wrap_up_codes.iter().any(|it| it.code == **code))
            {
                self.problem(
                    format!("{at}.{key}"),
                    format!("{} has no wrap-up code `{code}`", company.company_id),
                );
            }
        }
        for (key, prompt) in [
            ("abandon_prompt", &it.abandon_prompt),
            ("opt_out_prompt", &it.opt_out_prompt),
            ("machine_prompt", &it.machine_prompt),
        ] {
            if !prompt.is_empty() {
                self.prompt(format!("{at}.{key}"), prompt);
            }
        }
        if !matches!(it.opt_out_key.as_bytes(), [] | [b'0'..=b'9' | b'*' | b'#']) {
            self.problem(format!("{at}.opt_out_key"), "expected one of 0 to 9, * and #");
        }
    }

    fn caller_id_pool(&mut self, at: &str, campaign: &Campaign) {
        let (pool, mut seen) = (&campaign.caller_id_pool, BTreeSet::new());
        if pool.len() > POOL_LEN_MAX {
            return self.problem(at, format!("a pool has at most {POOL_LEN_MAX} numbers"));
        }
        for (index, it) in pool.iter().enumerate() {
            if !seen.insert(it.number.reveal()) {
                self.problem(format!("{at}[{index}].number"), "the number is in the pool twice");
            }
            if !(1..=PREFIX_COUNT_MAX).contains(&it.prefixes.len())
                || !it.prefixes.iter().all(|it| is_prefix(it))
            {
                let reason =
                    format!("expected 1 to {PREFIX_COUNT_MAX} prefixes, each a plus and digits, as +4989");
                self.problem(format!("{at}[{index}].prefixes"), reason);
            }
        }
    }

    /// What each mode needs to reach a person.
    fn campaign_means(&mut self, at: &str, company: &Company, it: &Campaign) {
        let (wanted, company_id) = (self.wanted, &company.company_id);
        match (it.mode, it.flow_id.is_some(), it.inbox_id.is_some()) {
            (DialMode::Agentless, flow, inbox) if flow == inbox => {
                self.problem(format!("{at}.mode"), "an agentless campaign needs either `flow` or `inbox`");
            }
            (DialMode::Agentless, ..) | (_, false, false) => {}
            _ => self.problem(format!("{at}.mode"), "only an agentless campaign has `flow` or `inbox`"),
        }
        if it.mode == DialMode::Predictive && it.abandon_prompt.is_empty() {
            self.problem(format!("{at}.mode"), "a predictive campaign needs `abandon_prompt`");
        }
        let unheard = it.mode == DialMode::Agentless && (it.machine_detection_off || it.inbox_id.is_some());
        if unheard && !it.machine_prompt.is_empty() {
            let reason = "an agentless campaign plays it only with `flow` and `machine_detection: enabled`";
            self.problem(format!("{at}.machine_prompt"), reason);
        }
        if let Some(flow_id) = &it.flow_id
            && !wanted
                .flows
                .iter()
                .any(|it| it.wanted.flow_id == *flow_id && it.wanted.company_id == *company_id)
        {
            self.problem(format!("{at}.flow"), format!("{company_id} has no flow {flow_id}"));
        }
        let Some(inbox_id) = &it.inbox_id else {
            if it.caller_id.is_none() {
                self.problem(format!("{at}.caller_id"), "a campaign that calls needs `caller_id`");
            }
            return;
        };
        let mut inboxes = wanted.inboxes.iter().map(|it| &it.wanted);
        match inboxes
            .find(|it| it.inbox_id == *inbox_id && it.company_id == *company_id)
            .map(|it| &it.transport)
        {
            Some(InboxTransport::Email(_)) if it.subject.trim().is_empty() => {
                self.problem(format!("{at}.subject"), "a notice by e-mail needs `subject`");
            }
            Some(InboxTransport::Email(_) | InboxTransport::Sms(_)) => {}
            _ => self.problem(
                format!("{at}.inbox"),
                format!("{company_id} has no SMS or e-mail inbox {inbox_id}"),
            ),
        }
        if it.text.trim().is_empty() || it.text.len() + it.subject.len() > TEXT_LEN_MAX {
            self.problem(
                format!("{at}.text"),
                format!("a notice needs a `text` of at most {TEXT_LEN_MAX} bytes"),
            );
        }
    }

    fn rule_set(&mut self, at: &str, it: &RuleSet) {
        for region in it.regions.iter().filter(|it| !is_region(it)) {
            self.problem(
                format!("{at}.regions"),
                format!("`{region}` is no code of ISO 3166: expected as GB or US-FL"),
            );
        }
        for (key, date) in [("from", &it.first_date), ("until", &it.last_date)] {
            if let (false, Err(error)) = (date.is_empty(), parse_date(date)) {
                self.problem(format!("{at}.{key}"), error.to_string());
            }
        }
        if !it.last_date.is_empty() && it.last_date < it.first_date {
            self.problem(format!("{at}.until"), "the last day is before the first");
        }
        for error in it.time_zones.iter().filter_map(|it| time_zone(it).err()) {
            self.problem(format!("{at}.time_zones"), error.to_string());
        }
        for error in it.holidays.iter().filter_map(|it| it.parse::<Holiday>().err()) {
            self.problem(format!("{at}.holidays"), error.to_string());
        }
        for (index, limit) in it.limits.iter().enumerate() {
            let at = format!("{at}.limits[{index}]");
            self.span(format!("{at}.within"), limit.within_ms, Millis::from_secs(1), YEAR);
            if !(1..=100).contains(&limit.event_count_max) {
                self.problem(format!("{at}.most"), format!("{} is outside 1 to 100", limit.event_count_max));
            }
            if limit.whole_days && limit.within_ms.0 % DAY_MS != 0 {
                self.problem(format!("{at}.within"), "with `whole_days`, expected days, as 7d");
            }
        }
        if it.abandon_limit_basis_points > RuleSet::NO_ABANDON_LIMIT {
            self.problem(format!("{at}.abandoned_max"), "a share is at most 100 %");
        }
        if it.registry.is_empty() != (it.registry_age_ms_max == Millis::ZERO) {
            self.problem(format!("{at}.registry"), "`registry` and `registry_age_max` go together");
        }
        if it.registry.len() > 40
            || !it.registry.bytes().all(|it| matches!(it, b'a'..=b'z' | b'0'..=b'9' | b'-'))
        {
            self.problem(format!("{at}.registry"), "expected at most 40 of a-z, 0-9 and `-`");
        }
        if !it.prefixes.iter().all(|it| is_prefix(it)) {
            self.problem(format!("{at}.caller_id_prefixes"), "expected a plus and digits, as +33162");
        }
    }
}
