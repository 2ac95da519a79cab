import { describe, expect, it } from 'vitest'
import type { Task } from '../../../mgmt/src/core/tasks/task.schema.ts'
import type { Vm, VmPreview } from '../../../mgmt/src/model/vms/vm.schema.ts'
import type { StageContext } from '../context.ts'

/** What a declarative client does, against libvirt. No guest has to boot. */
export function automationStage(context: StageContext): void {
  describe('a VM that is managed by its name', () => {
    const path = '/api/v1/vms/declared'
    const completed = async ({ taskId }: { taskId: string }) => {
      let task: Task
      do task = await context.api.get<Task>(`/api/v1/tasks/${taskId}?wait=20`)
      while (task.endedAt === null)
      expect(task).toMatchObject({ status: 'succeeded', error: null })
    }
    const merge = async (body: object) => {
      const headers = { 'content-type': 'application/merge-patch+json', 'if-match': '*' }
      const response = await context.api.call('PATCH', path, { body, headers })
      expect(response.status, String(response.bytes)).toBe(200)
    }

    it('is previewed, created with an existing volume, and unchanged by its own config', async () => {
      await completed(await context.api.post('/api/v1/volumes', { name: 'declared-data', sizeBytes: 2 * 1024 ** 3 }))
      const wanted = {
        name: 'declared',
        memoryMiB: 256,
        firmware: 'bios',
        protected: true,
        disks: [
          { name: 'root', sizeGiB: 1, poolId: 'local' },
          { name: 'data', volumeId: 'declared-data' },
        ],
        nics: [{ name: 'front', networkId: 'nat' }],
        cloudInit: { password: 'not a secret', packages: ['git'] },
      }
      const { config } = await context.api.post<VmPreview>('/api/v1/vms?dryRun=true', wanted)
      await completed(await context.api.post('/api/v1/vms', wanted))
      const vm = await context.api.get<Vm>(path)
      expect(vm.config).toMatchObject({ ...config, cloudInit: { hasPassword: true } })
      expect(vm.config.disks.map(({ name, sizeGiB }) => [name, sizeGiB])).toEqual([
        ['root', 1],
        ['data', 2],
      ])
      await context.api.change('PATCH', path, vm.config)
      expect((await context.api.get<Vm>(path)).updatedAt).toBe(vm.updatedAt)
    })

    it('has its settings merged, reset and removed in libvirt', async () => {
      const { id, config } = await context.api.get<Vm>(path)
      const disks = config.disks.map(({ name }) => ({ name, bus: 'sata' }))
      await merge({ watchdog: 'pause', disks, cloudInit: { user: 'ops' } })
      expect((await context.api.get<Vm>(path)).config.cloudInit).toMatchObject({ user: 'ops', packages: ['git'] })
      const changed = await context.virsh(`dumpxml ${id}`)
      expect(changed).toMatch(/<watchdog [^>]*action='pause'/)
      expect(changed).toContain(`seeds/${id}.iso`)
      expect(changed).not.toMatch(/<target dev='vd/)

      await merge({ watchdog: null, cloudInit: null, protected: null })
      const reset = await context.virsh(`dumpxml ${id}`)
      expect(reset).toMatch(/<watchdog [^>]*action='reset'/)
      expect(reset).not.toContain('seeds/')
      expect(await context.run('ls /var/lib/limiquantix/seeds')).not.toContain(id)
    })

    it('starts without the removed devices, and reports its power state to a second start', async () => {
      expect((await context.api.call<Vm>('DELETE', `${path}/nics/front`)).body.config.nics).toEqual([])
      await completed(await context.api.post(`${path}/actions/start`))
      const again = await context.api.call('POST', `${path}/actions/start`)
      expect(again.body).toMatchObject({ code: 'illegal_state', details: { power: 'running' } })
      await completed(await context.api.post(`${path}/actions/stop`))
      await completed(await context.api.change('DELETE', path))
      // It was only attached.
      await completed(await context.api.change('DELETE', '/api/v1/volumes/declared-data'))
    })
  })
}
