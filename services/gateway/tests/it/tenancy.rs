//! Calls every route in the schemas for another company: none of its data may come back.
use crate::support;

use crate::session::{PASSWORD, cookie, head, portal, sign_in};
use bytes::{Buf, BufMut};
use prost_reflect::{DescriptorPool, DynamicMessage};
use support::{AURORA, Answer, Scene};
use tonic::codec::{Codec, DecodeBuf, Decoder, EncodeBuf, Encoder};
use tonic::metadata::MetadataValue;
use tonic::{Code, Request, Status};
use trunkline_gateway::Surface;
use trunkline_model::facts::Role;
use trunkline_runtime::grpc;

/// A route with another company, another agent, and arbitrary values in its other parameters.
fn of_others(template: &str) -> String {
    let named = template.replace("{company_id}", "cmp_boreal").replace("{agent_id}", "agt_bert");
    named.replace(['{', '}'], "")
}

/// The credentials of one company's clients.
async fn clients(scene: &Scene) -> Vec<(String, String)> {
    let mut clients = vec![("key".to_owned(), format!("authorization: Bearer {AURORA}\r\n"))];
    for role in [Role::Agent, Role::Manager, Role::Reader] {
        let signed_in: Answer = sign_in(scene, role.as_str(), PASSWORD).await;
        clients.push((role.as_str().to_owned(), portal(&cookie(&signed_in))));
    }
    clients
}

#[tokio::test]
async fn no_client_gets_anything_of_another_company_over_rest() {
    let scene = Scene::new().await;
    let routes = Surface::of_schemas().unwrap().paths();
    assert!(routes.len() > 80, "{}", routes.len());
    for (client, headers) in clients(&scene).await {
        let asked = scene.asked.count();
        for (method, template) in &routes {
            let target = of_others(template);
            let body =
                if ["POST", "PUT"].contains(&method.as_str()) { r#"{"agentId":"agt_bert"}"# } else { "" };
            // These routes return an agent's own data.
            if client == "agent" && ["/v1/agents:watch", "/v1/names"].contains(&template.as_str()) {
                continue;
            }
            let answer = scene.raw(&head(method, &target, &headers, body)).await;
            assert!([400, 403, 404].contains(&answer.status), "{client} {method} {target}: {answer:?}");
            assert!(!answer.body.contains("boreal") && !answer.body.contains("bert"), "{answer:?}");
        }
        assert_eq!(scene.asked.count(), asked, "{client}: no service was asked");
    }
}

/// Passes messages on as the bytes that they are.
#[derive(Default)]
struct Plain;

impl Codec for Plain {
    type Encode = Vec<u8>;
    type Decode = Vec<u8>;
    type Encoder = Self;
    type Decoder = Self;
    fn encoder(&mut self) -> Self {
        Self
    }
    fn decoder(&mut self) -> Self {
        Self
    }
}

impl Encoder for Plain {
    type Item = Vec<u8>;
    type Error = Status;
    fn encode(&mut self, item: Vec<u8>, buffer: &mut EncodeBuf<'_>) -> Result<(), Status> {
        buffer.put_slice(&item);
        Ok(())
    }
}

impl Decoder for Plain {
    type Item = Vec<u8>;
    type Error = Status;
    fn decode(&mut self, buffer: &mut DecodeBuf<'_>) -> Result<Option<Vec<u8>>, Status> {
        Ok(Some(buffer.copy_to_bytes(buffer.remaining()).to_vec()))
    }
}

#[tokio::test]
async fn no_client_gets_anything_of_another_company_over_grpc() {
    let scene = Scene::new().await;
    let (surface, pool) =
        (Surface::of_schemas().unwrap(), DescriptorPool::decode(trunkline_proto::DESCRIPTOR).unwrap());
    let channel = grpc::channel(&scene.address);
    for (client, headers) in clients(&scene).await {
        let asked = scene.asked.count();
        for path in surface.rpcs() {
            if client == "agent" && path.ends_with("/WatchAgents") {
                continue;
            }
            let (service, rpc) = path.trim_start_matches('/').split_once('/').unwrap();
            let service = pool.get_service_by_name(service).unwrap();
            let input = service.methods().find(|it| it.name() == rpc).unwrap().input();
            let mut message = DynamicMessage::new(input.clone());
            for (field, value) in [("company_id", "cmp_boreal"), ("agent_id", "agt_bert")] {
                if input.get_field_by_name(field).is_some() {
                    message.set_field_by_name(field, prost_reflect::Value::String(value.to_owned()));
                }
            }
            let mut request = Request::new(prost::Message::encode_to_vec(&message));
            for header in headers.lines() {
                let (name, value) = header.split_once(": ").unwrap();
                let value = MetadataValue::try_from(value).unwrap();
                request
                    .metadata_mut()
                    .insert(name.parse::<tonic::metadata::MetadataKey<_>>().unwrap(), value);
            }
            let mut grpc = tonic::client::Grpc::new(channel.clone());
            grpc.ready().await.unwrap();
            let status = grpc.unary(request, path.parse().unwrap(), Plain).await.map(drop).unwrap_err();
            let told = [Code::NotFound, Code::Unimplemented, Code::FailedPrecondition];
            assert!(told.contains(&status.code()), "{client} {path}: {status:?}");
            assert!(!status.message().contains("boreal") && !status.message().contains("bert"), "{status:?}");
        }
        assert_eq!(scene.asked.count(), asked, "{client}: no service was asked");
    }
}
