//! The REST and gRPC interface that is derived from the schemas.

pub(crate) mod display_names;
pub(crate) mod etag;
pub(crate) mod events;
pub(crate) mod files;
pub(crate) mod openapi;
pub(crate) mod passthrough;
pub(crate) mod recording_masking;
pub(crate) mod rest;
pub(crate) mod stream_guard;
pub(crate) mod transcode;
