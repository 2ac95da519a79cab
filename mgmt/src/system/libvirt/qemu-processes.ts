import { readdirSync, readFileSync, readlinkSync, statSync } from 'node:fs'
import { open } from 'node:fs/promises'
import { join } from 'node:path'

/**
 * The QEMU processes of VMs, without libvirt. Synchronous calls only read files that the kernel has in memory: the command line of a
 * process that waits for its storage can block, and so can `stat` on one of its disks.
 */

const PATHS = { domains: '/run/libvirt/qemu', proc: '/proc', sys: '/sys', pools: '/run/limiquantix-pools' }
/** Stopped, stopped while traced, and ended. */
const AT_REST = /^[TtZX]$/

/** Undefined when the file or its process is gone. Any other error is thrown, because nothing is known then. */
function unlessGone<T>(work: () => T): T | undefined {
  try {
    return work()
  } catch (error) {
    if (error instanceof Error && 'code' in error && ['ENOENT', 'ESRCH'].includes(String(error.code))) return undefined
    throw error
  }
}
const read = (...path: string[]) => unlessGone(() => readFileSync(join(...path), 'latin1'))
const list = (...path: string[]) => unlessGone(() => readdirSync(join(...path)))
const signal = (pid: number, name: NodeJS.Signals) => unlessGone(() => process.kill(pid, name))

function statOf(directory: string) {
  const [, command, rest] = /^\d+ \((.*)\) (.*)$/s.exec(read(directory, 'stat') ?? '') ?? []
  const fields = rest?.split(' ')
  return fields && { command: command ?? '', state: fields[0] ?? '', threads: Number(fields[17]), start: fields[19] }
}

interface Qemu {
  readonly vmId: string
  readonly directory: string
  /** With the process id, it identifies the process. */
  readonly start: string | undefined
  /** The NFS requests that were under way when it had stopped, and still are. */
  requests?: string[] | undefined
  /** When its files in pools were last modified, as of its pause. */
  modified?: string | undefined
  isAtRest?: boolean
  isKilled?: boolean
}

