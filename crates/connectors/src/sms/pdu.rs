//! The few PDUs of SMPP 3.4 that a transceiver needs.

use bytes::{Buf as _, BytesMut};

use super::SmsPart;
use crate::{DeliveryState, ProviderError};

/// The bit that makes a command id the id of its response.
pub const RESPONSE: u32 = 0x8000_0000;
pub const GENERIC_NACK: u32 = RESPONSE;
pub const SUBMIT_SM: u32 = 0x04;
pub const DELIVER_SM: u32 = 0x05;
pub const UNBIND: u32 = 0x06;
pub const BIND_TRANSCEIVER: u32 = 0x09;
pub const ENQUIRE_LINK: u32 = 0x15;
pub const ALERT_NOTIFICATION: u32 = 0x102;
pub const DATA_SM: u32 = 0x103;

pub const STATUS_OK: u32 = 0;
pub const STATUS_INVALID_COMMAND: u32 = 0x03;
/// ESME_RX_T_APPN: the SMS centre delivers the message again later.
pub const STATUS_TRY_LATER: u32 = 0x64;

const HEADER_LEN: usize = 16;
/// `message_payload` has at most 64 KiB.
const PDU_LEN_MAX: usize = 70_000;
/// The bit of `esm_class` which says that the user data begins with a header.
const HAS_HEADER: u8 = 0x40;
/// The `data_coding` of bytes that are no text.
const CODING_BINARY: u8 = 4;

/// A command or response (§3.2).
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Pdu {
    pub command: u32,
    pub status: u32,
    pub sequence: u32,
    pub body: Vec<u8>,
}

impl Pdu {
    pub fn encode(&self) -> Vec<u8> {
        let len = u32::try_from(HEADER_LEN + self.body.len()).unwrap_or(u32::MAX);
        [[len, self.command, self.status, self.sequence].map(u32::to_be_bytes).as_flattened(), &self.body]
            .concat()
    }

    /// Takes the first PDU from a buffer, if all of it has arrived.
    pub fn take(buffer: &mut BytesMut) -> Result<Option<Self>, ProviderError> {
        let Some(len) = buffer.first_chunk::<4>().map(|it| u32::from_be_bytes(*it) as usize) else {
            return Ok(None);
        };
        if !(HEADER_LEN..=PDU_LEN_MAX).contains(&len) {
            return Err(ProviderError::unavailable("the server does not speak SMPP"));
        }
        if buffer.len() < len {
            return Ok(None);
        }
        let mut pdu = buffer.split_to(len);
        pdu.advance(4);
        let (command, status, sequence) = (pdu.get_u32(), pdu.get_u32(), pdu.get_u32());
        Ok(Some(Self { command, status, sequence, body: pdu.to_vec() }))
    }
}

fn c_string(text: &str) -> Vec<u8> {
    text.bytes().filter(|it| *it != 0).chain([0]).collect()
}

/// The body of `bind_transceiver` (§4.1.5).
pub fn bind(system_id: &str, password: &str, system_type: &str) -> Vec<u8> {
    [c_string(system_id), c_string(password), c_string(system_type), vec![0x34, 0, 0, 0]].concat()
}

/// An address with its type of number and numbering plan (§5.2.5).
fn address(address: &str) -> Vec<u8> {
    let (ton, npi) = match address.strip_prefix('+') {
        Some(_) => (1, 1),
        None if address.bytes().all(|it| it.is_ascii_digit()) => (0, 1),
        None => (5, 0),
    };
    [vec![ton, npi], c_string(address.trim_start_matches('+'))].concat()
}

/// The body of `submit_sm` (§4.4.1). `header` is the user data header; it may be empty.
pub fn submit(from: &str, to: &str, coding: u8, header: &[u8], data: &[u8], receipt: bool) -> Vec<u8> {
    let esm_class = if header.is_empty() { 0 } else { HAS_HEADER };
    let len = u8::try_from(header.len() + data.len()).unwrap_or(u8::MAX);
    let fields = [esm_class, 0, 0, 0, 0, u8::from(receipt), 0, coding, 0, len];
    [&[0][..], &address(from), &address(to), &fields, header, data].concat()
}

/// What an SMS centre delivers.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum SmppEvent {
    /// An SMS, with the address to which the customer sent it.
    Part(SmsPart, String),
    Receipt(SmppReceipt),
    /// The PDU is cut short.
    Unreadable,
}

