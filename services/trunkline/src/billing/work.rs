//! `trunkline work`: where the time of a month went, and the work that is suspended until its cause is mended.

use clap::{Args, Subcommand};
use trunkline_billing_api::v1::{
    GetWorkBalanceRequest, GetWorkBalanceResponse, ListSuspendedWorkRequest, ReleaseWorkRequest,
    SuspendedWork, WorkFate,
};

use crate::Failure;
use crate::billing::invoice::{Billing, Server};
use crate::live::span;
use crate::table;

const PAGE_SIZE: u32 = 1_000;

#[derive(Args)]
#[command(args_conflicts_with_subcommands = true, subcommand_negates_reqs = true)]
pub(crate) struct WorkArgs {
    #[command(subcommand)]
    action: Option<Action>,
    /// The company, `cmp_…`.
    #[arg(required = true)]
    company: Option<String>,
    /// The month in the operator's time zone, as 2026-12; this one when absent.
    #[arg(default_value = "")]
    month: String,
    #[command(flatten)]
    server: Server,
}

#[derive(Subcommand)]
enum Action {
    /// List the suspended work of a company, with the cause of each piece.
    Suspended(Suspended),
    /// Charge a suspended piece of work for the time that it took, or make it free.
    Release(Release),
}

#[derive(Args)]
struct Suspended {
    /// The company, `cmp_…`.
    company: String,
    /// The month, as 2026-12; all when absent.
    #[arg(default_value = "")]
    month: String,
    #[command(flatten)]
    server: Server,
}

#[derive(Args)]
struct Release {
    /// The company, `cmp_…`.
    company: String,
    /// The piece of work, `itm_…`.
    item: String,
    /// When it began, as 2026-12-05T08:00+01:00.
    #[arg(long, requires = "to", required_unless_present = "free", conflicts_with = "free")]
    from: Option<String>,
    /// When it ended.
    #[arg(long, requires = "from")]
    to: Option<String>,
    /// Charge nothing for it.
    #[arg(long)]
    free: bool,
    /// The reason, recorded with the decision.
    #[arg(long)]
    reason: String,
    #[command(flatten)]
    server: Server,
}

pub(crate) async fn run(args: WorkArgs) -> Result<(), Failure> {
    match args.action {
        Some(Action::Suspended(it)) => return it.run().await,
        Some(Action::Release(it)) => return it.run().await,
        None => {}
    }
    let company = args.company.expect("clap asks for it where there is no action");
    let mut billing = Billing::find(&args.server)?;
    let request = GetWorkBalanceRequest { company_id: company, month: args.month };
    let answer = billing.client.get_work_balance(request).await;
    print!("{}", balance(&answer.map_err(|status| billing.refused(&status))?.into_inner()));
    Ok(())
}

fn balance(answer: &GetWorkBalanceResponse) -> String {
    let heading = format!("{}, {}\n\n", answer.company_id, answer.month);
    if answer.parts.is_empty() {
        return heading + "no work\n";
    }
    let row = |name: &str, reason: &str, count: u64, ms: i64| {
        vec![name.to_owned(), reason.to_owned(), count.to_string(), span(ms)]
    };
    let mut rows: Vec<Vec<String>> = Vec::new();
    for part in &answer.parts {
        let fate = match part.fate() {
            WorkFate::Charged => "charged",
            WorkFate::Free => "free",
            WorkFate::Suspended => "suspended",
            WorkFate::Unspecified => "unknown",
        };
        rows.push(row(fate, &part.reason, part.work_count, part.measured_ms));
    }
    let (count, ms) =
        answer.parts.iter().fold((0, 0), |(count, ms), it| (count + it.work_count, ms + it.measured_ms));
    rows.push(row("worked", "", count, ms));
    let mut text = heading + &table::render(&["", "reason", "pieces", "time"], &rows);
    if answer.rounding_ms != 0 {
        text += &format!("\nrounding adds {} to the charged time\n", span(answer.rounding_ms));
    }
    text
}

