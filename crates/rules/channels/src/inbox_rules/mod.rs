//! What an inbox's rules say about an incoming message.

use std::cell::LazyCell;

use trunkline_model::facts::{InboxRule, MessageKind};
use trunkline_model::vocabulary::{CustomerId, QueueId, ThreadId};

use crate::index::Index;
use crate::records::{ThreadRecord, ThreadRouting};
use crate::rows::{key, read};
use crate::search::folded;
use crate::{address, tags};

/// The characters of a subject or a text that rules read. It bounds the work for one message.
const READ_LEN_MAX: usize = 4_000;

/// What the conditions see of a message.
#[derive(Debug, Clone, Default)]
pub struct RuleInput<'a> {
    /// The sender's addresses that the channel supplied, as [`address::shown`] has them.
    pub senders: Vec<String>,
    /// In lower case.
    pub recipients: Vec<String>,
    pub subject: &'a str,
    /// Without its quotation.
    pub text: &'a str,
}

/// The actions of all rules that match. The first rule that names a queue decides it, and so for the priority.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct RuleOutcome {
    pub rule_names: Vec<String>,
    pub queue_id: Option<QueueId>,
    pub priority: Option<i32>,
    pub tags: Vec<String>,
    /// Whether the first rule that matches calls it spam. So an earlier rule makes an exception.
    pub spam: bool,
}

impl RuleOutcome {
    /// `language_of` tells the code of a text's language. It is called only if a rule asks.
    pub fn of(
        rules: &[InboxRule],
        message: &RuleInput<'_>,
        language_of: fn(&str) -> Option<&'static str>,
    ) -> Self {
        let (subject, text) = (beginning(message.subject), beginning(message.text));
        let (folded_subject, folded_text) =
            (LazyCell::new(|| comparable(subject)), LazyCell::new(|| comparable(text)));
        // A subject is often a shop's own, which the customer only answers.
        let language =
            LazyCell::new(|| language_of(text).or_else(|| language_of(&format!("{subject}\n{text}"))));
        let matches = |rule: &&InboxRule| {
            let holds = |entries: &[String], fits: &dyn Fn(&str) -> bool| {
                entries.is_empty() || entries.iter().any(|it| fits(it.trim()))
            };
            holds(&rule.senders, &|entry| message.senders.iter().any(|it| names_address(entry, it)))
                && holds(&rule.recipients, &|entry| {
                    message.recipients.iter().any(|it| names_address(entry, it))
                })
                && holds(&rule.subject_phrases, &|entry| folded_subject.contains(&comparable(entry)))
                && holds(&rule.text_phrases, &|entry| folded_text.contains(&comparable(entry)))
                && holds(&rule.languages, &|entry| *language == Some(entry))
        };
        let mut matching: Vec<&InboxRule> = rules.iter().filter(matches).collect();
        let spam = matching.first().is_some_and(|it| it.spam);
        matching.retain(|it| it.spam == spam);
        Self {
            rule_names: matching.iter().map(|it| it.name.clone()).collect(),
            queue_id: matching.iter().find_map(|it| it.queue_id.clone()),
            priority: matching.iter().find_map(|it| it.priority),
            tags: tags::first_fitting(matching.iter().flat_map(|it| &it.tags)),
            spam,
        }
    }
}

fn beginning(text: &str) -> &str {
    text.char_indices().nth(READ_LEN_MAX).map_or(text, |(at, _)| &text[..at])
}

/// A phrase may be broken over two lines, and mail programs add soft hyphens and curl apostrophes.
fn comparable(text: &str) -> String {
    folded(text)
        .replace(['\u{ad}', '\u{200b}'], "")
        .replace('’', "'")
        .split_whitespace()
        .collect::<Vec<_>>()
        .join(" ")
}

fn names_address(entry: &str, address: &str) -> bool {
    let Some(domain) = entry.strip_prefix('@') else {
        let entry = address::universal(entry).unwrap_or_else(|| entry.to_owned());
        let tagged =
            address.split_once('@').and_then(|(local, domain)| Some((local.split_once('+')?.0, domain)));
        return entry == address || tagged.is_some() && tagged == entry.split_once('@');
    };
    let own_domain = address.rsplit_once('@').map(|it| it.1);
    let subdomains = own_domain.and_then(|it| it.strip_suffix(&domain.to_lowercase()));
    subdomains.is_some_and(|it| it.is_empty() || it.ends_with('.'))
}

