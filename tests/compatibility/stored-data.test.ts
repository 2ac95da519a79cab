import { readFileSync } from 'node:fs'
import { mkdir, symlink } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import type { Cluster, JoinPlan } from '../../mgmt/src/cluster/cluster.schema.ts'
import type { Pool } from '../../mgmt/src/storage/storage.schema.ts'
import { filesWith, SQLITE_FILES } from '../../mgmt/src/testing/files-with.ts'
import type { Timeline } from '../../mgmt/src/timeline/timeline.schema.ts'
import type { Vm } from '../../mgmt/src/vms/vm.schema.ts'
import { ApiClient } from '../lib/api.ts'
import type { OpenApi } from '../lib/openapi.ts'
import { inRepo } from '../lib/paths.ts'
import { PREVIOUS, RELEASES, type Release, releasedFile } from '../lib/releases.ts'
import { PASSWORD, SimService } from '../lib/service.ts'
import { until } from '../lib/wait.ts'
import { type Inventory, inventoryOf, losses } from './inventory.ts'
import { expectLevel2ToBeRefused, expectLevel2ToWork } from './level-2.ts'
import { createWithNewValues } from './new-values.ts'
import { finished, idOf, listOf, type Named, populate, type Secrets, USER_PASSWORD } from './populate.ts'

/** The data is written by the code of the releases, through their API, on simulated drivers. */

const LONG = 300_000
const SOON = { deadlineMs: 60_000 }
/** For polls that read a whole inventory each time. */
const SETTLED = { timeout: 120_000 }
const CURRENT: OpenApi = JSON.parse(readFileSync(inRepo('mgmt/openapi.json'), 'utf8'))
const apiOf = (release: Release): OpenApi => JSON.parse(releasedFile(release, 'mgmt/openapi.json'))

async function logIn(service: SimService): Promise<ApiClient> {
  const api = await ApiClient.connect(service.url)
  await api.login(PASSWORD)
  return api
}

const levelOn = async (api: ApiClient) => (await api.get<Cluster>('/api/v1/cluster')).level
const CONFIRM = '/api/v1/cluster/actions/confirm-update'

async function expectAccess(api: ApiClient, { token, user }: Secrets): Promise<void> {
  expect(await listOf(api.as(token), '/vms')).not.toEqual([])
  if (user !== undefined) await api.as().post('/api/v1/session', { username: user, password: USER_PASSWORD })
}

