//! Measures what a call costs one media node, alone and while three other nodes take as many calls of other cells.
//!
//! The four nodes first form one pool. Then they restart as four pools of two cells each.

use std::time::Instant;

use serde_json::json;
use trunkline_rig::{Bar, BenchVerdict, Cluster, Failure, Shape, spread, until};

use super::cells::{check_answered, dialled, ratio, staff, start};
use super::{Case, PAUSE, Stage};
use crate::Paths;

const POOL_COUNT: usize = 4;
const POOL_CELL_COUNT: usize = 2;
const CELL_COUNT: usize = POOL_COUNT * POOL_CELL_COUNT;
/// The node that is measured. It does not serve cell 0, but reads its agents log for the leases, as most pools do.
const MEASURED: &str = "media-4";
const COST_RATIO_MAX: f64 = 1.1;
/// Rounds alone and with the others take turns, because the machine's speed varies.
const ROUND_COUNT: usize = 3;

/// The options of the benchmark.
#[derive(Debug, Clone, clap::Args)]
pub struct Options {
    /// The agents of all cells together.
    #[arg(long, default_value_t = 4_000)]
    agents: usize,
    /// New calls a second in each cell.
    #[arg(long, default_value_t = 3, value_parser = clap::value_parser!(u16).range(1..))]
    rate: u16,
    /// How long calls arrive in each round.
    #[arg(long, default_value_t = 15, value_parser = clap::value_parser!(u16).range(1..))]
    seconds: u16,
}

/// # Errors
/// When the cluster does not come up, or more than 1 % of the calls fail.
pub async fn run(options: &Options, paths: &Paths, verdict: &mut BenchVerdict) -> Result<(), Failure> {
    let shape = Shape { voters: 1, routing: 1, media: POOL_COUNT, ..Shape::default() };
    let cluster = start(&paths.dir, &paths.program()?, shape, 1).await?.hold();
    cluster
        .trunkline()
        .demand(&["topics", "create", "--replicas", "1", "--cells", &CELL_COUNT.to_string()])
        .await?;
    spread(&cluster, CELL_COUNT, 1).await?;
    let stage = staff(&cluster, (CELL_COUNT, CELL_COUNT), options.agents).await?;
    let mut callers = Callers { cluster: &cluster, options, stage, placed_count: 0 };
    for pool_count in [1, POOL_COUNT] {
        if pool_count > 1 {
            form_pools(&cluster).await?;
        }
        callers.cpu_ms(CELL_COUNT).await?;
        let (mut alone, mut beside) = (0.0, 0.0);
        for _ in 0..ROUND_COUNT {
            alone += callers.cpu_ms(POOL_CELL_COUNT).await?;
            beside += callers.cpu_ms(CELL_COUNT).await?;
        }
        let (began, before) = (Instant::now(), used_ms(&cluster)?);
        tokio::time::sleep(10 * PAUSE).await;
        let idle_ms_per_s = ratio(used_ms(&cluster)? - before, began.elapsed().as_secs_f64());
        let own = callers.case(POOL_CELL_COUNT);
        let (call_count, cost_ratio) = ((ROUND_COUNT * own.call_count) as f64, ratio(beside, alone));
        verdict.report(
            &format!("pools={pool_count},agents={},calls_per_s={}", options.agents, own.calls_per_s),
            json!({
                "alone_ms_per_call": ratio(alone, call_count),
                "beside_others_ms_per_call": ratio(beside, call_count),
                "cost_ratio": cost_ratio,
                "idle_ms_per_s": idle_ms_per_s,
            }),
            (pool_count > 1).then(|| Bar::at_most("cost_ratio", cost_ratio, COST_RATIO_MAX)),
        );
    }
    check_answered(callers.stage, callers.placed_count)?;
    cluster.down().await
}

async fn form_pools(cluster: &Cluster) -> Result<(), Failure> {
    for (nth, node) in cluster.of("media").enumerate() {
        let cells =
            Vec::from_iter((0..POOL_CELL_COUNT).map(|it| (nth * POOL_CELL_COUNT + it).to_string())).join(",");
        node.stop().await?;
        node.start_with(&[&format!("media.cells={cells}")], &cluster.program)?;
        let closed = async || {
            (node.followed_cell_count("media").await == POOL_CELL_COUNT)
                .then_some(())
                .ok_or("it follows more")
        };
        until("a media node follows only its pool", closed).await?;
    }
    cluster.ready().await
}

fn used_ms(cluster: &Cluster) -> Result<f64, Failure> {
    let used = cluster.process(MEASURED)?.cpu_ms();
    used.map(|it| it as f64).ok_or_else(|| Failure::new(format!("{MEASURED} does not run")))
}

struct Callers<'a> {
    cluster: &'a Cluster,
    options: &'a Options,
    stage: Stage,
    placed_count: usize,
}

impl Callers<'_> {
    fn case(&self, cell_count: usize) -> Case {
        let calls_per_s = cell_count * usize::from(self.options.rate);
        Case::new(calls_per_s, calls_per_s * usize::from(self.options.seconds), 1, None)
    }

    /// Places a round of calls in the last `cell_count` cells. Returns the CPU time of the measured node.
    async fn cpu_ms(&mut self, cell_count: usize) -> Result<f64, Failure> {
        let line = |cell| (self.cluster.sip_for(cell / POOL_CELL_COUNT), dialled(cell));
        (self.stage.servers, self.stage.dialled) = (CELL_COUNT - cell_count..CELL_COUNT).map(line).unzip();
        let (case, before) = (self.case(cell_count), used_ms(self.cluster)?);
        self.stage.place(case, &format!("from-{}-", self.placed_count)).await?;
        self.placed_count += case.call_count;
        tokio::time::sleep(PAUSE).await;
        Ok(used_ms(self.cluster)? - before)
    }
}
