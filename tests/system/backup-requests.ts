import { expect } from 'vitest'
import type { Backup } from '../../mgmt/src/backups/catalog/backup.schema.ts'
import type { VmRestore } from '../../mgmt/src/backups/catalog/restore.schema.ts'
import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import type { Pool } from '../../mgmt/src/storage/storage.schema.ts'
import { taskDone } from '../lib/tasks.ts'
import { until } from '../lib/wait.ts'
import type { StageContext } from './context.ts'

const PASSPHRASE = 'passphrase-of-the-vm-backups'
export type Accepted = { taskId: string; resourceId: string }

/** Backups of VMs on one target, through the API; and what restic and libvirt say about them. */
export class BackupRequests {
  readonly context: StageContext
  targetId = ''
  /** A pattern of the shell. */
  repository = ''

  constructor(context: StageContext) {
    this.context = context
  }

  post(path: string, body?: object): Promise<Accepted> {
    return this.context.api.post<Accepted>(`/api/v1${path}`, body)
  }

  /** Waits for a task. */
  async done(
    request: Accepted | Promise<Accepted>,
    deadlineMs = this.context.taskMs,
  ): Promise<{ id: string; log: string }> {
    const accepted = await request
    const { log } = await taskDone(this.context.api, accepted, deadlineMs)
    return { id: accepted.resourceId, log: log.map(({ message }) => message).join('\n') }
  }

  async localPoolId(): Promise<string> {
    const { items } = await this.context.api.get<{ items: Pool[] }>('/api/v1/pools')
    return items.find(({ name }) => name === 'local')?.id ?? expect.fail('there is no local pool')
  }

  /** On an NFS export, or without one in local storage. */
  async addTarget(nfs?: object, { existing = false, readOnly = false } = {}): Promise<void> {
    const location = nfs ?? { type: 'pool', poolId: await this.localPoolId() }
    const target = { name: 'of-vms', passphrase: PASSPHRASE, location, existing, readOnly }
    this.targetId = (await this.done(this.post('/backup-targets', target))).id
    this.repository = nfs ? '/run/limiquantix-pools/backup-*/limiquantix-backups' : '/srv/local/backups'
  }

  async removeTarget(): Promise<void> {
    await this.context.api.change('DELETE', `/api/v1/backup-targets/${this.targetId}`)
  }

  /** Newest first. */
  async list(vmId: string): Promise<Backup[]> {
    const query = `vmId=${vmId}&backupTargetId=${this.targetId}`
    return (await this.context.api.get<{ items: Backup[] }>(`/api/v1/backups?${query}`)).items
  }

  startBackup(vmId: string): Promise<Accepted> {
    return this.post(`/vms/${vmId}/actions/back-up`, { backupTargetId: this.targetId })
  }

  /** `read` says for each disk whether `all` or `the changed` blocks were read. */
  async backUp(vmId: string, meanwhile?: () => Promise<void>): Promise<Backup & { read: string; log: string }> {
    const known = new Set((await this.list(vmId)).map(({ id }) => id))
    const accepted = await this.startBackup(vmId)
    await meanwhile?.()
    const { log } = await this.done(accepted)
    const find = async () => (await this.list(vmId)).find(({ id }) => !known.has(id))
    const backup = await until('it is listed', find, { deadlineMs: this.context.taskMs })
    return { ...backup, log, read: [...log.matchAll(/^Reading (.*) blocks of/gm)].map(([, which]) => which).join(', ') }
  }

  pathOf({ id }: Pick<Backup, 'id'>): string {
    return `/backup-targets/${this.targetId}/backups/${id}`
  }

  startRestore(backup: Backup, wanted: Partial<VmRestore>): Promise<Accepted> {
    return this.post(`${this.pathOf(backup)}/actions/restore`, wanted)
  }

  async restore(backup: Backup, wanted: Partial<VmRestore> = {}): Promise<Vm> {
    return await this.vm((await this.done(this.startRestore(backup, wanted))).id)
  }

  async bootTest(backup: Backup, timeoutSeconds: number) {
    const { api, taskMs } = this.context
    const accepted = await this.post(`${this.pathOf(backup)}/actions/boot-test`, { timeoutSeconds })
    await taskDone(api, accepted, taskMs + 1000 * timeoutSeconds)
    const stored = async () => (await this.list(backup.vmId)).find(({ id }) => id === backup.id)?.bootTest
    const { status } = await until('its result is stored', stored)
    return { status, screenshot: (await api.call('GET', `/api/v1${this.pathOf(backup)}/screenshot`)).bytes }
  }

  vm(id: string): Promise<Vm> {
    return this.context.api.get<Vm>(`/api/v1/vms/${id}`)
  }

  /** Volumes that were attached to a VM, or to the source of a copy, outlast it unless `withAttached`. */
  async removeVm(id: string, { withAttached = false } = {}): Promise<void> {
    if (['running', 'paused'].includes((await this.vm(id)).state.power)) await this.context.act(id, 'stop')
    await (withAttached ? this.context.deleteVmAndVolumes(id) : this.context.deleteVm(id))
  }

  restic(args: string): Promise<string> {
    const restic = `RESTIC_PASSWORD=${PASSPHRASE} restic --no-cache --no-lock -q -r ${this.repository}`
    return this.context.run(`${restic} ${args}`, this.context.taskMs)
  }

  /** Overwrites the beginning of a blob in the repository, until the result is disposed of. */
  async damage(blobId: string): Promise<AsyncDisposable> {
    const found = await this.restic(`find --show-pack-id --blob ${blobId}`)
    const [, id = ''] = /pack (\w{64})/.exec(found) ?? []
    const offset = /offset (\d+)/.exec(found)?.[1]
    const pack = await this.context.run(`ls ${this.repository}/data/*/${id}`)
    await this.context.run(
      `cp ${pack} /run/pack && dd if=/dev/zero of=${pack} bs=1 seek=${offset} count=16 conv=notrunc`,
    )
    return { [Symbol.asyncDispose]: async () => void (await this.context.run(`cat /run/pack >${pack}`)) }
  }

  /** Sockets, scratch files and exports. */
  leftovers(): Promise<string> {
    const places =
      '/run/limiquantix/backup /run/limiquantix/backup-exports /srv/local/backup-scratch /srv/local/file-restore'
    return this.context.run(`find ${places} -mindepth 1 2>/dev/null || true`)
  }
}
