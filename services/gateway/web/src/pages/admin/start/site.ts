/** The origins of a site that is typed as `shop.example` or pasted as a page's address; none if it is neither. */
export function originsOf(typed: string): string[] {
  const bare = !typed.includes('://');
  const address = bare ? `https://${typed}` : typed;
  if (!URL.canParse(address)) return [];
  const { protocol, origin, host, hostname, username } = new URL(address);
  if (!/^https?:$/.test(protocol) || username || !/^(localhost|[a-z\d-]+(\.[a-z\d-]+)+)$/.test(hostname)) return [];
  // Browsers hide `www.` in the address bar, so a typed name may lack it.
  return bare && hostname.split('.').length === 2 ? [origin, `https://www.${host}`] : [origin];
}
