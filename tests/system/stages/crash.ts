import { createHash, randomBytes } from 'node:crypto'
import { describe, expect, it } from 'vitest'
import type { Task } from '../../../mgmt/src/core/tasks/task.schema.ts'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import type { Upload, Volume } from '../../../mgmt/src/storage/storage.schema.ts'
import { taskDone, taskEnd } from '../../lib/tasks.ts'
import { sendBytes } from '../../lib/upload.ts'
import { until } from '../../lib/wait.ts'
import { type StageContext, TASK_MS } from '../context.ts'
import { withFrozen } from '../frozen.ts'
import { killWhen, SERVICE, waitForRestart } from '../kill-service.ts'

const MIB = 1024 * 1024

/** The process of the VM "guest", while it exists. */
const QEMU = 'cat /run/libvirt/qemu/guest.pid && kill -0 $(cat /run/libvirt/qemu/guest.pid)'

/** All resources, in three views that have to agree. */
async function inventory(context: StageContext) {
  const vms = await context.api.get<{ items: Vm[] }>('/api/v1/vms?limit=1000')
  const volumes = await context.api.get<{ items: Volume[] }>('/api/v1/volumes?limit=1000')
  const domains = (await context.virsh('list --all --name')).split('\n').filter(name => name !== '')
  const files = (await context.poolFiles()).filter(file => file.startsWith('volumes/'))
  return {
    vms: vms.items.map(vm => vm.name).sort(),
    domains: domains.sort(),
    volumes: volumes.items.flatMap(({ state }) => state.files.map(file => file.replace('/srv/local/', ''))).sort(),
    files,
  }
}

