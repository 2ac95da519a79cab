import type { Core } from '../../core/api/ports.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { openSingleton } from '../../core/kinds/record-store.ts'
import { idBefore, newId } from '../../core/lib/id.ts'
import { withFreeName } from '../../core/store/own.ts'
import { MEMORY_DEFAULTS, memoryRecord } from '../../host/memory/memory.kind.ts'
import type { VmConfig } from '../../model/vms/vm.schema.ts'
import { networkKind } from '../../network/network.kind.ts'
import { newMac } from '../context/vm.checks.ts'
import { specResolver } from '../context/vm.spec.ts'
import type { VmPorts } from '../vm.context.ts'
import type { VmDriver } from '../vm.driver.ts'
import { volumeName } from '../vm.rules.ts'
import { type StoredVm, vmRecords } from '../vm.store.ts'
import { hash01 } from './load.ts'
import type { SimControls } from './vm.driver.sim.ts'

const ROLES = ['web', 'db', 'cache', 'build', 'mail', 'files', 'proxy', 'monitor', 'desktop', 'test']
const CPUS = [1, 2, 2, 4, 8]
const GIB = 1024 ** 3
/** Further VMs have no disks, because they only serve to make lists long. */
const WITH_DISKS = 60
const FITTING_PER_HOST = 30

/** A reproducible choice for a text. */
const pick = <T>(choices: readonly [T, ...T[]] | readonly T[], text: string): T | undefined =>
  choices[Math.floor(hash01(text) * choices.length)]

function configFor(name: string, networkIds: readonly string[]): VmConfig {
  const cpus = pick(CPUS, `${name} cpus`) ?? 1
  const networkId = pick(networkIds, `${name} network`)
  return {
    description: `Simulated, ${name}`,
    cpus,
    memoryMiB: cpus * 1024,
    firmware: hash01(`${name} firmware`) < 0.8 ? 'uefi' : 'bios',
    hardwareVirtualisation: true,
    guestType: 'linux',
    autostart: hash01(`${name} autostart`) < 0.3,
    bootOrder: ['disk', 'cdrom'],
    cdromImageId: null,
    disks: [],
    nics: networkId === undefined ? [] : [{ id: newId(), networkId, mac: newMac(), model: 'virtio' }],
    tags: hash01(`${name} tag`) < 0.5 ? ['production'] : [],
  }
}

/**
 * Fills an empty simulator with `count` VMs on all hosts. On every start it also restores the definitions in the
 * simulated hypervisor, which has no persistent data, and starts about two thirds of the VMs. To be called before the
 * service starts.
 */
export async function seedSimVms(
  core: Core,
  driver: VmDriver & { simulate: SimControls },
  ports: VmPorts,
  count: number,
): Promise<void> {
  const records = vmRecords(core)
  const seeded = new AbortController()
  await records.load(seeded.signal)
  seeded.abort()
  const own = [...records.all()].filter(core.owns)
  const isEmpty = own.length === 0
  if (isEmpty) await makeVms(core, ports, records, count)
  const specOf = specResolver(ports.storage, ports.networks)
  for (const record of isEmpty ? [...records.all()].filter(core.owns) : own) {
    if (record.phase !== 'ready') continue
    try {
      await driver.define(await specOf(record))
      const upFor = (1 + hash01(`${record.name} up`) * 500) * 3600_000
      const mayRun = ports.maintenance.whyNoVms(record.hostId) === undefined
      if (mayRun && hash01(record.name) < 0.65)
        driver.simulate.power(record.id, 'running', Math.round(Date.now() - upFor))
    } catch (error) {
      core.log.warn({ err: error, vm: record.name }, 'not simulated')
    }
  }
}

async function makeVms(
  core: Core,
  ports: VmPorts,
  records: ReturnType<typeof vmRecords>,
  count: number,
): Promise<void> {
  const networkIds: string[] = []
  for (const id of await readKind(core.store, networkKind).ids()) {
    // Other hosts of a cluster have networks of their own.
    await ports.networks.attachment(id).then(
      () => networkIds.push(id),
      () => {},
    )
  }
  const made: StoredVm[] = []
  for (let index = 0; index < count; index++) {
    const name = `${ROLES[index % ROLES.length]}-${String(Math.floor(index / ROLES.length) + 1).padStart(2, '0')}`
    const hostId = pick(ports.hosts.hostIds(), `${name} host`) ?? core.hostId
    const make = (name: string) => records.create({ name, config: configFor(name, networkIds), phase: 'ready', hostId })
    made.push(await withFreeName(name, hostId, make))
  }
  // Long lists need more VMs than the hosts have memory for.
  if (count > FITTING_PER_HOST * ports.hosts.hostIds().length)
    await openSingleton(core.store, memoryRecord).put({ ...MEMORY_DEFAULTS, limitPercent: null }, 0)
  await giveDisks(core, ports, records, made.slice(0, WITH_DISKS))
}

async function giveDisks(core: Core, { storage }: VmPorts, records: ReturnType<typeof vmRecords>, vms: StoredVm[]) {
  const spec = { kind: 'vm.seed', title: 'Make the disks of the simulated VMs', targets: [], requestor: 'system' }
  const task = await core.tasks.start(spec, async task => {
    await Promise.all(
      vms.map(async ({ id, name }) => {
        const owner = { kind: 'vms', id, name } as const
        const sizeBytes = (pick([10, 20, 40, 80], name) ?? 10) * GIB
        const volume = await storage.createVolume({ name: volumeName(name, 1), sizeBytes, imageId: null, owner }, task)
        const disks: VmConfig['disks'] = [{ id: idBefore(volume.id), volumeId: volume.id, bus: 'virtio' }]
        await records.update(id, current => ({ config: { ...current.config, disks } }))
      }),
    )
  })
  await core.tasks.wait(task.id)
}
