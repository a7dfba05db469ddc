//! The errors that end a media node.

/// Why the service ended, or could not start.
#[derive(Debug, thiserror::Error)]
pub enum MediaError {
    /// A setting has a value that the node cannot use.
    #[error("{0}")]
    Config(String),
    /// The audio threads, the prompts or the music could not be used.
    #[error("could not start the media plane")]
    Plane(#[from] crate::plane::PlaneError),
    /// The SIP port could not be opened.
    #[error("could not listen for SIP on {address}")]
    Sip {
        address: std::net::SocketAddr,
        #[source]
        source: std::io::Error,
    },
    /// The gRPC server failed.
    #[error("could not serve the media node's commands")]
    Serve(#[from] trunkline_runtime::grpc::ServeError),
    /// A log that this node reads or writes failed.
    #[error("could not use the event log")]
    Log(#[from] trunkline_runtime_log::LogError),
    /// The node's lease can never be granted.
    #[error("could not take the lease of this media node")]
    Lease(#[from] trunkline_runtime_host::lease::LeaseError),
}
