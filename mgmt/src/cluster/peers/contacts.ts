import { setTimeout as delay } from 'node:timers/promises'

const PROBE_EVERY_MS = 2_000

/**
 * Whether members respond, as far as this host knows. A host only counts as unavailable after this host has tried to
 * reach it.
 */
export interface Contact {
  readonly responds: boolean
  /** ISO time of the last change; null when there was none yet. */
  readonly since: string | null
}

export interface Contacts {
  of(hostId: string): Contact
  heard(hostId: string): void
  /**
   * From now on the host is contacted in the background, and requests to it fail without waiting. `before` is its
   * contact when the failed attempt began: an attempt from before an outage can time out after the host is back.
   */
  lost(hostId: string, before: Contact): void
  /** Contacts an unavailable host now instead of waiting for the next attempt. */
  retry(hostId: string): Promise<void>
  onChange(listener: (hostId: string, contact: Contact) => void): () => void
}

const UNKNOWN: Contact = { responds: true, since: null }

/** `probe` resolves when the host responds. */
export function createContacts(
  probe: (hostId: string) => Promise<unknown>,
  signal: AbortSignal,
  probeEveryMs = PROBE_EVERY_MS,
): Contacts {
  const contacts = new Map<string, Contact>()
  const listeners = new Set<(hostId: string, contact: Contact) => void>()
  const of = (hostId: string) => contacts.get(hostId) ?? UNKNOWN
  const note = (hostId: string, responds: boolean) => {
    const contact = { responds, since: new Date().toISOString() }
    contacts.set(hostId, contact)
    for (const listener of listeners) listener(hostId, contact)
  }
  const untilHeard = async (hostId: string) => {
    while (contacts.get(hostId)?.responds === false) {
      await delay(probeEveryMs, undefined, { signal, ref: false })
      await probe(hostId).catch(() => {})
    }
  }
  return {
    of,
    heard(hostId) {
      if (contacts.get(hostId)?.responds !== true) note(hostId, true)
    },
    lost(hostId, before) {
      if (of(hostId) !== before || !before.responds) return
      note(hostId, false)
      untilHeard(hostId).catch(() => {})
    },
    async retry(hostId) {
      if (contacts.get(hostId)?.responds === false) await probe(hostId).catch(() => {})
    },
    onChange(listener) {
      listeners.add(listener)
      return () => listeners.delete(listener)
    },
  }
}
