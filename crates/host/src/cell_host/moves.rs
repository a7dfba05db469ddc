//! Hands a company over between two cells of a service (docs/adr/0100-threads-and-campaigns-move.md).
//!
//! The owners never talk to each other. The former one records that the company has left. The new one copies the company's facts into
//! its own log until it has read that, so its standbys and rebuilds need no other cell.

mod copier;

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Deref;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use futures::StreamExt as _;
use futures::stream::FuturesUnordered;
use parking_lot::Mutex;
use tokio::sync::Mutex as AsyncMutex;
use tokio::time::sleep;
use tonic::Status;
use trunkline_directory_rules::moves::{CellMoves, CompanyMove, MoveTask};
use trunkline_model::facts::{AnyFact, MoveStage, MoveStep, Recorded};
use trunkline_model::vocabulary::{CompanyId, ContactId, LogName, Millis, Timestamp};
use trunkline_runtime::health::Component;
use trunkline_runtime::telemetry::names;

use self::copier::Copier;
use super::{CellGauge, CellPort, CellService, RequestError};

const LOOK_EVERY: Duration = Duration::from_secs(1);
/// While no cell serves the company.
const HAND_OVER_LOOK_EVERY: Duration = Duration::from_millis(100);
const RETRY_AFTER: Duration = Duration::from_secs(2);

/// A service whose data follows a company.
pub trait MovingService: CellService<Port: Deref<Target = CellPort<Self>>> {
    /// How long after a move the former cell's other logs may still get facts that matter.
    const FOLLOWED_FOR: Millis;

