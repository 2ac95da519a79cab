import { createHash } from 'node:crypto'
import type { Inventory, InventoryDisk, InventoryNetwork, InventoryVm } from '../inventory.schema.ts'

/** The invented estate of a small company, with one example of most things that an assessment finds. */

const GIB = 2 ** 30
const GUESTS = {
  ubuntu: { guestId: 'ubuntu64Guest', guestName: 'Ubuntu Linux (64-bit)' },
  rhel: { guestId: 'rhel9_64Guest', guestName: 'Red Hat Enterprise Linux 9 (64-bit)' },
  photon: { guestId: 'vmwarePhoton64Guest', guestName: 'VMware Photon OS (64-bit)' },
  windows: { guestId: 'windows2019srvNext_64Guest', guestName: 'Microsoft Windows Server 2022 (64-bit)' },
  windows2003: { guestId: 'winNetStandardGuest', guestName: 'Microsoft Windows Server 2003 Standard (32-bit)' },
}
const DATASTORES = {
  vsan: { ref: 'datastore-11', name: 'vsanDatastore', type: 'vsan' },
  san: { ref: 'datastore-12', name: 'SAN 01', type: 'VMFS' },
  nfs: { ref: 'datastore-13', name: 'nas-archive', type: 'NFS' },
}
const distributed = { kind: 'distributed' as const, switchName: 'DSwitch', trunk: [] }
const NETWORKS = {
  office: { ref: 'network-21', name: 'VM Network', kind: 'standard', switchName: 'vSwitch0', vlan: 0, trunk: [] },
  dmz: { ...distributed, ref: 'dvportgroup-22', name: 'DMZ', vlan: 110 },
  servers: { ...distributed, ref: 'dvportgroup-23', name: 'Servers', vlan: 120 },
  trunk: { ...distributed, ref: 'dvportgroup-24', name: 'Firewall trunk', vlan: null, trunk: [{ from: 100, to: 199 }] },
  lab: { ...distributed, ref: 'dvportgroup-25', name: 'seg-lab', kind: 'nsx', vlan: null },
} satisfies Record<string, InventoryNetwork>

interface Sketch extends Partial<InventoryVm> {
  name: string
  guest: keyof typeof GUESTS
  disksGiB?: number[]
  datastore?: keyof typeof DATASTORES
  networks?: (keyof typeof NETWORKS)[]
  lastDisk?: Partial<InventoryDisk>
}

const shop = { folder: ['Production', 'Shop'], resourcePoolRef: 'resgroup-32', tags: ['env:production', 'app:shop'] }
const office = { folder: ['Production', 'Office'], resourcePoolRef: 'resgroup-31', tags: ['env:production'] }
const lab = { folder: ['Lab'], resourcePoolRef: 'resgroup-33', tags: ['env:test'] }
const numbered = (count: number, sketch: Sketch): Sketch[] =>
  Array.from({ length: count }, (_, index) => ({ ...sketch, name: `${sketch.name}-0${index + 1}` }))

const SKETCHES: Sketch[] = [
  ...numbered(3, { ...shop, name: 'shop-web', guest: 'ubuntu', datastore: 'san', networks: ['dmz'] }),
  ...numbered(2, { ...shop, name: 'shop-api', guest: 'rhel', cpus: 4, memoryMiB: 4096 }),
  {
    ...shop,
    name: 'shop-db',
    guest: 'rhel',
    memoryMiB: 8192,
    datastore: 'san',
    disksGiB: [20, 120],
    showsDiskUuids: true,
  },
  ...numbered(2, { ...office, name: 'dc', guest: 'windows', memoryMiB: 4096, disksGiB: [60], secureBoot: true }),
  { ...office, name: 'File Server', guest: 'windows', disksGiB: [60, 200], tpm: true, notes: 'Shares of all teams' },
  { ...office, name: 'intranet', guest: 'ubuntu', datastore: 'san', snapshots: 2, lastDisk: { hasParent: true } },
  ...numbered(2, { ...office, name: 'sql', guest: 'windows', disksGiB: [60, 100], lastDisk: { isShared: true } }),
  { ...office, name: 'erp', guest: 'rhel', datastore: 'san', disksGiB: [40, 500], lastDisk: { isRawDevice: true } },
  { ...office, name: 'payroll', guest: 'windows', disksGiB: [80], lastDisk: { isEncrypted: true } },
  {
    ...office,
    name: 'time-clock',
    guest: 'windows2003',
    firmware: 'bios',
    networks: ['office'],
    lastDisk: { bus: 'lsi-logic' },
    otherDevices: ['Serial port 1'],
  },
  { name: 'firewall', guest: 'photon', networks: ['office', 'trunk'], hasOvfEnvironment: true, areToolsRunning: false },
  ...numbered(2, { ...lab, name: 'ci-runner', guest: 'ubuntu', networks: ['lab'] }),
  { ...lab, name: 'ml-training', guest: 'ubuntu', cpus: 8, memoryMiB: 16_384, passthroughDevices: ['PCI device 0'] },
  { ...lab, name: 'old-wiki', guest: 'ubuntu', power: 'off', firmware: 'bios', datastore: 'nfs', networks: ['office'] },
  { name: 'rhel9-template', guest: 'rhel', folder: ['Templates'], power: 'off', isTemplate: true, datastore: 'nfs' },
  {
    name: 'vcenter',
    guest: 'photon',
    memoryMiB: 14_336,
    disksGiB: [48, 25],
    networks: ['office'],
    hasOvfEnvironment: true,
    notes: 'VMware vCenter Server Appliance',
  },
  {
    name: 'vCLS-1',
    guest: 'photon',
    folder: ['vCLS'],
    cpus: 1,
    memoryMiB: 128,
    disksGiB: [2],
    networks: [],
    managedBy: 'com.vmware.vim.eam',
  },
]

