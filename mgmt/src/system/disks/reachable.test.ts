import { mkdir, mkdtemp, mkdtempDisposable, rm, symlink, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, it } from 'vitest'
import { isReachable } from './reachable.ts'
import { workingPaths } from './scsi.ts'
import { hasItsDisks } from './stack.sysfs.ts'

it('a disk is reachable while one path to it works, and one without a state or with another name is', async () => {
  const root = await mkdtemp(join(tmpdir(), 'lqx-blocks-'))
  const state = async (disk: string, text: string) => {
    await mkdir(join(root, disk, 'device'), { recursive: true })
    await writeFile(join(root, disk, 'device/state'), `${text}\n`)
  }
  try {
    for (const name of ['dm-3', 'vda']) {
      await mkdir(join(root, name, 'slaves'), { recursive: true })
      await writeFile(join(root, `dev-${name}`), '')
    }
    // As udev links a multipath name to its device.
    await mkdir(join(root, 'dev'))
    await writeFile(join(root, 'dev/dm-3'), '')
    await symlink(join(root, 'dev/dm-3'), join(root, 'san'))
    for (const disk of ['sdb', 'sdc']) await mkdir(join(root, 'dm-3/slaves', disk))
    const san = () => isReachable(join(root, 'san'), root)
    await state('sdb', 'blocked')
    await state('sdc', 'running')
    expect(await san()).toBe(true)
    await state('sdc', 'transport-offline')
    expect(await san()).toBe(false)
    expect(await isReachable(join(root, 'vda'), root)).toBe(true)
    expect(await isReachable(join(root, 'gone'), root)).toBe(true)
  } finally {
    await rm(root, { recursive: true })
  }
})

it('dead paths are seen below any stack of devices', async () => {
  await using directory = await mkdtempDisposable(join(tmpdir(), 'lqx-blocks-'))
  const root = directory.path
  const write = async (path: string, text: string) => {
    await mkdir(dirname(join(root, path)), { recursive: true })
    await writeFile(join(root, path), `${text}\n`)
  }
  const stack = async (name: string, uuid: string, ...below: string[]) => {
    await write(`${name}/dm/uuid`, uuid)
    for (const each of below) await write(`${name}/slaves/${each}`, '')
  }
  await stack('san', 'mpath-36001', 'sdb', 'sdc')
  await stack('encrypted', 'CRYPT-LUKS2-1', 'san')
  await stack('partition', 'part1-mpath-36001', 'san')
  await stack('on-sdd1', 'CRYPT-LUKS2-2', 'sdd1')
  await stack('volume', 'LVM-1', 'encrypted', 'on-sdd1')
  await stack('mirror', '', 'encrypted', 'on-sdd1')
  await write('sdd/sdd1/partition', '1')
  await symlink(join(root, 'sdd/sdd1'), join(root, 'sdd1'))
  const reachableWith = async (...working: string[]) => {
    for (const disk of ['sdb', 'sdc', 'sdd'])
      await write(`${disk}/device/state`, working.includes(disk) ? 'running' : 'transport-offline')
    const found = []
    for (const name of ['encrypted', 'partition', 'on-sdd1', 'volume', 'mirror'])
      if (await isReachable(join(root, name), root)) found.push(name)
    return found
  }
  expect(await reachableWith()).toEqual([])
  expect(await reachableWith('sdd')).toEqual(['on-sdd1', 'mirror'])
  expect(await reachableWith('sdc')).toEqual(['encrypted', 'partition', 'mirror'])
  expect(await reachableWith('sdc', 'sdd')).toHaveLength(5)
  expect(await workingPaths(join(root, 'encrypted'), root)).toEqual(['sdc'])
  expect(await workingPaths(join(root, 'partition'), root)).toEqual([])
})

it('a mapped device has its disk until that is disconnected', async () => {
  await using directory = await mkdtempDisposable(join(tmpdir(), 'lqx-blocks-'))
  const at = (path: string) => join(directory.path, path)
  for (const path of ['dm-3/slaves', 'sdb']) await mkdir(at(path), { recursive: true })
  await symlink(at('sdb'), at('dm-3/slaves/sdb'))
  await symlink(at('dm-3'), at('unlocked'))
  const has = (name: string) => hasItsDisks(at(name), directory.path)
  expect([await has('unlocked'), await has('locked')]).toEqual([true, false])
  await rm(at('sdb'), { recursive: true })
  expect(await has('unlocked')).toBe(false)
})
