//! Describes the facts of the directory and billing logs.

use trunkline_model::facts::{BillingFact, DefinitionKind, DirectoryFact as Fact, Tariff, UsageUnit};
use trunkline_model::vocabulary::PhoneNumber;

use super::{all_of, in_cell, seconds, short, words};

pub(super) fn directory(fact: &Fact) -> String {
    match fact {
        Fact::RevisionApplied { revision, effective_at, .. } => {
            format!("revision {revision} applied, effective {effective_at}")
        }
        Fact::OperatorDefined(it) => {
            format!("operator {} defined, months in {}", short(&it.operator_id), it.time_zone)
        }
        Fact::CompanyDefined(it) => {
            let within = seconds(it.service_level_threshold_ms);
            let (id, place) = (short(&it.company_id), in_cell(it.cell));
            let guaranteed = match it.share.guaranteed_agent_count {
                0 => String::new(),
                count => format!(", {count} agents guaranteed"),
            };
            format!("company {id} defined{place}, answered within {within} counts{guaranteed}")
        }
        Fact::SkillDefined(it) => format!("skill {} defined", short(&it.skill_id)),
        Fact::CalendarDefined(it) => format!(
            "calendar {} defined: {} spans a week, {} closed days, {}",
            short(&it.calendar_id),
            it.open.len(),
            it.closed_dates.len(),
            it.time_zone
        ),
        Fact::QueueDefined(it) => format!(
            "queue {} of {} defined: priority {}, rings {}, wraps up {}",
            short(&it.queue_id),
            short(&it.company_id),
            it.priority,
            seconds(it.offer_timeout_ms),
            seconds(it.wrap_up_ms)
        ),
        Fact::FlowDefined(it) => format!(
            "flow {} of {} defined: to {}",
            short(&it.flow_id),
            short(&it.company_id),
            short(&it.queue_id)
        ),
        Fact::NumberDefined(it) => {
            format!("number {} of {} defined: to {}", it.number, short(&it.company_id), short(&it.flow_id))
        }
        Fact::AgentDefined(it) => {
            let skills = match it.skills.as_slice() {
                [] => "without skills".to_owned(),
                some => format!("with {}", all_of(some)),
            };
            let rules = it.channels.iter().map(|rule| format!("{} {}", rule.channel, rule.capacity));
            let rules = rules.collect::<Vec<_>>().join(" and ");
            let serves = if rules.is_empty() { rules } else { format!(", serves {rules} at once") };
            format!("agent {} defined{} {skills}{serves}", short(&it.agent_id), in_cell(it.cell))
        }
        Fact::ContractDefined(it) => {
            let prices = match &it.tariff {
                Some(tariff) => prices(tariff),
                None => format!("{} at {} per {}", charged(it.unit), it.price, seconds(it.price_per_ms)),
            };
            let (contract, company) = (short(&it.contract_id), short(&it.company_id));
            format!("contract {contract} version {} of {company} defined: {prices}", it.version)
        }
        Fact::ApiKeyDefined(it) => match &it.company_id {
            Some(company) => format!("key {} defined for {}", it.name, short(company)),
            None => format!("key {} defined for the operator", it.name),
        },
        Fact::BlocklistEntryDefined(it) => {
            let caller =
                it.number.as_ref().map_or_else(|| "withheld numbers".to_owned(), ToString::to_string);
            match &it.company_id {
                Some(company) => format!("{caller} blocked for {}: {}", short(company), it.reason),
                None => format!("{caller} blocked for all: {}", it.reason),
            }
        }
        Fact::PersonDefined(it) => {
            let companies: Vec<_> = it.companies.iter().map(short).collect();
            let sees =
                if companies.is_empty() { String::new() } else { format!(" of {}", companies.join(", ")) };
            format!("a person defined as {}{sees}", it.role.as_str())
        }
        Fact::ChangeProposed(it) => {
            let scopes: Vec<_> = it.scopes.iter().map(|it| words(it.as_str())).collect();
            format!(
                "proposal {} waits for {}: {}",
                short(&it.proposal_id),
                short(&it.company_id),
                scopes.join(", ")
            )
        }
        Fact::ProposalDecided { proposal_id, outcome, .. } => {
            format!("proposal {} {}", short(proposal_id), outcome.as_str())
        }
        Fact::CalendarPinned { company_id, calendar_id, pinned } => {
            let does = if *pinned { "keeps the old" } else { "follows the" };
            format!("{} {does} hours of {}", short(company_id), short(calendar_id))
        }
        Fact::CertificationGranted(it) => {
            format!("{} certified for {} until {}", short(&it.agent_id), short(&it.company_id), it.expires_at)
        }
        Fact::CertificationRevoked { company_id, agent_id, .. } => {
            format!("{} no longer certified for {}", short(agent_id), short(company_id))
        }
        Fact::NewsHoldsChanged { company_id, held_agent_ids, released_agent_ids, expires_at } => format!(
            "agents with unread news of {}: {} held until {expires_at}, {} released",
            short(company_id),
            held_agent_ids.len(),
            released_agent_ids.len()
        ),
        Fact::SecretStored { name, .. } => format!("secret {name} stored"),
        Fact::SecretRemoved { name, .. } => format!("secret {name} removed"),
        Fact::ViewSaved { view_id, .. } => format!("view {} saved", short(view_id)),
        Fact::ViewDeleted { view_id, .. } => format!("view {} deleted", short(view_id)),
        Fact::PassKeyMinted { .. } => "passes are signed with a new key".to_owned(),
        Fact::PassEnded { .. } => "a person signed out".to_owned(),
        Fact::AlertsAcknowledged { kind, queue_ids, agent_ids, .. } => {
            format!("alerts acknowledged: {} of {kind:?}", queue_ids.len() + agent_ids.len())
        }
        Fact::PersonSignedOut { .. } => "all sessions of a person ended".to_owned(),
        Fact::TrafficMoved { shares, percent_per_minute, at_once, .. } => {
            let shares: Vec<_> = shares.iter().map(|it| format!("{} {} %", it.site, it.percent)).collect();
            let pace =
                if *at_once { "at once".to_owned() } else { format!("{percent_per_minute} % a minute") };
            format!("traffic moves to {}, {pace}", shares.join(", "))
        }
        Fact::ScriptDefined(it) => {
            format!("script {} of {} defined: {}", short(&it.script_id), short(&it.company_id), it.title)
        }
        Fact::InboxDefined(it) => {
            format!(
                "inbox {} of {} defined: {}",
                short(&it.inbox_id),
                short(&it.company_id),
                words(it.kind().as_str())
            )
        }
        Fact::CannedReplyDefined(it) => {
            format!("canned reply {} of {} defined", short(&it.reply_id), short(&it.company_id))
        }
        Fact::TeamDefined(it) => format!("team {} defined", short(&it.team_id)),
        Fact::PromptDefined(it) => {
            format!("{} {} defined", if it.music { "music" } else { "prompt" }, it.name)
        }
        Fact::ArticlesMoved { company_id } => format!("the articles of {company_id} move along"),
        Fact::CompanyMoved { company_id } => format!("{company_id} moves to another cell"),
        Fact::RevisionCommented { .. } => "the author commented on the revision".to_owned(),
        Fact::AudioStored { samples, .. } => format!("{} of audio stored", seconds(samples.length())),
        Fact::DefinitionRetired { kind, key } => {
            format!("{} {} retired", words(kind.as_str()), retired(*kind, key))
        }
        Fact::RevisionWithdrawn { effective_at } => {
            format!("what was planned for {effective_at} withdrawn")
        }
        Fact::ContractRestored { contract_id } => {
            format!("contract {} restored", short(contract_id))
        }
    }
}

