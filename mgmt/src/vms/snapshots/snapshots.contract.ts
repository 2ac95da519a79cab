import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { newId } from '../../core/lib/id.ts'
import { testSpec } from '../../testing/domain-spec.ts'
import type { ContractSetup } from '../vm.contract.ts'
import type { VmDriver, VmSpec } from '../vm.driver.ts'

export interface SnapshotSetup extends ContractSetup {
  /** Creates an empty file on top of another. */
  makeOverlay(name: string, base: string): Promise<string>
}

/** What every hypervisor driver guarantees for the files of a running VM. */
export function snapshotContract(name: string, make: () => Promise<SnapshotSetup>): void {
  describe(`snapshots of VmDriver: ${name}`, () => {
    let setup: SnapshotSetup
    let driver: VmDriver
    let spec: VmSpec
    const { signal } = new AbortController()
    const task = { signal, progress: () => {} }
    const paths = async () => {
      const vm = await driver.get(spec.id)
      const [defined, live] = [vm?.hardware, vm?.live].map(hardware => hardware?.disks.map(disk => disk.path))
      expect(live).toEqual(defined)
      return defined ?? []
    }
    /** Switches both disks to new files. */
    const freeze = async (label: string, memoryPath?: string) => {
      const moves = new Map<string, string>()
      for (const [index, path] of (await paths()).entries()) {
        moves.set(path, await setup.makeOverlay(`${label}-${index}`, path))
      }
      await driver.switchDisks(spec.id, moves, { memoryPath, signal })
      expect(await paths()).toEqual([...moves.values()])
      return [...moves.values()]
    }

    beforeAll(async () => {
      setup = await make()
      driver = setup.driver
      const id = newId()
      const disk = async (file: string) =>
        ({ id: newId(), path: await setup.makeDisk(file), format: 'qcow2', bus: 'virtio' }) as const
      spec = testSpec(
        { hardwareVirtualisation: false, firmware: 'bios', memoryMiB: 64, cpus: 1, bootOrder: ['disk'] },
        {
          id,
          name: `contract-snapshots-${id.slice(-8)}`,
          nics: [],
          cdromPath: await setup.makeDisk('iso'),
          disks: [await disk('one'), await disk('two')],
        },
      )
      await driver.define(spec)
      await driver.act(id, 'start')
    })

    afterAll(async () => {
      await driver.act(spec.id, 'stop').catch(() => {})
      await driver.undefine(spec.id)
      await driver.close()
      await setup.cleanUp()
    })

    test('all disks switch to new files, the CD stays, and their backing files are merged one into another', async () => {
      const first = await paths()
      const second = await freeze('second')
      const third = await freeze('third')
      expect((await driver.get(spec.id))?.hardware.cdromPath).toBe(spec.cdromPath)
      const never = async () => {
        throw new Error('the guest writes to the same file as before')
      }
      for (const [index, lower = ''] of first.entries()) {
        // Again: a completed step is no error.
        for (let times = 0; times < 2; times++)
          await driver.mergeDisk(spec.id, { upper: second[index] ?? '', lower, onMoved: never }, task)
      }
      expect(await paths()).toEqual(third)
      const moved: string[] = []
      for (const [index, lower = ''] of first.entries()) {
        const onMoved = async () => void moved.push(lower)
        await driver.mergeDisk(spec.id, { upper: third[index] ?? '', lower, onMoved }, task)
      }
      expect(moved).toEqual(first)
      expect(await paths()).toEqual(first)
      expect((await driver.get(spec.id))?.power).toBe('running')
    })

    test('a VM is resumed with its memory, on other files', async () => {
      const frozen = await paths()
      const memoryPath = await setup.makeDisk('memory')
      await freeze('memory', memoryPath)
      await driver.act(spec.id, 'stop')
      const disks = []
      for (const [index, disk] of spec.disks.entries()) {
        disks.push({ ...disk, path: await setup.makeOverlay(`back-${index}`, frozen[index] ?? '') })
      }
      await driver.define({ ...spec, disks })
      await driver.restore(spec.id, memoryPath)
      expect((await driver.get(spec.id))?.power).toBe('running')
      expect(await paths()).toEqual(disks.map(disk => disk.path))
    })

    test('a disk switches to a copy, and stays where it is when that is cancelled', async () => {
      const [from = '', ...others] = await paths()
      const used = async () => (await driver.usedFiles(spec.id)).map(({ path }) => path)
      const to = { path: await setup.makeDisk('copy'), format: 'qcow2' } as const
      const early = AbortSignal.abort(new Error('cancelled'))
      const never = async () => {
        throw new Error('the guest continues in its file')
      }
      const cancelled = driver.moveDisk(spec.id, { from, to, onMoved: never }, { ...task, signal: early })
      await expect(cancelled).rejects.toThrow('cancelled')
      expect([await paths(), (await used()).includes(to.path)]).toEqual([[from, ...others], false])
      let moves = 0
      // Again: a completed switch is no error, but has to be recorded.
      for (let times = 1; times <= 2; times++) {
        await driver.moveDisk(spec.id, { from, to, onMoved: async () => void moves++ }, task)
        expect([await paths(), moves]).toEqual([[to.path, ...others], times])
      }
      expect([(await used()).includes(from), (await driver.get(spec.id))?.power]).toEqual([false, 'running'])
    })

    test('a guest without an agent cannot be quiesced, and continues as before', async () => {
      const before = await paths()
      const moves = new Map([[before[0] ?? '', await setup.makeOverlay('quiesced', before[0] ?? '')]])
      const asked = driver.switchDisks(spec.id, moves, { quiesce: true, signal })
      await expect(asked).rejects.toMatchObject({ code: 'illegal_state' })
      expect(await paths()).toEqual(before)
    })
  })
}
