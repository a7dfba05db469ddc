import { useQueryClient } from '@tanstack/react-query';
import { useMemo } from 'react';

import { FORECAST_KEY } from '../../api/reports/forecast';

/** Gives a function that reads the forecast again, with all that depends on it. */
export function useRefresh(): () => void {
  const queries = useQueryClient();
  return useMemo(() => () => void queries.invalidateQueries({ queryKey: FORECAST_KEY }), [queries]);
}
