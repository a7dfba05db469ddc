//! Identifies the client of a request: by an API key, or by the cookie of a person who signed in.

use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;

use http::header::{AUTHORIZATION, COOKIE};
use http::{Extensions, HeaderMap, HeaderValue, Method, StatusCode};
use prost_reflect::{DynamicMessage, ReflectMessage};
use trunkline_gateway_rules::SupervisorScope;
use trunkline_model::facts::Role;
use trunkline_model::vocabulary::Timestamp;
use trunkline_runtime_host::credentials::{Caller, Credentials};
use trunkline_runtime_host::session_token::{PassKind, SessionToken};

use crate::Gateway;
use crate::auth::audit::Actor;
use crate::auth::{agent_masking, number_masking};
use crate::problem::Problem;
use crate::surface::Route;

pub(crate) const COOKIE_NAME: &str = "trunkline_session";
/// The header that pages of the portal send and pages from elsewhere cannot.
const PORTAL: &str = "x-trunkline-portal";
const FORWARDED_FOR: &str = "x-forwarded-for";
/// The service whose changes a key signs with its name.
const ACCESS: &str = "AccessService";
const CONFIGURATION: &str = "ConfigurationService";
const CAMPAIGN_SETTINGS: &str = "CampaignSettingsService";
const SETTINGS: &str = "SettingsService";
const SECRETS: &str = "SecretService";
/// Its authors are shown by name, so a company's key names none.
const KNOWLEDGE: &str = "KnowledgeService";

#[derive(Debug, Clone, Copy)]
pub(crate) struct Peer(pub(crate) SocketAddr);

pub(crate) struct Principal {
    pub(crate) caller: Caller,
    /// For the audit log.
    pub(crate) actor: Actor,
    /// The credential for services on other machines: the client's key, or the gateway's assertion for a person.
    pub(crate) credential: Option<HeaderValue>,
    /// The session token of a person, and its text.
    pub(crate) pass: Option<(SessionToken, String)>,
    /// The scope of a supervisor who is limited to teams or companies.
    pub(crate) scope: Option<Arc<SupervisorScope>>,
}

impl Gateway {
    /// The client of a request. A mutating request authenticated by cookie needs the portal's header.
    ///
    /// # Errors
    /// 401 without a known key or session token, 403 without that header, 503 while the gateway does not know the keys.
    pub(crate) fn visitor(
        &self,
        extensions: &Extensions,
        headers: &HeaderMap,
        changes: bool,
    ) -> Result<Principal, Problem> {
        if !self.following.is_ready() {
            let detail = "the gateway cannot check access now";
            return Err(Problem::new(StatusCode::SERVICE_UNAVAILABLE, "NOT_READY", detail));
        }
        let (keys, now) = (self.keys.read(), self.platform.clock.now());
        let cookie = cookie(headers).filter(|_| !headers.contains_key(AUTHORIZATION));
        let Some(text) = cookie else {
            let caller = keys.caller(headers, now).ok_or_else(Problem::unauthenticated)?;
            let name = keys.name_of_key(headers, now).unwrap_or_default();
            self.count(|| format!("key {name}"))?;
            let actor = Actor::key(name, self.address(extensions, headers));
            self.audit.key_used(&actor, now);
            let credential = headers.get(AUTHORIZATION).cloned();
            return Ok(Principal { caller, actor, credential, pass: None, scope: None });
        };
        let Some((pass, person)) = keys.person(PassKind::SignedIn, text, now) else {
            return Err(Problem::signed_out());
        };
        if changes && !from_portal(headers) {
            return Err(Problem::from_elsewhere());
        }
        self.count(|| format!("person {}", person.login))?;
        let word = keys.vouch(self.platform.mint.name(), now);
        Ok(Principal {
            actor: Actor::person(&person.login, person.role.as_str(), self.address(extensions, headers)),
            caller: Caller::Person(person.clone().into()),
            credential: word.and_then(|word| HeaderValue::try_from(word).ok()),
            pass: Some((pass, text.to_owned())),
            scope: self.scopes.of(keys.directory(), person, now),
        })
    }

    /// Counts a request against the client's rate limit.
    ///
    /// # Errors
    /// 429 when it asks too often.
    fn count(&self, client: impl FnOnce() -> String) -> Result<(), Problem> {
        let mut rates = self.rates.lock();
        if !rates.bounded() || rates.take(&client(), self.platform.clock.now().0.saturating_mul(1_000)) {
            return Ok(());
        }
        Err(Problem::too_many("TOO_MANY_REQUESTS", "this client asks more often than it may", 1))
    }

