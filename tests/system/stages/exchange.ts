import { createHash } from 'node:crypto'
import { mkdtemp, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { describe, expect, it } from 'vitest'
import type { Upload } from '../../../mgmt/src/storage/storage.schema.ts'
import { exec } from '../../../mgmt/src/system/exec.ts'
import { fileServer } from '../../../mgmt/src/testing/file-server.ts'
import type { ConsoleClient } from '../../lib/console.ts'
import { GUESTS } from '../../lib/paths.ts'
import { taskDone } from '../../lib/tasks.ts'
import { sendBytes } from '../../lib/upload.ts'
import { type StageContext, TASK_MS } from '../context.ts'
import { guestConsole } from '../guest-console.ts'

/** The address at which the appliance reaches the machine of the tests. */
const TESTS_HOST = '10.0.2.2'

/** Behind the system of the guest, which is on the same disk. */
const WRITE = 'sh dd if=/dev/urandom of=/dev/vda bs=1M seek=700 count=8 conv=fsync; echo written'
const SUM_WRITTEN = 'sh echo 3 >/proc/sys/vm/drop_caches; dd if=/dev/vda bs=1M skip=700 count=8 2>/dev/null | sha256sum'

/** The guest's disk as another product would have saved it, compressed. */
export async function foreignDisk(): Promise<Buffer> {
  const directory = await mkdtemp(join(tmpdir(), 'lqx-exchange-'))
  try {
    const path = join(directory, 'guest.vmdk')
    await exec('qemu-img', ['convert', '-f', 'qcow2', '-O', 'vmdk', GUESTS.disk, path])
    return gzipSync(await readFile(path), { level: 1 })
  } finally {
    await rm(directory, { recursive: true })
  }
}

/** Disks from other products and downloads, and VMs that are exported and imported again. */
export function exchangeStage(context: StageContext): void {
  const settings = '/api/v1/settings/downloads'
  const done = async (accepted: { taskId: string }) => void (await taskDone(context.api, accepted, TASK_MS))

  describe('images and VMs from other products', () => {
    it('an image is downloaded, unpacked and converted', async () => {
      const content = await foreignDisk()
      const sum = `${createHash('sha512').update(content).digest('hex')}  guest.vmdk.gz\n`
      const served = { content, breaks: [1_000_000] }
      await using server = await fileServer({ '/guest.vmdk.gz': served, '/SHA512SUMS': { content: Buffer.from(sum) } })
      await context.api.change('PUT', settings, { allowPrivateAddresses: true })
      const url = `http://${TESTS_HOST}:${server.port}/guest.vmdk.gz`
      await done(await context.api.post('/api/v1/images/actions/import', { name: 'downloaded', url }))
      await context.api.change('PUT', settings, { allowPrivateAddresses: false })
      const [image, original] = [await context.image('downloaded'), await context.image('guest-disk')]
      expect(image.state).toMatchObject({ kind: 'disk', format: 'qcow2' })
      await context.run(`qemu-img compare /srv/local/images/${image.id}.img /srv/local/images/${original.id}.img`)
    }, 300_000)

    it('a VM is exported and imported again, with what its guest wrote', async () => {
      const image = await context.image('downloaded')
      const before = await context.poolFiles()
      const disks = [{ sizeGiB: 1, imageId: image.id, bus: 'virtio' as const }]
      const vm = await context.createVm({ name: 'leaving', disks, start: true })
      const sumOf = async (serial: ConsoleClient) => (await serial.command(SUM_WRITTEN, /\b[0-9a-f]{64}\b/, TASK_MS))[0]
      using original = await guestConsole(context, vm)
      await original.command(WRITE, /\nwritten/, TASK_MS)
      const written = await sumOf(original)
      await context.act(vm.id, 'stop')
      const accepted = await context.api.post<{ taskId: string; resourceId: string }>(
        `/api/v1/vms/${vm.id}/actions/export`,
      )
      await done(accepted)
      const made = `/api/v1/exports/${accepted.resourceId}`
      const { bytes } = await context.api.call('GET', `${made}/content`, { timeoutMs: TASK_MS })
      // The descriptor of the VMDK file is a marker that is not compressed.
      expect(bytes.includes('createType="streamOptimized"')).toBe(true)
      expect(await context.run('ls /srv/local/uploads')).not.toBe('')
      expect(await context.run('grep -rl streamOptimized /srv/local/uploads || true')).toBe('')
      await context.api.call('DELETE', made)

      const upload = { name: 'leaving.ova', sizeBytes: bytes.length }
      const { id } = await context.api.post<Upload>('/api/v1/uploads', upload)
      await sendBytes(context.api, id, bytes)
      await done(await context.api.post('/api/v1/vms/actions/import', { uploadId: id, name: 'back' }))
      const back = await context.vm('back')
      const [first, second] = [vm, back].map(({ config }) => `/srv/local/volumes/${config.disks[0]?.volumeId}.qcow2`)
      await context.run(`qemu-img compare ${first} ${second}`)
      await context.act(back.id, 'start')
      using serial = await guestConsole(context, back)
      expect(await sumOf(serial)).toBe(written)
      await context.act(back.id, 'stop')
      for (const each of [vm, back]) await context.deleteVm(each.id)
      expect(await context.poolFiles()).toEqual(before)
      await context.api.change('DELETE', `/api/v1/images/${image.id}`)
    }, 400_000)
  })
}
