import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { randomFrom } from '../../../mgmt/src/testing/simulation/random.ts'
import type { BackupRequests } from '../backup-requests.ts'
import { BLOCK, ModelledVm } from '../modelled-vm.ts'

/** Each is a few operations and a backup. */
const SEQUENCES = Number(process.env.SEQUENCES ?? (process.env.FULL === '1' ? 50 : 2))
const SEED = Number(process.env.SEED ?? 1)

/** Whatever happens to a disk between two backups, restic reads back what it contained. Needs two pools with files. */
export function backupTrackingStage(backups: BackupRequests, poolIds: string[]): void {
  describe('changed blocks', () => {
    let vm: ModelledVm
    const expectRead = async (which: 'all' | 'the changed') => expect((await vm.backUp()).read).toBe(which)
    const move = async () => {
      const { poolId } = (await vm.volume()).config
      await vm.move(poolIds.find(id => id !== poolId) ?? '')
    }

    beforeAll(async () => {
      vm = await ModelledVm.create(backups, poolIds.slice(0, 1), { name: 'tracked' })
    })
    afterAll(() => backups.removeVm(vm.id))

    it('are tracked across a move, a start, a discard and a live move', async () => {
      await vm.write(4)
      expect(await vm.backUp()).toMatchObject({ read: 'all', consistency: 'offline' })
      await vm.write(28)
      await move()
      await vm.power(true)
      await vm.discard(4)
      await move()
      await vm.write(8)
      expect(await vm.backUp()).toMatchObject({ read: 'the changed', consistency: 'crash' })
      expect(await backups.context.virsh(`checkpoint-list ${vm.id} --name`)).toBe('')
    })

    it('are tracked across a live snapshot and a stop, by one bitmap', async () => {
      await vm.write(12)
      await vm.snapshot()
      await vm.write(16)
      await vm.power(false)
      await expectRead('the changed')
      const info = await backups.context.run(`qemu-img info ${(await vm.volume()).state.files[0]}`)
      expect(info.match(/lqx-backup-/g)).toHaveLength(1)
    })

    it('are not trusted when a merge has dropped the bitmap of a backing file', async () => {
      const [oldest = ''] = vm.snapshots.keys()
      await vm.power(true)
      await vm.write(20)
      await vm.snapshot()
      await vm.power(false)
      await vm.merge(oldest)
      await expectRead('all')
    })

    it('do not prevent a resize after QEMU was killed', async () => {
      await vm.power(true)
      await vm.write(24)
      await vm.kill()
      await vm.grow()
      await expectRead('all')
    })

    it('are not trusted when a running VM has merged them into a raw file', async () => {
      const raw = await ModelledVm.create(backups, poolIds.slice(0, 1), { name: 'raw-below' })
      await raw.convertToRaw(0)
      await raw.power(true)
      const first = await raw.snapshot()
      await raw.backUp()
      await raw.writeElsewhere()
      const second = await raw.snapshot()
      await raw.merge(first)
      await raw.power(false)
      expect((await raw.backUp()).read).toBe('all')
      await raw.power(true)
      await raw.writeElsewhere()
      await raw.merge(second)
      expect((await raw.backUp()).read).toBe('all')
      await backups.removeVm(raw.id)
    })

    if (process.env.FULL === '1')
      it('are tracked on SATA and SCSI, and across a snapshot with memory', async () => {
        const disks = (['sata', 'scsi'] as const).map(bus => ({ sizeGiB: 1, bus }))
        const { id } = await backups.context.createVm({ name: 'buses', memoryMiB: 128, disks, start: true })
        await backups.backUp(id)
        await backups.done(backups.post(`/vms/${id}/snapshots`, { name: 'memory', memory: true }))
        expect((await backups.backUp(id)).read).toBe('the changed, the changed')
        await backups.removeVm(id)
      })

    it(`are right after ${SEQUENCES} random sequences of the seed ${SEED}`, {
      timeout: SEQUENCES * 180_000,
    }, async () => {
      const random = randomFrom(SEED)
      const block = () => random.below((vm.disks[0]?.length ?? 0) / BLOCK - 8)
      const withSnapshot = async (use: (snapshot: string) => Promise<void>) =>
        await use(random.pick([...vm.snapshots.keys()]) ?? (await vm.snapshot()))
      const merge = () => withSnapshot(snapshot => vm.merge(snapshot))
      // By weight: most should leave the bitmap usable.
      const operations: [string, number, () => Promise<unknown>][] = [
        ['discard', 4, () => vm.discard(block(), 8)],
        ['start', 4, () => vm.power(true)],
        ['stop', 2, () => vm.power(false)],
        ['snapshot', 3, () => vm.snapshot()],
        ['merge', 3, merge],
        ['move', 3, () => (vm.snapshots.size > 0 ? merge() : move())],
        ['revert', 1, () => withSnapshot(snapshot => vm.revert(snapshot))],
        ['resize', 1, () => vm.grow()],
        ['kill', 1, () => vm.power(true).then(() => vm.kill())],
      ]
      const weighted = operations.flatMap(([name, weight, run]) =>
        Array.from({ length: weight }, () => ({ name, run })),
      )
      const history: string[] = []
      try {
        for (let sequence = 0; sequence < SEQUENCES; sequence++) {
          for (let steps = 1 + random.below(3); steps > 0; steps--) {
            const { name, run } = random.pick(weighted) ?? expect.fail('there are no operations')
            history.push(name)
            await vm.write(block())
            await run()
          }
          await vm.write(block())
          history.push(`backup (${(await vm.backUp()).read})`)
        }
      } finally {
        console.log(history.join(', '))
      }
      expect(await backups.leftovers()).toBe('')
    })
  })
}
