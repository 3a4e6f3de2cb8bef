/**
 * Converts a WebSocket URL without a path to a multiaddr, and returns any other address unchanged. The engine converts
 * all URLs, but a tab of an earlier version may run an engine that accepts only multiaddrs.
 */
export function addressOf (address) {
  if (!/^wss?:\/\//.test(address) || !URL.canParse(address)) return address
  const { protocol, hostname, port, pathname } = new URL(address)
  if (pathname !== '/') return address
  const scheme = protocol.slice(0, -1)
  const host = hostname.startsWith('[') ? `ip6/${hostname.slice(1, -1)}` : `${/^[\d.]+$/.test(hostname) ? 'ip4' : 'dns'}/${hostname}`
  return `/${host}/tcp/${port || (scheme === 'wss' ? 443 : 80)}/${scheme}`
}
