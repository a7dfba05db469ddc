//! The parties of invoices in words, for plans.

use trunkline_model::facts::{InvoiceProfile, Invoicing, LegalParty, Seller};
use trunkline_model::vocabulary::percent;

/// Lists the non-empty texts, each with its label.
fn listed(texts: &[(&str, &str)]) -> String {
    let there = texts.iter().filter(|(_, text)| !text.is_empty());
    let words: Vec<String> = there.map(|(before, text)| format!("{before}{text}")).collect();
    words.join(", ")
}

fn party_text(it: &LegalParty) -> String {
    let town = format!("{} {}", it.postcode, it.city);
    let endpoint = match it.endpoint_scheme.as_str() {
        "" | "EM" => it.endpoint.clone(),
        scheme => format!("{scheme}:{}", it.endpoint),
    };
    listed(&[
        ("", &it.name),
        ("", &it.street),
        ("", &it.address_extra),
        ("", town.trim()),
        ("", &it.region),
        ("", &it.country),
        ("VAT id ", &it.vat_id),
        ("tax number ", &it.tax_number),
        ("KPP ", &it.kpp),
        ("registration ", &it.registration),
        ("documents to ", &endpoint),
        ("contact ", &it.contact_name),
        ("", &it.contact_phone),
        ("", &it.contact_email),
        ("signatory ", &it.signatory),
        ("position ", &it.signatory_position),
        ("accountant ", &it.accountant),
    ])
}

/// `sel_north: Northwind GmbH, Hafenstraße 12, 20457 Hamburg, DE, VAT id DE136695976`.
pub(super) fn seller_text(it: &Seller) -> String {
    let more = listed(&[
        ("account ", &it.account.number),
        ("of ", &it.account.holder),
        ("BIC ", &it.account.bic),
        ("bank ", &it.account.bank),
        ("correspondent account ", &it.account.correspondent),
        ("numbers from ", &it.number_prefix),
    ]);
    let between = if more.is_empty() { "" } else { ", " };
    format!("{}: {}{between}{more}", it.seller_id, party_text(&it.party))
}

/// `by sel_north to Aurora Travel AG, …, VAT 19 %, payable within 14 days, in de`.
pub(super) fn invoicing_text(it: &Invoicing) -> String {
    let vat = match it.vat_category.as_str() {
        "S" => percent(i64::from(it.vat_rate_milli_percent) / 10),
        "AE" => "reverse_charge".to_owned(),
        "G" => "export".to_owned(),
        "E" => "exempt".to_owned(),
        "O" => "outside_scope".to_owned(),
        _ => "zero".to_owned(),
    };
    let profile = if it.profile == InvoiceProfile::En16931 { "" } else { it.profile.as_str() };
    let more = listed(&[
        ("profile ", profile),
        ("reference ", &it.reference),
        ("contract ", &it.contract),
        ("because ", &it.vat_reason),
    ]);
    let between = if more.is_empty() { "" } else { ", " };
    format!(
        "by {} to {}, VAT {vat}, payable within {} days, in {}{between}{more}",
        it.seller_id,
        party_text(&it.party),
        it.payment_day_count,
        it.language
    )
}

pub(super) fn interpreter_text(it: &trunkline_model::facts::InterpreterLine) -> String {
    let languages: Vec<String> = it
        .languages
        .iter()
        .map(|it| format!("{} {}", it.language, it.digits).trim_end().to_owned())
        .collect();
    let trunk = it.trunk_id.as_ref().map(|it| format!(" through {it}")).unwrap_or_default();
    let digits = if it.digits.is_empty() { String::new() } else { format!(" with `{}`", it.digits) };
    let passed_on = if it.passed_on { ", passed on" } else { "" };
    let (number, languages) = (it.number.reveal(), languages.join(" and "));
    format!("{} `{}`: {number}{trunk}{digits} for {languages}{passed_on}", it.line_id, it.name)
}

pub(super) fn webhook_text(it: &trunkline_model::facts::Webhook) -> String {
    let name = if it.name.is_empty() { String::new() } else { format!(" ({})", it.name) };
    let what = match &it.bitrix24 {
        Some(portal) => {
            let users = portal.users.iter().map(|it| format!(", {} as user {}", it.agent_id, it.user_number));
            let leads = if portal.creates_leads { ", with leads" } else { "" };
            format!(
                "Bitrix24 calls for user {}{}{leads}",
                portal.default_user_number,
                users.collect::<String>()
            )
        }
        None if it.events.is_empty() => "all events".to_owned(),
        None => it.events.join(" and "),
    };
    let personal = if it.personal_data { " with personal data" } else { "" };
    format!("{}{name}: {what}{personal} to {}", it.webhook_id, it.url)
}

pub(super) fn drafts_text(it: &trunkline_model::facts::quality::DraftSettings) -> String {
    let what = match (it.summarised, it.evaluated) {
        (true, true) => "summaries and evaluations",
        (true, false) => "summaries",
        (false, true) => "evaluations",
        (false, false) => "no drafts",
    };
    format!("{what} by the model at {}, {} tokens a month", it.server, it.token_count_max)
}

pub(super) fn speech_text(it: &trunkline_model::facts::SpeechSettings) -> String {
    let mut parts = vec![if it.transcribed { "transcribed" } else { "not transcribed" }.to_owned()];
    parts.extend((!it.language.is_empty()).then(|| format!("language {}", it.language)));
    parts.extend(it.values_synthesized.then(|| "values go to the text-to-speech server".to_owned()));
    parts.extend(it.bots_allowed.then(|| "calls go to voice bots".to_owned()));
    for phrase in &it.phrases {
        let kind = if phrase.forbidden { "forbidden" } else { "required" };
        let queues: String = phrase.queues.iter().map(|it| format!(" in {it}")).collect();
        parts.push(format!("{} ({kind}{queues}): {}", phrase.name, phrase.texts.join(" / ")));
    }
    parts.join(", ")
}
