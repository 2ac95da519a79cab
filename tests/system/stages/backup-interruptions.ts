import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest'
import { taskEnd } from '../../lib/tasks.ts'
import { until } from '../../lib/wait.ts'
import type { BackupRequests } from '../backup-requests.ts'
import { SERVICE, waitForRestart } from '../kill-service.ts'
import { ModelledVm } from '../modelled-vm.ts'

const HOLD = '/run/hold-backups'
const DROP_IN = '/run/systemd/system/limiquantix-backup-.service.d'
/** While `HOLD` exists, the worker for a captured VM does not begin, as if its target did not respond. */
const WAIT = `[Service]\\nExecStartPre=sh -c "while test -e ${HOLD} -a -e /run/limiquantix/backup/*; do sleep 0.1; done"\\n`
const SCRATCH = '/srv/local/backup-scratch'

/** A running VM continues to write, whatever becomes of its backup. */
export function backupInterruptionsStage(backups: BackupRequests): void {
  describe('the backup of a running VM', () => {
    const { context } = backups
    let vm: ModelledVm
    const hasJob = async () => /Backup/.test(await context.virsh(`domjobinfo ${vm.id}`))
    const proceed = async () => void (await context.run(`rm -f ${HOLD}`))
    const isCaptured = () =>
      until('its worker waits', async () =>
        /start-pre/.test(await context.run("systemctl list-units 'limiquantix-backup-*'")),
      )
    const startHeld = async () => {
      await context.run(`touch ${HOLD}`)
      const { taskId } = await backups.startBackup(vm.id)
      await isCaptured()
      expect(await hasJob()).toBe(true)
      return taskId
    }

    beforeAll(async () => {
      await context.run(`mkdir -p ${DROP_IN} && printf '${WAIT}' >${DROP_IN}/hold.conf && systemctl daemon-reload`)
      vm = await ModelledVm.create(backups, [await backups.localPoolId()], { name: 'interrupted' })
      await vm.power(true)
    })
    afterEach(async () => {
      await proceed()
      expect([await hasJob(), await backups.leftovers()]).toEqual([false, ''])
    })
    afterAll(async () => {
      await context.run(`rm -r ${DROP_IN} && systemctl daemon-reload`)
      await backups.removeVm(vm.id)
    })

    it('has the content of its beginning, and locks the VM', async () => {
      await vm.write(4)
      await context.run(`touch ${HOLD}`)
      await vm.backUp(async () => {
        await isCaptured()
        await vm.write(4)
        await expect(vm.snapshot()).rejects.toThrow('423')
        await proceed()
      })
    })

    it('can be cancelled', async () => {
      const taskId = await startHeld()
      await vm.write(8)
      await backups.post(`/tasks/${taskId}/actions/cancel`)
      await proceed()
      expect((await taskEnd(context.api, taskId)).status).toBe('cancelled')
    })

    it('ends before its scratch space is full, while its target does not respond', async () => {
      await context.run(`mount -t tmpfs -o size=20m,mode=711 tmpfs ${SCRATCH}`)
      try {
        const taskId = await startHeld()
        await context.run(`fallocate -l 19m ${SCRATCH}/filler`)
        await until('the job has ended', async () => !(await hasJob()))
        await context.run(`cat /dev/zero >>${SCRATCH}/filler 2>/dev/null || true`)
        await vm.write(4)
        await proceed()
        expect((await taskEnd(context.api, taskId)).error?.code).toBe('no_space')
      } finally {
        await context.run(`umount -l ${SCRATCH}`)
      }
    })

    it('is ended by the next service after a kill', async () => {
      await startHeld()
      await vm.write(12)
      const pid = await context.run(SERVICE)
      await context.run(`kill -9 ${pid}`)
      await waitForRestart(context, pid)
    })

    it('continues from the last good one', async () => {
      expect((await vm.backUp()).read).toBe('the changed')
      expect(await backups.list(vm.id)).toHaveLength(2)
    })
  })
}
