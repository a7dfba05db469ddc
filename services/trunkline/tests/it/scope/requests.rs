//! The routes of the schemas, requests for them with chosen ids, and a client that sends these over REST.

use std::collections::BTreeMap;
use std::io::{Read, Write};
use std::net::{SocketAddr, TcpStream};

use prost_reflect::{DescriptorPool, FieldDescriptor, Kind, MessageDescriptor, MethodDescriptor};
use serde_json::{Map, Value, json};
use trunkline_directory_rules::Permission;

use super::fixture::today;
use crate::support::{DEADLINE, hold, until, within};

/// The text of every request, by which a change that took effect is found.
pub const WRITTEN: &str = "trespass";

/// The ids of a request, by the dotted paths of their fields.
pub type Ids = BTreeMap<String, String>;

pub struct Route {
    pub rpc: MethodDescriptor,
    pub permission: Permission,
    pub method: String,
    template: String,
    /// The dotted paths of the request's id fields.
    pub id_fields: Vec<String>,
}

pub fn routes() -> Vec<Route> {
    let pool = DescriptorPool::decode(trunkline_schemas::DESCRIPTOR).unwrap();
    let option = |rpc: &MethodDescriptor, name: &str| {
        rpc.options().get_extension(&pool.get_extension_by_name(name).unwrap()).into_owned()
    };
    let route = |rpc: MethodDescriptor| {
        let permission = Permission::parse(option(&rpc, "trunkline.common.v1.permission").as_str()?)?;
        let rule = option(&rpc, "google.api.http").as_message()?.clone();
        let method =
            ["get", "put", "post", "delete", "patch"].into_iter().find(|it| rule.has_field_by_name(it))?;
        let template = rule.get_field_by_name(method)?.as_str()?.to_owned();
        let id_fields = id_fields(&rpc.input(), 4);
        Some(Route { rpc, permission, method: method.to_uppercase(), template, id_fields })
    };
    pool.services().flat_map(|it| it.methods().collect::<Vec<_>>()).filter_map(route).collect()
}

fn id_fields(message: &MessageDescriptor, depth_max: u8) -> Vec<String> {
    let paths = |field: FieldDescriptor| match field.kind() {
        Kind::Message(inner) if depth_max > 0 => {
            id_fields(&inner, depth_max - 1).iter().map(|it| format!("{}.{it}", field.name())).collect()
        }
        _ if field.name().ends_with("_id") || field.name().ends_with("_ids") => vec![field.name().to_owned()],
        _ => Vec::new(),
    };
    message.fields().flat_map(paths).collect()
}

/// A value for a field that is no id, so that a service gets as far as looking the ids up.
fn sample(field: &FieldDescriptor, method: &str) -> Option<Value> {
    let now_ms = jiff::Timestamp::now().as_millisecond();
    Some(match (field.name(), field.kind()) {
        ("number", Kind::Uint64) => json!("1"),
        ("week", _) => json!(today().to_string()),
        ("registry", _) => json!("national"),
        _ if method == "GET" || field.is_list() => return None,
        ("author" | "reason" | "text" | "note" | "comment" | "claim" | "title" | "subject", Kind::String) => {
            json!(WRITTEN)
        }
        ("reference" | "external_id" | "summary" | "digest", Kind::String) => json!(WRITTEN),
        ("number" | "to_number", Kind::String) => json!("+4917139200099"),
        ("digits", Kind::String) => json!("1"),
        ("address", Kind::String) => json!("someone@example.com"),
        ("what", Kind::String) => json!("contacts"),
        ("first_date" | "last_date", Kind::String) => json!(today().tomorrow().unwrap().to_string()),
        ("factor_basis_points", _) => json!(11_000),
        ("form_version" | "last_seen_number" | "by_ms", _) => json!(1),
        ("from_ms", _) => json!((now_ms / 3_600_000 + 24) * 3_600_000),
        ("to_ms" | "due_at_ms", _) => json!((now_ms / 3_600_000 + 25) * 3_600_000),
        (_, Kind::Enum(values)) => json!(values.get_value(1)?.name()),
        _ => return None,
    })
}

/// A message with the ids whose paths begin with `prefix`.
fn filled(message: &MessageDescriptor, prefix: &str, ids: &Ids, method: &str) -> Map<String, Value> {
    let mut object = Map::new();
    for field in message.fields() {
        let path = format!("{prefix}{}", field.name());
        let inner_prefix = format!("{path}.");
        let value = match (ids.get(&path), field.kind()) {
            (Some(id), _) => Some(json!(id)),
            (None, Kind::Message(inner)) if ids.keys().any(|it| it.starts_with(&inner_prefix)) => {
                Some(Value::Object(filled(&inner, &inner_prefix, ids, method)))
            }
            (None, _) if prefix == "filter." || field.containing_oneof().is_some() => None,
            // A request names its target or its lead in one way.
            (None, _)
                if field.name().ends_with("number")
                    && ids.keys().any(|it| it.starts_with("to_") || it == "lead_id") =>
            {
                None
            }
            (None, _) => sample(&field, method),
        };
        object.extend(
            value.map(|it| (field.name().to_owned(), if field.is_list() { json!([it]) } else { it })),
        );
    }
    object
}

