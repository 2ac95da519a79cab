import { z } from 'zod'
import {
  Description,
  DryRunQuery,
  Id,
  listOf,
  Name,
  ProjectListQuery,
  shownProject,
  Timestamp,
  wantedProject,
} from '../../core/api/common.schema.ts'
import { adminOnly, open, readOnly, refersTo } from '../../core/api/field-marks.ts'
import { Protection } from '../../core/loss/loss.schema.ts'
import { HeldSize } from '../../core/quotas/quota.schema.ts'
import {
  AddressWithPrefix,
  CloudInit,
  CloudInitInput,
  GuestAccess,
  GuestNetwork,
  StoredCloudInit,
} from '../guest/cloud-init.schema.ts'
import { Customisation, StoredCustomisation } from '../guest/customisation.schema.ts'
import { AgentStatus, GuestHealth } from '../guest/health.schema.ts'
import { WindowsCustomisation, WindowsInstallation } from '../guest/setup.schema.ts'
import { Cpus, HardwareOptions, HardwareUpdate, MemoryMiB } from '../hardware/hardware.schema.ts'
import { LIMITS } from '../hardware/limits.rules.ts'
import {
  NewDisk,
  NewNic,
  VmDisk,
  VmDiskEntry,
  VmNic,
  VmNicEntry,
  VmShownDisk,
  VmShownNic,
} from './device-config.schema.ts'
import { DiskBus, Identity, NicModel } from './devices.schema.ts'
import { PendingChange } from './pending.schema.ts'
import { uniqueTags } from './tags.rules.ts'

export const Firmware = z.enum(['uefi', 'bios'])
export const GuestType = z.enum(['linux', 'windows', 'other'])
export type GuestType = z.infer<typeof GuestType>
export { DiskBus, NicModel }
export const BootDevice = z.enum(['disk', 'cdrom', 'network'])

const Tags = z.array(z.string().min(1).max(LIMITS.tags.length)).max(LIMITS.tags.max)
/** Tags in a request: without outer spaces, each once. */
export const TagsInput = Tags.overwrite(uniqueTags)

const FolderId = refersTo('folders', Id)
  .nullable()
  .optional()
  .meta({ description: 'folder that it is kept in; null or absent at the top' })

const ResourcePoolId = adminOnly(Id, { restricts: () => true })
  .nullable()
  .optional()
  .meta({
    description: 'null or absent: that of its project, if any. Only administrators can change it',
  })

/** When a VM starts with its host. Those without a position start last, in the order of their creation. */
export const StartOrder = z.strictObject({
  position: z.number().int().min(LIMITS.startPosition.min).max(LIMITS.startPosition.max),
  delaySeconds: z
    .number()
    .int()
    .min(0)
    .max(LIMITS.startDelaySeconds)
    .default(0)
    .meta({ description: 'time that it gets before the next VM starts' }),
})

const DriversImageId = refersTo('images', Id).nullable().optional().meta({
  description: 'ISO in a second CD drive, such as the VirtIO drivers that the setup of Windows needs',
})

const RestartElsewhere = open(z.boolean().optional()).meta({
  description: 'false keeps it off when its host fails; by default, high availability starts it on another one',
})

const SyncClock = open(z.boolean().optional()).meta({
  description: 'false leaves the clock of the guest behind after a pause, a revert or a migration',
})

const MinMemoryMiB = adminOnly(MemoryMiB).nullable().optional().meta({
  description: 'memory that is never overcommitted, and that ballooning leaves to it; by default the limit decides',
})

const GenerationId = readOnly(z.guid().optional()).meta({
  description: 'VM generation ID; a revert and a clone get a new one',
  readOnly: true,
})

/** The settings that users choose; the only part that is stored permanently. The API shows it as `VmShownConfig`. */
export const VmConfig = z.strictObject({
  description: Description,
  guestType: GuestType.default('other'),
  cpus: Cpus,
  memoryMiB: MemoryMiB,
  minMemoryMiB: MinMemoryMiB,
  ...HardwareOptions.shape,
  // The CPU limit that an administrator has set last.
  cpuLimitCeiling: z.number().int().optional(),
  firmware: Firmware,
  hardwareVirtualisation: z.boolean().meta({ description: 'false runs the guest under emulation: slow, but anywhere' }),
  autostart: z.boolean(),
  bootOrder: z.array(BootDevice).min(1).max(3),
  cdromImageId: Id.nullable(),
  driversImageId: DriversImageId,
  disks: z.array(VmDisk).max(LIMITS.disks.max),
  nics: z.array(VmNic).max(LIMITS.nics.max),
  tags: Tags,
  template: z.boolean().optional().meta({ description: 'cannot be started, only cloned' }),
  protected: z.boolean().optional().meta({ description: 'cannot be deleted' }),
  startOrder: adminOnly(StartOrder).nullable().optional(),
  restartElsewhere: RestartElsewhere,
  syncClock: SyncClock,
  folderId: FolderId,
  resourcePoolId: ResourcePoolId,
  cloudInit: StoredCloudInit.optional(),
  customisation: StoredCustomisation.optional(),
  ...Identity.shape,
  generationId: GenerationId,
})
export type VmConfig = z.infer<typeof VmConfig>

