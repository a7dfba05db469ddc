//! The demo's work rules, the published roster of this week and the next, and two requests.

use jiff::ToSpan as _;
use serde_json::{Value, json};
use trunkline_rig::http::{int, list, text};
use trunkline_rig::{Cluster, Failure, unix_ms, until};

use super::roster::{VISITOR, agents};
use crate::plan::OPERATOR_KEY;
use crate::tariffs::ZONE;

const ROSTERS: &str = "/v1/staff-groups/stg_service/rosters";
/// Has a shift now and never signs in, so that the supervisor always has an exception to excuse.
const ABSENT: &str = "agt_aurora-elif";
const HOUR_MS: i64 = 3_600_000;

pub fn with_work_rules(document: &str) -> String {
    let anchor = "  staff_groups:\n";
    let rosters = "  rosters:
    work_rules: [{ id: wrk_germany, preset: germany, balance_period: quarter }]
    shift_templates:
      - { starts: 07:00-13:30, every: 30m, length: 8h30m }
      - { starts: 07:00-18:00, length: 4h }
    leave_types: [{ id: lvt_annual, name: Annual leave, days: 30, carry_over_max: 5 }, { id: lvt_unpaid, name: Unpaid leave }]
    leave_quotas: [{ agents_max: 4 }]
    adherence: { target: 85 %, training_reasons: [training] }
";
    document.replacen(anchor, &format!("{rosters}{anchor}"), 1)
}

/// Agents work four days in seven, early or late. With `simulated`, those that the demo plays are in a shift now, and so have the
/// days around it off. Tomorrow has few early shifts, and none in the travel team, so that the page has a shortfall to cover.
pub async fn publish(cluster: &Cluster, simulated: bool) -> Result<(), Failure> {
    let (operator, now) = (cluster.rest(OPERATOR_KEY), unix_ms());
    let today = jiff::Timestamp::now().in_tz(ZONE).map_err(Failure::new)?.date();
    let weekday = i64::from(today.weekday().to_monday_zero_offset());
    let date = |day: i64| today.saturating_add((day - weekday).days());
    let at = |day: i64, hour: i8, minute: i8| {
        let zoned = date(day).at(hour, minute, 0, 0).in_tz(ZONE).map_err(Failure::new)?;
        Ok::<_, Failure>(zoned.timestamp().as_millisecond())
    };
    // The agents who only chat are in no staff group.
    let roster =
        until("the roster of this week", async || operator.get(&format!("{ROSTERS}/{today}")).await).await?;
    let mut agents = agents();
    agents.retain(|agent| list(&roster, "agents").iter().any(|it| text(it, "agent_id") == agent.id));
    for monday in [0, 7] {
        let mut shifts: Vec<Value> = Vec::new();
        for (nth, agent) in (0_i64..).zip(&agents) {
            for day in monday..monday + 7 {
                let from = if (agent.simulated || agent.id == ABSENT) && (day - weekday).abs() <= 1 {
                    let began = (now - (1 + nth % 9) * HOUR_MS / 3) / (HOUR_MS / 2) * (HOUR_MS / 2);
                    (simulated && day == weekday).then_some(began.max(at(day, 0, 0)?))
                } else {
                    let (early, thinned) =
                        (nth % 2 == 0, day == weekday + 1 && (agent.team == 0 || nth % 8 != 0));
                    let works = (day + nth) % 7 < 4 && !(early && thinned) && !(simulated && day == weekday);
                    works.then_some(if early { at(day, 7, 0)? } else { at(day, 13, 30)? })
                };
                shifts.extend(from.map(|from| {
                    json!({"agentId": agent.id, "fromMs": from.to_string(), "toMs": (from + 17 * HOUR_MS / 2).to_string()})
                }));
            }
        }
        let (week, change) =
            (format!("{ROSTERS}/{}", date(monday)), json!({"added": shifts, "author": "sven"}));
        operator.post(&format!("{week}/changes"), &change).await?;
        operator.post(&format!("{week}/publication"), &json!({"author": "sven"})).await?;
    }
    let leave = json!({"firstDate": date(9).to_string(), "lastDate": date(10).to_string()});
    operator.post("/v1/agents/agt_aurora-irina/leave", &leave).await?;
    let own = operator.get(&format!("/v1/agents/{VISITOR}/shifts")).await?;
    let from = list(&own, "shifts").last().map_or(0, |it| int(it, "from_ms"));
    let options = operator.get(&format!("/v1/agents/{VISITOR}/swap-options?fromMs={from}")).await?;
    if let Some(option) = list(&options, "options").first() {
        let other = text(option, "agent_id");
        let swap = json!({"fromMs": from.to_string(), "otherAgentId": other, "otherFromMs": int(option, "from_ms").to_string()});
        let asked = operator.post(&format!("/v1/agents/{VISITOR}/swaps"), &swap).await?;
        let answer = format!("/v1/agents/{other}/shift-requests/{}/answer", text(&asked, "request_id"));
        operator.post(&answer, &json!({"accepted": true})).await?;
    }
    Ok(())
}
