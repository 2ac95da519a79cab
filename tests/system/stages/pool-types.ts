import { chmodSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { newId } from '../../../mgmt/src/core/lib/id.ts'
import type { HostDisk } from '../../../mgmt/src/storage/disks/disk.schema.ts'
import { labelOfHost } from '../../../mgmt/src/storage/disks/pool-owner.rules.ts'
import type { HostIscsi } from '../../../mgmt/src/storage/iscsi/iscsi.schema.ts'
import { hostTag } from '../../../mgmt/src/storage/types/lvm-thin/lvm-thin.rules.ts'
import { hostMark, hostMarkName, MARK, markName } from '../../../mgmt/src/storage/types/nfs/marks.rules.ts'
import { IscsiServer, Nfs3Server, NfsServer } from '../../lib/storage-servers.ts'
import { taskDone, taskEnd } from '../../lib/tasks.ts'
import { until } from '../../lib/wait.ts'
import { hostPath } from '../changes.ts'
import { type StageContext, TASK_MS } from '../context.ts'
import { blankDisk } from '../disks.ts'
import { freePorts, machineDirectory } from '../machine.ts'
import { plugDisk, unplugDisk } from '../plugged-disk.ts'
import { poolContract } from '../pool-contract.ts'
import { createInDialog } from '../pool-dialog.ts'
import { isJoinedIscsiDisk, poolRequests } from '../pool-requests.ts'

/** The computer that the tests run on, as a machine sees it in QEMU's own network. */
const HERE = '10.0.2.2'
const HERE_BY_IPV6 = 'fec0::2'
const DISK = 'for-pools'
const TARGET = { name: 'iqn.2026-12.example:types', serial: 'TYPES-1', user: 'host1', password: 'secret-of-host1' }
const LOGICAL_VOLUMES = 'lvs --noheadings -o lv_name'

/** Each type of pool but Ceph is created in the browser, fulfils the contract, and refuses what it must not use. */
export function poolTypesStage(context: StageContext): void {
  const { send, done, remove, itemsOf, pool } = poolRequests(context)
  const inDialog = (name: string, type: RegExp, choose: Parameters<typeof createInDialog>[2]) =>
    createInDialog(context, { name, type, deadlineMs: TASK_MS }, choose)
  /** A refusal is the response to the request: no task has started. */
  const expectRefusal = async (source: object, reason: string, name = 'refused') => {
    const before = (await itemsOf('/pools')).length
    expect((await send('/pools', { name, source })).body).toMatchObject({ message: expect.stringContaining(reason) })
    expect(await itemsOf('/pools')).toHaveLength(before)
  }
  const disks = async () => (await context.api.get<{ items: HostDisk[] }>(`${await hostPath(context)}/disks`)).items

  it('has the drivers that other tests use on User Mode Linux', async () => {
    for (const driver of ['rbd', 'nvme_tcp', 'cifs', 'raid1', 'dm_crypt']) await context.run(`modprobe ${driver}`)
  })

  describe('pools on a disk of the host', () => {
    let disk: HostDisk
    const expectBlank = async () => expect(await context.run(`wipefs --noheadings ${disk.path}`)).toBe('')

    beforeAll(async () => {
      disk = await plugDisk(context, DISK, 4096)
    }, 300_000)
    afterAll(() => unplugDisk(context, DISK))

    it('refuse the system disk, and a name that is taken', async () => {
      const system = (await disks()).find(({ usedBy }) => usedBy?.what === 'system')?.id
      await expectRefusal({ type: 'disk', disk: system }, 'This is the system disk of the host')
      await expectRefusal({ type: 'lvm-thin', disks: [disk.id, system] }, 'This is the system disk of the host')
      await expectRefusal({ type: 'disk', disk: disk.id }, 'local', 'local')
      await expectBlank()
    }, 300_000)

    describe('Disk', () => {
      it('is created in the browser', async () => {
        await inDialog('files', /^Disk/, dialog => dialog.getByRole('radio', { name: /4 GiB/ }).check())
        await expectRefusal({ type: 'lvm-thin', disks: [disk.id] }, 'It is in use')
      }, 300_000)
      const stored = () => context.run(`ls -R $(findmnt --noheadings --first-only --output TARGET ${disk.path})`)
      poolContract(context, { name: 'files', hasThick: true, stored })
      it('is removed', () => remove('files').then(expectBlank), 300_000)
    })

    describe('LVM-thin', () => {
      it('is created in the browser', async () => {
        await inDialog('thin', /^LVM-thin/, dialog => dialog.getByRole('checkbox', { name: /4 GiB/ }).check())
      }, 300_000)
      poolContract(context, { name: 'thin', hasThick: false, stored: () => context.run(LOGICAL_VOLUMES) })
      it('zeroes new chunks again after another tool has turned that off', async () => {
        await context.run('lvchange --zero n --select segtype=thin-pool')
        const poolId = (await pool('thin')).id
        // The service reuses LVM's report for two seconds.
        const isZeroing = async () => {
          const name = `zeroed-${newId().slice(-6)}`
          await done(send('/volumes', { name, poolId, sizeBytes: 2 ** 24 }))
          const [volume] = (await itemsOf<{ id: string; name: string }>('/volumes')).filter(each => each.name === name)
          await taskEnd(
            context.api,
            (await context.api.change<{ taskId: string }>('DELETE', `/api/v1/volumes/${volume?.id}`)).taskId,
          )
          return (await context.run('lvs --noheadings -o zero --select segtype=thin-pool')) === 'zero'
        }
        await until('a new volume has turned zeroing on', isZeroing, { deadlineMs: TASK_MS })
      }, 600_000)
      it('is removed', () => remove('thin').then(expectBlank), 300_000)
    })
  })

  describe.each(['4', '3'] as const)('NFS %s', version => {
    const name = `nas${version}`
    let server: NfsServer | Nfs3Server
    let address: string
    let exported: string
    const source = (other: object = {}) => ({ type: 'nfs', server: address, path: '/vms', version, ...other })

    beforeAll(async () => {
      const directory = await machineDirectory(name)
      exported = join(directory, 'vms')
      const [port] = await freePorts()
      server = version === '3' ? await Nfs3Server.start(directory) : await NfsServer.start(directory, port)
      address = server instanceof Nfs3Server ? server.address : `${HERE}:${port}`
    })
    afterAll(async () => await server?.stop())

    it('refuses a wrong export, a wrong version, and the pool of another installation', async () => {
      await expectRefusal(source({ path: '/none' }), '/none')
      if (version === '3') await expectRefusal(source({ version: '4' }), 'does not offer this NFS version')
      const [poolId, hostId] = [newId(), newId()]
      const theirs = join(exported, 'theirs')
      mkdirSync(theirs)
      chmodSync(theirs, 0o777)
      writeFileSync(join(theirs, markName(poolId)), MARK)
      writeFileSync(join(theirs, hostMarkName(poolId, hostId)), hostMark(poolId, hostId, 'neighbour'))
      await expectRefusal(source({ path: '/vms/theirs' }), 'another LimiQuantix installation, "neighbour"')
      expect(readdirSync(theirs)).toHaveLength(2)
      rmSync(theirs, { recursive: true })
    }, 300_000)

    it('is created in the browser', async () => {
      await inDialog(name, /^NFS/, async dialog => {
        await dialog.getByRole('textbox', { name: 'Server' }).fill(`${address}/vms`)
        await dialog.getByLabel('Version').selectOption(version)
      })
      expect(await context.run('grep " nfs" /proc/mounts')).toContain(`vers=${version}`)
    }, 300_000)
    poolContract(context, { name, hasThick: true, stored: () => readdirSync(exported, { recursive: true }).join() })
    it('is removed', async () => {
      await remove(name)
      expect(readdirSync(exported)).toEqual([])
    }, 300_000)
  })

  describe('NFS over IPv6', () => {
    let server: NfsServer
    let exported: string

    beforeAll(async () => {
      const directory = await machineDirectory('nas-ipv6')
      exported = join(directory, 'vms')
      server = await NfsServer.start(directory, (await freePorts())[0], '::1')
    })
    afterAll(async () => await server?.stop())

    it('is mounted, and written to', async () => {
      const source = { type: 'nfs', server: `[${HERE_BY_IPV6}]:${server.port}/vms` }
      await done(send('/pools', { name: 'nas-ipv6', source }))
      expect(await context.run('grep " nfs" /proc/mounts')).toContain('proto=tcp6')
      expect(readdirSync(exported)).toContain(markName((await pool('nas-ipv6')).id))
      await remove('nas-ipv6')
    }, 600_000)
  })

  describe('a disk of an iSCSI target', () => {
    let server: IscsiServer
    let disk: HostDisk
    const connect = async (password: string) =>
      await context.api.post<{ taskId: string }>(`${await hostPath(context)}/iscsi/targets`, {
        target: TARGET.name,
        portals: [`${HERE}:${server.port}`],
        chap: { user: TARGET.user, password },
      })

    beforeAll(async () => {
      const directory = await machineDirectory('pool-types-target')
      const [port] = await freePorts()
      server = await IscsiServer.start(directory, port, await blankDisk(directory, 4096), { ...TARGET, isHidden: true })
    })
    afterAll(async () => await server?.stop())

    it('is found only with CHAP, whose password does not stay on the host', async () => {
      const path = `${await hostPath(context)}/iscsi/actions/discover`
      const chap = { user: TARGET.user, password: TARGET.password }
      const address = `${HERE}:${server.port}`
      await expect(context.api.post(path, { address })).rejects.toThrow('If it requires CHAP for discovery')
      const found = await context.api.post(path, { address, chap })
      expect(found).toMatchObject({ items: [{ target: TARGET.name }] })
      expect(await context.run(`grep -rl ${TARGET.password} /var/lib/iscsi || true`)).toBe('')
    }, 300_000)

    it('is connected with the right password only', async () => {
      const refused = await taskEnd(context.api, (await connect('not-the-password')).taskId)
      expect(refused.error?.message).toContain('Check the CHAP user and password')
      expect(await context.api.get(`${await hostPath(context)}/iscsi`)).toMatchObject({ targets: [] })
      expect((await taskEnd(context.api, (await connect(TARGET.password)).taskId)).status).toBe('succeeded')
      disk = await until('the disk of the target is there', async () => (await disks()).find(isJoinedIscsiDisk), {
        deadlineMs: TASK_MS,
      })
    }, 600_000)

    it('is refused with the volume group of another host, until it is erased', async () => {
      const tag = hostTag(newId(), newId(), 'neighbour')
      await context.run(`vgcreate --devicesfile '' --addtag ${tag} theirs ${disk.path}`, TASK_MS)
      await expectRefusal({ type: 'lvm-thin', group: 'theirs' }, 'belongs to the host "neighbour"')
      await expectRefusal({ type: 'lvm-thin', disks: [disk.id] }, 'is not blank')
      expect(await context.run("vgs --devicesfile '' --noheadings -o vg_seqno theirs")).toBe('1')
      const host = (await hostPath(context)).replace('/api/v1', '')
      await done(send(`${host}/disks/${disk.id}/actions/wipe`, { confirm: disk.id }))
    }, 600_000)

    it('is refused with the Disk pool of another host, until it is released', async () => {
      const host = (await hostPath(context)).replace('/api/v1', '')
      const label = () => context.run(`blkid --probe --output value --match-tag LABEL ${disk.path}`)
      const fileSystem = newId()
      const make = `mkfs.xfs -q -L ${labelOfHost(newId())} -m uuid=${fileSystem} ${disk.path}`
      await context.run(`${make} && udevadm trigger --settle ${disk.path}`, TASK_MS)
      const source = { type: 'disk', disk: disk.id, fileSystem }
      await expectRefusal(source, 'belongs to another host')
      await done(send(`${host}/disks/${disk.id}/actions/release`, { confirm: disk.id }))
      await done(send('/pools', { name: 'taken-over', source }))
      expect(await label()).toBe(labelOfHost(host))
      await remove('taken-over')
      expect(await label()).toBe('lqx-pool')
      await done(send(`${host}/disks/${disk.id}/actions/wipe`, { confirm: disk.id }))
    }, 600_000)

    describe('Shared disk', () => {
      it('is created in the browser', async () => {
        await inDialog('san', /^Shared disk/, dialog => dialog.getByRole('radio', { name: /4 GiB/ }).check())
        expect(Number.parseFloat(await context.run('vgs --noheadings --units m -o vg_mda_size'))).toBeGreaterThan(31)
      }, 300_000)
      poolContract(context, { name: 'san', hasThick: false, stored: () => context.run(LOGICAL_VOLUMES) })
      it('is removed', async () => {
        await remove('san')
        expect(await context.run(`wipefs --noheadings ${disk.path}`)).toBe('')
      }, 300_000)
    })
  })

  describe('an iSCSI target whose name is not in the standard form', () => {
    const target = { ...TARGET, name: 'nas-1:volumes', serial: 'TYPES-2' }
    let server: IscsiServer

    beforeAll(async () => {
      const directory = await machineDirectory('pool-types-named')
      server = await IscsiServer.start(directory, (await freePorts())[0], await blankDisk(directory), target)
    })
    afterAll(async () => await server?.stop())

    it('is connected by that name, without a discovery', async () => {
      const path = `${await hostPath(context)}/iscsi`
      const chap = { user: target.user, password: target.password }
      const wanted = { target: target.name, portals: [`${HERE}:${server.port}`], chap }
      await taskDone(context.api, await context.api.post(`${path}/targets`, wanted), TASK_MS)
      expect(await context.run('cat /sys/class/iscsi_session/*/targetname')).toContain(target.name)
      const hasDisk = async () =>
        (await context.api.get<HostIscsi>(path)).targets.some(
          each => each.target === target.name && each.disks.length > 0,
        )
      await until('its disk is listed', hasDisk, { deadlineMs: TASK_MS })
    }, 600_000)
  })
}
