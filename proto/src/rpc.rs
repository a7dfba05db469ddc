//! The request path behind the generated clients and servers (`build/src/stubs.rs`).
//!
//! Tonic sees a unary call as bytes in and bytes out, so its code is compiled once and not for each of some 340 RPCs.

use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};

use bytes::{Buf as _, BufMut as _, Bytes};
use prost::Message;
use tonic::body::Body;
use tonic::client::GrpcService;
use tonic::codec::{Codec, DecodeBuf, Decoder, EncodeBuf, Encoder};
use tonic::codegen::http::uri::PathAndQuery;
use tonic::codegen::tokio_stream::Stream;
use tonic::codegen::{BoxFuture, Service, StdError, http};
use tonic::{Request, Response, Status, Streaming};
use tonic_prost::ProstCodec;

pub mod prelude {
    pub use tonic::codegen::tokio_stream::Stream;
    pub use tonic::{IntoRequest, IntoStreamingRequest, Request, Response, Status, Streaming};

    pub use super::{Answer, HttpAnswer, HttpRequest, Server, Transport, no_such_method};
}

/// The answer to a call that is under way.
pub type Answer<'a, T> = Pin<Box<dyn Future<Output = Result<Response<T>, Status>> + Send + 'a>>;
pub type HttpRequest = http::Request<Body>;
pub type HttpAnswer = BoxFuture<http::Response<Body>, !>;

/// What a client sends its requests through, such as a `Channel`.
pub trait Transport:
    GrpcService<
        Body,
        Future: Send,
        ResponseBody: tonic::codegen::Body<Data = Bytes, Error: Into<StdError> + Send> + Send + 'static,
    > + Send
{
}

impl<T> Transport for T where
    T: GrpcService<
            Body,
            Future: Send,
            ResponseBody: tonic::codegen::Body<Data = Bytes, Error: Into<StdError> + Send> + Send + 'static,
        > + Send
{
}

#[derive(Debug, Clone)]
pub struct Client<T>(pub tonic::client::Grpc<T>);

impl<T: Transport> Client<T> {
    pub fn unary<Q: Message, A: Message + Default + 'static>(
        &mut self,
        request: Request<Q>,
        path: &'static str,
    ) -> Answer<'_, A> {
        let answer = self.unary_bytes(request.map(encode), path);
        Box::pin(async move {
            let (metadata, bytes, extensions) = answer.await?.into_parts();
            Ok(Response::from_parts(metadata, decode(bytes)?, extensions))
        })
    }

    fn unary_bytes(&mut self, request: Request<Bytes>, path: &'static str) -> Answer<'_, Bytes> {
        Box::pin(async move {
            self.ready().await?;
            self.0.unary(request, PathAndQuery::from_static(path), BytesCodec).await
        })
    }

    pub fn server_streaming<Q: Message + 'static, A: Message + Default + 'static>(
        &mut self,
        request: Request<Q>,
        path: &'static str,
    ) -> Answer<'_, Streaming<A>> {
        self.streaming(request.map(tonic::codegen::tokio_stream::once), path)
    }

    pub fn streaming<Q: Stream<Item: Message + 'static> + Send + 'static, A: Message + Default + 'static>(
        &mut self,
        request: Request<Q>,
        path: &'static str,
    ) -> Answer<'_, Streaming<A>> {
        Box::pin(async move {
            self.ready().await?;
            self.0.streaming(request, PathAndQuery::from_static(path), ProstCodec::default()).await
        })
    }

    async fn ready(&mut self) -> Result<(), Status> {
        self.0
            .ready()
            .await
            .map_err(|error| Status::unknown(format!("Service was not ready: {}", error.into())))
    }
}

#[macro_export]
macro_rules! client {
    ($name:ident) => {
        #[derive(Debug, Clone)]
        pub struct $name<T>($crate::rpc::Client<T>);

        impl<T: Transport> $name<T> {
            pub fn new(transport: T) -> Self {
                Self($crate::rpc::Client(tonic::client::Grpc::new(transport)))
            }

            pub fn with_interceptor<F>(
                transport: T,
                interceptor: F,
            ) -> $name<tonic::codegen::InterceptedService<T, F>>
            where
                F: tonic::service::Interceptor,
            {
                let transport = tonic::codegen::InterceptedService::new(transport, interceptor);
                $name($crate::rpc::Client(tonic::client::Grpc::new(transport)))
            }

            pub fn max_decoding_message_size(self, bytes: usize) -> Self {
                Self($crate::rpc::Client(self.0.0.max_decoding_message_size(bytes)))
            }

            pub fn max_encoding_message_size(self, bytes: usize) -> Self {
                Self($crate::rpc::Client(self.0.0.max_encoding_message_size(bytes)))
            }
        }
    };
}
pub use client;

/// A service's handler, and the largest messages that it takes and sends, in bytes. Without them, tonic's defaults apply.
pub struct Server<T> {
    pub handler: Arc<T>,
    pub decoding_max: Option<usize>,
    pub encoding_max: Option<usize>,
}

type Method<T, Q, A> = for<'a> fn(&'a T, Request<Q>) -> Answer<'a, A>;

