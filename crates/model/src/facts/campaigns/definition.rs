//! What the directory defines for outbound work: a company's campaigns, and the operator's rule sets.

use super::{AttemptOutcome, DialMode};
use crate::facts::OpeningSpan;
use crate::vocabulary::{CampaignId, FlowId, InboxId, Millis, PhoneNumber, QueueId, RuleSetId, TrunkId};

const MINUTE_MS: i64 = 60_000;
const DAY: Millis = Millis(1_440 * MINUTE_MS);

/// Outbound work on the lists of one company.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Campaign {
    pub campaign_id: CampaignId,
    pub title: String,
    pub queue_id: QueueId,
    pub purpose: CampaignPurpose,
    pub mode: DialMode,
    pub time_zone: String,
    pub hours: Vec<OpeningSpan>,
    pub caller_id: Option<PhoneNumber>,
    pub caller_id_pool: Vec<PooledCallerId>,
    pub trunk_id: Option<TrunkId>,
    pub ring_ms: Millis,
    pub attempt_count_max: u32,
    pub retry: RetryDelays,
    pub closing_codes: Vec<String>,
    pub success_codes: Vec<String>,
    pub refusal_codes: Vec<String>,
    pub do_not_call_codes: Vec<String>,
    pub abandon_limit_basis_points: u32,
    pub abandon_prompt: String,
    pub opt_out_key: String,
    pub opt_out_prompt: String,
    pub machine_prompt: String,
    pub machine_detection_off: bool,
    pub keep_free_count: u32,
    pub line_count_max: u32,
    pub per_second_count_max: u32,
    pub waiting_count_max: u32,
    pub flow_id: Option<FlowId>,
    pub inbox_id: Option<InboxId>,
    pub subject: String,
    pub text: String,
}

impl Campaign {
    /// The prompts that it plays besides those of its flow; an empty name is none.
    pub fn prompts(&self) -> [&str; 3] {
        [&self.abandon_prompt, &self.machine_prompt, &self.opt_out_prompt]
    }

    pub fn new(campaign_id: CampaignId, queue_id: QueueId, purpose: CampaignPurpose) -> Self {
        Self {
            campaign_id,
            title: String::new(),
            queue_id,
            purpose,
            mode: DialMode::Progressive,
            time_zone: String::new(),
            hours: Vec::new(),
            caller_id: None,
            caller_id_pool: Vec::new(),
            trunk_id: None,
            ring_ms: Millis::from_secs(25),
            attempt_count_max: 6,
            retry: RetryDelays::DEFAULT,
            closing_codes: Vec::new(),
            success_codes: Vec::new(),
            refusal_codes: Vec::new(),
            do_not_call_codes: Vec::new(),
            abandon_limit_basis_points: 200,
            abandon_prompt: String::new(),
            opt_out_key: String::new(),
            opt_out_prompt: String::new(),
            machine_prompt: String::new(),
            machine_detection_off: false,
            keep_free_count: 0,
            line_count_max: 60,
            per_second_count_max: 10,
            waiting_count_max: 5,
            flow_id: None,
            inbox_id: None,
            subject: String::new(),
            text: String::new(),
        }
    }

    /// Its own caller id, and those of its pool.
    pub fn caller_ids(&self) -> impl Iterator<Item = &PhoneNumber> {
        self.caller_id.iter().chain(self.caller_id_pool.iter().map(|it| &it.number))
    }

    /// Whether a conversation with this wrap-up code closes the lead. Without `closing_codes`, every one does.
    pub fn closes_on(&self, code: &str) -> bool {
        let mut codes = self.closing_codes.iter().chain(&self.success_codes);
        self.closing_codes.is_empty() || codes.any(|it| it == code)
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PooledCallerId {
    pub number: PhoneNumber,
    /// The beginnings of the numbers to which it is shown, as `+4989`.
    pub prefixes: Vec<String>,
}

/// The wait before the next attempt, by the last outcome; zero for no further attempt.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RetryDelays {
    pub busy_ms: Millis,
    pub unanswered_ms: Millis,
    pub machine_ms: Millis,
    pub declined_ms: Millis,
    pub abandoned_ms: Millis,
    pub connected_ms: Millis,
    pub failed_ms: Millis,
}

impl RetryDelays {
    /// The delays of a campaign that states none.
    pub const DEFAULT: Self = Self {
        busy_ms: Millis(15 * MINUTE_MS),
        unanswered_ms: Millis(180 * MINUTE_MS),
        machine_ms: DAY,
        declined_ms: DAY,
        abandoned_ms: DAY,
        connected_ms: DAY,
        failed_ms: Millis(5 * MINUTE_MS),
    };

