//! `trunkline sites`: shows which site takes how much, and moves new calls and agents' phones between sites.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use clap::{Args, Subcommand};
use futures::future::join_all;
use serde_json::json;
use tonic::service::interceptor::InterceptedService;
use trunkline_agent_state_api::v1::{LeaseView, ListLeasesRequest};
use trunkline_directory_api::v1 as pb;
use trunkline_directory_api::v1::traffic_service_client::TrafficServiceClient;
use trunkline_media::describe_node;
use trunkline_media_api::v1::DescribeNodeResponse;
use trunkline_runtime::command::author;
use trunkline_runtime::grpc::DEADLINE_DEFAULT;
use trunkline_runtime::tls::Identity;
use trunkline_runtime_host::owner_client::OwnerChannel;

use super::media_pools::MediaPools;
use crate::endpoints::Target;
use crate::key::Key;
use crate::live::span;
use crate::raft::voters_by_site;
use crate::voters::{Group, VoterArgs};
use crate::{Failure, table};

/// How long a question is tried: an election may be under way.
const ASK_TIME_MAX: Duration = Duration::from_secs(10);
/// How long a media node may take to answer.
const NODE_TIME_MAX: Duration = Duration::from_secs(2);

#[derive(Args)]
#[command(args_conflicts_with_subcommands = true)]
pub(crate) struct SitesArgs {
    #[command(subcommand)]
    command: Option<SitesCommand>,
    #[command(flatten)]
    cluster: ClusterArgs,
    /// Print JSON instead of a table.
    #[arg(long)]
    json: bool,
}

#[derive(Args)]
struct ClusterArgs {
    #[command(flatten)]
    group: VoterArgs,
    /// Where directory answers gRPC, or the gateway, instead of what the data directory says.
    #[arg(long, value_name = "HOST:PORT")]
    server: Option<String>,
}

#[derive(Subcommand)]
enum SitesCommand {
    /// Set the share of each site, in percent.
    Set(SetArgs),
    /// Move a percentage of the traffic from one site to another.
    Move(MoveArgs),
}

#[derive(Args)]
struct SetArgs {
    /// All sites with a share, as `north=60 south=40`. The shares add up to 100.
    #[arg(required = true, value_name = "SITE=PERCENT", value_parser = share)]
    shares: Vec<pb::SiteShare>,
    #[command(flatten)]
    pace: PaceArgs,
}

#[derive(Args)]
struct MoveArgs {
    /// The percentage of all new calls and phones.
    #[arg(value_parser = clap::value_parser!(u32).range(1..=100))]
    percent: u32,
    /// The source site.
    #[arg(long)]
    from: String,
    /// The target site.
    #[arg(long)]
    to: String,
    #[command(flatten)]
    pace: PaceArgs,
}

#[derive(Args)]
struct PaceArgs {
    /// How many percentage points move in a minute. A site that was lost takes its share back at the same pace.
    #[arg(long, default_value_t = 10, value_parser = clap::value_parser!(u32).range(1..=100))]
    per_minute: u32,
    /// Move everything now, as when a site must be left.
    #[arg(long)]
    at_once: bool,
    /// The author to record; the login name when absent, or `unknown`.
    #[arg(long, env = "TRUNKLINE_AUTHOR")]
    author: Option<String>,
    #[command(flatten)]
    cluster: ClusterArgs,
}

fn share(text: &str) -> Result<pb::SiteShare, String> {
    let expected = || format!("expected SITE=PERCENT, as north=60, not `{text}`");
    let (site, percent) = text.split_once('=').ok_or_else(expected)?;
    let percent = percent.trim_end_matches('%').parse().map_err(|_| expected())?;
    Ok(pb::SiteShare { site: site.to_owned(), percent })
}

type Client = TrafficServiceClient<InterceptedService<OwnerChannel, Key>>;

impl ClusterArgs {
    fn directory(&self) -> Result<Client, Failure> {
        let directory =
            Target::of(Identity::Directory, self.server.as_ref(), self.group.settings(), DEADLINE_DEFAULT)?;
        Ok(TrafficServiceClient::with_interceptor(directory.channel(), self.group.read()?.key))
    }
}

async fn traffic(client: &mut Client) -> Result<pb::GetTrafficResponse, Failure> {
    let told = client.get_traffic(pb::GetTrafficRequest {}).await;
    told.map(tonic::Response::into_inner)
        .map_err(|status| Failure::world(format!("could not ask directory: {}", status.message())))
}

