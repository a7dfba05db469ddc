/** The views of one client, whose addresses begin with its id. */

import { createRoute, lazyRouteComponent, stripSearchParams } from '@tanstack/react-router';

import { values } from '../searchValues';
import { Company } from './Company';
import { root, settingsPages } from './root';

const company = createRoute({
  getParentRoute: () => root,
  path: '/$company',
  component: Company,
  // The path names the client.
  search: { middlewares: [stripSearchParams<{ client?: string }>(['client'])] },
});
const overview = createRoute({
  getParentRoute: () => company,
  path: '/',
  validateSearch: values('month'),
  component: lazyRouteComponent(() => import('../../pages/client/overview/Overview'), 'Overview'),
});
const live = createRoute({
  getParentRoute: () => company,
  path: '/live',
  component: lazyRouteComponent(() => import('../../pages/client/live/Live'), 'Live'),
});
const reports = createRoute({
  getParentRoute: () => company,
  path: '/reports',
  validateSearch: values('from', 'to', 'step', 'queue', 'agent', 'asof', 'period', 'channel'),
  component: lazyRouteComponent(() => import('../../pages/client/reports/Reports'), 'Reports'),
});
const forecast = createRoute({
  getParentRoute: () => company,
  path: '/forecast',
  validateSearch: values('queue', 'week'),
  component: lazyRouteComponent(() => import('../../pages/forecast/Forecast'), 'ClientForecast'),
});
const day = createRoute({
  getParentRoute: () => company,
  path: '/days/$day',
  validateSearch: values('term'),
  component: lazyRouteComponent(() => import('../../pages/client/days/Day'), 'Day'),
});
const calls = createRoute({
  getParentRoute: () => company,
  path: '/calls',
  validateSearch: values(
    'from',
    'to',
    'queue',
    'agent',
    'outcome',
    'channel',
    'origin',
    'result',
    'figure',
    'term',
    'caller',
    'longer',
    'within',
    'period',
    'without',
  ),
  component: lazyRouteComponent(() => import('../../pages/client/calls/Calls'), 'Calls'),
});
const contactPages = () => import('../../pages/client/calls/Call');
const call = createRoute({
  getParentRoute: () => company,
  path: '/calls/$contact',
  validateSearch: values('message', 'recording', 'at'),
  component: lazyRouteComponent(contactPages, 'Call'),
});
const thread = createRoute({
  getParentRoute: () => company,
  path: '/threads/$thread',
  validateSearch: values('message'),
  component: lazyRouteComponent(contactPages, 'ThreadPage'),
});
const callbacks = createRoute({
  getParentRoute: () => company,
  path: '/callbacks',
  component: lazyRouteComponent(() => import('../../pages/client/calls/Callbacks'), 'Callbacks'),
});
const speech = createRoute({
  getParentRoute: () => company,
  path: '/calls/speech',
  validateSearch: values('from', 'to'),
  component: lazyRouteComponent(() => import('../../pages/client/calls/Speech'), 'Speech'),
});
const quality = createRoute({
  getParentRoute: () => company,
  path: '/quality',
  validateSearch: values('month', 'figure', 'reason', 'agent', 'bot', 'flow'),
  component: lazyRouteComponent(() => import('../../pages/quality/ClientQuality'), 'ClientQuality'),
});
const evaluation = createRoute({
  getParentRoute: () => company,
  path: '/quality/$contact/$evaluation',
  component: lazyRouteComponent(() => import('../../pages/quality/EvaluationPage'), 'EvaluationPage'),
});
const calibrations = createRoute({
  getParentRoute: () => company,
  path: '/calibrations',
  component: lazyRouteComponent(() => import('../../pages/quality/Calibrations'), 'Calibrations'),
});
const calibration = createRoute({
  getParentRoute: () => company,
  path: '/quality/$contact/calibrations/$calibration',
  component: lazyRouteComponent(() => import('../../pages/quality/CalibrationPage'), 'CalibrationPage'),
});
const forms = createRoute({
  getParentRoute: () => company,
  path: '/forms',
  validateSearch: values('id'),
  component: lazyRouteComponent(() => import('../../pages/quality/forms/Forms'), 'Forms'),
});
const reasons = createRoute({
  getParentRoute: () => company,
  path: '/reasons',
  component: lazyRouteComponent(settingsPages, 'ContactReasons'),
});
const phrases = createRoute({
  getParentRoute: () => company,
  path: '/phrases',
  component: lazyRouteComponent(settingsPages, 'Phrases'),
});
const exam = createRoute({
  getParentRoute: () => company,
  path: '/exam',
  component: lazyRouteComponent(settingsPages, 'Exam'),
});
const wall = createRoute({
  getParentRoute: () => company,
  path: '/wall',
  component: lazyRouteComponent(() => import('../../pages/client/live/Wall'), 'Wall'),
});
const exports = createRoute({
  getParentRoute: () => company,
  path: '/exports',
  validateSearch: values('from', 'to'),
  component: lazyRouteComponent(() => import('../../pages/client/exports/Exports'), 'Exports'),
});
const agreement = createRoute({
  getParentRoute: () => company,
  path: '/agreement',
  validateSearch: values('on'),
  component: lazyRouteComponent(() => import('../../pages/client/agreement/Agreement'), 'Agreement'),
});
const approvals = createRoute({
  getParentRoute: () => company,
  path: '/agreement/approvals',
  component: lazyRouteComponent(() => import('../../pages/oversight/Approvals'), 'Approvals'),
});
const trial = createRoute({
  getParentRoute: () => company,
  path: '/agreement/trial',
  component: lazyRouteComponent(() => import('../../pages/oversight/TrialPage'), 'TrialPage'),
});
const certifications = createRoute({
  getParentRoute: () => company,
  path: '/agreement/certifications',
  component: lazyRouteComponent(() => import('../../pages/oversight/Certifications'), 'Certifications'),
});
const knowledgeBase = createRoute({
  getParentRoute: () => company,
  path: '/knowledge',
  validateSearch: values('view', 'id', 'version', 'from', 'to'),
  component: lazyRouteComponent(() => import('../../pages/knowledge/staff/KnowledgeBase'), 'KnowledgeBase'),
});
const invoices = createRoute({
  getParentRoute: () => company,
  path: '/invoices',
  component: lazyRouteComponent(() => import('../../pages/client/invoices/Invoices'), 'Invoices'),
});
const invoice = createRoute({
  getParentRoute: () => company,
  path: '/invoices/$month',
  validateSearch: values('line', 'item'),
  component: lazyRouteComponent(() => import('../../pages/client/invoices/InvoicePage'), 'InvoicePage'),
});
const reconciliation = createRoute({
  getParentRoute: () => company,
  path: '/invoices/$month/reconciliation',
  validateSearch: values('row'),
  component: lazyRouteComponent(() => import('../../pages/client/reconciliation/Reconciliation'), 'Reconciliation'),
});
const disputes = createRoute({
  getParentRoute: () => company,
  path: '/disputes',
  component: lazyRouteComponent(() => import('../../pages/client/invoices/Disputes'), 'Disputes'),
});
const dispute = createRoute({
  getParentRoute: () => company,
  path: '/disputes/$dispute',
  component: lazyRouteComponent(() => import('../../pages/client/invoices/DisputePage'), 'DisputePage'),
});