impl Index<'_> {
    /// The rules that are tried for a message to a thread: none while a customer's contact goes on. No rule takes an answer to the
    /// company's own message for spam.
    pub fn rules_for(self, rules: &[InboxRule], thread: &ThreadRecord, kind: MessageKind) -> Vec<InboxRule> {
        let opens_contact =
            kind.needs_answer() && self.live_of(&thread.thread_id).is_none_or(|it| it.case_work.is_some());
        let answered = thread.last_reply_number > 0 || thread.case_number > 0;
        rules.iter().filter(|it| opens_contact && !(it.spam && answered)).cloned().collect()
    }

    /// The kind of an incoming message, after blocks and rules. Automatic mail stays what it is, because a bounce says something.
    pub fn screened_kind(
        self,
        kind: MessageKind,
        sender_id: &CustomerId,
        outcome: &RuleOutcome,
    ) -> MessageKind {
        if kind.needs_answer() && (outcome.spam || self.is_blocked(sender_id)) {
            MessageKind::Spam
        } else {
            kind
        }
    }

    pub fn is_blocked(self, customer_id: &CustomerId) -> bool {
        self.0.get(&key::blocked(customer_id)).is_some()
    }

    pub(crate) fn routing(self, thread_id: &ThreadId) -> ThreadRouting {
        read(self.0, &key::routing(thread_id)).unwrap_or_default()
    }
}

#[cfg(test)]
mod tests {
    use trunkline_model::samples::id;

    use super::*;

    fn list(entries: &[&str]) -> Vec<String> {
        entries.iter().map(ToString::to_string).collect()
    }

    fn rules() -> Vec<InboxRule> {
        let rule = |name: &str| InboxRule { name: name.to_owned(), ..InboxRule::default() };
        vec![
            InboxRule {
                senders: list(&["@Big.example", "+49 30 901820"]),
                priority: Some(-5),
                tags: list(&["VIP"]),
                ..rule("vip")
            },
            InboxRule { text_phrases: list(&["cheap watches"]), spam: true, ..rule("adverts") },
            InboxRule {
                recipients: list(&["Billing@shop.example"]),
                subject_phrases: list(&["Ruckerstattung", "счет"]),
                queue_id: Some(id("que_billing")),
                priority: Some(3),
                tags: list(&["refund", "vip"]),
                ..rule("refunds")
            },
            InboxRule { languages: list(&["de", "nl"]), queue_id: Some(id("que_german")), ..rule("german") },
        ]
    }

    fn outcome(sender: &str, to: &str, subject: &str, text: &str) -> RuleOutcome {
        RuleOutcome::of(
            &rules(),
            &RuleInput { senders: list(&[sender]), recipients: list(&[to]), subject, text },
            |it| it.contains("ist ").then_some("de"),
        )
    }

    #[test]
    fn a_rule_needs_one_entry_of_each_of_its_conditions() {
        let german = "Guten Tag, mein Paket ist leider nicht angekommen. Können Sie bitte nachsehen?";
        for (sender, to, subject, text, names) in [
            ("ann@big.example", "", "", "", "vip"),
            ("ann@mail.big.example", "", "", "", "vip"),
            ("+4930901820", "", "", "", "vip"),
            ("ann@notbig.example", "", "", "", ""),
            ("big.example", "", "", "", ""),
            ("bob@example.com", "billing@shop.example", "AW: RÜCKERSTATTUNG", "", "refunds"),
            ("bob@example.com", "billing@shop.example", "Счёт 5", "", "refunds"),
            ("bob@example.com", "billing+2027@shop.example", "Rück\u{ad}erstattung", "", "refunds"),
            ("bob@example.com", "help@shop.example", "Счёт 5", "", ""),
            ("bob@example.com", "", "Your order has been shipped", german, "german"),
            ("bob@example.com", "", "", "ok danke", ""),
            ("bob@example.com", "", "", "Buy Cheap\r\n  watches", "adverts"),
            ("ann@big.example", "", "", "Buy cheap watches", "vip"),
        ] {
            let outcome = outcome(sender, to, subject, text);
            assert_eq!(
                (outcome.rule_names.join(" ").as_str(), outcome.spam),
                (names, names == "adverts"),
                "{sender} {subject} {text}"
            );
        }
    }

    #[test]
    fn the_first_rule_decides_each_of_queue_and_priority_and_tags_add_up() {
        let all = outcome("ann@big.example", "billing@shop.example", "Rückerstattung", "Es ist kaputt");
        assert_eq!(all.rule_names, ["vip", "refunds", "german"]);
        assert_eq!(
            (all.queue_id, all.priority, all.tags),
            (Some(id("que_billing")), Some(-5), list(&["refund", "vip"]))
        );
    }
}
