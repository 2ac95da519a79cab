import { randomBytes, randomUUID } from 'node:crypto'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect } from 'vitest'
import type { Task } from '../core/tasks/task.schema.ts'
import type { Vm } from '../model/vms/vm.schema.ts'
import { readAt } from '../system/files/files.ts'
import type { InventoryVm } from '../vmware/inventory.schema.ts'
import { SimDisk } from '../vmware/sources/disk.sim.ts'
import { demoInventory } from '../vmware/sources/estate.sim.ts'
import {
  createSimSourceDriver,
  type SimSourceVm,
  simEstate,
  simFingerprint,
  simVm,
} from '../vmware/sources/source.driver.sim.ts'
import { readRange, writeExceptZeros } from '../vmware/waves/transfer.ts'
import type { WaveVm } from '../vmware/waves/wave.schema.ts'
import { type TestApp, testApp } from './app.ts'

export const MIB = 1024 ** 2
const DISK_BYTES = 4 * MIB

/** Running VMs with one small disk on VMFS, all on one ESXi host. */
export function smallEstate(count: number) {
  const demo = demoInventory()
  const model = demo.vms.find(({ name }) => name === 'shop-web-01') ?? expect.fail('the demo has changed')
  const vmOf = (index: number): InventoryVm => ({
    ...model,
    ref: `vm-${index}`,
    name: `app-${index}`,
    notes: 'Ask Ann',
    uuid: randomUUID(),
    instanceUuid: randomUUID(),
    memoryMiB: 128,
    disks: model.disks.map(disk => ({ ...disk, uuid: randomUUID(), sizeBytes: DISK_BYTES, usedBytes: MIB })),
    nics: model.nics.map(nic => ({
      ...nic,
      mac: `00:50:56:00:${index.toString(16).padStart(4, '0').replace(/../, '$&:')}`,
    })),
  })
  return { ...demo, rules: [], vms: Array.from({ length: count }, (_, index) => vmOf(index)) }
}

export const diskOf = (vm: SimSourceVm) => vm.disks.get(2000) ?? expect.fail('the VM has no disk')

/** As a guest does: new data in one place, and zeros over earlier data in another. */
export function guestWrites(vm: SimSourceVm): void {
  const disk = diskOf(vm)
  const blockAt = (version: number) => MIB + (version % 48) * 65_536
  disk.write(blockAt(disk.version + 2), randomBytes(512))
  disk.write(blockAt(disk.version - 1), Buffer.alloc(512))
}

/** Gives a VM more disks like its first. */
export function addDisks(vm: SimSourceVm, count: number): void {
  const [model = expect.fail('the VM has no disk')] = vm.facts.disks
  for (let unit = 1; unit <= count; unit++) {
    const disk = new SimDisk(DISK_BYTES)
    disk.write(0, randomBytes(512))
    vm.disks.set(model.key + unit, disk)
    vm.facts.disks.push({ ...model, key: model.key + unit, address: `scsi0:${unit}`, uuid: randomUUID() })
  }
}

/** Retries without pauses. Simulated guests read no disks, so their streams are copied here. */
function adapt({ deps }: TestApp): void {
  const { vms, storage, retries } = deps.features.vmware.service.waves.context
  Object.assign(retries, { everyMs: 1, maxEveryMs: 20 })
  const { stream } = vms
  vms.stream = async (vmId, disks, options, task) => {
    await stream(vmId, disks, options, task)
    const { config } = deps.features.vms.service.get(vmId).vm
    for (const [index, disk] of disks.entries()) {
      const data = Buffer.concat([await readRange(disk, 0, MIB), await readRange(disk, MIB, DISK_BYTES - MIB)])
      await storage.layers.write(config.disks[index]?.volumeId ?? '', task.signal, writer =>
        writeExceptZeros(writer, { offset: 0, data }),
      )
    }
  }
}

export type WaveSite = Awaited<ReturnType<typeof waveSite>>

