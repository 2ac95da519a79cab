import { readFile } from 'node:fs/promises'
import { afterAll, describe, expect, it } from 'vitest'
import type { PoolFencing } from '../../../mgmt/src/cluster/failover/storage/storage-fencing.schema.ts'
import type { Task } from '../../../mgmt/src/core/tasks/task.schema.ts'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import type { Pool } from '../../../mgmt/src/storage/storage.schema.ts'
import { reservationKeyOf } from '../../../mgmt/src/storage/types/shared-disk/shared-disk.fence.ts'
import { TOOLS } from '../../lib/automation/tools.ts'
import { accessTo } from '../../lib/automation/workspace.ts'
import { CephServer } from '../../lib/ceph-server.ts'
import { taskDone } from '../../lib/tasks.ts'
import { until } from '../../lib/wait.ts'
import { administratorAt } from '../administrator.ts'
import { HOST_NAME } from '../context.ts'
import { GUARD, ISOLATE, RECONNECT } from '../guard.ts'
import { iscsiDisks } from '../iscsi-disks.ts'
import { type Machine, machineDirectory } from '../machine.ts'
import { ProtectedVms, processOf } from '../protected-vms.ts'
import { BRAVO, BUSY_MS, type ThreeHosts } from '../three-hosts.ts'

const POOLS = ['san', 'ceph']
const PATH = '$(ls /dev/disk/by-path/*iscsi*-lun-1 | head -1)'
/** Each request takes time from the hosts. */
const soon = { deadlineMs: BUSY_MS, everyMs: 4_000 }

async function disableInBrowser({ url }: Machine): Promise<void> {
  await using visitor = await administratorAt(url, BUSY_MS)
  const { page } = visitor
  await page.goto('/cluster?tab=availability')
  await page.getByRole('row', { name: 'san SCSI reservations Ready' }).waitFor()
  await visitor.screenshot('storage fencing')
  for (const name of POOLS) {
    const button = page.getByRole('button', { name: `Disable storage fencing for ${name}` })
    await button.click()
    await page.getByRole('alertdialog').getByRole('button', { name: 'Disable' }).click()
    await button.waitFor({ state: 'detached' })
  }
}

