//! The routes of the REST interface: every RPC with a `google.api.http` annotation and a permission, read from the schemas.

use std::collections::BTreeMap;

use http::Method;
use http_path_template::{Grammar, PathTemplate, Segment};
use percent_encoding::percent_decode_str;
use prost_reflect::{
    Cardinality, DescriptorPool, DynamicMessage, FieldDescriptor, Kind, MessageDescriptor, MethodDescriptor,
    Value,
};
use trunkline_directory_rules::Permission;

/// The paths a company's key may use begin with this, and then its own company.
const COMPANY_SCOPE: &str = "/v1/companies/{company_id}/";

#[derive(Debug, thiserror::Error)]
pub enum SurfaceError {
    #[error("could not read the descriptors of the schemas")]
    Descriptor(#[from] prost_reflect::DescriptorError),
    /// An annotation asks for something that is not supported, or contradicts its messages.
    #[error("could not serve {rpc}: {reason}")]
    Annotation { rpc: String, reason: String },
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Service {
    AgentState,
    Billing,
    Channels,
    Dialler,
    Directory,
    Gateway,
    Media,
    Quality,
    Reporting,
    Routing,
    Workforce,
}

impl Service {
    fn of(rpc: &MethodDescriptor) -> Option<Self> {
        let service = rpc.parent_service();
        match service.package_name() {
            "trunkline.directory.v1" if matches!(service.name(), "NameService" | "SetupService") => {
                Some(Service::Gateway)
            }
            "trunkline.floor.v1" => Some(Service::Gateway),
            "trunkline.agent_state.v1" => Some(Service::AgentState),
            // The process that owns the directory owns the audit log too.
            "trunkline.audit.v1" => Some(Service::Directory),
            "trunkline.agreements.v1" | "trunkline.billing.v1" => Some(Service::Billing),
            "trunkline.channels.v1" => Some(Service::Channels),
            "trunkline.directory.v1" => Some(Service::Directory),
            "trunkline.media.v1" => Some(Service::Media),
            "trunkline.reporting.v1" => Some(Service::Reporting),
            "trunkline.routing.v1" => Some(Service::Routing),
            "trunkline.dialler.v1" => Some(Service::Dialler),
            "trunkline.quality.v1" => Some(Service::Quality),
            "trunkline.workforce.v1" => Some(Service::Workforce),
            _ => None,
        }
    }

    pub(crate) fn name(self) -> &'static str {
        match self {
            Service::AgentState => "agent-state",
            Service::Billing => "billing",
            Service::Channels => "channels",
            Service::Directory => "directory",
            Service::Gateway => "gateway",
            Service::Media => "media",
            Service::Reporting => "reporting",
            Service::Routing => "routing",
            Service::Dialler => "dialler",
            Service::Quality => "quality",
            Service::Workforce => "workforce",
        }
    }
}

/// Which part of the request the HTTP body fills.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Body {
    None,
    Whole,
    Field(FieldDescriptor),
}

#[derive(Debug)]
pub(crate) struct Route {
    pub(crate) method: Method,
    pub(crate) template: String,
    pub(crate) rpc: MethodDescriptor,
    pub(crate) service: Service,
    pub(crate) body: Body,
    /// The field with the next bytes of a file, when the response stream is a file.
    pub(crate) content: Option<FieldDescriptor>,
    /// The audit log's name for a call; absent when calls are not audited.
    pub(crate) audited: Option<String>,
    pub(crate) permission: Permission,
    /// Whether it may compute a whole month, and so has the longer deadline.
    pub(crate) long_running: bool,
    parts: Vec<Part>,
    verb: Option<String>,
}

#[derive(Debug, PartialEq, Eq)]
enum Part {
    Literal(String),
    Field(String),
}

/// The values a path binds: field name and text, in order.
pub(crate) type Bound = Vec<(String, String)>;