/** A simulated host, connected and mapped to a simulated vCenter with `count` VMs. */
export async function waveSite(count: number) {
  const address = `${randomUUID()}.example`
  const estate = simEstate(address, smallEstate(count))
  const unused = [...estate.vms.values()]
  const first = structuredClone(unused[0]?.facts)
  const directory = await mkdtemp(join(tmpdir(), 'lqx-waves-'))
  let app = await testApp({ host: 'alpha', directory })
  adapt(app)
  await app.logIn()
  const headers = { ...(await app.token('administrator')), 'if-match': '*' }

  const send = async (method: 'GET' | 'POST' | 'PATCH' | 'DELETE', path: string, body?: object) => {
    const response = await app.send(method, `/api/v1${path}`, headers, body)
    return String(response.headers['content-type']).includes('json') && response.body ? response.json() : response.body
  }
  const run = async (path: string, body: object = {}): Promise<Task> => {
    const response = await send('POST', path, body)
    expect(response.message).toBeUndefined()
    return await app.deps.core.tasks.wait(response.taskId)
  }
  const done = async (path: string, body?: object) => expect((await run(path, body)).error).toBeNull()

  const credentials = { fingerprint: simFingerprint(address), user: 'import', password: 'secret' }
  await send('POST', '/vmware-sources', { name: 'vc', address, ...credentials })
  await done('/vmware-sources/vc/mapping/actions/apply')

  return {
    estate,
    send,
    done,
    waves: () => app.deps.features.vmware.service.waves,
    /** The connection of another user of VMware, such as a backup program. */
    vmware: createSimSourceDriver().connect({ address, hostAddresses: [], ...credentials }),
    deps: () => app.deps,
    take: () => unused.shift() ?? expect.fail('the estate is too small'),
    /** Replaces the first VM with an untouched one. */
    renew() {
      const vm = simVm(structuredClone(first ?? expect.fail('the estate is empty')))
      estate.vms.set(vm.facts.ref, vm)
      return vm
    },
    vmOf: ({ facts }: SimSourceVm): Promise<Vm> => send('GET', `/vms/${facts.name}`),

    async createWave(vms: readonly SimSourceVm[], settings: object = {}) {
      const names = vms.map(({ facts }) => facts.name)
      const created = await send('POST', '/import-waves', {
        name: `with-${names[0]}`,
        vmwareSourceId: 'vc',
        vms: names,
        ...settings,
      })
      expect(created.message).toBeUndefined()
      const path = `/import-waves/${created.id}`
      return {
        id: String(created.id),
        path,
        ask: (verb: string, body: object = {}) => send('POST', `${path}/actions/${verb}`, body),
        done: (verb: string, body?: object) => done(`${path}/actions/${verb}`, body),
        failure: async (verb: string, body?: object) => (await run(`${path}/actions/${verb}`, body)).error?.message,
        vms: async (): Promise<WaveVm[]> => (await send('GET', path)).state.vms,
      }
    },

    /** The VM here has the bytes of its source, which is off, disconnected, and has nothing left of ours. */
    async expectCutOver(source: SimSourceVm, power = 'running') {
      const { config, state }: Vm = await send('GET', `/vms/${source.facts.name}`)
      const { path } = await app.deps.features.storage.service.volumeForVm(config.disks[0]?.volumeId ?? '')
      expect((await readAt(path, 0, DISK_BYTES)).equals(diskOf(source).read(0, DISK_BYTES))).toBe(true)
      expect([state.power, config.description]).toEqual([power, 'Ask Ann'])
      expect(config.nics.map(({ mac, connected = true }) => [mac, connected])).toEqual([
        [source.facts.nics[0]?.mac, true],
      ])
      expect([source.facts.power, source.snapshots.length, source.leases.size]).toEqual(['off', 0, 0])
    },

    async restart() {
      await app.close()
      app = await testApp({ host: 'alpha', directory })
      adapt(app)
    },
    async close() {
      await app.close()
      await rm(directory, { recursive: true })
    },
  }
}
