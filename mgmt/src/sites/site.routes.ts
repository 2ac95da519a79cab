import { z } from 'zod'
import { IdParams, listOf, NamedListQuery } from '../core/api/common.schema.ts'
import { etagOf, requireIfMatch } from '../core/api/etag.ts'
import type { Routes } from '../core/api/http.ts'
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

const tags = ['sites']
const SiteList = listOf(Site).meta({ title: 'SiteList' })

export const siteRoutes =
  (sites: SiteService): Routes =>
  api => {
    api.get(
      '/sites',
      {
        config: { permission: 'hosts:read' },
        schema: {
          operationId: 'listSites',
          summary: 'List the paired sites',
          tags,
          querystring: NamedListQuery,
          response: { 200: SiteList },
        },
      },
      async ({ principal, query }) => {
        const home = homeOf(principal)
        const visible = (await sites.list()).filter(({ id }) => home === undefined || id === home)
        return paginate(visible, query, ({ id }) => id)
      },
    )

    api.post(
      '/sites/actions/make-code',
      {
        config: { permission: 'settings:write', audit: 'site.make-code', idempotent: false },
        schema: {
          operationId: 'createSiteCode',
          summary: 'Create the code with which another site pairs with this one',
          description: 'It can be used once within 30 minutes, and replaces the previous code.',
          tags,
          body: SiteCodeRequest,
          response: { 200: SiteCode },
        },
      },
      ({ body }) => sites.makeCode(body),
    )

    api.post(
      '/sites',
      {
        config: { permission: 'settings:write', audit: 'site.create' },
        schema: {
          operationId: 'createSite',
          summary: 'Pair with another site',
          description: 'This site makes all connections, so it need not accept any.',
          tags,
          body: SiteCreate,
          response: { 201: Site },
        },
      },
      async (request, reply) => {
        const site = await sites.create(request.body)
        reply.code(201).header('location', `/api/v1/sites/${site.id}`).header('etag', etagOf(site.revision))
        return sites.view(site)
      },
    )

    api.get(
      '/sites/:id',
      {
        config: { permission: 'hosts:read' },
        schema: { operationId: 'getSite', summary: 'Get a site', tags, params: IdParams, response: { 200: Site } },
      },
      async (request, reply) => {
        const site = await sites.require(request.params.id)
        reply.header('etag', etagOf(site.revision))
        return sites.view(site)
      },
    )

    api.patch(
      '/sites/:id',
      {
        config: { permission: 'settings:write', audit: 'site.update' },
        schema: {
          operationId: 'updateSite',
          summary: 'Change a site, or what it may do here',
          tags,
          params: IdParams,
          body: SiteUpdate,
          response: { 200: Site },
        },
      },
      async (request, reply) => {
        const before = await sites.require(request.params.id)
        requireIfMatch(request, before.revision)
        const site = await sites.update(before, request.body)
        reply.header('etag', etagOf(site.revision))
        return sites.view(site)
      },
    )

    api.delete(
      '/sites/:id',
      {
        config: { permission: 'settings:write', audit: 'site.delete' },
        schema: {
          operationId: 'deleteSite',
          summary: 'Remove a site, and end its connections',
          description: 'Its dependents stop working, until a new pairing continues it.',
          tags,
          params: IdParams,
          response: { 204: z.null() },
        },
      },
      async (request, reply) => {
        const site = await sites.require(request.params.id)
        requireIfMatch(request, site.revision)
        await sites.remove(site)
        return reply.code(204).send(null)
      },
    )

    api.get(
      '/sites/:id/dependents',
      {
        config: { permission: 'backups:read' },
        schema: {
          operationId: 'listSiteDependents',
          summary: 'List what stops working when a site is removed',
          tags,
          params: IdParams,
          response: { 200: SiteDependents },
        },
      },
      async ({ params }) => ({ items: await sites.dependentsOf((await sites.require(params.id)).id) }),
    )

    api.get(
      '/former-sites',
      {
        config: { permission: 'backups:read', servedBy: 'any' },
        schema: {
          operationId: 'listFormerSites',
          summary: 'List the removed sites on which something still depends',
          tags,
          response: { 200: FormerSiteList },
        },
      },
      async () => ({ items: await sites.listFormer() }),
    )

    api.post(
      '/sites/:id/actions/continue',
      {
        config: { permission: 'settings:write', audit: 'site.continue' },
        schema: {
          operationId: 'continueSite',
          summary: 'Let a newly paired site take the place of a removed one',
          description: 'It gets the id of that site, so replications, standby VMs and recovery plans go on.',
          tags,
          params: IdParams,
          body: SiteContinuation,
          response: { 200: Site },
        },
      },
      async ({ params, body }) => sites.view(await sites.continueAs(await sites.require(params.id), body.formerSite)),
    )

    api.get(
      '/sites/:id/vms',
      {
        config: { permission: 'vms:read' },
        schema: {
          operationId: 'findSiteVms',
          summary: 'Find VMs at another site',
          tags,
          params: IdParams,
          querystring: SiteVmQuery,
          response: { 200: SiteVms },
        },
      },
      ({ params, query }) => sites.findVms(params.id, query.search),
    )

    api.get(
      '/cluster/summary',
      {
        config: { permission: 'hosts:read' },
        schema: {
          operationId: 'getClusterSummary',
          summary: 'Get the capacity and the alerts of this site, as other sites see them',
          tags,
          response: { 200: SiteSummary },
        },
      },
      () => sites.ownSummary(),
    )
  }
