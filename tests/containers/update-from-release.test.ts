import { mkdirSync, rmSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, describe, expect, it } from 'vitest'
import { LAB } from '../../image/containers/host.ts'
import type { Cluster, UnsafeDefaultList, Vm } from '../../mgmt/api-types.ts'
import { SUPPORTED_LEVEL } from '../../mgmt/src/core/level/level.rules.ts'
import type { Pool } from '../../mgmt/src/storage/storage.schema.ts'
import { apiOf, CONFIRM } from '../compatibility/checks.ts'
import { type Inventory, inventoryOf, losses } from '../compatibility/inventory.ts'
import { ApiClient } from '../lib/api.ts'
import { openBrowser, Visitor } from '../lib/browser.ts'
import { GUESTS } from '../lib/paths.ts'
import { levelOf, PREVIOUS } from '../lib/releases.ts'
import { taskDone } from '../lib/tasks.ts'
import { uploadImage } from '../lib/upload.ts'
import { until } from '../lib/wait.ts'
import { HOST_NAME, PASSWORD, StageContext } from '../system/context.ts'
import { guestConsole } from '../system/guest-console.ts'
import { ProtectedVms } from '../system/protected-vms.ts'
import { addProtectedCounter } from '../system/stages/protected-counter.ts'
import { BRAVO, BUSY_MS, CHARLIE, soon } from '../system/three-hosts.ts'
import { ContainerHosts } from './lab/container-hosts.ts'
import { FLOWS_AT_EXIT, watchHealth } from './lab/health.ts'
import { releasedLayer } from './lab/released-layer.ts'
import { pairSites, untilConnected } from './lab/sites.ts'

/**
 * The update as users make it. A host's version is the layer that it boots: the service, scripts and units of the
 * release, or none. `mixed-versions` tests the installation of updates, with the whole image of the release.
 */

const BOOTED_LAYER = join(LAB, 'booted-layer')
const NO_LAYER = join(LAB, 'no-layer')
/** In a private subnet, which the projects of the release reach through NAT. */
const SITE_SERVER = '10.0.2.3'
const SECOND_MAC = '02:00:00:00:77:01'
/** Three such guests have more than the first host can give them. The other one is larger. */
const [HOST_MIB, GUEST_MIB] = [2048, 512]
/** The guests migrate. The update sets a memory limit, and adds the settings report to backup jobs. */
const MEANT_TO_CHANGE = /^\S+\.(hostId|limitPercent|includeSettings): /

