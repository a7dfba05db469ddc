//! The demo: one cluster with weeks of history, issued invoices, disputes, and a simulated working day.

mod campaigns;
mod chats;
mod history;
mod interpreters;
mod knowledge;
mod links;
mod mail;
mod names;
mod oversight;
mod quality;
mod roster;
mod schedule;
mod simulation;
mod speech;
mod stand_ins;
mod user_agent;

use std::time::Duration;

use serde_json::{Value, json};
use tokio::net::TcpListener;
use trunkline_rig::http::{Rest, int, list, text};
use trunkline_rig::{Cluster, ClusterGuard, Failure, clear, interrupted, unix_ms, until};

use self::chats::Chats;
use self::history::{CLIENTS, Weeks};
use self::mail::MailDesk;
use self::simulation::{Endpoints, Simulation};
use self::stand_ins::StandIns;
use crate::past;
use crate::plan::OPERATOR_KEY;
use crate::print::money;
use crate::stage::{Options, Stage, say, start_with};

/// The company that the first link shows.
const AURORA: &str = CLIENTS[0].company;

/// How long the services may take to read the history. A debug build needs half a minute, and minutes on a busy machine.
const READ_TIME_MAX: Duration = Duration::from_secs(600);

/// Prints the links and a summary, and stays up until Ctrl-C. Without `keep_calling` it places the options' calls first, and no more.
pub async fn run(options: Options, keep_calling: bool) -> Result<(), Failure> {
    let (cluster, simulation) = tokio::select! {
        biased;
        () = interrupted() => return Err(Failure::new("interrupted")),
        prepared = Box::pin(prepare(options, keep_calling)) => prepared?,
    };
    say(if keep_calling { "calls keep coming; Ctrl-C ends it" } else { "still up; Ctrl-C ends it" });
    let calls = async {
        match simulation {
            Some((calls, chats, mail)) => {
                let scoring = Box::pin(quality::keep_scoring(&cluster));
                futures::future::join4(
                    Box::pin(calls.run()),
                    Box::pin(chats.run()),
                    Box::pin(mail.run()),
                    scoring,
                )
                .await;
            }
            None => std::future::pending().await,
        }
    };
    tokio::select! {
        biased;
        () = interrupted() => {}
        failure = cluster.ended() => return Err(failure),
        () = Box::pin(calls) => {}
    }
    say("stopping");
    cluster.down().await
}

async fn prepare(
    mut options: Options,
    keep_calling: bool,
) -> Result<(ClusterGuard, Option<(Simulation, Chats, MailDesk)>), Failure> {
    let (endpoints, stand_ins) = (Endpoints::open().await?, StandIns::start().await?);
    let site = TcpListener::bind("127.0.0.1:0").await?;
    let site_address = site.local_addr()?;
    let mut document = roster::with_teams(&std::fs::read_to_string(&options.document)?);
    if keep_calling {
        document = roster::with_live_calls(&document, endpoints.carrier());
        document = chats::with_chats(&document, site_address);
        document = campaigns::with_campaigns(&document);
        document = interpreters::with_interpreters(&document);
        document = stand_ins.add_to(&mail::with_mail(&document));
    }
    document = names::with_names(&document);
    document = oversight::with_oversight(&document);
    document = schedule::with_work_rules(&document);
    clear(&options.dir)?;
    std::fs::create_dir_all(&options.dir)?;
    options.document = options.dir.join("operator.yaml");
    std::fs::write(&options.document, document)?;
    let cluster = Box::pin(start_with(&options, |it| {
        if keep_calling { stand_ins.configure(it, &options.dir.join("secrets")) } else { Ok(()) }
    }))
    .await?;
    let mut summary = match options.shape.brokers {
        0 => add_history(&cluster, &options).await?,
        _ => vec![("history", "none: calls are imported into an embedded log only".to_owned())],
    };
    oversight::start(&cluster).await?;
    knowledge::start(&cluster).await?;
    summary.push(("approvals", "Aurora has a script to approve, and a trial with two defects".to_owned()));
    let document = options.document.display().to_string();
    let (cluster, simulation) = if keep_calling {
        say("making the first calls, e-mails and messages");
        let mut simulation =
            Simulation::start(endpoints, &cluster, &options.prompt_dir, options.seed).await?;
        let (recorded, chats, mail, ()) = futures::future::try_join4(
            Box::pin(simulation.first_calls()),
            Box::pin(Chats::start(site, &stand_ins.telegram, &cluster, options.seed)),
            Box::pin(MailDesk::start(stand_ins.mail.clone(), &cluster)),
            Box::pin(schedule::publish(&cluster, true)),
        )
        .await?;
        let evaluations = Box::pin(quality::add_evaluations(&cluster, &recorded, options.seed)).await?;
        stand_ins::await_deliveries(&cluster).await?;
        interpreters::start(&cluster).await?;
        campaigns::start(&cluster, &options.dir).await?;
        summary.extend([
            ("evaluations", evaluations),
            (
                "stand-ins",
                "mail, Telegram, a CRM, an interpreter, and a speech server that writes sample text"
                    .to_owned(),
            ),
            ("now", format!("{} of 60 agents take calls, in three teams", simulation.agent_count())),
            (
                "take a call",
                "open the agent's link, use the browser as phone, and choose Available".to_owned(),
            ),
            ("call us", format!("http://{}/call/{}", cluster.http(), roster::CALL_BUTTON_FLOW)),
            ("chat with us", format!("http://{site_address}/")),
            ("campaign", format!("http://{}/cmp_cygnus/campaigns/cpg_cygnus-renewals", cluster.http())),
        ]);
        (cluster, Some((simulation, chats, mail)))
    } else {
        if options.shape.brokers == 0 {
            summary.push((
                "evaluations",
                Box::pin(quality::add_evaluations(&cluster, &[], options.seed)).await?,
            ));
        }
        let mut stage = Stage::open(options, cluster).await?;
        stage.place_calls().await?;
        stage.close_up().await?;
        Box::pin(schedule::publish(&stage.cluster, false)).await?;
        (stage.cluster, None)
    };
    summary.extend([
        ("roster", format!("http://{}/schedule, as supervisor", cluster.http())),
        ("passwords", "demo-password, for each of the people above".to_owned()),
        ("REST", format!("http://{}/v1/companies, with the bearer key {OPERATOR_KEY}", cluster.http())),
        ("SIP", format!("{} (UDP and TCP); Aurora has +493023125100", cluster.sip().join(", "))),
        ("document", document),
        ("data", format!("{}, for the commands' --data", cluster.dir.display())),
    ]);
    println!();
    let agents = [("chat agent", chats::VISITOR_LOGIN), ("e-mail agent", mail::VISITOR_LOGIN)];
    links::print(&cluster, if keep_calling { &agents } else { &[] }).await;
    println!();
    for (what, line) in summary {
        println!("{what:<14} {line}");
    }
    Ok((cluster, simulation))
}

