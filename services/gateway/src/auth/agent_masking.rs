//! Masks agents for a company's API key: it sees the names of agents that served its contacts, and numbers for all others.
//!
//! The facts of a contact also tell which agents were passed over, and those may serve other companies alone. An operator
//! may show companies nothing but numbers. An agent's number says nothing about the agent and never changes.

use std::collections::BTreeSet;

use prost_reflect::{DynamicMessage, ReflectMessage, Value};
use trunkline_model::vocabulary::Timestamp;
use trunkline_runtime_host::credentials::Credentials;

const AGENT: &str = "agt_";
/// The fact whose text names the agent who serves the contact.
const SERVED: &str = "ContactConnected";

/// Replaces agents by their numbers in a response to a company.
pub(crate) fn cover(answer: &mut DynamicMessage, keys: &Credentials, at: Timestamp) {
    let mut served = BTreeSet::new();
    if !keys.agents_unnamed(at) {
        learn(answer, &mut served);
    }
    each_text(answer, &mut |_, text| {
        if text.contains(AGENT) {
            *text = covered(text, &served, keys);
        }
    });
}

/// Replaces numbers by their agents in a company's request. The page token of a list of agents was covered like any other text.
pub(crate) fn uncover(request: &mut DynamicMessage, keys: &Credentials) {
    each_text(request, &mut |field, text| {
        if matches!(field, "agent_id" | "page_token")
            && let Some(agent_id) = keys.agent_numbers().uncover(text)
        {
            *text = agent_id.to_string();
        }
    });
}

/// Notes the agents who served the contacts of an answer.
fn learn(message: &DynamicMessage, served: &mut BTreeSet<String>) {
    let text = |field| message.get_field_by_name(field).and_then(|it| it.as_str().map(str::to_owned));
    // The line of a fact also names agents that were only offered the contact, and a certification says nothing about serving.
    if !["FactLine", "AgentCertification"].contains(&message.descriptor().name()) {
        served.extend(text("agent_id"));
    }
    if text("name").as_deref() == Some(SERVED) {
        served.extend(text("text").iter().flat_map(|text| parts(text)).filter_map(agent).map(str::to_owned));
    }
    for (_, value) in message.fields() {
        match value {
            Value::Message(inner) => learn(inner, served),
            Value::List(list) => list.iter().filter_map(Value::as_message).for_each(|it| learn(it, served)),
            _ => {}
        }
    }
}

fn each_text(message: &mut DynamicMessage, change: &mut impl FnMut(&str, &mut String)) {
    for (field, value) in message.fields_mut() {
        match value {
            Value::String(text) => change(field.name(), text),
            Value::Message(inner) => each_text(inner, change),
            Value::List(list) => {
                for item in list {
                    match item {
                        Value::String(text) => change(field.name(), text),
                        Value::Message(inner) => each_text(inner, change),
                        _ => {}
                    }
                }
            }
            _ => {}
        }
    }
}

/// Splits a text into ids and words, and the separators between them.
fn parts(text: &str) -> impl Iterator<Item = &str> {
    // Long ids are abbreviated to their last letters, after an ellipsis.
    let inner = |letter: char| letter.is_ascii_alphanumeric() || matches!(letter, '_' | '-' | '…');
    let mut rest = text;
    std::iter::from_fn(move || {
        let first = inner(rest.chars().next()?);
        let end = rest.find(|letter| inner(letter) != first).unwrap_or(rest.len());
        let (part, behind) = rest.split_at(end);
        rest = behind;
        Some(part)
    })
}

fn agent(part: &str) -> Option<&str> {
    part.strip_prefix(AGENT).filter(|name| !name.is_empty()).map(|_| part)
}

fn covered(text: &str, served: &BTreeSet<String>, keys: &Credentials) -> String {
    let cover = |part: &str| match agent(part).filter(|it| !served.contains(*it)) {
        None => part.to_owned(),
        Some(agent_id) => keys.agent_numbers().cover(agent_id),
    };
    parts(text).map(cover).collect()
}

