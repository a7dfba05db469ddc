import { useMutation } from '@tanstack/react-query';
import { useNavigate } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { assign, openCalibration } from '../../api/quality/evaluations';
import { useText } from '../../i18n/text';
import { Failed } from '../../parts/Why';
import { useAuthor } from './hooks';

/** Begins an evaluation or a calibration of a contact that has ended. */
export function ScoreContact({ company, contact }: { company: string; contact: string }): ReactNode {
  const t = useText();
  const [navigate, author] = [useNavigate(), useAuthor()];
  const begin = useMutation({
    mutationFn: async (calibrating: boolean) => {
      if (calibrating) {
        const calibration = (await openCalibration(company, contact, author)).calibration?.calibrationId ?? '';
        return navigate({
          to: '/$company/quality/$contact/calibrations/$calibration',
          params: { company, contact, calibration },
        });
      }
      const evaluation = (await assign(company, contact)).evaluation?.evaluationId ?? '';
      return navigate({ to: '/$company/quality/$contact/$evaluation', params: { company, contact, evaluation } });
    },
  });
  return (
    <div className="acts">
      <button type="button" disabled={begin.isPending} onClick={() => begin.mutate(false)}>
        {t('scoring.evaluate')}
      </button>
      <button type="button" disabled={begin.isPending} onClick={() => begin.mutate(true)}>
        {t('calibration.open')}
      </button>
      <Failed of={begin} />
    </div>
  );
}
