//! The rows of lists, and why leads close.

use crate::saved_records;
use crate::vocabulary::{ContactId, LeadId, Timestamp};

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ListRow {
    pub line_number: u64,
    pub fate: RowFate,
    pub lead_id: LeadId,
    pub remark: String,
    pub sealed_cells: String,
    pub person_digest: String,
    pub numbers: Vec<LeadNumber>,
    pub regions: Vec<String>,
    pub time_zones: Vec<String>,
    pub zone_sources: Vec<String>,
    pub consent_at: Option<Timestamp>,
    pub email_digest: String,
    pub other_remarks: Vec<String>,
    pub replaces_values: bool,
}

impl ListRow {
    /// A row without content.
    pub fn new(line_number: u64, fate: RowFate, lead_id: LeadId) -> Self {
        Self {
            line_number,
            fate,
            lead_id,
            remark: String::new(),
            other_remarks: Vec::new(),
            sealed_cells: String::new(),
            person_digest: String::new(),
            numbers: Vec::new(),
            regions: Vec::new(),
            time_zones: Vec::new(),
            zone_sources: Vec::new(),
            consent_at: None,
            email_digest: String::new(),
            replaces_values: false,
        }
    }

    pub fn remarks(&self) -> impl Iterator<Item = &String> {
        [&self.remark].into_iter().chain(&self.other_remarks).filter(|it| !it.is_empty())
    }
}

/// A number or an e-mail address of a lead.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LeadNumber {
    /// Its keyed digest.
    pub digest: String,
    /// The number or address, sealed.
    pub sealed: String,
}

saved_records! {
    LeadNumber { digest, sealed }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum RowFate {
    /// It is a new lead.
    Taken,
    /// Its person is a lead of the campaign already.
    Merged,
    /// It cannot be used.
    Refused,
}

/// Why a lead is not called any more.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum CloseReason {
    /// The agent chose a wrap-up code that closes the lead.
    Result,
    /// An agentless call was answered, or a notice was sent.
    Delivered,
    /// The campaign's attempts are used up, or the last outcome has no retry.
    OutOfAttempts,
    /// None of its numbers exists.
    WrongNumber,
    /// It is on the company's do-not-call list.
    Suppressed,
    /// Its numbers are in a do-not-call registry.
    Registered,
    /// The rules ask for a consent that it lacks.
    NoConsent,
    /// The client took it back.
    Withdrawn,
    /// Its data was erased, or its retention has passed.
    Erased,
    /// Its notice could be delivered to none of its numbers.
    Undelivered,
}

/// What put a number on the do-not-call list.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum SuppressionSource {
    /// A request, a file or the row of a list.
    Client,
    /// An agent, at the person's request.
    Agent,
    /// The person, with the opt-out key.
    OptOut,
    /// The person's phone, with SIP status 607.
    Network,
    /// The operator's list for all companies.
    Operator,
}

words! {
    RowFate {
        Taken "taken", Merged "merged", Refused "refused"
    }
    CloseReason {
        Result "result", Delivered "delivered", OutOfAttempts "out_of_attempts", WrongNumber "wrong_number",
        Suppressed "suppressed", Registered "registered", NoConsent "no_consent", Withdrawn "withdrawn",
        Erased "erased",
        Undelivered "undelivered"
    }
    SuppressionSource {
        Client "client", Agent "agent", OptOut "opt_out", Network "network", Operator "operator"
    }
}

impl LeadId {
    /// The name under which the key store seals and erases the lead's data: `led_x` has `ctc_led-x`. No contact has it.
    ///
    /// # Panics
    /// When the lead's name has more than 56 characters; the dialler's have fewer.
    pub fn key_id(&self) -> ContactId {
        ContactId::from_name(&self.as_str().replacen('_', "-", 1)).expect("the name of a lead is short")
    }
}
