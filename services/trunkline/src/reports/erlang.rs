//! `trunkline erlang`: how many lines or agents a load needs, and what callers meet with fewer.

use clap::{Args, Subcommand};
use serde_json::json;
use trunkline_directory_document::{percent, span};
use trunkline_directory_rules::{percent_text, span_text};
use trunkline_model::vocabulary::Millis;
use trunkline_reporting_rules::{Demand, Goal, Service, StaffingError, blocking, lines_needed, staffing};

use crate::Failure;
use crate::table::render;

#[derive(Args)]
pub(crate) struct ErlangArgs {
    #[command(subcommand)]
    formula: Formula,
}

#[derive(Subcommand)]
enum Formula {
    /// Erlang B: lines, when blocked callers hear busy.
    B(LineArgs),
    /// Erlang C: agents, when callers wait until they are answered.
    C(AgentArgs),
    /// Erlang A: agents, when callers abandon after some time.
    A(ImpatientArgs),
}

#[derive(Args)]
struct Traffic {
    /// The contacts offered in the interval.
    #[arg(long, value_name = "NUMBER")]
    calls: f64,
    /// The length of the interval.
    #[arg(long, value_name = "SPAN", default_value = "30m", value_parser = some_time)]
    per: Millis,
    /// The average handle time (AHT); for agents it includes wrap-up.
    #[arg(long, value_name = "SPAN", value_parser = some_time)]
    handle_time: Millis,
    /// Print one line of JSON with all digits.
    #[arg(long)]
    json: bool,
}

#[derive(Args)]
struct LineArgs {
    #[command(flatten)]
    traffic: Traffic,
    /// The highest blocking probability.
    #[arg(long, value_name = "PERCENT", default_value = "1%", value_parser = percent)]
    busy: u32,
    /// Compute the blocking probability for this many lines instead.
    #[arg(long, value_name = "COUNT")]
    lines: Option<u32>,
}

#[derive(Args)]
struct AgentArgs {
    #[command(flatten)]
    traffic: Traffic,
    /// The target service level: the share of contacts to answer in time.
    #[arg(long, value_name = "PERCENT", default_value = "80%", value_parser = percent)]
    target: u32,
    /// The threshold of the service level.
    #[arg(long, value_name = "SPAN", default_value = "20s", value_parser = span)]
    within: Millis,
    /// The highest occupancy.
    #[arg(long, value_name = "PERCENT", default_value = "100%", value_parser = percent)]
    occupancy: u32,
    /// The share of paid time in which agents are unavailable: breaks, training, leave.
    #[arg(long, value_name = "PERCENT", default_value = "0%", value_parser = percent)]
    shrinkage: u32,
    /// Compute service level, ASA and occupancy for this many agents instead.
    #[arg(long, value_name = "COUNT")]
    agents: Option<u32>,
}

#[derive(Args)]
struct ImpatientArgs {
    #[command(flatten)]
    agents: AgentArgs,
    /// The mean patience: the wait of all callers added up, divided by the number of those who gave up.
    #[arg(long, value_name = "SPAN", value_parser = some_time)]
    patience: Millis,
}

pub(crate) fn run(args: &ErlangArgs) -> Result<(), Failure> {
    let text = match &args.formula {
        Formula::B(args) => lines(args),
        Formula::C(args) => agents(args, None),
        Formula::A(args) => agents(&args.agents, Some(args.patience)),
    };
    print!("{}", text.map_err(|why| Failure::usage(why.to_string()))?);
    Ok(())
}

fn some_time(text: &str) -> Result<Millis, String> {
    let time = span(text)?;
    (time > Millis::ZERO).then_some(time).ok_or_else(|| "expected more than 0s".to_owned())
}

fn secs(span: Millis) -> f64 {
    span.0 as f64 / 1000.0
}

impl Traffic {
    fn demand(&self, patience: Option<Millis>) -> Demand {
        Demand {
            arrivals_per_sec: self.calls / secs(self.per),
            handle_secs: secs(self.handle_time),
            patience_secs: patience.map(secs),
        }
    }

    fn told(&self, load: f64) -> String {
        let (per, handle_time) = (span_text(self.per), span_text(self.handle_time));
        format!("{} contacts in {per} of {handle_time} each are {load:.2} erlangs.\n\n", self.calls)
    }
}

