import { readdirSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest'
import type { HostDisk } from '../../../mgmt/src/storage/disks/disk.schema.ts'
import type { Pool } from '../../../mgmt/src/storage/storage.schema.ts'
import { NfsServer } from '../../lib/storage-servers.ts'
import { until } from '../../lib/wait.ts'
import { hostPath } from '../../system/changes.ts'
import type { StageContext } from '../../system/context.ts'
import { killAtRandom, ROUNDS, type TaskRequest, timeTaken } from '../../system/kill-at-random.ts'
import { freePorts, machineDirectory } from '../../system/machine.ts'
import { plugDisk, unplugDisk } from '../../system/plugged-disk.ts'
import { poolRequests } from '../../system/pool-requests.ts'
import { cephExtension } from '../lab/suite.ts'

/** The computer that the tests run on, as a machine sees it in QEMU's own network. */
const HERE = '10.0.2.2'
const NAME = 'killed'
const LONG_MS = 900_000
const slowly = { deadlineMs: LONG_MS, everyMs: 3_000 }

/** The service is killed at random moments while it creates, grows and removes pools: each is complete, or gone. */
export function poolCrashStage(context: StageContext): void {
  describe('kill -9 of the service at a random moment', () => {
    let first: HostDisk
    let second: HostDisk
    let nfs: NfsServer
    let exported: string
    const find = async () =>
      (await context.api.get<{ items: Pool[] }>('/api/v1/pools')).items.find(({ name }) => name === NAME)
    const path = async () => `/api/v1/pools/${(await find())?.id}`
    const remove: TaskRequest = async () => await context.api.change('DELETE', await path())
    const addDisk: TaskRequest = async () =>
      await context.api.post(`${await path()}/actions/add-disks`, { disks: [second.id] })
    const done = (request: TaskRequest) => timeTaken(context, request)
    const settled = () => poolRequests(context).isOnlineOrGone(NAME)
    const expectNothing = async () => {
      const onHost = [
        `wipefs --noheadings ${first.path} ${second.path}`,
        'dmsetup ls | grep -E "^(ceph|limiquantix)-"',
        'grep " nfs" /proc/mounts',
        'find /var/lib/ceph ! -type d',
        "pgrep -l '^ceph-(mon|mgr|osd)$'",
      ]
      expect(await context.run(`(${onHost.join('; ')}; true) 2>/dev/null`)).toBe('')
      const { items } = await context.api.get<{ items: HostDisk[] }>(`${await hostPath(context)}/disks`)
      const contents = [first, second].map(disk => items.find(({ id }) => id === disk.id)?.contents)
      expect(contents).toEqual([null, null])
      expect(readdirSync(exported)).toEqual([])
    }

    beforeAll(async () => {
      first = await plugDisk(context, 'first', 4096)
      second = await plugDisk(context, 'second', 4096)
      const directory = await machineDirectory('pool-crash-nfs')
      exported = join(directory, 'vms')
      nfs = await NfsServer.start(directory, (await freePorts())[0])
      const programs = { body: await readFile(cephExtension()), timeoutMs: LONG_MS }
      const uploaded = await context.api.call('POST', `${await hostPath(context)}/extensions`, programs)
      expect(uploaded.status, uploaded.bytes.toString()).toBe(200)
    }, 2 * LONG_MS)
    // A failure must not block the next type.
    afterEach(async () => {
      if ((await find()) !== undefined) await done(remove)
    }, LONG_MS)
    afterAll(async () => {
      await nfs?.stop()
      for (const name of ['first', 'second']) await unplugDisk(context, name)
    })

    it.each([
      { type: 'ceph', grows: true, source: () => ({ disks: [first.id], copies: 1 }) },
      { type: 'lvm-thin', grows: true, source: () => ({ disks: [first.id] }) },
      { type: 'disk', grows: false, source: () => ({ disk: first.id }) },
      { type: 'nfs', grows: false, source: () => ({ server: `${HERE}:${nfs.port}`, path: '/vms' }) },
    ])(
      'leaves nothing of a pool of the type $type',
      async ({ type, grows, source }) => {
        const create: TaskRequest = () =>
          context.api.post('/api/v1/pools', { name: NAME, source: { type, ...source() } })
        const usual = { create: await done(create), grow: grows ? await done(addDisk) : 0, remove: await done(remove) }
        for (let round = 0; round < ROUNDS; round++) {
          await killAtRandom(context, usual.create, create)
          if (!(await settled())) {
            await expectNothing()
            await done(create)
          }
          if (grows) {
            await killAtRandom(context, usual.grow, addDisk)
            expect(await settled()).toBe(true)
            // A disk that was not added completely is erased first.
            await until('the request can be repeated', () => done(addDisk), slowly)
            expect((await find())?.config.source).toMatchObject({ disks: [first.id, second.id] })
          }
          await killAtRandom(context, usual.remove, remove)
          if (await settled()) await done(remove)
          await expectNothing()
        }
      },
      3_600_000 * ROUNDS,
    )
  })
}
