import { basename } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { HostDisk } from '../../../mgmt/src/storage/disks/disk.schema.ts'
import type { HostIscsi } from '../../../mgmt/src/storage/iscsi/iscsi.schema.ts'
import { IscsiServer } from '../../lib/storage-servers.ts'
import { until } from '../../lib/wait.ts'
import { hostPath } from '../changes.ts'
import type { StageContext } from '../context.ts'
import { blankDisk } from '../disks.ts'
import { killAtRandom, ROUNDS, type TaskRequest, timeTaken } from '../kill-at-random.ts'
import { freePorts, machineDirectory } from '../machine.ts'
import { isJoinedIscsiDisk, poolRequests } from '../pool-requests.ts'

/** The computer that the tests run on, as a machine sees it in QEMU's own network. */
const HERE = '10.0.2.2'
const NAME = 'killed-san'
const TARGET = { name: 'iqn.2026-12.example:killed', serial: 'KILLED-1', user: 'host1', password: 'secret-of-host1' }
const slowly = { deadlineMs: 300_000, everyMs: 3_000 }

/** The service is killed at random moments of everything between a new iSCSI target and its disconnection. */
export function iscsiCrashStage(context: StageContext): void {
  describe('kill -9 of the service with an iSCSI target', () => {
    const pools = poolRequests(context)
    let server: IscsiServer
    let host: string
    const target = async () => (await context.api.get<HostIscsi>(`${host}/iscsi`)).targets[0]
    const findDisk = async () =>
      (await context.api.get<{ items: HostDisk[] }>(`${host}/disks`)).items.find(isJoinedIscsiDisk)
    /** A single path would fail where the others could take over. */
    const disk = () => until('the disk of the target is there, with its paths joined', findDisk, slowly)
    const done = (request: TaskRequest) => timeTaken(context, request)

    const connect: TaskRequest = () =>
      context.api.post(`${host}/iscsi/targets`, {
        target: TARGET.name,
        portals: [`${HERE}:${server.port}`],
        chap: { user: TARGET.user, password: TARGET.password },
      })
    const disconnect: TaskRequest = async () =>
      (await context.api.call<{ taskId: string }>('DELETE', `${host}/iscsi/targets/${(await target())?.id}`)).body
    /** Waits until the target is connected or gone; true when it is connected. */
    const isConnected = async () => {
      const isSettled = async () => ((await target())?.state ?? 'connected') === 'connected'
      await until('the target is connected, or gone', isSettled, slowly)
      return (await target()) !== undefined
    }
    const expectBlank = async () => {
      const { path, contents } = await disk()
      expect([contents, await context.run(`wipefs --noheadings ${path}`)]).toEqual([null, ''])
    }

    beforeAll(async () => {
      host = await hostPath(context)
      const directory = await machineDirectory('pool-crash-target')
      server = await IscsiServer.start(directory, (await freePorts())[0], await blankDisk(directory, 4096), TARGET)
    })
    afterAll(async () => await server?.stop())

    it(
      'leaves a connection with its disk, or neither session nor password',
      async () => {
        const left = `ls /sys/class/iscsi_session; dmsetup ls --target multipath | grep '('; grep -rl ${TARGET.password} /var/lib/iscsi`
        const usual = { connect: await done(connect), disconnect: await done(disconnect) }
        for (let round = 0; round < ROUNDS; round++) {
          await killAtRandom(context, usual.connect, connect)
          expect(await isConnected()).toBe(true)
          await disk()
          await killAtRandom(context, usual.disconnect, disconnect)
          if (await isConnected()) {
            await disk()
            await done(disconnect)
          }
          expect(await context.run(`(${left}; true) 2>/dev/null`)).toBe('')
        }
      },
      1_800_000 * ROUNDS,
    )

    it('joins the paths again when a disconnection got no further than removing their device', async () => {
      await done(connect)
      await context.run(`multipath -f ${basename((await disk()).path)}`)
      await disk()
      await done(disconnect)
    }, 900_000)

    it(
      'leaves a whole pool on the shared disk, or a blank disk',
      async () => {
        await done(connect)
        const source = { type: 'shared-disk', disk: (await disk()).id }
        const create: TaskRequest = () => context.api.post('/api/v1/pools', { name: NAME, source })
        const remove: TaskRequest = async () =>
          await context.api.change('DELETE', `/api/v1/pools/${(await pools.pool(NAME)).id}`)
        const usual = { create: await done(create), remove: await done(remove) }
        for (let round = 0; round < ROUNDS; round++) {
          await killAtRandom(context, usual.create, create)
          if (!(await pools.isOnlineOrGone(NAME))) {
            await expectBlank()
            await done(create)
          }
          await killAtRandom(context, usual.remove, remove)
          if (await pools.isOnlineOrGone(NAME)) await done(remove)
          await expectBlank()
        }
      },
      1_800_000 * ROUNDS,
    )

    it(
      'leaves a disk that is erased, or can be erased again',
      async () => {
        const { id, path } = await disk()
        const fill = () => context.run(`mkfs.xfs -q -f ${path} && udevadm settle`, slowly.deadlineMs)
        const wipe: TaskRequest = () => context.api.post(`${host}/disks/${id}/actions/wipe`, { confirm: id })
        await fill()
        const usualMs = await done(wipe)
        for (let round = 0; round < ROUNDS; round++) {
          await fill()
          await killAtRandom(context, usualMs, wipe)
          if ((await disk()).contents !== null) await done(wipe)
          await expectBlank()
        }
        await done(disconnect)
      },
      1_800_000 * ROUNDS,
    )
  })
}
