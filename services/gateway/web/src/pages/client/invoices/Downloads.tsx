import { useMutation } from '@tanstack/react-query';
import type { ReactNode } from 'react';

import { FORMS, saveDocument, saveRunningItems, type Form, type Issued } from '../../../api/billing/invoices';
import { useLanguage } from '../../../app/shell/Language';
import { useNames } from '../../../api/names';
import { useText } from '../../../i18n/text';
import { Why } from '../../../parts/Why';

const WORDS = {
  PDF: 'document.pdf',
  ACT: 'document.act',
  UBL: 'document.xml',
  CSV: 'document.lines',
  ITEMS: 'document.items',
} as const;

/** A document's files as they were issued, and with `translation` its PDF in the reader's language. A credit note has no items. */
export function Downloads(props: { company: string; of: Issued; translation?: boolean }): ReactNode {
  const { company, of, translation = false } = props;
  const t = useText();
  const { language } = useLanguage();
  const saving = useMutation({
    mutationFn: ([form, wanted]: [Form, string]) => saveDocument(company, of, form, wanted),
  });
  const forms = (Object.keys(FORMS) as Form[])
    .filter((form) => form !== 'ACT' || of.actAvailable)
    .filter((form) => form !== 'ITEMS' || !of.correctsInvoiceId);
  return (
    <div className="acts downloads" role="group" aria-label={t('document.download', { number: of.number })}>
      {forms.map((form) => (
        <button key={form} type="button" disabled={saving.isPending} onClick={() => saving.mutate([form, ''])}>
          {t(WORDS[form])}
        </button>
      ))}
      {translation && (
        <button type="button" disabled={saving.isPending} onClick={() => saving.mutate(['PDF', language])}>
          {t('document.translation')}
        </button>
      )}
      <span role="alert" className="missed small">
        <Why of={saving.error} />
      </span>
    </div>
  );
}

/** A month without an invoice has only its items as a file. */
export function RunningDownload({ company, month }: { company: string; month: string }): ReactNode {
  const t = useText();
  const title = t('document.runningFile', { client: useNames(company)(company), month });
  const saving = useMutation({ mutationFn: () => saveRunningItems(company, month, title) });
  return (
    <div className="acts downloads">
      <button type="button" disabled={saving.isPending} onClick={() => saving.mutate()}>
        {t('document.itemsSoFar')}
      </button>
      <span role="alert" className="missed small">
        <Why of={saving.error} />
      </span>
    </div>
  );
}
