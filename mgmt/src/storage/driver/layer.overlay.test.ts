import { mkdtemp, readFile, rm, stat } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished, vi } from 'vitest'
import { createOverlay } from '../../system/disks/qemu-img.layers.ts'
import { info } from '../../system/disks/qemu-img.ts'
import { overlayCreator } from './layer.overlay.ts'

it('creates the files of many clones as qemu-img would, which creates only the first', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'lqx-overlay-'))
  onTestFinished(() => rm(directory, { recursive: true }))
  const [first = '', second = '', other = ''] = ['1', '2', '3'].map(name => join(directory, name))
  const tool = vi.fn(createOverlay)
  const make = overlayCreator(tool)
  const base = { path: '/srv/local/volumes/base.qcow2', format: 'qcow2' } as const
  await make(first, base, 100 * 2 ** 30)
  await make(second, base, 100 * 2 ** 30)
  expect(tool).toHaveBeenCalledTimes(1)
  expect(await readFile(second)).toEqual(await readFile(first))
  expect((await stat(second)).blocks).toBeLessThanOrEqual((await stat(first)).blocks)
  await expect(make(second, base, 100 * 2 ** 30)).rejects.toMatchObject({ code: 'EEXIST' })

  await make(other, base, 2 ** 30)
  expect(await info(other, 'qcow2')).toMatchObject({ virtualSizeBytes: 2 ** 30, refersToOtherFiles: true })
})
