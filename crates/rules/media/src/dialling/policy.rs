//! The one decision whether a call may go to a carrier (ADR 0117). Media dials an external number only with its [`DialPermit`].

use std::collections::BTreeMap;

use jiff::civil::Date;
use trunkline_directory_rules::{Directory, NumberRefusal, NumberSource};
use trunkline_model::facts::calendar::day_of;
use trunkline_model::facts::{CallFailure, CallLimits};
use trunkline_model::vocabulary::{AgentId, CallerDigest, CompanyId, LegId, PhoneNumber, QueueId, Timestamp};

use crate::input::{CallSignal, Input};

/// Why a number is dialled.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum CallKind {
    /// An exit of a queue or a flow, or overflow to the client's own centre.
    Exit,
    Interpreter,
    Campaign,
    Manual(AgentId),
    /// A transfer or a consultation, from a desk or a phone.
    Transfer(AgentId),
    /// A callback that an agent or a program has scheduled, with the agent that makes it.
    ScheduledCallback(Option<AgentId>),
    /// A callback that the caller has asked for.
    RequestedCallback,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DialRequest {
    pub kind: CallKind,
    pub company_id: CompanyId,
    pub queue_id: QueueId,
    pub number: PhoneNumber,
}

impl DialRequest {
    /// The agent towards whose daily limit the call counts.
    pub fn agent_id(&self) -> Option<&AgentId> {
        match &self.kind {
            CallKind::Manual(it) | CallKind::Transfer(it) => Some(it),
            CallKind::ScheduledCallback(it) => it.as_ref(),
            CallKind::Exit | CallKind::Interpreter | CallKind::Campaign | CallKind::RequestedCallback => None,
        }
    }

    /// The number towards whose daily limit the call counts. A campaign's rules limit its attempts themselves.
    pub fn number_digest(&self) -> Option<CallerDigest> {
        let counts = !matches!(self.source(), NumberSource::Configured);
        counts.then(|| CallerDigest::of(&self.company_id, &self.number))
    }

    fn source(&self) -> NumberSource<'_> {
        match self.kind {
            CallKind::Exit | CallKind::Interpreter | CallKind::Campaign => NumberSource::Configured,
            CallKind::Manual(_) | CallKind::Transfer(_) => NumberSource::Agent,
            CallKind::ScheduledCallback(_) | CallKind::RequestedCallback => {
                NumberSource::Customer(&self.company_id)
            }
        }
    }
}

/// Today's calls by one agent, and to one number.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct DailyCounts {
    pub agent_count: u32,
    pub number_count: u32,
}

/// What the decision needs besides this node's own counts.
pub struct DialContext<'a> {
    pub directory: &'a Directory,
    pub now: Timestamp,
    /// The sum over the other media nodes.
    pub elsewhere: DailyCounts,
    pub line_free: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum DialDenial {
    #[error(transparent)]
    Number(#[from] NumberRefusal),
    #[error("the agent has reached today's limit of calls, operator.call_limits.calls_per_agent")]
    AgentLimit,
    #[error("the number has reached today's limit of calls, operator.call_limits.calls_per_number")]
    NumberLimit,
    #[error("all lines of the trunks are in use")]
    NoLine,
    #[error("the dialler has not allowed this call")]
    NotCleared,
}

impl DialDenial {
    pub const fn code(self) -> &'static str {
        match self {
            Self::Number(_) => "NUMBER_NOT_ALLOWED",
            Self::AgentLimit => "AGENT_CALL_LIMIT",
            Self::NumberLimit => "NUMBER_CALL_LIMIT",
            Self::NoLine => "NO_LINE",
            Self::NotCleared => "CALL_NOT_ALLOWED",
        }
    }

    pub const fn sip_status(self) -> u16 {
        if matches!(self, Self::NoLine) { 503 } else { 403 }
    }

    /// What the contact is told of its call. A callback to a forbidden number is called off, and any other uses up no attempt.
    pub fn input(self, kind: &CallKind, leg_id: LegId) -> Input {
        let failure = match (self, kind) {
            (Self::Number(_), CallKind::ScheduledCallback(_) | CallKind::RequestedCallback) => {
                return Input::Closed;
            }
            (Self::Number(_), _) => CallFailure::Refused,
            _ => CallFailure::Unreachable,
        };
        Input::Called { leg_id, signal: CallSignal::Failed(failure) }
    }
}

