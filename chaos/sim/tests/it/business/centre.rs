//! The contact centre of the stories: three companies that share three agents.

use std::collections::BTreeSet;

use trunkline_model::facts::campaigns::{Campaign, CampaignPurpose, DialMode, RuleSet};
use trunkline_model::facts::{
    self, ApiInbox, BankAccount, Contract, DirectoryFact, Inbox, InboxTransport, Invoicing, LegalParty,
    Measure, Operator, Price, Seller, Simultaneous, Steps, Tariff, UsageUnit,
};
use trunkline_model::samples::{self, euros, id, phone};
use trunkline_model::vocabulary::{
    AgentId, CalledFirst, Channel, ChannelRule, CompanyId, InboxId, Millis, Money, QueueId, QueuePlan,
    Timestamp,
};

use super::cluster::setup::callback_exit;
use super::story::{PriceModel, Pricing, Story};

/// How long an offer rings.
pub const OFFER_TIMEOUT: Millis = Millis(15_000);
/// Shorter than the death of any desktop, so that each is noticed.
pub const SESSION_LEASE: Millis = Millis(5_000);
pub const SALE: &str = "sale";
/// The other prices of every tariff.
pub const CONTACT_CENTS: i64 = 150;
pub const SALE_CENTS: i64 = 1_800;
pub const TEAM_MINUTE_CENTS: i64 = 45;
/// The only agent in a company's team.
pub const TEAM: (Agent, Company) = (Agent::Ben, Company::Cedar);

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Company {
    Aurora,
    Boreal,
    Cedar,
}

/// All take calls. Anna also takes three chats and an e-mail, and Ben one chat.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Agent {
    Anna,
    Ben,
    Cem,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Queue {
    Sales,
    Leads,
    Advisers,
    SalesChat,
    Orders,
    Returns,
    OrdersChat,
    Hotline,
    Engineers,
    Mail,
}

impl Company {
    pub const ALL: [Self; 3] = [Self::Aurora, Self::Boreal, Self::Cedar];

    pub fn id(self) -> CompanyId {
        id(["cmp_aurora", "cmp_boreal", "cmp_cedar"][self as usize])
    }

    pub fn of(company_id: &CompanyId) -> Self {
        Self::ALL.into_iter().find(|it| it.id() == *company_id).unwrap()
    }

    pub fn experts(self) -> Queue {
        [Queue::Advisers, Queue::Returns, Queue::Engineers][self as usize]
    }

    pub fn queues(self) -> impl Iterator<Item = Queue> {
        Queue::ALL.into_iter().filter(move |it| it.company() == self)
    }

    pub fn line_id(self, version: usize, price: &str) -> String {
        format!("ctr_{}/{version}/{price}", name(self))
    }
}

impl Agent {
    pub const ALL: [Self; 3] = [Self::Anna, Self::Ben, Self::Cem];

    pub fn id(self) -> AgentId {
        id(["agt_anna", "agt_ben", "agt_cem"][self as usize])
    }

    pub fn of(agent_id: &AgentId) -> Self {
        Self::ALL.into_iter().find(|it| it.id() == *agent_id).unwrap()
    }

    /// The agent to whom this one transfers contacts of a channel.
    pub fn colleague(self, channel: Channel) -> Self {
        match (self, channel) {
            (Self::Anna, _) => Self::Ben,
            (Self::Ben, Channel::Voice) => Self::Cem,
            _ => Self::Anna,
        }
    }

    fn channels(self) -> Vec<ChannelRule> {
        let rule = |channel, capacity, by: &[Channel]| ChannelRule {
            channel,
            capacity,
            interrupted_by: BTreeSet::from_iter(by.iter().copied()),
        };
        let (voice, chats) =
            (rule(Channel::Voice, 1, &[]), |count| rule(Channel::Chat, count, &[Channel::Voice]));
        match self {
            Self::Anna => vec![voice, chats(3), rule(Channel::Email, 1, &[Channel::Voice, Channel::Chat])],
            Self::Ben => vec![voice, chats(1)],
            Self::Cem => vec![voice],
        }
    }
}

impl Queue {
    pub const ALL: [Self; 10] = [
        Self::Sales,
        Self::Leads,
        Self::Advisers,
        Self::SalesChat,
        Self::Orders,
        Self::Returns,
        Self::OrdersChat,
        Self::Hotline,
        Self::Engineers,
        Self::Mail,
    ];

    pub fn id(self) -> QueueId {
        id(&format!("que_{}", name(self)))
    }

    pub fn of(queue_id: &QueueId) -> Self {
        Self::ALL.into_iter().find(|it| it.id() == *queue_id).unwrap()
    }

    pub fn inbox_id(self) -> InboxId {
        id(&format!("inb_{}", name(self)))
    }

    pub fn company(self) -> Company {
        match self {
            Self::Sales | Self::Leads | Self::Advisers | Self::SalesChat => Company::Aurora,
            Self::Orders | Self::Returns | Self::OrdersChat => Company::Boreal,
            Self::Hotline | Self::Engineers | Self::Mail => Company::Cedar,
        }
    }

    pub fn channel(self) -> Channel {
        match self {
            Self::SalesChat | Self::OrdersChat => Channel::Chat,
            Self::Mail => Channel::Email,
            _ => Channel::Voice,
        }
    }

    /// When the timer ends wrap-up; zero for a queue without any.
    pub fn wrap_up(self) -> Millis {
        Millis::from_secs(match self {
            Self::Sales | Self::Orders => 15,
            Self::Leads | Self::Returns | Self::Engineers | Self::SalesChat | Self::Mail => 8,
            Self::Advisers | Self::OrdersChat | Self::Hotline => 0,
        })
    }
}

