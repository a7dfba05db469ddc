//! SIP Outbound (RFC 5626) and Path (RFC 3327): how any node reaches a phone through the phone's home node.
//!
//! A *flow* is a phone's TCP or TLS connection, or its UDP address as a NAT presents it. Only the node that received the
//! REGISTER, the *home node*, can send on it. A [`Binding`] names the flow and its home node, `relay` carries transactions
//! between the nodes, and `keepalive` keeps flows open and detects dead ones. ADR 0037 has the reasons.

mod binding;
mod flow_token;
pub(super) mod keepalive;
mod relay;

pub use binding::{Binding, Flow, contact_of, home_of, is_connectionless};
pub use flow_token::FlowKey;
pub(super) use relay::Relay;
pub use relay::SipRelayApi;
