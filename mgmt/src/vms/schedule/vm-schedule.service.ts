import type { AccountsPort } from '../../auth/accounts.port.ts'
import { selectsNothing, whyIncomplete } from '../../backups/jobs/selection.rules.ts'
import { ApiError, notFound } from '../../core/api/errors.ts'
import type { Principal } from '../../core/api/http.ts'
import { invalidField } from '../../core/api/invalid-field.ts'
import type { Resource } from '../../core/kinds/declarations.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import {
  asStored,
  createResourceService,
  type ResourceCore,
  type ResourceService,
} from '../../core/kinds/resource.service.ts'
import { dueAround } from '../../core/lib/schedule.rules.ts'
import { folderKind } from '../../model/folders/folder.kind.ts'
import { closedToProjects, requireTagProjects } from '../../model/projects/tag-projects.rules.ts'
import { type AuthoredSchedule, vmScheduleKind } from '../../model/schedules/vm-schedule.kind.ts'
import type { ScheduledRun, VmSchedule, VmScheduleConfig } from '../../model/schedules/vm-schedule.schema.ts'
import { vmKind } from '../../model/vms/vm.kind.ts'
import type { Problem } from '../../monitoring/alerts/problems.rules.ts'
import { scheduledVms } from './schedule.rules.ts'

export interface VmScheduleService
  extends ResourceService<AuthoredSchedule, Resource<AuthoredSchedule>, VmSchedule, VmScheduleConfig> {
  /** Why a schedule cannot run; null when it can. */
  problemOf(config: AuthoredSchedule): string | null
  /** The earliest first. Throws `not_found`. */
  runsOf(vmId: string): Promise<ScheduledRun[]>
  /** Of the schedules that are due again, and do not do what they were set up for. */
  problems(): Promise<Problem[]>
}

const permissionFor = (action: VmScheduleConfig['action']) => (action === 'snapshot' ? 'vms:write' : 'vms:power')

function nextRun({ enabled, schedule }: VmScheduleConfig): string | null {
  const { next } = dueAround(schedule, Date.now())
  return enabled && Number.isFinite(next) ? new Date(next).toISOString() : null
}

/** Schedules for several VMs. Each acts with the permission of the user or token that saved it last. */
export function createVmScheduleService(core: ResourceCore, isAllowed: AccountsPort['isAllowed']): VmScheduleService {
  const problemOf = ({ author, action }: AuthoredSchedule) =>
    isAllowed(author, permissionFor(action))
      ? null
      : `Its author, ${author.name}, no longer has the permission for it. Save the schedule as a user who has.`

  const folderTree = async () =>
    (await readKind(core.store, folderKind).list()).map(each => ({ ...each, ...each.config }))

  const resources = createResourceService(core, vmScheduleKind, {
    limit: { max: 100, advice: 'Select VMs by tag or folder, so that one schedule serves many.' },
    check: async ({ config }) => requireTagProjects(core.level, config),
    async view(all) {
      const vms = await readKind(core.store, vmKind).list()
      const folders = await folderTree()
      return asStored(all).map(stored => {
        const { author, ...config } = stored.config
        const nextAt = nextRun(config)
        const selected = scheduledVms(config, vms, folders).length
        const gap = nextAt && whyIncomplete({ ...config, allVms: false }, selected, { vms, folders })
        return { ...stored, config, state: { nextAt, author: author.name, problem: problemOf(stored.config) ?? gap } }
      })
    },
  })

  /** Validates what a caller saves, and returns that caller as its author. */
  const authorOf = (config: VmScheduleConfig, by: Principal | undefined): AuthoredSchedule['author'] => {
    if (selectsNothing({ ...config, allVms: false })) throw invalidField('vmIds', 'Select VMs, tags or folders.')
    if (config.enabled && nextRun(config) === null)
      throw invalidField('schedule', 'This time has passed. Choose one in the future.')
    const permission = permissionFor(config.action)
    if (by === undefined || !isAllowed(by, permission))
      throw new ApiError(
        'forbidden',
        `This schedule requires an account at this site with the permission ${permission}.`,
      )
    return { id: by.id, name: by.name, via: by.via }
  }

  return {
    ...resources,
    problemOf,
    async runsOf(vmId) {
      const [vm, folders] = [await readKind(core.store, vmKind).get(vmId), await folderTree()]
      if (vm === undefined) throw notFound(vmKind.noun, vmId)
      return (await resources.list())
        .flatMap(({ name, config }) => {
          const at = problemOf(config) === null && scheduledVms(config, [vm], folders).length > 0 && nextRun(config)
          return at ? { action: config.action, at, scheduleName: name } : []
        })
        .sort((a, b) => a.at.localeCompare(b.at))
    },
    problems: async () =>
      (await resources.view(await resources.list())).flatMap(({ id, name, state: { nextAt, problem } }) =>
        nextAt === null || problem === null
          ? []
          : {
              kind: 'vm',
              subject: `${id} schedule`,
              severity: 'warning',
              title: `Schedule ${name} needs attention`,
              message: problem,
              resource: { kind: vmScheduleKind.name, id, name },
              page: '/schedules',
              raiseAfter: 60,
            },
      ),
    create: async (body, hostId, by) =>
      await resources.create({ ...closedToProjects(core.level.current(), body), author: authorOf(body, by) }, hostId),
    update: async (before, body, by) =>
      await resources.update(before, { ...body, author: authorOf(Object.assign({}, before.config, body), by) }),
  }
}
