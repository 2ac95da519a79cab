import { randomBytes } from 'node:crypto'
import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Load, threadsFor } from '../../mgmt/src/backups/engine/threads/threads.rules.ts'
import { exec } from '../../mgmt/src/system/exec.ts'
import { backupRequest, exportQcow2, MIB, NEVER } from '../../mgmt/src/testing/backups/disk.ts'
import { type LocalEngine, localEngine } from '../../mgmt/src/testing/backups/local-engine.ts'
import { cheapRepository } from '../../mgmt/src/testing/backups/repository.ts'
import { sized } from './scale.ts'
import { costBetween, usageDuring } from './thread-usage.ts'

/** The larger one fills the buffers of each thread. */
const [SMALL, LARGE] = sized([128, 384], [1, 16])
const SLOW = { timeoutMs: 600_000 }

/** Random data at the start of a disk. The size of the disk decides that of its chunks. */
async function createDisk({ directory }: LocalEngine, mib: number, sizeBytes = mib * MIB) {
  const [raw, path] = [join(directory, `${mib}.raw`), join(directory, `${mib}-${sizeBytes}.qcow2`)]
  writeFileSync(raw, randomBytes(mib * MIB))
  await exec('qemu-img', ['convert', '-f', 'raw', '-O', 'qcow2', raw, path], SLOW)
  await exec('qemu-img', ['resize', path, `${sizeBytes}`])
  await exec('qemu-img', ['bitmap', '--add', path, 'changed'])
  rmSync(raw)
  return { path, sizeBytes }
}

type Disk = Awaited<ReturnType<typeof createDisk>>

async function backUp(local: LocalEngine, threads: number, { path, sizeBytes }: Disk) {
  const engine = local.host(`host-${threads}`, threads)
  const repository = await cheapRepository({ type: 'directory', path: `${path}-${threads}` })
  await using exported = await exportQcow2(path)
  const earlier = local.lastWorker()
  const processes = () => ({
    worker: local.lastWorker() === earlier ? [] : [local.lastWorker()?.pid ?? 0],
    'qemu-nbd': [exported.child.pid ?? 0],
  })
  const request = backupRequest({ disks: [{ ...exported.source, sizeBytes }] })
  let backupId = ''
  const usage = await usageDuring(processes, async () => {
    backupId = (await engine.backup(repository, request, NEVER)).backup.id
  })
  const restore = async (count: number) => {
    const engine = local.host(`host-${threads}`, count)
    const socket = await engine.startExport(repository, { id: 'bench', isCopied: true, backupId }, NEVER)
    const copy = ['convert', '-f', 'raw', '-O', 'qcow2', `nbd+unix:///vda?socket=${socket}`, `${path}.restored`]
    const restoring = await usageDuring(
      () => ({ worker: [local.lastWorker()?.pid ?? 0] }),
      () => exec('qemu-img', copy, SLOW),
    )
    await engine.stopExport('bench')
    await exec('qemu-img', ['compare', path, `${path}.restored`], SLOW)
    return restoring
  }
  return { usage, restore }
}

const threadsOn = (cpus: number, kind: Load['kind']) =>
  threadsFor({ kind, cpus, bytes: 2 ** 40, bytesPerSecond: undefined })

/** The engine with the threads that it has for a large disk on hosts with 1, 2 and 64 CPUs. */
export async function measureBackups() {
  const local = await localEngine()
  try {
    const [small, large] = [await createDisk(local, SMALL), await createDisk(local, LARGE)]
    const costsOn = async (cpus: number) => {
      const [count, openers] = [threadsOn(cpus, 'backup'), threadsOn(cpus, 'restore')]
      const [first, second] = [await backUp(local, count, small), await backUp(local, count, large)]
      return {
        backup: costBetween(first.usage, second.usage, LARGE - SMALL),
        restore: costBetween(await first.restore(openers), await second.restore(openers), LARGE - SMALL),
      }
    }
    const huge = await createDisk(local, LARGE, 2 * 2 ** 40)
    const peakOn = async (cpus: number) =>
      (await backUp(local, threadsOn(cpus, 'backup'), huge)).usage.peakMiB.worker ?? Number.NaN
    return {
      alone: await costsOn(1),
      ...(await costsOn(64)),
      peakMiB: { small: await peakOn(2), large: await peakOn(64) },
    }
  } finally {
    await local.close()
  }
}
