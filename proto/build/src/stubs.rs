//! Writes the client and the server of each gRPC service, with the names that tonic's generator gives them.
//!
//! Tonic's stubs compile its whole request path again for every RPC, which was a quarter of a service's code. These only name the
//! types, and `crate::rpc` does the work.

use std::fmt::Write as _;

use prost_build::{Comments, Method, Service, ServiceGenerator};

pub struct Stubs;

impl ServiceGenerator for Stubs {
    fn generate(&mut self, service: Service, out: &mut String) {
        let Service { name, package, proto_name, .. } = &service;
        let (mut calls, mut handlers, mut arms) = (String::new(), String::new(), String::new());
        for method in &service.methods {
            let Method { name: function, proto_name: rpc, input_type, output_type, .. } = method;
            let (path, docs) = (format!("/{package}.{proto_name}/{rpc}"), docs(&method.comments));
            let (question, answer) = (in_parent(input_type), in_parent(output_type));
            let (kind, sent, received) = match (method.client_streaming, method.server_streaming) {
                (false, false) => ("unary", format!("IntoRequest<{question}>"), question),
                (false, true) => ("server_streaming", format!("IntoRequest<{question}>"), question),
                (true, true) => (
                    "streaming",
                    format!("IntoStreamingRequest<Message = {question}>"),
                    format!("Streaming<{question}>"),
                ),
                (true, false) => panic!("{path}: an RPC that takes a stream also returns one"),
            };
            let (mut answered, mut returned) = (answer.clone(), answer.clone());
            if method.server_streaming {
                (answered, returned) = (format!("Self::{rpc}Stream"), format!("Streaming<{answer}>"));
                let _ = writeln!(
                    handlers,
                    "type {rpc}Stream: Stream<Item = Result<{answer}, Status>> + Send + 'static;"
                );
            }
            let into = if method.client_streaming { "into_streaming_request" } else { "into_request" };
            let _ = writeln!(
                calls,
                "{docs}pub fn {function}(&mut self, request: impl {sent}) -> Answer<'_, {returned}> {{
                    self.0.{kind}(request.{into}(), {path:?})
                }}"
            );
            let _ = writeln!(
                handlers,
                "{docs}async fn {function}(&self, request: Request<{received}>) -> Result<Response<{answered}>, Status>;"
            );
            let _ =
                writeln!(arms, "{path:?} => server.{kind}(request, |it, request| it.{function}(request)),");
        }
        let (module, docs) = (snake_case(name), docs(&service.comments));
        let _ = writeln!(
            out,
            "pub mod {module}_client {{
                use crate::rpc::prelude::*;
                crate::rpc::client!({name}Client);
                impl<T: Transport> {name}Client<T> {{ {calls} }}
            }}
            pub mod {module}_server {{
                use crate::rpc::prelude::*;
                {docs}#[tonic::async_trait]
                pub trait {name}: Send + Sync + 'static {{ {handlers} }}
                crate::rpc::server!({name}Server, {name}, \"{package}.{proto_name}\");
                fn route<T: {name}>(server: &Server<T>, request: HttpRequest) -> HttpAnswer {{
                    match request.uri().path() {{ {arms} _ => no_such_method() }}
                }}
            }}"
        );
    }
}

/// A type as a stub's module names it. That of another crate has an absolute path.
fn in_parent(path: &str) -> String {
    if path.starts_with("::") { path.to_owned() } else { format!("super::{path}") }
}

fn docs(comments: &Comments) -> String {
    let mut docs = String::new();
    comments.append_with_indent(0, &mut docs);
    docs
}

fn snake_case(name: &str) -> String {
    let words =
        name.chars().flat_map(|it| it.is_uppercase().then_some('_').into_iter().chain(it.to_lowercase()));
    words.skip(1).collect()
}
