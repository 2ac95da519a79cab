import type { FastifyRequest } from 'fastify'
import { accepted } from '../../core/api/accepted.ts'
import { requestorOf } from '../../core/api/access.ts'
import { IdParams, TaskAccepted } from '../../core/api/common.schema.ts'
import { ApiError } from '../../core/api/errors.ts'
import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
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
    sites: 'open',
    remove: plans.remove,
    summaries: { delete: 'Delete a recovery plan with its reports' },
  })
  const common = { params: IdParams }
  const runs = { ...common, response: { 202: TaskAccepted } }
  const writes = (verb: string) =>
    ({ permission: 'backups:write', audit: `recovery-plan.${verb}`, servedBy: 'compute' }) as const
  const hostOfScreenshot = async (request: FastifyRequest) => {
    const params = IdParams.safeParse(request.params).data
    const query = RecoveryScreenshotQuery.safeParse(request.query).data
    return params && query && (await plans.findScreenshot(params.id, query))?.hostId
  }

  return async api => {
    const { route } = operationsOf(api, 'backups')

    await resources(api)
    route('POST /recovery-plans/:id/actions/test', {
      ...runs,
      operationId: 'testRecoveryPlan',
      summary: 'Start temporary copies of the VMs of a plan in isolated networks',
      body: RecoveryPlanTest,
      ...writes('test'),
      sites: 'open',
      run: async ({ id, body, by, reply }) => accepted(reply, await plans.test(id, body, by)),
    })

    route('POST /recovery-plans/:id/actions/end-test', {
      ...common,
      operationId: 'endRecoveryPlanTest',
      summary: 'End the test of a plan, and delete its temporary VMs',
      ...writes('end-test'),
      sites: 'open',
      run: ({ id }) => plans.endTest(id),
    })

    route('POST /recovery-plans/:id/actions/fail-over', {
      ...runs,
      operationId: 'failOverRecoveryPlan',
      summary: 'Fail the VMs of a plan over to this site',
      body: RecoveryPlanFailover,
      ...writes('fail-over'),
      sites: 'open',
      run: async ({ id, body, request, reply }) => accepted(reply, await plans.failOver(id, body, starterOf(request))),
    })

    route('POST /recovery-plans/:id/actions/reverse', {
      ...runs,
      operationId: 'reverseRecoveryPlan',
      summary: 'Replicate the VMs that have failed over to their former site',
      body: RecoveryPlanReverse,
      ...writes('reverse'),
      sites: 'open',
      run: async ({ id, body, request, reply }) => accepted(reply, await plans.reverse(id, body, starterOf(request))),
    })

    route('POST /recovery-plans/:id/actions/undo-failover', {
      ...runs,
      operationId: 'undoRecoveryPlanFailover',
      summary: 'Give the VMs that have failed over back to their former site, as they were there',
      body: RecoveryPlanUndo,
      ...writes('undo-failover'),
      sites: 'open',
      run: async ({ id, body, request, reply }) => accepted(reply, await plans.undo(id, body, starterOf(request))),
    })

    route('GET /recovery-plans/:id/runs', {
      ...common,
      operationId: 'listRecoveryRuns',
      summary: 'List the reports of a plan, the newest first',
      response: RecoveryRunList,
      permission: 'backups:read',
      sites: 'open',
      run: async ({ id }) => ({ items: await plans.runs(id) }),
    })

    route('GET /recovery-plans/:id/screenshot', {
      ...common,
      operationId: 'getRecoveryPlanScreenshot',
      summary: 'Get the screen of a VM from the report of a test',
      query: RecoveryScreenshotQuery,
      produces: ['image/png'],
      permission: 'vms:console',
      sites: 'open',
      servedBy: 'compute',
      hostOf: hostOfScreenshot,
      run: async ({ id, query, reply }) => {
        const found = await plans.findScreenshot(id, query)
        const png = found && (await readScreenshot(found.runId, found.standbyId))
        if (png === undefined) throw new ApiError('not_found', 'That run has no screenshot of this VM.')
        return reply.type('image/png').send(png)
      },
    })
  }
}

export function sourceVmRoutes(migration: SiteMigration, holders: Holders): Routes {
  const common = { params: IdParams }
  return api => {
    const { route, task } = operationsOf(api, 'vms')

    route('GET /vms/:id/site-options', {
      ...common,
      operationId: 'getVmSiteOptions',
      summary: 'Check whether a VM can be migrated to another site',
      query: VmSiteOptionsQuery,
      response: VmSiteOptions,
      permission: 'backups:write',
      sites: 'open',
      run: ({ id, query }) => migration.options(id, query.siteId),
    })

    task('POST /vms/:id/actions/migrate-to-site', {
      ...common,
      operationId: 'migrateVmToSite',
      summary: 'Migrate a VM to another site, with one reboot',
      body: VmMigrateToSite,
      permission: 'backups:write',
      sites: 'open',
      audit: 'vm.migrate-to-site',
      run: ({ id, body, by }) => migration.start(id, body, by),
    })

    route('POST /vms/:id/actions/allow-starts', {
      ...common,
      operationId: 'allowVmStarts',
      summary: 'Let a VM run at this site that a failover has locked, and lock the one at the other site',
      permission: 'backups:write',
      sites: 'open',
      audit: 'vm.allow-starts',
      run: ({ id }) => holders.allowStarts(id),
    })
  }
}
