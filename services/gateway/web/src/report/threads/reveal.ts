/** The ref of what a search has found. It waits a frame, because the router scrolls a new page to its top. */
export function reveal(element: HTMLElement | null): void {
  requestAnimationFrame(() =>
    element?.scrollIntoView({ block: element.offsetHeight > innerHeight / 2 ? 'start' : 'center' }),
  );
}
