//! The rules of browsers that are connected over WebRTC: the life of a phone, and the limits of call buttons.

mod limiter;
mod phone;
#[cfg(test)]
mod tests;

pub use limiter::{VisitorLimiter, VisitorRefusal};
pub use phone::{
    BrowserPhone, CloseReason, LineState, PhoneAction, PhoneEvent, PhoneUser, RingRefusal, needs_fec,
};
