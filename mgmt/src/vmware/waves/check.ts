import { ApiError } from '../../core/api/errors.ts'
import { formatSize } from '../../core/lib/size.ts'
import { whyMayNotBoot } from '../../vms/import/report.rules.ts'
import { sum } from '../assessment/figures.rules.ts'
import { usedBytesOfDisks } from '../inventory.rules.ts'
import { SourceError } from '../sources/source.errors.ts'
import { checkShutdown, expectedDowntime, type Method, needsFullCopy } from './check.rules.ts'
import {
  type Demand,
  type Observed,
  observe,
  type Surveyed,
  statusOfSource,
  surveyVm,
  vmHere,
  type WaveContext,
} from './job.ts'
import { startsAfter, wasRunning, willStart } from './request.rules.ts'
import { hasTellingIds } from './source.rules.ts'
import { adaptersToSet } from './source.ts'
import { matchingCopy } from './volumes.ts'
import type { Member, RequestOptions, Wave } from './wave.kind.ts'
import { hasSameDisks, tracksChanges } from './wave.rules.ts'
import type { WaveCheck, WaveVmCheck } from './wave.schema.ts'

/** The check before the downtime. A cutover or a return begins with it, and users can ask for it. It changes nothing. */

const PREVIEW_MS = 60_000

type Verdict = Omit<WaveVmCheck, 'ref' | 'name'>

export function refuseObstacles({ obstacles }: Verdict): void {
  if (obstacles.length > 0) throw new ApiError('illegal_state', obstacles.join(' '))
}

/** The fastest method now, and why it is not the one that the wave has promised. */
export async function chooseMethod(
  subject: Observed,
  surveyed: Surveyed,
  starts: boolean,
): Promise<{ method: Method; slowedBy?: SourceError | undefined }> {
  const { status, facts, notFlat, cannot } = surveyed
  const { method } = subject.wave.config
  const copy = await matchingCopy(subject, surveyed)
  const stored = subject.state().copy
  if (status.power === 'off' && copy?.completedAt && copy.stamp === status.revision && hasTellingIds(status))
    return { method: 'nothing' }
  if (method === 'warm' && stored && tracksChanges(stored)) {
    const lost = copy
      ? !facts.tracksChanges && 'VMware no longer tracks its changes.'
      : 'Its copy no longer matches its disks.'
    const slowedBy = lost ? new SourceError('unsupported', lost) : (notFlat ?? cannot.readChanges)
    return { method: slowedBy ? 'everything' : 'changes', slowedBy }
  }
  if (method !== 'instant' || !starts) return { method: 'everything' }
  return notFlat
    ? { method: 'everything', slowedBy: subject.member.hasFlatFiles ? notFlat : undefined }
    : { method: 'stream' }
}

/** VMware counts the zeros of a thick disk, so only a copy shows for certain whether it fits. */
async function whyNoSpace({ storage }: Observed, own: Demand, others: readonly Demand[]): Promise<string[]> {
  const reasons: string[] = []
  for (const poolId of new Set(own.disks.map(disk => disk.poolId))) {
    const bytesOf = ({ disks }: Demand) => sum(disks, disk => (disk.poolId === poolId ? disk.bytes : 0))
    const spareBytes = Math.max(0, (await storage.spareBytesIn(poolId)) - sum(others, bytesOf))
    if (bytesOf(own) <= spareBytes) continue
    const sizes = `Its disks use ${formatSize(bytesOf(own))} in VMware, and their pool has ${formatSize(spareBytes)} left for it.`
    reasons.push(`${sizes} Free up space, or copy the VM first to see whether it fits.`)
  }
  return reasons
}

function whyNoCopy({ state, storage }: Observed, { disks, notFlat, cannot }: Surveyed, method: Method): string[] {
  const { copy, cutover } = state()
  if (cutover === null && copy?.completedAt && !hasSameDisks(copy, disks))
    return ['Its disks or their pools have changed since it was copied. Copy it again.']
  if (method === 'everything' && notFlat && cannot.export)
    return [`Its disks cannot be read. ${notFlat.message} ${cannot.export.message}`]
  try {
    // Only pools that store files have thick volumes.
    if (method === 'stream') for (const { poolId } of disks) storage.requirePool(poolId, 'thick')
    return []
  } catch {
    return ['Starting at once needs local storage, a Disk pool or an NFS pool. Choose another pool or method.']
  }
}

export function demandOf({ state }: Observed, { facts, vm, disks }: Surveyed, starts: boolean): Demand {
  const { copy } = state()
  const missing = disks.flatMap(({ key, poolId }) => {
    const usedBytes = facts.disks.find(disk => disk.key === key)?.usedBytes ?? 0
    const bytes = usedBytes - (copy?.disks.find(disk => disk.key === key)?.doneBytes ?? 0)
    return bytes > 0 && !copy?.completedAt ? { poolId, bytes } : []
  })
  return { startedVm: starts ? vm : undefined, disks: missing }
}

