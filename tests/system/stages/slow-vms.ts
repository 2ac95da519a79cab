import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { DiskLimits } from '../../../mgmt/src/model/hardware/hardware.schema.ts'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import type { PoolForecast } from '../../../mgmt/src/monitoring/insights/forecast.schema.ts'
import type { HeatMap } from '../../../mgmt/src/monitoring/insights/heat-map.schema.ts'
import type { VmLoad } from '../../../mgmt/src/monitoring/insights/load.schema.ts'
import { GUESTS } from '../../lib/paths.ts'
import { administratorAt } from '../administrator.ts'
import { GUEST_MS, HOST_NAME, type StageContext } from '../context.ts'
import { applyRemedy, diagnosisOf, expectDiagnosis, followRemedy } from '../diagnosis.ts'
import { guestConsole } from '../guest-console.ts'
import { guestImage } from '../guest-images.ts'

/** Low enough for a guest on a busy computer to reach. */
const IOPS = 5
const READ = 'dd if=/dev/vda of=/dev/null bs=512 iflag=direct'
const COMPUTE = 'md5sum /dev/zero'

/** Real guests are held back, and the diagnosis names the reason. */
export function slowVmsStage(context: StageContext): void {
  describe('a slow guest', () => {
    let slow: Vm
    let noisy: Vm

    /** Ends the guest's earlier load, and starts another one for a limited time. */
    const load = async (vm: Vm, command: string) => {
      using serial = await guestConsole(context, vm)
      const start = `timeout ${GUEST_MS / 1000} ${command} >/dev/null 2>&1 & echo $! >/tmp/load`
      await serial.command(`sh xargs kill </tmp/load; ${start}; echo loaded=$?`, /loaded=0/, GUEST_MS)
    }
    const limit = async (limits: DiskLimits) => {
      const path = `/api/v1/vms/${slow.id}/disks/${slow.config.disks[0]?.id}`
      expect((await context.api.call('PATCH', path, { body: { limits } })).status).toBe(200)
    }
    const diagnosis = () => diagnosisOf(context, slow)
    const expectSentence = (sentence: RegExp) => expectDiagnosis(context, slow, sentence)

    beforeAll(async () => {
      const image = await guestImage(context, { name: 'any-hardware', kind: 'disk', path: GUESTS.anyHardware })
      const disks = [{ sizeGiB: 1, imageId: image.id, bus: 'virtio' as const }]
      slow = await context.createVm({ name: 'slow', disks, start: true })
      noisy = await context.createVm({ name: 'noisy', disks, start: true })
    }, 300_000)
    afterAll(async () => {
      for (const { id } of [slow, noisy]) {
        await context.act(id, 'stop')
        await context.deleteVm(id)
      }
    }, 300_000)

    it('is at its disk limit', async () => {
      await load(slow, READ)
      await limit({ iops: IOPS })
      await expectSentence(/^slow is at the limit of 5 IOPS on disk 1, so a request takes \d{2,3} ms\.$/)
      expect(await diagnosis()).toMatchObject({
        status: 'slow',
        remedies: [{ action: 'edit-disk-limits', vmId: slow.id, diskId: slow.config.disks[0]?.id }],
        limits: [{ name: 'Disk 1', limit: '5 IOPS' }],
      })
    })

    it('is explained two clicks from the map, where its remedy changes the limit', async () => {
      await using visitor = await administratorAt(context.machine.url)
      const { page } = visitor
      const region = (name: string) => page.getByRole('region', { name, exact: true })
      await region('Map')
        .getByRole('link', { name: /^slow: At its disk limit/ })
        .waitFor()
      await page.getByRole('link', { name: 'Monitoring', exact: true }).click()
      await region('Slow VMs').getByRole('link', { name: 'slow', exact: true }).click()
      await page.getByText('slow is at the limit of 5 IOPS').waitFor()
      await page.getByRole('button', { name: 'Change disk limit' }).click()
      await page.getByRole('dialog').getByLabel('Operations', { exact: true }).fill('6')
      await page.getByRole('button', { name: 'Save', exact: true }).click()
      await expect
        .poll(() => context.run(`virsh blkdeviotune ${slow.id} vda`), { timeout: GUEST_MS, interval: 1000 })
        .toMatch(/total_iops_sec\s*: 6\b/)
      expect(visitor.problems).toEqual([])
    })

    it('is starved of CPU by a neighbour', async () => {
      for (const vm of [slow, noisy]) await load(vm, COMPUTE)
      // Only now, and behind libvirt's back: on a busy computer, they would take minutes to boot on one CPU.
      const cpu = await context.run("sed -n 's/^Cpus_allowed_list:\\s*\\([0-9]*\\).*/\\1/p' /proc/1/status")
      for (const { name } of [slow, noisy])
        await context.run(`taskset --all-tasks --cpu-list --pid ${cpu} $(cat /run/libvirt/qemu/${name}.pid)`)
      await limit({})
      await expectSentence(
        new RegExp(
          `^slow waits for CPU [4-9]\\d % of the time: it competes with noisy for the CPUs of ${HOST_NAME}\\.$`,
        ),
      )
      const { items } = await context.api.get<{ items: VmLoad[] }>('/api/v1/monitoring/vms')
      expect(items.find(({ id }) => id === slow.id)).toMatchObject({ cause: 'cpu-contention' })
      expect(await diagnosis()).toMatchObject({ limits: [], neighbours: { items: [{ id: noisy.id }] } })
    })

    it('shows in the heat maps, and its pool has no forecast yet', async () => {
      const heat = (of: string) => context.api.get<HeatMap>(`/api/v1/monitoring/heat-maps/${of}&seconds=600`)
      const [waiting] = (await heat('vms?metric=diskWaitPercent')).items
      expect(waiting?.name).toBe('slow')
      expect((await heat('hosts?metric=cpuWaitPercent')).items[0]?.average).toBeGreaterThan(0)
      const { items } = await context.api.get<{ items: PoolForecast[] }>('/api/v1/monitoring/pools')
      expect(items).toMatchObject([{ name: 'local', status: 'unknown', fullAt: null }])
    })

    if (process.env.FULL !== '1') return

    it('gets a higher priority from its remedy', async () => {
      const shares = async () =>
        Number(/<shares>(\d+)/.exec(await context.virsh(`dumpxml --inactive ${slow.id}`))?.[1] ?? 0)
      const before = await shares()
      await applyRemedy(context, slow, 'Raise CPU priority', 'slow now has high CPU priority')
      await expect.poll(shares).toBeGreaterThan(before)
    })

    it('then leads to the limits of its neighbour', () => followRemedy(context, slow, 'Limit noisy', noisy))

    it('waits for a slow pool', async () => {
      await load(noisy, 'true')
      await load(slow, READ)
      // A throttle that the service does not know of stands in for slow storage.
      const throttle = (iops: number) => context.virsh(`blkdeviotune ${slow.id} vda --live --total-iops-sec ${iops}`)
      await throttle(IOPS)
      await expectSentence(/^slow waits for disk 1: a request to the pool local takes \d{2,3} ms/)
      await throttle(0)
    })

    it('is short of memory when it swaps', async () => {
      // The guest runs from its initramfs, so its disk can be overwritten.
      const swap = 'mkswap /dev/vda; swapon /dev/vda; mkdir /big; mount -t tmpfs -o size=1g big /big'
      const fill = `yes | head -c 1048576 >/tmp/mib; for i in $(seq ${slow.config.memoryMiB}); do cat /tmp/mib; done >/big/file`
      await load(slow, `sh -c '${swap}; ${fill}; while cat /big/file; do :; done'`)
      await expectSentence(/^slow is short of memory: the guest uses \d+ % of .*\/s back from swap\.$/)
      await followRemedy(context, slow, 'Add memory')
    })
  })
}
