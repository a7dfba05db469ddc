//! The customer of a thread, for views and for the search.

use trunkline_channels_api::v1 as api;

/// What the message that names a thread's customer and its last incoming one say about the customer.
pub(crate) fn sender(first: api::MessageContent, last: Option<api::MessageContent>) -> api::Customer {
    let last = last.filter(|it| it.sender_address == first.sender_address).unwrap_or_default();
    let either = |first: String, last: String| if last.is_empty() { first } else { last };
    api::Customer {
        name: either(first.sender_name, last.sender_name),
        address: first.sender_address,
        aliases: if last.aliases.is_empty() { first.aliases } else { last.aliases },
        verified: first.verified,
        claimed_email: either(first.claimed_email, last.claimed_email),
        ..api::Customer::default()
    }
}
