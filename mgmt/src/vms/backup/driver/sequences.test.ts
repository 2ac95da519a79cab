import { hash } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, it, onTestFailed, onTestFinished } from 'vitest'
import { layersWithChanges } from '../../../storage/tracking/checkpoint.rules.ts'
import { removeBitmap, storedLayers } from '../../../system/disks/qemu-img.bitmaps.ts'
import { commit, createOverlay } from '../../../system/disks/qemu-img.layers.ts'
import { createQcow2, info } from '../../../system/disks/qemu-img.ts'
import { exec } from '../../../system/exec.ts'
import { TestChain } from '../../../testing/backups/chain.ts'
import { backupRequest, KIB, MIB, NEVER } from '../../../testing/backups/disk.ts'
import { localEngine } from '../../../testing/backups/local-engine.ts'
import { cheapRepository } from '../../../testing/backups/repository.ts'
import { randomFrom } from '../../../testing/simulation/random.ts'
import { changesOfDisks } from './changes.ts'
import { serveClosedDisk } from './closed-disk.ts'

/** Without libvirt, which makes it cheap. The container test `backups` runs a few sequences on a VM. */

const SEQUENCES = Number(process.env.SEQUENCES ?? 50)
const SEED = Number(process.env.SEED ?? 1)
const STANDBY_EVERY = 10

it(`restic reads each backup, and a standby follows, in ${SEQUENCES} random sequences of the seed ${SEED}`, {
  timeout: SEQUENCES * 20_000,
}, async () => {
  const local = await localEngine()
  onTestFinished(() => local.close())
  const { engine, directory } = local
  const repository = await cheapRepository({ type: 'directory', path: join(directory, 'repository') })
  const chain = await TestChain.create(directory, 4 * MIB)
  const random = randomFrom(SEED)
  const history: string[] = []
  onTestFailed(() => console.log(history.join(', ')))

  let since: { name: string; sizeBytes: number; backupId: string } | undefined
  const backUp = async (checkpoint: string) => {
    const { file, content } = chain
    const layers = await storedLayers(file)
    const changed = since ? layersWithChanges(layers, since.name, since.sizeBytes) : []
    const [socket, sizeBytes] = [join(directory, `${checkpoint}.sock`), content.length]
    const source = { name: 'vda', exportName: 'vda', socket, sizeBytes, bitmap: changed[0] && since?.name }
    const server = await serveClosedDisk(file, source, { changed, checkpoint })
    const request = backupRequest({ disks: [source], parentId: since?.backupId })
    const { backup, incremental } = await engine.backup(repository, request, NEVER).finally(server.stop)
    for (const { name } of layers[0]?.bitmaps ?? []) await removeBitmap(file.path, name)
    since = { name: checkpoint, sizeBytes, backupId: backup.id }
    history.push(incremental ? 'incremental backup' : 'full backup')
    expect(await local.dumpedDigest(repository, backup.id)).toBe(hash('sha256', content))
    return backup.id
  }

  const base = { path: join(directory, 'standby.qcow2'), format: 'qcow2' } as const
  await createQcow2(base.path, chain.content.length, NEVER.signal)
  let sinceId: string | undefined
  const updateStandby = async (backupId: string) => {
    const overlay = { ...base, path: join(directory, 'overlay.qcow2') }
    const socket = await engine.startExport(repository, { id: 'standby', backupId, sinceId }, NEVER)
    await createOverlay(overlay.path, base, (await info(base.path, base.format)).virtualSizeBytes)
    const changes = { socket, name: 'vda', sizeBytes: chain.content.length }
    await changesOfDisks.writeChanges(changes, { base, overlay }, { ...NEVER, progress: () => {} })
    await engine.stopExport('standby')
    // Twice, as after a crash.
    for (const _ of [1, 2]) await commit(overlay.path, base.path, () => {}, NEVER.signal)
    sinceId = backupId
    await exec('qemu-img', ['convert', '-f', 'qcow2', base.path, `${base.path}.raw`])
    expect((await readFile(`${base.path}.raw`)).equals(chain.content)).toBe(true)
  }

  /** Whole sectors, across the borders of clusters and chunks. */
  const range = (maxBytes: number) =>
    [512 * random.below((chain.content.length - maxBytes) / 512), 512 * (1 + random.below(maxBytes / 512))] as const
  // By weight: most should leave the bitmap usable.
  const operations: [string, number, () => Promise<void>][] = [
    ['discard', 8, () => chain.discard(...range(MIB))],
    ['live snapshot', 5, () => chain.snapshot({ isLive: true })],
    ['live move', 3, () => chain.move({ isLive: true })],
    ['snapshot', 1, () => chain.snapshot({ isLive: false })],
    ['move', 1, () => chain.move({ isLive: false })],
    // Only a snapshot of the same size: a standby gets a new volume for a disk that has shrunk.
    ['revert', 1, () => chain.revert(chain.snapshots.findIndex(each => each.content.length === chain.content.length))],
    ['resize', 1, () => chain.grow(192 * KIB)],
    ['kill', 1, () => chain.writeAndDie(...range(64 * KIB))],
  ]
  const weighted = operations.flatMap(([name, weight, run]) => Array.from({ length: weight }, () => ({ name, run })))
  for (let sequence = 1; sequence <= SEQUENCES; sequence++) {
    for (let steps = 1 + random.below(3); steps > 0; steps--) {
      const { name, run } = random.pick(weighted) ?? expect.fail('there are no operations')
      history.push(name)
      await run()
      await chain.write(...range(64 * KIB))
    }
    const backupId = await backUp(`checkpoint-${sequence}`)
    if (sequence % STANDBY_EVERY === 0) await updateStandby(backupId)
  }
  await local.restic(repository, 'check', '--read-data', '--no-lock')
  expect(history.filter(each => each === 'incremental backup').length).toBeGreaterThan(SEQUENCES / 4)
  expect(operations.map(([name]) => name).filter(name => !history.includes(name))).toEqual([])
})
