import { mkdir, mkdtemp, rm, symlink } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { newId } from '../../core/lib/id.ts'
import { exec } from '../../system/exec.ts'
import type { LayerSelection } from '../volumes/layer.port.ts'
import { filesOwnedBy } from './layer.driver.ts'
import { createLayerFiles, type LayerPlaces, type LayerTool } from './layer.files.ts'

test('lists the files of a pool, of some volumes or of some chains, and never a link', async () => {
  const root = await mkdtemp(join(tmpdir(), 'lqx-layers-'))
  onTestFinished(() => rm(root, { recursive: true }))
  await mkdir(join(root, 'volumes'))
  const ids = { source: newId(), clone: newId(), other: newId() }
  const pathOf = (volume: keyof typeof ids, number = '') => join(root, 'volumes', `${ids[volume]}${number}.qcow2`)
  const create = (path: string, base?: string) =>
    exec('qemu-img', ['create', '-f', 'qcow2', ...(base ? ['-F', 'qcow2', '-b', base] : []), path, '1M'])
  await create(pathOf('source', '.1'))
  await create(pathOf('source', '.2'), pathOf('source', '.1'))
  await create(pathOf('clone', '.1'), pathOf('source', '.1'))
  await create(pathOf('clone', '.2'), pathOf('clone', '.1'))
  await create(pathOf('other'))
  await symlink(basename(pathOf('clone', '.2')), pathOf('clone'))
  const layers = createLayerFiles({ root } as LayerPlaces, {} as LayerTool)
  const listed = async (from?: LayerSelection) => new Set((await layers.list(from)).map(({ path }) => path))

  const chain = [pathOf('clone', '.2'), pathOf('clone', '.1'), pathOf('source', '.1')]
  expect(await listed()).toEqual(new Set([...chain, pathOf('source', '.2'), pathOf('other')]))
  expect(await listed({ volumeIds: [ids.clone] })).toEqual(new Set(chain))
  expect(await listed({ paths: [pathOf('clone', '.1')] })).toEqual(new Set(chain.slice(1)))
  expect((await filesOwnedBy(layers, [ids.clone])).map(({ volumeId }) => volumeId)).toEqual([ids.clone, ids.clone])
})
