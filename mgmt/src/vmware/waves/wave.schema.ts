import { z } from 'zod'
import { Id, Name, Timestamp } from '../../core/api/common.schema.ts'
import { clockFields } from '../../core/lib/schedule.schema.ts'
import { DiskBus } from '../../model/vms/devices.schema.ts'

export const MAX_VMS_IN_WAVE = 200

const VmOfSource = z.string().min(1).max(255)
const Vms = z.array(VmOfSource).min(1).max(MAX_VMS_IN_WAVE)
const Time = clockFields.time.unwrap()

export const ImportWaveConfig = z.strictObject({
  vmwareSourceId: Id,
  vms: Vms.meta({ description: 'names or IDs in VMware (vm-42), in the order in which they are copied and started' }),
  renames: z
    .array(z.strictObject({ vm: VmOfSource, name: Name }))
    .max(MAX_VMS_IN_WAVE)
    .meta({ description: 'other names for single VMs' }),
  diskBuses: z
    .array(z.strictObject({ vm: VmOfSource, bus: DiskBus }))
    .max(MAX_VMS_IN_WAVE)
    .optional()
    .meta({ description: 'the bus for all disks of single VMs, instead of the one that suits the guest OS' }),
  method: z.enum(['cold', 'instant', 'warm']).meta({
    description:
      'what a cutover does without a current copy. cold: copies everything; instant: starts the VM at once; warm (preview): copies the changed blocks',
  }),
  window: z
    .strictObject({ from: Time, to: Time, timeZone: clockFields.timeZone })
    .refine(({ from, to }) => from !== to, {
      path: ['to'],
      error: 'the window must end at another time than it begins',
    })
    .nullable()
    .meta({ description: 'the time of day for copies, such as 22:00 to 06:00; cutovers do not wait for it' }),
  bandwidthMiBps: z.number().int().min(1).max(100_000).nullable().meta({ description: 'for all its VMs together' }),
  concurrency: z.number().int().min(1).max(16).meta({ description: 'VMs at a time; at most two for each ESXi host' }),
})
export type ImportWaveConfig = z.infer<typeof ImportWaveConfig>
const { shape } = ImportWaveConfig

export const ImportWaveCreate = z.strictObject({
  name: Name,
  vmwareSourceId: Id,
  vms: shape.vms,
  renames: shape.renames.default([]),
  diskBuses: shape.diskBuses,
  method: shape.method.default('cold'),
  window: shape.window.default(null),
  bandwidthMiBps: shape.bandwidthMiBps.default(null),
  concurrency: shape.concurrency.default(4),
})
export const ImportWaveUpdate = ImportWaveConfig.omit({ vmwareSourceId: true }).extend({ name: Name }).partial()

export const WaveAction = z.enum(['copy', 'test', 'cut-over', 'return'])
export type WaveAction = z.infer<typeof WaveAction>

export const WaveTestResult = z.strictObject({
  status: z.enum(['passed', 'unconfirmed', 'failed']).meta({ description: 'as for the boot test of a backup' }),
  message: z.string(),
  hasScreenshot: z.boolean(),
  at: Timestamp,
})

export const WaveVm = z.strictObject({
  ref: z.string().meta({ description: 'its ID in VMware' }),
  name: z.string().meta({ description: 'in VMware' }),
  sizeBytes: z.number(),
  status: z.enum(['planned', 'copied', 'tested', 'cutting-over', 'streaming', 'cut-over', 'returned']).meta({
    description: 'cutting-over: the source may be off; streaming: it runs here, and still reads from its source',
  }),
  action: WaveAction.nullable().meta({ description: 'what is running or waiting' }),
  isUndoing: z.boolean().meta({ description: 'the action undoes a cutover or a return that has failed' }),
  step: z.string().nullable(),
  progress: z
    .strictObject({
      doneBytes: z.number(),
      totalBytes: z.number(),
      bytesPerSecond: z.number(),
      secondsLeft: z.number().nullable(),
    })
    .nullable(),
  problem: z
    .string()
    .nullable()
    .meta({ description: 'with an action it is retried; without, the last one has failed' }),
  atCutover: z.enum(['nothing', 'changes', 'stream', 'everything']).meta({
    description: 'what a cutover is expected to copy while the VM is down',
  }),
  copiedAt: Timestamp.nullable(),
  lastTest: WaveTestResult.nullable(),
  addresses: z.array(z.string()).meta({ description: 'that the guest had in VMware before its cutover' }),
  notes: z.array(z.string()),
  taskId: z.string().nullable(),
  testVmId: Id.nullable(),
  vmId: Id.nullable(),
})
export type WaveVm = z.infer<typeof WaveVm>