#[cfg(test)]
mod tests {
    use prost_reflect::DescriptorPool;
    use trunkline_model::facts::{DirectoryFact, Operator};
    use trunkline_model::samples;

    use super::*;

    fn keys(agents_unnamed: bool) -> Credentials {
        let mut facts = vec![samples::revision(1, 0)];
        let operator = Operator { agents_unnamed, ..samples::operator() };
        facts.push(DirectoryFact::OperatorDefined(operator));
        facts.extend(["zoe", "anna", "bert"].map(|name| DirectoryFact::AgentDefined(samples::agent(name))));
        let mut keys = Credentials::default();
        facts.iter().for_each(|fact| keys.take(fact));
        keys
    }

    /// What a company reads of a contact that agt_anna served.
    fn read(keys: &Credentials) -> serde_json::Value {
        let pool = DescriptorPool::decode(trunkline_schemas::DESCRIPTOR).unwrap();
        let answer = pool.get_message_by_name("trunkline.reporting.v1.GetContactResponse").unwrap();
        let told = serde_json::json!({
            "contact": {"agentId": "agt_anna", "queueId": "que_aurora"},
            "facts": [
                {"name": "OfferMade", "text": "offered to agt_anna; passed over agt_bert (busy), agt_…0123"},
                {"name": "ContactConnected", "text": "connected to agt_anna from que_aurora, waited 8 s"},
                {"name": "OfferDeclined", "agentId": "agt_bert"},
            ],
        });
        let mut answer = DynamicMessage::deserialize(answer, told).unwrap();
        cover(&mut answer, keys, Timestamp(1));
        serde_json::to_value(&answer).unwrap()
    }

    #[test]
    fn a_company_reads_the_names_of_agents_who_served_it_and_numbers_of_others() {
        let told = read(&keys(false));
        assert_eq!(told["contact"]["agentId"], "agt_anna");
        let text = "offered to agt_anna; passed over agt_no-3 (busy), agt_other";
        assert_eq!(told["facts"][0]["text"], text);
        assert_eq!(told["facts"][1]["text"], "connected to agt_anna from que_aurora, waited 8 s");
        assert_eq!(told["facts"][2]["agentId"], "agt_no-3");
    }

    #[test]
    fn where_the_operator_hides_names_a_company_reads_and_writes_numbers() {
        let keys = keys(true);
        let told = read(&keys);
        assert_eq!(told["contact"]["agentId"], "agt_no-2");
        assert!(!told.to_string().contains("anna"), "{told}");
        let pool = DescriptorPool::decode(trunkline_schemas::DESCRIPTOR).unwrap();
        let request = pool.get_message_by_name("trunkline.reporting.v1.ListCallbacksRequest").unwrap();
        let mut request =
            DynamicMessage::deserialize(request, serde_json::json!({"agentId": "agt_no-2"})).unwrap();
        uncover(&mut request, &keys);
        assert_eq!(request.get_field_by_name("agent_id").unwrap().as_str(), Some("agt_anna"));
    }

    #[test]
    fn a_company_pages_through_agents_by_their_numbers() {
        let (keys, pool) = (keys(false), DescriptorPool::decode(trunkline_schemas::DESCRIPTOR).unwrap());
        let message = |name: &str, json: serde_json::Value| {
            let descriptor =
                pool.get_message_by_name(&format!("trunkline.directory.v1.ListCertifications{name}"));
            DynamicMessage::deserialize(descriptor.unwrap(), json).unwrap()
        };
        let mut answer = message("Response", serde_json::json!({"nextPageToken": "agt_bert"}));
        cover(&mut answer, &keys, Timestamp(1));
        assert_eq!(answer.get_field_by_name("next_page_token").unwrap().as_str(), Some("agt_no-3"));
        let mut request = message("Request", serde_json::json!({"pageToken": "agt_no-3"}));
        uncover(&mut request, &keys);
        assert_eq!(request.get_field_by_name("page_token").unwrap().as_str(), Some("agt_bert"));
    }
}
