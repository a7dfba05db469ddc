//! Rules for webhooks and screen pops.

mod interpreters;

use std::collections::BTreeMap;

use super::Check;
use crate::Problem;
use trunkline_model::facts::{Bitrix24, EventType, Queue, ScreenPop, ScreenPopVariable, Webhook};

/// Each endpoint reads the logs of its cell by itself.
const WEBHOOK_COUNT_MAX: usize = 10;
const URL_LEN_MAX: usize = 2_000;

impl Check<'_> {
    pub(super) fn integrations(&mut self) {
        self.interpreter_lines();
        let mut seen = BTreeMap::new();
        for placed in &self.wanted.companies {
            let (path, webhooks) = (format!("{}.webhooks", placed.path), &placed.wanted.webhooks);
            if webhooks.len() > WEBHOOK_COUNT_MAX {
                self.problem(&path, format!("a company has at most {WEBHOOK_COUNT_MAX} webhooks"));
            }
            for (index, webhook) in webhooks.iter().enumerate() {
                let at = format!("{path}[{index}]");
                // The id names the file of the secret, so it is unique among all companies.
                if let Some(other) = seen.insert(&webhook.webhook_id, format!("{at}.id")) {
                    let reason = format!("webhook {} is defined twice", webhook.webhook_id);
                    self.problems.push(Problem { path: format!("{at}.id"), reason, other: Some(other) });
                }
                self.webhook(&at, webhook);
            }
        }
        for placed in self.wanted.queues.iter().filter(|it| !it.wanted.screen_pop.is_empty()) {
            self.screen_pop(&format!("{}.screen_pop", placed.path), &placed.wanted);
        }
    }

    fn webhook(&mut self, at: &str, webhook: &Webhook) {
        if !webhook.name.is_empty() {
            self.name(at, &webhook.name);
        }
        let url = &webhook.url;
        let rest = url.strip_prefix("https://").or_else(|| url.strip_prefix("http://")).unwrap_or_default();
        let host = rest.split(['/', '?']).next().unwrap_or_default();
        let plain = rest.bytes().all(|b| b.is_ascii_graphic() && !b"#<>\"`\\".contains(&b));
        if host.is_empty() || host.contains('@') || !plain || url.len() > URL_LEN_MAX {
            self.problem(format!("{at}.url"), "this is no URL: expected as https://crm.example.net/events");
        } else if webhook.bitrix24.is_some() && !is_rest_address(url) {
            let reason =
                "expected as https://example.bitrix24.ru/rest/1/, without the code: that is a secret";
            self.problem(format!("{at}.url"), reason);
        }
        for (index, name) in webhook.events.iter().enumerate() {
            if EventType::parse(name).is_none() {
                let known: Vec<&str> = EventType::ALL.iter().map(|it| it.as_str()).collect();
                let reason = format!("`{name}` is no event: expected one of {}", known.join(", "));
                self.problem(format!("{at}.events[{index}]"), reason);
            }
        }
        if let Some(portal) = &webhook.bitrix24 {
            if !webhook.events.is_empty() || webhook.personal_data {
                let reason =
                    "Bitrix24 gets every call with its number: leave `events` and `personal_data` out";
                self.problem(format!("{at}.bitrix24"), reason);
            }
            self.bitrix24(&format!("{at}.bitrix24"), portal);
        }
    }

    fn bitrix24(&mut self, at: &str, portal: &Bitrix24) {
        const NO_USER: &str = "expected the id of a user in the portal: 1 or more";
        if portal.default_user_number == 0 {
            self.problem(format!("{at}.default_user"), NO_USER);
        }
        for (index, user) in portal.users.iter().enumerate() {
            if user.user_number == 0 {
                self.problem(format!("{at}.users[{index}].user"), NO_USER);
            }
            // An agent that is not defined is no fault: removing an agent must not depend on this list.
            if portal.users[..index].iter().any(|it| it.agent_id == user.agent_id) {
                self.problem(
                    format!("{at}.users[{index}].agent"),
                    format!("{} is listed twice", user.agent_id),
                );
            }
        }
    }

    fn screen_pop(&mut self, path: &str, queue: &Queue) {
        let template = match ScreenPop::parse(&queue.screen_pop) {
            Ok(template) => template,
            Err(error) => return self.problem(path, error.to_string()),
        };
        for variable in template.variables() {
            let ScreenPopVariable::Step(name) = variable else { continue };
            let flows = self.wanted.flows.iter().filter(|it| it.wanted.company_id == queue.company_id);
            if !flows.flat_map(|it| &it.wanted.steps).any(|it| it.name == name) {
                self.problem(path, format!("no flow of {} has a step `{name}`", queue.company_id));
            }
        }
    }
}

/// Whether a URL ends with `/rest/` and the id of a user.
fn is_rest_address(url: &str) -> bool {
    url.trim_end_matches('/').rsplit_once("/rest/").is_some_and(|(_, user)| user.parse::<u32>().is_ok())
}
