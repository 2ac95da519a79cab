import { parseEndpoint } from '../../core/lib/endpoint.ts'
import type { Portal } from '../iscsi/iscsi.rules.ts'

export const IO_PORT = 4420
export const DISCOVERY_PORT = 8009

/** The standard's form for hosts. It needs no record, and is known before a host is asked. */
export const hostNqnOf = (hostId: string): string => `nqn.2014-08.org.nvmexpress:uuid:${hostId}`

/** Only IP addresses, by which the kernel identifies a path. */
export function parseNvmePortal(text: string): Portal | { problem: string } {
  const found = parseEndpoint(text)
  if ('problem' in found) return found
  if (!/^[\d.]+$|:/.test(found.host)) return { problem: 'enter an IP address, not a host name' }
  return { address: found.host, port: found.port ?? IO_PORT }
}
