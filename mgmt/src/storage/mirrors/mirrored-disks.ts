import { z } from 'zod'
import { ApiError } from '../../core/api/errors.ts'
import { inTurns } from '../../core/lib/in-turn.ts'
import { diskWithId, idOf, type PoolOnDisks, requireBlank } from '../disks/disk.rules.ts'
import type { HostKeys } from '../encryption/host-keys.ts'
import type { PoolMirrorDriver, RunningMirror } from './mirror.driver.ts'
import * as rules from './mirror.rules.ts'
import type { MirroredPool, PoolMirror } from './mirror.schema.ts'

/** The host functions that mirrored pools depend on. */
export interface Mirroring {
  driver: PoolMirrorDriver
  /** A text for each pool, on this host. */
  notes: HostKeys
  /** How long a mirror waits for its second disk, which may be on a slower controller, before it starts without. */
  graceMs: number
}

/**
 * By the number of a mirror: its members that have all writes. md cannot tell that from a disk which has dropped out,
 * and returns alone.
 */
const Notes = z.record(
  z.string(),
  z.object({
    current: z.array(z.string()),
    /** Being rebuilt. */
    joining: z.array(z.string()).default([]),
    scrubbedAt: z.number(),
    /** Its addition to the pool has not been seen to succeed, so the pool does not wait for it. */
    isPending: z.boolean().default(false),
  }),
)
type Notes = z.infer<typeof Notes>

const SCRUB_MS = 30 * 86_400_000

const missing = () => new ApiError('unavailable', 'Both disks of a mirror of this pool are missing. Reconnect them.')
const disksIn = ({ members }: RunningMirror, wanted: string) =>
  members.flatMap(({ disk, state }) => (state === wanted ? disk : []))
const activeIn = (array: RunningMirror) => disksIn(array, 'active')

