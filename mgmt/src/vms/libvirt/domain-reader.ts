import { ApiError } from '../../core/api/errors.ts'
import { withDeadline } from '../../core/lib/deadline.ts'
import { startedAt } from '../../system/libvirt/libvirt-files.ts'
import { singleReads } from '../../system/libvirt/single-reads.ts'
import { type StoredDomain, storedDomains } from '../../system/libvirt/stored-domains.ts'
import type { Virsh } from '../../system/libvirt/virsh.ts'
import type { DomainStats } from '../../system/libvirt/virsh-output.ts'
import { domainParser } from '../domain-xml/parsed.ts'
import { pendingChanges } from '../hardware/hardware.ts'
import type { ObservedVm, VmDriver } from '../vm.driver.ts'
import { kvmFailureOf } from './kvm-failure.ts'
import { lastWordsOf } from './last-words.ts'
import { hasIoError, ioErrorOf, powerOf, problemOf } from './messages.ts'
import { oomKills } from './oom-kills.ts'
import { NOT_RESPONDING } from './silence.rules.ts'
import { slowStops } from './slow-stops.ts'

/** While a domain is busy, libvirt delays each of its two definitions by 30 s. That must count as no response. */
const READ_MS = 55_000
/** A list waits this long for the next response, before it takes the remaining domains from libvirt's files. */
const LIST_MS = 10_000

const OOM_KILLED =
  'It stopped unexpectedly: the kernel killed it because the host ran out of memory. Free up memory, then start it again.'

export const isActive = (stats: DomainStats): boolean => !['off', 'crashed'].includes(powerOf(stats))

/** Waits for all of `work`, but only while some of it ends every `ms` milliseconds. */
async function whileProgressing(work: readonly Promise<unknown>[], ms: number): Promise<void> {
  const stalled = Promise.withResolvers<void>()
  const timer = setTimeout(stalled.resolve, ms)
  await Promise.race([stalled.promise, Promise.allSettled(work.map(each => each.finally(() => timer.refresh())))])
  clearTimeout(timer)
}

/** Reads domains so that one that hangs hides no other (ADR 177). It keeps `ids`, the ids by name, up to date. */
export function domainReader(
  virsh: Pick<Virsh, 'ping' | 'listWhenReady' | 'describe' | 'unlessGone' | 'diskErrors'>,
  ids: Map<string, string>,
  readFiles = storedDomains,
  kills = oomKills(),
  stops = slowStops(),
): Pick<VmDriver, 'get' | 'list'> {
  const parsers = { inactive: domainParser(), live: domainParser() }
  const forgetNames = (id: string) => {
    for (const [name, known] of ids) if (known === id) ids.delete(name)
  }

  const definitionOf = async (id: string, xml: StoredDomain) => {
    const { name, managed, hardware, layout } = parsers.inactive.parse(id, xml.inactive)
    if (ids.get(name) !== id) forgetNames(id)
    ids.set(name, id)
    const running = xml.live === undefined ? undefined : parsers.live.parse(id, xml.live)
    const live = running?.hardware ?? null
    return {
      id,
      name,
      startedAt: running ? (running.startedAt ?? (await startedAt(name))) : null,
      managed,
      hardware,
      live,
      restartRequired: live !== null && pendingChanges(live, hardware).length > 0,
      layout,
    }
  }

  const read = singleReads(async (id): Promise<ObservedVm | undefined> => {
    const found = await virsh.unlessGone(id, () => virsh.describe(id))
    if (found?.stats === undefined) {
      forgetNames(id)
      for (const parser of Object.values(parsers)) parser.forget(id)
      return undefined
    }
    const { stats, inactive, live } = found
    const vm = await definitionOf(id, { inactive, live: isActive(stats) ? live : undefined })
    // The domain may have been stopped since.
    const pausedFor = hasIoError(stats) ? ioErrorOf(await virsh.diskErrors(id).catch(() => '')) : undefined
    const oomKilledAt = await kills.killedAt(id, powerOf(stats))
    if (await stops.wasStopped(vm, powerOf(stats))) return { ...vm, power: 'off', problem: null }
    if (oomKilledAt !== undefined) return { ...vm, power: 'crashed', problem: OOM_KILLED, oomKilledAt }
    const problem = problemOf(stats, vm.hardware.options.watchdog, pausedFor) ?? (await kvmFailureOf(stats))
    const lastWords = powerOf(stats) === 'crashed' ? await lastWordsOf(stats.name) : ''
    return { ...vm, power: powerOf(stats), problem: problem && problem + lastWords, pausedFor }
  })

  const listDomains = singleReads(() => virsh.listWhenReady())
  /** libvirt lists nothing while it holds the mutex of any domain, as it does when it waits for that domain's storage. */
  const allIds = () =>
    withDeadline(listDomains('all'), LIST_MS, 'libvirt does not list its domains').then(
      domains => domains.map(({ id }) => id),
      async () => [...(await readFiles()).keys()],
    )

  return {
    get: id => withDeadline(read(id), READ_MS, () => new ApiError('unavailable', NOT_RESPONDING.problem)),

    async list() {
      await virsh.ping()
      const all = await allIds()
      const seen = new Map<string, ObservedVm | undefined>()
      const reads = all.map(async id => seen.set(id, await read(id)))
      await whileProgressing(reads, LIST_MS)
      if (seen.size < all.length) {
        await virsh.ping()
        for (const [id, xml] of await readFiles())
          if (!seen.has(id)) seen.set(id, { ...(await definitionOf(id, xml)), ...NOT_RESPONDING })
      }
      return all.flatMap(id => seen.get(id) ?? [])
    },
  }
}
