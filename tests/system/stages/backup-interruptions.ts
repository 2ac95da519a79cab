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
  describe('the backup of a running VM with a qcow2 disk and a raw one', () => {
    const { context } = backups
    let vm: ModelledVm
    const write = async (block: number) => {
      for (const disk of [0, 1]) await vm.write(block, disk)
    }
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
      const poolId = await backups.localPoolId()
      vm = await ModelledVm.create(backups, [poolId, poolId], { name: 'interrupted' })
      await vm.convertToRaw(1)
      await vm.power(true)
      await backups.backUp(vm.id)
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
      await write(4)
      await context.run(`touch ${HOLD}`)
      await vm.backUp(async () => {
        await isCaptured()
        await write(4)
        await expect(vm.snapshot()).rejects.toThrow('423')
        await proceed()
      })
    })

    it('can be cancelled', async () => {
      const taskId = await startHeld()
      await write(8)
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
        await write(4)
        await proceed()
        expect((await taskEnd(context.api, taskId)).error?.code).toBe('no_space')
      } finally {
        await context.run(`umount -l ${SCRATCH}`)
      }
    })

    it('is ended by the next service after a kill', async () => {
      await startHeld()
      await write(12)
      const pid = await context.run(SERVICE)
      await context.run(`kill -9 ${pid}`)
      await waitForRestart(context, pid)
    })

    it('continues from the last good one', async () => {
      expect((await vm.backUp()).read).toBe('the changed, the changed')
      expect(await backups.list(vm.id)).toHaveLength(3)
      const nodes = await context.virsh(`qemu-monitor-command ${vm.id} query-named-block-nodes`)
      expect(new Set(nodes.match(/"name":"lqx-backup-[^"]*/g)).size).toBe(1)
    })

    it.each(process.env.FULL === '1' ? ['a snapshot and its merge', 'a stop'] : [])(
      'is right after %s',
      async event => {
        await write(16)
        const snapshot = event === 'a stop' ? await vm.power(false) : await vm.snapshot()
        await write(20)
        if (snapshot) await vm.merge(snapshot)
        expect((await vm.backUp()).read).toBe(snapshot ? 'the changed, the changed' : 'the changed, all')
        await vm.power(true)
      },
    )
  })
}
