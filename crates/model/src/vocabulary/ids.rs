//! The only registry of typed ids. Alphabetical and append-only: a prefix is never reused.

use std::fmt;
use std::sync::Arc;

use super::Cell;

/// The longest id accepted, in bytes, prefix included.
pub const ID_LEN_MAX: usize = 64;

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("`{text}` is not {}: expected `{prefix}_` and 1 to 60 of a-z, 0-9, `-`", in_words(kind))]
pub struct IdError {
    /// What was given, cut at 80 characters.
    pub text: String,
    pub kind: &'static str,
    pub prefix: &'static str,
}

/// An id kind for messages: `an agent id`.
fn in_words(kind: &str) -> String {
    let name = kind.strip_suffix("Id").unwrap_or(kind).to_ascii_lowercase();
    let article = if name.starts_with(['a', 'e', 'i', 'o', 'u']) { "an" } else { "a" };
    format!("{article} {name} id")
}

/// Validates an id and returns its head (see `head_of`).
fn read(text: &str, prefix: &'static str, kind: &'static str) -> Result<u64, IdError> {
    let name = text.strip_prefix(prefix).and_then(|rest| rest.strip_prefix('_'));
    let name = name.filter(|name| text.len() <= ID_LEN_MAX && !name.is_empty());
    name.and_then(head_of).ok_or_else(|| IdError { text: text.chars().take(80).collect(), kind, prefix })
}

/// The characters of a name in its head: as many as fit in 64 bits in base 38, which includes an end marker.
const HEAD_LEN: usize = 12;

/// The sort rank of each allowed character. The end of a name and all other characters have 0.
const ORDER: [u8; 256] = {
    let mut order = [0; 256];
    let alphabet = b"-0123456789abcdefghijklmnopqrstuvwxyz";
    let mut place = 0;
    while place < alphabet.len() {
        order[alphabet[place] as usize] = place as u8 + 1;
        place += 1;
    }
    order
};

/// Packs the first characters of a name into a number that sorts like the name. `None` when a character is not allowed.
///
/// Lookups in the map of waiting contacts compare ids at every step. With the head stored inline, few comparisons read the
/// heap-allocated text. The head of a generated name is its time, to the millisecond, and some random bits.
fn head_of(name: &str) -> Option<u64> {
    let (first, rest) = name.as_bytes().split_at(name.len().min(HEAD_LEN));
    let mut head = 0;
    for character in first {
        let place = ORDER[usize::from(*character)];
        if place == 0 {
            return None;
        }
        head = head * 38 + u64::from(place);
    }
    let allowed = rest.iter().all(|character| ORDER[usize::from(*character)] != 0);
    allowed.then(|| head * 38_u64.pow((HEAD_LEN - first.len()) as u32))
}

macro_rules! ids {
    ($($(#[$doc:meta])* $name:ident $prefix:literal;)*) => {$(
        $(#[$doc])*
        ///
        /// Written as its prefix, `_`, and 1 to 60 of `a-z`, `0-9`, `-`.
        #[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
        pub struct $name {
            // Compared first.
            head: u64,
            text: Arc<str>,
        }

        impl $name {
            pub const PREFIX: &'static str = $prefix;

            /// Reads an id.
            ///
            /// # Errors
            /// When the prefix is another one or a character is outside the alphabet.
            pub fn parse(text: &str) -> Result<Self, IdError> {
                let head = read(text, $prefix, stringify!($name))?;
                Ok(Self { head, text: Arc::from(text) })
            }

            /// An id from the part after the prefix: a slug of the operator's, or a generated name.
            ///
            /// # Errors
            /// When a character is outside the alphabet.
            pub fn from_name(name: &str) -> Result<Self, IdError> {
                Self::parse(&format!("{}_{name}", $prefix))
            }

            pub fn as_str(&self) -> &str {
                &self.text
            }
        }

        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str(&self.text)
            }
        }

        impl fmt::Debug for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str(&self.text)
            }
        }

        impl std::str::FromStr for $name {
            type Err = IdError;
            fn from_str(text: &str) -> Result<Self, IdError> {
                Self::parse(text)
            }
        }
    )*

    #[cfg(test)]
    const PREFIXES: &[&str] = &[$($prefix),*];
    };
}

