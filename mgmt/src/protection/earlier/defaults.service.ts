import { grantKind } from '../../access/grants/grant.kind.ts'
import { affinityRuleKind } from '../../cluster/affinity/affinity.kind.ts'
import type { Core } from '../../core/api/ports.ts'
import { DEFAULT_PROJECT_ID } from '../../core/api/project-id.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { openSingleton } from '../../core/kinds/record-store.ts'
import { memoryRecord } from '../../host/memory/memory.kind.ts'
import { projectKind } from '../../model/projects/project.kind.ts'
import { vmScheduleKind } from '../../model/schedules/vm-schedule.kind.ts'
import { isolationRecord } from '../../network/isolation/isolation.kind.ts'
import type { World } from '../world.rules.ts'
import { earlierDefaultsRecord } from './defaults.kind.ts'
import { unsafeDefaultsOf } from './defaults.rules.ts'
import type { UnsafeDefault, UnsafeDefaultId } from './defaults.schema.ts'

/** From this level on, the remedies can be stored. */
const LEVEL = 5
const CHECK_MS = 2_000

export type UnsafeDefaults = ReturnType<typeof createUnsafeDefaults>

export function createUnsafeDefaults(core: Pick<Core, 'store' | 'level' | 'workers'>, world: World) {
  const { store, level } = core
  const record = openSingleton(store, earlierDefaultsRecord)
  const workers = core.workers.group()
  let isNoted = false

  const noteUpdate = async () => {
    if (level.current() < LEVEL) return
    // Of all hosts, the first one decides.
    if ((await record.get()) === undefined)
      await record.put({ format: 1, until: new Date().toISOString(), kept: [] }, 0)
    isNoted = true
  }

  return {
    /** Empty until the update is confirmed. */
    async list(): Promise<UnsafeDefault[]> {
      const [earlier, isolation] = [await record.get(), await openSingleton(store, isolationRecord).get()]
      if (earlier === undefined || isolation === undefined) return []
      const projects = (await readKind(store, projectKind).list()).filter(({ id }) => id !== DEFAULT_PROJECT_ID)
      const memory = await openSingleton(store, memoryRecord).get()
      const found = unsafeDefaultsOf({
        world,
        until: earlier.value.until,
        newestEarlierId: isolation.value.newestEarlierId,
        projects: projects.map(({ id, name, config }) => ({ id, name, reachableSubnets: config.reachableSubnets })),
        selections: [
          ...(await readKind(store, vmScheduleKind).list()).map(each => ({ ...each, kind: vmScheduleKind.name })),
          ...(await readKind(store, affinityRuleKind).list()).map(each => ({ ...each, kind: affinityRuleKind.name })),
        ],
        grants: await readKind(store, grantKind).list(),
        memoryLimitPercent: memory === undefined ? 100 : memory.value.limitPercent,
      })
      return found.filter(({ id }) => !earlier.value.kept.includes(id))
    },

    keep: (id: UnsafeDefaultId): Promise<void> =>
      record.change(known => known && { ...known.value, kept: [...new Set([...known.value.kept, id])] }),

    async start(): Promise<void> {
      workers.add('earlier-defaults', {
        title: 'Recording when the update was confirmed',
        everyMs: CHECK_MS,
        atOnce: true,
        when: () => !isNoted,
        run: noteUpdate,
      })
    },
    close: () => workers.close(),
  }
}
