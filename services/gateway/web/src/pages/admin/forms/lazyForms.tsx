/** The large forms, loaded when one is first shown, so that their pages stay within the budget. */

import { lazy, Suspense, type ReactNode } from 'react';

function onDemand(load: () => Promise<() => ReactNode>): () => ReactNode {
  const Form = lazy(async () => ({ default: await load() }));
  return () => (
    <Suspense>
      <Form />
    </Suspense>
  );
}

export const ContractForm = onDemand(async () => (await import('./ContractForm')).ContractForm);
export const InboxForm = onDemand(async () => (await import('./InboxForm')).InboxForm);
export const CannedReplyForm = onDemand(async () => (await import('./InboxForm')).CannedReplyForm);
export const BreakReasons = onDemand(async () => (await import('./OperatorForms')).BreakReasons);
export const Trunks = onDemand(async () => (await import('./OperatorForms')).Trunks);
export const OperatorForm = onDemand(async () => (await import('./OperatorForms')).OperatorForm);
export const PromptForm = onDemand(async () => (await import('../prompts/PromptForm')).PromptForm);
export const RuleSets = onDemand(async () => (await import('../campaigns/RuleSets')).RuleSets);
export const DraftFields = onDemand(async () => (await import('../clients/DraftFields')).DraftFields);
export const InterpreterFields = onDemand(async () => (await import('../clients/InterpreterFields')).InterpreterFields);
