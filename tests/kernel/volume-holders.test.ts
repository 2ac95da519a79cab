import { readFile } from 'node:fs/promises'
import { afterAll, describe, expect, it } from 'vitest'
import { QUICK_LAYERS } from '../../image/containers/root.ts'
import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import { CLAIMS_FOLDER } from '../../mgmt/src/storage/claims/claim-files.ts'
import type { Pool } from '../../mgmt/src/storage/storage.schema.ts'
import { mountPointOf } from '../../mgmt/src/storage/types/mount-point.ts'
import { releasedLayer } from '../containers/lab/released-layer.ts'
import { type Administrator, administratorAt, domainsOn } from '../containers/quorum/site.ts'
import { CephServer } from '../lib/ceph-server.ts'
import { PREVIOUS } from '../lib/releases.ts'
import { taskDone } from '../lib/tasks.ts'
import { until } from '../lib/wait.ts'
import { HOST_NAME, StageContext } from '../system/context.ts'
import { countOn, keepsCounting } from '../system/counting-guest.ts'
import { ISOLATE, RECONNECT } from '../system/guard.ts'
import { iscsiDisks } from '../system/iscsi-disks.ts'
import { machineDirectory } from '../system/machine.ts'
import { BRAVO, BUSY_MS, type NfsExport, soon } from '../system/three-hosts.ts'
import type { KernelHost } from './lab/kernel-host.ts'
import { MarkingGuest } from './lab/marking-guest.ts'
import { cephExtension, onKernelHosts } from './lab/suite.ts'

/** Each has one guest of the same name. */
const POOLS = ['ceph', 'nas', 'san']
/** A shared disk does not even connect to a host that others have left behind. */
const HELD = /By its pool, bravo holds|have recovered the cluster without this host|The disk belongs to other hosts/

type Side = Administrator & { host: KernelHost; context: StageContext }

async function logIn(host: KernelHost): Promise<Side> {
  const administrator = await until(`${host.name} responds`, () => administratorAt(host), soon)
  const context = Object.assign(new StageContext(), { api: administrator.api, machine: host, taskMs: BUSY_MS })
  return { ...administrator, host, context }
}

const untilPoolsOnline = ({ list }: Side, count: number) => {
  const online = async () =>
    (await list<Pool>('pools'))
      .flatMap(({ name, state }) => (POOLS.includes(name) ? (state.hosts ?? []) : []))
      .filter(({ status }) => status === 'online')
  return until('the pools are online', async () => (await online()).length === count * POOLS.length, soon)
}

const volumeIdsOf = ({ config }: Vm) => config.disks.map(({ volumeId }) => volumeId)