    /// The logs to copy from besides the service's own.
    fn other_logs(moves: CellMoves<'_>, moved: &CompanyMove) -> &'static [LogName];

    /// Whether to copy a fact. The rows have all earlier copies, except those of the contacts that this function has put in `seen`.
    fn selects(
        moves: CellMoves<'_>,
        moved: &CompanyMove,
        seen: &mut BTreeSet<ContactId>,
        fact: &Recorded<AnyFact>,
    ) -> bool;

    fn record(decision: &mut Self::Decision<'_>, company_id: &CompanyId, step: MoveStep);

    /// Winds the company's work up, and records [`MoveStage::Left`] once nothing is in the way. It is repeated until then.
    fn leave(port: &Self::Port, moved: &CompanyMove) -> impl Future<Output = Result<(), Status>> + Send;

    /// As [`MovingService::leave`] for [`MoveStage::Arrived`], when everything is copied. Returns whether it is recorded. `lost_at` is a
    /// loss of records or keys for which the former cell may not have paused the company.
    fn arrive(
        port: &Self::Port,
        decision: &mut Self::Decision<'_>,
        moved: &CompanyMove,
        lost_at: Option<Timestamp>,
    ) -> bool;

    /// Runs [`CellPort::apply_journal`] once more.
    fn apply_journal(port: &Self::Port) -> impl Future<Output = ()> + Send;

    /// Does what the cell has skipped while it did not hold the company. Each owner repeats it until the move is finished.
    fn resume_company(
        port: &Self::Port,
        moved: &CompanyMove,
    ) -> impl Future<Output = Result<(), Status>> + Send;
}

impl<S: CellService> CellPort<S> {
    /// Must not be called while the configuration is being read.
    pub fn moves<T>(&self, query: impl FnOnce(CellMoves<'_>) -> T) -> Result<T, RequestError> {
        let (log, cell) = (S::SPEC.writes[0], self.cell());
        self.context().with_directory(|directory, now| {
            self.rows(|rows| query(CellMoves { rows, directory, log, cell, now }))
        })
    }

    /// # Errors
    /// Unless [`CellMoves::serves`].
    pub fn check_served(&self, company_id: &CompanyId) -> Result<(), RequestError> {
        self.moves(|it| it.serves(company_id))?.then_some(()).ok_or(RequestError::CompanyMoving)
    }

    /// Whether an owner may have failed between taking a company on and reading the journal for it.
    pub(super) fn has_arrival_after_loss(&self) -> bool {
        self.moves(|moves| {
            moves
                .directory
                .moved_companies()
                .filter_map(|it| moves.arrival(it))
                .any(|it| self.lost_since(&it).is_some())
        })
        .unwrap_or(true)
    }

    fn lost_since(&self, moved: &CompanyMove) -> Option<Timestamp> {
        self.lossy_recovery()
            .map(|it| Timestamp(it.at_ms))
            .max(self.keys_lost_at())
            .filter(|at| *at >= moved.at)
    }
}

/// What the operator sees of the moves of one tenure.
#[derive(Default)]
struct MoveRemarks {
    texts: Mutex<BTreeMap<CompanyId, String>>,
    component: Mutex<Option<Component>>,
}

impl MoveRemarks {
    fn publish<S: CellService>(&self, port: &CellPort<S>, stranded: &[CompanyId]) {
        let mut texts: Vec<_> =
            self.texts.lock().iter().map(|(company_id, text)| format!("{company_id} {text}")).collect();
        texts.extend(
            stranded.iter().map(|it| format!("{it} has left by a move that a recovery lost: move it again")),
        );
        let mut component = self.component.lock();
        if !texts.is_empty() {
            let name = || format!("{}/{}/moves", S::SPEC.name, port.cell()).leak();
            component
                .get_or_insert_with(|| port.context().platform.health.component(name()))
                .ready_with(texts.join("; "));
        } else if let Some(component) = &*component {
            component.ready();
        }
    }
}

impl Drop for MoveRemarks {
    fn drop(&mut self) {
        self.component.get_mut().iter().for_each(Component::ready);
    }
}

/// The worker. It runs until the tenure ends.
pub async fn run<S: MovingService>(port: S::Port) {
    let (port, remarks, cell) = (&port, &MoveRemarks::default(), port.cell().to_string());
    let labels = [("resource", S::SPEC.name), ("cell", cell.as_str())];
    let awaited = CellGauge(port.context().platform.telemetry.gauge(names::COMPANIES_AWAITED, &labels));
    let arriving = &AsyncMutex::new(());
    let (mut running, mut busy) = (FuturesUnordered::new(), BTreeSet::new());
    loop {
        let found = port.moves(|moves| {
            let tasks: Vec<_> =
                moves.directory.moved_companies().filter_map(|it| moves.next_task(it)).collect();
            let recovered =
                port.lossy_recovery().into_iter().flat_map(|_| moves.directory.companies(moves.now));
            let stranded: Vec<_> = recovered
                .map(|it| &it.company_id)
                .filter(|it| moves.awaits(it) && moves.next_task(it).is_none())
                .cloned()
                .collect();
            awaited.set(stranded.len() + tasks.iter().filter(|it| moves.awaits(&it.1.company_id)).count());
            (tasks, stranded)
        });
        let (tasks, stranded) = found.unwrap_or_default();
        // A company must not leave without the opt-outs that a recovery lost.
        for (task, moved) in tasks.into_iter().filter(|_| port.is_journal_applied()) {
            if busy.insert(moved.company_id.clone()) {
                running.push(Box::pin(work::<S>(port, task, moved, remarks, arriving)));
            }
        }
        remarks.publish::<S>(port, &stranded);
        tokio::select! {
            Some(company_id) = running.next() => {
                busy.remove(&company_id);
            }
            () = sleep(LOOK_EVERY) => {}
        }
    }
}

async fn work<S: MovingService>(
    port: &S::Port,
    task: MoveTask,
    moved: CompanyMove,
    remarks: &MoveRemarks,
    arriving: &AsyncMutex<()>,
) -> CompanyId {
    let (service, cell, company_id) = (S::SPEC.name, port.cell(), &moved.company_id);
    let remark = |text| drop(remarks.texts.lock().insert(company_id.clone(), text));
    tracing::info!(service, %cell, %company_id, from = %moved.from, to = %moved.to, ?task, "works on a company's move");
    if let Err(status) = Box::pin(carry_out::<S>(port, task, &moved, &remark, arriving)).await {
        tracing::warn!(service, %cell, %company_id, reason = status.message(), "could not move a company; it is tried again");
        remark(format!("cannot move: {}", status.message()));
        sleep(RETRY_AFTER).await;
    }
    remarks.texts.lock().remove(company_id);
    moved.company_id
}

/// Returns when the cell has another task for the company, or none.
async fn carry_out<S: MovingService>(
    port: &S::Port,
    task: MoveTask,
    moved: &CompanyMove,
    remark: &(dyn Fn(String) + Sync),
    arriving: &AsyncMutex<()>,
) -> Result<(), Status> {
    let now = || port.context().platform.clock.now();
    let stands = || port.moves(|it| it.next_task(&moved.company_id) == Some((task, moved.clone())));
    let CompanyMove { from, to, at, .. } = *moved;
    match task {
        MoveTask::Leave => {
            remark(format!("leaves for cell {to}"));
            // The calls of the cell before this one must reach the next.
            let arrival = port.moves(|it| it.arrival(&moved.company_id))?;
            let mut copier = None;
            if let Some(arrival) = &arrival {
                copier = Some(Copier::<S>::open(port, arrival, MoveStage::Arrived).await?);
            }
            while stands()? {
                if let Some(copier) = &mut copier {
                    copier.catch_up(&|_| {}).await?;
                }
                Box::pin(S::leave(port, moved)).await?;
                sleep(HAND_OVER_LOOK_EVERY).await;
            }
        }
        MoveTask::Copy => {
            let mut copier = Copier::<S>::open(port, moved, MoveStage::Copying).await?;
            while stands()? && copier.reads_all_logs()? {
                // The other logs are read once more after the company has left.
                let released = copier.is_released();
                copier
                    .catch_up(&|count| {
                        remark(format!("comes from cell {from}: {count} records left to read"))
                    })
                    .await?;
                if released {
                    // One at a time, or one company's pass over the journal would end another's wait.
                    let _arriving = arriving.lock().await;
                    Box::pin(arrive::<S>(port, moved)).await?;
                } else {
                    remark(format!("is copied, and has not left cell {from} yet"));
                }
                sleep(if now() < at { LOOK_EVERY } else { HAND_OVER_LOOK_EVERY }).await;
            }
        }
        MoveTask::Follow => {
            let mut copier = Copier::<S>::open(port, moved, MoveStage::Arrived).await?;
            let failed = AtomicBool::new(false);
            let resuming = async {
                S::resume_company(port, moved).await.inspect_err(|_| failed.store(true, Ordering::Relaxed))
            };
            let following = async {
                while stands()? && !failed.load(Ordering::Relaxed) {
                    let over = now() >= at + S::FOLLOWED_FOR || !copier.reads_other_logs();
                    copier.catch_up(&|_| {}).await?;
                    if over {
                        return Ok(true);
                    }
                    sleep(LOOK_EVERY).await;
                }
                Ok::<_, Status>(false)
            };
            // Neither cancels the other: a step that is cancelled may still be recorded.
            let (over, resumed) = tokio::join!(Box::pin(following), Box::pin(resuming));
            if resumed.and(over)? {
                copier.finish().await?;
            }
        }
    }
    Ok(())
}

async fn arrive<S: MovingService>(port: &S::Port, moved: &CompanyMove) -> Result<(), Status> {
    let (owner, lost_at, moved) = (port.clone(), port.lost_since(moved), moved.clone());
    let command = move |decision: &mut S::Decision<'_>| {
        let after_loss = S::arrive(&owner, decision, &moved, lost_at) && lost_at.is_some();
        if after_loss {
            owner.await_journal_again();
        }
        after_loss
    };
    if port.caught_up().run(command).await? {
        Box::pin(S::apply_journal(port)).await;
    }
    Ok(())
}
