import { readFile } from 'node:fs/promises'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { updateSigner } from '../../../image/signing.ts'
import type { Cluster } from '../../../mgmt/src/cluster/cluster.schema.ts'
import { SUPPORTED_LEVEL } from '../../../mgmt/src/core/level/level.rules.ts'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import type { Pool } from '../../../mgmt/src/storage/storage.schema.ts'
import { daysFromNow, feedServer } from '../../../mgmt/src/testing/feed-server.ts'
import type { HostUpdate } from '../../../mgmt/src/updates/host/update.schema.ts'
import type { RollingState } from '../../../mgmt/src/updates/rolling/rolling.schema.ts'
import type { ApiClient } from '../../lib/api.ts'
import { GUESTS } from '../../lib/paths.ts'
import { levelOf, PREVIOUS } from '../../lib/releases.ts'
import { taskDone } from '../../lib/tasks.ts'
import { uploadImage } from '../../lib/upload.ts'
import { until } from '../../lib/wait.ts'
import { HOST_NAME, StageContext } from '../context.ts'
import type { EmulatedHosts } from '../emulated-hosts.ts'
import { guestConsole } from '../guest-console.ts'
import type { Machine } from '../machine.ts'
import { ProtectedVms, processOf } from '../protected-vms.ts'
import { BRAVO, BUSY_MS, type NfsExport, soon } from '../three-hosts.ts'
import { builtVersion } from '../update.images.ts'
import { addProtectedCounter } from './protected-counter.ts'

const ROLLING = '/api/v1/cluster/rolling-restart'
const FEED = '/api/v1/cluster/update-feed'
const CONFIRM = '/api/v1/cluster/actions/confirm-update'
const OLD_LEVEL = levelOf(PREVIOUS)
/** A feature of the old level. */
const TRUNK = { name: 'some-vlans', config: { type: 'bridged', description: '', trunk: '10,20' } }
const timeout = 6 * BUSY_MS

const versionOn = async (machine: Machine) =>
  (await machine.sh('. /usr/lib/os-release && echo $IMAGE_VERSION')).output.trim()

async function expectRefused(api: ApiClient, path: string, reason: string): Promise<void> {
  const refusal = { status: 409, body: { message: expect.stringContaining(reason) } }
  expect(await api.call('POST', path)).toMatchObject(refusal)
}

/** Has the cluster find `version` in a feed and update all hosts to it, and rejects as soon as the update stops. */
async function updateAllHosts(hosts: EmulatedHosts, version: string, bundle: string): Promise<void> {
  await using server = await feedServer(updateSigner())
  // The clocks of the hosts may be slowed down.
  server.publish([server.add(version, await readFile(bundle))], { issuedAt: daysFromNow(-1) })
  await hosts.api.change('PUT', '/api/v1/settings/update-feed', { url: server.urlAt('10.0.2.2') })
  expect(await hosts.api.post(`${FEED}/actions/check`)).toMatchObject({ status: 'current', available: { version } })
  const install = () => hosts.api.post<{ taskId: string }>(`${FEED}/actions/install?acceptLoss=uptime`, { version })
  await hosts.longTaskDone(await until('nothing blocks the update', install, soon), 2 * BUSY_MS)
  let shown = ''
  const ended = async () => {
    const { current } = await hosts.api.get<RollingState>(ROLLING)
    const steps = current?.hosts.map(({ name, step, waitsFor }) => `${name}: ${step} ${waitsFor ?? ''}`).join('; ')
    if (steps !== undefined && steps !== shown) console.log(`${new Date().toISOString()} ${steps}`)
    shown = steps ?? shown
    return current?.status !== 'running' && current
  }
  const succeeds = async () => {
    const { status, error } = await until('the update ends', ended, { deadlineMs: 4 * BUSY_MS, everyMs: 5_000 })
    expect({ status, error }).toEqual({ status: 'succeeded', error: null })
  }
  await Promise.all([hosts.followRestarts(), succeeds()])
  await hosts.allOnline()
}

