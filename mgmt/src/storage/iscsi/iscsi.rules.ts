import { parseEndpoint } from '../../core/lib/endpoint.ts'

const PORT = 3260
/** iSCSI qualified names, and the two forms that hardware has. */
const STANDARD_NAME =
  /^(iqn\.\d{4}-\d{2}\.[a-z0-9][a-z0-9.-]*(:[^\s/]+)?|eui\.[0-9a-f]{16}|naa\.[0-9a-f]{16}([0-9a-f]{16})?)$/i

export interface Portal {
  address: string
  port: number
}

/** Parses the address of a target as users enter it; the port is usually 3260. Pure. */
export function parsePortal(text: string): Portal | { problem: string } {
  // Tools write the portal group after a comma.
  const found = parseEndpoint(text.trim().replace(/,-?\d+$/, ''))
  return 'problem' in found ? found : { address: found.host, port: found.port ?? PORT }
}

export const portalText = ({ address, port }: Portal): string =>
  `${address.includes(':') ? `[${address}]` : address}:${port}`

/** Versions that accept only these cannot read a record with another name. */
export const isStandardName = (text: string): boolean => text.length <= 223 && STANDARD_NAME.test(text)

/** Many targets ignore the standard's syntax. The initiator needs a name that is safe for a directory and an argument. */
export const isTargetName = (text: string): boolean =>
  isStandardName(text) || (/^[\p{L}\p{N}_][^\s/\p{C}]*$/u.test(text) && new TextEncoder().encode(text).length <= 223)

/**
 * The portals to offer for a target that was found at `asked`. One that listens on all addresses may report none in
 * particular, and a link-local address is of no use without an interface. Pure.
 */
export function usablePortals(reported: readonly Portal[], asked: Portal): string[] {
  const usable = reported
    .map(({ address, port }) => ({ address: /^(0\.0\.0\.0|[0:]+)$/.test(address) ? asked.address : address, port }))
    .flatMap(portal => {
      const found = parsePortal(portalText(portal))
      return 'problem' in found || /^fe[89ab][0-9a-f]:/.test(found.address) ? [] : portalText(found)
    })
  return usable.length === 0 ? [portalText(asked)] : [...new Set(usable)]
}

export const discoveryRefused = (portal: Portal, hasLogin: boolean): string =>
  `${portalText(portal)} rejected the discovery. ${hasLogin ? 'Check the CHAP user and password for discovery' : 'If it requires CHAP for discovery, enter the user and password'}, or enter the name of the target.`

/** Why a target cannot be disconnected. Pure. */
export const usedText = (disk: string): string =>
  `The disk ${disk} is in use. Remove the pool on it, or detach it from its VM, and then disconnect the target.`

/** A target of a host with its connection status. Pure. */
export function connectionState(portals: readonly { connected: boolean }[]): 'connected' | 'degraded' | 'disconnected' {
  const connected = portals.filter(portal => portal.connected).length
  if (connected === 0) return 'disconnected'
  return connected === portals.length ? 'connected' : 'degraded'
}

/** Disks have names such as /dev/mapper/36001405…; links to them end in that number, some without its first digit. Pure. */
export function poolOn<T extends { disks: readonly string[] }>(
  disks: readonly string[],
  pools: readonly T[],
): T | undefined {
  const numbers = disks.flatMap(disk => /^\/dev\/mapper\/.(.+)$/.exec(disk)?.[1] ?? [])
  return pools.find(pool => pool.disks.some(id => numbers.some(number => id.endsWith(number))))
}
