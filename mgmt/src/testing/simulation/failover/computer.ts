import type { GuardState, Order } from '../../../cluster/failover/guard/guard.rules.ts'
import type { GuardedHost } from '../../../cluster/failover/guard/guard.ts'
import { elapsed, type Life, later } from '../clock.ts'
import { type Machine, wake } from '../machines.ts'
import { POOL_IDS, poolOf } from './pools.ts'

/** The time from the start of QEMU to the first write of its guest. */
const FIRMWARE_MS = 1_000

/** QEMU on a computer. */
export interface Qemu {
  readonly vmId: string
  readonly computer: Computer
  /** What its storage knows it by. */
  readonly key: string
  state: 'running' | 'paused' | 'ended'
  hasLeftFirmware: boolean
  /** Its storage receives them when it is back, also when the process has ended by then. */
  hasPendingWrites: boolean
}

/**
 * The shared storage of all VMs, which notices when one of them runs twice. A second process is tolerated in one case:
 * the storage rejects it, and the guard that should have paused it has failed too.
 */
export function createStorage(fail: (problem: string) => void) {
  /** In the order of their first write. */
  const writers = new Map<string, Qemu[]>()
  const revoked = new Set<string>()
  const rejected = new Set<Qemu>()
  const isActive = ({ key, state, computer, hasPendingWrites }: Qemu) =>
    revoked.has(key) ? state === 'running' && computer.hasWorkingGuard() : state === 'running' || hasPendingWrites
  const write = (qemu: Qemu): void => {
    if (!isActive(qemu)) return void rejected.add(qemu)
    const { vmId, computer } = qemu
    const all = writers.get(vmId) ?? []
    if (!all.includes(qemu)) writers.set(vmId, [...all, qemu])
    else if (all.at(-1) !== qemu) fail(`${computer.name} resumes ${vmId}, which has run elsewhere since`)
    const other = all.find(each => each !== qemu && isActive(each))
    if (other !== undefined) fail(`${vmId} writes from ${other.computer.name} and from ${computer.name}`)
  }
  return {
    write,
    revoked,
    /** Accepts these keys again, and with them whatever their processes write. */
    admit(keys: readonly string[]): void {
      for (const key of keys) revoked.delete(key)
      for (const qemu of [...[...writers.values()].flat(), ...rejected]) if (keys.includes(qemu.key)) write(qemu)
    },
  }
}
export type Storage = ReturnType<typeof createStorage>

/** Writes to a lost pool wait for it, as with NFS and Ceph, or fail, as on a disk without paths, or only its check fails. */
export type PoolFault = 'blocks' | 'fails' | 'seems-lost'

/** The files of the guard, which a reboot deletes. */
interface RunFiles {
  order?: Order | undefined
  state?: GuardState
  heartbeat?: number
}

/** A machine with a kernel: a clock, processes of VMs, and a watchdog. */
export class Computer implements Machine {
  readonly id: string
  readonly name: string
  readonly address: string
  readonly directory = ''
  isOn = false
  /** Also while its firmware runs, before it is on. */
  hasPower = false
  side = 0
  cutFrom: readonly Machine[] = []
  zone: string | undefined
  isWitness = false
  changedAt = 0
  endedAt = 0
  life: Life | undefined
  etcd: Machine['etcd']
  runsEtcd = false
  service: Machine['service']

  guard: Life | undefined
  run: RunFiles = {}
  isRunFull = false
  isDiskFull = false
  boots = 0
  /** What has reset it, each time. */
  readonly resets: ('guard' | 'watchdog')[] = []
  /** Of this boot, also those that have ended. */
  processes: Qemu[] = []
  watchdogMs = 10_000
  /** A user keeps trying to start the VMs that are off there. */
  hasImpatientUser = false
  hasSlowStarts = false
  /** How fast its clock runs. */
  rate = 1
  onReset: () => void = () => {}
  /** libvirt's events. */
  onVmChange: () => void = () => {}
  onPoolChange: () => void = () => {}
  readonly lostPools = new Map<string, PoolFault>()
  /** Since when each pool has completed no write. */
  readonly stalledAt = new Map<string, number>()
  /** Its Ceph clients, by VM. */
  readonly clients = new Map<string, string>()
  private bootedAt = 0
  private watchdogFiresAt: number | undefined
  private readonly storage: Storage

  constructor(id: string, number: number, storage: Storage) {
    this.id = id
    this.name = `host-${number}`
    this.address = `10.0.0.${number}`
    this.storage = storage
  }

  readonly now = (): number => Math.floor((elapsed() - this.bootedAt) * this.rate)
  processOf = (vmId: string): Qemu | undefined =>
    this.processes.find(each => each.vmId === vmId && each.state !== 'ended')
  private processesOf = (vmIds: readonly string[]) =>
    this.processes.filter(({ vmId, state }) => state !== 'ended' && vmIds.includes(vmId))

