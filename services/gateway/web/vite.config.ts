import optimizeLocales from '@react-aria/optimize-locales-plugin';
import react from '@vitejs/plugin-react';
import { defineConfig } from 'vite';

import { gregorianOnly } from './tools/calendar.js';
import { readyMessages } from './tools/messages.js';

const gateway = process.env.TRUNKLINE_HTTP ?? 'http://127.0.0.1:7400';

/** Packages that every page needs. */
const FRAMEWORK =
  /node_modules\/(react|react-dom|scheduler|react-intl|intl-messageformat|@formatjs\/.*|@tanstack\/(react-)?(query|router|store|history)(-core)?)\//;
/** Hooks of these packages that only a few pages use. They load with those pages. */
const OCCASIONAL =
  /node_modules\/@tanstack\/.*\/(useQueries|queriesObserver|useInfiniteQuery|infiniteQueryObserver|useBlocker)\.js$/;
/** What several pages are made of, the first one among them. */
const SHARED =
  /\/src\/(parts\/(?!Action|Amount|DateRange|DateField|LazyDateField)|charts|report\/(?!changes|scriptText|weeklyHours|contacts\/script|threads|speech|recordings|audio|exportText|holiday|figures\/(intervals|tallyColumns)|billing|contacts\/(caller|contactColumns|outcome))|format\/(?!holiday))|node_modules\/(@tanstack|@internationalized\/date)/;
/** What the frame and the sign-in have in common. */
const FRAME =
  /\/src\/(app\/(?!signIn|agent\/(AgentSession|noticeTags|notify|shift)|navigation|useEachClient|shell\/(Preferences|SignOut))|session|i18n\/\w+\.tsx?|api\/(client|session)\.)/;

/** What the visitors' pages share with the portal. It stays apart, so that they load nothing else of it. */
const WITH_VISITORS = /\/src\/api\/(attachments|eventText|problem)\./;

/** The fields of the set-up, which the settings pages have too. They need no dialog, so they stay apart from its lists. */
const FIELDS =
  /\/src\/(pages\/admin\/(changes\/(Differences|words)|forms\/inboxKinds|fields\/(domain|Fields|fields|Groups|ids|scope|spans))|parts\/LazyDateField)\./;

/** What all lists and forms of the set-up have. In one piece it packs better than in ten. A module that these import, and that imports them, belongs here too. */
const SETUP =
  /\/src\/pages\/admin\/(agents\/channels|changes\/Review|fields\/Skills|lists\/(address|blanks|ItemParts|ListPage|NewItem)|start\/CopyButton)\./;

/** Small controls that the desk's panes share. In one piece they pack better. */
const DESK_CONTROLS = /\/src\/pages\/desk\/(call\/Dock|caseWork|Command|CustomerRequested|Icon|tabState)\./;

/** An agent's states and their marks, which always load together. */
const AGENT_STATES = /\/src\/pages\/staff\/(activity|AgentState)\./;

/** The navigation's small modules, which several pages use too. Each piece would be a name in the first script. */
const PLACES = /\/src\/app\/navigation\/(groups|NavigationIcon|places|setupIndex|usePlace|useResults)\./;

/** The queries that the overview shares with other pages. In one piece they pack better. */
const OVERVIEW_QUERIES = /\/src\/api\/(queries|reports\/(intraday|live|reporting))\./;

/** The texts of an invoice's lines and disputes, which the overview does not need. */
const INVOICE_TEXTS = /\/src\/report\/billing\/(activities|lineText|quantity|useDisputeText)\./;

/** What an agent does about a thread as a whole. Each piece would be a name in the first script. */
const THREAD_ACTIONS = /\/src\/pages\/cases\/actions\//;

/** The queries that most pages of the set-up have. In one piece they pack better. */
const SETUP_QUERIES = /\/src\/api\/admin\/(access|configuration|personNames)\./;

/** Two small queries that the checklist and the page of people both have. In one piece they pack better. */
const INSTALLATION_QUERIES = /\/src\/api\/admin\/(installation|invitations)\./;

/** The portal's entry has loaded these. Naming them among the preloads of every page would only lengthen the first script. */
const LOADED = /^assets\/(rolldown-runtime|packages|parts|api|frame)-[\w-]{8}\.js$/;

export default defineConfig({
  plugins: [
    react(),
    readyMessages(),
    gregorianOnly(),
    { ...optimizeLocales.vite({ locales: ['en-US', 'ru-RU'] }), enforce: 'pre' },
  ],
  build: {
    outDir: 'dist',
    target: 'es2023',
    // The content policy allows no fonts or scripts in the page itself.
    assetsInlineLimit: 0,
    manifest: true,
    license: { fileName: 'assets/licenses.md' },
    modulePreload: {
      polyfill: false,
      resolveDependencies: (_, files, { hostType }) =>
        hostType === 'js' ? files.filter((it) => !LOADED.test(it)) : files,
    },
    rolldownOptions: {
      input: {
        index: 'index.html',
        chat: 'chat.html',
        case: 'case.html',
        rate: 'rate.html',
        signIn: 'mailbox-sign-in.html',
        loader: 'src/visitor/loader.ts',
      },
      output: {
        // Clients' pages name the loader, so its address never changes. As a classic script it needs a scope of its own.
        entryFileNames: ({ name }) => (name === 'loader' ? 'chat.js' : 'assets/[name]-[hash].js'),
        postBanner: ({ name }) => (name === 'loader' ? '(()=>{"use strict";' : ''),
        postFooter: ({ name }) => (name === 'loader' ? '})();' : ''),
        codeSplitting: {
          groups: [
            // What most pages share comes in few pieces. Packages have pieces of their own: they change seldom.
            { name: 'api', test: WITH_VISITORS, priority: 3 },
            { name: 'packages', test: (id) => FRAMEWORK.test(id) && !OCCASIONAL.test(id), priority: 2 },
            { name: 'parts', test: (id) => SHARED.test(id) && !OCCASIONAL.test(id), minShareCount: 3, priority: 1 },
            { name: 'fields', test: FIELDS, includeDependenciesRecursively: false },
            { name: 'setup', test: SETUP, includeDependenciesRecursively: false },
            { name: 'controls', test: DESK_CONTROLS, includeDependenciesRecursively: false },
            { name: 'states', test: AGENT_STATES, includeDependenciesRecursively: false },
            { name: 'places', test: PLACES, includeDependenciesRecursively: false },
            { name: 'queries', test: OVERVIEW_QUERIES, includeDependenciesRecursively: false },
            { name: 'admin', test: SETUP_QUERIES, includeDependenciesRecursively: false },
            { name: 'installation', test: INSTALLATION_QUERIES, includeDependenciesRecursively: false },
            { name: 'invoiceTexts', test: INVOICE_TEXTS, includeDependenciesRecursively: false },
            { name: 'threadActions', test: THREAD_ACTIONS, includeDependenciesRecursively: false },
            { name: 'frame', test: FRAME, minShareCount: 2, priority: 1 },
          ],
        },
      },
    },
  },
  server: { proxy: { '^/(v1/|session|openapi.json|mail-frame|call/.+/button$|(chat|case|rate)/.+/)': gateway } },
});
