/** Every view and its address: the path names the page, the query holds zone, filters and selection. */

import {
  createRoute,
  createRouter,
  lazyRouteComponent,
  Navigate,
  redirect,
  stringifySearchWith,
} from '@tanstack/react-router';

import { clientRoutes } from './routes/clientRoutes';
import { Home } from './routes/Home';
import { Administrator, Operator } from './routes/Operator';
import { PageFailed } from './routes/PageFailed';
import { root, settingsPages } from './routes/root';
import { values } from './searchValues';

const home = createRoute({ getParentRoute: () => root, path: '/', component: Home });

const welcome = createRoute({
  getParentRoute: () => root,
  path: '/welcome',
  component: lazyRouteComponent(() => import('./signIn/Welcome'), 'Welcome'),
});

const operator = createRoute({ getParentRoute: () => root, id: 'operator', component: Operator });
const floor = createRoute({
  getParentRoute: () => operator,
  path: '/floor',
  validateSearch: values('site', 'channel', 'team', 'queues', 'q', 'state', 'skill', 'able', 'add', 'sort', 'agent'),
  component: lazyRouteComponent(() => import('../pages/floor/Floor'), 'Floor'),
});
const wallboard = createRoute({
  getParentRoute: () => operator,
  path: '/wallboard',
  validateSearch: values('team', 'site'),
  component: lazyRouteComponent(() => import('../pages/floor/Wallboard'), 'Wallboard'),
});
const queue = createRoute({
  getParentRoute: () => operator,
  path: '/queues/$queue',
  validateSearch: values('contact'),
  component: lazyRouteComponent(() => import('../pages/floor/queue/QueuePage'), 'QueuePage'),
});
const allCampaigns = createRoute({
  getParentRoute: () => operator,
  path: '/campaigns',
  component: lazyRouteComponent(() => import('../pages/campaigns/Campaigns'), 'Campaigns'),
});
const intraday = createRoute({
  getParentRoute: () => operator,
  path: '/intraday',
  validateSearch: values('add'),
  component: lazyRouteComponent(() => import('../pages/floor/Intraday'), 'Intraday'),
});
const schedule = createRoute({
  getParentRoute: () => operator,
  path: '/schedule',
  validateSearch: values('group', 'week', 'day', 'view', 'skill', 'month'),
  component: lazyRouteComponent(() => import('../pages/schedule/Schedule'), 'Schedule'),
});
const plannerForecast = createRoute({
  getParentRoute: () => operator,
  path: '/schedule/forecast',
  validateSearch: values('queue', 'week'),
  component: lazyRouteComponent(() => import('../pages/forecast/Forecast'), 'PlannerForecast'),
});
const whatIf = createRoute({
  getParentRoute: () => operator,
  path: '/schedule/what-if',
  validateSearch: values('group', 'week', 'day'),
  component: lazyRouteComponent(() => import('../pages/forecast/WhatIf'), 'WhatIf'),
});
const hiringPlan = createRoute({
  getParentRoute: () => operator,
  path: '/schedule/hiring',
  // The page reads its assumptions itself, which keeps their names out of the first script.
  validateSearch: values('group', 'money'),
  component: lazyRouteComponent(() => import('../pages/forecast/hiring/Hiring'), 'Hiring'),
});
const planningRules = createRoute({
  getParentRoute: () => operator,
  path: '/schedule/rules',
  component: lazyRouteComponent(settingsPages, 'PlanningRules'),
});
const audioQuality = createRoute({
  getParentRoute: () => operator,
  path: '/audio-quality',
  validateSearch: values('from', 'to'),
  component: lazyRouteComponent(() => import('../report/audio/AudioQualityReport'), 'AudioQualityReport'),
});
const administrator = createRoute({ getParentRoute: () => root, id: 'administrator', component: Administrator });
const setup = createRoute({
  getParentRoute: () => administrator,
  path: '/setup',
  validateSearch: values('id', 'q', 'kind', 'team', 'site', 'skill', 'queue', 'view'),
  component: lazyRouteComponent(() => import('../pages/admin/Setup'), 'Setup'),
});
const firstSection = createRoute({
  getParentRoute: () => setup,
  path: '/',
  component: () => <Navigate to="/setup/start" replace />,
});
const start = createRoute({
  getParentRoute: () => setup,
  path: '/start',
  component: lazyRouteComponent(() => import('../pages/admin/start/Start'), 'Start'),
});
const section = createRoute({
  getParentRoute: () => setup,
  path: '/$section',
  component: lazyRouteComponent(() => import('../pages/admin/lists/Section'), 'Section'),
});
const agents = createRoute({
  getParentRoute: () => setup,
  path: '/agents',
  component: lazyRouteComponent(() => import('../pages/admin/agents/Agents'), 'Agents'),
});
const agentImport = createRoute({
  getParentRoute: () => setup,
  path: '/import',
  component: lazyRouteComponent(() => import('../pages/admin/agents/Import'), 'Import'),
});
const clients = createRoute({
  getParentRoute: () => setup,
  path: '/clients',
  component: lazyRouteComponent(() => import('../pages/admin/clients/Clients'), 'Clients'),
});
const flows = createRoute({
  getParentRoute: () => setup,
  path: '/flows',
  component: lazyRouteComponent(() => import('../pages/admin/flows/Flows'), 'Flows'),
});
const integrations = createRoute({
  getParentRoute: () => setup,
  path: '/integrations',
  component: lazyRouteComponent(() => import('../pages/admin/integrations/Integrations'), 'Integrations'),
});
const movingIn = createRoute({
  getParentRoute: () => setup,
  path: '/moving-in',
  component: lazyRouteComponent(() => import('../pages/admin/movingIn/MovingIn'), 'MovingIn'),
});
const campaignSetup = createRoute({
  getParentRoute: () => setup,
  path: '/campaigns',
  component: lazyRouteComponent(() => import('../pages/admin/campaigns/CampaignSetup'), 'CampaignSetup'),
});
const revisions = createRoute({
  getParentRoute: () => setup,
  path: '/revisions',
  component: lazyRouteComponent(() => import('../pages/admin/history/Revisions'), 'Revisions'),
});
const configuration = createRoute({
  getParentRoute: () => setup,
  path: '/document',
  component: lazyRouteComponent(() => import('../pages/admin/document/Configuration'), 'Configuration'),
});
const keys = createRoute({
  getParentRoute: () => setup,
  path: '/access',
  validateSearch: values('person'),
  component: lazyRouteComponent(() => import('../pages/admin/access/PeopleAndKeys'), 'PeopleAndKeys'),
});
const privacy = createRoute({
  getParentRoute: () => setup,
  path: '/privacy',
  component: lazyRouteComponent(() => import('../pages/admin/privacy/Privacy'), 'Privacy'),
});
const audit = createRoute({
  getParentRoute: () => setup,
  path: '/audit',
  validateSearch: values('from', 'to', 'action', 'actor', 'subject'),
  component: lazyRouteComponent(() => import('../pages/admin/audit/Audit'), 'Audit'),
});
const ofSetup = [
  firstSection,
  start,
  section,
  agents,
  agentImport,
  clients,
  flows,
  integrations,
  movingIn,
  campaignSetup,
  revisions,
  configuration,
  keys,
  privacy,
  audit,
];
/** Keeps the bookmarks of a page that had another address. */
const moved = <From extends string>(from: From, to: string) =>
  createRoute({
    getParentRoute: () => administrator,
    path: from,
    beforeLoad: ({ location }) => {
      throw redirect({ href: to + location.searchStr, replace: true });
    },
  });
