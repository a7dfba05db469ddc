//! The rules of outbound campaigns (docs/configure/campaigns.md#calling-rules, ADR 0051).
//!
//! All lasting state is a fold of four logs into ordered rows, which the service keeps on disk. [`Index`] reads them. A
//! [`Decision`] checks one command against them, and folds its facts into them at once.
//!
//! | topic | file |
//! |---|---|
//! | why a lead may be called or not | `verdict/` |
//! | a lead's regions and zones | `place/` |
//! | the rows, their keys and queries, and their folds | `records.rs`, `lead.rs`, `index.rs`, `fold.rs`, `queue.rs`, `holders.rs` |
//! | rows of lists, consent, erasure | `list/`, `matching.rs`, `preview.rs`; `decision/leads.rs`, `decision/numbers.rs` |
//! | do-not-call lists and their files | `do_not_call/`, `decision/do_not_call.rs` |
//! | whose turn it is; how many calls ring; permits | `decision/queue.rs`; `decision/pace.rs`; `decision/attempts.rs` |
//! | the check just before a call or a notice leaves | `gate.rs`, `decision/gate.rs` |
//! | the delivery of notices | `notices.rs`, `decision/notices.rs` |
//! | a list's priority, pause, filter and order; recycling | `steering/`, `decision/steering.rs` |
//! | a lead that rings back, or is called by hand | `desk/`, `decision/links.rs` |
//! | preview; the agent's keys; objections during a call | `decision/desk.rs`; `decision/marks.rs`; `decision/objections.rs` |
//! | suppressions for the journal; the pause and the journal after a recovery | `journal.rs`; `decision/recovery.rs` |
//! | a company that leaves or joins the cell | `moves/`, `decision/moves.rs` |
//! | answering machines | `machines.rs` |
//! | everything in memory, for simulations | `engine.rs` |

pub mod compliance;
mod decision;
mod desk;
mod do_not_call;
mod engine;
mod fold;
mod gate;
mod holders;
mod index;
mod journal;
mod lead;
pub mod list;
pub mod machines;
mod matching;
mod moves;
mod notices;
mod other_calls;
mod place;
mod preview;
mod queue;
mod records;
mod rejection;
mod spelling;
mod steering;
#[cfg(test)]
mod tests;
mod values;
mod verdict;

pub use decision::{
    CampaignStatus, Constraint, Decision, DeskContact, DialAnswer, DiallerState, Effect, LeadKeys,
    ListChange, NodeReport, Outputs, POLL_MS, Permit, PoolReport, RECOVERY_ALARM, StandByDemand,
    stored_digests, suppression_key_id,
};
pub use desk::{DeskCall, fold_desk_agents, fold_desk_contacts};
pub use do_not_call::{
    DigestPair, DoNotCallList, DoNotCallPreview, DoNotCallRow, Suppression, fold_operator_list,
};
pub use engine::{Dialler, Input, Output};
pub use fold::{fold_agents, fold_agents_record, fold_campaigns, fold_contacts, fold_contacts_record, hex};
pub use gate::{CallCheck, CallRequest, GateRefusal};
pub use index::Index;
pub use journal::{SuppressionCause, SuppressionChange};
pub use lead::{LeadClass, LeadRecord, LeadState, LeadTally};
pub use list::NewRow;
pub use matching::RowMatcher;
pub use moves::{CALLS_FOLLOWED_FOR, is_copied};
pub use notices::{NoticeDelivery, fold_threads};
pub use other_calls::{OtherCall, fold_other_calls};
pub use place::{Place, ZoneSource};
pub use preview::ListPreview;
pub use queue::OWN_CALLBACK_KEPT_MS;
pub use records::{
    AttemptRecord, CampaignSwitch, Consent, ListRecord, RefusedRow, RemarkTally, RowRecord, Settlement,
};
pub use rejection::Rejection;
pub use steering::{
    CellReader, CheckedLead, LeadResult, LeadSupply, ListPart, ListSettings, ListSorting, ListSupply,
    Quantity, Recycling, RecyclingCounts, ZoneSupply, filter_columns, rank_leads,
};
pub use values::{LeadValues, SealedRow, split_cells};
pub use verdict::{Answer, CallerIds, CampaignAt, Rule, RuleCheck, Verdict, verdict};