    /// Rewrites a request for its client: unmasks agent ids, and sets the client as the author.
    ///
    /// # Errors
    /// 403 when a reader asks for a file with whole telephone numbers or for callers by their digits.
    pub(crate) fn admit(
        &self,
        visitor: &Principal,
        route: &Route,
        message: &mut DynamicMessage,
    ) -> Result<(), Problem> {
        let keys = self.keys.read();
        if visitor.caller.of_client() {
            agent_masking::uncover(message, &keys);
        }
        let Caller::Person(person) = &visitor.caller else {
            // A key cannot act as a person.
            if route.person_scoped()
                || (visitor.caller.of_client() && route.rpc.parent_service().name() == KNOWLEDGE)
            {
                number_masking::sign(message, "");
            }
            if [ACCESS, CONFIGURATION, CAMPAIGN_SETTINGS, SETTINGS, SECRETS]
                .contains(&route.rpc.parent_service().name())
            {
                number_masking::sign_unsigned(message, &visitor.actor.name);
            }
            return Ok(());
        };
        let whole = if number_masking::whole_in(route) {
            Some("this file has whole telephone numbers, and readers see their last digits alone")
        } else if number_masking::sought(message) {
            Some("readers see the last digits of telephone numbers alone, and cannot look for others")
        } else {
            None
        };
        if let Some(detail) = whole.filter(|_| masked(&visitor.caller, &keys, self.platform.clock.now())) {
            return Err(Problem::new(StatusCode::FORBIDDEN, "NUMBERS_MASKED", detail));
        }
        number_masking::sign(message, &person.login);
        Ok(())
    }

    /// Masks other companies' agents for a client, and telephone numbers for a reader.
    pub(crate) fn cover(&self, caller: &Caller, answer: &mut DynamicMessage) {
        let (keys, now) = (self.keys.read(), self.platform.clock.now());
        // A client's views have only what its own people wrote. Masking an agent's number again would break their filters.
        if caller.of_client() && answer.descriptor().name() != "ListViewsResponse" {
            agent_masking::cover(answer, &keys, now);
        }
        if masked(caller, &keys, now) {
            number_masking::mask(answer);
        }
    }

    /// The client's address: the connection's peer, or the address that our own proxies forward.
    pub(crate) fn address(&self, extensions: &Extensions, headers: &HeaderMap) -> IpAddr {
        let peer = extensions.get::<Peer>().map_or(IpAddr::from([0, 0, 0, 0]), |Peer(peer)| peer.ip());
        let said = headers.get_all(FORWARDED_FOR).iter().filter_map(|it| it.to_str().ok());
        let said = said.flat_map(|it| it.split(',')).map(forwarded_address);
        // Each proxy appends its peer's address. Untrusted entries come before those.
        let mut address = peer;
        for said in said.collect::<Vec<_>>().into_iter().rev() {
            let (true, Some(said)) = (self.proxies.iter().any(|it| it.contains(address)), said) else {
                break;
            };
            address = said;
        }
        address.to_canonical()
    }
}

/// One entry of `X-Forwarded-For`. Azure's Application Gateway and others add the port: `203.0.113.7:4711`, `[2001:db8::7]:4711`.
fn forwarded_address(entry: &str) -> Option<IpAddr> {
    let entry = entry.trim();
    let bare = entry.strip_prefix('[').and_then(|it| it.strip_suffix(']')).unwrap_or(entry);
    bare.parse().ok().or_else(|| entry.parse::<SocketAddr>().ok().map(|it| it.ip()))
}

/// Whether a client sees the last digits of telephone numbers alone.
pub(crate) fn masked(caller: &Caller, keys: &Credentials, at: Timestamp) -> bool {
    let shown = || keys.directory().operator(at).is_some_and(|operator| operator.callers_shown);
    matches!(caller, Caller::Person(person) if person.role == Role::Reader) && !shown()
}

pub(crate) fn cookie(headers: &HeaderMap) -> Option<&str> {
    cookie_named(headers, COOKIE_NAME)
}

pub(crate) fn cookie_named<'a>(headers: &'a HeaderMap, wanted: &str) -> Option<&'a str> {
    let cookies = headers.get_all(COOKIE).iter().filter_map(|it| it.to_str().ok());
    let mut pairs = cookies.flat_map(|it| it.split(';')).filter_map(|it| it.trim().split_once('='));
    pairs.find(|(name, _)| *name == wanted).map(|(_, text)| text)
}

/// Whether a page of the portal sent the request: a page from elsewhere cannot add this header.
pub(crate) fn from_portal(headers: &HeaderMap) -> bool {
    headers.get(PORTAL).is_some_and(|it| it == "1")
}

/// Whether a method changes something.
pub(crate) fn changes(method: &Method) -> bool {
    !matches!(*method, Method::GET | Method::HEAD | Method::OPTIONS)
}
