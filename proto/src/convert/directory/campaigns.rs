//! Converts campaigns and rule sets.

use trunkline_model::facts::campaigns::{
    CallLimit, Campaign, CampaignPurpose, DialMode, LimitScope, LimitedEvent, PooledCallerId, RetryDelays,
    RuleSet,
};

use crate::directory::v1 as wire;

message!(Campaign {
    campaign_id,
    title,
    queue_id,
    purpose,
    mode,
    time_zone,
    hours,
    caller_id,
    caller_id_pool,
    trunk_id,
    ring_ms,
    attempt_count_max,
    retry,
    closing_codes,
    success_codes,
    refusal_codes,
    do_not_call_codes,
    abandon_limit_basis_points,
    abandon_prompt,
    opt_out_key,
    opt_out_prompt,
    machine_prompt,
    machine_detection_off,
    keep_free_count,
    line_count_max,
    per_second_count_max,
    waiting_count_max,
    flow_id,
    inbox_id,
    subject,
    text
});
repeated!(Campaign);
message!(PooledCallerId { number, prefixes });
repeated!(PooledCallerId);
message!(RetryDelays {
    busy_ms,
    unanswered_ms,
    machine_ms,
    declined_ms,
    abandoned_ms,
    connected_ms,
    failed_ms
});
message!(RuleSet {
    rule_set_id,
    title,
    source,
    review,
    regions,
    purposes,
    first_date,
    last_date,
    time_zones,
    hours,
    holidays,
    holiday_from_minute,
    holiday_to_minute,
    limits,
    modes,
    consent_modes,
    ring_ms_min,
    abandon_limit_basis_points,
    agent_after_abandoned_ms,
    agent_after_machine_ms,
    registry,
    registry_age_ms_max,
    prefixes,
    opt_out_key_required
});
repeated!(RuleSet);
message!(CallLimit { event, scope, event_count_max, within_ms, whole_days });
repeated!(CallLimit);
values!(CampaignPurpose as wire::CampaignPurpose [Sales, Survey, Notice, Debt]);
values!(LimitedEvent as wire::LimitedEvent [Attempts, Conversations, Messages, Refusals]);
values!(LimitScope as wire::LimitScope [Person, Lead]);

repeated_values!(CampaignPurpose, DialMode);
