//! Resolves what an agent's phone dials, or names in a REFER, to a target.

use trunkline_media_rules::Target;
use trunkline_model::vocabulary::Timestamp;

use crate::node::Node;
use crate::node::numbers;
use crate::sip::dialog::Dialog;
use crate::sip::fields::{Uri, unescape};

/// Resolves a URI that an agent's phone calls: to a colleague by the phone's name, a queue by one of its numbers, or an external
/// number.
pub(crate) fn target_of(node: &Node, uri: &str, at: Timestamp) -> Option<Target> {
    target_named(node, &Uri::parse(uri)?.user, at)
}

/// Resolves a name or digits that an agent has typed.
pub(crate) fn target_named(node: &Node, user: &str, at: Timestamp) -> Option<Target> {
    let directory = node.directory.read();
    if let Some(agent) = directory.agent_by_sip_user(user, at) {
        return Some(Target::Agent(agent.agent_id.clone()));
    }
    let number = numbers::typed(&directory, user, at)?;
    let flow = directory.number(&number, at).and_then(|it| directory.flow(&it.flow_id, at));
    Some(flow.map_or_else(|| Target::Number(number), |flow| Target::Queue(flow.queue_id.clone())))
}

/// The dialog that a `Replaces` names (RFC 3891 §3).
pub(crate) struct Replaced {
    call_id: String,
    tags: [String; 2],
}

impl Replaced {
    pub fn names(&self, dialog: &Dialog) -> bool {
        let tags = [&dialog.local_tag, &dialog.remote_tag];
        dialog.call_id == self.call_id && tags.iter().all(|tag| self.tags.contains(*tag))
    }
}

/// The `Replaces` header in the URI of a Refer-To.
pub(crate) fn replaced(uri: &str) -> Option<Replaced> {
    let (_, headers) = uri.split_once('?')?;
    let value = headers.split('&').find_map(|header| {
        let (name, value) = header.split_once('=')?;
        name.eq_ignore_ascii_case("replaces").then_some(value)
    })?;
    let value = unescape(value);
    let call_id = value.split(';').next()?.to_owned();
    let tag = |name: &str| {
        value.split(';').find_map(|part| part.trim().strip_prefix(name)?.strip_prefix('=').map(str::to_owned))
    };
    Some(Replaced { call_id, tags: [tag("to-tag")?, tag("from-tag")?] })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_replaced_call_is_read_out_of_a_refer_to() {
        let it = replaced("sip:1002@h?Replaces=a%40b%3Bto-tag%3Dt1%3Bfrom-tag%3Df1&x=y").unwrap();
        assert_eq!((it.call_id.as_str(), it.tags), ("a@b", ["t1".to_owned(), "f1".to_owned()]));
        for uri in ["sip:1002@h", "sip:1002@h?x=y", "sip:1002@h?Replaces=a"] {
            assert!(replaced(uri).is_none(), "{uri}");
        }
    }
}
