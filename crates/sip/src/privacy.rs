//! Keeps a withheld number out of the facts (RFC 3323, RFC 3325).

use trunkline_model::facts::SipDialog;

use super::fields::{NameAddr, Uri, param};
use super::message::Message;

/// The number of last digits that identify a number, whichever prefix it is written with.
pub(crate) const SUFFIX_LEN: usize = 7;
/// A user part with fewer digits is not taken for a number.
const NUMBER_LEN_MIN: usize = 5;

/// The numbers that a caller's INVITE reveals, to search other values for.
#[derive(Clone, Default)]
pub struct WithheldNumbers(Vec<String>);

impl WithheldNumbers {
    /// The numbers in the header fields that name the caller.
    pub fn of(invite: &Message) -> Self {
        let fields = ["from", "contact", "p-asserted-identity", "p-preferred-identity", "remote-party-id"];
        let values = fields.into_iter().flat_map(|name| invite.list(name));
        let users = values.filter_map(|value| Some(Uri::parse(&NameAddr::parse(&value)?.uri)?.user));
        let numbers = users.filter_map(|user| {
            let number = without_separators(user.split(';').next()?.trim_start_matches('+'));
            is_number(&number).then(|| number[number.len().saturating_sub(SUFFIX_LEN)..].to_owned())
        });
        Self(numbers.collect())
    }

    /// Whether a text has one of the numbers.
    pub fn appear_in(&self, text: &str) -> bool {
        let text = without_separators(text);
        self.0.iter().any(|number| text.contains(number))
    }

    /// The caller's dialog without its name and number. A peer finds a dialog by Call-ID and tags (RFC 3261 §12.2.2), so
    /// another node can still continue it. `None` when a value that must stay has the number: the call then ends with its node.
    pub fn redact(&self, dialog: SipDialog) -> Option<SipDialog> {
        let remote = format!("<sip:anonymous@anonymous.invalid>;tag={}", param(&dialog.remote, "tag")?);
        let (scheme, target) = dialog.remote_target.split_once(':')?;
        let host = target.split('?').next()?.rsplit('@').next()?;
        let mut parts = host.split(';');
        let kept = parts.next().into_iter().chain(parts.filter(|it| !self.appear_in(it)));
        let remote_target = format!("{scheme}:{}", kept.collect::<Vec<_>>().join(";"));
        let dialog = SipDialog { remote, remote_target, ..dialog };
        let values = [&dialog.call_id, &dialog.local, &dialog.remote, &dialog.remote_target];
        let revealed = values.into_iter().chain(&dialog.route_set).any(|it| self.appear_in(it));
        (!revealed).then_some(dialog)
    }
}

pub(crate) fn is_number(digits: &str) -> bool {
    digits.len() >= NUMBER_LEN_MIN && digits.bytes().all(|it| it.is_ascii_digit())
}

/// Without the visual separators of RFC 3966 §3.
pub(crate) fn without_separators(text: &str) -> String {
    text.replace(['-', '.', '(', ')'], "")
}
