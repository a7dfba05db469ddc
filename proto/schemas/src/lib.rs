//! A crate of its own, because it changes with every schema.

/// Every schema as one `google.protobuf.FileDescriptorSet`, for reflection, REST and the lint test.
pub const DESCRIPTOR: &[u8] = include_bytes!(concat!(env!("OUT_DIR"), "/descriptor.binpb"));
