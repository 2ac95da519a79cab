import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import type { SnapshotList } from '../../../mgmt/src/vms/snapshots/snapshot.schema.ts'
import type { ConsoleClient } from '../../lib/console.ts'
import { taskDone } from '../../lib/tasks.ts'
import { type StageContext, TASK_MS } from '../context.ts'
import { guestConsole } from '../guest-console.ts'
import { prepareTpm, readFromTpm, storeInTpm } from '../guest-tpm.ts'

/** Reads both disks again: data in the guest's memory proves nothing. */
const SUMS =
  'sh echo 3 >/proc/sys/vm/drop_caches; for d in vda vdb; do head -c 4194304 /dev/$d | sha256sum; done | sha256sum'
const SUM = /\b([0-9a-f]{64})\b/

/** A guest that compares the content of its disks, and of its TPM. */
export function snapshotsStage(context: StageContext): void {
  describe('snapshots of a running guest', () => {
    let vm: Vm
    const sums: (string | undefined)[] = []
    const path = () => `/api/v1/vms/${vm.id}/snapshots`
    const list = () => context.api.get<SnapshotList>(path())
    const done = async (accepted: Promise<{ taskId: string }>) => await taskDone(context.api, await accepted, TASK_MS)
    const remove = async (id: string | undefined) =>
      await done(context.api.call<{ taskId: string }>('DELETE', `${path()}/${id}`).then(answer => answer.body))
    /** Only at the prompt: a console begins with earlier output, including older checksums. */
    const ask = async (serial: ConsoleClient, command: string, answer: RegExp) =>
      (await serial.command(command, answer, TASK_MS))[1]
    const fill = async (serial: ConsoleClient) => {
      await ask(
        serial,
        'sh for d in vda vdb; do dd if=/dev/urandom of=/dev/$d bs=1M count=4 conv=fsync; done; echo filled',
        /\nfilled/,
      )
      return await ask(serial, SUMS, SUM)
    }

    beforeAll(async () => {
      const { id: cdromImageId } = await context.image('guest-iso')
      const disks = [1, 1].map(sizeGiB => ({ sizeGiB, imageId: null, bus: 'virtio' as const }))
      vm = await context.createVm({ name: 'remembers', memoryMiB: 128, cdromImageId, disks, tpm: true, start: true })
    })
    afterAll(async () => {
      await context.act(vm.id, 'stop').catch(() => {})
      await context.deleteVm(vm.id)
    })

    it('are taken with and without memory, and the guest continues', async () => {
      using serial = await guestConsole(context, vm)
      await prepareTpm(serial)
      await storeInTpm(serial, 'then')
      sums.push(await fill(serial))
      await ask(serial, 'sh echo before >/tmp/word; echo kept', /\nkept/)
      await done(context.api.post(path(), { name: 'with memory', memory: true }))
      await ask(serial, 'sh echo after >/tmp/word; echo kept', /\nkept/)
      await storeInTpm(serial, 'next')
      sums.push(await fill(serial))
      await done(context.api.post(path(), { name: 'disks only' }))
      sums.push(await fill(serial))
      const { items, currentId } = await list()
      expect(items.map(({ name, config }) => [name, config.memory, config.parentId])).toEqual([
        ['with memory', true, null],
        ['disks only', false, items[0]?.id],
      ])
      expect(currentId).toBe(items[1]?.id)
      // The file that an earlier version would open is the one that the guest writes to.
      for (const { volumeId } of vm.config.disks) {
        const file = await context.run(`readlink -f /srv/local/volumes/${volumeId}.qcow2`)
        expect(await context.virsh(`domblklist ${vm.id}`)).toContain(file)
      }
    }, 600_000)

    it('one is deleted while the guest runs, which does not notice it', async () => {
      const { items } = await list()
      await remove(items[1]?.id)
      using serial = await guestConsole(context, vm)
      expect(await ask(serial, SUMS, SUM)).toBe(sums[2])
      expect((await list()).currentId).toBe(items[0]?.id)
    }, 300_000)

    it('the guest continues where it was, with the disks of that time', async () => {
      const [first] = (await list()).items
      await done(context.api.post(`${path()}/${first?.id}/actions/revert`, { saveAs: 'the other way' }))
      using serial = await guestConsole(context, vm)
      expect(await ask(serial, 'sh echo word=$(cat /tmp/word)', /word=(\w+)\s/)).toBe('before')
      expect(await ask(serial, SUMS, SUM)).toBe(sums[0])
      expect(await readFromTpm(serial)).toBe('then')
    }, 600_000)

    it('all are deleted, and one file remains for each disk', async () => {
      for (const { id } of (await list()).items) await remove(id)
      using serial = await guestConsole(context, vm)
      expect(await ask(serial, SUMS, SUM)).toBe(sums[0])
      const files = (await context.poolFiles()).filter(file =>
        vm.config.disks.some(disk => file.includes(disk.volumeId)),
      )
      expect(files).toHaveLength(2)
      expect(await context.run('ls /srv/local/snapshots')).toBe('')
    }, 600_000)
  })
}
