import { mkdir, symlink } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import type { Cluster, JoinPlan } from '../../mgmt/src/cluster/cluster.schema.ts'
import { SUPPORTED_LEVEL } from '../../mgmt/src/core/level/level.rules.ts'
import type { Host } from '../../mgmt/src/host/overview/host.schema.ts'
import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import type { Pool } from '../../mgmt/src/storage/storage.schema.ts'
import type { ApiClient } from '../lib/api.ts'
import { levelOf, type Release } from '../lib/releases.ts'
import { type SimOptions, SimService } from '../lib/service.ts'
import { until } from '../lib/wait.ts'
import {
  apiOf,
  CONFIRM,
  expectAccess,
  expectReleaseToRead,
  expectVmsToStart,
  LONG,
  levelOn,
  logIn,
  SLOW_POLL,
  SOON,
  writeWithCurrent,
} from './checks.ts'
import { expectHigherLevelsToBeRefused } from './gated-requests.ts'
import { type Inventory, inventoryOf, losses } from './inventory.ts'
import { populate, type Secrets } from './populate.ts'
import { finished, idOf, listOf } from './site.ts'

/** Logs in when the host sees both members with their pools, and can write. */
export async function whenWhole(service: SimService): Promise<ApiClient> {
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

/** Two hosts of a release, of which alpha votes. */
export async function startCluster(release: Release, options: SimOptions = {}) {
  const alpha = await SimService.start({ ...options, release, seed: 0, host: 'alpha' })
  /** Both hosts see the same files in the simulated NFS pool and on the backup targets. */
  const prepare = async (stateDir: string) => {
    for (const path of ['pool/pools', 'simulated-backups']) {
      await mkdir(join(alpha.stateDir, path), { recursive: true })
      await mkdir(dirname(join(stateDir, path)), { recursive: true })
      await symlink(join(alpha.stateDir, path), join(stateDir, path))
    }
  }
  const bravo = await SimService.start({ ...options, release, seed: 0, host: 'bravo', prepare })
  const first = await alpha.setUp()
  const access = { address: new URL(bravo.url).host, code: bravo.setupCode }
  await finished(first, first.post('/api/v1/cluster/members', access))
  return { alpha, bravo }
}

/** Two hosts are updated from `release` one after the other, rolled back, and updated for good. */
export function clusterStage(release: Release): void {
  const level = levelOf(release)

  describe(`a cluster that ran ${release}`, { timeout: LONG }, () => {
    let alpha: SimService
    let bravo: SimService
    let stored: Inventory
    let secrets: Secrets

    async function expectAllOn(service: SimService): Promise<void> {
      const api = await whenWhole(service)
      // Lists leave out what a member does not send within two seconds.
      await expect.poll(async () => losses(stored, await inventoryOf(api, apiOf(release))), SLOW_POLL).toEqual([])
      await expectAccess(api, secrets)
    }

    beforeAll(async () => {
      ;({ alpha, bravo } = await startCluster(release))
      const api = await whenWhole(alpha)
      secrets = await populate(api, apiOf(release), 'old', 0)
      const vm = { name: 'old-remote', hostId: await idOf(api, '/hosts', 'bravo'), memoryMiB: 512, nics: [] }
      await finished(
        api,
        api.post('/api/v1/vms', {
          ...vm,
          disks: [{ sizeGiB: 1, poolId: await idOf(api, '/pools', 'old-nfs') }],
          start: true,
        }),
      )
      await api.post('/api/v1/replications', { name: 'old-copy', vmId: 'old-cloud', enabled: false })
      await api.change('PATCH', '/api/v1/cluster/high-availability', { enabled: true })
      // A host learns of the other one's new VM and its volume a moment after the task has ended.
      const other = await whenWhole(bravo)
      const agreed = async () => {
        const own = await inventoryOf(api, apiOf(release))
        expect(losses(own, await inventoryOf(other, apiOf(release)))).toEqual([])
        return own
      }
      stored = await vi.waitFor(agreed, SLOW_POLL)
    }, LONG)
    afterAll(() => Promise.all([alpha?.stop(), bravo?.stop()]))

    it('has all its data on both members when one is updated', async () => {
      await alpha.restart()
      await expectAllOn(alpha)
      await expectAllOn(bravo)
    })

    it('serves the reads that a member of the release forwards', async () => {
      const api = await whenWhole(bravo)
      const id = await idOf(api, '/vms', 'old-db')
      // Each request offers the release's own protocol, which later requests would use if it were accepted.
      for (let count = 0; count < 5; count++) {
        const response = await api.call<Vm>('GET', `/api/v1/vms/${id}`)
        expect(response).toMatchObject({ status: 200, body: { state: { hostName: 'alpha' } } })
        expect(response.headers.etag).toEqual(expect.any(String))
      }
    })

    it('keeps its feature level, and names the host to update', async () => {
      const api = await whenWhole(alpha)
      expect(await levelOn(api)).toMatchObject({ current: level, supported: SUPPORTED_LEVEL })
      await expectHigherLevelsToBeRefused(api, { vmName: 'old-web', remedy: 'Update bravo first.' })
      const refusal = { status: 409, body: { message: expect.stringContaining('Update bravo first.') } }
      expect(await api.call('POST', CONFIRM)).toMatchObject(refusal)
    })

    it('would admit a newly installed host, which has used no feature of a higher level', async () => {
      const delta = await SimService.start({ seed: 0, host: 'delta' })
      onTestFinished(() => delta.stop())
      const access = { address: new URL(delta.url).host, code: delta.setupCode }
      expect(await (await whenWhole(alpha)).post('/api/v1/cluster/plans', access)).toMatchObject({ obstacles: [] })
    })

    it('keeps a VM running while the other member is updated, and has all its data', async () => {
      const api = await whenWhole(alpha)
      const path = `/api/v1/vms/${await idOf(api, '/vms', 'old-remote')}`
      const place = async () => {
        const { hostName, power } = (await api.get<Vm>(path)).state
        return `${power} on ${hostName}`
      }
      await expect.poll(place, SLOW_POLL).toBe('running on bravo')
      const isIdle = async () => (await api.get<Vm>(path)).state.taskId === null
      await until('it has no task', isIdle, SOON)
      const migrateTo = async (name: string) => {
        const to = { hostId: await idOf(api, '/hosts', name), live: true }
        await finished(api, api.post(`${path}/actions/migrate`, to))
        await until(
          `it runs on ${name}`,
          async () => (await place()) === `running on ${name}` && (await isIdle()),
          SOON,
        )
      }
      await migrateTo('alpha')
      const versions = new Set(
        (await api.get<{ items: Host[] }>('/api/v1/hosts')).items.map(({ state }) => state.version),
      )
      // Run from the sources, the two have the same version until it is raised after a release.
      if (versions.size === 1) for (const name of ['bravo', 'alpha']) await migrateTo(name)
      else await expect(migrateTo('bravo')).rejects.toThrow('bravo has an older version')
      await bravo.restart()
      for (const member of [bravo, alpha]) await whenWhole(member)
      expect(await place()).toBe('running on alpha')
      await migrateTo('bravo')
      await expectAllOn(bravo)
      await expectVmsToStart(await whenWhole(alpha), 'old')
    })

    it('can roll back after further use, one member after the other', async () => {
      const written = await writeWithCurrent(await whenWhole(alpha), release)
      for (const member of [bravo, alpha]) {
        await member.restart(release)
        await expectReleaseToRead(await whenWhole(member), written)
      }
      await expectVmsToStart(await whenWhole(alpha), 'new')
    })

    it('reaches the highest level when both are updated again and that is confirmed', async () => {
      for (const member of [bravo, alpha]) {
        await member.restart()
        await whenWhole(member)
      }
      const api = await whenWhole(alpha)
      const awaitsConfirmation = async () => {
        const { current, obstacles } = await levelOn(api)
        return current === level && obstacles.filter(({ needs }) => needs === 'confirmation').length === 2
      }
      await until('both await the confirmation', awaitsConfirmation, SOON)
      expect((await api.post<Cluster>(CONFIRM)).level).toEqual({
        current: SUPPORTED_LEVEL,
        supported: SUPPORTED_LEVEL,
        obstacles: [],
      })
      const other = await whenWhole(bravo)
      await until(
        'the other member has the level',
        async () => (await levelOn(other)).current === SUPPORTED_LEVEL,
        SOON,
      )
    })

    it('then refuses a host of the release, whichever side asks', async () => {
      const charlie = await SimService.start({ release, seed: 0, host: 'charlie' })
      onTestFinished(() => charlie.stop())
      const api = await whenWhole(alpha)
      const old = await charlie.setUp()
      const accessTo = async (service: SimService, its: ApiClient) => ({
        address: new URL(service.url).host,
        code: (await its.post<{ code: string }>('/api/v1/cluster/code')).code,
      })
      const access = await accessTo(charlie, old)
      const { obstacles } = await api.post<JoinPlan>('/api/v1/cluster/plans', access)
      expect(new Set(obstacles.map(each => each.split(':')[0]))).toEqual(new Set(['Update charlie first']))
      await expect(finished(api, api.post('/api/v1/cluster/members', access))).rejects.toThrow('Update charlie first')
      const joining = old.post('/api/v1/cluster/actions/join', await accessTo(alpha, api))
      await expect(finished(old, joining)).rejects.toThrow('Update charlie first')
    })
  })
}
