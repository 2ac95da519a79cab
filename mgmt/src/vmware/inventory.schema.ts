import { z } from 'zod'

/**
 * A VMware estate in VMware's own terms, as both vSphere and an RVTools export yield it. Names are not unique, so each
 * object has a `ref`: its managed object id, such as `vm-42`, where it has one. Null means "not reported".
 */

const Ref = z.string()
const Bytes = z.number().nonnegative()

export const InventoryDisk = z.strictObject({
  /** The device key, such as 2000. */
  key: z.number(),
  label: z.string(),
  /** As in a .vmx file: `scsi0:1`. */
  address: z.string(),
  bus: z.enum(['pvscsi', 'lsi-sas', 'lsi-logic', 'buslogic', 'sata', 'nvme', 'ide', 'unknown']),
  /** `[datastore] folder/disk.vmdk` */
  path: z.string(),
  datastoreRef: Ref,
  sizeBytes: Bytes,
  usedBytes: Bytes.nullable(),
  /** `persistent`, `independent_nonpersistent` … */
  mode: z.string(),
  uuid: z.string().nullable(),
  /** It is the delta of a snapshot or of a linked clone. */
  hasParent: z.boolean(),
  isRawDevice: z.boolean(),
  /** It is multi-writer, or on a shared bus. */
  isShared: z.boolean(),
  isEncrypted: z.boolean(),
})
export type InventoryDisk = z.infer<typeof InventoryDisk>

export const InventoryNic = z.strictObject({
  key: z.number(),
  /** `VirtualVmxnet3`, `E1000e` … */
  model: z.string(),
  mac: z.string().nullable(),
  /** Null when it is in no network. */
  networkRef: Ref.nullable(),
  startsConnected: z.boolean(),
  /** Linux names the interface after it: `ens192`. */
  pciSlot: z.number().nullable(),
  /** What VMware Tools report, with the prefix length if it is known: `192.0.2.7/24`. */
  addresses: z.array(z.string()),
})
export type InventoryNic = z.infer<typeof InventoryNic>

export const InventoryVm = z.strictObject({
  ref: Ref,
  name: z.string(),
  notes: z.string(),
  /** False when VMware cannot read its configuration: it is orphaned, inaccessible or invalid. */
  isAccessible: z.boolean(),
  isTemplate: z.boolean(),
  power: z.enum(['on', 'off', 'suspended']),
  /** The extension that owns it, such as that of vCLS or SRM. */
  managedBy: z.string().nullable(),
  hostRef: Ref.nullable(),
  /** Its path, as `dcPath` takes it. */
  datacenter: z.string(),
  /** The folders below the datacenter's `vm`, from the top. */
  folder: z.array(z.string()),
  /** Null in the root resource pool. */
  resourcePoolRef: Ref.nullable(),
  /** `category:tag` */
  tags: z.array(z.string()),
  /** The configured guest OS: `rhel9_64Guest`, or its name. */
  guestId: z.string(),
  /** The guest OS according to VMware Tools, or else the name of the configured one. */
  guestName: z.string(),
  areToolsRunning: z.boolean().nullable(),
  hardwareVersion: z.number().nullable(),
  /** `config.uuid` */
  uuid: z.string().nullable(),
  /** `config.instanceUuid`. Unlike `ref` and `uuid`, no other VM gets it. */
  instanceUuid: z.string().optional(),
  cpus: z.number(),
  coresPerSocket: z.number(),
  memoryMiB: z.number(),
  firmware: z.enum(['bios', 'uefi']),
  secureBoot: z.boolean(),
  tpm: z.boolean(),
  /** The boot disk comes first. */
  disks: z.array(InventoryDisk),
  nics: z.array(InventoryNic),
  /** On all datastores. It stands in for the disks that do not report theirs. */
  usedBytes: Bytes.nullable(),
  snapshots: z.number(),
  /** Labels of its PCI, vGPU and SCSI passthrough devices. */
  passthroughDevices: z.array(z.string()),
  /** Labels of other devices that do not follow, such as a USB device or a serial port. */
  otherDevices: z.array(z.string()),
  isFaultTolerant: z.boolean(),
  hasOvfEnvironment: z.boolean(),
  /** `disk.EnableUUID`: the guest sees the UUIDs of its disks as their serial numbers. */
  showsDiskUuids: z.boolean(),
  tracksChanges: z.boolean(),
})
export type InventoryVm = z.infer<typeof InventoryVm>

export const InventoryHost = z.strictObject({ ref: Ref, name: z.string(), cpuMhz: z.number().nullable() })
export type InventoryHost = z.infer<typeof InventoryHost>

/** A standard port group that has different VLANs on different hosts is one network for each VLAN. */
export const InventoryNetwork = z.strictObject({
  ref: Ref,
  name: z.string(),
  kind: z.enum(['standard', 'distributed', 'nsx', 'unknown']),
  switchName: z.string().nullable(),
  /** 0 when it is untagged. Null for a trunk or a private VLAN too. */
  vlan: z.number().nullable(),
  /** The VLANs that guests tag themselves; 1 to 4094 for VLAN 4095. Empty unless it is a trunk. */
  trunk: z.array(z.strictObject({ from: z.number(), to: z.number() })),
})
export type InventoryNetwork = z.infer<typeof InventoryNetwork>

export const InventoryDatastore = z.strictObject({
  ref: Ref,
  name: z.string(),
  /** `VMFS`, `NFS`, `NFS41`, `vsan`, `VVOL` … */
  type: z.string().nullable(),
})
export type InventoryDatastore = z.infer<typeof InventoryDatastore>

/** Root resource pools are left out. */
export const InventoryResourcePool = z.strictObject({
  ref: Ref,
  name: z.string(),
  parentRef: Ref.nullable(),
  /** 4000 is normal. */
  cpuShares: z.number(),
  cpuReservationMhz: z.number(),
  cpuLimitMhz: z.number().nullable(),
  memoryReservationMiB: z.number(),
  memoryLimitMiB: z.number().nullable(),
})
export type InventoryResourcePool = z.infer<typeof InventoryResourcePool>

/** A DRS rule, with the members of its groups. */
export const InventoryRule = z.strictObject({
  ref: Ref,
  name: z.string(),
  kind: z.enum(['together', 'apart', 'on-hosts', 'not-on-hosts', 'other']),
  isEnabled: z.boolean(),
  isMandatory: z.boolean(),
  vmRefs: z.array(Ref),
  hostRefs: z.array(Ref),
})
export type InventoryRule = z.infer<typeof InventoryRule>

export const Inventory = z.strictObject({
  /** Such as `VMware vCenter Server 8.0.3`. */
  product: z.string(),
  vms: z.array(InventoryVm),
  hosts: z.array(InventoryHost),
  networks: z.array(InventoryNetwork),
  datastores: z.array(InventoryDatastore),
  resourcePools: z.array(InventoryResourcePool),
  rules: z.array(InventoryRule),
  /** Sentences that say what could not be read, and why. */
  notChecked: z.array(z.string()),
})
export type Inventory = z.infer<typeof Inventory>
