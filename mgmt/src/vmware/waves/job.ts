import { ApiError } from '../../core/api/errors.ts'
import type { Core } from '../../core/api/ports.ts'
import type { Pace } from '../../core/lib/pace.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import type { PoolSpacePort, StoragePort } from '../../storage/storage.port.ts'
import type { Screenshots } from '../../system/files/screenshots.ts'
import type { IncomingVm, IncomingVmPort } from '../../vms/incoming/incoming.port.ts'
import type { InventoryVm } from '../inventory.schema.ts'
import type { MappingService } from '../mapping/mapping.service.ts'
import type { SourcePort } from '../sources/source.port.ts'
import type { MemberStates } from './member.store.ts'
import type { Cutover, Member, MemberState, Wave } from './wave.kind.ts'
import { asBeforeCutover, findVm, type WantedDisk } from './wave.rules.ts'

/** Shared by the parts of waves. */
export interface WaveContext {
  readonly core: Core
  readonly states: MemberStates
  readonly sources: SourcePort
  readonly mapping: Pick<MappingService, 'plan' | 'arrived'>
  readonly storage: StoragePort & PoolSpacePort
  readonly vms: IncomingVmPort
  readonly screenshots: Screenshots
}

/** One VM of a wave, with its connection. Only one of these exists for a VM at a time. */
export interface Subject extends WaveContext {
  readonly wave: Wave
  readonly member: Member
  readonly source: Awaited<ReturnType<SourcePort['connection']>>
  readonly signal: AbortSignal
  state(): MemberState
  save(change: Partial<MemberState>): Promise<void>
}

/** One attempt at a request. Each step can be repeated, so the next attempt begins at the top. */
export interface Job extends Subject {
  readonly task: TaskContext
  step(text: string): void
  /** Shows a failure that is being retried, until the next step or the next bytes. */
  retrying(message: string): void
  /** Counts bytes from the source; `pace` also keeps to the bandwidth limit. */
  received(bytes: number): void
  readonly pace: Pace
  /** Throws `WindowClosed`. Call it where the work can be continued later. */
  requireWindow(): void
  /** Waits for the running cutovers of the VMs before it in the wave. */
  awaitTurn(): Promise<void>
  /** The VM runs, so the next one may begin. */
  leaveLane(): void
}

export class WindowClosed extends Error {}

export async function openSubject(
  context: WaveContext,
  wave: Wave,
  member: Member,
  signal: AbortSignal,
): Promise<Subject> {
  const source = await context.sources.connection(wave.config.vmwareSourceId)
  let state = await context.states.change(wave, member, {})
  const save = async (change: Partial<MemberState>) => {
    state = await context.states.change(wave, member, change)
  }
  return { ...context, wave, member, source, signal, state: () => state, save }
}

export async function advance(job: Job, change: Partial<Cutover>): Promise<void> {
  const { cutover } = job.state()
  if (cutover !== null) await job.save({ cutover: { ...cutover, ...change } })
}

/** Tells the user about something that did not stop the work. */
export async function addNote(job: Job, note: string): Promise<void> {
  job.task.log(note)
  await job.save({ notes: [...new Set([...job.state().notes, note])] })
}

export interface Planned {
  facts: InventoryVm
  vm: IncomingVm
  disks: WantedDisk[]
  /** Any range of its disks can be read while it is off. */
  isFlat: boolean
}

/** Reads the source VM, and maps it. Throws what blocks its import. */
export async function planVm({
  wave,
  member,
  source,
  signal,
  state,
  mapping,
  storage,
  vms,
}: Subject): Promise<Planned> {
  const { config } = wave
  const facts = await source.vm(member.ref, signal)
  const name = config.renames.find(({ vm }) => findVm(config.vms, vm, 'the wave').id === member.id)?.name
  const mapped = await mapping.plan(
    config.vmwareSourceId,
    asBeforeCutover(facts, state().cutover),
    name === undefined ? {} : { name },
  )
  if (mapped.blockers.length > 0) throw new ApiError('illegal_state', mapped.blockers.join(' '))
  if (facts.power === 'suspended')
    throw new ApiError('illegal_state', 'The VM is suspended, and its memory cannot be imported. Resume it in VMware.')
  await vms.check(mapped)
  const disks = mapped.disks.map(({ key, poolId }) => {
    const disk = facts.disks.find(each => each.key === key)
    if (disk === undefined) throw new Error(`the mapping names the unknown disk ${key}`)
    return { key, uuid: disk.uuid, sizeBytes: disk.sizeBytes, poolId: poolId ?? storage.localPoolId() }
  })
  for (const { poolId } of disks) storage.requirePool(poolId)
  return { facts, vm: mapped, disks, isFlat: member.hasFlatFiles && !facts.disks.some(disk => disk.hasParent) }
}

export class SourceChanged extends ApiError {
  constructor() {
    super(
      'illegal_state',
      'The VM was powered on or changed in VMware while it was being copied, so the copy is out of date.',
    )
  }
}

export async function requireUnchanged({ source, member, signal }: Subject, stamp: string | null): Promise<void> {
  const status = await source.status(member.ref, signal)
  if (status.power !== 'off' || status.stamp !== stamp) throw new SourceChanged()
}
