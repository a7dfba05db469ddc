//! Decides whether a client may use a route: by the route's permission, and by the scope of the client's grant.

use trunkline_directory_rules::GrantScope;
use trunkline_runtime_host::credentials::Caller;

use crate::surface::Route;

/// How far a client reaches on a route.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Reach {
    /// Everything there.
    All,
    /// Its own companies.
    Companies,
    /// Its own agent, or its saved views.
    Itself,
    Nothing,
}

use Reach::{All, Companies as Own, Itself, Nothing as No};

/// How far a client reaches on a route. A limited grant reaches only routes whose requests can be held to its scope.
pub(crate) fn reach(caller: &Caller, route: &Route) -> Reach {
    let grant = caller.grant();
    match grant.scope {
        _ if !grant.allows(route.permission) => No,
        GrantScope::Everything => All,
        GrantScope::OwnCompanies if route.company_scoped() => Own,
        GrantScope::OwnCompanies if route.person_scoped() => Itself,
        GrantScope::OwnAgent if route.agent_scoped() => Itself,
        GrantScope::OwnCompanies | GrantScope::OwnAgent => No,
    }
}

/// Whether a client may use a route, as far as its path says.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Access {
    Granted,
    /// The client sees that it is there, and its role does not allow it.
    Forbidden,
    /// The route appears not to exist for this client.
    Hidden,
}

/// Decides by the company that the path or the request names.
pub(crate) fn access(caller: &Caller, route: &Route, company_id: Option<&str>) -> Access {
    let sees = company_id.is_some_and(|company_id| caller.sees(company_id));
    match (reach(caller, route), caller) {
        (All | Itself, _) => Access::Granted,
        (Own, _) if sees => Access::Granted,
        (No, Caller::Person(person)) if sees || person.role.limitable() => Access::Forbidden,
        (Own | No, _) => Access::Hidden,
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use http::Method;
    use trunkline_model::facts::Role;
    use trunkline_model::samples;

    use super::*;
    use crate::surface::Surface;

    fn caller(role: Role) -> Caller {
        Caller::Person(Arc::new(samples::person("ines", role)))
    }

    /// Checks every route, including future ones.
    #[test]
    fn no_route_shows_a_client_another_company_or_lets_a_reader_change_more_than_views() {
        let surface = Surface::of_schemas().unwrap();
        for route in &surface.routes {
            let name = format!("{} {}", route.method, route.template);
            let of = |role, company_id| access(&caller(role), route, Some(company_id));
            for role in [Role::Agent, Role::Manager, Role::Reader] {
                let other = of(role, "cmp_boreal");
                assert!(other == Access::Hidden || reach(&caller(role), route) == Itself, "{name} {role:?}");
            }
            for company_id in ["cmp_aurora", "cmp_boreal"] {
                let clients = ["approvals.decide", "trials.decide", "evaluations.appeal"]
                    .contains(&route.permission.as_str());
                let expected = if clients { Access::Forbidden } else { Access::Granted };
                assert_eq!(of(Role::Administrator, company_id), expected, "{name}");
                // A search is a POST only because its words must not be in a URL.
                if route.method != Method::GET
                    && !["SaveView", "DeleteView", "SearchArticles"].contains(&route.rpc.name())
                {
                    assert_ne!(of(Role::Reader, company_id), Access::Granted, "{name}");
                }
                if ["/v1/directory", "/v1/billing", "/v1/raft", "/v1/people", "/v1/keys"]
                    .iter()
                    .any(|it| route.template.starts_with(it))
                    && route.method != Method::GET
                {
                    assert_eq!(of(Role::Supervisor, company_id), Access::Forbidden, "{name}");
                }
            }
        }
    }

    #[test]
    fn each_role_and_key_reaches_as_far_as_its_work() {
        let surface = Surface::of_schemas().unwrap();
        let roles = [Role::Supervisor, Role::Agent, Role::Manager, Role::Reader];
        let callers: Vec<_> =
            roles.map(caller).into_iter().chain([Caller::Company(samples::id("cmp_aurora"))]).collect();
        for (rpcs, expected) in [
            (
                "GetReport ListContacts ListVoicemails GetInvoice GetExportFile ListCompanyNames",
                [All, No, Own, Own, Own],
            ),
            (
                "GetRecording GetSummary RequestSummary GetVoicemail CreateExport DeleteSchedule",
                [All, No, Own, No, Own],
            ),
            ("OpenDispute WithdrawDispute", [No, No, Own, No, Own]),
            ("GetOwnCall GetOwnRecording GetOwnTranscript", [No, Itself, No, No, No]),
            ("OpenContact CloseContact ScheduleCallback", [All, No, No, No, Own]),
            (
                "GoReady PlaceCall TransferCall GetDeskContact WatchAgents ListNames",
                [All, Itself, No, No, No],
            ),
            (
                "ForcePresence ListenToCall TakeOverCall PullContact ListAgents ListTimesheets GetBillingState",
                [All, No, No, No, No],
            ),
            (
                "IssueInvoice AnswerDispute GetMargin ApplyDirectory ListPeople ListAuditEntries AddVoter",
                [No; 5],
            ),
            (
                "ChangeQualitySettings PreviewForm ChangeScorecardSettings ChangePlanningSettings",
                [All, No, No, No, No],
            ),
            ("ListViews SaveView DeleteView", [All, No, Itself, Itself, No]),
            ("GetExamSettings ChangeExamSettings", [No; 5]),
            ("StoreSecret ListSecrets RemoveSecret SendInvitation GetSetupStatus", [No; 5]),
            (
                "GetMailboxSignIn StartMailboxSignIn FinishMailboxSignIn GetFetchedTemplates FetchTemplates",
                [No; 5],
            ),
        ] {
            for rpc in rpcs.split(' ') {
                let route = surface.routes.iter().find(|it| it.rpc.name() == rpc).unwrap();
                assert_eq!(callers.iter().map(|it| reach(it, route)).collect::<Vec<_>>(), expected, "{rpc}");
                assert_eq!(reach(&Caller::Operator, route), All, "{rpc}");
            }
        }
    }
}