    pub const fn by_key(&self) -> [(&'static str, Millis); 7] {
        [
            ("busy", self.busy_ms),
            ("unanswered", self.unanswered_ms),
            ("machine", self.machine_ms),
            ("declined", self.declined_ms),
            ("abandoned", self.abandoned_ms),
            ("connected", self.connected_ms),
            ("failed", self.failed_ms),
        ]
    }

    /// The wait after an outcome; `None` when no attempt follows it. A wrong number, an undelivered notice and an
    /// unused permit have no wait.
    pub fn after(&self, outcome: AttemptOutcome) -> Option<Millis> {
        let delay = match outcome {
            AttemptOutcome::WrongNumber | AttemptOutcome::Undelivered | AttemptOutcome::NotPlaced => {
                return Some(Millis::ZERO);
            }
            AttemptOutcome::Answered | AttemptOutcome::Sent | AttemptOutcome::Unwanted => return None,
            AttemptOutcome::Connected => self.connected_ms,
            AttemptOutcome::Machine => self.machine_ms,
            AttemptOutcome::Abandoned => self.abandoned_ms,
            AttemptOutcome::Busy => self.busy_ms,
            AttemptOutcome::Unanswered | AttemptOutcome::Unknown => self.unanswered_ms,
            AttemptOutcome::Declined | AttemptOutcome::Blocked => self.declined_ms,
            AttemptOutcome::Failed => self.failed_ms,
        };
        (delay > Millis::ZERO).then_some(delay)
    }
}

/// Rules for outbound calls. All rule sets that match a lead's place and its campaign's purpose apply.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RuleSet {
    pub rule_set_id: RuleSetId,
    pub title: String,
    pub source: String,
    pub review: String,
    pub regions: Vec<String>,
    pub purposes: Vec<CampaignPurpose>,
    pub first_date: String,
    pub last_date: String,
    pub time_zones: Vec<String>,
    pub hours: Vec<OpeningSpan>,
    pub holidays: Vec<String>,
    pub holiday_from_minute: u16,
    pub holiday_to_minute: u16,
    pub limits: Vec<CallLimit>,
    pub modes: Vec<DialMode>,
    pub consent_modes: Vec<DialMode>,
    pub ring_ms_min: Millis,
    pub abandon_limit_basis_points: u32,
    pub agent_after_abandoned_ms: Millis,
    pub agent_after_machine_ms: Millis,
    pub registry: String,
    pub registry_age_ms_max: Millis,
    pub prefixes: Vec<String>,
    pub opt_out_key_required: bool,
}

impl RuleSet {
    /// The abandon limit of a rule set that states none: 100 %.
    pub const NO_ABANDON_LIMIT: u32 = 10_000;

    /// A rule set that matches every lead and forbids nothing.
    pub fn new(rule_set_id: RuleSetId) -> Self {
        Self {
            rule_set_id,
            title: String::new(),
            source: String::new(),
            review: String::new(),
            regions: Vec::new(),
            purposes: Vec::new(),
            first_date: String::new(),
            last_date: String::new(),
            time_zones: Vec::new(),
            hours: Vec::new(),
            holidays: Vec::new(),
            holiday_from_minute: 0,
            holiday_to_minute: 0,
            limits: Vec::new(),
            modes: Vec::new(),
            consent_modes: Vec::new(),
            ring_ms_min: Millis::ZERO,
            abandon_limit_basis_points: Self::NO_ABANDON_LIMIT,
            agent_after_abandoned_ms: Millis::ZERO,
            agent_after_machine_ms: Millis::ZERO,
            registry: String::new(),
            registry_age_ms_max: Millis::ZERO,
            prefixes: Vec::new(),
            opt_out_key_required: false,
        }
    }
}

/// At most so many events within a window.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct CallLimit {
    pub event: LimitedEvent,
    pub scope: LimitScope,
    pub event_count_max: u32,
    pub within_ms: Millis,
    pub whole_days: bool,
}

/// Why a campaign calls. With the lead's place, it selects the rule sets.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CampaignPurpose {
    Sales,
    Survey,
    Notice,
    Debt,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LimitedEvent {
    Attempts,
    Conversations,
    Messages,
    Refusals,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LimitScope {
    Person,
    Lead,
}

words! {
    CampaignPurpose { Sales "sales", Survey "survey", Notice "notice", Debt "debt" }
    LimitedEvent { Attempts "attempts", Conversations "conversations", Messages "messages", Refusals "refusals" }
    LimitScope { Person "person", Lead "lead" }
}
