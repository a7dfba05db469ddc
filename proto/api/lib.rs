//! The requests, responses, clients and servers of one service. The crates in this folder share this file and `build.rs`.
#![allow(clippy::all, reason = "generated from the schemas")]

use trunkline_proto::rpc;

include!(concat!(env!("OUT_DIR"), "/api.rs"));
