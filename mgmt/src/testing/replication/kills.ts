import assert from 'node:assert/strict'
import { mkdtempDisposable } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { FRAME } from '../../disaster-recovery/replication/engine/frames.ts'
import { randomFrom } from '../simulation/random.ts'
import { guestHistory, type Moment } from './guest.ts'
import { testLink } from './link.ts'
import { localHosts, REPLICA_DISKS } from './local-hosts.ts'
import { startSourceQemu } from './source-qemu.ts'

const VICTIMS = ['source worker', 'source host', 'link', 'target worker', 'target host'] as const
type Victim = (typeof VICTIMS)[number]

/** A kill follows one of the first so many events of a phase: pieces of the stream, or requests to the volumes. */
const EVENTS = { transfer: 20, commit: 1, acknowledgement: 1, apply: 40 }
type Phase = keyof typeof EVENTS

/** Mistakes that the check has to find. */
export type Mistake = 'logs are not applied again' | 'the live disks are read'

const ID = 'replica'
const WRITES_PER_CYCLE = 30
const { signal } = new AbortController()

/**
 * Replicates a writing guest, and kills processes or cuts the link. After each kill, the replica has to be a state that
 * the guest was in at the capture, and no older than the last acknowledged one. The seed decides victims and events, but
 * not the timing of the processes.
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
    inconsistent: 0,
    inFirstCopy: 0,
    lostAcknowledgements: 0,
    byPhase: { transfer: 0, commit: 0, acknowledgement: 0, apply: 0 },
  }
  let [acknowledged, isApplying] = [-1, false]
  let armed: { victim: Victim; phase: Phase; events: number; delayMs: number } | undefined
  let killing: Promise<unknown> | undefined
  let link = testLink()

  const hosts = await localHosts(directory, { onVolumeRequest: () => note(isApplying ? 'apply' : 'transfer') })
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
    const commit = { checkpoint, capturedAt: new Date().toISOString(), disks: REPLICA_DISKS }
    const [isSent] = await Promise.all([
      survives(source.send(link.source, { checkpoint, base, sources }, { signal, verify: async () => note('commit') })),
      survives(target.receive(link.target, { ...commit, replicaId: ID, note: checkpoint }, signal)),
    ])
    await Promise.all([writing, killing])
    if (isSent) acknowledged = Number(checkpoint)
    if (qemu.isKilled()) qemu = await startSourceQemu(directory, guest)
    else await qemu.release()
  }

  const check = async () => {
    const { commit } =
      mistake === 'logs are not applied again' && isApplying ? await target.state(ID) : await target.apply(ID, signal)
    const number = Number(commit?.checkpoint ?? -1)
    assert(number >= acknowledged, `the acknowledged checkpoint ${acknowledged} is lost`)
    assert.equal(await target.note(ID), commit?.checkpoint)
    if (number > acknowledged) result.lostAcknowledgements++
    acknowledged = number
    const moment = moments[number]
    if (moment === undefined) return void result.inFirstCopy++
    result.checked++
    if (!wasGuestState(await hosts.readVolumes(), moment)) result.inconsistent++
  }

  while (result.kills < kills && result.inconsistent === 0) {
    killing = undefined
    isApplying = false
    if (random.oneIn(25)) {
      await target.remove(ID)
      acknowledged = -1
    }
    // Leaves a log in the queue.
    if (random.oneIn(3)) await cycle()
    const phase =
      random.pick<Phase>(['transfer', 'transfer', 'commit', 'acknowledgement', 'apply', 'apply']) ?? 'transfer'
    const victim = random.pick(VICTIMS.filter(each => phase !== 'apply' || each.startsWith('target'))) ?? 'link'
    armed = { victim, phase, events: 1 + random.below(EVENTS[phase]), delayMs: random.below(7) }
    // Starts the worker, so that there is one to kill.
    await source.state(ID)
    await cycle()
    isApplying = phase === 'apply'
    if (isApplying) await survives(target.apply(ID, signal))
    armed = undefined
    await killing
    await check()
  }
  return { ...result, cycles: moments.length, guestWrites: guest.written }
}
