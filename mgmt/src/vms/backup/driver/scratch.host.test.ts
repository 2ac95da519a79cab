import { mkdtempDisposable, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { newId } from '../../../core/lib/id.ts'
import { exec } from '../../../system/exec.ts'
import { testSpec } from '../../../testing/domain-spec.ts'
import { createLibvirtDriver } from '../../libvirt/vm.driver.libvirt.ts'
import { dirtyRanges } from './dirty-ranges.ts'

const MARKER = Buffer.alloc(512, 0x4d)

test.each([false, true])(
  'overwritten blocks are captured, and readable on the system disk unless they are encrypted: %s',
  { timeout: 240_000 },
  async isEncrypted => {
    await using directory = await mkdtempDisposable('/var/lib/libvirt/images/scratch-')
    await exec('chmod', ['711', directory.path])
    const file = { path: join(directory.path, 'disk.qcow2'), format: 'qcow2' } as const
    await exec('qemu-img', ['create', '-q', '-f', 'qcow2', file.path, '64M'])
    await exec('qemu-io', ['-c', 'write -P 0x4d 1M 1M', file.path])
    const [id, disk] = [newId(), { id: newId(), bus: 'virtio' } as const]
    const config = { firmware: 'bios', hardwareVirtualisation: false, memoryMiB: 128, cpus: 1 } as const
    const spec = testSpec(
      { ...config, disks: [{ ...disk, volumeId: newId() }], nics: [], cdromImageId: null },
      { id, name: `scratch-${isEncrypted}`, disks: [{ ...disk, ...file }], nics: [], cdromPath: null },
    )
    const driver = createLibvirtDriver()
    await driver.define(spec)
    try {
      await driver.act(id, 'start')
      const write = (what: string) =>
        exec('virsh', [
          'qemu-monitor-command',
          id,
          '--hmp',
          `qemu-io -d /machine/peripheral/ua-disk-${disk.id}/virtio-backend "write ${what}"`,
        ])
      const capture = (checkpoint: string, since?: string) =>
        driver.backups.capture(id, [{ id: disk.id, name: 'disk', file }], {
          checkpoint,
          since: since === undefined ? undefined : { name: since, sizes: { disk: 64 * 2 ** 20 } },
          isEncrypted,
          prepare: async () => {},
          around: begin => begin(),
        })

      const { sources, verify } = await capture('lqx-backup-one')
      await write('-P 1 1M 1M')
      const scratch = await readFile(`/srv/local/backup-scratch/libvirt-${id}/disk.qcow2`)
      expect(scratch.length).toBeGreaterThan(2 ** 20)
      expect(scratch.includes(MARKER)).toBe(!isEncrypted)
      const uri = `nbd+unix:///disk?socket=${sources[0]?.socket}`
      await exec('qemu-io', ['-r', '-f', 'raw', '-c', 'read -P 0x4d 1M 1M', uri])
      await verify()
      await driver.backups.release(id)

      const [next] = (await capture('lqx-backup-two', 'lqx-backup-one')).sources
      expect(next && (await dirtyRanges(next))).toMatchObject([{ offset: 2 ** 20, length: 2 ** 20 }])
    } finally {
      await driver.backups.release(id)
      await driver.act(id, 'stop')
      await driver.undefine(id)
      await driver.close()
    }
  },
)
