import { type Duplex, duplexPair } from 'node:stream'
import { ApiError } from '../../core/api/errors.ts'
import { readLine } from '../../core/lib/read-line.ts'
import type { Size } from '../../model/resource-pools/held-size.rules.ts'
import { type Hardware, hardwareOf } from '../domain-xml/spec.ts'
import type { CopyState, Destination, MoveChannel, ObservedVm, RunningMoves, SendTask, VmSpec } from '../vm.driver.ts'

/** The state that a live migration transfers for a simulated VM. */
export interface MigratedState {
  spec: VmSpec
  live: Hardware | null
  boot?: Size | undefined
  startedAt: number | null
}

/** The parts of a simulated hypervisor that live migration uses. */
interface Machines {
  wait(): Promise<unknown>
  midway: ((signal: AbortSignal) => Promise<void>) | undefined
  /** Throws when the VM's name requests an injected failure. */
  fail(id: string): void
  /** Throws when the VM is off. */
  running(id: string): MigratedState
  power(id: string): ObservedVm['power'] | undefined
  stop(id: string): void
  /** Its own name, or another one if that is taken. */
  freeName(spec: VmSpec): string
  pause(id: string): void
  resume(id: string): void
  remove(id: string): void
  /** Creates a paused VM. */
  arrive(vm: MigratedState): void
  copyFile(from: string, to: string): Promise<void>
}

type TravellingVm = MigratedState & Pick<Destination, 'targetResumes'>

/** The content of a simulated disk is in a file, which both hypervisors can read. */
interface TravellingDisk {
  from: string
  to: string
}

/** Steps of a migration, so that its progress is visible. */
const STEPS = 10
const MIB = 1024 ** 2
const ARRIVED = 'arrived'

const broken = (cause?: unknown) =>
  new ApiError('unavailable', 'The connection between the hosts was interrupted.', { cause })

/** The memory of a simulated VM is its description: a line, which the other hypervisor confirms with another one. */
export function simRunningMoves(machines: Machines): RunningMoves {
  const sending = new Map<string, { end: AbortController; over: Promise<unknown> }>()
  /** With the files of this host. */
  const expected = new Map<string, VmSpec>()

  const stateOf = (id: string): CopyState => {
    const power = machines.power(id) ?? 'absent'
    return power === 'absent' || power === 'running' || power === 'paused' ? power : 'off'
  }

  const receive = async (id: string, stream: Duplex) => {
    const { live, boot, startedAt, spec: sent, targetResumes }: TravellingVm = JSON.parse(await readLine(stream))
    const spec = expected.get(id)
    if (spec === undefined || stateOf(id) !== 'absent') throw new Error(`the simulated VM ${id} is not expected`)
    const { name } = sent
    if (machines.freeName({ ...spec, name }) !== name) throw new Error(`domain '${name}' already exists`)
    const { disks, cdromPath } = hardwareOf(spec)
    machines.arrive({
      spec: { ...structuredClone(spec), name },
      live: live && { ...live, disks, cdromPath },
      boot,
      startedAt,
    })
    if (targetResumes) machines.resume(id)
    stream.write(`${ARRIVED}\n`)
  }

  const receiveDisk = async (id: string, stream: Duplex) => {
    const { from, to }: TravellingDisk = JSON.parse(await readLine(stream))
    if (expected.get(id)?.disks.every(({ path }) => path !== to)) throw new Error(`${to} is not expected`)
    await machines.copyFile(from, to)
    stream.write(`${ARRIVED}\n`)
  }

  const sendDisk = async (connecting: Promise<Duplex>, disk: TravellingDisk, signal: AbortSignal) => {
    const stream = await connecting
    try {
      stream.write(`${JSON.stringify(disk)}\n`)
      if ((await readLine(stream, signal)) !== ARRIVED) throw broken()
    } finally {
      stream.destroy()
    }
  }

  const send = async (
    id: string,
    { connect, bandwidth, copies, name, targetResumes }: Destination,
    { signal, progress }: SendTask,
  ) => {
    let mayRunThere = false
    const totalBytes = machines.running(id).spec.config.memoryMiB * MIB
    const aborted = new Promise<never>((_, reject) => {
      signal.addEventListener('abort', () => reject(signal.reason), { once: true })
    })
    const open = (channel: MoveChannel) => Promise.race([connect(channel), aborted])
    const stream = await open('memory').catch(cause => {
      signal.throwIfAborted()
      throw broken(cause)
    })
    try {
      for (let step = 1; step <= STEPS; step++) {
        await machines.wait()
        await Promise.race([bandwidth.pace(totalBytes / STEPS), aborted])
        signal.throwIfAborted()
        machines.fail(id)
        if (stream.destroyed) throw broken()
        progress((totalBytes * step) / STEPS, totalBytes, 'bytes')
        if (step === STEPS / 2) await machines.midway?.(signal)
      }
      const vm = machines.running(id)
      machines.pause(id)
      for (const disk of vm.spec.disks) {
        const to = copies.get(disk.id)?.path
        if (to === undefined) continue
        await sendDisk(open('disks'), { from: disk.path, to }, signal).catch(cause => {
          signal.throwIfAborted()
          throw broken(cause)
        })
      }
      const travelling: TravellingVm = { ...vm, targetResumes, spec: { ...vm.spec, name: name ?? vm.spec.name } }
      mayRunThere = targetResumes === true
      stream.write(`${JSON.stringify(travelling)}\n`)
      const reply = await readLine(stream, signal).catch(cause => {
        throw broken(cause)
      })
      if (reply !== ARRIVED) throw broken()
      machines.remove(id)
    } catch (error) {
      if (stateOf(id) === 'paused' && !mayRunThere) machines.resume(id)
      throw error
    } finally {
      stream.destroy()
    }
  }

  return {
    async sendVm(id, to, task) {
      const end = new AbortController()
      const signal = AbortSignal.any([task.signal, end.signal])
      const over = send(id, to, { ...task, signal })
      sending.set(id, { end, over })
      await over.finally(() => sending.delete(id))
    },
    async endSending(id) {
      const current = sending.get(id)
      current?.end.abort(broken())
      await current?.over.catch(() => {})
      return stateOf(id)
    },
    copyState: async id => stateOf(id),
    resumeCopy: async id => machines.resume(id),
    async stopCopy(id) {
      if (stateOf(id) !== 'absent') machines.stop(id)
    },
    isExpecting: async id => expected.has(id),

    /** A simulated console has no clipboard. */
    reconnectClipboard: async () => false,
    async expectVm(spec) {
      expected.set(spec.id, spec)
      return { name: machines.freeName(spec) }
    },
    async openChannel(id, channel) {
      const [here, there] = duplexPair()
      const arriving = channel === 'disks' ? receiveDisk(id, there) : receive(id, there)
      arriving.catch(() => there.destroy())
      return here
    },
    async endExpecting(id) {
      expected.delete(id)
    },
  }
}
