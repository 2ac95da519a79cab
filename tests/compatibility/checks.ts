import { readFileSync } from 'node:fs'
import { expect } from 'vitest'
import type { BackedUpSettings } from '../../mgmt/src/backups/settings/settings.schema.ts'
import type { Cluster } from '../../mgmt/src/cluster/cluster.schema.ts'
import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import { filesWith, SQLITE_FILES } from '../../mgmt/src/testing/files-with.ts'
import type { Timeline } from '../../mgmt/src/timeline/timeline.schema.ts'
import { ApiClient } from '../lib/api.ts'
import type { OpenApi } from '../lib/openapi.ts'
import { inRepo } from '../lib/paths.ts'
import { type Release, releasedFile } from '../lib/releases.ts'
import { PASSWORD, type SimService } from '../lib/service.ts'
import { inventoryOf, losses } from './inventory.ts'
import { createWithNewValues } from './new-values.ts'
import { populate, type Secrets } from './populate.ts'
import { backupsOf } from './populate-level-2.ts'
import { finished, idOf, listOf, type Named, USER_PASSWORD } from './site.ts'

export const LONG = 300_000
export const SOON = { deadlineMs: 60_000 }
/** For polls that read a whole inventory each time. */
export const SLOW_POLL = { timeout: 120_000 }
export const CURRENT: OpenApi = JSON.parse(readFileSync(inRepo('mgmt/openapi.json'), 'utf8'))
export const apiOf = (release: Release): OpenApi => JSON.parse(releasedFile(release, 'mgmt/openapi.json'))

export async function logIn(service: SimService): Promise<ApiClient> {
  const api = await ApiClient.connect(service.url)
  await api.login(PASSWORD)
  return api
}

export const levelOn = async (api: ApiClient) => (await api.get<Cluster>('/api/v1/cluster')).level
export const CONFIRM = '/api/v1/cluster/actions/confirm-update'

export async function expectAccess(api: ApiClient, { token, user }: Secrets): Promise<void> {
  expect(await listOf(api.as(token), '/vms')).not.toEqual([])
  if (user !== undefined) await api.as().post('/api/v1/session', { username: user, password: USER_PASSWORD })
}

/** Each VM of `populate` starts, so its definition, disks and networks are usable too. */
export async function expectVmsToStart(api: ApiClient, prefix: string): Promise<void> {
  const vms = (await listOf(api, '/vms')).filter(({ name }) => name.startsWith(`${prefix}-`))
  expect(vms).not.toEqual([])
  const cycle = async ({ id }: Named) => {
    // From its own host: another one's list may still show it as it was before a restart.
    const { config, state } = await api.get<Vm>(`/api/v1/vms/${id}`)
    if (config.template) return
    // The simulator forgets which VMs ran, and switches some on when it starts.
    for (const action of state.power === 'running' ? ['stop', 'start', 'stop'] : ['start', 'stop'])
      await finished(api, api.post(`/api/v1/vms/${id}/actions/${action}`))
  }
  await Promise.all(vms.map(cycle))
}

/** Each backup of `populate` becomes a VM with the same hardware, and the settings in the backup can be read. */
export async function expectBackupsToRestore(api: ApiClient, prefix: string): Promise<void> {
  const target = `/api/v1/backup-targets/${await idOf(api, '/backup-targets', `${prefix}-vault`)}`
  await finished(api, api.post(`${target}/actions/rescan`))
  const backups = await backupsOf({ api, prefix })
  expect(backups.map(({ vmName }) => vmName).sort()).toEqual([`${prefix}-app`, `${prefix}-db`])
  const hardwareOf = async (name: string) => {
    const { memoryMiB, firmware, tpm, disks, nics } = (await api.get<Vm>(`/api/v1/vms/${name}`)).config
    return { memoryMiB, firmware, tpm, buses: disks.map(({ bus }) => bus), models: nics.map(({ model }) => model) }
  }
  for (const { id, vmId, vmName } of backups) {
    const name = `restored-${vmName}`
    await finished(api, api.post(`${target}/backups/${id}/actions/restore`, { name, disconnected: true }))
    expect(await hardwareOf(name)).toEqual(await hardwareOf(vmId))
  }
  const { hosts } = await api.get<BackedUpSettings>(`${target}/settings`)
  const preview = await api.get(`${target}/settings/${hosts[0]?.id}/preview`)
  for (const name of ['edge', 'office', 'shop']) expect(JSON.stringify(preview)).toContain(`${prefix}-${name}`)
}

/**
 * The timeline has the creation of each token, and the hash chains are intact. Releases of level 1 have no chains, so
 * their records are sealed after the update.
 */
export async function expectTokensInTimeline(api: ApiClient, expected: { all: number; sealed: number }): Promise<void> {
  const created = async () => {
    const { items } = await api.get<Timeline>('/api/v1/timeline?kind=audit&limit=500')
    const all = items.filter(({ request, status }) => request?.action === 'token.create' && status === 'succeeded')
    return { all: all.length, sealed: all.filter(({ sealedAt }) => sealedAt !== undefined).length }
  }
  await expect.poll(created, SLOW_POLL).toEqual(expected)
  await finished(api, api.post('/api/v1/audit/actions/verify'))
}

/** Writes with the current service: to the release's records, new ones, and new ones with values added since. */
export async function writeWithCurrent(api: ApiClient, release: Release) {
  for (const list of ['/vms', '/volumes', '/networks'])
    for (const { id, name } of (await listOf(api, list)).filter(each => /^old-(web|db|spare|nat)$/.test(each.name)))
      await finished(api, api.change('PATCH', `/api/v1${list}/${id}`, { name: `${name}-renamed` }))
  const secrets = await populate(api, CURRENT, 'new', 1)
  const inventory = await inventoryOf(api, apiOf(release))
  const networkId = await idOf(api, '/networks', 'new-nat')
  const created = await createWithNewValues(api, apiOf(release), CURRENT, networkId)
  return { release, secrets, inventory, added: created }
}
type Written = Awaited<ReturnType<typeof writeWithCurrent>>

export async function expectReleaseToRead(
  api: ApiClient,
  { release, secrets, inventory, added }: Written,
): Promise<void> {
  const missing = async () => {
    const found = await inventoryOf(api, apiOf(release))
    const unlisted = added.filter(({ list, id }) => found[`${list}/${id}`] === undefined)
    return [...losses(inventory, found, { newFields: true }), ...unlisted]
  }
  await expect.poll(missing, SLOW_POLL).toEqual([])
  await expectAccess(api, secrets)
}

export const showsSecret = ({ stateDir }: SimService) =>
  filesWith('secret of the client', stateDir, SQLITE_FILES).length > 0
