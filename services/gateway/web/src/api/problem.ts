/** What the gateway says went wrong (RFC 9457). `detail` is a sentence for people, `reason` a word for programs. */
export class Problem extends Error {
  override readonly name = 'Problem';

  constructor(
    readonly status: number,
    readonly reason: string,
    detail: string,
  ) {
    super(detail);
  }

  static async of(response: Response): Promise<Problem> {
    return Problem.from(response, await response.json().catch(() => null));
  }

  static from(response: Response, body: unknown): Problem {
    const said = (typeof body === 'object' && body !== null ? body : {}) as Record<string, unknown>;
    const detail = typeof said.detail === 'string' ? said.detail : response.statusText;
    // A stream that has begun can only say so in its last event.
    const status = typeof said.status === 'number' ? said.status : response.status;
    return new Problem(status, typeof said.reason === 'string' ? said.reason : '', detail);
  }
}

/** Whether asking again could help: the gateway did not answer, or a service behind it does not now. */
export function passing(error: unknown): boolean {
  if (!(error instanceof Problem)) return true;
  return (error.status >= 500 && error.status !== 501) || error.status === 429;
}

/** Whether the gateway has no such route, or the service behind it does not know the call, as in the middle of an update. */
export function absent(error: unknown): boolean {
  return error instanceof Problem && (error.status === 404 || error.status === 501);
}

export const notInstalled = (error: unknown): boolean =>
  error instanceof Problem && error.reason === 'UNAVAILABLE' && error.message.includes('is not installed');

/** How often to ask again; what is not there is not asked for again and again. */
export const unlessAbsent =
  (everyMs: number) =>
  ({ state }: { state: { error: unknown } }): number | false =>
    absent(state.error) ? false : everyMs;