  hasWorkingGuard = (): boolean => this.guard?.isOver === false && (this.guard.hangsUntil ?? 0) < elapsed()

  powerOn(): void {
    this.isOn = true
    this.hasPower = true
    this.runsEtcd = true
    this.boots += 1
    this.bootedAt = elapsed()
    wake()
  }

  powerOff(): void {
    for (const life of [this.life, this.guard]) if (life !== undefined) life.isOver = true
    for (const qemu of this.processes) Object.assign(qemu, { state: 'ended', hasPendingWrites: false })
    Object.assign(this, { isOn: false, life: undefined, service: undefined, guard: undefined })
    Object.assign(this, { hasPower: false, run: {}, isRunFull: false, processes: [] })
    this.clients.clear()
    this.watchdogFiresAt = undefined
    wake()
  }

  /** Runs `work` unless the computer is switched off before. */
  after(ms: number, work: () => void): void {
    const { boots } = this
    later(ms, () => this.isOn && this.boots === boots && work())
  }

  writeRun(files: RunFiles): void {
    if (this.isRunFull) throw new Error('ENOSPC')
    Object.assign(this.run, files)
  }

  setStorageCut(isCut: boolean): void {
    for (const id of POOL_IDS) this.setPoolFault(id, isCut ? 'blocks' : undefined)
  }

  setPoolFault(poolId: string, fault: PoolFault | undefined): void {
    if (fault === undefined) this.lostPools.delete(poolId)
    else this.lostPools.set(poolId, fault)
    if (fault === undefined || fault === 'seems-lost') this.stalledAt.delete(poolId)
    else this.stalledAt.getOrInsert(poolId, performance.now())
    for (const qemu of this.processes.filter(({ vmId }) => poolOf(vmId) === poolId))
      qemu.hasPendingWrites = fault === 'blocks' && (qemu.hasPendingWrites || this.writes(qemu))
    this.onPoolChange()
  }

  private writes = (qemu: Qemu) => qemu.state === 'running' && qemu.hasLeftFirmware
  private proceed(qemu: Qemu): void {
    if (!this.writes(qemu)) return
    this.storage.write(qemu)
    qemu.hasPendingWrites = this.lostPools.get(poolOf(qemu.vmId)) === 'blocks'
  }

  startVm(vmId: string, key = this.id): void {
    if (this.processOf(vmId) !== undefined) return
    const qemu: Qemu = { vmId, key, computer: this, state: 'running', hasLeftFirmware: false, hasPendingWrites: false }
    this.processes.push(qemu)
    this.after(FIRMWARE_MS, () => {
      qemu.hasLeftFirmware = true
      this.proceed(qemu)
    })
    this.onVmChange()
  }

  endVm(vmId: string): void {
    for (const qemu of this.processesOf([vmId])) qemu.state = 'ended'
    this.onVmChange()
  }

  private reset(cause: Computer['resets'][number]): void {
    this.resets.push(cause)
    this.powerOff()
    this.onReset()
  }

  private feed(): void {
    const isArmed = this.watchdogFiresAt !== undefined
    this.watchdogFiresAt = elapsed() + this.watchdogMs / this.rate
    const check = () => {
      const left = (this.watchdogFiresAt ?? Number.NaN) - elapsed()
      if (left > 0) this.after(left, check)
      else if (left <= 0) this.reset('watchdog')
    }
    if (!isArmed) check()
  }

  disarm(): void {
    this.watchdogFiresAt = undefined
  }

  /** For a guard that starts. The first one arms the watchdog. */
  forGuard(): GuardedHost {
    if (this.watchdogFiresAt === undefined) this.feed()
    const isAtRest = ({ state, hasPendingWrites }: Qemu) => state === 'paused' && !hasPendingWrites
    return {
      now: this.now,
      hasAny: vmIds => this.processesOf(vmIds).length > 0,
      pause: vmIds => {
        const found = this.processesOf(vmIds)
        const wereAtRest = found.every(isAtRest)
        for (const qemu of found) qemu.state = 'paused'
        return wereAtRest
      },
      resume: vmIds => {
        for (const qemu of this.processesOf(vmIds)) {
          qemu.state = 'running'
          this.proceed(qemu)
        }
      },
      kill: vmIds => {
        for (const { vmId } of this.processesOf(vmIds).filter(isAtRest)) this.endVm(vmId)
      },
      // Like a shared disk, which has no locks that would keep a VM from running twice.
      modified: async () => [],
      watchdog: { timeoutMs: this.watchdogMs, isHardware: true, feed: () => this.feed() },
      reset: () => this.reset('guard'),
    }
  }
}
