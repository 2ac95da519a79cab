import { listOf, NamedListQuery } from '../core/api/common.schema.ts'
import type { Routes } from '../core/api/http.ts'
import { operationsOf } from '../core/api/operations.ts'
import { paginate } from '../core/api/page.ts'
import { homeOf } from './proxy/access.rules.ts'
import {
  FormerSiteList,
  Site,
  SiteCode,
  SiteCodeRequest,
  SiteContinuation,
  SiteCreate,
  SiteDependents,
  SiteSummary,
  SiteUpdate,
  SiteVmQuery,
  SiteVms,
} from './site.schema.ts'
import type { SiteService } from './site.service.ts'

const SiteList = listOf(Site).meta({ title: 'SiteList' })

export const siteRoutes =
  (sites: SiteService): Routes =>
  api => {
    const { route } = operationsOf(api, 'sites')

    route('GET /sites', {
      operationId: 'listSites',
      summary: 'List the paired sites',
      query: NamedListQuery,
      response: SiteList,
      permission: 'hosts:read',
      sites: 'open',
      run: async ({ request: { principal }, query }) => {
        const home = homeOf(principal)
        const visible = (await sites.list()).filter(({ id }) => home === undefined || id === home)
        return paginate(visible, query, ({ id }) => id)
      },
    })

    route('POST /sites/actions/make-code', {
      operationId: 'createSiteCode',
      summary: 'Create the code with which another site pairs with this one',
      description: 'It can be used once within 30 minutes, and replaces the previous code.',
      body: SiteCodeRequest,
      response: SiteCode,
      permission: 'settings:write',
      sites: 'closed',
      audit: 'site.make-code',
      idempotent: false,
      run: ({ body }) => sites.makeCode(body),
    })

    route('POST /sites', {
      operationId: 'createSite',
      summary: 'Pair with another site',
      description: 'This site makes all connections, so it need not accept any.',
      body: SiteCreate,
      response: { 201: Site },
      sets: ['ETag', 'Location'],
      permission: 'settings:write',
      sites: 'closed',
      audit: 'site.create',
      run: async ({ body, etag, reply }) => {
        const site = await sites.create(body)
        reply.header('location', `/api/v1/sites/${site.id}`)
        etag(site.revision)
        return sites.view(site)
      },
    })

    route('GET /sites/:id', {
      operationId: 'getSite',
      summary: 'Get a site',
      response: Site,
      sets: ['ETag'],
      permission: 'hosts:read',
      sites: 'open',
      run: async ({ id, etag }) => {
        const site = await sites.require(id)
        etag(site.revision)
        return sites.view(site)
      },
    })

    route('PATCH /sites/:id', {
      operationId: 'updateSite',
      summary: 'Change a site, or what it may do here',
      body: SiteUpdate,
      response: Site,
      ifMatch: 'required',
      sets: ['ETag'],
      permission: 'settings:write',
      sites: 'closed',
      audit: 'site.update',
      run: async ({ id, body, ifMatch, etag }) => {
        const before = await sites.require(id)
        ifMatch(before.revision)
        const site = await sites.update(before, body)
        etag(site.revision)
        return sites.view(site)
      },
    })

    route('DELETE /sites/:id', {
      operationId: 'deleteSite',
      summary: 'Remove a site, and end its connections',
      description: 'Its dependents stop working, until a new pairing continues it.',
      ifMatch: 'required',
      permission: 'settings:write',
      sites: 'closed',
      audit: 'site.delete',
      run: async ({ id, ifMatch }) => {
        const site = await sites.require(id)
        ifMatch(site.revision)
        await sites.remove(site)
      },
    })

    route('GET /sites/:id/dependents', {
      operationId: 'listSiteDependents',
      summary: 'List what stops working when a site is removed',
      response: SiteDependents,
      permission: 'backups:read',
      sites: 'closed',
      run: async ({ id }) => ({ items: await sites.dependentsOf((await sites.require(id)).id) }),
    })

    route('GET /former-sites', {
      operationId: 'listFormerSites',
      summary: 'List the removed sites on which something still depends',
      response: FormerSiteList,
      permission: 'backups:read',
      sites: 'closed',
      servedBy: 'any',
      run: async () => ({ items: await sites.listFormer() }),
    })

    route('POST /sites/:id/actions/continue', {
      operationId: 'continueSite',
      summary: 'Let a newly paired site take the place of a removed one',
      description: 'It gets the id of that site, so replications, standby VMs and recovery plans go on.',
      body: SiteContinuation,
      response: Site,
      permission: 'settings:write',
      sites: 'closed',
      audit: 'site.continue',
      run: async ({ id, body }) => sites.view(await sites.continueAs(await sites.require(id), body.formerSite)),
    })

    route('GET /sites/:id/vms', {
      operationId: 'findSiteVms',
      summary: 'Find VMs at another site',
      query: SiteVmQuery,
      response: SiteVms,
      permission: 'vms:read',
      sites: 'closed',
      run: ({ id, query }) => sites.findVms(id, query.search),
    })

    route('GET /cluster/summary', {
      operationId: 'getClusterSummary',
      summary: 'Get the capacity and the alerts of this site, as other sites see them',
      response: SiteSummary,
      permission: 'hosts:read',
      sites: 'open',
      run: () => sites.ownSummary(),
    })
  }
