//! Hands a unary request straight to a server in the same process (docs/adr/0058-call-path.md).
//!
//! The request is encoded and passes the server's middleware as any other does. Only HTTP/2 and the socket are left out.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::task::{Context, Poll};
use std::time::Duration;

use futures::future::BoxFuture;
use parking_lot::Mutex;
use tokio::runtime::Handle;
use tokio_util::task::AbortOnDropHandle;
use tonic::Status;
use tonic::body::Body;
use tonic::service::Routes;
use tonic::transport::Channel;
use tonic::transport::server::TcpConnectInfo;
use tower::{BoxError, Service, ServiceExt};

static ENABLED: AtomicBool = AtomicBool::new(false);
static SERVERS: Mutex<BTreeMap<String, LocalServer>> = Mutex::new(BTreeMap::new());

#[derive(Clone)]
struct LocalServer {
    address: SocketAddr,
    routes: Routes,
    runtime: Handle,
}

/// Lets the servers that start from now on take requests directly. Tests leave it off, so that their servers and clients in one
/// process still use the network.
pub fn enable() {
    ENABLED.store(true, Ordering::Relaxed);
}

pub(super) fn is_enabled() -> bool {
    ENABLED.load(Ordering::Relaxed)
}

/// A server takes requests directly until this is dropped.
pub(super) struct Registration(String);

impl Registration {
    pub(super) fn new(address: SocketAddr, routes: Routes) -> Self {
        let server = LocalServer { address, routes: routes.prepare(), runtime: Handle::current() };
        SERVERS.lock().insert(address.to_string(), server);
        Self(address.to_string())
    }
}

impl Drop for Registration {
    fn drop(&mut self) {
        // The routes may be the last owner of a service, so they are dropped outside the lock.
        let _server = SERVERS.lock().remove(&self.0);
    }
}

/// Stands in for a [`Channel`] in a client of unary methods. A stream would outlive its server.
#[derive(Clone)]
pub struct UnaryChannel {
    address: Arc<str>,
    remote: Channel,
    time_max: Duration,
}

impl UnaryChannel {
    /// `remote` leads to `address`. A request to this process is cancelled after `time_max`.
    pub fn new(address: &str, remote: Channel, time_max: Duration) -> Self {
        Self { address: address.into(), remote, time_max }
    }

    /// The way over the network.
    pub fn into_remote(self) -> Channel {
        self.remote
    }
}

impl Service<http::Request<Body>> for UnaryChannel {
    type Response = http::Response<Body>;
    type Error = BoxError;
    type Future = BoxFuture<'static, Result<Self::Response, BoxError>>;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<Result<(), BoxError>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, mut request: http::Request<Body>) -> Self::Future {
        let server = SERVERS.lock().get(&*self.address).cloned();
        let Some(LocalServer { address, mut routes, runtime }) = server else {
            let remote = self.remote.clone();
            return Box::pin(async move { remote.oneshot(request).await.map_err(BoxError::from) });
        };
        request
            .extensions_mut()
            .insert(TcpConnectInfo { local_addr: Some(address), remote_addr: Some(address) });
        // A task of the server's runtime, as over the network: a panic ends the request and not the client.
        let (task, time_max) = (AbortOnDropHandle::new(runtime.spawn(routes.call(request))), self.time_max);
        Box::pin(async move {
            let status = match crate::deadline::timeout(time_max, task).await {
                Ok(Ok(response)) => return response.map_err(BoxError::from),
                Ok(Err(_)) => Status::unavailable("the server gave no answer"),
                Err(_) => Status::cancelled("no answer in time"),
            };
            Err(BoxError::from(status))
        })
    }
}

#[cfg(test)]
mod tests {
    use axum::extract::Request;
    use axum::routing::post;
    use tonic::Code;

    use super::*;

    #[tokio::test]
    async fn a_request_reaches_a_server_of_this_process_until_it_stops() {
        // Nothing listens on the discard port, and the system gives it to no other test.
        let address = std::net::SocketAddr::from(([127, 0, 0, 1], 9));
        let peer = async |request: Request| {
            let peer = request.extensions().get::<TcpConnectInfo>().and_then(TcpConnectInfo::remote_addr);
            [("peer", peer.unwrap().to_string())]
        };
        let router =
            axum::Router::new().route("/peer", post(peer)).route("/silent", post(std::future::pending::<()>));
        let registration = Registration::new(address, Routes::from(router));
        let text = address.to_string();
        let send = async |path: &str, time_max_ms: u64| {
            let channel =
                UnaryChannel::new(&text, crate::grpc::channel(&text), Duration::from_millis(time_max_ms));
            let request = http::Request::post(path).body(Body::empty()).unwrap();
            channel.oneshot(request).await.map_err(|error| Status::from_error(error).code())
        };
        assert_eq!(send("/peer", 60_000).await.unwrap().headers()["peer"], text.as_str());
        assert_eq!(send("/silent", 10).await.unwrap_err(), Code::Cancelled);
        drop(registration);
        assert_eq!(send("/peer", 60_000).await.unwrap_err(), Code::Unavailable);
    }
}