/// The right to one call. Only [`DialPolicy::permit`] makes one, and dialling consumes it.
#[derive(Debug)]
pub struct DialPermit(PhoneNumber);

impl DialPermit {
    pub fn number(&self) -> &PhoneNumber {
        &self.0
    }
}

/// What an alert about a daily limit names. A number is personal data, so its alert names the queue.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum LimitSubject {
    Agent(AgentId),
    Queue(QueueId),
}

impl LimitSubject {
    fn count_max(&self, limits: CallLimits) -> u32 {
        match self {
            Self::Agent(_) => limits.agent_count_max,
            Self::Queue(_) => limits.number_count_max,
        }
    }
}

/// One media node's calls of the operator's present day.
#[derive(Debug, Default)]
pub struct DialPolicy {
    day: Option<Date>,
    by_agent: BTreeMap<AgentId, u32>,
    by_number: BTreeMap<CallerDigest, u32>,
    /// When each limit was reached, and what it was then.
    reached: BTreeMap<LimitSubject, (Timestamp, u32)>,
    unreported: Vec<LimitSubject>,
}

impl DialPolicy {
    /// Decides without counting, so that an agent is refused before its caller is moved.
    ///
    /// # Errors
    /// Why [`Self::permit`] would refuse the call now.
    pub fn check(&mut self, request: &DialRequest, context: &DialContext<'_>) -> Result<(), DialDenial> {
        context.directory.check_number(&request.number, request.source(), context.now)?;
        self.check_limits(request, context)?;
        context.line_free.then_some(()).ok_or(DialDenial::NoLine)
    }

    /// Decides, and counts the call. `cleared` says that the dialler has just allowed it (ADR 0077).
    ///
    /// # Errors
    /// Why the call is not made.
    pub fn permit(
        &mut self,
        request: &DialRequest,
        context: &DialContext<'_>,
        cleared: bool,
    ) -> Result<DialPermit, DialDenial> {
        match request.kind {
            CallKind::Campaign | CallKind::Manual(_) | CallKind::ScheduledCallback(_) if !cleared => {
                return Err(DialDenial::NotCleared);
            }
            _ => self.check(request, context)?,
        }
        request.agent_id().inspect(|it| *self.by_agent.entry((*it).clone()).or_default() += 1);
        request.number_digest().inspect(|it| *self.by_number.entry(*it).or_default() += 1);
        // The last call that a limit allows raises its alert.
        self.check_limits(request, context).ok();
        Ok(DialPermit(request.number.clone()))
    }

    fn check_limits(&mut self, request: &DialRequest, context: &DialContext<'_>) -> Result<(), DialDenial> {
        let DialContext { directory, now, elsewhere, .. } = *context;
        let own = self.counts(directory, now, request.agent_id(), request.number_digest());
        let limits = directory.call_limits(now);
        let agent = request
            .agent_id()
            .filter(|_| own.agent_count + elsewhere.agent_count >= limits.agent_count_max)
            .map(|it| (LimitSubject::Agent(it.clone()), DialDenial::AgentLimit));
        let number = (own.number_count + elsewhere.number_count >= limits.number_count_max
            && !directory.names_number(&request.company_id, &request.number, now))
        .then(|| (LimitSubject::Queue(request.queue_id.clone()), DialDenial::NumberLimit));
        let mut result = Ok(());
        for (subject, denial) in agent.into_iter().chain(number) {
            let count_max = subject.count_max(limits);
            if self.reached.get(&subject).is_none_or(|(_, then)| *then != count_max) {
                self.reached.insert(subject.clone(), (now, count_max));
                self.unreported.push(subject);
            }
            result = result.and(Err(denial));
        }
        result
    }

