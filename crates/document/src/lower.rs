//! Converts the parsed document to core types: every scalar is either understood or reported as a problem with its location.
//!
//! An invalid value is replaced by a placeholder, so that all problems are found in one pass; a document with a problem never
//! leaves this module.

mod agents;
mod files;
mod interpreters;
mod oversight;
mod quality;
mod rostering;
mod staffing;

use std::fmt::Display;
use std::str::FromStr;

use serde_saphyr::{Location, Spanned};
use trunkline_directory_rules::{Located, Problem};
use trunkline_model::facts::{
    AlertThresholds, ApiKey, BlocklistEntry, Calendar, Company, Flow, NotReadyReason, Number, NumberPlan,
    Operator, Prompt, Queue, Site, Skill, Team, WrapUpMode,
};
use trunkline_model::vocabulary::{Cell, CompanyId, IdError, Millis, PhoneNumber, RecordingRule, Share};

use super::numbers;
use super::schema::{self, DocumentSchema, Text};
use super::secrets::KeptSecrets;
use super::terms::Retention;
use super::{Places, scalars};

const COUNT: &str = "a count: 0 or more";

#[derive(Default)]
pub(super) struct Lower {
    places: Places,
    problems: Vec<Problem>,
    pub(super) time_zone: String,
    pub(super) number_plan: Option<NumberPlan>,
    pub(super) kept_secrets: KeptSecrets,
}

/// Drops the locations, for values whose problems are reported at their parent.
pub(super) fn unplaced<T>(placed: Vec<Located<T>>) -> Vec<T> {
    placed.into_iter().map(|it| it.wanted).collect()
}

impl Lower {
    /// Reads a part of a document whose operator is in this zone.
    pub(super) fn in_zone(time_zone: &str) -> Self {
        Self { time_zone: time_zone.to_owned(), ..Self::default() }
    }

    /// The locations of all parts, and the problems found.
    pub(super) fn done(self) -> (Places, Vec<Problem>) {
        (self.places, self.problems)
    }

    pub(super) fn one<N, T>(
        &mut self,
        path: String,
        node: &Spanned<N>,
        read: impl FnOnce(&mut Self, &str, &N) -> T,
    ) -> Located<T> {
        self.places.put(path.clone(), node.referenced);
        let wanted = read(self, &path, &node.value);
        Located { path, wanted }
    }

    pub(super) fn all<N, T>(
        &mut self,
        path: &str,
        nodes: &[Spanned<N>],
        mut read: impl FnMut(&mut Self, &str, &N) -> T,
    ) -> Vec<Located<T>> {
        nodes
            .iter()
            .enumerate()
            .map(|(index, node)| {
                self.one(format!("{path}[{index}]"), node, |it, at, node| read(it, at, node))
            })
            .collect()
    }

    pub(super) fn problem(&mut self, path: String, reason: impl Display) {
        self.problems.push(Problem { path, reason: reason.to_string(), other: None });
    }

    /// Records the location of a value. `false` when a required key is missing, which is a problem of the enclosing part.
    pub(super) fn found(&mut self, path: &str, place: Location) -> bool {
        if place == Location::UNKNOWN {
            let key = path.rsplit('.').next().unwrap_or(path);
            self.problem(path.to_owned(), format!("key `{key}` is missing"));
            return false;
        }
        self.places.put(path.to_owned(), place);
        true
    }

    pub(super) fn text(&mut self, at: &str, key: &str, node: &Text) -> String {
        self.found(&format!("{at}.{key}"), node.referenced);
        node.value.clone()
    }

    pub(super) fn optional_text(&mut self, at: &str, key: &str, node: Option<&Text>) -> String {
        node.map(|node| self.text(at, key, node)).unwrap_or_default()
    }

    /// Parses a scalar with `read`; returns its placeholder when that fails.
    pub(super) fn read<T, E: Display>(
        &mut self,
        path: String,
        node: &Text,
        stand_in: T,
        read: impl FnOnce(&str) -> Result<T, E>,
    ) -> T {
        if !self.found(&path, node.referenced) {
            return stand_in;
        }
        match read(&node.value) {
            Ok(value) => value,
            Err(why) => {
                self.problem(path, why);
                stand_in
            }
        }
    }

