//! The secrets of inboxes, trunks, webhooks and interpreter lines that were typed in (ADR 0083).

use trunkline_model::facts::{Company, InterpreterLine};
use trunkline_model::vocabulary::{
    CompanyId, DialString, InboxId, InterpreterLineId, Timestamp, TrunkId, WebhookId,
};

use super::Directory;

/// HS256 needs a key as long as its digest (RFC 7518 §3.2).
pub const IDENTITY_SECRET_BYTES_MIN: usize = 32;
const VALUE_BYTES_MAX: usize = 8_192;
const INBOX_PURPOSES: [&str; 9] = [
    "app_secret",
    "bot_secret",
    "client_secret",
    "identity_secret",
    "password",
    "refresh_token",
    "token",
    "verify_token",
    "webhook_secret",
];

#[derive(Clone, PartialEq, Eq)]
pub struct StoredSecret {
    /// The value as the key store encrypted it.
    pub sealed: String,
    pub author: String,
    pub stored_at: Timestamp,
    /// The company of its inbox, webhook or interpreter line; `None` until that is defined.
    company_id: Option<CompanyId>,
}

/// Why a secret is not stored. It never quotes the value.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum SecretRejection {
    #[error("name: expected trk_….password, whk_….secret, itp_….account, itp_….code, or inb_… and a point with one of {}", INBOX_PURPOSES.join(", "))]
    Name,
    #[error("value: expected {0} to {VALUE_BYTES_MAX} bytes")]
    Length(usize),
    #[error("value: it has a line break or another control character")]
    ControlCharacter,
    #[error(
        "value: expected 1 to {} of 0-9, *, #, A-D, and a comma for a pause",
        InterpreterLine::DIGIT_COUNT_MAX
    )]
    Digits,
}

/// Checks a secret as it was typed or pasted, and returns it as its file would hold it.
pub fn check_secret(name: &str, value: &str) -> Result<String, SecretRejection> {
    let (owner, purpose) = name.split_once('.').ok_or(SecretRejection::Name)?;
    let access_code = InterpreterLineId::parse(owner).is_ok() && InterpreterLine::SECRETS.contains(&purpose);
    let known = access_code
        || (InboxId::parse(owner).is_ok() && INBOX_PURPOSES.contains(&purpose))
        || (TrunkId::parse(owner).is_ok() && purpose == "password")
        || (WebhookId::parse(owner).is_ok() && purpose == "secret");
    let value = value.trim_matches(|it: char| it.is_whitespace() || it == '\u{feff}');
    let bytes_min = if purpose == "identity_secret" { IDENTITY_SECRET_BYTES_MIN } else { 1 };
    match purpose {
        _ if !known => Err(SecretRejection::Name),
        _ if !(bytes_min..=VALUE_BYTES_MAX).contains(&value.len()) => Err(SecretRejection::Length(bytes_min)),
        _ if access_code => DialString::parse(value)
            .filter(|it| (1..=InterpreterLine::DIGIT_COUNT_MAX).contains(&it.len()))
            .map(|_| value.to_owned())
            .ok_or(SecretRejection::Digits),
        // A rotation has several signing secrets, and a password field has one line.
        "secret" | "webhook_secret" | "bot_secret" => {
            Ok(value.split_whitespace().collect::<Vec<_>>().join("\n"))
        }
        // The others become part of a command or a header.
        _ if value.contains(char::is_control) => Err(SecretRejection::ControlCharacter),
        _ => Ok(value.to_owned()),
    }
}

impl Directory {
    /// The secret with a name such as `inb_help.password`.
    pub fn secret(&self, name: &str) -> Option<&StoredSecret> {
        self.secrets.get(name)
    }

    /// Every secret, by name.
    pub fn secrets(&self) -> impl Iterator<Item = (&String, &StoredSecret)> {
        self.secrets.iter()
    }

    pub(super) fn store_secret(&mut self, name: &str, sealed: &str, author: &str, stored_at: Timestamp) {
        let owner = owner_of(name);
        let inbox = InboxId::parse(owner).ok().and_then(|it| self.inbox(&it, stored_at));
        let company_id = inbox.map(|it| it.company_id.clone()).or_else(|| {
            let company = self.companies(stored_at).find(|it| owners_in(it).any(|it| it == owner));
            company.map(|it| it.company_id.clone())
        });
        let (sealed, author) = (sealed.to_owned(), author.to_owned());
        self.secrets.insert(name.to_owned(), StoredSecret { sealed, author, stored_at, company_id });
    }

    /// An id is free again after a removal. Another company that takes it must not send the old secret to its own server.
    pub(super) fn claim_secrets(&mut self, owner: &str, company_id: &CompanyId) {
        self.secrets.retain(|name, it| {
            owner_of(name) != owner || it.company_id.get_or_insert_with(|| company_id.clone()) == company_id
        });
    }
}

/// The ids of a company's webhooks and interpreter lines.
pub(super) fn owners_in(company: &Company) -> impl Iterator<Item = &str> {
    let webhooks = company.webhooks.iter().map(|it| it.webhook_id.as_str());
    webhooks.chain(company.interpreter_lines.iter().map(|it| it.line_id.as_str()))
}

fn owner_of(name: &str) -> &str {
    name.split('.').next().unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::SecretRejection::{ControlCharacter, Digits, Length, Name};
    use super::*;

    #[test]
    fn a_secret_has_a_known_purpose_and_one_line() {
        let long = "x".repeat(VALUE_BYTES_MAX + 1);
        for (name, value, expected) in [
            ("inb_help.password", "\u{feff} abcd efgh\r\n", Ok("abcd efgh")),
            ("trk_carrier.password", &long[1..], Ok(&long[1..])),
            ("whk_crm.secret", "whsec_a  whsec_b", Ok("whsec_a\nwhsec_b")),
            ("inb_help.password", "a\r\nb LOGOUT", Err(ControlCharacter)),
            ("inb_help.password", " ", Err(Length(1))),
            ("inb_help.token", &long, Err(Length(1))),
            ("itp_lingua.code", " 1234-56,7#\n", Ok("1234-56,7#")),
            ("itp_lingua.account", "{code}", Err(Digits)),
            ("itp_lingua.account", "--", Err(Digits)),
            ("itp_lingua.password", "1", Err(Name)),
            ("inb_site.identity_secret", &long[..31], Err(Length(32))),
            ("inb_help", "a", Err(Name)),
            ("inb_help.pasword", "a", Err(Name)),
            ("trk_carrier.token", "a", Err(Name)),
            ("que_help.password", "a", Err(Name)),
        ] {
            assert_eq!(check_secret(name, value), expected.map(str::to_owned), "{name}");
        }
    }
}
