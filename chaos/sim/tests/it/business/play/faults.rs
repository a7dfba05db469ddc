//! Crashes, dead desktops and restores. Each strikes just after a heartbeat or a lease renewal, which dates it exactly.

use trunkline_agent_state_rules::{Action, Slot};
use trunkline_model::vocabulary::{Channel, Millis};

use super::{Cue, Play};
use crate::business::centre::{Agent, SESSION_LEASE};
use crate::business::cluster::media::LAPSES_AFTER;
use crate::business::diary::{Job, OPEN, Stage, WaitKind};

impl Play<'_> {
    pub(super) fn crash_node(&mut self, span: Millis) {
        if self.cluster.node.epoch.is_some() {
            self.cluster.crash_node();
            self.cut_off(|it| it.queue.channel() == Channel::Voice);
            self.cue(span, Cue::NodeStarts);
        }
    }

    pub(super) fn start_node(&mut self) {
        if self.cluster.node.epoch.is_none() {
            self.cluster.start_node();
            self.end_lost_calls();
        }
    }

    /// Whether an agent still waits to see what became of a contact. That could not be seen while the process is down.
    pub(super) fn is_recovering(&self) -> bool {
        self.cluster.node.epoch.is_none() || self.diary.jobs.iter().any(|it| it.open() && it.is_cut_off())
    }

    pub(super) fn stop_process(&mut self, span: Millis) {
        let down = self.now()..self.now() + span;
        if self.diary.jobs.iter().any(Job::open) {
            self.happened("process down during work");
        }
        self.kill();
        self.diary.process_down.push(down.clone());
        self.cluster.restart(down.end);
        self.end_lost_calls();
        self.settle();
        for job in 0..self.diary.jobs.len() {
            // The desktop still shows the thread, so the agent goes on with it.
            if self.is_in(job, Stage::Written) {
                self.diary.jobs[job].end_cut(down.end);
            }
        }
    }

    /// All that the agents had ends with their sessions. They sign in again, at working desktops.
    pub(super) fn restore(&mut self, span: Millis) {
        let now = self.now();
        if self.diary.jobs.iter().any(Job::open) {
            self.happened("restore during work");
        }
        self.cluster.date_backup();
        self.kill();
        for job in 0..self.diary.jobs.len() {
            self.diary.jobs[job].ended_at = self.diary.jobs[job].ended_at.min(self.deadline(job)).min(now);
        }
        let spans = self.diary.pauses.iter_mut().chain(&mut self.diary.dead_desktops).map(|(_, span)| span);
        spans.chain(&mut self.diary.sessions).for_each(|it| it.end = it.end.min(now));
        self.cues.retain(|_, it| !matches!(it, Cue::DesktopReturns(_) | Cue::PauseEnds(_)));
        for customer in 0..self.customers.len() {
            let it = &self.customers[customer];
            if it.thread_id.is_some() && it.handler.is_some() && !it.done {
                self.wait(customer, it.queue, WaitKind::Again);
            }
        }
        self.cluster.restore(now + span);
        self.end_lost_calls();
        self.sign_in();
    }

    fn kill(&mut self) {
        // The start of an outage that no lease has shown yet would be lost with the process, so such a desktop dies only now.
        let now = self.now();
        let dead = self
            .diary
            .dead_desktops
            .iter()
            .filter(|(_, it)| it.end == OPEN && now < self.diary.noticed_at(it.start));
        let unnoticed: Vec<Agent> = dead.map(|(agent, _)| *agent).collect();
        self.diary.dead_desktops.retain(|(agent, it)| it.end != OPEN || !unnoticed.contains(agent));
        Agent::ALL.into_iter().for_each(|it| self.keep_session(it));
        self.diary.dead_desktops.extend(unnoticed.into_iter().map(|it| (it, now..OPEN)));
        self.cluster.kill();
        self.cut_off(|_| true);
    }

    /// The lines of these jobs go dead, and the parties of all calls wait for what happens next.
    fn cut_off(&mut self, affected: impl Fn(&Job) -> bool) {
        let now = self.now();
        let on_line = |it: &&mut Job| it.open() && it.stage().1 != Stage::WrapUp && !it.is_cut_off();
        self.diary
            .jobs
            .iter_mut()
            .filter(on_line)
            .filter(|it| affected(it))
            .for_each(|it| it.cut_off.push(now..OPEN));
        self.customers.iter_mut().filter(|it| it.thread_id.is_none()).for_each(|it| it.turn += 1);
    }

    fn end_lost_calls(&mut self) {
        for customer in 0..self.customers.len() {
            let it = &self.customers[customer];
            let Some(contact_id) = self.diary.contacts[customer].as_ref().filter(|_| it.thread_id.is_none())
            else {
                continue;
            };
            if !it.done && !self.cluster.node.calls.contains_key(contact_id) {
                if it.handler.is_some() {
                    self.happened("call lost");
                }
                self.end_contact(customer);
            }
        }
    }

    /// An agent whose line is dead hears nothing more, and sees on the desktop when the contact is gone or its wrap-up begins.
    pub(super) fn watch_desktops(&mut self) {
        for job in 0..self.diary.jobs.len() {
            let it = &self.diary.jobs[job];
            if !it.open() || !it.is_cut_off() {
                continue;
            }
            let slots = &self.cluster.machine.state().agents[&it.agent.id()].slots;
            match slots.iter().find(|slot| *slot.offer_id() == it.offer_id) {
                Some(Slot::Held(_)) => continue,
                Some(Slot::WrapUp(_)) => self.wrap_up(job),
                None => self.diary.jobs[job].ended_at = self.deadline(job).min(self.now()),
            }
            let deadline = self.deadline(job);
            let it = &mut self.diary.jobs[job];
            it.end_cut(self.cluster.now);
            // An offer that runs out before the crashed node's lease does has rung until then.
            let down = |at| self.diary.process_down.iter().any(|it| it.start == at);
            let rang_out = it.stage().1 == Stage::Ring && it.ended_at == deadline;
            it.cut_off.retain(|cut| !rang_out || down(cut.start) || cut.start + LAPSES_AFTER < deadline);
        }
    }

    pub(super) fn heartbeat(&mut self, agent: Agent) {
        self.keep_session(agent);
        self.cue(SESSION_LEASE - Millis(500), Cue::Heartbeat(agent));
    }

    fn keep_session(&mut self, agent: Agent) {
        if !self.desktop_dead(agent) {
            let session_id = self.sessions[agent as usize].clone();
            self.cluster.apply(Action::KeepSession { agent_id: agent.id(), session_id }).unwrap();
        }
    }

    pub(super) fn desktop_dead(&self, agent: Agent) -> bool {
        self.diary.dead_desktops.iter().any(|(of, span)| *of == agent && span.end == OPEN)
    }

    pub(super) fn kill_desktop(&mut self, agent: Agent, span: Millis) {
        if self.desktop_dead(agent) {
            return;
        }
        if self.diary.jobs.iter().any(|it| it.agent == agent && it.open() && it.stage().1 == Stage::Written) {
            self.happened("dead desktop during written work");
        }
        self.keep_session(agent);
        self.diary.dead_desktops.push((agent, self.now()..OPEN));
        self.cue(span, Cue::DesktopReturns(agent));
    }

    /// Time in which the process is down does not count against the lease. The desktop stays away until the lease has expired.
    pub(super) fn revive_desktop(&mut self, agent: Agent) {
        let now = self.now();
        if self.diary.process_down.last().is_some_and(|it| now <= it.end + SESSION_LEASE) {
            return self.cue(Millis(1_000), Cue::DesktopReturns(agent));
        }
        self.diary
            .dead_desktops
            .iter_mut()
            .filter(|it| it.0 == agent)
            .for_each(|(_, it)| it.end = it.end.min(now));
        self.keep_session(agent);
        self.tell_presence(agent);
    }
}
