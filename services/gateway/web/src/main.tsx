import './style/index.css';

import { QueryClient, QueryClientProvider } from '@tanstack/react-query';
import { RouterProvider } from '@tanstack/react-router';
import { lazy, StrictMode, Suspense } from 'react';
import { createRoot } from 'react-dom/client';

import { passing } from './api/problem';
import { enterByAddress } from './api/session';
import { LanguageProvider } from './app/shell/Language';
import { router } from './app/router';
import { applyTheme, chosenTheme } from './app/theme';
import { firstMessagesOf, preferredLanguage } from './i18n/languages';
import { session } from './session/key';

const RELOADED = 'trunkline-reloaded';
/** The page of a flow's call button is for visitors, and has neither the portal's frame nor a sign-in. */
const calledFlow = /^\/call\/([\w-]+)$/.exec(location.pathname)?.[1];
const CallPage = lazy(() => import('./phone/button/CallPage').then((it) => ({ default: it.CallPage })));

// A page that outlived an update asks for parts that are gone. It is loaded anew, once.
window.addEventListener('vite:preloadError', (event) => {
  if (sessionStorage.getItem(RELOADED) === location.pathname) return;
  sessionStorage.setItem(RELOADED, location.pathname);
  event.preventDefault();
  location.reload();
});

applyTheme(chosenTheme());
await enterByAddress();

const queries = new QueryClient({
  defaultOptions: {
    queries: {
      retry: (count, error) => count < 2 && passing(error),
      retryDelay: 1000,
      // What fails now may answer later; what is refused stays refused.
      refetchOnWindowFocus: true,
      networkMode: 'always',
    },
  },
});
session.listen(() => queries.clear());

const language = preferredLanguage();
// The page's own part comes at the same time as the words.
const [messages] = await Promise.all([firstMessagesOf(language), calledFlow ?? router.load()]);
const root = document.getElementById('app');
if (!root) throw new Error('the page has no place for the portal');
createRoot(root).render(
  <StrictMode>
    <QueryClientProvider client={queries}>
      <LanguageProvider language={language} messages={messages}>
        {calledFlow ? (
          <Suspense>
            <CallPage flowId={calledFlow} />
          </Suspense>
        ) : (
          <RouterProvider router={router} />
        )}
      </LanguageProvider>
    </QueryClientProvider>
  </StrictMode>,
);
