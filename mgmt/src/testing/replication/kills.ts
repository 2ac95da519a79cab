import assert from 'node:assert/strict'
import { hash } from 'node:crypto'
import { mkdtempDisposable, readdir, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { FRAME } from '../../disaster-recovery/replication/engine/frames.ts'
import { randomFrom } from '../simulation/random.ts'
import { guestHistory, type Moment } from './guest.ts'
import { testLink } from './link.ts'
import { KEY_VOLUME, localHosts, REPLICA_DISKS } from './local-hosts.ts'
import { startSourceQemu } from './source-qemu.ts'

const VICTIMS = ['source worker', 'source host', 'link', 'target worker', 'target host'] as const
type Victim = (typeof VICTIMS)[number]

/** A kill follows one of the first so many events of a phase: pieces of the stream, or requests to the volumes. */
const EVENTS = { transfer: 20, commit: 1, acknowledgement: 1, apply: 40, rewind: 10 }
type Phase = keyof typeof EVENTS
const PHASES: Phase[] = ['transfer', 'transfer', 'commit', 'acknowledgement', 'apply', 'apply', 'rewind']

/** Mistakes that the check has to find. */
export type Mistake = 'logs are not applied again' | 'the live disks are read' | 'undo logs are built again'

const ID = 'replica'
const WRITES_PER_CYCLE = 30
const { signal } = new AbortController()

/**
 * Replicates a writing guest, and kills processes or cuts the link. After each kill, the replica has to be a state that
 * the guest was in at the capture, and no older than the last acknowledged one. So has each recovery point, before and
 * after the logs are applied. The seed decides victims and events, but not the timing of the processes.
 */
export async function replicateWithKills(seed: number, kills: number, mistake?: Mistake) {
  await using held = new AsyncDisposableStack()
  const { path: directory } = held.use(await mkdtempDisposable(join(tmpdir(), 'lqx-replica-')))
  const random = randomFrom(seed)
  const guest = { written: 0 }
  const wasGuestState = guestHistory()
  const moments: Moment[] = []
  const result = {
    kills: 0,
    checked: 0,
    checkedPoints: 0,
    inconsistent: 0,
    inFirstCopy: 0,
    lostAcknowledgements: 0,
    byPhase: { transfer: 0, commit: 0, acknowledgement: 0, apply: 0, rewind: 0 },
  }
  /** Of the moments that have been compared with the history, which cannot go back. */
  const digests = new Map<number, string>()
  let acknowledged = -1
  let writingPhase: Phase = 'transfer'
  let keyVolumeId: string | undefined = KEY_VOLUME
  let armed: { victim: Victim; phase: Phase; events: number; delayMs: number } | undefined
  let killing: Promise<unknown> | undefined
  let link = testLink()

  const hosts = await localHosts(directory, { onVolumeRequest: () => note(writingPhase) })
  const { source, target } = hosts
  let qemu = await startSourceQemu(directory, guest)
  held.defer(async () => void (await Promise.all([source.close(), target.close(), qemu.kill()])))

  const kill: Record<Victim, () => unknown> = {
    'source worker': source.killWorker,
    'source host': () => Promise.all([source.killWorker(), qemu.kill()]),
    link: () => link.cut(),
    'target worker': target.killWorker,
    'target host': () => Promise.all([target.killWorker(), hosts.killVolumeServers()]),
  }
  function note(phase: Phase): void {
    if (armed?.phase !== phase || --armed.events > 0) return
    const { victim, delayMs } = armed
    armed = undefined
    result.kills++
    result.byPhase[phase]++
    killing = phase === 'commit' ? delay(delayMs).then(kill[victim]) : Promise.resolve(kill[victim]())
  }
  /** Only a kill excuses a failure. */
  const survives = (work: Promise<unknown>) =>
    work.then(
      () => true,
      error => (killing ? false : Promise.reject(error)),
    )

  const cycle = async () => {
    const base = (await target.state(ID)).commit?.checkpoint ?? null
    const [checkpoint, moment] = [String(moments.length), { from: 0, to: 0 }]
    let writing = Promise.resolve()
    const captured = await qemu.capture(checkpoint, base, () => {
      moment.from = guest.written
      writing = qemu.write(WRITES_PER_CYCLE).catch(error => assert(qemu.isKilled(), error))
    })
    moments.push({ ...moment, to: guest.written + 1 })
    let sources = captured
    if (mistake === 'the live disks are read') {
      await writing.then(() => qemu.write(2))
      sources = captured.map(disk => ({ ...disk, exportName: disk.name, bitmap: undefined }))
    }
    link = testLink((bytes, from) =>
      note(from === 'target' && bytes[1] === FRAME.committed ? 'acknowledgement' : 'transfer'),
    )
    const commit = { checkpoint, capturedAt: new Date().toISOString(), disks: REPLICA_DISKS, keyVolumeId }
    const [isSent] = await Promise.all([
      survives(source.send(link.source, { checkpoint, base, sources }, { signal, verify: async () => note('commit') })),
      survives(
        target.receive(link.target, { ...commit, replicaId: ID, note: checkpoint, maxPointBytes: 2 ** 30 }, signal),
      ),
    ])
    await Promise.all([writing, killing])
    if (isSent) acknowledged = Number(checkpoint)
    if (qemu.isKilled()) qemu = await startSourceQemu(directory, guest)
    else await qemu.release()
  }

  const compare = (found: Buffer[], number: number) => {
    const digest = found.map(disk => hash('sha1', disk)).join()
    const moment = moments[number] ?? assert.fail(`there was no checkpoint ${number}`)
    if (!digests.has(number) && wasGuestState(found, moment)) digests.set(number, digest)
    if (digests.get(number) !== digest) result.inconsistent = 1
  }
  const keptPoints = async () =>
    await Array.fromAsync(
      (await target.points(ID)).items,
      async ({ timeMs }) => (await target.pointAt(ID, timeMs)) ?? assert.fail('a listed point is missing'),
    )

  /** On the volumes as the kill has left them. */
  const checkPoints = async () => {
    if (mistake === 'undo logs are built again' && (await target.state(ID)).queuedLogs > 0) {
      const undo = join(directory, 'target-logs', ID, 'undo')
      const sequences = async (path: string) =>
        (await readdir(path).catch(() => [])).map(name => ({ name, sequence: Number.parseInt(name, 10) }))
      const queued = (await sequences(dirname(undo))).map(({ sequence }) => sequence)
      for (const { name, sequence } of await sequences(undo))
        if (sequence && queued.includes(sequence)) await rm(join(undo, name))
      await target.killWorker()
    }
    const points = await keptPoints()
    const content = points.length > 0 ? await hosts.readVolumes() : []
    for (const { commit: point, note } of points) {
      assert.equal(note, point.checkpoint)
      const restore = (copies: Record<string, string>) => target.restore({ replicaId: ID, point, copies }, { signal })
      compare(await hosts.onCopies(content, restore), Number(point.checkpoint))
      result.checkedPoints++
    }
  }

  const check = async () => {
    await checkPoints()
    const isSkipped = mistake === 'logs are not applied again' && writingPhase === 'apply'
    const { commit } = isSkipped ? await target.state(ID) : await target.apply(ID, signal)
    const number = Number(commit?.checkpoint ?? -1)
    assert(number >= acknowledged, `the acknowledged checkpoint ${acknowledged} is lost`)
    assert.equal(await target.note(ID), commit?.checkpoint)
    if (number > acknowledged) result.lostAcknowledgements++
    acknowledged = number
    if (commit === null) return void result.inFirstCopy++
    result.checked++
    compare(await hosts.readVolumes(), number)
  }

  /** Goes back to a random point for good. */
  const rewind = async () => {
    await checkPoints()
    const point = random.pick(await keptPoints())?.commit
    if (point === undefined) return
    await target.rewind(ID, point, signal)
    acknowledged = Number(point.checkpoint)
    assert.equal((await target.state(ID)).commit?.checkpoint, point.checkpoint)
  }

  let roundBeganAt = 0
  while (result.kills < kills && result.inconsistent === 0) {
    killing = undefined
    writingPhase = 'transfer'
    // Keeps the points of the last round.
    await target.expire(ID, roundBeganAt)
    roundBeganAt = Date.now()
    if (random.oneIn(25)) {
      await target.remove(ID)
      acknowledged = -1
      keyVolumeId = random.oneIn(2) ? KEY_VOLUME : undefined
    }
    // Leaves a log in the queue.
    if (random.oneIn(3)) await cycle()
    const phase = random.pick(PHASES) ?? 'transfer'
    const isAtTarget = phase === 'apply' || phase === 'rewind'
    const victim = random.pick(VICTIMS.filter(each => !isAtTarget || each.startsWith('target'))) ?? 'link'
    armed = { victim, phase, events: 1 + random.below(EVENTS[phase]), delayMs: random.below(7) }
    // Starts the worker, so that there is one to kill.
    await source.state(ID)
    await cycle()
    if (phase === 'rewind') await rewind()
    if (isAtTarget) {
      writingPhase = phase
      await survives(target.apply(ID, signal))
    }
    armed = undefined
    await killing
    await check()
  }
  return { ...result, cycles: moments.length, guestWrites: guest.written }
}
