import { expect } from 'vitest'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import type { Volume } from '../../../mgmt/src/storage/storage.schema.ts'
import { until } from '../../lib/wait.ts'
import { BackupRequests } from '../backup-requests.ts'
import type { StageContext } from '../context.ts'

const USER = { username: 'carla', password: 'the password of a customer' }

async function diskOf(context: StageContext, { config }: Vm): Promise<string | undefined> {
  return (await context.api.get<Volume>(`/api/v1/volumes/${config.disks[0]?.volumeId}`)).state.files[0]
}

/** Adds a user with a project, a VM and its backup. Returns a function that checks all of them. */
export async function addCustomer(context: StageContext): Promise<() => Promise<void>> {
  const backups = new BackupRequests(context)
  const poolIds = [await backups.localPoolId()]
  const project = await context.api.post<{ id: string }>('/api/v1/projects', { name: 'shop', poolIds })
  await context.api.post('/api/v1/users', { name: USER.username, role: 'none', password: USER.password })
  await context.api.post('/api/v1/grants', { roleId: 'viewer', user: USER.username, projectId: project.id })
  await context.createVm({ name: 'not-hers' })
  const vm = await context.createVm({ name: 'till', projectId: project.id, disks: [{ sizeGiB: 1, bus: 'virtio' }] })
  await context.run(`qemu-io -c 'write -P 42 0 1M' ${await diskOf(context, vm)}`, context.taskMs)
  await backups.addTarget()
  const { id } = await backups.backUp(vm.id)

  return async () => {
    const member = context.api.as()
    member.adopt(await member.call('POST', '/api/v1/session', { body: USER }))
    expect((await member.get<{ items: Vm[] }>('/api/v1/vms')).items.map(({ name }) => name)).toEqual(['till'])
    const find = async () => (await backups.list(vm.id)).find(backup => backup.id === id)
    const copy = await backups.restore(await until('its backup is listed', find, { deadlineMs: context.taskMs }), {
      name: 'restored',
    })
    for (const each of [vm, copy])
      await context.run(`qemu-io -r -c 'read -P 42 0 1M' ${await diskOf(context, each)}`, context.taskMs)
    await backups.removeVm(copy.id)
  }
}
