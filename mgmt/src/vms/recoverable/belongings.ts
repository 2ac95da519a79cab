import { projectIdOf } from '../../core/api/project-id.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { openKind } from '../../core/kinds/kind-store.ts'
import { kindsNamed } from '../../core/kinds/registry.ts'
import { changedMeanwhile, transact } from '../../core/kinds/transaction.ts'
import { inTurns } from '../../core/lib/in-turn.ts'
import { withFreeName } from '../../core/store/own.ts'
import { projectKind } from '../../model/projects/project.kind.ts'
import { ProjectCreate } from '../../model/projects/project.schema.ts'
import type { SnapshotSchedule } from '../../model/schedules/schedule.schema.ts'
import { vmKind } from '../../model/vms/vm.kind.ts'
import { candidateOf, isInGroup } from '../../network/security/membership.rules.ts'
import { securityGroupKind } from '../../network/security/security-group.kind.ts'
import { volumeKind } from '../../storage/storage.kind.ts'
import type { BackupContext } from '../backup/backup.context.ts'
import type { VmListing } from '../backup/origin.schema.ts'
import type { NewVm } from '../backup/restore/new-vm.ts'
import { scheduleStore } from '../schedule/schedule.store.ts'
import type { Arrival } from './recoverable.port.ts'

/** What a VM from another site gets beside its record. All of it comes before its definition, and can be repeated. */

const inTurn = inTurns()

export async function provideProject({ core }: BackupContext, { projectId, newProjectName }: Arrival): Promise<void> {
  if (newProjectName === undefined) return
  const projects = openKind(core, projectKind)
  const description = 'VMs that have failed over without a mapping for their project'
  const { name, ...config } = ProjectCreate.parse({ name: newProjectName, description })
  await inTurn(async () => {
    if (await projects.has(projectId)) return
    await withFreeName(name, projectId, free => projects.create({ id: projectId, name: free, config }))
  })
}

export async function enlist({ core }: BackupContext, vm: NewVm['record'], listings: readonly VmListing[]) {
  for (const { kind: name, id, field } of listings) {
    const [kind] = kindsNamed(name)
    if (kind === undefined || !(await readKind(core.store, kind).has(id))) continue
    const group = kind.name === securityGroupKind.name && (await readKind(core.store, securityGroupKind).get(id))
    if (group && isInGroup(group, candidateOf(vm))) continue
    const vmIds = new Set(await readKind(core.store, vmKind).ids())
    await openKind(core, kind).update(id, ({ config }) => {
      const lists = config as Record<string, string[]>
      // The temporary VMs of tests would fill a group up.
      const others = lists[field]?.filter(each => each !== vm.id && (!group || vmIds.has(each))) ?? []
      return { config: { ...lists, [field]: [...others, vm.id] } }
    })
  }
}

export async function transferVolumes({ core }: BackupContext, { record, disks }: NewVm): Promise<void> {
  const volumes = openKind(core, volumeKind)
  for (const { volumeId: id } of disks.map(({ disk }) => disk)) {
    const volume = await volumes.require(id)
    if (projectIdOf(volume) === projectIdOf(record)) continue
    await withFreeName(volume.name, id, async name => {
      const named = name === volume.name ? volume : await volumes.update(id, { name })
      if ((await transact(core.store, [volumes.transferring(named, projectIdOf(record))])) === undefined)
        throw changedMeanwhile()
    })
    core.events.resource('volumes', id, 'updated')
  }
}

export async function keepSchedule({ core }: BackupContext, vmId: string, schedule: SnapshotSchedule | undefined) {
  const schedules = scheduleStore(core.hostStore)
  if (schedule === undefined) await schedules.delete(vmId)
  else await schedules.put(vmId, { schedule, doneAt: Date.now() }, (await schedules.get(vmId)).revision)
}
