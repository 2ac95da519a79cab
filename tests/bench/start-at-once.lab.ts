import { writeFileSync } from 'node:fs'
import { expect, it, onTestFinished } from 'vitest'
import { onContainer } from '../containers/lab/suite.ts'
import { addGuest, createWave, MIB, startMappedSource } from '../containers/lab/waves.ts'
import type { VspherePeer } from '../lib/vsphere/peer.ts'
import type { StageContext } from '../system/context.ts'
import { guestConsole } from '../system/guest-console.ts'
import { type InstantStart, RESULT } from './start-at-once.ts'

async function measure(
  context: StageContext,
  peer: VspherePeer,
  dataGiB: number,
  number: number,
): Promise<InstantStart> {
  const source = await addGuest(peer, `with-${dataGiB}`, number, dataGiB * 1024 * MIB)
  const wave = await createWave(context, source, { method: 'instant' })
  const began = performance.now()
  const seconds = () => (performance.now() - began) / 1000
  await wave.ask('cut-over')
  await wave.until('it runs', ({ step }) => step?.includes('while the VM runs'))
  const running = seconds()
  expect(await context.virsh(`domstate ${source.name}`)).toBe('running')
  using _serial = await guestConsole(context, await context.vm(source.name))
  const prompt = seconds()
  await wave.done('return', { force: true })
  return { dataGiB, running, prompt }
}

function startStage(context: StageContext): void {
  it('is measured with a small and a large disk', async () => {
    const peer = await startMappedSource(context)
    onTestFinished(peer.close)
    writeFileSync(RESULT, JSON.stringify([await measure(context, peer, 1, 61), await measure(context, peer, 2048, 62)]))
  })
}

onContainer({ title: 'a VM that starts at once', name: 'bench-cutover', stages: [startStage] })
