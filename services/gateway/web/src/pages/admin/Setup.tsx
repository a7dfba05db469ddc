import '../staff/staff.css';
import './flows/flows.css';
import './setup.css';

import { Outlet } from '@tanstack/react-router';
import { useEffect, useState, type ReactNode } from 'react';

import { SetupProvider, useSetup } from './changes/context';
import { Review } from './changes/Review';
import { NavigationIndex } from './NavigationIndex';

/** The frame of the set-up: the change set that its sections share. */
export function Setup(): ReactNode {
  return (
    <SetupProvider>
      <div className="workplace setup">
        <NavigationIndex />
        <Outlet />
        <Drawer />
      </div>
    </SetupProvider>
  );
}

/** The review over pages that do not show it themselves. */
function Drawer(): ReactNode {
  const { reviewing, setReviewing } = useSetup();
  const [outcome, setOutcome] = useState<string>();
  // The confirmation stays until the next click or key.
  useEffect(() => {
    const listening = new AbortController();
    for (const name of ['pointerdown', 'keydown'])
      document.addEventListener(name, () => setOutcome(undefined), { signal: listening.signal, capture: true });
    return () => listening.abort();
  }, []);
  useEffect(() => {
    const open = (event: KeyboardEvent) => {
      if (event.code !== 'Enter' || !(event.ctrlKey || event.metaKey)) return;
      // A focused button would take the key as a press.
      if (event.target instanceof HTMLButtonElement) {
        event.preventDefault();
        event.stopPropagation();
      }
      const shown = document.querySelector<HTMLElement>('.review h2');
      if (shown) shown.focus();
      else setReviewing(true);
    };
    document.addEventListener('keydown', open, true);
    return () => document.removeEventListener('keydown', open, true);
  }, [setReviewing]);
  useEffect(() => {
    if (reviewing) document.querySelector<HTMLElement>('.drawer h2')?.focus();
  }, [reviewing]);
  const close = (applied?: string) => {
    setReviewing(false);
    setOutcome(applied);
  };
  return (
    <>
      {reviewing && <Review close={close} />}
      <div className="applied-notice" aria-live="polite">
        {outcome && <p>{outcome}</p>}
      </div>
    </>
  );
}
