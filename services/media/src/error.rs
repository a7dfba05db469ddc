//! The errors that end a media node.

#[derive(Debug, thiserror::Error)]
pub enum MediaError {
    #[error("{0}")]
    Config(String),
    #[error("could not start the media plane")]
    Plane(#[from] crate::plane::PlaneError),
    #[error("could not listen for SIP on {address}")]
    Sip {
        address: std::net::SocketAddr,
        #[source]
        source: std::io::Error,
    },
    #[error("could not serve the media node's commands")]
    Serve(#[from] trunkline_runtime::grpc::ServeError),
    #[error("could not use the event log")]
    Log(#[from] trunkline_runtime_log::LogError),
    #[error("could not take the lease of this media node")]
    Lease(#[from] trunkline_runtime_host::lease::LeaseError),
}
