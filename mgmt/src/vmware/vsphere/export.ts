import { repeatEvery } from '../../core/lib/repeat.ts'
import { pollUntil } from '../../core/lib/retry.ts'
import type { ExportedDisk, ExportLease } from '../sources/source.driver.ts'
import { failedWith, SourceError } from '../sources/source.errors.ts'
import type { DataObject, Ref } from './data-object.ts'
import { capacityOf, DEVICES, keyOf, pairWithUrls } from './devices.rules.ts'
import { isFault, localizedFault } from './faults.ts'
import { vmRef } from './inventory.ts'
import { type Session, TASK_POLLS } from './session.ts'
import { snapshotRef } from './snapshots.ts'
import { runningTasks } from './vm-control.ts'
import { decodeVmdkStream } from './vmdk-stream.ts'

const LEASE_SECONDS = 300
const POLLS = { ...TASK_POLLS, forMs: LEASE_SECONDS * 1000 }
/** A host may send nothing while it reads through the zeros of a thick disk. */
const SILENCE_MS = 30 * 60_000
const EXPORT_TASKS = /export(Vm|Snapshot)/i

type Pace = Parameters<ExportedDisk['read']>[0]

async function readyInfo(session: Session, lease: Ref, signal: AbortSignal): Promise<DataObject> {
  const isReady = async () => {
    const now = await session.read(lease, ['state', 'info', 'error'], signal).catch(error => {
      throw failedWith(error, 'missing')
        ? new SourceError('unavailable', 'The export has ended with its session.')
        : error
    })
    if (now.text('state') === 'error') throw localizedFault(now.get('error'))
    return now.text('state') === 'ready' && now.get('info')
  }
  const info = await pollUntil(isReady, { ...POLLS, signal })
  if (info === undefined) throw new SourceError('unavailable', 'VMware has not started the export within five minutes.')
  return info
}

async function* download(
  session: Session,
  device: DataObject,
  { pace, isUrgent }: { pace: Pace; isUrgent: boolean },
  signal: AbortSignal,
): AsyncGenerator<Buffer> {
  const url = URL.parse(device.text('url'))
  if (url?.protocol !== 'https:') throw new SourceError('malformed', 'The export has no HTTPS address.')
  const { isVcenter, cookie } = await session.login(signal)
  // "*" stands for the server itself. Other hosts get only the ticket in the path, and not the session.
  const isOwn = !isVcenter || url.hostname === '*' || url.host === session.config.address
  const server = isOwn ? session.config : session.esxi(url.hostname.replace(/[[\]]/g, ''), Number(url.port), device)
  const headers = { accept: 'application/x-vnd.vmware-streamVmdk, */*', ...(isOwn && { cookie }) }
  const path = url.pathname + url.search
  using response = await session.send(
    server,
    { lane: 'disks', kind: isUrgent ? 'urgent export' : 'export', method: 'GET', path, headers, silenceMs: SILENCE_MS },
    signal,
  )
  if (response.status !== 200)
    throw new SourceError(
      'unavailable',
      `${server.address} does not send the disk (HTTP ${response.status}). The export may have expired.`,
    )
  for await (const chunk of response.body) {
    await pace?.(chunk.length)
    yield chunk
  }
}

/** Export leases (`HttpNfcLease`). */
export function exportControl(session: Session) {
  async function exportDisks(
    vmId: string,
    snapshotId: string | null,
    caller: AbortSignal,
    { isUrgent = false } = {},
  ): Promise<ExportLease> {
    const target = snapshotId === null ? vmRef(vmId) : snapshotRef(snapshotId)
    const { ref: lease } = await session.call(snapshotId === null ? 'ExportVm' : 'ExportSnapshot', target, {}, caller)
    const ended = new AbortController()
    const signal = AbortSignal.any([caller, ended.signal])
    /** The fraction of each disk that has been read. */
    const progress: number[] = []
    const percent = () => Math.floor((100 * progress.reduce((sum, each) => sum + each, 0)) / (progress.length || 1))

    await using cleanup = new AsyncDisposableStack()
    cleanup.defer(() => session.release(percent() === 100 ? 'HttpNfcLeaseComplete' : 'HttpNfcLeaseAbort', lease))
    cleanup.defer(() => ended.abort(new SourceError('unavailable', 'The export has ended.')))

    const info = await readyInfo(session, lease, signal)
    const renew = () =>
      session.call('HttpNfcLeaseProgress', lease, { percent: percent() }, signal).catch(error => {
        if (isFault(error, 'Timedout', 'ManagedObjectNotFound', 'InvalidState', 'RequestCanceled'))
          ended.abort(new SourceError('unavailable', 'The export has expired, or was cancelled in VMware.', error))
      })
    cleanup.use(repeatEvery((Math.min(info.number('leaseTimeout') || LEASE_SECONDS, LEASE_SECONDS) * 1000) / 10, renew))

    const pairs = pairWithUrls(await session.read(target, [DEVICES], signal), info.all('deviceUrl'))
    if (pairs === undefined) {
      const offered = info.texts('deviceUrl.key').join(', ') || 'nothing'
      throw new SourceError('unsupported', `The export does not match the disks of the VM: it has ${offered}.`)
    }
    const disks = pairs.map(({ disk, url }, index): ExportedDisk => {
      const sizeBytes = capacityOf(disk)
      progress[index] = 0
      return {
        key: keyOf(disk),
        sizeBytes,
        async *read(pace) {
          for await (const chunk of decodeVmdkStream(download(session, url, { pace, isUrgent }, signal), sizeBytes)) {
            progress[index] = chunk.offset / sizeBytes
            yield chunk
          }
          progress[index] = 1
        },
      }
    })
    return Object.assign(cleanup.move(), { disks })
  }

  /** Only its own session can use a lease, but any session can cancel the task that stands for it. */
  async function abortExports(vmId: string, signal: AbortSignal): Promise<void> {
    const user = (await session.login(signal)).user.text('userName').toLowerCase()
    const ours = async () =>
      (await runningTasks(session, vmId, EXPORT_TASKS, signal)).filter(
        info => info.text('reason.userName').toLowerCase() === user,
      )
    const left = await ours()
    for (const info of left) {
      await session.call('CancelTask', info.get('task').ref, {}, signal).catch(error => {
        // The task has just ended, or it ends when its lease expires.
        if (!isFault(error, 'InvalidState', 'ManagedObjectNotFound', 'NoPermission', 'NotSupported')) throw error
      })
    }
    if (left.length > 0 && !(await pollUntil(async () => (await ours()).length === 0, { ...POLLS, signal })))
      throw new SourceError('busy', 'An earlier export of the VM is still running. Cancel its task in VMware.')
  }

  return { exportDisks, abortExports }
}