    pub(super) fn id<T: FromStr<Err = IdError>>(&mut self, at: &str, key: &str, node: &Text) -> T {
        let path = format!("{at}.{key}");
        let found = self.found(&path, node.referenced);
        node.value.parse().unwrap_or_else(|why: IdError| {
            let stand_in = format!("{}_stand-in", why.prefix);
            if found {
                self.problem(path, why);
            }
            stand_in.parse().expect("a prefix, an underscore and plain letters are an id")
        })
    }

    /// Parses a list of texts, each with its own location.
    pub(super) fn texts<T: FromStr<Err: Display>>(&mut self, path: &str, nodes: &[Text]) -> Vec<T> {
        let texts = nodes.iter().enumerate().map(|(index, node)| {
            let path = format!("{path}[{index}]");
            self.places.put(path.clone(), node.referenced);
            node.value.parse().map_err(|why: T::Err| self.problem(path, why)).ok()
        });
        texts.collect::<Vec<_>>().into_iter().flatten().collect()
    }

    pub(super) fn span(&mut self, at: &str, key: &str, node: &Text) -> Millis {
        self.read(format!("{at}.{key}"), node, Millis::ZERO, scalars::span)
    }

    pub(super) fn span_or(&mut self, at: &str, key: &str, node: Option<&Text>, default: Millis) -> Millis {
        node.map_or(default, |node| self.span(at, key, node))
    }

    pub(super) fn number_of(&mut self, at: &str, node: &Text) -> PhoneNumber {
        let stand_in = PhoneNumber::parse("+10000000").expect("a plus and eight digits are a number");
        let plan = self.number_plan.clone();
        self.read(format!("{at}.number"), node, stand_in, |text| numbers::read(plan.as_ref(), text))
    }

    pub(super) fn whole<T: TryFrom<i64> + Default>(
        &mut self,
        at: &str,
        key: &str,
        node: Option<&DocumentSchema>,
        what: &str,
    ) -> T {
        let Some(node) = node else { return T::default() };
        let path = format!("{at}.{key}");
        if !self.found(&path, node.referenced) {
            return T::default();
        }
        T::try_from(node.value).unwrap_or_else(|_| {
            self.problem(path, format!("{} is not {what}", node.value));
            T::default()
        })
    }

    pub(super) fn operator(&mut self, at: &str, node: &schema::Operator) -> Operator {
        Operator {
            operator_id: self.id(at, "id", &node.id),
            name: self.text(at, "name", &node.name),
            time_zone: self.text(at, "time_zone", &node.time_zone),
            not_ready_reasons: unplaced(self.all(
                &format!("{at}.not_ready_reasons"),
                &node.not_ready_reasons,
                Self::not_ready_reason,
            )),
            waiting_count_max: self.whole(at, "waiting_count_max", node.waiting_count_max.as_ref(), COUNT),
            trunks: unplaced(self.all(&format!("{at}.trunks"), &node.trunks, Self::trunk)),
            number_zones: unplaced(self.all(
                &format!("{at}.number_zones"),
                &node.number_zones,
                Self::number_zone,
            )),
            rule_sets: self.rule_sets(at, node),
            call_rules: self.call_rules(at, node),
            call_limits: self.call_limits(at, node.call_limits.as_ref()),
            agents_unnamed: self
                .one_of(at, "agent_names", node.agent_names.as_ref(), &[false, true], |unnamed| {
                    if unnamed { "hidden" } else { "shown" }
                })
                .unwrap_or_default(),
            callers_shown: self.callers_shown(at, node),
            sellers: unplaced(self.all(&format!("{at}.sellers"), &node.sellers, Self::seller)),
            rostering: self.rostering(at, node.rosters.as_ref()),
            pay_rules: unplaced(self.all(&format!("{at}.pay"), &node.pay, Self::pay)),
            staff_groups: self.staff_groups(at, node),
            scorecards: self.scorecards(at, node),
            sites: unplaced(self.all(&format!("{at}.sites"), &node.sites, Self::site)),
            alerts: self.alerts(at, node.alerts.as_ref()),
        }
    }

