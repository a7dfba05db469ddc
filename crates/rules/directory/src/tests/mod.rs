//! Tests of checks, plans and revisions.

mod agent_rules;
mod external;
mod ivr_steps;
mod plan;
mod prompts;
mod queue_plan;
mod scheduled;
mod views;
