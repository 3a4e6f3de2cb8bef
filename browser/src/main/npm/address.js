import { invalid } from './error.js'

/** Converts a WebSocket URL to a multiaddress, and returns any other address unchanged. */
export function addressOf (address) {
  if (!/^wss?:\/\//.test(address) || !URL.canParse(address)) return address
  const { protocol, hostname, port, pathname } = new URL(address)
  if (pathname !== '/') throw invalid(`the URL of a peer must have no path, got ${address}`)
  const scheme = protocol.slice(0, -1)
  const host = hostname.startsWith('[') ? `ip6/${hostname.slice(1, -1)}` : `${/^[\d.]+$/.test(hostname) ? 'ip4' : 'dns'}/${hostname}`
  return `/${host}/tcp/${port || (scheme === 'wss' ? 443 : 80)}/${scheme}`
}