pub(crate) async fn run(args: SitesArgs) -> Result<(), Failure> {
    match args.command {
        None => show(&args.cluster, args.json).await,
        Some(SitesCommand::Set(SetArgs { shares, pace })) => change(pace, |_| Ok(shares)).await,
        Some(SitesCommand::Move(MoveArgs { percent, from, to, pace })) => {
            change(pace, |wanted| moved(wanted, percent, &from, &to)).await
        }
    }
}

/// The shares after some percents have moved.
fn moved(
    mut shares: Vec<pb::SiteShare>,
    percent: u32,
    from: &str,
    to: &str,
) -> Result<Vec<pb::SiteShare>, Failure> {
    let of = |shares: &[pb::SiteShare], site: &str| shares.iter().position(|it| it.site == site);
    if shares.is_empty() {
        return Err(Failure::usage(
            "no site has a share yet: begin with `trunkline sites set SITE=PERCENT …`",
        ));
    }
    let gives = of(&shares, from).ok_or_else(|| Failure::usage(format!("site {from} has no share")))?;
    if shares[gives].percent < percent {
        return Err(Failure::usage(format!("site {from} has {} % only", shares[gives].percent)));
    }
    shares[gives].percent -= percent;
    match of(&shares, to) {
        Some(takes) => shares[takes].percent += percent,
        None => shares.push(pb::SiteShare { site: to.to_owned(), percent }),
    }
    Ok(shares)
}

async fn change(
    pace: PaceArgs,
    wish: impl FnOnce(Vec<pb::SiteShare>) -> Result<Vec<pb::SiteShare>, Failure>,
) -> Result<(), Failure> {
    let author = author(pace.author.as_ref());
    let mut client = pace.cluster.directory()?;
    let shares = wish(traffic(&mut client).await?.wanted)?;
    let request =
        pb::MoveTrafficRequest { shares, percent_per_minute: pace.per_minute, at_once: pace.at_once, author };
    client
        .move_traffic(request)
        .await
        .map_err(|status| Failure::world(format!("nothing was moved: {}", status.message())))?;
    show(&pace.cluster, false).await
}

/// The answer of each media node that holds a lease, and all leases.
pub(super) async fn describe_nodes(
    group: &Group,
) -> Result<(Vec<Option<DescribeNodeResponse>>, Vec<LeaseView>), Failure> {
    let asked = ListLeasesRequest { stale_ok: true };
    let leases = group.client(ASK_TIME_MAX).list_leases(asked).await;
    let leases = leases.map_err(|status| group.failure("ask which media nodes there are", &status))?.leases;
    let nodes = leases.iter().filter(|it| it.resource.starts_with("media/"));
    let ask = |address: String| async move { describe_node(&address, NODE_TIME_MAX).await };
    Ok((join_all(nodes.map(|it| ask(it.address.clone()))).await, leases))
}

async fn show(cluster: &ClusterArgs, json: bool) -> Result<(), Failure> {
    let group = cluster.group.read()?;
    let traffic = traffic(&mut cluster.directory()?).await?;
    let (told, leases) = describe_nodes(&group).await?;
    let silent_count = told.iter().filter(|it| it.is_none()).count();
    let nodes: Vec<_> = told.into_iter().flatten().collect();
    let rows = rows(&traffic, &nodes, &voters_by_site(&group).await);
    let pools = MediaPools::new(&nodes, &leases);
    if json {
        let mut shown = as_json(&rows, &traffic, silent_count);
        pools.add_to(&mut shown);
        println!("{shown}");
    } else {
        print!("{}{}", as_text(&rows, &traffic, silent_count), pools.text());
    }
    Ok(())
}

#[derive(Debug, Default, PartialEq, Eq)]
struct Row {
    site: String,
    share: Option<u32>,
    wanted: Option<u32>,
    node_count: usize,
    /// For how long it has taken calls, in ms; `None` when it takes none.
    up_ms: Option<i64>,
    contact_count: u32,
    voter_count: usize,
}

fn rows(
    traffic: &pb::GetTrafficResponse,
    nodes: &[DescribeNodeResponse],
    voters: &BTreeMap<String, usize>,
) -> Vec<Row> {
    let shared = traffic.shares.iter().chain(&traffic.wanted).map(|it| &it.site);
    let sites: BTreeSet<&String> =
        shared.chain(nodes.iter().map(|it| &it.site)).chain(voters.keys()).collect();
    let percent =
        |all: &[pb::SiteShare], site: &String| all.iter().find(|it| it.site == *site).map(|it| it.percent);
    let row = |site: &String| {
        let here: Vec<_> = nodes.iter().filter(|it| it.site == *site).collect();
        Row {
            site: site.clone(),
            share: percent(&traffic.shares, site),
            wanted: percent(&traffic.wanted, site),
            node_count: here.len(),
            up_ms: here.iter().filter(|it| it.takes_calls).map(|it| it.up_ms).max(),
            contact_count: here.iter().map(|it| it.contact_count).sum(),
            voter_count: voters.get(site).copied().unwrap_or(0),
        }
    };
    sites.into_iter().map(row).collect()
}

