import { hash } from 'node:crypto'
import { isTracked } from '../../../backups/engine/source.rules.ts'
import type { DiskSource } from '../../../backups/repository.port.ts'
import { newId } from '../../../core/lib/id.ts'
import type { Lanes } from '../../../core/lib/lanes.ts'
import { YIELDED } from '../../../core/tasks/locks.ts'
import { checkpointName, storesBitmaps } from '../../../storage/tracking/checkpoint.rules.ts'
import type { Contents } from '../../../vms/backup/contents.rules.ts'
import type { Changes, Checkpoint, StoredVm, VolumeDisk } from '../../../vms/recoverable/recoverable.port.ts'
import { CONFIRM, GET_POSITION, TRANSFER } from '../protocol.rules.ts'
import type { ReplicationContext } from '../replication.context.ts'
import type { StoredReplication } from '../replication.kind.ts'
import { lagLimitOf } from '../replication.rules.ts'
import type { ReplicationCycle } from '../replication.schema.ts'
import {
  baseOf,
  decodePosition,
  encodePosition,
  REASONS,
  type SnapshotUse,
  snapshotUse,
  whyUntracked,
} from './cycle.rules.ts'

/** Among the checkpoints of a VM, in place of the id of a repository. */
export const CHECKPOINT_ID = 'replication'
/** The target may have to create volumes, or finish applying a large log. */
const ACCEPT_MS = 300_000
/** After an audit that was interrupted or refused, the changes are sent for this long. */
const AUDIT_RETRY_MS = 86_400_000

/** What a cycle leaves for the next one, to save it work. */
export interface CycleCache {
  firmware?: { version: string; packed: Contents['firmware'] }
  /** Set while the VM has been off since the last capture. It describes what else could change its disks. */
  offAs?: string | undefined
  /** When the last requested cycle ended. */
  requestedAt?: number
  auditBeganAt?: number
}

export interface Cycle {
  replication: StoredReplication
  vm: StoredVm
  targetHostId: string
  /** By a user or a failover, rather than by the schedule. */
  isRequested: boolean
  /** Compares the whole disks even if their changes are known, which repairs a replica that its storage has damaged. */
  compares: boolean
  cache: CycleCache
  signal: AbortSignal
  /** For reading whole disks. */
  lanes: Lanes
  report(message: string, bytes?: { done: number; total: number }): void
}

interface Plan {
  disks: VolumeDisk[]
  /** The target's. */
  position: string | null
  since: Checkpoint | undefined
  /** Why there is no such checkpoint. */
  reason: string | undefined
  snapshots: SnapshotUse
}

type Outcome = Omit<ReplicationCycle, 'seconds'>

async function contentsOf(context: ReplicationContext, { replication, vm, cache }: Cycle, sizes: Checkpoint['sizes']) {
  const { captures } = context.vms
  const version = await captures.firmwareVersion(vm.id)
  if (cache.firmware?.version !== version) {
    const packed = await captures.packFirmware(vm.id, replication.id)
    cache.firmware = { version, packed }
  }
  const disks = Object.entries(sizes).map(([name, sizeBytes]) => ({ name, sizeBytes }))
  const json = JSON.stringify({ ...(await captures.manifestOf(vm, disks)), firmware: cache.firmware.packed })
  return { json, digest: hash('sha256', json).slice(0, 24) }
}

function whyCompared({ since, disks, reason }: Plan, sources: readonly DiskSource[]): string | undefined {
  const source = sources.find(each => !isTracked(each))
  if (since === undefined || source === undefined) return reason
  return whyUntracked(since, {
    ...source,
    isRaw: disks.some(disk => disk.name === source.name && !storesBitmaps(disk)),
  })
}

async function endCapture(context: ReplicationContext, vm: StoredVm, { disks, since, snapshots }: Plan): Promise<void> {
  await context.vms.captures.release(vm.id)
  await context.vms.captures
    .prune(vm, disks, snapshots !== 'none' || since?.carried ? disks : [])
    .catch(err => context.core.log.debug({ err, vm: vm.name }, 'unused bitmaps remain until the next cycle'))
}

