import { useNavigate, useSearch } from '@tanstack/react-router';

/** What the address of a set-up page holds. */
export type Address = Partial<
  Record<'id' | 'q' | 'kind' | 'team' | 'site' | 'skill' | 'queue' | 'client' | 'view', string>
>;

/** The selection and the filters of the page, and a way to change some. */
export function useAddress(): [Address, (next: Address) => void] {
  const navigate = useNavigate();
  const address = useSearch({ from: '/administrator/setup' });
  return [
    address,
    (next) => void navigate({ to: '.', search: (old) => ({ ...old, ...next }), replace: !next.id, resetScroll: false }),
  ];
}