/// In percent, with a digit that tells good from very good.
fn share(ratio: f64) -> String {
    format!("{:.1}", ratio * 100.0)
}

fn lines(args: &LineArgs) -> Result<String, StaffingError> {
    let demand = args.traffic.demand(None);
    // Whether the load can be computed with at all.
    demand.served_by(args.lines.unwrap_or(1), 0.0)?;
    let load = demand.load();
    let needed = || lines_needed(load, f64::from(args.busy) / 10_000.0);
    let count = args.lines.or_else(needed);
    let count = count.ok_or(StaffingError::Share("some callers always hear busy: ask for more than 0 %"))?;
    let busy = blocking(load, count);
    if args.traffic.json {
        return Ok(format!("{}\n", json!({ "erlangs": load, "lines": count, "busy": busy })));
    }
    let around =
        if args.lines.is_some() { count..=count } else { count.saturating_sub(2).max(1)..=count + 2 };
    let rows: Vec<Vec<String>> = around
        .map(|lines| vec![lines.to_string(), format!("{:.2}", blocking(load, lines) * 100.0)])
        .collect();
    let mut text = args.traffic.told(load) + &render(&["lines", "busy %"], &rows);
    if args.lines.is_none() {
        text.push_str(&format!("\n{count} lines are needed for at most {} busy.\n", percent_text(args.busy)));
    }
    Ok(text)
}

fn agents(args: &AgentArgs, patience: Option<Millis>) -> Result<String, StaffingError> {
    let (demand, threshold_secs) = (args.traffic.demand(patience), secs(args.within));
    let goal = Goal {
        service_level: args.target,
        threshold_secs,
        occupancy_max: args.occupancy,
        shrinkage: args.shrinkage,
    };
    let (service, scheduled) = match args.agents {
        Some(agents) => (demand.served_by(agents, threshold_secs)?, None),
        None => {
            let found = staffing(&demand, &goal)?;
            (found.service, Some(found.scheduled))
        }
    };
    if args.traffic.json {
        return Ok(format!("{}\n", as_json(demand.load(), &service, scheduled)));
    }
    let agents = service.agents;
    let around = match scheduled {
        Some(_) => agents.saturating_sub(2).max(1)..=agents + 2,
        None => agents..=agents,
    };
    let rows = around.map(|agents| Ok(row(&demand.served_by(agents, threshold_secs)?, patience.is_some())));
    let rows = rows.collect::<Result<Vec<_>, StaffingError>>()?;
    let mut head = vec!["agents", "in time %", "mean wait s", "must wait %", "occupancy %"];
    if patience.is_some() {
        head.extend(["give up %", "in time of answered %", "of patient %"]);
    }
    let mut text = args.traffic.told(demand.load()) + &render(&head, &rows);
    if let Some(scheduled) = scheduled {
        let (target, within) = (percent_text(args.target), span_text(args.within));
        text.push_str(&format!("\n{agents} agents are needed for {target} within {within}"));
        if args.occupancy < 10_000 {
            text.push_str(&format!(" and at most {} occupancy", percent_text(args.occupancy)));
        }
        if args.shrinkage > 0 {
            text.push_str(&format!("; with {} shrinkage schedule {scheduled}", percent_text(args.shrinkage)));
        }
        text.push_str(".\n");
    }
    Ok(text)
}

fn row(it: &Service, impatient: bool) -> Vec<String> {
    let wait = it.mean_wait_secs.map_or_else(|| "without end".to_owned(), |secs| format!("{secs:.1}"));
    let mut row = vec![
        it.agents.to_string(),
        share(it.service_level),
        wait,
        share(it.wait_probability),
        share(it.occupancy),
    ];
    if impatient {
        row.extend([it.abandonment, it.of_answered, it.of_patient].map(share));
    }
    row
}

fn as_json(load: f64, it: &Service, scheduled: Option<u32>) -> serde_json::Value {
    json!({
        "erlangs": load,
        "agents": it.agents,
        "scheduled": scheduled,
        "service_level": it.service_level,
        "service_level_of_answered": it.of_answered,
        "service_level_of_patient": it.of_patient,
        "wait_probability": it.wait_probability,
        "mean_wait_secs": it.mean_wait_secs,
        "abandonment": it.abandonment,
        "occupancy": it.occupancy,
    })
}

#[cfg(test)]
mod tests {
    use clap::Parser;
    use expect_test::{Expect, expect};