export async function checkCutover(
  subject: Observed,
  surveyed: Surveyed,
  options: RequestOptions,
  others: readonly Demand[],
): Promise<Verdict> {
  const { status, facts, cannot, vm } = surveyed
  const { cutover, lastTest } = subject.state()
  const isRunning = status.power !== 'off'
  const starts = willStart(options, { ...facts, wasRunning: isRunning || (cutover !== null && wasRunning(cutover)) })
  const { method, slowedBy } = await chooseMethod(subject, surveyed, starts)

  const { obstacles, warnings } = isRunning
    ? checkShutdown(surveyed, status, options.force)
    : { obstacles: [] as string[], warnings: [] as string[] }
  if (slowedBy && isRunning && !options.allowFullCopy) obstacles.push(needsFullCopy(slowedBy.message).message)
  else if (slowedBy) warnings.push(`${slowedBy.message} Everything is copied.`)
  obstacles.push(...whyNoCopy(subject, surveyed, method))
  obstacles.push(...(await whyNoSpace(subject, demandOf(subject, surveyed, starts), others)))
  const earlier = others.flatMap(({ startedVm }) => startedVm ?? [])
  const noStart = starts ? await subject.vms.whyNotStart(vm, earlier) : undefined
  if (noStart?.details?.isOvercommitted) warnings.push(noStart.message)
  else if (noStart) obstacles.push(`It would not start here. ${noStart.message}`)
  const object = (fault: string, isAllowed: boolean | undefined, advice: string) =>
    isAllowed ? warnings.push(fault) : obstacles.push(`${fault} ${advice}`)
  if (cannot.reconfigure && !facts.isTemplate && facts.nics.some(({ startsConnected }) => startsConnected))
    object(
      `Its network adapters cannot be disconnected in VMware. ${cannot.reconfigure.message}`,
      options.keepSourceConnected,
      'Correct that, or allow the source to stay connected.',
    )
  if (lastTest?.status === 'failed')
    object(`Its last test has failed. ${lastTest.message}`, options.ignoreFailedTest, 'Test it again, or ignore that.')
  else if (lastTest?.status !== 'passed') warnings.push(...whyMayNotBoot(vm.plan))

  const usedBytes = cannot.export
    ? sum(facts.disks, disk => disk.sizeBytes)
    : sum(usedBytesOfDisks(facts), bytes => bytes)
  const downtime = expectedDowntime(
    method,
    { isRunning, willStart: starts, usedBytes },
    subject.wave.config.bandwidthMiBps,
  )
  return { method, ...downtime, willStart: starts, obstacles, warnings }
}

export async function checkReturn(subject: Observed, options: RequestOptions): Promise<Verdict> {
  const { source, member, signal, vms } = subject
  const { cutover } = subject.state()
  const { power } = await statusOfSource(subject)
  const [facts, { cannot }] = [await source.vm(member.ref, signal), await source.access(member.ref, signal)]
  const vmId = vmHere(subject, subject.state())
  const starts = cutover !== null && !facts.isTemplate && startsAfter(options, cutover)
  const [obstacles, warnings]: [string[], string[]] = [[], []]

  if (starts && power !== 'on' && cannot.powerOn) {
    if (cannot.powerOn.reason === 'licence') warnings.push(`${cannot.powerOn.message} Power it on yourself.`)
    else obstacles.push(`It cannot be powered on in VMware. ${cannot.powerOn.message}`)
  }
  if (cannot.reconfigure && adaptersToSet(facts, cutover, true).length > 0)
    obstacles.push(`Its network adapters cannot be reconnected in VMware. ${cannot.reconfigure.message}`)
  if (vmId && cutover?.streamed && !options.force)
    obstacles.push('Its disks are still being copied. Wait for that, or force the return, which deletes the VM here.')
  const vm = { isRunning: vmId !== undefined && (await vms.isRunning(vmId)), willStart: starts || power === 'on' }
  return { method: 'nothing', ...expectedDowntime('nothing', vm), willStart: vm.willStart, obstacles, warnings }
}

/** An unfinished cutover that has created its VM only has to start it. */
async function checkRest(subject: Observed, vmId: string, options: RequestOptions): Promise<Verdict> {
  const { cutover } = subject.state()
  const isRunning = await subject.vms.isRunning(vmId)
  const isOutdated = !isRunning && (cutover?.stamp === null || (await statusOfSource(subject)).power !== 'off')
  return {
    method: cutover?.streamed ? 'stream' : 'nothing',
    copySeconds: 0,
    downtime: 'None: the unfinished cutover continues',
    willStart: isRunning || (cutover !== null && startsAfter(options, cutover)),
    obstacles: isOutdated ? ['It has run in VMware since it was copied. Return it to VMware.'] : [],
    warnings: [],
  }
}

/** Checks VMs in their order, so that each counts what those before it are going to use. */
export async function checkWave(
  context: WaveContext,
  wave: Wave,
  members: readonly Member[],
  { action, ...options }: RequestOptions & { action: 'cut-over' | 'return' },
  running: readonly Demand[],
): Promise<WaveCheck> {
  const demands = [...running]
  const check = async (subject: Observed) => {
    if (action === 'return') return await checkReturn(subject, options)
    const vmId = vmHere(context, subject.state())
    if (vmId !== undefined) return await checkRest(subject, vmId, options)
    const surveyed = await surveyVm(subject)
    const verdict = await checkCutover(subject, surveyed, options, demands)
    if (verdict.obstacles.length === 0) demands.push(demandOf(subject, surveyed, verdict.willStart))
    return verdict
  }
  const vms: WaveVmCheck[] = []
  for (const member of members) {
    const signal = AbortSignal.any([context.core.workers.signal, AbortSignal.timeout(PREVIEW_MS)])
    const verdict = await check(await observe(context, wave, member, signal)).catch((error): Verdict => {
      if (signal.aborted) throw new SourceError('unavailable', 'VMware has not responded within a minute.')
      if (!(error instanceof ApiError)) throw error
      return {
        method: null,
        copySeconds: null,
        downtime: 'Unknown',
        willStart: false,
        obstacles: [error.message],
        warnings: [],
      }
    })
    vms.push({ ref: member.ref, name: member.name, ...verdict })
  }
  return { vms }
}
