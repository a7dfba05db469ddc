//! Authentication and authorisation: sessions, identity providers, permissions and the audit of calls.

pub(crate) mod agent_masking;
pub(crate) mod audit;
pub(crate) mod login_attempts;
pub(crate) mod number_masking;
pub(crate) mod oidc;
pub(crate) mod page_tokens;
pub(crate) mod principal;
pub(crate) mod providers;
pub(crate) mod rate_limit;
pub(crate) mod roles;
pub(crate) mod scope;
pub(crate) mod session;
pub(crate) mod welcome;
