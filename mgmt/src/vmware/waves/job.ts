import { ApiError } from '../../core/api/errors.ts'
import type { Core } from '../../core/api/ports.ts'
import { inTurns } from '../../core/lib/in-turn.ts'
import type { Pace } from '../../core/lib/pace.ts'
import type { Attempts } from '../../core/lib/retry.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import type { PoolSpacePort, StoragePort } from '../../storage/storage.port.ts'
import type { Screenshots } from '../../system/files/screenshots.ts'
import type { IncomingVm, IncomingVmPort } from '../../vms/incoming/incoming.port.ts'
import type { InventoryVm } from '../inventory.schema.ts'
import type { MappingService } from '../mapping/mapping.service.ts'
import type { SourceAccess, SourceStatus } from '../sources/source.driver.ts'
import { isTemporary, SourceError } from '../sources/source.errors.ts'
import type { SourcePort } from '../sources/source.port.ts'
import type { MemberStates } from './member.store.ts'
import type { Cutover, Member, MemberState, Request, Wave } from './wave.kind.ts'
import { asBeforeCutover, findVm, isSameVm, type WantedDisk } from './wave.rules.ts'

/** Shared by the parts of waves. */
export interface WaveContext {
  readonly core: Core
  readonly states: MemberStates
  readonly sources: SourcePort
  readonly mapping: Pick<MappingService, 'plan' | 'arrived'>
  readonly storage: StoragePort & PoolSpacePort
  readonly vms: IncomingVmPort
  readonly screenshots: Screenshots
  /** The pauses between the attempts at a request. */
  readonly retries: Pick<Attempts, 'everyMs' | 'maxEveryMs'>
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

/** What a cutover is going to use on this host, which the checks of other VMs have to count. */
export interface Demand {
  startedVm: IncomingVm | undefined
  disks: { poolId: string; bytes: number }[]
}

/** How the work on a request reports, and fits in with that on other VMs. */
export interface JobControl {
  readonly task: TaskContext
  step(text: string): void
  /** Shows a failure that is being retried, until a new step or the next bytes. */
  retrying(message: string): void
  /** Counts bytes from the source; `pace` also keeps to the bandwidth limit. */
  received(bytes: number): void
  readonly pace: Pace
  /** Throws `WindowClosed`. Call it where the work can be continued later. */
  requireWindow(): void
  /** Waits until the VMs before it in the wave have got that far. Throws when one of them has failed. */
  awaitTurn(step: 'shutdown' | 'start'): Promise<void>
  /** Those of the other cutovers that have passed their checks. */
  otherDemands(): Demand[]
  announce(demand: Demand): void
  /** The VM runs, so the next one may begin. */
  leaveLane(): void
}

/** One attempt at a request. Each step can be repeated, so the next attempt begins at the top. */
export interface Job extends Subject, JobControl {
  /** The attempts that have failed since the last progress. */
  readonly failures: number
}

export class WindowClosed extends Error {}

/** Whether a failure of VMware, a pool, the hypervisor or the store can pass without a change by an administrator. */
export const canRetry = (error: unknown): boolean =>
  isTemporary(error) || (error instanceof ApiError && error.code === 'unavailable')

/** A subject that only reads, and so may exist beside the one that works on the VM. */
export type Observed = Omit<Subject, 'save'>

export async function observe(
  context: WaveContext,
  wave: Wave,
  member: Member,
  signal: AbortSignal,
): Promise<Observed> {
  const source = await context.sources.connection(wave.config.vmwareSourceId)
  const state = await context.states.get(wave, member)
  return { ...context, wave, member, source, signal, state: () => state }
}

export async function openSubject(
  context: WaveContext,
  wave: Wave,
  member: Member,
  signal: AbortSignal,
): Promise<Subject> {
  const source = await context.sources.connection(wave.config.vmwareSourceId)
  let state = await context.states.change(wave, member, {})
  const inTurn = inTurns()
  const save = (change: Partial<MemberState>) =>
    inTurn(async () => {
      state = await context.states.change(wave, member, change)
    })
  return { ...context, wave, member, source, signal, state: () => state, save }
}

export async function advance(job: Job, change: Partial<Cutover>): Promise<void> {
  const { cutover } = job.state()
  if (cutover !== null) await job.save({ cutover: { ...cutover, ...change } })
}

export async function amendRequest(job: Job, change: Partial<Request>): Promise<void> {
  const { request } = job.state()
  if (request !== null) await job.save({ request: { ...request, ...change } })
}

/** The id of the VM that the cutover has created, while that exists. */
export const vmHere = ({ vms }: WaveContext, { cutover }: MemberState): string | undefined =>
  cutover?.vmId && vms.exists(cutover.vmId) ? cutover.vmId : undefined

/** Tells the user about something that did not stop the work. */
export async function addNote(job: Job, note: string): Promise<void> {
  job.task.log(note)
  await job.save({ notes: [...new Set([...job.state().notes, note])] })
}

/** Proves that the stored ID still belongs to the same VM, so it precedes every other use of that ID. */
export async function statusOfSource({ source, member, signal }: Observed): Promise<SourceStatus> {
  const status = await source.status(member.ref, signal)
  if (isSameVm(member, status)) return status
  const advice = member.instanceUuid ? 'Check the address of the source' : 'If it was only renamed, rename it back'
  throw new SourceError(
    'missing',
    `In VMware, ${member.ref} is now another VM ("${status.name}"). ${advice}, or remove "${member.name}" from the wave and add it again.`,
  )
}

export interface Planned {
  status: SourceStatus
  facts: InventoryVm
  vm: IncomingVm
  disks: WantedDisk[]
}

/** Reads the source VM, and maps it. Throws what blocks its import. */
export async function planVm(subject: Observed): Promise<Planned> {
  const { wave, member, source, signal, state, mapping, storage, vms } = subject
  const { config } = wave
  const status = await statusOfSource(subject)
  const facts = await source.vm(member.ref, signal)
  const isOwn = ({ vm }: { vm: string }) => findVm(config.vms, vm, 'the wave').id === member.id
  const choices = { name: config.renames.find(isOwn)?.name, diskBus: config.diskBuses?.find(isOwn)?.bus }
  const mapped = await mapping.plan(config.vmwareSourceId, asBeforeCutover(facts, state().cutover), choices)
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
  return { status, facts, vm: mapped, disks }
}

export interface Surveyed extends Planned, SourceAccess {
  /** Why ranges of its disks cannot be read once it is off. */
  notFlat: SourceError | undefined
}

/** Like `planVm`, with the ways in which its disks can be read now. */
export async function surveyVm(subject: Observed, known?: SourceAccess): Promise<Surveyed> {
  const planned = await planVm(subject)
  const { cannot, isServer } = known ?? (await subject.source.access(subject.member.ref, subject.signal))
  const notFlat = planned.facts.disks.some(disk => disk.hasParent)
    ? new SourceError('unsupported', 'It has snapshots in VMware, or is a linked clone.')
    : cannot.readFiles
  return { ...planned, cannot, isServer, notFlat }
}