impl<T: Send + Sync + 'static> Server<T> {
    pub fn unary<Q: Message + Default + 'static, A: Message + 'static>(
        &self,
        request: HttpRequest,
        method: Method<T, Q, A>,
    ) -> HttpAnswer {
        let handler = Arc::clone(&self.handler);
        let call = move |request: Request<Bytes>| -> Answer<'static, Bytes> {
            Box::pin(async move {
                let (metadata, extensions, bytes) = request.into_parts();
                Ok(method(&handler, Request::from_parts(metadata, extensions, decode(bytes)?))
                    .await?
                    .map(encode))
            })
        };
        serve_bytes(self.grpc(BytesCodec), request, Call(Some(Box::new(call))))
    }

    pub fn server_streaming<Q, A, S>(&self, request: HttpRequest, method: Method<T, Q, S>) -> HttpAnswer
    where
        Q: Message + Default + 'static,
        A: Message + 'static,
        S: Stream<Item = Result<A, Status>> + Send + 'static,
    {
        let (mut grpc, call) = (self.grpc(ProstCodec::default()), self.call(method));
        Box::pin(async move { Ok(grpc.server_streaming(call, request).await) })
    }

    pub fn streaming<Q, A, S>(&self, request: HttpRequest, method: Method<T, Streaming<Q>, S>) -> HttpAnswer
    where
        Q: Message + Default + 'static,
        A: Message + 'static,
        S: Stream<Item = Result<A, Status>> + Send + 'static,
    {
        let (mut grpc, call) = (self.grpc(ProstCodec::default()), self.call(method));
        Box::pin(async move { Ok(grpc.streaming(call, request).await) })
    }

    fn grpc<C: Codec>(&self, codec: C) -> tonic::server::Grpc<C> {
        tonic::server::Grpc::new(codec).apply_max_message_size_config(self.decoding_max, self.encoding_max)
    }

    fn call<Q: Send + 'static, A: 'static>(&self, method: Method<T, Q, A>) -> Call<Q, A> {
        let handler = Arc::clone(&self.handler);
        Call(Some(Box::new(move |request| Box::pin(async move { method(&handler, request).await }))))
    }
}

#[macro_export]
macro_rules! server {
    ($name:ident, $handler:ident, $full_name:literal) => {
        pub struct $name<T>(Server<T>);

        impl<T> $name<T> {
            pub fn new(handler: T) -> Self {
                Self::from_arc(handler.into())
            }

            pub fn from_arc(handler: std::sync::Arc<T>) -> Self {
                Self(Server { handler, decoding_max: None, encoding_max: None })
            }

            pub fn max_decoding_message_size(self, bytes: usize) -> Self {
                Self(Server { decoding_max: Some(bytes), ..self.0 })
            }

            pub fn max_encoding_message_size(self, bytes: usize) -> Self {
                Self(Server { encoding_max: Some(bytes), ..self.0 })
            }
        }

        impl<T> Clone for $name<T> {
            fn clone(&self) -> Self {
                Self(Server { handler: self.0.handler.clone(), ..self.0 })
            }
        }

        impl<T> tonic::server::NamedService for $name<T> {
            const NAME: &'static str = $full_name;
        }

        impl<T: $handler> tonic::codegen::Service<HttpRequest> for $name<T> {
            type Response = tonic::codegen::http::Response<tonic::body::Body>;
            type Error = !;
            type Future = HttpAnswer;

            fn poll_ready(
                &mut self,
                _: &mut std::task::Context<'_>,
            ) -> std::task::Poll<Result<(), Self::Error>> {
                std::task::Poll::Ready(Ok(()))
            }

            fn call(&mut self, request: HttpRequest) -> HttpAnswer {
                route(&self.0, request)
            }
        }
    };
}
pub use server;

pub fn no_such_method() -> HttpAnswer {
    Box::pin(async { Ok(Status::unimplemented("").into_http()) })
}

fn serve_bytes(
    mut grpc: tonic::server::Grpc<BytesCodec>,
    request: HttpRequest,
    call: Call<Bytes, Bytes>,
) -> HttpAnswer {
    Box::pin(async move { Ok(grpc.unary(call, request).await) })
}

type CallOnce<Q, A> = Box<dyn FnOnce(Request<Q>) -> Answer<'static, A> + Send>;

/// The handler of one request, as the service that tonic expects.
struct Call<Q, A>(Option<CallOnce<Q, A>>);

impl<Q, A> Service<Request<Q>> for Call<Q, A> {
    type Response = Response<A>;
    type Error = Status;
    type Future = Answer<'static, A>;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<Result<(), Status>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, request: Request<Q>) -> Self::Future {
        self.0.take().expect("tonic calls a handler once for its request")(request)
    }
}

fn encode(message: impl Message) -> Bytes {
    message.encode_to_vec().into()
}

/// A malformed message is INTERNAL, as the gRPC specification has it.
fn decode<M: Message + Default>(bytes: Bytes) -> Result<M, Status> {
    M::decode(bytes).map_err(|error| Status::internal(error.to_string()))
}

/// Passes encoded messages through.
struct BytesCodec;

impl Codec for BytesCodec {
    type Encode = Bytes;
    type Decode = Bytes;
    type Encoder = Self;
    type Decoder = Self;

    fn encoder(&mut self) -> Self {
        Self
    }

    fn decoder(&mut self) -> Self {
        Self
    }
}

impl Encoder for BytesCodec {
    type Item = Bytes;
    type Error = Status;

    fn encode(&mut self, message: Bytes, out: &mut EncodeBuf<'_>) -> Result<(), Status> {
        out.put_slice(&message);
        Ok(())
    }
}

impl Decoder for BytesCodec {
    type Item = Bytes;
    type Error = Status;

    fn decode(&mut self, message: &mut DecodeBuf<'_>) -> Result<Option<Bytes>, Status> {
        Ok(Some(message.copy_to_bytes(message.remaining())))
    }
}
