import { join } from 'node:path'
import { ALL_RECORDS } from '../../core/kinds/keys.ts'
import { startServices } from '../../core/lib/start-services.ts'
import { createDirPool } from '../../storage/driver/pool.driver.dir.ts'
import { storageRecords } from '../../storage/storage.store.ts'
import { makeDirectory } from '../../system/files/files.ts'
import { testCore } from '../core.ts'
import { testVms } from '../vms.ts'
import { storedMachines } from './machines.ts'
import type { MortalProcess } from './mortal.ts'
import { quorumOutage } from './outage.ts'

export const OTHER_POOL = 'other'
const HOST_ID = '01890000-0000-7000-8000-0000000000bb'

/** The directories of a host, which its service and the tests look into. */
export const placesIn = (directory: string) => ({
  pools: [join(directory, 'local'), join(directory, OTHER_POOL)] as const,
  machines: join(directory, 'machines'),
})

/**
 * The real services of VMs and storage on two real pools of qcow2 files, with all their state in `directory`. Only the
 * hypervisor is simulated.
 */
export async function openHost(directory: string, mortal: MortalProcess, hasQuorum: boolean) {
  const { pools, machines } = placesIn(directory)
  for (const root of pools) await makeDirectory(root, 0o755)
  const [own, other] = pools.map(root => createDirPool({ root, requireMount: false }))
  if (own === undefined || other === undefined) throw new Error('there are two pools')
  const opened = testCore(undefined, directory)
  const outage = quorumOutage(mortal.count(opened.store), !hasQuorum)
  const { store } = outage
  const core = {
    ...opened,
    store,
    hostStore: store,
    hostId: HOST_ID,
    owns: ({ hostId }: { hostId: string }) => hostId === HOST_ID,
  }
  const driver = await storedMachines(machines)
  const t = await testVms({
    core,
    isStopped: !hasQuorum,
    makePool: () => own,
    openPool: ({ name }) => (name === OTHER_POOL ? other : own),
    wrapDriver: () => driver,
    async prepare() {
      const records = storageRecords(core).pools
      if ((await records.findByName(OTHER_POOL)) !== undefined) return
      await records.create({ name: OTHER_POOL, config: { type: 'directory' }, phase: 'ready', hostId: HOST_ID })
    },
  })
  if (!hasQuorum) {
    await startServices({ storage: t.storage, vms: t.service }, core).start()
    await outage.endWhenQuiet(core.workers)
  }
  await t.storage.pools.refresh()
  return {
    core,
    refusedCommits: outage.refused(),
    storage: t.storage,
    service: t.service,
    /** What the service says once its background work is done: its records, and which VMs are busy. */
    async report() {
      await core.workers.idle()
      const { entries } = await core.store.list(ALL_RECORDS)
      return {
        records: entries.map(({ key, value }) => ({ key: key.slice(ALL_RECORDS.length), value })),
        busy: core.tasks.list({ limit: 1000, status: 'running' }).items.map(({ title }) => title),
        problems: t.service.list().flatMap(({ name, state }) => (state.problem ? [`${name}: ${state.problem}`] : [])),
      }
    },
  }
}
export type KillableHost = Awaited<ReturnType<typeof openHost>>
export type Report = Awaited<ReturnType<KillableHost['report']>>
