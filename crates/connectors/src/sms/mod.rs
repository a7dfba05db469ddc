//! SMS: alphabets and parts, SMPP 3.4, and HTTP providers with Twilio's interface.

mod alphabet;
mod assembly;
mod pdu;
mod smpp;
pub mod twilio;

pub use alphabet::part_count;
pub use assembly::{SmsAssembly, SmsPart};
pub use smpp::{SmppAccount, SmppDelivery, SmppEvent, SmppLink, SmppSender, SmsSegment, segments};

/// Whether a text is a keyword that opts out of messages (`true`) or into them again (`false`).
pub fn opt_out(text: &str) -> Option<bool> {
    match text.trim().trim_end_matches(['.', '!']).to_lowercase().as_str() {
        "stop" | "stopall" | "stop all" | "stopp" | "unsubscribe" | "optout" | "cancel" | "end" | "quit"
        | "стоп" => Some(true),
        "start" | "unstop" | "старт" => Some(false),
        _ => None,
    }
}