/** The service is killed with SIGKILL during its work. */
export function crashStage(context: StageContext): void {
  describe('kill -9 of the service', () => {
    let imageId: string
    let before: Awaited<ReturnType<typeof inventory>>

    it('during an upload loses no acknowledged data', async () => {
      const bytes = randomBytes(96 * MIB)
      const sha256 = createHash('sha256').update(bytes).digest('hex')
      const body = { name: 'big-disk', kind: 'disk', sizeBytes: bytes.length, sha256 }
      const upload = await context.api.post<Upload>('/api/v1/uploads', body)
      const acknowledged = 16 * MIB
      await sendBytes(context.api, upload.id, bytes.subarray(0, acknowledged))
      const pid = await context.run(SERVICE)
      const size = `$(find /srv/local/uploads -type f -name '*${upload.id}*' -printf '%s')`
      const killed = killWhen(context, `[ "${size}" -gt ${acknowledged + 1_000_000} ]`)
      // The last part of this request is never sent, so it is in progress however late the kill comes.
      const headers = { 'upload-offset': String(acknowledged), 'content-length': String(8 * MIB) }
      const part = { body: bytes.subarray(acknowledged, acknowledged + 7 * MIB), headers, timeoutMs: TASK_MS }
      const cut = await context.api.call('PATCH', `/api/v1/uploads/${upload.id}`, part).catch((error: unknown) => error)
      await killed
      expect(cut).toBeInstanceOf(Error)
      await waitForRestart(context, pid)
      const { offset } = await context.api.get<Upload>(`/api/v1/uploads/${upload.id}`)
      expect(offset).toBeGreaterThanOrEqual(acknowledged)
      expect(offset).toBeLessThan(bytes.length)
      await sendBytes(context.api, upload.id, bytes, offset)
      await taskDone(context.api, await context.api.post(`/api/v1/uploads/${upload.id}/actions/complete`))
      const image = await context.image('big-disk')
      expect(image.state.sha256).toBe(sha256)
      imageId = image.id
    })

    it('during the creation of a VM leaves no VM, no definition and no file', async () => {
      before = await inventory(context)
      expect(before.domains).toEqual(before.vms)
      expect(before.files).toEqual(before.volumes)
      const pid = await context.run(SERVICE)
      const wanted = { name: 'half-made', cpus: 1, memoryMiB: 256, firmware: 'bios', disks: [{ sizeGiB: 2, imageId }] }
      const accepted = await withFrozen(context, 'libvirtd', async () => {
        const task = await context.api.post<{ taskId: string }>('/api/v1/vms', wanted)
        await killWhen(context, `[ "$(ls /srv/local/volumes | wc -l)" -gt ${before.files.length} ]`)
        return task
      })
      await waitForRestart(context, pid)
      const task = await taskEnd(context.api, accepted.taskId)
      expect(task).toMatchObject({ status: 'failed', error: { code: 'interrupted' } } satisfies Partial<Task> | object)
      await until(
        'the half-made VM is cleared away',
        async () => (await inventory(context)).vms.length === before.vms.length,
        {
          deadlineMs: 120_000,
        },
      )
      expect(await inventory(context)).toEqual(before)
    })

    it('during the deletion of a VM leaves nothing of it', async () => {
      const vm = await context.createVm({ name: 'half-gone', disks: [{ sizeGiB: 2, imageId, bus: 'virtio' }] })
      const pid = await context.run(SERVICE)
      const killed = killWhen(context, '[ ! -e /etc/libvirt/qemu/half-gone.xml ]')
      await context.api.change('DELETE', `/api/v1/vms/${vm.id}`)
      await killed
      await waitForRestart(context, pid)
      await until(
        'the deletion is finished',
        async () => (await context.api.call('GET', `/api/v1/vms/${vm.id}`)).status === 404,
        {
          deadlineMs: 120_000,
        },
      )
      expect(await inventory(context)).toEqual(before)
    })

    it('during a series of changes keeps every acknowledged one, and leaves a running VM running', async () => {
      const vm = await context.createVm({ name: 'guest', memoryMiB: 64, start: true })
      const path = `/api/v1/vms/${vm.id}`
      const [pid, qemu] = [await context.run(SERVICE), await context.run(QEMU)]
      let acknowledged = -1
      const writing = (async () => {
        for (let count = 0; ; count++) {
          await context.api.change('PATCH', path, { description: `write ${count}` })
          acknowledged = count
        }
      })().catch((error: unknown) => error)
      await until('some changes are acknowledged', () => acknowledged > 10, { deadlineMs: 120_000, everyMs: 20 })
      await context.run(`kill -9 ${pid}`)
      await writing
      await waitForRestart(context, pid)
      const { description } = (await context.api.get<Vm>(path)).config
      const found = Number(description.replace('write ', ''))
      // The change in progress may have been written although its response was lost.
      expect([acknowledged, acknowledged + 1]).toContain(found)
      await context.expectPower(vm, 'running')
      expect(await context.run(QEMU)).toBe(qemu)
      await context.act(vm.id, 'stop')
      await context.deleteVm(vm.id)
    })
  })

  describe('no space left', () => {
    it('refuses an upload and a VM with 507, and leaves nothing behind', async () => {
      const image = await context.image('big-disk')
      const before = await inventory(context)
      await context.run(
        `fallocate -l $(( $(df -B1 --output=avail /srv/local | tail -1) - 33554432 )) /srv/local/filler`,
      )
      try {
        const upload = await context.api.call<{ code: string }>('POST', '/api/v1/uploads', {
          body: { name: 'no-room', kind: 'iso', sizeBytes: 64 * MIB },
        })
        expect(upload).toMatchObject({ status: 507, body: { code: 'no_space' } })
        const made = await context.api.call<{ code: string; taskId: string }>('POST', '/api/v1/vms', {
          body: { name: 'no-room', firmware: 'bios', disks: [{ sizeGiB: 1, imageId: image.id }] },
        })
        if (made.status === 202) {
          const task = await taskEnd(context.api, made.body.taskId)
          expect(task).toMatchObject({ status: 'failed', error: { code: 'no_space' } })
        } else {
          expect(made).toMatchObject({ status: 507, body: { code: 'no_space' } })
        }
      } finally {
        await context.run('rm -f /srv/local/filler')
      }
      expect(await inventory(context)).toEqual(before)
      expect((await context.api.get<{ items: unknown[] }>('/api/v1/uploads')).items).toEqual([])
    })
  })
}