/** The config without secrets, and with the effective value of each optional setting. */
export const VmShownConfig = VmConfig.omit({ cpuLimitCeiling: true })
  .extend({
    disks: z.array(VmShownDisk).max(LIMITS.disks.max),
    nics: z.array(VmShownNic).max(LIMITS.nics.max),
    cloudInit: CloudInit.optional(),
    customisation: Customisation.optional().meta({
      description:
        'identity that the guest agent gives this clone at its first start; its network adapters are disconnected until then',
    }),
  })
  .meta({ title: 'VmConfig' })
export type VmShownConfig = z.infer<typeof VmShownConfig>

export const PowerState = z.enum(['off', 'running', 'paused', 'shutting-down', 'crashed', 'unknown'])
export type PowerState = z.infer<typeof PowerState>

/** What the machine reports. */
export const VmState = z.strictObject({
  power: PowerState,
  phase: z.enum(['creating', 'ready', 'deleting']),
  hostId: Id,
  hostName: z.string(),
  startedAt: Timestamp.nullable(),
  cpuPercent: z.number().nullable().meta({ description: 'of all its CPUs, 0 to 100' }),
  memoryUsedMiB: z.number().nullable(),
  memoryConsumedMiB: z.number().optional().meta({
    description: "host memory that a running VM occupies, including the guest's file cache and QEMU's overhead",
  }),
  addresses: z
    .array(z.string())
    .meta({ description: 'static, leased and reported IP addresses, in the order of the adapters' }),
  taskId: Id.nullable().meta({ description: 'task that holds the VM locked' }),
  problem: z.string().nullable().meta({ description: 'what is wrong and what to do, if anything' }),
  startLock: z.enum(['failing-over', 'superseded']).optional().meta({
    description: 'a failover to another site keeps it from starting',
  }),
  restartRequired: z.boolean().meta({ description: 'the running guest differs from the config until it is restarted' }),
  pending: z.array(PendingChange).meta({ description: 'what a restart changes' }),
  heldSize: HeldSize.optional().meta({
    description: 'what the running guest has, if that is more than the config says; quotas and placement count it',
  }),
  guestAgent: z.boolean().optional().meta({ description: 'true when a guest agent has responded in it before' }),
  guest: GuestHealth.optional().meta({ description: 'of a running VM, from a minute after its start at the latest' }),
  highAvailability: z
    .strictObject({
      protected: z.boolean(),
      reason: z.string().nullable(),
      eligible: z.literal(true).optional().meta({
        description: 'present if only quorum, capacity or a rule keeps it from being protected at the moment',
      }),
    })
    .optional()
    .meta({
      description:
        'whether it would start on another host if its own failed now, and if not, why; absent while that is off',
    }),
  protections: z.array(Protection).optional().meta({
    description: 'what a request can only end with `acceptLoss`; absent if its host does not report it',
  }),
})
export type VmState = z.infer<typeof VmState>

export const Vm = z.strictObject({
  id: Id,
  name: Name,
  ...shownProject,
  config: VmShownConfig,
  state: VmState,
  createdAt: Timestamp,
  updatedAt: Timestamp,
})
export type Vm = z.infer<typeof Vm>

