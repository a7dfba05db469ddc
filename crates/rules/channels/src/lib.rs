//! The rules of channels: threads, their digital contacts, and cases. `LIFECYCLE.md` draws the states.
//!
//! All lasting state is a fold of three logs into ordered [`Rows`], which the service keeps on disk so that its memory does not grow
//! with the history. [`Index`] reads the rows. A [`Decision`] checks one command against them, and folds its facts into them at once.
//!
//! | topic | file |
//! |---|---|
//! | the rows, their keys and their queries | `records.rs`, `rows.rs`, `index.rs` |
//! | folds of the threads log; of the contacts and agents logs | `fold/threads.rs`; `fold/contacts.rs` |
//! | messages and erasure; links | `decision/messages.rs`; `decision/links.rs` |
//! | cases; their contacts; their lists; their agents; their tags | `decision/cases.rs`; `decision/case_work.rs`; `case_lists.rs`; `case_scope.rs`; `tags.rs` |
//! | delivery statuses, and replies that do not arrive | `delivery.rs`, `fold/deliveries.rs`, `decision/deliveries.rs` |
//! | whether a message may leave now | `sending.rs` |
//! | contacts; their offers; their timers and takeover | `decision/contacts.rs`; `decision/offers.rs`; `decision/timers.rs` |
//! | when a customer's wait begins | `clock.rs` |
//! | the recipients and quotations of e-mails; a chat's replies by e-mail | `mail/`; `decision/visitor_mail.rs` |
//! | an inbox's rules | `inbox_rules/` |
//! | merges, splits, corrected customers and blocks | `decision/merges.rs`, `fold/merges.rs` |
//! | imported mail and customers; a table of customers | `decision/imports.rs`, `fold/profiles.rs`; `profiles/` |
//! | ratings | `decision/surveys.rs`, `fold/surveys.rs` |
//! | STOP and START | `decision/opt_outs.rs` |
//! | opt-outs for the journal, and notices after a recovery | `fold/recovery.rs`, `decision/recovery.rs` |
//! | a company that leaves or joins the cell | `fold/moves.rs`, `decision/moves.rs` |
//! | what a reply may contain; customers' addresses; a person's role in a message | `reply.rs`; `address.rs`; `parties.rs` |
//! | the parameters of a template; the inbox of an SMS | `template.rs`; `sms_routing.rs` |
//! | what the search indexes, and what matches | `search.rs` |
//! | the names that customers see | `names.rs` |
//! | supervisors' messages to agents | `agent_messages.rs`, `decision/agent_messages.rs` |
//! | the knowledge base, whose rules are a crate of their own | `decision/knowledge.rs` |

pub mod address;
pub mod agent_messages;
mod case_lists;
mod case_scope;
mod clock;
mod decision;
mod delivery;
mod fold;
mod inbox_rules;
mod index;
pub mod mail;
pub mod names;
mod parties;
pub mod profiles;
mod records;
mod recovery;
mod rejection;
pub mod reply;
mod rows;
pub mod search;
mod sending;
pub mod sms_routing;
pub mod tags;
pub mod template;
#[cfg(test)]
mod tests;

pub use case_lists::{CaseList, ListQuery, ListRow, Ownership};
pub use case_scope::CaseScope;
pub use clock::FolderClock;
pub use decision::{
    Added, CaseChange, CaseContent, Decision, Effect, FieldChange, Incoming, NewMessage, Offer, Outputs,
    OwnerState, ThreadSigns, TransferTarget, check_meant_case, due_at, hex_digest, mask_survey_tokens,
};
pub use delivery::{DEFERRAL_MAX, SendWindow, split_sending_id};
pub use fold::{fold_agents, fold_contacts, fold_threads, is_copied};
pub use inbox_rules::{RuleInput, RuleOutcome};
pub use index::Index;
pub use parties::{MessageParties, PartyRole};
pub use records::{
    CaseRecord, ContactRecord, LiveContact, MessageRecord, OpenOffer, Phase, Reservation, SurveyRecord,
    ThreadRecord, ThreadWork, Visit,
};
pub use recovery::OptOut;
pub use rejection::Rejection;
pub use rows::{Order, Rows, RowsMut};
pub use sending::{GatedNotice, NO_ANSWER_REASON, SendCheck, SendPermit, SendProgress, SendVerdict};
