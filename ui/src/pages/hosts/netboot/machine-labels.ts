import type { Machine } from '../../../../../mgmt/api-types.ts'
import { parseMac } from '../../../../../mgmt/src/core/lib/mac.ts'

/** Status badge of a machine. */
export function statusOf({ status, percent }: Machine) {
  const badges = {
    asked: { tone: 'neutral', label: 'No answer file' },
    assigned: { tone: 'info', label: 'Installs at next boot' },
    installing: { tone: 'info', label: `Installing, ${percent ?? 0} %`, busy: true },
    installed: { tone: 'ok', label: 'Installed' },
    failed: { tone: 'bad', label: 'Failed' },
  } as const
  return badges[status]
}

/** Manufacturer and model, if reported. */
export const kindOf = ({ manufacturer, product, serial }: Machine): string =>
  [manufacturer, product, serial && `(${serial})`].filter(Boolean).join(' ')

/** Parses lines with a MAC address and an optional host name. */
export function machinesOf(text: string): { mac: string; hostName: string | null }[] {
  return text
    .split('\n')
    .map(line => line.trim().split(/[\s,;]+/))
    .filter(([mac]) => mac !== undefined && mac !== '')
    .map(([mac = '', hostName]) => ({ mac: parseMac(mac) ?? mac, hostName: hostName ?? null }))
}
