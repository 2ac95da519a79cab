import { afterAll, describe, expect, it } from 'vitest'
import type { HostDisk } from '../../mgmt/src/storage/disks/disk.schema.ts'
import { IscsiServer } from '../lib/storage-servers.ts'
import { until } from '../lib/wait.ts'
import { type Accepted, BackupRequests } from '../system/backup-requests.ts'
import { hostPath } from '../system/changes.ts'
import type { StageContext } from '../system/context.ts'
import { blankDisk } from '../system/disks.ts'
import { freePorts, machineDirectory } from '../system/machine.ts'
import { ModelledVm } from '../system/modelled-vm.ts'
import { plugDisk } from '../system/plugged-disk.ts'
import { isJoinedIscsiDisk } from '../system/pool-requests.ts'
import { onKernelHost } from './lab/suite.ts'
import { replicaStage } from './stages/arrivals.ts'

const SLOW_MS = 900_000
const CHAP = { user: 'host', password: 'secret-of-the-host' }
const TARGET = { name: 'iqn.2026-12.example:backed-up', serial: 'BACKED-UP', ...CHAP }

/** Bitmaps in qcow2 on logical volumes: all volumes of a shared disk, and the overlays in LVM-thin. */
function lvmBackupsStage(context: StageContext): void {
  const backups = new BackupRequests(context)
  context.taskMs = SLOW_MS
  let iscsi: IscsiServer | undefined
  let vm: ModelledVm
  let snapshot: string
  afterAll(() => iscsi?.stop())

  const run = async (path: string, body: object) =>
    (await backups.done((await context.api.call<Accepted>('POST', path, { body, timeoutMs: SLOW_MS })).body)).id
  const sharedDisk = async () => {
    const [directory, [port], host] = [
      await machineDirectory('backups-san'),
      await freePorts(),
      await hostPath(context),
    ]
    iscsi = await IscsiServer.start(directory, port, await blankDisk(directory, 4096), TARGET)
    await run(`${host}/iscsi/targets`, { target: TARGET.name, portals: [`10.0.2.2:${port}`], chap: CHAP })
    const find = async () =>
      (await context.api.get<{ items: HostDisk[] }>(`${host}/disks`)).items.find(isJoinedIscsiDisk)
    return await until('the disk is there', find, { deadlineMs: SLOW_MS, everyMs: 3000 })
  }
  const start = async () => {
    await vm.power(true)
    await context.act(vm.id, 'pause')
  }
  const expectRead = async (which: string) => {
    const { read, log } = await vm.backUp()
    expect(read, log).toBe(which)
  }

  describe('a VM with one disk on a shared disk, and one in LVM-thin', { timeout: 2 * SLOW_MS }, () => {
    it('is read in full at first', async () => {
      const thin = { type: 'lvm-thin', disks: [(await plugDisk(context, 'backups-thin', 3072)).id] }
      const shared = { type: 'shared-disk', disk: (await sharedDisk()).id }
      const poolIds = []
      for (const source of [shared, thin]) poolIds.push(await run('/api/v1/pools', { name: source.type, source }))
      await backups.addTarget()
      vm = await ModelledVm.create(backups, poolIds, { name: 'on-lvm' })
      await vm.writeElsewhere()
      await expectRead('all, all')
    })

    it('is tracked across a start and its first snapshot, except in the raw volume', async () => {
      await start()
      await vm.writeElsewhere()
      snapshot = await vm.snapshot()
      await vm.writeElsewhere()
      await expectRead('the changed, all')
    })

    it('is tracked across a stop while it has a snapshot', async () => {
      await vm.writeElsewhere()
      await vm.power(false)
      await expectRead('the changed, the changed')
    })

    it('merges its snapshot, can be resized after a crash, and is then read in full', async () => {
      await start()
      await vm.merge(snapshot)
      await vm.writeElsewhere()
      await vm.kill()
      await vm.grow()
      await expectRead('all, all')
    })

    it('is restored in place, into the same pools', async () => {
      const pools = async () => [(await vm.volume(0)).config.poolId, (await vm.volume(1)).config.poolId]
      const [before, backup] = [await pools(), await vm.backUp()]
      await start()
      await vm.writeElsewhere()
      await vm.power(false)
      await backups.restore(backup, { replaceVmId: vm.id })
      expect(await pools()).toEqual(before)
      vm.disks = backup.content
      await expectRead('all, all')
    })
  })
}

function lvmReplicationStage(context: StageContext): void {
  replicaStage(context, 'lvm-thin', 'shared-disk')
  replicaStage(context, 'shared-disk', 'lvm-thin')
}

onKernelHost({ title: 'a host with LVM pools', name: 'backups-lvm', stages: [lvmBackupsStage, lvmReplicationStage] })