pub(crate) enum RouteMatch<'a> {
    Route(&'a Route, Bound),
    /// The path exists, but only under these other methods.
    OtherMethods(Vec<&'a Route>, Bound),
    Nothing,
}

/// Every annotated RPC of the schemas.
pub struct Surface {
    pub(crate) routes: Vec<Route>,
    by_rpc: BTreeMap<String, usize>,
}

impl Surface {
    /// # Errors
    /// When an annotation cannot be served; a test sees that this does not happen.
    pub fn of_schemas() -> Result<Self, SurfaceError> {
        let pool = DescriptorPool::decode(trunkline_schemas::DESCRIPTOR)?;
        Self::of(&pool)
    }

    pub(crate) fn of(pool: &DescriptorPool) -> Result<Self, SurfaceError> {
        let mut surface = Self { routes: Vec::new(), by_rpc: BTreeMap::new() };
        let Some(http) = pool.get_extension_by_name("google.api.http") else { return Ok(surface) };
        for rpc in pool.services().flat_map(|service| service.methods().collect::<Vec<_>>()) {
            let options = rpc.options();
            if !options.has_extension(&http) {
                continue;
            }
            let permission = option(&rpc, "permission").and_then(|it| Permission::parse(it.as_str()?));
            let Some(permission) = permission else {
                tracing::error!(rpc = rpc.full_name(), "not served, because it declares no known permission");
                continue;
            };
            let refuse =
                |reason: String| SurfaceError::Annotation { rpc: rpc.full_name().to_owned(), reason };
            let rule = options.get_extension(&http);
            let rule = rule.as_message().ok_or_else(|| refuse("the annotation is no message".to_owned()))?;
            let route = Route::of(&rpc, rule, permission).map_err(refuse)?;
            let path = format!("/{}/{}", rpc.parent_service().full_name(), rpc.name());
            surface.by_rpc.insert(path, surface.routes.len());
            surface.routes.push(route);
        }
        Ok(surface)
    }

    /// The route of a gRPC path, as `/trunkline.billing.v1.BillingService/GetRunningInvoice`.
    pub(crate) fn rpc(&self, path: &str) -> Option<&Route> {
        self.by_rpc.get(path).and_then(|place| self.routes.get(*place))
    }

    pub(crate) fn find(&self, method: &Method, path: &str) -> RouteMatch<'_> {
        let mut others: Vec<(&Route, Bound)> = Vec::new();
        for route in &self.routes {
            match route.bind(path) {
                Some(bound) if route.method == *method => return RouteMatch::Route(route, bound),
                Some(bound) => others.push((route, bound)),
                None => {}
            }
        }
        match others.first().map(|(_, bound)| bound.clone()) {
            Some(bound) => {
                RouteMatch::OtherMethods(others.into_iter().map(|(route, _)| route).collect(), bound)
            }
            None => RouteMatch::Nothing,
        }
    }

    /// The gRPC path of every route, as `/trunkline.billing.v1.BillingService/GetRunningInvoice`.
    pub fn rpcs(&self) -> impl Iterator<Item = &str> {
        self.by_rpc.keys().map(String::as_str)
    }

    /// Method and template of every route, sorted.
    pub fn paths(&self) -> Vec<(String, String)> {
        let path = |route: &Route| (route.method.to_string(), route.template.clone());
        let mut paths: Vec<_> = self.routes.iter().map(path).collect();
        paths.sort();
        paths
    }
}

impl Route {
    fn of(rpc: &MethodDescriptor, rule: &DynamicMessage, permission: Permission) -> Result<Self, String> {
        let text = |field: &str| {
            rule.get_field_by_name(field)
                .and_then(|value| value.as_str().map(str::to_owned))
                .unwrap_or_default()
        };
        let methods = [
            ("get", Method::GET),
            ("put", Method::PUT),
            ("post", Method::POST),
            ("delete", Method::DELETE),
            ("patch", Method::PATCH),
        ];
        let Some((field, method)) = methods.into_iter().find(|(field, _)| rule.has_field_by_name(field))
        else {
            return Err("the annotation names no method and path".to_owned());
        };
        if rpc.is_client_streaming() {
            return Err("streams of requests have no mapping here".to_owned());
        }
        if rpc.is_server_streaming() && method != Method::GET {
            return Err("a stream of answers is asked for by GET".to_owned());
        }
        for unsupported in ["additional_bindings", "custom"] {
            if rule.has_field_by_name(unsupported) {
                return Err(format!("{unsupported} is not supported"));
            }
        }
        let package = rpc.parent_service().package_name().to_owned();
        let service = Service::of(rpc).ok_or_else(|| format!("no service answers package {package}"))?;
        let template = text(field);
        let input = rpc.input();
        let parsed = PathTemplate::parse(&template, Grammar::default())
            .map_err(|error| format!("{template}: {error}"))?;
        let mut parts = Vec::new();
        for segment in parsed.segments() {
            parts.push(match segment {
                Segment::Literal(literal) => Part::Literal((*literal).to_owned()),
                Segment::Variable(variable) if variable.segments().eq([Segment::Single]) => {
                    Part::Field(bindable(&input, variable.field_path())?)
                }
                other => return Err(format!("{template}: {other:?} is not supported")),
            });
        }
        let verb = parsed.verb().map(str::to_owned);
        let body = match text("body").as_str() {
            "" => Body::None,
            "*" => Body::Whole,
            name => Body::Field(
                input.get_field_by_name(name).ok_or_else(|| format!("the request has no field {name}"))?,
            ),
        };
        let content = match text("response_body").as_str() {
            "" => None,
            name => Some(file_content(rpc, name)?),
        };
        let audited = option(rpc, "audited").and_then(|it| it.as_str().map(str::to_owned));
        let long_running = option(rpc, "long_running") == Some(Value::Bool(true));
        Ok(Self {
            method,
            rpc: rpc.clone(),
            service,
            body,
            content,
            audited,
            permission,
            long_running,
            parts,
            verb,
            template,
        })
    }

