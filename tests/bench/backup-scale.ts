import { randomBytes } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { BlobIndex } from '../../mgmt/src/backups/engine/repository/blob-index.ts'
import { BlobWriter } from '../../mgmt/src/backups/engine/repository/blob-writer.ts'
import type { OpenRepository } from '../../mgmt/src/backups/engine/repository/repository.ts'
import { snapshotOf } from '../../mgmt/src/backups/engine/repository/snapshot.rules.ts'
import { ChunkList } from '../../mgmt/src/backups/engine/repository/tree.ts'
import { exec } from '../../mgmt/src/system/exec.ts'
import { backupRequest, exportQcow2, NEVER } from '../../mgmt/src/testing/backups/disk.ts'
import type { LocalEngine } from '../../mgmt/src/testing/backups/local-engine.ts'
import { cheapRepository, opened } from '../../mgmt/src/testing/backups/repository.ts'
import { type Figure, figure } from './goals.ts'
import { sized } from './scale.ts'

const CHUNKS = sized(2 ** 20, 2 ** 10)
const CHUNK_BYTES = 256 * 1024
const CHANGED_MIB = sized(256, 4)
const DISK = { kind: 'disk', name: 'vda', sizeBytes: CHUNKS * CHUNK_BYTES, chunkBytes: CHUNK_BYTES } as const
/** About as large as the index files that restic writes. */
const [BLOBS_PER_PACK, PACKS_PER_INDEX] = [128, 390]

/** Makes each worker leave its status, with its peak memory, beside its script. */
export const RECORD_MEMORY = `process.on('exit', () => {
  const fs = require('node:fs')
  fs.writeFileSync(__dirname + '/status', fs.readFileSync('/proc/self/status'))
});`

export const peakMiB = ({ directory }: LocalEngine): number =>
  Number(/VmHWM:\s+(\d+)/.exec(readFileSync(join(directory, 'status'), 'utf8'))?.[1]) / 1024

/** Indexes a disk of random chunks. Their packs do not exist, since a backup never reads them. */
async function indexDisk(repository: OpenRepository): Promise<ChunkList> {
  const list = new ChunkList(DISK.sizeBytes, CHUNK_BYTES)
  const packs: object[] = []
  for (let chunk = 0; chunk < CHUNKS;) {
    const ids = randomBytes(32 * BLOBS_PER_PACK)
    const blobs = Array.from({ length: BLOBS_PER_PACK }, (_, at) => {
      const id = ids.toString('hex', 32 * at, 32 * (at + 1))
      list.set(chunk++, id)
      return { id, type: 'data', offset: at * 131_000, length: 131_000, uncompressed_length: CHUNK_BYTES }
    })
    packs.push({ id: randomBytes(32).toString('hex'), blobs })
    if (packs.length === PACKS_PER_INDEX || chunk === CHUNKS) await repository.save('index', { packs: packs.splice(0) })
  }
  return list
}

async function syntheticBackup(repository: OpenRepository): Promise<string> {
  using index = new BlobIndex(repository, ':memory:')
  const request = { ...backupRequest(), addedBytes: 0 }
  const tree = await new BlobWriter(repository, index).finish(
    new Map([['vda.raw', await indexDisk(repository)]]),
    request.time,
  )
  return await repository.save('snapshots', snapshotOf(request, [DISK], tree))
}

/** A full disk of 256 GiB, in repositories of two sizes. Its changes are the first 256 MiB of the file `data`. */
export async function backupsAtScale(local: LocalEngine, data: string): Promise<Figure[]> {
  const repository = await cheapRepository({ type: 'directory', path: join(local.directory, 'large') })
  const files = await opened(repository)
  const parentId = await syntheticBackup(files)
  const path = join(local.directory, 'large.qcow2')
  await exec('qemu-img', ['create', '-f', 'qcow2', path, `${DISK.sizeBytes}`])
  await exec('qemu-img', ['bitmap', '--add', path, 'changed'])
  const figures: Figure[] = []
  let indexed = 1
  for (const times of [1, 10]) {
    for (; indexed < times; indexed++) await indexDisk(files)
    // Shifted, so that its chunks are new each time.
    await exec('qemu-io', ['-t', 'unsafe', '-c', `write -s ${data} ${times * 4096} ${CHANGED_MIB}M`, path])
    await using exported = await exportQcow2(path)
    const engine = local.host(`host-${times}`)
    const request = backupRequest({ parentId, disks: [{ ...exported.source, sizeBytes: DISK.sizeBytes }] })
    const { backup, incremental } = await engine.backup(repository, request, NEVER)
    if (!incremental) throw new Error('the backup did not use its parent')
    const among = `${times === 1 ? '' : `${times} × `}2^20 chunks in the repository`
    const note = 'a full disk of 256 GiB with 256 MiB of changes; synthetic index, not yet cached'
    figures.push(
      figure(
        {
          key: `backups.memory.${times}`,
          what: `peak memory of a backup, ${among}`,
          goal: '≤ 256 MiB',
          unit: 'MiB',
          note,
        },
        peakMiB(local),
        { atMost: 256 },
      ),
    )

    const begin = performance.now()
    const socket = await engine.startExport(repository, { id: 'large', backupId: backup.id }, NEVER)
    await exec('qemu-io', ['-r', '-f', 'raw', '-c', 'read 1M 4k', `nbd+unix:///vda?socket=${socket}`])
    const what = `first read from that backup, ${among}`
    figures.push(
      figure(
        { key: `backups.export.${times}`, what, goal: '≤ 10 s', unit: 's', note: 'index cached' },
        (performance.now() - begin) / 1000,
        { atMost: 10 },
      ),
    )
    await engine.stopExport('large')
  }
  return figures
}
