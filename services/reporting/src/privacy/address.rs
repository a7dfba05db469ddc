//! Reads the addresses by which a request names a person.

use tonic::Status;
use trunkline_model::vocabulary::{ContactId, DialPlan, PhoneNumber};
use trunkline_runtime::grpc::{RejectionKind, status_of};

/// The longest e-mail address (RFC 5321 §4.5.3.1): 64 bytes, `@` and 255.
const LEN_MAX: usize = 320;
const OTHER_COUNT_MAX: usize = 20;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Address {
    /// A telephone number. Digits without `+` may also be a messenger's id.
    Number(PhoneNumber),
    /// One contact, as that of a caller who withheld the number or of an anonymous visitor.
    Contact(ContactId),
    /// An e-mail address, or an id in a messenger or on a web site.
    Other(String),
}

impl Address {
    /// The addresses of a request, each once.
    pub fn parse_all(address: &str, others: &[String]) -> Result<Vec<Self>, Status> {
        if others.len() > OTHER_COUNT_MAX {
            let message = format!("other_addresses: expected at most {OTHER_COUNT_MAX}");
            return Err(status_of(RejectionKind::InvalidArgument, "TOO_MANY_ADDRESSES", message));
        }
        let mut all = vec![Self::parse("address", address)?];
        for (place, text) in others.iter().enumerate() {
            let other = Self::parse(&format!("other_addresses[{place}]"), text)?;
            if !all.contains(&other) {
                all.push(other);
            }
        }
        Ok(all)
    }

    /// No error repeats the address, because errors are logged.
    pub fn parse(field: &str, text: &str) -> Result<Self, Status> {
        let refuse = |reason: String| {
            status_of(RejectionKind::InvalidArgument, "MALFORMED_ADDRESS", format!("{field}: {reason}"))
        };
        // As a mail program shows it: `Ada <ada@example.org>`.
        let bracketed = text.trim().strip_suffix('>').and_then(|it| it.rsplit_once('<')).map(|(_, it)| it);
        let text = bracketed.filter(|it| it.contains('@')).unwrap_or(text).trim();
        let text = text.strip_prefix("mailto:").or(text.strip_prefix("tel:")).unwrap_or(text);
        if text.is_empty() || text.len() > LEN_MAX {
            return Err(refuse(format!(
                "expected a number, an e-mail address or a contact's id, of at most {LEN_MAX} bytes"
            )));
        }
        if let Ok(contact_id) = ContactId::parse(text) {
            return Ok(Self::Contact(contact_id));
        }
        match DialPlan::default().read(text) {
            Ok(read) => Ok(Self::Number(read.number)),
            Err(error) if text.starts_with('+') && !text.contains('@') => Err(refuse(error.to_string())),
            Err(_) => {
                let number = PhoneNumber::as_sent(&text.replace([' ', '-', '(', ')'], ""));
                Ok(number.map_or_else(|| Self::Other(text.to_owned()), Self::Number))
            }
        }
    }

    pub fn number(&self) -> Option<&PhoneNumber> {
        if let Self::Number(number) = self { Some(number) } else { None }
    }

    /// The address in the terms of `channels`.
    pub fn of_threads(&self) -> &str {
        match self {
            Self::Number(number) => number.reveal(),
            Self::Other(text) => text,
            Self::Contact(contact_id) => contact_id.as_str(),
        }
    }

    /// The address in the terms of the dialler. A contact names no lead.
    pub fn of_leads(&self) -> Option<&str> {
        (!matches!(self, Self::Contact(_))).then(|| self.of_threads())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_address_is_a_number_a_contact_or_taken_as_typed() {
        let number = |text| Address::Number(PhoneNumber::kept(text).unwrap());
        for (text, address) in [
            (" +49 (171) 555-0123 ", number("+491715550123")),
            ("+49 (0)171 5550123", number("+491715550123")),
            ("0049 171 5550123", number("+491715550123")),
            ("8 495 1234567", number("84951234567")),
            ("ctc_abc", Address::Contact("ctc_abc".parse().unwrap())),
            ("+tag@example.org", Address::Other("+tag@example.org".to_owned())),
            ("Ada <ada@example.org>", Address::Other("ada@example.org".to_owned())),
        ] {
            assert_eq!(Address::parse("address", text).unwrap(), address, "{text}");
        }
        for text in ["", " ", "+49 17", "tel:+491715550123;ext=1", "+49 171 55x0123", &"a".repeat(321)] {
            assert_eq!(
                Address::parse("address", text).unwrap_err().code(),
                tonic::Code::InvalidArgument,
                "{text}"
            );
        }
    }
}
