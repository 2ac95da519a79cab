import { setTimeout as delay } from 'node:timers/promises'
import { parseXml } from '../../core/lib/xml.ts'
import type { Virsh } from '../../system/libvirt/virsh.ts'
import { hardwareIn } from '../domain-xml/parse.ts'
import { isSameSwitch, type Plug } from '../vlans/filters.rules.ts'

interface Waiting extends Plug {
  /** The adapter to plug in, as XML. */
  device: string
}

/** Adapters that guests have not released yet, by VM and MAC address. */
const waiting = new Map<string, Waiting>()
const keyOf = (id: string, mac: string) => `${id} ${mac}`

/** Half an hour: a guest that is starting releases nothing before its system runs. */
const DEFAULTS = { polls: 900, pollMs: 2000 }

/**
 * Plugs an adapter in when the guest has released it; if that is requested again in the meantime, the last request
 * wins.
 */
export async function plugWhenReleased(
  virsh: Pick<Virsh, 'dumpXml' | 'attachDevice'>,
  id: string,
  mac: string,
  next: Waiting,
  { polls, pollMs } = DEFAULTS,
): Promise<void> {
  const key = keyOf(id, mac)
  const isWaiting = waiting.has(key)
  waiting.set(key, next)
  if (isWaiting) return
  try {
    for (let poll = 0; poll < polls; poll++) {
      await delay(pollMs, undefined, { ref: false })
      const existing = hardwareIn(parseXml(await virsh.dumpXml(id, 'live'))).nics.find(nic => nic.mac === mac)
      const wanted = waiting.get(key)
      // It is no longer needed, or the VM was restarted with it.
      if (wanted === undefined || (existing && isSameSwitch(existing, wanted))) return
      if (existing === undefined) return await virsh.attachDevice(id, wanted.device)
    }
  } finally {
    waiting.delete(key)
  }
}

/** For an adapter that was removed, or plugged in otherwise. */
export const cancelPlug = (id: string, mac: string): void => void waiting.delete(keyOf(id, mac))