export const ImportWave = z.strictObject({
  id: Id,
  name: Name,
  config: ImportWaveConfig,
  state: z.strictObject({
    hostId: Id.meta({ description: 'the host that copies, and on which the VMs start' }),
    status: z.enum(['idle', 'running', 'failed', 'complete']),
    vms: z.array(WaveVm),
  }),
  createdAt: Timestamp,
  updatedAt: Timestamp,
})
export type ImportWave = z.infer<typeof ImportWave>

export const WaveSelection = z.strictObject({
  vms: Vms.optional().meta({ description: 'names or IDs in VMware; by default all for which it is possible' }),
})
export type WaveSelection = z.infer<typeof WaveSelection>

export const WaveTestStart = WaveSelection.extend({
  bootSeconds: z.number().int().min(1).max(3600).default(60).meta({ description: 'until the screenshot is taken' }),
  minutes: z.number().int().min(1).max(1440).default(30).meta({ description: 'the test ends after this time' }),
})
export type WaveTestStart = z.infer<typeof WaveTestStart>

const keepPowerState = z.boolean().default(true).meta({
  description: 'starts only the VMs that were running in VMware before their cutover',
})

export const WaveCutover = WaveSelection.extend({
  shutdownSeconds: z.number().int().min(1).max(86_400).default(600).meta({ description: 'for each guest' }),
  force: z
    .boolean()
    .default(false)
    .meta({ description: 'powers off a guest that has no VMware Tools, or is too slow' }),
  start: z.boolean().default(true),
  keepPowerState,
  allowFullCopy: z.boolean().default(false).meta({
    description: 'copies everything while a VM is down if the faster method of the wave turns out to be impossible',
  }),
  ignoreFailedTest: z.boolean().default(false).meta({ description: 'cuts over a VM whose last test has failed' }),
  keepSourceConnected: z.boolean().default(false).meta({
    description: 'cuts over a VM whose network adapters cannot be disconnected in VMware, as with the free licence',
  }),
  continueOnFailure: z.boolean().default(false).meta({
    description: 'cuts over later VMs even while an earlier one is being retried or has failed',
  }),
})

export const WaveReturn = WaveSelection.extend({
  force: z.boolean().default(false).meta({
    description: 'stops the VM here without asking its guest; deletes one whose disks are still being copied',
  }),
  start: z.boolean().default(true).meta({ description: 'powers on the VM in VMware' }),
  keepPowerState,
})

export const WaveVmCheck = WaveVm.pick({ ref: true, name: true }).extend({
  method: WaveVm.shape.atCutover.nullable().meta({ description: 'what is copied while it is down; null if unknown' }),
  copySeconds: z.number().nullable().meta({ description: 'for that copy, at an assumed speed; null if unknown' }),
  downtime: z.string().meta({ description: 'what to expect, in words' }),
  willStart: z.boolean(),
  obstacles: z.array(z.string()).meta({ description: 'with any of these, it is refused before it is shut down' }),
  warnings: z.array(z.string()),
})
export type WaveVmCheck = z.infer<typeof WaveVmCheck>

export const WaveCheck = z.strictObject({ vms: z.array(WaveVmCheck) })
export type WaveCheck = z.infer<typeof WaveCheck>

export const WaveCancel = WaveSelection.extend({
  abandon: z.boolean().default(false).meta({
    description:
      'for a source that is gone: leaves it as it is, and deletes a VM that still reads its disks from there',
  }),
})
export type WaveCancel = z.infer<typeof WaveCancel>

export const WaveScreenshotQuery = z.strictObject({
  vm: VmOfSource.meta({ description: 'name or ID in VMware' }),
  at: z.string().max(40).optional().meta({ description: 'ignored; gives each picture its own URL' }),
})
