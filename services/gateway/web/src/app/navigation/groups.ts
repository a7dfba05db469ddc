/** The table of the portal's groups and pages. Only the session decides which of them a user gets. */

import type { Session } from '../../api/session';
import type { MessageId } from '../../i18n/languages';
import { may, roleOf, type Feature } from '../session';
import type { IconName } from './NavigationIcon';

export interface Page {
  name: MessageId;
  /** Its route. */
  to: string;
  /** Other routes that mark it as current. */
  details?: string[];
  /** `required`: it shows one client. `optional`: one or all. Other pages ignore the client filter. */
  client?: 'required' | 'optional';
  /** Values of the query that it takes over from the open page. */
  inherits?: string[];
  /** It needs the width, so the column starts folded. */
  folds?: boolean;
  /** The subheading above it in the column. */
  heading?: MessageId;
}

export interface Group {
  name: MessageId;
  icon: IconName;
  pages: [Page, ...Page[]];
  /** It is a single page, and has no column. */
  flat?: boolean;
}

type Options = Omit<Page, 'name' | 'to'>;

const OPTIONAL = { client: 'optional' } as const;
const REQUIRED = { client: 'required' } as const;

const page = (name: MessageId, to: string, options?: Options): Page => ({ name, to, ...options });

/** A page with the client in its path. */
const ofClient = (name: MessageId, path: string, ...details: string[]) =>
  page(name, `/$company${path}`, { ...REQUIRED, details: details.map((it) => `/$company${it}`) });

function group(name: MessageId, icon: IconName, offered: (Page | false)[]): Group[] {
  const [first, ...rest] = offered.filter((it) => it !== false);
  return first ? [{ name, icon, pages: [first, ...rest] }] : [];
}

const flat = (name: MessageId, icon: IconName, to: string): Group => ({
  name,
  icon,
  pages: [{ name, to }],
  flat: true,
});

export const CASES = page('nav.cases', '/cases', OPTIONAL);

const OF_AGENT = [
  flat('nav.desk', 'headset', '/desk'),
  ...group('nav.cases', 'briefcase', [CASES]),
  flat('nav.knowledge', 'book', '/knowledge'),
  flat('nav.myDay', 'clock', '/my-day'),
  flat('nav.myShifts', 'calendar', '/my-shifts'),
  flat('nav.myQuality', 'tick', '/my-quality'),
  flat('nav.exams', 'cap', '/exams'),
];

const SETUP = [
  page('start.title', '/setup/start', { ...OPTIONAL, details: ['/setup'] }),
  page('setup.nav.agents', '/setup/agents', { heading: 'setup.nav.people', details: ['/setup/import'] }),
  page('setup.nav.teams', '/setup/teams'),
  page('setup.nav.skills', '/setup/skills'),
  page('setup.nav.breaks', '/setup/breaks'),
  page('nav.keys', '/setup/access'),
  page('setup.nav.queues', '/setup/queues', { ...OPTIONAL, heading: 'setup.nav.routing' }),
  page('setup.nav.numbers', '/setup/numbers', OPTIONAL),
  page('setup.nav.flows', '/setup/flows', OPTIONAL),
  page('setup.nav.inboxes', '/setup/inboxes', OPTIONAL),
  page('setup.nav.hours', '/setup/hours'),
  page('setup.nav.prompts', '/setup/prompts'),
  page('setup.nav.trunks', '/setup/trunks'),
  page('setup.nav.blocklist', '/setup/blocklist'),
  page('nav.campaigns', '/setup/campaigns', REQUIRED),
  page('setup.nav.clients', '/setup/clients', { heading: 'setup.nav.clients' }),
  page('setup.nav.contracts', '/setup/contracts', OPTIONAL),
  page('setup.nav.scripts', '/setup/scripts', OPTIONAL),
  page('setup.nav.replies', '/setup/replies', OPTIONAL),
  page('setup.nav.integrations', '/setup/integrations', REQUIRED),
  page('movingIn.nav', '/setup/moving-in', REQUIRED),
  page('setup.nav.settings', '/setup/settings', { heading: 'setup.nav.centre' }),
  page('setup.nav.revisions', '/setup/revisions'),
  page('setup.nav.document', '/setup/document'),
  page('nav.privacy', '/setup/privacy', REQUIRED),
  page('nav.audit', '/setup/audit', OPTIONAL),
];

const CAMPAIGN_ROUTES = ['', '/lists', '/callbacks', '/compliance', '/settings'].map(
  (tab) => `/$company/campaigns/$campaign${tab}`,
);
const EVALUATION_ROUTE = '/$company/quality/$contact/$evaluation';

