import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { Backup } from '../../../mgmt/src/backups/catalog/backup.schema.ts'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import type { Volume } from '../../../mgmt/src/storage/storage.schema.ts'
import { GUESTS } from '../../lib/paths.ts'
import { taskEnd } from '../../lib/tasks.ts'
import { until } from '../../lib/wait.ts'
import type { BackupRequests } from '../backup-requests.ts'
import { guestConsole } from '../guest-console.ts'
import { guestImage } from '../guest-images.ts'
import { SERVICE, waitForRestart } from '../kill-service.ts'

const TOOLS = '/var/lib/slow-pull'
/** At full speed, the copy would be over before the test acts. */
const SLOW_VIRSH = `#!/bin/sh\\ncase "$*" in *blockpull*) set -- "$@" --bytes --bandwidth 100;; esac\\nexec ${TOOLS}/virsh "$@"\\n`

/** A guest boots from its backup. */
export function backupInstantStage(backups: BackupRequests): void {
  describe('a VM that is started from a backup', () => {
    const { context } = backups
    let original: Vm
    let backup: Backup
    let vm: Vm
    const fileOf = async ({ config }: Vm) =>
      (await context.api.get<Volume>(`/api/v1/volumes/${config.disks[0]?.volumeId}`)).state.files[0]
    const isPulling = (id: string) =>
      until('its disk is being copied', async () => /Pull/.test(await context.virsh(`blockjob ${id} vda --raw`)))
    const startInstantly = async (name: string) => {
      const began = performance.now()
      const accepted = await backups.startRestore(backup, { name, instant: true })
      await Promise.race([isPulling(accepted.resourceId), backups.done(accepted)])
      console.log(`${name} runs after ${Math.round(performance.now() - began)} ms`)
      vm = await backups.vm(accepted.resourceId)
      return accepted
    }
    const expectCompleteCopy = async () => {
      expect(await backups.leftovers()).toBe('')
      await context.run(`qemu-img compare ${await fileOf(original)} ${await fileOf(vm)}`)
      await backups.removeVm(vm.id)
    }

    beforeAll(async () => {
      const { id: imageId } = await guestImage(context, { name: 'guest-disk', kind: 'disk', path: GUESTS.disk })
      const nics = [{ networkId: (await context.network('nat')).id, model: 'virtio' as const }]
      const disks = [{ sizeGiB: 1, imageId, bus: 'virtio' as const }]
      original = await context.createVm({ name: 'guest', memoryMiB: 128, disks, nics })
      backup = await backups.backUp(original.id)
      await context.run(`mkdir ${TOOLS} && cp /usr/bin/virsh ${TOOLS} && printf '${SLOW_VIRSH}' >${TOOLS}/slow`)
      await context.run(`chmod +x ${TOOLS}/slow && mount --bind ${TOOLS}/slow /usr/bin/virsh`)
    })
    afterAll(async () => {
      await context.run('umount -l /usr/bin/virsh')
      await backups.removeVm(original.id)
    })

    it('leaves only a screenshot after a boot test', async () => {
      const inventory = async () => [await context.poolFiles(), await context.virsh('list --all --name')]
      const before = await inventory()
      const { status, screenshot } = await backups.bootTest(backup, 3)
      expect([status, screenshot.toString('latin1', 1, 4)]).toEqual(['unconfirmed', 'PNG'])
      expect([await inventory(), await backups.leftovers()]).toEqual([before, ''])
    })

    it('is completed when it stops during the copy', async () => {
      const accepted = await startInstantly('stopping')
      await context.virsh(`destroy ${vm.id}`)
      await backups.done(accepted)
      await expectCompleteCopy()
    })

    it('boots before its disk is copied, and stops when that is cancelled', async () => {
      const { taskId } = await startInstantly('instant')
      using serial = await guestConsole(context, vm)
      await serial.command('write AAAA', /stored/)
      await backups.post(`/tasks/${taskId}/actions/cancel`)
      expect((await taskEnd(context.api, taskId)).status).toBe('cancelled')
      expect((await backups.vm(vm.id)).state).toMatchObject({
        power: 'off',
        problem: expect.stringMatching(/incomplete/),
      })
    })

    it('continues at its next start, and keeps its writes through restarts of the service and the export', async () => {
      await backups.post(`/vms/${vm.id}/actions/start`)
      await isPulling(vm.id)
      // Another boot would only cost time.
      await context.virsh(`suspend ${vm.id}`)
      const pid = await context.run(SERVICE)
      await context.run(`kill -9 ${pid} && systemctl restart 'limiquantix-backup-export-*'`)
      await waitForRestart(context, pid)
      const { taskId } = (await backups.vm(vm.id)).state
      await context.virsh(`blockjob ${vm.id} vda --bandwidth 0`)
      await backups.done({ taskId: taskId ?? '', resourceId: vm.id })
      await context.act(vm.id, 'stop')
      await context.run(`qemu-io -c 'write -q -P 65 512M 4' ${await fileOf(original)}`)
      await expectCompleteCopy()
    })
  })
}