async function captureAndSend(context: ReplicationContext, cycle: Cycle, plan: Plan): Promise<Outcome> {
  const { engine, ports } = context
  const { captures } = context.vms
  const { replication, vm } = cycle
  const { siteId, quiesce, bandwidthMiBps } = replication.config
  const { since, disks, snapshots, position: base } = plan
  const checkpoint = checkpointName(newId())
  cycle.signal.throwIfAborted()
  const [at, began] = [new Date().toISOString(), performance.now()]
  const capture = await captures.capture(vm, { disks, checkpoint, since, snapshots, quiesce, signal: cycle.signal })
  const signal = AbortSignal.any([cycle.signal, capture.signal])
  const { sources, carried } = capture
  const sizes = Object.fromEntries(sources.map(({ name, sizeBytes }) => [name, sizeBytes]))
  const { json, digest } = await contentsOf(context, cycle, sizes)
  const reason = whyCompared(plan, sources)
  const activity = reason === undefined ? 'Sending the changes.' : `Comparing whole disks. ${reason}`
  cycle.report(activity)

  const position = encodePosition({ checkpoint, parent: since?.name ?? '', digest })
  const contents = decodePosition(base ?? '').digest === digest ? undefined : json
  const request = { id: replication.id, position, contents, ageMs: performance.now() - began }
  const options = { hostId: cycle.targetHostId, signal, timeoutMs: ACCEPT_MS }
  const { stream } = await ports.sites.openStream(siteId, TRANSFER, request, options)
  const { sentBytes, compared } = await engine.send(
    stream,
    { checkpoint: position, base, sources, bytesPerSecond: bandwidthMiBps ? bandwidthMiBps * 1024 ** 2 : undefined },
    { signal, verify: capture.verify, progress: (done, total) => cycle.report(activity, { done, total }) },
  )
  await captures.checkpoints.add(vm.id, {
    id: CHECKPOINT_ID,
    name: checkpoint,
    backupId: replication.id,
    generationId: vm.config.generationId,
    sizes,
    ...(Object.keys(carried).length > 0 && { carried }),
    auditedAt: since && sources.some(isTracked) ? since.auditedAt : at,
  })
  return { at, sentBytes, reason: reason ?? (compared.length > 0 ? REASONS.newVolume : null) }
}

/** Brings the replica up to date once (adr/0165). The caller has locked the VM. */
export async function runCycle(context: ReplicationContext, cycle: Cycle): Promise<Outcome> {
  const { ports, vms } = context
  const { captures } = vms
  const { replication, vm, isRequested, cache, lanes, signal } = cycle
  const { id, config } = replication
  const toTarget = { hostId: cycle.targetHostId, signal }
  const askPosition = () =>
    ports.sites.call(config.siteId, GET_POSITION, { id, maxLagSeconds: lagLimitOf(config) }, toTarget)
  await captures.refuseIncomplete(vm)
  // First, so that a lost target costs the guest no capture.
  const { position, needsCopy } = await askPosition()
  const target = position === null ? undefined : decodePosition(position)
  const stored = (await captures.checkpoints.of(vm.id)).find(each => each.id === CHECKPOINT_ID)
  const now = Date.now()
  const mayAudit = !isRequested && !lanes.isFull() && now - (cache.auditBeganAt ?? 0) > AUDIT_RETRY_MS
  const { since, reason } = cycle.compares
    ? { since: undefined, reason: REASONS.handOver }
    : baseOf(stored, target, { generationId: vm.config.generationId, now, mayAudit })
  if (reason === REASONS.audit) cache.auditBeganAt = now

  const [at, began] = [new Date().toISOString(), performance.now()]
  const wasOff = vms.isOff(vm.id)
  const volumes = vm.config.disks.map(({ volumeId }) => ports.storage.describeVolume(volumeId))
  const offAs = wasOff ? JSON.stringify([vm.revision, volumes]) : undefined
  const hasStayedOff = wasOff && cache.offAs === offAs && !isRequested && !needsCopy && since !== undefined
  if (wasOff && !hasStayedOff) await captures.prepareVolumes(vm)
  const disks = await captures.disksOf(vm)
  let changes: Changes = hasStayedOff ? 'none' : 'unknown'
  if (since && !hasStayedOff && !needsCopy) changes = await captures.changesSince(vm.id, disks, since)

  const isAtBase = since !== undefined && since.name === target?.checkpoint
  const isUnchanged = hasStayedOff || (changes === 'none' && !isRequested && !since?.carried)
  if (
    isAtBase &&
    isUnchanged &&
    position !== null &&
    (await contentsOf(context, cycle, since.sizes)).digest === target.digest
  ) {
    await ports.sites.call(config.siteId, CONFIRM, { id, position, ageMs: performance.now() - began }, toTarget)
    return { at, sentBytes: 0, reason: null }
  }

  const needsLane = changes === 'unknown' && !isRequested
  if (needsLane && lanes.isFull()) cycle.report('Waiting until the disks of other VMs have been compared.')
  using _lane = needsLane ? await lanes.take(signal) : undefined
  const sinceRequestMs = isRequested ? 0 : began - (cache.requestedAt ?? Number.NEGATIVE_INFINITY)
  const snapshots = snapshotUse({ hasBitmaps: !wasOff && changes !== 'unknown', isAtBase, sinceRequestMs })
  const plan = { disks, position, since, reason, snapshots }
  cache.offAs = undefined
  const outcome = await captureAndSend(context, cycle, plan)
    .catch(async error => {
      // The next cycle reads the closed disks.
      throw !wasOff && (await vms.isOffNow(vm.id)) ? YIELDED : error
    })
    .finally(() => endCapture(context, vm, plan))
  cache.offAs = offAs
  if (!isRequested) return outcome
  cache.requestedAt = performance.now()
  // The target shows the new state before it responds.
  await askPosition()
  return outcome
}
