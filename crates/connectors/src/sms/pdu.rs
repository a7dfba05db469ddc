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

pub const STATUS_OK: u32 = 0;
pub const STATUS_INVALID_COMMAND: u32 = 0x03;
/// ESME_RX_T_APPN: the SMS centre delivers the message again later.
pub const STATUS_TRY_LATER: u32 = 0x64;
/// ESME_RX_P_APPN.
pub const STATUS_REFUSED: u32 = 0x65;

const HEADER_LEN: usize = 16;
/// `message_payload` has at most 64 KiB.
const PDU_LEN_MAX: usize = 70_000;
/// The bit of `esm_class` which says that the user data begins with a header.
const HAS_HEADER: u8 = 0x40;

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

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Delivered {
    Part(SmsPart),
    /// A receipt with the SMS centre's id of the message; no state while the message is under way.
    Receipt(String, Option<DeliveryState>),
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
}

/// The text up to the first zero byte.
pub fn text_of(bytes: &[u8]) -> String {
    String::from_utf8_lossy(bytes.split(|it| *it == 0).next().unwrap_or_default()).into_owned()
}

/// Reads the body of `deliver_sm` (§4.6.1); `None` if it is cut short.
pub fn deliver(body: &[u8]) -> Option<Delivered> {
    let mut reader = Reader(body);
    reader.c_string()?;
    let (ton, _, source) = (reader.byte()?, reader.byte()?, reader.c_string()?);
    let (_, _, esm_class) = (reader.bytes(2)?, reader.c_string()?, reader.byte()?);
    let (_, _, _, _) = (reader.bytes(2)?, reader.c_string()?, reader.c_string()?, reader.bytes(2)?);
    let (coding, _, len) = (reader.byte()?, reader.byte()?, reader.byte()?);
    let mut data = reader.bytes(len.into())?;
    let (mut place, mut receipt_id, mut receipt_state) = ((0, 1, 1), None, None);
    while let (Some(tag), Some(len)) = (reader.short(), reader.short()) {
        match (tag, reader.bytes(len.into())?) {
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
        return Some(receipt(&String::from_utf8_lossy(data), receipt_id, receipt_state));
    }
    if esm_class & HAS_HEADER != 0 {
        let mut user_data = Reader(data);
        let header_len = user_data.byte()?;
        let mut header = Reader(user_data.bytes(header_len.into())?);
        while let (Some(element), Some(len)) = (header.byte(), header.byte()) {
            match (element, header.bytes(len.into())?) {
                (0x00, [reference, count, number]) => place = (u16::from(*reference), *count, *number),
                (0x08, [high, low, count, number]) => {
                    place = (u16::from_be_bytes([*high, *low]), *count, *number)
                }
                _ => {}
            }
        }
        data = user_data.0;
    }
    let (reference, count, number) = if (1..=place.1).contains(&place.2) { place } else { (0, 1, 1) };
    let from = if ton == 1 && !source.starts_with('+') { format!("+{source}") } else { source };
    Some(Delivered::Part(SmsPart { from, reference, number, count, coding, data: data.to_vec() }))
}

/// A receipt, from its text (Appendix B) or else from its optional parameters.
fn receipt(text: &str, id: Option<String>, state: Option<u8>) -> Delivered {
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
    Delivered::Receipt(field("id:").map(str::to_owned).or(id).unwrap_or_default(), state)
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
        assert_eq!(deliver(&body), Some(Delivered::Part(part)));
        assert!((0..body.len()).all(|len| deliver(&body[..len]).is_none()));
        assert!(Pdu::take(&mut BytesMut::from(&b"HTTP/1.1 400"[..])).is_err());
    }
}
