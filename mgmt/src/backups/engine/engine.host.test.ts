import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, expect, it, onTestFinished } from 'vitest'
import { Config } from '../../config.ts'
import { exec } from '../../system/exec.ts'
import { digestOfExport, MIB, NEVER, restoredDigest, TestDisk } from '../../testing/backups/disk.ts'
import { cheapRepository, failed } from '../../testing/backups/repository.ts'
import { engineContract } from './engine.contract.ts'
import { createBackupEngine } from './index.ts'

const directory = mkdtempSync('/srv/local/contract-')
const engine = createBackupEngine({ config: Config.parse({}), sim: undefined })
afterAll(() => rmSync(directory, { recursive: true }))

engineContract(engine, directory)

it('serves QEMU and no other user from a confined unit, also after a restart', async () => {
  const path = join(directory, 'exported')
  const repository = await cheapRepository({ type: 'directory', path })
  const disk = await TestDisk.create(directory, 4 * MIB, MIB)
  const socket = await engine.startExport(
    repository,
    { id: 'a', backupId: (await disk.backUp(engine, repository)).id },
    NEVER,
  )
  onTestFinished(() => engine.stopExport('a'))
  const unit = 'limiquantix-backup-export-a.service'
  await exec('systemctl', ['restart', unit])
  expect(await digestOfExport(socket)).toBe(disk.digest)

  const openAs = (user: string, group: string) =>
    exec('setpriv', [
      `--reuid=${user}`,
      `--regid=${group}`,
      '--clear-groups',
      'qemu-img',
      'info',
      `nbd+unix:///vda?socket=${socket}`,
    ])
  await openAs('libvirt-qemu', 'libvirt-qemu')
  await expect(openAs('nobody', 'nogroup')).rejects.toThrow('Permission denied')

  const { stdout } = await exec('systemctl', ['show', unit])
  expect(stdout).not.toContain('battery')
  const root = `/proc/${/^MainPID=(\d+)/m.exec(stdout)?.[1]}/root`
  await writeFile(join(root, path, 'inside'), '')
  await expect(writeFile(join(root, directory, 'outside'), '')).rejects.toThrow('EROFS')
})

it('reports a full target, still restores from it, and can free it', async () => {
  const mountPoint = join(directory, 'small')
  mkdirSync(mountPoint)
  await exec('mount', ['-t', 'tmpfs', '-o', 'size=8m', 'tmpfs', mountPoint])
  onTestFinished(async () => void (await exec('umount', [mountPoint])))
  const repository = await cheapRepository({ type: 'directory', path: join(mountPoint, 'backups') })
  const [first, second] = [await TestDisk.create(directory, 5 * MIB), await TestDisk.create(directory, 5 * MIB)]
  const { id } = await first.backUp(engine, repository)
  expect(await failed(second.backUp(engine, repository))).toBe('full')

  await expect(writeFile(join(mountPoint, 'other'), Buffer.alloc(8 * MIB))).rejects.toThrow('ENOSPC')
  expect(await failed(second.backUp(engine, repository))).toBe('full')
  expect(await restoredDigest(engine, repository, id)).toBe(first.digest)
  rmSync(join(mountPoint, 'other'))

  await engine.forget(repository, [id], NEVER)
  await engine.prune(repository, {}, NEVER)
  await second.backUp(engine, repository)
})
