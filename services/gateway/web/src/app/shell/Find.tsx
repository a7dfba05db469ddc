import { useNavigate } from '@tanstack/react-router';
import { useLayoutEffect, useRef, type FormEvent, type ReactNode } from 'react';

import { useText } from '../../i18n/text';
import { Shortcuts } from '../../pages/staff/Shortcuts';
import { typing } from '../../parts/rowKeys';
import { useSession } from '../session';
import { useLanguage } from './Language';

const CALL = /^ctc_\w+$/;

/** Finds calls by digits of the caller's number, or one call by its id. `/` leads there from anywhere. */
export function Find({ company }: { company: string }): ReactNode {
  const t = useText();
  const { callersMasked: masked } = useSession();
  const { whole } = useLanguage();
  const navigate = useNavigate();
  const field = useRef<HTMLInputElement>(null);
  useLayoutEffect(() => {
    const go = (event: KeyboardEvent) => {
      if (event.key !== '/' || event.ctrlKey || event.metaKey || typing(event)) return;
      event.preventDefault();
      field.current?.select();
    };
    document.addEventListener('keydown', go);
    return () => document.removeEventListener('keydown', go);
  }, []);
  const find = (event: FormEvent) => {
    event.preventDefault();
    const text = field.current?.value.trim() ?? '';
    if (CALL.test(text)) {
      void navigate({ to: '/$company/calls/$contact', params: { company, contact: text } });
    } else if (text) {
      void navigate({ to: '/$company/calls', params: { company }, search: { caller: text } });
    }
  };
  return (
    <>
      {whole && (
        <span className="find-help">
          <Shortcuts
            of={[
              ['/', 'find.label'],
              ['J, K', 'shortcuts.nextRow'],
              ['Enter', 'shortcuts.openRow'],
            ]}
          />
        </span>
      )}
      <form className="find" role="search" aria-label={t('find.label')} onSubmit={find}>
        <input
          ref={field}
          type="search"
          aria-label={t('find.label')}
          placeholder={t('find.label')}
          // A number with its usual signs, or the id of a call.
          pattern={masked ? String.raw`\s*ctc_\w+\s*` : String.raw`\s*(ctc_\w+|[+\d][\d\s\(\)\-]*)\s*`}
          title={t(masked ? 'find.byId' : 'find.title')}
        />
        <kbd aria-hidden="true">/</kbd>
      </form>
    </>
  );
}