const movedPages = [
  moved('/admin/configuration', '/setup/document'),
  moved('/admin/keys', '/setup/access'),
  moved('/admin/audit', '/setup/audit'),
];
const margin = createRoute({
  getParentRoute: () => administrator,
  path: '/margin',
  validateSearch: values('month'),
  component: lazyRouteComponent(() => import('../pages/billing/Margin'), 'Margin'),
});
const billing = createRoute({
  getParentRoute: () => administrator,
  path: '/admin/billing',
  validateSearch: values('month'),
  component: lazyRouteComponent(() => import('../pages/billing/Billing'), 'Billing'),
});

const desk = createRoute({
  getParentRoute: () => root,
  path: '/desk',
  validateSearch: values('agent'),
  component: lazyRouteComponent(() => import('../pages/desk/Desk'), 'Desk'),
});

const cases = createRoute({
  getParentRoute: () => root,
  path: '/cases',
  validateSearch: values('view', 'of', 'tag', 'thread'),
  component: lazyRouteComponent(() => import('../pages/cases/Cases'), 'Cases'),
});

const knowledge = createRoute({
  getParentRoute: () => root,
  path: '/knowledge',
  validateSearch: values('of', 'id'),
  component: lazyRouteComponent(() => import('../pages/knowledge/agent/Knowledge'), 'Knowledge'),
});