    /// Whether it answers with a stream: server-sent events over REST.
    pub(crate) fn streams(&self) -> bool {
        self.rpc.is_server_streaming()
    }

    /// Whether its request names the agents that it is about, and no company.
    pub(crate) fn agent_scoped(&self) -> bool {
        let input = self.rpc.input();
        !self.company_scoped()
            && ["agent_id", "agent_ids"].iter().any(|it| input.get_field_by_name(it).is_some())
    }

    /// Whether its path names the one company that it is about.
    pub(crate) fn company_scoped(&self) -> bool {
        self.template.starts_with(COMPANY_SCOPE)
    }

    /// Whether it is about the signed-in person, for whom the service selects the answer.
    pub(crate) fn person_scoped(&self) -> bool {
        self.permission == Permission::ViewsUse
    }

    /// The largest request that it takes, in bytes.
    pub(crate) fn body_bytes_max(&self) -> usize {
        if self.service == Service::Directory
            && self.rpc.input().get_field_by_name("included_files").is_some()
        {
            return trunkline_runtime::grpc::DOCUMENT_BYTES_MAX;
        }
        // A change of settings has their old and their new values.
        if self.template.starts_with("/v1/directory")
            || matches!(self.rpc.parent_service().name(), "SettingsService" | "ImportService")
        {
            crate::CHANGE_SET_BYTES_MAX
        } else if (self.service == Service::Channels && self.rpc.input().get_field_by_name("files").is_some())
            || (self.service == Service::Workforce && self.rpc.input().get_field_by_name("file").is_some())
        {
            crate::MESSAGE_WITH_FILES_BYTES_MAX
        } else {
            crate::BODY_BYTES_MAX
        }
    }

    pub(crate) fn path_fields(&self) -> impl Iterator<Item = &str> {
        self.parts.iter().filter_map(|part| match part {
            Part::Field(name) => Some(name.as_str()),
            Part::Literal(_) => None,
        })
    }

    /// The values a raw path binds; `None` when it is another path.
    fn bind(&self, path: &str) -> Option<Bound> {
        let mut raw: Vec<&str> = path.strip_prefix('/')?.split('/').collect();
        if let Some(verb) = &self.verb {
            // The verb follows the last colon of the last segment, before anything is decoded.
            let last = raw.pop()?;
            raw.push(last.strip_suffix(verb.as_str())?.strip_suffix(':')?);
        }
        if raw.len() != self.parts.len() {
            return None;
        }
        let mut bound = Vec::new();
        for (part, segment) in self.parts.iter().zip(raw) {
            let text = percent_decode_str(segment).decode_utf8().ok()?;
            match part {
                Part::Literal(literal) if *literal == text => {}
                // An id never contains a colon: the text after one would be a verb, which belongs to another route.
                Part::Field(name) if !text.is_empty() && !segment.contains(':') => {
                    bound.push((name.clone(), text.into_owned()));
                }
                Part::Literal(_) | Part::Field(_) => return None,
            }
        }
        Some(bound)
    }
}

/// An option of `trunkline.common.v1`, if the RPC sets it.
fn option(rpc: &MethodDescriptor, name: &str) -> Option<Value> {
    let extension = rpc.parent_pool().get_extension_by_name(&format!("trunkline.common.v1.{name}"))?;
    let options = rpc.options();
    options.has_extension(&extension).then(|| options.get_extension(&extension).into_owned())
}