/** "The holder of a volume" in `docs/quorum.md`. The first host is the only voter, until bravo forces quorum. */
onKernelHosts(
  'two hosts with an NFS export, a shared disk and a Ceph pool',
  {
    name: 'volume-holders',
    others: [BRAVO],
    guestCpuPercent: 20,
    prepare: async host => host.useLayers([await releasedLayer(PREVIOUS)]),
  },
  hosts => {
    const connectDisk = iscsiDisks(hosts)
    const guests: MarkingGuest[] = []
    let [ceph, nfs]: [CephServer?, NfsExport?] = []
    let [alpha, bravo] = [] as unknown as [Side, Side]
    afterAll(() => Promise.all([ceph?.stop(), nfs?.stop()]))

    const onAll = async (side: Side, action: string, body?: object) => {
      for (const { vm } of guests) await side.run(`vms/${vm.id}/actions/${action}`, body)
    }
    const expectData = async ({ context }: Side) => {
      for (const guest of guests) await guest.expectData(context)
    }
    const migrateAll = async (from: Side, to: Side, name: string) => {
      await onAll(from, 'migrate', { hostId: (await to.member(name)).id, live: true })
      for (const pool of POOLS) await to.untilVm(pool, { hostName: name, power: 'running' })
    }
    const update = async ({ host, context }: Side) => {
      await context.run('sync')
      await host.off()
      host.useLayers(QUICK_LAYERS)
      const side = await logIn(await host.boot())
      await side.untilWhole(1)
      await untilPoolsOnline(side, 2)
      return side
    }
    /** The holders of all disks, as the storage has them. */
    const expectHolder = async ({ context, list, member }: Side, name: string) => {
      const nas = (await list<Pool>('pools')).find(pool => pool.name === 'nas')?.id ?? ''
      const { id } = await member(name)
      const count = async () => {
        const lines = [
          await context.run(`ls ${mountPointOf(nas)}/${CLAIMS_FOLDER}`),
          await context.run('lvm lvs --noheadings -o lv_tags 2>/dev/null'),
          // The rows of a hex dump end in their text.
          ceph?.run('rados', '-p', 'vms', 'listomapvals', 'limiquantix.holders').replace(/(\|\n)?^\w{8} .*?\|/gm, ''),
        ]
        return lines.map((text = '') => text.split(id).length - 1)
      }
      await until(`the pools name ${name}`, async () => (await count()).join() === '3,3,3', soon)
    }
    const remove = async ({ api }: Side, path: string) =>
      await taskDone(api, await api.change('DELETE', `/api/v1/${path}`), BUSY_MS)

    describe('of the previous release', { timeout: 1_800_000 }, () => {
      it('run a guest in each pool', async () => {
        await hosts.joinNew(BRAVO)
        ;[alpha, bravo] = [await logIn(hosts.first), await logIn(hosts.machineOf(BRAVO))]
        expect((await bravo.api.get<{ version: string }>('/api/v1/')).version).toContain(PREVIOUS.slice(0, 7))
        ceph = await CephServer.start(await machineDirectory('volume-holders'), cephExtension())
        nfs = await hosts.startNfs('volume-holders-nfs')
        const [key, body] = [ceph.createPool('vms', 'limiquantix'), await readFile(cephExtension())]
        const upload = `/api/v1/hosts/${(await alpha.member(HOST_NAME)).id}/extensions`
        expect((await alpha.api.call('POST', upload, { body, timeoutMs: BUSY_MS })).status).toBeLessThan(300)
        await hosts.allOnline()
        const source = { type: 'ceph', monitors: [ceph.address], user: 'limiquantix', pool: 'vms' }
        await alpha.run('pools', { name: 'ceph', key, source })
        await alpha.run('pools', { name: 'nas', source: nfs.source })
        await alpha.run('pools', {
          name: 'san',
          source: { type: 'shared-disk', disk: await connectDisk('held', 4096) },
        })
        await untilPoolsOnline(alpha, 2)
        for (const name of POOLS) {
          const poolId = (await hosts.named<Pool>('pools', name)).id
          const guest = await MarkingGuest.start(bravo.context, name, poolId, (await bravo.member(BRAVO.name)).id)
          // Unlike the two that were attached, this one is deleted with the VM.
          await bravo.run(`vms/${guest.vm.id}/disks`, { sizeGiB: 1, poolId })
          await bravo.api.change('PATCH', `/api/v1/vms/${guest.vm.id}`, { autostart: true })
          guests.push(guest)
        }
      })

      it('get their claims during a rolling update, while the guests write', async () => {
        alpha = await update(alpha)
        await migrateAll(bravo, alpha, HOST_NAME)
        await expectHolder(alpha, HOST_NAME)
        bravo = await update(bravo)
        await expectData(alpha)
      })
    })

    describe('after a forced quorum', { timeout: 1_800_000 }, () => {
      it('the former voter neither starts nor deletes the recovered VMs', async () => {
        await alpha.context.run('sync')
        await alpha.host.off()
        await bravo.forceQuorum()
        await bravo.recoverVms(HOST_NAME, { start: false })
        await bravo.context.run(ISOLATE)

        const since = new Date().toISOString()
        alpha = await logIn(await alpha.host.boot())
        await until('it has quorum', async () => (await alpha.cluster()).readOnlyReason === null, soon)
        const isKnown = ({ state }: Pool) => !state.connecting && !/being connected/.test(state.problem ?? '')
        await until('it has tried its pools', async () => (await alpha.list<Pool>('pools')).every(isKnown), soon)
        for (const { vm } of guests) {
          if (vm.name !== 'san') await alpha.alert(`Another host holds a disk of ${vm.name}`)
          await expect(alpha.run(`vms/${vm.id}/actions/start`)).rejects.toThrow(HELD)
          await expect(alpha.run(`vms/${vm.id}/actions/start?confirmNotRunning=true`)).rejects.toThrow(HELD)
          await expect(remove(alpha, `vms/${vm.id}`)).rejects.toThrow(HELD)
        }
        await onAll(bravo, 'start')
        await expectData(bravo)
        expect(await domainsOn(alpha.host, 'state-running')).toEqual([])
        expect((await alpha.startsSince(since)).filter(({ status }) => status === 'succeeded')).toEqual([])
      })

      it('it rejoins, and takes the guests again', async () => {
        await bravo.context.run(RECONNECT)
        await bravo.untilWhole(1)
        await until('it has discarded its copies', async () => (await domainsOn(alpha.host, 'all')).length === 0, soon)
        alpha = await logIn(alpha.host)
        await untilPoolsOnline(bravo, 2)
        await migrateAll(bravo, alpha, HOST_NAME)
        await expectHolder(alpha, HOST_NAME)
      })
    })

    describe('without quorum', { timeout: 1_800_000 }, () => {
      it('only a confirmation starts a VM', async () => {
        await bravo.context.run(ISOLATE)
        await until('it is read-only', async () => (await alpha.cluster()).readOnlyReason !== null, soon)
        await onAll(alpha, 'stop')
        for (const { vm } of guests)
          await expect(alpha.run(`vms/${vm.id}/actions/start`)).rejects.toThrow('without quorum')
        await onAll(alpha, 'start?confirmNotRunning=true')
        await expectData(alpha)
      })
    })

    describe('after the removal of a host', { timeout: 1_800_000 }, () => {
      it('that host neither starts nor deletes the disks that the cluster has given to other VMs', async () => {
        await alpha.context.run('sync')
        await alpha.host.off()
        await bravo.context.run(RECONNECT)
        const vms = await Promise.all(POOLS.map(bravo.vm))
        await bravo.removeHost(HOST_NAME)
        const heirs: Vm[] = []
        for (const vm of vms) {
          const disks = volumeIdsOf(vm).map(volumeId => ({ volumeId, bus: 'virtio' as const }))
          heirs.push(await bravo.context.createVm({ name: `heir-${vm.name}`, memoryMiB: 64, disks }))
        }

        alpha = await logIn(await alpha.host.boot())
        await alpha.untilStandalone()
        alpha = await logIn(alpha.host)
        for (const vm of vms) {
          const start = (query: string) => alpha.run(`vms/${vm.id}/actions/start${query}`).catch(String)
          await expect.poll(() => start('')).toMatch(HELD)
          expect(await start('?confirmNotRunning=true')).toMatch(HELD)
          await expect(remove(alpha, `vms/${vm.id}`)).rejects.toThrow('keep its disks')
          if (vm.name === 'san') continue
          await remove(alpha, `vms/${vm.id}?deleteVolumes=false`)
          for (const id of volumeIdsOf(vm)) await remove(alpha, `volumes/${id}`)
        }
        expect(await domainsOn(alpha.host, 'state-running')).toEqual([])
        for (const heir of heirs) {
          const ids = volumeIdsOf(heir).slice(0, 2)
          const before = await countOn(bravo.context, ids)
          await bravo.run(`vms/${heir.id}/actions/start`)
          await until('it has booted', async () => (await keepsCounting(bravo.context, heir)) > before, soon)
        }
      })
    })
  },
)