export const VmCreate = z.strictObject({
  name: open(Name),
  ...wantedProject,
  description: open(Description).default(''),
  guestType: open(GuestType)
    .default('linux')
    .meta({ description: 'sets the clock, and the defaults of disks and adapters' }),
  cpus: open(Cpus).default(2),
  memoryMiB: open(MemoryMiB).default(2048),
  minMemoryMiB: MinMemoryMiB,
  ...HardwareOptions.shape,
  firmware: open(Firmware).optional().meta({ description: 'when absent, UEFI where the image and the host allow it' }),
  hardwareVirtualisation: open(z.boolean().optional()).meta({
    description: 'when absent, true where the host allows it',
  }),
  autostart: open(z.boolean().default(false)),
  bootOrder: open(z.array(BootDevice).min(1).max(3).default(['disk', 'cdrom'])),
  cdromImageId: refersTo('images', Id).nullable().default(null),
  driversImageId: DriversImageId,
  cloudImage: open(Name).optional().meta({
    description: 'name from `GET /cloud-images` to copy into the first disk; it is downloaded on its first use',
  }),
  disks: open(z.array(NewDisk).max(LIMITS.disks.max, `a VM has at most ${LIMITS.disks.max} disks`).default([])),
  nics: open(z.array(NewNic).max(LIMITS.nics.max, `a VM has at most ${LIMITS.nics.max} network adapters`).default([])),
  ...Identity.shape,
  generationId: GenerationId,
  tags: open(TagsInput).default([]),
  template: open(VmConfig.shape.template),
  protected: open(VmConfig.shape.protected),
  startOrder: VmConfig.shape.startOrder,
  restartElsewhere: RestartElsewhere,
  syncClock: SyncClock,
  folderId: FolderId,
  resourcePoolId: ResourcePoolId,
  cloudInit: open(CloudInitInput)
    .optional()
    .meta({ description: 'sets up the guest of a cloud image at its first start' }),
  windows: open(WindowsInstallation)
    .optional()
    .meta({ description: 'preview: installs Windows from the ISO unattended, and accepts its licence terms' }),
  hostId: adminOnly(Id).optional().meta({ description: 'host to run on; when absent, the cluster chooses one' }),
  placement: open(z.enum(['spread', 'pack']).optional()).meta({
    description: 'how a host is chosen: the least used one, or as few hosts as possible; spread when absent',
  }),
  start: open(z.boolean().default(false)).meta({ description: 'start it when it is created' }),
})
export type VmCreate = z.infer<typeof VmCreate>

/** The VM that a request would create. It lacks the values that are generated at creation: ids and MAC addresses. */
export const VmPreview = z.strictObject({
  name: Name,
  hostId: Id,
  config: VmShownConfig.extend({
    disks: z.array(VmShownDisk.partial({ id: true, volumeId: true })),
    nics: z.array(VmShownNic.partial({ id: true, mac: true })),
  }),
})
export type VmPreview = z.infer<typeof VmPreview>

/** Any part of the config. `null` resets an optional setting; read-only fields are accepted while they are unchanged. */
export const VmUpdate = z.strictObject({
  name: open(Name).optional(),
  description: open(Description).optional(),
  guestType: open(GuestType).optional(),
  cpus: open(Cpus).optional(),
  memoryMiB: open(MemoryMiB).optional(),
  minMemoryMiB: MinMemoryMiB,
  ...HardwareUpdate.shape,
  firmware: open(Firmware).optional(),
  hardwareVirtualisation: open(z.boolean().optional()),
  autostart: open(z.boolean().optional()),
  bootOrder: open(z.array(BootDevice).min(1).max(3).optional()),
  cdromImageId: refersTo('images', Id).nullable().optional(),
  driversImageId: DriversImageId,
  disks: open(z.array(VmDiskEntry).max(LIMITS.disks.max).optional()).meta({
    description:
      'all disks, each with its id or name; changes their names, buses and limits. The first one boots; their order can change while the VM is off',
  }),
  nics: open(z.array(VmNicEntry).max(LIMITS.nics.max).optional()).meta({
    description: 'all network adapters in their order, each with its id or name; their MAC addresses cannot change',
  }),
  ...Identity.shape,
  generationId: GenerationId,
  tags: open(TagsInput).optional(),
  folderId: FolderId,
  resourcePoolId: ResourcePoolId,
  template: open(z.boolean().nullish()).meta({ description: 'only of a VM that is off' }),
  protected: open(z.boolean().nullish()),
  startOrder: adminOnly(StartOrder).nullable().optional().meta({
    description:
      'order in which the VMs with `autostart` start with their host; they are shut down in the opposite order',
  }),
  restartElsewhere: open(z.boolean().nullish()).meta(RestartElsewhere.meta() ?? {}),
  syncClock: open(z.boolean().nullish()).meta(SyncClock.meta() ?? {}),
  cloudInit: open(CloudInitInput).nullish().meta({
    description:
      'the guest applies what has changed, at the latest at its next start; null removes it from a VM that is off',
  }),
  customisation: open(Customisation).nullish().meta({
    description: 'null connects a clone to its networks with the identity of its original',
  }),
})
export type VmUpdate = z.infer<typeof VmUpdate>

export const VmMoveDisks = z.strictObject({
  poolId: refersTo('pools', Id).meta({ description: 'a pool that the host of the VM uses' }),
  volumeIds: refersTo('volumes', z.array(Id).min(1).max(LIMITS.disks.max).optional()).meta({
    description: 'volumes of the disks to move; all when absent',
  }),
})
export type VmMoveDisks = z.infer<typeof VmMoveDisks>