impl SmppEvent {
    /// Reads a whole `deliver_sm` or `data_sm`.
    pub fn read(encoded: &[u8]) -> Self {
        let pdu = Pdu::take(&mut BytesMut::from(encoded)).ok().flatten();
        pdu.and_then(|it| deliver(it.command, &it.body)).unwrap_or(Self::Unreadable)
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SmppReceipt {
    /// `None` while the message is under way.
    pub state: Option<DeliveryState>,
    /// `receipted_message_id` (§5.3.2.12).
    parameter_id: Option<String>,
    /// The id in its text, which may be the vendor's own (Appendix B).
    text_id: Option<String>,
}

impl SmppReceipt {
    /// The ids that the submission may have returned, the more likely one first. With `decimal`, the text names in decimal what that
    /// gave in hexadecimal.
    pub fn message_ids(&self, decimal: bool) -> Vec<String> {
        let (parameter, text) = (self.parameter_id.as_deref(), self.text_id.as_deref());
        let converted = text.or(parameter).and_then(|it| it.parse::<u128>().ok()).filter(|_| decimal);
        let converted = converted.map(|it| format!("{it:x}"));
        let ids = [converted.as_deref(), parameter, text.filter(|_| converted.is_none())];
        let mut ids: Vec<String> =
            ids.into_iter().flatten().map(canonical_id).filter(|it| !it.is_empty()).collect();
        ids.dedup();
        ids
    }
}

/// SMS centres pad an id and change its case between the response and the receipt.
pub fn canonical_id(id: &str) -> String {
    id.trim().trim_start_matches('0').to_ascii_lowercase()
}

struct Reader<'a>(&'a [u8]);

impl<'a> Reader<'a> {
    fn bytes(&mut self, len: usize) -> Option<&'a [u8]> {
        let (taken, rest) = self.0.split_at_checked(len)?;
        self.0 = rest;
        Some(taken)
    }

    fn byte(&mut self) -> Option<u8> {
        self.bytes(1).map(|it| it[0])
    }

    fn short(&mut self) -> Option<u16> {
        self.bytes(2).map(|it| u16::from_be_bytes([it[0], it[1]]))
    }

    fn c_string(&mut self) -> Option<String> {
        let len = self.0.iter().position(|it| *it == 0)?;
        self.bytes(len + 1).map(text_of)
    }

    /// An address, with a `+` if its type of number is international.
    fn address(&mut self) -> Option<String> {
        let (ton, _, address) = (self.byte()?, self.byte()?, self.c_string()?);
        Some(if ton == 1 && !address.starts_with('+') { format!("+{address}") } else { address })
    }
}

/// The text up to the first zero byte.
pub fn text_of(bytes: &[u8]) -> String {
    String::from_utf8_lossy(bytes.split(|it| *it == 0).next().unwrap_or_default()).into_owned()
}

/// Reads the body of `deliver_sm` (§4.6.1) or `data_sm` (§4.7.1); `None` if it is cut short.
fn deliver(command: u32, body: &[u8]) -> Option<SmppEvent> {
    let mut reader = Reader(body);
    reader.c_string()?;
    let (from, to, esm_class) = (reader.address()?, reader.address()?, reader.byte()?);
    let (mut coding, mut data) = if command == DATA_SM {
        (reader.bytes(2)?[1], &[][..])
    } else {
        let (_, _, _, _) = (reader.bytes(2)?, reader.c_string()?, reader.c_string()?, reader.bytes(2)?);
        let (coding, _, len) = (reader.byte()?, reader.byte()?, reader.byte()?);
        (coding, reader.bytes(len.into())?)
    };
    let (mut place, mut receipt_id, mut receipt_state) = ((0, 1, 1), None, None);
    while let (Some(tag), Some(len)) = (reader.short(), reader.short()) {
        // A vendor's parameter with a wrong length must not cost the text.
        let Some(value) = reader.bytes(len.into()) else {
            if data.is_empty() {
                return None;
            }
            break;
        };
        match (tag, value) {
            (0x0424, payload) => data = payload,
            (0x020c, [high, low]) => place.0 = u16::from_be_bytes([*high, *low]),
            (0x020e, [count]) => place.1 = *count,
            (0x020f, [number]) => place.2 = *number,
            (0x001e, id) => receipt_id = Some(text_of(id)),
            (0x0427, [state]) => receipt_state = Some(*state),
            _ => {}
        }
    }
    // Any message type other than the default is a notification about a message of ours.
    if esm_class & 0x3c != 0 {
        return Some(SmppEvent::Receipt(receipt(&String::from_utf8_lossy(data), receipt_id, receipt_state)));
    }
    if esm_class & HAS_HEADER != 0 {
        match without_header(data, &mut place) {
            Some(rest) => data = rest,
            None => coding = CODING_BINARY,
        }
    }
    let (reference, count, number) = if (1..=place.1).contains(&place.2) { place } else { (0, 1, 1) };
    Some(SmppEvent::Part(SmsPart { from, reference, number, count, coding, data: data.to_vec() }, to))
}

