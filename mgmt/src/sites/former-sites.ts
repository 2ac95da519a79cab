import { ApiError } from '../core/api/errors.ts'
import { invalidField } from '../core/api/invalid-field.ts'
import type { Core } from '../core/api/ports.ts'
import { openRecords } from '../core/kinds/record-store.ts'
import { changedMeanwhile, transact } from '../core/kinds/transaction.ts'
import { dependentsBySite } from './dependents.ts'
import { formerSiteRecord, type SiteRecord, siteKind } from './site.kind.ts'
import { linkIdOf } from './site.rules.ts'
import type { FormerSite } from './site.schema.ts'
import type { SiteStore } from './site.store.ts'

export type FormerSites = ReturnType<typeof formerSites>

/** A removed site lasts for as long as something refers to it, and a new link can take its id (adr/0201). */
export function formerSites(core: Pick<Core, 'store' | 'events'>, store: SiteStore) {
  const records = openRecords(core.store, formerSiteRecord)
  const hostIdsOf = (id: string) => store.contactOf(id)?.report?.hostIds ?? []
  const dependentsOf = async (id: string) => (await dependentsBySite(core.store)).get(id) ?? []

  const list = async (): Promise<FormerSite[]> => {
    const former: FormerSite[] = []
    for (const [id, dependents] of await dependentsBySite(core.store)) {
      if (await store.records.has(id)) continue
      const { name = `removed-${id.slice(-6)}`, removedAt = null, hostIds = [] } = (await records.get(id))?.value ?? {}
      const successor = store.all().find(site => hostIdsOf(site.id).some(hostId => hostIds.includes(hostId)))
      former.push({ id, name, removedAt, dependents, successorId: successor?.id ?? null })
    }
    return former
  }

  /** The former site with this name or id, ready to be continued. */
  const take = async (wanted: string): Promise<FormerSite> => {
    const all = await list()
    const [found, another] = all.filter(({ id, name }) => id === wanted || name.toLowerCase() === wanted.toLowerCase())
    if (another !== undefined) throw invalidField('formerSite', 'Several former sites have this name. Specify the id.')
    if (found === undefined) {
      const names = all.map(({ name }) => name).join(', ')
      const advice = names ? `Choose one of: ${names}.` : 'Nothing depends on a removed site.'
      throw invalidField('formerSite', `There is no former site "${wanted}". ${advice}`)
    }
    // The last contact may say that the link was removed.
    await store.forget(found.id)
    return found
  }

  return {
    list,
    take,
    dependentsOf,

    /** Precedes the removal of a site. */
    async remember({ id, name }: SiteRecord): Promise<void> {
      const dependents = await dependentsBySite(core.store)
      for (const unused of await records.ids()) if (!dependents.has(unused)) await records.delete(unused)
      if (dependents.has(id))
        await records.put(id, { name, hostIds: hostIdsOf(id), removedAt: new Date().toISOString() })
    },

    async continueAs(site: SiteRecord, formerSite: string): Promise<SiteRecord> {
      const { id } = await take(formerSite)
      // The sites recognise each other's copies of a VM under any id.
      const bound = (await dependentsOf(site.id)).filter(({ kind }) => kind !== 'vms')
      const names = [...new Set(bound.map(({ name }) => `"${name}"`))]
      if (names.length > 0) {
        const message = `${site.name} is already used by ${names.slice(0, 5).join(', ')}, which would lose it.`
        throw new ApiError('in_use', `${message} Delete what was created since the pairing first.`)
      }
      const step = store.records.changingId(site, id, { ...site.config, linkId: linkIdOf(site) })
      if ((await transact(core.store, [step])) === undefined) throw changedMeanwhile()
      core.events.resource(siteKind.name, site.id, 'deleted')
      core.events.resource(siteKind.name, id, 'created')
      return await store.records.require(id)
    },
  }
}
