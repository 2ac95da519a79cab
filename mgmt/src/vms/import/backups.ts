import { ApiError } from '../../core/api/errors.ts'
import { invalidField } from '../../core/api/invalid-field.ts'
import { paginate } from '../../core/api/page.ts'
import type { Requestor } from '../../core/api/ports.ts'
import { CANCELLED, type TaskContext } from '../../core/tasks/task-engine.ts'
import type { BackupFile } from '../../storage/archive/archive.port.ts'
import type { ProxmoxBackup, ProxmoxBackupImport } from './backups.schema.ts'
import { inTurnOfUser, planInSandbox } from './planning.ts'
import { ownersIn } from './preview.ts'
import { listed } from './source.rules.ts'
import { importOpened } from './vm.import.ts'

/** Each backup of a page is opened in the sandbox. */
const MAX_PAGE = 10
const IDENTITY = { keepMacAddresses: true, keepBiosUuid: true }

export type ProxmoxBackups = ReturnType<typeof createProxmoxBackups>

/** Imports the backups that Proxmox VE has written to a pool, one after another. They are only read. */
export function createProxmoxBackups(context: Parameters<typeof importOpened>[0]) {
  const { core, tools, checks } = context

  async function open(sourcePoolId: string, { file, vmid }: BackupFile, by: Requestor, poolId?: string) {
    const archive = await inTurnOfUser(by.name, () => tools.storage.archives.openBackup(sourcePoolId, file, poolId))
    const request = { ...IDENTITY, networks: {} }
    const plan = await planInSandbox(core, { descriptor: archive.descriptor, request }, by)
    const name = plan.source.name === '' ? `vm-${vmid}` : plan.name
    const networks = [...new Set(plan.nics.map(({ source }) => source.network))]
    return { archive, name, networks, isImported: ownersIn(context).ofUuid(plan.identity.biosUuid ?? '') === name }
  }

  async function describe(poolId: string, backup: BackupFile, by: Requestor): Promise<ProxmoxBackup> {
    try {
      const { archive: _, ...found } = await open(poolId, backup, by)
      return { ...backup, ...found, problem: null }
    } catch (error) {
      if (!(error instanceof ApiError)) throw error
      return { ...backup, name: `vm-${backup.vmid}`, networks: [], isImported: false, problem: error.message }
    }
  }

  async function importOne(backup: BackupFile, wanted: ProxmoxBackupImport, by: Requestor, batch: TaskContext) {
    const { sourcePoolId, backups: _, ...choices } = wanted
    const { archive, name, networks, isImported } = await open(sourcePoolId, backup, by, wanted.poolId)
    if (isImported) return batch.log(`${name} has been imported before, and is left as it is`)
    const unmapped = networks.filter(network => !Object.hasOwn(wanted.networks, network))
    if (unmapped.length > 0) throw invalidField('networks', `Choose a network for ${listed(unmapped)}.`)
    batch.signal.throwIfAborted()
    const { task, vmId } = await importOpened(context, archive, { ...choices, ...IDENTITY, name }, by)
    const { status, error } = await core.tasks.wait(task.id, batch.signal).catch(async (reason: unknown) => {
      if (batch.signal.reason === CANCELLED) await core.tasks.preempt(vmId, task.kind)
      throw reason
    })
    if (status !== 'succeeded') throw new ApiError('illegal_state', error?.message ?? 'Its import was cancelled.')
    batch.log(`Imported ${name} from ${backup.file}`)
  }

  async function importAll(backups: BackupFile[], wanted: ProxmoxBackupImport, by: Requestor, batch: TaskContext) {
    const failures: string[] = []
    for (const [index, backup] of backups.entries()) {
      await importOne(backup, wanted, by, batch).catch((error: unknown) => {
        if (batch.signal.aborted || !(error instanceof ApiError)) throw error
        const failure = `VM ${backup.vmid}: ${error.message}`
        failures.push(failure)
        batch.log(failure)
      })
      batch.progress(index + 1, backups.length)
    }
    if (failures.length > 0)
      throw new ApiError('illegal_state', `${failures.length} of ${backups.length} imports failed. ${failures[0]}`)
  }

  return {
    /** The newest backup of each VM. */
    async list(poolId: string, query: Parameters<typeof paginate>[1], by: Requestor) {
      const newest = new Map((await tools.storage.archives.listBackups(poolId)).map(each => [each.vmid, each]))
      const limit = Math.min(query.limit, MAX_PAGE)
      const page = paginate([...newest.values()], { ...query, limit }, ({ vmid }) => `${vmid}`.padStart(9, '0'))
      return { ...page, items: await Promise.all(page.items.map(backup => describe(poolId, backup, by))) }
    },

    async import(wanted: ProxmoxBackupImport, by: Requestor) {
      const all = await tools.storage.archives.listBackups(wanted.sourcePoolId)
      const backups = wanted.backups.map(text => {
        const found = all.findLast(({ file, vmid }) => file === text || `${vmid}` === text)
        if (found === undefined)
          throw invalidField('backups', `The folder "dump" of this pool has no backup "${text}".`)
        return found
      })
      await checks.pool(wanted.poolId)
      for (const networkId of Object.values(wanted.networks)) await checks.network(networkId)
      const spec = { kind: 'vm.import-backups', title: 'Import Proxmox backups', requestor: by.name, cancellable: true }
      return await core.tasks.start({ ...spec, targets: [] }, batch => importAll(backups, wanted, by, batch))
    },
  }
}
