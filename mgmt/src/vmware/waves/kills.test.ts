import { afterAll, beforeAll, expect, it } from 'vitest'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { newId } from '../../core/lib/id.ts'
import { deathAt } from '../../testing/death.ts'
import { guestWrites, type WaveSite, waveSite } from '../../testing/waves.ts'
import { cleanUpSource, copyAhead } from './copy.ts'
import { cutOver, returnToSource } from './cutover.ts'
import { type Job, openSubject } from './job.ts'
import { waveKind } from './wave.kind.ts'

const TEST_MS = 900_000
let t: WaveSite

beforeAll(async () => {
  t = await waveSite(250)
})
afterAll(() => t.close())

/** A job whose changes to the store, to storage, to VMs and to VMware are counted. No scheduler knows of it. */
async function mortalJob(waveId: string, { killable }: ReturnType<typeof deathAt>): Promise<Job> {
  const { context } = t.deps().features.vmware.service.waves
  const wave = (await readKind(context.core.store, waveKind).get(waveId)) ?? expect.fail('there is no wave')
  await t.send('DELETE', `/import-waves/${waveId}`)
  const { signal } = new AbortController()
  const subject = await openSubject(context, wave, wave.config.vms[0] ?? expect.fail('it is empty'), signal)
  const nothing = async () => {}
  return {
    ...killable(subject, /^state$/),
    source: killable(subject.source, /^(vm|status|snapshots|changeIds|changedAreas|openFlatDisk)$/),
    storage: {
      ...killable(context.storage, /^(?!createVolume|deleteVolume)/),
      layers: killable(context.storage.layers, /^list$/),
    },
    vms: killable(context.vms, /^(exists|check)$/),
    task: { taskId: newId(), signal, log: nothing, progress: nothing, unlock: nothing },
    step: nothing,
    retrying: nothing,
    received: nothing,
    pace: nothing,
    requireWindow: nothing,
    awaitTurn: nothing,
    leaveLane: nothing,
  }
}

/** Copies, cuts over and returns one VM whose guest writes whenever it runs. False if that ends before `moment`. */
async function killAt(moment: number, method: string, isStartedMeanwhile: boolean): Promise<boolean> {
  const source = t.take()
  const death = deathAt()
  const job = await mortalJob((await t.createWave([source], { method })).id, death)
  const request = {
    requestor: 'test',
    at: new Date().toISOString(),
    taskId: newId(),
    start: false,
    shutdownSeconds: 60,
  }
  let isKilled = false
  t.estate.before = () => source.facts.power === 'on' && guestWrites(source)
  death.killAt(moment)

  const survive = async (work: () => Promise<void>) => {
    if (isKilled) return await work()
    isKilled = await Promise.race([work().then(() => false), death.died.then(() => true)])
    if (!isKilled) return
    // The killed call never returns, so nothing that it has begun is undone.
    death.state.dies = Number.POSITIVE_INFINITY
    if (isStartedMeanwhile && source.leases.size === 0 && !job.vms.exists(job.state().cutover?.vmId ?? ''))
      source.facts.power = 'on'
    await cleanUpSource(job)
    await work()
  }

  if (method === 'warm') await survive(() => copyAhead(job, request.at))
  await survive(() => cutOver(job, { ...request, action: 'cut-over' }))
  await t.expectCutOver(source, 'off')
  expect(source.facts.nics).toMatchObject([{ startsConnected: false }])
  await survive(() => returnToSource(job, { ...request, action: 'return', start: true }))
  expect(source.facts).toMatchObject({ power: 'on', notes: 'Ask Ann', nics: [{ startsConnected: true }] })
  await t.deps().core.tasks.wait((await t.send('DELETE', `/vms/${source.facts.name}?deleteVolumes=true`)).taskId)
  expect([(await t.send('GET', '/vms')).items, (await t.send('GET', '/volumes')).items]).toEqual([[], []])
  return isKilled
}

it.each([
  ['cold', 'left alone'],
  ['cold', 'powered on'],
  ['warm', 'powered on'],
])(
  'a %s import that is killed before or after any change ends with the bytes of a source that is %s meanwhile',
  async (method, meanwhile) => {
    let moment = 1
    while (await killAt(moment, method, meanwhile === 'powered on')) moment += 1
    expect(moment).toBeGreaterThan(40)
  },
  TEST_MS,
)
