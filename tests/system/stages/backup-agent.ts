import { afterAll, describe, expect, it } from 'vitest'
import type { Backup } from '../../../mgmt/src/backups/catalog/backup.schema.ts'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import { GUESTS } from '../../lib/paths.ts'
import type { BackupRequests } from '../backup-requests.ts'
import { agentResponds, runInGuest } from '../guest-agent.ts'
import { buildGuest, guestImage } from '../guest-images.ts'

/** Backups and boot tests with the real guest agent. Debian boots twice. */
export function backupAgentStage(backups: BackupRequests): void {
  describe('a Debian guest', { timeout: 1_800_000 }, () => {
    const { context } = backups
    let vm: Vm
    let backup: Backup
    afterAll(() => backups.removeVm(vm.id))

    it('is frozen for its backup, which has what was only in its cache', async () => {
      await buildGuest('cloud')
      const { id: imageId } = await guestImage(context, { name: 'debian-cloud', kind: 'disk', path: GUESTS.cloud })
      const disks = [{ sizeGiB: 2, imageId, bus: 'virtio' as const }]
      vm = await context.createVm({ name: 'debian', memoryMiB: 512, disks, start: true })
      await agentResponds(context, vm.id)
      const noWriteback = 'echo 0 >/proc/sys/vm/dirty_writeback_centisecs'
      const word = await runInGuest(context, vm.id, `${noWriteback}; tee /root/word </proc/sys/kernel/random/uuid`)
      backup = await backups.backUp(vm.id)
      expect(backup.consistency).toBe('quiesced')
      expect((await agentResponds(context, vm.id)).frozen).toBe(false)
      await context.act(vm.id, 'stop')
      const file = `/disk-${vm.config.disks[0]?.id.slice(-8)}.raw`
      expect(await backups.restic(`dump ${backup.id} ${file} | LC_ALL=C grep -cF ${word}`)).not.toBe('0')
    })

    it('passes its boot test', async () => {
      expect((await backups.bootTest(backup, 600)).status).toBe('passed')
    })
  })
}