impl Route {
    pub fn in_path(&self, field: &str) -> bool {
        self.template.contains(&format!("{{{field}}}"))
    }

    /// The target and the body of a request.
    fn request(&self, ids: &Ids) -> (String, String) {
        let plain = |value: &Value| value.get(0).unwrap_or(value).as_str().unwrap_or_default().to_owned();
        let (mut target, mut fields) =
            (self.template.clone(), filled(&self.rpc.input(), "", ids, &self.method));
        fields.retain(|name, value| {
            target = target.replace(&format!("{{{name}}}"), &plain(value));
            !self.in_path(name)
        });
        if self.method == "GET" || self.method == "DELETE" {
            let mut query = form_urlencoded::Serializer::new(String::new());
            query.extend_pairs(fields.iter().map(|(name, value)| (name, plain(value))));
            return (format!("{target}?{}", query.finish()), String::new());
        }
        (target, Value::Object(fields).to_string())
    }
}

pub struct Answer {
    pub status: u16,
    head: String,
    /// Of a stream, its first event.
    pub body: String,
}

impl Answer {
    /// The status, and the reason of a refusal.
    pub fn outcome(&self) -> String {
        let problem: Value = serde_json::from_str(&self.body).unwrap_or_default();
        let reason = problem["reason"].as_str().filter(|_| self.status != 200);
        format!("{} {}", self.status, reason.unwrap_or_default())
    }
}

pub struct Client {
    gateway: SocketAddr,
    /// The header with its key or cookie.
    credential: String,
}

impl Client {
    pub fn with_key(gateway: SocketAddr, key: &str) -> Self {
        Self { gateway, credential: format!("authorization: Bearer {key}\r\n") }
    }

    pub fn signed_in(gateway: SocketAddr, login: &str) -> Self {
        let body = json!({"login": login, "password": "correct horse"}).to_string();
        until("the gateway to know the person", || {
            let answer = Self { gateway, credential: String::new() }.send("POST", "/session", &body)?;
            let set =
                answer.head.lines().find_map(|it| it.strip_prefix("set-cookie: ")).ok_or(answer.body)?;
            Ok(Self { gateway, credential: format!("cookie: {}\r\n", set.split(';').next().unwrap()) })
        })
    }

    /// Asks again while a service is too busy to answer. Status zero stands for no answer.
    pub fn ask(&self, route: &Route, ids: &Ids) -> Answer {
        let (target, body) = route.request(ids);
        let answer = within(DEADLINE, || {
            let answer = self.send(&route.method, &target, &body)?;
            hold(![503, 504].contains(&answer.status), &answer.body).map(|()| answer)
        });
        answer.unwrap_or_else(|body| Answer { status: 0, head: String::new(), body })
    }

    /// HTTP/1.0, so that the body has no chunks.
    fn send(&self, method: &str, target: &str, body: &str) -> Result<Answer, String> {
        let failed = |error: std::io::Error| format!("{method} {target}: {error}");
        let mut socket = TcpStream::connect(self.gateway).map_err(failed)?;
        socket.set_read_timeout(Some(DEADLINE)).map_err(failed)?;
        let head =
            format!("{}host: x\r\nx-trunkline-portal: 1\r\ncontent-type: application/json", self.credential);
        let request =
            format!("{method} {target} HTTP/1.0\r\n{head}\r\ncontent-length: {}\r\n\r\n{body}", body.len());
        socket.write_all(request.as_bytes()).map_err(failed)?;
        let (mut bytes, mut buffer) = (Vec::new(), [0; 16_384]);
        loop {
            let count = socket.read(&mut buffer).map_err(failed)?;
            bytes.extend_from_slice(&buffer[..count]);
            let text = String::from_utf8_lossy(&bytes);
            let (head, body) = text.split_once("\r\n\r\n").unwrap_or_default();
            if count == 0 || (head.contains("text/event-stream") && body.contains("\n\n")) {
                let status = head.split(' ').nth(1).and_then(|it| it.parse().ok()).ok_or("no answer")?;
                return Ok(Answer { status, head: head.to_owned(), body: body.to_owned() });
            }
        }
    }
}