/// Imports the history, issues last month's invoices and opens disputes. Gives the lines of the summary.
async fn add_history(cluster: &Cluster, options: &Options) -> Result<Vec<(&'static str, String)>, Failure> {
    let (weeks, trunkline) = (Weeks::until(unix_ms())?, cluster.trunkline());
    say(&format!("importing sample calls since {}", weeks.first));
    // An import needs the data directory to itself.
    cluster.down().await?;
    let mut call_count = 0;
    for client in &CLIENTS {
        let (csv, count) = weeks.csv(client, options.seed)?;
        let path = options.dir.join(format!("{}.csv", client.company));
        std::fs::write(&path, csv)?;
        trunkline.demand(&["import", &path.display().to_string(), "--company", client.company]).await?;
        call_count += count;
    }
    let wait = weeks.until_published()?;
    if !wait.is_zero() {
        say(&format!("the month has just begun; the last one can be invoiced in {} s", wait.as_secs()));
        tokio::time::sleep(wait).await;
    }
    say(&format!("reporting and billing read {call_count} calls"));
    cluster.up_within(READ_TIME_MAX).await?;
    let (month, operator) = (weeks.last_month(), cluster.rest(OPERATOR_KEY));
    say(&format!("issuing the invoices of {month}"));
    past::pass_on_carrier_bill(&trunkline, &month).await?;
    let mut invoices = Vec::new();
    for client in &CLIENTS {
        past::issue(&trunkline, client.company, &month).await?;
        invoices.push(newest_invoice(&operator, client.company).await?);
    }
    let named = |it: &Value| {
        format!("{} {}", text(it, "number"), money(int(it, "total_micros"), text(it, "currency")))
    };
    let issued: Vec<String> = invoices.iter().map(named).collect();
    dispute(cluster, &invoices[0]).await?;
    // A draw of its own, or the history would crowd the first recorded calls out of the sample.
    quality::draw(&operator).await?;
    Box::pin(quality::add_reasons(cluster, options.seed)).await?;
    Ok(vec![
        ("history", format!("{call_count} sample calls since {}", weeks.first)),
        ("bad day", format!("{}: Aurora's agents started late", weeks.bad_day)),
        ("invoices", format!("{month}: {}", issued.join(", "))),
        ("disputes", "Aurora has two: one was credited, one waits for an answer".to_owned()),
    ])
}

async fn newest_invoice(operator: &Rest, company: &str) -> Result<Value, Failure> {
    until("the issued invoice", async || {
        let all = operator.get(&format!("/v1/companies/{company}/invoices")).await?;
        let newest = list(&all, "invoices").first().ok_or_else(|| Failure::new("it is not listed"))?;
        Ok::<_, Failure>(newest.clone())
    })
    .await
}

/// Aurora disputes two calls of its invoice, and the operator credits the first.
async fn dispute(cluster: &Cluster, invoice: &Value) -> Result<(), Failure> {
    let (operator, aurora) = (cluster.rest(OPERATOR_KEY), cluster.rest("demo-aurora-key"));
    let base = format!("/v1/companies/{AURORA}");
    let items = aurora.get(&format!("{base}/items?month={}&pageSize=200", text(invoice, "month"))).await?;
    let mut items: Vec<&Value> = list(&items, "items").iter().collect();
    items.sort_by_key(|item| std::cmp::Reverse(int(item, "billed_ms")));
    let claims = [
        ("This was our own test call.", Some("Agreed, we do not charge test calls.")),
        ("The caller says that she was on hold for most of this call.", None),
    ];
    for (item, (claim, answer)) in items.into_iter().zip(claims) {
        let body = json!({
            "invoiceId": text(invoice, "invoice_id"), "lineId": text(item, "line_id"),
            "contactId": text(item, "contact_id"), "claim": claim,
        });
        let opened = &aurora.post(&format!("{base}/disputes"), &body).await?["dispute"];
        if let Some(answer) = answer {
            let path = format!("/v1/billing/{AURORA}/disputes/{}:answer", text(opened, "dispute_id"));
            let credited = int(opened, "claimed_micros").to_string();
            operator.post(&path, &json!({"creditedMicros": credited, "answer": answer})).await?;
        }
    }
    Ok(())
}
