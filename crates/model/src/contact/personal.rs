//! The personal fields of a contact's facts: the one list that sealing and opening share. A test compares it with
//! `stored-fields.txt`.
//!
//! Each `map_personal` passes every non-empty personal value to a function, with the name of its kind, and stores the result. An
//! empty result means that the value is erased.

use crate::facts::{About, ContactFact, SipDialog};
use crate::vocabulary::{PhoneNumber, is_sealed};

/// Replaces a personal value. The arguments are its kind, as `caller`, and the value.
pub type PersonalMap<'a> = &'a mut dyn FnMut(&'static str, &str) -> String;

/// Separates the headers of a dialog, which are sealed as one value. No unfolded header has it.
const HEADER_SEPARATOR: &str = "\n";

fn map_text(kind: &'static str, text: &mut String, map: PersonalMap<'_>) {
    if !text.is_empty() {
        *text = map(kind, text);
    }
}

impl PhoneNumber {
    /// Replaces the number; an erased one becomes [`PhoneNumber::erased`].
    pub fn map_personal(&mut self, kind: &'static str, map: PersonalMap<'_>) {
        *self = Self::stored(&map(kind, self.reveal())).unwrap_or_else(|_| Self::erased());
    }
}

/// Replaces an optional number; an erased one becomes `None`.
pub fn map_number(kind: &'static str, number: &mut Option<PhoneNumber>, map: PersonalMap<'_>) {
    *number = number.as_ref().and_then(|it| PhoneNumber::stored(&map(kind, it.reveal())).ok());
}

impl About {
    /// Replaces the reference, the subject and the link. The author is a member of staff or a program.
    pub fn map_personal(&mut self, map: PersonalMap<'_>) {
        map_text("reference", &mut self.reference, map);
        map_text("subject", &mut self.subject, map);
        map_text("link", &mut self.link, map);
    }
}

impl SipDialog {
    /// Whether its headers and addresses are sealed. They are then one value, in `remote`.
    pub fn is_sealed(&self) -> bool {
        self.call_id.is_empty() && is_sealed(&self.remote)
    }

    /// The dialog with its headers and addresses replaced; `None` when they are erased.
    pub fn map_personal(&self, map: PersonalMap<'_>) -> Option<Self> {
        let text = if self.is_sealed() {
            map("sip_dialog", &self.remote)
        } else {
            let headers = [&self.call_id, &self.local, &self.remote, &self.remote_target, &self.peer];
            let headers: Vec<&str> = headers.into_iter().chain(&self.route_set).map(String::as_str).collect();
            map("sip_dialog", &headers.join(HEADER_SEPARATOR))
        };
        let headers: Vec<&str> = match text.contains(HEADER_SEPARATOR) {
            true => text.split(HEADER_SEPARATOR).collect(),
            false if is_sealed(&text) => vec!["", "", &text, "", ""],
            false => return None,
        };
        let ([call_id, local, remote, remote_target, peer], route_set) = headers.split_first_chunk::<5>()?;
        Some(Self {
            call_id: (*call_id).to_owned(),
            local: (*local).to_owned(),
            remote: (*remote).to_owned(),
            remote_target: (*remote_target).to_owned(),
            peer: (*peer).to_owned(),
            route_set: route_set.iter().map(|it| (*it).to_owned()).collect(),
            transport: self.transport.clone(),
            ..*self
        })
    }
}

impl ContactFact {
    /// Replaces the fact's personal values. A new personal field belongs here and in [`ContactFact::has_sealed_value`].
    pub fn map_personal(&mut self, map: PersonalMap<'_>) {
        match self {
            Self::ContactArrived { caller, forwarded_by, sip_call_id, .. } => {
                // Some carriers build the Call-ID from the caller's number. Any other stays clear, for matching carriers' traces.
                if is_sealed(sip_call_id) || caller.as_ref().is_some_and(|it| it.appears_in(sip_call_id)) {
                    map_text("sip_call_id", sip_call_id, map);
                }
                map_number("caller", caller, map);
                map_number("forwarded_by", forwarded_by, map);
            }
            Self::ContactDescribed { about, .. } => about.map_personal(map),
            Self::LegAnswered { dialog, .. } | Self::OutsideConnected { dialog, .. } => {
                *dialog = dialog.as_ref().and_then(|it| it.map_personal(map)).map(Box::new);
            }
            Self::FlowStepTaken { outcome, digits, .. } => {
                map_text("ivr_result", outcome, map);
                map_text("digits", digits, map);
            }
            Self::ContactTransferred { to_number, .. } => map_number("external_number", to_number, map),
            Self::OutsideCalled { number, .. } => number.map_personal("external_number", map),
            Self::CallbackPromised { number, .. } => number.map_personal("callback_number", map),
            // The other facts hold ids, times and causes.
            _ => {}
        }
    }

    /// Whether any of its values is sealed, so that a reader of an earlier release would misunderstand it.
    pub fn has_sealed_value(&self) -> bool {
        let sealed = |number: &Option<PhoneNumber>| number.as_ref().is_some_and(PhoneNumber::is_sealed);
        match self {
            Self::ContactArrived { caller, forwarded_by, .. } => sealed(caller) || sealed(forwarded_by),
            Self::ContactDescribed { about, .. } => {
                [&about.reference, &about.subject, &about.link].into_iter().any(|it| is_sealed(it))
            }
            Self::LegAnswered { dialog, .. } | Self::OutsideConnected { dialog, .. } => {
                dialog.as_ref().is_some_and(|it| it.is_sealed())
            }
            Self::FlowStepTaken { outcome, digits, .. } => is_sealed(outcome) || is_sealed(digits),
            Self::ContactTransferred { to_number, .. } => sealed(to_number),
            Self::OutsideCalled { number, .. } | Self::CallbackPromised { number, .. } => number.is_sealed(),
            _ => false,
        }
    }
}