/** Copies of a VM with ids, MAC addresses and, where it can be set, an identity of their own. */
export const VmClone = z.strictObject({
  name: open(Name).meta({ description: 'with a count above 1 it gets a number: web-1, web-2 …, db-1.example.org' }),
  count: open(z.number().int().min(1).max(LIMITS.clones).default(1)),
  linked: open(z.boolean().default(false)).meta({
    description: 'made at once and without space, but built on the disks of the original, which cannot be deleted',
  }),
  snapshotId: refersTo('snapshots', Id)
    .optional()
    .meta({ description: 'the state to clone; the current one when absent' }),
  poolId: refersTo('pools', Id)
    .optional()
    .meta({ description: 'pool for full copies; that of each original disk when absent' }),
  hostId: adminOnly(Id).optional().meta({
    description: 'host for the clones; that of the original when absent. Another one needs a pool that it uses',
  }),
  tags: open(TagsInput).optional().meta({ description: 'the current ones of the source when absent' }),
  folderId: FolderId.meta({ description: 'that of the source when absent; null at the top' }),
  spread: open(z.boolean().optional()).meta({
    description: 'distribute the clones evenly over all suitable hosts, instead of `hostId`; needs a shared pool',
  }),
  addresses: open(z.union([z.literal('dhcp'), z.array(AddressWithPrefix).min(1).max(LIMITS.clones)]).optional()).meta({
    description: 'static addresses by cloud-init, one for each clone, or `dhcp`; needed when the source has one',
  }),
  gateways: open(GuestNetwork.shape.gateways.unwrap().optional()).meta({
    description: 'for `addresses`; those of the source, or of a NAT or overlay network, when absent',
  }),
  nameServers: open(GuestNetwork.shape.nameServers.unwrap().optional()).meta({ description: 'likewise' }),
  otherAddresses: open(
    z
      .array(z.union([z.literal('dhcp'), z.array(AddressWithPrefix).min(1).max(LIMITS.clones)]))
      .max(LIMITS.nics.max - 1)
      .optional(),
  ).meta({ description: 'the same for the second adapter and those after it; all use DHCP when `addresses` says so' }),
  customise: open(z.boolean().optional()).meta({
    description:
      'have the guest agent of a Linux VM without cloud-init set an own host name, machine ID and SSH host keys at the first start; by default, if the agent of the original has responded before',
  }),
  windows: open(WindowsCustomisation)
    .optional()
    .meta({ description: 'preview: customises the clones of a Windows VM that was generalised with Sysprep' }),
  access: open(GuestAccess).optional().meta({ description: 'without cloud-init, `user` is required' }),
  start: open(z.boolean().default(false)),
})
export type VmClone = z.infer<typeof VmClone>

export const VmDeleteQuery = z.strictObject({
  ...DryRunQuery.shape,
  deleteVolumes: open(z.enum(['true', 'false']).default('true')).meta({
    description: 'also delete the volumes that were created for it; one that was only attached is always kept',
  }),
})

/** A parameter of a query that is given once arrives as text. */
const Repeatable = <T extends z.ZodArray>(list: T) =>
  z.preprocess(value => (typeof value === 'string' ? [value] : value), list)

export const VmListQuery = ProjectListQuery.extend({
  name: open(z.string().max(63).optional()).meta({ description: 'part of the name' }),
  power: open(PowerState).optional(),
  hostId: refersTo('hosts', Id).optional(),
  folderId: refersTo('folders', Id).optional().meta({ description: 'in this folder, or in one that is in it' }),
  agent: open(AgentStatus).optional().meta({ description: 'running, with this status of its guest agent' }),
  minFileSystemPercent: open(z.coerce.number().int().min(0).max(100).optional()).meta({
    description: 'with a file system in the guest that is at least this full',
  }),
  minClockOffsetSeconds: open(z.coerce.number().int().min(0).optional()).meta({
    description: 'with a clock that is at least this far ahead or behind',
  }),
  tag: open(Repeatable(Tags).optional()).meta({ description: 'with this tag; repeated, with all of them' }),
})
export const VmList = listOf(Vm)

/**
 * Same names as in the routes `POST /vms/{id}/actions/{action}`. `stop` forces the VM off, `shutdown` asks the guest.
 */
export const VmAction = z.enum(['start', 'shutdown', 'stop', 'reboot', 'reset', 'pause', 'resume'])
export type VmAction = z.infer<typeof VmAction>
