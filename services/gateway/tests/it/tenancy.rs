//! Calls every route in the schemas for another company: none of its data may come back.
use crate::support;

use crate::session::{PASSWORD, cookie, head, portal, sign_in};
use bytes::{Buf, BufMut};
use prost_reflect::{DescriptorPool, DynamicMessage, MethodDescriptor, Value};
use support::{AURORA, Answer, Scene};
use tonic::codec::{Codec, DecodeBuf, Decoder, EncodeBuf, Encoder};
use tonic::metadata::MetadataValue;
use tonic::{Code, Request, Status};
use trunkline_gateway::Surface;
use trunkline_model::facts::Role;
use trunkline_runtime::grpc;

/// The fields by which a request names another company or another agent.
const OF_OTHERS: [(&str, &str); 3] =
    [("company_id", "cmp_boreal"), ("agent_id", "agt_bert"), ("agent_ids", "agt_bert")];

/// A request that names another company and another agent wherever it can.
fn of_others(rpc: &MethodDescriptor) -> DynamicMessage {
    let mut message = DynamicMessage::new(rpc.input());
    for (name, id) in OF_OTHERS {
        if let Some(field) = rpc.input().get_field_by_name(name) {
            let id = Value::String(id.to_owned());
            message.set_field(&field, if field.is_list() { Value::List(vec![id]) } else { id });
        }
    }
    message
}

/// The method, target and body of that request over REST, with arbitrary values in the other parameters of its path.
fn over_rest(rpc: &MethodDescriptor) -> (String, String, String) {
    let options = rpc.options();
    let rule = options.get_extension(&rpc.parent_pool().get_extension_by_name("google.api.http").unwrap());
    let rule = rule.as_message().unwrap();
    let text = |field| rule.get_field_by_name(field).unwrap().as_str().unwrap().to_owned();
    let method =
        ["get", "put", "post", "delete", "patch"].into_iter().find(|it| rule.has_field_by_name(it)).unwrap();
    let (mut target, mut query) = (text(method), Vec::new());
    let mut body = if text("body") == "*" {
        serde_json::to_value(of_others(rpc)).unwrap()
    } else {
        serde_json::json!({})
    };
    for (field, id) in
        OF_OTHERS.iter().filter_map(|(name, id)| Some((rpc.input().get_field_by_name(name)?, id)))
    {
        let parameter = format!("{{{}}}", field.name());
        if target.contains(&parameter) {
            target = target.replace(&parameter, id);
            body.as_object_mut().unwrap().remove(field.json_name());
        } else if text("body") != "*" {
            query.push(format!("{}={id}", field.json_name()));
        }
    }
    let target = format!("{}?{}", target.replace(['{', '}'], ""), query.join("&"));
    let body = if text("body").is_empty() { String::new() } else { body.to_string() };
    (method.to_uppercase(), target.trim_end_matches('?').to_owned(), body)
}

/// Every public RPC that a client must be refused, when it names others. Staff with limits may call those that name none.
fn rpcs_for(client: &str) -> Vec<MethodDescriptor> {
    let (surface, pool) =
        (Surface::of_schemas().unwrap(), DescriptorPool::decode(trunkline_schemas::DESCRIPTOR).unwrap());
    let rpcs = surface.rpcs().map(|path| {
        let (service, rpc) = path.trim_start_matches('/').split_once('/').unwrap();
        pool.get_service_by_name(service).unwrap().methods().find(|it| it.name() == rpc).unwrap()
    });
    let staff = ["supervisor", "evaluator"].contains(&client);
    // These name no company, and are about the person's own views. The scope test of the whole program tries another person's.
    let has_views = ["manager", "reader"].contains(&client);
    let rpcs = rpcs.filter(|rpc| !has_views || !["ListViews", "DeleteView"].contains(&rpc.name()));
    let rpcs: Vec<_> = rpcs.filter(|rpc| !staff || of_others(rpc).fields().next().is_some()).collect();
    for package in ["billing", "dialler", "quality", "reporting", "workforce"] {
        assert!(
            rpcs.iter().any(|it| it.full_name().starts_with(&format!("trunkline.{package}."))),
            "{package}"
        );
    }
    rpcs
}

/// The credentials of every role and key that can be held to one company.
async fn clients(scene: &Scene) -> Vec<(String, String)> {
    let mut clients = vec![("key".to_owned(), format!("authorization: Bearer {AURORA}\r\n"))];
    for role in Role::ALL.into_iter().filter(|it| *it != Role::Administrator) {
        let login = format!("{}{}", if role.limitable() { "limited-" } else { "" }, role.as_str());
        let signed_in: Answer = sign_in(scene, &login, PASSWORD).await;
        clients.push((role.as_str().to_owned(), portal(&cookie(&signed_in))));
    }
    clients
}

#[tokio::test]
async fn no_client_gets_anything_of_another_company_over_rest() {
    let scene = Scene::new().await;
    for (client, headers) in clients(&scene).await {
        let asked = scene.asked.count();
        for rpc in rpcs_for(&client) {
            let (method, target, body) = over_rest(&rpc);
            let answer = scene.raw(&head(&method, &target, &headers, &body)).await;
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
    let channel = grpc::channel_with_deadline(&scene.address, grpc::REQUEST_TIME_MAX);
    for (client, headers) in clients(&scene).await {
        let asked = scene.asked.count();
        for rpc in rpcs_for(&client) {
            let path = format!("/{}/{}", rpc.parent_service().full_name(), rpc.name());
            let mut request = Request::new(prost::Message::encode_to_vec(&of_others(&rpc)));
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
            let told =
                [Code::NotFound, Code::Unimplemented, Code::PermissionDenied, Code::FailedPrecondition];
            assert!(told.contains(&status.code()), "{client} {path}: {status:?}");
            assert!(!status.message().contains("boreal") && !status.message().contains("bert"), "{status:?}");
        }
        assert_eq!(scene.asked.count(), asked, "{client}: no service was asked");
    }
}
