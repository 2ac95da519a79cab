import { readFile } from 'node:fs/promises'
import { inputsHash } from '../../image/inputs.ts'
import type { HostUpdate } from '../../mgmt/src/updates/host/update.schema.ts'
import { ApiClient } from '../lib/api.ts'
import { inRepo } from '../lib/paths.ts'
import { taskDone } from '../lib/tasks.ts'
import { until } from '../lib/wait.ts'
import { HOST_NAME, PASSWORD, StageContext } from '../system/context.ts'
import type { EmulatedMachine } from '../system/emulated-machine.ts'
import { makeGoodBundle } from '../system/update.images.ts'
import { RECORDING, type RecordingFacts } from './paths.ts'
import { Recorder } from './recorder.ts'

const STEP_MS = 900_000

const say = (text: string) => process.stderr.write(`==> ${text}\n`)

/** The existing recording, whatever its sources; undefined without one. */
export async function readRecording(): Promise<RecordingFacts | undefined> {
  const text = await readFile(RECORDING.facts, 'utf8').catch(() => undefined)
  return text === undefined ? undefined : (JSON.parse(text) as RecordingFacts)
}

/** The recording of an update built from the current sources, created again when there is none. */
export async function ensureRecording(): Promise<RecordingFacts> {
  const before = await readRecording()
  if (before?.inputs === (await inputsHash(inRepo('.')))) return before
  await record()
  const facts = await readRecording()
  if (facts === undefined) throw new Error('nothing was recorded')
  return facts
}

async function record(): Promise<void> {
  const bundle = await readFile(await makeGoodBundle())
  const recorder = await Recorder.prepare('powercut')
  const machine = await recorder.start('powercut')
  try {
    const context = new StageContext()
    context.machine = machine
    const api = await ApiClient.connect(machine.url, machine.fingerprint)
    context.api = api
    await api.login(PASSWORD)
    await recorder.promise(context)
    const host = (await api.get<{ items: { id: string }[] }>('/api/v1/hosts')).items[0]?.id ?? ''
    const path = `/api/v1/hosts/${host}/update`

    await recorder.mark('upload')
    say('uploading')
    const answer = await api.call('POST', `${path}/bundle`, { body: bundle, timeoutMs: STEP_MS })
    if (answer.status !== 200) throw new Error(`upload: ${answer.status} ${answer.bytes.toString()}`)
    await recorder.mark('install')
    say('installing')
    await taskDone(api, await api.post<{ taskId: string }>(`${path}/actions/install`, {}), STEP_MS)
    await recorder.mark('reboot')
    say('starting the new version')
    await api.post(`/api/v1/hosts/${host}/actions/reboot`, { confirmName: HOST_NAME })
    await until('the new version is kept', () => isKept(machine, path), { deadlineMs: STEP_MS, everyMs: 2_000 })
    await machine.appliance.stop()
    await recorder.mark('end')
    await recorder.keep()
  } catch (error) {
    await machine.saveArtifacts().catch(() => {})
    throw error
  } finally {
    await machine.off()
  }
}

async function isKept(machine: EmulatedMachine, path: string): Promise<boolean> {
  const api = await ApiClient.connect(machine.url, machine.fingerprint)
  await api.login(PASSWORD)
  return (await api.get<HostUpdate>(path)).last?.outcome === 'succeeded'
}
