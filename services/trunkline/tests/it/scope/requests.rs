//! The routes of the schemas, and valid requests for them with chosen ids.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use prost::Message as _;
use prost_reflect::{
    DescriptorPool, DynamicMessage, FieldDescriptor, Kind, MessageDescriptor, MethodDescriptor,
};
use serde_json::{Map, Value, json};
use trunkline_directory_rules::Permission;

use super::fixture::today;

/// The text of every request, by which a change that took effect is found.
pub const WRITTEN: &str = "trespass";

/// By RPC, the fields that a valid request needs beside the samples. `null` leaves a sample out, and `{}` fills a message with samples.
static BODIES: LazyLock<Value> = LazyLock::new(|| {
    let next_week_ms = (trunkline_rig::unix_ms() / 3_600_000 + 7 * 24) * 3_600_000;
    serde_json::from_str(&include_str!("bodies.json").replace("$NEXT_WEEK_MS", &next_week_ms.to_string()))
        .unwrap()
});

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
        ("dated_at_ms", _) => json!(now_ms - 3_600_000),
        ("from_ms", _) => json!((now_ms / 3_600_000 + 24) * 3_600_000),
        ("to_ms" | "due_at_ms", _) => json!((now_ms / 3_600_000 + 25) * 3_600_000),
        (_, Kind::Enum(values)) => json!(values.get_value(1)?.name()),
        _ => return None,
    })
}

/// A message with the ids whose paths begin with `prefix`.
fn filled(
    message: &MessageDescriptor,
    prefix: &str,
    ids: &Ids,
    given: &Value,
    method: &str,
) -> Map<String, Value> {
    let mut object = Map::new();
    for field in message.fields() {
        let path = format!("{prefix}{}", field.name());
        let inner_prefix = format!("{path}.");
        let given = given.get(field.name());
        let value = match (ids.get(&path), field.kind()) {
            (Some(id), _) => Some(json!(id)),
            (None, Kind::Message(inner))
                if given.is_some_and(Value::is_object)
                    || ids.keys().any(|it| it.starts_with(&inner_prefix)) =>
            {
                Some(Value::Object(filled(&inner, &inner_prefix, ids, given.unwrap_or(&Value::Null), method)))
            }
            (None, _) if given.is_some() => given.filter(|it| !it.is_null()).cloned(),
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
        let listed = |it: Value| if field.is_list() && !it.is_array() { json!([it]) } else { it };
        object.extend(value.map(|it| (field.name().to_owned(), listed(it))));
    }
    object
}

impl Route {
    pub fn in_path(&self, field: &str) -> bool {
        self.template.contains(&format!("{{{field}}}"))
    }

    fn fields(&self, ids: &Ids) -> Map<String, Value> {
        filled(&self.rpc.input(), "", ids, &BODIES[self.rpc.name()], &self.method)
    }

    /// The path and the encoded message of a request over gRPC.
    pub fn grpc_request(&self, ids: &Ids) -> (String, Vec<u8>) {
        let message = DynamicMessage::deserialize(self.rpc.input(), Value::Object(self.fields(ids)));
        let message = message.unwrap_or_else(|error| panic!("{}: {error}", self.rpc.name()));
        (format!("/{}/{}", self.rpc.parent_service().full_name(), self.rpc.name()), message.encode_to_vec())
    }

    /// The target and the body of a request over REST.
    pub fn rest_request(&self, ids: &Ids) -> (String, String) {
        let plain = |value: &Value| value.get(0).unwrap_or(value).as_str().unwrap_or_default().to_owned();
        let (mut target, mut fields) = (self.template.clone(), self.fields(ids));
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
