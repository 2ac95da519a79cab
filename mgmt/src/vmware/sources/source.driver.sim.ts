import { createHash } from 'node:crypto'
import type { Inventory, InventoryDisk, InventoryVm } from '../inventory.schema.ts'
import { SimDisk } from './disk.sim.ts'
import { demoInventory } from './estate.sim.ts'
import { whyNotFlat } from './flat-disk.rules.ts'
import type { ExportLease, SourceAccess, SourceConnection, SourceDriver, SourceSnapshot } from './source.driver.ts'
import { SourceError } from './source.errors.ts'
import type { SourceConfig, VmwareFinding } from './source.schema.ts'

type Disks = Map<number, SimDisk>

export interface SimSourceVm {
  /** Its entry in the inventory, which tests may change. */
  facts: InventoryVm
  disks: Disks
  snapshots: (SourceSnapshot & { disks: Disks; isTracked: boolean })[]
  leases: Set<symbol>
  /** Counts its starts and its snapshots. */
  version: number
  starts: number
  /** As in some real inventories, nothing that is reported about it shows that it has run. */
  hidesChanges?: boolean
  /** What `access` reports, beyond its datastores. */
  access?: Partial<SourceAccess>
}

export interface SimEstate {
  inventory: Inventory
  vms: Map<string, SimSourceVm>
  /** Runs before each call and each read of a disk. A test throws or waits in it. */
  before?: ((call: keyof SourceConnection | 'read', vmId?: string) => unknown) | undefined
}

export function simVm(facts: InventoryVm): SimSourceVm {
  const disks: Disks = new Map(facts.disks.map(({ key, sizeBytes }) => [key, new SimDisk(sizeBytes)]))
  for (const [key, disk] of disks)
    for (const offset of [0, 2 ** 20]) disk.write(offset, Buffer.from(`${facts.name}, disk ${key}, at ${offset}`))
  const snapshots = Array.from({ length: facts.snapshots }, (_, index) => ({
    id: `snapshot-${facts.ref}-old-${index}`,
    name: `Before update ${index + 1}`,
    disks,
    isTracked: false,
  }))
  return { facts, disks, snapshots, leases: new Set(), version: 0, starts: 0 }
}

/** Like real servers, they outlast a service that is started again in this process. */
const estates = new Map<string, SimEstate>()

/** The simulated vCenter at an address. `replacement` gives it another inventory, and new disks. */
export function simEstate(address: string, replacement?: Inventory): SimEstate {
  const known = estates.get(address)
  if (known !== undefined && replacement === undefined) return known
  const inventory = replacement ?? demoInventory()
  const estate = { inventory, vms: new Map(inventory.vms.map(vm => [vm.ref, simVm(vm)])) }
  estates.set(address, estate)
  return estate
}

export const simFingerprint = (address: string, algorithm = 'sha256'): string =>
  createHash(algorithm)
    .update(address)
    .digest('hex')
    .toUpperCase()
    .replace(/(..)(?=.)/g, '$1:')

function existing<T>(found: T | undefined, what: string): T {
  if (found === undefined) throw new SourceError('missing', `The ${what} no longer exists in VMware.`)
  return found
}
const snapshotOf = (vm: SimSourceVm, snapshotId: string) =>
  existing(
    vm.snapshots.find(({ id }) => id === snapshotId),
    'snapshot',
  )

function requireOff({ facts }: SimSourceVm): void {
  if (facts.power === 'on') throw new SourceError('busy', `${facts.name} is powered on.`)
}

function requireNoLease({ facts, leases }: SimSourceVm): void {
  if (leases.size > 0) throw new SourceError('busy', `${facts.name} is being exported.`)
}

function setSnapshots(vm: SimSourceVm, snapshots: SimSourceVm['snapshots']): void {
  if (snapshots.length === vm.snapshots.length) return
  requireNoLease(vm)
  vm.snapshots = snapshots
  vm.version += 1
  vm.facts.snapshots = snapshots.length
  for (const disk of vm.facts.disks) disk.hasParent = snapshots.length > 0
}

/** VMware Tools report nothing while the VM is off. */
function reported(facts: InventoryVm): InventoryVm {
  const vm = structuredClone(facts)
  return vm.power === 'on'
    ? vm
    : { ...vm, areToolsRunning: false, nics: vm.nics.map(nic => ({ ...nic, addresses: [] })) }
}

