//! Overload: clients send twice as many requests as the voters can handle, while the voters make snapshots and purge
//! the log all the time.
//!
//! All promises must hold, and no voter may stop. The voters refuse what is too much, and clients ask again.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::{Duration, Instant};

use serde_json::json;
use tokio::sync::Semaphore;
use tokio::task::JoinSet;
use trunkline_loadtest::floor::{Offer, decided};
use trunkline_rig::Failure;
use trunkline_runtime_host::agent_state_client::AgentStateClient;

use super::load::{FLOODED_COUNT, Load, first_flooded};
use super::stage::Stage;

/// Entries between two snapshots, and entries retained after one. Under this load an entry holds some hundred commands.
pub const SETTINGS: &[&str] = &["agent_state.snapshot_every=50", "agent_state.log_keep=10"];
/// How long the voters' peak rate is measured, and with how many concurrent clients.
const MEASURED_FOR: Duration = Duration::from_secs(10);
const MEASURED_BY: usize = 128;
/// The flood's rate as a multiple of the peak.
const TIMES_THE_PEAK: u64 = 2;
/// The most reservations in flight at once; any beyond that are not sent, and are counted.
const UNDER_WAY_MAX: usize = 4_096;
/// The interval at which new reservations are started.
const BEGUN_EVERY: Duration = Duration::from_millis(5);
/// The client number of the flood, distinct from all others.
const CLIENT: usize = 1_000;

/// Measures the rate that the voters reach, and asks for twice as much.
///
/// # Errors
/// When a command stays undecided.
pub async fn flood(stage: &mut Stage) -> Result<(u64, &'static str), Failure> {
    // Each flood leaves a note, and has offer ids of its own.
    let first = (stage.notes.len() as u64) << 32;
    let next = Arc::new(AtomicU64::new(first));
    // A separate client from the well-behaved ones, which the flood must not affect.
    let client = stage.load.floor().other_client();
    let peak = peak(&stage.load, &client, &next).await?;
    let (wanted, at) = (peak * TIMES_THE_PEAK, stage.load.now());
    eprintln!("chaos: the voters decide {peak} reservations/s; {wanted}/s are asked for from now on");
    let (places, until) = (Arc::new(Semaphore::new(UNDER_WAY_MAX)), Instant::now() + stage.span_max);
    let (mut tasks, mut due, mut skipped) = (JoinSet::<Result<(), Failure>>::new(), 0.0_f64, 0_u64);
    let mut clock = tokio::time::interval(BEGUN_EVERY);
    while Instant::now() < until {
        clock.tick().await;
        due += wanted as f64 * BEGUN_EVERY.as_secs_f64();
        while due >= 1.0 {
            due -= 1.0;
            let Ok(place) = places.clone().try_acquire_owned() else {
                skipped += 1;
                continue;
            };
            let (load, client) = (stage.load.clone(), client.clone());
            let nth = next.fetch_add(1, Ordering::Relaxed);
            tasks.spawn(async move {
                let asked = ask(&load, &client, nth).await;
                drop(place);
                asked
            });
        }
        while let Some(joined) = tasks.try_join_next() {
            joined.map_err(Failure::new)??;
        }
    }
    while let Some(joined) = tasks.join_next().await {
        joined.map_err(Failure::new)??;
    }
    let over = stage.load.now();
    stage.recovered().await?;
    stage.notes.push(json!({
        "peak_per_s": peak, "wanted_per_s": wanted, "seconds": (over - at) / 1_000_000,
        "asked": next.load(Ordering::Relaxed) - first, "not_begun": skipped,
    }));
    // The measured time is from the end of the flood until a new reservation succeeds.
    Ok((over, "flood"))
}

/// The reservations decided per second, with closed-loop clients.
async fn peak(load: &Arc<Load>, client: &AgentStateClient, next: &Arc<AtomicU64>) -> Result<u64, Failure> {
    let over = Arc::new(AtomicBool::new(false));
    let (mut clients, before) = (JoinSet::<Result<(), Failure>>::new(), next.load(Ordering::Relaxed));
    for _ in 0..MEASURED_BY {
        let (load, client, next, over) = (load.clone(), client.clone(), next.clone(), over.clone());
        clients.spawn(async move {
            while !over.load(Ordering::Relaxed) {
                ask(&load, &client, next.fetch_add(1, Ordering::Relaxed)).await?;
            }
            Ok(())
        });
    }
    let began = Instant::now();
    tokio::time::sleep(MEASURED_FOR).await;
    over.store(true, Ordering::Relaxed);
    let asked = next.load(Ordering::Relaxed) - before;
    let per_s = asked as f64 / began.elapsed().as_secs_f64();
    while let Some(joined) = clients.join_next().await {
        joined.map_err(Failure::new)??;
    }
    Ok((per_s as u64).max(1))
}

/// One reservation, which is released at once if it is granted.
async fn ask(load: &Load, client: &AgentStateClient, nth: u64) -> Result<(), Failure> {
    let agent = first_flooded() + nth as usize % FLOODED_COUNT;
    let offer = Offer { agent, name: format!("{CLIENT}-{nth}") };
    let (request, asked_at) = (load.floor().reserve(&offer), load.now());
    let answer = decided(|| client.reserve_agents(request.clone())).await?;
    load.deal(client, offer, asked_at, &answer, 0).await.map(drop)
}
