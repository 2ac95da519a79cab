import { describe, expect, it } from 'vitest'
import { until } from '../../lib/wait.ts'
import { expectDisks, ModelledVm } from '../../system/modelled-vm.ts'
import { soon } from '../../system/three-hosts.ts'
import type { Site } from './site.ts'

/** The requests that start operations on a VM and its newest snapshot, by their paths. */
const OPERATIONS: Record<string, (vm: string, snapshot: string) => [method: string, path: string, body?: object]> = {
  snapshot: vm => ['POST', `${vm}/snapshots`, { name: 'cut' }],
  revert: (_, snapshot) => ['POST', `${snapshot}/actions/revert`, { discardCurrentState: true }],
  'snapshot with memory': vm => ['POST', `${vm}/snapshots`, { name: 'cut', memory: true }],
  'revert that saves first': (_, snapshot) => ['POST', `${snapshot}/actions/revert`, { saveAs: 'cut' }],
  merge: (_, snapshot) => ['DELETE', snapshot],
}

/**
 * The walk with interruptions on real engines. A failover takes a minute, so several VMs share each power cut. One
 * operation sets its moment, and it meets the others wherever they are.
 */
export function walkStage(site: Site): void {
  const { context, requests } = site
  const vms = new Map<string, ModelledVm>()
  const compare = async (vm: ModelledVm, content = vm.disks) =>
    await expectDisks(requests, await requests.vm(vm.id), content)

  /** Updates the model of a VM to the outcome of its operation, which must be either done or undone. */
  const noteOutcome = async (operation: string, vm: ModelledVm) => {
    const isSettled = async () => (await site.snapshotsOf(vm)).every(({ state }) => state.phase === 'ready')
    await site.untilIdle(vm)
    await until(`the ${operation} is over`, isSettled, soon)
    const [newest, saved] = [...vm.snapshots].at(-1) ?? expect.fail('it has no snapshot')
    const listed = (await site.snapshotsOf(vm)).map(({ id }) => `/vms/${vm.id}/snapshots/${id}`)
    if (operation === 'merge' && !listed.includes(newest)) vm.snapshots.delete(newest)
    for (const path of listed) if (!vm.snapshots.has(path)) vm.snapshots.set(path, vm.copy())
    await compare(vm).catch(async error => {
      if (!operation.startsWith('revert')) throw error
      vm.disks = vm.copy(saved)
      await compare(vm)
    })
  }

  describe('VMs that are each in another operation', () => {
    it('are created', async () => {
      // A volume in a shared pool belongs to the host that has created it.
      context.api = await site.hosts.loggedIn(site.host)
      for (const operation of Object.keys(OPERATIONS)) {
        const settings = { name: operation.replaceAll(' ', '-'), hostId: await site.hostId(), memoryMiB: 64 }
        const vm = await ModelledVm.create(requests, [site.poolId, site.poolId], settings)
        await vm.power(true)
        await vm.writeElsewhere()
        vms.set(operation, vm)
      }
      context.api = site.hosts.api
    })

    it.each(['snapshot with memory', 'revert'])('lose nothing when their host fails during the %s', async watched => {
      const calls = new Map<string, () => Promise<unknown>>()
      for (const [operation, vm] of vms) {
        const [method, path, body] = OPERATIONS[operation]?.(`/vms/${vm.id}`, await vm.snapshot()) ?? expect.fail()
        calls.set(operation, async () =>
          expect((await context.api.call(method, `/api/v1${path}`, { body })).status).toBe(202),
        )
        await vm.writeElsewhere()
        await site.vms.untilProtected(await requests.vm(vm.id), site.host.name)
      }
      await site.cutPowerAtSwitch(vms.get(watched)?.id ?? '', async () => {
        await Promise.all([...calls].map(([operation, call]) => operation !== watched && call()))
        await calls.get(watched)?.()
      })
      for (const [operation, vm] of vms) {
        await noteOutcome(operation, vm)
        await vm.writeElsewhere()
      }

      const processes = () => context.run('cat /run/libvirt/qemu/*.pid')
      const before = await processes()
      await site.bootSpare()
      await context.run('systemctl restart limiquantixd', context.taskMs)
      for (const vm of vms.values()) await site.untilIdle(vm)
      expect(await processes()).toBe(before)
      for (const vm of vms.values()) {
        await vm.power(false)
        await vm.power(true)
        await compare(vm)
      }
    })

    it('can be reverted to each of their snapshots, and have no other files', async () => {
      for (const vm of vms.values()) {
        await vm.power(false)
        const [file = ''] = (await vm.volume()).state.files
        const count = await context.run(`ls ${file.replace(/\.\d+\.qcow2$/, '.*.*')} | wc -l`)
        expect(Number(count)).toBe(vm.snapshots.size + 1)
        for (const [path, content] of vm.snapshots) {
          await site.run(`${path}/actions/revert`, { discardCurrentState: true, withoutMemory: true })
          await compare(vm, content)
        }
      }
    })
  })
}
