//! Reads the claims of an identity provider: who a person is, and what the person may do.

use std::collections::BTreeMap;

use serde_json::{Map, Value};
use trunkline_directory_api::v1::AdmitPersonRequest;
use trunkline_model::facts::Role;
use trunkline_model::vocabulary::{AgentId, CompanyId};
use trunkline_proto::convert::role_number;

use super::ProviderConfig;
use super::config::role_of;

/// The longest login, in bytes, as the directory takes one.
const LOGIN_LEN_MAX: usize = 100;

pub(crate) type Claims = Map<String, Value>;

/// Adds the user information to the claims of the ID token, which take precedence.
pub(super) fn merge(claims: &mut Claims, mut user_info: Claims) {
    if claims.get("email").is_some_and(|email| user_info.get("email") != Some(email)) {
        // It is about another address.
        user_info.remove("email_verified");
    }
    for (claim, value) in user_info {
        claims.entry(claim).or_insert(value);
    }
}

/// Whether the subject would be an e-mail address that the provider has not verified.
pub(crate) fn email_unverified(config: &ProviderConfig, claims: &Claims) -> bool {
    subject(config, claims).is_none() && !texts(claims, &config.subject_claim).is_empty()
}

/// Whether the provider has replaced the claim of roles or companies by a reference, as Entra ID does above 200 groups.
pub(crate) fn groups_left_out(config: &ProviderConfig, claims: &Claims) -> bool {
    let referred = |claim: &str| claims.get("_claim_names").is_some_and(|names| names.get(claim).is_some());
    [&config.role_claim, &config.company_claim].into_iter().any(|it| !claims.contains_key(it) && referred(it))
}

/// The person at the provider, as `corp:00u1a2b3`.
pub(crate) fn subject(config: &ProviderConfig, claims: &Claims) -> Option<String> {
    let subject = trusted(claims, &config.subject_claim).into_iter().next()?;
    Some(format!("{}:{subject}", config.id))
}

/// The person by its claims; `None` when they give it no role here.
pub(crate) fn person(config: &ProviderConfig, claims: &Claims) -> Option<AdmitPersonRequest> {
    let meant = |word: &String| role_of(said(&config.roles, word)?);
    // Of several roles, the most privileged wins.
    let role = trusted(claims, &config.role_claim).iter().filter_map(meant).min()?;
    let mut companies: Vec<String> = Vec::new();
    if role.of_client() {
        for word in trusted(claims, &config.company_claim) {
            let company = said(&config.companies, &word).filter(|it| CompanyId::parse(it).is_ok());
            if let Some(company) = company.filter(|it| !companies.contains(it)) {
                companies.push(company.clone());
            }
        }
        if companies.is_empty() {
            return None;
        }
    }
    let agents = texts(claims, &config.agent_claim).into_iter();
    let agent_id = agents.filter(|it| AgentId::parse(it).is_ok()).find(|_| !role.of_client());
    if role == Role::Agent && agent_id.is_none() {
        return None;
    }
    let subject = subject(config, claims)?;
    let login = login(claims, &subject);
    let name = texts(claims, "name").into_iter().next().unwrap_or_else(|| login.clone());
    let (role, agent_id) = (role_number(role), agent_id.unwrap_or_default());
    Some(AdmitPersonRequest { subject, login, name, role, companies, agent_id })
}

/// Maps a provider's value to its meaning here. It maps to itself only when no mapping is configured: a provider's group that
/// happens to be called `administrator` grants no such role.
fn said<'a>(meanings: &'a BTreeMap<String, String>, word: &'a String) -> Option<&'a String> {
    if meanings.is_empty() { Some(word) } else { meanings.get(word) }
}

/// The person's login: an e-mail address or a user name, or else the subject, which is unique.
fn login(claims: &Claims, subject: &str) -> String {
    let plain = |it: char| it.is_alphanumeric() || matches!(it, '.' | '_' | '-' | '+' | '@');
    let names = ["email", "preferred_username"].into_iter().flat_map(|claim| texts(claims, claim));
    let names = names.filter(|it| !disowned(claims, it));
    let names = names.chain([subject.replace(|it| !plain(it), "-")]).map(|it| it.to_lowercase());
    let mut fit = names.filter(|it| !it.is_empty() && it.len() <= LOGIN_LEN_MAX && it.chars().all(plain));
    fit.next().unwrap_or_default()
}

