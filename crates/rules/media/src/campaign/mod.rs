//! What a media node decides about campaigns outside any one contact. The contact's part is `contact/attempt.rs`.
//!
//! | file | decides |
//! |---|---|
//! | `permits.rs` | whether a permit becomes a call, and on which trunk |
//! | `pools.rs` | the agents' open lines, which agent gets an answered call, and when an agent may leave |
//! | `outcome.rs` | what a carrier's refusal means |
//! | `greeting.rs` | whether a person or an answering machine speaks, and when it has finished |
//! | `values.rs` | how a lead's value is spoken |

mod greeting;
mod outcome;
mod permits;
mod pools;
#[cfg(test)]
pub(crate) mod tests;
mod values;

pub use greeting::{GreetingAnalyser, GreetingEvent, LineSound};
pub use outcome::TrunkRefusal;
pub use permits::{CampaignCalls, PermitRefusal, PermitTerms, RING_MAX, TrunkShare};
pub use pools::{PoolAction, PoolState, StandBy};
pub use values::spoken_value;