/// The key of a retired definition. Phone numbers are redacted, including malformed ones.
fn retired(kind: DefinitionKind, key: &str) -> String {
    match kind {
        DefinitionKind::Number | DefinitionKind::BlocklistEntry => {
            PhoneNumber::parse(key).map_or_else(|_| "…".to_owned(), |number| number.to_string())
        }
        DefinitionKind::Person => "…".to_owned(),
        DefinitionKind::Operator
        | DefinitionKind::Company
        | DefinitionKind::Skill
        | DefinitionKind::Calendar
        | DefinitionKind::Queue
        | DefinitionKind::Flow
        | DefinitionKind::Agent
        | DefinitionKind::Contract
        | DefinitionKind::ApiKey
        | DefinitionKind::Team
        | DefinitionKind::Prompt
        | DefinitionKind::Inbox
        | DefinitionKind::CannedReply
        | DefinitionKind::Script => key.to_owned(),
    }
}

fn charged(unit: UsageUnit) -> &'static str {
    match unit {
        UsageUnit::TalkTime => "talk time",
        UsageUnit::WorkTime => "work time",
        UsageUnit::SignedInTime => "signed-in time",
    }
}

pub(super) fn billing(fact: &BillingFact) -> String {
    match fact {
        BillingFact::UsageRated {
            company_id,
            contract_id,
            contract_version,
            unit,
            measured_ms,
            billed_ms,
            ..
        } => {
            format!(
                "{} of {} measured, {} billed to {} by {} version {contract_version}",
                charged(*unit),
                seconds(*measured_ms),
                seconds(*billed_ms),
                short(company_id),
                short(contract_id)
            )
        }
        BillingFact::WorkMeasured { company_id, spans, .. } => {
            let all = spans.iter().map(|it| it.to.since(it.from)).sum();
            format!("work of {} measured for {}", seconds(all), short(company_id))
        }
        BillingFact::MessageCounted { company_id, author, .. } => {
            format!("{} message counted for {}", author.as_str(), short(company_id))
        }
        BillingFact::ContactExempted { company_id, result, .. } => {
            format!("free for {}: {}", short(company_id), result.as_str().replace('_', " "))
        }
        BillingFact::DeliveryUpdated { company_id, sent: true, .. } => {
            format!("message counts for {}: sent", short(company_id))
        }
        BillingFact::DeliveryUpdated { company_id, .. } => {
            format!("message free for {}: not delivered", short(company_id))
        }
        BillingFact::AttemptCounted { company_id, linked_call: true, .. } => {
            format!("linked call counted for {}", short(company_id))
        }
        BillingFact::AttemptCounted { company_id, .. } => {
            format!("attempt counted for {}", short(company_id))
        }
        BillingFact::CostRecorded { company_id, cost, .. } => {
            let rate = cost
                .exchange
                .as_ref()
                .map_or_else(String::new, |it| format!(" at the rate of {} to {}", it.date, it.currency));
            format!("cost of {} recorded for {}{rate}: {}", cost.amount, short(company_id), cost.price_name)
        }
        BillingFact::UsageUnrated { item_id, company_id, reason, .. } => {
            format!("{} of {} could not be priced: {reason}", short(item_id), short(company_id))
        }
        BillingFact::WorkReleased { item_id, company_id, charged, measured_ms, reason, .. } => {
            let fate = if *charged { "charged" } else { "free" };
            let (item, company, time) = (short(item_id), short(company_id), seconds(*measured_ms));
            format!("{item} of {company} released: {time} are {fate}. {}", reason.trim_end_matches('.'))
        }
        BillingFact::InvoiceIssued { company_id, number, total, item_count, .. } => {
            format!("invoice {number} issued to {}: {total} for {item_count} items", short(company_id))
        }
        BillingFact::CreditNoteIssued { corrects, company_id, number, total, .. } => {
            format!(
                "credit note {number} issued to {}: {total}, corrects {}",
                short(company_id),
                short(corrects)
            )
        }
        BillingFact::DisputeOpened { company_id, invoice_id, line_id, contact_id, claimed, .. } => {
            let of = contact_id.as_ref().map_or_else(String::new, |it| format!("{} on ", short(it)));
            let (company, invoice) = (short(company_id), short(invoice_id));
            format!("{company} disputes {of}{line_id} of {invoice}: wants {claimed} back")
        }
        BillingFact::DisputeAnswered { dispute_id, credited, credit_note_id, .. } => match credit_note_id {
            Some(it) => format!("{} answered: {credited} given back by {}", short(dispute_id), short(it)),
            None if credited.micros > 0 => {
                format!("{} answered: {credited} to be credited with the invoice", short(dispute_id))
            }
            None => format!("{} refused", short(dispute_id)),
        },
        BillingFact::ChargeDisputed { company_id, month, line_id, contact_id, claimed, .. } => {
            let of = contact_id.as_ref().map_or_else(String::new, |it| format!("{} on ", short(it)));
            format!("{} disputes {of}{line_id} of {month}: wants {claimed} back", short(company_id))
        }
        BillingFact::InvoicePaymentMarked { invoice_id, paid_on, .. } => match paid_on.as_str() {
            "" => format!("{} marked as unpaid", short(invoice_id)),
            day => format!("{} paid on {day}", short(invoice_id)),
        },
        BillingFact::DocumentFileStored { invoice_id, part, .. } => {
            let (extension, stored) = (part.format.extension(), part.content.len());
            format!("{stored} of {} bytes of {}.{extension} stored", part.byte_count, short(invoice_id))
        }
        BillingFact::DisputeWithdrawn { dispute_id, .. } => format!("{} withdrawn", short(dispute_id)),
    }
}

/// `prices for calls and sales; seats, setup`.
fn prices(tariff: &Tariff) -> String {
    let names: Vec<&str> = tariff.prices.iter().map(|it| it.name.as_str()).collect();
    let names = match names.as_slice() {
        [] => "no prices".to_owned(),
        [one] => format!("a price for {one}"),
        [some @ .., last] => format!("prices for {} and {last}", some.join(", ")),
    };
    let fees: Vec<&str> = tariff.fees.iter().map(|it| it.name.as_str()).collect();
    let fees = if fees.is_empty() { String::new() } else { format!("; {}", fees.join(", ")) };
    format!("{names}{fees}")
}