/// The texts of a claim that may decide who a person is and what the person may do. Users choose their e-mail address at
/// many providers, so it counts only when verified (OpenID Connect Core §5.7), also where another claim repeats it.
fn trusted(claims: &Claims, claim: &str) -> Vec<String> {
    let mut texts = texts(claims, claim);
    match claim {
        "sub" => {}
        "email" if email_verified(claims) != Some(true) => texts.clear(),
        _ => texts.retain(|it| !disowned(claims, it)),
    }
    texts
}

/// Whether a text is the e-mail address, and the provider says that it is not verified.
fn disowned(claims: &Claims, text: &str) -> bool {
    let email = claims.get("email").and_then(Value::as_str);
    email_verified(claims) == Some(false) && email.is_some_and(|it| it.eq_ignore_ascii_case(text))
}

/// Entra ID has the optional claim `xms_edov` in place of `email_verified`.
fn email_verified(claims: &Claims) -> Option<bool> {
    ["email_verified", "xms_edov"].into_iter().find_map(|it| claims.get(it)?.as_bool())
}

/// The texts of a claim, which may be one or a list, and lie deeper: `realm_access.roles`.
fn texts(claims: &Claims, claim: &str) -> Vec<String> {
    if claim.is_empty() {
        return Vec::new();
    }
    let deeper = || {
        let mut parts = claim.split('.');
        let first = claims.get(parts.next()?)?;
        parts.try_fold(first, |value, part| value.get(part))
    };
    match claims.get(claim).or_else(deeper) {
        Some(Value::String(text)) => vec![text.clone()],
        Some(Value::Array(values)) => values.iter().filter_map(|it| it.as_str().map(str::to_owned)).collect(),
        _ => Vec::new(),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn config() -> ProviderConfig {
        let config = json!({
            "id": "corp", "name": "Corporate login", "issuer": "https://login.example", "client_id": "trunkline",
            "role_claim": "realm.groups", "roles": {"cc-admins": "administrator", "clients": "reader", "floor": "agent"},
            "company_claim": "realm.groups", "companies": {"aurora-staff": "cmp_aurora", "boreal": "cmp_boreal"},
            "agent_claim": "agent",
        });
        serde_json::from_value(config).unwrap()
    }

    #[track_caller]
    fn check(claims: Value, expected: Option<(&str, Role, &[&str], &str)>) {
        let Value::Object(claims) = claims else { panic!("no object") };
        let found = person(&config(), &claims);
        let found = found.as_ref().map(|it| {
            let companies: Vec<&str> = it.companies.iter().map(String::as_str).collect();
            (it.login.as_str(), it.role, companies, it.agent_id.as_str())
        });
        let expected = expected
            .map(|(login, role, companies, agent)| (login, role_number(role), companies.to_vec(), agent));
        assert_eq!(found, expected);
    }

    #[test]
    fn roles_and_companies_come_from_groups_and_who_has_none_stays_out() {
        let of = |groups: &[&str]| json!({"sub": "7", "email": "Ines@Aurora.example", "realm": {"groups": groups}});
        let ines = "ines@aurora.example";
        check(
            of(&["clients", "aurora-staff", "boreal", "cmp_cobalt"]),
            Some((ines, Role::Reader, &["cmp_aurora", "cmp_boreal"], "")),
        );
        check(of(&["clients", "cc-admins"]), Some((ines, Role::Administrator, &[], "")));
        for nothing in [&["clients"][..], &["administrator"], &["floor"], &[]] {
            check(of(nothing), None);
        }
        let anna = json!({"sub": "corp|8", "agent": "agt_anna", "realm": {"groups": ["floor"]}});
        check(anna, Some(("corp-corp-8", Role::Agent, &[], "agt_anna")));
    }
}
