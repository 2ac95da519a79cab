import { inProjectOf } from '../core/api/project-id.ts'
import type { SilentHost } from '../core/api/silent-host.ts'
import { shownCustomisation } from '../model/guest/customisation.schema.ts'
import { withoutCeiling } from '../model/hardware/lowest-limits.rules.ts'
import { heldSizeOf } from '../model/resource-pools/held-size.rules.ts'
import type { VmDisk, VmShownDisk } from '../model/vms/device-config.schema.ts'
import type { PowerState, Vm, VmConfig, VmShownConfig, VmState } from '../model/vms/vm.schema.ts'
import type { Volume } from '../storage/storage.schema.ts'
import { PENDING_EDIT } from './cloud-init/adapters.rules.ts'
import { shownCloudInit } from './cloud-init/cloud-init.ts'
import { wasAttached } from './devices/attached.rules.ts'
import { busOf, modelOf } from './devices/devices.rules.ts'
import { serialOf } from './devices/serial.rules.ts'
import { hardwareOf } from './domain-xml/spec.ts'
import { addressesOfVm } from './guest/addresses.rules.ts'
import { describeDrift, pendingChanges } from './hardware/hardware.ts'
import { withUnderWay } from './hardware/under-way.rules.ts'
import { withEffectiveValues } from './hardware/vm.settings.ts'
import { withCurrentDefaults } from './vlans/open-ports.rules.ts'
import type { ObservedVm, VmSpec } from './vm.driver.ts'
import { START_LOCKS } from './vm.rules.ts'
import type { StoredVm } from './vm.store.ts'

interface ConfigContext {
  observed: ObservedVm | undefined
  volumeOf(volumeId: string): Volume['config'] | undefined
}

/** What is known about a VM besides its record. */
export interface ViewContext extends ConfigContext {
  /** False while the hypervisor does not respond. */
  hypervisorKnown: boolean
  hostName: string
  /** Why the VM would crash the host. */
  hostRefusal: string | undefined
  addresses: string[]
  taskId: string | null
  /** A task has asked the guest to shut down and is waiting for it. */
  isShuttingDown: boolean
  /** Where its definition differs from its config, in words. */
  drift: string | undefined
  /** Why its disks are incomplete. */
  restoreProblem?: string | undefined
  startLock?: Vm['state']['startLock']
  /** Why a clone did not get its own identity. */
  customisationProblem?: string | undefined
  /** A guest agent has responded in it before. */
  hasAgent?: boolean
  guest?: VmState['guest']
  /** The running guest lacks an edit of its cloud-init settings. */
  hasPendingEdit?: boolean
  highAvailability?: VmState['highAvailability']
  /** The fencing guard has paused its process, so the hypervisor still reports it as running, or not at all. */
  isFenced?: boolean
  protections?: VmState['protections']
  cpuPercent: number | null
  memoryUsedMiB: number | null
  residentMiB?: number | undefined
}

/**
 * Where a definition differs from what it should be, in words, or undefined. Nothing is reported for a VM whose parts
 * could not be resolved.
 */
export function driftOf(observed: ObservedVm | undefined, spec: VmSpec | undefined): string | undefined {
  if (observed === undefined || spec === undefined) return undefined
  const { hardware } = observed
  return describeDrift(hardwareOf(spec), { ...hardware, nics: withCurrentDefaults(hardware.nics, spec.nics) })
}

/** The power state that the API shows. */
export function powerOf({
  observed,
  hypervisorKnown,
  isShuttingDown,
}: Pick<ViewContext, 'observed' | 'hypervisorKnown' | 'isShuttingDown'>): PowerState {
  if (!hypervisorKnown) return 'unknown'
  if (observed === undefined) return 'off'
  return observed.power === 'running' && isShuttingDown ? 'shutting-down' : observed.power
}

export const FENCED =
  'High availability has paused it, because its host has lost quorum or storage. It resumes when that is restored, unless another host has restarted it by then.'

function problemOf(record: StoredVm, around: ViewContext): string | null {
  if (record.phase === 'deleting' && around.taskId === null)
    return 'It could not be deleted completely. Delete it again.'
  if (record.phase === 'creating' && around.taskId === null) return 'It was created only partly. Delete it.'
  if (record.phase !== 'ready') return null
  if (around.isFenced) return FENCED
  if (!around.hypervisorKnown) return 'The virtualisation service of the host does not respond. Retrying.'
  if (around.startLock !== undefined) return START_LOCKS[around.startLock]
  const { observed, drift } = around
  if (observed === undefined) {
    return 'Its definition is gone from the hypervisor. Start it to define it again; its disks are untouched.'
  }
  if (around.restoreProblem !== undefined) return around.restoreProblem
  if (observed.problem !== null) return observed.problem
  if (observed.power === 'off' && around.hostRefusal !== undefined) return around.hostRefusal
  if (around.customisationProblem !== undefined)
    return `It has no identity of its own yet, and its network adapters are disconnected: ${around.customisationProblem}`
  return drift === undefined
    ? null
    : `It was changed outside of LimiQuantix: ${drift}. The next start restores its configuration.`
}

function pendingOf({ updatedAt }: StoredVm, { observed, hasPendingEdit }: ViewContext): VmState['pending'] {
  const edits = hasPendingEdit ? [PENDING_EDIT] : []
  if (!observed?.restartRequired || observed.live === null) return edits
  const { live, hardware } = observed
  const resize = { live, wantedMiB: hardware.memoryMiB, msSinceEdit: Date.now() - Date.parse(updatedAt) }
  return [...withUnderWay(pendingChanges(live, hardware), resize), ...edits]
}

