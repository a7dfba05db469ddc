//! Section `gateway.providers`: where people sign in besides this gateway.

use std::collections::BTreeMap;

use serde::Deserialize;
use trunkline_model::facts::Role;
use trunkline_model::vocabulary::CompanyId;
use trunkline_runtime::config::Secret;

/// An identity provider that speaks OpenID Connect.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct ProviderConfig {
    /// A short id that prefixes the subjects of its people: `corp`.
    pub id: String,
    /// What the sign-in page calls it.
    pub name: String,
    /// Its issuer URL, exactly as it appears in tokens.
    pub issuer: String,
    /// This gateway's client id at the provider.
    pub client_id: String,
    /// This gateway's client secret; empty for a client without one.
    pub client_secret: Secret,
    /// The scopes requested besides `openid`.
    pub scopes: Vec<String>,
    /// The claim that identifies a person permanently.
    pub subject_claim: String,
    /// The claim with roles or groups. Without it, people must be defined with their `subject`.
    pub role_claim: String,
    /// The role that a value of that claim means. Without it, the values are roles.
    pub roles: BTreeMap<String, String>,
    /// The claim with companies or groups, for managers and readers.
    pub company_claim: String,
    /// The company that a value of that claim means. Without it, the values are ids of companies.
    pub companies: BTreeMap<String, String>,
    /// The claim with the agent that the person is, as `agt_anna`.
    pub agent_claim: String,
    /// The query parameter in which the provider's logout endpoint takes the address to return to: `logout_uri` for Cognito.
    pub logout_parameter: String,
}

impl Default for ProviderConfig {
    fn default() -> Self {
        Self {
            id: String::new(),
            name: String::new(),
            issuer: String::new(),
            client_id: String::new(),
            client_secret: Secret::default(),
            scopes: vec!["profile".to_owned(), "email".to_owned()],
            subject_claim: "sub".to_owned(),
            role_claim: String::new(),
            roles: BTreeMap::new(),
            company_claim: String::new(),
            companies: BTreeMap::new(),
            agent_claim: String::new(),
            logout_parameter: "post_logout_redirect_uri".to_owned(),
        }
    }
}

impl ProviderConfig {
    pub(crate) fn check(&self) -> Result<(), String> {
        let plain = |b: u8| b.is_ascii_lowercase() || b.is_ascii_digit() || b == b'-';
        if self.id.is_empty() || self.id.len() > 32 || !self.id.bytes().all(plain) {
            return Err(format!("`{}` is no id of a provider: expected 1 to 32 of a-z, 0-9, `-`", self.id));
        }
        let wrong = |what: &str| Err(format!("{}: {what}", self.id));
        if !(self.issuer.starts_with("https://") || self.issuer.starts_with("http://")) {
            return wrong("issuer begins with https://");
        }
        if self.client_id.is_empty() || self.name.is_empty() {
            return wrong("client_id or name is missing");
        }
        if self.logout_parameter.is_empty() {
            return wrong("logout_parameter is empty");
        }
        if let Some(role) = self.roles.values().find(|it| role_of(it).is_none()) {
            return wrong(&format!("`{role}` is not a role"));
        }
        if let Some(company) = self.companies.values().find(|it| CompanyId::parse(it).is_err()) {
            return wrong(&format!("`{company}` is not the id of a company"));
        }
        Ok(())
    }
}

pub(super) fn role_of(word: &str) -> Option<Role> {
    Role::ALL.into_iter().find(|role| role.as_str() == word)
}