function lease(vm: SimSourceVm, disks: Disks, beforeRead: () => Promise<unknown>): ExportLease {
  const id = Symbol('lease')
  vm.leases.add(id)
  return {
    disks: vm.facts.disks.map(({ key, sizeBytes }) => ({
      key,
      sizeBytes,
      async *read(pace) {
        for (const chunk of existing(disks.get(key), 'disk').chunks()) {
          await beforeRead()
          if (!vm.leases.has(id)) throw new SourceError('unavailable', 'The export has ended.')
          await pace?.(chunk.data.length)
          yield chunk
        }
      },
    })),
    [Symbol.asyncDispose]: async () => void vm.leases.delete(id),
  }
}

function findingsOf({ address, user }: SourceConfig, { product, hosts }: Inventory): VmwareFinding[] {
  const passed = (topic: VmwareFinding['topic'], subject: string, message: string): VmwareFinding => ({
    topic,
    subject,
    status: 'passed',
    message,
  })
  return [
    passed('connection', address, `Logged in to ${product} as ${user}.`),
    passed('privileges', 'Privileges', 'The simulated user has all privileges.'),
    ...hosts.map(({ name }) => passed('host', name, 'The simulated host responds.')),
  ]
}

function connect(config: SourceConfig): SourceConnection {
  const { address, fingerprint, password } = config
  type Call = keyof SourceConnection | 'read'
  async function reach(call: Call, signal: AbortSignal, vmId?: string): Promise<SimEstate> {
    if (fingerprint !== simFingerprint(address))
      throw new SourceError('certificate', `${address} has a different certificate than the one that was accepted.`)
    if (password === 'wrong') throw new SourceError('login', 'VMware has rejected the user name or the password.')
    await simEstate(address).before?.(call, vmId)
    signal.throwIfAborted()
    return simEstate(address)
  }
  const vmFor = async (call: Call, vmId: string, signal: AbortSignal) =>
    existing((await reach(call, signal, vmId)).vms.get(vmId), 'VM')

  function whyUnreadable(disk: InventoryDisk): SourceError | undefined {
    const datastore = simEstate(address).inventory.datastores.find(({ ref }) => ref === disk.datastoreRef)
    const obstacle = whyNotFlat(disk, datastore?.type ?? null)
    return obstacle === undefined ? undefined : new SourceError('unsupported', obstacle)
  }
  const openFile =
    (call: 'openFlatDisk' | 'openBaseDisk'): SourceConnection['openFlatDisk'] =>
    async (vmId, diskKey, signal) => {
      const vm = await vmFor(call, vmId, signal)
      const facts = existing(
        vm.facts.disks.find(({ key }) => key === diskKey),
        'disk',
      )
      const obstacle = whyUnreadable(call === 'openBaseDisk' ? { ...facts, hasParent: false } : facts)
      if (obstacle !== undefined) throw obstacle
      if (!facts.hasParent) requireOff(vm)
      const disk = existing((vm.snapshots[0] ?? vm).disks.get(diskKey), 'disk')
      return {
        sizeBytes: facts.sizeBytes,
        extent: disk.extent,
        // Like NFS, it goes on serving the file of a VM that has been powered on.
        async read(offset, length) {
          await reach('read', signal, vmId)
          return [disk.read(offset, length)]
        },
      }
    }

  return {
    product: async signal => ({
      type: 'vcenter',
      name: (await reach('product', signal)).inventory.product,
      version: '8.0.3',
    }),
    check: async signal => findingsOf(config, (await reach('check', signal)).inventory),
    async inventory(signal) {
      const { inventory, vms } = await reach('inventory', signal)
      return { ...inventory, vms: [...vms.values()].map(({ facts }) => reported(facts)) }
    },
    vm: async (vmId, signal) => reported((await vmFor('vm', vmId, signal)).facts),
    async status(vmId, signal) {
      const { facts, disks, snapshots, version, starts, hidesChanges } = await vmFor('status', vmId, signal)
      const layers = [disks, ...snapshots.map(snapshot => snapshot.disks).reverse()]
      const contentIds = [...disks.keys()].map(key =>
        layers.map(layer => (hidesChanges ? 'fffffffe' : `${layer.get(key)?.version}`)),
      )
      return {
        name: facts.name,
        instanceUuid: facts.instanceUuid,
        power: facts.power,
        hasTools: reported(facts).areToolsRunning === true,
        bootedAt: facts.power === 'on' ? `${starts}` : null,
        revision: [hidesChanges || version, facts.notes.length, ...contentIds].join('/'),
        baseStamp: contentIds.map(ids => ids.at(-1)).join('/'),
        contentIds,
      }
    },
    async access(vmId, signal) {
      const { facts, access } = await vmFor('access', vmId, signal)
      const readFiles = facts.disks.map(disk => whyUnreadable({ ...disk, hasParent: false })).find(Boolean)
      return { cannot: { readFiles, ...access?.cannot }, isServer: access?.isServer ?? false }
    },
    async shutDown(vmId, signal) {
      const { facts } = await vmFor('shutDown', vmId, signal)
      if (facts.power !== 'off' && !reported(facts).areToolsRunning)
        throw new SourceError('no-tools', 'VMware Tools are not running in the guest.')
      facts.power = 'off'
    },
    async powerOff(vmId, signal) {
      const { facts } = await vmFor('powerOff', vmId, signal)
      facts.power = 'off'
    },
    async powerOn(vmId, signal) {
      const vm = await vmFor('powerOn', vmId, signal)
      if (vm.facts.power === 'on') return
      requireNoLease(vm)
      vm.facts.power = 'on'
      vm.starts += 1
      vm.version += 1
    },
    async reconfigure(vmId, { notes, changeTracking, adapters = [] }, signal) {
      const vm = await vmFor('reconfigure', vmId, signal)
      const { facts } = vm
      if (facts.isTemplate) throw new SourceError('refused', 'A template cannot be reconfigured.')
      for (const { key, startConnected } of adapters)
        existing(
          facts.nics.find(nic => nic.key === key),
          'network adapter',
        ).startsConnected = startConnected
      facts.notes = notes ?? facts.notes
      facts.tracksChanges = changeTracking ?? facts.tracksChanges
    },
    snapshots: async (vmId, signal) =>
      (await vmFor('snapshots', vmId, signal)).snapshots.map(({ id, name }) => ({ id, name })),
    async createSnapshot(vmId, name, signal) {
      const vm = await vmFor('createSnapshot', vmId, signal)
      const id = `snapshot-${vmId}-${vm.version}`
      const disks = new Map([...vm.disks].map(([key, disk]) => [key, disk.snapshot()]))
      setSnapshots(vm, [...vm.snapshots, { id, name, disks, isTracked: vm.facts.tracksChanges }])
      return { id, name }
    },
    async removeSnapshots(vmId, name, signal) {
      const vm = await vmFor('removeSnapshots', vmId, signal)
      setSnapshots(
        vm,
        vm.snapshots.filter(snapshot => snapshot.name !== name),
      )
    },
    async exportDisks(vmId, snapshotId, signal) {
      const vm = await vmFor('exportDisks', vmId, signal)
      if (snapshotId === null) requireOff(vm)
      return lease(vm, (snapshotId === null ? vm : snapshotOf(vm, snapshotId)).disks, () => reach('read', signal, vmId))
    },
    abortExports: async (vmId, signal) => (await vmFor('abortExports', vmId, signal)).leases.clear(),
    openFlatDisk: openFile('openFlatDisk'),
    openBaseDisk: openFile('openBaseDisk'),
    async changeIds(vmId, snapshotId, signal) {
      const { disks, isTracked } = snapshotOf(await vmFor('changeIds', vmId, signal), snapshotId)
      return new Map(isTracked ? [...disks].map(([key, disk]) => [key, `${disk.version}`]) : [])
    },
    async changedAreas(vmId, diskKey, changeId, signal, snapshotId) {
      const vm = await vmFor('changedAreas', vmId, signal)
      if (snapshotId === undefined) requireOff(vm)
      if (!vm.facts.tracksChanges || !/^\d+$/.test(changeId))
        throw new SourceError('unsupported', 'VMware does not know which blocks have changed.')
      const { disks } = snapshotId === undefined ? vm : snapshotOf(vm, snapshotId)
      return existing(disks.get(diskKey), 'disk').changedSince(Number(changeId))
    },
    close: async () => {},
  }
}

/** Each address is a vCenter with the same estate. It accepts any password except `wrong`. */
export const createSimSourceDriver = (): SourceDriver => ({
  connect,
  certificate: async address => ({
    address,
    subject: `CN=${address}`,
    issuer: 'CN=Simulated CA, DC=vsphere, DC=local',
    validTo: new Date(Date.now() + 365 * 86_400_000).toISOString(),
    fingerprint: simFingerprint(address),
    sha1Fingerprint: simFingerprint(address, 'sha1'),
  }),
})