/// The user data behind its header. `place` becomes the reference, the count and the number of parts, if the header has them.
fn without_header<'a>(data: &'a [u8], place: &mut (u16, u8, u8)) -> Option<&'a [u8]> {
    let mut user_data = Reader(data);
    let header_len = user_data.byte()?;
    let mut header = Reader(user_data.bytes(header_len.into())?);
    while let (Some(element), Some(len)) = (header.byte(), header.byte()) {
        match (element, header.bytes(len.into())) {
            (0x00, Some([reference, count, number])) => *place = (u16::from(*reference), *count, *number),
            (0x08, Some([high, low, count, number])) => {
                *place = (u16::from_be_bytes([*high, *low]), *count, *number)
            }
            _ => {}
        }
    }
    Some(user_data.0)
}

fn receipt(text: &str, parameter_id: Option<String>, state: Option<u8>) -> SmppReceipt {
    let lower = text.to_ascii_lowercase();
    let field = |name: &str| lower.split_whitespace().find_map(|it| it.strip_prefix(name));
    let state = match (field("stat:").unwrap_or_default(), state) {
        ("delivrd", _) | (_, Some(2)) => Some(DeliveryState::Delivered),
        ("expired", _) | (_, Some(3)) => Some(DeliveryState::Failed("expired".to_owned())),
        ("undeliv" | "rejectd" | "deleted" | "failed", _) | (_, Some(4 | 5 | 8)) => {
            Some(DeliveryState::Failed("undeliverable".to_owned()))
        }
        _ => None,
    };
    SmppReceipt { state, parameter_id, text_id: field("id:").map(str::to_owned) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_delivery_that_is_cut_anywhere_is_refused_and_a_whole_one_is_read() {
        // Both PDUs have the same fields.
        let body = submit("+4915100", "7070", 0, &[5, 0, 3, 9, 2, 1], b"hi", false);
        let part = SmsPart {
            from: "+4915100".to_owned(),
            reference: 9,
            number: 1,
            count: 2,
            coding: 0,
            data: b"hi".to_vec(),
        };
        let whole = Some(SmppEvent::Part(part, "7070".to_owned()));
        assert_eq!(deliver(DELIVER_SM, &body), whole);
        assert_eq!(deliver(DELIVER_SM, &[&body[..], &[0x14, 0, 0, 9, 1]].concat()), whole);
        let payload = [0x40, 0, 0, 0x04, 0x24, 0, 8, 5, 0, 3, 9, 2, 1, b'h', b'i'];
        let data_sm = [&[0][..], &address("+4915100"), &address("7070"), &payload].concat();
        assert_eq!(deliver(DATA_SM, &data_sm), whole);
        assert!((0..body.len()).all(|len| deliver(DELIVER_SM, &body[..len]).is_none()));
        assert!(Pdu::take(&mut BytesMut::from(&b"HTTP/1.1 400"[..])).is_err());
    }

    #[test]
    fn a_receipt_names_its_message_by_its_parameter_before_its_text() {
        for (text, parameter, decimal, ids) in [
            ("id:0000006699 stat:UNDELIV", Some("1A2B"), false, &["1a2b", "6699"][..]),
            ("id:0000006699 stat:UNDELIV", Some("1A2B"), true, &["1a2b"]),
            ("id:0000006699 stat:UNDELIV", None, true, &["1a2b"]),
            ("id:1A2B stat:UNDELIV", Some(""), false, &["1a2b"]),
            ("", Some("6699"), true, &["1a2b", "6699"]),
        ] {
            assert_eq!(receipt(text, parameter.map(str::to_owned), None).message_ids(decimal), ids, "{text}");
        }
    }
}
