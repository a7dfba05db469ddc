//! `trunkline lead explain` and `trunkline lead registry`: why a number was or was not called, and copies of do-not-call registries.

use std::fs::File;
use std::io::{BufRead, BufReader};
use std::path::PathBuf;

use clap::Args;
use trunkline_dialler_api::v1::lead_service_client::LeadServiceClient;
use trunkline_dialler_api::v1::{
    AttemptView, CallCheck, ExplainLeadRequest, LeadExplanation, LoadRegistryRequest, RuleFinding,
};
use trunkline_model::facts::calendar::day_start;
use trunkline_model::vocabulary::{DialPlan, PhoneNumber, PhoneNumberError, Timestamp};

use super::client::{DiallerArgs, DiallerChannel, refused};
use crate::{Failure, table};

/// The numbers of one request.
const PART_LEN: usize = 5_000;

#[derive(Args)]
struct CompanyArgs {
    /// The company, `cmp_…`.
    company: String,
    #[command(flatten)]
    dialler: DiallerArgs,
}

impl CompanyArgs {
    fn client(&self) -> Result<LeadServiceClient<DiallerChannel>, Failure> {
        self.dialler.channel().map(LeadServiceClient::new)
    }
}

#[derive(Args)]
pub(crate) struct ExplainArgs {
    #[command(flatten)]
    of: CompanyArgs,
    /// A number with + and its country code, an e-mail address, a lead's id, or the client's key for the person.
    person: String,
    /// Only this campaign, `cpg_…`.
    #[arg(long)]
    campaign: Option<String>,
    /// The instant to answer for, as 2027-03-01T10:00+01:00; now when absent.
    #[arg(long, value_parser = instant)]
    at: Option<i64>,
}

#[derive(Args)]
pub(crate) struct RegistryArgs {
    #[command(flatten)]
    of: CompanyArgs,
    /// The registry, as a rule set names it.
    registry: String,
    /// The copy: one number a line.
    file: PathBuf,
    /// When the copy was made, as 2027-01-04 (UTC) or 2027-01-04T09:00-05:00.
    #[arg(long, value_parser = instant)]
    dated: i64,
    /// The country code of numbers without +, as 1 or 44.
    #[arg(long, value_parser = dial_plan)]
    country_code: Option<DialPlan>,
}

fn instant(text: &str) -> Result<i64, &'static str> {
    day_start(text, "UTC")
        .map(|it| it.0)
        .map_err(|_| "expected a day, or an instant as 2027-03-01T10:00+01:00")
}

impl ExplainArgs {
    pub(super) async fn run(self) -> Result<(), Failure> {
        let mut request = ExplainLeadRequest {
            company_id: self.of.company.clone(),
            campaign_id: self.campaign.unwrap_or_default(),
            at_ms: self.at.unwrap_or(0),
            ..ExplainLeadRequest::default()
        };
        match self.person {
            it if it.starts_with('+') || it.contains('@') || PhoneNumber::parse(&it).is_ok() => {
                request.number = it
            }
            it if it.starts_with("led_") => request.lead_id = it,
            it => request.key = it,
        }
        let by_key = !request.key.is_empty();
        let answer = self.of.client()?.explain_lead(request).await.map_err(refused)?.into_inner();
        if let Some(entry) = &answer.suppression {
            println!("on the do-not-call list since {}", Timestamp(entry.suppressed_at_ms));
        }
        for entry in &answer.other_suppressions {
            let owner =
                if entry.campaign_id.is_empty() { "the operator" } else { entry.campaign_id.as_str() };
            println!("on the do-not-call list of {owner} since {}", Timestamp(entry.suppressed_at_ms));
        }
        match (answer.leads.is_empty(), by_key) {
            (true, true) => {
                println!("not found: no list has this key; a number begins with + and its country code")
            }
            (true, false) => println!("not found: no list has this person"),
            _ => println!(
                "{}",
                answer.leads.iter().map(|it| explanation(it, answer.at_ms)).collect::<Vec<_>>().join("\n")
            ),
        }
        if !answer.call_checks.is_empty() {
            let checks: Vec<_> = answer.call_checks.iter().map(call_check).collect();
            println!(
                "\n{}",
                table::render(&["manual call or callback", "stage", "decision", "contact"], &checks)
            );
        }
        Ok(())
    }
}

fn call_check(it: &CallCheck) -> Vec<String> {
    let decision = match it.rule.as_str() {
        "" if it.customer_requested => "allowed: the customer asked for it".to_owned(),
        "" => "allowed".to_owned(),
        rule => format!("refused: {rule}"),
    };
    let stage = it.stage().as_str_name().trim_start_matches("CALL_STAGE_").to_lowercase();
    vec![Timestamp(it.checked_at_ms).to_string(), stage, decision, it.contact_id.clone()]
}

