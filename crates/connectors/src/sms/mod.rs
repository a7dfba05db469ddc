//! SMS: alphabets and parts, SMPP 3.4, and HTTP providers with Twilio's interface.

mod alphabet;
mod assembly;
mod keywords;
mod pdu;
mod smpp;
pub mod twilio;

pub use alphabet::DefaultAlphabet;
pub use assembly::{SmsAssembly, SmsPart};
pub use keywords::opt_out;
pub use pdu::{SmppEvent, SmppReceipt};
pub use smpp::{SmppAccount, SmppDelivery, SmppLink, SmppSender, SmsSegment, segments};
