import { describe, expect, it } from 'vitest'
import type { BackupRequests } from '../backup-requests.ts'
import { expectDisks, ModelledVm } from '../modelled-vm.ts'

interface BlockPool {
  /** Returns its id. */
  create(): Promise<string>
  /** Its volumes and snapshots, as its own tools list them. */
  list(): Promise<string>
}

/** A VM with one disk in a pool of raw volumes, and one in local storage. The result returns its last backup. */
export function backupPoolsStage(backups: BackupRequests, pool: BlockPool) {
  const { context } = backups
  let poolIds: string[]
  let vm: ModelledVm
  let backup: Awaited<ReturnType<ModelledVm['backUp']>>
  const write = () => vm.writeElsewhere()
  const expectRead = async (which: string) => {
    backup = await vm.backUp()
    expect(backup.read, backup.log).toBe(which)
  }
  const start = async () => {
    await vm.power(true)
    await context.act(vm.id, 'pause')
  }
  const moveTo = async (ids: string[]) => {
    for (const [disk, poolId] of ids.entries()) {
      const path = `/volumes/${(await vm.volume(disk)).id}/actions/move`
      expect((await backups.done(backups.post(path, { poolId }))).log).not.toContain('whole disk')
    }
  }
  const snapshots = async () => (await pool.list()).match(/lqx-backup-/g)?.length ?? 0

  describe('a raw volume', { timeout: 900_000 }, () => {
    it('is read in full at first', async () => {
      poolIds = [await pool.create(), await backups.localPoolId()]
      vm = await ModelledVm.create(backups, poolIds, { name: 'raw' })
      await write()
      await expectRead('all, all')
    })

    it('is tracked across a start, a discard, and a write by another program', async () => {
      await write()
      await start()
      await write()
      await vm.discard(4)
      await expectRead('the changed, the changed')
      expect(await snapshots()).toBe(1)
    })

    it('is tracked across a stop, and across moves out of its pool and into it, live and offline', async () => {
      await write()
      await moveTo(poolIds.toReversed())
      await write()
      await vm.power(false)
      await moveTo(poolIds)
      await write()
      await expectRead('the changed, the changed')
      expect(await snapshots()).toBe(1)
    })

    it('is tracked across a crash, unlike a file', async () => {
      await start()
      await write()
      await vm.kill()
      await expectRead('the changed, all')
    })

    it('is restored in place, and its snapshot is purged with it', async () => {
      await write()
      await expectDisks(backups, await backups.restore(backup, { replaceVmId: vm.id }), backup.content)
      expect((await vm.volume()).config.poolId).toBe(poolIds[0])
      await context.emptyBin()
      expect(await snapshots()).toBe(0)
    })
  })
  return () => backup
}