const digitsOf = (text: string) => createHash('sha256').update(text).digest('hex')
const uuidOf = (prefix: string, text: string) =>
  (prefix + digitsOf(text)).replace(/^(.{8})(.{4})(.{4})(.{4})(.{12}).*/, '$1-$2-$3-$4-$5')

function vmOf(sketch: Sketch, index: number): InventoryVm {
  const { guest, disksGiB = [16], datastore = 'vsan', networks = ['servers'], lastDisk, ...stated } = sketch
  const { name, power = 'on', areToolsRunning = power === 'on' } = stated
  const disks = disksGiB.map(
    (sizeGiB, unit): InventoryDisk => ({
      key: 2000 + unit,
      label: `Hard disk ${unit + 1}`,
      address: `scsi0:${unit}`,
      bus: guest === 'windows' ? 'lsi-sas' : 'pvscsi',
      path: `[${DATASTORES[datastore].name}] ${name}/${name}${unit === 0 ? '' : `_${unit}`}.vmdk`,
      datastoreRef: DATASTORES[datastore].ref,
      sizeBytes: sizeGiB * GIB,
      usedBytes: (sizeGiB * GIB * (2 + (index % 4))) / 8,
      mode: 'persistent',
      uuid: uuidOf('6000C29', `${name} ${unit}`),
      hasParent: false,
      isRawDevice: false,
      isShared: false,
      isEncrypted: false,
      ...(unit === disksGiB.length - 1 && lastDisk),
    }),
  )
  return {
    ref: `vm-${101 + index}`,
    notes: '',
    isAccessible: true,
    isTemplate: false,
    power,
    managedBy: null,
    hostRef: `host-${1 + (index % 3)}`,
    datacenter: 'Headquarters',
    folder: [],
    resourcePoolRef: null,
    tags: [],
    ...GUESTS[guest],
    areToolsRunning,
    hardwareVersion: 19,
    uuid: uuidOf('42', name),
    instanceUuid: uuidOf('50', name),
    cpus: 2,
    coresPerSocket: stated.cpus ?? 2,
    memoryMiB: 2048,
    firmware: 'uefi',
    secureBoot: false,
    tpm: false,
    disks,
    nics: networks.map((network, unit) => ({
      key: 4000 + unit,
      model: 'VirtualVmxnet3',
      mac: `00:50:56:9a:0${unit}:${(16 + index).toString(16)}`,
      networkRef: NETWORKS[network].ref,
      startsConnected: true,
      pciSlot: 192 + 32 * unit,
      addresses: areToolsRunning ? [`10.20.${NETWORKS[network].vlan ?? 200}.${11 + index}/24`] : [],
    })),
    usedBytes: disks.reduce((sum, disk) => sum + (disk.usedBytes ?? 0), 0),
    snapshots: 0,
    passthroughDevices: [],
    otherDevices: [],
    isFaultTolerant: false,
    hasOvfEnvironment: false,
    showsDiskUuids: guest === 'windows',
    tracksChanges: false,
    ...stated,
  }
}

export function demoInventory(): Inventory {
  const vms = SKETCHES.map(vmOf)
  const named = (pattern: RegExp) => vms.filter(({ name }) => pattern.test(name)).map(({ ref }) => ref)
  const pool = {
    parentRef: null,
    cpuShares: 4000,
    cpuReservationMhz: 0,
    cpuLimitMhz: null,
    memoryReservationMiB: 0,
    memoryLimitMiB: null,
  }
  const rule = { isEnabled: true, isMandatory: false, hostRefs: [] }
  return {
    product: 'VMware vCenter Server 8.0.3 (simulated)',
    vms,
    hosts: [1, 2, 3].map(number => ({ ref: `host-${number}`, name: `esx0${number}.example.org`, cpuMhz: 2600 })),
    networks: Object.values(NETWORKS),
    datastores: Object.values(DATASTORES),
    resourcePools: [
      { ...pool, ref: 'resgroup-31', name: 'Production', cpuShares: 8000 },
      { ...pool, ref: 'resgroup-32', name: 'Shop', parentRef: 'resgroup-31' },
      { ...pool, ref: 'resgroup-33', name: 'Lab', cpuShares: 2000, cpuLimitMhz: 20_800, memoryLimitMiB: 32_768 },
    ],
    rules: [
      { ...rule, ref: 'domain-c8/1', name: 'Separate web servers', kind: 'apart', vmRefs: named(/^shop-web/) },
      { ...rule, ref: 'domain-c8/2', name: 'Separate domain controllers', kind: 'apart', vmRefs: named(/^dc-/) },
      { ...rule, ref: 'domain-c8/3', name: 'API with database', kind: 'together', vmRefs: named(/^shop-(api-01|db)/) },
      {
        ...rule,
        ref: 'domain-c8/4',
        name: 'Licensed hosts',
        kind: 'on-hosts',
        isMandatory: true,
        vmRefs: named(/^(shop-db|erp)/),
        hostRefs: ['host-1', 'host-3'],
      },
    ],
    notChecked: [],
  }
}
