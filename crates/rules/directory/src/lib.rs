//! The configuration of an operator: what is defined, from when, by whom.
//!
//! [`Directory`] is the fold of the directory log that every service keeps; it answers "what was in force at this instant".
//! Changes begin as a [`DesiredState`] configuration; [`plan`] compares it with the current one, and the directory decides on
//! [`ApplyRevision`]: the facts of one revision, or every reason for rejecting it.

mod access;
mod agent_numbers;
mod agent_skills;
mod approvals;
mod call_rules;
mod campaigns;
mod check;
mod describe;
mod document;
#[cfg(test)]
mod fixture;
mod fold;
mod invoice_fonts;
pub mod moves;
mod notices;
mod permission;
mod plan;
mod preview;
mod rebase;
mod revision;
mod revocations;
mod scripts;
mod sounds;
#[cfg(test)]
mod tests;
mod traffic;
mod versions;

pub use access::{AccessChange, AccessRejection};
pub use agent_numbers::AgentNumbers;
pub use agent_skills::{SkillChange, SkillRevision};
pub use approvals::{
    CERTIFICATION_WARNING, CertificationChange, CertificationRejection, DecideProposal, ProposalRejection,
    SettingsProposal, SettingsRejection, SettingsSection, company_of,
};
pub use call_rules::{NumberRefusal, NumberSource};
pub use campaigns::{PRESETS, SUPERVISED_CAMPAIGN_KEYS, days_text, limit_text, preset};
pub use check::campaigns::is_region;
pub use check::{form_problems, problems};
pub use describe::{percent_text, span_text};
pub use document::{DesiredState, Located, Problem, WantedContract};
pub use fold::Directory;
pub use fold::certifications::CertificationRecord;
pub use fold::names::{DisplayName, Names, WrapUpCodeName};
pub use fold::news_holds::NEWS_HOLD_TIME;
pub use fold::proposals::{ProposalDecision, ProposalRecord};
pub use fold::secrets::{IDENTITY_SECRET_BYTES_MIN, SecretRejection, StoredSecret, check_secret};
pub use fold::supervision::Supervision;
pub use fold::views::{ViewRejection, VisibleView};
pub use invoice_fonts::BUILT_IN_CHARACTERS;
pub use notices::{notices, past_holidays};
pub use permission::{Grant, GrantScope, Permission};
pub use plan::{Change, ChangeKind, Plan, plan};
pub use preview::{ChangePreview, Planned};
pub use revision::{ApplyRevision, Rejection};
pub use revocations::PROVIDER_AUTHOR;
pub use scripts::{AnswerError, AnswerProblem, AnswersRejection, ScriptProgress, follow_script};
pub use sounds::{Sound, sounds};
pub use traffic::{Traffic, TrafficError, check_traffic, traffic_point};
pub use trunkline_model::facts::calendar::{CalendarError, day_start, parse_date};
