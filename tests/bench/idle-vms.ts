import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { taskDone } from '../lib/tasks.ts'
import { uploadImage } from '../lib/upload.ts'
import { until } from '../lib/wait.ts'
import type { StageContext } from '../system/context.ts'

/** Starts that run at the same time. */
const PARALLEL = 2

/** A disk whose boot sector stops the timer and halts, so that an emulated guest costs next to nothing. */
function haltingDisk(): Buffer {
  const disk = Buffer.alloc(2 ** 20)
  const code = [
    [0xfa], // cli
    [0xb0, 0x30, 0xe6, 0x43], // the interval timer counts down once…
    [0xb0, 0x01, 0xe6, 0x40, 0xe6, 0x40], // …from 257
    [0xf4], // hlt
    [0xeb, 0xfd], // jmp to hlt
  ]
  disk.set(code.flat())
  disk.writeUInt16BE(0x55aa, 510)
  return disk
}

async function uploadHaltingDisk(context: StageContext): Promise<string> {
  const directory = mkdtempSync(join(tmpdir(), 'lqx-bench-'))
  try {
    const path = join(directory, 'halt.img')
    writeFileSync(path, haltingDisk())
    return (await uploadImage(context.api, { name: 'halt.img', kind: 'disk', path })).id
  } finally {
    rmSync(directory, { recursive: true })
  }
}

/** Creates and starts `count` VMs with a disk and an adapter each, and waits until all guests have halted. */
export async function startIdleVms(context: StageContext, count: number): Promise<void> {
  // The guests touch almost none of their memory.
  await context.api.change('PUT', '/api/v1/settings/memory', { limitPercent: null })
  const sourceImageId = await uploadHaltingDisk(context)
  const nics = [{ networkId: 'uplink' }]
  const names = Array.from({ length: count }, (_, index) => `idle-${index + 1}`)
  const startNext = async () => {
    for (let name = names.shift(); name !== undefined; name = names.shift()) {
      const body = { name, cpus: 1, memoryMiB: 64, firmware: 'bios', disks: [{ sizeGiB: 1, sourceImageId }], nics }
      const accepted = await context.api.post<{ taskId: string }>('/api/v1/vms', { ...body, start: true })
      await taskDone(context.api, accepted, context.taskMs)
    }
  }
  await Promise.all(Array.from({ length: PARALLEL }, startNext))
  const booted = `virsh -q domstats --list-running --block | grep -c 'block\\.[0-9]*\\.rd\\.reqs=[1-9]'`
  await until('all guests have read their disks', async () => Number(await context.run(booted)) >= count, {
    deadlineMs: context.taskMs,
    everyMs: 2000,
  })
}
