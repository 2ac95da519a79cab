import { formatSize } from '../../core/lib/size.ts'
import { diskCacheBytes } from '../../model/hardware/metadata-cache.rules.ts'

/** The memory budget: what a host has promised, and what it may promise. Everything that gives memory to VMs asks here (ADR 207). */

const MIB = 1024 ** 2

/** What a running VM takes from its host. */
export interface Charge {
  /** The memory of its guest. */
  readonly memoryMiB: number
  /** QEMU's own memory, and its caches. */
  readonly overheadMiB?: number | undefined
  /** The part of the guest's memory that cannot be overcommitted. */
  readonly fixedMiB?: number | undefined
}

/** A host, with the sums of the charges of its VMs. */
export interface MemoryAccount extends Omit<Charge, 'memoryMiB'> {
  /** All that the host has. */
  readonly memoryMiB: number
  readonly givenMemoryMiB: number
  /** What the host keeps for itself and for Ceph. */
  readonly reservedMiB?: number | undefined
  /** Null without a limit. */
  readonly limitPercent?: number | null | undefined
}

export interface ChargedVm {
  readonly cpus: number
  readonly memoryMiB: number
  readonly minMemoryMiB?: number | null | undefined
  readonly hugePages?: boolean | undefined
  readonly pciDevices?: readonly string[] | undefined
  /** Any objects: a disk without a size has no cache. */
  readonly disks?: readonly (object & { readonly sizeGiB?: number | undefined })[] | undefined
}

/** QEMU itself with its video memory, and a thread for each CPU. */
const QEMU_MIB = 64
const PER_CPU_MIB = 8
/** The page tables of the host and of the guest's second level each take 8 bytes for a page. */
const PAGE_TABLES = 1 / 256
/** Snapshots come and go, so every disk counts with one overlay. */
const FILES_PER_DISK = 2
/** Without a limit, a host takes guests until only this much is left. */
const LEAST_RESERVE_MIB = 1_024

/** Huge pages and the memory of a VM with PCI devices are allocated at its start, and never given back. */
export const isPinned = ({ hugePages = false, pciDevices = [] }: ChargedVm): boolean =>
  hugePages || pciDevices.length > 0

export function chargeOf(vm: ChargedVm): Charge {
  const { cpus, memoryMiB, minMemoryMiB, disks = [] } = vm
  // A recovered VM that stays off is placed without memory.
  if (memoryMiB === 0) return { memoryMiB }
  const cacheBytes = disks.reduce(
    (sum, { sizeGiB = 0 }) => sum + diskCacheBytes(sizeGiB * 1024 ** 3, FILES_PER_DISK),
    0,
  )
  return {
    memoryMiB,
    overheadMiB: Math.ceil(QEMU_MIB + PER_CPU_MIB * cpus + memoryMiB * PAGE_TABLES + cacheBytes / MIB),
    fixedMiB: isPinned(vm) ? memoryMiB : Math.min(memoryMiB, minMemoryMiB ?? 0),
  }
}

/** The account with these VMs on it, or without them for the sign -1. */
export function charged<A extends MemoryAccount>(account: A, charges: readonly Charge[], sign: 1 | -1 = 1): A {
  const total = (start: number | undefined, key: keyof Charge) =>
    charges.reduce((sum, charge) => sum + sign * (charge[key] ?? 0), start ?? 0)
  return {
    ...account,
    givenMemoryMiB: total(account.givenMemoryMiB, 'memoryMiB'),
    overheadMiB: total(account.overheadMiB, 'overheadMiB'),
    fixedMiB: total(account.fixedMiB, 'fixedMiB'),
  }
}

/** For the kernel, the services and backups: an eighth of the host, from 0.5 to 2 GiB, and 2 % on top. */
export const systemReserveMiB = (hostMiB: number): number =>
  Math.ceil(Math.min(2_048, Math.max(512, hostMiB / 8)) + hostMiB / 50)

/** The real memory that is left for VMs. */
export const usableMiB = ({ memoryMiB, reservedMiB = systemReserveMiB(memoryMiB) }: MemoryAccount): number =>
  Math.max(0, memoryMiB - reservedMiB)

export const promisedMiB = ({ givenMemoryMiB, overheadMiB = 0 }: MemoryAccount): number => givenMemoryMiB + overheadMiB

/** The limit multiplies only the memory that can be overcommitted. What KSM and balloons save is not capacity. */
export function budgetMiB(account: MemoryAccount): number {
  const fixedMiB = Math.min(account.fixedMiB ?? 0, usableMiB(account))
  return Math.floor(fixedMiB + ((usableMiB(account) - fixedMiB) * (account.limitPercent ?? 100)) / 100)
}

/** What is left of the budget; negative above it. */
export const spareMiB = (account: MemoryAccount): number => budgetMiB(account) - promisedMiB(account)

export const hasLimit = ({ limitPercent }: MemoryAccount): boolean => typeof limitPercent === 'number'

/** What the cluster may still place on the host. Without a limit, that can exceed the budget. */
export const freeMiB = (account: MemoryAccount): number =>
  hasLimit(account)
    ? spareMiB(account)
    : Math.max(spareMiB(account), account.memoryMiB - LEAST_RESERVE_MIB - account.givenMemoryMiB)

export const fits = (account: MemoryAccount, charge: Charge): boolean =>
  charge.memoryMiB === 0 || freeMiB(charged(account, [charge])) >= 0

export interface MemoryVerdict {
  /** The limit forbids it. Otherwise it is only worth a warning. */
  readonly isRefused: boolean
  readonly fact: string
  /** The fact, and what follows from it. */
  readonly message: string
}

export const mibText = (mib: number): string => formatSize(mib * MIB)

const RISK = 'If its guests use all their memory, the kernel will kill VMs.'
const REMEDY = 'Shut down or migrate other VMs, use less memory, or ask an administrator to override the limit.'

const verdictOf = (isRefused: boolean, fact: string): MemoryVerdict => ({
  isRefused,
  fact,
  message: `${fact} ${isRefused ? REMEDY : RISK}`,
})

/** Judges a change from `before` to `after`. Undefined when it stays within the budget, or makes nothing worse. */
export function judgeChange(name: string, before: MemoryAccount, after: MemoryAccount): MemoryVerdict | undefined {
  const missingMiB = -spareMiB(after)
  if (missingMiB <= 0 || spareMiB(after) >= spareMiB(before)) return undefined
  const fact = `${name} would exceed its memory budget of ${mibText(budgetMiB(after))} by ${mibText(missingMiB)}.`
  return verdictOf(hasLimit(after), fact)
}

/** Overcommitment relies on memory that guests do not use, so it ends when they have used it up. */
export function judgeShortage(name: string, after: MemoryAccount, availableMiB: number): MemoryVerdict | undefined {
  if (!hasLimit(after) || promisedMiB(after) <= usableMiB(after)) return undefined
  if (availableMiB >= systemReserveMiB(after.memoryMiB)) return undefined
  return verdictOf(true, `${name} has only ${mibText(availableMiB)} of memory available, too little to overcommit.`)
}