const campaigns = createRoute({
  getParentRoute: () => company,
  path: '/campaigns',
  validateSearch: values('list'),
  component: lazyRouteComponent(() => import('../../pages/campaigns/Campaigns'), 'Campaigns'),
});
const campaign = createRoute({
  getParentRoute: () => company,
  path: '/campaigns/$campaign',
  component: lazyRouteComponent(() => import('../../pages/campaigns/CampaignPage'), 'CampaignPage'),
});
const leadLists = createRoute({
  getParentRoute: () => company,
  path: '/campaigns/$campaign/lists',
  validateSearch: values('list', 'fate', 'filter', 'recycle'),
  component: lazyRouteComponent(() => import('../../pages/campaigns/Lists'), 'Lists'),
});
const leadCallbacks = createRoute({
  getParentRoute: () => company,
  path: '/campaigns/$campaign/callbacks',
  component: lazyRouteComponent(() => import('../../pages/campaigns/steering/Callbacks'), 'Callbacks'),
});
const compliance = createRoute({
  getParentRoute: () => company,
  path: '/campaigns/$campaign/compliance',
  validateSearch: values('from', 'to'),
  component: lazyRouteComponent(() => import('../../pages/campaigns/Compliance'), 'Compliance'),
});
const campaignSettings = createRoute({
  getParentRoute: () => company,
  path: '/campaigns/$campaign/settings',
  component: lazyRouteComponent(() => import('../../pages/campaigns/Settings'), 'Settings'),
});

export const clientRoutes = company.addChildren([
  campaigns,
  campaign,
  leadLists,
  leadCallbacks,
  compliance,
  campaignSettings,
  overview,
  live,
  wall,
  reports,
  forecast,
  day,
  quality,
  evaluation,
  calibrations,
  calibration,
  forms,
  reasons,
  phrases,
  exam,
  exports,
  agreement,
  approvals,
  trial,
  certifications,
  knowledgeBase,
  calls,
  call,
  thread,
  callbacks,
  speech,
  invoices,
  invoice,
  reconciliation,
  disputes,
  dispute,
]);