    pub fn counts(
        &mut self,
        directory: &Directory,
        now: Timestamp,
        agent_id: Option<&AgentId>,
        number: Option<CallerDigest>,
    ) -> DailyCounts {
        self.turn_day(directory, now);
        DailyCounts {
            agent_count: agent_id.and_then(|it| self.by_agent.get(it)).copied().unwrap_or_default(),
            number_count: number.and_then(|it| self.by_number.get(&it)).copied().unwrap_or_default(),
        }
    }

    /// The limits that were reached today and have not been raised since, each with its time.
    pub fn reached(&mut self, directory: &Directory, now: Timestamp) -> Vec<(LimitSubject, Timestamp)> {
        self.turn_day(directory, now);
        let limits = directory.call_limits(now);
        let standing = self.reached.iter().filter(|(subject, (_, then))| subject.count_max(limits) <= *then);
        standing.map(|(subject, (at, _))| (subject.clone(), *at)).collect()
    }

    /// The limits that were reached since the last call of this method.
    pub fn take_unreported(&mut self) -> Vec<LimitSubject> {
        std::mem::take(&mut self.unreported)
    }

    fn turn_day(&mut self, directory: &Directory, now: Timestamp) {
        let day = Some(day_of(now, directory.operator(now).map_or("UTC", |it| &it.time_zone)));
        if day != self.day {
            *self = Self { day, ..Self::default() };
        }
    }
}

#[cfg(test)]
mod tests {
    use trunkline_model::facts::{CallRule, DirectoryFact, Flow, Operator};
    use trunkline_model::kernel::Decider;
    use trunkline_model::samples::{self, id, phone};
    use trunkline_model::vocabulary::{Destination, Millis, OutsideNumber};

    use super::DialDenial::{AgentLimit, NoLine, NotCleared, Number, NumberLimit};
    use super::*;

    /// 23:00 in Berlin.
    const EVENING: Timestamp = Timestamp(22 * 3_600_000);
    const BACK_OFFICE: &str = "+493055500001";
    const NIGHT_LINE: &str = "+493055500002";

    struct Desk {
        directory: Directory,
        policy: DialPolicy,
        now: Timestamp,
        elsewhere: DailyCounts,
        line_free: bool,
    }

    fn operator(agent_count_max: u32, number_count_max: u32) -> DirectoryFact {
        let rules = [("+49", true), ("+49180", false), (BACK_OFFICE, true)];
        DirectoryFact::OperatorDefined(Operator {
            time_zone: "Europe/Berlin".to_owned(),
            call_rules: rules.map(|(prefix, allowed)| CallRule { prefix: prefix.to_owned(), allowed }).into(),
            call_limits: CallLimits { agent_count_max, number_count_max, ..CallLimits::default() },
            ..samples::operator()
        })
    }

    fn request(kind: CallKind, company: &str, number: &str) -> DialRequest {
        DialRequest { kind, company_id: id(company), queue_id: id("que_sales"), number: phone(number) }
    }

    fn manual(agent: &str, number: &str) -> DialRequest {
        request(CallKind::Manual(id(agent)), "cmp_aurora", number)
    }

    impl Desk {
        fn new(agent_count_max: u32, number_count_max: u32) -> Self {
            let (number, otherwise) = (phone(NIGHT_LINE), Destination::end());
            let exit = OutsideNumber { number, trunk_id: None, ring_ms: Millis(5_000), otherwise };
            let closed_to = Some(Destination::Number(Box::new(exit)));
            let flow = Flow { company_id: id("cmp_aurora"), closed_to, ..samples::flow("aurora") };
            let mut directory = Directory::default();
            directory.evolve(&operator(agent_count_max, number_count_max));
            directory.evolve(&DirectoryFact::FlowDefined(flow));
            let (policy, elsewhere) = Default::default();
            Self { directory, policy, now: EVENING, elsewhere, line_free: true }
        }

        fn decide(&mut self, request: &DialRequest, cleared: bool) -> Option<DialDenial> {
            let Self { now, elsewhere, line_free, .. } = *self;
            let context = DialContext { directory: &self.directory, now, elsewhere, line_free };
            self.policy.permit(request, &context, cleared).err()
        }

        fn dial(&mut self, request: &DialRequest) -> Option<DialDenial> {
            self.decide(request, true)
        }