/** The mirrors that `pool` has created, as the pool `ownerId` uses them. `disconnect` ends the use of their devices. */
export function mirroredDisks(
  { driver, notes, graceMs }: Mirroring,
  pool: MirroredPool,
  ownerId: string,
  disconnect: () => Promise<void>,
) {
  const inTurn = inTurns()
  const uuidOf = (number: number) => rules.nameOf(pool, number).arrayUuid
  const connected = async () =>
    (await driver.members()).flatMap(member => {
      const found = rules.mirrorIn(member)
      return found?.pool.id === pool.id ? { path: member.path, number: found.number } : []
    })

  const readNotes = async (): Promise<Notes> => Notes.parse(JSON.parse((await notes.read(ownerId)) ?? '{}'))
  /** Apart from the turns of changes, which take longer than a check of the pool may. */
  const noting = inTurns()
  const note = (number: number, change: Partial<Notes[string]>) =>
    noting(async () => {
      const all = await readNotes()
      const entry = { current: [], scrubbedAt: Date.now(), ...all[number], ...change }
      await notes.write(ownerId, JSON.stringify({ ...all, [number]: entry }))
    })
  const numbers = async () => {
    const found: number[] = []
    for (const [key, { isPending }] of Object.entries(await readNotes())) {
      const array = isPending ? await driver.read(uuidOf(Number(key))) : undefined
      if (!isPending || (array !== undefined && activeIn(array).length > 0)) found.push(Number(key))
    }
    return found
  }
  /** Those without a note come from an earlier installation, or from an addition that was interrupted. */
  const allNumbers = async () => [...new Set([...(await numbers()), ...(await connected()).map(each => each.number)])]

  /** The disks of each mirror when they were noted last. */
  const noted = new Map<number, string>()
  const running = async (number: number) => {
    const array = await driver.read(uuidOf(number))
    if (array === undefined || activeIn(array).length === 0) throw missing()
    const paths = [activeIn(array), disksIn(array, 'rebuilding')]
    if (noted.get(number) === paths.join(';')) return array
    const [current = [], joining = []] = await Promise.all(paths.map(some => Promise.all(some.map(driver.memberId))))
    await note(number, { current, joining })
    noted.set(number, paths.join(';'))
    return array
  }

  const allRunning = async () => await Promise.all((await numbers()).map(running))

  const stopBroken = async ({ device }: RunningMirror) => {
    try {
      await disconnect()
      await driver.stop(device)
    } catch (cause) {
      const message = 'Both disks of a mirror were disconnected while it was in use. Stop its VMs, or reboot the host.'
      throw new ApiError('in_use', message, { cause })
    }
  }

  let waitingSince: number | undefined
  const start = async (number: number, acceptsLoss: boolean) => {
    const before = await driver.read(uuidOf(number))
    if (before !== undefined && activeIn(before).length > 0) return
    const paths = (await connected()).flatMap(member => (member.number === number ? member.path : []))
    const { current, joining = [] } = (await readNotes())[number] ?? {}
    const ids = await Promise.all(paths.map(path => driver.memberId(path).catch(() => undefined)))
    const readable = paths.filter((_, at) => ids[at] !== undefined)
    const complete = paths.filter((_, at) => ids[at] !== undefined && (current?.includes(ids[at]) ?? true))
    if (readable.length === 0) throw missing()
    if (complete.length === 0 && !acceptsLoss) throw rules.onlyOutdated()
    if (complete.length === 1 && current?.length === 2) {
      waitingSince ??= performance.now()
      if (performance.now() - waitingSince < graceMs)
        throw new ApiError('unavailable', 'A disk of the mirror is missing. The pool starts without it in a moment.')
    }
    waitingSince = undefined
    if (before !== undefined) await stopBroken(before)
    noted.delete(number)
    const rebuilt = paths.filter((_, at) => joining.includes(ids[at] ?? ''))
    await driver.assemble(uuidOf(number), complete.length > 0 ? [...complete, ...rebuilt] : readable)
    // Before anything is written to it.
    await running(number)
  }
  const startAll = (acceptsLoss: boolean) =>
    inTurn(async () => {
      const [all, present] = [await allNumbers(), (await connected()).map(({ number }) => number)]
      // Before the first one starts, which cannot be undone if its disk is outdated.
      if (all.length === 0 || all.some(number => !present.includes(number))) throw missing()
      for (const number of all) await start(number, acceptsLoss)
      return await Promise.all(all.map(async number => (await running(number)).device))
    })

  const planReplacement = async (id: string, others: readonly PoolOnDisks[]) => {
    const [disks, members] = [await driver.disks(), await connected()]
    const arrays = await allRunning()
    const degraded = arrays.filter(array => rules.viewOf(array).status === 'degraded')
    const [first] = degraded
    if (first === undefined)
      throw new ApiError('illegal_state', 'No mirror of this pool lacks a disk. Remove the one to be replaced first.')
    const path = diskWithId(disks, id)?.path
    const isInUse = arrays.some(array => array.members.some(({ disk, state }) => disk === path && state !== 'failed'))
    const wasMember = !isInUse && members.some(member => member.path === path)
    const disk = (wasMember ? diskWithId(disks, id) : undefined) ?? requireBlank(disks, id, others)
    const fitting = degraded.filter(array => rules.viewOf(array).neededBytes <= disk.sizeBytes)
    const array = fitting.toSorted((a, b) => b.sizeBytes - a.sizeBytes)[0] ?? first
    const partner = disks.find(each => activeIn(array).includes(each.path))
    rules.requireReplacement(disk, array, partner)
    return { disk, array, degraded, wasMember }
  }

  const stopAll = async () => {
    for (const number of await allNumbers()) {
      const array = await driver.read(uuidOf(number))
      if (array !== undefined) await driver.stop(array.device)
    }
  }

  return {
    /** Assembles them, and returns their devices. Throws `unavailable` with the reason. */
    connect: () => startAll(false),
    useOutdated: async () => void (await startAll(true)),

    /** Mirrors pairs of blank disks, and returns their devices. Continues an attempt that was interrupted. */
    add: (ids: readonly string[]) =>
      inTurn(async () => {
        const [disks, members] = [await driver.disks(), await connected()]
        const numberOf = (path: string | undefined) => members.find(member => member.path === path)?.number
        const chosen = ids.map(id => {
          const disk = diskWithId(disks, id)
          return disk !== undefined && numberOf(disk.path) !== undefined ? disk : requireBlank(disks, id)
        })
        const used = [...Object.keys(await readNotes()).map(Number), ...members.map(({ number }) => number)]
        let next = Math.max(-1, ...used) + 1
        const partner = disks.find(({ path }) => numberOf(path) === 0)
        const devices: string[] = []
        for (const pair of rules.pairsOf(chosen, partner)) {
          const paths = pair.map(({ path }) => path)
          const [begun, other] = paths.map(numberOf)
          if (begun !== other) throw new ApiError('in_use', `${paths.join(' or ')} is already in another mirror.`)
          const number = begun ?? next++
          if (begun === undefined && number > 0) await note(number, { isPending: true })
          if (begun === undefined) await driver.create(rules.nameOf(pool, number), paths, rules.sizeOn(pair))
          else await start(number, false)
          devices.push((await running(number)).device)
        }
        return devices
      }),

    /** The pool has taken up the mirrors that run. */
    async confirm(): Promise<void> {
      for (const number of await numbers()) await note(number, { isPending: false })
    },

    /** Also notes which disks are current, so it has to be called every few seconds. Throws `unavailable`. */
    status: async (): Promise<PoolMirror[]> => (await allRunning()).map(rules.viewOf),

    scrubIfDue: () =>
      inTurn(async () => {
        for (const [number, { scrubbedAt, isPending }] of Object.entries(await readNotes())) {
          if (isPending || Math.abs(Date.now() - scrubbedAt) < SCRUB_MS) continue
          const { device, degraded, action } = await running(Number(number))
          if (degraded > 0 || action !== 'idle') continue
          await note(Number(number), { scrubbedAt: Date.now() })
          await driver.scrub(device)
        }
      }),

    async checkReplacement(id: string, pools: readonly PoolOnDisks[]): Promise<void> {
      // A disk that an interrupted replacement has erased is still listed as the pool's.
      const others = pools.filter(({ ref }) => ref.id !== ownerId)
      await inTurn(() => planReplacement(id, others))
    },

    /** Starts the rebuild, and returns the ids of all disks that the mirrors have now. */
    replace: (id: string) =>
      inTurn(async () => {
        const { disk, array, degraded, wasMember } = await planReplacement(id, [])
        for (const { device } of degraded) await driver.removeFailed(device)
        if (wasMember) await driver.erase([disk.path])
        await driver.add(array.device, disk.path)
        const arrays = await allRunning()
        const disks = await driver.disks()
        const paths = arrays.flatMap(({ members }) => members.map(member => member.disk))
        return paths.flatMap(path => disks.filter(each => each.path === path).map(idOf))
      }),

    erase: () =>
      inTurn(async () => {
        await stopAll()
        await driver.erase((await connected()).map(({ path }) => path))
      }),

    /** Their content stays. One that is still in use runs until the next boot. */
    forget: () =>
      inTurn(async () => {
        await stopAll().catch(() => {})
        await notes.remove(ownerId)
      }),
  }
}
export type MirroredDisks = ReturnType<typeof mirroredDisks>