fn explanation(it: &LeadExplanation, at_ms: i64) -> String {
    let lead = it.lead.clone().unwrap_or_default();
    let finding = |it: &RuleFinding| {
        vec![
            it.rule.clone(),
            if it.passed { "yes" } else { "NO" }.to_owned(),
            it.text.clone(),
            it.rule_set_id.clone(),
        ]
    };
    let attempt = |it: &AttemptView| {
        let evidence = it.evidence.clone().unwrap_or_default();
        let word = |name: &str, prefix: &str| name.trim_start_matches(prefix).to_lowercase();
        vec![
            evidence.local_times.first().cloned().unwrap_or_default(),
            word(evidence.cause().as_str_name(), "ATTEMPT_CAUSE_"),
            if it.outcome == 0 {
                "under way".to_owned()
            } else {
                word(it.outcome().as_str_name(), "ATTEMPT_OUTCOME_")
            },
            match it.delivery_status {
                0 => it.wrap_up_code.clone(),
                _ => {
                    let status = word(it.delivery_status().as_str_name(), "DELIVERY_STATUS_");
                    format!("{status} {}", it.delivery_reason).trim_end().to_owned()
                }
            },
            format!("{} of revision {}", evidence.rule_sets.join(", "), evidence.directory_revision),
        ]
    };
    let findings: Vec<_> = it.findings.iter().map(finding).collect();
    let mut text = format!(
        "{} in {}, line {} of {}\nat {}: {}\n\n{}",
        lead.lead_id,
        lead.campaign_id,
        lead.line_number,
        lead.list_id,
        Timestamp(at_ms),
        it.summary,
        table::render(&["rule", "allows", "finding", "rule set"], &findings)
    );
    if !it.attempts.is_empty() {
        let attempts: Vec<_> = it.attempts.iter().map(attempt).collect();
        text = format!(
            "{text}\n{}",
            table::render(&["attempt at", "why", "outcome", "code", "allowed by"], &attempts)
        );
    }
    text
}

/// The number of a line; `None` for a heading or an empty line. Byte order marks and the zeros of UTF-16 are passed over.
fn number_in(line: &[u8], plan: &DialPlan) -> Result<Option<String>, String> {
    let text: String =
        line.iter().filter(|it| it.is_ascii_graphic() && **it != b'"').map(|it| char::from(*it)).collect();
    if !text.contains(|it: char| it.is_ascii_digit()) {
        return Ok(None);
    }
    // The registry of the United States has a comma after the area code.
    let text = text.trim_end_matches([';', ',']).replace(',', ".");
    let number = match plan.read(&text) {
        // A registry keeps numbers that are out of use, and no lead has those.
        Err(PhoneNumberError::Impossible) => {
            PhoneNumber::parse(&format!("+{}{}", plan.code(), text.trim_start_matches('0')))
        }
        read => read.map(|it| it.number),
    };
    number.map(|it| Some(it.reveal().to_owned())).map_err(|error| error.to_string())
}

fn dial_plan(code: &str) -> Result<DialPlan, &'static str> {
    DialPlan::of_code(code).ok_or("expected a country code, as 1 or 44")
}

impl RegistryArgs {
    fn numbers(&self) -> Result<impl Iterator<Item = Result<String, Failure>>, Failure> {
        let (name, plan) = (self.file.display().to_string(), self.country_code.clone().unwrap_or_default());
        let file = File::open(&self.file)
            .map_err(|error| Failure::usage(format!("could not read {name}: {error}")))?;
        Ok((1..).zip(BufReader::new(file).split(b'\n')).filter_map(move |(line_number, line): (u64, _)| {
            let number = line.map_err(|error| error.to_string()).and_then(|line| number_in(&line, &plan));
            number
                .map_err(|why| Failure::usage(format!("{name}:{line_number}: {why}; nothing was loaded")))
                .transpose()
        }))
    }

    pub(super) async fn run(self) -> Result<(), Failure> {
        // The whole file is checked first, so that a bad line loads nothing.
        let (mut count, mut doubtful_count) = (0, 0);
        for number in self.numbers()? {
            count += 1;
            doubtful_count += usize::from(PhoneNumber::parse(&number?).and_then(|it| it.check()).is_err());
        }
        if count == 0 {
            return Err(Failure::usage(format!("{} has no numbers", self.file.display())));
        }
        let (mut client, mut numbers, mut sent_count) = (self.of.client()?, self.numbers()?, 0);
        while sent_count < count {
            let numbers = numbers.by_ref().take(PART_LEN).collect::<Result<Vec<_>, _>>()?;
            sent_count += PART_LEN;
            let (company_id, registry) = (self.of.company.clone(), self.registry.clone());
            let request = LoadRegistryRequest {
                company_id,
                registry,
                dated_at_ms: self.dated,
                numbers,
                last: sent_count >= count,
            };
            client.load_registry(request).await.map_err(refused)?;
            if sent_count < count && sent_count % (20 * PART_LEN) == 0 {
                eprintln!("{sent_count} of {count} numbers");
            }
        }
        println!("loaded {count} numbers into {}", self.registry);
        if doubtful_count > 0 {
            eprintln!(
                "warning: {doubtful_count} of them cannot be a lead's number; check the file and --country-code"
            );
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_line_of_a_registry_is_a_number_a_heading_or_an_error() {
        for (line, code, expected) in [
            ("\u{feff}212,5550100\r", Some(1), Ok(Some("+12125550100"))),
            ("\"020 7946 0000\";", Some(44), Ok(Some("+442079460000"))),
            ("+\x004\x009\x003\x000\x002\x003\x001\x002\x00", Some(44), Ok(Some("+49302312"))),
            ("12125550100", Some(1), Ok(Some("+12125550100"))),
            ("212,0550100", Some(1), Ok(Some("+12120550100"))),
            ("0044 20 7946 0000", Some(44), Ok(Some("+442079460000"))),
            ("8 495 1234567", Some(7), Ok(Some("+74951234567"))),
            ("02 1234 5678", Some(39), Ok(Some("+390212345678"))),
            ("493023125100,0", Some(49), Ok(Some("+493023125100"))),
            ("Phone", None, Ok(None)),
            ("2125550100", None, Err(())),
            ("2125550100;1", Some(1), Err(())),
        ] {
            let plan = code.map(|it: u16| dial_plan(&it.to_string()).unwrap()).unwrap_or_default();
            assert_eq!(
                number_in(line.as_bytes(), &plan).map_err(drop),
                expected.map(|it| it.map(str::to_owned)),
                "{line}"
            );
        }
    }
}
