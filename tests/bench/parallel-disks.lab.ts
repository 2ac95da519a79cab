import { randomBytes } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { it, onTestFinished } from 'vitest'
import { onContainer } from '../containers/lab/suite.ts'
import { createWave, MIB, startMappedSource } from '../containers/lab/waves.ts'
import type { StageContext } from '../system/context.ts'
import { DISK_MIB, DISKS, RESULT, STREAM_MIB_PER_SECOND } from './parallel-disks.ts'

function copyStage(context: StageContext): void {
  it('is measured', async () => {
    const peer = await startMappedSource(context)
    onTestFinished(peer.close)
    const vm = await peer.addVm({ name: 'large', disks: Array(DISKS).fill(DISK_MIB * MIB), power: 'off' })
    for (const disk of vm.disks) disk.write(0, randomBytes(disk.sizeBytes))
    peer.faults.bytesPerSecond = STREAM_MIB_PER_SECOND * MIB
    const wave = await createWave(context, vm, {})
    const began = performance.now()
    await wave.done('copy')
    writeFileSync(RESULT, JSON.stringify((performance.now() - began) / 1000))
  })
}

onContainer({ title: 'the copy of a VM with four disks', name: 'bench-disks', stages: [copyStage] })
