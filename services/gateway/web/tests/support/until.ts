import { expect } from '@playwright/test';

type Truthy<T> = Exclude<T, false | '' | 0 | null | undefined>;

/** Polls until `read` returns something, and returns that. A refused request counts as nothing yet. */
export async function until<T>(what: string, read: () => Promise<T>): Promise<Truthy<T>> {
  let found: T | undefined;
  const poll = () =>
    read().then(
      (it) => Boolean((found = it)),
      (error: unknown) => String(error),
    );
  await expect.poll(poll, { message: what, intervals: [50, 100] }).toBe(true);
  return found as Truthy<T>;
}
