import { generateKeyPairSync } from 'node:crypto'
import { exec } from '../exec.ts'
import { exists } from './ip.ts'

/** WireGuard: wg(8), and ip-link(8) for its interfaces. */

/** Both as wg(8) writes them, in base64. */
export interface WireguardKeys {
  privateKey: string
  publicKey: string
}

export function newKeys(): WireguardKeys {
  const { d = '', x = '' } = generateKeyPairSync('x25519').privateKey.export({ format: 'jwk' })
  const encode = (text: string) => Buffer.from(text, 'base64url').toString('base64')
  return { privateKey: encode(d), publicKey: encode(x) }
}

export interface WireguardPeer {
  publicKey: string
  /** The only address of the peer in the tunnel. */
  address: string
  /** `192.0.2.1:51820` */
  endpoint: string
}

/** The configuration of an interface, for `wg syncconf`. */
export const renderWireguard = (privateKey: string, port: number, peers: readonly WireguardPeer[]): string =>
  [
    '[Interface]',
    `PrivateKey = ${privateKey}`,
    `ListenPort = ${port}`,
    ...peers.flatMap(({ publicKey, address, endpoint }) => [
      '[Peer]',
      `PublicKey = ${publicKey}`,
      `AllowedIPs = ${address}/128`,
      `Endpoint = ${endpoint}`,
    ]),
    '',
  ].join('\n')

/** From `wg show NAME latest-handshakes`: seconds since 1970 by public key, without peers that never had one. */
export const parseHandshakes = (text: string): Record<string, number> =>
  Object.fromEntries([...text.matchAll(/^(\S+)\t([1-9]\d*)$/gm)].map(([, key, seconds]) => [key, Number(seconds)]))

/** Creates and activates an interface with one IPv6 address, and applies a configuration file. */
export async function ensureWireguard(name: string, cidr: string, mtu: number, file: string): Promise<void> {
  if (!(await exists(name))) await exec('ip', ['link', 'add', 'dev', name, 'type', 'wireguard'])
  // Other peers stay connected.
  await exec('wg', ['syncconf', name, file])
  await exec('ip', ['-6', 'address', 'replace', cidr, 'dev', name, 'nodad'])
  await exec('ip', ['link', 'set', 'dev', name, 'mtu', String(mtu), 'up'])
}

export async function removeWireguard(name: string): Promise<void> {
  if (await exists(name)) await exec('ip', ['link', 'delete', 'dev', name])
}