const exams = createRoute({
  getParentRoute: () => root,
  path: '/exams',
  component: lazyRouteComponent(() => import('../pages/oversight/Exams'), 'Exams'),
});

const myShifts = createRoute({
  getParentRoute: () => root,
  path: '/my-shifts',
  component: lazyRouteComponent(() => import('../pages/schedule/MyShifts'), 'MyShifts'),
});

const assignments = createRoute({
  getParentRoute: () => root,
  path: '/quality',
  component: lazyRouteComponent(() => import('../pages/quality/Assignments'), 'Assignments'),
});
const appeals = createRoute({
  getParentRoute: () => root,
  path: '/quality/appeals',
  component: lazyRouteComponent(() => import('../pages/quality/Assignments'), 'Appeals'),
});
const kpis = createRoute({
  getParentRoute: () => root,
  path: '/quality/kpis',
  validateSearch: values('month', 'agent'),
  component: lazyRouteComponent(() => import('../pages/quality/Kpis'), 'Kpis'),
});
const scorecards = createRoute({
  getParentRoute: () => root,
  path: '/quality/scorecards',
  component: lazyRouteComponent(settingsPages, 'Scorecards'),
});
const myQuality = createRoute({
  getParentRoute: () => root,
  path: '/my-quality',
  validateSearch: values('month'),
  component: lazyRouteComponent(() => import('../pages/quality/MyQuality'), 'MyQuality'),
});

const doNotCall = createRoute({
  getParentRoute: () => root,
  path: '/do-not-call',
  validateSearch: values('list'),
  component: lazyRouteComponent(() => import('../pages/campaigns/doNotCall/DoNotCallPage'), 'DoNotCallPage'),
});

const myDay = createRoute({
  getParentRoute: () => root,
  path: '/my-day',
  validateSearch: values('agent'),
  component: lazyRouteComponent(() => import('../pages/desk/MyDay'), 'MyDay'),
});

export const router = createRouter({
  routeTree: root.addChildren([
    home,
    welcome,
    desk,
    cases,
    knowledge,
    exams,
    myDay,
    myQuality,
    assignments,
    appeals,
    doNotCall,
    kpis,
    scorecards,
    myShifts,
    operator.addChildren([
      floor,
      allCampaigns,
      wallboard,
      queue,
      intraday,
      schedule,
      plannerForecast,
      whatIf,
      hiringPlan,
      planningRules,
      audioQuality,
    ]),
    administrator.addChildren([...movedPages, setup.addChildren(ofSetup), billing, margin]),
    clientRoutes,
  ]),
  // All values are texts, and stand in the address as they are.
  stringifySearch: stringifySearchWith(JSON.stringify),
  defaultPreload: 'intent',
  defaultErrorComponent: PageFailed,
  scrollRestoration: true,
});

declare module '@tanstack/react-router' {
  interface Register {
    router: typeof router;
  }
}