function shownDisk({ controller, ...disk }: VmDisk, { observed, volumeOf }: ConfigContext): VmShownDisk {
  const limits = withoutCeiling(disk.limits ?? observed?.hardware.disks.find(({ id }) => id === disk.id)?.limits ?? {})
  const volume = volumeOf(disk.volumeId)
  const serial = serialOf({ ...disk, controller })
  const origin = { ...(wasAttached(disk) && { attached: true }), ...(volume && shownVolume(volume)) }
  return { ...disk, bus: busOf({ bus: disk.bus, controller }), serial, limits, ...origin }
}

/** The properties of a volume that its disk reports. */
export const shownVolume = ({ sizeBytes, poolId, provisioning, sourceImageId }: Volume['config']) => ({
  sizeGiB: Math.ceil(sizeBytes / 1024 ** 3),
  poolId,
  provisioning,
  ...(sourceImageId && { sourceImageId }),
})

export function shownConfig(stored: VmConfig, around: ConfigContext): VmShownConfig {
  const {
    cloudInit,
    customisation,
    cpuLimitCeiling: _,
    ...config
  } = withEffectiveValues(stored, around.observed?.hardware)
  return {
    ...config,
    disks: config.disks.map(disk => shownDisk(disk, around)),
    nics: config.nics.map(({ emulates, connected = true, ...nic }) => ({
      ...nic,
      model: modelOf({ model: nic.model, emulates }),
      connected,
    })),
    ...(cloudInit && { cloudInit: shownCloudInit(cloudInit) }),
    ...(customisation && { customisation: shownCustomisation(customisation) }),
  }
}

/** The parts of a view that only change with the config, the hypervisor's VM, or the volumes. */
interface StableParts {
  observed: ObservedVm | undefined
  /** Those of its disks, in their order. */
  volumes: (Volume['config'] | undefined)[]
  config: VmShownConfig
  startedAt: string | null
}

/** Building them for each VM of each list would take longer than all the rest of the request. */
const stableParts = new WeakMap<VmConfig, StableParts>()

function stablePartsOf(stored: VmConfig, around: ConfigContext): StableParts {
  const { observed, volumeOf } = around
  const known = stableParts.get(stored)
  const isCurrent = ({ volumeId }: VmDisk, at: number) => volumeOf(volumeId) === known?.volumes[at]
  if (known !== undefined && known.observed === observed && stored.disks.every(isCurrent)) return known
  const startedAt = observed?.startedAt ?? null
  const parts = {
    observed,
    volumes: stored.disks.map(({ volumeId }) => volumeOf(volumeId)),
    config: shownConfig(stored, around),
    startedAt: startedAt === null ? null : new Date(startedAt).toISOString(),
  }
  stableParts.set(stored, parts)
  return parts
}

/** A VM whose host does not respond: its guest may be running. */
export const viewOfUnreachable = (record: StoredVm, host: SilentHost, volumeOf: ConfigContext['volumeOf']): Vm => {
  const nothing = { observed: undefined, hypervisorKnown: false, hostRefusal: undefined, taskId: null }
  const addresses = addressesOfVm(record.config, () => [])
  const idle = { isShuttingDown: false, drift: undefined, cpuPercent: null, memoryUsedMiB: null }
  const vm = viewOf(record, { ...nothing, ...idle, addresses, hostName: host.name, volumeOf })
  return { ...vm, state: { ...vm.state, problem: host.problem } }
}

/** A VM as the API shows it. Views share their config, so it must not be changed. */
export function viewOf(record: StoredVm, around: ViewContext): Vm {
  const power = around.isFenced ? 'paused' : powerOf(around)
  const { config, startedAt } = stablePartsOf(record.config, around)
  const isRunning = power === 'running' || power === 'shutting-down'
  const vm: Vm = {
    id: record.id,
    name: record.name,
    config,
    state: {
      power,
      phase: record.phase,
      hostId: record.hostId,
      hostName: around.hostName,
      startedAt: power === 'unknown' ? null : startedAt,
      cpuPercent: isRunning ? around.cpuPercent : null,
      memoryUsedMiB: isRunning ? around.memoryUsedMiB : null,
      ...(isRunning && consumedMemory(record.config, around.residentMiB)),
      addresses: around.addresses,
      taskId: around.taskId,
      problem: problemOf(record, around),
      ...(around.startLock && { startLock: around.startLock }),
      restartRequired: Boolean(around.observed?.restartRequired || around.hasPendingEdit),
      pending: pendingOf(record, around),
    },
    ...inProjectOf(record),
    createdAt: record.createdAt,
    updatedAt: record.updatedAt,
  }
  // Spreading these two would be a noticeable share of a long list.
  const heldSize = heldSizeOf(record.config, around.observed?.live)
  if (heldSize) vm.state.heldSize = heldSize
  if (around.hasAgent) vm.state.guestAgent = true
  if (around.guest) vm.state.guest = around.guest
  if (around.highAvailability) vm.state.highAvailability = around.highAvailability
  // High availability also knows obstacles that no record shows.
  const isStuck = around.highAvailability?.protected === false && !around.highAvailability.eligible
  if (around.protections) vm.state.protections = around.protections.filter(kind => !isStuck || kind !== 'failover')
  return vm
}

/** Reserved huge pages are not part of the resident memory. */
function consumedMemory({ hugePages, memoryMiB }: VmConfig, residentMiB?: number): Pick<VmState, 'memoryConsumedMiB'> {
  return residentMiB === undefined ? {} : { memoryConsumedMiB: residentMiB + (hugePages ? memoryMiB : 0) }
}