/** Bravo is cut off from the cluster, but not from its storage. Its VM has a disk in each pool. */
export function storageFencingStage(hosts: ThreeHosts, extension: string): void {
  describe('storage fencing', { timeout: 1_800_000 }, () => {
    const vms = new ProtectedVms(hosts)
    const connectDisk = iscsiDisks(hosts)
    let ceph: CephServer
    let vm: Vm
    let bystander: Vm
    const bravo = () => hosts.machineOf(BRAVO)
    const sh = async (machine: Machine, command: string) => (await machine.sh(command, BUSY_MS)).output.trim()
    const send = async (method: 'POST' | 'PATCH', path: string, body?: object) => {
      const response = await hosts.api.call<{ taskId: string }>(method, `/api/v1/${path}`, { body, timeoutMs: BUSY_MS })
      expect(response.status, response.bytes.toString()).toBeLessThan(300)
      return response.body
    }
    // A busy emulated host drops requests, and takes its pools for offline.
    const run = async (path: string, body?: object) =>
      await hosts.longTaskDone(await until(`${path} is accepted`, () => send('POST', path, body), soon), BUSY_MS)
    const poolId = async (name: string) => (await hosts.named<Pool>('pools', name)).id
    const untilReady = () => {
      const isReady = async () => {
        const all = (await hosts.list<PoolFencing>('cluster/storage-fencing')).flatMap(pool => pool.hosts)
        expect(all.map(({ fenced, problem }) => fenced || problem).join()).toBe(',,,')
        return true
      }
      return until('both hosts can be fenced through both pools', isReady, soon)
    }
    /** The second command follows a unit attention. */
    const ask = (what: string) => sh(hosts.first, `sg_persist -ny ${what} ${PATH} || sg_persist -ny ${what} ${PATH}`)
    const registered = async () => {
      const [keys, { members }] = [await ask('--read-keys'), await hosts.cluster()]
      return members.flatMap(({ id, name }) => (keys.includes(reservationKeyOf(id)) ? [name] : [])).sort()
    }
    const deviceOf = (volumeId = '') => `$(ls /dev/limiquantix-*/${volumeId}* /dev/rbd/vms/${volumeId}* 2>/dev/null)`
    /** For each disk of a VM, whether the storage accepts a write to an unused block. */
    const writes = async (machine: Machine, { config }: Vm) => {
      const results: string[] = []
      for (const { volumeId } of config.disks) {
        const dd = `dd if=/dev/urandom of=${deviceOf(volumeId)} bs=4k seek=100000 count=1 oflag=direct conv=nocreat,notrunc`
        const { code, output } = await machine.sh(`${dd} 2>&1`, BUSY_MS)
        results.push(code === 0 ? 'accepted' : output.includes('error writing') ? 'rejected' : output)
      }
      return results
    }
    const create = async (name: string, pools: string[]) => {
      const disks = await Promise.all(pools.map(async pool => ({ sizeGiB: 1, poolId: await poolId(pool) })))
      await run('vms', { name, hostId: await vms.hostId(BRAVO.name), memoryMiB: 64, firmware: 'bios', disks, nics: [] })
      return await hosts.named<Vm>('vms', name)
    }

    afterAll(async () => await ceph?.stop())

    it('has two pools', async () => {
      ceph = await CephServer.start(await machineDirectory('storage-fencing'), extension)
      const key = ceph.createPool('vms', 'limiquantix')
      await send('POST', `hosts/${await vms.hostId(HOST_NAME)}/extensions`, await readFile(extension))
      await hosts.allOnline()

      await run('pools', { name: 'san', source: { type: 'shared-disk', disk: await connectDisk('fenced', 4096) } })
      await run('pools', {
        name: 'ceph',
        key,
        source: { type: 'ceph', monitors: [ceph.address], user: 'limiquantix', pool: 'vms' },
      })
      const areOnline = async () =>
        (await hosts.list<Pool>('pools'))
          .flatMap(({ name, state }) => (POOLS.includes(name) ? (state.hosts ?? []) : []))
          .filter(({ status }) => status === 'online').length === 4
      await until('both hosts use both pools', areOnline, soon)
    })

    it('reserves the disk for both hosts, once OpenTofu and Ansible have enabled it', async () => {
      const env = await accessTo(hosts.api)
      for (const [pool, open] of Object.entries({ san: TOOLS.OpenTofu, ceph: TOOLS.Ansible })) {
        using tool = await open(env, 'pool_fencing')
        await tool.apply({ pool_id: pool, enabled: true })
      }
      await untilReady()
      expect(await registered()).toEqual([BRAVO.name, HOST_NAME].sort())
      expect(await ask('--read-reservation')).toContain('Write Exclusive, registrants only')
    })

    it('covers a VM with a disk in each pool', async () => {
      vm = await create('fenced', POOLS)
      bystander = await create('bystander', ['ceph'])
      await run(`vms/${vm.id}/actions/start`)
      expect(await writes(bravo(), vm)).toEqual(['accepted', 'accepted'])
      await send('PATCH', 'cluster/high-availability', { enabled: true })
      await vms.untilProtected(vm, BRAVO.name)
      await until('it applies to bravo', async () => (await vms.reportOf(BRAVO.name))?.fencing === 'storage', soon)
      await until('the other host has a guard', async () => (await vms.reportOf(HOST_NAME))?.watchdog ?? false, soon)
    })

    it('rejects the writes of a host that is cut off, and restarts its VM', async () => {
      await untilReady()
      await sh(bravo(), ISOLATE)
      try {
        await until('it runs on the other host', async () => (await processOf(hosts.first, vm)) !== '', soon)
        const tasks = (await hosts.list<Task>('tasks')).filter(({ kind }) => /^cluster\.(fence|failover)$/.test(kind))
        console.log(tasks.map(({ title, createdAt, endedAt }) => `${createdAt} to ${endedAt}: ${title}`).join('\n'))
        await taskDone(hosts.api, {
          taskId: tasks.find(({ kind }) => kind === 'cluster.fence')?.id ?? expect.fail('no fencing'),
        })
        expect(await registered()).toEqual([HOST_NAME])
        // Without the blocklist, bravo would still respond to Ceph, and both hosts would take turns with the lock.
        expect(await writes(bravo(), vm)).toEqual(['rejected', 'rejected'])
        expect(await writes(bravo(), bystander)).toEqual(['accepted'])
        expect(await writes(hosts.first, vm)).toEqual(['accepted', 'accepted'])
        expect(await sh(bravo(), `ps -o stat= -p ${await processOf(bravo(), vm)}`)).toMatch(/^T/)
        expect(await sh(bravo(), `journalctl --boot --output=cat --unit=${GUARD}`)).toContain('is overdue')
        // With a VM, the only voting host is too busy to keep the quorum.
        await run(`vms/${vm.id}/actions/stop`)
      } finally {
        await sh(bravo(), RECONNECT)
      }
    })

    it('lets the host write again once it has killed the VM', async () => {
      await until('it has registered', async () => (await registered()).includes(BRAVO.name), soon)
      expect(await processOf(bravo(), vm)).toBe('')
      await untilReady()
      await send('PATCH', 'cluster/high-availability', { enabled: false })
      expect(await writes(bravo(), await create('afterwards', ['san']))).toEqual(['accepted'])
    })

    it('maps an image again whose client was blocklisted', async () => {
      const device = `$(basename $(realpath ${deviceOf(bystander.config.disks[0]?.volumeId)}))`
      ceph.run('ceph', 'osd', 'blocklist', 'add', await sh(bravo(), `cat /sys/block/${device}/device/client_addr`))
      await until('it is rejected', async () => (await writes(bravo(), bystander)).includes('rejected'), soon)
      await run(`vms/${bystander.id}/actions/start`)
      expect(await writes(bravo(), bystander)).toEqual(['accepted'])
      await run(`vms/${bystander.id}/actions/stop`)
    })

    it('leaves no reservation when it is disabled', async () => {
      await disableInBrowser(hosts.first)
      await until('all keys are gone', async () => (await ask('--read-keys')).includes('NO registered'), soon)
      expect(await ask('--read-reservation')).toContain('NO reservation')
      expect(await writes(hosts.first, vm)).toEqual(['accepted', 'accepted'])
    })
  })
}