/// The field that `response_body` names.
fn file_content(rpc: &MethodDescriptor, name: &str) -> Result<FieldDescriptor, String> {
    let field = rpc.output().get_field_by_name(name);
    let content = field.filter(|field| rpc.is_server_streaming() && field.kind() == Kind::Bytes);
    content
        .ok_or_else(|| format!("response_body is supported for the bytes of a stream only, not for {name}"))
}

/// The name of a field that a path can bind: a single text, or a number that JSON writes as text, at the top of the request.
fn bindable(input: &MessageDescriptor, name: &str) -> Result<String, String> {
    let field = input.get_field_by_name(name).ok_or_else(|| format!("the request has no field {name}"))?;
    if !matches!(field.kind(), Kind::String | Kind::Uint64) || field.cardinality() == Cardinality::Repeated {
        return Err(format!("field {name} is no single text or number, a path cannot bind it"));
    }
    Ok(name.to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn found(method: &Method, path: &str) -> String {
        let surface = Surface::of_schemas().unwrap();
        match surface.find(method, path) {
            RouteMatch::Route(route, bound) => format!("{} {bound:?}", route.rpc.name()),
            RouteMatch::OtherMethods(routes, _) => format!("use {}", routes[0].method),
            RouteMatch::Nothing => "nothing".to_owned(),
        }
    }

    #[test]
    fn a_path_leads_to_the_rpc_that_is_annotated_with_it() {
        let cases = [
            (Method::GET, "/v1/queues", "ListQueues []"),
            (Method::POST, "/v1/queues", "use GET"),
            (Method::GET, "/v1/companies/cmp_a/live", r#"GetLiveBoard [("company_id", "cmp_a")]"#),
            (
                Method::GET,
                "/v1/companies/cmp_a/contacts/ctc_b",
                r#"GetContact [("company_id", "cmp_a"), ("contact_id", "ctc_b")]"#,
            ),
            (Method::GET, "/v1/companies/cmp%5Fa/live", r#"GetLiveBoard [("company_id", "cmp_a")]"#),
            (Method::POST, "/v1/contacts/ctc_b:take", r#"TakeContact [("contact_id", "ctc_b")]"#),
            (
                Method::POST,
                "/v1/companies/cmp_a/contacts/ctc_b:close",
                r#"CloseContact [("company_id", "cmp_a"), ("contact_id", "ctc_b")]"#,
            ),
            (Method::POST, "/v1/agents/agt_a:signIn", r#"SignIn [("agent_id", "agt_a")]"#),
            (Method::POST, "/v1/agents/agt_a:force", r#"ForcePresence [("agent_id", "agt_a")]"#),
            (Method::POST, "/v1/agents/agt_a:keepSession", r#"KeepSession [("agent_id", "agt_a")]"#),
            (Method::POST, "/v1/agents/agt_a:requestWrapUp", r#"RequestWrapUp [("agent_id", "agt_a")]"#),
            (Method::POST, "/v1/agents/agt_a:extendWrapUp", r#"ExtendWrapUp [("agent_id", "agt_a")]"#),
            (Method::POST, "/v1/directory:plan", "PlanDirectory []"),
            (Method::POST, "/v1/directory%3Aplan", "nothing"),
            (Method::POST, "/v1/agents/agt_a:explode", "nothing"),
            (Method::POST, "/v1/agents/agt_a", "nothing"),
            (Method::GET, "/v1/companies//live", "nothing"),
            (Method::GET, "/v1/companies/%ff/live", "nothing"),
            (Method::GET, "/v1/queues/", "nothing"),
            (Method::GET, "/", "nothing"),
            (Method::GET, "", "nothing"),
        ];
        for (method, path, expected) in cases {
            assert_eq!(found(&method, path), expected, "{method} {path}");
        }
    }

    /// Agents in responses to companies are masked message by message (`names.rs`), whereas a stream is passed on unchanged.
    #[test]
    fn no_stream_for_companies_names_agents() {
        fn names_agents(message: &MessageDescriptor, depth: u32) -> bool {
            message.fields().any(|field| match field.kind() {
                Kind::Message(inner) => depth < 8 && names_agents(&inner, depth + 1),
                _ => field.name() == "agent_id",
            })
        }
        let surface = Surface::of_schemas().unwrap();
        let streams = surface.routes.iter().filter(|route| route.company_scoped() && route.streams());
        for route in streams {
            assert!(!names_agents(&route.rpc.output(), 0), "{}", route.rpc.full_name());
        }
    }

    /// The RPCs that are neither public with a known permission, nor internal without one.
    fn undeclared(pool: &DescriptorPool) -> Vec<String> {
        let http = pool.get_extension_by_name("google.api.http").unwrap();
        let declared = |rpc: &MethodDescriptor| match (option(rpc, "permission"), option(rpc, "internal")) {
            (Some(name), None) => {
                rpc.options().has_extension(&http) && name.as_str().and_then(Permission::parse).is_some()
            }
            (None, Some(Value::Bool(true))) => !rpc.options().has_extension(&http),
            _ => false,
        };
        let rpcs = pool.services().flat_map(|service| service.methods().collect::<Vec<_>>());
        rpcs.filter(|rpc| !declared(rpc)).map(|rpc| rpc.name().to_owned()).collect()
    }

    #[test]
    fn every_rpc_declares_its_permission_or_that_it_is_internal() {
        let pool = DescriptorPool::decode(trunkline_schemas::DESCRIPTOR).unwrap();
        assert_eq!(undeclared(&pool), [""; 0], "see \"Adding an RPC\" in proto/README.md");
        let surface = Surface::of(&pool).unwrap();
        for permission in Permission::ALL {
            assert!(
                surface.routes.iter().any(|it| it.permission == *permission),
                "no RPC needs {permission:?}"
            );
        }
    }

    #[test]
    fn an_rpc_without_a_known_permission_is_found_and_not_served() {
        let mut schemas = trunkline_schemas::DESCRIPTOR.to_vec();
        let at = schemas.windows(12).position(|it| it == b"margins.read").unwrap();
        schemas[at] = b'x';
        let pool = DescriptorPool::decode(schemas.as_slice()).unwrap();
        assert_eq!(undeclared(&pool), ["GetMargin"]);
        let surface = Surface::of(&pool).unwrap();
        assert!(surface.rpc("/trunkline.billing.v1.BillingService/GetMargin").is_none());
        assert!(matches!(surface.find(&Method::GET, "/v1/margin/cmp_a"), RouteMatch::Nothing));
    }

    #[test]
    fn what_is_not_annotated_cannot_be_called() {
        let surface = Surface::of_schemas().unwrap();
        assert!(surface.rpc("/trunkline.billing.v1.BillingService/GetRunningInvoice").is_some());
        assert!(surface.rpc("/trunkline.agent_state.v1.AgentStateService/ReserveAgents").is_none());
        assert!(surface.rpc("/trunkline.media.v1.MediaService/OfferContact").is_none());
        let media = surface.routes.iter().filter(|route| route.service == Service::Media);
        assert!(
            media.clone().count() > 0
                && media.clone().all(|route| !route.rpc.full_name().contains("MediaService"))
        );
    }

    /// The only internal RPCs of agent-state need a lease's epoch or a reservation's token, or come from the directory's log:
    /// see docs/adr/0009. An operator can call all others.
    #[test]
    fn of_agent_state_only_what_owners_say_cannot_be_said_from_outside() {
        let (surface, pool) = (Surface::of_schemas().unwrap(), trunkline_schemas::DESCRIPTOR);
        let pool = DescriptorPool::decode(pool).unwrap();
        let mut hidden = Vec::new();
        for service in ["AgentStateService", "RaftAdminService"] {
            let name = format!("trunkline.agent_state.v1.{service}");
            for rpc in pool.get_service_by_name(&name).unwrap().methods() {
                match surface.rpc(&format!("/{name}/{}", rpc.name())) {
                    Some(route) => assert!(!route.company_scoped(), "{}", rpc.name()),
                    None => hidden.push(rpc.name().to_owned()),
                }
            }
        }
        let owners = [
            "RegisterDevice",
            "UnregisterDevice",
            "DefineRoster",
            "ReserveAgents",
            "AcceptReservation",
            "HoldReservation",
            "ReportInternalCall",
            "RecordScriptAnswers",
            "TakeOverReservation",
            "ReleaseReservation",
            "AcquireLease",
            "RenewLease",
            "ReleaseLease",
        ];
        assert_eq!(hidden, owners);
    }
}