describe(`a cluster of ${PREVIOUS} with a second site`, { timeout: 5 * BUSY_MS }, () => {
  const hosts = new ContainerHosts('update', [BOOTED_LAYER])
  const vms = new ProtectedVms(hosts)
  const guests = new Map<Vm, string | undefined>()
  let released = ''
  let siteId = ''
  let secondSite: StageContext
  let stored: Inventory
  let expectCounterIntact: () => Promise<void>

  const contextOf = (api: ApiClient, machine = hosts.first) =>
    Object.assign(new StageContext(), { api, machine, taskMs: BUSY_MS })
  const post = async (path: string, body?: object) => {
    const { taskId, id } = await hosts.api.post<{ taskId?: string; id: string }>(`/api/v1${path}`, body)
    if (taskId !== undefined) await taskDone(hosts.api, { taskId }, 2 * BUSY_MS)
    return id
  }
  const hostAction = async (name: string, action: string) => {
    const path = `/hosts/${await vms.hostId(name)}/actions/${action}`
    await post(path)
  }
  const nextBoot = (layer: string) => {
    rmSync(BOOTED_LAYER, { force: true })
    symlinkSync(layer, BOOTED_LAYER)
  }
  const untilWhole = async () => {
    await until('the first host responds', () => hosts.logIn().then(() => true), soon)
    await hosts.allOnline()
    const isShared = async () => {
      const { state } = await hosts.named<Pool>('pools', 'nas')
      return (
        (await hosts.cluster()).readOnlyReason === null &&
        state.hosts?.filter(({ status }) => status === 'online').length === 2
      )
    }
    await until('both hosts use the pool', isShared, soon)
  }
  const rebootInto = async (name: string, layer: string) => {
    const host = name === HOST_NAME ? hosts.first : hosts.machineOf(BRAVO)
    const { boots } = host
    nextBoot(layer)
    await hosts.api.post(`/api/v1/hosts/${await vms.hostId(name)}/actions/reboot`, { confirmName: name })
    await until(`${name} restarts`, () => host.boots > boots, soon)
    await host.started()
    await untilWhole()
  }
  const inGuest = async (vm: Vm, line: string, response: RegExp) => {
    using serial = await guestConsole(contextOf(hosts.api), vm)
    return await serial.command(line, response, BUSY_MS)
  }
  const untilConnectedOut = (vm: Vm) =>
    until(
      `${vm.name} reaches the site`,
      async () => (await inGuest(vm, `ping ${SITE_SERVER}`, /ping=(ok|failed)/))[1] === 'ok',
      soon,
    )
  const useSecondMac = (vm: Vm) => inGuest(vm, `sh ip link set eth0 address ${SECOND_MAC} && echo set=$((1))`, /set=1/)
  const expectGuestsOn = async (hostName: string) => {
    for (const [vm, boot] of guests) {
      await expect.poll(() => vms.stateOf(vm), { timeout: BUSY_MS }).toMatchObject({ hostName, power: 'running' })
      expect(await vms.bootOf(vm), `${vm.name} has not booted again`).toBe(boot)
      await untilConnectedOut(vm)
    }
  }
  const expectNothingLost = async () => {
    const lost = async () =>
      losses(stored, await inventoryOf(hosts.api, apiOf(PREVIOUS))).filter(change => !MEANT_TO_CHANGE.test(change))
    await expect.poll(lost, { timeout: 60_000, interval: 3_000 }).toEqual([])
  }
  const findings = async () => (await hosts.api.get<UnsafeDefaultList>('/api/v1/cluster/unsafe-defaults')).items

  beforeAll(async () => {
    released = await releasedLayer(PREVIOUS)
    mkdirSync(NO_LAYER)
    nextBoot(released)
    await hosts.bootFirst(HOST_MIB)
    await hosts.setUpFirst()
    await hosts.bootAndJoin(BRAVO)
    const charlie = await hosts.boot(CHARLIE)
    const api = await ApiClient.connect(charlie.url, charlie.fingerprint)
    await api.post('/api/v1/setup', { setupCode: charlie.setupCode, password: PASSWORD, hostName: CHARLIE.name })
    await api.login(PASSWORD)
    secondSite = contextOf(api, charlie)
    siteId = await pairSites(hosts.api, api)
  }, 10 * BUSY_MS)
  watchHealth(() => hosts.all, [FLOWS_AT_EXIT])

  it('runs guests that rely on its defaults', async () => {
    expect((await hosts.cluster()).level.supported).toBe(levelOf(PREVIOUS))
    const { source } = await hosts.startNfs()
    await post('/pools', { name: 'nas', source })
    await untilWhole()
    const [{ id: poolId }, hostId] = [await hosts.named<Pool>('pools', 'nas'), await vms.hostId(HOST_NAME)]
    const { id: imageId } = await uploadImage(hosts.api, { name: 'guest', kind: 'disk', path: GUESTS.disk })
    const projectId = await post('/projects', { name: 'acme', imageIds: [imageId], poolIds: [poolId] })
    await post('/networks', { name: 'inside', projectId, config: { type: 'overlay', subnet: '10.88.0.0/24' } })
    await post('/schedules', {
      name: 'night',
      action: 'shutdown',
      tags: ['lab'],
      schedule: { every: 'once', date: '2099-01-01' },
    })

    const wanted = [
      { name: 'plain', network: 'uplink' },
      { name: 'nested', network: 'uplink' },
      { name: 'customer', network: 'inside', projectId },
    ]
    for (const { network, ...settings } of wanted) {
      const nics = [{ networkId: (await contextOf(hosts.api).network(network)).id, model: 'virtio' as const }]
      const disks = [{ sizeGiB: 1, imageId, bus: 'virtio' as const, poolId }]
      const vm = await contextOf(hosts.api).createVm({
        ...settings,
        hostId,
        memoryMiB: GUEST_MIB,
        disks,
        nics,
        start: true,
      })
      await inGuest(vm, `write ${vm.name} was here`, /stored/)
      await untilConnectedOut(vm)
      if (vm.name === 'nested') await useSecondMac(vm)
      guests.set(vm, await vms.bootOf(vm))
    }
    // It stays on the first host, whose memory it exceeds.
    const disks = [{ sizeGiB: 1, imageId: null, bus: 'virtio' as const, poolId: 'local' }]
    await contextOf(hosts.api).createVm({ name: 'large', hostId, memoryMiB: HOST_MIB, disks, autostart: true })
    expectCounterIntact = await addProtectedCounter({
      first: () => contextOf(hosts.api),
      hostOf: async vm =>
        Object.assign(contextOf(hosts.api), { machine: vms.machineOf((await vms.stateOf(vm)).hostName) }),
      hostId,
      poolId,
      backupTarget: source,
      secondSite: { siteId, context: secondSite },
    })
    await expectGuestsOn(HOST_NAME)
    stored = await inventoryOf(hosts.api, apiOf(PREVIOUS))
  })

  it('updates the empty host, and migrates the guests to it', async () => {
    await rebootInto(BRAVO.name, NO_LAYER)
    await expectGuestsOn(HOST_NAME)
    await hostAction(HOST_NAME, 'enter-maintenance?moveVms=true&maxShutdowns=0')
    await expectGuestsOn(BRAVO.name)
  })

  it('updates the overcommitted host, which is the voter', async () => {
    await rebootInto(HOST_NAME, NO_LAYER)
    await expectGuestsOn(BRAVO.name)
    await expectNothingLost()
    expect(await findings()).toEqual([])
  })

  it('rolls that host back, and updates it again', async () => {
    await rebootInto(HOST_NAME, released)
    const fromBravo = await hosts.loggedIn(BRAVO)
    const obstacles = async () => (await fromBravo.get<Cluster>('/api/v1/cluster')).level.obstacles
    await expect
      .poll(obstacles, { timeout: BUSY_MS })
      .toContainEqual(expect.objectContaining({ name: HOST_NAME, needs: 'update' }))
    await expectGuestsOn(BRAVO.name)
    await expectNothingLost()
    await rebootInto(HOST_NAME, NO_LAYER)
    await hostAction(HOST_NAME, 'exit-maintenance?returnVms=false')
  })

  it('lists what its defaults have left unsafe once the update is confirmed, and the guests keep their networks', async () => {
    const confirmed = await until('the update is confirmed', () => hosts.api.post(CONFIRM), soon)
    expect(confirmed).toMatchObject({ level: { current: SUPPORTED_LEVEL } })
    const listed = async () =>
      (await findings()).map(({ id, resources }) => `${id}: ${resources.map(({ name }) => name)}`)
    await expect
      .poll(listed, { timeout: BUSY_MS, interval: 1_000 })
      .toEqual(['mac-spoofing: customer,nested,plain', 'reach: acme', 'tags: night', 'memory-limit: Memory settings'])
    await expectGuestsOn(BRAVO.name)
    await expectNothingLost()

    await using browser = await openBrowser()
    const visitor = await Visitor.open(browser, hosts.first.url, { viewport: { width: 1280, height: 720 } })
    await visitor.login(PASSWORD)
    await visitor.page.getByText('Guests can send with any MAC address').waitFor()
    await visitor.screenshot('left unsafe by earlier versions')
    await visitor.page.getByRole('button', { name: /^Keep as it is: Hosts can give/ }).click()
    await visitor.page.getByRole('button', { name: 'Keep', exact: true }).click()
    await visitor.page.getByText('Hosts can give their VMs more').waitFor({ state: 'detached' })

    const plain = await contextOf(hosts.api).vm('plain')
    const adapter = `/api/v1/vms/${plain.id}/nics/${plain.config.nics[0]?.id}`
    await hosts.api.ok('PATCH', adapter, { body: { allowMacSpoofing: false } })
    await hosts.api.change('PATCH', '/api/v1/projects/acme', { reachableSubnets: [`${SITE_SERVER}/32`] })
    await hosts.api.change('PATCH', '/api/v1/schedules/night', { tagProjects: { scope: 'all-except', projectIds: [] } })
    await expect.poll(listed, { timeout: BUSY_MS }).toEqual(['mac-spoofing: customer,nested'])
    await expectGuestsOn(BRAVO.name)
  })

  it('starts all VMs again, with their data and their networks', async () => {
    const large = await contextOf(hosts.api).vm('large')
    if (large.state.power === 'running') await contextOf(hosts.api).act(large.id, 'stop')
    await contextOf(hosts.api).act(large.id, 'start')
    expect(await vms.stateOf(large)).toMatchObject({ hostName: HOST_NAME, power: 'running' })
    await contextOf(hosts.api).act(large.id, 'stop')
    for (const vm of guests.keys()) await contextOf(hosts.api).act(vm.id, 'stop')
    for (const vm of guests.keys()) await contextOf(hosts.api).act(vm.id, 'start')
    for (const [vm, boot] of guests) {
      expect(await vms.bootOf(vm)).not.toBe(boot)
      await vms.expectData(vm)
      await untilConnectedOut(vm)
      if (vm.name === 'nested') await useSecondMac(vm).then(() => untilConnectedOut(vm))
    }
  })

  it('has kept the snapshots, the backups, and the replica at the site that is not updated', async () => {
    await untilConnected(siteId, hosts.api, secondSite.api)
    await expectCounterIntact()
  })
})
