//! A channel for generated clients that sends each request to whichever process can answer it.

use std::task::{Context, Poll};
use std::time::Duration;

use futures::future::BoxFuture;
use http_body_util::{BodyExt, Full};
use tonic::body::Body;
use tonic::transport::Channel;
use tonic::{Code, Response, Status};
use tower::{Service, ServiceExt};

use super::OwnerClient;

/// Stands in for a [`Channel`], and sends requests as [`OwnerClient::ask`] does. A request's body is buffered, so it cannot be a stream.
#[derive(Clone)]
pub struct OwnerChannel {
    owners: OwnerClient,
    time_max: Duration,
}

impl OwnerClient {
    /// A channel whose requests take `time_max` at most, until the head of the response.
    pub fn channel(&self, time_max: Duration) -> OwnerChannel {
        OwnerChannel { owners: self.clone(), time_max }
    }
}

impl Service<http::Request<Body>> for OwnerChannel {
    type Response = http::Response<Body>;
    type Error = Status;
    type Future = BoxFuture<'static, Result<Self::Response, Status>>;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<Result<(), Status>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, request: http::Request<Body>) -> Self::Future {
        let Self { owners, time_max } = self.clone();
        Box::pin(async move {
            let (head, body) = request.into_parts();
            let body = body.collect().await?.to_bytes();
            let attempt = |channel: Channel, _: Duration| {
                send(channel, http::Request::from_parts(head.clone(), Body::new(Full::new(body.clone()))))
            };
            owners.ask(None, time_max, attempt).await
        })
    }
}

fn send(
    channel: Channel,
    request: http::Request<Body>,
) -> BoxFuture<'static, Result<Response<http::Response<Body>>, Status>> {
    Box::pin(async move {
        let response = channel.oneshot(request).await.map_err(|error| Status::from_error(Box::new(error)))?;
        // A refusal has its status in the headers.
        match Status::from_header_map(response.headers()) {
            Some(status) if status.code() != Code::Ok => Err(status),
            _ => Ok(Response::new(response)),
        }
    })
}
