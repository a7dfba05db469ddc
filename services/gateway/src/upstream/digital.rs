//! The routes that calls and digital contacts share. Media holds the former, and channels the latter.

use std::time::Duration;

use prost_reflect::DynamicMessage;
use tonic::codegen::http::uri::PathAndQuery;
use tonic::transport::Channel;
use tonic::{Code, Response, Status};

use super::{Upstreams, text};
use crate::surface::{Route, Service};

/// The RPCs that are meant for digital contacts.
const DIGITAL: [&str; 3] = ["OpenContact", "TakeContact", "CompleteContact"];
/// The RPCs for both kinds. Media is asked first, so that a call never waits for channels.
const MIXED: [&str; 3] = ["CloseContact", "DeclineContact", "TransferCall"];

/// Whether a route of media's package may be about a digital contact.
pub(super) fn is_shared(route: &Route) -> bool {
    DIGITAL.contains(&route.rpc.name()) || MIXED.contains(&route.rpc.name())
}

/// The RPC of channels for a route, where it has another name.
pub(super) fn path(route: &Route) -> Option<PathAndQuery> {
    let transfer = "/trunkline.channels.v1.DeskService/TransferContact";
    (route.rpc.name() == "TransferCall").then(|| PathAndQuery::from_static(transfer))
}

impl Upstreams {
    /// Asks the service that is likely to hold the contact, and then the other one.
    pub(super) async fn ask_media_and_channels<A, F, G>(
        &self,
        route: &Route,
        message: &DynamicMessage,
        at_media: impl Fn(Channel, Duration) -> F,
        at_channels: impl Fn(Channel, Duration) -> G,
    ) -> Result<A, Status>
    where
        F: Future<Output = Result<Response<A>, Status>>,
        G: Future<Output = Result<Response<A>, Status>>,
    {
        let cell = self.cell_of(&text(message, "company_id"), &text(message, "agent_id"));
        let channels = self.owners(Service::Channels)?.ask(cell, self.time_max, at_channels);
        let media = self.ask(route, message, at_media);
        let not_there = |status: &Status| matches!(status.code(), Code::NotFound | Code::Unavailable);
        if DIGITAL.contains(&route.rpc.name()) {
            // A media node of an earlier release holds its digital contacts until it is upgraded.
            return match channels.await {
                Err(missing) if missing.code() == Code::NotFound && route.rpc.name() != "OpenContact" => {
                    media.await.map_err(|status| if not_there(&status) { missing } else { status })
                }
                answer => answer,
            };
        }
        match media.await {
            Err(first) if not_there(&first) => match channels.await {
                Err(status) if status.code() == Code::NotFound => Err(first),
                answer => answer,
            },
            answer => answer,
        }
    }
}