impl Suspended {
    async fn run(self) -> Result<(), Failure> {
        let mut billing = Billing::find(&self.server)?;
        let (mut all, mut page_token) = (Vec::new(), String::new());
        loop {
            let request = ListSuspendedWorkRequest {
                company_id: self.company.clone(),
                month: self.month.clone(),
                page_size: PAGE_SIZE,
                page_token,
            };
            let answer = billing.client.list_suspended_work(request).await;
            let page = answer.map_err(|status| billing.refused(&status))?.into_inner();
            all.extend(page.work);
            page_token = page.next_page_token;
            if page_token.is_empty() {
                break;
            }
        }
        print!("{}", suspended(&all));
        Ok(())
    }
}

fn suspended(work: &[SuspendedWork]) -> String {
    if work.is_empty() {
        return "nothing is suspended\n".to_owned();
    }
    let row = |it: &SuspendedWork| {
        let ended = jiff::Timestamp::from_millisecond(it.ended_at_ms);
        let time = if it.contradictory { String::new() } else { span(it.measured_ms) };
        let about = if it.contact_id.is_empty() { &it.session_id } else { &it.contact_id };
        vec![
            it.item_id.clone(),
            ended.map(|it| it.to_string()).unwrap_or_default(),
            it.unit.clone(),
            time,
            it.agent_id.clone(),
            about.clone(),
            it.reason.clone(),
        ]
    };
    let head = ["item", "ended", "unit", "time", "agent", "of", "suspended because"];
    table::render(&head, &work.iter().map(row).collect::<Vec<_>>())
}

fn instant(text: Option<&str>) -> Result<i64, Failure> {
    let Some(text) = text else { return Ok(0) };
    let at: jiff::Timestamp = text.parse().map_err(|_| {
        Failure::usage(format!("`{text}` is not an instant: expected one as 2026-12-05T08:00+01:00"))
    })?;
    Ok(at.as_millisecond())
}

impl Release {
    async fn run(self) -> Result<(), Failure> {
        let (began_at_ms, ended_at_ms) = (instant(self.from.as_deref())?, instant(self.to.as_deref())?);
        let mut billing = Billing::find(&self.server)?;
        let request = ReleaseWorkRequest {
            company_id: self.company,
            item_id: self.item,
            began_at_ms,
            ended_at_ms,
            free: self.free,
            reason: self.reason,
        };
        let answer = billing.client.release_work(request).await;
        let released = answer.map_err(|status| billing.refused(&status))?.into_inner();
        let fate = if released.charged { "charged" } else { "free" };
        println!("{} are {fate}: {}", span(released.measured_ms), released.reason);
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use expect_test::expect;
    use trunkline_billing_api::v1::WorkPart;

    use super::*;

    #[test]
    fn the_parts_of_a_month_add_up_to_what_was_worked() {
        let part = |fate: WorkFate, reason: &str, work_count, measured_ms| WorkPart {
            fate: fate.into(),
            reason: reason.to_owned(),
            work_count,
            measured_ms,
        };
        let answer = GetWorkBalanceResponse {
            company_id: "cmp_aurora".to_owned(),
            month: "2026-12".to_owned(),
            parts: vec![
                part(WorkFate::Charged, "", 12, 5_025_000),
                part(WorkFate::Free, "short contacts are free", 3, 21_000),
                part(WorkFate::Suspended, "no contract is for it", 1, 60_000),
            ],
            rounding_ms: 9_000,
        };
        expect![[r#"
            cmp_aurora, 2026-12

                       reason                   pieces  time
            charged                                 12  1:23:45
            free       short contacts are free       3  21 s
            suspended  no contract is for it         1  1:00
            worked                                  16  1:25:06

            rounding adds 9 s to the charged time
        "#]]
        .assert_eq(&balance(&answer));
    }

    #[test]
    fn an_instant_needs_its_distance_to_utc() {
        assert_eq!(instant(Some("2026-01-01T10:00+01:00")).ok(), Some(1_767_258_000_000));
        assert!(instant(Some("2026-01-01T10:00")).is_err());
    }
}