/** Each VM of `populate` starts, so its definition, disks and networks are usable too. */
async function expectVmsToStart(api: ApiClient, prefix: string): Promise<void> {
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

/** The timeline has taken over what a release recorded, and the hash chains are intact. */
async function expectChained(api: ApiClient, action: string, count: number): Promise<void> {
  const sealed = async () => {
    const { items } = await api.get<Timeline>('/api/v1/timeline?kind=audit&limit=500')
    return items.filter(({ request, sealedAt }) => request?.action === action && sealedAt !== undefined)
  }
  await expect.poll(sealed, SETTLED).toHaveLength(count)
  await finished(api, api.post('/api/v1/audit/actions/verify'))
}

/** Writes with the current service: to the release's records, new ones, and new ones with values added since. */
async function writeWithCurrent(api: ApiClient) {
  for (const list of ['/vms', '/volumes', '/networks'])
    for (const { id, name } of (await listOf(api, list)).filter(each => /^old-(web|db|spare|nat)$/.test(each.name)))
      await finished(api, api.change('PATCH', `/api/v1${list}/${id}`, { name: `${name}-renamed` }))
  const secrets = await populate(api, CURRENT, 'new', 1)
  const inventory = await inventoryOf(api, apiOf(PREVIOUS))
  const networkId = await idOf(api, '/networks', 'new-nat')
  const { created, refused } = await createWithNewValues(api, apiOf(PREVIOUS), CURRENT, networkId)
  expect(refused).toEqual(expect.arrayContaining(['disks.0.bus: nvme', 'nics.0.model: vmxnet3']))
  return { secrets, inventory, added: created }
}
type Written = Awaited<ReturnType<typeof writeWithCurrent>>

async function expectPreviousToRead(api: ApiClient, { secrets, inventory, added }: Written): Promise<void> {
  const missing = async () => {
    const found = await inventoryOf(api, apiOf(PREVIOUS))
    const unlisted = added.filter(({ list, id }) => found[`${list}/${id}`] === undefined)
    return [...losses(inventory, found, { newFields: true }), ...unlisted]
  }
  await expect.poll(missing, SETTLED).toEqual([])
  await expectAccess(api, secrets)
}

const showsSecret = ({ stateDir }: SimService) => filesWith('secret of the client', stateDir, SQLITE_FILES).length > 0

describe.each(RELEASES)('a lone host that ran %s', release => {
  let service: SimService
  let stored: Inventory
  let secrets: Secrets
  let session: ApiClient

  beforeAll(async () => {
    service = await SimService.start({ release, seed: 0, ...(release === PREVIOUS && { host: 'alpha' }) })
    session = await service.setUp()
    secrets = await populate(session, apiOf(release), 'old', 0)
    stored = await inventoryOf(session, apiOf(release))
  }, LONG)
  afterAll(() => service?.stop())

  it('has all its data after the update', { timeout: LONG }, async () => {
    await service.restart()
    // With the certificate and the session from before.
    expect(losses(stored, await inventoryOf(session, apiOf(release)))).toEqual([])
    await expectAccess(await logIn(service), secrets)
    await expectVmsToStart(session, 'old')
    await expectChained(session, 'token.create', 1)
  })

  if (release !== PREVIOUS) return

  it('can roll back after further use, and be updated again', { timeout: LONG }, async () => {
    const written = await writeWithCurrent(session)
    const beforeRollback = await inventoryOf(session, CURRENT)
    await service.restart(PREVIOUS)
    await expectPreviousToRead(session, written)
    await expectVmsToStart(await logIn(service), 'new')
    await session.post('/api/v1/tokens', { name: 'during-rollback', role: 'viewer' })
    await service.restart()
    expect(losses(beforeRollback, await inventoryOf(await logIn(service), CURRENT))).toEqual([])
    await expectChained(session, 'token.create', 2)
  })

  it('gets the features of level 2 when the update is confirmed', { timeout: LONG }, async () => {
    const api = await logIn(service)
    const info = () => api.get<{ level: number; features: string[] }>('/api/v1/')
    expect(await info()).toMatchObject({ level: 1, features: expect.not.arrayContaining(['vm-identity']) })
    await expectLevel2ToBeRefused(api, 'new-web', 'Confirm the update of alpha first.')
    // Guests that tag their own VLANs have worked on the release, so they need no confirmation.
    await api.post('/api/v1/networks', {
      name: 'all-vlans',
      config: { type: 'bridged', description: '', trunk: 'all' },
    })
    expect(showsSecret(service)).toBe(true)
    await api.post(CONFIRM)
    await until('its secrets are encrypted', () => !showsSecret(service), SOON)
    expect(await info()).toMatchObject({ level: 2, features: expect.arrayContaining(['vm-identity']) })
    await expectLevel2ToWork(api, 'new-web')
  })
})

describe(`a cluster that ran ${PREVIOUS}`, () => {
  let alpha: SimService
  let bravo: SimService
  let stored: Inventory
  let secrets: Secrets

  /** Logs in when the host sees both members with their pools, and can write. */
  async function whenWhole(service: SimService): Promise<ApiClient> {
    const api = await until('it accepts the administrator', () => logIn(service), SOON)
    const isWhole = async () => {
      const { readOnlyReason, members } = await api.get<{
        readOnlyReason: string | null
        members: { status: string }[]
      }>('/api/v1/cluster')
      const hosts = await listOf<{ state: { status: string } }>(api, '/hosts')
      const statuses = [...members, ...hosts.map(({ state }) => state)].map(({ status }) => status)
      const pools = (await listOf<Pool>(api, '/pools')).flatMap(({ state }) => state.hosts ?? [])
      const hasPools = pools.every(({ status }) => status === 'online')
      return readOnlyReason === null && hasPools && statuses.filter(status => status === 'online').length === 4
    }
    await until('both members are online', isWhole, SOON)
    return api
  }

  async function expectAllOn(service: SimService): Promise<void> {
    const api = await whenWhole(service)
    // Lists leave out what a member does not send within two seconds.
    await expect.poll(async () => losses(stored, await inventoryOf(api, apiOf(PREVIOUS))), SETTLED).toEqual([])
    await expectAccess(api, secrets)
  }

  beforeAll(async () => {
    alpha = await SimService.start({ release: PREVIOUS, seed: 0, host: 'alpha' })
    /** Both hosts see the same files in the simulated NFS pool. */
    const prepare = async (stateDir: string) => {
      const exports = join(alpha.stateDir, 'pool/pools')
      for (const directory of [exports, join(stateDir, 'pool')]) await mkdir(directory, { recursive: true })
      await symlink(exports, join(stateDir, 'pool/pools'))
    }
    bravo = await SimService.start({ release: PREVIOUS, seed: 0, host: 'bravo', prepare })
    const first = await alpha.setUp()
    const access = { address: new URL(bravo.url).host, code: bravo.setupCode }
    await finished(first, first.post('/api/v1/cluster/members', access))
    const api = await whenWhole(alpha)
    secrets = await populate(api, apiOf(PREVIOUS), 'old', 0)
    const vm = { name: 'old-remote', hostId: await idOf(api, '/hosts', 'bravo'), memoryMiB: 512, nics: [] }
    await finished(
      api,
      api.post('/api/v1/vms', {
        ...vm,
        disks: [{ sizeGiB: 1, poolId: await idOf(api, '/pools', 'old-nfs') }],
        start: true,
      }),
    )
    await api.change('PATCH', '/api/v1/cluster/high-availability', { enabled: true })
    // A host learns of the other one's new VM and its volume a moment after the task has ended.
    const other = await whenWhole(bravo)
    const agreed = async () => {
      const own = await inventoryOf(api, apiOf(PREVIOUS))
      expect(losses(own, await inventoryOf(other, apiOf(PREVIOUS)))).toEqual([])
      return own
    }
    stored = await vi.waitFor(agreed, SETTLED)
  }, LONG)
  afterAll(() => Promise.all([alpha?.stop(), bravo?.stop()]))

  it('has all its data on both members when one is updated', { timeout: LONG }, async () => {
    await alpha.restart()
    await expectAllOn(alpha)
    await expectAllOn(bravo)
  })

  it('serves the reads that a member of the release forwards', { timeout: LONG }, async () => {
    const api = await whenWhole(bravo)
    const id = await idOf(api, '/vms', 'old-db')
    // Each of them offers the release's own protocol, which later ones would use if it were accepted.
    for (let count = 0; count < 5; count++) {
      const { status, body, headers } = await api.call<Vm>('GET', `/api/v1/vms/${id}`)
      expect([status, body.state.hostName, headers.etag]).toEqual([200, 'alpha', expect.any(String)])
    }
  })

  it('stays at level 1, and names the host to update', { timeout: LONG }, async () => {
    const api = await whenWhole(alpha)
    expect(await levelOn(api)).toMatchObject({ current: 1, supported: 2 })
    await expectLevel2ToBeRefused(api, 'old-web', 'Update bravo first.')
    const { status, body } = await api.call<{ message: string }>('POST', CONFIRM)
    expect([status, body.message]).toEqual([409, expect.stringContaining('Update bravo first.')])
  })

  it('keeps a VM running while the other member is updated, and has all its data', { timeout: LONG }, async () => {
    const api = await whenWhole(alpha)
    const path = `/api/v1/vms/${await idOf(api, '/vms', 'old-remote')}`
    const place = async () => {
      const { hostName, power } = (await api.get<Vm>(path)).state
      return `${power} on ${hostName}`
    }
    // The release fences the VM, and starts it again, when the voting host takes more than ten seconds to restart.
    await expect.poll(place, SETTLED).toBe('running on bravo')
    const isIdle = async () => (await api.get<Vm>(path)).state.taskId === null
    await until('it has no task', isIdle, SOON)
    const migrateTo = async (name: string) => {
      const to = { hostId: await idOf(api, '/hosts', name), live: true }
      await finished(api, api.post(`${path}/actions/migrate`, to))
      await until(`it runs on ${name}`, async () => (await place()) === `running on ${name}` && (await isIdle()), SOON)
    }
    // Each version is the source host and the target host.
    for (const name of ['alpha', 'bravo', 'alpha']) await migrateTo(name)
    await bravo.restart()
    for (const member of [bravo, alpha]) await whenWhole(member)
    expect(await place()).toBe('running on alpha')
    await migrateTo('bravo')
    await expectAllOn(bravo)
    await expectVmsToStart(await whenWhole(alpha), 'old')
  })

  it('can roll back after further use, one member after the other', { timeout: LONG }, async () => {
    const written = await writeWithCurrent(await whenWhole(alpha))
    for (const member of [bravo, alpha]) {
      await member.restart(PREVIOUS)
      await expectPreviousToRead(await whenWhole(member), written)
    }
    await expectVmsToStart(await whenWhole(alpha), 'new')
  })

  it('reaches level 2 when both are updated again and that is confirmed', { timeout: LONG }, async () => {
    for (const member of [bravo, alpha]) {
      await member.restart()
      await whenWhole(member)
    }
    const api = await whenWhole(alpha)
    const awaitsConfirmation = async () => {
      const { current, obstacles } = await levelOn(api)
      return current === 1 && obstacles.filter(({ needs }) => needs === 'confirmation').length === 2
    }
    await until('both await the confirmation', awaitsConfirmation, SOON)
    expect([alpha, bravo].every(showsSecret)).toBe(true)
    expect((await api.post<Cluster>(CONFIRM)).level).toEqual({ current: 2, supported: 2, obstacles: [] })
    const other = await whenWhole(bravo)
    await until('the other member has the level', async () => (await levelOn(other)).current === 2, SOON)
    await until('their secrets are encrypted', () => ![alpha, bravo].some(showsSecret), SOON)
  })

  it('then refuses a host of the release, whichever side asks', { timeout: LONG }, async () => {
    const charlie = await SimService.start({ release: PREVIOUS, seed: 0, host: 'charlie' })
    onTestFinished(() => charlie.stop())
    const [api, old] = [await whenWhole(alpha), await charlie.setUp()]
    const accessTo = async (service: SimService, its: ApiClient) => ({
      address: new URL(service.url).host,
      code: (await its.post<{ code: string }>('/api/v1/cluster/code')).code,
    })
    const access = await accessTo(charlie, old)
    const { obstacles } = await api.post<JoinPlan>('/api/v1/cluster/plans', access)
    expect(obstacles).toEqual([expect.stringContaining('Update charlie first')])
    await expect(finished(api, api.post('/api/v1/cluster/members', access))).rejects.toThrow('Update charlie first')
    const joining = old.post('/api/v1/cluster/actions/join', await accessTo(alpha, api))
    await expect(finished(old, joining)).rejects.toThrow('Update charlie first')
  })
})