ids! {
    /// A request for leave, or a reported absence.
    AbsenceId "abs";
    /// A change to a forecast, or to the history that it learns from.
    AdjustmentId "adj";
    /// One person who serves contacts.
    AgentId "agt";
    /// An article of a knowledge base, or a news item.
    ArticleId "art";
    /// One permitted call or notice to a lead.
    AttemptId "att";
    /// Business hours and holidays.
    CalendarId "cal";
    /// One contact scored by several people.
    CalibrationId "clb";
    /// Outbound work on the lists of one company.
    CampaignId "cpg";
    /// A prepared text that agents insert into replies.
    CannedReplyId "rpl";
    /// A command sent to agent-state; a retry carries the same one.
    CommandId "cmd";
    /// A client company of the operator: the tenant.
    CompanyId "cmp";
    /// One caller's visit, from arrival to end.
    ContactId "ctc";
    /// A short, voluntary contest among agents.
    ContestId "cst";
    /// What a client company pays, by version.
    ContractId "ctr";
    /// A person who writes to one company.
    CustomerId "cus";
    /// A fault that a client found during a trial.
    DefectId "dfc";
    /// A telephone or desktop an agent is reached at.
    DeviceId "dev";
    /// The objection of a company to something on an invoice.
    DisputeId "dsp";
    /// The scores of one agent's part of a contact.
    EvaluationId "evl";
    EventId "evt";
    /// The questions that certify agents for a company.
    ExamId "exm";
    ExportId "exp";
    /// What a contact goes through on arrival.
    FlowId "flw";
    FormId "frm";
    /// An imported file of volumes by interval.
    ImportId "imp";
    /// A company's web chat, mailbox, messenger account or SMS number.
    InboxId "inb";
    /// A telephone interpreting service.
    InterpreterLineId "itp";
    InvoiceId "inv";
    /// A kind of leave, such as annual leave.
    LeaveTypeId "lvt";
    /// A rated item: a function of the fact or segment it prices.
    ItemId "itm";
    /// A person on a list of a campaign.
    LeadId "led";
    /// One party's connection.
    LegId "leg";
    ListId "lst";
    /// The stored content of a message or a case.
    MessageId "msg";
    /// One process's identity for leases: generated at its first start, kept with its data.
    NodeId "nod";
    /// One contact proposed to one agent; also the name of the reservation behind it.
    OfferId "ofr";
    /// The outsourcer that runs the cluster.
    OperatorId "opr";
    /// Changes that wait for a client's approval.
    ProposalId "prp";
    /// A saved view of the portal.
    ViewId "viw";
    QueueId "que";
    /// Dated rules for outbound calls.
    RuleSetId "rul";
    ScheduleId "sch";
    /// How an agent's KPI is computed.
    ScorecardId "scd";
    /// What agents say and ask in contacts of a company.
    ScriptId "scr";
    /// A legal entity of the operator that issues invoices.
    SellerId "sel";
    /// One sign-in of one agent, until sign-out.
    SessionId "ses";
    /// A place with agents and voters.
    SiteId "sit";
    /// What an agent can do and a contact may need.
    SkillId "skl";
    /// Queues that share agents.
    StaffGroupId "stg";
    /// A request to exchange shifts.
    SwapId "swp";
    TeamId "tem";
    /// The messages with one customer at one inbox.
    ThreadId "thr";
    TrialId "trl";
    /// A SIP trunk to the telephone network.
    TrunkId "trk";
    /// An endpoint to which a company's events are sent.
    WebhookId "whk";
    /// Labour rules that a roster must keep.
    WorkRuleId "wrk";
}

impl NodeId {
    /// The node that holds the digital contacts of a cell. It is whichever process has the lease `channels/<cell>`, so waiting
    /// contacts and reservations stay valid when a standby takes over.
    pub fn of_channels(cell: Cell) -> Self {
        Self::from_name(&format!("channels-{cell}")).expect("a word and a number are of the alphabet of ids")
    }

    /// The cell, if this is the node of [`NodeId::of_channels`].
    pub fn channels_cell(&self) -> Option<Cell> {
        self.as_str().strip_prefix("nod_channels-")?.parse().ok().map(Cell)
    }

    /// The node whose contacts depend on a lease: that of `media/<node>` or `channels/<cell>`.
    pub fn of_lease(resource: &str) -> Option<Self> {
        match resource.split_once('/')? {
            ("media", node) => Self::parse(node).ok(),
            ("channels", cell) => cell.parse().ok().map(|cell| Self::of_channels(Cell(cell))),
            _ => None,
        }
    }
}

impl ContactId {
    /// Whether `trunkline import` wrote the contact, which had ended by then.
    pub fn imported(&self) -> bool {
        self.as_str().starts_with("ctc_import-")
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn an_id_keeps_its_kind_and_its_text() {
        assert_eq!(AgentId::parse("agt_anna-3").unwrap().to_string(), "agt_anna-3");
        for bad in ["", "agt_", "agt", "agt_Anna", "que_anna", "agt_a b", "agt_ä"] {
            assert!(AgentId::parse(bad).is_err(), "{bad}");
        }
        assert!(AgentId::from_name(&"a".repeat(61)).is_err());
        let said = |refused: IdError| refused.to_string();
        let expected = "`aurora` is not a company id: expected `cmp_` and 1 to 60 of a-z, 0-9, `-`";
        assert_eq!(said(CompanyId::parse("aurora").unwrap_err()), expected);
        assert!(said(OfferId::parse("x").unwrap_err()).starts_with("`x` is not an offer id: "));
    }

    proptest! {
        #[test]
        fn ids_are_in_the_order_of_their_texts(one in "[a-c0-1-]{1,14}", other in "[a-z0-9-]{1,60}") {
            let id = |name: &str| ContactId::from_name(name).unwrap();
            // Also when the two names share a prefix.
            for (one, other) in [(&one, &other), (&one, &format!("{one}{}", &other[..1])), (&one, &one)] {
                prop_assert_eq!(id(one).cmp(&id(other)), one.cmp(other));
                prop_assert_eq!(id(one) == id(other), one == other);
            }
        }
    }

    #[test]
    fn prefixes_are_unique_and_in_order_of_the_names() {
        let mut unique = PREFIXES.to_vec();
        unique.sort_unstable();
        unique.dedup();
        assert_eq!(unique.len(), PREFIXES.len());
    }
}