        fn alerts(&mut self) -> Vec<LimitSubject> {
            self.policy.reached(&self.directory, self.now).into_iter().map(|it| it.0).collect()
        }
    }

    #[test]
    fn every_kind_of_call_keeps_to_the_rules_of_numbers_and_to_the_lines() {
        let anna = || id("agt_anna");
        // What a number abroad gets, and whether the call needs the dialler.
        for (kind, abroad, gated) in [
            (CallKind::Exit, None, false),
            (CallKind::Interpreter, None, false),
            (CallKind::Campaign, None, true),
            (CallKind::Manual(anna()), Some(NumberRefusal::NoRule), true),
            (CallKind::Transfer(anna()), Some(NumberRefusal::NoRule), false),
            (CallKind::ScheduledCallback(Some(anna())), Some(NumberRefusal::Foreign), true),
            (CallKind::RequestedCallback, Some(NumberRefusal::Foreign), false),
        ] {
            let (mut desk, to) = (Desk::new(0, 0), |number| request(kind.clone(), "cmp_aurora", number));
            assert_eq!(desk.dial(&to("+491801234567")), Some(Number(NumberRefusal::Barred)), "{kind:?}");
            assert_eq!(desk.dial(&to("+499001234567")), Some(Number(NumberRefusal::Premium)), "{kind:?}");
            assert_eq!(desk.dial(&to("+252611234567")), abroad.map(Number), "{kind:?}");
            assert_eq!(desk.decide(&to("+493055509001"), false), gated.then_some(NotCleared), "{kind:?}");
            desk.line_free = false;
            assert_eq!(desk.dial(&to("+493055509001")), Some(NoLine), "{kind:?}");
        }
    }

    #[test]
    fn an_agent_at_its_limit_on_all_nodes_together_dials_again_after_midnight() {
        let mut desk = Desk::new(3, 0);
        desk.line_free = false;
        assert_eq!(desk.dial(&manual("agt_anna", "+493055509000")), Some(NoLine), "which does not count");
        (desk.line_free, desk.elsewhere.agent_count) = (true, 1);
        assert_eq!(desk.dial(&manual("agt_anna", "+493055509001")), None);
        assert_eq!(desk.alerts(), []);
        let transfer = request(CallKind::Transfer(id("agt_anna")), "cmp_boreal", BACK_OFFICE);
        assert_eq!(desk.dial(&transfer), None);
        assert_eq!(desk.alerts(), [LimitSubject::Agent(id("agt_anna"))]);
        assert_eq!(desk.dial(&manual("agt_anna", "+493055509003")), Some(AgentLimit));
        assert_eq!(desk.policy.take_unreported().len(), 1);
        assert_eq!(desk.dial(&manual("agt_ben", "+493055509003")), None);
        desk.now = EVENING + Millis(3_600_000);
        assert_eq!(desk.alerts(), []);
        assert_eq!(desk.dial(&manual("agt_anna", "+493055509003")), None);
    }

    #[test]
    fn a_number_has_a_limit_for_each_company_unless_the_configuration_names_it() {
        let (mut desk, number) = (Desk::new(0, 2), "+493055509001");
        let callback = |company| request(CallKind::RequestedCallback, company, number);
        assert_eq!([desk.dial(&manual("agt_anna", number)), desk.dial(&callback("cmp_aurora"))], [None; 2]);
        assert_eq!(desk.dial(&manual("agt_ben", number)), Some(NumberLimit));
        assert_eq!(desk.dial(&callback("cmp_aurora")), Some(NumberLimit));
        assert_eq!(desk.dial(&callback("cmp_boreal")), None);
        for named in [BACK_OFFICE, NIGHT_LINE] {
            assert_eq!([0; 3].map(|_| desk.dial(&manual("agt_anna", named))), [None; 3], "{named}");
        }
        assert_eq!(desk.alerts(), [LimitSubject::Queue(id("que_sales"))]);
        desk.directory.evolve(&operator(0, 4));
        assert_eq!(desk.dial(&callback("cmp_aurora")), None);
        assert_eq!(desk.alerts(), []);
    }
}