export function groupsOf(who: Session): Group[] {
  if (roleOf(who) === 'agent') return OF_AGENT;
  const can = (feature: Feature) => may(who, feature);
  const staff = who.scope === 'operator';
  const seated = can('handle') && Boolean(who.agentId);
  const watches = can('reports') && roleOf(who) !== 'evaluator';
  return [
    group('nav.desk', 'headset', [
      can('handle') && page('nav.desk', '/desk', { folds: true, details: ['/my-day', '/my-quality', '/exams'] }),
      seated && page('nav.myDay', '/my-day'),
      seated && page('nav.myShifts', '/my-shifts'),
      seated && page('nav.knowledge', '/knowledge'),
      seated && CASES,
    ]),
    group('nav.floor', 'pulse', [
      can('supervise') && page('nav.floor', '/floor', { ...OPTIONAL, folds: true, details: ['/queues/$queue'] }),
      watches && ofClient('nav.live', '/live'),
      can('plan') && page('nav.intraday', '/intraday', REQUIRED),
      can('supervise') && page('board.title', '/wallboard', { ...OPTIONAL, inherits: ['team', 'site'] }),
      watches && ofClient(staff ? 'nav.clientWallboard' : 'board.title', '/wall'),
    ]),
    group('nav.contacts', 'bubble', [
      can('contacts') && {
        ...ofClient('nav.allContacts', '/calls', '/calls/$contact', '/threads/$thread'),
        ...OPTIONAL,
      },
      can('contacts') && ofClient('nav.callbacks', '/callbacks'),
    ]),
    group('nav.outbound', 'outbound', [
      can('supervise')
        ? page('nav.allCampaigns', '/campaigns', { ...OPTIONAL, details: ['/$company/campaigns', ...CAMPAIGN_ROUTES] })
        : can('campaigns') &&
          page('nav.allCampaigns', '/$company/campaigns', { ...REQUIRED, details: CAMPAIGN_ROUTES }),
      can('leads') && page('nav.doNotCall', '/do-not-call', staff && !who.limited ? OPTIONAL : REQUIRED),
      can('configure') && page('campaign.rules.title', '/setup/rules'),
    ]),
    group('nav.planning', 'calendar', [
      can('plan') && page('nav.schedule', '/schedule', { inherits: ['group', 'week'] }),
      can('plan')
        ? page('nav.forecast', '/schedule/forecast', {
            ...REQUIRED,
            inherits: ['week'],
            details: ['/$company/forecast'],
          })
        : can('forecast') && ofClient('nav.forecast', '/forecast'),
      can('plan') && !who.limited && page('whatIf.title', '/schedule/what-if', { inherits: ['group', 'week'] }),
      can('plan') && !who.limited && page('hiring.title', '/schedule/hiring', { inherits: ['group'] }),
      can('configurePlanning') && page('nav.planningRules', '/schedule/rules'),
    ]),
    group('nav.quality', 'tick', [
      can('evaluate') && page('nav.evaluations', '/quality', { ...OPTIONAL, details: [EVALUATION_ROUTE] }),
      can('quality') && page('nav.qualityResults', '/$company/quality', { ...REQUIRED, details: [EVALUATION_ROUTE] }),
      can('calibrate') && ofClient('calibration.list', '/calibrations', '/quality/$contact/calibrations/$calibration'),
      can('evaluate') && page('scoring.appeals', '/quality/appeals', OPTIONAL),
      can('kpis') && page('nav.kpis', '/quality/kpis'),
      can('listen') && ofClient('speech.title', '/calls/speech'),
      can('supervise') && page('audio.title', '/audio-quality'),
      can('certifications') && ofClient('certifications.title', '/agreement/certifications'),
      can('knowledge') && ofClient('nav.knowledgeBase', '/knowledge'),
      can('configureQuality') && { ...ofClient('nav.forms', '/forms'), heading: 'setup.nav.settings' },
      can('configureQuality') && ofClient('nav.reasons', '/reasons'),
      can('configureQuality') && ofClient('nav.phrases', '/phrases'),
      can('configureExam') && ofClient('nav.exam', '/exam'),
      can('configureScorecards') && page('nav.scorecards', '/quality/scorecards'),
    ]),
    group('nav.reports', 'bars', [
      can('reports') && { ...ofClient('nav.overview', '', '/days/$day'), ...OPTIONAL },
      can('reports') && { ...ofClient('nav.reports', '/reports'), ...OPTIONAL },
      can('exports') && ofClient('nav.exports', '/exports'),
    ]),
    group(staff ? 'setup.nav.clients' : 'nav.agreement', 'building', [
      can('invoices') && ofClient('nav.agreement', '/agreement'),
      can('proposals') && ofClient('approvals.title', '/agreement/approvals'),
      can('trial') && ofClient('trial.title', '/agreement/trial'),
    ]),
    group('nav.finance', 'receipt', [
      can('invoice') && page('nav.billing', '/admin/billing', OPTIONAL),
      can('invoices') && ofClient('nav.invoices', '/invoices', '/invoices/$month', '/invoices/$month/reconciliation'),
      can('invoices') && ofClient('nav.disputes', '/disputes', '/disputes/$dispute'),
      can('margins') && page('nav.margin', '/margin', REQUIRED),
    ]),
    group('nav.configuration', 'sliders', can('configure') ? SETUP : []),
  ].flat();
}
