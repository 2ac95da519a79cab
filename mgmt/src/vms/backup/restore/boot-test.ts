import { VmRestore } from '../../../backups/catalog/restore.schema.ts'
import type { Requestor } from '../../../core/api/ports.ts'
import { newId } from '../../../core/lib/id.ts'
import { startTestVm } from '../../test-vms/test-vm.ts'
import { AGENT_SECONDS } from '../../test-vms/watch.ts'
import type { BackupContext } from '../backup.context.ts'
import type { BackupRef } from '../backup.port.ts'
import type { Contents } from '../contents.rules.ts'
import { withExport } from './exports.ts'
import { type NewVm, planNewVm } from './new-vm.ts'
import { createVolumes } from './volumes.ts'

const WITHOUT_AGENT_SECONDS = 60

/** A copy without network adapters or CDs. */
export async function planBootTest(context: BackupContext, contents: Contents, projectId?: string): Promise<NewVm> {
  const {
    template: _,
    folderId: _folder,
    customisation: _identity,
    driversImageId: _drivers,
    ...settings
  } = contents.config
  const config = { ...settings, nics: [], tags: [], cdromImageId: null }
  const wanted = VmRestore.parse({
    name: `${contents.name.slice(0, 46)}-boot-test-${newId().slice(-6)}`,
    instant: true,
    identity: 'copy',
  })
  // In its own project, it would count against the quota beside its source.
  return await planNewVm(context, { ...contents, config, projectId: undefined }, wanted, { isMember: false }, projectId)
}

export async function startBootTest(
  context: BackupContext,
  backup: BackupRef,
  contents: Contents,
  timeoutSeconds: number | undefined,
  by: Requestor,
) {
  const { name, hasAgent, excludedDisks } = contents
  const plan = await planBootTest(context, contents)
  const disks = plan.disks.map(({ disk }) => disk)
  return await startTestVm(context, {
    plan,
    task: { kind: 'vm.boot-test', title: `Boot test of a backup of ${name}`, by },
    hasAgent,
    excludedDisks,
    bootSeconds: timeoutSeconds ?? (hasAgent ? AGENT_SECONDS : WITHOUT_AGENT_SECONDS),
    takesScreenshots: true,
    withDisks: (vm, task, boot) =>
      withExport(context, vm.id, backup, task, async socket => {
        await createVolumes(context, vm, plan.disks, undefined, task)
        return await boot(disks, socket)
      }),
  })
}