fn as_text(rows: &[Row], traffic: &pb::GetTrafficResponse, silent_count: usize) -> String {
    let percent = |it: Option<u32>| it.map_or_else(|| "–".to_owned(), |it| format!("{it} %"));
    let cells = |it: &Row| {
        let state = match (it.node_count, it.up_ms) {
            (0, _) => "no media node".to_owned(),
            (_, None) => "takes no calls".to_owned(),
            (_, Some(up_ms)) => format!("takes calls for {}", span(up_ms)),
        };
        let site = if it.site.is_empty() { "(not named)".to_owned() } else { it.site.clone() };
        let counts = [it.node_count.to_string(), it.contact_count.to_string(), it.voter_count.to_string()];
        [vec![site, percent(it.share), percent(it.wanted), state], counts.to_vec()].concat()
    };
    let rows: Vec<_> = rows.iter().map(cells).collect();
    let mut text =
        table::render(&["site", "share", "wanted", "state", "media nodes", "contacts", "voters"], &rows);
    if traffic.shares.is_empty() {
        text += "traffic is not divided: each site takes every call that arrives there\n";
    } else if traffic.shares.iter().any(|it| !traffic.wanted.contains(it) && it.percent > 0) {
        text += &format!("shares move by {} % a minute\n", traffic.percent_per_minute);
    }
    if silent_count > 0 {
        text += &format!("media nodes that do not answer: {silent_count}\n");
    }
    text
}

fn as_json(rows: &[Row], traffic: &pb::GetTrafficResponse, silent_count: usize) -> serde_json::Value {
    let sites = rows.iter().map(|it| {
        json!({
            "site": it.site, "percent": it.share, "wanted_percent": it.wanted, "takes_calls": it.up_ms.is_some(),
            "up_ms": it.up_ms, "media_node_count": it.node_count, "contact_count": it.contact_count,
            "voter_count": it.voter_count,
        })
    });
    json!({
        "sites": sites.collect::<Vec<_>>(), "percent_per_minute": traffic.percent_per_minute,
        "silent_node_count": silent_count,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn shares(text: &str) -> Vec<pb::SiteShare> {
        text.split_whitespace().map(|it| share(it).unwrap()).collect()
    }

    #[test]
    fn the_table_says_which_site_takes_what() {
        let traffic = pb::GetTrafficResponse {
            shares: shares("north=58 south=42"),
            wanted: shares("north=50 south=50%"),
            percent_per_minute: 10,
        };
        let node = |site: &str, takes_calls, up_ms, contact_count| DescribeNodeResponse {
            site: site.to_owned(),
            takes_calls,
            up_ms,
            contact_count,
            ..Default::default()
        };
        let nodes =
            [node("north", true, 90_000, 7), node("north", true, 60_000, 5), node("south", false, 0, 2)];
        let voters = [("north", 2), ("south", 2), ("west", 1)].map(|(site, count)| (site.to_owned(), count));
        let rows = rows(&traffic, &nodes, &BTreeMap::from(voters));
        let table = "site   share  wanted  state                 media nodes  contacts  voters\n\
                     north  58 %   50 %    takes calls for 1:30            2        12       2\n\
                     south  42 %   50 %    takes no calls                  1         2       2\n\
                     west   –      –       no media node                   0         0       1\n\
                     shares move by 10 % a minute\nmedia nodes that do not answer: 1\n";
        assert_eq!(as_text(&rows, &traffic, 1), table);
    }

    #[test]
    fn percents_move_between_sites_that_have_them() {
        let failure = |it: Result<Vec<pb::SiteShare>, Failure>| it.err().unwrap().message;
        assert_eq!(moved(shares("a=60 b=40"), 1, "a", "b").ok().unwrap(), shares("a=59 b=41"));
        assert_eq!(moved(shares("a=100"), 30, "a", "b").ok().unwrap(), shares("a=70 b=30"));
        assert_eq!(failure(moved(shares("a=60 b=40"), 41, "b", "a")), "site b has 40 % only");
        assert_eq!(failure(moved(shares("a=100"), 1, "x", "a")), "site x has no share");
        assert!(failure(moved(Vec::new(), 1, "a", "b")).starts_with("no site has a share yet"));
        for wrong in ["north", "north=", "north=x", "north=-1"] {
            assert!(share(wrong).unwrap_err().starts_with("expected SITE=PERCENT"), "{wrong}");
        }
    }
}
