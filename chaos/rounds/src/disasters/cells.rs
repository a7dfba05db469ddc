//! Four processes each of routing, billing and reporting share eight cells. They are killed in turn while every cell takes calls.

use std::cell::Cell;
use std::time::Duration;

use futures::future::{try_join, try_join_all};
use serde_json::{Value, json};
use trunkline_loadtest::plan::OPERATOR_KEY;
use trunkline_rig::http::{Rest, int, list, text};
use trunkline_rig::{CELL_OWNERS, Failure, spread, unix_ms, until};

use super::stage::{DOCUMENT, Stage, demand};
use crate::taking_over::party::Party;

pub const PROCESS_COUNT: usize = 4;
const CELL_COUNT: usize = 8;
const TALK_TIME: Duration = Duration::from_secs(2);

pub fn dialled(cell: usize) -> String {
    format!("+49302312561{cell}")
}

/// A stage's document with one more company and agent in each cell. The company with the invoices has moved out of the issuer's cell.
pub fn document(base: &str, cell_count: usize) -> String {
    let company = |n: usize| {
        format!(
            "  - {{ id: cmp_{n}, name: Company {n}, cell: {n}, service_level_threshold: 20s, \
             queues: [{{ id: que_{n}, name: Queue {n}, required_skills: [skl_voice], offer_timeout: 15s, wrap_up: 0s, miss_count_max: 0, reoffer_after: 1s }}], \
             flows: [{{ id: flw_{n}, greeting_prompt: beep, music: macroform-cold_day, queue: que_{n} }}], \
             numbers: [{{ number: '{}', flow: flw_{n} }}], \
             contracts: [{{ id: ctr_{n}, version: 1, unit: talk_time, price: 0.60 EUR per minute, first_increment: 1s, increment: 1s }}] }}\n",
            dialled(n)
        )
    };
    let agent = |cell: usize| {
        let n = cell + 3;
        format!(
            "  - {{ id: agt_{n}, name: Agent {n}, cell: {cell}, skills: [skl_voice], sip_user: '{n}', sip_password: rescue-{n} }}\n"
        )
    };
    let (companies, agents): (String, String) = (0..cell_count).map(|it| (company(it), agent(it))).unzip();
    base.replacen("api_keys:", &format!("    cell: {}\n{companies}api_keys:", cell_count / 2 + 1), 1)
        + &agents
}

/// Adds the cells with their companies, makes their agents ready, and starts all processes.
pub async fn add_cells(stage: &mut Stage) -> Result<(), Failure> {
    stage
        .trunkline
        .demand(&["topics", "create", "--replicas", "1", "--cells", &CELL_COUNT.to_string()])
        .await?;
    spread(&stage.cluster, CELL_COUNT, 1).await?;
    let file = stage.cluster.dir.join("operator.yaml");
    std::fs::write(&file, document(DOCUMENT, CELL_COUNT))?;
    stage.trunkline.demand(&["apply", "-f", &file.display().to_string(), "--author", "chaos"]).await?;
    for _ in 0..CELL_COUNT {
        stage.phones.push(Party::open(2_000).await?);
    }
    stage.sign_in(true).await?;
    stage.cluster.up().await?;
    spread(&stage.cluster, CELL_COUNT, 1).await
}

pub async fn kill_each_process(stage: &mut Stage) -> Result<Value, Failure> {
    add_cells(stage).await?;
    let (over, refused_count) = (Cell::new(false), Cell::new(0));
    let callers = try_join_all((0..CELL_COUNT).map(|cell| call_until(stage, cell, &over, &refused_count)));
    let kills = async { Box::pin(kill_in_turn(stage)).await.map(|()| over.set(true)) };
    let (call_counts, ()) = try_join(callers, kills).await?;
    check_counted_once(stage, &call_counts).await?;
    Ok(
        json!({"calls_by_cell": call_counts, "invoices_refused": refused_count.get(), "explained": stage.verify().await?}),
    )
}

/// Checks the report and the invoice of each cell's company against the number of its calls.
pub async fn check_counted_once(stage: &mut Stage, call_counts: &[usize]) -> Result<(), Failure> {
    let operator = stage.cluster.rest(OPERATOR_KEY);
    for (cell, count) in call_counts.iter().enumerate() {
        until("each call once in the report and on the invoice", async || {
            let listed = operator.get(&format!("/v1/companies/cmp_{cell}/contacts?page_size=1000")).await?;
            let answered =
                list(&listed, "contacts").iter().filter(|it| !text(it, "agent_id").is_empty()).count();
            let billed = item_count(&operator, cell).await?;
            demand(
                (answered, billed) == (*count, *count as i64),
                format!("of {count} calls in cell {cell}, {answered} are reported and {billed} billed"),
            )
        })
        .await?;
    }
    stage.call_count += call_counts.iter().sum::<usize>();
    Ok(())
}

/// The second and the fourth process of each service also lose their disks.
async fn kill_in_turn(stage: &Stage) -> Result<(), Failure> {
    let mut number = stage.issue().await?;
    for nth in 0..PROCESS_COUNT {
        for victim in CELL_OWNERS.iter().filter_map(|(service, _)| stage.cluster.of(service).nth(nth)) {
            eprintln!("chaos: kill {}", victim.name);
            victim.kill().await?;
            if nth % 2 == 1 {
                std::fs::remove_dir_all(&victim.data)?;
            }
        }
        spread(&stage.cluster, CELL_COUNT, 1).await?;
        let before = std::mem::replace(&mut number, stage.issue().await?);
        demand(
            number == before + 2,
            format!("invoice {number} follows invoice {before} and its credit note"),
        )?;
        stage.cluster.up().await?;
        spread(&stage.cluster, CELL_COUNT, 1).await?;
    }
    Ok(())
}

/// Calls a cell's company again and again, and reads its running invoice after each call. Returns the number of calls.
async fn call_until(
    stage: &Stage,
    cell: usize,
    over: &Cell<bool>,
    refused_count: &Cell<usize>,
) -> Result<usize, Failure> {
    let (operator, mut call_count, mut billed) = (stage.cluster.rest(OPERATOR_KEY), 0, 0);
    while !over.get() {
        let caller = Party::open(400).await?;
        caller
            .call(
                &stage.cluster.sip_for(0),
                stage.caller,
                &dialled(cell),
                &format!("cell-{cell}-{}", unix_ms()),
            )
            .await?;
        stage.hears(&caller, 0).await?;
        tokio::time::sleep(TALK_TIME).await;
        demand(!caller.is_over(), "a live call was ended")?;
        caller.hang_up().await?;
        call_count += 1;
        match item_count(&operator, cell).await {
            Ok(count) => {
                let before = std::mem::replace(&mut billed, count);
                demand(
                    (before..=call_count as i64).contains(&count),
                    format!(
                        "after {call_count} calls the invoice of cell {cell} went from {before} items to {count}"
                    ),
                )?;
            }
            Err(failure) => {
                eprintln!("chaos: {failure}");
                refused_count.set(refused_count.get() + 1);
            }
        }
    }
    Ok(call_count)
}

async fn item_count(operator: &Rest, cell: usize) -> Result<i64, Failure> {
    let invoice = operator.get(&format!("/v1/companies/cmp_{cell}/invoices/running")).await?;
    Ok(list(&invoice, "lines").iter().map(|line| int(line, "item_count")).sum())
}
