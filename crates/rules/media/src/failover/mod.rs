//! What a media node needs to continue the contacts of a failed node, folded from the logs.

pub(crate) mod absence;
mod contact_legs;
pub(crate) mod cut_off;
pub(crate) mod live_contacts;
pub(crate) mod lost_call;
pub(crate) mod media_pool;
pub(crate) mod neighbours;
pub(crate) mod void_facts;