    use super::*;

    #[derive(Parser)]
    struct OutputLine {
        #[command(flatten)]
        erlang: ErlangArgs,
    }

    #[track_caller]
    fn check(line: &str, expected: Expect) {
        let told = match OutputLine::try_parse_from(std::iter::once("erlang").chain(line.split(' '))) {
            Err(why) => why.to_string(),
            Ok(OutputLine { erlang: ErlangArgs { formula } }) => match &formula {
                Formula::B(args) => lines(args),
                Formula::C(args) => agents(args, None),
                Formula::A(args) => agents(&args.agents, Some(args.patience)),
            }
            .unwrap_or_else(|why| format!("refused: {why}")),
        };
        expected.assert_eq(&told);
    }

    #[test]
    fn agents_are_told_with_what_two_more_or_fewer_give() {
        check(
            "c --calls 250 --handle-time 210s --shrinkage 32%",
            expect![[r#"
            250 contacts in 30m of 3m30s each are 29.17 erlangs.

            agents  in time %  mean wait s  must wait %  occupancy %
                32       61.3         37.6         50.7         91.1
                33       73.0         21.3         38.8         88.4
                34       81.5         12.7         29.3         85.8
                35       87.5          7.8         21.8         83.3
                36       91.7          4.9         15.9         81.0

            34 agents are needed for 80 % within 20s; with 32 % shrinkage schedule 50.
        "#]],
        );
        check(
            "c --calls 250 --handle-time 3m30s --agents 29",
            expect![[r#"
            250 contacts in 30m of 3m30s each are 29.17 erlangs.

            agents  in time %  mean wait s  must wait %  occupancy %
                29        0.0  without end        100.0        100.0
        "#]],
        );
        check(
            "a --calls 250 --handle-time 210s --patience 2m --occupancy 85% --target 90%",
            expect![[r#"
                250 contacts in 30m of 3m30s each are 29.17 erlangs.

                agents  in time %  mean wait s  must wait %  occupancy %  give up %  in time of answered %  of patient %
                    32       86.5          5.2         28.5         87.2        4.4                   90.5          87.7
                    33       89.7          4.0         23.2         85.4        3.3                   92.8          90.7
                    34       92.3          3.0         18.5         83.6        2.5                   94.7          93.1
                    35       94.4          2.2         14.5         81.8        1.9                   96.2          95.1
                    36       96.0          1.6         11.1         79.9        1.3                   97.3          96.5

                34 agents are needed for 90 % within 20s and at most 85 % occupancy.
            "#]],
        );
    }

    #[test]
    fn lines_are_told_by_how_many_hear_busy() {
        check(
            "b --calls 100 --per 1h --handle-time 3m",
            expect![[r#"
            100 contacts in 1h of 3m each are 5.00 erlangs.

            lines  busy %
                9    3.75
               10    1.84
               11    0.83
               12    0.34
               13    0.13

            11 lines are needed for at most 1 % busy.
        "#]],
        );
        check(
            "b --calls 200 --per 1h --handle-time 180s --lines 10 --json",
            expect![[r#"
            {"busy":0.21458234310734736,"erlangs":10.0,"lines":10}
        "#]],
        );
    }

    #[test]
    fn what_cannot_be_computed_is_refused_in_words() {
        check(
            "c --calls 0 --handle-time 3m",
            expect!["refused: the number of contacts must be more than zero"],
        );
        check(
            "c --calls 100 --per 0s --handle-time 3m",
            expect![[r#"
            error: invalid value '0s' for '--per <SPAN>': expected more than 0s

            For more information, try '--help'.
        "#]],
        );
        check(
            "c --calls 100 --handle-time 3m --target 100%",
            expect!["refused: a service level of 100 % cannot be promised: ask for less"],
        );
        check(
            "b --calls 100 --handle-time 3m --busy 0%",
            expect!["refused: some callers always hear busy: ask for more than 0 %"],
        );
        check(
            "c --calls 1e12 --handle-time 3m",
            expect!["refused: the load is 100000000000 erlangs: at most 100000 can be computed"],
        );
        check(
            "c --calls 100 --handle-time 180",
            expect![[r#"
            error: invalid value '180' for '--handle-time <SPAN>': `180` is not a span: expected as 250ms, 4s, 2m or 1m30s

            For more information, try '--help'.
        "#]],
        );
    }
}
