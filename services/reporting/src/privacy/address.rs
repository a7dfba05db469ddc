//! Reads the address by which a request names a person.

use tonic::Status;
use trunkline_model::vocabulary::{ContactId, PhoneNumber};
use trunkline_runtime::grpc::{RejectionKind, status_of};

/// The longest e-mail address (RFC 5321 §4.5.3.1): 64 bytes, `@` and 255.
const LEN_MAX: usize = 320;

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
    /// No error repeats the address, because errors are logged.
    pub fn parse(text: &str) -> Result<Self, Status> {
        let refuse = |reason: String| {
            status_of(RejectionKind::InvalidArgument, "MALFORMED_ADDRESS", format!("address: {reason}"))
        };
        let text = text.trim();
        if text.is_empty() || text.len() > LEN_MAX {
            return Err(refuse(format!(
                "expected a number, an e-mail address or a contact's id, of at most {LEN_MAX} bytes"
            )));
        }
        if let Ok(contact_id) = ContactId::parse(text) {
            return Ok(Self::Contact(contact_id));
        }
        if text.starts_with('+') && !text.contains('@') {
            return PhoneNumber::parse(text).map(Self::Number).map_err(|error| refuse(error.to_string()));
        }
        let digits: String = text.chars().filter(|it| !matches!(it, ' ' | '-' | '(' | ')')).collect();
        let international =
            digits.strip_prefix("00").and_then(|rest| PhoneNumber::parse(&format!("+{rest}")).ok());
        let number = international.or_else(|| PhoneNumber::as_sent(&digits));
        Ok(number.map_or_else(|| Self::Other(text.to_owned()), Self::Number))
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
            ("0049 171 5550123", number("+491715550123")),
            ("8 495 1234567", number("84951234567")),
            ("ctc_abc", Address::Contact("ctc_abc".parse().unwrap())),
            ("+tag@example.org", Address::Other("+tag@example.org".to_owned())),
        ] {
            assert_eq!(Address::parse(text).unwrap(), address, "{text}");
        }
        for text in ["", " ", "+49 17", "+49 171 55x0123", &"a".repeat(321)] {
            assert_eq!(Address::parse(text).unwrap_err().code(), tonic::Code::InvalidArgument, "{text}");
        }
    }
}
