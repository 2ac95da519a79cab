import type { FastifyRequest } from 'fastify'
import { z } from 'zod'
import { accepted } from '../../core/api/accepted.ts'
import { requestorOf } from '../../core/api/access.ts'
import { IdParams, TaskAccepted } from '../../core/api/common.schema.ts'
import { ApiError } from '../../core/api/errors.ts'
import type { Routes } from '../../core/api/http.ts'
import { resourceRoutes } from '../../core/kinds/resource.routes.ts'
import { homeOf } from '../../sites/proxy/access.rules.ts'
import type { Holders } from './holder/holders.ts'
import {
  RecoveryPlan,
  RecoveryPlanCreate,
  RecoveryPlanFailover,
  RecoveryPlanReverse,
  RecoveryPlanTest,
  RecoveryPlanUndo,
  RecoveryPlanUpdate,
  RecoveryRunList,
  RecoveryScreenshotQuery,
  VmMigrateToSite,
  VmSiteOptions,
  VmSiteOptionsQuery,
} from './plan.schema.ts'
import type { PlanService } from './plan.service.ts'
import type { SiteMigration } from './source/migrate.ts'

type ReadScreenshot = (runId: string, standbyId: string) => Promise<Buffer | undefined>

export const starterOf = (request: FastifyRequest) => ({
  ...requestorOf(request),
  homeSiteId: homeOf(request.principal),
})

export function planRoutes(plans: PlanService, readScreenshot: ReadScreenshot): Routes {
  const resources = resourceRoutes(plans.resources, {
    tag: 'backups',
    item: RecoveryPlan,
    create: RecoveryPlanCreate,
    update: RecoveryPlanUpdate,
    remove: plans.remove,
    summaries: { delete: 'Delete a recovery plan with its reports' },
  })
  const common = { tags: ['backups'], params: IdParams }
  const runs = { ...common, response: { 202: TaskAccepted } }
  const writes = (verb: string) =>
    ({ permission: 'backups:write', audit: `recovery-plan.${verb}`, servedBy: 'compute' }) as const
  const hostOfScreenshot = async (request: FastifyRequest) => {
    const params = IdParams.safeParse(request.params).data
    const query = RecoveryScreenshotQuery.safeParse(request.query).data
    return params && query && (await plans.findScreenshot(params.id, query))?.hostId
  }

  return async api => {
    await resources(api)
    api.post(
      '/recovery-plans/:id/actions/test',
      {
        schema: {
          ...runs,
          operationId: 'testRecoveryPlan',
          summary: 'Start temporary copies of the VMs of a plan in isolated networks',
          body: RecoveryPlanTest,
        },
        config: writes('test'),
      },
      async (request, reply) =>
        accepted(reply, await plans.test(request.params.id, request.body, requestorOf(request))),
    )

    api.post(
      '/recovery-plans/:id/actions/end-test',
      {
        schema: {
          ...common,
          operationId: 'endRecoveryPlanTest',
          summary: 'End the test of a plan, and delete its temporary VMs',
          response: { 204: z.null() },
        },
        config: writes('end-test'),
      },
      async (request, reply) => {
        await plans.endTest(request.params.id)
        return reply.code(204).send(null)
      },
    )

    api.post(
      '/recovery-plans/:id/actions/fail-over',
      {
        schema: {
          ...runs,
          operationId: 'failOverRecoveryPlan',
          summary: 'Fail the VMs of a plan over to this site',
          body: RecoveryPlanFailover,
        },
        config: writes('fail-over'),
      },
      async (request, reply) =>
        accepted(reply, await plans.failOver(request.params.id, request.body, starterOf(request))),
    )

    api.post(
      '/recovery-plans/:id/actions/reverse',
      {
        schema: {
          ...runs,
          operationId: 'reverseRecoveryPlan',
          summary: 'Replicate the VMs that have failed over to their former site',
          body: RecoveryPlanReverse,
        },
        config: writes('reverse'),
      },
      async (request, reply) =>
        accepted(reply, await plans.reverse(request.params.id, request.body, starterOf(request))),
    )

    api.post(
      '/recovery-plans/:id/actions/undo-failover',
      {
        schema: {
          ...runs,
          operationId: 'undoRecoveryPlanFailover',
          summary: 'Give the VMs that have failed over back to their former site, as they were there',
          body: RecoveryPlanUndo,
        },
        config: writes('undo-failover'),
      },
      async (request, reply) => accepted(reply, await plans.undo(request.params.id, request.body, starterOf(request))),
    )

    api.get(
      '/recovery-plans/:id/runs',
      {
        schema: {
          ...common,
          operationId: 'listRecoveryRuns',
          summary: 'List the reports of a plan, the newest first',
          response: { 200: RecoveryRunList },
        },
        config: { permission: 'backups:read' },
      },
      async request => ({ items: await plans.runs(request.params.id) }),
    )

    api.get(
      '/recovery-plans/:id/screenshot',
      {
        schema: {
          ...common,
          operationId: 'getRecoveryPlanScreenshot',
          summary: 'Get the screen of a VM from the report of a test',
          querystring: RecoveryScreenshotQuery,
          produces: ['image/png'],
        },
        config: { permission: 'vms:console', servedBy: 'compute', hostOf: hostOfScreenshot },
      },
      async (request, reply) => {
        const found = await plans.findScreenshot(request.params.id, request.query)
        const png = found && (await readScreenshot(found.runId, found.standbyId))
        if (png === undefined) throw new ApiError('not_found', 'That run has no screenshot of this VM.')
        return reply.type('image/png').send(png)
      },
    )
  }
}

export function sourceVmRoutes(migration: SiteMigration, holders: Holders): Routes {
  const common = { tags: ['vms'], params: IdParams }
  return api => {
    api.get(
      '/vms/:id/site-options',
      {
        schema: {
          ...common,
          operationId: 'getVmSiteOptions',
          summary: 'Check whether a VM can be migrated to another site',
          querystring: VmSiteOptionsQuery,
          response: { 200: VmSiteOptions },
        },
        config: { permission: 'backups:write' },
      },
      request => migration.options(request.params.id, request.query.siteId),
    )

    api.post(
      '/vms/:id/actions/migrate-to-site',
      {
        schema: {
          ...common,
          operationId: 'migrateVmToSite',
          summary: 'Migrate a VM to another site, with one reboot',
          body: VmMigrateToSite,
          response: { 202: TaskAccepted },
        },
        config: { permission: 'backups:write', audit: 'vm.migrate-to-site' },
      },
      async (request, reply) =>
        accepted(reply, await migration.start(request.params.id, request.body, requestorOf(request))),
    )

    api.post(
      '/vms/:id/actions/allow-starts',
      {
        schema: {
          ...common,
          operationId: 'allowVmStarts',
          summary: 'Let a VM run at this site that a failover has locked, and lock the one at the other site',
          response: { 204: z.null() },
        },
        config: { permission: 'backups:write', audit: 'vm.allow-starts' },
      },
      async (request, reply) => {
        await holders.allowStarts(request.params.id)
        return reply.code(204).send(null)
      },
    )
  }
}
