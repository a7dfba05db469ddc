//! The bodies of unary gRPC calls, for middleware that reads them.

use axum::body::Body;
use bytes::Bytes;
use http_body_util::BodyExt as _;
use prost_reflect::{DynamicMessage, MessageDescriptor};
use tonic::Status;

/// A frame begins with a compression flag and a 32-bit length.
const HEADER_LEN: usize = 5;

/// Refuses a request over the size limit without reading the rest of it.
pub(crate) async fn read_request(mut body: Body, bytes_max: usize) -> Result<Bytes, Status> {
    let mut sent = Vec::new();
    while let Some(part) = body.frame().await {
        let part = part.map_err(|_| Status::cancelled("the request broke off"))?;
        sent.extend_from_slice(part.data_ref().map_or(&[], |it| it));
        let len = announced_len(&sent).unwrap_or(0).max(sent.len().saturating_sub(HEADER_LEN));
        if len > bytes_max {
            return Err(Status::out_of_range(format!(
                "the request has {len} bytes, and may have {bytes_max}"
            )));
        }
    }
    Ok(sent.into())
}

fn announced_len(frames: &[u8]) -> Option<usize> {
    let [_, len @ ..] = frames.first_chunk::<HEADER_LEN>()?;
    Some(u32::from_be_bytes(*len) as usize)
}

pub(crate) fn first_message(descriptor: MessageDescriptor, frames: &[u8]) -> Option<DynamicMessage> {
    DynamicMessage::decode(descriptor, frames.get(HEADER_LEN..)?.get(..announced_len(frames)?)?).ok()
}

/// The uncompressed frame of an encoded message.
pub(crate) fn of(message: &[u8]) -> Bytes {
    [&[0][..], &(message.len() as u32).to_be_bytes(), message].concat().into()
}
