/** A browser has six HTTP/1.1 connections to the gateway, and the streams need theirs. */
const RUNNING_MAX = 4;

export type Limiter = <T>(signal: AbortSignal, request: () => Promise<T>) => Promise<T>;

/** Runs requests in order, a few at a time. One that is aborted while it waits is never sent. */
export function requestLimiter(runningMax = RUNNING_MAX): Limiter {
  const waiting: (() => void)[] = [];
  let running = 0;
  return async (signal, request) => {
    if (running < runningMax) running += 1;
    else await new Promise<void>((start) => waiting.push(start));
    try {
      signal.throwIfAborted();
      return await request();
    } finally {
      const next = waiting.shift();
      if (next) next();
      else running -= 1;
    }
  };
}