    fn alerts(&mut self, at: &str, node: Option<&Spanned<schema::Alerts>>) -> AlertThresholds {
        let Some(node) = node else { return AlertThresholds::default() };
        let share = |it: &mut Self, path: String, node: &Option<Text>| {
            node.as_ref().map_or(0, |node| it.read(path, node, 0, scalars::percent))
        };
        let read = |it: &mut Self, at: &str, node: &schema::Alerts| AlertThresholds {
            wait_ms: it.span_or(at, "wait", node.wait.as_ref(), Millis::ZERO),
            service_level_basis_points: share(it, format!("{at}.service_level"), &node.service_level),
            service_level_margin_basis_points: share(it, format!("{at}.margin"), &node.margin),
            contact_count_min: it.whole(at, "contacts_min", node.contacts_min.as_ref(), COUNT),
            break_ms: it.span_or(at, "break", node.r#break.as_ref(), Millis::ZERO),
        };
        self.one(format!("{at}.alerts"), node, read).wanted
    }

    pub(super) fn team(&mut self, at: &str, node: &schema::Team) -> Team {
        Team { team_id: self.id(at, "id", &node.id), name: self.text(at, "name", &node.name) }
    }

    fn site(&mut self, at: &str, node: &schema::Site) -> Site {
        Site { site_id: self.id(at, "id", &node.id), name: self.text(at, "name", &node.name) }
    }

    pub(super) fn prompt(&mut self, at: &str, node: &schema::Prompt) -> Prompt {
        let audio = self.texts(&format!("{at}.audio"), &node.audio);
        let title = self.optional_text(at, "title", node.title.as_ref());
        let text = self.optional_text(at, "text", node.text.as_ref());
        let language = self.optional_text(at, "language", node.language.as_ref());
        let voice = self.optional_text(at, "voice", node.voice.as_ref());
        Prompt {
            name: self.text(at, "name", &node.name),
            title,
            music: node.music,
            audio,
            text,
            language,
            voice,
        }
    }

    fn not_ready_reason(&mut self, at: &str, node: &schema::NotReadyReason) -> NotReadyReason {
        NotReadyReason {
            reason: self.text(at, "reason", &node.reason),
            limit_ms: self.span_or(at, "limit", node.limit.as_ref(), Millis::ZERO),
        }
    }

    pub(super) fn skill(&mut self, at: &str, node: &schema::Skill) -> Skill {
        Skill { skill_id: self.id(at, "id", &node.id), name: self.text(at, "name", &node.name) }
    }

    pub(super) fn calendar(&mut self, at: &str, node: &schema::Calendar) -> Calendar {
        let calendar_id = self.id(at, "id", &node.id);
        self.found(&format!("{at}.open"), node.open.referenced);
        let mut open = Vec::new();
        for (index, node) in node.open.value.iter().enumerate() {
            open.extend(self.read(format!("{at}.open[{index}]"), node, Vec::new(), scalars::opening));
        }
        let closed_dates = node.closed_dates.iter().enumerate().map(|(index, node)| {
            self.places.put(format!("{at}.closed_dates[{index}]"), node.referenced);
            node.value.clone()
        });
        let closed_dates = closed_dates.collect();
        let open_dates = node.open_dates.iter().enumerate().filter_map(|(index, node)| {
            let path = format!("{at}.open_dates[{index}]");
            self.read(path, node, None, |text| scalars::open_date(text).map(Some))
        });
        let open_dates = open_dates.collect();
        let time_zone = self.text(at, "time_zone", &node.time_zone);
        let name = self.optional_text(at, "name", node.name.as_ref());
        let special_days = self.texts(&format!("{at}.special_days"), &node.special_days);
        Calendar { calendar_id, name, time_zone, open, closed_dates, open_dates, special_days }
    }

    pub(super) fn company(&mut self, at: &str, node: &schema::Company) -> Company {
        let retention = node.retention.as_ref();
        let retention =
            retention.map(|node| self.one(format!("{at}.retention"), node, Self::retention).wanted);
        let Retention { personal_day_count, contact_day_count, recording_day_count, recordings_held } =
            retention.unwrap_or_default();
        let invoicing = node.invoicing.as_ref().map(|invoicing| {
            let name = &node.name.value;
            let path = format!("{at}.invoicing");
            Box::new(self.one(path, invoicing, |it, at, node| it.invoicing(at, node, name)).wanted)
        });
        Company {
            company_id: self.id(at, "id", &node.id),
            name: self.text(at, "name", &node.name),
            cell: Cell(self.whole(at, "cell", node.cell.as_ref(), "a cell: 0, 1, 2, …")),
            service_level_threshold_ms: self.span(
                at,
                "service_level_threshold",
                &node.service_level_threshold,
            ),
            share: Share {
                guaranteed_agent_count: self.whole(
                    at,
                    "guaranteed_agents",
                    node.guaranteed_agents.as_ref(),
                    COUNT,
                ),
                quota_agent_count: self.whole(at, "quota_agents", node.quota_agents.as_ref(), COUNT),
                agent_count_max: self.whole(at, "agents_max", node.agents_max.as_ref(), COUNT),
                waiting_count_max: self.whole(
                    at,
                    "waiting_count_max",
                    node.waiting_count_max.as_ref(),
                    COUNT,
                ),
            },
            terms: unplaced(self.all(&format!("{at}.terms"), &node.terms, Self::term)),
            personal_day_count,
            contact_day_count,
            speech: self.speech(at, node),
            drafts: self.drafts(at, node),
            recording_day_count,
            recordings_held,
            test: node.test,
            approvals: self.approvals(at, &node.approvals),
            exam: node.exam.as_ref().map(|it| self.one(format!("{at}.exam"), it, Self::exam).wanted),
            trial: node.trial.as_ref().map(|it| self.one(format!("{at}.trial"), it, Self::trial).wanted),
            lending: self.lending(at, node),
            evaluation_forms: self.evaluation_forms(at, node),
            contact_reasons: self.contact_reasons(at, node),
            invoicing,
            campaigns: unplaced(self.all(&format!("{at}.campaigns"), &node.campaigns, Self::campaign)),
            webhooks: unplaced(self.all(&format!("{at}.webhooks"), &node.webhooks, Self::webhook)),
            interpreter_lines: unplaced(self.all(
                &format!("{at}.interpreter_lines"),
                &node.interpreter_lines,
                Self::interpreter_line,
            )),
            wrap_up_codes: unplaced(self.all(
                &format!("{at}.wrap_up_codes"),
                &node.wrap_up_codes,
                Self::wrap_up_code_of,
            )),
        }
    }

    pub(super) fn queue(&mut self, at: &str, node: &schema::Queue, company_id: &CompanyId) -> Queue {
        Queue {
            queue_id: self.id(at, "id", &node.id),
            company_id: company_id.clone(),
            name: self.text(at, "name", &node.name),
            required_skills: self.texts(&format!("{at}.required_skills"), &node.required_skills),
            priority: self.whole(at, "priority", node.priority.as_ref(), "a priority"),
            offer_timeout_ms: self.span(at, "offer_timeout", &node.offer_timeout),
            wrap_up_ms: self.span_or(at, "wrap_up", node.wrap_up.as_ref(), Millis::ZERO),
            wait_ms_max: self.span_or(at, "wait_max", node.wait_max.as_ref(), Millis::ZERO),
            waiting_count_max: self.whole(at, "waiting_count_max", node.waiting_count_max.as_ref(), COUNT),
            miss_count_max: self.whole(at, "miss_count_max", node.miss_count_max.as_ref(), COUNT),
            reoffer_after_ms: self.span_or(
                at,
                "reoffer_after",
                node.reoffer_after.as_ref(),
                Millis::from_secs(30),
            ),
            wrap_up_mode: self.wrap_up_mode(at, node.wrap_up_mode.as_ref()),
            wrap_up_code_required: self.wrap_up_code(at, node.wrap_up_code.as_ref()),
            wrap_up_extension_ms_max: self.span_or(
                at,
                "wrap_up_extension_max",
                node.wrap_up_extension_max.as_ref(),
                Millis::ZERO,
            ),
            miss_reason: self.optional_text(at, "miss_reason", node.miss_reason.as_ref()),
            miss_return_ms: self.span_or(at, "miss_return", node.miss_return.as_ref(), Millis::ZERO),
            plan: self.plan(at, node),
            client_centre: self.client_centre(at, node),
            service_level_threshold_ms: self.span_or(
                at,
                "service_level_threshold",
                node.service_level_threshold.as_ref(),
                Millis::ZERO,
            ),
            announcements: unplaced(self.all(
                &format!("{at}.announcements"),
                &node.announcements,
                Self::announcement,
            )),
            alerts: self.alerts(at, node.alerts.as_ref()),
            screen_pop: self.optional_text(at, "screen_pop", node.screen_pop.as_ref()),
            recording: self
                .word(at, "recording", node.recording.as_ref(), &RecordingRule::ALL, |it| it.as_str()),
        }
    }

    fn wrap_up_mode(&mut self, at: &str, node: Option<&Text>) -> WrapUpMode {
        let Some(node) = node else { return WrapUpMode::default() };
        self.read(format!("{at}.wrap_up_mode"), node, WrapUpMode::default(), |text| {
            WrapUpMode::ALL.into_iter().find(|mode| mode.as_str() == text).ok_or_else(|| {
                let modes = WrapUpMode::ALL.map(WrapUpMode::as_str).join(", ");
                format!("`{text}` is not a wrap-up mode: expected one of {modes}")
            })
        })
    }

    fn wrap_up_code(&mut self, at: &str, node: Option<&Text>) -> bool {
        let Some(node) = node else { return false };
        self.read(format!("{at}.wrap_up_code"), node, false, |text| match text {
            "required" => Ok(true),
            "optional" => Ok(false),
            _ => Err(format!("`{text}` is neither required nor optional")),
        })
    }

    pub(super) fn flow(&mut self, at: &str, node: &schema::Flow, company_id: &CompanyId) -> Flow {
        let queue_id = self.id(at, "queue", &node.queue);
        Flow {
            steps: self.flow_steps(&format!("{at}.steps"), &node.steps, &queue_id),
            survey_flow_id: node.survey.as_ref().map(|node| self.id(at, "survey", node)),
            call_button: node
                .call_button
                .as_ref()
                .map(|node| self.one(format!("{at}.call_button"), node, Self::call_button).wanted),
            flow_id: self.id(at, "id", &node.id),
            name: self.optional_text(at, "name", node.name.as_ref()),
            company_id: company_id.clone(),
            calendar_id: node.calendar.as_ref().map(|node| self.id(at, "calendar", node)),
            closed_prompt: self.optional_text(at, "closed_prompt", node.closed_prompt.as_ref()),
            closed_to: node
                .closed_to
                .as_ref()
                .map(|node| self.one(format!("{at}.closed_to"), node, Self::place).wanted),
            greeting_prompt: self.optional_text(at, "greeting_prompt", node.greeting_prompt.as_ref()),
            music: self.optional_text(at, "music", node.music.as_ref()),
            queue_id,
        }
    }

    pub(super) fn number(&mut self, at: &str, node: &schema::Number, company_id: &CompanyId) -> Number {
        Number {
            number: self.number_of(at, &node.number),
            company_id: company_id.clone(),
            flow_id: self.id(at, "flow", &node.flow),
        }
    }

    fn api_key(&mut self, at: &str, node: &schema::ApiKey) -> ApiKey {
        let key_sha256 = if node.keep_secret && node.key_sha256.referenced == Location::UNKNOWN {
            self.kept_secrets.0.insert(at.to_owned());
            // Two keys cannot have the same digest.
            format!("{:064x}", self.kept_secrets.0.len())
        } else {
            self.text(at, "key_sha256", &node.key_sha256)
        };
        ApiKey {
            name: self.text(at, "name", &node.name),
            key_sha256,
            company_id: node.company.as_ref().map(|node| self.id(at, "company", node)),
            ..ApiKey::default()
        }
    }

    pub(super) fn blocklist_entry(&mut self, at: &str, node: &schema::BlocklistEntry) -> BlocklistEntry {
        BlocklistEntry {
            number: match node.number.value.trim() {
                BlocklistEntry::WITHHELD => {
                    self.text(at, "number", &node.number);
                    None
                }
                _ => Some(self.number_of(at, &node.number)),
            },
            company_id: node.company.as_ref().map(|node| self.id(at, "company", node)),
            reason: self.text(at, "reason", &node.reason),
        }
    }
}
