//! Customers' addresses. Two addresses are one customer only when a channel supplied equal ones.

use trunkline_model::facts::InboxKind;
use trunkline_model::vocabulary::{CustomerId, PhoneNumber};

use crate::hex_digest;

/// The prefix of an id that a company's own server has signed for a web chat.
const USER: &str = "user";
/// The prefix of an anonymous visitor, who has no address that anyone could type.
const VISITOR: &str = "visitor";
/// The prefixes of ids that mean something in one kind of channel only.
const PREFIXES: [&str; 6] = [USER, "telegram", "whatsapp", "sms", "api", "email"];

/// An e-mail address in lower case or a number in E.164, which are the same in every channel; `None` for any other text.
pub fn universal(address: &str) -> Option<String> {
    let address = address.trim();
    match address.split_once('@') {
        Some((local, domain))
            if !local.is_empty() && !domain.is_empty() && !address.contains(char::is_whitespace) =>
        {
            Some(address.to_lowercase())
        }
        _ => PhoneNumber::parse(address).ok().map(|it| it.reveal().to_owned()),
    }
}

/// An e-mail address that a person has typed, in lower case; `None` unless a mail could be sent to it.
pub fn email(typed: &str) -> Option<String> {
    let plain = |it: char| !it.is_whitespace() && !it.is_control() && !"<>,;\"()".contains(it);
    let (local, domain) = typed.split_once('@')?;
    let valid =
        !local.is_empty() && domain.contains('.') && !domain.contains('@') && typed.chars().all(plain);
    valid.then(|| typed.to_lowercase())
}

/// The number that an SMS to an address may reach. An SMS centre may name it with `00`, or without any prefix.
pub fn sms_number(address: &str) -> Option<PhoneNumber> {
    // Up to ten digits are more likely a short code or a national number: one in Dallas begins as a Swedish one does.
    let digits = address.strip_prefix("00").or(Some(address).filter(|it| it.len() > 10));
    let plain = || PhoneNumber::parse(&format!("+{}", digits?)).ok().filter(|it| it.check().is_ok());
    PhoneNumber::parse(address).ok().or_else(plain)
}

/// The address by which a sender is known, as `ada@example.com`, `+4930123` or `telegram:42`.
pub fn of_sender(kind: InboxKind, address: &str) -> String {
    universal(address).unwrap_or_else(|| format!("{}:{}", kind.as_str(), address.trim()))
}

/// An address, followed by the forms without `+` in which an SMS centre may name the same sender. They follow from the number's own
/// country, because an inbox may have a short code or a name, and so no country.
pub fn forms(kind: InboxKind, address: &str) -> Vec<String> {
    let mut forms = vec![address.to_owned()];
    let Some(number) = PhoneNumber::parse(address).ok().filter(|_| kind == InboxKind::Sms) else {
        return forms;
    };
    forms.extend(international_forms(&number));
    if let Some((_, prefix, national)) = number.parts() {
        forms.extend([of_sender(kind, national), of_sender(kind, &format!("{prefix}{national}"))]);
    }
    forms
}

/// The other addresses of a number that have its country code, and so are no other person's.
fn international_forms(number: &PhoneNumber) -> Vec<String> {
    let sent = ["", "00"].map(|prefix| of_sender(InboxKind::Sms, &number.reveal().replacen('+', prefix, 1)));
    sent.into_iter().chain(number.legacy_forms().iter().map(|it| it.reveal().to_owned())).collect()
}

/// The id under which the address with this keyed digest opts out. It is a stored format, and no thread has it as its customer.
/// `None` unless the digest is hexadecimal.
pub fn opt_out_id(digest: &str) -> Option<CustomerId> {
    let start = digest.get(..32).filter(|_| digest.bytes().all(|it| it.is_ascii_hexdigit()))?;
    CustomerId::from_name(&format!("address-{start}")).ok()
}

/// The address of a signed-in visitor. It is never universal: the subject is the site's id, whatever it looks like.
pub fn of_user(subject: &str) -> String {
    format!("{USER}:{subject}")
}

/// The address of an anonymous visitor. It does not give the token away.
pub fn of_visitor(token: &str) -> String {
    format!("{VISITOR}:{}", &hex_digest(token)[..32])
}

/// Whether it is the address of an anonymous visitor.
pub fn is_anonymous(address: &str) -> bool {
    address.split_once(':').is_some_and(|(prefix, _)| prefix == VISITOR)
}

/// The addresses that a person may mean by typing this one. An id without its prefix may be of any channel.
pub fn candidates(typed: &str) -> Vec<String> {
    let typed = typed.trim();
    match typed.split_once(':') {
        Some((prefix, _)) if PREFIXES.contains(&prefix) => vec![typed.to_owned()],
        _ => match universal(typed) {
            Some(address) => {
                let others = PhoneNumber::parse(&address).map(|it| international_forms(&it));
                [vec![address, of_user(typed)], others.unwrap_or_default()].concat()
            }
            None => PREFIXES.iter().map(|prefix| format!("{prefix}:{typed}")).collect(),
        },
    }
}

/// An address as agents see it; empty for an anonymous visitor.
pub fn shown(address: &str) -> &str {
    match address.split_once(':') {
        Some((VISITOR, _)) => "",
        Some((prefix, id)) if PREFIXES.contains(&prefix) => id,
        _ => address,
    }
}
