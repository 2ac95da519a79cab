import { notFound } from '../core/api/errors.ts'
import type { Core } from '../core/api/ports.ts'
import { followKind } from '../core/kinds/kind-reader.ts'
import { openKind } from '../core/kinds/kind-store.ts'
import { openRecords } from '../core/kinds/record-store.ts'
import { type Contact, contactRecord, type SiteRecord, siteKind } from './site.kind.ts'
import { isNews, viewOf } from './site.rules.ts'

export type SiteStore = ReturnType<typeof siteStore>

/** The sites and the last contact with each, in memory: no list and no check of a caller waits for anything. */
export function siteStore(core: Core) {
  const records = openKind(core, siteKind)
  const contacts = openRecords(core.store, contactRecord)
  const sites = new Map<string, SiteRecord>()
  const stored = new Map<string, Contact>()
  /** Of the links that this host holds. They are newer than the stored ones, and need no quorum. */
  const own = new Map<string, Contact>()

  const isRemoved = (id: string) => stored.get(id)?.status === 'removed'
  const contactOf = (id: string): Contact | undefined => {
    const shared = stored.get(id)
    if (isRemoved(id)) return shared
    const isFromLastRun = shared?.holderId === core.hostId
    return own.get(id) ?? (isFromLastRun ? { ...shared, status: 'connecting', problem: null } : shared)
  }
  const announce = (id: string) => core.events.resource(siteKind.name, id, 'updated')

  return {
    records,
    contactOf,
    storedContactOf: (id: string) => stored.get(id),
    all: () => [...sites.values()],
    find: (id: string) => sites.get(id),
    /** Undefined once either side has removed the other. */
    linked: (id: string) => (isRemoved(id) ? undefined : sites.get(id)),
    require(id: string): SiteRecord {
      const site = sites.get(id)
      if (site === undefined) throw notFound(siteKind.noun, id)
      return site
    },
    view: (site: SiteRecord) => viewOf(site, contactOf(site.id)),

    /** Reports changes of settings, removals, and other hosts that take over or lose a link. */
    async follow(onChange: (id: string) => void, signal: AbortSignal): Promise<void> {
      const options = { signal, log: core.log }
      const noteSite = (id: string, site: SiteRecord | undefined) => {
        if (site === undefined) sites.delete(id)
        else sites.set(id, site)
        onChange(id)
      }
      await contacts.follow((id, record) => {
        const before = stored.get(id)
        if (record === undefined) return void stored.delete(id)
        const { holderId, status } = record.value
        stored.set(id, record.value)
        if (!sites.has(id)) return
        const isSame = holderId === before?.holderId && status === before.status
        if (isSame || (holderId === core.hostId && !isRemoved(id))) return
        onChange(id)
        announce(id)
      }, options)
      await followKind(core.store, siteKind, noteSite, options)
    },

    /** Records what this host has found as the holder of a link. */
    async note(id: string, contact: Contact): Promise<void> {
      const before = contactOf(id)
      own.set(id, contact)
      if (isNews(contact, before)) announce(id)
      if (isNews(contact, stored.get(id)))
        await contacts.change(id, current => (current?.value.status === 'removed' ? undefined : contact))
    },
    release(id: string): void {
      if (own.delete(id)) announce(id)
    },
    async forget(id: string): Promise<void> {
      own.delete(id)
      if (await contacts.has(id)) await contacts.delete(id)
    },
  }
}