fn name(it: impl std::fmt::Debug) -> String {
    format!("{it:?}").to_lowercase()
}

/// The directory. All versions of the contracts are signed before the story begins.
pub fn definitions(story: &Story) -> Vec<DirectoryFact> {
    let seller = Seller {
        seller_id: id("sel_northwind"),
        party: party("Northwind"),
        account: BankAccount::default(),
        number_prefix: "NW-".to_owned(),
    };
    let operator = Operator {
        sellers: vec![seller],
        rule_sets: vec![RuleSet::new(id("rul_any"))],
        ..samples::operator()
    };
    let mut facts = vec![samples::revision(1, 0), DirectoryFact::OperatorDefined(operator)];
    facts.extend(Company::ALL.map(company).map(DirectoryFact::CompanyDefined));
    facts.extend(Queue::ALL.map(queue).map(DirectoryFact::QueueDefined));
    facts.extend(Queue::ALL.into_iter().filter_map(inbox).map(DirectoryFact::InboxDefined));
    facts.extend(Agent::ALL.map(agent).map(DirectoryFact::AgentDefined));
    for company in Company::ALL {
        let versions = (1..).zip(story.versions(company));
        facts.extend(
            versions.map(|(version, it)| DirectoryFact::ContractDefined(contract(company, version, it))),
        );
    }
    facts
}

fn party(name: &str) -> LegalParty {
    LegalParty { name: name.to_owned(), ..LegalParty::default() }
}

fn company(company: Company) -> facts::Company {
    let invoicing = Invoicing {
        seller_id: id("sel_northwind"),
        party: party(&name(company)),
        language: "en".to_owned(),
        reference: String::new(),
        payment_day_count: 14,
        vat_category: "Z".to_owned(),
        vat_rate_milli_percent: 0,
        vat_reason: String::new(),
        contract: String::new(),
        profile: Default::default(),
    };
    let campaign = Campaign {
        mode: DialMode::Progressive,
        caller_id: Some(phone("+4930555000")),
        attempt_count_max: 1,
        line_count_max: 1,
        ..Campaign::new(id("cpg_x"), Queue::Leads.id(), CampaignPurpose::Survey)
    };
    let campaigns = Vec::from_iter((company == Queue::Leads.company()).then_some(campaign));
    facts::Company { invoicing: Some(Box::new(invoicing)), campaigns, ..samples::company(&name(company)) }
}

fn queue(queue: Queue) -> facts::Queue {
    let exits =
        Vec::from_iter((queue.channel() == Channel::Voice).then(|| callback_exit(1, CalledFirst::Agent)));
    facts::Queue {
        offer_timeout_ms: OFFER_TIMEOUT,
        wrap_up_ms: queue.wrap_up(),
        plan: QueuePlan { channel: queue.channel(), exits, ..QueuePlan::default() },
        ..facts::Queue::new(queue.id(), queue.company().id())
    }
}

fn inbox(queue: Queue) -> Option<Inbox> {
    let transport = match queue.channel() {
        Channel::Chat => InboxTransport::Api(ApiInbox::default()),
        Channel::Email => InboxTransport::Email(Box::default()),
        _ => return None,
    };
    Some(Inbox::new(queue.inbox_id(), queue.company().id(), queue.id(), transport))
}

fn agent(agent: Agent) -> facts::Agent {
    let team_company_id = (agent == TEAM.0).then(|| TEAM.1.id());
    facts::Agent { channels: agent.channels(), team_company_id, ..samples::agent(&name(agent)) }
}

fn contract(company: Company, version: u32, (effective_at, pricing): (Timestamp, Pricing)) -> Contract {
    let cents = |cents: i64| Money { micros: cents * 10_000, ..euros("0") };
    let Pricing { model, minute_cents, increments: (first_ms, next_ms) } = pricing;
    let one_price = Contract {
        company_id: company.id(),
        version,
        effective_at,
        price: cents(minute_cents),
        first_increment_ms: first_ms,
        increment_ms: next_ms,
        ..samples::contract(&name(company))
    };
    let (counts, shared) = match model {
        PriceModel::TalkTime => return Contract { unit: UsageUnit::TalkTime, ..one_price },
        PriceModel::WorkTime => return Contract { unit: UsageUnit::WorkTime, ..one_price },
        PriceModel::Tariff { counts, shared } => (counts, shared),
    };
    let minutes = |name, price, of_experts: bool| Price {
        queues: company
            .queues()
            .filter(|it| (*it == company.experts()) == of_experts)
            .map(Queue::id)
            .collect(),
        activities: counts.to_vec(),
        simultaneous: if shared { Simultaneous::Shared } else { Simultaneous::Each },
        steps: Steps { first_ms, next_ms, ..Steps::EXACT },
        ..Price::new(name, Measure::ContactTime, cents(price))
    };
    let prices = vec![
        minutes("minutes", minute_cents, false),
        minutes("experts", 2 * minute_cents, true),
        Price::new("contacts", Measure::Contacts, cents(CONTACT_CENTS)),
        Price {
            wrap_up_codes: vec![SALE.to_owned()],
            ..Price::new("sales", Measure::Results, cents(SALE_CENTS))
        },
        Price::new("team", Measure::TeamTime, cents(TEAM_MINUTE_CENTS)),
    ];
    Contract { tariff: Some(Box::new(Tariff { prices, ..Tariff::default() })), ..one_price }
}
