import { useMutation } from '@tanstack/react-query';
import type { ReactNode } from 'react';

import { useText } from '../../i18n/text';
import { Failed } from '../../parts/Why';

/** A button that fetches a file, and says why it could not. */
export function Download({
  title,
  about,
  save,
}: {
  title: string;
  about?: string;
  save: () => Promise<void>;
}): ReactNode {
  const saving = useMutation({ mutationFn: save });
  return (
    <>
      <button
        type="button"
        aria-label={about && `${title}: ${about}`}
        disabled={saving.isPending}
        onClick={() => saving.mutate()}
      >
        {title}
      </button>
      <Failed of={saving} />
    </>
  );
}

export function FormatChoice({ value, pick }: { value: string; pick: (format: string) => void }): ReactNode {
  const t = useText();
  return (
    <label>
      {t('exports.format')}
      <select value={value} onChange={({ target }) => pick(target.value)}>
        {['xlsx', 'csv_spreadsheet', 'csv'].map((format) => (
          <option key={format} value={format}>
            {t('campaign.format', { format })}
          </option>
        ))}
      </select>
    </label>
  );
}