export function qemuProcesses({ domains, proc, sys, pools } = PATHS) {
  /** libvirt may forget a process that still waits for its storage. */
  const known = new Map<number, Qemu>()

  const startOf = (directory: string) => {
    const stat = statOf(directory)
    // While libvirt is down, its files may name a process id that was reused.
    const isQemu = stat !== undefined && /^(qemu|kvm)/.test(stat.command)
    return isQemu && !(stat.state === 'Z' && stat.threads <= 1) ? stat.start : undefined
  }

  const find = (vmIds: readonly string[]): [number, Qemu][] => {
    for (const [pid, { directory, start }] of known) if (startOf(directory) !== start) known.delete(pid)
    for (const name of list(domains)?.filter(name => name.endsWith('.pid')) ?? []) {
      const pid = Number(read(domains, name))
      if (known.has(pid)) continue
      const directory = join(proc, String(pid))
      const start = startOf(directory)
      const [, vmId] = /<uuid>([^<]+)<\/uuid>/.exec(read(domains, name.replace(/pid$/, 'xml')) ?? '') ?? []
      if (start !== undefined && vmId !== undefined) known.set(pid, { vmId, directory, start })
    }
    return [...known].filter(([, { vmId }]) => vmIds.includes(vmId))
  }

  /** Requests of all NFS clients of the host. A write may be queued behind any other request, and not be listed yet. */
  const nfsRequests = (): string[] => {
    const clients = join(sys, 'kernel/debug/sunrpc/rpc_clnt')
    return readdirSync(clients).flatMap(client =>
      [...(read(clients, client, 'tasks') ?? '').matchAll(/^ *(\d+) /gm)].map(([, task]) => `${client}/${task}`),
    )
  }

  const isWritingTo = (file: string): boolean => {
    const device = unlessGone(() => statSync(file, { bigint: true }))
    if (!device?.isBlockDevice()) return false
    const [major, minor] = [(device.rdev >> 8n) & 0xfffn, (device.rdev & 0xffn) | ((device.rdev >> 12n) & 0xfff00n)]
    const inflight = readFileSync(join(sys, 'dev/block', `${major}:${minor}`, 'inflight'), 'latin1')
    return inflight.trim().split(/\s+/)[1] !== '0'
  }

  /** QEMU writes asynchronously, and the kernel delivers a write whenever the storage is back, even after a kill. */
  const hasPendingWrites = (qemu: Qemu): boolean => {
    const { directory } = qemu
    const files = (list(directory, 'fd') ?? []).map(name => join(directory, 'fd', name))
    // A process that is exiting shows no files, and may wait for its writes.
    if (files.length === 0) return true
    const targets = files.map(file => unlessGone(() => readlinkSync(file)) ?? '')
    if (files.some((file, index) => targets[index]?.startsWith('/dev/') && isWritingTo(file))) return true
    const mounts = [...(read(directory, 'mountinfo') ?? '').matchAll(/^(?:\S+ ){4}(\S+) .* - nfs4? /gm)]
    if (!mounts.some(([, mount]) => targets.some(target => target.startsWith(`${mount}/`)))) return false
    // Later requests are those of other processes.
    const current = nfsRequests()
    qemu.requests = qemu.requests?.filter(request => current.includes(request)) ?? current
    return qemu.requests.length > 0
  }

  const pause = (pid: number, qemu: Qemu): boolean => {
    if (qemu.isKilled) return true
    const threads = list(qemu.directory, 'task') ?? []
    if (threads.every(thread => AT_REST.test(statOf(join(qemu.directory, 'task', thread))?.state ?? 'X')))
      qemu.isAtRest ||= !hasPendingWrites(qemu)
    else {
      qemu.isAtRest = false
      qemu.requests = undefined
      qemu.modified = undefined
      signal(pid, 'SIGSTOP')
    }
    return qemu.isAtRest
  }

  /** Opening a file makes the NFS client ask the server. */
  const modificationTimes = async ({ directory }: Qemu): Promise<string> => {
    const times: bigint[] = []
    for (const name of list(directory, 'fd') ?? []) {
      if (!readlinkSync(join(directory, 'fd', name)).startsWith(`${pools}/`)) continue
      await using file = await open(join(directory, 'fd', name))
      times.push((await file.stat({ bigint: true })).mtimeNs)
    }
    return times.join()
  }

  return {
    hasAny: (vmIds: readonly string[]): boolean => find(vmIds).length > 0,

    /** Stops the processes. True when all had stopped before, and have no pending writes. */
    pause(vmIds: readonly string[]): boolean {
      const found = find(vmIds)
      // First, so that an error about one process leaves no other running.
      for (const [pid, { isAtRest }] of found) if (!isAtRest) signal(pid, 'SIGSTOP')
      return found.map(([pid, qemu]) => pause(pid, qemu)).every(Boolean)
    },

    resume(vmIds: readonly string[]): void {
      for (const [pid, { isKilled }] of find(vmIds)) {
        if (isKilled) continue
        signal(pid, 'SIGCONT')
        known.delete(pid)
      }
    },

    /** Those at rest of which a file was modified since. It may wait for the storage, but blocks nothing else. */
    async modified(vmIds: readonly string[]): Promise<string[]> {
      const found: string[] = []
      for (const [pid, qemu] of find(vmIds)) {
        if (!qemu.isAtRest || qemu.isKilled) continue
        const times = await modificationTimes(qemu)
        // It may have been resumed in the meantime, and written itself.
        if (known.get(pid) !== qemu || !qemu.isAtRest) continue
        qemu.modified ??= times
        if (qemu.modified !== times) found.push(qemu.vmId)
      }
      return found
    },

    /** Only those at rest, and not with SIGTERM, on which QEMU writes cached metadata to its disks. */
    kill(vmIds: readonly string[]): void {
      for (const [pid, qemu] of find(vmIds)) {
        if (!qemu.isAtRest) continue
        signal(pid, 'SIGKILL')
        qemu.isKilled = true
      }
    },
  }
}
