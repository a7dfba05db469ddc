//! Runs the solver on a thread of its own. Only the result enters the log, so a run does not outlive its process.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::atomic::{AtomicBool, AtomicU32};

use parking_lot::Mutex;
use tonic::Status;
use trunkline_model::facts::workforce::WorkforceFact;
use trunkline_model::vocabulary::Cell;
use trunkline_runtime::grpc::{RejectionKind, status_of};
use trunkline_workforce_api::v1::{SolverPriority, SolverStatus, StartSolverRequest};
use trunkline_workforce_rules::roster::{Overtime, Priority, SolverInput, SolverOptions, Week};

use super::{RosterApi, refused};
use crate::api::{blocking, invalid};

/// The most runs at once. Each takes a processor.
const RUN_COUNT_MAX: usize = 2;
const MOVE_COUNT_MAX: u64 = 1_000_000_000;

/// The runs in progress and those that failed, by staff group and Monday.
#[derive(Default)]
pub(super) struct SolverRuns(Mutex<BTreeMap<String, Arc<Run>>>);

#[derive(Default)]
struct Run {
    done_basis_points: AtomicU32,
    stopped: AtomicBool,
    problem: Mutex<Option<String>>,
}

fn key(week: &Week) -> String {
    format!("{}/{}", week.staff_group_id, week.monday)
}

impl SolverRuns {
    pub fn status(&self, week: &Week) -> Option<SolverStatus> {
        let run = self.0.lock().get(&key(week)).cloned()?;
        let (problem, done_basis_points) = (run.problem.lock().clone(), run.done_basis_points.load(Relaxed));
        Some(SolverStatus {
            running: problem.is_none(),
            done_basis_points,
            problem: problem.unwrap_or_default(),
        })
    }

    pub fn stop(&self, week: &Week) {
        if let Some(run) = self.0.lock().get(&key(week)) {
            run.stopped.store(true, Relaxed);
        }
    }

    /// Refuses a change of the draft that the solver's result would overwrite. An earlier failure is forgotten.
    pub fn check_idle(&self, week: &Week) -> Result<(), Status> {
        Self::clear(&mut self.0.lock(), week)
    }

    fn clear(runs: &mut BTreeMap<String, Arc<Run>>, week: &Week) -> Result<(), Status> {
        if runs.get(&key(week)).is_some_and(|it| it.problem.lock().is_none()) {
            return Err(status_of(
                RejectionKind::FailedPrecondition,
                "SOLVER_RUNNING",
                "the solver is drafting this week: wait, or stop it",
            ));
        }
        runs.remove(&key(week));
        Ok(())
    }

    fn begin(&self, week: &Week) -> Result<Arc<Run>, Status> {
        let mut runs = self.0.lock();
        Self::clear(&mut runs, week)?;
        if runs.values().filter(|it| it.problem.lock().is_none()).count() >= RUN_COUNT_MAX {
            let why = format!("the solver drafts {RUN_COUNT_MAX} weeks at once: wait for one of them");
            return Err(status_of(RejectionKind::ResourceExhausted, "SOLVER_BUSY", why));
        }
        Ok(Arc::clone(runs.entry(key(week)).or_default()))
    }
}

impl RosterApi {
    pub(super) async fn start_run(&self, request: StartSolverRequest) -> Result<(), Status> {
        if request.move_count > MOVE_COUNT_MAX {
            return Err(invalid("TOO_MANY_MOVES", format!("move_count is at most {MOVE_COUNT_MAX}")));
        }
        let priority = match SolverPriority::try_from(request.priority) {
            Ok(SolverPriority::Unspecified | SolverPriority::Balanced) => Priority::Balanced,
            Ok(SolverPriority::Cover) => Priority::Cover,
            Ok(SolverPriority::Agents) => Priority::Agents,
            Err(_) => return Err(invalid("MALFORMED_ROSTER", "priority is unknown")),
        };
        let week = self.week(&request.staff_group_id, &request.week)?;
        let (need, planned) = (self.needed(&week, 8).await?, week.clone());
        let overtime = if request.overtime_allowed { Overtime::Allowed } else { Overtime::Avoided };
        let input = self
            .read(move |planner| planner.solver_input(&planned, &need, SolverOptions { overtime, priority }))
            .await?;
        let (api, run) = (self.clone(), self.runs.begin(&week)?);
        tokio::spawn(async move {
            match api.draft(&week, input, request, Arc::clone(&run)).await {
                Ok(()) => drop(api.runs.0.lock().remove(&key(&week))),
                Err(status) => *run.problem.lock() = Some(status.message().to_owned()),
            }
        });
        Ok(())
    }

    async fn draft(
        &self,
        week: &Week,
        input: SolverInput,
        request: StartSolverRequest,
        run: Arc<Run>,
    ) -> Result<(), Status> {
        let StartSolverRequest { seed_number, move_count, author, .. } = request;
        let move_count = if move_count == 0 { input.move_count() } else { move_count };
        let (context, week) = (self.context.clone(), week.clone());
        let solve = move || {
            let go_on = |done: u64| {
                run.done_basis_points.store((done * 10_000 / move_count) as u32, Relaxed);
                // The port closes at shutdown and when the lease is lost.
                !run.stopped.load(Relaxed) && context.0.port(Cell(0)).is_ok()
            };
            Ok((input.solve(seed_number, move_count, go_on), input))
        };
        let (solved, input) = blocking(solve).await?;
        let (shifts, move_count) = solved.map_err(refused)?;
        self.decide(move |planner| {
            let shifts = input.updated(planner, shifts);
            let (staff_group_id, week) = (week.staff_group_id, week.monday.to_string());
            Ok(vec![WorkforceFact::RosterDrafted {
                staff_group_id,
                week,
                shifts,
                seed_number,
                move_count,
                author,
            }])
        })
        .await
    }
}
