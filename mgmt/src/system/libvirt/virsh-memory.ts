import { z } from 'zod'
import type { Virsh } from './virsh.ts'
import { isNotFound, isNotRunning, VirshError } from './virsh-error.ts'
import { monitor } from './virsh-monitor.ts'

/*
 * The memory of a running domain, through QMP. libvirt cannot change what KSM may merge, and its figures for the balloon
 * include virtio-mem devices, which a balloon does not.
 */

const MIB = 1024 ** 2
const BALLOON = '/machine/peripheral/balloon0'

const Backends = z.array(z.object({ id: z.string(), merge: z.boolean() }))
const Sizes = z.object({ 'base-memory': z.number(), 'plugged-memory': z.number().default(0) })
const Actual = z.object({ actual: z.number() })
const Statistics = z.object({ stats: z.object({ 'stat-available-memory': z.number() }) })

/** Undefined when the domain has stopped, or has no balloon. */
const unlessAbsent = <T>(work: Promise<T>): Promise<T | undefined> =>
  work.catch(error => {
    const hasNoBalloon = error instanceof VirshError && /No balloon device/.test(error.reason)
    if (hasNoBalloon || isNotFound(error) || isNotRunning(error)) return undefined
    throw error
  })

export async function setMergeable(virsh: Virsh, domain: string, value: boolean): Promise<void> {
  const backends = Backends.parse((await unlessAbsent(monitor(virsh, domain, 'query-memdev', {}))) ?? [])
  for (const { id } of backends.filter(({ merge }) => merge !== value))
    await unlessAbsent(monitor(virsh, domain, 'qom-set', { path: `/objects/${id}`, property: 'merge', value }))
}

const sizesOf = async (virsh: Virsh, domain: string) =>
  Sizes.parse(await monitor(virsh, domain, 'query-memory-size-summary', {}))

export function readBalloon(virsh: Virsh, domain: string) {
  const read = async () => {
    const { actual } = Actual.parse(await monitor(virsh, domain, 'query-balloon', {}))
    const { 'base-memory': base, 'plugged-memory': plugged } = await sizesOf(virsh, domain)
    const { stats } = Statistics.parse(
      await monitor(virsh, domain, 'qom-get', { path: BALLOON, property: 'guest-stats' }),
    )
    const usable = stats['stat-available-memory']
    return {
      memoryMiB: (base + plugged) / MIB,
      inflatedMiB: Math.max(0, Math.round((base - actual) / MIB)),
      // For a value that the guest has not reported, QEMU has -1 without a sign.
      usableMiB: usable >= 0 && usable <= base + plugged ? Math.floor(usable / MIB) : undefined,
    }
  }
  return unlessAbsent(read())
}

export async function setBalloon(virsh: Virsh, domain: string, inflatedMiB: number): Promise<void> {
  const set = async () => {
    const { 'base-memory': base } = await sizesOf(virsh, domain)
    await monitor(virsh, domain, 'balloon', { value: Math.max(MIB, base - inflatedMiB * MIB) })
  }
  await unlessAbsent(set())
}
