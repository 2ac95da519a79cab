import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import type { HostDisk } from '../../../mgmt/src/storage/disks/disk.schema.ts'
import type { Image, Pool, Upload, Volume } from '../../../mgmt/src/storage/storage.schema.ts'
import type { ConsoleClient } from '../../lib/console.ts'
import { taskDone, taskEnd } from '../../lib/tasks.ts'
import { sendBytes } from '../../lib/upload.ts'
import { until } from '../../lib/wait.ts'
import { type StageContext, TASK_MS } from '../context.ts'
import { guestConsole } from '../guest-console.ts'
import { killWhen, SERVICE, waitForRestart } from '../kill-service.ts'
import { plugDisk, unplugDisk } from '../plugged-disk.ts'
import { foreignDisk } from './exchange.ts'

const DISK = 'plugged'
const MIB = 1024 * 1024
const SUM = /\b([0-9a-f]{64})\b/

type Accepted = { taskId: string; resourceId: string }

/** In shell: whether a tool runs whose command line begins so. */
const runs = (command: string) => `pgrep -f "^[^ ]*${command}" >/dev/null`
/** Also while it is being started: a short one may end between two looks. */
const startsOrRuns = (command: string) => runs(`(systemd-run .* )?${command}`)

/** The service is killed in the middle of each change of storage. After its restart, the change is complete or undone. */
export function storageCrashStage(context: StageContext): void {
  describe('kill -9 of the service while it changes storage', () => {
    let disk: HostDisk
    let image: Image
    const pools = async () => (await context.api.get<{ items: Pool[] }>('/api/v1/pools')).items
    const poolId = async (name: string) => (await pools()).find(pool => pool.name === name)?.id ?? ''
    const volume = async (id: string) => await context.api.get<Volume>(`/api/v1/volumes/${id}`)
    const done = async (accepted: Promise<{ taskId: string }>) => await taskDone(context.api, await accepted, TASK_MS)

    /** Sends a request, kills the service as soon as `condition` holds, and waits until it is back. */
    const killWhile = async (condition: string, request: () => Promise<{ taskId: string }>) => {
      // Each restart takes longer than the one before, unless systemd forgets those.
      await context.run('systemctl reset-failed limiquantixd')
      const pid = await context.run(SERVICE)
      const killed = killWhen(context, condition)
      const { taskId } = await request()
      await killed
      await waitForRestart(context, pid)
      expect((await taskEnd(context.api, taskId)).error?.code).toBe('interrupted')
      // The service responds before slow pools are connected.
      const problems = async () => (await pools()).flatMap(({ state }) => state.problem ?? [])
      await until('the pools are connected', async () => !/being connected/.test((await problems()).join()), {
        deadlineMs: TASK_MS,
      })
      expect(await problems()).toEqual([])
    }

    const createPool = async () =>
      await context.api.post<Accepted>('/api/v1/pools', {
        name: 'thin',
        source: { type: 'lvm-thin', disks: [disk.id] },
      })
    const removePool = async () => await context.api.change<Accepted>('DELETE', `/api/v1/pools/${await poolId('thin')}`)
    const expectNoPool = async () => {
      await until('the pool is gone', async () => (await pools()).length === 1, { deadlineMs: TASK_MS })
      expect(await context.run('vgs --noheadings; pvs --noheadings')).toBe('')
    }

    const createVolume = async (name: string) => {
      const body = { name, sizeBytes: 256 * MIB, imageId: image.id }
      const accepted = await context.api.post<Accepted>('/api/v1/volumes', body)
      await taskDone(context.api, accepted, TASK_MS)
      return accepted.resourceId
    }
    const move = async (id: string, to: string) =>
      await context.api.post<Accepted>(`/api/v1/volumes/${id}/actions/move`, { poolId: await poolId(to) })
    const remove = async (id: string) => {
      await done(context.api.change<Accepted>('DELETE', `/api/v1/volumes/${id}`))
      await context.emptyBin()
    }
    const untilOneCopy = async (id: string) => {
      const find = `lvs --noheadings -o lv_name | grep ${id}; find /srv/local/volumes -type f -name '${id}*'`
      const copies = async () => (await context.run(find)).split('\n').filter(line => line !== '')
      await until('one copy is left', async () => (await copies()).length === 1, { deadlineMs: TASK_MS })
    }
    /** Waits until a volume has files in this pool alone; returns its current one. */
    const expectOnlyIn = async (id: string, name: string) => {
      await untilOneCopy(id)
      // The cleanup locks the volume until its record is written.
      await until('it is not locked', async () => (await volume(id)).state.taskId === null, { deadlineMs: TASK_MS })
      const { config, state } = await volume(id)
      expect([config.poolId, state.problem]).toEqual([await poolId(name), null])
      return state.files[0]
    }

    beforeAll(async () => {
      disk = await plugDisk(context, DISK, 3072)
      image = await context.image('guest-disk')
    }, 300_000)
    afterAll(() => unplugDisk(context, DISK))

    it.each(['vgcreate', 'lvcreate'])(
      'a pool that is being created (%s) is gone, and its disk is blank',
      async tool => {
        await killWhile(runs(`lvm ${tool}`), createPool)
        await expectNoPool()
      },
      600_000,
    )

    it.each(['vgremove', 'pvremove'])(
      'a pool that is being removed (%s) is gone, and its disk is blank',
      async tool => {
        await done(createPool())
        await killWhile(startsOrRuns(`lvm ${tool}`), removePool)
        await expectNoPool()
      },
      600_000,
    )

    it('a volume that is being moved stays, or arrives, with all that is on it', async () => {
      await done(createPool())
      const id = await createVolume('moving')
      const compare = async (file: string | undefined) =>
        await context.run(`qemu-img compare -U ${file} /srv/local/images/${image.id}.img`, TASK_MS)
      await killWhile(runs('qemu-img convert'), () => move(id, 'thin'))
      await compare(await expectOnlyIn(id, 'local'))
      await done(move(id, 'thin'))
      // The copy is complete, and the original is being deleted.
      await killWhile(runs('lvm lvremove'), () => move(id, 'local'))
      await compare(await expectOnlyIn(id, 'local'))
      await remove(id)
    }, 900_000)

    it('a volume that is being created or deleted is gone', async () => {
      const count = async () => (await context.api.get<{ total: number }>('/api/v1/volumes')).total
      const body = { name: 'new', sizeBytes: 256 * MIB, imageId: image.id, poolId: await poolId('thin') }
      await killWhile(runs('qemu-img convert'), () => context.api.post<Accepted>('/api/v1/volumes', body))
      await until('it is gone', async () => (await count()) === 0, { deadlineMs: TASK_MS })
      const { taskId, resourceId } = await context.api.post<Accepted>('/api/v1/volumes', body)
      await taskDone(context.api, { taskId }, TASK_MS)
      await done(context.api.change<Accepted>('DELETE', `/api/v1/volumes/${resourceId}`))
      await killWhile(runs('lvm lvremove'), () => context.api.change('DELETE', `/api/v1/deleted-items/${body.name}`))
      const isGone = async () => (await context.api.call('GET', `/api/v1/deleted-items/${body.name}`)).status === 404
      await until('it is gone', isGone, { deadlineMs: TASK_MS })
      expect(await count()).toBe(0)
      expect(await context.run("lvs --noheadings -o lv_name | grep -c '\\.raw' || true")).toBe('0')
    }, 900_000)

    it('a volume that is being grown has the size that its record says', async () => {
      const body = { name: 'growing', sizeBytes: 64 * MIB, poolId: await poolId('thin') }
      const { taskId, resourceId: id } = await context.api.post<Accepted>('/api/v1/volumes', body)
      await taskDone(context.api, { taskId }, TASK_MS)
      await context.run('systemctl reset-failed limiquantixd')
      const pid = await context.run(SERVICE)
      const killed = killWhen(context, runs('lvm lvextend'))
      await context.api.change('PATCH', `/api/v1/volumes/${id}`, { sizeBytes: 128 * MIB }).catch(() => {})
      await killed
      await waitForRestart(context, pid)
      const size = async () => Number(await context.run(`lvs --noheadings --units b --nosuffix -o lv_size | head -n 1`))
      await until('record and volume agree', async () => (await volume(id)).config.sizeBytes === (await size()), {
        deadlineMs: TASK_MS,
      })
      await remove(id)
    }, 600_000)

    it('an upload that is being converted can be completed again', async () => {
      const bytes = await foreignDisk()
      const before = await context.poolFiles()
      const { id } = await context.api.post<Upload>('/api/v1/uploads', { name: 'foreign', sizeBytes: bytes.length })
      await sendBytes(context.api, id, bytes)
      const complete = () => context.api.post<Accepted>(`/api/v1/uploads/${id}/actions/complete`)
      await killWhile(runs('qemu-img convert'), complete)
      const isAlone = async () => (await context.poolFiles()).length === before.length + 1
      await until('only the upload is left', isAlone, { deadlineMs: TASK_MS })
      await done(complete())
      const made = await context.image('foreign')
      await context.run(`qemu-img compare /srv/local/images/${made.id}.img /srv/local/images/${image.id}.img`, TASK_MS)
      await context.api.change('DELETE', `/api/v1/images/${made.id}`)
      expect(await context.poolFiles()).toEqual(before)
    }, 600_000)

    it('the disk of a running guest is in one pool, and the guest continues with what it has written', async () => {
      const { id: cdromImageId } = await context.image('guest-iso')
      const body = { name: 'in-use', sizeBytes: 128 * MIB }
      const { taskId, resourceId: id } = await context.api.post<Accepted>('/api/v1/volumes', body)
      await taskDone(context.api, { taskId }, TASK_MS)
      const vm: Vm = await context.createVm({ name: 'moving', memoryMiB: 128, cdromImageId })
      await done(context.api.post(`/api/v1/vms/${vm.id}/disks`, { volumeId: id, bus: 'virtio' }))
      await context.act(vm.id, 'start')
      using serial = await guestConsole(context, vm)
      const fill = 'sh dd if=/dev/urandom of=/dev/vda bs=1M count=128 conv=fsync; echo filled'
      await serial.command(fill, /\nfilled/, TASK_MS)
      const sum = async (on: ConsoleClient) => {
        const command = 'sh echo 3 >/proc/sys/vm/drop_caches; sha256sum </dev/vda'
        return (await on.command(command, SUM, TASK_MS))[1]
      }
      const written = await sum(serial)
      await killWhile(`virsh blockjob ${vm.id} vda --raw | grep -q Copy`, () => move(id, 'thin'))
      // The service resumes the copy in a task of its own, which may not have started yet.
      await untilOneCopy(id)
      const used = await context.virsh(`domblklist ${vm.id}`)
      await expectOnlyIn(id, used.includes('/srv/local/volumes') ? 'local' : 'thin')
      expect(await context.virsh(`domstate ${vm.id}`)).toBe('running')
      // The first console has ended with the service.
      using again = await guestConsole(context, vm)
      expect(await sum(again)).toBe(written)
      await context.act(vm.id, 'stop')
      await context.deleteVmAndVolumes(vm.id)
      await done(removePool())
      await expectNoPool()
    }, 900_000)
  })
}
