import { z } from 'zod'
import { Id, Name } from '../core/api/common.schema.ts'
import type { Core } from '../core/api/ports.ts'
import { DEFAULT_PROJECT_ID } from '../core/api/project-id.ts'
import { openRecords } from '../core/kinds/record-store.ts'
import { tryParseStored } from '../core/lib/parse-stored.ts'
import { quotaRecord } from '../core/quotas/quota.kind.ts'
import { QuotaLimits } from '../core/quotas/quota.schema.ts'
import { kindRestorer, restorerFor } from '../core/restore/kind-restorer.ts'
import { referredToBy } from '../core/restore/references.rules.ts'
import {
  blocked,
  entriesOf,
  leftOut,
  missing,
  planEach,
  present,
  readable,
  SavedName,
  settingKey,
  UNREADABLE,
} from '../core/restore/report.rules.ts'
import type { Report, Restorer, Site } from '../core/restore/restorer.ts'
import { grantKind } from './grants/grant.kind.ts'
import { GrantConfig } from './grants/grant.schema.ts'
import type { GrantServices } from './grants/grant.service.ts'
import type { ProjectService } from './projects/project.service.ts'

const SavedQuota = z.object({ id: Id, quota: z.unknown().optional() })
const SavedGrant = z.strictObject({ id: Id, name: Name, config: GrantConfig, summary: z.string() })

/** Null for a project without a quota, and undefined for a quota that this version cannot read. */
function quotaOf(projectId: string, report: Report) {
  const { quota } = readable(entriesOf(report, 'projects'), SavedQuota).find(({ id }) => id === projectId) ?? {}
  return quota === undefined ? null : tryParseStored(QuotaLimits, quota)
}

function projectRestorer(core: Pick<Core, 'store'>, projects: ProjectService): Restorer {
  const quotas = openRecords(core.store, quotaRecord)
  return kindRestorer(projects, {
    // Its networks are in projects themselves, so they are shared later.
    after: ['pools'],
    matchesByIdOnly: true,
    async save() {
      const own = (await projects.store.list()).filter(({ id }) => id !== DEFAULT_PROJECT_ID)
      return await Promise.all(own.map(async each => ({ ...each, quota: (await quotas.get(each.id))?.value })))
    },
    adapt({ id, config }, site) {
      if (quotaOf(id, site.report) === undefined) return { obstacle: UNREADABLE }
      const poolIds = config.poolIds.flatMap(each => site.idOf('pools', each) ?? [])
      return {
        config: { ...config, poolIds, imageIds: [] },
        notes: [
          poolIds.length < config.poolIds.length && 'Shared pools that are not here by then are left out.',
          config.imageIds.length > 0 && 'Share its images again.',
        ],
      }
    },
    async create({ id, name, config }, run, { report }) {
      const quota = quotaOf(id, report)
      // The quota comes first, so that a crash leaves no project without its limits.
      if (quota) await quotas.put(id, quota)
      await projects.store.create({ id, name, config: { ...config, networkIds: [] } })
      if (config.networkIds.length === 0) return
      run.later('shared networks', async site => {
        const networkIds = config.networkIds.flatMap(each => site.idOf('networks', each) ?? [])
        await projects.store.update(id, { config: { ...config, networkIds } })
        const saved = readable(entriesOf(report, 'networks'), SavedName).map(each => each.id)
        const absent = config.networkIds.filter(each => saved.includes(each) && !site.idOf('networks', each))
        if (absent.length > 0) run.log(`In the project ${name}, ${leftOut(absent.length, 'shared network')}`)
      })
    },
  })
}

/** Groups and grants name users, who have an id only in the report. */
function usersIn(site: Site) {
  const ids = new Map(readable(entriesOf(site.report, 'users'), SavedName).map(({ id, name }) => [name, id]))
  return {
    has: (name: string) => site.idOf('users', ids.get(name) ?? '') !== undefined,
    keyOf: (name: string) => settingKey('users', ids.get(name) ?? ''),
  }
}

const groupRestorer = ({ groups }: GrantServices): Restorer =>
  kindRestorer(groups, {
    after: ['users'],
    matchesByIdOnly: true,
    adapt({ config }, site) {
      const { has, keyOf } = usersIn(site)
      const users = config.users.filter(has)
      return {
        config: { ...config, users },
        refersTo: users.map(keyOf),
        notes: [users.length < config.users.length && 'Users who cannot be restored are left out.'],
      }
    },
  })

const grantKey = (config: GrantConfig) => JSON.stringify(config, Object.keys(GrantConfig.shape))

/** A grant is restored whole or not at all, so none becomes wider. */
function grantObstacle(config: GrantConfig, site: Site): string | undefined {
  const lacks = (kind: string, id: string | undefined) => id && site.idOf(kind, id) === undefined
  if (config.tokenId) return 'API tokens are not backed up.'
  if (config.user && !usersIn(site).has(config.user)) return 'Its user cannot be restored.'
  if (lacks('vms', config.vmId)) return 'Restore its VM first.'
  if (lacks('folders', config.folderId)) return 'Its folder was deleted.'
  if (lacks('roles', config.roleId) || lacks('user-groups', config.userGroupId) || lacks('projects', config.projectId))
    return 'Its role, group or project cannot be restored.'
  return undefined
}

const grantRestorer = ({ grants }: GrantServices): Restorer =>
  restorerFor(grantKind, {
    after: ['users', 'roles', 'user-groups', 'projects', 'folders'],
    save: async () =>
      (await grants.view(await grants.list())).map(({ state: { subject, role, scope }, ...grant }) => ({
        ...grant,
        summary: `${role} for ${subject.name} on ${scope?.name ?? 'the installation'}`,
      })),
    async plan(site) {
      const granted = new Set((await grants.store.list()).flatMap(({ id, config }) => [id, grantKey(config)]))
      const entries = entriesOf(site.report, 'grants')
      return planEach({ entries, schema: SavedGrant, existing: [] }, ({ id, name, summary, config: saved }) => {
        const shown = { id, name: summary }
        const folderId = saved.folderId && (site.idOf('folders', saved.folderId) ?? saved.folderId)
        const config = folderId ? { ...saved, folderId } : saved
        if (granted.has(id) || granted.has(grantKey(config))) return present(shown)
        const obstacle = grantObstacle(saved, site)
        if (obstacle !== undefined) return blocked(shown, obstacle)
        return missing(shown, {
          refersTo: [...referredToBy(grantKind, saved), ...(saved.user ? [usersIn(site).keyOf(saved.user)] : [])],
          create: async () => void (await grants.store.create({ id, name, config })),
        })
      })
    },
  })

export const accessRestorers = (core: Pick<Core, 'store'>, projects: ProjectService, grants: GrantServices) => [
  projectRestorer(core, projects),
  kindRestorer(grants.roles, { matchesByIdOnly: true }),
  groupRestorer(grants),
  grantRestorer(grants),
]