/** The first host and bravo run the previous release, and are updated with `bundle` while a guest runs. */
export function clusterUpdateStage(hosts: EmulatedHosts, bundle: () => string): void {
  describe('with a running VM', () => {
    const vms = new ProtectedVms(hosts)
    const versions = { old: '', new: '' }
    let nfs: NfsExport | undefined
    let vm: Vm
    let boot: string | undefined
    let expectCounterIntact: () => Promise<void>
    /** The path of the first host's versions. */
    let update = ''

    /** With the current session: the first host may have rebooted. */
    const context = () => Object.assign(new StageContext(), { api: hosts.api, machine: hosts.first, taskMs: BUSY_MS })
    const running = () => Promise.all([hosts.first, hosts.machineOf(BRAVO)].map(versionOn))
    const expectSameGuest = async () => {
      // A host that has just booted may not have heard from the other one yet.
      const state = expect.poll(() => vms.stateOf(vm), { timeout: BUSY_MS, interval: 2_000 })
      await state.toMatchObject({ hostName: BRAVO.name, power: 'running' })
      expect(await processOf(hosts.first, vm)).toBe('')
      expect(await vms.bootOf(vm), 'the guest has not booted again').toBe(boot)
    }
    const onlinePool = async () => {
      const pool = (await hosts.list<Pool>('pools')).find(({ name }) => name === 'nas')
      return pool?.state.hosts?.filter(({ status }) => status === 'online').length === 2 && pool
    }
    const switchFirstTo = async (version: string) => {
      const selected = await hosts.api.call('POST', `${update}/actions/start-other`, { timeoutMs: BUSY_MS })
      expect(selected.body).toMatchObject({ next: version })
      await hosts.rebootFirst()
      const isHealthy = async () => {
        const { running, isOnTrial, last } = await hosts.api.get<HostUpdate>(update)
        return running === version && !isOnTrial && last?.outcome === 'succeeded'
      }
      await until(`${version} runs and is healthy`, isHealthy, { ...soon, everyMs: 5_000 })
      await hosts.allOnline()
    }

    beforeAll(async () => {
      update = `/api/v1/hosts/${await vms.hostId(HOST_NAME)}/update`
      versions.old = await versionOn(hosts.first)
      nfs = await hosts.startNfs('cluster-update')
      await taskDone(hosts.api, await hosts.api.post('/api/v1/pools', { name: 'nas', source: nfs.source }), BUSY_MS)
      const { id: poolId } = await until('both hosts use the pool', onlinePool, soon)
      const { id: imageId } = await uploadImage(hosts.api, { name: 'guest', kind: 'disk', path: GUESTS.disk })
      const disks = [{ sizeGiB: 1, imageId, bus: 'virtio' as const, poolId }]
      // While a guest boots, an emulated host does not respond to the other one, which could not relay its console.
      const hostId = await vms.hostId(HOST_NAME)
      vm = await context().createVm({ name: 'steady', hostId, memoryMiB: 128, disks, start: true })
      {
        using serial = await guestConsole(context(), vm)
        await serial.command(`write ${vm.name} was here`, /stored/, BUSY_MS)
      }
      boot = await vms.bootOf(vm)
      await hosts.allOnline()
      const hostOf = async (guest: Vm) =>
        Object.assign(context(), { machine: vms.machineOf((await vms.stateOf(guest)).hostName) })
      expectCounterIntact = await addProtectedCounter({
        first: context,
        hostOf,
        hostId,
        poolId,
        backupTarget: nfs.source,
      })
    }, timeout)
    afterAll(async () => await nfs?.stop())

    it('follow the feed and are updated one after another, and the guest is migrated to the new version', {
      timeout,
    }, async () => {
      expect(await hosts.api.get(update)).toMatchObject({ running: versions.old, level: { supported: OLD_LEVEL } })
      versions.new = await builtVersion()
      await updateAllHosts(hosts, versions.new, bundle())
      expect(await running()).toEqual([versions.new, versions.new])
      await expectSameGuest()
    })

    it('keep their feature level until the update is confirmed', async () => {
      const obstacles = [{ needs: 'confirmation' }, { needs: 'confirmation' }]
      expect((await hosts.cluster()).level).toMatchObject({ current: OLD_LEVEL, supported: SUPPORTED_LEVEL, obstacles })
      await hosts.api.post('/api/v1/networks', TRUNK)
    })

    it('share the cluster after a rollback of the voter, which reads the newer records', { timeout }, async () => {
      const hasToken = (name: string, api: ApiClient) => async () =>
        (await hosts.list<{ name: string }>('tokens', api)).some(token => token.name === name)
      await hosts.api.post('/api/v1/tokens', { name: 'while-newer', role: 'viewer' })
      await switchFirstTo(versions.old)
      expect(await running()).toEqual([versions.old, versions.new])
      expect((await hosts.cluster()).members.find(({ name }) => name === HOST_NAME)?.voter).toBe(true)
      await until('the old version has the token', hasToken('while-newer', hosts.api), soon)

      const bravo = await until('the other host responds', () => hosts.loggedIn(BRAVO), soon)
      const create = () => hosts.api.post('/api/v1/tokens', { name: 'while-older', role: 'viewer' })
      await until('the cluster accepts changes', create, soon)
      await until('the new version has its token', hasToken('while-older', bravo), soon)
      const isOutdated = async () =>
        (await bravo.get<Cluster>('/api/v1/cluster')).level.obstacles.some(({ needs }) => needs === 'update')
      await until('it knows of the rollback', isOutdated, soon)
      await expectRefused(bravo, CONFIRM, `Update ${HOST_NAME} first.`)
      await expectSameGuest()
    })

    it('reach the new feature level with the confirmation, which rules out the rollback', { timeout }, async () => {
      await switchFirstTo(versions.new)
      const confirmed = await until('the update is confirmed', () => hosts.api.post(CONFIRM), soon)
      expect(confirmed).toMatchObject({ level: { current: SUPPORTED_LEVEL, obstacles: [] } })
      for (const path of [update, `/api/v1/hosts/${await vms.hostId(BRAVO.name)}/update`])
        await expectRefused(
          hosts.api,
          `${path}/actions/start-other`,
          `${versions.old} supports only feature level ${OLD_LEVEL}`,
        )
      await expectSameGuest()
    })

    it('have kept the snapshots, the backup job and the replica of a guest', { timeout }, () => expectCounterIntact())

    it('start the VM of the old version again, with its data', { timeout }, async () => {
      await until('both hosts use the pool', onlinePool, soon)
      await context().act(vm.id, 'stop')
      const move = { hostId: await vms.hostId(HOST_NAME), live: false }
      await taskDone(hosts.api, await hosts.api.post(`/api/v1/vms/${vm.id}/actions/migrate`, move), BUSY_MS)
      await context().act(vm.id, 'start')
      await vms.expectData(vm)
      expect(await vms.bootOf(vm)).not.toBe(boot)
    })
  })
}
