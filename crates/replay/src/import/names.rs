//! Maps the names in CDRs to ids and wrap-up codes.

use trunkline_model::facts::{Queue, Tariff};
use trunkline_model::kernel::StateHasher;
use trunkline_model::vocabulary::{AgentId, CompanyId, QueueId};

use super::id;

/// The longest name that an id shows whole, in characters.
const SLUG_LEN_MAX: usize = 30;
/// The longest part of an id that names the company.
const PREFIX_LEN_MAX: usize = 20;

/// The queues and wrap-up codes that names in the records may refer to.
#[derive(Debug, Clone, Default)]
pub struct Definitions {
    queues: Vec<(QueueId, String)>,
    foreign_queues: Vec<QueueId>,
    codes: Vec<String>,
}

impl Definitions {
    /// Adds the queues of a cluster or a document. Only those of `company_id` can match a name.
    pub fn add_queues<'a>(&mut self, company_id: &CompanyId, queues: impl IntoIterator<Item = &'a Queue>) {
        for queue in queues {
            match queue.company_id == *company_id {
                true => self.queues.push((queue.queue_id.clone(), queue.name.to_lowercase())),
                false => self.foreign_queues.push(queue.queue_id.clone()),
            }
        }
    }

    /// Adds the queues and the wrap-up codes that prices name.
    pub fn add_tariff(&mut self, tariff: &Tariff) {
        for price in &tariff.prices {
            self.queues.extend(price.queues.iter().map(|it| (it.clone(), it.to_string())));
            self.add_codes(price.wrap_up_codes.iter().cloned());
        }
    }

    pub fn add_codes(&mut self, codes: impl IntoIterator<Item = String>) {
        self.codes.extend(codes);
    }

    /// The defined queue with this id, with this id after `que_`, or with this name. Case-insensitive.
    pub fn queue(&self, name: &str) -> Option<QueueId> {
        let name = name.to_lowercase();
        let as_id =
            QueueId::parse(&name).or_else(|_| QueueId::from_name(&name.replace([' ', '_'], "-"))).ok();
        let by_id = self.queues.iter().find(|(queue_id, _)| Some(queue_id) == as_id.as_ref());
        let by_name = || self.queues.iter().find(|(_, it)| *it == name && !name.is_empty());
        by_id.or_else(by_name).map(|(queue_id, _)| queue_id.clone())
    }

    /// A result in the spelling of its wrap-up code, so that VICIdial's `SALE` is the contract's `sale`.
    pub fn result(&self, result: &str) -> String {
        let alike = || self.codes.iter().find(|it| it.to_lowercase() == result.to_lowercase());
        self.codes.iter().find(|it| *it == result).or_else(alike).map_or(result, String::as_str).to_owned()
    }
}

/// Makes ids that begin with the company's name.
pub(super) struct Names {
    prefix: String,
}

impl Names {
    pub(super) fn of(company_id: &CompanyId) -> Self {
        let name = company_id.as_str().trim_start_matches("cmp_");
        let prefix = if name.len() <= PREFIX_LEN_MAX {
            name.to_owned()
        } else {
            format!("{name:.13}-{}", digest(name))
        };
        Self { prefix }
    }

    pub(super) fn queue(&self, name: &str, definitions: &Definitions) -> QueueId {
        let literal = || QueueId::parse(name).ok().filter(|it| !definitions.foreign_queues.contains(it));
        definitions
            .queue(name)
            .or_else(literal)
            .unwrap_or_else(|| id(&format!("que_{}-{}", self.prefix, slug(name))))
    }

    pub(super) fn agent(&self, name: &str) -> AgentId {
        id(&format!("agt_{}-{}", self.prefix, slug(name)))
    }
}

/// A name as part of an id: `Sales (DE)` is `sales--de-`. Where letters are lost, a digest tells Müller from Möller.
fn slug(name: &str) -> String {
    let small = name.to_lowercase();
    let kept = small.chars().take(SLUG_LEN_MAX);
    let slug: String =
        kept.map(|it| if it.is_ascii_lowercase() || it.is_ascii_digit() { it } else { '-' }).collect();
    let lost = small.chars().any(|it| it.is_alphanumeric() && !it.is_ascii());
    if lost || small.chars().count() > SLUG_LEN_MAX { format!("{slug}-{}", digest(&small)) } else { slug }
}

fn digest(text: &str) -> String {
    let mut hasher = StateHasher::new();
    hasher.text(text);
    hasher.finish().to_string().chars().take(6).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn different_names_and_companies_get_different_ids() {
        let names = |company: &str| Names::of(&id(company));
        assert_eq!(names("cmp_bank").agent("Ann (DE)").as_str(), "agt_bank-ann--de-");
        assert_ne!(names("cmp_bank").agent("Müller"), names("cmp_bank").agent("Möller"));
        let long = "x".repeat(200);
        assert_ne!(
            names("cmp_northern-water-supply").agent(&long),
            names("cmp_northern-water-supply-trial").agent(&long)
        );
    }

    #[test]
    fn a_name_finds_a_queue_of_its_own_company_only() {
        let definitions = Definitions {
            queues: vec![(id("que_key-accounts"), "großkunden".to_owned())],
            foreign_queues: vec![id("que_other")],
            codes: vec!["sale".to_owned()],
        };
        for (name, expected) in [
            ("Key Accounts", "que_key-accounts"),
            ("Großkunden", "que_key-accounts"),
            ("que_undefined", "que_undefined"),
            ("que_other", "que_a-que-other"),
            ("other", "que_a-other"),
        ] {
            assert_eq!(Names::of(&id("cmp_a")).queue(name, &definitions).as_str(), expected);
        }
        assert_eq!([definitions.result("SALE"), definitions.result("NI")], ["sale", "NI"]);
    }
}
