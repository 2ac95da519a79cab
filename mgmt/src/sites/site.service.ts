import { invalidField } from '../core/api/invalid-field.ts'
import type { Core } from '../core/api/ports.ts'
import { referTo } from '../core/kinds/references.ts'
import { parseEndpoint } from '../core/lib/endpoint.ts'
import { pollUntil } from '../core/lib/retry.ts'
import { succeeds } from '../core/lib/succeeds.ts'
import type { FormerSites } from './former-sites.ts'
import { withFailback } from './grant.rules.ts'
import type { Calls } from './link/calls.ts'
import { CHANGED, FIND_VMS, REMOVED, REPORT } from './operations.ts'
import type { OwnSite } from './own-site.ts'
import type { Pairing } from './pairing.ts'
import type { SiteRecord } from './site.kind.ts'
import { grantsNoAccess, removedBy, unusable, whyTooOld, withPort } from './site.rules.ts'
import type { SiteCodeRequest, SiteCreate, SiteGrant, SiteUpdate } from './site.schema.ts'
import type { SiteStore } from './site.store.ts'
import type { SiteCaller, SitesPort } from './sites.port.ts'
import type { Watch } from './watch.ts'

/** A site that misses a change finds out at its next check. */
const CHANGE_NOTICE = { timeoutMs: 2_000 }
/** A site that misses its removal takes it for an outage. */
const REMOVAL_NOTICE = { timeoutMs: 10_000 }
const FIRST_CONTACT_MS = 3_000
const SEARCH_MS = 10_000

function endpointOf(address: string) {
  const parsed = parseEndpoint(address)
  if ('problem' in parsed) throw invalidField('address', `The address is not valid: ${parsed.problem}.`)
  return withPort(parsed)
}

export type SiteService = ReturnType<typeof createSiteService>

export function createSiteService(parts: {
  core: Pick<Core, 'store' | 'hostId'>
  store: SiteStore
  link: Pick<SitesPort, 'call' | 'handle'> & Pick<Calls, 'probe'>
  own: OwnSite
  former: FormerSites
  pairing: Pairing
  watch: Watch
}) {
  const { core, store, link, own, former, pairing, watch } = parts
  const siteOf = ({ siteId }: SiteCaller) => store.require(siteId ?? '')
  const completed = (accepts: SiteGrant, before?: SiteGrant) =>
    withFailback(accepts, before === undefined || before.replicas?.failback === true)
  const tooOld = ({ id }: SiteRecord) => whyTooOld(store.contactOf(id)?.report)
  const whenConnected = async (site: SiteRecord) => {
    watch.wake(site.id)
    const isKnown = () => store.contactOf(site.id)?.status === 'connected' || tooOld(site)
    await pollUntil(isKnown, { everyMs: 20, forMs: FIRST_CONTACT_MS })
    return site
  }
  const notifyOfRemoval = async (site: SiteRecord) => {
    if (tooOld(site)) await succeeds(link.probe(site.id, REMOVED, REMOVAL_NOTICE.timeoutMs))
    else if (store.contactOf(site.id)?.status === 'connected')
      await succeeds(link.call(site.id, REMOVED, null, REMOVAL_NOTICE))
  }

  link.handle(REPORT, (_, caller) => own.report(siteOf(caller).config.accepts))
  link.handle(FIND_VMS, async ({ search }, { accepts }) => {
    if (!accepts?.role) throw grantsNoAccess((await own.identity()).name)
    return await own.findVms(search)
  })
  link.handle(
    CHANGED,
    async (_, caller) => {
      await watch.run(siteOf(caller).id)
      return null
    },
    { hostOf: (_, caller) => store.contactOf(siteOf(caller).id)?.holderId },
  )
  link.handle(REMOVED, async (_, caller) => {
    const { id, name } = siteOf(caller)
    const { report = null } = store.contactOf(id) ?? {}
    const lastSeenAt = new Date().toISOString()
    await store.note(id, {
      holderId: core.hostId,
      status: 'removed',
      problem: removedBy(name),
      lastSeenAt,
      // Its hosts help to recognise it when it pairs again.
      report: report && { ...report, granted: { role: null, replicas: null }, summary: null },
    })
    return null
  })

  return {
    list: async () => (await store.records.list()).map(store.view),
    require: store.records.require,
    view: store.view,
    listFormer: former.list,
    dependentsOf: former.dependentsOf,
    ownSummary: own.summary,
    findVms: (id: string, search: string) => link.call(id, FIND_VMS, { search }, { timeoutMs: SEARCH_MS }),

    async makeCode({ accepts, formerSite }: SiteCodeRequest) {
      for (const id of accepts.replicas?.poolIds ?? [])
        await referTo(core.store, 'pools', id, 'accepts.replicas.poolIds')
      return await pairing.makeCode({ accepts: completed(accepts), formerSite })
    },

    async create(request: SiteCreate): Promise<SiteRecord> {
      const site = await whenConnected(
        await pairing.pair(endpointOf(request.address), { ...request, accepts: completed(request.accepts) }),
      )
      // A site only tells its version over the link.
      const reason = tooOld(site)
      if (reason === undefined) return site
      await notifyOfRemoval(site)
      await store.records.delete(site.id)
      throw unusable(site.name, `${reason} Then remove this site there, and pair them again.`)
    },

    continueAs: async (site: SiteRecord, formerSite: string) =>
      whenConnected(await former.continueAs(site, formerSite)),

    async update({ id, config, revision }: SiteRecord, changes: SiteUpdate): Promise<SiteRecord> {
      const { name, address = config.address } = changes
      const accepts = completed(changes.accepts ?? config.accepts, config.accepts)
      if ((address === null) !== (config.address === null))
        throw invalidField('address', 'To change which site connects to the other, remove the site and pair again.')
      if (address !== null) endpointOf(address)
      const changed = await store.records.update(id, { name, config: { ...config, address, accepts } }, revision)
      if (changes.accepts !== undefined) await succeeds(link.call(id, CHANGED, null, CHANGE_NOTICE))
      return changed
    },

    async remove(site: SiteRecord): Promise<void> {
      // The notice needs the link, so it comes first. Preparing the deletion throws `in_use` before that.
      await store.records.deleting(site)()
      await former.remember(site)
      await notifyOfRemoval(site)
      await store.records.delete(site.id)
    },
  }
}
