/** Names and addresses of devices, which every host derives from the names that users choose. Pure. */

export const PORT_PREFIX = 'hn-'

/** FNV-1a, as eight hexadecimal digits. */
function hashOf(text: string): string {
  let hash = 0x811c9dc5
  for (const char of text) hash = Math.imul(hash ^ char.charCodeAt(0), 0x01000193)
  return (hash >>> 0).toString(16).padStart(8, '0')
}

/** Recognisable, and within the kernel's limit of 15 bytes. */
function deviceOf(prefix: string, name: string): string {
  const lower = name.toLowerCase()
  return `${prefix}${lower.replaceAll(/[^a-z0-9]/g, '').slice(0, 7)}-${hashOf(lower).slice(-4)}`
}

export const uplinkBridgeOf = (uplink: string): string => deviceOf('up-', uplink)
export const bondOf = (uplink: string): string => deviceOf('bo-', uplink)
export const portOf = (network: string): string => deviceOf(PORT_PREFIX, network)

export const isUplinkBridge = (device: string): boolean => /^up-[a-z0-9]{1,7}-[0-9a-f]{4}$/.test(device)
export const isHostPort = (device: string): boolean => /^hn-[a-z0-9]{1,7}-[0-9a-f]{4}$/.test(device)

/** Locally administered, and the same after a reboot, so that the ARP caches of storage systems stay valid. */
export function portMacOf(hostId: string, network: string): string {
  const digits = hashOf(`${hostId} ${network.toLowerCase()}`) + hashOf(hostId).slice(0, 2)
  return ['06', ...(digits.match(/../g) ?? [])].join(':')
}
